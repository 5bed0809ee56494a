//! Resuming: a client continues where it stopped, without missing or repeated events.

use std::collections::BTreeMap;
use std::time::Duration;

use proto::v1::{CreateRoom, JoinRoom, LeaveRoom, command, outcome};
use serde_json::{Value, json};
use tokio::time::{sleep, timeout};

use crate::client::{CLUSTER, Client, GENERAL, SOON, cid, start};
use crate::fake_cluster::Held;

fn client_with(alice: &Client, events: &BTreeMap<u64, Value>, last: u64) -> Client {
    let mut client = Client::new(alice.user, alice.token.clone());
    let seen: BTreeMap<u64, Value> = events
        .range(..=last)
        .map(|(seq, event)| (*seq, event.clone()))
        .collect();
    client.slot = seen
        .values()
        .filter_map(|event| event["slot"].as_u64())
        .max()
        .unwrap_or(0);
    if !seen.is_empty() {
        client.events.insert(GENERAL, seen);
    }
    client
}

#[tokio::test(flavor = "multi_thread")]
async fn resumes_after_any_event() {
    let (cluster, gateway) = start().await;
    let mut alice = gateway.person("alice").await;
    for number in 0..20 {
        cluster.post(alice.user, GENERAL, &number.to_string());
    }
    let head = cluster.head(GENERAL);
    alice.read_to(GENERAL, head).await;
    let events = alice.events[&GENERAL].clone();
    for last in 0..=head {
        let mut client = client_with(&alice, &events, last);
        let ready = client.connect(&gateway).await;
        assert_eq!(ready["rooms"][0]["head"], head);
        let live = client.live(GENERAL).await;
        assert_eq!(
            (&live["head"], client.last(GENERAL)),
            (&json!(head), head),
            "from {last}"
        );
        assert_eq!(
            client.bodies(GENERAL),
            cluster.bodies(GENERAL),
            "from {last}"
        );
    }
    alice.socket = None;
}

#[tokio::test(flavor = "multi_thread")]
async fn resumes_while_others_write() {
    let (cluster, gateway) = start().await;
    let mut alice = gateway.person("alice").await;
    let author = alice.user;
    let writer = {
        let cluster = cluster.clone();
        tokio::spawn(async move {
            for number in 0..1500 {
                cluster.post(author, GENERAL, &number.to_string());
                if number % 10 == 0 {
                    sleep(Duration::from_millis(1)).await;
                }
            }
        })
    };
    while !writer.is_finished() {
        alice.socket = None;
        alice.connect(&gateway).await;
        for _ in 0..20 {
            alice.next().await.unwrap();
        }
    }
    writer.await.unwrap();
    alice.socket = None;
    alice.connect(&gateway).await;
    alice.read_to(GENERAL, cluster.head(GENERAL)).await;
    let last = cluster.bodies(GENERAL);
    assert!(alice.bodies(GENERAL).ends_with(&last[last.len() - 1..]));
}

#[tokio::test(flavor = "multi_thread")]
async fn sends_a_new_client_the_newest_events_after_a_gap() {
    let (cluster, gateway) = start().await;
    let alice = gateway.person("alice").await;
    for number in 0..100 {
        cluster.post(alice.user, GENERAL, &number.to_string());
    }
    let mut fresh = Client::new(alice.user, alice.token.clone());
    fresh.connect(&gateway).await;
    let gap = fresh.wait_for(|frame| frame["t"] == "gap").await;
    let head = cluster.head(GENERAL);
    assert_eq!((&gap["from"], &gap["to"]), (&json!(1), &json!(head - 50)));
    fresh.live(GENERAL).await;
    assert_eq!(fresh.last(GENERAL), head);
}

#[tokio::test(flavor = "multi_thread")]
async fn sends_the_newest_events_after_a_long_absence() {
    let (cluster, gateway) = start().await;
    let mut alice = gateway.person("alice").await;
    alice.read_to(GENERAL, cluster.head(GENERAL)).await;
    let last = alice.last(GENERAL);
    alice.socket = None;
    for number in 0..600 {
        cluster.post(alice.user, GENERAL, &number.to_string());
    }
    alice.connect(&gateway).await;
    let gap = alice.wait_for(|frame| frame["t"] == "gap").await;
    let head = cluster.head(GENERAL);
    assert_eq!(
        (&gap["from"], &gap["to"]),
        (&json!(last + 1), &json!(head - 50))
    );
    alice.live(GENERAL).await;
    assert_eq!(alice.last(GENERAL), head);
}

