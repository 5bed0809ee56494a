//! Lays out one line of a document as Markdown, and records which characters are notation.

use std::ops::Range;
use std::rc::Rc;

use proto::marks::BOUNDARY;

use super::NAME_END;
use super::document::{BOLD, CODE, ITALIC, STRIKE, Span};
use crate::links;

/// A link nests like a style.
const LINK: u8 = 16;

/// A character with its span.
pub(super) type Cell<'d> = (char, &'d Span);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Role {
    Text,
    /// Text that needs a mark.
    Literal,
    Opener,
    Closer,
    /// Code, a URL, or the brackets of a link.
    Verbatim,
}

/// Formatted text.
pub(super) struct Pair {
    pub(super) opener: Range<usize>,
    pub(super) closer: Range<usize>,
    /// The web app could take one of the signs for part of a URL.
    pub(super) touches_url: bool,
}

#[derive(Default)]
pub(super) struct Line {
    pub(super) text: String,
    /// One for each byte of `text`.
    pub(super) roles: Vec<Role>,
    /// Each outermost pair, preceded by the pairs inside it.
    pub(super) groups: Vec<Vec<Pair>>,
    /// The last word contains the start of a URL.
    is_in_url: bool,
    escapes_brackets: bool,
}

impl Line {
    pub(super) fn new(cells: &[Cell<'_>]) -> Self {
        let mut line = Self::default();
        line.add(cells, 0..cells.len(), 0);
        line
    }

    fn push(&mut self, text: &str, role: Role) -> Range<usize> {
        let start = self.text.len();
        self.text.push_str(text);
        self.roles.resize(self.text.len(), role);
        start..self.text.len()
    }

    fn push_boundary(&mut self) {
        self.push(&BOUNDARY.to_string(), Role::Verbatim);
    }

    /// `open`: the styles that already enclose the range. Of the others, the longest goes outermost.
    fn add(&mut self, cells: &[Cell<'_>], range: Range<usize>, open: u8) {
        let mut at = range.start;
        while at < range.end {
            let rest = &cells[at..range.end];
            let (c, span) = rest[0];
            if styles(span) == open || is_space(&rest[0]) {
                self.add_char(c);
                at += 1;
                continue;
            }
            let unopened = [LINK, STRIKE, ITALIC, BOLD]
                .into_iter()
                .filter(|style| styles(span) & !open & style != 0);
            let runs = unopened.map(|style| (style, run_length(rest, style)));
            let Some((style, length)) = runs.max_by_key(|(_, length)| *length) else {
                let code = rest.iter().take_while(|one| styles(one.1) == styles(span));
                let code: String = code.map(|(c, _)| c).collect();
                self.add_code(&code);
                at += code.chars().count();
                continue;
            };
            match span.url.as_deref().filter(|_| style == LINK) {
                Some(url) => self.add_link(cells, at..at + length, open | LINK, url),
                None => self.add_styled(cells, at..at + length, open, style),
            }
            at += length;
        }
    }

    fn add_char(&mut self, c: char) {
        let role = match c {
            '[' | ']' if self.escapes_brackets => Role::Literal,
            _ => Role::Text,
        };
        self.push(c.encode_utf8(&mut [0; 4]), role);
        match self.text.as_bytes() {
            [.., b' '] => self.is_in_url = false,
            [.., b':', b'/', b'/'] | [.., b'w' | b'W', b'w' | b'W', b'.'] => self.is_in_url = true,
            _ => {}
        }
    }

    fn add_styled(&mut self, cells: &[Cell<'_>], range: Range<usize>, open: u8, style: u8) {
        let sign = match style {
            BOLD => "**",
            ITALIC => "*",
            _ => "~~",
        };
        if open & !LINK == 0 {
            self.groups.push(Vec::new());
        }
        let (starts_in_url, after) = (self.is_in_url, &cells[range.end..]);
        let opener = self.push(sign, Role::Opener);
        self.add(cells, range, open | style);
        let pair = Pair {
            opener,
            closer: self.push(sign, Role::Closer),
            touches_url: starts_in_url || self.is_in_url && !ends_url(after, " "),
        };
        if let Some(group) = self.groups.last_mut() {
            group.push(pair);
        }
    }

    fn add_code(&mut self, code: &str) {
        if code.chars().all(is_blank) {
            return code.chars().for_each(|c| self.add_char(c));
        }
        // Two adjacent code spans keep `links::with_hosts` from adding a host to a link in the code.
        let cuts = code.match_indices("](").map(|(at, _)| at + 1);
        let cuts = cuts.filter(|at| links::starts_target(&code[at + 1..]));
        let mut start = 0;
        for end in cuts.chain([code.len()]) {
            let part = &code[start..end];
            start = end;
            // The web app takes a backtick after a letter for an apostrophe.
            if self
                .text
                .ends_with(|c: char| c.is_alphabetic() || c == '`' || c == NAME_END)
            {
                self.push_boundary();
            }
            let ticks = ticks_around(part, 1);
            let space = if ticks.len() > 1 { " " } else { "" };
            self.push(
                &format!("{ticks}{space}{part}{space}{ticks}"),
                Role::Verbatim,
            );
        }
        self.is_in_url = false;
    }

    fn add_link(&mut self, cells: &[Cell<'_>], range: Range<usize>, open: u8, url: &str) {
        let inner = &cells[range.clone()];
        let prose = inner.iter().filter(|(_, span)| span.style & CODE == 0);
        let label: String = prose.map(|(c, _)| c).collect();
        let is_bare = label == url
            && inner.iter().all(|(_, span)| styles(span) == open)
            && links::can_be_bare(url)
            && !self.is_in_url
            && !self
                .text
                .ends_with(|c: char| c.is_alphanumeric() || "@.-".contains(c) || c == NAME_END)
            && ends_url(&cells[range.end..], " \t\u{a0})]\"<>");
        if is_bare {
            self.push(url, Role::Verbatim);
            self.is_in_url = true;
            return;
        }
        // `![` starts an image.
        if self.is_in_url || self.text.ends_with('!') {
            self.push_boundary();
        }
        self.push("[", Role::Verbatim);
        self.escapes_brackets = !links::is_balanced(&label)
            || label.contains("://")
            || label.to_ascii_lowercase().contains("www.");
        self.add(cells, range, open);
        self.push(&format!("]({})", links::encoded(url)), Role::Verbatim);
        (self.escapes_brackets, self.is_in_url) = (false, false);
    }
}

fn styles(span: &Span) -> u8 {
    span.style | if span.url.is_some() { LINK } else { 0 }
}

/// JavaScript counts U+FEFF as white space.
fn is_blank(c: char) -> bool {
    c.is_whitespace() || c == '\u{feff}'
}

fn is_space((c, span): &Cell<'_>) -> bool {
    is_blank(*c) && span.style & CODE == 0
}

/// How many cells share this style with the first. Signs go beside text, so spaces at the end do not count.
fn run_length(cells: &[Cell<'_>], style: u8) -> usize {
    let continues = |(_, span): &&Cell<'_>| match (style, &span.url, &cells[0].1.url) {
        (LINK, Some(url), Some(first)) => Rc::ptr_eq(url, first),
        _ => span.style & style != 0,
    };
    let run = &cells[..cells.iter().take_while(continues).count()];
    run.iter().rposition(|cell| !is_space(cell)).unwrap_or(0) + 1
}

/// Whether only punctuation comes before the end of the line or one of `stops`.
fn ends_url(after: &[Cell<'_>], stops: &str) -> bool {
    const PUNCTUATION_MAX: usize = 4;
    let punctuation = after.iter().take(PUNCTUATION_MAX);
    let count = punctuation
        .take_while(|(c, _)| ".,;:!?'".contains(*c))
        .count();
    after.get(count).is_none_or(|(c, _)| stops.contains(*c))
}

/// More backticks than the code has in a row.
pub(crate) fn ticks_around(code: &str, count_min: usize) -> String {
    let longest = code.split(|c| c != '`').map(str::len).max().unwrap_or(0);
    "`".repeat(count_min.max(longest + 1))
}
