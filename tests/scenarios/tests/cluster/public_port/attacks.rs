//! Attacks on the public port must not affect other users. A real gateway is attacked from
//! 127.0.0.2 while a user at 127.0.0.1 sends messages. Each attack prints the refused connections,
//! the latency of this user and the memory of the gateway.

#![allow(clippy::print_stdout, reason = "the measured effects of each attack")]

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use scenarios::client::GENERAL;
use scenarios::{Client, Cluster, ports};
use serde_json::json;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpSocket, TcpStream};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};
use tokio_tungstenite::tungstenite::Message;

const TIMEOUT: Duration = Duration::from_secs(20);
/// The time limit for heads and bodies of requests, shorter than the default to save time.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(2);
/// The time limit for idle connections: long enough to open all of them, and shorter than the
/// default.
const IDLE_TIMEOUT: Duration = Duration::from_secs(8);
/// A time limit that no test waits for.
const NEVER: Duration = Duration::from_secs(600);
/// The interval at which slow clients send a byte.
const BYTE_INTERVAL: Duration = Duration::from_millis(200);
/// The beginnings of a request whose head, or whose body, never ends.
const SLOW_HEAD: &str = "GET / HTTP/1.1\r\nx: ";
const SLOW_BODY: &str = "POST /api/v1/sign-in HTTP/1.1\r\nHost: x\r\nContent-Length: 1000\r\n\r\n";
/// The number of concurrent slow clients.
const SLOW_CLIENTS: usize = 400;
/// The default of `connections_per_address`.
const CONNECTIONS_PER_ADDRESS: usize = 1000;

struct Environment {
    cluster: Cluster,
    metrics: String,
    port: u16,
}

impl Environment {
    async fn start(request_timeout: Duration, idle_timeout: Duration) -> Result<Self> {
        let metrics = format!("127.0.0.1:{}", ports::free());
        let request_timeout = request_timeout.as_millis().to_string();
        let gateway = [
            ("CHATTERBOX_GATEWAY_METRICS", metrics.clone()),
            (
                "CHATTERBOX_GATEWAY_HEAD_TIMEOUT_MS",
                request_timeout.clone(),
            ),
            ("CHATTERBOX_GATEWAY_BODY_TIMEOUT_MS", request_timeout),
            (
                "CHATTERBOX_GATEWAY_IDLE_TIMEOUT_MS",
                idle_timeout.as_millis().to_string(),
            ),
        ];
        let cluster = Cluster::start_tuned(1, &[], &gateway).await?;
        let port = cluster.gateway_urls[0].rsplit(':').next();
        let port = port.context("a port")?.parse()?;
        Ok(Self {
            cluster,
            metrics,
            port,
        })
    }

    /// How often the gateway has refused a client for this reason.
    async fn refused(&self, reason: &str) -> Result<usize> {
        let text = reqwest::get(format!("http://{}/metrics", self.metrics)).await?;
        let text = text.text().await?;
        let sample = format!("chatterbox_gateway_refused_total{{why=\"{reason}\"}} ");
        let line = text.lines().find_map(|line| line.strip_prefix(&sample));
        Ok(line.map_or(Ok(0), str::parse)?)
    }

    /// The resident memory of the gateway in MiB.
    fn memory(&self) -> Result<u64> {
        let id = self.cluster.gateways[0].id().context("it runs")?;
        let text = std::fs::read_to_string(format!("/proc/{id}/status"))?;
        let line = text.lines().find_map(|line| line.strip_prefix("VmRSS:"));
        let kib = line.and_then(|rest| rest.split_whitespace().next());
        Ok(kib.context("VmRSS")?.parse::<u64>()? / 1024)
    }
}

/// A user who sends ten messages per second during an attack.
struct User {
    stop: Arc<AtomicBool>,
    task: tokio::task::JoinHandle<Result<(Client, Vec<Duration>)>>,
}

