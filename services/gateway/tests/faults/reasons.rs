//! The reasons of errors, over HTTP and on a socket.

use proto::v1::{CreateRoom, command, outcome};
use serde_json::{Value, json};

use crate::client::{GENERAL, cid, start};

fn cause(error: &Value) -> (&str, &str) {
    let text = |field: &str| error[field].as_str().unwrap();
    (text("code"), text("reason"))
}

#[tokio::test(flavor = "multi_thread")]
async fn commands_reads_and_the_gateway_give_reasons() {
    let (_cluster, gateway) = start().await;
    let mut alice = gateway.person("alice").await;
    let id = cid();
    let reply = json!({"t": "send", "cid": id, "room": GENERAL, "body": "x", "reply_to": 999});
    // The retry is answered from the stored result.
    for _ in 0..2 {
        alice.write(reply.clone()).await;
        let error = alice.answer(&id).await;
        assert_eq!(cause(&error), ("bad_request", "thread_not_found"));
    }

    for (path, code, reason) in [
        (
            "rooms/1/messages/999/replies",
            "not_found",
            "message_not_found",
        ),
        ("rooms/999/events", "not_found", "room_not_found"),
        ("nothing", "not_found", "route_not_found"),
        ("search?q=has:wings", "bad_request", "search_filter_unknown"),
        ("rooms/1/events?limit=x", "bad_request", "bad_request"),
    ] {
        let path = format!("/api/v1/{path}");
        let (_, body) = gateway.get(&path, Some(&alice.token)).await;
        assert_eq!(cause(&body["error"]), (code, reason), "{path}");
        let param = (reason == "search_filter_unknown").then_some("has:wings");
        assert_eq!(body["error"]["param"].as_str(), param, "{path}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_private_room_has_the_errors_of_a_missing_one() {
    let (cluster, gateway) = start().await;
    let (_, owner) = gateway.sign_up("alice").await;
    let (bob, _) = gateway.sign_up("bob").await;
    let create = CreateRoom {
        name: "secret".to_owned(),
        private: true,
    };
    let created = cluster.apply(bob, command::Body::CreateRoom(create));
    let Some(outcome::Result::RoomChanged(created)) = created.result else {
        panic!("{created:?}");
    };
    let errors = async |room: u64| {
        let path = format!("/api/v1/rooms/{room}");
        let read = async |rest: &str| gateway.get(&format!("{path}/{rest}"), Some(&owner)).await;
        let (post, message) = (
            format!("{path}/messages"),
            json!({"cid": cid(), "body": "x"}),
        );
        [
            read("events").await,
            read("messages/1/replies").await,
            gateway.send("POST", &post, &owner, &message).await,
        ]
    };
    let hidden = errors(created.room).await;
    assert_eq!(hidden, errors(999).await);
    for (_, body) in &hidden {
        assert_eq!(cause(&body["error"]), ("not_found", "room_not_found"));
    }
}
