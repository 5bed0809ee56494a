//! Sending messages: one acknowledgement per `cid`, whatever happens between gateway and leader.

use std::time::Duration;

use serde_json::json;
use tokio::time::Instant;

use crate::client::{GENERAL, cid, start};
use crate::fake_cluster::{Held, OnSubmit};

#[tokio::test(flavor = "multi_thread")]
async fn acknowledges_a_message_and_reports_its_progress() {
    let (_cluster, gateway) = start().await;
    let mut alice = gateway.person("alice").await;
    let id = cid();
    alice.send(GENERAL, &id, "hello").await;
    let state = alice.wait_for(|frame| frame["t"] == "state").await;
    assert_eq!(
        (&state["cid"], &state["state"]),
        (&json!(id), &json!("proposed"))
    );
    let ack = alice.answer(&id).await;
    assert_eq!(
        (&ack["msg_no"], &ack["dup"]),
        (&json!(1), &json!(false)),
        "{ack}"
    );
    alice.read_to(GENERAL, ack["seq"].as_u64().unwrap()).await;
    assert_eq!(alice.bodies(GENERAL), ["hello"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn reports_no_progress_under_load() {
    let (cluster, gateway) = start().await;
    let mut alice = gateway.person("alice").await;
    cluster.fault(1, |faults| faults.on_submit = OnSubmit::Silent);
    let ids: Vec<String> = (0..9).map(|_| cid()).collect();
    for id in &ids {
        alice.send(GENERAL, id, "hello").await;
    }
    // Frames are handled in order, so all messages are in flight after this answer.
    alice.write(json!({"t": "ping", "n": 1})).await;
    alice.wait_for(|frame| frame["t"] == "pong").await;
    cluster.fault(1, |faults| faults.down = true);
    cluster.set_leader(2);
    for (id, kind) in [(&ids[7], "state"), (&ids[8], "ack")] {
        let first = alice.wait_for(|frame| frame["cid"] == *id && frame["t"] != "ev");
        assert_eq!(first.await["t"], kind);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn answers_a_repeated_message_with_its_first_numbers() {
    let (cluster, gateway) = start().await;
    let mut alice = gateway.person("alice").await;
    let id = cid();
    alice.send(GENERAL, &id, "once").await;
    let first = alice.answer(&id).await;
    alice.send(GENERAL, &id, "once").await;
    let second = alice.answer(&id).await;
    assert_eq!(second["dup"], true);
    for number in ["seq", "msg_no", "slot", "ts"] {
        assert_eq!(first[number], second[number]);
    }
    assert_eq!(cluster.bodies(GENERAL), ["once"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn acknowledges_a_message_once_after_a_broken_stream() {
    let (cluster, gateway) = start().await;
    let mut alice = gateway.person("alice").await;
    for fault in [
        OnSubmit::CommitAndBreak,
        OnSubmit::Break,
        OnSubmit::Overloaded(3),
    ] {
        cluster.fault(1, |faults| faults.on_submit = fault);
        let id = cid();
        alice.send(GENERAL, &id, &format!("{fault:?}")).await;
        let ack = alice.answer(&id).await;
        assert_eq!(ack["t"], "ack", "{fault:?}: {ack}");
    }
    // No second answer may follow for any of them.
    let id = cid();
    alice.send(GENERAL, &id, "last").await;
    alice
        .wait_for(|frame| {
            if frame["t"] == "ack" {
                assert_eq!(frame["cid"], *id, "a second answer");
            }
            frame["t"] == "ack"
        })
        .await;
    assert_eq!(
        cluster.bodies(GENERAL),
        ["CommitAndBreak", "Break", "Overloaded(3)", "last"]
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn follows_a_new_leader_with_and_without_a_hint() {
    let (cluster, gateway) = start().await;
    let mut alice = gateway.person("alice").await;
    for (leader, hint) in [(2, true), (3, false), (1, false), (2, true)] {
        *cluster.hints.lock().unwrap() = hint;
        cluster.set_leader(leader);
        let id = cid();
        alice.send(GENERAL, &id, &format!("led by {leader}")).await;
        let ack = alice.answer(&id).await;
        assert_eq!(ack["t"], "ack", "{ack}");
    }
    assert_eq!(cluster.bodies(GENERAL).len(), 4);
}

#[tokio::test(flavor = "multi_thread")]
async fn keeps_the_order_of_messages_over_a_fail_over() {
    let (cluster, gateway) = start().await;
    let mut alice = gateway.person("alice").await;
    cluster.fault(1, |faults| faults.on_submit = OnSubmit::Silent);
    let ids: Vec<String> = (0..10).map(|_| cid()).collect();
    for (number, id) in ids.iter().enumerate() {
        alice.send(GENERAL, id, &number.to_string()).await;
    }
    cluster.wait_for_unanswered(ids.len()).await;
    cluster.fault(1, |faults| faults.down = true);
    cluster.set_leader(2);
    for id in &ids {
        assert_eq!(alice.answer(id).await["t"], "ack");
    }
    let wanted: Vec<String> = (0..10).map(|number| number.to_string()).collect();
    assert_eq!(cluster.bodies(GENERAL), wanted);
}

/// The stream to the old leader stays open, so a gateway that waited for it would answer with an
/// error when the command expires.
#[tokio::test(flavor = "multi_thread")]
async fn leaves_a_paused_leader_before_the_command_expires() {
    let (cluster, gateway) = start().await;
    let mut alice = gateway.person("alice").await;
    // The replica stays connected but does not answer, like a paused process. Then another one
    // leads.
    cluster.fault(1, |faults| faults.on_submit = OnSubmit::Silent);
    let id = cid();
    alice.send(GENERAL, &id, "to a stopped one").await;
    cluster.wait_for_unanswered(1).await;
    cluster.set_leader(3);
    assert_eq!(alice.answer(&id).await["t"], "ack");
    assert_eq!(cluster.bodies(GENERAL), ["to a stopped one"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn never_acknowledges_without_a_quorum() {
    let (cluster, gateway) = start().await;
    let mut alice = gateway.person("alice").await;
    cluster.set_quorum(false);
    let status = alice
        .wait_for(|frame| frame["t"] == "cluster" && frame["quorum"] == false)
        .await;
    assert_eq!(status["leader"], 1);
    let (id, begun) = (cid(), Instant::now());
    alice.send(GENERAL, &id, "into the void").await;
    let error = alice.answer(&id).await;
    assert_eq!(
        (&error["code"], &error["temporary"]),
        (&json!("no_quorum"), &json!(true))
    );
    // The gateway waits for an election before it gives up. A busy machine only adds to this time.
    let waited = begun.elapsed();
    assert!(waited > Duration::from_secs(4), "{waited:?}");
    assert!(cluster.bodies(GENERAL).is_empty());

    cluster.set_quorum(true);
    alice
        .wait_for(|frame| frame["t"] == "cluster" && frame["quorum"] == true)
        .await;
    alice.send(GENERAL, &id, "into the void").await;
    assert_eq!(alice.answer(&id).await["t"], "ack");
    assert_eq!(cluster.bodies(GENERAL), ["into the void"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn reports_no_quorum_when_all_replicas_are_down() {
    let (cluster, gateway) = start().await;
    let mut alice = gateway.person("alice").await;
    for node in 1..=3 {
        cluster.fault(node, |faults| faults.down = true);
    }
    let id = cid();
    alice.send(GENERAL, &id, "hello?").await;
    assert_eq!(alice.answer(&id).await["code"], "no_quorum");
    assert_eq!(gateway.get("/health/ready", None).await.0, 503);
    for node in 1..=3 {
        cluster.fault(node, |faults| faults.down = false);
    }
    alice.send(GENERAL, &id, "hello?").await;
    assert_eq!(alice.answer(&id).await["t"], "ack");
    alice.read_to(GENERAL, cluster.head(GENERAL)).await;
    assert_eq!(alice.bodies(GENERAL), ["hello?"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn answers_a_repeated_message_on_a_new_socket() {
    let (cluster, gateway) = start().await;
    let mut alice = gateway.person("alice").await;
    cluster.held.send_replace(Held::Commands);
    let id = cid();
    alice.send(GENERAL, &id, "twice on its way").await;
    cluster.wait_until_held().await;
    alice.socket = None;
    alice.connect(&gateway).await;
    alice.send(GENERAL, &id, "twice on its way").await;
    // Frames are handled in order, so both copies are in flight after this answer.
    alice.write(json!({"t": "ping", "n": 1})).await;
    alice.wait_for(|frame| frame["t"] == "pong").await;
    cluster.held.send_replace(Held::Nothing);
    let ack = alice.answer(&id).await;
    assert_eq!(
        (&ack["t"], &ack["dup"]),
        (&json!("ack"), &json!(true)),
        "{ack}"
    );
    assert_eq!(cluster.bodies(GENERAL), ["twice on its way"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn works_without_the_membership_service() {
    let (cluster, gateway) = start().await;
    assert!(
        *cluster.heartbeats.lock().unwrap() > 0,
        "the membership service knows the gateway"
    );
    *cluster.membership_down.lock().unwrap() = true;
    let mut alice = gateway.person("alice").await;
    alice
        .wait_for(|frame| frame["t"] == "cluster" && frame["membership"] == false)
        .await;
    let id = cid();
    alice.send(GENERAL, &id, "without membership").await;
    assert_eq!(alice.answer(&id).await["t"], "ack");

    // It can even start without the service if the settings name a replica.
    let mut options = cluster.options();
    options.replicas = vec![cluster.address(2)];
    options.membership = "http://127.0.0.1:9".to_owned();
    // The fake replicas report no peers, so the leader must be the one in the settings.
    cluster.set_leader(2);
    let second = crate::client::Gateway::start(options).await;
    let mut bob = second.person("bob").await;
    let id = cid();
    bob.send(GENERAL, &id, "nor here").await;
    assert_eq!(bob.answer(&id).await["t"], "ack");
}
