//! A view's JSON: as a bot sends it, as the bot gets it back, and as a client gets it.

use std::collections::BTreeSet;

use content::emoji::with_emoji;
use content::payload::{list, text};
use content::references::{add_names, remove_names};
use proto::limits::{VIEW_BYTES_MAX, VIEW_ID_CHARS_MAX};
use proto::v1::BotView;
use serde_json::{Value, json};

use crate::actor::Actor;
use crate::draft::add_ids;
use crate::failure::Failure;
use crate::ids::{self, TEAM};
use crate::limits::{VIEW_BLOCKS_MAX, VIEW_LABEL_CHARS_MAX, VIEW_METADATA_CHARS_MAX};
use crate::references;
use gateway_blocks::Layout;
use gateway_core::convert;

/// Validates a bot's view, and returns the content to store. `kind` is `modal` or `home`.
/// `dialog_room` is set for a legacy dialog.
pub(super) async fn prepare(
    bot: &Actor,
    view: &Value,
    kind: &str,
    dialog_room: Option<u64>,
) -> Result<String, Failure> {
    let mut content = validated(view, kind).map_err(Failure::invalid)?;
    if let Some(room) = dialog_room {
        content[super::dialog::ROOM] = room.into();
    }
    add_ids(&mut content, "");
    let names = references::names(bot, &content).await?;
    add_names(&mut content, &mut |id| names.get(id).cloned());
    let content = content.to_string();
    if content.len() > VIEW_BYTES_MAX {
        let remedy = format!("a view can have at most {VIEW_BYTES_MAX} bytes of JSON");
        return Err(Failure::new("view_too_large", remedy));
    }
    Ok(content)
}

/// Copies the known fields, with Slack's defaults.
fn validated(view: &Value, kind: &str) -> Result<Value, String> {
    if view["type"] != kind {
        return Err(format!("view.type must be {kind}"));
    }
    let blocks = list(view, "blocks");
    if !view["blocks"].is_array()
        || blocks.len() > VIEW_BLOCKS_MAX
        || !blocks.iter().all(Value::is_object)
    {
        return Err(format!(
            "view.blocks must be an array of at most {VIEW_BLOCKS_MAX} blocks"
        ));
    }
    let mut seen = BTreeSet::new();
    let mut block_ids = blocks.iter().filter_map(|block| block["block_id"].as_str());
    // Each control of a block gets a copy of the id.
    if block_ids
        .clone()
        .any(|id| id.chars().count() > VIEW_ID_CHARS_MAX)
    {
        return Err(format!(
            "a block_id can have at most {VIEW_ID_CHARS_MAX} characters"
        ));
    }
    if let Some(id) = block_ids.find(|id| !id.is_empty() && !seen.insert(*id)) {
        return Err(format!(
            "each block_id must be unique, but {id} is repeated"
        ));
    }
    let mut content = json!({"type": kind, "blocks": blocks});
    for name in ["clear_on_close", "notify_on_close"] {
        content[name] = (view[name] == true).into();
    }
    for (name, max) in [
        ("callback_id", VIEW_ID_CHARS_MAX),
        ("external_id", VIEW_ID_CHARS_MAX),
        ("private_metadata", VIEW_METADATA_CHARS_MAX),
    ] {
        content[name] = match &view[name] {
            Value::Null => "".into(),
            Value::String(text) if text.chars().count() <= max => text.as_str().into(),
            _ => {
                return Err(format!(
                    "view.{name} must be a string of at most {max} characters"
                ));
            }
        };
    }
    let has_inputs = blocks.iter().any(|block| block["type"] == "input");
    for (name, is_required) in [("title", true), ("submit", has_inputs), ("close", false)] {
        let label = &view[name];
        let length = text(label, "text").chars().count();
        content[name] = if kind == "home" || label.is_null() && !is_required {
            Value::Null
        } else if label["type"] == "plain_text" && (1..=VIEW_LABEL_CHARS_MAX).contains(&length) {
            label.clone()
        } else {
            return Err(format!(
                "view.{name} must be a plain_text object of 1 to {VIEW_LABEL_CHARS_MAX} characters"
            ));
        };
    }
    Ok(content)
}

/// Always an object.
pub(super) fn content(view: &BotView) -> Value {
    Value::Object(serde_json::from_str(&view.content).unwrap_or_default())
}

/// Slack's view object, without user input.
pub(crate) fn for_bot(view: &BotView) -> Value {
    let mut object = content(view);
    remove_names(&mut object);
    if view.tab.is_none() {
        // The SDK types require a title, which a Home tab does not show.
        object["title"] = json!({"type": "plain_text", "text": "Home", "emoji": true});
    }
    object["id"] = ids::view(view.id).into();
    object["root_view_id"] = ids::view(*view.below.first().unwrap_or(&view.id)).into();
    object["previous_view_id"] = view.below.last().copied().map(ids::view).into();
    object["hash"] = view.hash.to_string().into();
    object["state"] = json!({"values": {}});
    object["team_id"] = TEAM.into();
    object["app_installed_team_id"] = TEAM.into();
    object["app_id"] = ids::app(view.bot).into();
    object["bot_id"] = ids::bot(view.bot).into();
    object
}

pub(super) fn for_client(view: &BotView, bot_name: &str) -> frames::View {
    let content = content(view);
    let label = |name: &str| with_emoji(&text(&content[name], "text"));
    frames::View {
        id: view.id,
        hash: view.hash.to_string(),
        bot: convert::person(view.bot, bot_name.to_owned()),
        title: label("title"),
        submit: label("submit"),
        close: label("close"),
        clear_on_close: content["clear_on_close"] == true,
        blocks: Layout::of_payload(&content).blocks,
    }
}
