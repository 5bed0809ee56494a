//! Writes a document as Markdown, with [marks](proto::marks) where the web app would show something else.
//!
//! tests/api/import-export/shared-cluster/visible-text.test.mjs checks this against the web app's parser.

use std::ops::Range;

use proto::marks::{self, BOUNDARY, LITERAL};

use super::document::{BOLD, Block, CODE, ITALIC, STRIKE, Span};
use super::line::{Cell, Line, Pair, Role, ticks_around};
use super::mixed::is_comment;
use super::signs::{self, first, last};
use crate::links::starts_target;

const INDENT: &str = "   ";

/// Where the Markdown goes in its message.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Position {
    First,
    /// Unknown text precedes it, which may contain the counterpart of any sign.
    Later,
}

pub(crate) fn write(blocks: &[Block], position: Position) -> String {
    let is_later = position == Position::Later;
    let mut writer = Writer {
        may_be_open: [is_later; 3],
        ..Writer::default()
    };
    writer.survey(blocks);
    writer.lines(blocks).join("\n")
}

/// Leaves Markdown in the document's text for the web app to format.
pub(super) fn write_mixed(blocks: &[Block]) -> String {
    let mut writer = Writer {
        keeps_markdown: true,
        ..Writer::default()
    };
    writer.lines(blocks).join("\n")
}

#[derive(Default)]
struct Writer {
    keeps_markdown: bool,
    /// All styles in the document.
    styles: u8,
    has_list: bool,
    /// For each of `*`, `_` and `~`, whether earlier text may have opened formatting.
    may_be_open: [bool; 3],
}

impl Writer {
    fn survey(&mut self, blocks: &[Block]) {
        for block in blocks {
            self.has_list |= matches!(block, Block::Item { .. });
            match block {
                Block::Text(spans) | Block::Item { spans, .. } => {
                    self.styles = spans.iter().fold(self.styles, |all, span| all | span.style);
                }
                Block::Quote(inner) => self.survey(inner),
                Block::Code { .. } => {}
            }
        }
    }

    fn lines(&mut self, blocks: &[Block]) -> Vec<String> {
        let mut lines = Vec::new();
        for block in blocks {
            match block {
                Block::Text(spans) => lines.extend(self.text(spans)),
                Block::Item {
                    depth,
                    number,
                    spans,
                } => {
                    let indent = INDENT.repeat(*depth);
                    let sign = number.map_or_else(|| "-".to_owned(), |number| format!("{number}."));
                    let item = self.text(spans).into_iter().enumerate();
                    lines.extend(item.map(|(index, line)| match (index, line.trim()) {
                        (0, "") => format!("{indent}{sign} {LITERAL}"),
                        (0, _) => format!("{indent}{sign} {line}"),
                        (_, "") => line,
                        _ => format!("{indent}{INDENT}{line}"),
                    }));
                }
                Block::Code { language, code } => {
                    lines.extend(fenced(language, code).split('\n').map(str::to_owned));
                }
                Block::Quote(inner) => {
                    let quoted = self.lines(inner);
                    // The web app would show the signs of an empty quote.
                    if quoted.iter().any(|line| !line.trim().is_empty()) {
                        lines.extend(quoted.iter().map(|line| format!("> {line}")));
                    }
                }
            }
        }
        lines
    }

    fn text(&mut self, spans: &[Span]) -> Vec<String> {
        let mut cells: Vec<Cell<'_>> = Vec::new();
        for span in spans {
            let is_kept = |c: &char| span.style & CODE != 0 || !marks::ALL.contains(c);
            let text = span.text.replace("\r\n", "\n");
            cells.extend(text.chars().filter(is_kept).map(|c| (c, span)));
        }
        let lines = cells.split(|(c, _)| matches!(c, '\n' | '\r'));
        lines.map(|cells| self.marked(Line::new(cells))).collect()
    }

    fn marked(&mut self, mut line: Line) -> String {
        let mut out = String::with_capacity(line.text.len());
        match self.block_start(&line.text) {
            Some(at) if line.roles[at] == Role::Text => line.roles[at] = Role::Literal,
            // The boundary keeps the mark from applying to the notation that starts the line.
            Some(_) => out.extend([LITERAL, BOUNDARY]),
            None => {}
        }
        if !self.keeps_markdown {
            self.find_literals(&mut line);
        }
        let mut boundaries = vec![0; line.text.len() + 1];
        for group in &line.groups {
            if !out.is_empty() || !group.iter().all(|pair| formats_unmarked(&line, pair)) {
                for sign in group.iter().flat_map(|pair| [&pair.opener, &pair.closer]) {
                    boundaries[sign.start] += 1;
                    boundaries[sign.end] += 1;
                }
            }
        }
        for (at, c) in line.text.char_indices() {
            out.extend(std::iter::repeat_n(BOUNDARY, boundaries[at]));
            if line.roles[at] == Role::Literal {
                out.push(LITERAL);
            }
            out.push(c);
        }
        out.extend(std::iter::repeat_n(BOUNDARY, boundaries[line.text.len()]));
        out
    }

