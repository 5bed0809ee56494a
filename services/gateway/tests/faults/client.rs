//! A gateway in this process, and clients that follow docs/protocol.md. They fail if an event is
//! missing, repeated or out of order.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Result;
use gateway::config::Options;
use machine::RoomId;
use ops::shutdown::Token;
use serde_json::{Value, json};
use tokio::net::TcpListener;
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep, timeout};
use tokio_tungstenite::tungstenite::Message;
use uuid::Uuid;
use wire::{Closed, Socket};

use crate::fake_cluster::FakeCluster;

pub(crate) const SOON: Duration = Duration::from_secs(10);
pub(crate) const GENERAL: u64 = RoomId::GENERAL.0;
pub(crate) const CLUSTER: u64 = RoomId::CLUSTER.0;

pub(crate) fn cid() -> String {
    Uuid::now_v7().to_string()
}

pub(crate) struct Gateway {
    pub(crate) base: String,
    pub(crate) stop: Token,
    pub(crate) task: JoinHandle<Result<(), gateway::Error>>,
}

impl Gateway {
    pub(crate) async fn start(options: Options) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let base = format!("http://{}", listener.local_addr().unwrap());
        let stop = Token::new();
        let task = tokio::spawn(gateway::run(options, listener, stop.clone()));
        let gateway = Self { base, stop, task };
        let deadline = Instant::now() + SOON;
        while gateway.get("/health/ready", None).await.0 != 200 {
            assert!(
                Instant::now() < deadline,
                "{:?}",
                gateway.get("/health/ready", None).await
            );
            sleep(Duration::from_millis(10)).await;
        }
        gateway
    }

    pub(crate) async fn get(&self, path: &str, token: Option<&str>) -> (u16, Value) {
        let mut request = reqwest::Client::new().get(format!("{}{path}", self.base));
        if let Some(token) = token {
            request = request.header("authorization", format!("Bearer {token}"));
        }
        let response = request.send().await.unwrap();
        let status = response.status().as_u16();
        let body = response.bytes().await.unwrap();
        (status, serde_json::from_slice(&body).unwrap_or(Value::Null))
    }

    /// Sends JSON as a program does, with a token.
    pub(crate) async fn send(
        &self,
        method: &str,
        path: &str,
        token: &str,
        body: &Value,
    ) -> (u16, Value) {
        let method = method.parse().unwrap();
        let request = reqwest::Client::new()
            .request(method, format!("{}{path}", self.base))
            .bearer_auth(token)
            .json(body);
        let response = request.send().await.unwrap();
        let status = response.status().as_u16();
        let body = response.bytes().await.unwrap();
        (status, serde_json::from_slice(&body).unwrap_or(Value::Null))
    }

    /// Posts with an `Origin` header. Returns the status, the body, and the token in the cookie.
    pub(crate) async fn post(
        &self,
        path: &str,
        origin: &str,
        body: &Value,
    ) -> (u16, Value, String) {
        let request = reqwest::Client::new()
            .post(format!("{}{path}", self.base))
            .header("origin", origin)
            .header("content-type", "application/json")
            .body(body.to_string());
        let response = request.send().await.unwrap();
        let status = response.status().as_u16();
        let cookie = response.headers().get("set-cookie");
        let cookie = cookie
            .map(|value| value.to_str().unwrap().to_owned())
            .unwrap_or_default();
        let token = cookie.split(';').next().unwrap_or_default();
        let token = token
            .strip_prefix("chatterbox_session=")
            .unwrap_or_default()
            .to_owned();
        let body = response.bytes().await.unwrap();
        (
            status,
            serde_json::from_slice(&body).unwrap_or(Value::Null),
            token,
        )
    }

    /// Creates an account. Returns its id and its token.
    pub(crate) async fn sign_up(&self, name: &str) -> (u64, String) {
        let body = json!({"cid": cid(), "name": name});
        let (status, body, token) = self.post("/api/v1/sign-up", &self.base, &body).await;
        assert_eq!(status, 201, "{body}");
        (body["user"]["id"].as_u64().unwrap(), token)
    }

    /// Creates an account and opens a socket up to `ready`.
    pub(crate) async fn person(&self, name: &str) -> Client {
        let (user, token) = self.sign_up(name).await;
        let mut client = Client::new(user, token);
        client.connect(self).await;
        client
    }
}

/// Starts a fake cluster and a gateway.
pub(crate) async fn start() -> (Arc<FakeCluster>, Gateway) {
    let cluster = FakeCluster::start().await;
    let gateway = Gateway::start(cluster.options()).await;
    (cluster, gateway)
}

/// A user with a session, and a socket if one is open.
pub(crate) struct Client {
    pub(crate) user: u64,
    pub(crate) token: String,
    pub(crate) socket: Option<Socket>,
    /// The events of each room, by `seq`, without gaps.
    pub(crate) events: BTreeMap<u64, BTreeMap<u64, Value>>,
    /// The highest slot that the client has seen.
    pub(crate) slot: u64,
}

impl Client {
    pub(crate) fn new(user: u64, token: String) -> Self {
        Self {
            user,
            token,
            socket: None,
            events: BTreeMap::new(),
            slot: 0,
        }
    }

    /// Opens a socket and sends `start` with the events seen so far. Returns the `ready`.
    pub(crate) async fn connect(&mut self, gateway: &Gateway) -> Value {
        let rooms: BTreeMap<String, u64> = self
            .events
            .keys()
            .map(|room| (room.to_string(), self.last(*room)))
            .collect();
        self.open(gateway).await;
        self.write(json!({"t": "start", "useq": 0, "min_slot": self.slot, "rooms": rooms}))
            .await;
        self.wait_for(|frame| frame["t"] == "ready").await
    }

