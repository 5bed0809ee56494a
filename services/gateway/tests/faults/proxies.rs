//! The gateway behind a proxy.

use std::time::Duration;

use gateway::config::Options;
use reqwest::header::HeaderMap;
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio::time::{sleep, timeout};

use crate::client::{Gateway, SOON, cid};
use crate::fake_cluster::FakeCluster;

/// Starts a gateway that trusts this machine as a proxy and allows one password attempt per minute
/// and address.
async fn behind_a_proxy(cluster: &FakeCluster) -> Gateway {
    let options = Options {
        trusted_proxies: vec!["127.0.0.1".to_owned()],
        sign_ins_per_minute_address: 1,
        ..cluster.options()
    };
    Gateway::start(options).await
}

/// Posts like a proxy. Returns the status and the headers of the answer.
async fn post(
    gateway: &Gateway,
    path: &str,
    headers: &[(&'static str, &str)],
    body: &Value,
) -> (u16, HeaderMap) {
    let mut request = reqwest::Client::new()
        .post(format!("{}{path}", gateway.base))
        .header("content-type", "application/json")
        .body(body.to_string());
    for (name, value) in headers {
        request = request.header(*name, *value);
    }
    let response = request.send().await.unwrap();
    (response.status().as_u16(), response.headers().clone())
}

async fn sign_in(gateway: &Gateway, forwarded_for: Option<&str>) -> u16 {
    // A new name each time, since attempts are also limited per account.
    let body = json!({"cid": cid(), "name": cid(), "password": "correct horse"});
    let headers: Vec<_> = forwarded_for
        .map(|value| ("x-forwarded-for", value))
        .into_iter()
        .collect();
    post(gateway, "/api/v1/sign-in", &headers, &body).await.0
}

/// An address counts as the same one whatever port or notation a proxy uses.
#[tokio::test(flavor = "multi_thread")]
async fn ignores_ports_in_forwarded_addresses() {
    let cluster = FakeCluster::start().await;
    let gateway = behind_a_proxy(&cluster).await;
    for (forwarded_for, status) in [
        ("203.0.113.8:51234", 401),
        ("203.0.113.8:51235", 429),
        ("203.0.113.8", 429),
        ("203.0.113.9:51234", 401),
        ("[2001:db8::7]:443", 401),
        ("\"[2001:db8::7]:444\"", 429),
    ] {
        let found = sign_in(&gateway, Some(forwarded_for)).await;
        assert_eq!(found, status, "{forwarded_for}");
    }
}

/// A proxy that names no client is limited as well, but one user behind it cannot use up the
/// attempts of all others at once.
#[tokio::test(flavor = "multi_thread")]
async fn limits_a_proxy_that_names_no_client() {
    let cluster = FakeCluster::start().await;
    let gateway = behind_a_proxy(&cluster).await;
    let forwarded_for = [None, Some("unknown"), Some("127.0.0.1"), Some("")];
    let mut attempts = 0;
    while sign_in(&gateway, forwarded_for[attempts % 4]).await == 401 {
        attempts += 1;
        assert!(attempts < 100, "there must be a limit");
    }
    assert!(attempts >= 10, "{attempts}");
    assert_eq!(sign_in(&gateway, Some("203.0.113.8")).await, 401);
}

/// Two proxies in a row affect neither the check of the origin nor the `Secure` flag of the cookie.
#[tokio::test(flavor = "multi_thread")]
async fn signs_in_behind_two_proxies() {
    let cluster = FakeCluster::start().await;
    let gateway = behind_a_proxy(&cluster).await;
    let body = || json!({"cid": cid(), "name": "alice", "password": "correct horse"});
    assert_eq!(post(&gateway, "/api/v1/sign-up", &[], &body()).await.0, 201);
    let headers = [
        ("host", "chat.example.org:443"),
        ("origin", "https://chat.example.org"),
        ("x-forwarded-proto", "https, http"),
    ];
    let (status, answer) = post(&gateway, "/api/v1/sign-in", &headers, &body()).await;
    assert_eq!(status, 200);
    let cookie = answer["set-cookie"].to_str().unwrap();
    assert!(
        cookie.split("; ").any(|attribute| attribute == "Secure"),
        "{cookie}"
    );
}

/// Load balancers keep idle connections for minutes. If the gateway closed one first, the next
/// request on it would fail.
#[tokio::test(flavor = "multi_thread")]
async fn keeps_idle_connections_of_proxies() {
    let cluster = FakeCluster::start().await;
    for (trusted, answers) in [("127.0.0.1", 2), ("192.0.2.1", 1)] {
        let options = Options {
            trusted_proxies: vec![trusted.to_owned()],
            idle_timeout_ms: 100,
            // Only the idle timeout can close the connection before the test gives up.
            head_timeout_ms: 60_000,
            ..cluster.options()
        };
        let gateway = Gateway::start(options).await;
        let address = gateway.base.trim_start_matches("http://");
        let mut connection = TcpStream::connect(address).await.unwrap();
        let head = format!("GET /health/live HTTP/1.1\r\nHost: {address}\r\n");
        let first = format!("{head}\r\n");
        connection.write_all(first.as_bytes()).await.unwrap();
        let mut answer = Vec::new();
        let begun = connection.read_buf(&mut answer);
        timeout(SOON, begun).await.unwrap().unwrap();
        if answers == 2 {
            // The connection stays idle for several times the timeout of other clients.
            sleep(Duration::from_millis(700)).await;
            let last = format!("{head}Connection: close\r\n\r\n");
            connection.write_all(last.as_bytes()).await.unwrap();
        }
        let closed = connection.read_to_end(&mut answer);
        timeout(SOON, closed).await.unwrap().unwrap();
        let answer = String::from_utf8(answer).unwrap();
        assert_eq!(answer.matches("HTTP/1.1 200").count(), answers, "{answer}");
    }
}
