//! What a bot wants to say, as our message: Markdown for everyone, and the blocks for the page.

use std::collections::BTreeSet;

use content::links::with_hosts;
use content::parts::split;
use content::payload::{self, text};
use content::references::add_names;
use content::{Dialect, markup};
use proto::limits::{BLOCKS_BYTES_MAX, MESSAGE_BYTES_MAX};
use proto::v1::{EditMessage, MessagePosted, PostMessage, command, outcome};
use serde_json::{Value, json};
use tokio::task::spawn_blocking;

use super::actor::Actor;
use super::arguments::Arguments;
use super::failure::Failure;
use super::references;
use crate::limits::BLOCKS_MAX;
use gateway_blocks::Layout;
use gateway_core::errors::Error;
use gateway_shared::limits::{HOOK_ATTACHMENTS_MAX, HOOK_MESSAGES_MAX};

/// The body of a message that has no text yet, or only controls.
pub(super) const NO_TEXT: &str = "…";

#[derive(Clone, Debug, Default)]
pub(super) struct Draft {
    /// Empty if it says nothing. It may be longer than a message.
    pub(super) body: String,
    /// As in `PostMessage`.
    pub(super) blocks: String,
}

/// The parts of a message as a bot sends them.
#[derive(Debug, Default)]
pub(super) struct Content {
    pub(super) text: String,
    pub(super) dialect: Option<Dialect>,
    pub(super) blocks: Vec<Value>,
    pub(super) attachments: Vec<Value>,
}

impl Content {
    pub(super) fn read(arguments: &Arguments) -> Result<Self, Failure> {
        let (text, dialect) = match arguments.text("markdown_text") {
            markdown if !markdown.is_empty() => (markdown, Some(Dialect::Markdown)),
            _ => {
                let is_plain = arguments.flag("mrkdwn") == Some(false);
                (arguments.text("text"), is_plain.then_some(Dialect::Plain))
            }
        };
        let content = Self {
            text,
            dialect,
            blocks: arguments.objects("blocks", "invalid_blocks_format")?,
            attachments: arguments.objects("attachments", "invalid_attachments")?,
        };
        if content.blocks.len() > BLOCKS_MAX {
            let remedy = format!("a message can have at most {BLOCKS_MAX} blocks");
            return Err(Failure::new("invalid_blocks", remedy));
        }
        if content.attachments.len() > HOOK_ATTACHMENTS_MAX {
            let remedy = format!("a message can have at most {HOOK_ATTACHMENTS_MAX} attachments");
            return Err(Failure::new("too_many_attachments", remedy));
        }
        Ok(content)
    }
}

impl Draft {
    /// Looks up the names of the people and rooms that it refers to, as far as the author can see them.
    pub(super) async fn new(author: &Actor, content: Content) -> Result<Self, Failure> {
        let dialect = content.dialect.unwrap_or(Dialect::Mrkdwn);
        let mut payload = json!({ "text": content.text });
        for (name, parts) in [
            ("blocks", content.blocks),
            ("attachments", content.attachments),
        ] {
            if !parts.is_empty() {
                payload[name] = parts.into();
            }
        }
        let names = references::names(author, &payload).await?;
        // A large payload takes too long for a thread that other requests wait for.
        let converted = spawn_blocking(move || {
            add_names(&mut payload, &mut |id| names.get(id).cloned());
            Self::of(payload, dialect)
        });
        converted
            .await
            .map_err(|_| Error::internal("the message cannot be converted"))?
    }

