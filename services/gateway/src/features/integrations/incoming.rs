//! Messages of other programs, in the formats that they send to Slack and Mattermost.
//!
//! In: the body of a request to a webhook. Out: Markdown as people write it in this chat.
//! Must hold: what a payload contains stays text. It hides no address behind a link, and `@room` only
//! notifies if the webhook may.

pub(crate) mod body;
pub(crate) mod emoji;
mod links;
mod markup;
mod payload;
#[cfg(any(test, fuzzing))]
pub(crate) mod properties;

use axum::http::{HeaderMap, header};
use serde_json::Value;

pub(crate) use payload::{Message, read};

/// How the texts of a payload are marked up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Dialect {
    /// Slack's: `*bold*`, `<https://example.org|text>`.
    Mrkdwn,
    /// Mattermost's.
    Markdown,
    /// Slack's links, mentions and emoji, without formatting.
    Plain,
}

impl Dialect {
    /// For a webhook's address that names no dialect. Apprise builds that address itself, and reaches
    /// other hosts than Slack's only as a client of Mattermost.
    pub(crate) fn for_client(headers: &HeaderMap) -> Self {
        match headers.get(header::USER_AGENT) {
            Some(client) if client == "Apprise" => Self::Markdown,
            _ => Self::Mrkdwn,
        }
    }

    /// For the answer of a program, which does not say for which chat it is written.
    pub(crate) fn guess(payload: &Value) -> Self {
        fn has_markdown(value: &Value) -> bool {
            match value {
                Value::String(text) => markup::is_markdown(text),
                Value::Array(values) => values.iter().any(has_markdown),
                // Only Slack has blocks.
                Value::Object(fields) => fields
                    .iter()
                    .any(|(name, value)| name != "blocks" && has_markdown(value)),
                _ => false,
            }
        }
        match has_markdown(payload) {
            true => Self::Markdown,
            false => Self::Mrkdwn,
        }
    }
}