#[tokio::test(flavor = "multi_thread")]
async fn rejects_a_client_of_another_cluster() {
    let (cluster, gateway) = start().await;
    let mut alice = gateway.person("alice").await;
    alice.open(&gateway).await;
    let rooms = json!({GENERAL.to_string(): cluster.head(GENERAL) + 1});
    alice
        .write(json!({"t": "start", "useq": 0, "min_slot": 0, "rooms": rooms}))
        .await;
    assert_eq!(alice.closed().await.0, 4500);
}

#[tokio::test(flavor = "multi_thread")]
async fn reports_that_it_is_behind_the_client() {
    let (cluster, gateway) = start().await;
    let mut alice = gateway.person("alice").await;
    alice.open(&gateway).await;
    let next = cluster.state.lock().unwrap().slot() + 1;
    alice
        .write(json!({"t": "start", "useq": 0, "min_slot": next, "rooms": {}}))
        .await;
    let error = alice.wait_for(|frame| frame["t"] == "err").await;
    assert_eq!(
        (&error["code"], &error["temporary"]),
        (&json!("behind"), &json!(true))
    );
    assert_eq!(alice.closed().await, (4409, "behind".to_owned()));
}

#[tokio::test(flavor = "multi_thread")]
async fn resumes_a_slow_client_after_lag() {
    let (cluster, gateway) = start().await;
    let mut alice = gateway.person("alice").await;
    alice.live(GENERAL).await;
    // More than all buffers on the way can hold while the client does not read.
    let body = "x".repeat(10_000);
    for _ in 0..3000 {
        cluster.post(alice.user, GENERAL, &body);
        if cluster.head(GENERAL) % 100 == 0 {
            alice.heartbeat().await;
            sleep(Duration::from_millis(5)).await;
        }
    }
    let lag = alice.wait_for(|frame| frame["t"] == "lag").await;
    let head = lag["rooms"][GENERAL.to_string()].as_u64().unwrap();
    assert!(
        head > alice.last(GENERAL),
        "{lag} at {}",
        alice.last(GENERAL)
    );
    // Requests are answered while the client lags.
    let id = cid();
    alice.send(GENERAL, &id, "still here").await;
    assert_eq!(alice.answer(&id).await["t"], "ack");
    fetch(&gateway, &mut alice, &cluster).await;
    let rooms = json!({GENERAL.to_string(): alice.last(GENERAL)});
    alice.write(json!({"t": "resume", "rooms": rooms})).await;
    alice.live(GENERAL).await;
    cluster.post(alice.user, GENERAL, "afterwards");
    alice.read_to(GENERAL, cluster.head(GENERAL)).await;
    assert_eq!(alice.bodies(GENERAL), cluster.bodies(GENERAL));
}

async fn fetch(
    gateway: &crate::client::Gateway,
    alice: &mut Client,
    cluster: &crate::fake_cluster::FakeCluster,
) {
    while alice.last(GENERAL) < cluster.head(GENERAL) {
        alice.heartbeat().await;
        let path = format!(
            "/api/v1/rooms/{GENERAL}/events?after={}&limit=200",
            alice.last(GENERAL)
        );
        let (status, page) = gateway.get(&path, Some(&alice.token)).await;
        assert_eq!(status, 200, "{page}");
        for event in page["events"].as_array().unwrap() {
            let seq = event["seq"].as_u64().unwrap();
            assert_eq!(seq, alice.last(GENERAL) + 1);
            alice
                .events
                .get_mut(&GENERAL)
                .unwrap()
                .insert(seq, event.clone());
        }
    }
}

