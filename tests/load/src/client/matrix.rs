//! The part of the Matrix client API that a member of a room needs. Messages arrive by long polling.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use reqwest::{Method, RequestBuilder};
use serde_json::{Value, json};
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::Instant;
use uuid::Uuid;

use crate::board::Board;
use crate::limits::CHAT_TIMEOUT;

/// A poll that ends after this time without news is the heartbeat of Matrix.
const POLL: Duration = Duration::from_secs(30);
/// Leaves out the lists of members, as clients do. The limit is above what a room has in flight.
const FILTER: &str = r#"{"room":{"timeline":{"limit":100},"state":{"lazy_load_members":true}}}"#;

#[derive(Clone, Debug)]
struct Api {
    http: reqwest::Client,
    base: String,
    token: Option<String>,
}

impl Api {
    fn new(base: &str, token: Option<&str>) -> Result<Self> {
        Ok(Self {
            http: reqwest::Client::builder()
                .no_proxy()
                .timeout(CHAT_TIMEOUT)
                .build()?,
            base: format!("{base}/_matrix/client/v3"),
            token: token.map(str::to_owned),
        })
    }

    fn request(&self, method: Method, path: &str) -> RequestBuilder {
        let request = self.http.request(method, format!("{}{path}", self.base));
        match &self.token {
            Some(token) => request.bearer_auth(token),
            None => request,
        }
    }

    async fn call(&self, method: Method, path: &str, body: Value) -> Result<Value> {
        response(self.request(method, path).json(&body)).await
    }

    /// What has happened after `since`; without it, the state of the user's rooms.
    async fn sync(&self, since: Option<&str>) -> Result<Value> {
        let timeout = since.map_or(0, |_| POLL.as_millis()).to_string();
        let query = [
            ("filter", Some(FILTER)),
            ("timeout", Some(&timeout)),
            ("since", since),
        ];
        response(self.request(Method::GET, "/sync").query(&query)).await
    }
}

async fn response(request: RequestBuilder) -> Result<Value> {
    let response = request.send().await?;
    let (status, path) = (response.status(), response.url().path().to_owned());
    let body: Value = response.json().await?;
    ensure!(status.is_success(), "{path}: {status} {body}");
    Ok(body)
}

fn field(response: &Value, name: &str) -> Result<String> {
    let text = response[name].as_str().map(str::to_owned);
    text.with_context(|| format!("the response has no {name}"))
}

/// Creates an account, and returns its access token.
pub(super) async fn register(base: &str, name: &str) -> Result<String> {
    let account =
        json!({"username": name, "password": "benchmark", "auth": {"type": "m.login.dummy"}});
    let api = Api::new(base, None)?;
    field(
        &api.call(Method::POST, "/register", account).await?,
        "access_token",
    )
}

#[derive(Debug)]
pub struct Matrix {
    api: Api,
    room: String,
    board: Arc<Board>,
    /// The id of the latest message.
    latest: watch::Sender<String>,
    responses: Arc<AtomicU64>,
    /// Dropping the set ends the task.
    listening: JoinSet<Result<()>>,
}

impl Matrix {
    pub(super) fn new(base: &str, token: &str, board: Arc<Board>) -> Result<Self> {
        Ok(Self {
            api: Api::new(base, Some(token))?,
            room: String::new(),
            board,
            latest: watch::Sender::default(),
            responses: Arc::default(),
            listening: JoinSet::new(),
        })
    }

    pub(super) async fn create(&mut self, name: &str) -> Result<String> {
        let room = json!({"preset": "public_chat", "name": name});
        let created = self.api.call(Method::POST, "/createRoom", room).await?;
        self.room = field(&created, "room_id")?;
        Ok(self.room.clone())
    }

    pub(super) async fn join(&mut self, room: &str) -> Result<()> {
        room.clone_into(&mut self.room);
        self.in_room(Method::POST, "join", json!({})).await
    }

    pub(super) async fn listen(&mut self) -> Result<()> {
        let mut since = field(&self.api.sync(None).await?, "next_batch")?;
        let (api, board) = (self.api.clone(), Arc::clone(&self.board));
        let (latest, responses) = (self.latest.clone(), Arc::clone(&self.responses));
        self.listening.spawn(async move {
            loop {
                let began = Instant::now();
                let news = api.sync(Some(&since)).await?;
                responses.fetch_add(u64::from(began.elapsed() < POLL), Ordering::Relaxed);
                since = field(&news, "next_batch")?;
                for (id, text) in messages(&news) {
                    board.receive(text.as_bytes());
                    latest.send_replace(id.to_owned());
                }
            }
        });
        Ok(())
    }

    pub(super) async fn send(&self, text: &str) -> Result<()> {
        let path = format!("send/m.room.message/{}", Uuid::new_v4());
        let message = json!({"msgtype": "m.text", "body": text});
        self.in_room(Method::PUT, &path, message).await
    }

    pub(super) fn latest(&self) -> watch::Receiver<String> {
        self.latest.subscribe()
    }

    /// The receipt is private like the marker of Chatterbox, so the other members are not notified.
    pub(super) async fn mark_read(&self, id: &str) -> Result<()> {
        let marker = json!({"m.read.private": id});
        self.in_room(Method::POST, "read_markers", marker).await
    }

    pub(super) fn received(&self) -> Result<u64> {
        // The task holds the other reference until a poll fails.
        ensure!(Arc::strong_count(&self.responses) > 1, "a poll has failed");
        Ok(self.responses.load(Ordering::Relaxed))
    }

    async fn in_room(&self, method: Method, path: &str, body: Value) -> Result<()> {
        let path = format!("/rooms/{}/{path}", self.room);
        self.api.call(method, &path, body).await.map(drop)
    }
}

/// The id and the text of each message in a response to a poll.
fn messages(news: &Value) -> impl Iterator<Item = (&str, &str)> {
    let rooms = news["rooms"]["join"].as_object().into_iter().flatten();
    let events = rooms.filter_map(|(_, room)| room["timeline"]["events"].as_array());
    events.flatten().filter_map(|event| {
        Some((
            event["event_id"].as_str()?,
            event["content"]["body"].as_str()?,
        ))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_the_messages_among_other_events() {
        let news = json!({"rooms": {"join": {
            "!a": {"timeline": {"events": [
                {"event_id": "$1", "content": {"membership": "join"}},
                {"event_id": "$2", "content": {"body": "n=7 hello"}},
            ]}},
            "!b": {"ephemeral": {"events": [{"type": "m.receipt"}]}},
        }}});
        assert_eq!(Vec::from_iter(messages(&news)), [("$2", "n=7 hello")]);
        assert_eq!(messages(&json!({"next_batch": "s1"})).count(), 0);
    }
}
