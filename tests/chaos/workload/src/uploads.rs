//! Accounts that send files during the load. In the end every file is read again and compared.

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use checker::Clock;
use frames::Posted;
use rand::rngs::StdRng;
use rand::{Rng as _, RngCore as _, SeedableRng as _};
use reqwest::{Client, Method, RequestBuilder, Response, StatusCode};
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};
use tokio::sync::watch;
use tokio::time::{Instant, sleep};
use uuid::Uuid;
use wire::{Account, READ_TIMEOUT};

use crate::limits::{FILE_BYTES, LARGE_FILE_BYTES};

/// One in this many files is large.
const LARGE_ONE_IN: u32 = 10;

/// The name of every file.
pub const FILE_NAME: &str = "confidential-plan.bin";
/// The start of every file. The rest is random.
pub const FILE_START: &str = "The content of an uploaded file";

/// A file of an acknowledged message.
#[derive(Debug)]
pub(crate) struct SentFile {
    id: String,
    sha256: [u8; 32],
    pub(crate) message: Posted,
    pub(crate) acked_us: u64,
}

#[derive(Debug)]
pub(crate) struct Uploader {
    http: Client,
    account: Account,
    pub(crate) gateways: Arc<Vec<String>>,
    /// The gateway in use.
    turn: usize,
    /// A room of its own: the checker knows nothing of its messages.
    room: u64,
    random: StdRng,
    stop: watch::Receiver<Option<Instant>>,
}

impl Uploader {
    pub(crate) fn new(
        account: Account,
        gateways: Vec<String>,
        room: u64,
        seed: u64,
        stop: watch::Receiver<Option<Instant>>,
    ) -> Self {
        Self {
            http: Client::new(),
            account,
            gateways: Arc::new(gateways),
            turn: 0,
            room,
            random: StdRng::seed_from_u64(seed),
            stop,
        }
    }

    /// Sends files until the end of the load, and returns those whose message was acknowledged.
    ///
    /// # Errors
    ///
    /// If a valid request is refused for good.
    pub(crate) async fn run(
        mut self,
        pause: Duration,
        clock: Clock,
    ) -> Result<(Self, Vec<SentFile>)> {
        let mut sent = Vec::new();
        while self.stop.borrow().is_none() {
            if let Some(file) = self.send(clock).await? {
                sent.push(file);
            }
            sleep(pause).await;
        }
        Ok((self, sent))
    }

    /// Reads the files from one gateway after another.
    ///
    /// # Errors
    ///
    /// If a file or its message is missing, or differs from what was sent.
    pub(crate) async fn compare(mut self, sent: &[SentFile], within: Duration) -> Result<()> {
        let (_stop, stopped) = watch::channel(Some(Instant::now() + within));
        self.stop = stopped;
        for file in sent {
            self.turn += 1;
            let (room, after, slot) = (self.room, file.message.seq.0 - 1, file.message.slot.0);
            let path = format!("rooms/{room}/events?after={after}&limit=1&min_slot={slot}");
            let page: Value = serde_json::from_slice(&self.get(&path).await?)?;
            ensure!(
                page["events"][0]["files"][0]["id"] == file.id,
                "the message of file {} is missing: {page}",
                file.id
            );
            let content = self.get(&format!("files/{}", file.id)).await?;
            ensure!(
                Sha256::digest(&content).as_slice() == file.sha256,
                "file {} has changed: {} bytes were returned",
                file.id,
                content.len()
            );
        }
        Ok(())
    }

    async fn get(&mut self, path: &str) -> Result<Vec<u8>> {
        loop {
            let answer = self.request(Method::GET, path, |request| request).await?;
            let answer = answer.with_context(|| format!("{path} was not returned in time"))?;
            // The connection may end within the body.
            match answer.bytes().await {
                Ok(body) => return Ok(body.into()),
                Err(error) => ensure!(!self.is_time_over(), "read {path}: {error}"),
            }
        }
    }

