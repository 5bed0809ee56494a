//! Passwords, sessions, and sign-up by invitation.

use std::time::Duration;

use machine::{AccountKey, UserId};
use reqwest::Method;
use serde_json::{Value, json};

use crate::client::{Client, Gateway, cid, dial_with, start};
use crate::fake_cluster::FakeCluster;

const PASSWORD: &str = "correct horse battery";

/// Sends a request with a session, as a program does. Returns the status and the body.
pub(crate) async fn ask(
    gateway: &Gateway,
    method: Method,
    path: &str,
    token: &str,
    body: &Value,
) -> (u16, Value) {
    let request = reqwest::Client::new()
        .request(method, format!("{}{path}", gateway.base))
        .header("authorization", format!("Bearer {token}"))
        .header("content-type", "application/json")
        .body(body.to_string());
    let response = request.send().await.unwrap();
    let status = response.status().as_u16();
    let body = response.bytes().await.unwrap();
    (status, serde_json::from_slice(&body).unwrap_or(Value::Null))
}

async fn sign_up(gateway: &Gateway, name: &str) -> String {
    let body = json!({"cid": cid(), "name": name, "password": PASSWORD});
    let (status, body, token) = gateway.post("/api/v1/sign-up", &gateway.base, &body).await;
    assert_eq!(status, 201, "{body}");
    assert_eq!(body["user"]["has_password"], json!(true));
    token
}

async fn sign_in(gateway: &Gateway, name: &str, password: &str) -> (u16, Value, String) {
    let body = json!({"cid": cid(), "name": name, "password": password});
    gateway.post("/api/v1/sign-in", &gateway.base, &body).await
}

fn code(body: &Value) -> &str {
    body["error"]["code"].as_str().unwrap_or_default()
}

/// After an admin has reset a password, only the new one works, and all earlier sessions have
/// ended. Weak passwords are rejected.
#[tokio::test(flavor = "multi_thread")]
async fn resets_a_forgotten_password() {
    let (_cluster, gateway) = start().await;
    let owner = sign_up(&gateway, "alice").await;
    let token = sign_up(&gateway, "bob").await;
    let (_, me) = gateway.get("/api/v1/me", Some(&token)).await;
    let path = format!("/api/v1/people/{}/password", me["user"]["id"]);
    let body = |password: &str| json!({"cid": cid(), "password": password});
    let (status, refused) = ask(&gateway, Method::POST, &path, &owner, &body("short")).await;
    assert_eq!((status, code(&refused)), (400, "bad_request"));
    let unknown = "/api/v1/people/none/password";
    let (status, _) = ask(&gateway, Method::POST, unknown, &owner, &body(PASSWORD)).await;
    assert_eq!(status, 404);
    let reset = body("another long password");
    let (status, answer) = ask(&gateway, Method::POST, &path, &owner, &reset).await;
    assert_eq!(status, 204, "{answer}");
    let (status, _, _) = sign_in(&gateway, "bob", PASSWORD).await;
    assert_eq!(status, 401);
    let (status, _, _) = sign_in(&gateway, "bob", "another long password").await;
    assert_eq!(status, 200);
}

/// The right password opens a session. A wrong one, an unknown name, an account without a password
/// and a deactivated account all get the same answer.
#[tokio::test(flavor = "multi_thread")]
async fn gives_the_same_answer_for_a_wrong_name_and_a_wrong_password() {
    let (_cluster, gateway) = start().await;
    let owner = sign_up(&gateway, "alice").await;
    gateway.sign_up("without").await;
    let gone = sign_up(&gateway, "gone").await;
    let body = json!({"cid": cid(), "current": PASSWORD});
    let (status, _) = ask(
        &gateway,
        Method::POST,
        "/api/v1/me/deactivate",
        &gone,
        &body,
    )
    .await;
    assert_eq!(status, 204);

    let (status, body, token) = sign_in(&gateway, " ALICE ", PASSWORD).await;
    assert_eq!(
        (status, &body["user"]["name"]),
        (200, &json!("alice")),
        "{body}"
    );
    assert_ne!(token, owner, "each sign-in opens its own session");
    assert_eq!(gateway.get("/api/v1/me", Some(&token)).await.0, 200);

    let mut answers = Vec::new();
    for (name, password) in [
        ("alice", "wrong"),
        ("nobody", PASSWORD),
        ("without", PASSWORD),
        ("without", ""),
        ("gone", PASSWORD),
    ] {
        let (status, body, token) = sign_in(&gateway, name, password).await;
        assert_eq!((status, token.as_str()), (401, ""), "{name}");
        answers.push(body);
    }
    assert!(
        answers.iter().all(|answer| *answer == answers[0]),
        "{answers:?}"
    );
    assert_eq!(code(&answers[0]), "wrong_credentials");
}

