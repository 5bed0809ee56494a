//! The HTTP API.

use std::time::Duration;

use futures_util::future::{join_all, select_all};
use gateway::config::Options;
use machine::UserId;
use serde_json::json;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio::time::{sleep, timeout};

use crate::client::{GENERAL, Gateway, SOON, cid, start};
use crate::fake_cluster::{FakeCluster, OnSubmit};

const SECRET: &str = "0123456789abcdef0123456789abcdef";

#[tokio::test(flavor = "multi_thread")]
async fn repeats_a_sign_up_with_the_same_session() {
    let (cluster, gateway) = start().await;
    cluster.fault(1, |faults| faults.on_submit = OnSubmit::CommitAndBreak);
    let body = json!({"cid": cid(), "name": "alice", "secret": SECRET});
    let (status, first, token) = gateway.post("/api/v1/sign-up", &gateway.base, &body).await;
    assert_eq!(status, 201, "{first}");
    assert_eq!(gateway.get("/api/v1/me", Some(&token)).await.0, 200);
    let (status, again, same) = gateway.post("/api/v1/sign-up", &gateway.base, &body).await;
    assert_eq!((status, &again, &same), (201, &first, &token));

    let mut stolen = body.clone();
    stolen["secret"] = json!("another-secret-another-secret-xx");
    let (status, error, token) = gateway
        .post("/api/v1/sign-up", &gateway.base, &stolen)
        .await;
    assert_eq!(
        (status, &error["error"]["code"]),
        (409, &json!("name_taken")),
        "{error}"
    );
    assert!(token.is_empty());
    let without = json!({"cid": body["cid"], "name": "alice"});
    assert_eq!(
        gateway
            .post("/api/v1/sign-up", &gateway.base, &without)
            .await
            .0,
        409
    );
    assert_eq!(cluster.read(|reader| reader.people(UserId(1))).len(), 1);
}

/// Two gateways that send the same sign-up at the same time may both learn that theirs was the
/// first.
#[tokio::test(flavor = "multi_thread")]
async fn returns_only_tokens_that_the_replicas_hold() {
    let (cluster, gateway) = start().await;
    let body = json!({"cid": cid(), "name": "alice", "secret": SECRET});
    let (status, first, token) = gateway.post("/api/v1/sign-up", &gateway.base, &body).await;
    assert_eq!(status, 201, "{first}");
    cluster.fault(1, |faults| faults.on_submit = OnSubmit::BothFirst);
    let (status, again, same) = gateway.post("/api/v1/sign-up", &gateway.base, &body).await;
    assert_eq!((status, &again, &same), (201, &first, &token));

    for secret in [json!("another-secret-another-secret-xx"), json!(null)] {
        let stranger = json!({"cid": body["cid"], "name": "alice", "secret": secret});
        let (status, error, token) = gateway
            .post("/api/v1/sign-up", &gateway.base, &stranger)
            .await;
        assert_eq!((status, token.as_str()), (409, ""), "{error}");
    }
}

/// Not the page, which would always mean "healthy".
#[tokio::test(flavor = "multi_thread")]
async fn answers_guessed_health_checks_with_404() {
    let (_cluster, gateway) = start().await;
    for path in ["/healthz", "/metrics", "/ready/"] {
        assert_eq!(gateway.get(path, None).await.0, 404, "{path}");
    }
    assert_eq!(gateway.get("/health/ready", None).await.0, 200);
}

