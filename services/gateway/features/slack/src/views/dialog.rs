//! Slack's legacy dialogs, which are stored and shown as modals.
//!
//! Each element becomes an input block whose `block_id` is the element's name, and `state` becomes
//! `private_metadata`. The stored view has the room of the trigger in [`ROOM`], which marks it as a dialog.

use std::collections::BTreeSet;

use content::payload::{list, text};
use proto::limits::VIEW_ID_CHARS_MAX;
use proto::v1::{BotCall, BotReceipt};
use serde_json::{Map, Value, json};

use super::OpenView;
use super::json::content;
use crate::limits::{VIEW_LABEL_CHARS_MAX, VIEW_METADATA_CHARS_MAX};
use frames::ids::RoomId;
use gateway_core::errors::Error;
use gateway_shared::bots::channel_name;
use gateway_shared::rooms::writable;

/// A field of the stored view; 0 if the trigger had no room. `views.open` does not copy it from a bot's JSON.
pub(super) const ROOM: &str = "dialog_room";
const ACTION_ID: &str = "value";
/// These three as in Slack.
const ELEMENTS_MAX: usize = 10;
const TEXT_CHARS_DEFAULT: u32 = 150;
const QUERY_CHARS_DEFAULT: u32 = 1;

/// Returns the modal, or an explanation for the bot's developer.
pub(crate) fn to_modal(dialog: &Value) -> Result<Value, String> {
    let submit = string(dialog, "submit_label", 0, VIEW_LABEL_CHARS_MAX)?;
    let elements = list(dialog, "elements");
    if !(1..=ELEMENTS_MAX).contains(&elements.len()) {
        return Err(format!("elements must have 1 to {ELEMENTS_MAX} entries"));
    }
    let (mut blocks, mut names) = (Vec::new(), BTreeSet::new());
    for (index, element) in elements.iter().enumerate() {
        if !names.insert(text(element, "name")) {
            return Err(format!("element {index}: name must be unique"));
        }
        blocks.push(block(element).map_err(|error| format!("element {index}: {error}"))?);
    }
    Ok(json!({
        "type": "modal",
        "title": plain(&string(dialog, "title", 1, VIEW_LABEL_CHARS_MAX)?),
        "submit": plain(if submit.is_empty() { "Submit" } else { &submit }),
        "callback_id": string(dialog, "callback_id", 1, VIEW_ID_CHARS_MAX)?,
        "private_metadata": string(dialog, "state", 0, VIEW_METADATA_CHARS_MAX)?,
        "notify_on_close": text(dialog, "notify_on_cancel") == "true",
        "blocks": blocks,
    }))
}

fn string(object: &Value, name: &str, min: usize, max: usize) -> Result<String, String> {
    let value = Some(text(object, name)).filter(|one| (min..=max).contains(&one.chars().count()));
    value.ok_or_else(|| format!("{name} must have {min} to {max} characters"))
}

fn plain(text: &str) -> Value {
    json!({"type": "plain_text", "text": text})
}

fn block(element: &Value) -> Result<Value, String> {
    let mut input = match text(element, "type").as_str() {
        "text" => text_input(element),
        "textarea" => {
            json!({"type": "plain_text_input", "multiline": true, "initial_value": text(element, "value")})
        }
        "select" => select(element)?,
        _ => return Err("type must be text, textarea or select".to_owned()),
    };
    input["action_id"] = ACTION_ID.into();
    input["placeholder"] = plain(&text(element, "placeholder"));
    for name in ["min_length", "max_length", "min_query_length"] {
        if !element[name].is_null() {
            input[name] = element[name].clone();
        }
    }
    Ok(json!({
        "type": "input",
        "block_id": string(element, "name", 1, VIEW_ID_CHARS_MAX)?,
        "label": plain(&string(element, "label", 1, VIEW_ID_CHARS_MAX)?),
        "hint": plain(&text(element, "hint")),
        "optional": text(element, "optional") == "true",
        "element": input,
    }))
}

fn text_input(element: &Value) -> Value {
    let mut input = match text(element, "subtype").as_str() {
        "email" => json!({"type": "email_text_input"}),
        "url" => json!({"type": "url_text_input"}),
        "number" => json!({"type": "number_input", "is_decimal_allowed": true}),
        _ => json!({"type": "plain_text_input"}),
    };
    input["max_length"] = TEXT_CHARS_DEFAULT.into();
    input["initial_value"] = text(element, "value").into();
    input
}

