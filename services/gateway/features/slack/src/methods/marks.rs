//! `reactions.*` and `pins.*`. Our commands succeed if there is nothing to do; Slack's clients expect an error.

use content::tones::{slack_name, toned_reaction};
use proto::limits::BOT_PAGE_MAX;
use proto::v1::read_messages_request::Which;
use proto::v1::{
    AddReaction, LinkedEvent, MessageState, PinMessage, ReadMessagesRequest, RemoveReaction,
    UnpinMessage, command,
};
use serde_json::{Value, json};

use super::{Answer, Call};
use crate::failure::{Failure, NO_CHANNEL};
use crate::ids::Channel;
use crate::objects;

const INVALID_NAME: &str = "invalid_name";

/// The room, the `seq` and the state of the message that a call names.
async fn target(call: &Call) -> Result<(u64, u64, MessageState), Failure> {
    let (channel, found) = call.message("timestamp").await?;
    let state = objects::parts(&found).and_then(|(_, message)| message.state.clone());
    Ok((
        channel.room,
        objects::seq(&found),
        state.unwrap_or_default(),
    ))
}

/// The emoji of the call, and whether the caller has reacted with it.
fn emoji(call: &Call, state: &MessageState) -> Result<(String, bool), Failure> {
    let emoji = toned_reaction(&call.arguments.required("name")?);
    let emoji = emoji.ok_or_else(|| Failure::new(INVALID_NAME, "name must be an emoji name"))?;
    let mut same = state
        .reactions
        .iter()
        .filter(|one| slack_name(&one.emoji) == slack_name(&emoji));
    let is_own = same.any(|one| {
        one.people
            .iter()
            .any(|person| person.user == call.actor.id.0)
    });
    Ok((emoji, is_own))
}

async fn change(call: &Call, body: command::Body) -> Answer {
    let done = call.actor.submit(body).await;
    done.map(|_| json!({}))
        .map_err(|failure| failure.renamed(NO_CHANNEL, "message_not_found"))
}

pub(super) async fn react(call: &Call) -> Answer {
    let (room, seq, state) = target(call).await?;
    let (emoji, is_own) = emoji(call, &state)?;
    if is_own {
        return Err(Failure::new(
            "already_reacted",
            "the message already has this reaction",
        ));
    }
    let is_custom = emoji.starts_with(':');
    let added = change(
        call,
        command::Body::AddReaction(AddReaction { room, seq, emoji }),
    )
    .await;
    added.map_err(|failure| match is_custom {
        true => failure
            .renamed("message_not_found", INVALID_NAME)
            .renamed("invalid_arguments", INVALID_NAME),
        false => failure.renamed("invalid_arguments", "too_many_reactions"),
    })
}

pub(super) async fn unreact(call: &Call) -> Answer {
    let (room, seq, state) = target(call).await?;
    match emoji(call, &state)? {
        (emoji, true) => {
            change(
                call,
                command::Body::RemoveReaction(RemoveReaction { room, seq, emoji }),
            )
            .await
        }
        _ => Err(Failure::new(
            "no_reaction",
            "the caller has not reacted with this emoji",
        )),
    }
}

pub(super) async fn reactions(call: &Call) -> Answer {
    let (channel, found) = call.message("timestamp").await?;
    Ok(item(call, channel, &found))
}

pub(super) async fn pin(call: &Call) -> Answer {
    match target(call).await? {
        (room, seq, state) if state.pinned_seq == 0 => {
            let pinned = change(call, command::Body::PinMessage(PinMessage { room, seq })).await;
            pinned.map_err(|failure| failure.renamed("invalid_arguments", "too_many_pins"))
        }
        _ => Err(Failure::new(
            "already_pinned",
            "the message is already pinned",
        )),
    }
}

pub(super) async fn unpin(call: &Call) -> Answer {
    match target(call).await? {
        (room, seq, state) if state.pinned_seq > 0 => {
            change(
                call,
                command::Body::UnpinMessage(UnpinMessage { room, seq }),
            )
            .await
        }
        _ => Err(Failure::new("no_pin", "the message is not pinned")),
    }
}

pub(super) async fn pins(call: &Call) -> Answer {
    let channel = Channel::of(&call.room().await?);
    let found = pinned(call, channel).await?;
    let items: Vec<Value> = found.iter().map(|one| item(call, channel, one)).collect();
    Ok(json!({ "items": items }))
}

pub(super) async fn pinned(call: &Call, channel: Channel) -> Result<Vec<LinkedEvent>, Failure> {
    let mut request = ReadMessagesRequest {
        limit: BOT_PAGE_MAX as u32,
        ..call.actor.reading(channel.room, Which::Pinned(true))
    };
    let mut messages = Vec::new();
    loop {
        let found = call.actor.query(request).await?;
        messages.extend(found.messages);
        if found.next == 0 {
            return Ok(messages);
        }
        request.cursor = found.next;
    }
}

fn item(call: &Call, channel: Channel, found: &LinkedEvent) -> Value {
    let mut message = objects::message(found, &call.addresses);
    message["permalink"] = call
        .addresses
        .permalink(channel.room, objects::seq(found))
        .into();
    json!({"type": "message", "channel": channel.id(), "message": message})
}
