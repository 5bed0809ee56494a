//! Parses Slack's mrkdwn into a document.

use super::document::{BOLD, Block, CODE, ITALIC, STRIKE, Span, linked, with_style};
use super::signs::{first, last};
use super::tokens::{Token, tokens};
use super::{ATOM, unescaped};
use crate::Dialect;
use crate::emoji::with_emoji;

type Atoms = std::vec::IntoIter<Vec<Span>>;

/// Without `links_urls`, a bare URL stays text, because it may be part of a Markdown link.
pub(crate) fn blocks(text: &str, dialect: Dialect, links_urls: bool) -> Vec<Block> {
    if dialect == Dialect::Plain {
        return vec![Block::Text(spans(text, dialect))];
    }
    let mut all = Vec::new();
    let (mut is_quoted, mut is_quoted_to_end) = (false, false);
    let tokens = tokens(text, dialect);
    let parts = tokens.split_inclusive(|(_, token)| matches!(token, Token::CodeBlock(_)));
    for (index, part) in parts.enumerate() {
        let (prose, code) = match part {
            [prose @ .., (_, Token::CodeBlock(code))] => (prose, Some(*code)),
            _ => (part, None),
        };
        let (prose, mut atoms) = with_atoms(prose, links_urls);
        let mut lines = prose.split('\n').enumerate().peekable();
        while let Some((number, mut line)) = lines.next() {
            let follows_code = index > 0 && number == 0;
            if !follows_code {
                let after =
                    |signs: [&str; 2]| signs.iter().find_map(|sign| line.strip_prefix(sign));
                let to_end = after(["&gt;&gt;&gt;", ">>>"]);
                let quoted = to_end.or_else(|| after(["&gt;", ">"]));
                let quoted = quoted.filter(|_| !is_quoted_to_end);
                is_quoted_to_end |= to_end.is_some();
                is_quoted = is_quoted_to_end || quoted.is_some();
                line = quoted.map_or(line, str::trim);
            }
            let touches_code = follows_code || code.is_some() && lines.peek().is_none();
            if !touches_code || !line.trim().is_empty() {
                add(
                    &mut all,
                    Block::Text(formatted(line, 0, &mut atoms)),
                    is_quoted,
                );
            }
        }
        if let Some(code) = code {
            let (language, code) = (String::new(), unescaped(between_fences(code)));
            add(&mut all, Block::Code { language, code }, is_quoted);
        }
    }
    all
}

/// The line breaks next to the fences are not part of the code.
fn between_fences(code: &str) -> &str {
    let code = code.strip_prefix('\n').unwrap_or(code);
    code.strip_suffix('\n').unwrap_or(code)
}

pub(super) fn add(all: &mut Vec<Block>, block: Block, is_quoted: bool) {
    match all.last_mut() {
        _ if !is_quoted => all.push(block),
        Some(Block::Quote(inner)) => inner.push(block),
        _ => all.push(Block::Quote(vec![block])),
    }
}

/// Parses a title or a label, which has no blocks.
pub(crate) fn spans(text: &str, dialect: Dialect) -> Vec<Span> {
    let (text, mut atoms) = with_atoms(&tokens(text, dialect), true);
    match dialect {
        Dialect::Plain => unformatted(&text, 0, &mut atoms),
        _ => formatted(&text, 0, &mut atoms),
    }
}

/// Joins the tokens, with an [`ATOM`] in place of each that is not text.
fn with_atoms(tokens: &[(&str, Token<'_>)], links_urls: bool) -> (String, Atoms) {
    let (mut text, mut atoms) = (String::new(), Vec::new());
    for (source, token) in tokens {
        atoms.push(match token {
            Token::Text => {
                text.push_str(&source.replace(ATOM, "").replace("\r\n", "\n"));
                continue;
            }
            Token::Code(code) | Token::CodeBlock(code) => inline_code(code),
            Token::Reference(spans) => spans.clone(),
            Token::Url if links_urls => linked(Vec::new(), &unescaped(source)),
            Token::Url => vec![Span::new(unescaped(source), 0)],
        });
        text.push(ATOM);
    }
    (text, atoms.into_iter())
}

/// Apps link a commit as `` `<https://…|1f2e>` ``.
pub(super) fn inline_code(code: &str) -> Vec<Span> {
    match tokens(code, Dialect::Plain).as_slice() {
        [("", _), (_, Token::Reference(link)), ("", _)] if code.contains("://") => {
            with_style(link.clone(), CODE)
        }
        _ => vec![Span::new(unescaped(code), CODE)],
    }
}

fn unformatted(text: &str, style: u8, atoms: &mut Atoms) -> Vec<Span> {
    let mut spans = Vec::new();
    for (index, part) in text.split(ATOM).enumerate() {
        if index > 0 {
            spans.extend(with_style(atoms.next().unwrap_or_default(), style));
        }
        spans.push(Span::new(with_emoji(&unescaped(part)), style));
    }
    spans
}

fn formatted(line: &str, outer: u8, atoms: &mut Atoms) -> Vec<Span> {
    let (mut spans, mut done) = (Vec::new(), 0);
    // Styles that are open already or never close. Skipping them keeps the time linear.
    let mut skipped = outer;
    for (at, sign) in line.match_indices(['*', '_', '~']) {
        let (sign, inner) = (first(sign), &line[at + 1..]);
        let style = match sign {
            '*' => BOLD,
            '_' => ITALIC,
            _ => STRIKE,
        };
        if at < done || skipped & style != 0 || !opens(last(&line[..at]), sign, first(inner)) {
            continue;
        }
        let mut ends = inner.match_indices(sign).map(|(end, _)| end);
        let Some(end) = ends.find(|&end| closes(last(&inner[..end]), sign, &inner[end + 1..]))
        else {
            skipped |= style;
            continue;
        };
        spans.extend(unformatted(&line[done..at], outer, atoms));
        spans.extend(formatted(&inner[..end], outer | style, atoms));
        done = at + end + 2;
    }
    spans.extend(unformatted(&line[done..], outer, atoms));
    spans
}

/// Signs count only at word boundaries: not in `$_.Name`, `%*%` or `count(*)`.
fn opens(before: char, sign: char, next: char) -> bool {
    let starts_word = !next.is_ascii_punctuation() || "*_~@#:([$".contains(next);
    let is_boundary = !before.is_alphanumeric() && !"$%\\@".contains(before) && before != sign;
    !next.is_whitespace() && next != sign && (before.is_whitespace() || is_boundary && starts_word)
}

/// In `*.png,*.jpg`, the second sign starts a file name.
fn closes(before: char, sign: char, after: &str) -> bool {
    let next = first(after);
    let is_pattern = before.is_ascii_punctuation()
        && after
            .strip_prefix('.')
            .is_some_and(|name| first(name).is_alphanumeric());
    !before.is_whitespace()
        && before != sign
        && next != sign
        && !next.is_alphanumeric()
        && !is_pattern
}
