//! Sends thousands of frames and requests that were valid before a random change. `FUZZ_SEED=7
//! cargo test -p scenarios --test cluster fuzzed` uses another seed.

#![allow(clippy::print_stdout, reason = "the number of tested inputs")]

use std::net::SocketAddr;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use futures_util::{SinkExt as _, StreamExt as _};
use rand::rngs::StdRng;
use rand::seq::IndexedRandom as _;
use rand::{Rng as _, SeedableRng as _};
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_tungstenite::tungstenite::Message;

use scenarios::client::GENERAL;
use scenarios::{Client, Cluster, Reply};
use uuid::Uuid;
use wire::{Account, Socket, Stream};

const TIMEOUT: Duration = Duration::from_secs(10);

fn cid() -> String {
    Uuid::now_v7().to_string()
}

/// Starts one replica and a gateway without rate limits.
async fn start() -> Result<(Cluster, Account)> {
    let many = |key| (key, "1000000".to_owned());
    let gateway = [
        many("CHATTERBOX_GATEWAY_SENDS_PER_SECOND"),
        many("CHATTERBOX_GATEWAY_SENDS_BURST"),
        many("CHATTERBOX_GATEWAY_REQUESTS_PER_SECOND_ADDRESS"),
    ];
    let cluster = Cluster::start_tuned(1, &[], &gateway).await?;
    let account = Account::sign_up(&cluster.gateway_urls, "mallory", TIMEOUT).await?;
    Ok((cluster, account))
}

/// Checks that the cluster still serves another user, and that no process has crashed.
async fn check_unharmed(cluster: &mut Cluster) -> Result<()> {
    let mut alice = Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    alice.connect().await?;
    let reply = alice.send_until_acked(GENERAL, "unharmed", TIMEOUT).await?;
    ensure!(matches!(reply, Reply::Ack { .. }), "{reply:?}");
    // A process that had ended before could not stop with status 0.
    cluster.stop()
}

const FRAMES: usize = 3_000;
const REQUESTS: usize = 2_000;

fn random() -> StdRng {
    let seed = std::env::var("FUZZ_SEED")
        .ok()
        .and_then(|seed| seed.parse().ok());
    StdRng::seed_from_u64(seed.unwrap_or(1))
}

/// An example of each frame that a client may send.
fn frames() -> Vec<Value> {
    vec![
        json!({"t": "start", "useq": 0, "min_slot": 0, "rooms": {"1": 2}, "focus": 1}),
        json!({"t": "send", "cid": cid(), "room": 1, "body": "a", "reply_to": 1}),
        json!({"t": "send", "cid": cid(), "room": 1, "body": "b",
            "traceparent": "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"}),
        json!({"t": "create", "cid": cid(), "name": "x", "private": true}),
        json!({"t": "direct", "cid": cid(), "people": [1, 2]}),
        json!({"t": "invite", "cid": cid(), "room": 1, "user": 2}),
        json!({"t": "remove", "cid": cid(), "room": 1, "user": 2}),
        json!({"t": "rename", "cid": cid(), "room": 1, "name": "y"}),
        json!({"t": "topic", "cid": cid(), "room": 1, "topic": "z"}),
        json!({"t": "archive", "cid": cid(), "room": 2, "archived": true}),
        json!({"t": "join", "cid": cid(), "room": 2}),
        json!({"t": "edit", "cid": cid(), "room": 1, "seq": 3, "body": "c"}),
        json!({"t": "delete", "cid": cid(), "room": 1, "seq": 3}),
        json!({"t": "take_away", "cid": cid(), "room": 1, "seq": 3}),
        json!({"t": "wish", "cid": cid(), "room": 1, "level": "all", "favourite": true}),
        json!({"t": "react", "cid": cid(), "room": 1, "seq": 3, "emoji": "👍", "on": true}),
        json!({"t": "pin", "cid": cid(), "room": 1, "seq": 3, "on": true}),
        json!({"t": "read", "cid": cid(), "room": 1, "seq": 3}),
        json!({"t": "typing", "room": 1}),
        json!({"t": "away", "away": true}),
        json!({"t": "watch", "people": [1, 2, 3]}),
        json!({"t": "resume", "rooms": {"1": 1}}),
        json!({"t": "ping", "n": 1}),
    ]
}

