//! Edits, deletions, reactions, pins, read markers and threads: docs/protocol.md, section 2.6.

use serde_json::{Value, json};

use crate::client::{Client, GENERAL, cid, start};

async fn done(client: &mut Client, request: Value) {
    let id = request["cid"].as_str().unwrap().to_owned();
    client.write(request).await;
    let answer = client.answer(&id).await;
    assert_eq!(
        (&answer["t"], &answer["room"]),
        (&json!("done"), &json!(GENERAL)),
        "{answer}"
    );
}

/// Each change is one event of the room, and all members receive it.
#[tokio::test(flavor = "multi_thread")]
async fn sends_changes_as_events() {
    let (cluster, gateway) = start().await;
    let mut alice = gateway.person("alice").await;
    let mut bob = gateway.person("bob").await;
    cluster.post(alice.user, GENERAL, "hi");
    let seq = cluster.head(GENERAL);
    // Who connects after the deletion gets no texts, so Bob must be there before.
    bob.read_to(GENERAL, seq).await;
    let (room, of) = (GENERAL, seq);
    let settings = [
        json!({"t": "edit", "cid": cid(), "room": room, "seq": of, "body": "hello"}),
        json!({"t": "react", "cid": cid(), "room": room, "seq": of, "emoji": "👍", "on": true}),
        json!({"t": "react", "cid": cid(), "room": room, "seq": of, "emoji": "👍", "on": false}),
        json!({"t": "pin", "cid": cid(), "room": room, "seq": of, "on": true}),
        json!({"t": "pin", "cid": cid(), "room": room, "seq": of, "on": false}),
        json!({"t": "delete", "cid": cid(), "room": room, "seq": of}),
    ];
    for request in settings {
        done(&mut alice, request).await;
    }
    bob.read_to(GENERAL, seq + 6).await;
    let expected = [
        json!({"kind": "edited", "of": of, "body": "hello"}),
        json!({"kind": "reaction_added", "of": of, "emoji": "👍"}),
        json!({"kind": "reaction_removed", "of": of, "emoji": "👍"}),
        json!({"kind": "pinned", "of": of}),
        json!({"kind": "unpinned", "of": of}),
        json!({"kind": "deleted", "of": of}),
    ];
    for (event, expected) in bob.events[&GENERAL].range(seq + 1..).zip(expected) {
        for (field, value) in expected.as_object().unwrap() {
            assert_eq!(event.1[field], *value, "{event:?}");
        }
        assert_eq!(event.1["author"]["name"], "alice");
    }
}

/// A client that connects after a deletion does not get the text, not even from the events that the
/// gateway keeps for short disconnections.
#[tokio::test(flavor = "multi_thread")]
async fn never_sends_a_deleted_text_again() {
    let (cluster, gateway) = start().await;
    let mut alice = gateway.person("alice").await;
    cluster.post(alice.user, GENERAL, "secret");
    let seq = cluster.head(GENERAL);
    alice.read_to(GENERAL, seq).await;
    done(
        &mut alice,
        json!({"t": "delete", "cid": cid(), "room": GENERAL, "seq": seq}),
    )
    .await;
    alice.read_to(GENERAL, seq + 1).await;
    let mut second = Client::new(alice.user, alice.token.clone());
    second.connect(&gateway).await;
    second.read_to(GENERAL, seq + 1).await;
    let tombstone = &second.events[&GENERAL][&seq];
    assert_eq!(
        (&tombstone["body"], &tombstone["deleted"]),
        (&json!(""), &json!(true))
    );
}

/// All devices of the user learn of a new read marker, and no other user.
#[tokio::test(flavor = "multi_thread")]
async fn sends_read_markers_to_all_devices_of_the_user() {
    let (cluster, gateway) = start().await;
    let mut phone = gateway.person("alice").await;
    let mut desk = Client::new(phone.user, phone.token.clone());
    desk.connect(&gateway).await;
    let mut bob = gateway.person("bob").await;
    let head = cluster.head(GENERAL);
    phone
        .write(json!({"t": "read", "cid": cid(), "room": GENERAL, "seq": head}))
        .await;
    // The answer can arrive before or after the user event.
    for device in [&mut phone, &mut desk] {
        let event = device.wait_for(|frame| frame["t"] == "uev").await;
        assert_eq!(
            event["read"],
            json!({"room": GENERAL, "seq": head}),
            "{event}"
        );
        assert_eq!(event["useq"], 2);
    }
    bob.write(json!({"t": "ping", "n": 7})).await;
    let next = bob
        .wait_for(|frame| frame["t"] == "uev" || frame["t"] == "pong")
        .await;
    assert_eq!(next["t"], "pong");
}

