//! Slot numbers go only to the clients that want them.

use serde_json::{Value, json};

use crate::client::{CLUSTER, Client, GENERAL, Gateway, start};

fn is_cluster(frame: &Value) -> bool {
    frame["t"] == "cluster"
}

fn decided(frame: &Value) -> Option<u64> {
    frame["replicas"][0]["decided"].as_u64()
}

async fn connect_for_changes(gateway: &Gateway, name: &str) -> Client {
    let (user, token) = gateway.sign_up(name).await;
    let mut client = Client::new(user, token);
    client.open_with(gateway, "other=1&cluster=changes").await;
    let start = json!({"t": "start", "useq": 0, "min_slot": 0, "rooms": {}, "changes": true});
    client.write(start).await;
    client
}

/// The frames up to the answer to a ping.
async fn frames_so_far(client: &mut Client) -> Vec<Value> {
    client.write(json!({"t": "ping", "n": 1})).await;
    let mut frames = Vec::new();
    loop {
        match client.next().await.unwrap() {
            frame if frame["t"] == "pong" => return frames,
            frame => frames.push(frame),
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn sends_nothing_to_a_quiet_client_while_others_write() {
    let (cluster, gateway) = start().await;
    let mut released = gateway.person("alice").await;
    let cid = crate::client::cid();
    let create = json!({"t": "create", "cid": cid, "name": "busy"});
    released.write(create).await;
    let busy = released.answer(&cid).await["room"].as_u64().unwrap();
    let mut quiet = connect_for_changes(&gateway, "bob").await;
    let is_replayed = |frame: &Value| frame["t"] == "live";
    for _room in [GENERAL, CLUSTER] {
        quiet.wait_for(is_replayed).await;
    }
    // A round can coincide with a real change, as when a busy replica misses a status request.
    for round in 0.. {
        cluster.post(released.user, busy, "hello");
        let slot = Some(cluster.slot());
        let has_slot = |frame: &Value| is_cluster(frame) && decided(frame) >= slot;
        released.wait_for(has_slot).await;
        let frames = frames_so_far(&mut quiet).await;
        assert!(frames.iter().all(|frame| decided(frame).is_none()));
        if frames.is_empty() {
            break;
        }
        assert!(round < 10, "{frames:?}");
    }
    cluster.set_leader(2);
    let is_elected = |frame: &Value| is_cluster(frame) && frame["leader"] == 2;
    assert_eq!(decided(&quiet.wait_for(is_elected).await), None);
    assert!(decided(&released.wait_for(is_elected).await).is_some());
}

#[tokio::test(flavor = "multi_thread")]
async fn switches_slot_numbers_on_and_off() {
    let (cluster, gateway) = start().await;
    let mut client = connect_for_changes(&gateway, "alice").await;
    assert_eq!(decided(&client.wait_for(is_cluster).await), None);
    client.write(json!({"t": "slots", "on": true})).await;
    client.wait_for(|frame| decided(frame).is_some()).await;
    cluster.post(client.user, GENERAL, "hello");
    let slot = Some(cluster.slot());
    client.wait_for(|frame| decided(frame) >= slot).await;
    client.write(json!({"t": "slots", "on": false})).await;
    let is_plain = |frame: &Value| is_cluster(frame) && decided(frame).is_none();
    client.wait_for(is_plain).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn begins_slot_numbers_with_the_present_ones() {
    let (cluster, gateway) = start().await;
    let mut client = connect_for_changes(&gateway, "alice").await;
    client.wait_for(is_cluster).await;
    cluster.post(client.user, GENERAL, "hello");
    // Longer than a status counts as fresh.
    tokio::time::sleep(std::time::Duration::from_millis(600)).await;
    client.write(json!({"t": "slots", "on": true})).await;
    let first = client.wait_for(|frame| decided(frame).is_some()).await;
    for replica in first["replicas"].as_array().unwrap() {
        assert_eq!(replica["decided"], cluster.slot(), "{first}");
        assert_eq!(replica["lag"], 0, "{first}");
    }
}
