//! A client as it could have been written on the day of the first release, from docs/protocol.md.
//! What it sends stays as it is, so it shares only the transport with the other clients of the tests.

use std::collections::BTreeSet;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use reqwest::header::HeaderMap;
use reqwest::{Method, RequestBuilder};
use serde_json::{Value, json};
use tokio::time::timeout;
use tokio_tungstenite::tungstenite::Message;
use uuid::Uuid;
use wire::Socket;

use super::{Names, shape};

pub(super) const WITHIN: Duration = Duration::from_secs(20);
/// The headers of responses that programs read.
const HEADERS: [&str; 12] = [
    "accept-ranges",
    "content-disposition",
    "content-range",
    "etag",
    "location",
    "tus-extension",
    "tus-max-size",
    "tus-resumable",
    "tus-version",
    "upload-expires",
    "upload-length",
    "upload-offset",
];

/// A person with a session and a socket.
pub(super) struct Client {
    base: String,
    http: reqwest::Client,
    token: String,
    pub(super) user: u64,
    socket: Option<Socket>,
    /// The shapes of all answers and frames so far.
    pub(super) names: Names,
}

impl Client {
    /// `how`: `sign-up` or `sign-in`.
    pub(super) async fn enter(base: &str, how: &str, mut body: Value) -> Result<Self> {
        body["cid"] = json!(Uuid::now_v7());
        body["secret"] = json!("x".repeat(32) + &Uuid::new_v4().simple().to_string());
        let http = reqwest::Client::new();
        let request = http
            .post(format!("{base}/api/v1/{how}"))
            .header("content-type", "application/json")
            .body(body.to_string());
        let response = request.timeout(WITHIN).send().await?;
        let cookie = response.headers().get("set-cookie");
        let cookie = cookie.and_then(|cookie| cookie.to_str().ok()).unwrap_or("");
        let token = cookie
            .split(';')
            .next()
            .and_then(|pair| pair.strip_prefix("chatterbox_session="))
            .map(str::to_owned);
        let answer: Value = serde_json::from_slice(&response.bytes().await?)?;
        let token = token.with_context(|| format!("{how}: {answer}"))?;
        let user = answer["user"]["id"].as_u64().context("user.id")?;
        let mut client = Self {
            base: base.to_owned(),
            http,
            token,
            user,
            socket: None,
            names: Names::new(),
        };
        client.note(&format!("POST {how}"), &answer);
        Ok(client)
    }

    pub(super) fn base(&self) -> &str {
        &self.base
    }

    fn note(&mut self, topic: &str, value: &Value) {
        let lines = self.names.entry(topic.to_owned()).or_default();
        shape::add(value, "", lines);
    }

    /// Reads a path, and notes the answer under `topic`.
    pub(super) async fn get(&mut self, topic: &str, path: &str) -> Result<Value> {
        self.ask(Method::GET, topic, path, 200, None).await
    }

    /// Makes a request that must be answered with this status.
    pub(super) async fn ask(
        &mut self,
        method: Method,
        topic: &str,
        path: &str,
        status: u16,
        body: Option<Value>,
    ) -> Result<Value> {
        let topic = format!("{method} {topic}");
        let mut request = self
            .http
            .request(method, format!("{}{path}", self.base))
            .header("authorization", format!("Bearer {}", self.token))
            .timeout(WITHIN);
        if let Some(mut body) = body {
            body["cid"] = json!(Uuid::now_v7());
            request = request
                .header("content-type", "application/json")
                .body(body.to_string());
        }
        let response = request.send().await?;
        let (found, text) = (response.status().as_u16(), response.bytes().await?);
        let said = String::from_utf8_lossy(&text);
        ensure!(found == status, "{topic} {path}: {found} {said}");
        self.names
            .entry(topic.clone())
            .or_default()
            .insert(format!("status {status}"));
        if text.is_empty() {
            return Ok(Value::Null);
        }
        let answer = serde_json::from_slice(&text)?;
        self.note(&topic, &answer);
        Ok(answer)
    }

