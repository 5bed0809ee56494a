//! Lays a bot's message out for the page, from the blocks and attachments that it was stored with.
//!
//! In: `MessageEvent.blocks`. Out: the [`Block`]s of the client protocol, and what each control reports.
//! Must hold: what a bot has sent stays text, and a link shows its host. A client names a control by an id
//! that follows from all that the control says, so it can neither invent a value nor press a changed button.

mod fields;
mod legacy;
mod options;

use std::borrow::Cow;

use content::Dialect::Mrkdwn;
use content::links::with_hosts;
use content::markup::{plain, to_markdown};
use content::payload::{self, list, text};
use data_encoding::HEXLOWER;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};

pub use self::fields::FieldControl;
pub use self::legacy::interactive_message;
pub use self::options::{option_key, options_of};
use frames::{
    Block, BlockElement, BlockField, BlockImage, BlockOption, BlockQuestion, ButtonStyle,
};

#[derive(Debug, Default)]
pub struct Layout {
    /// Empty if the body says everything.
    pub blocks: Vec<Block>,
    pub controls: Vec<Control>,
    pub images: Vec<BlockImage>,
    /// Something cannot be shown.
    is_incomplete: bool,
}

/// A button, a select or a field.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Control {
    pub id: String,
    /// What Slack reports of it with every action.
    pub action: Value,
    pub options: Vec<Value>,
    /// The index of a select's initial option.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub selected: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub field: Option<FieldControl>,
}

impl Control {
    pub fn block_id(&self) -> String {
        text(&self.action, "block_id")
    }

    pub fn is_button(&self) -> bool {
        self.field.is_none() && self.options.is_empty()
    }

    /// Whether it is the element of an `input` block.
    pub fn is_input(&self) -> bool {
        self.field.as_ref().is_some_and(|field| field.is_input)
    }

    pub fn definition(&self) -> Option<&BlockField> {
        self.field.as_ref().map(|field| &field.definition)
    }
}

impl Layout {
    /// `stored`: JSON, or nothing.
    pub fn of(stored: &str) -> Self {
        if stored.is_empty() {
            return Self::default();
        }
        Self::of_payload(&serde_json::from_str(stored).unwrap_or_default())
    }

    pub fn of_payload(payload: &Value) -> Self {
        let mut layout = Self::default();
        let (own, attachments) = (list(payload, "blocks"), list(payload, "attachments"));
        let is_text = |one| list(one, "blocks").is_empty() && !legacy::is_interactive(one);
        if own.is_empty() && attachments.iter().all(is_text) {
            return layout;
        }
        own.iter().for_each(|block| layout.add(block));
        for (index, attachment) in attachments.iter().enumerate() {
            let (mut rest, blocks) = (attachment.clone(), list(attachment, "blocks"));
            let is_interactive = legacy::is_interactive(attachment);
            if let Some(fields) = rest.as_object_mut().filter(|_| !is_text(attachment)) {
                fields.retain(|name, _| name != "blocks" && name != "fallback");
                if is_interactive {
                    fields.remove("actions");
                }
            }
            layout
                .blocks
                .extend(section(&payload::attachment(&rest, Mrkdwn)));
            blocks.iter().for_each(|block| layout.add(block));
            if is_interactive {
                layout.add(&legacy::actions_block(attachment, index));
            }
        }
        if own.is_empty() || layout.is_incomplete {
            let fallback = section(&to_markdown(&text(payload, "text"), Mrkdwn));
            let fallback = fallback.filter(|new| !layout.blocks.contains(new));
            layout.blocks.splice(0..0, fallback);
        }
        layout
    }

    fn add(&mut self, value: &Value) {
        let block_id = text(value, "block_id");
        let mut elements = |name| {
            let all = list(value, name).iter().flat_map(split_feedback);
            let known = all.filter_map(|one| self.element(&one, &block_id));
            known.collect::<Vec<BlockElement>>()
        };
        let kind = text(value, "type");
        let block = match kind.as_str() {
            "divider" => Some(Block::Divider),
            "header" => Some(label(&value["text"]))
                .filter(|text| !text.is_empty())
                .map(|text| Block::Header { text }),
            "section" => Some(Block::Section {
                text: markdown(&value["text"]),
                fields: list(value, "fields").iter().map(markdown).collect(),
                accessory: elements("accessory").pop().map(Box::new),
            }),
            "context" => Some(elements("elements"))
                .filter(|elements| !elements.is_empty())
                .map(|elements| Block::Context { elements }),
            "input" => self.input(value, &block_id),
            "actions" | "context_actions" => Some(elements("elements"))
                .filter(|elements| !elements.is_empty())
                .map(|elements| Block::Actions { elements }),
            "image" => self.image(value).map(|image| Block::Image {
                image,
                title: label(&value["title"]),
            }),
            _ => section(&payload::block(value, Mrkdwn)),
        };
        let is_known = [
            "divider",
            "header",
            "section",
            "context",
            "actions",
            "context_actions",
            "input",
            "image",
            "markdown",
            "rich_text",
            "table",
        ];
        self.is_incomplete |= block.is_none() || !is_known.contains(&kind.as_str());
        self.blocks.extend(block);
    }

