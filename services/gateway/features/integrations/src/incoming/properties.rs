//! What holds for every body, payload and text that a webhook receives.

use serde_json::Value;

use super::{Dialect, Message, body, read};
use content::links::{address_end, around_code_blocks, host, with_hosts};
use content::markup::{ATOM, to_markdown};
use gateway_core::limits::EMOJI_BYTES_MAX;
use gateway_core::validate;
use gateway_shared::limits::HOOK_MESSAGES_MAX;

const DIALECTS: [Dialect; 3] = [Dialect::Mrkdwn, Dialect::Markdown, Dialect::Plain];
/// The Markdown of a text is at most this many times as long, so the size of a body bounds the memory.
const GROWTH_MAX: usize = 8;

pub(crate) fn check_body(content_type: &str, bytes: &[u8]) {
    if let Some(payload) = body::json(content_type, bytes) {
        assert!(payload.is_object(), "{payload}");
        check_payload(&payload);
    }
}

fn check_payload(payload: &Value) {
    for dialect in DIALECTS {
        match read(payload, dialect) {
            Ok(message) => check_message(&message),
            Err(word) => {
                assert!(["no_text", "too_many_attachments", "msg_too_long"].contains(&word))
            }
        }
    }
}

/// The replicas accept each part: a refusal after the first one would leave half a message.
pub(crate) fn check_message(message: &Message) {
    assert!((1..=HOOK_MESSAGES_MAX).contains(&message.texts.len()));
    assert!(message.emoji.len() <= EMOJI_BYTES_MAX);
    for text in &message.texts {
        assert_eq!(validate::body(text), Ok(()));
    }
    if let [whole] = message.texts.as_slice() {
        check_hosts(whole);
    }
}

pub(crate) fn check_markup(text: &str) {
    for dialect in DIALECTS {
        let markdown = to_markdown(text, dialect);
        assert!(!markdown.contains(ATOM), "{markdown:?}");
        assert!(markdown.len() <= GROWTH_MAX * text.len(), "{markdown:?}");
        check_hosts(&with_hosts(&markdown));
    }
}

/// Each link has its host or its address as its text, or its host behind it.
fn check_hosts(text: &str) {
    for (prose, _) in around_code_blocks(text) {
        check_hosts_in_prose(prose);
    }
}

fn check_hosts_in_prose(text: &str) {
    for (at, sign) in text.match_indices("](") {
        let (before, after) = (&text[..at], &text[at + sign.len()..]);
        let Some((address, rest)) = address_end(after).map(|end| after.split_at(end)) else {
            continue;
        };
        let Some(host) = host(address) else {
            continue;
        };
        let is_text = |seen: &str| before.ends_with(&format!("[{seen}"));
        let behind = rest[1..].trim_start_matches(['*', '_', '~']);
        assert!(
            is_text(&host) || is_text(address) || behind.starts_with(&format!(" ({host})")),
            "{host} is hidden in {text:?}"
        );
    }
}

#[cfg(test)]
mod tests {
    use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
    use proptest::collection::vec;
    use proptest::prelude::*;
    use proptest::sample::select;
    use serde_json::json;

    use super::*;

    const SIGNS: &str = "* ** _ ~ ` `` ``` < > | [ ] ]( ( ) : &lt; &gt; &amp; >>> <!here> <!date^1^ <@ <# \
                         :fire: :x https:// https://a.example/ https:b.example/ mailto: www. \
                         [a](https://c.example) ](mailto: ](https:b.example/ h a ä 🔥 \u{fdd0} \u{85}";
    const KEYS: &str = "text text text type type type blocks attachments elements elements fields \
                        title value short color actions accessory rows url style bold name footer \
                        fallback image_url title_link author_name icon_emoji username";
    const TYPES: &str = "section header context actions image markdown table divider mrkdwn button \
                         rich_text rich_text_list rich_text_quote rich_text_preformatted text link \
                         emoji broadcast date ordered #f00 #daa038";

