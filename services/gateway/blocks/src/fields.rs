//! Maps Block Kit's input elements to the client protocol's single field type.

use content::payload::{list, text};
use proto::names::slack_id;
use serde_json::{Value, json};

use super::options::{option_key, options_of, shown};
use super::{Control, Layout, digest, label, question};
use frames::{Block, BlockDirectory, BlockField, BlockFieldKind as Kind};

/// Slack's limit for a text input.
const TEXT_CHARS_MAX: u32 = 3000;
/// Slack's limit for a list of options.
const ITEMS_MAX: u32 = 100;
/// Slack's default for `min_query_length`.
const QUERY_CHARS_MIN: u32 = 3;

impl Layout {
    pub(super) fn input(&mut self, block: &Value, block_id: &str) -> Option<Block> {
        let element = block.get("element").filter(|one| one.is_object())?;
        Some(Block::Input {
            label: label(&block["label"]),
            hint: label(&block["hint"]),
            field: self.field(element, block_id, Some(block))?,
        })
    }

    /// `input` is the element's block, if that is an `input` block.
    pub(super) fn field(
        &mut self,
        element: &Value,
        block_id: &str,
        input: Option<&Value>,
    ) -> Option<Box<BlockField>> {
        let name = text(element, "type");
        let (kind, subject) = kind_of(element);
        if kind == Kind::Unsupported && input.is_none() {
            return None;
        }
        // As in Slack, an input block keeps its value through updates. Other fields follow the bot.
        let identity = match input {
            Some(_) => json!([block_id, element["action_id"], name]),
            None => json!([block_id, element]),
        };
        let is_list = name.starts_with("multi_") || kind == Kind::Checkboxes;
        let subject = format!("{subject}{}", if is_list { "s" } else { "" });
        let initial_name = format!("initial_{subject}");
        let initial = match &element[&initial_name] {
            Value::Array(all) => all.get(..ITEMS_MAX as usize).unwrap_or(all),
            Value::Null => &[],
            one => std::slice::from_ref(one),
        };
        let (options, definitions): (Vec<_>, Vec<_>) = match kind {
            Kind::External => initial
                .iter()
                .map(|one| (shown(one, String::new()), one.clone()))
                .unzip(),
            _ => options_of(element).unzip(),
        };
        let is_text = subject == "value";
        let dispatches = input.is_none_or(|block| block["dispatch_action"] == true);
        let triggers = list(&element["dispatch_action_config"], "trigger_actions_on");
        let has_trigger = |name: &str| triggers.iter().any(|one| one == name);
        let setting = |name: &str| Some(text(element, name)).filter(|text| !text.is_empty());
        let count = |name: &str| text(element, name).parse::<u32>().ok();
        let limit =
            |name: &str, max: u32| count(name).filter(|n| (1..max).contains(n)).unwrap_or(max);
        let field = BlockField {
            id: digest(&identity.to_string()),
            kind,
            placeholder: label(&element["placeholder"]),
            initial: initial
                .iter()
                .filter_map(|one| client_value(kind, one, &definitions))
                .collect(),
            max_items: if is_list {
                limit("max_selected_items", ITEMS_MAX)
            } else {
                1
            },
            required: input.is_some_and(|block| block["optional"] != true),
            autofocus: element["focus_on_load"] == true,
            action_on_change: dispatches && (!is_text || has_trigger("on_character_entered")),
            action_on_enter: dispatches
                && is_text
                && (triggers.is_empty() || has_trigger("on_enter_pressed")),
            min_length: match kind {
                Kind::External => count("min_query_length").unwrap_or(QUERY_CHARS_MIN),
                _ => count("min_length").unwrap_or(0),
            },
            max_length: limit("max_length", TEXT_CHARS_MAX),
            min: setting("min_value"),
            max: setting("max_value"),
            time_zone: setting("timezone"),
            // The control has them already, and an ephemeral message carries its controls.
            options: Vec::new(),
            include: directories(element),
            select_open_room: element["default_to_current_conversation"] == true,
            confirm: question(element),
        };
        let mut action = json!({ "block_id": block_id });
        for name in [
            "type",
            "action_id",
            "placeholder",
            "response_url_enabled",
            initial_name.as_str(),
        ] {
            if let Some(value) = element.get(name) {
                action[name] = value.clone();
            }
        }
        self.controls.push(Control {
            id: field.id.clone(),
            action,
            options: definitions,
            selected: None,
            field: Some(FieldControl {
                definition: field.clone(),
                state_key: match name.as_str() {
                    "rich_text_input" => "rich_text_value".to_owned(),
                    "file_input" => "files".to_owned(),
                    _ if is_text => subject,
                    _ => format!("selected_{subject}"),
                },
                is_list: is_list || name == "file_input",
                is_input: input.is_some(),
            }),
        });
        Some(Box::new(BlockField { options, ..field }))
    }
}

/// What is needed to validate a field's value and report it to the bot.
#[derive(Clone, Debug, serde::Serialize, serde::Deserialize)]
pub struct FieldControl {
    /// Without its options.
    pub definition: BlockField,
    /// The name of the value in Slack's `state.values`, such as `selected_users`.
    pub state_key: String,
    pub is_list: bool,
    pub(super) is_input: bool,
}

