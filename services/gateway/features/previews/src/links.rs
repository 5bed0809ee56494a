//! Finds the links of a message that get a preview. Pure.

use linkify::{LinkFinder, LinkKind};
use reqwest::Url;

use content::scripts::without_sentence;
use frames::limits::{LINK_BYTES_MAX, LINK_PREVIEWS_MAX};
use gateway_shared::fetch::is_plain_web_address;

/// The first links outside of code, each as it is written and as an address. `own`: the addresses
/// of the chat itself, whose links the page shows without a request, as it does those of `call_url`.
pub(super) fn find(text: &str, own: &[Url], call_url: &str) -> Vec<(String, Url)> {
    let mut finder = LinkFinder::new();
    finder.kinds(&[LinkKind::Url]);
    let mut found: Vec<(String, Url)> = Vec::new();
    let prose = outside_of_code(text).into_iter();
    for part in prose.flat_map(|part| part.split(ends_link)) {
        for link in finder.links(part) {
            let written = without_sentence(link.as_str());
            let Ok(mut url) = Url::parse(written) else {
                continue;
            };
            if is_call(&url, call_url) {
                continue;
            }
            url.set_fragment(None);
            let is_wanted = written.len() <= LINK_BYTES_MAX
                && is_plain_web_address(&url)
                && !own.iter().any(|own| is_below(&url, own))
                && found.iter().all(|(_, known)| *known != url);
            if is_wanted {
                found.push((written.to_owned(), url));
            }
            if found.len() == LINK_PREVIEWS_MAX {
                return found;
            }
        }
    }
    found
}

/// `call_url`: the team's address for calls, with `{room}` in any of its parts or in none.
fn is_call(url: &Url, call_url: &str) -> bool {
    // Parsing leaves small letters as they are.
    const NAME: &str = "nameofthecall";
    let Ok(example) = Url::parse(&call_url.replace("{room}", NAME)) else {
        return false;
    };
    let mut parts = example.as_str().split(NAME);
    let (Some(before), Some(after)) = (parts.next(), parts.next()) else {
        return is_below(url, &example);
    };
    url.as_str().strip_prefix(before).is_some_and(|rest| {
        let rest = rest.trim_start_matches(|c: char| c.is_ascii_alphanumeric());
        rest.starts_with(after)
    })
}

fn is_below(url: &Url, own: &Url) -> bool {
    let rest = url.path().strip_prefix(own.path().trim_end_matches('/'));
    (url.host() == own.host() && url.port() == own.port())
        && rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

/// Quotation marks, and punctuation that no space separates from a link, as in web/src/core/markdown/address.ts.
fn ends_link(c: char) -> bool {
    "„“”‚‘’«»‹›…،؛؟۔\u{200b}\u{200e}\u{200f}".contains(c)
        || matches!(c, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
        || proto::marks::ALL.contains(&c)
        || matches!(c, '\u{3000}'..='\u{3004}' | '\u{3008}'..='\u{303f}')
        || matches!(c, '\u{ff00}'..='\u{ff0f}' | '\u{ff1a}'..='\u{ff20}')
}

/// Code runs from some backticks to the next as many. A block that is not closed runs to the end.
fn outside_of_code(text: &str) -> Vec<&str> {
    let (mut parts, mut rest) = (Vec::new(), text);
    while let Some(start) = rest.find('`') {
        let (prose, marked) = rest.split_at(start);
        parts.push(prose);
        let code = marked.trim_start_matches('`');
        let mark = &marked[..marked.len() - code.len()];
        rest = match code.split_once(mark) {
            Some((_, after)) => after.trim_start_matches('`'),
            None if mark.len() >= 3 => "",
            None => code,
        };
    }
    parts.push(rest);
    parts
}

#[cfg(test)]
mod tests {
    use super::*;

    fn links(text: &str) -> Vec<String> {
        let own = ["https://team.example/chat/".parse().unwrap()];
        let found = find(text, &own, "").into_iter();
        found.map(|(written, _)| written).collect()
    }

    #[test]
    fn finds_a_link_within_a_sentence() {
        for text in [
            "see https://a.example/x.",
            "(https://a.example/x)",
            "[the plan](https://a.example/x), please",
            "**https://a.example/x**",
            "„https://a.example/x“",
            "これ、https://a.example/x。どう",
            "詳細は**https://a.example/x**を見て",
            "`code` https://a.example/x `more`",
            "it`s https://a.example/x",
            "https://a.example/x and https://a.example/x#part",
        ] {
            assert_eq!(links(text), ["https://a.example/x"], "{text}");
        }
    }

    #[test]
    fn leaves_out_code_passwords_and_the_chat_itself() {
        let long = format!("https://a.example/{}", "x".repeat(LINK_BYTES_MAX));
        for text in [
            "`https://a.example/x`",
            "``a ` https://a.example/x``",
            "```sh\ncurl https://a.example/x\n```",
            "```\nhttps://a.example/x",
            "https://ann:secret@a.example/x",
            "ftp://a.example/x",
            "https://team.example/chat/#/rooms/1",
            "http://team.example/chat",
            long.as_str(),
        ] {
            assert_eq!(links(text), [""; 0], "{text}");
        }
        assert_eq!(links("https://team.example/chatter").len(), 1);
    }

    #[test]
    fn leaves_out_calls_wherever_their_address_has_the_name() {
        for (call_url, call) in [
            ("https://meet.example", "https://meet.example/k7x"),
            (
                "https://meet.example/team-{room}",
                "https://meet.example/team-k7x",
            ),
            (
                "https://meet.example/join?id={room}&a=1",
                "https://meet.example/join?id=k7x&a=1",
            ),
            (
                "https://meet.example/#/{room}",
                "https://meet.example/#/k7x",
            ),
            ("https://{room}.meet.example", "https://k7x.meet.example/"),
        ] {
            let found = find(&format!("{call} https://a.example"), &[], call_url);
            let written: Vec<&str> = found.iter().map(|(written, _)| written.as_str()).collect();
            assert_eq!(written, ["https://a.example"], "{call_url}");
        }
    }

    #[test]
    fn takes_the_first_three() {
        let all = ["a", "b", "c", "d"].map(|host| format!("https://{host}.example"));
        assert_eq!(links(&all.join(" ")), all[..3]);
    }
}
