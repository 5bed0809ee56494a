//! From the markup of Slack, and the links and mentions that Mattermost shares with it, to Markdown.

use proto::names::{inert, slack_id};

use crate::Dialect;
use crate::emoji::with_emoji;
use crate::links::link;

/// Slack escapes these three characters, and no others.
const ENTITIES: [(&str, &str); 3] = [("&lt;", "<"), ("&gt;", ">"), ("&amp;", "&")];
const MARKS: [(char, &str); 3] = [('*', "**"), ('_', "*"), ('~', "~~")];
const FENCE: &str = "```";
/// Stands for code, an address or a mention while the text around it is formatted. Unicode
/// guarantees that it is no character.
pub const ATOM: char = '\u{fdd0}';

pub fn to_markdown(text: &str, dialect: Dialect) -> String {
    let (text, atoms) = without_atoms(&text.replace(ATOM, ""), dialect);
    let mut atoms = atoms.iter();
    if dialect != Dialect::Mrkdwn {
        let text = match dialect {
            Dialect::Plain => unformatted(&text),
            _ => text,
        };
        let lines = text.split('\n').map(|line| with_atoms(line, &mut atoms));
        return lines.collect::<Vec<String>>().join("\n");
    }
    let mut lines = Vec::new();
    let mut is_quote_to_end = false;
    for line in marked(&text, MARKS.len()).split('\n') {
        let to_end = line
            .strip_prefix("&gt;&gt;&gt;")
            .or_else(|| line.strip_prefix(">>>"));
        is_quote_to_end |= to_end.is_some();
        let quoted = to_end
            .or_else(|| line.strip_prefix("&gt;"))
            .or_else(|| line.strip_prefix('>'));
        let shown = with_atoms(quoted.unwrap_or(line), &mut atoms);
        if quoted.is_some() || is_quote_to_end {
            lines.extend(shown.trim().split('\n').map(|line| format!("> {line}")));
        } else {
            lines.push(shown);
        }
    }
    lines.join("\n")
}

/// Text without formatting, as in titles. Links and mentions count there, too.
pub fn plain(text: &str) -> String {
    to_markdown(text, Dialect::Markdown)
}

/// Text whose `*`, `_` and `~` must be seen as they are. The page has no escape character, so a word
/// in which they could format becomes code.
fn unformatted(text: &str) -> String {
    let is_mark = |c: char| MARKS.iter().any(|(mark, _)| *mark == c);
    let words = text.split_inclusive(char::is_whitespace).map(|spaced| {
        let word = spaced.trim_end();
        let core = word.trim_matches(|c: char| !c.is_alphanumeric() && !is_mark(c));
        let is_marked = core.starts_with(is_mark) || core.ends_with(is_mark) || core.contains("**");
        let is_text = core.contains(char::is_alphanumeric) && !word.contains(['`', ATOM]);
        match is_marked && is_text {
            true => spaced.replacen(word, &format!("`{word}`"), 1),
            false => spaced.to_owned(),
        }
    });
    words.collect()
}

/// Whether a text has, outside of code and addresses, formatting that only Markdown has.
pub fn is_markdown(text: &str) -> bool {
    let (text, _) = without_atoms(text, Dialect::Markdown);
    let encloses = |sign: &str| {
        text.match_indices(sign).any(|(at, _)| {
            let (before, after) = (&text[..at], &text[at + sign.len()..]);
            !before.ends_with(char::is_alphanumeric)
                && after.starts_with(|c: char| !c.is_whitespace() && !sign.contains(c))
                && after.contains(sign)
        })
    };
    encloses("**") || encloses("~~") || text.contains(&format!("]({ATOM}"))
}

/// Replaces what must not be formatted by [`ATOM`], and returns it converted.
fn without_atoms(text: &str, dialect: Dialect) -> (String, Vec<String>) {
    let (mut out, mut atoms) = (String::with_capacity(text.len()), Vec::new());
    let mut rest = text;
    while let Some((before, from)) = rest.find(['`', '<', 'h']).map(|at| rest.split_at(at)) {
        out.push_str(before);
        let found = match from.as_bytes().first() {
            Some(b'`') => code(from, dialect),
            Some(b'<') => tag(from),
            _ => address(from),
        };
        rest = match found {
            Some((atom, after)) => {
                atoms.push(atom);
                out.push(ATOM);
                after
            }
            None => {
                let (sign, after) = from.split_at(1);
                out.push_str(sign);
                after
            }
        };
    }
    out.push_str(rest);
    (out, atoms)
}

