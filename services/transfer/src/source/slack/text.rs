//! The text of a message of Slack as Markdown, with placeholders for the people and rooms that it names.

use content::Dialect;
use content::links::{link, with_hosts};
use content::markup::{plain, to_markdown};
use content::payload::{self, list};
use proto::names::inert;
use serde_json::Value;

use super::Reader;
use crate::source::json::{first, string};
use crate::source::{Access, mentions};

pub(super) fn topic(text: &str) -> String {
    plain(&mentions::cleaned(text))
}

impl Reader<'_> {
    pub(super) fn text(&mut self, mut value: Value, is_bot: bool) -> String {
        let has_text = !string(&value, "text").trim().is_empty();
        let mut parts = serde_json::Map::new();
        // What a person wrote is in `text`, and once more in these blocks.
        if !has_text
            || list(&value, "blocks")
                .iter()
                .any(|block| block["type"] != "rich_text")
        {
            parts.insert("blocks".to_owned(), value["blocks"].take());
        }
        // Slack's previews of links are no part of the message; a message that it quotes is.
        let is_preview = |one: &Value| {
            (one["from_url"].is_string() || one["original_url"].is_string())
                && one["is_share"] != true
        };
        let attachments = list(&value, "attachments")
            .iter()
            .filter(|one| !has_text || !is_preview(one));
        parts.insert("attachments".to_owned(), attachments.cloned().collect());
        parts.extend(["text", "mrkdwn"].map(|name| (name.to_owned(), value[name].take())));
        let mut parts = Value::Object(parts);
        self.resolve_all(&mut parts);
        let mut shown = match list(&parts, "attachments").is_empty() || is_bot {
            true => payload::shown(&parts, Dialect::Mrkdwn),
            // `shown` would drop a text that the quoted message has, too.
            false => {
                let own = to_markdown(
                    parts["text"].take().as_str().unwrap_or_default(),
                    Dialect::Mrkdwn,
                );
                format!("{own}\n{}", payload::shown(&parts, Dialect::Mrkdwn))
            }
        };
        match string(&value, "subtype") {
            "huddle_thread" if shown.trim().is_empty() => "*Huddle*".clone_into(&mut shown),
            "me_message" if !shown.contains(['\n', '*']) && !shown.trim().is_empty() => {
                shown = format!("*{}*", shown.trim())
            }
            _ => {}
        }
        // A file in another service has nothing but its address.
        for file in list(&value, "files")
            .iter()
            .filter(|file| file["mode"] == "external")
        {
            let url = first([string(file, "external_url"), string(file, "url_private")]);
            if url.starts_with("https://") && !shown.contains(url) {
                shown = format!(
                    "{shown}\n{}",
                    mentions::cleaned(&link(string(file, "title"), url))
                );
            }
        }
        if is_bot { with_hosts(&shown) } else { shown }
            .trim()
            .to_owned()
    }

    fn resolve_all(&mut self, value: &mut Value) {
        match value {
            Value::String(text) => *text = self.resolve(&mentions::cleaned(text)),
            Value::Array(values) => values.iter_mut().for_each(|value| self.resolve_all(value)),
            Value::Object(fields) => {
                // The text of an element of `rich_text` is no markup.
                let is_literal = fields.get("type").is_some_and(|kind| kind == "text");
                for (name, value) in fields {
                    match (name.as_str(), value.as_str()) {
                        ("user_id", Some(id)) => {
                            *value = mentions::person(self.user(id, "")).into()
                        }
                        ("channel_id", Some(id)) => *value = self.channel(id, "").into(),
                        ("text", Some(text)) if is_literal => {
                            *value = mentions::cleaned(text).into()
                        }
                        _ => self.resolve_all(value),
                    }
                }
            }
            _ => {}
        }
    }

    /// Gives each `<@…>` and `<#…>` a placeholder as its label. Slack also makes tags within code, where the
    /// conversion would leave them as they are.
    fn resolve(&mut self, text: &str) -> String {
        let mut out = String::with_capacity(text.len());
        for (mut rest, is_code) in mentions::stretches(text) {
            while let Some((before, after)) = rest.split_once('<') {
                out.push_str(before);
                let end = after
                    .find(['<', '>'])
                    .filter(|end| after[*end..].starts_with('>'));
                match end.and_then(|end| Some((self.tag(&after[..end], is_code)?, end))) {
                    Some((tag, end)) => {
                        out.push_str(&tag);
                        rest = &after[end + 1..];
                    }
                    None => {
                        out.push('<');
                        rest = after;
                    }
                }
            }
            out.push_str(rest);
        }
        out
    }

    fn tag(&mut self, tag: &str, is_code: bool) -> Option<String> {
        let (target, label) = tag.split_once('|').unwrap_or((tag, ""));
        let (sign, id) = target.split_at_checked(1)?;
        let is_id = !id.is_empty()
            && id
                .bytes()
                .all(|byte| byte.is_ascii_uppercase() || byte.is_ascii_digit());
        let name = match sign {
            "@" if is_id => mentions::person(self.user(id, label)),
            "#" if is_id => self.channel(id, label),
            _ if is_code && (target.contains("://") || target.starts_with("mailto:")) => {
                return Some(first([label, target]).to_owned());
            }
            _ => return None,
        };
        Some(if is_code {
            format!("{sign}{name}")
        } else {
            format!("<{target}|{name}>")
        })
    }

    /// The readers of a message learn no name of a private room that the message did not have. A label
    /// is not linked, because an unrelated room may have that name.
    fn channel(&self, id: &str, label: &str) -> String {
        match self.rooms.get(id) {
            Some(room) if self.contents.rooms[*room].access == Access::Public => {
                mentions::room(*room)
            }
            Some(_) => inert(&mentions::cleaned(first([label, "private-room"]))),
            None => inert(&mentions::cleaned(first([label, id]))),
        }
    }
}
