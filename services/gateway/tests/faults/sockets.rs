//! Malformed frames, sockets that are rejected, and how sockets are closed.

use std::time::Duration;

use futures_util::StreamExt as _;
use serde_json::json;
use tokio::time::{Instant, timeout};
use tokio_tungstenite::tungstenite::{Error, Message};

use crate::client::{Client, GENERAL, Gateway, SOON, cid, dial_with, start};
use crate::fake_cluster::{FakeCluster, Held, OnSubmit};

#[tokio::test(flavor = "multi_thread")]
async fn answers_malformed_frames_and_closes_after_ten() {
    let (_cluster, gateway) = start().await;
    let mut alice = gateway.person("alice").await;
    let malformed = [
        Message::text(""),
        Message::text("{"),
        Message::text("[]"),
        Message::text("null"),
        Message::text(r#"{"t":"dance"}"#),
        Message::text(r#"{"t":"send"}"#),
        Message::text(r#"{"t":"ping","n":-1}"#),
        Message::binary(vec![1, 2, 3]),
        Message::text(r#"{"t":"start","useq":0,"min_slot":0,"rooms":{}}"#),
    ];
    for message in malformed {
        alice.write_raw(message.clone()).await;
        let error = alice.wait_for(|frame| frame["t"] == "err").await;
        assert_eq!(error["code"], "bad_request", "{message:?}: {error}");
        assert!(error["message"].as_str().unwrap().len() > 5, "{error}");
    }
    let id = cid();
    alice.send(GENERAL, &id, "still here").await;
    assert_eq!(alice.answer(&id).await["t"], "ack");
    alice.write_raw(Message::text("the tenth")).await;
    assert_eq!(alice.closed().await, (4503, "too_many_errors".to_owned()));
}

#[tokio::test(flavor = "multi_thread")]
async fn answers_a_malformed_request_with_its_cid() {
    let (_cluster, gateway) = start().await;
    let mut alice = gateway.person("alice").await;
    let id = cid();
    alice
        .write(json!({"t": "send", "cid": id, "room": "one", "body": 7}))
        .await;
    assert_eq!(alice.answer(&id).await["code"], "bad_request");
}

#[tokio::test(flavor = "multi_thread")]
async fn rejects_invalid_requests() {
    let (cluster, gateway) = start().await;
    let mut alice = gateway.person("alice").await;
    let limit = "x".repeat(16 * 1024);
    for (room, body, code) in [
        (GENERAL, "", "bad_request"),
        (GENERAL, " \n ", "bad_request"),
        (GENERAL, &*format!("{limit}x"), "too_large"),
        (4711, "to nobody", "not_found"),
    ] {
        let id = cid();
        alice.send(room, &id, body).await;
        let error = alice.answer(&id).await;
        assert_eq!(
            (&error["code"], &error["temporary"]),
            (&json!(code), &json!(false)),
            "{error}"
        );
    }
    let id = cid();
    alice.send(GENERAL, &id, &limit).await;
    assert_eq!(alice.answer(&id).await["t"], "ack");
    for (name, code) in [
        ("", "bad_request"),
        ("a b", "bad_request"),
        ("GENERAL", "name_taken"),
    ] {
        let id = cid();
        alice
            .write(json!({"t": "create", "cid": id, "name": name}))
            .await;
        assert_eq!(alice.answer(&id).await["code"], code, "{name:?}");
    }
    assert_eq!(cluster.bodies(GENERAL).len(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn closes_a_socket_after_an_oversized_frame() {
    let (_cluster, gateway) = start().await;
    let mut alice = gateway.person("alice").await;
    for size in [65 * 1024, 1024 * 1024] {
        // Far above the limit, the gateway may close the socket before the whole frame is written.
        let written = alice.try_write_raw(Message::text("x".repeat(size))).await;
        assert!(written.is_ok() || size > 128 * 1024, "{written:?}");
        let (code, reason) = alice.closed().await;
        assert!(
            code == 4500 && reason.contains("64 KiB") || size > 128 * 1024,
            "{code} {reason}"
        );
        alice.connect(&gateway).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn rejects_sockets_of_other_websites() {
    let (_cluster, gateway) = start().await;
    let (_, token) = gateway.sign_up("alice").await;
    let cookie = ("cookie", format!("chatterbox_session={token}"));
    let protocol = ("sec-websocket-protocol", "chatterbox.v1.json".to_owned());
    let assert_rejected =
        |status: u16, result: anyhow::Result<_>| match result.err().map(anyhow::Error::downcast) {
            Some(Ok(Error::Http(response))) => assert_eq!(response.status().as_u16(), status),
            other => panic!("{other:?}"),
        };
    let foreign = ("origin", "https://evil.example".to_owned());
    let headers = [protocol.clone(), cookie.clone(), foreign];
    assert_rejected(403, dial_with(&gateway, &headers).await);
    assert_rejected(
        403,
        dial_with(&gateway, &[protocol.clone(), cookie.clone()]).await,
    );
    let ours = ("origin", gateway.base.clone());
    assert_rejected(
        400,
        dial_with(&gateway, &[cookie.clone(), ours.clone()]).await,
    );
    dial_with(&gateway, &[protocol, cookie, ours])
        .await
        .unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn closes_a_socket_without_a_session() {
    let (_cluster, gateway) = start().await;
    for token in [None, Some("x".repeat(43))] {
        let mut client = Client::new(0, String::new());
        let mut headers = vec![("sec-websocket-protocol", "chatterbox.v1.json".to_owned())];
        headers.extend(token.map(|token| ("authorization", format!("Bearer {token}"))));
        client.socket = Some(dial_with(&gateway, &headers).await.unwrap());
        assert_eq!(client.closed().await, (4501, "unauthenticated".to_owned()));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn closes_sockets_on_sign_out() {
    let (_cluster, gateway) = start().await;
    let mut alice = gateway.person("alice").await;
    let request = reqwest::Client::new()
        .post(format!("{}/api/v1/sign-out", gateway.base))
        .header("authorization", format!("Bearer {}", alice.token));
    assert_eq!(request.send().await.unwrap().status(), 204);
    assert_eq!(alice.closed().await, (4501, "unauthenticated".to_owned()));
    assert_eq!(gateway.get("/api/v1/me", Some(&alice.token)).await.0, 401);
}

#[tokio::test(flavor = "multi_thread")]
async fn closes_a_socket_without_start() {
    let (_cluster, gateway) = start().await;
    let (user, token) = gateway.sign_up("alice").await;
    let mut alice = Client::new(user, token);
    alice.open(&gateway).await;
    assert_eq!(alice.closed().await, (4408, "start_timeout".to_owned()));
    alice.open(&gateway).await;
    alice.send(GENERAL, &cid(), "too early").await;
    assert_eq!(alice.closed().await.0, 4500);
}

/// Browsers hardly run the timers of a hidden page, but answer pings of the WebSocket protocol. So a
/// client that sends nothing else keeps its socket for longer than the idle timeout.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "waits 34 s for the gateway's timer: make test SUITE=cluster"]
async fn asks_a_silent_client_for_a_sign_of_life() {
    let (_cluster, gateway) = start().await;
    let mut alice = gateway.person("alice").await;
    let socket = &mut alice.socket.as_mut().unwrap().stream;
    let pings = async {
        let mut pings = 0;
        while pings < 2 {
            // Reading also answers the ping.
            match socket.next().await {
                Some(Ok(Message::Ping(_))) => pings += 1,
                Some(Ok(Message::Text(_) | Message::Pong(_))) => {}
                other => panic!("{other:?}"),
            }
        }
    };
    timeout(Duration::from_secs(90), pings).await.unwrap();
    alice.write(json!({"t": "ping", "n": 1})).await;
    alice.wait_for(|frame| frame["t"] == "pong").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn limits_requests_and_sockets_per_user() {
    let cluster = FakeCluster::start().await;
    let mut options = cluster.options();
    (
        options.sends_burst,
        options.sends_per_second,
        options.sockets_per_user,
    ) = (5, 1, 2);
    let gateway = Gateway::start(options).await;
    let mut alice = gateway.person("alice").await;
    let (begun, mut accepted, mut limited) = (Instant::now(), 0, 0);
    while limited < 3 {
        let id = cid();
        alice.send(GENERAL, &id, "spam").await;
        let answer = alice.answer(&id).await;
        if answer["code"] == "rate_limited" {
            assert!(answer["temporary"] == true && answer["retry_ms"].as_u64().unwrap() > 0);
            assert!(accepted >= 5, "refused within the burst, after {accepted}");
            limited += 1;
        } else {
            assert_eq!(answer["t"], "ack", "{answer}");
            accepted += 1;
            // The allowance grows by one request per second, however slow the machine is.
            assert!(accepted <= 5 + begun.elapsed().as_secs(), "{accepted}");
        }
    }
    let mut second = Client::new(alice.user, alice.token.clone());
    second.connect(&gateway).await;
    let mut third = Client::new(alice.user, alice.token.clone());
    third.open(&gateway).await;
    assert_eq!(third.closed().await.0, 4429);
}

#[tokio::test(flavor = "multi_thread")]
async fn limits_requests_in_flight() {
    let (cluster, gateway) = start().await;
    let mut alice = gateway.person("alice").await;
    cluster.fault(1, |faults| faults.on_submit = OnSubmit::Silent);
    let ids: Vec<String> = (0..17).map(|_| cid()).collect();
    for id in &ids {
        alice.send(GENERAL, id, "no answer yet").await;
    }
    assert_eq!(alice.answer(&ids[16]).await["code"], "rate_limited");
    alice.write(json!({"t": "ping", "n": 5})).await;
    let pong = alice.wait_for(|frame| frame["t"] == "pong").await;
    assert_eq!(pong["n"], 5);
}

#[tokio::test(flavor = "multi_thread")]
async fn finishes_requests_in_flight_before_stopping() {
    let (cluster, gateway) = start().await;
    let mut alice = gateway.person("alice").await;
    let mut bob = gateway.person("bob").await;
    cluster.held.send_replace(Held::Commands);
    let id = cid();
    alice.send(GENERAL, &id, "just in time").await;
    cluster.wait_until_held().await;
    gateway.stop.cancel();
    let bye = bob.wait_for(|frame| frame["t"] == "bye").await;
    assert!(
        bye["reason"] == "drain" && bye["after_ms"].as_u64().is_some(),
        "{bye}"
    );
    assert_eq!(bob.closed().await, (4410, "drain".to_owned()));
    assert_eq!(gateway.get("/health/ready", None).await.0, 503);
    // Had Bob's idle socket stayed open until the drain timeout, Alice's would be closed by now.
    cluster.held.send_replace(Held::Nothing);
    assert_eq!(alice.answer(&id).await["t"], "ack");
    assert_eq!(alice.closed().await, (4410, "drain".to_owned()));
    drop((alice.socket.take(), bob.socket.take()));
    timeout(SOON, gateway.task).await.unwrap().unwrap().unwrap();
}