fn with_atoms<'a>(line: &str, atoms: &mut impl Iterator<Item = &'a String>) -> String {
    let mut parts = line.split(ATOM);
    let mut out = with_emoji(&unescaped(parts.next().unwrap_or_default()));
    for part in parts {
        let atom = atoms.next().map_or("", String::as_str);
        let is_block = atom.starts_with(FENCE);
        // To trim the beginning, too, would read the same spaces again for each block.
        if is_block && !out.trim_end().is_empty() {
            out.push('\n');
        }
        out.push_str(atom);
        if is_block && !part.trim().is_empty() {
            out.push('\n');
        }
        out.push_str(&with_emoji(&unescaped(part)));
    }
    out
}

/// Code at the beginning of the text, and what follows it.
pub(crate) fn code(text: &str, dialect: Dialect) -> Option<(String, &str)> {
    let literal = |code: &str| match dialect {
        Dialect::Mrkdwn | Dialect::Plain => unescaped(code),
        Dialect::Markdown => code.to_owned(),
    };
    if let Some(inner) = text.strip_prefix(FENCE) {
        // Senders shorten long messages, and with them the end of the code.
        let (code, after) = inner.split_once(FENCE).unwrap_or((inner, ""));
        let (first, others) = code.split_once('\n').unwrap_or(("", code));
        let (language, code) = match dialect {
            Dialect::Markdown if !first.contains(' ') => (first.trim(), others),
            _ => ("", code),
        };
        let code = literal(code.trim_matches('\n'));
        return Some((format!("{FENCE}{language}\n{code}\n{FENCE}"), after));
    }
    let ticks = if text.starts_with("``") { "``" } else { "`" };
    let (code, after) = text.strip_prefix(ticks)?.split_once(ticks)?;
    if code.contains('\n') {
        return None;
    }
    let reference = code
        .strip_prefix('<')
        .and_then(|code| code.strip_suffix('>'));
    let reference = reference.filter(|tag| tag.contains("://") && !tag.contains('<'));
    let shown = match reference.and_then(|tag| tag.split_once('|')) {
        Some((url, label)) => link(&format!("`{}`", literal(label)), &unescaped(url)),
        None => format!("{ticks}{}{ticks}", literal(code)),
    };
    Some((shown, after))
}

/// An address that is no link yet: its signs are no formatting.
fn address(text: &str) -> Option<(String, &str)> {
    if !text.starts_with("https://") && !text.starts_with("http://") {
        return None;
    }
    let end = text.find(|c: char| c.is_whitespace() || "<>`|\"".contains(c));
    let address = text.get(..end.unwrap_or(text.len()))?;
    let address = address.trim_end_matches(['*', '_', '~']);
    Some((unescaped(address), text.get(address.len()..)?))
}

pub(crate) fn tag(text: &str) -> Option<(String, &str)> {
    let inner = text.strip_prefix('<')?;
    let (tag, after) = inner.split_at(inner.find(['<', '>'])?);
    Some((reference(tag)?, after.strip_prefix('>')?))
}

/// What `<…>` stands for: a link, a person, a room, a group or a date.
fn reference(tag: &str) -> Option<String> {
    let (target, label) = tag.split_once('|').unwrap_or((tag, ""));
    let label = with_emoji(&unescaped(label));
    // As in `a <- b` and `x <# of y>`.
    let is_spaced = target.contains(char::is_whitespace);
    if is_spaced && !target.contains("://") && !target.starts_with("!date^") {
        return None;
    }
    Some(match target.chars().next()? {
        '!' => match target {
            "!here" => "@here".to_owned(),
            "!channel" | "!group" | "!everyone" | "!all" => "@room".to_owned(),
            _ if target.contains('^') => label,
            _ => return None,
        },
        // An unresolved id must not match an account or room that is named like it.
        sign @ ('@' | '#') if label.is_empty() && slack_id(&target[1..], "UCD").is_some() => {
            format!("{sign}{}", inert(&target[1..]))
        }
        '@' if label.is_empty() => target.to_owned(),
        '@' => format!("@{}", label.trim_start_matches('@')),
        '#' if label.is_empty() => target.to_owned(),
        '#' => format!("#{}", label.trim_start_matches('#')),
        _ if target.starts_with("mailto:") || target.starts_with("tel:") => {
            target.split_once(':')?.1.to_owned()
        }
        _ if target.contains("://") => {
            let url = unescaped(target);
            let bold = label
                .strip_prefix('*')
                .and_then(|text| text.strip_suffix('*'));
            match bold.filter(|text| !text.contains('*')) {
                Some(text) => format!("**{}**", link(text, &url)),
                None => link(&marked(&label, MARKS.len()), &url),
            }
        }
        _ if target.starts_with("www.") => link(&label, &format!("http://{target}")),
        _ => return None,
    })
}

