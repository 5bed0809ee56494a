//! What holds for every answer of a program.

use crate::incoming::body;
use crate::incoming::properties::check_message;

use super::answer::{to_command, to_message};
use super::request::Reply;

pub(crate) fn check_answer(content_type: &str, bytes: &[u8]) {
    let reply = Reply {
        content_type: content_type.to_owned(),
        body: bytes.to_vec(),
    };
    let payload = body::json(content_type, bytes).unwrap_or_default();
    let answers = [to_command(&reply).ok().flatten(), to_message(&reply)];
    for answer in answers.iter().flatten() {
        check_message(&answer.message);
        // What is meant for the user of a command must not reach the room.
        let extra = payload["extra_responses"].as_array().into_iter().flatten();
        let mut responses = std::iter::once(&payload).chain(extra);
        assert!(!answer.is_for_room || responses.any(|one| one["response_type"] == "in_channel"));
    }
}

#[cfg(test)]
mod tests {
    use proptest::collection::vec;
    use proptest::prelude::*;
    use proptest::sample::select;
    use serde_json::json;

    use super::*;

    const CONTENT_TYPES: [&str; 4] = ["application/json", "text/plain", "text/html", ""];
    const WORDS: &str = "[a-zäß日]{1,8}( [a-zäß日]{1,8}){0,4}";
    /// Pieces of JSON, HTML, forms and markup, with a space between them.
    const PIECES: &str = r#"{"text":" {"text":" ","response_type":"in_channel"} "} "} " { } [ ] \ null
        <html> <!DOCTYPE payload= in_channel ** * ` ``` [a](https://a.example) <https://a.example|b> a ä"#;

    fn reply(content_type: &str, body: String) -> Reply {
        Reply {
            content_type: content_type.to_owned(),
            body: body.into_bytes(),
        }
    }

    proptest! {
        #![proptest_config(testkit::seeded!(256))]

        #[test]
        fn follows_the_response_type_of_json_whatever_its_content_type(
            content_type in select(CONTENT_TYPES.to_vec()),
            text in WORDS,
            kind in select(vec!["in_channel", "ephemeral", "comment", "IN_CHANNEL", ""]),
        ) {
            let payload = json!({"text": text, "response_type": kind});
            let reply = reply(content_type, payload.to_string());
            let answer = to_message(&reply).unwrap();
            assert_eq!(answer.message.texts, [text]);
            assert_eq!(answer.is_for_room, kind == "in_channel");
            assert_eq!(answer.is_comment, kind == "comment");
            assert_eq!(to_command(&reply), Ok(Some(answer)));
        }

        #[test]
        fn shows_plain_text_to_the_user_of_a_command_alone(
            content_type in select(CONTENT_TYPES[1..].to_vec()),
            text in WORDS,
        ) {
            let reply = reply(content_type, format!("{text}\n"));
            let answer = to_command(&reply).unwrap().unwrap();
            assert_eq!(answer.message.texts, [text]);
            assert!(!answer.is_for_room);
            assert_eq!(to_message(&reply), None);
        }

        #[test]
        fn makes_a_valid_message_or_none_of_any_answer(
            content_type in select(CONTENT_TYPES.to_vec()),
            pieces in vec(select(PIECES.split_whitespace().collect::<Vec<_>>()), 0..8),
            end in vec(any::<u8>(), 0..2),
        ) {
            check_answer(content_type, &[pieces.concat().into_bytes(), end].concat());
        }
    }
}