impl User {
    fn start(mut client: Client) -> Self {
        let stop = Arc::new(AtomicBool::new(false));
        let stopped = Arc::clone(&stop);
        let task = tokio::spawn(async move {
            let mut latencies = Vec::new();
            while !stopped.load(Ordering::Relaxed) || latencies.len() < 5 {
                let started = Instant::now();
                client.send_until_acked(GENERAL, "hello", TIMEOUT).await?;
                latencies.push(started.elapsed());
                // Stays below the rate limit for users.
                sleep(Duration::from_millis(110)).await;
            }
            Ok((client, latencies))
        });
        Self { stop, task }
    }

    /// Stops the user and prints the effect of the attack.
    async fn end(self, environment: &Environment, attack: &str, refused: usize) -> Result<Client> {
        self.stop.store(true, Ordering::Relaxed);
        let memory = environment.memory()?;
        let (client, mut latencies) = self.task.await??;
        latencies.sort_unstable();
        let (median, longest) = (
            latencies[latencies.len() / 2],
            latencies[latencies.len() - 1],
        );
        println!(
            "| {attack} | {refused} | {} | {:.1} / {:.1} ms | {memory} MiB |",
            latencies.len(),
            median.as_secs_f64() * 1000.0,
            longest.as_secs_f64() * 1000.0
        );
        Ok(client)
    }
}

async fn connect_as_attacker(port: u16) -> Result<TcpStream> {
    let socket = TcpSocket::new_v4()?;
    socket.bind("127.0.0.2:0".parse()?)?;
    let to = format!("127.0.0.1:{port}").parse()?;
    Ok(timeout(TIMEOUT, socket.connect(to)).await??)
}

/// Reads until the connection is closed or reset.
async fn read_to_end(stream: &mut TcpStream) -> Result<String> {
    let (mut text, mut piece) = (Vec::new(), [0; 4096]);
    let read = async {
        while let Ok(count @ 1..) = stream.read(&mut piece).await {
            text.extend_from_slice(&piece[..count]);
        }
    };
    timeout(TIMEOUT, read)
        .await
        .context("the connection was not closed")?;
    Ok(String::from_utf8_lossy(&text).into_owned())
}

/// Sends the beginning of a request, then single bytes until the gateway answers or closes the
/// connection.
async fn send_slowly(
    stream: TcpStream,
    started: Instant,
    beginning: &str,
) -> Result<(String, Duration)> {
    let (mut reading, mut writing) = stream.into_split();
    writing.write_all(beginning.as_bytes()).await?;
    let bytes = tokio::spawn(async move {
        while writing.write_all(b"x").await.is_ok() {
            sleep(BYTE_INTERVAL).await;
        }
    });
    let mut text = [0; 64];
    let read = timeout(TIMEOUT, reading.read(&mut text)).await;
    let read = read.context("the slow request was not ended")?;
    bytes.abort();
    let text = match read {
        Ok(count) => String::from_utf8_lossy(&text[..count]).into_owned(),
        Err(error) => error.to_string(),
    };
    Ok((text, started.elapsed()))
}

/// Opens a connection and completes one request on it, so that only the idle timeout applies.
async fn open_idle_connection(port: u16) -> Result<TcpStream> {
    let mut stream = connect_as_attacker(port).await?;
    let request = b"GET /health/live HTTP/1.1\r\nHost: x\r\n\r\n";
    stream.write_all(request).await?;
    let mut status = [0; 12];
    timeout(TIMEOUT, stream.read_exact(&mut status)).await??;
    ensure!(&status == b"HTTP/1.1 200");
    Ok(stream)
}

/// Runs many slow clients concurrently. Each must be closed for this reason and with the expected
/// answer, at the configured time limit.
async fn attack_slowly(
    environment: &Environment,
    beginning: &'static str,
    reason: &str,
    expected: &str,
) -> Result<usize> {
    let mut all = JoinSet::new();
    for _ in 0..SLOW_CLIENTS {
        let started = Instant::now();
        let stream = connect_as_attacker(environment.port).await?;
        all.spawn(send_slowly(stream, started, beginning));
    }
    // The idle timeout lies between the configured limit and the default, so the order of the
    // gateway's own timers shows which of them applied.
    read_to_end(&mut open_idle_connection(environment.port).await?).await?;
    let refused = environment.refused(reason).await?;
    ensure!(
        refused == SLOW_CLIENTS,
        "only {refused} were closed in time"
    );
    let mut closed = 0;
    while let Some(ended) = all.join_next().await {
        let (answer, after) = ended??;
        ensure!(
            answer.starts_with(expected),
            "{answer:?} instead of {expected:?} after {after:?}"
        );
        ensure!(
            after > REQUEST_TIMEOUT / 2,
            "closed too early, after {after:?}"
        );
        closed += 1;
    }
    Ok(closed)
}

