//! From the Markdown of a message to the markup of Slack, for bots.
//!
//! Must hold: what is no formatting arrives as it was typed, because bots read commands from it. So the text is
//! not written anew from its syntax tree; only the signs of formatting are replaced. And what a user has typed
//! never becomes a mention or another `<…>`.

use std::ops::Range;

use proto::marks;
use proto::names::SEPARATOR;
use pulldown_cmark::{CodeBlockKind, Event, LinkType, Options, Parser, Tag};

use crate::commonmark::{is_formatting, local_link_notation, masked_for_display};
use crate::emoji::name_of;
use crate::scripts::without_sentence;
use crate::tones::slack_name;

/// The longest emoji, a couple with two skin tones.
const EMOJI_CHARS_MAX: usize = 10;

/// Replaces a part of the text by markup.
pub type Replacement = (Range<usize>, String);

/// `mentions`: where the text has them, and what they become.
pub fn from_markdown(text: &str, mentions: Vec<Replacement>) -> String {
    let mut found = Found::default();
    let masked = masked_for_display(text);
    for (event, range) in Parser::new_ext(&masked, Options::ENABLE_STRIKETHROUGH).into_offset_iter()
    {
        found.add(text, &event, range);
    }
    let Found {
        mut replacements,
        mut verbatim,
    } = found;
    verbatim.sort_by_key(|range| range.start);
    replacements.extend(addresses(text, &verbatim));
    replacements.extend(emoji_names(text));
    // The sort is stable, so a mention counts before formatting that begins with it.
    let mut all = [mentions, replacements].concat();
    all.sort_by_key(|(range, _)| range.start);
    let (mut out, mut done) = (String::with_capacity(text.len()), 0);
    for (range, markup) in all {
        if let (Some(before), Some(_)) = (text.get(done..range.start), text.get(range.clone())) {
            out.push_str(&escaped(before));
            out.push_str(&markup);
            done = range.end;
        }
    }
    out.push_str(&escaped(text.get(done..).unwrap_or_default()));
    marks::removed(&out).replace(SEPARATOR, "")
}

/// Slack escapes these three characters, and no others.
pub fn escaped(text: &str) -> String {
    text.replace('&', "&amp;")
        .replace('<', "&lt;")
        .replace('>', "&gt;")
}

#[derive(Default)]
struct Found {
    replacements: Vec<Replacement>,
    /// Code and links, in which an address stays as it is.
    verbatim: Vec<Range<usize>>,
}

impl Found {
    fn add(&mut self, text: &str, event: &Event<'_>, range: Range<usize>) {
        let source = text.get(range.clone()).unwrap_or_default();
        match event {
            Event::Start(Tag::Strong) => self.enclose(text, range, 2, "*"),
            Event::Start(Tag::Emphasis) => self.enclose(text, range, 1, "_"),
            Event::Start(Tag::Strikethrough) if source.starts_with("~~") => {
                self.enclose(text, range, 2, "~");
            }
            Event::Start(Tag::Link {
                link_type: LinkType::Inline,
                dest_url,
                ..
            }) if is_web(dest_url) => {
                let Some(label_end) = source.rfind("](") else {
                    return;
                };
                let opening = format!("<{}|", escaped(dest_url).replace('|', "%7C"));
                self.replacements.extend([
                    (range.start..range.start + 1, opening),
                    (range.start + label_end..range.end, ">".to_owned()),
                ]);
                self.verbatim.push(range);
            }
            Event::Start(Tag::Link { dest_url, .. }) => {
                let notation = local_link_notation(text, range, dest_url)
                    .into_iter()
                    .flatten();
                self.replacements
                    .extend(notation.map(|range| (range, String::new())));
            }
            Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(language))) => {
                // Slack would show the name of the language as a line of the code.
                let is_name = !language.contains(char::is_whitespace);
                if let Some(at) = source.find(&**language).filter(|_| is_name) {
                    let start = range.start + at;
                    let name = start..start + language.len();
                    self.replacements.push((name, String::new()));
                }
                self.verbatim.push(range);
            }
            Event::Code(_) => self.verbatim.push(range),
            _ => {}
        }
    }

    fn enclose(&mut self, text: &str, range: Range<usize>, width: usize, sign: &str) {
        if !is_formatting(text, range.clone()) {
            return;
        }
        self.replacements.extend([
            (range.start..range.start + width, sign.to_owned()),
            (range.end - width..range.end, sign.to_owned()),
        ]);
    }
}