    fn of(mut payload: Value, dialect: Dialect) -> Result<Self, Failure> {
        add_ids(&mut payload, "");
        let has_parts = payload
            .get("blocks")
            .or_else(|| payload.get("attachments"))
            .is_some();
        let mut body = match has_parts {
            true => payload::shown(&payload, Dialect::Mrkdwn),
            false => markup::to_markdown(&text(&payload, "text"), dialect),
        };
        let mut blocks = if has_parts {
            payload.to_string()
        } else {
            String::new()
        };
        let layout = Layout::of_payload(&payload);
        if blocks.len() > BLOCKS_BYTES_MAX {
            if !layout.controls.is_empty() {
                let remedy = format!(
                    "a message with interactive elements can have at most \
                        {BLOCKS_BYTES_MAX} bytes of JSON"
                );
                return Err(Failure::new("msg_blocks_too_long", remedy));
            }
            blocks.clear();
        }
        body = with_hosts(body.trim());
        if !blocks.is_empty() && !layout.blocks.is_empty() {
            // The page shows the blocks, so the body need not be whole.
            body = split(&body, 1).pop().unwrap_or_else(|| NO_TEXT.to_owned());
        }
        Ok(Self { body, blocks })
    }

    pub(super) fn required(self) -> Result<Self, Failure> {
        let failure = || Failure::new("no_text", "a message needs text, blocks or attachments");
        Some(self)
            .filter(|draft| !draft.body.is_empty())
            .ok_or_else(failure)
    }

    /// For what cannot become several messages.
    pub(super) fn whole(self) -> Result<Self, Failure> {
        let remedy = || format!("a message can have at most {MESSAGE_BYTES_MAX} bytes");
        let draft = Some(self).filter(|draft| draft.body.len() <= MESSAGE_BYTES_MAX);
        draft.ok_or_else(|| Failure::new("msg_too_long", remedy()))
    }

    /// Posts it, as several messages if it is long, and returns the first. That one gets the files of `like`.
    pub(super) async fn post(
        self,
        author: &Actor,
        like: PostMessage,
    ) -> Result<MessagePosted, Failure> {
        let mut bodies = split(&self.body, HOOK_MESSAGES_MAX + 1).into_iter();
        if bodies.len() > HOOK_MESSAGES_MAX {
            let remedy = format!("a text is split into at most {HOOK_MESSAGES_MAX} messages");
            return Err(Failure::new("msg_too_long", remedy));
        }
        let first = PostMessage {
            body: bodies.next().unwrap_or_default(),
            blocks: if bodies.len() == 0 {
                self.blocks
            } else {
                String::new()
            },
            ..like.clone()
        };
        let outcome::Result::MessagePosted(posted) =
            author.submit(command::Body::PostMessage(first)).await?
        else {
            return Err(Error::reused_cid().into());
        };
        for body in bodies {
            let files = Vec::new();
            let next = PostMessage {
                body,
                files,
                ..like.clone()
            };
            author.submit(command::Body::PostMessage(next)).await?;
        }
        Ok(posted)
    }

    pub(super) async fn replace(self, author: &Actor, room: u64, seq: u64) -> Result<(), Failure> {
        let Self { body, blocks } = self.required()?.whole()?;
        let online = None;
        let edit = EditMessage {
            room,
            seq,
            body,
            online,
            blocks,
        };
        author
            .submit(command::Body::EditMessage(edit))
            .await
            .map(drop)
    }
}

/// Slack gives each block and control an id if it has none, and Bolt relies on it.
pub(super) fn add_ids(payload: &mut Value, prefix: &str) {
    let ensure = |value: &mut Value, name: &str, id: String| {
        if value.is_object() && text(value, name).is_empty() {
            value[name] = id.into();
        }
    };
    // A bot can send blocks back with their generated ids, and insert new blocks above them.
    let taken: BTreeSet<String> = parts(payload, "blocks")
        .map(|block| text(block, "block_id"))
        .collect();
    for (number, block) in parts(payload, "blocks").enumerate() {
        let mut id = format!("{prefix}b{number}");
        while taken.contains(&id) && block["block_id"] != id {
            id.push('x');
        }
        let name = match text(block, "type").as_str() {
            "input" => {
                // An input without an id must not inherit the value of the one that it replaces.
                id = format!("{id}-{:x}", rand::random::<u32>());
                "element"
            }
            "section" => "accessory",
            "actions" | "context_actions" => "elements",
            _ => "",
        };
        let controls = parts(block, name).filter(|one| one["type"] != "image");
        for (number, control) in controls.enumerate() {
            ensure(control, "action_id", format!("{id}e{number}"));
        }
        ensure(block, "block_id", id);
    }
    if prefix.is_empty() {
        for (number, attachment) in parts(payload, "attachments").enumerate() {
            add_ids(attachment, &format!("a{number}"));
        }
    }
}

