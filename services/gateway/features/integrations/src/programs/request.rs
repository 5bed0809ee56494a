//! One request to a program, with the proofs that handlers for Slack or Mattermost check.

use std::error::Error as _;
use std::time::Duration;

use axum::http::{HeaderName, HeaderValue, StatusCode, header};
use hmac::{Hmac, KeyInit as _, Mac as _};
use ops::clock::now_ms;
use ops::retry_after;
use proto::v1::OutgoingHook;
use reqwest::{Body, Response, Url};
use sha2::Sha256;

use crate::limits::PROGRAM_ANSWER_BYTES_MAX;
use gateway_shared::outgoing::Outgoing;

pub(super) type Field = (&'static str, String);

/// What a program answered with a status of success.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Reply {
    pub(super) content_type: String,
    pub(super) body: Vec<u8>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Failure {
    /// There was no connection, so the program knows nothing of the request.
    Unreachable,
    /// The connection ended before the answer.
    Broken,
    /// The program received the request, and may be working on it.
    TimedOut,
    /// Any status but success, and what `Retry-After` says.
    Status(StatusCode, Option<Duration>),
    /// Too large, or no text.
    Unreadable,
}

/// Sends a form. `timeout` includes the answer.
pub(super) async fn send(
    outgoing: &Outgoing,
    hook: &OutgoingHook,
    fields: &[Field],
    timeout: Duration,
) -> Result<Reply, Failure> {
    let report = |error: &dyn std::fmt::Display| {
        tracing::info!(program = hook.name, %error, "cannot deliver a request to an integration");
    };
    let url: Url = hook.url.parse().map_err(|_| Failure::Unreachable)?;
    let request = outgoing.post(&url).map_err(|error| {
        report(&error);
        Failure::Unreachable
    })?;
    let mut form = vec![("token", hook.secret.clone())];
    form.extend_from_slice(fields);
    let (client, request) = request.form(&form).timeout(timeout).build_split();
    let mut request = request.map_err(|_| Failure::Unreachable)?;
    // Of exactly the bytes that are sent: another encoder may write the same form differently.
    let body = request.body().and_then(Body::as_bytes).unwrap_or_default();
    let proofs = proofs(&hook.secret, now_ms() / 1000, body);
    for (name, value) in proofs {
        // An address with a name and a password has its own authorization.
        request.headers_mut().entry(name).or_insert(value);
    }
    let answer = client.execute(request).await.map_err(|error| {
        // The address may contain a secret.
        let error = error.without_url();
        report(
            &error
                .source()
                .map_or_else(|| error.to_string(), ToString::to_string),
        );
        failure(&error)
    })?;
    if !answer.status().is_success() {
        let status = answer.status();
        tracing::info!(program = hook.name, %status, "an integration rejected a request");
        return Err(Failure::Status(status, retry_after::read(answer.headers())));
    }
    read(answer).await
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

fn proofs(secret: &str, seconds: u64, body: &[u8]) -> Vec<(HeaderName, HeaderValue)> {
    let proofs = [
        ("authorization", format!("Token {secret}")),
        ("x-slack-request-timestamp", seconds.to_string()),
        ("x-slack-signature", signature(secret, seconds, body)),
        // A connection that the program closes at the same moment would lose the next request.
        ("connection", "close".to_owned()),
    ];
    let header = |(name, value): (&'static str, String)| {
        Some((
            HeaderName::from_static(name),
            HeaderValue::try_from(value).ok()?,
        ))
    };
    proofs.into_iter().filter_map(header).collect()
}

fn signature(secret: &str, seconds: u64, body: &[u8]) -> String {
    let Ok(mut mac) = Hmac::<Sha256>::new_from_slice(secret.as_bytes()) else {
        return String::new();
    };
    mac.update(format!("v0:{seconds}:").as_bytes());
    mac.update(body);
    let digest = mac.finalize().into_bytes();
    let digits = digest.iter().map(|byte| format!("{byte:02x}"));
    format!("v0={}", digits.collect::<String>())
}

async fn read(mut answer: Response) -> Result<Reply, Failure> {
    let content_type = answer.headers().get(header::CONTENT_TYPE);
    let content_type = content_type.and_then(|kind| kind.to_str().ok());
    let content_type = content_type.unwrap_or_default().to_ascii_lowercase();
    let mut body = Vec::new();
    while let Some(part) = answer.chunk().await.map_err(|error| failure(&error))? {
        if body.len() + part.len() > PROGRAM_ANSWER_BYTES_MAX {
            return Err(Failure::Unreadable);
        }
        body.extend_from_slice(&part);
    }
    Ok(Reply { content_type, body })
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