    fn one_of(words: &'static str) -> impl Strategy<Value = &'static str> {
        select(words.split(' ').collect::<Vec<_>>())
    }

    /// Signs of markup in any order.
    fn signs() -> impl Strategy<Value = String> {
        let piece = prop_oneof![8 => one_of(SIGNS), 1 => Just(" "), 1 => Just("\n")];
        vec(piece, 0..24).prop_map(|pieces| pieces.concat())
    }

    fn object(fields: Vec<(&'static str, Value)>) -> Value {
        let fields = fields.into_iter();
        Value::Object(fields.map(|(key, value)| (key.to_owned(), value)).collect())
    }

    /// The names of Slack's fields, with values of any type.
    fn any_value() -> impl Strategy<Value = Value> {
        let leaf = prop_oneof![
            4 => signs().prop_map(Value::String),
            2 => one_of(TYPES).prop_map(|word| json!(word)),
            1 => select(vec![json!(null), json!(true), json!(u64::MAX), json!(-0.5)]),
        ];
        leaf.prop_recursive(4, 48, 4, |inner| {
            let fields = (one_of(TYPES), vec((one_of(KEYS), inner.clone()), 0..5));
            let typed = fields.prop_map(|(kind, mut fields)| {
                fields.insert(0, ("type", json!(kind)));
                object(fields)
            });
            prop_oneof![2 => typed, 1 => vec(inner, 0..4).prop_map(Value::Array)]
        })
    }

    /// A word, code, link, mention or emoji, with or without formatting: as Slack writes it, and as
    /// Markdown.
    fn formatted() -> impl Strategy<Value = (String, String)> {
        const WORDS: [(&str, &str); 9] = [
            ("W", "W"),
            ("W_W", "W_W"),
            ("W &lt; W", "W < W"),
            ("`*W* _W_ :x:`", "`*W* _W_ :x:`"),
            ("<https://a.example/W|W>", "[W](https://a.example/W)"),
            ("https://a.example/_W_/W", "https://a.example/_W_/W"),
            ("<@U1|W>", "@W"),
            ("<!here>", "@here"),
            (":fire:", "🔥"),
        ];
        const MARKS: [(&str, &str); 4] = [("", ""), ("*", "**"), ("_", "*"), ("~", "~~")];
        let parts = (
            select(WORDS.to_vec()),
            select(MARKS.to_vec()),
            "[a-gäß日]{1,6}",
        );
        parts.prop_map(|(pattern, mark, word)| {
            let write =
                |pattern: &str, mark: &str| [mark, pattern, mark].concat().replace('W', &word);
            (write(pattern.0, mark.0), write(pattern.1, mark.1))
        })
    }

    /// Each place in a block at which a sender can put a text.
    fn blocks_with(word: &str) -> Vec<Value> {
        let text = json!({"type": "mrkdwn", "text": word});
        let rich = |kind: &str| {
            let elements = [json!({"type": "text", "text": word, "style": {"bold": true}})];
            json!({"type": "rich_text", "elements": [{"type": kind, "elements": elements}]})
        };
        let button = json!({"type": "button", "text": text, "url": "https://a.example"});
        vec![
            json!({"type": "header", "text": text}),
            json!({"type": "section", "text": text}),
            json!({"type": "section", "fields": [text]}),
            json!({"type": "section", "accessory": button}),
            json!({"type": "context", "elements": [text]}),
            json!({"type": "actions", "elements": [button]}),
            json!({"type": "markdown", "text": word}),
            json!({"type": "image", "alt_text": word, "image_url": "https://a.example"}),
            json!({"type": "table", "rows": [[text]]}),
            rich("rich_text_section"),
            rich("rich_text_list"),
            rich("rich_text_quote"),
            rich("rich_text_preformatted"),
        ]
    }

    /// The same for an attachment.
    fn attachments_with(word: &str) -> Vec<Value> {
        let keys = [
            "pretext",
            "author_name",
            "title",
            "text",
            "footer",
            "fallback",
        ];
        let mut all = Vec::from(keys.map(|key| object(vec![(key, json!(word))])));
        all.push(json!({"fields": [{"title": word, "value": 1}], "color": "good"}));
        all.push(json!({"fields": [{"value": word, "short": true}]}));
        let blocks = blocks_with(word).into_iter();
        all.extend(blocks.map(|block| json!({"blocks": [block]})));
        all
    }

    proptest! {
        #![proptest_config(testkit::seeded!(256))]

        #[test]
        fn reads_the_same_payload_from_every_packing(text in "([\"\\\\&=+% \\n\\t{}a-c]|\\PC){0,24}") {
            let payload = json!({"text": text});
            let written = payload.to_string();
            let encoded = utf8_percent_encode(&written, NON_ALPHANUMERIC).to_string();
            let part = "--b\r\nContent-Disposition: form-data; name=\"payload\"\r\n\r\n";
            // A shell script escapes neither line breaks nor tabs.
            let by_shell = text.replace('\\', "\\\\").replace('"', "\\\"");
            let form = "application/x-www-form-urlencoded";
            for (kind, packed) in [
                ("application/json", format!("\u{feff} {written}\r\n")),
                (form, format!("a=1&payload={encoded}&b=2")),
                (form, format!("payload={}", encoded.replace("%20", "+"))),
                (form, format!("{{\"text\":\"{by_shell}\"}}")),
                ("multipart/form-data; boundary=b", format!("{part}{written}\r\n--b--")),
            ] {
                let found = body::json(kind, packed.as_bytes());
                assert_eq!(found.as_ref(), Some(&payload), "{packed}");
            }
        }

        #[test]
        fn finds_a_valid_message_or_none_in_a_damaged_body(
            text in signs(),
            at in any::<prop::sample::Index>(),
            byte in any::<u8>(),
        ) {
            let mut bytes = json!({"text": text}).to_string().into_bytes();
            let at = at.index(bytes.len());
            assert_eq!(body::json("", &bytes[..at]), None, "a part is no payload");
            bytes[at] = byte;
            check_body("", &bytes);
        }

        #[test]
        fn makes_a_valid_message_or_none_of_any_payload(
            blocks in vec(any_value(), 0..3),
            attachment in vec((one_of(KEYS), any_value()), 0..4),
            mut fields in vec((one_of(KEYS), any_value()), 0..2),
        ) {
            fields.insert(0, ("blocks", Value::Array(blocks)));
            fields.insert(0, ("attachments", object(attachment)));
            check_payload(&object(fields));
        }

        #[test]
        fn shows_every_text_of_a_payload_in_its_order(
            blocks in vec(any::<prop::sample::Index>(), 1..6),
            attachments in vec(any::<prop::sample::Index>(), 0..6),
            dialect in select(DIALECTS.to_vec()),
        ) {
            let mut words = Vec::new();
            let mut place = |index: &prop::sample::Index, places: fn(&str) -> Vec<Value>| {
                let word = format!("word{}x", words.len());
                let mut places = places(&word);
                words.push(word);
                places.swap_remove(index.index(places.len()))
            };
            let blocks: Vec<Value> = blocks.iter().map(|one| place(one, blocks_with)).collect();
            let attachments = attachments.iter().map(|one| place(one, attachments_with));
            let attachments: Vec<Value> = attachments.collect();
            let payload = json!({"blocks": blocks, "attachments": attachments});
            let shown = read(&payload, dialect).unwrap().texts.concat();
            let mut rest = shown.as_str();
            for word in &words {
                rest = rest.split_once(word.as_str()).expect(&shown).1;
            }
        }

        #[test]
        fn translates_the_markup_of_slack(parts in vec((formatted(), "[ \\n]"), 1..8)) {
            let (mut theirs, mut ours) = (String::new(), String::new());
            for ((slack, markdown), space) in parts {
                theirs.extend([slack, space.clone()]);
                ours.extend([markdown, space]);
            }
            assert_eq!(to_markdown(&theirs, Dialect::Mrkdwn), ours, "{theirs:?}");
        }

        #[test]
        fn hides_no_host_behind_any_markup(text in signs()) {
            check_markup(&text);
        }
    }

    proptest! {
        #![proptest_config(testkit::seeded!(48))]

        #[test]
        fn splits_long_texts_into_valid_messages_without_loss(
            runs in vec((select(vec!["a", "ä", "🔥", " ", "\n", "b ", " (", "```\n"]), 1..20_000_usize), 1..4),
        ) {
            let runs: String = runs.iter().map(|(piece, count)| piece.repeat(*count)).collect();
            let text = format!("begin{runs}end");
            let payload = json!({"blocks": [{"type": "markdown", "text": text}]});
            let message = read(&payload, Dialect::Markdown).unwrap();
            check_message(&message);
            // Code is closed at the end of a part, and opened again in the next one.
            let letters = |text: &str| text.replace([' ', '\n', '`'], "");
            assert!(letters(&message.texts.concat()) == letters(&text));
        }
    }
}