/// The replicas get only a hash. No command contains the password.
#[tokio::test(flavor = "multi_thread")]
async fn keeps_passwords_from_the_replicas() {
    let (cluster, gateway) = start().await;
    sign_up(&gateway, "alice").await;
    let account = AccountKey::User(UserId(1));
    let stored = cluster.read(|reader| reader.credentials(&account));
    let stored = stored.unwrap().password;
    assert!(stored.starts_with("$argon2id$v=19$"), "{stored}");
    for entry in &cluster.state.lock().unwrap().log {
        let command = String::from_utf8_lossy(&entry.payload);
        assert!(!command.contains(PASSWORD), "{command}");
    }
}

/// Attempts are counted per name, whether it exists or not. One address gets three of four. Then even
/// the right password is rejected; other accounts are not affected.
#[tokio::test(flavor = "multi_thread")]
async fn limits_password_attempts_per_account() {
    let cluster = FakeCluster::start().await;
    let gateway = Gateway::start(gateway::config::Options {
        sign_ins_per_minute: 4,
        ..cluster.options()
    })
    .await;
    sign_up(&gateway, "alice").await;
    sign_up(&gateway, "bob").await;
    for name in ["alice", "nobody"] {
        for _ in 0..3 {
            assert_eq!(sign_in(&gateway, name, "wrong").await.0, 401);
        }
        let (status, body, _) = sign_in(&gateway, name, PASSWORD).await;
        assert_eq!((status, code(&body)), (429, "rate_limited"), "{name}");
        assert!(
            body["error"]["retry_ms"]
                .as_u64()
                .is_some_and(|ms| ms > 1000)
        );
    }
    assert_eq!(sign_in(&gateway, "bob", PASSWORD).await.0, 200);
}

/// The failed attempts from one address are counted over all names.
#[tokio::test(flavor = "multi_thread")]
async fn limits_password_attempts_per_address() {
    let cluster = FakeCluster::start().await;
    let gateway = Gateway::start(gateway::config::Options {
        sign_ins_per_minute_address: 4,
        ..cluster.options()
    })
    .await;
    sign_up(&gateway, "alice").await;
    for _ in 0..6 {
        assert_eq!(sign_in(&gateway, "alice", PASSWORD).await.0, 200);
    }
    for number in 0..4 {
        let name = format!("name{number}");
        assert_eq!(sign_in(&gateway, &name, "wrong").await.0, 401);
    }
    assert_eq!(sign_in(&gateway, "another", "wrong").await.0, 429);
}

/// If the answer to a sign-in is lost, repeating the request returns the same session, not another
/// one.
#[tokio::test(flavor = "multi_thread")]
async fn repeats_a_sign_in_with_the_same_session() {
    let (cluster, gateway) = start().await;
    sign_up(&gateway, "alice").await;
    let body = json!({
        "cid": cid(),
        "name": "alice",
        "password": PASSWORD,
        "secret": "0123456789abcdef0123456789abcdef",
    });
    let (status, _, token) = gateway.post("/api/v1/sign-in", &gateway.base, &body).await;
    assert_eq!(status, 200);
    let (status, _, again) = gateway.post("/api/v1/sign-in", &gateway.base, &body).await;
    assert_eq!((status, &again), (200, &token));
    let sessions = cluster.read(|reader| reader.sessions(UserId(1)));
    assert_eq!(sessions.len(), 2);
    // Once the session has ended, repeating the request does not revive it.
    gateway_sign_out(&gateway, &token).await;
    let (status, error, token) = gateway.post("/api/v1/sign-in", &gateway.base, &body).await;
    assert_eq!(
        (status, code(&error), &*token),
        (401, "unauthenticated", "")
    );
}

async fn gateway_sign_out(gateway: &Gateway, token: &str) {
    let (status, _) = ask(gateway, Method::POST, "/api/v1/sign-out", token, &json!({})).await;
    assert_eq!(status, 204);
}

