//! Parses Slack's `rich_text` block into a document. serde_json limits the depth of the recursion.

use proto::names::{SEPARATOR, inert};
use serde_json::Value;

use super::document::{BOLD, Block, CODE, ITALIC, STRIKE, Span, linked, text_of, with_style};
use super::parser::add;
use crate::emoji::with_emoji;
use crate::payload::{list, text};
use crate::tones;

/// Indentation is repeated on every line, so its depth bounds the size of the Markdown.
const LIST_DEPTH_MAX: u64 = 8;

pub(crate) fn blocks(value: &Value) -> Vec<Block> {
    let mut all = Vec::new();
    for part in list(value, "elements") {
        // Tools that rewrite an export may turn 1 into 1.0 or "1".
        let count = |name: &str| text(part, name).parse::<f64>().unwrap_or(0.0) as u64;
        let is_quoted = part["type"] == "rich_text_quote" || count("border") == 1;
        match part["type"].as_str() {
            Some("rich_text_list") => {
                for (item, position) in list(part, "elements").iter().zip(1..) {
                    let number = count("offset").saturating_add(position);
                    let item = Block::Item {
                        depth: count("indent").min(LIST_DEPTH_MAX) as usize,
                        number: (part["style"] == "ordered").then_some(number),
                        spans: spans(item),
                    };
                    add(&mut all, item, is_quoted);
                }
            }
            Some("rich_text_preformatted") => {
                let (language, code) = (text(part, "language"), text_of(&spans(part)));
                if !code.is_empty() {
                    add(&mut all, Block::Code { language, code }, is_quoted);
                }
            }
            _ => {
                let mut spans = spans(part);
                // A final line break only ends the line before the next block.
                if let Some(last) = spans.last_mut().filter(|last| last.text.ends_with('\n')) {
                    last.text.pop();
                }
                add(&mut all, Block::Text(spans), is_quoted);
            }
        }
    }
    all
}

/// Whether every element has text that we can show.
pub fn is_readable(value: &Value) -> bool {
    match value["elements"].as_array() {
        Some(elements) => elements.iter().all(is_readable),
        None => value["type"] == "text" || !text_of(&spans(value)).is_empty(),
    }
}

fn spans(value: &Value) -> Vec<Span> {
    let any = |names: &[&str]| {
        let mut texts = names.iter().map(|name| text(value, name));
        texts.find(|text| !text.is_empty()).unwrap_or_default()
    };
    let mut url = String::new();
    let shown = match value["type"].as_str().unwrap_or_default() {
        _ if value.get("elements").is_some() => return joined(list(value, "elements")),
        "emoji" => emoji(value),
        "broadcast" if value["range"] == "here" => "@here".to_owned(),
        "broadcast" => "@room".to_owned(),
        "user" => format!("@{}", any(&["name", "user_id"])),
        "channel" => format!("#{}", any(&["name", "channel_id"])),
        "usergroup" if value["name"].is_string() => format!("@{}", text(value, "name")),
        "usergroup" => format!("@{}", inert(&text(value, "usergroup_id"))),
        _ => {
            url = text(value, "url");
            any(&["text", "label", "fallback", "value"])
        }
    };
    let styles = [
        ("bold", BOLD),
        ("italic", ITALIC),
        ("strike", STRIKE),
        ("code", CODE),
    ];
    let styles = styles
        .iter()
        .filter(|(name, _)| value["style"][*name] == true);
    let style = styles.map(|(_, style)| style).sum();
    with_style(linked(vec![Span::new(shown, 0)], &url), style)
}

fn joined(elements: &[Value]) -> Vec<Span> {
    let mut all: Vec<Span> = Vec::new();
    for element in elements {
        // `cc` and a mention must not become the email address `cc@Ann`.
        if let Some(last) = all
            .last_mut()
            .filter(|_| text(element, "name").ends_with(SEPARATOR))
            && last
                .text
                .ends_with(|c: char| c.is_alphanumeric() || "_/".contains(c))
        {
            last.text.push(SEPARATOR);
        }
        all.extend(spans(element));
    }
    all
}

fn emoji(value: &Value) -> String {
    let name = text(value, "name");
    let from_code_points = || {
        let point = |hex| char::from_u32(u32::from_str_radix(hex, 16).ok()?);
        let emoji: Option<String> = value["unicode"].as_str()?.split('-').map(point).collect();
        emoji.filter(|emoji| emojis::get(emoji).is_some())
    };
    let from_name = || match value["skin_tone"].as_u64() {
        Some(tone) => tones::toned_reaction(&format!("{name}::skin-tone-{tone}")),
        None => None,
    };
    from_code_points()
        .or_else(from_name)
        .unwrap_or_else(|| with_emoji(&format!(":{name}:")))
}
