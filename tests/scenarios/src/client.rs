//! A chat client that follows the rules of docs/protocol.md: it retries a message under the same
//! `cid` until the `ack`, and keeps a history without gaps.

use std::collections::BTreeMap;
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use serde_json::{Value, json};
use tokio::time::{Instant, sleep, timeout_at};
use tokio_tungstenite::tungstenite::Message;
use uuid::Uuid;
use wire::{Account, Socket};

/// The first room of every cluster.
pub const GENERAL: u64 = 1;
/// The room `#cluster`.
pub const CLUSTER: u64 = u32::MAX as u64;

/// The answer to a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reply {
    /// Committed on a quorum and applied.
    Ack {
        /// The number of the event in its room.
        seq: u64,
        slot: u64,
        /// Whether the `cid` had already been committed.
        dup: bool,
    },
    /// Refused, or possibly not committed.
    Err {
        code: String,
        /// Whether the same request may succeed later.
        temporary: bool,
    },
}

/// A user with a session, and possibly an open socket.
#[derive(Debug)]
pub struct Client {
    base: String,
    account: Account,
    pub user: u64,
    socket: Option<Socket>,
    /// All received events, by room and `seq`.
    pub events: BTreeMap<u64, BTreeMap<u64, Value>>,
    /// The `hello` frame of the current connection.
    pub hello: Value,
}

impl Client {
    /// Creates an account at the gateway `base` (`http://host:port`). Retries for 20 s while the
    /// cluster cannot commit.
    pub async fn sign_up(base: &str, name: &str) -> Result<Self> {
        let bases = [base.to_owned()];
        let account = Account::sign_up(&bases, name, Duration::from_secs(20)).await?;
        Ok(Self::with(base, account))
    }

    /// Creates the owner, and opens sign-up to anyone. A trial admits none over HTTPS or through a proxy.
    pub async fn open_sign_up(base: &str) -> Result<()> {
        let owner = Self::sign_up(base, "owner").await?;
        let open = json!({"sign_up": "open"});
        wire::ask(base, owner.token(), "PATCH", "settings", open).await?;
        Ok(())
    }

    /// A client for an existing session.
    pub fn with(base: &str, account: Account) -> Self {
        Self {
            base: base.to_owned(),
            user: account.user,
            account,
            socket: None,
            events: BTreeMap::new(),
            hello: Value::Null,
        }
    }

    /// The token of the session.
    #[must_use]
    pub fn token(&self) -> &str {
        &self.account.token
    }

    /// Switches to another gateway with the next connection.
    pub fn use_gateway(&mut self, base: &str) {
        base.clone_into(&mut self.base);
        self.socket = None;
    }

    /// Opens a socket and resumes after the last received events.
    pub async fn connect(&mut self) -> Result<()> {
        let mut socket = Socket::open(&self.base, &self.account).await?;
        let rooms: BTreeMap<String, u64> = self
            .events
            .iter()
            .filter_map(|(room, events)| Some((room.to_string(), *events.keys().next_back()?)))
            .collect();
        let start = json!({"t": "start", "useq": 0, "min_slot": 0, "rooms": rooms});
        socket.write(Message::text(start.to_string())).await?;
        self.socket = Some(socket);
        self.wait_for(Duration::from_secs(10), |frame| frame["t"] == "ready")
            .await?;
        Ok(())
    }

    /// Sends a message once and waits for the answer.
    pub async fn send(
        &mut self,
        room: u64,
        cid: Uuid,
        body: &str,
        within: Duration,
    ) -> Result<Reply> {
        let frame = json!({"t": "send", "cid": cid, "room": room, "body": body});
        self.request(frame, cid, within).await
    }

    /// Sends a message under one `cid`, over new sockets if necessary, until it is acknowledged.
    pub async fn send_until_acked(
        &mut self,
        room: u64,
        body: &str,
        within: Duration,
    ) -> Result<Reply> {
        let (cid, deadline) = (Uuid::now_v7(), Instant::now() + within);
        loop {
            match self.try_send(room, cid, body).await {
                Ok(reply @ Reply::Ack { .. }) => return Ok(reply),
                Ok(Reply::Err {
                    code,
                    temporary: false,
                }) => bail!("{body:?} refused: {code}"),
                Ok(Reply::Err { .. }) => sleep(Duration::from_millis(20)).await,
                Err(_) => {
                    self.socket = None;
                    sleep(Duration::from_millis(20)).await;
                }
            }
            ensure!(
                Instant::now() < deadline,
                "{body:?} was not acknowledged in {within:?}"
            );
        }
    }

    async fn try_send(&mut self, room: u64, cid: Uuid, body: &str) -> Result<Reply> {
        if self.socket.is_none() {
            self.connect().await?;
        }
        self.send(room, cid, body, Duration::from_secs(8)).await
    }