/// A value at the limits of what a number, a text or a list may be.
fn extreme(random: &mut StdRng) -> Value {
    let deep = (0..200).fold(json!(0), |inner, _| json!([inner]));
    let texts = [
        "",
        "\0",
        "\u{202e}",
        "../..",
        "a\nb",
        "𝕏",
        "' OR 1=1 --",
        "null",
    ];
    let all = [
        Value::Null,
        json!(true),
        json!(-1),
        json!(0),
        json!(u64::MAX),
        json!(i64::MIN),
        json!(1e308),
        json!(0.5),
        json!([]),
        json!({}),
        deep,
        json!("x".repeat(random.random_range(0..20_000))),
        json!(texts.choose(random).copied().unwrap_or_default()),
    ];
    all.choose(random).cloned().unwrap_or(Value::Null)
}

/// A frame with one to three changed fields.
fn fuzzed(random: &mut StdRng) -> Value {
    let mut frame = frames().choose(random).cloned().unwrap_or(Value::Null);
    for _ in 0..random.random_range(1..=3) {
        let Some(fields) = frame.as_object_mut() else {
            break;
        };
        let keys: Vec<String> = fields.keys().cloned().collect();
        let Some(key) = keys.choose(random).cloned() else {
            break;
        };
        match random.random_range(0..4) {
            0 => drop(fields.remove(&key)),
            1 => drop(fields.insert(key, extreme(random))),
            2 => drop(fields.insert("more".to_owned(), extreme(random))),
            // Renames the field.
            _ => {
                let value = fields.remove(&key).unwrap_or(Value::Null);
                fields.insert(key.to_uppercase(), value);
            }
        }
    }
    frame
}

/// Changes, removes or inserts a few bytes.
fn corrupted(bytes: &[u8], random: &mut StdRng) -> Vec<u8> {
    let mut bytes = bytes.to_vec();
    for _ in 0..random.random_range(1..=4) {
        if bytes.is_empty() {
            break;
        }
        let at = random.random_range(0..bytes.len());
        match random.random_range(0..4) {
            0 => bytes[at] = random.random(),
            1 => drop(bytes.remove(at)),
            2 => bytes.insert(at, random.random()),
            _ => bytes.truncate(at),
        }
    }
    bytes
}

fn message(random: &mut StdRng) -> Message {
    let frame = fuzzed(random).to_string();
    match random.random_range(0..10) {
        0 => Message::binary(corrupted(frame.as_bytes(), random)),
        1..4 => Message::text(
            String::from_utf8_lossy(&corrupted(frame.as_bytes(), random)).into_owned(),
        ),
        _ => Message::text(frame),
    }
}

/// Malformed frames must be answered with errors of the protocol, or close the socket with one of
/// its codes. Gateway and replica must keep working.
#[tokio::test(flavor = "multi_thread")]
async fn survives_fuzzed_frames() -> Result<()> {
    let (mut cluster, account) = start().await?;
    let base = cluster.gateway_urls[0].clone();
    let mut random = random();
    let (mut sent, mut sockets, mut errors) = (0, 0, 0);
    while sent < FRAMES {
        let mut socket = Socket::open_at(&base, "/ws", &account).await?.stream;
        sockets += 1;
        let start = json!({"t": "start", "useq": 0, "min_slot": 0, "rooms": {}});
        socket.send(Message::text(start.to_string())).await?;
        let mut open = true;
        while open && sent < FRAMES {
            for _ in 0..10 {
                open &= socket.send(message(&mut random)).await.is_ok();
                sent += 1;
            }
            open &= read_answers(&mut socket, &mut errors).await?;
        }
    }
    println!("{sent} frames on {sockets} sockets, {errors} answered with an error");
    ensure!(
        sockets > 50,
        "only {sockets} sockets: hardly any frame was malformed"
    );
    ensure!(errors > sent / 10, "only {errors} of {sent} were refused");
    check_unharmed(&mut cluster).await
}

