//! Goal: no typed message is lost or sent with two cids, and events are shown once and in order.

use serde_json::{Value, json};

use super::*;
use crate::chat::decode;

fn frame(json: Value) -> ServerFrame {
    decode::body(json).expect("a frame")
}

fn message(seq: u64, body: &str) -> Event {
    let event = json!({
        "seq": seq, "slot": 1024 + seq, "ts": 0, "author": {"id": 2, "name": "bob"},
        "kind": "message", "msg_no": seq, "cid": Uuid::now_v7(), "body": body,
    });
    decode::body(event).expect("an event")
}

fn ev(room: u64, seq: u64, body: &str) -> ServerFrame {
    frame(json!({"t": "ev", "room": room, "ev": message(seq, body)}))
}

fn joined(id: u64, name: &str) -> Value {
    json!({"id": id, "name": name, "head": 0, "members": 2})
}

fn ready(rooms: &[(u64, &str)]) -> ServerFrame {
    let rooms: Vec<Value> = rooms.iter().map(|(id, name)| joined(*id, name)).collect();
    let user =
        json!({"id": 1, "name": "alice", "role": "member", "colour": 0, "has_password": false});
    frame(json!({"t": "ready", "user": user, "useq": 1, "rooms": rooms}))
}

fn done(cid: Cid, room: u64) -> ServerFrame {
    frame(json!({"t": "done", "cid": cid, "room": room, "slot": 2000, "dup": false}))
}

/// A client in #general that has seen two events and is up to date.
fn client() -> Client {
    let mut client = Client::new("alice".to_owned(), "general".to_owned());
    client.start();
    client.on(ready(&[(1, "general"), (2, "tea")]));
    client.on(ev(1, 1, "one"));
    client.on(ev(1, 2, "two"));
    client.on(frame(json!({"t": "live", "room": 1, "head": 2})));
    client.on(frame(json!({"t": "live", "room": 2, "head": 0})));
    client
}

fn show(text: &str) -> Vec<Step> {
    vec![Step::Show(text.to_owned())]
}

fn sent(steps: &[Step]) -> Vec<&ClientFrame> {
    let sent = steps.iter().filter_map(|step| match step {
        Step::Send(frame) => Some(frame),
        _ => None,
    });
    sent.collect()
}

#[test]
fn shows_each_event_once_and_loads_missing_ones() {
    let mut client = client();
    assert_eq!(client.on(ev(1, 3, "three")), show("bob: three"));
    assert_eq!(client.on(ev(1, 3, "three")), []);
    assert_eq!(
        client.on(ev(1, 6, "six")),
        [Step::Fetch(vec![(RoomId(1), Seq(6))])]
    );
    let page = client.page(
        RoomId(1),
        vec![message(4, "four"), message(5, "five"), message(6, "six")],
    );
    assert_eq!(page.len(), 3);
    assert_eq!(client.on(ev(1, 6, "six")), []);
    assert_eq!(client.on(ev(2, 1, "milk?")), show("#tea bob: milk?"));
}

#[test]
fn reports_gaps() {
    let mut client = client();
    let gap = frame(json!({"t": "gap", "room": 1, "from": 3, "to": 600}));
    assert_eq!(client.on(gap), show("… 598 older events are not shown …"));
    assert_eq!(client.on(ev(1, 601, "new")), show("bob: new"));
}

#[test]
fn keeps_the_cid_of_a_message_until_the_ack() {
    let mut client = client();
    let first = client.send_message("hello".to_owned());
    let second = client.send_message("again".to_owned());
    assert_eq!(
        (sent(&first).len(), sent(&second).len()),
        (1, 0),
        "one is in flight"
    );
    let ClientFrame::Start {
        rooms, min_slot, ..
    } = client.start()
    else {
        panic!("start")
    };
    assert_eq!((rooms.0[&RoomId(1)], min_slot), (Seq(2), Slot(1026)));
    let after = client.on(ready(&[(1, "general"), (2, "tea")]));
    assert_eq!(
        sent(&after),
        sent(&first),
        "the same frame with the same cid"
    );
    let cid = cid_of(sent(&first)[0]).expect("cid");
    let ack = frame(json!({
        "t": "ack", "cid": cid, "room": 1, "seq": 3, "msg_no": 3, "slot": 1030, "ts": 0, "dup": false,
    }));
    let next = client.on(ack.clone());
    assert!(matches!(sent(&next)[..], [ClientFrame::Send { body, .. }] if body == "again"));
    assert_eq!(client.on(ack), [], "a second ack has no effect");
    assert_eq!(client.unsent(), 1);
}

