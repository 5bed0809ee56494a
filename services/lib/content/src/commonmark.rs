//! Translates between CommonMark, which Mattermost and many bots write, and our Markdown.
//!
//! The two mostly agree, so only the notation that differs is replaced.

use std::ops::Range;

use proto::marks::{self, BOUNDARY, LITERAL};
use pulldown_cmark::{CodeBlockKind, Event, LinkType, Options, Parser, Tag, TagEnd};

use crate::links;
use crate::markup::signs::{self, first, last};
use crate::markup::unescaped;
use crate::markup::writer::fenced;
use crate::mrkdwn::Replacement;
use crate::scripts::is_unspaced;

const SIGNS: [char; 3] = ['*', '_', '~'];

/// Resolves backslash escapes, entities, link titles, reference links and other notation that we lack.
pub fn to_markdown(text: &str) -> String {
    let masked = masked(text);
    let options = Options::ENABLE_STRIKETHROUGH | Options::ENABLE_TABLES;
    let mut events = Parser::new_ext(&masked, options).into_offset_iter();
    let mut edits = Edits {
        text,
        ..Edits::default()
    };
    while let Some((event, range)) = events.next() {
        match event {
            Event::Start(Tag::CodeBlock(kind)) => {
                let code = events.by_ref().map_while(|(event, range)| match event {
                    Event::Text(line) if line.contains(LITERAL) => Some(text[range].to_owned()),
                    Event::Text(line) => Some(line.into_string()),
                    _ => None,
                });
                edits.code_block(range, &kind, &code.collect::<String>());
            }
            Event::Start(
                Tag::Link {
                    link_type,
                    dest_url,
                    id,
                    ..
                }
                | Tag::Image {
                    link_type,
                    dest_url,
                    id,
                    ..
                },
            ) => {
                if edits.link(range, link_type, &dest_url).is_some()
                    && let Some(definition) = events.reference_definitions().get(&id)
                {
                    edits.replace(definition.span.clone(), "");
                }
            }
            other => edits.add(&other, range),
        }
    }
    edits.applied()
}

/// Replaces our marks with backslash escapes.
pub fn from_markdown(text: &str) -> String {
    marks::removed(&with_literals(text, |sign| ['\\', sign]))
}

/// Reduces each link to `#/rooms/…` to its label, because the ids mean something else in another cluster.
pub fn without_local_links(text: &str) -> String {
    let mut out = text.to_owned();
    if text.contains("](#/rooms/") {
        let masked = masked(text);
        let links =
            Parser::new(&masked)
                .into_offset_iter()
                .filter_map(|(event, range)| match event {
                    Event::Start(Tag::Link { dest_url, .. }) => {
                        local_link_notation(text, range, &dest_url)
                    }
                    _ => None,
                });
        let mut ranges = Vec::from_iter(links.flatten());
        ranges.sort_by_key(|range| range.start);
        ranges
            .into_iter()
            .rev()
            .for_each(|range| out.replace_range(range, ""));
    }
    out
}

/// What surrounds the label, if the link leads to a room or message of this cluster.
pub(crate) fn local_link_notation(
    text: &str,
    link: Range<usize>,
    url: &str,
) -> Option<[Range<usize>; 2]> {
    let label_end = text
        .get(..link.end)?
        .strip_suffix(&format!("]({url})"))?
        .len();
    url.starts_with("#/rooms/")
        .then_some([link.start..link.start + 1, label_end..link.end])
}

/// Hides literal signs from a CommonMark parser. Byte offsets stay the same.
pub fn masked(text: &str) -> String {
    with_literals(text, |_| [LITERAL, '%'])
}

/// Like [`masked`], and also makes a CommonMark parser pair the signs in `これは**「重要」**な点`, as the web app does.
///
/// CommonMark rejects a sign between a letter and punctuation, so the Chinese, Japanese or Korean one of the two is
/// replaced by a character of the other kind. Callers must read text from the original. Code and URLs are not changed.
pub fn masked_for_display(text: &str) -> String {
    let source = masked(text);
    let mut out = source.clone();
    let mut is_verbatim = false;
    for (event, range) in Parser::new(&source).into_offset_iter() {
        match event {
            Event::Start(tag) => {
                is_verbatim = matches!(
                    tag,
                    Tag::CodeBlock(_)
                        | Tag::Link {
                            link_type: LinkType::Autolink,
                            ..
                        }
                );
            }
            Event::End(_) => is_verbatim = false,
            Event::Text(_) if !is_verbatim => {
                for (at, found) in source[range.clone()].match_indices(is_unspaced) {
                    let (start, end) = (range.start + at, range.start + at + found.len());
                    if let Some(other) = stand_in(&source[..start], first(found), &source[end..])
                        && other.len() == found.len()
                    {
                        out.replace_range(start..end, other);
                    }
                }
            }
            _ => {}
        }
    }
    out
}

