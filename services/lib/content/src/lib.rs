//! Texts and files that come from other programs, for webhooks, uploads and imports.
//!
//! In: markup of Slack and Mattermost, bytes in any encoding, names and first bytes of files. Out: Markdown
//! as people write it in this chat, and names and types that are safe to store. [`mrkdwn`] is the way back, for bots.

pub mod body;
pub mod commonmark;
pub mod csv;
pub mod emoji;
pub mod encoding;
pub mod file_name;
pub mod links;
pub mod markup;
pub mod media_type;
pub mod mrkdwn;
pub mod parts;
pub mod payload;
pub mod picture_size;
pub mod references;
pub mod scripts;
pub mod tones;

use serde_json::Value;

/// How the texts of a payload are marked up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Dialect {
    /// Slack's: `*bold*`, `<https://example.org|text>`. Markdown in it is formatted too, which integrations rely on.
    Mrkdwn,
    /// Exactly what Slack showed, for imports: Markdown is text.
    StrictMrkdwn,
    /// Mattermost's.
    Markdown,
    /// Slack's links, mentions and emoji, without formatting.
    Plain,
}

impl Dialect {
    /// For the answer of a program, which does not say for which chat it is written.
    pub fn guess(payload: &Value) -> Self {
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
