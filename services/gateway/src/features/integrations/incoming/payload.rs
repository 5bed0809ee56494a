//! The text of a payload: its own, its attachments and its blocks.

use std::collections::HashSet;

use proto::v1::PostMessage;
use serde_json::Value;

use super::Dialect;
use super::emoji::with_emoji;
use super::links::{link, with_hosts};
use super::markup::{plain, to_markdown};
use crate::shared::limits::{
    EMOJI_BYTES_MAX, HOOK_ATTACHMENTS_MAX, HOOK_MESSAGES_MAX, MESSAGE_BYTES_MAX,
};
use crate::shared::validate;
use frames::ids::RoomId;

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
    let attachments = list(payload, "attachments");
    if attachments.len() > HOOK_ATTACHMENTS_MAX {
        return Err("too_many_attachments");
    }
    let mut parts = vec![blocks(payload, dialect)];
    let own_text = text(payload, "text");
    // With blocks, the text is what Slack shows in notifications.
    if parts.concat().is_empty() && !is_repeated(&own_text, attachments) {
        parts.push(match text(payload, "mrkdwn").as_str() {
            "false" => to_markdown(&own_text, Dialect::Plain),
            _ => to_markdown(&own_text, dialect),
        });
    }
    let attachments = attachments.iter().map(|one| attachment(one, dialect));
    let attachments: Vec<String> = attachments.filter(|text| !text.is_empty()).collect();
    let has_long = attachments.iter().any(|text| text.contains('\n'));
    parts.push(attachments.join(if has_long { "\n\n" } else { "\n" }));
    let shown = joined(parts);
    if shown.trim().is_empty() {
        return Err("no_text");
    }
    Ok(Message {
        name: text(payload, "username"),
        emoji: emoji(&text(payload, "icon_emoji")),
        texts: split(&with_hosts(&shown)),
    })
}

/// `:fire:`, `fire` or the emoji itself. Another name may be that of a custom emoji, and stays in
/// colons: the state machine drops it if there is none.
fn emoji(name: &str) -> String {
    let found = with_emoji(&format!(":{}:", name.trim().trim_matches(':')));
    let found = found.trim_matches(':');
    if frames::limits::is_emoji_name(found) {
        return format!(":{found}:");
    }
    if found.is_ascii() || found.len() > EMOJI_BYTES_MAX {
        return String::new();
    }
    found.to_owned()
}

/// Whether attachments contain all lines of the text. Grafana and Uptime Kuma send them twice, for
/// notifications.
fn is_repeated(text: &str, attachments: &[Value]) -> bool {
    fn add<'v>(value: &'v Value, lines: &mut HashSet<&'v str>) {
        match value {
            Value::Array(values) => values.iter().for_each(|value| add(value, lines)),
            Value::Object(fields) => {
                for (name, value) in fields {
                    match value {
                        Value::String(text) if ["text", "title", "pretext"].contains(&&**name) => {
                            lines.extend(text.lines().map(bare));
                        }
                        Value::String(_) => {}
                        _ => add(value, lines),
                    }
                }
            }
            _ => {}
        }
    }
    fn bare(line: &str) -> &str {
        line.trim_matches(['*', ' '])
    }
    let mut lines = HashSet::new();
    attachments.iter().for_each(|one| add(one, &mut lines));
    text.lines()
        .all(|line| lines.contains(bare(line)) || bare(line).is_empty())
}

/// Senders write numbers and booleans as texts, and texts as numbers.
fn text(value: &Value, name: &str) -> String {
    match value.get(name) {
        Some(Value::String(text)) => text.clone(),
        Some(Value::Number(number)) => number.to_string(),
        Some(Value::Bool(is_true)) => is_true.to_string(),
        _ => String::new(),
    }
}

/// A single object counts as a list of one.
fn list<'v>(value: &'v Value, name: &str) -> &'v [Value] {
    match value.get(name) {
        Some(Value::Array(values)) => values,
        Some(one @ Value::Object(_)) => std::slice::from_ref(one),
        _ => &[],
    }
}

fn joined(mut lines: Vec<String>) -> String {
    lines.retain(|line| !line.trim().is_empty());
    lines.join("\n")
}