    /// Opens a socket without sending anything.
    pub(crate) async fn open(&mut self, gateway: &Gateway) {
        self.open_with(gateway, "").await;
    }

    /// The same with a query, such as `cluster=changes`.
    pub(crate) async fn open_with(&mut self, gateway: &Gateway, query: &str) {
        let headers = [
            ("sec-websocket-protocol", "chatterbox.v1.json".to_owned()),
            ("authorization", format!("Bearer {}", self.token)),
        ];
        let socket = dial(gateway, query, &headers).await;
        self.socket = Some(socket.unwrap());
    }

    pub(crate) fn last(&self, room: u64) -> u64 {
        self.events
            .get(&room)
            .and_then(|events| events.keys().next_back())
            .copied()
            .unwrap_or(0)
    }

    /// The texts of a room's messages, in order.
    pub(crate) fn bodies(&self, room: u64) -> Vec<String> {
        let events = self
            .events
            .get(&room)
            .into_iter()
            .flat_map(BTreeMap::values);
        events
            .filter_map(|event| Some(event["body"].as_str()?.to_owned()))
            .collect()
    }

    pub(crate) async fn write(&mut self, frame: Value) {
        self.write_raw(Message::text(frame.to_string())).await;
    }

    /// A long test must send these, because the gateway closes a silent socket after 35 s.
    pub(crate) async fn heartbeat(&mut self) {
        self.write_raw(Message::Pong(Default::default())).await;
    }

    pub(crate) async fn write_raw(&mut self, message: Message) {
        self.try_write_raw(message).await.unwrap();
    }

    /// For frames that make the gateway close the socket while they are still being written.
    pub(crate) async fn try_write_raw(&mut self, message: Message) -> Result<()> {
        self.socket.as_mut().unwrap().write(message).await
    }

    pub(crate) async fn send(&mut self, room: u64, cid: &str, body: &str) {
        self.write(json!({"t": "send", "cid": cid, "room": room, "body": body}))
            .await;
    }

    /// The `ack`, `done` or `err` of a request.
    pub(crate) async fn answer(&mut self, cid: &str) -> Value {
        self.wait_for(|frame| match frame["t"].as_str() {
            Some("ack" | "done") => frame["cid"] == *cid,
            Some("err") => frame["ref"] == *cid,
            _ => false,
        })
        .await
    }

    /// Reads until the room has been received up to `seq`.
    pub(crate) async fn read_to(&mut self, room: u64, seq: u64) {
        while self.last(room) < seq {
            self.wait_for(|frame| frame["t"] == "ev").await;
        }
    }

    /// Reads until the room is live.
    pub(crate) async fn live(&mut self, room: u64) -> Value {
        self.wait_for(|frame| frame["t"] == "live" && frame["room"] == room)
            .await
    }

    pub(crate) async fn wait_for(&mut self, wanted: impl Fn(&Value) -> bool) -> Value {
        loop {
            match self.next().await {
                Ok(frame) if wanted(&frame) => return frame,
                Ok(_) => {}
                Err((code, reason)) => panic!("closed {code} {reason}"),
            }
        }
    }

    /// Reads until the socket is closed. Returns the close code and the reason.
    pub(crate) async fn closed(&mut self) -> (u16, String) {
        loop {
            if let Err(close) = self.next().await {
                return close;
            }
        }
    }

    /// The next frame, or the close code and the reason.
    pub(crate) async fn next(&mut self) -> Result<Value, (u16, String)> {
        let socket = self.socket.as_mut().unwrap();
        let text = timeout(SOON, socket.next()).await.expect("a frame in time");
        let text = text.map_err(|error| match error.downcast() {
            Ok(Closed(Some(close))) => (close.code.into(), close.reason.to_string()),
            _ => (0, String::new()),
        })?;
        let frame: Value = serde_json::from_str(&text).unwrap();
        self.keep(&frame);
        Ok(frame)
    }

    fn keep(&mut self, frame: &Value) {
        let number = |value: &Value| value.as_u64().unwrap();
        match frame["t"].as_str().unwrap() {
            "ev" => {
                let (room, seq) = (number(&frame["room"]), number(&frame["ev"]["seq"]));
                let last = self.last(room);
                assert_eq!(
                    seq,
                    last + 1,
                    "room {room}: an event is missing or repeated after {last}"
                );
                self.events
                    .entry(room)
                    .or_default()
                    .insert(seq, frame["ev"].clone());
                self.slot = self.slot.max(number(&frame["ev"]["slot"]));
            }
            "gap" => {
                let (room, from, to) = (
                    number(&frame["room"]),
                    number(&frame["from"]),
                    number(&frame["to"]),
                );
                assert_eq!(
                    from,
                    self.last(room) + 1,
                    "a gap must begin after the last event: {frame}"
                );
                // The events continue after the gap. The marker keeps the last `seq`.
                self.events
                    .insert(room, BTreeMap::from([(to, Value::Null)]));
            }
            "live" => assert_eq!(
                number(&frame["head"]),
                self.last(number(&frame["room"])),
                "{frame}"
            ),
            "ack" => self.slot = self.slot.max(number(&frame["slot"])),
            _ => {}
        }
    }
}

/// Opens a socket with only these headers.
pub(crate) async fn dial_with(
    gateway: &Gateway,
    headers: &[(&'static str, String)],
) -> Result<Socket> {
    dial(gateway, "", headers).await
}

async fn dial(
    gateway: &Gateway,
    query: &str,
    headers: &[(&'static str, String)],
) -> Result<Socket> {
    let headers = headers
        .iter()
        .map(|(name, value)| (name.parse().unwrap(), value.parse().unwrap()));
    Socket::connect(&format!("{}/ws?{query}", gateway.base), headers.collect()).await
}