    /// Begins a request with the session, for [`Client::exchange`].
    pub(super) fn http(&self, method: Method, path: &str) -> RequestBuilder {
        let request = self.http.request(method, format!("{}{path}", self.base));
        request.bearer_auth(&self.token)
    }

    pub(super) async fn exchange(
        &mut self,
        topic: &str,
        status: u16,
        request: RequestBuilder,
    ) -> Result<(HeaderMap, Vec<u8>)> {
        exchange(&mut self.names, topic, status, request).await
    }

    /// Opens the socket, and reads until all rooms are live.
    pub(super) async fn connect(&mut self) -> Result<()> {
        let mut headers = HeaderMap::new();
        headers.insert("authorization", format!("Bearer {}", self.token).parse()?);
        headers.insert("sec-websocket-protocol", "chatterbox.v1.json".parse()?);
        self.socket = Some(Socket::connect(&format!("{}/ws", self.base), headers).await?);
        let start = json!({"t": "start", "useq": 0, "min_slot": 0, "rooms": {}, "focus": 1});
        self.write(&start).await?;
        let ready = self.until(|frame| frame["t"] == "ready").await?;
        let rooms: BTreeSet<u64> = ready["rooms"]
            .as_array()
            .context("rooms")?
            .iter()
            .filter_map(|room| room["id"].as_u64())
            .collect();
        let mut live = BTreeSet::new();
        while live != rooms {
            let frame = self.until(|frame| frame["t"] == "live").await?;
            live.extend(frame["room"].as_u64());
        }
        Ok(())
    }

    pub(super) async fn write(&mut self, frame: &Value) -> Result<()> {
        let socket = self.socket.as_mut().context("not connected")?;
        socket.write(Message::text(frame.to_string())).await
    }

    /// Reads and notes frames until one is wanted.
    pub(super) async fn until(&mut self, wanted: impl Fn(&Value) -> bool) -> Result<Value> {
        loop {
            let socket = self.socket.as_mut().context("not connected")?;
            let text = timeout(WITHIN, socket.next()).await;
            let text = text.context("the frame that is wanted does not come")??;
            let frame: Value = serde_json::from_str(&text)?;
            let kind = frame["ev"]["kind"].as_str().unwrap_or("");
            let topic = format!("frame {} {kind}", frame["t"].as_str().unwrap_or("?"));
            self.note(topic.trim_end(), &frame);
            if wanted(&frame) {
                return Ok(frame);
            }
        }
    }

    /// Writes a request and returns its answer: `ack` for a `send`, `done` for all others.
    pub(super) async fn request(&mut self, mut frame: Value) -> Result<Value> {
        let cid = json!(Uuid::now_v7());
        frame["cid"] = cid.clone();
        self.write(&frame).await?;
        let wanted = if frame["t"] == "send" { "ack" } else { "done" };
        let answer = self
            .until(|answer| answer["cid"] == cid && answer["t"] != "state" || answer["ref"] == cid)
            .await?;
        ensure!(answer["t"] == wanted, "{frame}: {answer}");
        Ok(answer)
    }
}

/// Sends a request that must be answered with this status. Notes the media type, the headers that
/// programs read and, for JSON, the shape of the response.
pub(super) async fn exchange(
    names: &mut Names,
    topic: &str,
    status: u16,
    request: RequestBuilder,
) -> Result<(HeaderMap, Vec<u8>)> {
    let response = request.timeout(WITHIN).send().await?;
    let (found, headers) = (response.status().as_u16(), response.headers().clone());
    let body = response.bytes().await?.to_vec();
    let said = String::from_utf8_lossy(&body);
    ensure!(found == status, "{topic}: {found} {said}");
    let lines = names.entry(topic.to_owned()).or_default();
    lines.insert(format!("status {status}"));
    let known = HEADERS.iter().filter(|name| headers.contains_key(**name));
    lines.extend(known.map(|name| format!("header {name}")));
    let media_type = headers.get("content-type");
    let media_type = media_type.and_then(|value| value.to_str().ok()?.split(';').next());
    lines.extend(media_type.map(|media_type| format!("type {media_type}")));
    if media_type == Some("application/json") {
        shape::add(&serde_json::from_slice(&body)?, "", lines);
    }
    Ok((headers, body))
}
