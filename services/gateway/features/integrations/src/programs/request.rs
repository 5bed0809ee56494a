//! Sends a form to an outgoing webhook or slash command, with the proofs that handlers for Slack or Mattermost check.

use std::time::Duration;

use axum::http::header;
use proto::v1::OutgoingHook;
use reqwest::Url;

use crate::limits::PROGRAM_ANSWER_BYTES_MAX;
use gateway_shared::outgoing::Outgoing;
use gateway_shared::signed::{self, Destination};
pub(super) use gateway_shared::signed::{Failure, Reply};

pub(super) type Field = (&'static str, String);

/// `timeout` includes the response.
pub(super) async fn send(
    outgoing: &Outgoing,
    hook: &OutgoingHook,
    fields: &[Field],
    timeout: Duration,
) -> Result<Reply, Failure> {
    let destination = Destination {
        name: &hook.name,
        url: &hook.url,
        secret: &hook.secret,
    };
    let mut form = vec![("token", hook.secret.clone())];
    form.extend_from_slice(fields);
    // A URL with a user name or password has its own authorization.
    let has_credentials = |url: Url| !url.username().is_empty() || url.password().is_some();
    let response = destination.post(outgoing, |mut request| {
        if !hook.url.parse().is_ok_and(has_credentials) {
            request = request.header(header::AUTHORIZATION, format!("Token {}", hook.secret));
        }
        request.form(&form).timeout(timeout)
    });
    let response = response.await?;
    signed::require_success(&response)?;
    signed::read(response, PROGRAM_ANSWER_BYTES_MAX).await
}