fn attachment(value: &Value, dialect: Dialect) -> String {
    let marked = |name| to_markdown(&text(value, name), dialect);
    let name = plain(&text(value, "author_name"));
    let (title, author) = match plain(&text(value, "title")).trim() {
        "" if name.is_empty() => (String::new(), name),
        "" => (String::new(), link(&name, &text(value, "author_link"))),
        title => (link(title, &text(value, "title_link")), name),
    };
    let title = match title.as_str() {
        "" => title,
        title => format!("**{title}**"),
    };
    let fields = list(value, "fields").iter().map(|field| Field {
        title: plain(&text(field, "title")),
        content: to_markdown(&text(field, "value"), dialect),
        is_short: text(field, "short") == "true",
    });
    let has_title = !title.is_empty();
    let buttons = list(value, "actions")
        .iter()
        .map(|one| object(one, dialect));
    let mut lines = vec![
        marked("pretext"),
        author,
        title,
        marked("text"),
        shown_fields(fields),
        blocks(value, dialect),
        text(value, "image_url"),
        separated(buttons),
    ];
    if lines.iter().all(|line| line.trim().is_empty()) {
        lines = vec![plain(&text(value, "fallback"))];
    }
    // The title is what is good or bad.
    let mut coloured = lines.iter_mut().skip(if has_title { 2 } else { 0 });
    let coloured = coloured.find(|line| !line.trim().is_empty());
    let sign = sign(&text(value, "color"));
    if let Some(line) = coloured {
        let first = line.lines().next().unwrap_or_default();
        if !first.starts_with(['`', '>', '-', '|']) && !first.contains(sign.trim_end()) {
            line.insert_str(0, sign);
        }
    }
    let footer = plain(&text(value, "footer"));
    if !footer.trim().is_empty() {
        lines.push(format!("*{}*", footer.trim()));
    }
    joined(lines)
}

/// Stands for the bar of this colour that Slack shows beside an attachment.
fn sign(color: &str) -> &'static str {
    let hex = color.trim_start_matches('#');
    let hex = match hex.len() {
        3 => hex.chars().flat_map(|digit| [digit, digit]).collect(),
        _ => hex.to_owned(),
    };
    let part = |from: usize| {
        let digits = hex.get(from..from + 2)?;
        i32::from_str_radix(digits, 16).ok()
    };
    match (color, part(0), part(2), part(4)) {
        ("good", ..) => "🟢 ",
        ("warning", ..) => "🟡 ",
        ("danger", ..) => "🔴 ",
        (_, Some(red), Some(green), Some(blue)) => {
            let is_strong = red.max(green) - blue.min(red).min(green) > 64;
            match is_strong && red.max(green) > blue {
                true if green > red => "🟢 ",
                true if green * 2 > red => "🟡 ",
                true => "🔴 ",
                false => "",
            }
        }
        _ => "",
    }
}

struct Field {
    title: String,
    content: String,
    /// Whether it shares a line with its neighbours.
    is_short: bool,
}

fn shown_fields(fields: impl Iterator<Item = Field>) -> String {
    let mut lines: Vec<String> = Vec::new();
    let mut is_open = false;
    for field in fields {
        let (title, content) = (
            field.title.trim().trim_end_matches(':'),
            field.content.trim(),
        );
        let is_short = field.is_short && !content.contains('\n');
        let shown = match (title, content) {
            ("", content) => content.to_owned(),
            // A template without a value. A long one may be a headline.
            (_, "") if is_short => String::new(),
            (title, "") => format!("**{title}**"),
            (title, content) if content.contains('\n') => format!("**{title}:**\n{content}"),
            (title, content) => format!("**{title}:** {content}"),
        };
        match lines.last_mut() {
            _ if shown.is_empty() => continue,
            Some(line) if is_open && is_short => line.push_str(&format!(" · {shown}")),
            _ => lines.push(shown),
        }
        is_open = is_short;
    }
    lines.join("\n")
}

fn separated(texts: impl Iterator<Item = String>) -> String {
    let texts: Vec<String> = texts.filter(|text| !text.is_empty()).collect();
    texts.join(" · ")
}

fn blocks(value: &Value, dialect: Dialect) -> String {
    const DIVIDER: &str = "---";
    let blocks = list(value, "blocks")
        .iter()
        .map(|one| match text(one, "type").as_str() {
            "divider" => DIVIDER.to_owned(),
            _ => block(one, dialect).trim_end().to_owned(),
        });
    let mut blocks: Vec<String> = blocks.filter(|text| !text.trim().is_empty()).collect();
    blocks.dedup();
    // Some senders end each message with one.
    let all = blocks.as_slice();
    let all = all.strip_prefix(&[DIVIDER.to_owned()]).unwrap_or(all);
    all.strip_suffix(&[DIVIDER.to_owned()])
        .unwrap_or(all)
        .join("\n")
}

