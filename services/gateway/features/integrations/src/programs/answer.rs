//! What a program's answer means: a message, who sees it, or nothing.

use serde_json::{Value, json};

use crate::incoming::{Dialect, Message, body, read};
use frames::ids::RoomId;
use gateway_core::replicas::Replicas;
use gateway_shared::limits::HOOK_MESSAGES_MAX;

use super::request::{Failure, Reply};

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Answer {
    pub(crate) message: Message,
    /// For everyone in the room; otherwise for the user of the slash command alone.
    pub(crate) is_for_room: bool,
    /// A reply to the message that triggered a webhook, as Mattermost has it.
    pub(super) is_comment: bool,
    /// Texts for the user of the slash command alone, beside a message for the room.
    aside: Vec<String>,
}

impl Answer {
    /// Never fails, because the integration has already acted and the request must not be retried.
    pub(super) async fn resolve_mentions(&mut self, replicas: &Replicas, room: RoomId) {
        let count = self.message.texts.len();
        self.message.texts.append(&mut self.aside);
        if let Err(error) = self.message.resolve_mentions(replicas, room).await {
            tracing::info!(?error, "cannot resolve mentions, will show their ids");
        }
        self.aside = self.message.texts.split_off(count);
    }

    /// What the user of the command alone sees. It includes the room's message if that was not posted.
    pub(super) fn for_caller(mut self, is_posted: bool) -> Option<Self> {
        if is_posted {
            self.message.texts.clear();
        }
        self.message.texts.append(&mut self.aside);
        Some(self).filter(|answer| !answer.message.texts.is_empty())
    }
}

/// The answer to a slash command. `None`: the program has nothing to say.
pub(super) fn to_command(reply: &Reply) -> Result<Option<Answer>, Failure> {
    let text = body::text(&reply.content_type, &reply.body);
    let text = text.trim();
    if text.starts_with('{')
        && let Some(payload) = body::json(&reply.content_type, &reply.body)
    {
        return from_payload(&payload).or(Err(Failure::Unreadable));
    }
    if reply.content_type.contains("json") {
        return match serde_json::from_str(text) {
            Ok(Value::String(text)) => Ok(from_text(&text)),
            // `null`, `true` and `[]` only confirm the command.
            Ok(_) => Ok(None),
            Err(_) if text.is_empty() => Ok(None),
            Err(_) => Err(Failure::Unreadable),
        };
    }
    // The page of a proxy or of a sign-in. The content type says nothing: some frameworks send every text
    // as HTML.
    let begin: String = text.chars().take(14).collect();
    match begin.to_ascii_lowercase().as_str() {
        "<!doctype html" => Err(Failure::Unreadable),
        begin if begin.starts_with("<html") => Err(Failure::Unreadable),
        _ => Ok(from_text(text)),
    }
}

/// The answer to a message. Any other text than JSON only confirms it.
pub(super) fn to_message(reply: &Reply) -> Option<Answer> {
    let payload = body::json(&reply.content_type, &reply.body)?;
    from_response(&payload).ok()?
}

/// The answer to a slash command, with Mattermost's `extra_responses`, each of which names its own
/// audience. An error is the word by which Slack's clients know it.
pub(crate) fn from_payload(payload: &Value) -> Result<Option<Answer>, &'static str> {
    let extra = payload["extra_responses"].as_array().into_iter().flatten();
    let (mut for_room, mut for_caller) = (None::<Answer>, None::<Answer>);
    for response in std::iter::once(payload).chain(extra) {
        let Some(answer) = from_response(response)? else {
            continue;
        };
        let collected = match answer.is_for_room {
            true => &mut for_room,
            false => &mut for_caller,
        };
        match collected {
            Some(first) => {
                first.message.texts.extend(answer.message.texts);
                if first.message.texts.len() > HOOK_MESSAGES_MAX {
                    return Err("msg_too_long");
                }
            }
            None => *collected = Some(answer),
        }
    }
    let Some(mut answer) = for_room else {
        return Ok(for_caller);
    };
    answer.aside = for_caller.map_or_else(Vec::new, |aside| aside.message.texts);
    Ok(Some(answer))
}