/// Formatting is nested `depth` times at most: there are no more kinds.
fn marked(text: &str, depth: usize) -> String {
    let chars: Vec<char> = text.chars().collect();
    let mut out = String::new();
    // Up to here, no formatting of this kind ends: otherwise many marks in a long line cost too much.
    let mut endless = [0; MARKS.len()];
    let mut at = 0;
    while let Some(&c) = chars.get(at) {
        let kind = MARKS.iter().position(|(sign, _)| *sign == c);
        let kind = kind.filter(|_| depth > 0 && begins(&chars, at));
        at += 1;
        let (Some((_, ours)), Some(endless)) = (
            kind.and_then(|kind| MARKS.get(kind)),
            kind.and_then(|kind| endless.get_mut(kind)),
        ) else {
            out.push(c);
            continue;
        };
        let found = match at < *endless {
            true => None,
            false => (at + 1..chars.len())
                .take_while(|end| chars.get(*end) != Some(&'\n'))
                .find(|end| ends(&chars, *end, c)),
        };
        match found {
            Some(end) => {
                let inner: String = chars.get(at..end).unwrap_or_default().iter().collect();
                out.push_str(&format!("{ours}{}{ours}", marked(&inner, depth - 1)));
                at = end + 1;
            }
            None => {
                out.push(c);
                if at >= *endless {
                    let line = chars.iter().skip(at).take_while(|c| **c != '\n');
                    *endless = at + line.count() + 1;
                }
            }
        }
    }
    out
}

/// Marks count at the borders of words only.
fn begins(chars: &[char], at: usize) -> bool {
    let before = at.checked_sub(1).and_then(|before| chars.get(before));
    let (mark, after) = (chars.get(at), chars.get(at + 1));
    before.is_none_or(|c| !c.is_alphanumeric() && Some(c) != mark)
        && after.is_some_and(|c| !c.is_whitespace() && Some(c) != mark)
}

fn ends(chars: &[char], at: usize, mark: char) -> bool {
    let before = at.checked_sub(1).and_then(|before| chars.get(before));
    chars.get(at) == Some(&mark)
        && before.is_some_and(|c| !c.is_whitespace())
        && chars
            .get(at + 1)
            .is_none_or(|c| !c.is_alphanumeric() && *c != mark)
}

pub(crate) fn unescaped(text: &str) -> String {
    let mut text = text.to_owned();
    for (entity, sign) in ENTITIES {
        text = text.replace(entity, sign);
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::links::with_hosts;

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
                "****[1](https://a.example/x)****",
            ),
            ("<https://a.example/x|`1f`>", "[`1f`](https://a.example/x)"),
            ("`<https://a.example/x|1f>`", "[`1f`](https://a.example/x)"),
            (
                "<https://a.example/?a=1&amp;b=2>",
                "https://a.example/?a=1&b=2",
            ),
            ("*https://a.example/_x_/*", "**https://a.example/_x_/**"),
            ("<javascript:alert(1)|x>", "<javascript:alert(1)|x>"),
            ("<www.a.example|x>", "[x](http://www.a.example)"),
            ("<!channel|x> <!subteam^S1|@crew>", "@room @crew"),
            ("<!here> <!here|here> <!everyone>", "@here @here @room"),
            ("<!date^17^{date} at {time}|9 March>", "9 March"),
            (
                "<@U1|ben> <#C1|ops> <mailto:a@b.example|a>",
                "@ben #ops a@b.example",
            ),
            (
                "a < b > c 1 <2 `<>|<>|` a|b <- [1..2]>",
                "a < b > c 1 <2 `<>|<>|` a|b <- [1..2]>",
            ),
            ("&gt;*a*\nb\n&gt;&gt;&gt;c\nd", "> **a**\nb\n> c\n> d"),
            (":x: `:x:`", "❌ `:x:`"),
        ] {
            assert_eq!(to_markdown(theirs, Dialect::Mrkdwn), ours, "{theirs}");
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
            ("``a`b`` &amp; `&amp;`", "``a`b`` & `&amp;`"),
        ] {
            assert_eq!(to_markdown(theirs, Dialect::Markdown), ours, "{theirs}");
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
