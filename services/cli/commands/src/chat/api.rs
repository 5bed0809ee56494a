//! The HTTP part of the client protocol.

use std::time::Duration;

use cluster_client::http;
use frames::ids::{RoomId, Seq};
use frames::{Event, EventsAnswer, Me, MeAnswer, MembersAnswer, Person, RoomSummary, RoomsAnswer};
use reqwest::header::SET_COOKIE;
use reqwest::{Method, RequestBuilder, Response};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use uuid::Uuid;

use super::decode;

const COOKIE: &str = "chatterbox_session";
const TIMEOUT: Duration = Duration::from_secs(10);

/// For other requests: without any sign of the gateway.
const SILENCE: Duration = Duration::from_secs(60);

/// A gateway, used by one user.
pub(super) struct Api {
    client: reqwest::Client,
    pub(super) url: String,
    pub(super) token: Option<String>,
}

/// Why a request failed.
#[derive(Debug, thiserror::Error)]
pub(super) enum Failure {
    /// The gateway refused the request.
    #[error("{message}")]
    Refused {
        status: u16,
        code: String,
        message: String,
        temporary: bool,
    },
    /// No response.
    #[error("{0}")]
    Unreachable(String),
}

impl Failure {
    pub(super) fn is_temporary(&self) -> bool {
        match self {
            Self::Refused { temporary, .. } => *temporary,
            Self::Unreachable(_) => true,
        }
    }
}

impl Api {
    pub(super) fn new(url: String) -> Result<Self, reqwest::Error> {
        Ok(Self {
            client: http::client(&url).read_timeout(SILENCE).build()?,
            url,
            token: None,
        })
    }

    /// Signs up or in, and stores the token of the session. Can be repeated with the same `cid` and
    /// `secret`.
    pub(super) async fn begin_session(&mut self, path: &str, body: Value) -> Result<Me, Failure> {
        let answer = self.request(Method::POST, path, Some(body)).await?;
        let cookies = answer.headers().get_all(SET_COOKIE).iter();
        self.token = cookies
            .filter_map(|cookie| token(cookie.to_str().ok()?))
            .next();
        if self.token.is_none() {
            return Err(Failure::Unreachable(
                "the gateway returned no session".to_owned(),
            ));
        }
        Ok(read::<MeAnswer>(answer).await?.user)
    }

    pub(super) async fn me(&self) -> Result<Me, Failure> {
        Ok(self.get::<MeAnswer>("/api/v1/me").await?.user)
    }

    /// The rooms that the user can join.
    pub(super) async fn rooms(&self) -> Result<Vec<RoomSummary>, Failure> {
        let mut list: RoomsAnswer = self.get("/api/v1/rooms").await?;
        while list.has_more {
            let path = format!("/api/v1/rooms?offset={}", list.rooms.len());
            let page: RoomsAnswer = self.get(&path).await?;
            list.rooms.extend(page.rooms);
            list.has_more = page.has_more;
        }
        Ok(list.rooms)
    }

    pub(super) async fn members(&self, room: RoomId) -> Result<Vec<Person>, Failure> {
        Ok(self
            .get::<MembersAnswer>(&format!("/api/v1/rooms/{room}/members"))
            .await?
            .members)
    }

    /// A page of events after `after`.
    pub(super) async fn events_after(
        &self,
        room: RoomId,
        after: Seq,
    ) -> Result<Vec<Event>, Failure> {
        let path = format!("/api/v1/rooms/{room}/events?after={after}&limit=200");
        Ok(self.get::<EventsAnswer>(&path).await?.events)
    }

    /// The latest events up to and including `last`.
    pub(super) async fn events_up_to(
        &self,
        room: RoomId,
        last: Seq,
        limit: u64,
    ) -> Result<Vec<Event>, Failure> {
        let before = last.next();
        let path = format!("/api/v1/rooms/{room}/events?before={before}&limit={limit}");
        Ok(self.get::<EventsAnswer>(&path).await?.events)
    }

    /// Posts a message. Can be repeated with the same `cid`.
    pub(super) async fn post(
        &self,
        room: RoomId,
        cid: Uuid,
        body: &str,
        files: &[String],
    ) -> Result<(), Failure> {
        let path = format!("/api/v1/rooms/{room}/messages");
        let message = json!({"cid": cid, "body": body, "files": files});
        self.request(Method::POST, &path, Some(message)).await?;
        Ok(())
    }

    async fn get<T: DeserializeOwned>(&self, path: &str) -> Result<T, Failure> {
        read(self.request(Method::GET, path, None).await?).await
    }

    async fn request(
        &self,
        method: Method,
        path: &str,
        body: Option<Value>,
    ) -> Result<Response, Failure> {
        let mut request = self.to(method, path).timeout(TIMEOUT);
        if let Some(body) = body {
            request = request.json(&body);
        }
        self.send(request).await
    }

    pub(super) fn to(&self, method: Method, path: &str) -> RequestBuilder {
        let request = self.client.request(method, format!("{}{path}", self.url));
        match &self.token {
            Some(token) => request.bearer_auth(token),
            None => request,
        }
    }

    pub(super) async fn send(&self, request: RequestBuilder) -> Result<Response, Failure> {
        let answer = request
            .send()
            .await
            .map_err(|error| unreachable(&self.url, error))?;
        if answer.status().is_success() {
            return Ok(answer);
        }
        let status = answer.status().as_u16();
        let body: Value = answer.json().await.unwrap_or_default();
        let error = &body["error"];
        let text = |key: &str| error[key].as_str().map(str::to_owned);
        Err(Failure::Refused {
            status,
            code: text("code").unwrap_or_default(),
            message: text("message")
                .unwrap_or_else(|| format!("the gateway responded with {status}")),
            temporary: error["temporary"].as_bool().unwrap_or(status >= 500),
        })
    }
}

async fn read<T: DeserializeOwned>(answer: Response) -> Result<T, Failure> {
    let unreadable = |why: String| Failure::Unreachable(format!("cannot read the response: {why}"));
    let json = answer.json().await;
    let json = json.map_err(|error| unreadable(error.without_url().to_string()))?;
    decode::body(json).map_err(|error| unreadable(error.to_string()))
}

fn unreachable(url: &str, error: reqwest::Error) -> Failure {
    let why = ops::errors::chain(&error.without_url());
    let remedy = if why.contains("certificate") {
        "; set SSL_CERT_FILE to a file that contains the server's CA certificate"
    } else {
        ""
    };
    Failure::Unreachable(format!("{url} does not respond: {why}{remedy}"))
}

/// Extracts the token from `chatterbox_session=TOKEN; HttpOnly; …`.
fn token(cookie: &str) -> Option<String> {
    let cookie = cookie::Cookie::parse(cookie).ok()?;
    (cookie.name() == COOKIE && !cookie.value().is_empty()).then(|| cookie.value().to_owned())
}

#[cfg(test)]
mod tests {
    use super::token;

    #[test]
    fn finds_the_token_in_the_cookie() {
        let cookie = "chatterbox_session=abc; HttpOnly; SameSite=Lax; Path=/";
        assert_eq!(token(cookie).as_deref(), Some("abc"));
        assert_eq!(token("other=abc; Path=/"), None);
        assert_eq!(token("chatterbox_session=; Max-Age=0"), None);
    }
}
