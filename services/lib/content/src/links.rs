//! Links in Markdown. What a link says may be false, so its host is always seen.

use percent_encoding::percent_encode_byte;
use url::Url;

use crate::scripts::without_sentence;

/// Whether the text may start with the target of `[text](…)`.
pub(crate) fn starts_target(text: &str) -> bool {
    ["http:", "https:", "mailto:", "#/rooms/"]
        .iter()
        .any(|scheme| {
            text.get(..scheme.len())
                .is_some_and(|start| start.eq_ignore_ascii_case(scheme))
        })
}

/// Whether the web app links to this URL (web/src/core/markdown/address.ts).
pub(crate) fn is_clickable(url: &str) -> bool {
    starts_target(url)
        && Url::parse(&encoded(url))
            .is_ok_and(|url| url.username().is_empty() && url.password().is_none())
}

/// Whether the web app finds the whole URL in running text.
pub(crate) fn can_be_bare(url: &str) -> bool {
    let rest = url
        .strip_prefix("https://")
        .or_else(|| url.strip_prefix("http://"));
    let is_safe = |c: char| match c.is_ascii() {
        true => c.is_ascii_graphic() && !"<>\"`\\*[]{}".contains(c),
        false => c.is_alphabetic() && !('\u{3000}'..='\u{303f}').contains(&c),
    };
    rest.is_some_and(|rest| rest.starts_with(char::is_alphanumeric) && rest.chars().all(is_safe))
        && !url.ends_with(|c| ".,;:!?'_~|".contains(c))
        && without_sentence(url) == url
        && address_end(&format!("{url})")) == Some(url.len())
}

/// The URL as the target of `[text](…)`.
pub(crate) fn encoded(url: &str) -> String {
    let mut out = String::with_capacity(url.len());
    for c in url.chars() {
        match c.is_whitespace() || "()<>`\u{feff}".contains(c) {
            true => out.extend(c.to_string().bytes().map(percent_encode_byte)),
            false => out.push(c),
        }
    }
    out
}

/// Whether a link can have this text: its brackets come in pairs, and none of them begins a link.
pub(crate) fn is_balanced(text: &str) -> bool {
    let mut open = 0;
    for c in text.chars() {
        match c {
            '[' => open += 1,
            ']' if open == 0 => return false,
            ']' => open -= 1,
            _ => {}
        }
    }
    open == 0 && !text.contains("](")
}

/// Adds the host to each link that the page shows by another text. The rules are those of
/// web/src/core/markdown/inline.ts.
pub fn with_hosts(text: &str) -> String {
    let parts = around_code_blocks(text).into_iter();
    parts
        .map(|(prose, code)| prose_with_hosts(prose) + code)
        .collect()
}

/// Splits a text into pairs of prose and the code block after it.
///
/// Mistaking prose for code would hide a host. So everything counts as prose from the first fence that is not on
/// a line of its own, or that may be inside a quoted spreadsheet cell.
pub fn around_code_blocks(text: &str) -> Vec<(&str, &str)> {
    const FENCE: &str = "```";
    let (mut parts, mut rest) = (Vec::new(), text);
    let has_cell_end = text.contains("\"\t");
    while let Some((prose, inner)) = rest.split_once(FENCE)
        && let Some((code, after)) = inner.split_once(FENCE)
        && let Some((language, _)) = code.split_once('\n')
        && language.len() <= 32
        && language.chars().all(|c| c.is_ascii_alphanumeric())
        && (prose.is_empty() || prose.ends_with('\n'))
        && code.ends_with('\n')
        && (after.is_empty() || after.starts_with('\n'))
        && !(prose.contains("\t\"") || has_cell_end && prose.contains('"'))
    {
        parts.push((prose, &rest[prose.len()..rest.len() - after.len()]));
        rest = after;
    }
    parts.push((rest, ""));
    parts
}

fn prose_with_hosts(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    let mut rest = text;
    while let Some((before, after)) = rest.split_once("](") {
        out.push_str(before);
        let end = address_end(after);
        let written = end.and_then(|end| after.get(..end)).unwrap_or_default();
        // In `](https:a.example/[bank](https://b.example))` without an opening bracket, the page would
        // show the inner link.
        let address = written.replace("](", "%5D(");
        let Some(host) = host(&address) else {
            out.push_str("](");
            rest = after;
            continue;
        };
        let is_seen = [address.as_str(), host.as_str()].into_iter().any(|seen| {
            let label = out.strip_suffix(seen);
            label.is_some_and(|before| before.ends_with('['))
        });
        out.push_str(&format!("]({address})"));
        rest = after.get(written.len() + 1..).unwrap_or_default();
        // In `**[a](…)**`, the host follows the signs.
        let next = rest.trim_start_matches(['*', '_', '~']);
        let (signs, next) = rest.split_at(rest.len() - next.len());
        if signs.len() <= 3 && !next.starts_with(char::is_alphanumeric) {
            out.push_str(signs);
            rest = next;
        }
        // A bot may send a text again that it has read from the chat.
        let shown = format!(" ({host})");
        if !is_seen && !rest.starts_with(&shown) {
            out.push_str(&shown);
        }
    }
    out.push_str(rest);
    out
}

/// Where the parenthesis closes. An address contains pairs of them, but no nested ones.
pub fn address_end(text: &str) -> Option<usize> {
    let mut is_inner = false;
    for (at, c) in text.char_indices() {
        match c {
            '(' if is_inner => return None,
            '(' => is_inner = true,
            ')' if is_inner => is_inner = false,
            ')' => return Some(at),
            '<' | '>' => return None,
            // For the page, U+0085 is no space.
            c if c.is_whitespace() && c != '\u{85}' => return None,
            _ => {}
        }
    }
    None
}

/// Browsers read `https:evil.example` and `https:/\evil.example` as addresses, too.
pub fn host(address: &str) -> Option<String> {
    let url = Url::parse(address).ok()?;
    match url.scheme() {
        "http" | "https" => url.host_str().map(str::to_owned),
        "mailto" => Some(url.path().to_owned()),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shows_where_links_lead() {
        for (hidden, shown) in [
            (
                "[bank](https://a.example/)",
                "[bank](https://a.example/) (a.example)",
            ),
            (
                "[bank](HTTPS:a.example)",
                "[bank](HTTPS:a.example) (a.example)",
            ),
            (
                "[bank](https:///a.example/`x`)",
                "[bank](https:///a.example/`x`) (a.example)",
            ),
            (
                "[b](https://a.example/(x))",
                "[b](https://a.example/(x)) (a.example)",
            ),
            (
                "[b](mailto:a@b.example)",
                "[b](mailto:a@b.example) (a@b.example)",
            ),
            (
                "**[b](http://a.example)**: c",
                "**[b](http://a.example)** (a.example): c",
            ),
            (
                "[a.example](http://a.example/x)",
                "[a.example](http://a.example/x)",
            ),
            (
                "](https:a.example/[bank](https://b.example))",
                "](https:a.example/[bank%5D(https://b.example)) (a.example)",
            ),
            ("[x](javascript:alert) [y](", "[x](javascript:alert) [y]("),
        ] {
            assert_eq!(with_hosts(hidden), shown);
            assert_eq!(with_hosts(shown), shown);
        }
    }

    #[test]
    fn leaves_code_blocks_alone_unless_they_may_be_prose() {
        let block = "```\n\n[a](https://b.example)\n```";
        assert_eq!(with_hosts(block), block);
        for before in ["> ", "# ", "\u{206a}", "a ```\n", "a\t\"\n", "`"] {
            assert!(with_hosts(&format!("{before}{block}")).contains(" (b.example)"));
        }
    }
}