/// The list has the user's own sessions and marks the current one. Revoking another one closes its
/// socket with 4501 and invalidates its token.
#[tokio::test(flavor = "multi_thread")]
async fn closes_the_socket_of_a_revoked_session() {
    let (_cluster, gateway) = start().await;
    let here = sign_up(&gateway, "alice").await;
    sign_up(&gateway, "bob").await;
    let (_, _, there) = sign_in(&gateway, "alice", PASSWORD).await;
    let mut socket = Client::new(1, there.clone());
    socket.connect(&gateway).await;
    let (status, list) = gateway.get("/api/v1/me/sessions", Some(&here)).await;
    assert_eq!(status, 200);
    let sessions = list["sessions"].as_array().unwrap();
    assert_eq!(sessions.len(), 2, "{list}");
    let other = sessions.iter().find(|one| one["current"] == json!(false));
    let id = other.unwrap()["id"].as_str().unwrap();
    let path = format!("/api/v1/me/sessions/{id}");
    let (status, _) = ask(&gateway, Method::DELETE, &path, &here, &json!({})).await;
    assert_eq!(status, 204);
    assert_eq!(socket.closed().await.0, 4501);
    assert_eq!(gateway.get("/api/v1/me", Some(&there)).await.0, 401);
    assert_eq!(gateway.get("/api/v1/me", Some(&here)).await.0, 200);
    let path = "/api/v1/me/sessions/zz";
    assert_eq!(
        ask(&gateway, Method::DELETE, path, &here, &json!({}))
            .await
            .0,
        404
    );
}

/// A new password requires the old one, works at once, and ends all other sessions and their
/// sockets. An account without a password can set one directly.
#[tokio::test(flavor = "multi_thread")]
async fn changes_a_password() {
    let (_cluster, gateway) = start().await;
    let here = sign_up(&gateway, "alice").await;
    let (_, _, there) = sign_in(&gateway, "alice", PASSWORD).await;
    let mut socket = Client::new(1, there.clone());
    socket.connect(&gateway).await;
    let path = "/api/v1/me/password";
    for (body, wanted) in [
        (
            json!({"cid": cid(), "current": "wrong", "password": "a new password"}),
            401,
        ),
        (json!({"cid": cid(), "password": "a new password"}), 401),
        (
            json!({"cid": cid(), "current": PASSWORD, "password": "short"}),
            400,
        ),
        (
            json!({"cid": cid(), "current": PASSWORD, "password": "a new password"}),
            204,
        ),
    ] {
        let (status, answer) = ask(&gateway, Method::POST, path, &here, &body).await;
        assert_eq!(status, wanted, "{answer}");
    }
    assert_eq!(socket.closed().await.0, 4501);
    assert_eq!(gateway.get("/api/v1/me", Some(&there)).await.0, 401);
    assert_eq!(gateway.get("/api/v1/me", Some(&here)).await.0, 200);
    assert_eq!(sign_in(&gateway, "alice", PASSWORD).await.0, 401);
    assert_eq!(sign_in(&gateway, "alice", "a new password").await.0, 200);

    let (_, bob) = gateway.sign_up("bob").await;
    let body = json!({"cid": cid(), "password": PASSWORD});
    assert_eq!(ask(&gateway, Method::POST, path, &bob, &body).await.0, 204);
    assert_eq!(sign_in(&gateway, "bob", PASSWORD).await.0, 200);
    let (_, me) = gateway.get("/api/v1/me", Some(&bob)).await;
    assert_eq!(
        me["user"]["has_password"],
        json!(true),
        "the answer must not come from the cache"
    );
}