/// What replaces `c` if a sign next to it has a character of the other kind on its far side.
fn stand_in(before: &str, c: char, after: &str) -> Option<&'static str> {
    const FORMATTING: [char; 2] = ['*', '~'];
    let left = before
        .ends_with(FORMATTING)
        .then(|| last(before.trim_end_matches(FORMATTING)));
    let right = after
        .starts_with(FORMATTING)
        .then(|| first(after.trim_start_matches(FORMATTING)));
    let mut beyond = left.into_iter().chain(right);
    let is_other_punctuation = |c: char| c.is_ascii_punctuation() || "“”‘’…".contains(c);
    match c.is_alphanumeric() {
        true => beyond.any(is_other_punctuation).then_some("。"),
        false => beyond.any(char::is_alphanumeric).then_some("あ"),
    }
}

fn with_literals(text: &str, replacement: impl Fn(char) -> [char; 2]) -> String {
    let mut parts = text.split(LITERAL);
    let mut out = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let rest = part.strip_prefix(|c: char| c.is_ascii_punctuation());
        match rest {
            Some(_) => out.extend(replacement(first(part))),
            None => out.push(LITERAL),
        }
        out.push_str(rest.unwrap_or(part));
    }
    out
}

/// Whether our Markdown formats this range, too, which CommonMark has parsed as emphasis or strikethrough.
/// It does not in `2*3*4`, `__init__.py`, `*.png,*.jpg` or `x %*% y %*% z`.
pub fn is_formatting(text: &str, range: Range<usize>) -> bool {
    let (before, after) = (&text[..range.start], &text[range.end..]);
    let source = &text[range];
    let (sign, content) = source.split_at(if source[1..].starts_with(&source[..1]) {
        2
    } else {
        1
    });
    let is_word = |c: char| c.is_lowercase() || c.is_uppercase() || c.is_numeric();
    let (end, next) = (last(content.trim_end_matches(SIGNS)), first(after));
    let follows_unspaced = is_unspaced(last(before));
    // Tildes also lengthen a word, as in `好的~~谢谢~~`.
    let is_drawl = sign == "~~"
        && [last(before), end]
            .iter()
            .all(|c| is_unspaced(*c) && c.is_alphabetic())
        && !next.is_alphanumeric()
        && !"、。，「（(".contains(next);
    let may_touch_start = sign == "**" && is_unspaced(first(content));
    let may_touch_end = sign == "**" && is_unspaced(end) || sign == "~~" && follows_unspaced;
    !is_drawl
        && (may_touch_start || !is_word(last(before)))
        && (may_touch_end || !is_word(first(after.strip_prefix('.').unwrap_or(after))))
        && signs::may_open(before, sign, content)
        && signs::may_close(source, sign, after)
}

/// Unicode's noncharacters, which converters and imports use internally. An entity must not produce one.
fn is_placeholder(c: char) -> bool {
    ('\u{fdd0}'..='\u{fdef}').contains(&c)
}

#[derive(Default)]
struct Edits<'t> {
    text: &'t str,
    replacements: Vec<Replacement>,
    /// Where the last text event ended.
    text_end: usize,
    /// The last word contains the start of a URL.
    is_in_url: bool,
    is_in_table: bool,
    /// The next number of each open list.
    lists: Vec<Option<u64>>,
    url_bytes: usize,
}

