//! What a payload posts.

use content::links::with_hosts;
use content::parts::split;
use content::payload::{self, list, text};
use proto::v1::PostMessage;
use serde_json::Value;

use super::Dialect;
use super::mentions::with_placeholders;
use frames::ids::RoomId;
use gateway_shared::api::validate;
use gateway_shared::bots::shown_emoji;
use gateway_shared::limits::{HOOK_ATTACHMENTS_MAX, HOOK_MESSAGES_MAX};

/// What a webhook posts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Message {
    /// The name that the payload gives itself; may be empty.
    pub(crate) name: String,
    /// The emoji that it has as its picture; may be empty.
    pub(crate) emoji: String,
    /// More than one if the text is too long for a message.
    pub(crate) texts: Vec<String>,
}

impl Message {
    /// The commands that post it into a room. `bot`: the name to show if the payload has no valid one.
    pub(crate) fn posts(self, bot: &str, room: RoomId, calls_room: bool) -> Vec<PostMessage> {
        // The page marks messages with such a name as those of a program.
        let shown_name = validate::person_name(&self.name).unwrap_or(bot);
        let post = |body| PostMessage {
            room: room.0,
            body,
            shown_name: shown_name.to_owned(),
            shown_emoji: self.emoji.clone(),
            calls_room,
            ..PostMessage::default()
        };
        self.texts.into_iter().map(post).collect()
    }
}

/// An error is the word by which Slack's clients know it.
pub(crate) fn read(payload: &Value, dialect: Dialect) -> Result<Message, &'static str> {
    if list(payload, "attachments").len() > HOOK_ATTACHMENTS_MAX {
        return Err("too_many_attachments");
    }
    let shown = payload::shown(&with_placeholders(payload), dialect);
    if shown.trim().is_empty() {
        return Err("no_text");
    }
    let texts = split(&with_hosts(&shown), HOOK_MESSAGES_MAX + 1);
    if texts.len() > HOOK_MESSAGES_MAX {
        return Err("msg_too_long");
    }
    Ok(Message {
        name: text(payload, "username"),
        emoji: shown_emoji(&text(payload, "icon_emoji")),
        texts,
    })
}

#[cfg(test)]
mod tests {
    use proto::marks::{BOUNDARY, LITERAL};
    use serde_json::json;

    use super::*;
    use content::body;
    use gateway_core::limits::MESSAGE_BYTES_MAX;

    fn shown(payload: &Value) -> String {
        let message = read(payload, Dialect::Mrkdwn).expect("a message");
        message.texts.join("\n---\n")
    }

    /// The browser tests post the same payloads.
    #[test]
    fn shows_what_programs_send() {
        let cases = include_str!("../../../../../../tests/support/cases/webhooks.json");
        let cases: Value = serde_json::from_str(cases).expect("JSON");
        for case in cases.as_array().expect("a list") {
            let sender = text(case, "sender");
            let payload = match case.get("body") {
                Some(body) => {
                    body::json(&text(case, "type"), body.as_str().expect("text").as_bytes())
                }
                None => case.get("payload").cloned(),
            };
            let shown = shown(&payload.expect(&sender));
            let lines: Vec<&str> = shown.split('\n').collect();
            assert_eq!(json!(lines), case["shown"], "{sender}");
        }
    }

    #[test]
    fn shows_blocks() {
        let blocks = json!({"text": "for notifications", "blocks": [
            {"type": "header", "text": {"type": "plain_text", "text": "Deploy"}},
            {"type": "section", "text": {"type": "mrkdwn", "text": "*v2* is out"}},
            {"type": "divider"},
            {"type": "new_kind", "text": "?"},
            {"type": "rich_text", "elements": [{"type": "rich_text_section", "elements": [
                {"type": "text", "text": "see "}, {"type": "link", "url": "https://a.example/x"}]}]},
        ]});
        assert_eq!(
            shown(&blocks),
            "**Deploy**\n**v2** is out\n---\n?\nsee https://a.example/x"
        );
        let unknown = json!({"text": "plain", "blocks": [{"type": "new_kind"}]});
        assert_eq!(shown(&unknown), "plain");
    }

