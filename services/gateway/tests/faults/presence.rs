//! Typing and presence over two gateways: who is notified, and when it ends.

use std::time::Duration;

use proto::v1::{AddMember, CreateRoom, command, outcome};
use serde_json::{Value, json};
use tokio::time::{sleep, timeout};

use crate::client::{Client, GENERAL, Gateway, cid};
use crate::fake_cluster::FakeCluster;

const SOON: Duration = Duration::from_secs(10);

/// Starts two gateways of one cluster.
async fn two_gateways() -> (std::sync::Arc<FakeCluster>, Gateway, Gateway) {
    let cluster = FakeCluster::start().await;
    let first = Gateway::start(cluster.options()).await;
    let mut options = cluster.options();
    options.name = "g2".to_owned();
    let second = Gateway::start(options).await;
    (cluster, first, second)
}

async fn typing(client: &mut Client, room: u64) {
    client.write(json!({"t": "typing", "room": room})).await;
}

async fn watch(client: &mut Client, people: &[u64]) {
    client.write(json!({"t": "watch", "people": people})).await;
}

/// Reads until the client learns that the user has this presence.
async fn sees(client: &mut Client, user: u64, presence: &str) {
    let matches = |frame: &Value| {
        frame["t"] == "presence"
            && frame["people"]
                .as_array()
                .unwrap()
                .iter()
                .any(|entry| entry["id"] == user && entry["presence"] == presence)
    };
    let found = timeout(SOON, client.wait_for(matches)).await;
    found.unwrap_or_else(|_| panic!("{user} did not become {presence}"));
}

/// Reads until this message arrives. Returns the typing notifications before it.
async fn typing_before(client: &mut Client, body: &str) -> Vec<Value> {
    let mut notifications = Vec::new();
    loop {
        let frame = client.next().await.unwrap();
        match frame["t"].as_str() {
            Some("typing") => notifications.push(frame),
            Some("ev") if frame["ev"]["body"] == body => return notifications,
            _ => {}
        }
    }
}

#[tokio::test]
async fn notifies_members_at_every_gateway_who_is_typing() {
    let (_cluster, first, second) = two_gateways().await;
    let mut alice = first.person("alice").await;
    let mut bob = first.person("bob").await;
    let mut carol = second.person("carol").await;
    for client in [&mut alice, &mut bob, &mut carol] {
        client.live(GENERAL).await;
    }
    // The first notifications can be lost while the gateways are still connecting to each other.
    let received = async {
        loop {
            typing(&mut alice, GENERAL).await;
            let next = timeout(
                Duration::from_millis(500),
                carol.wait_for(|frame| frame["t"] == "typing"),
            );
            if let Ok(frame) = next.await {
                return frame;
            }
        }
    };
    let received = timeout(SOON, received).await.unwrap();
    let expected = json!({"t": "typing", "room": GENERAL,
        "person": {"id": alice.user, "name": "alice"}});
    assert_eq!(received, expected);
    assert_eq!(bob.wait_for(|frame| frame["t"] == "typing").await, expected);
    alice.send(GENERAL, &cid(), "done").await;
    assert_eq!(typing_before(&mut alice, "done").await, [] as [Value; 0]);
}

#[tokio::test]
async fn sends_typing_only_from_members_to_members() {
    let (cluster, first, _second) = two_gateways().await;
    let mut alice = first.person("alice").await;
    let mut bob = first.person("bob").await;
    let mut eve = first.person("eve").await;
    let create = CreateRoom {
        name: "plans".to_owned(),
        private: true,
    };
    let made = cluster.apply(alice.user, command::Body::CreateRoom(create));
    let Some(outcome::Result::RoomChanged(made)) = made.result else {
        panic!("{made:?}");
    };
    let room = made.room;
    let add = AddMember {
        room,
        user: bob.user,
    };
    cluster.apply(alice.user, command::Body::AddMember(add));
    for client in [&mut alice, &mut bob] {
        client.live(room).await;
    }
    // Eve is not a member. Bob must learn only that Alice is typing.
    typing(&mut eve, room).await;
    typing(&mut eve, u64::from(u32::MAX)).await;
    typing(&mut eve, 999).await;
    typing(&mut alice, room).await;
    let notifications = bob.wait_for(|frame| frame["t"] == "typing").await;
    assert_eq!(notifications["person"]["id"], alice.user);
    alice.send(GENERAL, &cid(), "over").await;
    assert_eq!(typing_before(&mut eve, "over").await, [] as [Value; 0]);
    assert_eq!(typing_before(&mut bob, "over").await, [] as [Value; 0]);
}

