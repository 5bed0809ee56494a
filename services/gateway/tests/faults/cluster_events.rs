//! The cluster room: its events arrive as data, and it is read-only.

use machine::cluster_event_command;
use paxos::config::Seal;
use paxos::entry::EntryKind;
use paxos::ids::{Epoch, NodeId};
use proto::v1::notice::Kind;
use proto::v1::{LeaderElected, NodeHeard, NodeSilent};
use serde_json::{Value, json};

use crate::client::{CLUSTER, Client, cid, start};

fn elected(round: u64, gap_ms: u64) -> Kind {
    Kind::Elected(LeaderElected {
        epoch: 1,
        round,
        node: 3,
        previous: u64::from(gap_ms > 0),
        gap_ms,
        voters: vec![1, 2, 3],
    })
}

#[tokio::test(flavor = "multi_thread")]
async fn sends_cluster_events_as_data() {
    let (cluster, gateway) = start().await;
    let (user, token) = gateway.sign_up("alice").await;
    cluster.submit(cluster_event_command(elected(1, 0)));
    let mut alice = Client::new(user, token);
    let ready = alice.connect(&gateway).await;
    let room = ready["rooms"].as_array().unwrap().last().unwrap();
    assert_eq!(
        *room,
        json!({
            "id": CLUSTER, "name": "cluster", "head": 1, "members": 1, "system": true,
            "kind": "public"
        })
    );
    cluster.submit(cluster_event_command(elected(4, 380)));
    let (node, for_ms, after_ms) = (2, 2_000, 34_000);
    let unreachable = Kind::Silent(NodeSilent { node, for_ms });
    let silent_slot = cluster.submit(cluster_event_command(unreachable)).slot;
    let reachable = Kind::Heard(NodeHeard {
        node,
        silent_slot,
        after_ms,
        ends_outage: false,
    });
    cluster.submit(cluster_event_command(reachable));
    let seal = Seal {
        epoch: Epoch(2),
        starter: NodeId(3),
        voters: [1, 3, 1_030].map(NodeId).into(),
    };
    cluster.append(EntryKind::Seal, seal.encode());
    alice.read_to(CLUSTER, 5).await;
    let expected = [
        json!({"what": "elected", "node": 3, "ballot": "1.3", "epoch": 1}),
        json!({"what": "elected", "node": 3, "ballot": "4.3", "epoch": 1, "previous": 1,
               "gap_ms": 380}),
        json!({"what": "silent", "node": 2, "for_ms": 2_000}),
        json!({"what": "heard", "node": 2, "after_ms": 34_000}),
        json!({"what": "voters", "epoch": 2, "voters": [1, 3, 1_030], "added": [1_030],
               "removed": [2]}),
    ];
    let events: Vec<&Value> = alice.events[&CLUSTER].values().collect();
    for (event, expected) in events.into_iter().zip(&expected) {
        assert_eq!(event["kind"], "notice");
        assert_eq!(event["notice"], *expected);
        assert_eq!(event["author"], json!({"id": 0, "name": ""}));
    }
}

/// Clients cannot forge cluster events, and messages into the cluster room are rejected for good.
#[tokio::test(flavor = "multi_thread")]
async fn rejects_writes_into_the_cluster_room() {
    let (cluster, gateway) = start().await;
    let mut alice = gateway.person("alice").await;
    cluster.submit(cluster_event_command(elected(1, 0)));
    let notice = json!({"what": "silent", "node": 2, "for_ms": 1});
    let forged = [
        json!({"t": "notice", "cid": cid(), "notice": notice}),
        json!({"t": "post_notice", "cid": cid(), "notice": notice}),
    ];
    for frame in forged {
        alice.write(frame).await;
        let refused = alice.wait_for(|frame| frame["t"] == "err").await;
        assert_eq!(refused["code"], "bad_request", "{refused}");
    }
    // Unknown fields in the frame of a message are ignored.
    let id = cid();
    let message = json!({"t": "send", "cid": id, "room": CLUSTER, "body": "r2 is silent",
                      "notice": notice, "kind": "notice"});
    alice.write(message).await;
    let refused = alice.answer(&id).await;
    assert_eq!(
        (&refused["code"], &refused["temporary"]),
        (&json!("forbidden"), &json!(false)),
        "{refused}"
    );
    assert_eq!(cluster.head(CLUSTER), 1);
}