    fn is_time_over(&self) -> bool {
        self.stop
            .borrow()
            .is_some_and(|until| Instant::now() >= until)
    }

    /// `None`: the load ended before the acknowledgement.
    async fn send(&mut self, clock: Clock) -> Result<Option<SentFile>> {
        let is_large = self.random.random_ratio(1, LARGE_ONE_IN);
        let sizes = if is_large {
            LARGE_FILE_BYTES
        } else {
            FILE_BYTES
        };
        let mut content = vec![0; self.random.random_range(sizes)];
        self.random.fill_bytes(&mut content);
        let length = content.len();
        for (byte, start) in content.iter_mut().zip(FILE_START.bytes()) {
            *byte = start;
        }
        let metadata = format!("filename {}", STANDARD.encode(FILE_NAME));
        let begin = |request: RequestBuilder| {
            request
                .header("upload-length", length)
                .header("upload-metadata", &metadata)
        };
        let Some(begun) = self.request(Method::POST, "uploads", begin).await? else {
            return Ok(None);
        };
        let id = header(&begun, "location")?
            .trim_start_matches("uploads/")
            .to_owned();
        let path = format!("uploads/{id}");
        loop {
            // What a lost answer has stored counts.
            let arrived = self.request(Method::HEAD, &path, |request| request).await?;
            let Some(arrived) = arrived else {
                return Ok(None);
            };
            let offset: usize = header(&arrived, "upload-offset")?.parse()?;
            let rest = content
                .get(offset..)
                .context("more has arrived than was sent")?;
            if rest.is_empty() {
                break;
            }
            let append = self
                .build(Method::PATCH, &path)
                .header("upload-offset", offset)
                .header("content-type", "application/offset+octet-stream")
                .body(rest.to_vec());
            if append.send().await.is_err() {
                self.turn += 1;
            }
        }
        let message = json!({"cid": Uuid::now_v7(), "files": [id]}).to_string();
        let post = |request: RequestBuilder| {
            let request = request.header("content-type", "application/json");
            request.body(message.clone())
        };
        let path = format!("rooms/{}/messages", self.room);
        while let Some(answer) = self.request(Method::POST, &path, post).await? {
            if let Ok(body) = answer.bytes().await {
                return Ok(Some(SentFile {
                    id,
                    acked_us: clock.now_us(),
                    sha256: Sha256::digest(&content).into(),
                    message: serde_json::from_slice(&body)?,
                }));
            }
        }
        Ok(None)
    }

    /// Repeats a request at one gateway after another until it succeeds. `None`: the time is over.
    async fn request(
        &mut self,
        method: Method,
        path: &str,
        with: impl Fn(RequestBuilder) -> RequestBuilder,
    ) -> Result<Option<Response>> {
        loop {
            let request = with(self.build(method.clone(), path));
            match request.send().await {
                Ok(answer) if answer.status().is_success() => return Ok(Some(answer)),
                Ok(answer) => {
                    let status = answer.status();
                    let is_temporary =
                        status.is_server_error() || status == StatusCode::TOO_MANY_REQUESTS;
                    ensure!(
                        is_temporary,
                        "{method} {path}: {status} {}",
                        answer.text().await.unwrap_or_default()
                    );
                }
                Err(_) => {}
            }
            if self.is_time_over() {
                return Ok(None);
            }
            self.turn += 1;
            sleep(Duration::from_millis(100)).await;
        }
    }

    fn build(&self, method: Method, path: &str) -> RequestBuilder {
        let gateway = &self.gateways[self.turn % self.gateways.len()];
        self.http
            .request(method, format!("{gateway}/api/v1/{path}"))
            .header("authorization", format!("Bearer {}", self.account.token))
            .header("tus-resumable", "1.0.0")
            .timeout(READ_TIMEOUT)
    }
}

fn header<'a>(answer: &'a Response, name: &str) -> Result<&'a str> {
    let value = answer.headers().get(name);
    let value = value.with_context(|| format!("the answer has no header {name}"))?;
    Ok(value.to_str()?)
}
