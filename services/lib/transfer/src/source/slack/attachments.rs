//! What a Slack message carries besides its text: attachments, forwarded messages and files.

use std::collections::HashSet;

use content::Dialect;
use content::payload::{self, list};
use serde_json::{Value, json};

use crate::source::json::string;

/// The types of blocks that can be without text, and then have no content either.
const LAYOUT_BLOCKS: [&str; 7] = [
    "divider",
    "actions",
    "context_actions",
    "context",
    "section",
    "header",
    "rich_text",
];

/// The attachments that belong to the message. A forwarded message is followed by its own attachments.
pub(super) fn flattened(message: &Value) -> Vec<Value> {
    let has_text = !string(message, "text").trim().is_empty();
    let mut all = Vec::new();
    for one in list(message, "attachments") {
        // Slack's link previews are no part of the message; a message that it forwards is.
        let is_preview = (one["from_url"].is_string() || one["original_url"].is_string())
            && one["is_share"] != true;
        if one.is_object() && !(has_text && is_preview) {
            all.push(with_forwarded_blocks(one.clone()));
            all.extend(flattened(one));
        }
    }
    all
}

/// If an app wrote the forwarded message, `text` is only its notification, and the content is in `message_blocks`.
fn with_forwarded_blocks(mut attachment: Value) -> Value {
    let blocks: Vec<Value> = list(&attachment, "message_blocks")
        .iter()
        .flat_map(|one| list(&one["message"], "blocks"))
        .cloned()
        .collect();
    let has_more = string(&attachment, "text").trim().is_empty()
        || blocks.iter().any(|block| block["type"] != "rich_text");
    if has_more && list(&attachment, "blocks").is_empty() {
        if blocks.iter().any(block_has_text) {
            attachment["text"] = Value::Null;
        }
        attachment["blocks"] = json!(blocks);
    }
    attachment
}

fn block_has_text(block: &Value) -> bool {
    !payload::block(block, Dialect::StrictMrkdwn)
        .trim()
        .is_empty()
}

/// The blocks of a message and of its [`flattened`] attachments.
fn blocks(message: &Value) -> impl Iterator<Item = &Value> {
    let parts = [message].into_iter().chain(list(message, "attachments"));
    parts.flat_map(|part| list(part, "blocks"))
}

/// The types of the blocks of which nothing is imported.
pub(super) fn omitted_blocks(message: &Value) -> impl Iterator<Item = &str> {
    blocks(message)
        .filter(|block| !block["file"].is_object())
        .filter(|block| !LAYOUT_BLOCKS.contains(&string(block, "type")) && !block_has_text(block))
        .map(|block| string(block, "type"))
}

pub(super) fn own_files(message: &Value) -> &[Value] {
    match list(message, "files") {
        [] => list(message, "file"),
        files => files,
    }
}

/// The further files in the message's blocks and [`flattened`] attachments, each once.
pub(super) fn embedded_files(message: &Value) -> Vec<&Value> {
    let own = own_files(message).iter();
    let mut seen: HashSet<&str> = own.map(|file| string(file, "id")).collect();
    list(message, "attachments")
        .iter()
        .chain(blocks(message))
        .flat_map(own_files)
        .filter(|file| string(file, "id").is_empty() || seen.insert(string(file, "id")))
        .collect()
}
