//! Converts Slack's markup to our Markdown, for imports, bots and webhooks.
//!
//! mrkdwn and `rich_text` are parsed into one kind of document, which one writer turns into Markdown.
//! Must hold: code is unchanged, and the web app shows the same characters as Slack did. The exception is
//! Markdown that an integration mixes into its mrkdwn.

pub(crate) mod document;
mod line;
mod mixed;
pub(crate) mod parser;
pub mod rich_text;
pub(crate) mod signs;
pub(crate) mod tokens;
pub(crate) mod writer;

use proto::marks;

use crate::emoji::with_emoji;
use crate::{Dialect, commonmark};
use document::{Block, ITALIC, Span, linked, with_style};
pub use mixed::is_markdown;
use tokens::{Token, tokens};
use writer::{Position, write, write_mixed};

/// Slack escapes these three characters, and no others.
const ENTITIES: [(&str, &str); 3] = [("&lt;", "<"), ("&gt;", ">"), ("&amp;", "&")];
const FENCE: &str = "```";
/// Stands for code, an address or a mention while the text around it is formatted. Unicode
/// guarantees that it is no character.
pub const ATOM: char = '\u{fdd0}';
/// Ends a placeholder that an import later replaces with a name, so it counts as a letter.
pub const NAME_END: char = '\u{fdd3}';

pub fn to_markdown(text: &str, dialect: Dialect) -> String {
    convert(text, dialect, Position::First)
}

pub(crate) fn convert(text: &str, dialect: Dialect, position: Position) -> String {
    let text = text.replace(ATOM, "");
    match dialect {
        Dialect::Markdown => commonmark::to_markdown(&with_references(&text, str::to_owned)),
        Dialect::Mrkdwn if mixed::has_markdown(&text) => {
            write_mixed(&parser::blocks(&text, dialect, false))
        }
        _ => write(&parser::blocks(&text, dialect, true), position),
    }
}

/// A label or a topic: resolves links, mentions, emoji and entities, and leaves all signs as they are.
pub fn plain(text: &str) -> String {
    marks::removed(&with_references(text, unescaped))
}

/// Converts mrkdwn and sets all of it in italics.
pub fn italic(text: &str) -> String {
    inline(with_style(
        parser::spans(text, Dialect::StrictMrkdwn),
        ITALIC,
    ))
}

/// A title, which has no formatting of its own in Slack. `url` may be empty.
pub(crate) fn title(text: &str, url: &str, style: u8, dialect: Dialect) -> String {
    let text = text.trim();
    // Mattermost allows links in titles.
    if matches!(dialect, Dialect::Markdown | Dialect::Mrkdwn) && url.is_empty() && is_markdown(text)
    {
        let sign = match style {
            0 => "",
            ITALIC => "*",
            _ => "**",
        };
        return format!("{sign}{}{sign}", to_markdown(text, Dialect::Markdown));
    }
    inline(with_style(
        linked(parser::spans(text, Dialect::Plain), url),
        style,
    ))
}

/// A link whose label is shown exactly as given.
pub fn literal_link(label: &str, url: &str) -> String {
    inline(linked(vec![Span::new(label, 0)], url))
}

fn inline(spans: Vec<Span>) -> String {
    write(&[Block::Text(spans)], Position::Later)
}

/// Converts what Mattermost shares with Slack: `<…>`, emoji names, and fences in the middle of a line.
fn with_references(text: &str, decode: fn(&str) -> String) -> String {
    let mut out = String::with_capacity(text.len());
    let (mut follows_block, mut rest) = (false, text);
    for (source, token) in tokens(text, Dialect::Markdown) {
        let next = rest.trim_start_matches([' ', '\r']);
        if std::mem::take(&mut follows_block) && !next.is_empty() && !next.starts_with('\n') {
            out.push('\n');
        }
        rest = &rest[source.len()..];
        let converted = match token {
            Token::Text => with_emoji(&decode(source)),
            Token::Url => decode(source),
            Token::Code(code) if code.starts_with("<http") => inline(parser::inline_code(code)),
            Token::Code(_) => source.to_owned(),
            // The target of a CommonMark link.
            Token::Reference(_) if out.ends_with("](") => source.to_owned(),
            Token::Reference(spans) => match inline(spans) {
                url if url.starts_with("http") && rest.starts_with(char::is_alphanumeric) => {
                    format!("{url}{}", marks::BOUNDARY)
                }
                other => other,
            },
            Token::CodeBlock(_) if source.starts_with("````") => source.to_owned(),
            Token::CodeBlock(code) => {
                let before = out.trim_end_matches([' ', '\t', '>']);
                if !before.is_empty() && !before.ends_with('\n') {
                    out.push('\n');
                }
                follows_block = true;
                on_own_lines(code)
            }
        };
        out.push_str(&converted);
    }
    out
}