    fn element(&mut self, value: &Value, block_id: &str) -> Option<BlockElement> {
        let element = match text(value, "type").as_str() {
            "mrkdwn" | "plain_text" => Some(BlockElement::Text {
                text: markdown(value),
            }),
            "image" => self.image(value).map(|image| BlockElement::Image { image }),
            "button" | "feedback_buttons" => self.button(value, block_id),
            // Every reader gets the same layout, so a button for only some of them is left out.
            "icon_button" if list(value, "visible_to_user_ids").is_empty() => {
                self.button(value, block_id)
            }
            "static_select" | "overflow" | "radio_buttons" => self.select(value, block_id),
            _ => self
                .field(value, block_id, None)
                .map(|field| BlockElement::Field { field }),
        };
        self.is_incomplete |= element.is_none();
        element
    }

    fn image(&mut self, value: &Value) -> Option<BlockImage> {
        let url = web_address(value, "image_url")?;
        let image = BlockImage {
            id: digest(&url),
            url,
            alt: text(value, "alt_text"),
        };
        self.images.push(image.clone());
        Some(image)
    }

    fn button(&mut self, value: &Value, block_id: &str) -> Option<BlockElement> {
        let label = Some(label(&value["text"])).filter(|label| !label.is_empty())?;
        Some(BlockElement::Button {
            id: self.control(value, block_id, Vec::new(), None),
            label,
            style: match text(value, "style").as_str() {
                "primary" => Some(ButtonStyle::Primary),
                "danger" => Some(ButtonStyle::Danger),
                _ => None,
            },
            url: web_address(value, "url"),
            confirm: question(value),
        })
    }

    fn select(&mut self, value: &Value, block_id: &str) -> Option<BlockElement> {
        let (mut options, values): (Vec<BlockOption>, Vec<Value>) = options_of(value).unzip();
        options.iter_mut().for_each(|option| option.value = None);
        let initial = value["initial_option"].get("value");
        let selected = values.iter().position(|one| Some(&one["value"]) == initial);
        let selected = selected.and_then(|index| u32::try_from(index).ok());
        (!options.is_empty()).then(|| BlockElement::Select {
            id: self.control(value, block_id, values, selected),
            label: label(&value["placeholder"]),
            options,
            selected,
            radio: value["type"] == "radio_buttons",
            confirm: question(value),
        })
    }

    /// Returns the id of the new control.
    fn control(
        &mut self,
        value: &Value,
        block_id: &str,
        options: Vec<Value>,
        selected: Option<u32>,
    ) -> String {
        let mut action = json!({ "block_id": block_id });
        for name in [
            "type",
            "action_id",
            "text",
            "value",
            "style",
            "icon",
            "url",
            "placeholder",
            "legacy",
        ] {
            if let Some(field) = value.get(name) {
                action[name] = field.clone();
            }
        }
        let id = digest(&json!([action, options]).to_string());
        self.controls.push(Control {
            id: id.clone(),
            action,
            options,
            selected,
            field: None,
        });
        id
    }
}

/// Turns `feedback_buttons` into two buttons, and leaves other elements as they are.
fn split_feedback(element: &Value) -> Vec<Cow<'_, Value>> {
    if element["type"] != "feedback_buttons" {
        return vec![Cow::Borrowed(element)];
    }
    let button = |name: &str| {
        Cow::Owned(json!({
            "type": element["type"],
            "action_id": element["action_id"],
            "text": element[name]["text"],
            "value": element[name]["value"],
        }))
    };
    vec![button("positive_button"), button("negative_button")]
}

fn section(markdown: &str) -> Option<Block> {
    (!markdown.trim().is_empty()).then(|| Block::Section {
        text: with_hosts(markdown),
        fields: Vec::new(),
        accessory: None,
    })
}

