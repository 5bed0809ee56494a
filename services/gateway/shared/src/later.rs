//! Reads a user's saved messages, reminders and scheduled messages.

use proto::v1::{self, GetLaterRequest};

use frames::ids::{Cid, RoomId, Seq, Slot, UserId};
use frames::{LaterAnswer, MessageReference, ScheduledMessage, SendFailure, WaitingReminder};
use gateway_core::convert;
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;

pub async fn of(
    replicas: &Replicas,
    user: UserId,
    with_messages: bool,
    min_slot: Slot,
) -> Result<LaterAnswer, Error> {
    let request = GetLaterRequest {
        user: user.0,
        with_messages,
    };
    let found = replicas.reads.query_at(min_slot, request).await?;
    let saved = found.saved.into_iter().map(reference);
    let reminders = found.reminders.into_iter().map(reminder);
    let scheduled = found.scheduled.into_iter().map(scheduled);
    Ok(LaterAnswer {
        saved: saved.collect(),
        reminders: reminders.collect(),
        scheduled: scheduled.collect::<Result<_, _>>()?,
        slot: Slot(found.applied),
    })
}

fn reference(found: v1::MessageReference) -> MessageReference {
    MessageReference {
        room: RoomId(found.room),
        seq: Seq(found.seq),
        gone: found.gone,
        message: found.message.map(convert::event),
    }
}

fn reminder(found: v1::WaitingReminder) -> WaitingReminder {
    WaitingReminder {
        id: found.reminder.to_string(),
        at_ms: found.at_ms,
        text: found.text,
        about: found.about.map(reference),
    }
}

fn scheduled(found: v1::ScheduledMessage) -> Result<ScheduledMessage, Error> {
    let id = Cid::from_bytes(&found.id);
    Ok(ScheduledMessage {
        id: id.ok_or_else(|| Error::internal("a scheduled message has no valid id"))?,
        failed: SendFailure::from_wire(found.failure()),
        at_ms: found.at_ms,
        room: RoomId(found.room),
        body: found.body,
        reply_to: (found.reply_to > 0).then_some(Seq(found.reply_to)),
        also_in_room: found.also_in_room,
        files: found.files.into_iter().map(convert::file).collect(),
    })
}