    /// Begins a request as this user, for a path below `/api/v1`.
    pub fn http(&self, method: &str, path: &str) -> Result<reqwest::RequestBuilder> {
        wire::request(&self.base, self.token(), method, path)
    }

    /// Uploads a file with one request, and returns its id.
    pub async fn upload(&self, name: &str, content: &[u8]) -> Result<String> {
        let answer = loop {
            let request = self.http("PUT", &format!("files/{name}"))?;
            let answer = request.body(content.to_vec()).send().await?;
            // On a fast machine, a series of uploads reaches the write limit.
            match answer.headers().get("retry-after") {
                Some(seconds) if answer.status() == 429 => {
                    tokio::time::sleep(Duration::from_secs(seconds.to_str()?.parse()?)).await;
                }
                _ => break answer,
            }
        };
        let answer: Value = answer.error_for_status()?.json().await?;
        Ok(answer["file"]["id"].as_str().context("no id")?.to_owned())
    }

    /// Uploads a file and sends it in a message. Returns its id.
    pub async fn send_file(&mut self, room: u64, name: &str, content: &[u8]) -> Result<String> {
        let id = self.upload(name, content).await?;
        let cid = Uuid::now_v7();
        let frame = json!({"t": "send", "cid": cid, "room": room, "body": "", "files": [id]});
        let reply = self.request(frame, cid, Duration::from_secs(10)).await?;
        ensure!(matches!(reply, Reply::Ack { .. }), "{reply:?}");
        Ok(id)
    }

    /// The content of a file, or the status that refuses it.
    pub async fn file(&self, id: &str) -> Result<Result<Vec<u8>, u16>> {
        let answer = self.http("GET", &format!("files/{id}"))?.send().await?;
        if !answer.status().is_success() {
            return Ok(Err(answer.status().as_u16()));
        }
        Ok(Ok(answer.bytes().await?.to_vec()))
    }

    pub async fn create_room(&mut self, name: &str) -> Result<u64> {
        let done = self.change(json!({"t": "create", "name": name})).await?;
        done["room"]
            .as_u64()
            .with_context(|| format!("create {name}: {done}"))
    }

    pub async fn join(&mut self, room: u64) -> Result<()> {
        self.change(json!({"t": "join", "room": room})).await?;
        Ok(())
    }

    /// Sends a request under a new `cid` and returns its `done` frame. Repeats temporary failures
    /// for up to 10 s.
    pub async fn change(&mut self, mut frame: Value) -> Result<Value> {
        let cid = Uuid::now_v7();
        frame["cid"] = json!(cid);
        let deadline = Instant::now() + Duration::from_secs(10);
        loop {
            self.write(&frame).await?;
            let done = self.answer(cid, Duration::from_secs(10)).await?;
            // A temporary failure is repeated under the same `cid` after the time that the gateway
            // names.
            let again = done["temporary"] == true && Instant::now() < deadline;
            if !again {
                ensure!(done["t"] == "done", "{frame}: {done}");
                return Ok(done);
            }
            sleep(Duration::from_millis(
                done["retry_ms"].as_u64().unwrap_or(50),
            ))
            .await;
        }
    }

    /// Sends a request and returns the next answer to `cid`.
    pub async fn request(&mut self, frame: Value, cid: Uuid, within: Duration) -> Result<Reply> {
        self.write(&frame).await?;
        let answer = self.answer(cid, within).await?;
        let number = |key: &str| {
            answer[key]
                .as_u64()
                .with_context(|| format!("{key}: {answer}"))
        };
        Ok(if answer["t"] == "err" {
            Reply::Err {
                code: answer["code"].as_str().unwrap_or_default().to_owned(),
                temporary: answer["temporary"] == true,
            }
        } else {
            Reply::Ack {
                seq: number("seq")?,
                slot: number("slot")?,
                dup: answer["dup"] == true,
            }
        })
    }

    async fn answer(&mut self, cid: Uuid, within: Duration) -> Result<Value> {
        let cid = cid.to_string();
        self.wait_for(within, |frame| match frame["t"].as_str() {
            Some("ack" | "done") => frame["cid"] == *cid,
            Some("err") => frame["ref"] == *cid,
            _ => false,
        })
        .await
    }

    /// Reads until all events of the room up to `seq` have been received.
    pub async fn read_to(&mut self, room: u64, seq: u64, within: Duration) -> Result<()> {
        let deadline = Instant::now() + within;
        while self.head(room) < seq {
            let left = deadline.saturating_duration_since(Instant::now());
            if self.socket.is_none() {
                self.connect().await?;
            }
            self.wait_for(left, |frame| frame["t"] == "ev")
                .await
                .with_context(|| format!("room {room} is at {}, not {seq}", self.head(room)))?;
        }
        Ok(())
    }

