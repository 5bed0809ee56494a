//! A bot that was written for Slack: it calls the Web API, and gets its events through Socket Mode.

use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use futures_util::StreamExt as _;
use reqwest::header::HeaderMap;
use serde_json::{Value, json};
use tokio::time::timeout;
use tokio_tungstenite::tungstenite::Message;
use wire::Socket;

/// Only a failing test waits that long.
const TIMEOUT: Duration = Duration::from_secs(25);

/// A bot's token at one gateway.
#[derive(Debug)]
pub struct SlackBot {
    base: String,
    token: String,
}

impl SlackBot {
    /// `base`: `http://host:port`. `token`: as the gateway has handed it out.
    pub fn new(base: &str, token: &str) -> Self {
        Self {
            base: base.to_owned(),
            token: format!("xoxb-{token}"),
        }
    }

    /// Returns the answer of a method, also one with an `error`.
    ///
    /// # Errors
    /// When the status is not 200, or the answer is no JSON.
    pub async fn attempt(&self, method: &str, arguments: Value) -> Result<Value> {
        let request = wire::http().post(format!("{}/slack/api/{method}", self.base));
        let request = request.bearer_auth(&self.token).json(&arguments);
        Ok(request.send().await?.error_for_status()?.json().await?)
    }

    /// As [`Self::attempt`], for a call that must succeed.
    ///
    /// # Errors
    /// When the answer is not `ok`.
    pub async fn call(&self, method: &str, arguments: Value) -> Result<Value> {
        let answer = self.attempt(method, arguments).await?;
        ensure!(answer["ok"] == true, "{method}: {answer}");
        Ok(answer)
    }

    /// Opens a socket, and waits for its `hello`.
    ///
    /// # Errors
    /// When the gateway refuses the ticket or the socket.
    pub async fn connect(&self) -> Result<BotSocket> {
        let ticket = self.call("apps.connections.open", json!({})).await?;
        let url = ticket["url"].as_str().context("an address")?;
        let mut socket = BotSocket(Socket::connect(url, HeaderMap::new()).await?);
        socket.envelope("hello").await?;
        Ok(socket)
    }
}

/// A socket of Socket Mode.
#[derive(Debug)]
pub struct BotSocket(Socket);

impl BotSocket {
    /// The next frame, which must have this `type`.
    async fn envelope(&mut self, kind: &str) -> Result<Value> {
        let text = timeout(TIMEOUT, self.0.next()).await;
        let text = text.with_context(|| format!("wait for {kind}"))??;
        let envelope: Value = serde_json::from_str(&text)?;
        ensure!(envelope["type"] == kind, "expected {kind}, got {envelope}");
        Ok(envelope)
    }

    /// Acknowledges the next event, and returns its payload.
    ///
    /// # Errors
    /// When the next frame is no event.
    pub async fn event(&mut self) -> Result<Value> {
        let mut envelope = self.envelope("events_api").await?;
        let ack = json!({"envelope_id": envelope["envelope_id"], "payload": {}});
        self.0.write(Message::text(ack.to_string())).await?;
        Ok(envelope["payload"].take())
    }

    /// Acknowledges events until one has this text, and returns those before it. Events can come again
    /// after a reconnect.
    ///
    /// # Errors
    /// When none has the text.
    pub async fn events_before(&mut self, text: &str) -> Result<Vec<Value>> {
        let mut before = Vec::new();
        loop {
            let payload = self.event().await?;
            if payload["event"]["text"] == text {
                return Ok(before);
            }
            before.push(payload);
        }
    }

    /// Closes the socket, and waits until the gateway has done so, too.
    ///
    /// # Errors
    /// When the gateway keeps it open.
    pub async fn close(mut self) -> Result<()> {
        self.0.stream.close(None).await?;
        let ended = async { while let Some(Ok(_)) = self.0.stream.next().await {} };
        timeout(TIMEOUT, ended).await.context("close the socket")
    }
}
