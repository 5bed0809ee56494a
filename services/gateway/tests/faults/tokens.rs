//! Access tokens: when they end, and what their owners learn about their use.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use machine::UserId;
use proto::v1::SessionInfo;
use serde_json::json;

use crate::client::{Client, Gateway, cid, start};
use crate::fake_cluster::FakeCluster;

const SECRET: &str = "0123456789abcdef0123456789abcdef";

/// Creates an access token of the user. `until_ms`: 0 for one without an end.
async fn create(gateway: &Gateway, session: &str, until_ms: u64) -> String {
    let body = json!({
        "cid": cid(), "name": "script", "secret": SECRET, "scope": "write", "until_ms": until_ms,
    });
    let path = "/api/v1/me/tokens";
    let (status, answer) = gateway.send("POST", path, session, &body).await;
    assert_eq!(status, 201, "{answer}");
    answer["token"].as_str().unwrap().to_owned()
}

#[tokio::test(flavor = "multi_thread")]
async fn closes_a_socket_when_its_access_token_ends() {
    let (_cluster, gateway) = start().await;
    let (user, session) = gateway.sign_up("alice").await;
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap();
    // Long enough to open the socket on a busy machine.
    let until_ms = (now + Duration::from_secs(4)).as_millis() as u64;
    let token = create(&gateway, &session, until_ms).await;
    let mut client = Client::new(user, token.clone());
    let ready = client.connect(&gateway).await;
    assert_eq!(ready["user"]["until_ms"], until_ms);
    assert_eq!(client.closed().await, (4501, "unauthenticated".to_owned()));
    assert_eq!(gateway.get("/api/v1/me", Some(&token)).await.0, 401);
    assert_eq!(gateway.get("/api/v1/me", Some(&session)).await.0, 200);
}

/// The user's access token and the session of the device.
fn sessions(cluster: &FakeCluster, user: u64) -> (SessionInfo, SessionInfo) {
    let sessions = cluster.read(|reader| reader.sessions(UserId(user)));
    let [token, device] = <[_; 2]>::try_from(sessions).unwrap();
    (token, device)
}

/// A gateway that stops reports at once what it would have reported some minutes later.
#[tokio::test(flavor = "multi_thread")]
async fn reports_used_access_tokens_in_one_command() {
    let (cluster, gateway) = start().await;
    let (user, session) = gateway.sign_up("alice").await;
    let token = create(&gateway, &session, 0).await;
    let before = cluster.slot();
    for _ in 0..3 {
        assert_eq!(gateway.get("/api/v1/rooms", Some(&token)).await.0, 200);
        assert_eq!(gateway.get("/api/v1/rooms", Some(&session)).await.0, 200);
    }
    assert_eq!(cluster.slot(), before, "no request writes to the log");
    gateway.stop.cancel();
    gateway.task.await.unwrap().unwrap();
    assert_eq!(cluster.slot(), before + 1);
    let (token, device) = sessions(&cluster, user);
    assert!(token.used_ms > 0);
    assert_eq!(device.used_ms, 0);

    let unused = Gateway::start(cluster.options()).await;
    unused.stop.cancel();
    unused.task.await.unwrap().unwrap();
    assert_eq!(cluster.slot(), before + 1, "there was nothing to report");
}
