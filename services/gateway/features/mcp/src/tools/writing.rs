//! The tools `send` and `react`, which need the scope `write`.

use content::emoji;
use proto::v1::{AddReaction, RemoveReaction, command, outcome, room_event};
use serde::{Deserialize, Serialize};

use super::history::one_message;
use super::{Effect, Tool};
use crate::assistant::Assistant;
use crate::directory::RoomName;
use crate::message::time;
use frames::ids::{RoomId, Seq};
use gateway_core::errors::Error;
use gateway_core::validate::{self, post_command};

#[cfg(feature = "openapi")]
use gateway_core::limits::MESSAGE_BYTES_MAX;

/// Posts a message as the user, in a room or as a reply in a thread. The room's members see it
/// immediately, and no tool can undo it. Send only what the user has asked for.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct SendMessage {
    room: RoomName,
    /// The text, in Markdown. @Ann notifies Ann, and @room notifies everyone in the room.
    #[cfg_attr(feature = "openapi", schemars(length(min = 1, max = MESSAGE_BYTES_MAX)))]
    body: String,
    /// The `seq` of a message, to reply in its thread.
    reply_to: Option<Seq>,
    /// Also shows the reply in the room.
    #[serde(default)]
    also_in_room: bool,
}

#[derive(Debug, Serialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub(super) struct Sent {
    room: RoomId,
    /// The number of the new message in its room.
    seq: Seq,
    time: String,
    /// For a reply, the `seq` of the thread's first message.
    #[serde(skip_serializing_if = "Option::is_none")]
    reply_to: Option<Seq>,
}

impl Tool for SendMessage {
    const NAME: &'static str = "send";
    const TITLE: &'static str = "Send a message";
    const EFFECT: Effect = Effect::Adds;

    type Answer = Sent;

    async fn run(self, assistant: &Assistant) -> Result<Sent, Error> {
        let room = self.room.resolve(assistant).await?;
        let reply_to = match self.reply_to {
            // In a command, 0 stands for no reply, so the text would appear in the room.
            Some(Seq(0)) => {
                let message = "reply_to: must be the `seq` of a message, or omitted";
                return Err(Error::bad_request(message));
            }
            Some(seq) => Some(start_of_thread(assistant, room, seq).await?),
            None => None,
        };
        let command = post_command(room, self.body, reply_to, self.also_in_room, &[])?;
        match assistant.submit(command).await? {
            outcome::Result::MessagePosted(posted) => Ok(Sent {
                room,
                seq: Seq(posted.seq),
                time: time(posted.timestamp_ms),
                reply_to,
            }),
            _ => Err(Error::reused_cid()),
        }
    }
}

/// The answer to a reply belongs into the same thread, where people look for it.
async fn start_of_thread(assistant: &Assistant, room: RoomId, seq: Seq) -> Result<Seq, Error> {
    let event = one_message(assistant, room, seq).await?;
    Ok(match event.and_then(|event| event.kind) {
        Some(room_event::Kind::Message(message)) if message.reply_to > 0 => Seq(message.reply_to),
        _ => seq,
    })
}

/// Adds the user's reaction to a message, or removes it.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct React {
    room: RoomName,
    /// The `seq` of the message.
    seq: Seq,
    /// One emoji, such as 👍, or a standard or custom emoji name, such as :tada:.
    emoji: String,
    /// Removes the reaction.
    #[serde(default)]
    remove: bool,
}

#[derive(Debug, Serialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub(super) struct Reacted {
    room: RoomId,
    /// The number of the message in its room.
    seq: Seq,
    emoji: String,
    /// Whether the user now has this reaction.
    reacted: bool,
}

impl Tool for React {
    const NAME: &'static str = "react";
    const TITLE: &'static str = "React to a message";
    const EFFECT: Effect = Effect::Sets;

    type Answer = Reacted;

    async fn run(self, assistant: &Assistant) -> Result<Reacted, Error> {
        let emoji = reaction(self.emoji.trim());
        validate::emoji(&emoji)?;
        let answer = Reacted {
            room: self.room.resolve(assistant).await?,
            seq: self.seq,
            emoji: emoji.clone(),
            reacted: !self.remove,
        };
        let (room, seq) = (answer.room.0, answer.seq.0);
        let command = match self.remove {
            false => command::Body::AddReaction(AddReaction { room, seq, emoji }),
            true => command::Body::RemoveReaction(RemoveReaction { room, seq, emoji }),
        };
        assistant.submit(command).await?;
        Ok(answer)
    }
}

/// The emoji as a reaction has it. A name in colons means what it does on the page, so that a custom
/// emoji is never taken for one that only Slack knows by that name.
fn reaction(text: &str) -> String {
    if text.is_empty() || !text.is_ascii() {
        return text.to_owned();
    }
    let name = text.trim_matches(':');
    let standard = emoji::by_name(name).filter(|_| name == text || emoji::is_standard_name(name));
    standard.map_or_else(|| format!(":{name}:"), str::to_owned)
}
