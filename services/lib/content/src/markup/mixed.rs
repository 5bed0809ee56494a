//! Recognises Markdown in mrkdwn text. Integrations such as Grafana send this mixture.

use super::ATOM;
use super::signs::{first, last};
use super::tokens::{Token, tokens};
use crate::Dialect;

/// Whether a text has Markdown's bold, strikethrough or links outside of code and URLs.
pub fn is_markdown(text: &str) -> bool {
    has_inline(&prose(text))
}

/// As [`is_markdown`], but blocks and rarer inline notation count too.
pub(super) fn has_markdown(text: &str) -> bool {
    let prose = prose(text);
    // Chinese and Japanese have no spaces around bold text.
    let opens_bold = prose.match_indices("**").any(|(at, _)| {
        let after = &prose[at + 2..];
        let after = after.strip_prefix('*').unwrap_or(after);
        !last(&prose[..at]).is_ascii_alphanumeric()
            && first(after).is_alphanumeric()
            && after.contains("**")
    });
    has_inline(&prose)
        || opens_bold
        || prose.contains("](mailto:")
        || prose.lines().any(starts_block)
}

/// Tells `# set the proxy` from `# Report`.
pub(super) fn is_comment(line: &str) -> bool {
    let text = line.trim_start().strip_prefix("# ");
    text.is_some_and(|text| text.starts_with(char::is_lowercase))
}

fn prose(text: &str) -> String {
    let atom = ATOM.to_string();
    let parts = tokens(text, Dialect::Markdown).into_iter();
    parts
        .map(|(source, token)| match token {
            Token::Text => source,
            _ => &atom,
        })
        .collect()
}

fn has_inline(text: &str) -> bool {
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

fn starts_block(line: &str) -> bool {
    let line = line
        .trim_start_matches("&gt;")
        .trim_start_matches('>')
        .trim();
    let has_sign = line.split_once(' ').is_some_and(|(word, _)| {
        let number = word.strip_suffix(['.', ')']);
        matches!(word, "-" | "*" | "•" | ">")
            || number.is_some_and(|number| number.parse::<u8>().is_ok())
            || word.bytes().all(|byte| byte == b'#') && !is_comment(line)
    });
    let is_rule = line.len() > 2 && line.chars().all(|c| "-|: ".contains(c));
    has_sign || is_rule || line.contains('\t')
}

#[cfg(test)]
mod tests {
    use crate::Dialect::{Mrkdwn, StrictMrkdwn};
    use crate::markup::tests::visible;
    use crate::markup::to_markdown;

    #[test]
    fn keeps_markdown_from_integrations_but_not_from_exports() {
        for text in [
            "Build **failed** on ~~main~~",
            "[a](https://a.example/_x_),[https://b.example](https://b.example)",
            "# Report",
            "#### weather",
            "- a\n  - b",
            "1. a\n2. b",
            "| a | b |\n|:--|--:|\n| 1 | 2 |",
            "a\tb\n1\t2",
            "***a***",
            "状態は**失敗**です",
            "[a](mailto:a@b.example)",
            "> a\n> > b",
        ] {
            assert_eq!(to_markdown(text, Mrkdwn), text);
            assert_ne!(to_markdown(text, StrictMrkdwn), text);
        }
    }

    #[test]
    fn loses_no_comment_and_no_line_of_code() {
        for (theirs, ours) in [
            ("# set it\n- *a* $_.b $_.c", "␛# set it\n- **a** $_.b $_.c"),
            ("```ls\npwd```", "```\nls\npwd\n```"),
        ] {
            assert_eq!(visible(&to_markdown(theirs, Mrkdwn)), ours);
        }
    }
}