/// Who can sign up is a setting, which the sign-in screen reads without a session. An invitation
/// allows as many sign-ups as it says.
#[tokio::test(flavor = "multi_thread")]
async fn limits_sign_up_to_invitations() {
    let (_cluster, gateway) = start().await;
    let (_, settings) = gateway.get("/api/v1/settings", None).await;
    assert_eq!(settings, json!({"sign_up": "open", "has_accounts": false}));
    let owner = sign_up(&gateway, "alice").await;
    let body = json!({"cid": cid(), "sign_up": "invitation"});
    let (status, _) = ask(&gateway, Method::PATCH, "/api/v1/settings", &owner, &body).await;
    assert_eq!(status, 204);
    let secret = "0123456789abcdef0123456789abcdef";
    let body = json!({"cid": cid(), "secret": secret, "uses": 1, "role": "member"});
    let (status, made) = ask(&gateway, Method::POST, "/api/v1/invitations", &owner, &body).await;
    assert_eq!((status, &made["id"]), (201, &json!(1)));
    for (invitation, name, wanted) in [
        (None, "bob", 403),
        (Some("ffffffffffffffffffffffffffffffff"), "bob", 403),
        (Some("short"), "bob", 400),
        (Some(secret), "bob", 201),
        (Some(secret), "eve", 403),
    ] {
        let body = json!({"cid": cid(), "name": name, "invitation": invitation});
        let (status, answer, _) = gateway.post("/api/v1/sign-up", &gateway.base, &body).await;
        assert_eq!(status, wanted, "{answer}");
        if wanted == 403 {
            assert_eq!(code(&answer), "sign_up_closed");
        }
    }
}

/// Another website cannot use the user's cookie to change anything.
#[tokio::test(flavor = "multi_thread")]
async fn rejects_changes_by_other_websites() {
    let (_cluster, gateway) = start().await;
    let token = sign_up(&gateway, "alice").await;
    for (method, path) in [
        (Method::POST, "/api/v1/sign-in"),
        (Method::PATCH, "/api/v1/me"),
        (Method::POST, "/api/v1/me/password"),
        (Method::POST, "/api/v1/me/deactivate"),
        (Method::DELETE, "/api/v1/me/sessions/1"),
        (Method::PATCH, "/api/v1/people/1"),
        (Method::PATCH, "/api/v1/settings"),
        (Method::POST, "/api/v1/invitations"),
        (Method::DELETE, "/api/v1/invitations/1"),
    ] {
        let request = reqwest::Client::new()
            .request(method, format!("{}{path}", gateway.base))
            .header("cookie", format!("chatterbox_session={token}"))
            .header("origin", "https://evil.example")
            .header("content-type", "application/json")
            .body("{}");
        let response = request
            .timeout(Duration::from_secs(30))
            .send()
            .await
            .unwrap();
        assert_eq!(response.status(), 403, "{path}");
        let body = response.bytes().await.unwrap();
        assert!(
            String::from_utf8_lossy(&body).contains("forbidden_origin"),
            "{path}"
        );
    }
}

/// Browsers send a host's cookies to all of its ports. The session of another cluster on the same
/// host must not replace the one of this cluster, neither for requests nor for sockets.
#[tokio::test(flavor = "multi_thread")]
async fn keeps_its_session_beside_another_cluster() {
    let (_cluster, gateway) = start().await;
    let client = reqwest::Client::new();
    let request = client
        .post(format!("{}/api/v1/sign-up", gateway.base))
        .header("content-type", "application/json")
        .body(json!({"cid": cid(), "name": "alice"}).to_string());
    let pairs = |response: &reqwest::Response| -> Vec<String> {
        let cookies = response.headers().get_all("set-cookie").iter();
        cookies
            .map(|cookie| {
                cookie
                    .to_str()
                    .unwrap()
                    .split(';')
                    .next()
                    .unwrap()
                    .to_owned()
            })
            .collect()
    };
    let cookies = pairs(&request.send().await.unwrap());
    // Programs read their token from the first one.
    let token = cookies[0].strip_prefix("chatterbox_session=").unwrap();
    assert_eq!(cookies.len(), 2, "{cookies:?}");
    let other = format!("chatterbox_session={}; {}", "x".repeat(43), cookies[1]);
    for (cookie, added) in [
        (other, vec![]),
        (cookies[0].clone(), vec![cookies[1].clone()]),
    ] {
        let request = client.get(format!("{}/api/v1/me", gateway.base));
        let response = request.header("cookie", &cookie).send().await.unwrap();
        assert_eq!((response.status().as_u16(), pairs(&response)), (200, added));
        let headers = [
            ("cookie", cookie),
            ("origin", gateway.base.clone()),
            ("sec-websocket-protocol", "chatterbox.v1.json".to_owned()),
        ];
        let mut alice = Client::new(0, token.to_owned());
        alice.socket = Some(dial_with(&gateway, &headers).await.unwrap());
        alice.wait_for(|frame| frame["t"] == "hello").await;
    }
}
