//! Sessions that end at the moment when a gateway is about to rely on them.

use std::time::Duration;

use machine::{AccountKey, UserId};
use proto::v1::{ResetPassword, RevokeSession, SetActive, command};
use serde_json::json;
use tokio::time::{Instant, sleep};
use tokio_tungstenite::tungstenite::Message;

use crate::client::{Client, GENERAL, Gateway, SOON, cid, start};
use crate::fake_cluster::{FakeCluster, Held};

/// Ends the user's only session through another gateway.
pub(crate) fn revoke(cluster: &FakeCluster, user: u64) {
    let mut sessions = cluster.read(|reader| reader.sessions(UserId(user)));
    let token_hash = sessions.remove(0).token_hash;
    let body = command::Body::RevokeSession(RevokeSession { token_hash });
    cluster.apply(user, body);
}

/// Waits until the gateway rejects the token.
async fn wait_until_rejected(gateway: &Gateway, token: &str) {
    let deadline = Instant::now() + SOON;
    while gateway.get("/api/v1/me", Some(token)).await.0 != 401 {
        assert!(Instant::now() < deadline, "the session is still valid");
        sleep(Duration::from_millis(5)).await;
    }
}

/// A socket that opened before its session ended, and sends `start` afterwards, is closed, whatever
/// ended the session.
#[tokio::test(flavor = "multi_thread")]
async fn closes_a_socket_whose_session_ended_before_start() {
    let (cluster, gateway) = start().await;
    gateway.sign_up("owner").await;
    for (name, end) in [
        ("revoked", None),
        ("password", Some(true)),
        ("deactivated", Some(false)),
    ] {
        let (user, token) = gateway.sign_up(name).await;
        let mut client = Client::new(user, token);
        client.open(&gateway).await;
        client.wait_for(|frame| frame["t"] == "hello").await;
        match end {
            None => revoke(&cluster, user),
            Some(true) => {
                let password = "$argon2id$".to_owned();
                let reset = ResetPassword { user, password };
                cluster.apply(1, command::Body::ResetPassword(reset));
            }
            Some(false) => {
                let active = false;
                cluster.apply(
                    1,
                    command::Body::SetActive(SetActive {
                        user,
                        active,
                        by_token: false,
                    }),
                );
            }
        }
        wait_until_rejected(&gateway, &client.token).await;
        client
            .write(json!({"t": "start", "useq": 0, "min_slot": 0, "rooms": {}}))
            .await;
        let closed = client.closed().await;
        assert_eq!(closed, (4501, "unauthenticated".to_owned()), "{name}");
    }
}

/// An answer that is older than the end of the session is not cached.
#[tokio::test(flavor = "multi_thread")]
async fn does_not_cache_a_session_that_ends_during_the_lookup() {
    let (cluster, first) = start().await;
    let (user, token) = first.sign_up("alice").await;
    // This gateway has not cached the session, so it must ask a replica.
    let gateway = Gateway::start(cluster.options()).await;
    let mut bob = gateway.person("bob").await;
    cluster.held.send_replace(Held::Sessions);
    let lookup = async { gateway.get("/api/v1/me", Some(&token)).await };
    let end = async {
        cluster.wait_until_held().await;
        revoke(&cluster, user);
        // When this message arrives, the gateway has followed the log past the end of the session.
        let seq = cluster.post(bob.user, GENERAL, "after it");
        bob.read_to(GENERAL, seq).await;
        cluster.held.send_replace(Held::Nothing);
    };
    tokio::join!(lookup, end);
    assert_eq!(gateway.get("/api/v1/me", Some(&token)).await.0, 401);
}

/// A client that does not read cannot be closed properly. The gateway must ignore its frames as
/// soon as its session has ended.
#[tokio::test(flavor = "multi_thread")]
async fn ignores_a_client_that_does_not_read_after_its_session_ended() {
    let (cluster, gateway) = start().await;
    let mut alice = gateway.person("alice").await;
    alice.live(GENERAL).await;
    let body = "x".repeat(10_000);
    for _ in 0..3000 {
        cluster.post(alice.user, GENERAL, &body);
        if cluster.head(GENERAL) % 100 == 0 {
            sleep(Duration::from_millis(5)).await;
        }
    }
    revoke(&cluster, alice.user);
    wait_until_rejected(&gateway, &alice.token).await;
    // HTTP asks a replica, but a socket ends when the gateway has followed the log that far.
    let mut bob = gateway.person("bob").await;
    bob.live(GENERAL).await;
    let seq = cluster.post(bob.user, GENERAL, "after it");
    bob.read_to(GENERAL, seq).await;
    let send = json!({"t": "send", "cid": cid(), "room": GENERAL, "body": "still here"});
    let _ = alice.try_write_raw(Message::text(send.to_string())).await;
    sleep(Duration::from_millis(300)).await;
    assert!(!cluster.bodies(GENERAL).contains(&"still here".to_owned()));
}

/// A request that is in progress when its session ends must not set a password. That would hand the
/// account over for good.
#[tokio::test(flavor = "multi_thread")]
async fn sets_no_password_if_the_session_ends_during_the_request() {
    let (cluster, gateway) = start().await;
    let (user, token) = gateway.sign_up("alice").await;
    cluster.held.send_replace(Held::Credentials);
    let body = json!({"cid": cid(), "password": "correct horse battery"});
    let request = reqwest::Client::new()
        .post(format!("{}/api/v1/me/password", gateway.base))
        .header("authorization", format!("Bearer {token}"))
        .header("content-type", "application/json")
        .body(body.to_string());
    let end = async {
        cluster.wait_until_held().await;
        revoke(&cluster, user);
        cluster.held.send_replace(Held::Nothing);
    };
    let (answer, ()) = tokio::join!(request.send(), end);
    assert_ne!(answer.unwrap().status(), 204);
    let account = AccountKey::User(UserId(user));
    let stored = cluster.read(|reader| reader.credentials(&account));
    assert!(stored.unwrap().password.is_empty());
}