fn from_response(payload: &Value) -> Result<Option<Answer>, &'static str> {
    let message = match read(payload, Dialect::guess(payload)) {
        Ok(message) => message,
        Err("no_text") => return Ok(None),
        Err(word) => return Err(word),
    };
    Ok(Some(Answer {
        message,
        is_for_room: payload["response_type"] == "in_channel",
        is_comment: payload["response_type"] == "comment",
        aside: Vec::new(),
    }))
}

fn from_text(text: &str) -> Option<Answer> {
    from_payload(&json!({ "text": text })).ok()?
}

#[cfg(test)]
mod tests {
    use super::*;

    fn reply(content_type: &str, body: &str) -> Reply {
        Reply {
            content_type: content_type.to_owned(),
            body: body.as_bytes().to_vec(),
        }
    }

    #[test]
    fn reads_answers_to_commands() {
        for (kind, body, text, is_for_room) in [
            (
                "text/plain",
                "Berth *4* is free",
                "Berth **4** is free",
                false,
            ),
            // What Flask and Express send for a text.
            ("text/html; charset=utf-8", "Größe <3\n", "Größe <3", false),
            ("application/json", r#"{"text":"a"}"#, "a", false),
            (
                "text/plain",
                r#"{"text":"a","response_type":"in_channel"}"#,
                "a",
                true,
            ),
            ("application/json", r#""a""#, "a", false),
            (
                "application/json",
                r#"{"text":"**a** [b](c) *d*"}"#,
                "**a** [b](c) *d*",
                false,
            ),
            ("text/plain", "{curly} text", "{curly} text", false),
        ] {
            let answer = to_command(&reply(kind, body)).expect(body).expect(body);
            assert_eq!(answer.message.texts, [text], "{body}");
            assert_eq!(answer.is_for_room, is_for_room, "{body}");
        }
        for (kind, nothing) in [
            ("text/plain", ""),
            ("application/json", ""),
            ("application/json", "{}"),
            ("application/json", "null"),
            (
                "application/json",
                r#"{"response_type":"in_channel","text":""}"#,
            ),
        ] {
            assert_eq!(to_command(&reply(kind, nothing)), Ok(None), "{nothing}");
        }
        for (kind, unreadable) in [
            ("text/html", "<!DOCTYPE html><title>502</title>"),
            ("text/html", " <html><body>Sign in</body></html>"),
            ("application/json", "{\"text\": "),
        ] {
            let read = to_command(&reply(kind, unreadable));
            assert_eq!(read, Err(Failure::Unreadable), "{unreadable}");
        }
    }

    #[test]
    fn reads_markdown_only_where_it_formats() {
        for (text, shown) in [
            ("*a* `2**8` `b[0](c)`", "**a** `2**8` `b[0](c)`"),
            (
                "*a* 2**8 + 2**9, b[0](c)",
                "**a** 2\u{206a}*\u{206a}*8 + 2\u{206a}*\u{206a}*9, b[0](c)",
            ),
            ("*a*\n```**b**```", "**a**\n```\n**b**\n```"),
            ("*a* ~~b~~", "*a* ~~b~~"),
            (
                "*a* [b](https://c.example)",
                "*a* [b](https://c.example) (c.example)",
            ),
        ] {
            assert_eq!(from_text(text).expect(text).message.texts, [shown]);
        }
    }

    #[test]
    fn posts_only_json_in_answer_to_messages() {
        for confirmation in ["ok", "", "<html>", "{}", "[]", r#"{"message":"done"}"#] {
            assert_eq!(to_message(&reply("text/plain", confirmation)), None);
        }
        let comment = r#"{"text":"a","response_type":"comment"}"#;
        let answer = to_message(&reply("application/json", comment)).expect("an answer");
        assert!(answer.is_comment);
    }
}