/// Reads answers and counts errors until there are no more. Returns whether the socket is open.
async fn read_answers(socket: &mut Stream, errors: &mut usize) -> Result<bool> {
    loop {
        match timeout(Duration::from_millis(20), socket.next()).await {
            Ok(Some(Ok(Message::Text(text)))) => {
                let frame: Value = serde_json::from_str(&text)?;
                ensure!(frame["code"] != "internal", "{frame}");
                *errors += usize::from(frame["t"] == "err");
            }
            Ok(Some(Ok(Message::Close(Some(close))))) => {
                let code = u16::from(close.code);
                ensure!((4000..5000).contains(&code), "{code} {}", close.reason);
                return Ok(false);
            }
            Ok(Some(Ok(_))) => {}
            Ok(Some(Err(_)) | None) => return Ok(false),
            Err(_) => return Ok(true),
        }
    }
}

const PATHS: [&str; 22] = [
    "/",
    "/ws",
    "/health/ready",
    "/api/v1/sign-up",
    "/api/v1/sign-in",
    "/api/v1/sign-out",
    "/api/v1/me",
    "/api/v1/me/password",
    "/api/v1/me/sessions",
    "/api/v1/me/sessions/1",
    "/api/v1/people",
    "/api/v1/people/1",
    "/api/v1/settings",
    "/api/v1/invitations",
    "/api/v1/rooms",
    "/api/v1/rooms/1/events?after=0&limit=10",
    "/api/v1/rooms/1/members",
    "/api/v1/rooms/1/messages/1/replies",
    "/api/v1/unread",
    "/api/v1/search?q=a",
    "/api/v1/cluster",
    "/api/v1/slots/1",
];

fn request(token: &str, random: &mut StdRng) -> Vec<u8> {
    let method = [
        "GET", "POST", "PATCH", "DELETE", "PUT", "OPTIONS", "get", "PRI",
    ];
    let method = method.choose(random).copied().unwrap_or("GET");
    let path = PATHS.choose(random).copied().unwrap_or("/");
    let path = match random.random_range(0..3) {
        0 => path.to_owned(),
        1 => path
            .replace('1', "99999999999999999999")
            .replace("10", "-1"),
        _ => format!("{path}%ff%00/..;?&after=x&limit=&&q=%22"),
    };
    let body = match random.random_range(0..3) {
        0 => String::new(),
        1 => fuzzed(random).to_string(),
        _ => {
            json!({"cid": cid(), "name": extreme(random), "password": extreme(random)}).to_string()
        }
    };
    let length = if random.random_ratio(1, 20) {
        9_999_999
    } else {
        body.len()
    };
    let request = format!(
        "{method} {path} HTTP/1.1\r\nHost: x\r\nOrigin: http://x\r\nAuthorization: Bearer {token}\r\n\
         Content-Type: application/json\r\nContent-Length: {length}\r\nConnection: close\r\n\r\n{body}"
    );
    if random.random_ratio(1, 3) {
        corrupted(request.as_bytes(), random)
    } else {
        request.into_bytes()
    }
}

async fn answer(address: SocketAddr, request: &[u8]) -> Result<String> {
    let mut stream = TcpStream::connect(address).await?;
    // The gateway may close the connection before it has read everything.
    stream.write_all(request).await.ok();
    stream.shutdown().await.ok();
    let mut bytes = Vec::new();
    let read = timeout(TIMEOUT, stream.read_to_end(&mut bytes)).await;
    // A reset is a valid end as well.
    drop(read.with_context(|| format!("no end: {}", String::from_utf8_lossy(request)))?);
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

/// No request, however malformed, may cause a server error.
#[tokio::test(flavor = "multi_thread")]
async fn survives_fuzzed_requests() -> Result<()> {
    let (mut cluster, account) = start().await?;
    let mut random = random();
    let address = cluster.gateway_urls[0].strip_prefix("http://");
    let address: SocketAddr = address.context("http")?.parse()?;
    let (mut refused, mut served) = (0, 0);
    for _ in 0..REQUESTS {
        let request = request(&account.token, &mut random);
        let answer = answer(address, &request).await?;
        let code = answer.split(' ').nth(1).unwrap_or_default();
        let request = String::from_utf8_lossy(&request);
        ensure!(!code.starts_with('5'), "{request}\n→ {answer}");
        refused += usize::from(code.starts_with('4'));
        served += usize::from(code.starts_with('2'));
    }
    println!("{REQUESTS} requests: {refused} refused, {served} served");
    ensure!(
        refused > REQUESTS / 4,
        "{refused}: hardly any request was malformed"
    );
    check_unharmed(&mut cluster).await
}
