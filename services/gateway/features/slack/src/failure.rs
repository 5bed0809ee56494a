//! Errors as Slack's clients know them: a word in a response with the status 200.

use std::borrow::Cow;

use axum::Json;
use axum::http::{HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use serde_json::{Value, json};

use frames::ErrorCode;
use gateway_core::errors::Error;
use gateway_core::limits::HTTP_RETRY_MS;

const RATE_LIMITED: &str = "ratelimited";
const UNAVAILABLE: &str = "service_unavailable";
pub(super) const EXPIRED: &str = "expired_url";
pub(super) const NO_CHANNEL: &str = "channel_not_found";

#[derive(Clone, Debug)]
pub(super) struct Failure {
    pub(super) word: &'static str,
    /// For the bot's developer. The SDKs write it to their log.
    remedy: Cow<'static, str>,
    retry_ms: Option<u32>,
    /// Further fields of the response.
    fields: Vec<(&'static str, Value)>,
}

impl Failure {
    pub(super) fn new(word: &'static str, remedy: impl Into<Cow<'static, str>>) -> Self {
        Self {
            word,
            remedy: remedy.into(),
            retry_ms: None,
            fields: Vec::new(),
        }
    }

    pub(super) fn invalid(remedy: impl Into<Cow<'static, str>>) -> Self {
        Self::new("invalid_arguments", remedy)
    }

    pub(super) fn no_message() -> Self {
        Self::new(
            "message_not_found",
            "the channel has no message with this ts",
        )
    }

    /// For a method that has a word of its own for this failure.
    pub(super) fn renamed(self, word: &'static str, to: &'static str) -> Self {
        match self.word == word {
            true => Self { word: to, ..self },
            false => self,
        }
    }

    pub(super) fn with_field(mut self, name: &'static str, value: Value) -> Self {
        self.fields.push((name, value));
        self
    }

    pub(super) fn is_temporary(&self) -> bool {
        self.retry_ms.is_some()
    }

    /// For the addresses beside the Web API, at which 200 means success.
    pub(super) fn with_status(self) -> Response {
        let status = match self.word {
            _ if self.is_temporary() => return self.into_response(),
            EXPIRED => StatusCode::NOT_FOUND,
            _ => StatusCode::BAD_REQUEST,
        };
        (status, self).into_response()
    }
}

impl From<Error> for Failure {
    fn from(error: Error) -> Self {
        let word = match error.code {
            ErrorCode::RateLimited => RATE_LIMITED,
            _ if error.is_temporary() => UNAVAILABLE,
            ErrorCode::Unauthenticated => "invalid_auth",
            ErrorCode::NotFound => NO_CHANNEL,
            ErrorCode::NotMember => "not_in_channel",
            ErrorCode::RoomArchived => "is_archived",
            ErrorCode::NameTaken => "name_taken",
            ErrorCode::TooLarge => "msg_too_long",
            ErrorCode::Forbidden => "restricted_action",
            _ => "invalid_arguments",
        };
        let retry_ms = error.retry_ms.unwrap_or(HTTP_RETRY_MS);
        Self {
            word,
            // An hourly limit is final for its `cid`, but Slack's clients retry with a new call.
            retry_ms: matches!(word, RATE_LIMITED | UNAVAILABLE).then_some(retry_ms),
            remedy: error.message,
            fields: Vec::new(),
        }
    }
}

impl IntoResponse for Failure {
    fn into_response(self) -> Response {
        let status = match self.word {
            RATE_LIMITED => StatusCode::TOO_MANY_REQUESTS,
            UNAVAILABLE => StatusCode::SERVICE_UNAVAILABLE,
            _ => StatusCode::OK,
        };
        let messages = [format!("[ERROR] {}", self.remedy)];
        let mut body =
            json!({"ok": false, "error": self.word, "response_metadata": {"messages": messages}});
        for (name, value) in self.fields {
            body[name] = value;
        }
        let mut response = (status, Json(body)).into_response();
        if let Some(retry_ms) = self.retry_ms {
            let seconds = HeaderValue::from(retry_ms.div_ceil(1000).max(1));
            response.headers_mut().insert(header::RETRY_AFTER, seconds);
        }
        response
    }
}
