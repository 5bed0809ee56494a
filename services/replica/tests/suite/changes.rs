//! Changes of a running cluster, and linearizable reads.

use proto::v1 as pb;
use tonic::Code;

use crate::support::{Cluster, bodies, conditions, eventually, person, post, query};

async fn reconfigure(
    cluster: &Cluster,
    index: usize,
    expected_epoch: u64,
    voters: &[u64],
) -> Result<pb::ReconfigureResponse, tonic::Status> {
    let request = pb::ReconfigureRequest {
        expected_epoch,
        voters: voters.to_vec(),
        force: false,
    };
    let answer = cluster.admin(index).await.reconfigure(request).await;
    answer.map(tonic::Response::into_inner)
}

fn node(index: usize) -> u64 {
    index as u64 + 1
}

/// No message is lost or duplicated during the transfer.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn transfers_leadership_to_the_requested_node() {
    let cluster = Cluster::running(3).await;
    let alice = person(&cluster, "alice").await;
    let before = cluster.leader().await;
    let target = (before + 1) % 3;
    let mut expected = Vec::new();
    let load = async {
        for number in 0..20 {
            let body = format!("{number}");
            cluster.commit(post(alice, &body)).await;
            expected.push(body);
        }
    };
    // The leader returns a transient error if the target has missed its last heartbeat.
    let transfer_leadership = eventually("transferred", async || {
        let mut admin = cluster.admin(cluster.leader().await).await;
        let to = node(target);
        match admin.transfer_lead(pb::TransferLeadRequest { to }).await {
            Err(error) if error.code() == Code::Unavailable => None,
            answer => Some(answer.expect("transferred")),
        }
    });
    tokio::join!(load, transfer_leadership);
    assert_eq!(cluster.leader().await, target);
    cluster.equal_logs().await;
    assert_eq!(bodies(&cluster, target, 0).await, expected);
    // Only the leader can transfer the leadership. Other replicas name the leader.
    let to = node(before);
    let mut admin = cluster.admin(before).await;
    let error = admin.transfer_lead(pb::TransferLeadRequest { to }).await;
    let error = error.expect_err("it follows");
    assert_eq!(error.code(), Code::FailedPrecondition);
    let named = error.metadata().get("leader-node").expect("the leader");
    assert_eq!(named.to_str().expect("a number"), node(target).to_string());
}

/// A removed voter does not vote again, and restarts without a node id. Its old id is never accepted, not
/// even after a restart of all replicas.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn removes_a_voter_for_good() {
    let mut cluster = Cluster::running(3).await;
    let alice = person(&cluster, "alice").await;
    let leader = cluster.leader().await;
    let (stays, leaves) = ((leader + 1) % 3, (leader + 2) % 3);
    let two = [node(leader), node(stays)];

    let early = reconfigure(&cluster, leader, 7, &two).await;
    assert_eq!(early.expect_err("another epoch").code(), Code::Aborted);
    let unknown = reconfigure(&cluster, leader, 1, &[node(leader), 4000]).await;
    let unknown = unknown.expect_err("no such node");
    assert_eq!(unknown.code(), Code::FailedPrecondition, "{unknown}");
    let elsewhere = reconfigure(&cluster, stays, 1, &two).await;
    let elsewhere = elsewhere.expect_err("it does not lead");
    assert_eq!(elsewhere.code(), Code::FailedPrecondition, "{elsewhere}");

    let changed = reconfigure(&cluster, leader, 1, &two)
        .await
        .expect("accepted");
    assert_eq!(changed.epoch, 2);
    eventually("the removed replica starts again", async || {
        let status = cluster.status(leaves).await;
        (status.node == 0 && !status.voter).then_some(())
    })
    .await;
    let message = post(alice, "in the second epoch");
    cluster.commit_among(&[leader, stays], message).await;
    // The removed replica does not vote, so without the other voter nothing is decided.
    cluster.kill(stays);
    eventually("the leader has lost its majority", async || {
        let status = cluster.status(leader).await;
        (!status.quorum_connected).then_some(())
    })
    .await;
    cluster.restart(stays).await;
    let leads = async || {
        for index in [leader, stays] {
            let status = cluster.status(index).await;
            if status.role == "leader" && status.quorum_connected {
                return Some(index);
            }
        }
        None
    };
    let now = eventually("one of the two leads", leads).await;
    let error = reconfigure(&cluster, now, 2, &[1, 2, 3]).await;
    let error = error.expect_err("an id votes once");
    assert_eq!(error.code(), Code::FailedPrecondition, "{error}");
    assert!(error.message().contains("permanently"), "{error}");
    for index in 0..3 {
        cluster.kill(index);
    }
    for index in 0..3 {
        cluster.restart(index).await;
    }
    eventually("one of the two leads again", async || {
        for index in [leader, stays] {
            if cluster.status(index).await.role == "leader" {
                return Some(());
            }
        }
        None
    })
    .await;
    for index in [leader, stays] {
        assert_eq!(cluster.status(index).await.epoch, 2);
        assert_eq!(bodies(&cluster, index, 0).await, ["in the second epoch"]);
    }
    assert_eq!(cluster.status(leaves).await.node, 0, "it has no node id");
}

async fn read_now(cluster: &Cluster, index: usize) -> Result<u64, tonic::Status> {
    let request = pb::GetHistoryRequest {
        room: 1,
        limit: 1,
        ..pb::GetHistoryRequest::default()
    };
    let page = query(&cluster.chat(index).await, conditions(0, true), request).await;
    page.map(|page| page.head)
}

/// A linearizable read sees everything that was acknowledged before it, without naming a slot. A replica that
/// does not lead, or that cannot confirm that it does, responds with an error.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn linearizable_reads_are_never_stale() {
    let mut cluster = Cluster::running(3).await;
    let alice = person(&cluster, "alice").await;
    let leader = cluster.leader().await;
    let mut seen = 0;
    for number in 0..10 {
        cluster.commit(post(alice, &number.to_string())).await;
        let head = read_now(&cluster, leader).await.expect("it leads");
        assert!(head > seen, "{head} after {seen}");
        seen = head;
    }
    let follower = (leader + 1) % 3;
    let error = read_now(&cluster, follower).await.expect_err("it follows");
    assert_eq!(error.code(), Code::FailedPrecondition, "{error}");
    for other in [1, 2] {
        cluster.kill((leader + other) % 3);
    }
    let error = read_now(&cluster, leader).await.expect_err("no majority");
    assert_eq!(error.code(), Code::Unavailable, "{error}");
}