fn select(element: &Value) -> Result<Value, String> {
    let value = text(element, "value");
    let selected = list(element, "selected_options").first().map(option);
    Ok(match text(element, "data_source").as_str() {
        "" | "static" => {
            let mut input = options(element);
            if gateway_blocks::options_of(&input).next().is_none() {
                return Err("options or option_groups must have an option".to_owned());
            }
            input["type"] = "static_select".into();
            input["initial_option"] = selected.unwrap_or_else(|| json!({ "value": value }));
            input
        }
        "external" => {
            json!({"type": "external_select", "initial_option": selected, "min_query_length": QUERY_CHARS_DEFAULT})
        }
        "users" => json!({"type": "users_select", "initial_user": value}),
        "channels" => json!({"type": "channels_select", "initial_channel": value}),
        "conversations" => json!({"type": "conversations_select", "initial_conversation": value}),
        _ => {
            let sources = "static, users, channels, conversations or external";
            return Err(format!("data_source must be {sources}"));
        }
    })
}

fn option(legacy: &Value) -> Value {
    json!({"text": plain(&text(legacy, "label")), "value": text(legacy, "value")})
}

/// The `options` and `option_groups` of an element or a suggestion, in Block Kit's format.
fn options(legacy: &Value) -> Value {
    let of =
        |parent: &Value| -> Vec<Value> { list(parent, "options").iter().map(option).collect() };
    let group = |one: &Value| json!({"label": plain(&text(one, "label")), "options": of(one)});
    let groups: Vec<Value> = list(legacy, "option_groups").iter().map(group).collect();
    json!({"options": of(legacy), "option_groups": groups})
}

/// Converts a `view_submission`, `view_closed` or `block_suggestion` payload.
fn payload(modern: &Value) -> Value {
    let view = &modern["view"];
    let mut legacy = match text(modern, "type").as_str() {
        "view_submission" => {
            json!({"type": "dialog_submission", "submission": submission(&view["state"]["values"])})
        }
        "view_closed" => json!({"type": "dialog_cancellation"}),
        _ => {
            json!({"type": "dialog_suggestion", "name": modern["block_id"], "value": modern["value"]})
        }
    };
    legacy["callback_id"] = view["callback_id"].clone();
    legacy["state"] = view["private_metadata"].clone();
    legacy
}

/// As in Slack, an empty optional element is `null`.
fn submission(values: &Value) -> Map<String, Value> {
    let entered = |block: &Value| {
        let mut fields = block[ACTION_ID].as_object()?.iter();
        let (_, value) = fields.find(|(name, _)| *name != "type")?;
        Some(value.get("value").unwrap_or(value).clone())
    };
    let blocks = values.as_object().into_iter().flatten();
    blocks
        .map(|(name, block)| (name.clone(), entered(block).unwrap_or_default()))
        .collect()
}

/// Converts a response with `errors` or with options. Any other response closes the dialog.
fn response(legacy: &Value) -> Value {
    let named = |one: &Value| (text(one, "name"), Value::from(text(one, "error")));
    let mut errors: Map<String, Value> = list(legacy, "errors").iter().map(named).collect();
    if legacy["error"].is_string() {
        errors.insert(String::new(), legacy["error"].clone());
    }
    if errors.is_empty() {
        options(legacy)
    } else {
        json!({"response_action": "errors", "errors": errors})
    }
}

impl OpenView {
    /// The call for a modal's payload, converted if the view is a dialog.
    pub(super) async fn modal_call(&self, tab: u32, modern: &Value) -> Result<BotCall, Error> {
        let Some(room) = content(&self.view)[ROOM].as_u64() else {
            return Ok(self.call(tab, modern));
        };
        let mut call = self.call(tab, &payload(modern));
        // A call with a room has a `response_url`, which must not let a user post in a room after leaving it.
        if room != 0 {
            match writable(&self.user.slack.replicas, self.user.id, RoomId(room)).await {
                Ok(found) => (call.room, call.room_name) = (room, channel_name(&found)),
                Err(error) if error.is_temporary() => return Err(error),
                Err(_) => {}
            }
        }
        Ok(call)
    }

    /// The bot's response to [`Self::modal_call`], in the format of a modal.
    pub(super) fn modal_receipt(&self, mut receipt: BotReceipt) -> BotReceipt {
        if content(&self.view)[ROOM].is_u64() {
            let legacy = serde_json::from_str(&receipt.payload).unwrap_or_default();
            receipt.payload = response(&legacy).to_string();
        }
        receipt
    }
}