#[tokio::test]
async fn shares_presence_between_gateways() {
    let (_cluster, first, second) = two_gateways().await;
    let mut carol = second.person("carol").await;
    let mut alice = first.person("alice").await;
    watch(&mut carol, &[alice.user]).await;
    sees(&mut carol, alice.user, "online").await;
    alice.write(json!({"t": "away", "away": true})).await;
    sees(&mut carol, alice.user, "away").await;
    let mut phone = Client::new(alice.user, alice.token.clone());
    phone.connect(&first).await;
    sees(&mut carol, alice.user, "online").await;
    drop(phone.socket.take());
    sees(&mut carol, alice.user, "away").await;
    drop(alice.socket.take());
    sees(&mut carol, alice.user, "offline").await;
}

#[tokio::test]
async fn announces_users_to_a_new_gateway_and_survives_a_failed_replica() {
    let cluster = FakeCluster::start().await;
    let first = Gateway::start(cluster.options()).await;
    let alice = first.person("alice").await;
    let second = Gateway::start(cluster.options()).await;
    let mut carol = second.person("carol").await;
    watch(&mut carol, &[alice.user]).await;
    sees(&mut carol, alice.user, "online").await;
    // The replica that relayed everything so far fails, and another one takes over.
    cluster.set_leader(2);
    cluster.fault(1, |faults| faults.down = true);
    let mut alice = alice;
    alice.write(json!({"t": "away", "away": true})).await;
    sees(&mut carol, alice.user, "away").await;
}

#[tokio::test]
async fn limits_typing_and_presence_frames_but_not_messages() {
    let (_cluster, first, _second) = two_gateways().await;
    let mut alice = first.person("alice").await;
    for _ in 0..30 {
        typing(&mut alice, GENERAL).await;
    }
    let refused = alice.wait_for(|frame| frame["t"] == "err").await;
    assert_eq!(refused["code"], "rate_limited");
    let message = cid();
    alice.send(GENERAL, &message, "still here").await;
    assert_eq!(alice.answer(&message).await["t"], "ack");
    sleep(Duration::from_millis(1100)).await;
    let crowd: Vec<u64> = (0..501).collect();
    watch(&mut alice, &crowd).await;
    let refused = alice.wait_for(|frame| frame["t"] == "err" && frame["code"] == "bad_request");
    let refused = timeout(SOON, refused).await.unwrap();
    assert!(refused["message"].as_str().unwrap().contains("500"));
}

/// Returns when the gateway has handled the frame.
async fn handled(client: &mut Client, frame: Value) {
    client.write(frame).await;
    client.write(json!({"t": "ping", "n": 1})).await;
    client.wait_for(|frame| frame["t"] == "pong").await;
}

#[tokio::test]
async fn sends_typing_only_for_the_room_in_focus() {
    let (_cluster, gateway) = crate::client::start().await;
    let mut reader = gateway.person("reader").await;
    for (name, room) in [("ann", None), ("ben", Some(9)), ("cy", Some(GENERAL))] {
        handled(&mut reader, json!({"t": "focus", "room": room})).await;
        handled(
            &mut gateway.person(name).await,
            json!({"t": "typing", "room": GENERAL}),
        )
        .await;
        if room == Some(GENERAL) {
            assert_eq!(
                reader.wait_for(|frame| frame["t"] == "typing").await["person"]["name"],
                name
            );
        } else {
            reader.send(GENERAL, &cid(), name).await;
            assert!(typing_before(&mut reader, name).await.is_empty());
        }
    }
}

#[tokio::test]
async fn watches_by_differences() {
    let (_cluster, gateway) = crate::client::start().await;
    let (mut alice, mut bob) = (gateway.person("alice").await, gateway.person("bob").await);
    watch(&mut alice, &[bob.user, 70]).await;
    sees(&mut alice, bob.user, "online").await;
    for (add, remove) in [(71, bob.user), (72, 0)] {
        alice
            .write(json!({"t": "watch_changes", "add": [add], "remove": [remove]}))
            .await;
        let frame = alice.wait_for(|frame| frame["t"] == "presence").await;
        assert_eq!(frame["people"], json!([{"id": add, "presence": "offline"}]));
        handled(&mut bob, json!({"t": "away", "away": true})).await;
    }
    alice
        .write(json!({"t": "watch_changes", "add": Vec::from_iter(100..598), "remove": []}))
        .await;
    assert_eq!(
        alice.wait_for(|frame| frame["t"] == "err").await["code"],
        "bad_request"
    );
}