/// Also returns the word that Slack puts after `initial_` and `selected_`.
fn kind_of(element: &Value) -> (Kind, &'static str) {
    match text(element, "type").as_str() {
        "plain_text_input" if element["multiline"] != true => (Kind::Text, "value"),
        "plain_text_input" | "rich_text_input" => (Kind::Multiline, "value"),
        "email_text_input" => (Kind::Email, "value"),
        "url_text_input" => (Kind::Url, "value"),
        "number_input" if element["is_decimal_allowed"] == true => (Kind::Decimal, "value"),
        "number_input" => (Kind::Integer, "value"),
        "datepicker" => (Kind::Date, "date"),
        "timepicker" => (Kind::Time, "time"),
        "datetimepicker" => (Kind::DateTime, "date_time"),
        "checkboxes" => (Kind::Checkboxes, "option"),
        "radio_buttons" => (Kind::Radio, "option"),
        "static_select" | "multi_static_select" => (Kind::Select, "option"),
        "external_select" | "multi_external_select" => (Kind::External, "option"),
        "users_select" | "multi_users_select" => (Kind::Directory, "user"),
        "channels_select" | "multi_channels_select" => (Kind::Directory, "channel"),
        "conversations_select" | "multi_conversations_select" => (Kind::Directory, "conversation"),
        _ => (Kind::Unsupported, "value"),
    }
}

fn directories(element: &Value) -> Vec<BlockDirectory> {
    use BlockDirectory::{Bots, DirectMessages, GroupMessages, People, PrivateRooms, PublicRooms};
    match kind_of(element).1 {
        "user" => vec![People, Bots],
        "channel" => vec![PublicRooms],
        "conversation" => {
            let filter = &element["filter"];
            let include = list(filter, "include");
            let all = [
                ("im", People),
                ("im", Bots),
                ("im", DirectMessages),
                ("mpim", GroupMessages),
                ("public", PublicRooms),
                ("private", PrivateRooms),
            ];
            all.into_iter()
                .filter(|(name, _)| include.is_empty() || include.iter().any(|one| one == name))
                .map(|(_, directory)| directory)
                .filter(|directory| *directory != Bots || filter["exclude_bot_users"] != true)
                .collect()
        }
        _ => Vec::new(),
    }
}

/// One of the bot's initial values in the format of the client protocol.
fn client_value(kind: Kind, initial: &Value, options: &[Value]) -> Option<String> {
    match kind {
        Kind::Checkboxes | Kind::Radio | Kind::Select | Kind::External => {
            let option = options.iter().find(|one| one["value"] == initial["value"]);
            option.map(option_key)
        }
        Kind::Directory => {
            let id = initial.as_str()?;
            let user = slack_id(id, "U").map(|user| format!("user:{user}"));
            user.or_else(|| slack_id(id, "CDG").map(|room| format!("room:{room}")))
        }
        Kind::Unsupported => None,
        _ => Some(editable_text(initial)).filter(|text| !text.is_empty()),
    }
}

/// A string, a number, or rich text without its formatting.
fn editable_text(value: &Value) -> String {
    let parts = || list(value, "elements").iter().map(editable_text);
    match (value, text(value, "type").as_str()) {
        (Value::String(text), _) => text.clone(),
        (Value::Number(number), _) => number.to_string(),
        (_, "rich_text" | "rich_text_list") => {
            let lines: Vec<_> = parts().map(|line| line.trim_end().to_owned()).collect();
            lines.join("\n")
        }
        (_, "link") => text(value, "url"),
        (_, "emoji") => format!(":{}:", text(value, "name")),
        (_, "user" | "usergroup") => format!("@{}", label(&value["name"])),
        (_, "channel") => format!("#{}", label(&value["name"])),
        (_, "broadcast") => format!("@{}", text(value, "range")),
        _ => parts().chain([text(value, "text")]).collect(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shown(block: Value) -> Value {
        json!(Layout::of_payload(&json!({ "blocks": [block] })).blocks)[0].take()
    }

    #[test]
    fn only_an_input_block_keeps_its_id_through_an_update() {
        let element = |day| json!({"type": "datepicker", "action_id": "a", "initial_date": day});
        let input = |id, day| {
            shown(json!({"type": "input", "block_id": id, "element": element(day)}))["field"]["id"]
                .take()
        };
        assert_eq!(input("b", "2030-01-01"), input("b", "2030-01-02"));
        assert_ne!(input("b", "2030-01-01"), input("c", "2030-01-01"));
        let accessory = |day| {
            shown(json!({"type": "section", "accessory": element(day)}))["accessory"]["field"]["id"]
                .take()
        };
        assert_ne!(accessory("2030-01-01"), accessory("2030-01-02"));
    }

    #[test]
    fn limits_group_labels_and_initial_values() {
        let options = vec![json!({"text": "a", "value": "a"}); 101];
        let groups = [json!({"label": "ä".repeat(76), "options": options})];
        let element = json!({"type": "multi_static_select", "option_groups": groups, "initial_options": options});
        let field = shown(json!({"type": "input", "element": element}))["field"].take();
        assert_eq!(field["options"][100]["group"], "ä".repeat(75));
        assert_eq!(list(&field, "initial").len(), 100);
    }

    #[test]
    fn offers_rich_text_for_editing_without_markup() {
        let line = |text| json!({"type": "rich_text_section", "elements": [{"type": "text", "text": text, "style": {"bold": true}}]});
        let items = json!({"type": "rich_text_list", "elements": [line("b"), line("c")]});
        let initial = json!({"type": "rich_text", "elements": [line("a_*\n"), items]});
        let element = json!({"type": "rich_text_input", "initial_value": initial});
        let block = shown(json!({"type": "input", "element": element}));
        assert_eq!(block["field"]["initial"], json!(["a_*\nb\nc"]));
    }
}
