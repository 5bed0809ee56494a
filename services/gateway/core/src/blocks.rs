//! Lays a bot's message out for the page, from the blocks and attachments that it was stored with.
//!
//! In: `MessageEvent.blocks`. Out: the [`Block`]s of the client protocol, and what each control reports.
//! Must hold: what a bot has sent stays text, and a link shows its host. A client names a control by an id
//! that follows from all that the control says, so it can neither invent a value nor press a changed button.

use content::Dialect::Mrkdwn;
use content::links::with_hosts;
use content::markup::{plain, to_markdown};
use content::payload::{self, list, text};
use data_encoding::HEXLOWER;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};

use frames::{Block, BlockElement, BlockImage, BlockOption, BlockQuestion, ButtonStyle};

#[derive(Debug, Default)]
pub struct Layout {
    /// Empty if the body says everything.
    pub blocks: Vec<Block>,
    pub controls: Vec<Control>,
    pub images: Vec<BlockImage>,
    /// Something cannot be shown.
    is_incomplete: bool,
}

/// A button or a select.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Control {
    pub id: String,
    /// What Slack reports of it with every action.
    action: Value,
    options: Vec<Value>,
}

impl Control {
    /// The action as a bot gets it. `None`: a select has no such option.
    pub fn action(&self, option: Option<u32>) -> Option<Value> {
        let mut action = self.action.clone();
        if action["type"] != "button" {
            action["selected_option"] = self.options.get(option? as usize)?.clone();
        }
        Some(action)
    }

    /// Adds a select to `state.values` of an action. A button or a menu has no state.
    pub fn add_state(&self, values: &mut Value, option: Option<u32>) {
        let kind = &self.action["type"];
        if kind != "button" && kind != "overflow" {
            let option = option.and_then(|index| self.options.get(index as usize));
            let (block, control) = (
                text(&self.action, "block_id"),
                text(&self.action, "action_id"),
            );
            values[block][control] = json!({"type": kind, "selected_option": option});
        }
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
        if own.is_empty() && attachments.iter().all(|one| list(one, "blocks").is_empty()) {
            return layout;
        }
        own.iter().for_each(|block| layout.add(block));
        for attachment in attachments {
            let (mut rest, blocks) = (attachment.clone(), list(attachment, "blocks"));
            if let Some(fields) = rest.as_object_mut().filter(|_| !blocks.is_empty()) {
                fields.retain(|name, _| name != "blocks" && name != "fallback");
            }
            layout
                .blocks
                .extend(section(&payload::attachment(&rest, Mrkdwn)));
            blocks.iter().for_each(|block| layout.add(block));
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
            let all = list(value, name).iter();
            let known = all.filter_map(|one| self.element(one, &block_id));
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
            "actions" => Some(elements("elements"))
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
            "button" => self.button(value, block_id),
            "static_select" | "overflow" | "radio_buttons" => self.select(value, block_id),
            _ => None,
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
            id: self.control(value, block_id, Vec::new()),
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
        let groups = std::iter::once(value).chain(list(value, "option_groups"));
        let all =
            groups.flat_map(|group| list(group, "options").iter().map(move |one| (group, one)));
        let shown = |(group, one): (&Value, &Value)| {
            let (label, group) = (label(&one["text"]), label(&group["label"]));
            (BlockOption { label, group }, one.clone())
        };
        let (options, values): (Vec<BlockOption>, Vec<Value>) = all.map(shown).unzip();
        let initial = value["initial_option"].get("value");
        let selected = values.iter().position(|one| Some(&one["value"]) == initial);
        (!options.is_empty()).then(|| BlockElement::Select {
            id: self.control(value, block_id, values),
            label: label(&value["placeholder"]),
            options,
            selected: selected.and_then(|index| index.try_into().ok()),
            confirm: question(value),
        })
    }

    /// Returns the id of the new control.
    fn control(&mut self, value: &Value, block_id: &str, options: Vec<Value>) -> String {
        let mut action = json!({ "block_id": block_id });
        for name in [
            "type",
            "action_id",
            "text",
            "value",
            "style",
            "url",
            "placeholder",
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
        });
        id
    }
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
    let url: reqwest::Url = text(value, name).parse().ok()?;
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
        let picker = json!({"type": "actions", "elements": [{"type": "datepicker"}]});
        for unknown in [json!({"type": "video"}), picker, json!(null), json!(7)] {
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
        let action = with_button("v").controls[0].action(None).unwrap();
        let expected = json!({"type": "button", "block_id": "b", "action_id": "go", "text": "Go", "value": "v"});
        assert_eq!(action, expected);
    }

    #[test]
    fn reports_only_options_that_a_select_has() {
        let option = |value| json!({"text": {"type": "plain_text", "text": value}, "value": value});
        let select = json!({"type": "static_select", "initial_option": option("b"),
            "option_groups": [{"label": {"text": "G"}, "options": [option("a"), option("b")]}]});
        let layout =
            Layout::of_payload(&json!({"blocks": [{"type": "actions", "elements": [select]}]}));
        let element = &json!(layout.blocks)[0]["elements"][0];
        assert_eq!(element["selected"], 1);
        assert_eq!(element["options"][0], json!({"label": "a", "group": "G"}));
        let control = &layout.controls[0];
        assert_eq!(
            control.action(Some(0)).unwrap()["selected_option"],
            option("a")
        );
        assert_eq!(
            (control.action(Some(2)), control.action(None)),
            (None, None)
        );
    }
}