impl Edits<'_> {
    fn replace(&mut self, range: Range<usize>, text: impl Into<String>) {
        self.replacements.push((range, text.into()));
    }

    fn applied(mut self) -> String {
        self.replacements.sort_by_key(|(range, _)| range.start);
        let (mut out, mut done) = (String::with_capacity(self.text.len()), 0);
        for (range, replacement) in &self.replacements {
            if let Some(before) = self.text.get(done..range.start) {
                out.extend([before, replacement]);
                done = range.end;
            }
        }
        out + &self.text[done..]
    }

    fn add(&mut self, event: &Event<'_>, range: Range<usize>) {
        let source = &self.text[range.clone()];
        match event {
            Event::Text(shown) => self.prose(range, shown),
            Event::Html(_) | Event::InlineHtml(_) => self.replace(range, unescaped(source)),
            Event::HardBreak if source.starts_with('\\') => self.replace(range, &source[1..]),
            Event::Start(Tag::Emphasis) => self.emphasis(range, "*"),
            Event::Start(Tag::Strong) => self.emphasis(range, "**"),
            Event::Start(Tag::Strikethrough) if source.starts_with("~~") => {
                self.emphasis(range, "~~")
            }
            Event::Start(Tag::Heading { .. }) => self.heading(range),
            Event::Start(Tag::Table(_)) => self.is_in_table = true,
            Event::End(TagEnd::Table) => self.is_in_table = false,
            Event::Start(Tag::List(start)) => self.lists.push(*start),
            Event::End(TagEnd::List(_)) => self.lists.truncate(self.lists.len().saturating_sub(1)),
            Event::Start(Tag::Item) => self.item(range),
            _ => {}
        }
    }

    fn prose(&mut self, range: Range<usize>, shown: &str) {
        let (before, source) = (&self.text[..range.start], &self.text[range.clone()]);
        let is_escaped = range.start > self.text_end && before.ends_with('\\');
        let mark = |sign: char| "*_~`[](#>-+.)".contains(sign).then_some(LITERAL);
        if is_escaped && !(self.is_in_table && source.starts_with('|')) {
            let (sign, previous) = (first(source), last(&before[..before.len() - 1]));
            let next = first(self.text.get(range.start + 1..).unwrap_or_default());
            let is_harmless = match sign {
                '_' | '-' => previous.is_alphanumeric() && next.is_alphanumeric(),
                '.' | ')' => !previous.is_ascii_digit() || next != ' ',
                '(' => previous != ']',
                _ => false,
            };
            let mark = mark(sign).filter(|_| !is_harmless);
            self.replace(range.start - 1..range.start, String::from_iter(mark));
        } else if source.starts_with('&') && source.len() != shown.len() {
            let starts_line = before.is_empty() || before.ends_with('\n');
            let mark = mark(first(shown)).filter(|_| shown != ">" || starts_line);
            self.replace(
                range.clone(),
                String::from_iter(mark) + &shown.replace(is_placeholder, ""),
            );
        }
        let word = source
            .rsplit(char::is_whitespace)
            .next()
            .unwrap_or_default();
        let continues = word.len() == source.len() && !last(before).is_whitespace();
        self.is_in_url = word.contains("://") || self.is_in_url && continues;
        self.text_end = range.end;
    }

    fn emphasis(&mut self, range: Range<usize>, sign: &str) {
        let (before, after) = (&self.text[..range.start], &self.text[range.end..]);
        if self.is_in_url && !last(before).is_whitespace()
            || !is_formatting(self.text, range.clone())
        {
            return;
        }
        // Directly nested formatting, as in `***a***`, stays as it is.
        if before.ends_with(SIGNS) || before.ends_with(BOUNDARY) || after.starts_with(SIGNS) {
            return;
        }
        let source = &self.text[range.clone()];
        let content = source.trim_matches(SIGNS);
        let is_nested = source.len() > content.len() + 2 * sign.len() && !content.ends_with('\\');
        let is_clear = signs::surely_formats(before, content, after)
            && !content.starts_with(['\\', '&'])
            && !source.starts_with("__");
        if !is_clear && !is_nested {
            let forced = format!("{BOUNDARY}{sign}{BOUNDARY}");
            self.replace(range.start..range.start + sign.len(), &forced);
            self.replace(range.end - sign.len()..range.end, forced);
        }
    }

    /// Returns `None` if the link stays as it is.
    fn link(&mut self, mut range: Range<usize>, kind: LinkType, url: &str) -> Option<()> {
        let source = &self.text[range.clone()];
        let label_end = match kind {
            LinkType::Autolink | LinkType::Email => {
                let is_apart =
                    first(&self.text[range.end..]).is_whitespace() && links::can_be_bare(url);
                match is_apart || !links::is_clickable(url) {
                    true => self.replace(range, url),
                    false => self.replace(range, format!("[{url}]({})", links::encoded(url))),
                }
                return Some(());
            }
            LinkType::Inline => source.rfind("](")?,
            LinkType::Reference => source.rfind("][")?,
            _ => source.strip_suffix("[]").unwrap_or(source).rfind(']')?,
        };
        if kind == LinkType::Collapsed && self.text[range.end..].starts_with("[]") {
            range.end += 2;
        }
        // Many references to one long URL must not multiply the size of the text.
        self.url_bytes += url.len();
        if self.url_bytes > 2 * self.text.len()
            || !links::is_clickable(url)
            || url.contains(is_placeholder)
        {
            return None;
        }
        if source[..label_end].trim_start_matches('!') == "[" {
            self.replace(range, links::encoded(url));
        } else if source[label_end..] != format!("]({url})") {
            let target = format!("]({})", links::encoded(url));
            self.replace(range.start + label_end..range.end, target);
        }
        Some(())
    }

    fn heading(&mut self, range: Range<usize>) {
        let (before, after) = (&self.text[..range.start], &self.text[range.end..]);
        let source = self.text[range.clone()].trim_end();
        if let Some((title, _)) = source
            .split_once("\n=")
            .filter(|(title, _)| !title.contains('\n'))
        {
            self.replace(range.start..range.start, "## ");
            self.replace(range.start + title.len()..range.start + source.len(), "");
        } else if source.starts_with("# ") {
            // Next to other lines, the web app may take a single `#` for a comment in a script.
            let is_apart = (before.is_empty() || before.ends_with("\n\n"))
                && (after.is_empty() || after.starts_with('\n'));
            if !is_apart {
                self.replace(range.start..range.start, "#");
            }
        }
    }

    /// CommonMark counts the items itself, so `1.` `1.` reads as 1 and 2. The web app takes a single `*` item
    /// for a footnote.
    fn item(&mut self, range: Range<usize>) {
        let item = self.text[range.clone()].trim_start();
        let start = range.end - item.len();
        let Some(Some(next)) = self.lists.last_mut() else {
            if item.starts_with("* ") {
                self.replace(start..start + 1, "-");
            }
            return;
        };
        let number = next.to_string();
        *next += 1;
        let rest = item.trim_start_matches(|c: char| c.is_ascii_digit());
        if rest.len() < item.len() {
            self.replace(start..range.end - rest.len(), number);
        }
    }

    /// Gives backticks to indented code and to code between `~~~`, outside of lists and quotes.
    fn code_block(&mut self, range: Range<usize>, kind: &CodeBlockKind<'_>, code: &str) {
        let before = self.text[..range.start].trim_end_matches([' ', '\t']);
        let source = self.text[range.clone()].trim_end_matches('\n');
        let starts_line = before.is_empty() || before.ends_with('\n');
        if !starts_line
            || !self.lists.is_empty()
            || source.contains("```")
            || code.trim().is_empty()
        {
            return;
        }
        let language = match kind {
            CodeBlockKind::Fenced(language) => &**language,
            CodeBlockKind::Indented => "",
        };
        let code = fenced(language, code.strip_suffix('\n').unwrap_or(code));
        self.replace(before.len()..range.start + source.len(), code);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::markup::tests::visible;

    #[test]
    fn replaces_the_notation_that_we_lack() {
        for (theirs, ours) in [
            (r"\*a\* a\_b \\ c:\d `\*`", r"␛*a␛* a_b \ c:\d `\*`"),
            ("~~~\n\u{206a}*\n~~~", "```\n␛*\n```"),
            ("\\# a\\\n1\\. b", "␛# a\n1␛. b"),
            (
                "&copy; &#42;a&#42; &amp;lt; &no;&#xfdd1;",
                "© ␛*a␛* &lt; &no;",
            ),
            ("[a](https://a.example \"b\")", "[a](https://a.example)"),
            (
                "[a](<https://a.example/b c>)",
                "[a](https://a.example/b%20c)",
            ),
            ("![](https://a.example/b.png)", "https://a.example/b.png"),
            (
                "[a][b] [b][]\n\n[b]: http://c.example",
                "[a](http://c.example) [b](http://c.example)\n\n",
            ),
            (
                "<https://a.example> <a@b.example>",
                "https://a.example a@b.example",
            ),
            (
                "<http://a.example>を",
                "[http://a.example](http://a.example)を",
            ),
            ("**a,** __b__", "¦**¦a,¦**¦ ¦**¦b¦**¦"),
            ("a\n===\n# b\nc", "## a\n## b\nc"),
            ("- a\n  * b", "- a\n  - b"),
            ("1. a\n1. b", "1. a\n2. b"),
            (
                "~~~sh\n\\*\n~~~\n\n    *a*\nb",
                "```sh\n\\*\n```\n\n```\n*a*\n```\nb",
            ),
        ] {
            assert_eq!(visible(&to_markdown(theirs)), ours, "{theirs}");
        }
    }

    #[test]
    fn keeps_the_notation_that_we_share() {
        for text in [
            "# a\n\n***b*** _c_ ~~d~~ [e](https://a.example/(f))",
            "https://a.example/_b_/c __init__.py",
            "| a\\|b |\n| - |\n| c |",
            "```\n\\* &amp;\n```",
            "[a](javascript:b \"c\")",
        ] {
            assert_eq!(to_markdown(text), text);
        }
    }

    #[test]
    fn exports_marks_as_escapes() {
        let ours = crate::markup::to_markdown("# a *b,*\n1. c", crate::Dialect::StrictMrkdwn);
        assert_eq!(from_markdown(&ours), "\\# a **b,**\n1. c");
    }
}