/// Opens more connections than one address may have, and uses each, so that none counts as silent.
async fn open_many_connections(environment: &Environment) -> Result<usize> {
    let mut open = Vec::new();
    for _ in 0..2 * CONNECTIONS_PER_ADDRESS {
        open.push(open_idle_connection(environment.port).await?);
    }
    // Each new connection has taken the place of an idle one.
    for stream in &mut open[..CONNECTIONS_PER_ADDRESS / 2] {
        read_to_end(stream).await?;
    }
    sleep(BYTE_INTERVAL).await;
    let is_closed = |stream: &&TcpStream| loop {
        match stream.try_read(&mut [0; 4096]) {
            Ok(1..) => {}
            Ok(0) => return true,
            Err(error) => return error.kind() != std::io::ErrorKind::WouldBlock,
        }
    };
    let closed = open.iter().filter(is_closed).count();
    ensure!(closed == CONNECTIONS_PER_ADDRESS, "{closed} were closed");
    // The gateway closes the others after the idle timeout.
    for stream in &mut open {
        read_to_end(stream).await?;
    }
    Ok(closed)
}

/// Continues to send after the refusal, like a browser that has begun an upload. If the gateway
/// closed at once, the connection would be reset, and a reset can overtake the answer. Returns the
/// answer.
async fn continue_after_refusal(port: u16) -> Result<String> {
    let (mut reading, mut writing) = connect_as_attacker(port).await?.into_split();
    let head = "POST /api/v1/sign-in HTTP/1.1\r\nHost: x\r\nContent-Length: 71680\r\n\r\n";
    writing.write_all(head.as_bytes()).await?;
    let mut text = vec![0; 4096];
    let count = timeout(TIMEOUT, reading.read(&mut text)).await??;
    for _ in 0..10 {
        writing.write_all(&[b'x'; 100]).await?;
        sleep(Duration::from_millis(20)).await;
    }
    // The gateway must not read for ever.
    let endless = async {
        while writing.write_all(b"x").await.is_ok() {
            sleep(Duration::from_millis(20)).await;
        }
    };
    timeout(TIMEOUT, endless)
        .await
        .context("the gateway did not end the connection")?;
    Ok(String::from_utf8_lossy(&text[..count]).into_owned())
}

async fn send_oversized_requests(port: u16) -> Result<usize> {
    let lines = "x: y\r\n".repeat(65);
    let long = "y".repeat(20 * 1024);
    let body = "y".repeat(70 * 1024);
    let post = "POST /api/v1/sign-in HTTP/1.1\r\nHost: x\r\nConnection: close\r\n";
    let requests = [
        (format!("GET / HTTP/1.1\r\n{lines}\r\n"), "431"),
        (format!("GET / HTTP/1.1\r\nx: {long}\r\n\r\n"), "431"),
        (format!("GET /{long} HTTP/1.1\r\n\r\n"), "431"),
        (format!("{post}Content-Length: 71680\r\n\r\n{body}"), "413"),
        (
            format!("{post}Transfer-Encoding: chunked\r\n\r\n11800\r\n{body}\r\n0\r\n\r\n"),
            "413",
        ),
    ];
    let count = requests.len();
    for (request, expected) in requests {
        let mut stream = connect_as_attacker(port).await?;
        // The gateway may refuse and close before everything is written.
        let _ = stream.write_all(request.as_bytes()).await;
        let answer = read_to_end(&mut stream).await?;
        let line = answer.lines().next().unwrap_or_default();
        ensure!(line.contains(expected), "{line:?} instead of {expected}");
    }
    Ok(count)
}