/// Bots listen for `:wave:`, because Slack gives them every emoji by its name.
fn emoji_names(text: &str) -> Vec<Replacement> {
    let (mut found, mut done) = (Vec::new(), 0);
    for (start, first) in text.char_indices() {
        let rest = text.get(start..).unwrap_or_default();
        // Only a keycap begins with ASCII.
        let is_keycap = rest
            .get(1..)
            .is_some_and(|rest| rest.starts_with('\u{fe0f}'));
        if start < done || (first.is_ascii() || first.is_alphabetic()) && !is_keycap {
            continue;
        }
        let ends = rest
            .char_indices()
            .take(EMOJI_CHARS_MAX)
            .map(|(at, c)| at + c.len_utf8());
        let beginnings = ends.filter_map(|end| rest.get(..end));
        let longest = beginnings
            .filter(|one| emojis::get(one).is_some() || name_of(one).is_some())
            .last();
        let Some(emoji) = longest else { continue };
        done = start + emoji.len();
        let name = slack_name(emoji);
        // Signs such as © and ™ are text, unless a selector makes them pictures.
        let is_picture =
            emojis::get(emoji).is_some_and(|one| one.as_str() == emoji) || emoji.len() > 3;
        if is_picture && name.is_ascii() {
            found.push((start..done, format!(":{name}:")));
        }
    }
    found
}

fn is_web(address: &str) -> bool {
    address.starts_with("https://") || address.starts_with("http://")
}

/// Slack puts every address into brackets. `verbatim` is in the order of its starts.
fn addresses(text: &str, verbatim: &[Range<usize>]) -> Vec<Replacement> {
    let (mut found, mut done) = (Vec::new(), 0);
    let mut verbatim = verbatim.iter().peekable();
    for (start, _) in text.match_indices("http") {
        while let Some(range) = verbatim.next_if(|range| range.start <= start) {
            done = done.max(range.end);
        }
        let (before, rest) = text.split_at(start);
        if start < done || !is_web(rest) || before.ends_with(char::is_alphanumeric) {
            continue;
        }
        let end = rest
            .find(|c: char| c.is_whitespace() || marks::ALL.contains(&c) || "<>`|\"".contains(c));
        let word = rest.get(..end.unwrap_or(rest.len())).unwrap_or_default();
        let word = word.split_once("](#").map_or(word, |(label, _)| label);
        let word = without_sentence(word);
        let is_closing = |c: char| ".,;:!?'*_~".contains(c) || c == ')' && !word.contains('(');
        let address = word.trim_end_matches(is_closing);
        done = start + word.len();
        if !address.ends_with("//") {
            let markup = format!("<{}>", escaped(address));
            found.push((start..start + address.len(), markup));
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Dialect;
    use crate::markup::to_markdown;

    #[test]
    fn converts_formatting_and_back() {
        for (ours, theirs) in [
            ("**bold** *it* ~~no~~", "*bold* _it_ ~no~"),
            ("a < b & c > d", "a &lt; b &amp; c &gt; d"),
            ("> quoted", "&gt; quoted"),
            (
                "[docs](https://a.example/?a=1&b=2)",
                "<https://a.example/?a=1&amp;b=2|docs>",
            ),
            ("see https://a.example/x.", "see <https://a.example/x>."),
            ("`**a** https://a.example`", "`**a** https://a.example`"),
            ("**Größe 🚢**", "*Größe :ship:*"),
            (
                "👋👍🏽 1️⃣ 🇩🇪 ❤️",
                ":wave::+1::skin-tone-4: :one: :de: :heart:",
            ),
            ("© 1 → 日本", "© 1 → 日本"),
        ] {
            assert_eq!(from_markdown(ours, Vec::new()), theirs);
            assert_eq!(to_markdown(theirs, Dialect::Mrkdwn), ours);
        }
        let code = from_markdown("```rust\na < *b*\n```", Vec::new());
        assert_eq!(code, "```\na &lt; *b*\n```");
    }

    #[test]
    fn gives_a_bot_its_text_back_without_marks() {
        for text in [
            "*a,* _b/_ ~!~",
            "# a\n- **b**",
            "x %*% y %*% z",
            "*<https://a.example/>*",
        ] {
            let stored = to_markdown(text, Dialect::StrictMrkdwn);
            assert_eq!(from_markdown(&stored, Vec::new()), text);
        }
    }

    #[test]
    fn converts_text_without_spaces() {
        let text = "これは**「重要」**な点です。**注意：**https://a.exampleを見て";
        let converted = "これは*「重要」*な点です。*注意：*<https://a.example>を見て";
        assert_eq!(from_markdown(text, Vec::new()), converted);
    }

    #[test]
    fn gives_a_bot_the_label_of_a_local_link() {
        let text = "[**a**](#/rooms/1) [https://a.example/b](#/rooms/1/2)";
        assert_eq!(from_markdown(text, Vec::new()), "*a* <https://a.example/b>");
    }

    #[test]
    fn leaves_commands_as_they_are() {
        for text in [
            "calc 2*3*4",
            "open __init__.py",
            "find *.png,*.jpg",
            "deploy snake_case_name  --force\n\n1. now\\_",
            "[a](javascript:b) http://",
        ] {
            assert_eq!(from_markdown(text, Vec::new()), text);
        }
    }

    #[test]
    fn has_only_the_mentions_that_it_is_given() {
        let mention = |range| vec![(range, "<@U1>".to_owned())];
        let text = from_markdown("**@Zoë** <@U2> <!here>", mention(2..7));
        assert_eq!(text, "*<@U1>* &lt;@U2&gt; &lt;!here&gt;");
        for broken in [0..1, 1..9] {
            assert_eq!(from_markdown("ë", mention(broken)), "ë");
        }
    }
}