/// The initial state of a session can come from a replica that is ahead of the log that the gateway
/// follows. User events that the state includes arrive later. They must neither end a subscription
/// nor renew one for a room that the user has left.
#[tokio::test(flavor = "multi_thread")]
async fn skips_user_events_that_the_initial_state_includes() {
    let (cluster, gateway) = start().await;
    let (bob, _) = gateway.sign_up("bob").await;
    let (plans, past) = (
        new_room(&cluster, bob, "plans"),
        new_room(&cluster, bob, "past"),
    );
    let set_stalled =
        |stalls| (1..=3).for_each(|node| cluster.fault(node, |on| on.tail_stalls = stalls));
    set_stalled(true);
    let (user, token) = gateway.sign_up("alice").await;
    let join = |room| cluster.apply(user, command::Body::JoinRoom(JoinRoom { room }));
    let leave = |room| cluster.apply(user, command::Body::LeaveRoom(LeaveRoom { room }));
    for room in [plans, past] {
        join(room);
        leave(room);
    }
    join(plans);
    let mut alice = Client::new(user, token);
    alice.connect(&gateway).await;
    for _ in [GENERAL, plans, CLUSTER] {
        alice.wait_for(|frame| frame["t"] == "live").await;
    }
    set_stalled(false);
    cluster.post(bob, past, "none of her business");
    cluster.post(bob, plans, "to who came back");
    cluster.post(bob, GENERAL, "to everybody");
    alice.read_to(plans, cluster.head(plans)).await;
    alice.read_to(GENERAL, cluster.head(GENERAL)).await;
    assert_eq!(alice.bodies(plans), ["to who came back"]);
    assert_eq!(alice.bodies(past), [""; 0]);
}

fn new_room(cluster: &crate::fake_cluster::FakeCluster, owner: u64, name: &str) -> u64 {
    let create = CreateRoom {
        name: name.to_owned(),
        private: false,
    };
    match cluster
        .apply(owner, command::Body::CreateRoom(create))
        .result
    {
        Some(outcome::Result::RoomChanged(created)) => created.room,
        other => panic!("{other:?}"),
    }
}

/// A slow answer about one room does not delay the others.
#[tokio::test(flavor = "multi_thread")]
async fn replays_several_rooms_at_once() {
    let (cluster, gateway) = start().await;
    let (user, token) = gateway.sign_up("alice").await;
    for number in 0..20 {
        let room = new_room(&cluster, user, &format!("room-{number}"));
        cluster.post(user, room, "hello");
    }
    cluster.held.send_replace(Held::History);
    let mut alice = Client::new(user, token);
    alice.connect(&gateway).await;
    let mut held = cluster.held_answers.subscribe();
    let several = held.wait_for(|rooms| rooms.len() > 1);
    timeout(SOON, several).await.unwrap().unwrap();
    cluster.held.send_replace(Held::Nothing);
    // The default room and the cluster room are live, too.
    for _ in 0..20 + 2 {
        alice.wait_for(|frame| frame["t"] == "live").await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn updates_the_rooms_on_every_device() {
    let (cluster, gateway) = start().await;
    let mut alice = gateway.person("alice").await;
    let mut phone = Client::new(alice.user, alice.token.clone());
    phone.connect(&gateway).await;
    let id = cid();
    alice
        .write(json!({"t": "create", "cid": id, "name": "plans"}))
        .await;
    let room = alice.answer(&id).await["room"].as_u64().unwrap();
    for client in [&mut phone, &mut alice] {
        while client.last(room) < 2 {
            let _ = client.next().await.unwrap();
        }
    }
    cluster.post(alice.user, room, "to both");
    phone.read_to(room, 3).await;
    alice.read_to(room, 3).await;

    let id = cid();
    phone
        .write(json!({"t": "leave", "cid": id, "room": room}))
        .await;
    let left = alice
        .wait_for(|frame| frame["t"] == "uev" && frame["left"] == room)
        .await;
    assert!(left["useq"].as_u64().unwrap() > 0);
    phone
        .wait_for(|frame| frame["t"] == "uev" && frame["left"] == room)
        .await;
    // The user has left: later messages must not arrive.
    let (bob, _) = gateway.sign_up("bob").await;
    cluster.apply(bob, command::Body::JoinRoom(JoinRoom { room }));
    cluster.post(bob, room, "behind their backs");
    cluster.post(bob, GENERAL, "to everybody");
    alice.read_to(GENERAL, cluster.head(GENERAL)).await;
    assert!(
        !alice
            .bodies(room)
            .contains(&"behind their backs".to_owned())
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn resumes_at_another_gateway() {
    let (cluster, gateway) = start().await;
    let other = crate::client::Gateway::start(cluster.options()).await;
    let mut alice = gateway.person("alice").await;
    for round in 0..6 {
        let id = cid();
        alice.send(GENERAL, &id, &format!("round {round}")).await;
        assert_eq!(alice.answer(&id).await["t"], "ack");
        alice.socket = None;
        alice
            .connect(if round % 2 == 0 { &other } else { &gateway })
            .await;
    }
    alice.read_to(GENERAL, cluster.head(GENERAL)).await;
    assert_eq!(alice.bodies(GENERAL), cluster.bodies(GENERAL));
}
