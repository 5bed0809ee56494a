//! The text of a message of Slack as Markdown, with placeholders for the people and rooms that it names.

use std::collections::HashMap;

use content::Dialect;
use content::links::with_hosts;
use content::markup::{italic, literal_link, plain, rich_text};
use content::payload::{self, list};
use proto::names::inert;
use serde_json::{Value, json};

use super::{Reader, attachments};
use crate::source::json::{first, string};
use crate::source::{Access, mentions};

impl Reader<'_> {
    /// Runs when all rooms and people are known, because a topic can name any of them.
    pub(super) fn convert_topics(&mut self) {
        for index in 0..self.contents.rooms.len() {
            let topic = mentions::cleaned(&self.contents.rooms[index].topic);
            self.contents.rooms[index].topic = plain(&self.resolve(&topic));
        }
    }

    pub(super) fn text(&mut self, mut value: Value, is_bot: bool) -> String {
        let own_text = mentions::cleaned(string(&value, "text"));
        let has_text = !own_text.trim().is_empty();
        // A file in another service has nothing but its address.
        let external: Vec<Value> = list(&value, "files")
            .iter()
            .chain(attachments::embedded_files(&value))
            .filter(|file| file["mode"] == "external")
            .cloned()
            .collect();
        let mut parts = serde_json::Map::new();
        // `rich_text` says exactly what Slack showed. `text` is better only if an element is unknown.
        let blocks = list(&value, "blocks");
        if !has_text
            || blocks.iter().any(|block| block["type"] != "rich_text")
            || blocks.iter().all(rich_text::is_readable)
        {
            parts.insert("blocks".to_owned(), value["blocks"].take());
        }
        parts.insert("attachments".to_owned(), value["attachments"].take());
        parts.extend(["text", "mrkdwn"].map(|name| (name.to_owned(), value[name].take())));
        let mut parts = Value::Object(parts);
        self.resolve_all(&mut parts, &labels(&own_text));
        let mut shown = match list(&parts, "attachments").is_empty() || is_bot {
            true => payload::shown(&parts, Dialect::StrictMrkdwn),
            // `shown` would drop a text that the quoted message has, too.
            false => {
                let quoted = json!({"attachments": parts["attachments"].take()});
                [&parts, &quoted]
                    .map(|part| payload::shown(part, Dialect::StrictMrkdwn))
                    .join("\n")
            }
        };
        match string(&value, "subtype") {
            "huddle_thread" if shown.trim().is_empty() => "*Huddle*".clone_into(&mut shown),
            "me_message" if has_text && !shown.contains('\n') => {
                shown = italic(string(&parts, "text"))
            }
            _ => {}
        }
        for file in &external {
            let url = first([string(file, "external_url"), string(file, "url_private")]);
            if url.starts_with("https://") && !shown.contains(url) {
                shown = format!(
                    "{shown}\n{}",
                    mentions::cleaned(&literal_link(string(file, "title"), url))
                );
            }
        }
        if is_bot { with_hosts(&shown) } else { shown }
            .trim()
            .to_owned()
    }

    fn resolve_all(&mut self, value: &mut Value, labels: &HashMap<&str, &str>) {
        let label = |id: &str| labels.get(id).copied().unwrap_or_default();
        match value {
            Value::String(text) => *text = self.resolve(&mentions::cleaned(text)),
            Value::Array(values) => values
                .iter_mut()
                .for_each(|value| self.resolve_all(value, labels)),
            Value::Object(fields) => {
                // The text of an element of `rich_text` is no markup.
                let is_literal = fields
                    .get("type")
                    .is_some_and(|kind| kind == "text" || kind == "link");
                for (name, value) in fields.iter_mut() {
                    match (name.as_str(), value.as_str()) {
                        ("user_id", Some(id)) => {
                            *value = mentions::person(self.user(id, label(id))).into()
                        }
                        ("channel_id", Some(id)) => *value = self.channel(id, label(id)).into(),
                        ("text", Some(text)) if is_literal => {
                            *value = mentions::cleaned(text).into()
                        }
                        _ => self.resolve_all(value, labels),
                    }
                }
                let group = fields.get("usergroup_id").and_then(Value::as_str);
                if let Some(name) = group.map(label).filter(|name| !name.is_empty()) {
                    fields.insert("name".to_owned(), name.trim_start_matches('@').into());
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
            "!" if is_code && matches!(id, "here" | "channel" | "everyone") => {
                return Some(format!("@{id}"));
            }
            _ if is_code
                && (target.contains("://")
                    || target.starts_with("mailto:")
                    || target.starts_with("tel:")) =>
            {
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

/// The labels of the references in a text, by id. `rich_text` has only the ids.
fn labels(text: &str) -> HashMap<&str, &str> {
    let tags = text.split('<').skip(1);
    tags.filter_map(|rest| {
        let (target, label) = rest.split_once('>')?.0.split_once('|')?;
        let id = target
            .strip_prefix(['@', '#'])
            .or_else(|| target.strip_prefix("!subteam^"))?;
        Some((id, label))
    })
    .collect()
}