#[tokio::test(flavor = "multi_thread")]
async fn rejects_invalid_sign_ups() {
    let (_cluster, gateway) = start().await;
    gateway.sign_up("alice").await;
    for (name, status, code) in [
        ("ALICE", 409, "name_taken"),
        ("", 400, "bad_request"),
        ("x\u{7}y", 400, "bad_request"),
    ] {
        let body = json!({"cid": cid(), "name": name});
        let (found, error, _) = gateway.post("/api/v1/sign-up", &gateway.base, &body).await;
        assert_eq!(
            (found, &error["error"]["code"]),
            (status, &json!(code)),
            "{error}"
        );
    }
    for body in [json!({}), json!({"cid": "x", "name": "bob"}), json!([])] {
        let (status, error, _) = gateway.post("/api/v1/sign-up", &gateway.base, &body).await;
        assert_eq!(
            (status, &error["error"]["code"]),
            (400, &json!("bad_request")),
            "{error}"
        );
    }
    let body = json!({"cid": cid(), "name": "mallory"});
    let (status, error, _) = gateway
        .post("/api/v1/sign-up", "https://evil.example", &body)
        .await;
    assert_eq!(
        (status, &error["error"]["code"]),
        (403, &json!("forbidden_origin"))
    );
    let huge = json!({"cid": cid(), "name": "x".repeat(70_000)});
    assert_eq!(
        gateway
            .post("/api/v1/sign-up", &gateway.base, &huge)
            .await
            .0,
        413
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn reads_history_rooms_members_and_the_cluster() {
    let (cluster, gateway) = start().await;
    let alice = gateway.person("alice").await;
    for number in 0..10 {
        cluster.post(alice.user, GENERAL, &number.to_string());
    }
    let token = Some(&*alice.token);
    let seqs = |page: &serde_json::Value| -> Vec<u64> {
        let events = page["events"].as_array().unwrap().iter();
        events.map(|event| event["seq"].as_u64().unwrap()).collect()
    };
    for (query, wanted) in [
        ("?after=10", vec![11, 12]),
        ("?after=3&limit=2", vec![4, 5]),
        ("?before=4", vec![1, 2, 3]),
        ("?before=9&limit=2", vec![7, 8]),
        ("", (1..=12).collect()),
        ("?limit=1&min_slot=1024", vec![12]),
    ] {
        let path = format!("/api/v1/rooms/{GENERAL}/events{query}");
        let (status, page) = gateway.get(&path, token).await;
        assert_eq!(
            (status, seqs(&page), &page["head"]),
            (200, wanted, &json!(12)),
            "{path} {page}"
        );
    }
    for (path, status) in [
        ("/api/v1/rooms/1/events?before=1&after=2", 400),
        ("/api/v1/rooms/1/events?limit=0", 400),
        ("/api/v1/rooms/1/events?limit=201", 400),
        ("/api/v1/rooms/1/events?before=x", 400),
        ("/api/v1/rooms/4711/events", 404),
        ("/api/v1/rooms/x/events", 404),
        ("/api/v1/nonsense", 404),
        ("/api/v1/sign-up", 405),
    ] {
        let (found, error) = gateway.get(path, token).await;
        assert_eq!(found, status, "{path}");
        assert!(
            error["error"]["message"].as_str().unwrap().len() > 5,
            "{path}: {error}"
        );
    }
    assert_eq!(gateway.get("/api/v1/rooms", None).await.0, 401);
    let (_, rooms) = gateway.get("/api/v1/rooms", token).await;
    assert_eq!(rooms["rooms"][0]["name"], "general");
    let (_, members) = gateway.get("/api/v1/rooms/1/members", token).await;
    assert_eq!(
        members["members"],
        json!([{"id": alice.user, "name": "alice"}])
    );
    let (_, status) = gateway.get("/api/v1/cluster", None).await;
    assert_eq!(
        (&status["quorum"], &status["leader"]),
        (&json!(true), &json!(1)),
        "{status}"
    );
    assert_eq!((&status["voters"], &status["up"]), (&json!(3), &json!(3)));
    assert!(
        !status.to_string().contains("127.0.0.1"),
        "addresses must not be public: {status}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn sends_security_headers_with_every_answer() {
    let (_cluster, gateway) = start().await;
    for path in [
        "/",
        "/room/3",
        "/api/v1/cluster",
        "/health/live",
        "/nothing.js",
    ] {
        let response = reqwest::get(format!("{}{path}", gateway.base))
            .await
            .unwrap();
        let header = |name: &str| {
            let value = response
                .headers()
                .get(name)
                .map(|value| value.to_str().unwrap());
            value.unwrap_or_default().to_owned()
        };
        let policy = header("content-security-policy");
        for part in [
            "default-src 'self'",
            "script-src 'self'",
            "require-trusted-types-for",
        ] {
            assert!(policy.contains(part), "{path}: {policy}");
        }
        assert!(!policy.contains("unsafe"), "{path}: {policy}");
        assert_eq!(header("x-content-type-options"), "nosniff", "{path}");
        assert!(!header("permissions-policy").is_empty(), "{path}");
        let wanted = if path == "/nothing.js" { 404 } else { 200 };
        assert_eq!(response.status(), wanted, "{path}");
    }
}

/// What HTTP requires of a status, so that strict client libraries accept the answer.
#[tokio::test(flavor = "multi_thread")]
async fn adds_the_headers_that_a_status_requires() {
    let (_cluster, gateway) = start().await;
    for (path, status, name, value) in [
        ("/api/v1/rooms", 401, "www-authenticate", "Bearer"),
        ("/api/v1/sign-up", 405, "allow", "POST"),
        ("/api/v1/uploads", 405, "tus-resumable", "1.0.0"),
        ("/api/v1/uploads/1", 405, "tus-resumable", "1.0.0"),
        // Another version's file: a gateway beside this one may have it.
        ("/assets/older.js", 404, "cache-control", "no-store"),
    ] {
        let response = reqwest::get(format!("{}{path}", gateway.base)).await;
        let response = response.unwrap();
        let found = response
            .headers()
            .get(name)
            .map(|found| found.to_str().unwrap());
        assert_eq!(
            (response.status().as_u16(), found),
            (status, Some(value)),
            "{path}"
        );
    }
}

/// A compressed and a plain page are different bytes, so they may share only a weak tag.
#[tokio::test(flavor = "multi_thread")]
async fn recognises_the_tag_of_a_file() {
    let (_cluster, gateway) = start().await;
    let url = format!("{}/favicon.svg", gateway.base);
    let response = reqwest::get(&url).await.unwrap();
    let tag = response.headers()["etag"].to_str().unwrap();
    let strong = tag.strip_prefix("W/").expect("a weak tag");
    for (known, status) in [
        (tag.to_owned(), 304),
        (strong.to_owned(), 304),
        (format!("\"other\", {tag}"), 304),
        ("\"other\"".to_owned(), 200),
    ] {
        let request = reqwest::Client::new().get(&url);
        let response = request
            .header("if-none-match", &known)
            .send()
            .await
            .unwrap();
        assert_eq!(response.status(), status, "{known}");
    }
}

/// Scripts know these headers from other services.
#[tokio::test(flavor = "multi_thread")]
async fn says_how_many_requests_are_left() {
    let cluster = FakeCluster::start().await;
    let gateway = Gateway::start(Options {
        sends_burst: 2,
        sends_per_second: 1,
        requests_per_second_address: 1000,
        ..cluster.options()
    });
    let gateway = gateway.await;
    let (_, token) = gateway.sign_up("alice").await;
    let client = reqwest::Client::new();
    let url = |path: &str| format!("{}/api/v1/{path}", gateway.base);
    let number = |response: &reqwest::Response, name: &str| -> u64 {
        let value = response.headers()[name].to_str().unwrap();
        value.parse().unwrap()
    };
    let read = client.get(url("rooms")).bearer_auth(&token);
    let read = read.send().await.unwrap();
    assert_eq!(number(&read, "x-ratelimit-limit"), 2000);
    // Faster than one per second, so that one of them is refused.
    for _ in 0..100 {
        let message = json!({"cid": cid(), "body": "hello"});
        let post = client.post(url("rooms/1/messages")).bearer_auth(&token);
        let answer = post.json(&message).send().await.unwrap();
        assert_eq!(number(&answer, "x-ratelimit-limit"), 2, "that of messages");
        assert!(number(&answer, "x-ratelimit-remaining") < 2);
        assert!(number(&answer, "x-ratelimit-reset") > 1_700_000_000);
        if answer.status() == 429 {
            assert_eq!(number(&answer, "x-ratelimit-remaining"), 0);
            assert_eq!(number(&answer, "retry-after"), 1);
            return;
        }
    }
    panic!("no message was refused");
}

/// Clients get most numbers back, and JavaScript would read these as others.
#[tokio::test(flavor = "multi_thread")]
async fn rejects_numbers_that_json_clients_cannot_represent() {
    const LARGE: u64 = 1 << 53;
    let (_cluster, gateway) = start().await;
    let mut alice = gateway.person("alice").await;
    let status = json!({"emoji": "", "text": "", "until_ms": LARGE});
    let token = json!({
        "cid": cid(), "name": "x", "secret": SECRET, "scope": "read", "until_ms": LARGE,
    });
    for (method, path, body) in [
        ("PATCH", "me", json!({"cid": cid(), "status": status})),
        ("POST", "me/tokens", token),
        (
            "POST",
            "reminders",
            json!({"cid": cid(), "at_ms": LARGE, "text": "x"}),
        ),
        (
            "PUT",
            "me/notifications",
            json!({"cid": cid(), "preferences": {"paused_until_ms": LARGE}}),
        ),
        (
            "POST",
            "rooms/1/messages",
            json!({"cid": cid(), "body": "x", "reply_to": LARGE}),
        ),
        ("GET", "rooms/1/events?before=9007199254740992", json!(null)),
        ("GET", "search?q=x&cursor=9007199254740992", json!(null)),
        ("GET", "slots/9007199254740992", json!(null)),
    ] {
        let path = format!("/api/v1/{path}");
        let (status, error) = gateway.send(method, &path, &alice.token, &body).await;
        assert_eq!(status, 400, "{path}: {error}");
        let message = error["error"]["message"].as_str().unwrap();
        assert!(message.contains("below 2^53"), "{path}: {message}");
    }
    let muted = cid();
    for frame in [
        json!({
            "t": "wish", "cid": muted, "room": GENERAL, "level": "all", "favourite": false,
            "muted_until_ms": LARGE,
        }),
        json!({"t": "read", "cid": muted, "room": GENERAL, "seq": LARGE}),
    ] {
        alice.write(frame).await;
        let error = alice.answer(&muted).await;
        assert_eq!(error["code"], "bad_request");
        assert!(
            error["message"].as_str().unwrap().contains("below 2^53"),
            "{error}"
        );
    }
    alice.write(json!({"t": "ping", "n": LARGE})).await;
    let answer = alice.wait_for(|frame| frame["t"] == "err" || frame["t"] == "pong");
    assert_eq!(answer.await["code"], "bad_request");
}

/// The routes that the description of the API may leave out, and a file of the page.
const UNDESCRIBED_PATHS: [&str; 10] = [
    "/api/v1/uploads/",
    "/health/live",
    "/health/ready",
    "/hooks/1",
    "/hooks/1/",
    "/hooks/1/1",
    "/hooks/commands/1",
    "/index.html",
    "/mcp",
    "/ws",
];

/// The path of every route, with a value for each parameter.
async fn all_paths(gateway: &Gateway) -> Vec<String> {
    let (_, description) = gateway.get("/api/v1/openapi.json", None).await;
    let base = description["servers"][0]["url"].as_str().unwrap();
    let path = |pattern: &String| {
        let parts = pattern.split('/');
        let parts = parts.map(|part| if part.starts_with('{') { "1" } else { part });
        format!("{base}{}", parts.collect::<Vec<_>>().join("/"))
    };
    let patterns = description["paths"].as_object().unwrap().keys();
    let mut paths: Vec<String> = patterns.map(path).collect();
    for known in ["/api/v1/sign-in", "/api/v1/files/1"] {
        assert!(paths.iter().any(|path| path == known), "{paths:?}");
    }
    paths.extend(UNDESCRIBED_PATHS.map(str::to_owned));
    paths
}

/// The status of a request whose body has only `sent` of its `length` bytes.
async fn status_of_unfinished(gateway: &Gateway, line: String, length: usize, sent: usize) -> u16 {
    let address = gateway.base.strip_prefix("http://").unwrap();
    let mut stream = TcpStream::connect(address).await.unwrap();
    let head = format!("{line} HTTP/1.1\r\nHost: {address}\r\nContent-Length: {length}\r\n\r\n");
    let request = [head.into_bytes(), vec![b'x'; sent]].concat();
    stream.write_all(&request).await.unwrap();
    let mut begin = [0; "HTTP/1.1 200".len()];
    let read = timeout(SOON, stream.read_exact(&mut begin)).await;
    read.expect(&line).expect(&line);
    let begin = std::str::from_utf8(&begin).unwrap();
    begin.strip_prefix("HTTP/1.1 ").unwrap().parse().unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn limits_the_time_and_size_of_bodies_on_every_route() {
    let cluster = FakeCluster::start().await;
    let gateway = Gateway::start(Options {
        body_timeout_ms: 50,
        requests_per_second_address: 100_000,
        ..cluster.options()
    });
    let gateway = gateway.await;
    let paths = all_paths(&gateway).await;
    for method in ["GET", "POST", "PUT", "PATCH", "DELETE"] {
        for (length, expected) in [(100, 408), (2 << 20, 413)] {
            let send = |path| status_of_unfinished(&gateway, format!("{method} {path}"), length, 1);
            let statuses = join_all(paths.iter().map(send)).await;
            for (path, status) in paths.iter().zip(statuses) {
                let is_file = path.starts_with("/api/v1/files")
                    || path.starts_with("/api/v1/uploads")
                    || path == "/api/v1/me/picture"
                    || path == "/api/v1/settings/logo"
                    || path == "/api/v1/import"
                    || path == "/api/v1/rooms/1/messages/1/images/1"
                    || path == "/api/v1/views/1/images/1"
                    || path == "/api/v1/emoji/1/picture";
                if is_file && method.starts_with('P') {
                    // The content of a file is not even read without a session.
                    let refusals = [401, 403, 405, 412];
                    assert!(refusals.contains(&status), "{method} {path}: {status}");
                } else {
                    assert_eq!(status, expected, "{method} {path}");
                }
            }
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn bounds_the_large_bodies_of_webhooks_and_goes_on_serving_small_ones() {
    let cluster = FakeCluster::start().await;
    let gateway = Gateway::start(Options {
        body_timeout_ms: 60_000,
        ..cluster.options()
    });
    let gateway = gateway.await;
    let large = (0..80).map(|_| {
        let line = "POST /hooks/commands/x".to_owned();
        Box::pin(status_of_unfinished(&gateway, line, 1 << 20, 65 << 10))
    });
    let (first, _, _unfinished) = select_all(large).await;
    assert_eq!(first, 503);

    // The address is checked first, so a stranger's payload is not parsed.
    let small = reqwest::Client::new().post(format!("{}/hooks/commands/x", gateway.base));
    let response = small.body("{").send().await.unwrap();
    assert_eq!(response.status(), 404);
    assert_eq!(response.text().await.unwrap(), "expired_url");
    assert_eq!(gateway.get("/api/v1/cluster", None).await.0, 200);
}

/// Python's `urllib` and many other clients read the response only after they have sent the body.
#[tokio::test(flavor = "multi_thread")]
async fn delivers_the_refusal_of_a_large_body_to_a_client_that_goes_on_sending() {
    let cluster = FakeCluster::start().await;
    let gateway = Gateway::start(Options {
        body_timeout_ms: 60_000,
        ..cluster.options()
    });
    let gateway = gateway.await;
    let address = gateway.base.strip_prefix("http://").unwrap();
    let mut stream = TcpStream::connect(address).await.unwrap();
    let (piece, count) = (vec![b'x'; 64 << 10], 32);
    let length = piece.len() * count;
    let head =
        format!("POST /hooks/x HTTP/1.1\r\nHost: {address}\r\nContent-Length: {length}\r\n\r\n");
    stream.write_all(head.as_bytes()).await.unwrap();
    // The pauses imitate a slow line, on which the body takes longer than `LINGER_TIMEOUT`.
    for _ in 0..count {
        stream.write_all(&piece).await.expect("no reset");
        sleep(Duration::from_millis(50)).await;
    }
    let mut response = String::new();
    let read = timeout(SOON, stream.read_to_string(&mut response)).await;
    read.expect("the end in time").expect("no reset");
    assert!(response.starts_with("HTTP/1.1 413"), "{response}");
    assert!(response.contains("invalid_payload"), "{response}");
}
