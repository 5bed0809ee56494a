//! Sends a request with Slack's signature to an integration.

use std::error::Error as _;
use std::time::Duration;

use axum::http::{HeaderValue, StatusCode, header};
use data_encoding::HEXLOWER;
use ops::clock::now_ms;
use ops::retry_after;
use reqwest::{Body, RequestBuilder, Response, Url};
use ring::hmac;

use crate::outgoing::Outgoing;

/// The body of a response.
#[derive(Debug, PartialEq, Eq)]
pub struct Reply {
    pub content_type: String,
    pub body: Vec<u8>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Failure {
    /// There was no connection, so the integration did not receive the request.
    Unreachable,
    /// The connection ended before the response.
    Broken,
    /// The integration received the request, and may be working on it.
    TimedOut,
    /// Any status but success, and its `Retry-After`.
    Status(StatusCode, Option<Duration>),
    /// The response is too large or is not text.
    Unreadable,
}

/// It has no `Debug`, so that the secret cannot get into a log.
#[allow(missing_debug_implementations)]
pub struct Destination<'a> {
    /// The integration's name, for the log.
    pub name: &'a str,
    pub url: &'a str,
    pub secret: &'a str,
}

impl Destination<'_> {
    /// Returns the response, whatever its status. `build` adds the body and the timeout.
    pub async fn post(
        &self,
        outgoing: &Outgoing,
        build: impl FnOnce(RequestBuilder) -> RequestBuilder,
    ) -> Result<Response, Failure> {
        let report = |error: &dyn std::fmt::Display| {
            tracing::info!(program = self.name, %error, "cannot deliver a request to an integration");
        };
        let url: Url = self.url.parse().map_err(|_| Failure::Unreachable)?;
        let request = outgoing.post(&url).map_err(|error| {
            report(&error);
            Failure::Unreachable
        })?;
        let seconds = now_ms() / 1000;
        let (client, request) = build(request)
            .header("x-slack-request-timestamp", seconds)
            // A connection that the integration closes at the same moment would lose the next request.
            .header(header::CONNECTION, "close")
            .build_split();
        let mut request = request.map_err(|_| Failure::Unreachable)?;
        // Sign exactly the bytes that are sent: another encoder may write the same form differently.
        let body = request.body().and_then(Body::as_bytes).unwrap_or_default();
        if let Ok(value) = HeaderValue::try_from(signature(self.secret, seconds, body)) {
            request.headers_mut().insert("x-slack-signature", value);
        }
        let response = client.execute(request).await.map_err(|error| {
            // The URL may contain a secret.
            let error = error.without_url();
            report(error.source().unwrap_or(&error));
            failure(&error)
        })?;
        let status = response.status();
        if !status.is_success() {
            tracing::info!(program = self.name, %status, "an integration rejected a request");
        }
        Ok(response)
    }
}

pub fn require_success(response: &Response) -> Result<(), Failure> {
    match response.status() {
        status if status.is_success() => Ok(()),
        status => Err(Failure::Status(
            status,
            retry_after::read(response.headers()),
        )),
    }
}

pub async fn read(mut response: Response, bytes_max: usize) -> Result<Reply, Failure> {
    let content_type = response.headers().get(header::CONTENT_TYPE);
    let content_type = content_type.and_then(|kind| kind.to_str().ok());
    let content_type = content_type.unwrap_or_default().to_ascii_lowercase();
    let mut body = Vec::new();
    while let Some(part) = response.chunk().await.map_err(|error| failure(&error))? {
        if body.len() + part.len() > bytes_max {
            return Err(Failure::Unreadable);
        }
        body.extend_from_slice(&part);
    }
    Ok(Reply { content_type, body })
}

fn failure(error: &reqwest::Error) -> Failure {
    if error.is_connect() {
        Failure::Unreachable
    } else if error.is_timeout() {
        Failure::TimedOut
    } else {
        Failure::Broken
    }
}

fn signature(secret: &str, seconds: u64, body: &[u8]) -> String {
    let key = hmac::Key::new(hmac::HMAC_SHA256, secret.as_bytes());
    let signed = [format!("v0:{seconds}:").as_bytes(), body].concat();
    format!("v0={}", HEXLOWER.encode(hmac::sign(&key, &signed).as_ref()))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Computed with Python's `hmac`.
    #[test]
    fn signs_as_slack_does() {
        assert_eq!(
            signature(
                "a secret of the team",
                1_700_000_000,
                b"text=Gr%C3%B6%C3%9Fe+1"
            ),
            "v0=8b147803b63c84fba1cf29a43c5d41fe0831d128373f3ca9c23b4bf0ce9d7d10"
        );
    }
}