    /// The highest received `seq` of a room.
    pub fn head(&self, room: u64) -> u64 {
        self.events
            .get(&room)
            .and_then(|events| events.keys().next_back())
            .copied()
            .unwrap_or(0)
    }

    /// The texts of all received messages of a room, in order.
    pub fn bodies(&self, room: u64) -> Vec<String> {
        let events = self
            .events
            .get(&room)
            .into_iter()
            .flat_map(BTreeMap::values);
        events
            .filter_map(|event| Some(event["body"].as_str()?.to_owned()))
            .collect()
    }

    /// Waits for a frame, and stores all events until then. Fails if an event leaves a gap.
    pub async fn wait_for(
        &mut self,
        within: Duration,
        wanted: impl Fn(&Value) -> bool,
    ) -> Result<Value> {
        let deadline = Instant::now() + within;
        loop {
            let socket = self.socket.as_mut().context("not connected")?;
            let text = timeout_at(deadline, socket.next())
                .await
                .with_context(|| format!("no expected frame within {within:?}"))??;
            let frame = serde_json::from_str::<Value>(&text)?;
            self.keep(&frame)?;
            if wanted(&frame) {
                return Ok(frame);
            }
        }
    }

    fn keep(&mut self, frame: &Value) -> Result<()> {
        match frame["t"].as_str() {
            Some("ev") => self.keep_event(frame),
            Some("hello") => {
                self.hello = frame.clone();
                Ok(())
            }
            _ => Ok(()),
        }
    }

    /// C1 and C3: a client sees a contiguous part of a room's sequence.
    fn keep_event(&mut self, frame: &Value) -> Result<()> {
        let room = frame["room"]
            .as_u64()
            .with_context(|| format!("room in {frame}"))?;
        let seq = frame["ev"]["seq"]
            .as_u64()
            .with_context(|| format!("seq in {frame}"))?;
        let events = self.events.entry(room).or_default();
        if let Some(last) = events.keys().next_back().copied() {
            ensure!(
                seq <= last + 1,
                "room {room}: {seq} came after {last}, the gateway left a gap"
            );
        }
        if let Some(before) = events.insert(seq, frame["ev"].clone()) {
            ensure!(
                before == frame["ev"],
                "room {room} seq {seq} changed: {before} to {frame}"
            );
        }
        Ok(())
    }

    pub async fn write(&mut self, frame: &Value) -> Result<()> {
        self.write_raw(Message::text(frame.to_string())).await
    }

    /// Writes a raw text or binary frame, for tests of invalid input.
    pub async fn write_raw(&mut self, message: Message) -> Result<()> {
        self.socket
            .as_mut()
            .context("not connected")?
            .write(message)
            .await
    }

    /// Reads a path of the HTTP interface as this user.
    pub async fn get(&self, path: &str) -> Result<Value> {
        let url = format!("{}{path}", self.base);
        let body = self.account.get(wire::http(), &url).await?;
        Ok(serde_json::from_slice(&body)?)
    }

    /// Waits until the JSON at a path of the HTTP interface fulfils a condition, and returns it.
    pub async fn get_until(
        &self,
        path: &str,
        within: Duration,
        wanted: impl Fn(&Value) -> bool,
    ) -> Result<Value> {
        let deadline = Instant::now() + within;
        loop {
            match self.get(path).await {
                Ok(json) if wanted(&json) => return Ok(json),
                other => ensure!(Instant::now() < deadline, "{path}: {other:?}"),
            }
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    }

    /// Waits until `#cluster` reports an outage, and returns the length of the latest one.
    pub async fn last_outage(&self, within: Duration) -> Result<Duration> {
        let outage = |page: &Value| {
            let mut events = page["events"].as_array()?.iter();
            events.rfind(|event| event["notice"]["what"] == "outage")?["notice"]["duration_ms"]
                .as_u64()
        };
        let path = format!("/api/v1/rooms/{CLUSTER}/events");
        let page = self
            .get_until(&path, within, |page| outage(page).is_some())
            .await?;
        Ok(Duration::from_millis(outage(&page).context("an outage")?))
    }

    /// All events of a room, read in pages over HTTP. Fails if one is missing.
    pub async fn whole_history(&self, room: u64) -> Result<Vec<Value>> {
        let mut events: Vec<Value> = Vec::new();
        loop {
            let path = format!(
                "/api/v1/rooms/{room}/events?after={}&limit=200",
                events.len()
            );
            let page = self.get(&path).await?;
            let new = page["events"].as_array().context("events")?.clone();
            if new.is_empty() {
                ensure!(page["head"] == events.len(), "the head is {}", page["head"]);
                return Ok(events);
            }
            for event in new {
                ensure!(
                    event["seq"] == events.len() + 1,
                    "{event} after {}",
                    events.len()
                );
                events.push(event);
            }
        }
    }
}
