//! Legacy interactive messages: the buttons and menus in an attachment's `actions`.
//!
//! They are laid out as Block Kit elements. The field `legacy` keeps what the bot needs to recognise a click.

use content::payload::{list, text};
use serde_json::{Value, json};

/// Without a `callback_id`, an attachment's buttons can only be links.
pub(super) fn is_interactive(attachment: &Value) -> bool {
    !text(attachment, "callback_id").is_empty() && !list(attachment, "actions").is_empty()
}

/// `index` is the attachment's position in its message.
pub(super) fn actions_block(attachment: &Value, index: usize) -> Value {
    let element = |action: &Value| {
        let mut element = match text(action, "type").as_str() {
            "button" => button(action),
            "select" => menu(action),
            _ => return Value::Null,
        };
        if let Some(confirm) = action.get("confirm").filter(|one| one.is_object()) {
            element["confirm"] = json!({
                "title": confirm["title"],
                "text": confirm["text"],
                "confirm": confirm["ok_text"],
                "deny": confirm["dismiss_text"],
            });
        }
        element["legacy"] = json!({
            "callback_id": text(attachment, "callback_id"),
            "attachment_id": (index + 1).to_string(),
            "name": text(action, "name"),
        });
        element
    };
    let elements: Vec<Value> = list(attachment, "actions").iter().map(element).collect();
    json!({"type": "actions", "elements": elements})
}

fn button(action: &Value) -> Value {
    json!({
        "type": "button",
        "text": text(action, "text"),
        "value": text(action, "value"),
        "style": action["style"],
        "url": action["url"],
    })
}

/// A menu with a `data_source` has no options, so it is not shown.
fn menu(action: &Value) -> Value {
    let groups = list(action, "option_groups").iter();
    let groups: Vec<Value> = groups
        .map(|group| json!({"label": group["text"], "options": group["options"]}))
        .collect();
    json!({
        "type": "static_select",
        "placeholder": action["text"],
        "options": action["options"],
        "option_groups": groups,
        "initial_option": action["selected_options"][0],
    })
}

/// Converts a control's action to an `interactive_message` payload. Returns `None` for a Block Kit control.
pub fn interactive_message(action: &Value) -> Option<Value> {
    let legacy = action.get("legacy")?;
    let name = &legacy["name"];
    let action = match action.get("selected_option") {
        Some(option) => {
            let selected = json!([{"value": text(option, "value")}]);
            json!({"type": "select", "name": name, "selected_options": selected})
        }
        None => json!({"type": "button", "name": name, "value": action["value"]}),
    };
    Some(json!({
        "type": "interactive_message",
        "callback_id": legacy["callback_id"],
        "attachment_id": legacy["attachment_id"],
        "actions": [action],
    }))
}