/// Sends a frame repeatedly until the socket is closed, and returns the reason.
async fn send_until_closed(client: &mut Client, frame: &Message, times: usize) -> Result<String> {
    client.connect().await?;
    for _ in 0..times {
        if client.write_raw(frame.clone()).await.is_err() {
            break;
        }
    }
    let closed = client.wait_for(TIMEOUT, |_| false).await;
    Ok(format!(
        "{:#}",
        closed.err().context("the socket is still open")?
    ))
}

/// No time limit ends these connections, so a user who had to wait for them would wait for ever.
/// There are more slow bodies than the gateway allows concurrent requests.
#[tokio::test(flavor = "multi_thread")]
async fn serves_users_while_slow_and_idle_connections_stay_open() -> Result<()> {
    let environment = Environment::start(NEVER, NEVER).await?;
    let mut held = Vec::new();
    for beginning in [SLOW_HEAD, SLOW_BODY] {
        for _ in 0..SLOW_CLIENTS {
            let mut stream = connect_as_attacker(environment.port).await?;
            stream.write_all(beginning.as_bytes()).await?;
            held.push(stream);
        }
    }
    while held.len() < CONNECTIONS_PER_ADDRESS {
        held.push(open_idle_connection(environment.port).await?);
    }

    let served = async {
        let mut alice = Client::sign_up(&environment.cluster.gateway_urls[0], "alice").await?;
        alice.send_until_acked(GENERAL, "hello", TIMEOUT).await?;
        alice.get("/api/v1/rooms").await
    };
    timeout(TIMEOUT, served).await.context("the user waits")??;
    for reason in ["slow_head", "slow_body", "address"] {
        let refused = environment.refused(reason).await?;
        ensure!(refused == 0, "{refused} connections ended as {reason}");
    }
    // Without an idle connection to close, the limit rejects a new one.
    for _ in 2 * SLOW_CLIENTS..CONNECTIONS_PER_ADDRESS {
        held.push(connect_as_attacker(environment.port).await?);
    }
    read_to_end(&mut connect_as_attacker(environment.port).await?).await?;
    ensure!(environment.refused("address").await? == 1);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn attacks_do_not_affect_other_users() -> Result<()> {
    let environment = Environment::start(REQUEST_TIMEOUT, IDLE_TIMEOUT).await?;
    let url = environment.cluster.gateway_urls[0].clone();
    let mut alice = Client::sign_up(&url, "alice").await?;
    let mut mallory = Client::sign_up(&url, "mallory").await?;
    alice.connect().await?;
    println!("| Attack | Refused | Messages | Median / longest | Memory |");

    let user = User::start(alice);
    sleep(REQUEST_TIMEOUT).await;
    let alice = user.end(&environment, "none", 0).await?;

    let user = User::start(alice);
    let closed = attack_slowly(&environment, SLOW_HEAD, "slow_head", "").await?;
    let alice = user.end(&environment, "slow heads", closed).await?;

    let user = User::start(alice);
    let closed = attack_slowly(&environment, SLOW_BODY, "slow_body", "HTTP/1.1 408").await?;
    let alice = user.end(&environment, "slow bodies", closed).await?;

    let user = User::start(alice);
    let refused = open_many_connections(&environment).await?;
    let alice = user.end(&environment, "2000 connections", refused).await?;

    let user = User::start(alice);
    let refused = send_oversized_requests(environment.port).await?;
    let alice = user
        .end(&environment, "oversized requests", refused)
        .await?;

    let answer = continue_after_refusal(environment.port).await?;
    ensure!(answer.starts_with("HTTP/1.1 413"), "{answer:?}");

    let user = User::start(alice);
    let large = Message::text("x".repeat(70 * 1024));
    let reason = send_until_closed(&mut mallory, &large, 1).await?;
    ensure!(reason.contains("4500"), "{reason}");
    let ping = Message::text(json!({"t": "ping", "n": 1}).to_string());
    for frame in [ping, Message::Ping(Vec::new().into())] {
        let reason = send_until_closed(&mut mallory, &frame, 100_000).await?;
        ensure!(reason.contains("4504"), "{reason}");
    }
    ensure!(environment.refused("frames").await? == 2);
    user.end(&environment, "floods of frames", 3).await?;
    Ok(())
}