/// Slack's text object, or a bare text in its place.
fn markdown(value: &Value) -> String {
    with_hosts(&match value {
        Value::String(text) => to_markdown(text, Mrkdwn),
        _ if value["type"] == "plain_text" => {
            to_markdown(&text(value, "text"), content::Dialect::Plain)
        }
        _ => payload::object(value, Mrkdwn),
    })
}

fn label(value: &Value) -> String {
    let label = value
        .as_str()
        .map_or_else(|| text(value, "text"), str::to_owned);
    plain(&label).trim().to_owned()
}

fn question(control: &Value) -> Option<BlockQuestion> {
    let question = control.get("confirm").filter(|one| one.is_object())?;
    Some(BlockQuestion {
        title: label(&question["title"]),
        text: markdown(&question["text"]),
        confirm: label(&question["confirm"]),
        deny: label(&question["deny"]),
    })
}

fn web_address(value: &Value, name: &str) -> Option<String> {
    let url: url::Url = text(value, name).parse().ok()?;
    ["http", "https"]
        .contains(&url.scheme())
        .then(|| url.into())
}

fn digest(content: &str) -> String {
    HEXLOWER.encode(&Sha256::digest(content)[..8])
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shown(payload: &Value) -> Value {
        json!(Layout::of(&payload.to_string()).blocks)
    }

    fn with_button(value: &str) -> Layout {
        let button = json!({"type": "button", "text": "Go", "action_id": "go", "value": value});
        Layout::of_payload(
            &json!({"blocks": [{"type": "actions", "block_id": "b", "elements": [button]}]}),
        )
    }

    #[test]
    fn shows_the_text_only_if_a_block_cannot_be_shown() {
        let known = json!({"type": "section", "text": {"type": "mrkdwn", "text": "*a*"}});
        let section = |text| json!({"type": "section", "text": text});
        assert_eq!(
            shown(&json!({"text": "b", "blocks": [known]})),
            json!([section("**a**")])
        );
        let workflow = json!({"type": "actions", "elements": [{"type": "workflow_button"}]});
        for unknown in [json!({"type": "video"}), workflow, json!(null), json!(7)] {
            let payload = json!({"text": "b", "blocks": [known, unknown]});
            assert_eq!(shown(&payload), json!([section("b"), section("**a**")]));
        }
        let attached = json!({"text": "b", "attachments": [{"fallback": "c", "blocks": [known]}]});
        assert_eq!(shown(&attached), json!([section("b"), section("**a**")]));
        assert_eq!(shown(&json!({"attachments": [{"text": "c"}]})), json!([]));
    }

    #[test]
    fn leads_only_to_addresses_of_the_web_and_shows_their_host() {
        let button = json!({"type": "button", "text": "Go", "url": "javascript:alert(1)"});
        let text = json!({"type": "mrkdwn", "text": "<https://b.example|bank>"});
        let blocks = shown(&json!({"blocks": [
            {"type": "section", "text": text, "accessory": button},
            {"type": "image", "image_url": "data:image/png,x"},
        ]}));
        assert_eq!(blocks[0]["text"], "[bank](https://b.example) (b.example)");
        assert_eq!(blocks[0]["accessory"]["label"], "Go");
        assert_eq!(blocks[0]["accessory"].get("url"), None);
        assert_eq!(blocks.get(1), None);
    }

    #[test]
    fn gives_a_changed_button_another_id() {
        let id = |value| with_button(value).controls[0].id.clone();
        assert_eq!(id("staging"), id("staging"));
        assert_ne!(id("staging"), id("production"));
        let action = with_button("v").controls.remove(0).action;
        let expected = json!({"type": "button", "block_id": "b", "action_id": "go", "text": "Go", "value": "v"});
        assert_eq!(action, expected);
    }

    #[test]
    fn numbers_the_options_of_a_select_across_groups() {
        let option = |value| json!({"text": {"type": "plain_text", "text": value}, "value": value});
        let select = json!({"type": "static_select", "initial_option": option("b"),
            "option_groups": [{"label": {"text": "G"}, "options": [option("a"), option("b")]}]});
        let layout =
            Layout::of_payload(&json!({"blocks": [{"type": "actions", "elements": [select]}]}));
        let element = &json!(layout.blocks)[0]["elements"][0];
        assert_eq!(element["selected"], 1);
        assert_eq!(element["options"][0], json!({"label": "a", "group": "G"}));
        assert_eq!(layout.controls[0].options, [option("a"), option("b")]);
    }
}
