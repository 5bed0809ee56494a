//! A user of the demo: signs up or in, and sends requests until they are answered.

use std::time::Duration;

use anyhow::{Context, anyhow, bail};
use cluster_client::http::{self, Socket};
use futures_util::{SinkExt as _, StreamExt as _};
use reqwest::header::SET_COOKIE;
use serde_json::{Value, json};
use tokio::time::{sleep, timeout};
use tokio_tungstenite::tungstenite::Message;
use uuid::Uuid;

use super::script::PEOPLE;
use super::seed::Seed;

/// Timeout for HTTP requests. Hashing a password takes a second in a debug build.
const HTTP_TIMEOUT: Duration = Duration::from_secs(10);
/// The gateway answers within 5 s, even without a quorum.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(10);
/// Attempts per request, enough for an election and a restart of the gateway.
const ATTEMPTS_MAX: u32 = 20;
/// Default pause between attempts.
const PAUSE: Duration = Duration::from_millis(500);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Answer {
    pub(super) room: u64,
    /// Only for messages.
    pub(super) seq: Option<u64>,
    /// Whether the request had been executed before.
    pub(super) dup: bool,
}

/// A permanent refusal by the gateway.
#[derive(Debug, thiserror::Error)]
#[error("{message} ({code})")]
struct Refused {
    code: String,
    message: String,
}

/// Whether an error is a refusal with this code.
pub(super) fn is_refused(error: &anyhow::Error, code: &str) -> bool {
    let refused = error
        .chain()
        .find_map(|cause| cause.downcast_ref::<Refused>());
    refused.is_some_and(|refused| refused.code == code)
}

/// Whether the cluster has any accounts.
pub(super) async fn has_accounts(url: &str) -> anyhow::Result<bool> {
    let settings = get(url, "/api/v1/settings", None).await?;
    Ok(settings["has_accounts"].as_bool().unwrap_or(true))
}

async fn get(url: &str, path: &str, token: Option<&str>) -> anyhow::Result<Value> {
    let mut request = http::client(url).build()?.get(format!("{url}{path}"));
    if let Some(token) = token {
        request = request.bearer_auth(token);
    }
    let answer = request.timeout(HTTP_TIMEOUT).send().await;
    let answer =
        answer.with_context(|| format!("{url} does not respond; is the cluster running?"))?;
    read(answer).await
}

/// The response body, or the gateway's error.
async fn read(answer: reqwest::Response) -> anyhow::Result<Value> {
    let is_success = answer.status().is_success();
    let body: Value = answer
        .json()
        .await
        .context("cannot read the gateway's response")?;
    if is_success {
        return Ok(body);
    }
    let text = |key: &str| {
        body["error"][key]
            .as_str()
            .unwrap_or("no reason")
            .to_owned()
    };
    Err(anyhow!(Refused {
        code: text("code"),
        message: text("message"),
    }))
}

pub(super) struct Person {
    url: String,
    token: String,
    socket: Option<Socket>,
}

impl Person {
    /// Signs up, or signs in if the account exists from an earlier run.
    pub(super) async fn sign_in(
        url: &str,
        name: &str,
        seed: &Seed,
        invitation: Option<&str>,
    ) -> anyhow::Result<Self> {
        let (secret, password) = (seed.sign_up_secret(name), seed.password());
        let mut body = json!({"cid": seed.cid(&format!("sign up {name}")), "name": name,
            "secret": secret, "password": password});
        if let Some(invitation) = invitation {
            body["invitation"] = json!(invitation);
        }
        let mut signed_up = post(url, "/api/v1/sign-up", &body).await;
        if signed_up
            .as_ref()
            .is_err_and(|error| is_refused(error, "sign_up_closed"))
        {
            // A refusal is final for its cid, and may be that of an earlier run without an invitation.
            body["cid"] = json!(Uuid::now_v7());
            signed_up = post(url, "/api/v1/sign-up", &body).await;
        }
        let token = match signed_up {
            Ok(token) => token,
            Err(error) if is_refused(&error, "name_taken") => bail!(
                "the name `{name}` is taken by an existing account or by a demo run from \
                 another machine. The demo needs a new cluster; `chatterbox purge` deletes the \
                 local one"
            ),
            Err(error) if is_refused(&error, "sign_up_closed") => bail!(
                "sign-up requires an invitation. For a trial, run `chatterbox down` and `chatterbox up \
                 --trial`. Otherwise create the owner with `chatterbox setup-link` if there is none, \
                 and use `chatterbox demo --invitation LINK` with an invitation for {} accounts",
                PEOPLE.len()
            ),
            Err(error) => return Err(error.context(format!("cannot sign up {name}"))),
        };
        let token = match get(url, "/api/v1/me", Some(&token)).await {
            Ok(_) => token,
            // The session of the earlier run has ended.
            Err(error) if is_refused(&error, "unauthenticated") => {
                let body = json!({"cid": Uuid::now_v7(), "name": name, "password": password});
                post(url, "/api/v1/sign-in", &body).await.with_context(|| {
                    format!("cannot sign in as {name}, whose password may have changed")
                })?
            }
            Err(error) => return Err(error),
        };
        Ok(Self {
            url: url.to_owned(),
            token,
            socket: None,
        })
    }

