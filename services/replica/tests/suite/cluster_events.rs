//! The room `#cluster` on three replicas in one process.

use std::time::Duration;

use proto::v1 as pb;
use proto::v1::notice::Kind as ClusterEvent;
use tonic::Code;

use crate::support::{Cluster, conditions, eventually, person, post, query};

/// The id of the room `#cluster`.
const ROOM: u64 = u32::MAX as u64;

/// The events of the room at one replica, oldest first.
async fn room_events(cluster: &Cluster, index: usize) -> Vec<pb::RoomEvent> {
    let request = pb::GetHistoryRequest {
        room: ROOM,
        limit: 200,
        ..pb::GetHistoryRequest::default()
    };
    let page = query(&cluster.chat(index).await, conditions(0, false), request).await;
    page.expect("every user may read it").events
}

fn cluster_event(event: &pb::RoomEvent) -> ClusterEvent {
    match &event.kind {
        Some(pb::room_event::Kind::Notice(notice)) => notice.kind.clone().expect("a kind"),
        other => panic!("not a cluster event: {other:?}"),
    }
}

fn is_election_of(event: &ClusterEvent, leader: u64) -> bool {
    matches!(event, ClusterEvent::Elected(elected) if elected.node == leader)
}

/// Waits until the room has such an event at this replica.
async fn wait_for_event(
    cluster: &Cluster,
    index: usize,
    what: &str,
    is_wanted: impl Fn(&ClusterEvent) -> bool,
) -> ClusterEvent {
    eventually(what, async || {
        let events = room_events(cluster, index).await;
        events.iter().map(cluster_event).find(&is_wanted)
    })
    .await
}

/// The leader dies and returns, then a voter leaves. The room has one event for each of these, with the same
/// content and order at every voter, including the one that was down.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn reports_each_change_once_and_equally_on_all_replicas() {
    let mut cluster = Cluster::running(3).await;
    let alice = person(&cluster, "alice").await;
    let first = cluster.leader().await;
    let node = first as u64 + 1;
    wait_for_event(&cluster, first, "the first election", |event| {
        is_election_of(event, node)
    })
    .await;

    // A follower can name the previous leader only if it has seen a status in which that node led.
    // The test cannot observe that moment, so it pauses.
    for index in 0..3 {
        eventually("all replicas follow the leader", async || {
            (cluster.status(index).await.leader == node).then_some(())
        })
        .await;
    }
    tokio::time::sleep(Duration::from_millis(500)).await;
    cluster.kill(first);
    cluster.commit(post(alice, "after the crash")).await;
    let next = cluster.leader().await;
    let ClusterEvent::Elected(election) =
        wait_for_event(&cluster, next, "the next election", |event| {
            is_election_of(event, next as u64 + 1)
        })
        .await
    else {
        unreachable!("the condition asks for an election")
    };
    assert_eq!(election.previous, node);
    assert!((1..30_000).contains(&election.gap_ms), "{election:?}");
    let silent =
        |event: &ClusterEvent| matches!(event, ClusterEvent::Silent(silent) if silent.node == node);
    wait_for_event(&cluster, next, "the silence", silent).await;
    cluster.restart(first).await;
    let heard =
        |event: &ClusterEvent| matches!(event, ClusterEvent::Heard(heard) if heard.node == node);
    wait_for_event(&cluster, next, "the end of the silence", heard).await;

    let leader = cluster.leader().await;
    let leaves = (1..=3)
        .find(|other| *other != leader as u64 + 1)
        .expect("another");
    let voters: Vec<u64> = (1..=3).filter(|other| *other != leaves).collect();
    let request = pb::ReconfigureRequest {
        expected_epoch: 1,
        voters: voters.clone(),
        force: false,
    };
    let answer = cluster.admin(leader).await.reconfigure(request).await;
    answer.expect("accepted");
    let changed = pb::VotersChanged {
        epoch: 2,
        voters,
        added: Vec::new(),
        removed: vec![leaves],
    };
    let changed = ClusterEvent::Voters(changed);
    wait_for_event(&cluster, leader, "the new voters", |event| {
        *event == changed
    })
    .await;

    // Leave out the removed node, which restarts as a new node as soon as it learns of its removal.
    let stay: Vec<usize> = (0..3).filter(|index| *index as u64 + 1 != leaves).collect();
    cluster.equal_logs_of(&stay).await;
    let expected = room_events(&cluster, leader).await;
    for index in stay {
        eventually("the same events at every voter", async || {
            (room_events(&cluster, index).await == expected).then_some(())
        })
        .await;
    }
    for (number, event) in expected.iter().enumerate() {
        assert_eq!(event.seq, number as u64 + 1);
        let same = |other: &&pb::RoomEvent| cluster_event(other) == cluster_event(event);
        assert_eq!(expected.iter().filter(same).count(), 1, "{event:?}");
    }
}

/// A gateway cannot post a cluster event, whether the author is a user or the replicas' reserved
/// user id. Nor can it use that id for other commands.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn rejects_cluster_events_from_gateways() {
    let cluster = Cluster::running(1).await;
    let alice = person(&cluster, "alice").await;
    let forged = machine::cluster_event_command(ClusterEvent::Silent(pb::NodeSilent {
        node: 1,
        for_ms: 2_000,
    }));
    let own = pb::Command {
        author: alice,
        ..forged.clone()
    };
    let mut message_of_replicas = post(alice, "hi");
    message_of_replicas.author = forged.author;
    for command in [forged, own, message_of_replicas] {
        let request = pb::SubmitRequest {
            command: Some(command),
            ..pb::SubmitRequest::default()
        };
        let mut chat = cluster.chat(0).await;
        let mut answers = chat
            .submit(tokio_stream::iter([request]))
            .await
            .expect("a stream")
            .into_inner();
        let error = answers.message().await.expect_err("an invalid command");
        assert_eq!(error.code(), Code::InvalidArgument);
        assert!(error.message().contains("only the leader"), "{error}");
    }
    assert!(
        room_events(&cluster, 0)
            .await
            .iter()
            .all(|event| !matches!(cluster_event(event), ClusterEvent::Silent(_)))
    );
}
