//! The frames of one socket. Nothing here waits for a replica, because the SDKs give up on a socket that does
//! not answer their pings.

use std::time::Duration;

use axum::extract::ws::{Message, WebSocket};
use futures_util::SinkExt as _;
use proto::v1::BotCall;
use proto::v1::bot_trouble::Kind as Trouble;
use serde_json::{Value, json};
use tokio::sync::{mpsc, oneshot, watch};
use tokio::time::{Instant, sleep_until, timeout};

use super::Connection;
use super::feed::Fed;
use super::requests::Requests;
use super::rtm::{self, Rtm};
use super::window::Window;
use crate::ids;
use crate::limits::{
    BUSY_PING_INTERVAL, DECLINED_EVENTS_MAX, FRAMES_PER_SECOND_MAX, LAST_ACKS_WAIT, PING_INTERVAL,
    SILENCE_MAX,
};
use crate::recipient::events::Event;
use gateway_core::limits::CLOSE_TIMEOUT;
use gateway_core::limits::token_bucket::{Rate, TokenBucket};

const FRAME_RATE: Rate = Rate {
    burst: FRAMES_PER_SECOND_MAX,
    per_second: FRAMES_PER_SECOND_MAX as f64,
};

/// Distinguishes the ping after an RTM event from the periodic ping.
const RTM_PING_PREFIX: &str = "event-";

/// Why a session ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum End {
    Closed,
    /// The bot has stopped reading.
    Silent,
    Floods,
    TokenEnded,
    /// The gateway stops.
    Stopping,
}

struct Session<'c> {
    socket: WebSocket,
    connection: &'c Connection,
    requests: &'c Requests<'c>,
    /// Set if the bot uses the legacy RTM API instead of Socket Mode.
    rtm: Option<Rtm>,
    window: Window,
    /// The position of the last event that was fed. Other positions are not worth a write to the log.
    last_news: u64,
    positions: watch::Sender<u64>,
    frames: TokenBucket,
    /// A ping has its time since then as payload.
    started: Instant,
    pinged: Instant,
    /// When the last ping was sent that the bot has answered.
    answered: Instant,
}

pub(super) async fn run(
    socket: WebSocket,
    connection: &Connection,
    calls: mpsc::Receiver<BotCall>,
) {
    let (requests, now) = (Requests::new(connection), Instant::now());
    let ((feed, fed), (request, requested)) = (mpsc::channel(1), mpsc::channel(1));
    let (positions, announced) = watch::channel(0);
    let mut session = Session {
        socket,
        connection,
        requests: &requests,
        rtm: connection
            .is_rtm
            .then(|| Rtm::start(connection, request.clone())),
        window: Window::default(),
        last_news: 0,
        positions,
        frames: TokenBucket::new(FRAME_RATE, now),
        started: now,
        pinged: now,
        answered: now,
    };
    let end = tokio::select! {
        Err(end) = session.serve(fed, requested) => end,
        _ = connection.feed(feed) => End::TokenEnded,
        () = connection.watch_token() => End::TokenEnded,
        () = connection.save_positions(announced) => End::Closed,
        // RTM has no frames for commands and clicks, so the user is told that the bot is unreachable.
        () = requests.receive(calls, request), if !connection.is_rtm => End::Closed,
    };
    tracing::info!(bot = %connection.bot.id, ?end, "a bot's socket closed");
    session.close(end).await;
}

