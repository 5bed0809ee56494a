//! Requests that outlast faults: each is repeated at one gateway after another until it has an
//! answer.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use anyhow::{Context as _, Result, ensure};
use frames::ClientFrame;
use frames::ids::Cid;
use reqwest::Method;
use serde_json::{Value, json};
use tokio::time::{Instant, sleep, timeout};
use uuid::Uuid;
use wire::{Account, READ_TIMEOUT};

use crate::limits::{CONNECT_TIMEOUT, FEATURE_PAUSE, FEATURE_TIMEOUT, PAGE, SETUP_TIMEOUT};
use crate::setup;

/// The body of a request that has none.
pub(super) const NO_BODY: Value = Value::Null;

/// A new secret for a token or a webhook.
pub(super) fn secret() -> String {
    Uuid::new_v4().simple().to_string()
}

/// Ends a loop that waits for the cluster.
pub(super) struct Deadline(Instant);

impl Deadline {
    pub(super) fn start() -> Self {
        Self(Instant::now() + FEATURE_TIMEOUT)
    }

    /// Pauses before the next attempt, or fails with `problem` if the time is over.
    pub(super) async fn retry(&self, problem: &str) -> Result<()> {
        ensure!(
            Instant::now() < self.0,
            "after {FEATURE_TIMEOUT:?}: {problem}"
        );
        sleep(FEATURE_PAUSE).await;
        Ok(())
    }
}

/// A final answer: a success, or a refusal that a retry would not change.
#[derive(Debug)]
pub(super) struct Answer {
    pub(super) status: u16,
    /// A string if it is not JSON.
    pub(super) body: Value,
    /// How often the request was sent.
    pub(super) attempts: usize,
}

#[derive(Clone, Debug)]
pub(super) struct Api {
    pub(super) owner: Account,
    gateways: Vec<String>,
    /// Counts requests, so that consecutive ones go to different gateways.
    turn: Arc<AtomicUsize>,
    /// The room for the messages of [`Api::newest_slot`].
    barriers: u64,
}

impl Api {
    pub(super) async fn sign_up_owner(gateways: Vec<String>) -> Result<Self> {
        let owner = Account::sign_up(&gateways, "Owner", SETUP_TIMEOUT).await?;
        let barriers = setup::create_room(&gateways, &owner, "barriers").await?;
        Ok(Self {
            owner,
            gateways,
            turn: Arc::default(),
            barriers,
        })
    }

    pub(super) async fn sign_up(&self, name: &str) -> Result<Account> {
        Account::sign_up(&self.gateways, name, SETUP_TIMEOUT).await
    }

    /// Creates a room of the owner, with these further members.
    pub(super) async fn create_room(&self, name: &str, members: &[u64]) -> Result<u64> {
        let room = setup::create_room(&self.gateways, &self.owner, name).await?;
        for user in members {
            self.invite(room, *user).await?;
        }
        Ok(room)
    }

    pub(super) async fn invite(&self, room: u64, user: u64) -> Result<()> {
        let frame = json!({"t": "invite", "room": room, "user": user});
        self.change(&self.owner, frame).await
    }

    fn next_gateway(&self) -> &str {
        let turn = self.turn.fetch_add(1, Ordering::Relaxed);
        // The owner could not have signed up without a gateway.
        &self.gateways[turn % self.gateways.len()]
    }

    /// Sends a request as it is. `route` is a method and a path, such as `POST /hooks/SECRET`.
    pub(super) async fn send(
        &self,
        token: Option<&str>,
        route: &str,
        body: &Value,
    ) -> Result<Answer> {
        let (method, path) = route.split_once(' ').context("a method and a path")?;
        let method: Method = method.parse()?;
        let (deadline, mut attempts) = (Deadline::start(), 0);
        loop {
            let url = format!("{}{path}", self.next_gateway());
            let mut request = wire::http().request(method.clone(), url);
            if let Some(token) = token {
                request = request.bearer_auth(token);
            }
            if !body.is_null() {
                request = request.json(body);
            }
            attempts += 1;
            let problem = match wire::exchange(request.timeout(READ_TIMEOUT)).await {
                Ok((status, text)) if status < 500 && status != 408 && status != 429 => {
                    let json = serde_json::from_str::<Value>(&text);
                    return Ok(Answer {
                        status,
                        body: json.unwrap_or(Value::String(text)),
                        attempts,
                    });
                }
                other => format!("{route}: {other:?}"),
            };
            deadline.retry(&problem).await?;
        }
    }

    /// Sends a request below `/api/v1`, such as `POST bots`, and adds a `cid` to its body.
    pub(super) async fn call(&self, token: &str, route: &str, mut body: Value) -> Result<Answer> {
        if body.is_object() {
            body["cid"] = json!(Uuid::now_v7());
        }
        let route = route.replacen(' ', " /api/v1/", 1);
        self.send(Some(token), &route, &body).await
    }