fn block(value: &Value, dialect: Dialect) -> String {
    let elements = || {
        list(value, "elements")
            .iter()
            .map(|one| object(one, dialect))
    };
    match text(value, "type").as_str() {
        "header" => match object(&value["text"], dialect).trim() {
            "" => String::new(),
            title => format!("**{title}**"),
        },
        "context" => elements()
            .collect::<Vec<String>>()
            .join(" ")
            .trim()
            .to_owned(),
        "actions" | "context_actions" => separated(elements()),
        "image" => link(&plain(&text(value, "alt_text")), &text(value, "image_url")),
        "markdown" => text(value, "text"),
        "rich_text" => rich(value, false),
        "table" => table(rows(value), dialect),
        _ => joined(vec![
            object(&value["title"], dialect),
            match &value["text"] {
                Value::String(text) => to_markdown(text, dialect),
                other => object(other, dialect),
            },
            shown_fields(
                list(value, "fields")
                    .iter()
                    .map(|one| block_field(one, dialect)),
            ),
            object(&value["accessory"], dialect),
        ]),
    }
}

/// Most senders put a title in bold above the value.
fn block_field(value: &Value, dialect: Dialect) -> Field {
    let shown = object(value, dialect);
    let parts = shown.split_once('\n').and_then(|(first, content)| {
        let title = first.trim().strip_prefix("**")?.strip_suffix("**")?;
        Some((title, content)).filter(|_| !title.contains("**"))
    });
    let (title, content) = parts.unwrap_or(("", &shown));
    Field {
        title: title.to_owned(),
        content: content.to_owned(),
        is_short: true,
    }
}

/// A text or a button. Pictures beside a text are icons.
fn object(value: &Value, dialect: Dialect) -> String {
    match text(value, "type").as_str() {
        "mrkdwn" => to_markdown(&text(value, "text"), dialect),
        "image" => String::new(),
        "button" | "workflow_button" => match (text(value, "url"), &value["text"]) {
            (url, _) if url.is_empty() => String::new(),
            (url, Value::String(label)) => link(&plain(label), &url),
            (url, label) => link(&plain(&text(label, "text")), &url),
        },
        _ => plain(&text(value, "text")),
    }
}

fn rows(value: &Value) -> impl Iterator<Item = &[Value]> {
    let rows = list(value, "rows").iter();
    rows.filter_map(|row| row.as_array().map(Vec::as_slice))
}

fn table<'v>(rows: impl Iterator<Item = &'v [Value]>, dialect: Dialect) -> String {
    let mut lines = Vec::new();
    for row in rows {
        let cells = row.iter().map(|cell| {
            let cell = match text(cell, "type").as_str() {
                "rich_text" => rich(cell, false),
                _ => object(cell, dialect),
            };
            cell.trim().replace('|', "\\|").replace('\n', " ")
        });
        let cells: Vec<String> = cells.collect();
        lines.push(format!("| {} |", cells.join(" | ")));
        if lines.len() == 1 {
            lines.push(format!("|{}", " --- |".repeat(cells.len())));
        }
    }
    lines.join("\n")
}