    #[test]
    fn shows_the_rarer_parts() {
        let cell = |text| json!({"type": "raw_text", "text": text});
        let bold = json!({"type": "text", "text": "now ", "style": {"bold": true}});
        let item = json!({"type": "rich_text_section", "elements": [bold, {"type": "emoji", "name": "x"}]});
        let parts = json!({"blocks": [
            {"type": "table", "rows": [[cell("host"), cell("use")], [cell("a|b"), cell("9 %")]]},
            {"type": "rich_text", "elements": [
                {"type": "rich_text_list", "style": "ordered", "elements": [item, item]},
                {"type": "rich_text_quote", "elements": [{"type": "text", "text": "a\nb"}]},
                {"type": "rich_text_preformatted", "elements": [{"type": "text", "text": "c"}]}]},
            {"type": "image", "alt_text": "Load", "image_url": "https://a.example/1.png"},
            {"type": "divider"},
        ]});
        let expected = "| host | use |\n| --- | --- |\n| a\\|b | 9 % |\n1. **now** ❌\n2. **now** ❌\n\
                        > a\n> b\n```\nc\n```\n[Load](https://a.example/1.png) (a.example)";
        assert_eq!(shown(&parts), expected);
        for (color, sign) in [
            ("#daa038", "🟡 "),
            ("#f00", "🔴 "),
            ("#345", ""),
            ("#é", ""),
            ("blue", ""),
        ] {
            let coloured = json!({"attachments": {"color": color, "text": "a", "fields": "none"}});
            assert_eq!(shown(&coloured), format!("{sign}a"), "{color}");
        }
        let titled = json!({"attachments": [
            {"title": "[a](https://b.example)", "fields": [{"title": "___"}, {"value": 5, "short": "true"}, {"title": "none", "short": true}]},
            {"fallback": "Build 7 failed"}, null,
        ]});
        let expected =
            "**[a](https://b.example)** (b.example)\n¦**¦␛_␛_␛_¦**¦\n5\n\nBuild 7 failed";
        assert_eq!(
            shown(&titled).replace(LITERAL, "␛").replace(BOUNDARY, "¦"),
            expected
        );
    }

    #[test]
    fn accepts_the_fields_of_an_attachment_at_the_top() {
        let fields = json!([{"title": "Due", "value": "today"}]);
        assert_eq!(
            shown(&json!({"fallback": "Task set", "fields": fields})),
            "**Due:** today"
        );
        assert_eq!(
            shown(&json!({"text": "a", "fields": fields})),
            "a\n**Due:** today"
        );
        assert_eq!(shown(&json!({"fallback": "Task set"})), "Task set");
    }

    #[test]
    fn keeps_nested_quotes_and_long_emoji_from_growing() {
        let mut quote = json!({"type": "text", "text": "a\nb"});
        for _ in 0..60 {
            quote = json!({"type": "rich_text_quote", "elements": [quote]});
        }
        let quotes = json!({"blocks": [{"type": "rich_text", "elements": [quote]}]});
        assert_eq!(shown(&quotes), "> a\n> b");
        assert_eq!(shown_emoji(&"🔥".repeat(100_000)), "");
    }

    #[test]
    fn makes_no_message_of_white_space() {
        let gap = json!({"text": format!("a{}b", " ".repeat(3 * MESSAGE_BYTES_MAX))});
        let message = read(&gap, Dialect::Markdown).expect("a message");
        let texts: Vec<&str> = message.texts.iter().map(|text| text.trim()).collect();
        assert_eq!(texts, ["a", "b"]);
    }

    #[test]
    fn splits_long_texts_and_refuses_empty_ones() {
        let line = format!("{}\n", "ä".repeat(999));
        let long = json!({"text": line.repeat(20)});
        let message = read(&long, Dialect::Markdown).expect("a message");
        assert_eq!(message.texts.len(), 3);
        assert!(
            message
                .texts
                .iter()
                .all(|text| text.len() <= MESSAGE_BYTES_MAX)
        );
        let words = json!({"text": "word ".repeat(8_000)});
        let message = read(&words, Dialect::Mrkdwn).expect("a message");
        assert!(message.texts.iter().all(|text| text.ends_with(" word")));
        let log = json!({"text": format!("```{}```", "line\n".repeat(8_000))});
        let message = read(&log, Dialect::Mrkdwn).expect("a message");
        assert!(
            message
                .texts
                .iter()
                .all(|text| text.starts_with("```\n") && text.ends_with("\n```"))
        );
        let endless = json!({"text": "x".repeat((HOOK_MESSAGES_MAX + 1) * MESSAGE_BYTES_MAX)});
        assert_eq!(read(&endless, Dialect::Markdown), Err("msg_too_long"));
        for empty in [
            json!({}),
            json!({"text": null}),
            json!({"text": " "}),
            json!({"text": {}}),
        ] {
            assert_eq!(read(&empty, Dialect::Mrkdwn), Err("no_text"), "{empty}");
        }
        let many = json!({"attachments": vec![json!({"text": "a"}); 101]});
        assert_eq!(read(&many, Dialect::Mrkdwn), Err("too_many_attachments"));
    }
}