    /// The id of a public room.
    pub(super) async fn room(&self, name: &str) -> anyhow::Result<u64> {
        let answer = get(&self.url, "/api/v1/rooms", Some(&self.token)).await?;
        let rooms = answer["rooms"].as_array();
        let room = rooms.and_then(|rooms| rooms.iter().find(|room| room["name"] == name));
        let id = room.and_then(|room| room["id"].as_u64());
        id.with_context(|| {
            format!("the room {name} already exists, but the demo users cannot see it")
        })
    }

    /// Sends a request until it is answered. Repeating it is safe, because a cid takes effect once.
    pub(super) async fn request(&mut self, cid: Uuid, frame: Value) -> anyhow::Result<Answer> {
        let mut last = anyhow!("no request was sent");
        for _ in 0..ATTEMPTS_MAX {
            match timeout(ANSWER_TIMEOUT, self.request_once(cid, &frame)).await {
                Ok(Ok(Ok(answer))) => return Ok(answer),
                Ok(Ok(Err(pause))) => {
                    last = anyhow!("the cluster is overloaded or has no quorum");
                    sleep(pause).await;
                }
                Ok(Err(error)) if error.is::<Refused>() => return Err(error),
                Ok(Err(error)) => {
                    last = error;
                    self.socket = None;
                    sleep(PAUSE).await;
                }
                Err(_) => {
                    last = anyhow!("the request timed out");
                    self.socket = None;
                }
            }
        }
        Err(last.context("no response after several attempts"))
    }

    /// `Ok(Err(pause))`: try again after the pause.
    async fn request_once(
        &mut self,
        cid: Uuid,
        frame: &Value,
    ) -> anyhow::Result<Result<Answer, Duration>> {
        let socket = match &mut self.socket {
            Some(socket) => socket,
            none => none.insert(connect(&self.url, &self.token).await?),
        };
        let cid = cid.to_string();
        socket.send(Message::text(frame.to_string())).await?;
        loop {
            let frame_received = receive(socket).await?;
            let is_response =
                frame_received["cid"] == cid.as_str() || frame_received["ref"] == cid.as_str();
            match frame_received["t"].as_str() {
                Some("ack" | "done") if is_response => {
                    return Ok(Ok(Answer {
                        room: frame_received["room"].as_u64().unwrap_or(0),
                        seq: frame_received["seq"].as_u64(),
                        dup: frame_received["dup"].as_bool().unwrap_or(false),
                    }));
                }
                Some("err") if is_response => return retry_pause(&frame_received).map(Err),
                // Messages of others, and progress.
                _ => {}
            }
        }
    }
}

/// The pause before the next attempt, or a permanent error.
fn retry_pause(error: &Value) -> anyhow::Result<Duration> {
    if error["temporary"].as_bool() == Some(true) {
        let pause = error["retry_ms"].as_u64().map(Duration::from_millis);
        return Ok(pause.unwrap_or(PAUSE));
    }
    let text = |key: &str| error[key].as_str().unwrap_or_default().to_owned();
    Err(anyhow!(Refused {
        code: text("code"),
        message: text("message"),
    }))
}

async fn post(url: &str, path: &str, body: &Value) -> anyhow::Result<String> {
    let request = http::client(url).build()?.post(format!("{url}{path}"));
    let request = request.header("origin", url).json(body);
    let answer = request.timeout(HTTP_TIMEOUT).send().await;
    let answer = answer.with_context(|| format!("{url} does not respond"))?;
    let cookies = answer.headers().get_all(SET_COOKIE).iter();
    let token = cookies
        .filter_map(|cookie| cookie::Cookie::parse(cookie.to_str().ok()?).ok())
        .map(|cookie| cookie.value().to_owned())
        .next();
    read(answer).await?;
    token.context("the gateway returned no session")
}

/// Connects and waits for `ready`. Replayed history is ignored.
async fn connect(url: &str, token: &str) -> anyhow::Result<Socket> {
    let mut socket = http::open_socket(url, token).await?;
    let start = json!({"t": "start", "useq": 0, "min_slot": 0, "rooms": {}});
    socket.send(Message::text(start.to_string())).await?;
    while receive(&mut socket).await?["t"] != "ready" {}
    Ok(socket)
}

async fn receive(socket: &mut Socket) -> anyhow::Result<Value> {
    loop {
        match socket.next().await {
            Some(Ok(Message::Text(text))) => {
                return serde_json::from_str(&text).context("cannot read a frame");
            }
            Some(Ok(Message::Close(close))) => {
                let reason = close.map(|close| close.reason.to_string());
                bail!(
                    "the gateway closed the connection: {}",
                    reason.unwrap_or_default()
                );
            }
            Some(Ok(_)) => {}
            Some(Err(error)) => return Err(error).context("the connection failed"),
            None => bail!("the connection was closed"),
        }
    }
}