#[test]
fn retries_only_temporary_errors() {
    let mut client = client();
    let steps = client.send_message("hello".to_owned());
    let cid = cid_of(sent(&steps)[0]);
    let err = |temporary: bool| ServerFrame::Err {
        reason: frames::ErrorReason::default(),
        reference: cid,
        code: frames::ErrorCode::NoQuorum,
        message: "no quorum".to_owned(),
        temporary,
        retry_ms: Some(7),
    };
    let steps = client.on(err(true));
    assert_eq!(steps[0], Step::RetryIn(7));
    assert_eq!(steps.len(), 2, "the reason is shown");
    assert_eq!(sent(&client.push()).len(), 1, "the same request again");
    assert_eq!(client.on(err(true)).len(), 1, "the reason is shown once");
    client.push();
    assert_eq!(client.on(err(false)), show("! not sent: no quorum"));
    assert_eq!(client.unsent(), 0);
}

#[test]
fn opens_a_created_room() {
    for done_first in [true, false] {
        let mut client = client();
        let steps = client.request(|cid| ClientFrame::Create {
            cid,
            name: "new".to_owned(),
            private: false,
        });
        let cid = cid_of(sent(&steps)[0]).expect("cid");
        let done = done(cid, 9);
        let user_event = frame(json!({"t": "uev", "useq": 2, "joined": joined(9, "new")}));
        let (first, second) = if done_first {
            (done, user_event)
        } else {
            (user_event, done)
        };
        client.on(first);
        client.on(second);
        assert_eq!(client.current(), Some((RoomId(9), "new")));
        client.on(frame(json!({"t": "uev", "useq": 3, "left": 9})));
        assert_eq!(client.current(), Some((RoomId(1), "general")));
    }
}

/// A script writes faster than the gateway responds. Its messages must not go to the wrong room.
#[test]
fn holds_messages_until_their_room_is_known() {
    let mut client = Client::new("alice".to_owned(), "general".to_owned());
    client.start();
    assert!(!client.is_settled(), "no room is known");
    client.on(ready(&[(1, "general")]));
    assert!(client.is_settled());
    let steps = client.request(|cid| ClientFrame::Join {
        cid,
        room: RoomId(3),
    });
    let cid = sent(&steps).first().and_then(|frame| cid_of(frame));
    assert!(!client.is_settled(), "on the way to another room");
    client.on(done(cid.expect("sent"), 3));
    assert!(!client.is_settled(), "the room is still to come");
    client.start();
    client.on(ready(&[(1, "general"), (3, "plans")]));
    assert!(client.is_settled(), "it came with the next connection");
    assert_eq!(client.current(), Some((RoomId(3), "plans")));
}

#[test]
fn shows_messages_of_other_rooms_after_an_outage() {
    let mut client = client();
    client.on(ev(2, 1, "milk?"));
    client.start();
    client.on(ready(&[(1, "general"), (2, "tea")]));
    assert_eq!(client.on(ev(2, 2, "sugar?")), show("#tea bob: sugar?"));
}

#[test]
fn loads_missed_events_after_a_lag() {
    let mut client = client();
    assert_eq!(
        client.on(frame(json!({"t": "lag", "rooms": {"1": 9}}))),
        [Step::Fetch(vec![(RoomId(1), Seq(9))]), Step::Resume]
    );
}

#[test]
fn removes_control_characters() {
    let shown = format_event(&message(1, "\u{1b}[2J\rhi\nyou")).expect("shown");
    assert_eq!(shown, "bob: \u{fffd}[2J\u{fffd}hi\n    you");
}

#[test]
fn reports_the_loss_of_the_quorum_once() {
    let mut client = client();
    let cluster = |quorum: bool, up: u32| {
        frame(json!({
            "t": "cluster", "cluster": "c", "shard": 0, "quorum": quorum, "up": up, "voters": 3,
            "epoch": 1, "replicas": [], "membership": true, "gateway": "g",
        }))
    };
    assert_eq!(client.on(cluster(true, 3)), []);
    assert_eq!(
        client.on(cluster(false, 2)),
        show("— the cluster has no leader; electing one —")
    );
    assert_eq!(
        client.on(cluster(false, 1)),
        show("— no quorum: 1 of 3 replicas is up; 0 unsent messages —")
    );
    assert_eq!(client.on(cluster(false, 1)), []);
    assert_eq!(client.on(cluster(true, 2)).len(), 1);
}

#[test]
fn opens_the_requested_room_or_none() {
    let rooms = [(1, "general"), (2, "ops"), (3, "Ops"), (4, "2"), (5, "9")];
    for (wanted, opened) in [
        ("ops", None),
        ("typo", None),
        ("id:2", Some(2)),
        ("2", Some(4)),
        ("#2", Some(4)),
        ("id:9", None),
    ] {
        let mut client = Client::new("alice".to_owned(), wanted.to_owned());
        let shown = format!("{:?}", client.on(ready(&rooms)));
        assert_eq!(client.current().map(|(id, _)| id.0), opened, "{wanted}");
        assert_eq!(shown.contains("ids id:2, id:3"), wanted == "ops", "{shown}");
    }
}