/// Nested lists and quotes. serde_json limits how deep they are. A quote within a quote gets no signs of
/// its own: 60 of them around many line breaks would make a text 120 times as long.
fn rich(value: &Value, is_quoted: bool) -> String {
    let kind = text(value, "type");
    let is_quote = kind == "rich_text_quote";
    let elements = list(value, "elements");
    let inner = || {
        elements
            .iter()
            .map(move |one| rich(one, is_quoted || is_quote))
    };
    let shown = match kind.as_str() {
        "rich_text" => return joined(inner().collect()),
        "text" => text(value, "text"),
        "link" => link(&text(value, "text"), &text(value, "url")),
        "emoji" => plain(&format!(":{}:", text(value, "name"))),
        "broadcast" if text(value, "range") == "here" => "@here".to_owned(),
        "broadcast" => "@room".to_owned(),
        "user" => format!("@{}", text(value, "user_id")),
        "usergroup" => format!("@{}", text(value, "usergroup_id")),
        "channel" => format!("#{}", text(value, "channel_id")),
        "color" => text(value, "value"),
        "date" => text(value, "fallback"),
        "rich_text_list" => {
            let is_ordered = text(value, "style") == "ordered";
            let entries = inner().enumerate().map(|(index, one)| match is_ordered {
                true => format!("{}. {one}", index + 1),
                false => format!("- {one}"),
            });
            return entries.collect::<Vec<String>>().join("\n");
        }
        "rich_text_preformatted" => {
            return format!("```\n{}\n```", inner().collect::<String>());
        }
        "rich_text_quote" if !is_quoted => {
            let text: String = inner().collect();
            return format!("> {}", text.trim().replace('\n', "\n> "));
        }
        _ => return inner().collect(),
    };
    let styles = [
        ("code", "`"),
        ("strike", "~~"),
        ("italic", "*"),
        ("bold", "**"),
    ];
    let styles = styles
        .iter()
        .filter(|(style, _)| value["style"][*style] == true);
    let content = shown.trim();
    if content.is_empty() {
        return shown;
    }
    // Signs of formatting stand beside the text, not beside a space.
    let styled = styles.fold(content.to_owned(), |text, (_, sign)| {
        format!("{sign}{text}{sign}")
    });
    shown.replacen(content, &styled, 1)
}

/// Into messages of the largest size, at the ends of lines.
fn split(text: &str) -> Vec<String> {
    const FENCE: &str = "```";
    let mut texts = Vec::new();
    let mut rest = text.trim().to_owned();
    while !rest.is_empty() && texts.len() < HOOK_MESSAGES_MAX {
        if rest.len() <= MESSAGE_BYTES_MAX {
            texts.push(rest);
            break;
        }
        let mut end = MESSAGE_BYTES_MAX - FENCE.len() - 1;
        // A link and its host stay in one message.
        while !rest.is_char_boundary(end) || rest.get(end..).is_some_and(|it| it.starts_with(" ("))
        {
            end -= 1;
        }
        let part = rest.get(..end).unwrap_or_default();
        let line_end = part.rfind('\n').filter(|at| *at > FENCE.len());
        let word_end = || {
            let spaces = part.rmatch_indices(' ').map(|(at, _)| at);
            let mut late = spaces.take_while(|at| *at > end / 2);
            let is_host = |at| rest.get(at..).is_some_and(|it| it.starts_with(" ("));
            Some(late.find(|at| !is_host(*at))? + 1)
        };
        let end = line_end.or_else(word_end).unwrap_or(end);
        let others = rest.split_off(end);
        let is_code = rest.matches(FENCE).count() % 2 == 1;
        let (after, before) = match is_code {
            true => (format!("\n{FENCE}"), format!("{FENCE}\n")),
            false => <(String, String)>::default(),
        };
        // The replicas refuse a message of white space alone.
        if !rest.trim_end().is_empty() {
            texts.push(format!("{}{after}", rest.trim_end()));
        }
        rest = format!("{before}{}", others.trim_start_matches('\n'));
    }
    texts
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::features::integrations::incoming::body;

    fn shown(payload: &Value) -> String {
        let message = read(payload, Dialect::Mrkdwn).expect("a message");
        message.texts.join("\n---\n")
    }

    /// The browser tests post the same payloads.
    #[test]
    fn shows_what_programs_send() {
        let cases = include_str!("../../../../../../tests/cases/webhooks.json");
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
        let expected = "**[a](https://b.example)** (b.example)\n**___**\n5\n\nBuild 7 failed";
        assert_eq!(shown(&titled), expected);
    }

    #[test]
    fn keeps_nested_quotes_and_long_emoji_from_growing() {
        let mut quote = json!({"type": "text", "text": "a\nb"});
        for _ in 0..60 {
            quote = json!({"type": "rich_text_quote", "elements": [quote]});
        }
        let quotes = json!({"blocks": [{"type": "rich_text", "elements": [quote]}]});
        assert_eq!(shown(&quotes), "> a\n> b");
        assert_eq!(emoji(&"🔥".repeat(100_000)), "");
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
        let endless = json!({"text": "x".repeat(10 * MESSAGE_BYTES_MAX)});
        assert_eq!(
            read(&endless, Dialect::Markdown).expect("cut").texts.len(),
            HOOK_MESSAGES_MAX
        );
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