    /// Like [`Api::call`], but fails unless the request succeeds. Returns the body.
    pub(super) async fn succeed(&self, token: &str, route: &str, body: Value) -> Result<Value> {
        let answer = self.call(token, route, body).await?;
        ensure!(answer.status < 300, "{route}: {answer:?}");
        Ok(answer.body)
    }

    /// Reads a list until `find` returns something for it. A gateway may read from a replica that
    /// lags.
    pub(super) async fn read_until<T: Send>(
        &self,
        token: &str,
        list: (&str, &str),
        find: impl Fn(&[Value]) -> Option<T> + Send,
    ) -> Result<T> {
        let (path, field) = list;
        let (deadline, route) = (Deadline::start(), format!("GET {path}"));
        loop {
            let body = self.succeed(token, &route, NO_BODY).await?;
            let entries = body[field].as_array();
            let entries = entries.with_context(|| format!("{route} has no {field}: {body}"))?;
            if let Some(found) = find(entries) {
                return Ok(found);
            }
            let problem = format!("{route} does not show what was acknowledged: {body}");
            deadline.retry(&problem).await?;
        }
    }

    /// Waits until every gateway refuses a token. Each learns of its end from the log.
    pub(super) async fn require_refused(&self, token: &str) -> Result<()> {
        for gateway in &self.gateways {
            let only = Self {
                gateways: vec![gateway.clone()],
                ..self.clone()
            };
            let deadline = Deadline::start();
            let problem = format!("{gateway} accepts a token that has ended");
            while only.call(token, "GET me", NO_BODY).await?.status != 401 {
                deadline.retry(&problem).await?;
            }
        }
        Ok(())
    }

    /// Sends a request that only the socket has. Returns `false` if it is refused for good.
    pub(super) async fn try_change(&self, account: &Account, mut frame: Value) -> Result<bool> {
        let cid = Uuid::now_v7();
        frame["cid"] = json!(cid);
        let parsed: ClientFrame = serde_json::from_str(&frame.to_string())?;
        let deadline = Deadline::start();
        loop {
            let attempt = setup::attempt(self.next_gateway(), account, Cid(cid), &parsed);
            let problem = match timeout(CONNECT_TIMEOUT, Box::pin(attempt)).await {
                Ok(Ok(room)) => return Ok(room.is_some()),
                other => format!("{frame}: {other:?}"),
            };
            deadline.retry(&problem).await?;
        }
    }

    /// Like [`Api::try_change`], but fails if the request is refused.
    pub(super) async fn change(&self, account: &Account, frame: Value) -> Result<()> {
        let is_done = self.try_change(account, frame.clone()).await?;
        ensure!(is_done, "refused: {frame}");
        Ok(())
    }

    /// Posts a message and returns its `seq`.
    pub(super) async fn post(&self, token: &str, room: u64, message: Value) -> Result<u64> {
        let route = format!("POST rooms/{room}/messages");
        let posted = self.succeed(token, &route, message).await?;
        posted["seq"].as_u64().context("a message has a seq")
    }

    /// A slot after everything that was acknowledged so far, for `min_slot`. Most answers name none.
    pub(super) async fn newest_slot(&self) -> Result<u64> {
        let route = format!("POST rooms/{}/messages", self.barriers);
        let barrier = json!({"body": "barrier"});
        let posted = self.succeed(&self.owner.token, &route, barrier).await?;
        posted["slot"].as_u64().context("a message has a slot")
    }

    /// All events of a room, including everything that was acknowledged so far.
    pub(super) async fn events(&self, token: &str, room: u64) -> Result<Vec<Value>> {
        let slot = self.newest_slot().await?;
        let (mut events, mut after) = (Vec::new(), 0);
        loop {
            let route =
                format!("GET rooms/{room}/events?after={after}&limit={PAGE}&min_slot={slot}");
            let mut page = self.succeed(token, &route, NO_BODY).await?;
            let page: Vec<Value> = serde_json::from_value(page["events"].take())?;
            let Some(last) = page.last() else {
                return Ok(events);
            };
            let seq = last["seq"].as_u64().unwrap_or_default();
            ensure!(seq > after, "{route} ends at {seq}");
            after = seq;
            events.extend(page);
        }
    }

    /// The texts of all messages in a room, as [`Api::events`] returns them.
    pub(super) async fn texts(&self, token: &str, room: u64) -> Result<Vec<String>> {
        let mut texts = Vec::new();
        for event in self.events(token, room).await? {
            if event["kind"] == "message" {
                texts.push(event["body"].as_str().unwrap_or_default().to_owned());
            }
        }
        Ok(texts)
    }

    /// Like [`Api::texts`], once the room has a message that the cluster posts by itself.
    pub(super) async fn texts_up_to(
        &self,
        token: &str,
        room: u64,
        last: &str,
    ) -> Result<Vec<String>> {
        let (deadline, problem) = (Deadline::start(), format!("`{last}` has not arrived"));
        loop {
            let texts = self.texts(token, room).await?;
            if texts.iter().any(|text| text == last) {
                return Ok(texts);
            }
            deadline.retry(&problem).await?;
        }
    }
}