/// As `payload::list`.
fn parts<'v>(value: &'v mut Value, name: &str) -> std::slice::IterMut<'v, Value> {
    match value.get_mut(name) {
        Some(Value::Array(all)) => all.iter_mut(),
        Some(one @ Value::Object(_)) => std::slice::from_mut(one).iter_mut(),
        _ => [].iter_mut(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn draft(mut payload: Value) -> Result<Draft, &'static str> {
        let mut name_of = |id: &str| ["U1", "C1"].contains(&id).then(|| "Zoë <3".to_owned());
        add_names(&mut payload, &mut name_of);
        Draft::of(payload, Dialect::Mrkdwn).map_err(|failure| failure.word)
    }

    fn button(value: &str) -> Value {
        json!({"type": "actions", "elements": [{"type": "button", "text": "Go", "value": value}]})
    }

    #[test]
    fn names_people_and_rooms_where_they_are_shown() {
        let text = json!({"text": "*<@U1>* <@U1|old> <@U2> in <#C1> a < b"});
        let expected = "**@Zoë <3¦** @Zoë <3¦ @U2¦ in #Zoë <3¦ a < b".replace('¦', "\u{2063}");
        assert_eq!(draft(text).unwrap().body, expected);
        let user = json!({"type": "user", "user_id": "U1"});
        let rich = json!({"type": "rich_text", "elements": [{"type": "rich_text_section", "elements": [user]}]});
        let fields = json!([{"fields": [{"value": "<@U1>"}]}]);
        let both =
            draft(json!({"blocks": [rich, button("<@U1>")], "attachments": fields})).unwrap();
        assert_eq!(both.body, "@Zoë <3\u{2063}\n@Zoë <3\u{2063}");
        let action = Layout::of(&both.blocks).controls.remove(0).action;
        assert_eq!(action["value"], "<@U1>");
        assert_eq!(
            (&action["block_id"], &action["action_id"]),
            (&json!("b1"), &json!("b1e0"))
        );
    }

    #[test]
    fn an_inserted_block_gets_an_unused_id() {
        let mut payload = json!({"blocks": []});
        for _ in 0..3 {
            payload["blocks"]
                .as_array_mut()
                .unwrap()
                .insert(0, button("v"));
            add_ids(&mut payload, "");
        }
        let ids = parts(&mut payload, "blocks").map(|block| text(block, "block_id"));
        assert_eq!(ids.collect::<Vec<_>>(), ["b0xx", "b0x", "b0"]);
    }

    #[test]
    fn keeps_the_text_of_large_blocks_but_drops_no_control() {
        let long = json!({"type": "section", "text": "a ".repeat(BLOCKS_BYTES_MAX)});
        let text_only = draft(json!({"blocks": [long]})).unwrap();
        assert!(text_only.blocks.is_empty() && text_only.body.len() > BLOCKS_BYTES_MAX);
        let refused = draft(json!({"blocks": [long, button("v")]}));
        assert_eq!(refused.err(), Some("msg_blocks_too_long"));
        assert_eq!(
            draft(json!({"blocks": [button("v")]})).unwrap().body,
            NO_TEXT
        );
    }

    #[test]
    fn survives_blocks_of_any_shape() {
        for odd in [
            json!(null),
            json!(1),
            json!("a"),
            json!([1, [2]]),
            json!({"type": 1}),
        ] {
            for kind in ["actions", "section", "context", "image", "header"] {
                let block = json!({"type": kind, "elements": odd, "accessory": odd, "text": odd, "fields": odd});
                let payload =
                    json!({"text": "a", "blocks": [block], "attachments": [{"blocks": odd}]});
                assert!(!draft(payload).unwrap().body.is_empty());
            }
        }
    }
}
