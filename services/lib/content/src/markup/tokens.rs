//! Finds the parts of Slack's markup that contain no formatting: code, `<…>` references and URLs.

use proto::names::{inert, slack_id};

use super::document::{Span, linked};
use super::{parser, unescaped};
use crate::Dialect;

const FENCE: &str = "```";

pub(crate) enum Token<'t> {
    Text,
    Code(&'t str),
    CodeBlock(&'t str),
    Reference(Vec<Span>),
    Url,
}

/// Splits the whole text into tokens, each with its source.
pub(crate) fn tokens(text: &str, dialect: Dialect) -> Vec<(&str, Token<'_>)> {
    let (mut all, mut done, mut at) = (Vec::new(), 0, 0);
    while let Some(offset) = text[at..].find(['`', '<', 'h']) {
        let start = at + offset;
        let (before, from) = text.split_at(start);
        let found = match from.as_bytes()[0] {
            b'`' if dialect == Dialect::Plain => None,
            b'`' => code(before, from, dialect),
            b'<' => tag(from, dialect),
            _ => url(from, dialect),
        };
        at = start + 1;
        if let Some((token, after)) = found {
            at = text.len() - after.len();
            all.extend([(&text[done..start], Token::Text), (&text[start..at], token)]);
            done = at;
        }
    }
    all.push((&text[done..], Token::Text));
    all
}

fn code<'t>(before: &str, text: &'t str, dialect: Dialect) -> Option<(Token<'t>, &'t str)> {
    if dialect == Dialect::Markdown && text.starts_with("````") {
        let inner = text.trim_start_matches('`');
        let fence = &text[..text.len() - inner.len()];
        let (code, after) = inner.split_once(fence).unwrap_or((inner, ""));
        return Some((Token::CodeBlock(code), after));
    }
    if let Some(inner) = text.strip_prefix(FENCE) {
        // Senders shorten long messages, and with them the end of the code.
        let (code, after) = inner.split_once(FENCE).unwrap_or((inner, ""));
        return (!code.trim_matches(['`', ' ', '\n']).is_empty())
            .then_some((Token::CodeBlock(code), after));
    }
    // A backtick after a letter is an apostrophe.
    if before.ends_with(|c: char| c.is_lowercase() || c.is_uppercase() || c == '`') {
        return None;
    }
    let ticks = if text.starts_with("``") { "``" } else { "`" };
    let (code, after) = text.strip_prefix(ticks)?.split_once(ticks)?;
    (!code.contains('\n') && !code.trim().is_empty()).then_some((Token::Code(code), after))
}

fn url(text: &str, dialect: Dialect) -> Option<(Token<'_>, &str)> {
    let rest = text
        .strip_prefix("https://")
        .or_else(|| text.strip_prefix("http://"))?;
    let word = &rest[..url_end(rest, dialect)];
    let mut length = word.trim_end_matches(|c| "*_~.,;:!?'".contains(c)).len();
    if word[..length].ends_with("&amp") && word[length..].starts_with(';') {
        length += 1;
    }
    Some((Token::Url, &rest[length..]))
}

/// The offset of the first character that cannot belong to the URL at the start of `text`.
fn url_end(text: &str, dialect: Dialect) -> usize {
    let mut open_brackets = 0_usize;
    for (at, c) in text.char_indices() {
        match c {
            '(' | '[' => open_brackets += 1,
            // The bracket was opened before the URL, as in `(see https://example.com)`.
            ')' | ']' if open_brackets == 0 => return at,
            ')' | ']' => open_brackets -= 1,
            '<' | '>' | '`' | '|' | '"' => return at,
            '&' if dialect != Dialect::Markdown && starts_with_escaped_bracket(&text[at..]) => {
                return at;
            }
            _ if c.is_ascii_graphic() || c.is_alphanumeric() => {}
            _ => return at,
        }
    }
    text.len()
}

/// Slack's markup escapes `<` and `>` as HTML entities.
fn starts_with_escaped_bracket(text: &str) -> bool {
    text.starts_with("&lt;") || text.starts_with("&gt;")
}

fn tag(text: &str, dialect: Dialect) -> Option<(Token<'_>, &str)> {
    let inner = text.strip_prefix('<')?;
    let (tag, after) = inner.split_at(inner.find(['<', '>'])?);
    let after = after.strip_prefix('>')?;
    Some((Token::Reference(reference(tag, dialect)?), after))
}

/// What `<…>` stands for: a link, a person, a room, a group or a date.
fn reference(tag: &str, dialect: Dialect) -> Option<Vec<Span>> {
    let (target, label) = tag.split_once('|').unwrap_or((tag, ""));
    if let Some(url) = link_target(target, !label.is_empty()) {
        // Slack repeats a typed URL as the label. Its signs are no formatting.
        let label = match target.ends_with(label) {
            true => vec![Span::new(unescaped(label), 0)],
            false => parser::spans(label, dialect),
        };
        return Some(linked(label, &url));
    }
    let (sign, id) = target.split_at_checked(1)?;
    // As in `a <- b` and `x <# of y>`.
    if id.is_empty() || id.contains(char::is_whitespace) && !id.starts_with("date^") {
        return None;
    }
    let label = unescaped(label);
    let text = match (sign, id) {
        ("!", "here") => "@here".to_owned(),
        ("!", "channel" | "group" | "everyone" | "all") => "@room".to_owned(),
        ("!", _) => match id.split_once('^')? {
            _ if !label.is_empty() => label,
            ("subteam", group) => format!("@{}", inert(group)),
            _ => return None,
        },
        ("@" | "#", _) if !label.is_empty() => format!("{sign}{}", label.trim_start_matches(sign)),
        // An unresolved id must not match an account or room that is named like it.
        ("@" | "#", _) if slack_id(id, "UCD").is_some() => format!("{sign}{}", inert(id)),
        ("@" | "#", _) => target.to_owned(),
        _ => return None,
    };
    Some(vec![Span::new(text, 0)])
}

/// Slack adds the scheme to `<example.com|Fred>`.
fn link_target(target: &str, has_label: bool) -> Option<String> {
    let target = target.trim();
    let is_name = |name: &str| {
        !name.is_empty()
            && name
                .chars()
                .all(|c| c.is_alphanumeric() || "+-.".contains(c))
    };
    let (start, rest) = target.split_at(target.find([':', '/', '?']).unwrap_or(target.len()));
    let is_word = !target.contains(char::is_whitespace);
    let is_contact = is_word && matches!(start, "mailto" | "tel") && rest.starts_with(':');
    if is_contact || is_name(start) && rest.starts_with("://") {
        return Some(unescaped(target));
    }
    let (name, top) = start.rsplit_once('.')?;
    let is_host = is_word && is_name(name) && top.len() > 1 && top.chars().all(char::is_alphabetic);
    (is_host && (has_label || start.starts_with("www.")))
        .then(|| format!("http://{}", unescaped(target)))
}