    /// Where the line needs a mark so that it is no heading, quote, list item, rule, table or code block.
    fn block_start(&self, line: &str) -> Option<usize> {
        let text = line.trim_start();
        let indent = line.len() - text.len();
        if self.keeps_markdown {
            return is_comment(text).then_some(indent);
        }
        if text.is_empty() {
            return line.find('\t');
        }
        // An indented line would continue a list item.
        if self.has_list && indent > 0 {
            return Some(0);
        }
        let is_sign = text.split_once(' ').is_some_and(|(word, _)| match word {
            "-" | "*" | "•" | "·" | "▪" => true,
            "+" | "[" | "[x]" | "[X]" => self.has_list,
            _ => match word.strip_suffix(['.', ')']) {
                Some(number) => number.len() <= 2 && number.parse::<u8>().is_ok(),
                None => word.bytes().all(|byte| byte == b'#'),
            },
        });
        let is_rule = text
            .chars()
            .all(|c| "-=|:".contains(c) || c.is_whitespace())
            && (text.len() > 1 || self.has_list);
        let is_block = is_sign
            || is_rule
            || text.starts_with('>')
            || line.contains('\t')
            || text.contains("```");
        is_block.then_some(indent)
    }

    fn find_literals(&mut self, line: &mut Line) {
        let is_text = |role: Role| matches!(role, Role::Text | Role::Literal);
        let mut at = 0;
        while let Some(&byte) = line.text.as_bytes().get(at) {
            let mut end = at + 1;
            let is_literal = match byte {
                _ if !is_text(line.roles[at]) => false,
                b'*' | b'_' | b'~' => {
                    while line.text.as_bytes().get(end) == Some(&byte) && is_text(line.roles[end]) {
                        end += 1;
                    }
                    let around = at.saturating_sub(1)..line.roles.len().min(end + 1);
                    line.roles[at] == Role::Literal
                        || !line.roles[around].iter().copied().all(is_text)
                        || self.may_format(&line.text, at..end)
                }
                // A single backtick after a letter is an apostrophe.
                b'`' => {
                    !last(&line.text[..at]).is_ascii_alphabetic()
                        || line.text[end..].starts_with('`')
                }
                b'(' => line.text[..at].ends_with(']') && starts_target(&line.text[end..]),
                _ => false,
            };
            if is_literal {
                line.roles[at..end].fill(Role::Literal);
            }
            at = end;
        }
    }

    /// Formatting needs two signs, so marking the closing one is enough unless the document uses that sign itself.
    fn may_format(&mut self, text: &str, range: Range<usize>) -> bool {
        let (before, after) = (&text[..range.start], &text[range.end..]);
        let run = &text[range];
        let (index, styles) = match first(run) {
            '*' => (0, BOLD | ITALIC),
            '_' => (1, 0),
            _ => (2, STRIKE),
        };
        if self.styles & styles != 0 {
            // Bots and exports get the text through a CommonMark parser, which also pairs signs inside words.
            return (last(before), first(after)) != (' ', ' ');
        }
        let closes = self.may_be_open[index] && signs::may_close(before, run, after);
        self.may_be_open[index] |= signs::may_open(before, run, after);
        closes
    }
}

fn formats_unmarked(line: &Line, pair: &Pair) -> bool {
    // Includes the signs of nested formatting, as in `***a***`.
    let widened = |sign: &Range<usize>| {
        let is_same = |role: &&Role| **role == line.roles[sign.start];
        let before = line.roles[..sign.start].iter().rev().take_while(is_same);
        let after = line.roles[sign.end..].iter().take_while(is_same);
        sign.start - before.count()..sign.end + after.count()
    };
    let (opener, closer) = (widened(&pair.opener), widened(&pair.closer));
    !pair.touches_url
        && line.roles.get(closer.end) != Some(&Role::Literal)
        && signs::surely_formats(
            &line.text[..opener.start],
            &line.text[opener.end..closer.start],
            &line.text[closer.end..],
        )
}

pub(crate) fn fenced(language: &str, code: &str) -> String {
    let is_name = |c: char| c.is_ascii_alphanumeric() || "_+#.-".contains(c);
    let language = Some(language).filter(|name| name.len() <= 32 && name.chars().all(is_name));
    let fence = ticks_around(code, 3);
    format!("{fence}{}\n{code}\n{fence}", language.unwrap_or_default())
}