/// All devices of the user learn of new notification settings, and no other user. A message that a
/// moderator removes looks like one that its author deleted.
#[tokio::test(flavor = "multi_thread")]
async fn sends_notification_settings_to_all_devices_of_the_user() {
    let (cluster, gateway) = start().await;
    let mut phone = gateway.person("alice").await;
    let mut desk = Client::new(phone.user, phone.token.clone());
    desk.connect(&gateway).await;
    let mut bob = gateway.person("bob").await;
    let request = json!({"t": "wish", "cid": cid(), "room": GENERAL, "level": "nothing",
                      "favourite": true});
    phone.write(request).await;
    for device in [&mut phone, &mut desk] {
        let event = device.wait_for(|frame| frame["t"] == "uev").await;
        let wanted = json!({"room": GENERAL, "level": "nothing", "favourite": true});
        assert_eq!(event["wishes"], wanted, "{event}");
    }
    bob.write(json!({"t": "ping", "n": 7})).await;
    let next = bob
        .wait_for(|frame| frame["t"] == "uev" || frame["t"] == "pong")
        .await;
    assert_eq!(next["t"], "pong");
    let invalid = json!({"t": "wish", "cid": cid(), "room": GENERAL, "level": "loud",
                       "favourite": true});
    phone.write(invalid).await;
    let refused = phone.wait_for(|frame| frame["t"] == "err").await;
    assert_eq!(refused["code"], "bad_request");
    cluster.post(bob.user, GENERAL, "rude");
    let seq = cluster.head(GENERAL);
    done(
        &mut phone,
        json!({"t": "take_away", "cid": cid(), "room": GENERAL, "seq": seq}),
    )
    .await;
    bob.read_to(GENERAL, seq + 1).await;
    let event = &bob.events[&GENERAL][&(seq + 1)];
    assert_eq!(
        (&event["kind"], &event["of"], &event["author"]["name"]),
        (&json!("deleted"), &json!(seq), &json!("alice"))
    );
}

/// Replies are read by HTTP, in pages. Wrong paths, parameters and emojis get an error with a code.
#[tokio::test(flavor = "multi_thread")]
async fn pages_through_replies() {
    let (cluster, gateway) = start().await;
    let mut alice = gateway.person("alice").await;
    cluster.post(alice.user, GENERAL, "question");
    let root = cluster.head(GENERAL);
    for body in ["one", "two", "three"] {
        let id = cid();
        let frame = json!({"t": "send", "cid": id, "room": GENERAL, "body": body,
                           "reply_to": root});
        alice.write(frame).await;
        alice.answer(&id).await;
    }
    let path = format!("/api/v1/rooms/{GENERAL}/messages/{root}/replies");
    let (status, page) = gateway
        .get(&format!("{path}?limit=2"), Some(&alice.token))
        .await;
    assert_eq!((status, &page["more"]), (200, &json!(true)), "{page}");
    let after = page["events"][1]["seq"].as_u64().unwrap();
    let rest = format!("{path}?after={after}");
    let (_, rest) = gateway.get(&rest, Some(&alice.token)).await;
    assert_eq!(
        (&rest["events"][0]["body"], &rest["more"]),
        (&json!("three"), &json!(false))
    );
    for (path, expected) in [
        (format!("/api/v1/rooms/{GENERAL}/messages/x/replies"), 404),
        (format!("/api/v1/rooms/{GENERAL}/messages/1/versions"), 404),
        (format!("{path}?before=9&after=1"), 400),
        (format!("{path}?limit=0"), 400),
        ("/api/v1/unread".to_owned(), 200),
    ] {
        let (status, body) = gateway.get(&path, Some(&alice.token)).await;
        assert_eq!(status, expected, "{path} {body}");
    }
    let (status, _) = gateway.get("/api/v1/unread", None).await;
    assert_eq!(status, 401);
    let id = cid();
    let empty = json!({"t": "react", "cid": id, "room": GENERAL, "seq": root, "emoji": "",
                       "on": true});
    alice.write(empty).await;
    assert_eq!(alice.answer(&id).await["code"], "bad_request");
}

/// A search returns hits and says when the index lags. Invalid queries are rejected.
#[tokio::test(flavor = "multi_thread")]
async fn searches_messages() {
    let (cluster, gateway) = start().await;
    let alice = gateway.person("alice").await;
    cluster.post(alice.user, GENERAL, "where is slot 48");
    let seq = cluster.head(GENERAL);
    cluster.state.lock().unwrap().index();
    cluster.post(alice.user, GENERAL, "not in the index yet");
    let find = |query: &str| format!("/api/v1/search?{query}");
    let token = Some(alice.token.as_str());
    let (status, found) = gateway.get(&find("q=slot"), token).await;
    assert_eq!((status, &found["lags"]), (200, &json!(true)), "{found}");
    let in_history = format!("/api/v1/rooms/{GENERAL}/events?after={}&limit=1", seq - 1);
    let (_, history) = gateway.get(&in_history, token).await;
    let expected = json!([{"room": GENERAL, "room_name": "general", "seq": seq,
        "message": history["events"][0],
        "ts": found["hits"][0]["ts"], "author": {"id": alice.user, "name": "alice"},
        "snippet": [{"text": "where is "}, {"text": "slot", "hit": true}, {"text": " 48"}]}]);
    assert_eq!(found["hits"], expected);
    for invalid in [
        "q=",
        "q=-draft",
        "q=x&time_zone=Mars/Olympus",
        "q=x&limit=51",
        "q=x&limit=0",
        "q=x&page=1",
        "",
        "q=a%20before:tomorrow",
    ] {
        let (status, body) = gateway.get(&find(invalid), token).await;
        assert_eq!(
            (status, &body["error"]["code"]),
            (400, &json!("bad_request")),
            "{invalid}"
        );
    }
    assert_eq!(gateway.get(&find("q=slot"), None).await.0, 401);
}
