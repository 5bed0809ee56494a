//! Messages of other programs, in the formats that they send to Slack and Mattermost.
//!
//! In: the body of a request to a webhook. Out: Markdown as people write it in this chat.
//! Must hold: what a payload contains stays text. It hides no address behind a link, and `@room` only
//! notifies if the webhook may.

pub(crate) mod body;
mod emoji;
mod links;
mod markup;
mod payload;
#[cfg(any(test, fuzzing))]
pub(crate) mod properties;

pub(crate) use payload::{Message, read};

/// How the texts of a payload are marked up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Dialect {
    /// Slack's: `*bold*`, `<https://example.org|text>`.
    Mrkdwn,
    /// Mattermost's.
    Markdown,
}
