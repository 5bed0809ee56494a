//! Messages of other programs, in the formats that they send to Slack and Mattermost.
//!
//! In: the body of a request to a webhook. Out: Markdown as people write it in this chat.
//! Must hold: what a payload contains stays text. It hides no address behind a link, and `@room` only
//! notifies if the webhook may.

mod mentions;
mod message;
#[cfg(any(test, fuzzing))]
pub(crate) mod properties;

use axum::http::{HeaderMap, header};

pub(crate) use content::{Dialect, body};
pub(crate) use message::{Message, read};

/// For a webhook's address that names no dialect. Apprise builds that address itself, and reaches
/// other hosts than Slack's only as a client of Mattermost.
pub(crate) fn dialect_of_client(headers: &HeaderMap) -> Dialect {
    match headers.get(header::USER_AGENT) {
        Some(client) if client == "Apprise" => Dialect::Markdown,
        _ => Dialect::Mrkdwn,
    }
}