/// Puts the fences around Markdown code on lines of their own. A single word after the first is the language.
fn on_own_lines(code: &str) -> String {
    let has_start = code
        .split_once('\n')
        .is_some_and(|(first, _)| !first.trim().contains(' '));
    let has_end = code.trim_end_matches([' ', '\t', '>']).ends_with('\n');
    let [start, end] = [has_start, has_end].map(|has| if has { "" } else { "\n" });
    format!("{FENCE}{start}{code}{end}{FENCE}")
}

pub(crate) fn unescaped(text: &str) -> String {
    let mut text = text.to_owned();
    for (entity, sign) in ENTITIES {
        text = text.replace(entity, sign);
    }
    text
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use crate::links::with_hosts;

    /// Makes the marks visible.
    pub(crate) fn visible(markdown: &str) -> String {
        markdown
            .replace(marks::LITERAL, "␛")
            .replace(marks::BOUNDARY, "¦")
    }

    #[test]
    fn adds_no_marks_to_text_that_reads_the_same() {
        for text in [
            "$_.Name + $_.Size",
            "x %*% y and y %*% z",
            "count(*) and count(*) of *.png,*.jpg in ~/a",
            "¯\\_(ツ)_/¯ it`s what`s ~20 [a](b) #1",
            "(see https://a.example/b_(c)).",
            "<a href=\"https://a.example\">",
        ] {
            assert_eq!(to_markdown(text, Dialect::StrictMrkdwn), text);
        }
    }

    #[test]
    fn marks_what_the_web_app_would_read_differently() {
        for (theirs, ours) in [
            (
                "*Apples, pears,* *and plums*",
                "¦**¦Apples, pears,¦**¦ **and plums**",
            ),
            ("# a\n - b\n---\nc\td", "␛# a\n ␛- b\n␛---\n␛c\td"),
            (
                "**a** [b](<https://c.example>)",
                "**a␛*␛* [b]␛(https://c.example)",
            ),
            ("<https://a.example|b] c>", "[b␛] c](https://a.example)"),
            (
                "は<http://a.example>を",
                "は[http://a.example](http://a.example)を",
            ),
            ("```\n\n# *a*\t\n\n```", "```\n\n# *a*\t\n\n```"),
        ] {
            assert_eq!(visible(&to_markdown(theirs, Dialect::StrictMrkdwn)), ours);
        }
        assert_eq!(
            visible(&to_markdown("*a* `b`", Dialect::Plain)),
            "*a␛* ␛`b`"
        );
    }

    #[test]
    fn converts_the_markup_of_slack() {
        for (theirs, ours) in [
            ("*bold* _it_ ~no~", "**bold** *it* ~~no~~"),
            ("2*3*4 and snake_case_name", "2*3*4 and snake_case_name"),
            ("*a _b_*", "**a *b***"),
            ("*Deploy of `a_b` failed*", "**Deploy of `a_b` failed**"),
            ("`*x* &amp;&amp;` it`s *b*", "`*x* &&` it`s **b**"),
            ("a\n```x &lt; *y*``` b", "a\n```\nx < *y*\n```\n b"),
            ("Error: ```cut off", "Error: \n```\ncut off\n```"),
            ("&amp;lt;", "&lt;"),
            ("<@U00000001>", "@\u{2063}U00000001"),
            (
                "<https://a.example/x|Alert *1*>",
                "[Alert **1**](https://a.example/x)",
            ),
            (
                "*<https://a.example/x|*1*>*",
                "**[1](https://a.example/x)**",
            ),
            ("<https://a.example/x|`1f`>", "[`1f`](https://a.example/x)"),
            ("`<https://a.example/x|1f>`", "[`1f`](https://a.example/x)"),
            (
                "<https://a.example/?a=1&amp;b=2>",
                "https://a.example/?a=1&b=2",
            ),
            ("*https://a.example/_x_/*", "¦**¦https://a.example/_x_/¦**¦"),
            ("<example.com|Fred>", "[Fred](http://example.com)"),
            ("<!subteam^S1>", "@\u{2063}S1"),
            ("<tel:+4940|+49 40> <tel:112|help>", "+49 40 help 112"),
            ("<javascript:alert(1)|x>", "<javascript:alert(1)|x>"),
            ("<www.a.example|x>", "[x](http://www.a.example)"),
            ("<!channel|x> <!subteam^S1|@crew>", "@room @crew"),
            ("<!here> <!here|here> <!everyone>", "@here @here @room"),
            ("<!date^17^{date} at {time}|9 March>", "9 March"),
            (
                "<@U1|ben> <#C1|ops> <mailto:a@b.example|a>",
                "@ben #ops [a](mailto:a@b.example)",
            ),
            (
                "a < b > c 1 <2 `<>|<>|` a|b <- [1..2]>",
                "a < b > c 1 <2 `<>|<>|` a|b <- [1..2]>",
            ),
            ("&gt;*a*\nb\n&gt;&gt;&gt;c\nd", "> **a**\nb\n> c\n> d"),
            (":x: `:x:`", "❌ `:x:`"),
        ] {
            assert_eq!(
                visible(&to_markdown(theirs, Dialect::StrictMrkdwn)),
                ours,
                "{theirs}"
            );
        }
    }

    #[test]
    fn keeps_the_markup_of_mattermost() {
        for (theirs, ours) in [
            (
                "**bold** <https://a.example|a> *it*",
                "**bold** [a](https://a.example) *it*",
            ),
            ("```json\n{}\n```\n> a", "```json\n{}\n```\n> a"),
            ("````\n```a\n:x:\n```\n````", "````\n```a\n:x:\n```\n````"),
            ("``a`b`` &amp; `&amp;`", "``a`b`` & `&amp;`"),
        ] {
            assert_eq!(to_markdown(theirs, Dialect::Markdown), ours, "{theirs}");
        }
    }

    #[test]
    fn reads_the_numbers_of_a_list_in_any_notation() {
        let list = serde_json::json!({"type": "rich_text_list", "style": "ordered", "offset": "2", "border": 1.0,
            "elements": [{"type": "text", "text": "a"}]});
        let blocks = rich_text::blocks(&serde_json::json!({"elements": [list]}));
        assert_eq!(write(&blocks, Position::First), "> 3. a");
    }

    #[test]
    fn builds_links() {
        for (text, url, expected) in [
            (
                "Job",
                "https://a.example/a b(c)",
                "[Job](https://a.example/a%20b%28c%29)",
            ),
            (
                "[FIRING:1] a",
                "http://a.example",
                "[[FIRING:1] a](http://a.example)",
            ),
            ("", "https://a.example/(x)", "https://a.example/(x)"),
            ("open", "vscode://file/a", "open vscode://file/a"),
            ("plain", "", "plain"),
        ] {
            assert_eq!(literal_link(text, url), expected);
        }
    }

    /// Would take minutes, or overflow the stack, if the cost were not limited.
    #[test]
    fn converts_long_lines_of_marks() {
        for pattern in [
            "*a ", "*_~", "*a _b", "<", "](", "`*", "``a`", "`\n", "```", ":a", "http://", "<a|",
        ] {
            let text = pattern.repeat(200_000 / pattern.len());
            assert!(!to_markdown(&text, Dialect::Mrkdwn).is_empty());
            assert!(!with_hosts(&text).is_empty());
        }
        let blocks = [" ".repeat(200_000), "```a```".repeat(50_000)].concat();
        let markdown = to_markdown(&blocks, Dialect::Markdown);
        assert_eq!(markdown.matches(FENCE).count(), 100_000);
    }
}