impl Session<'_> {
    async fn serve(
        &mut self,
        mut fed: mpsc::Receiver<Fed>,
        mut requested: mpsc::Receiver<Value>,
    ) -> Result<std::convert::Infallible, End> {
        let app = ids::app(self.connection.bot.id.0);
        self.send_json(
            &json!({"type": "hello", "num_connections": 1, "connection_info": {"app_id": app}}),
        )
        .await?;
        let stopping = &self.connection.bot.slack.stopping;
        // Set while the feed waits for the window.
        let mut next: Option<oneshot::Sender<()>> = None;
        loop {
            let now = Instant::now();
            let opens_at = self.window.opens_at(now).filter(|_| next.is_some());
            if opens_at.is_some_and(|at| at <= now)
                && let Some(feed) = next.take()
            {
                feed.send(()).map_err(|()| End::Closed)?;
                continue;
            }
            let interval = if self.window.is_empty() {
                PING_INTERVAL
            } else {
                BUSY_PING_INTERVAL
            };
            let ping_at = self.pinged + interval;
            tokio::select! {
                frame = self.socket.recv() => {
                    if let Some(reply) = self.receive(frame)? {
                        self.send_json(&reply).await?;
                    }
                }
                Some(envelope) = requested.recv() => self.send_json(&envelope).await?,
                Some(fed) = fed.recv(), if next.is_none() => match fed {
                    Fed::Waiting(feed) => next = Some(feed),
                    Fed::Event(event) => self.send_event(event).await?,
                    Fed::Position { position, is_news } => {
                        self.last_news = if is_news { position } else { self.last_news };
                        self.window.pass(position);
                    }
                },
                () = sleep_until(opens_at.unwrap_or(ping_at).min(ping_at)) => {
                    if ping_at <= Instant::now() {
                        self.ping().await?;
                    }
                }
                () = stopping.cancelled() => return Err(End::Stopping),
            }
            let (saved, position) = (*self.positions.borrow(), self.window.position);
            if saved < position.min(self.last_news) {
                self.positions.send_replace(position);
            }
        }
    }

    async fn send_event(&mut self, event: Event) -> Result<(), End> {
        if self.rtm.is_some() {
            return self.send_rtm_event(&event).await;
        }
        let number = self.window.send(event.kind, Instant::now());
        let envelope = json!({
            "type": "events_api",
            "envelope_id": format!("{}{number}", self.envelope_prefix()),
            "accepts_response_payload": false,
            "retry_attempt": 0,
            "retry_reason": "",
            "payload": event.payload,
        });
        self.send_json(&envelope).await
    }

    /// The pong has the ping's payload, and acknowledges the event.
    async fn send_rtm_event(&mut self, event: &Event) -> Result<(), End> {
        let Some(frame) = rtm::frame(event, self.connection.bot.id.0) else {
            return Ok(());
        };
        let number = self.window.send(event.kind, Instant::now());
        self.send_json(frame).await?;
        self.send(Message::Ping(format!("{RTM_PING_PREFIX}{number}").into()))
            .await
    }

    /// A client may acknowledge an envelope of its last socket on this one.
    fn envelope_prefix(&self) -> String {
        format!("{:016x}-", self.connection.id)
    }

    async fn ping(&mut self) -> Result<(), End> {
        if self.answered.elapsed() > SILENCE_MAX {
            return Err(End::Silent);
        }
        self.pinged = Instant::now();
        let since_ms = (self.pinged - self.started).as_millis().to_string();
        self.send(Message::Ping(since_ms.into())).await
    }

    /// Returns the reply to send, if any.
    fn receive(
        &mut self,
        frame: Option<Result<Message, axum::Error>>,
    ) -> Result<Option<Value>, End> {
        self.frames
            .take(FRAME_RATE, Instant::now())
            .map_err(|_| End::Floods)?;
        let declined = self.window.declined;
        match frame {
            None | Some(Err(_) | Ok(Message::Close(_))) => return Err(End::Closed),
            Some(Ok(Message::Ping(_))) => {}
            Some(Ok(Message::Pong(payload))) => {
                let payload = str::from_utf8(&payload).unwrap_or_default();
                if let Some(Ok(number)) = payload.strip_prefix(RTM_PING_PREFIX).map(str::parse) {
                    self.window.acknowledge(number);
                }
                let since = payload
                    .parse()
                    .map_or(Duration::ZERO, Duration::from_millis);
                let pinged = self.started + since.min(self.pinged - self.started);
                self.answered = self.answered.max(pinged);
                self.window.was_there(pinged);
            }
            Some(Ok(frame)) => {
                let frame: Value = serde_json::from_slice(&frame.into_data()).unwrap_or_default();
                if let Some(rtm) = &self.rtm {
                    return Ok(rtm.receive(frame));
                }
                let envelope = frame["envelope_id"].as_str().unwrap_or_default();
                match envelope
                    .strip_prefix(&self.envelope_prefix())
                    .and_then(|rest| rest.parse().ok())
                {
                    Some(number) => self.window.acknowledge(number),
                    None => self.requests.acknowledge(envelope, &frame["payload"]),
                }
            }
        }
        if self.window.declined > declined.max(DECLINED_EVENTS_MAX - 1) {
            self.connection.bot.report_trouble(Trouble::Unacknowledged);
        }
        Ok(None)
    }

    async fn send_json(&mut self, frame: &Value) -> Result<(), End> {
        self.send(Message::Text(frame.to_string().into())).await
    }

    async fn send(&mut self, frame: Message) -> Result<(), End> {
        let sent = timeout(SILENCE_MAX, self.socket.send(frame)).await;
        sent.map_err(|_| End::Silent)?.map_err(|_| End::Closed)
    }

    /// Saves the position first, so that the next socket of the bot gets no event again.
    async fn close(mut self, end: End) {
        let (id, bot) = (self.connection.id, &self.connection.bot);
        match end {
            End::Silent if !self.window.is_empty() => bot.report_trouble(Trouble::Unacknowledged),
            End::Floods => bot.report_trouble(Trouble::Floods),
            End::Stopping => drop(timeout(LAST_ACKS_WAIT, self.receive_last_acks()).await),
            _ => {}
        }
        let (saving, position) = (self.connection, self.window.position);
        let mut saved = std::pin::pin!(saving.save(position, id));
        let is_saved = timeout(LAST_ACKS_WAIT, &mut saved).await.is_ok();
        let farewell = async {
            let frame = match (end, self.rtm.is_some()) {
                (End::Stopping, true) => json!({"type": "goodbye"}),
                (End::Stopping, false) => {
                    json!({"type": "disconnect", "reason": "refresh_requested"})
                }
                (End::TokenEnded, false) => {
                    json!({"type": "disconnect", "reason": "link_disabled"})
                }
                _ => return self.socket.close().await.map_err(|_| End::Closed),
            };
            self.send_json(&frame).await?;
            self.socket.close().await.map_err(|_| End::Closed)
        };
        drop(timeout(CLOSE_TIMEOUT, farewell).await);
        drop(self.socket);
        if !is_saved {
            saved.await;
        }
    }

    async fn receive_last_acks(&mut self) -> Result<(), End> {
        while !self.window.is_empty() {
            let frame = self.socket.recv().await;
            self.receive(frame)?;
        }
        Ok(())
    }
}
