//! The text of a message in Slack's JSON: its own, its attachments and its blocks.

use std::collections::HashSet;

use serde_json::Value;

use crate::Dialect;
use crate::emoji::with_emoji;
use crate::markup::document::{BOLD, ITALIC};
use crate::markup::writer::{Position, write};
use crate::markup::{convert, rich_text, title, to_markdown};

pub fn shown(payload: &Value, dialect: Dialect) -> String {
    if is_attachment(payload) {
        return attachment(payload, dialect);
    }
    let attachments = list(payload, "attachments");
    let mut parts = vec![match list(payload, "blocks") {
        [only] if only["type"] == "rich_text" => write(&rich_text::blocks(only), Position::First),
        _ => blocks(payload, dialect),
    }];
    let own_text = text(payload, "text");
    // With blocks, the text is what Slack shows in notifications.
    if parts.concat().trim().is_empty() && !is_repeated(&own_text, attachments) {
        parts.push(match text(payload, "mrkdwn").as_str() {
            "false" => to_markdown(&own_text, Dialect::Plain),
            _ => to_markdown(&own_text, dialect),
        });
    }
    let attachments = attachments.iter().map(|one| attachment(one, dialect));
    let attachments: Vec<String> = attachments.filter(|text| !text.is_empty()).collect();
    let has_long = attachments.iter().any(|text| text.contains('\n'));
    parts.push(attachments.join(if has_long { "\n\n" } else { "\n" }));
    joined(parts)
}

/// Slack's webhooks accept the fields of a single attachment at the top level.
fn is_attachment(payload: &Value) -> bool {
    let has_text = |name| !text(payload, name).trim().is_empty();
    let has_list = |name| !list(payload, name).is_empty();
    !has_list("attachments")
        && !has_list("blocks")
        && (has_list("fields") || has_text("pretext") || has_text("fallback") && !has_text("text"))
}

/// Converts a text that may follow others in its message.
fn fragment(text: &str, dialect: Dialect) -> String {
    convert(text, dialect, Position::Later)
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
pub fn text(value: &Value, name: &str) -> String {
    match value.get(name) {
        Some(Value::String(text)) => text.clone(),
        Some(Value::Number(number)) => number.to_string(),
        Some(Value::Bool(is_true)) => is_true.to_string(),
        _ => String::new(),
    }
}

/// A single object counts as a list of one.
pub fn list<'v>(value: &'v Value, name: &str) -> &'v [Value] {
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

/// One of `attachments`, with its blocks.
pub fn attachment(value: &Value, dialect: Dialect) -> String {
    let marked = |name| fragment(&text(value, name), dialect);
    let styled = |name, url: &str, style| match text(value, name).trim() {
        "" => String::new(),
        label => title(label, url, style, dialect),
    };
    let headline = styled("title", &text(value, "title_link"), BOLD);
    let has_title = !headline.is_empty();
    let author = match has_title {
        true => styled("author_name", "", 0),
        false => styled("author_name", &text(value, "author_link"), 0),
    };
    let fields = list(value, "fields").iter().map(|field| {
        let content = fragment(&text(field, "value"), dialect);
        Field {
            title: title(&caption(&text(field, "title"), &content), "", BOLD, dialect),
            content,
            is_short: text(field, "short") == "true",
        }
    });
    let buttons = list(value, "actions")
        .iter()
        .map(|one| object(one, dialect));
    let mut lines = vec![
        marked("pretext"),
        author,
        headline,
        marked("text"),
        shown_fields(fields),
        blocks(value, dialect),
        title("", &text(value, "image_url"), 0, dialect),
        separated(buttons),
    ];
    if lines.iter().all(|line| line.trim().is_empty()) {
        lines = vec![styled("fallback", "", 0)];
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
    lines.push(styled("footer", "", ITALIC));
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

/// The title of a field, with a colon if content follows.
fn caption(title: &str, content: &str) -> String {
    let title = with_emoji(title.trim());
    match title.is_empty() || title.ends_with(':') || content.trim().is_empty() {
        true => title,
        false => title + ":",
    }
}

struct Field {
    /// Markdown in bold, or empty.
    title: String,
    content: String,
    /// Whether it shares a line with its neighbours.
    is_short: bool,
}

fn shown_fields(fields: impl Iterator<Item = Field>) -> String {
    let mut lines: Vec<String> = Vec::new();
    let mut is_open = false;
    for field in fields {
        let (title, content) = (field.title.as_str(), field.content.trim());
        let is_short = field.is_short && !content.contains('\n');
        let shown = match (title, content) {
            ("", content) => content.to_owned(),
            // A template without a value. A long one may be a headline.
            (_, "") if is_short => String::new(),
            (title, "") => title.to_owned(),
            (title, content) if content.contains('\n') || content.starts_with("> ") => {
                format!("{title}\n{content}")
            }
            (title, content) => format!("{title} {content}"),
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
    blocks.dedup_by(|next, previous| next == DIVIDER && previous == DIVIDER);
    // Some senders end each message with one.
    let all = blocks.as_slice();
    let all = all.strip_prefix(&[DIVIDER.to_owned()]).unwrap_or(all);
    all.strip_suffix(&[DIVIDER.to_owned()])
        .unwrap_or(all)
        .join("\n")
}

/// One of `blocks`. An unknown kind may have no text.
pub fn block(value: &Value, dialect: Dialect) -> String {
    let elements = || {
        list(value, "elements")
            .iter()
            .map(|one| object(one, dialect))
    };
    match text(value, "type").as_str() {
        "header" => title(&text(&value["text"], "text"), "", BOLD, dialect),
        "context" => elements()
            .collect::<Vec<String>>()
            .join(" ")
            .trim()
            .to_owned(),
        "actions" | "context_actions" => separated(elements()),
        "image" => title(
            &text(value, "alt_text"),
            &match text(value, "image_url") {
                url if url.is_empty() => text(&value["slack_file"], "url"),
                url => url,
            },
            0,
            dialect,
        ),
        "video" => {
            let urls = ["title_url", "video_url"].map(|name| text(value, name));
            let url = urls.into_iter().find(|url| !url.is_empty());
            let label = text(&value["title"], "text");
            joined(vec![
                title(&label, &url.unwrap_or_default(), 0, dialect),
                object(&value["description"], dialect),
            ])
        }
        "markdown" => fragment(&text(value, "text"), Dialect::Markdown),
        "rich_text" => write(&rich_text::blocks(value), Position::Later),
        "table" => table(rows(value), dialect),
        _ => joined(vec![
            object(&value["title"], dialect),
            match &value["text"] {
                Value::String(text) => fragment(text, dialect),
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
        title: match title {
            "" => String::new(),
            _ => format!("**{}**", caption(title, content)),
        },
        content: content.to_owned(),
        is_short: true,
    }
}

/// A text or a button. Pictures beside a text are icons.
pub fn object(value: &Value, dialect: Dialect) -> String {
    match text(value, "type").as_str() {
        "mrkdwn" => fragment(&text(value, "text"), dialect),
        "image" => String::new(),
        "button" | "workflow_button" => match (text(value, "url"), &value["text"]) {
            (url, _) if url.is_empty() => String::new(),
            (url, Value::String(label)) => title(label, &url, 0, dialect),
            (url, label) => title(&text(label, "text"), &url, 0, dialect),
        },
        _ => fragment(&text(value, "text"), Dialect::Plain),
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
                "rich_text" => block(cell, dialect),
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
