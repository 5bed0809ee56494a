//! Adds related data to an event, such as its thread and mentions, so that a gateway can translate it for
//! Slack's API without further reads.

use paxos::ids::Slot;
use proto::v1::{LinkedEvent, RoomEvent, room_event};
use rusqlite::{Connection, params};

use crate::features::bots::mentions::{self, role_of};
use crate::features::messages::message_states;
use crate::limits;
use crate::model::error::StorageError;
use crate::model::ids::{RoomId, Seq, UserId, from_sql};
use crate::model::roles::Role;
use crate::storage::lookup;
use crate::storage::sql::Sql as _;

/// An event that another row refers to, as it was written.
pub(super) fn known_event(
    connection: &Connection,
    room: RoomId,
    seq: Seq,
) -> Result<RoomEvent, StorageError> {
    lookup::event_at(connection, room, seq)?
        .ok_or_else(|| StorageError::Damaged(format!("the event {} of {room} is missing", seq.0)))
}

/// A message in its current state.
pub(super) fn current(
    connection: &Connection,
    room: RoomId,
    seq: Seq,
) -> Result<LinkedEvent, StorageError> {
    let mut event = known_event(connection, room, seq)?;
    message_states::add_current_state(connection, &mut event)?;
    let state = match &event.kind {
        Some(room_event::Kind::Message(message)) => message.state.as_ref(),
        _ => None,
    };
    let (edit, replies) = state.map_or((0, 0), |state| (state.edited_seq, state.replies));
    let written = match edit {
        0 => event.slot,
        edit => known_event(connection, room, Seq(edit))?.slot,
    };
    let mut linked = link(connection, event, Slot(written))?;
    if replies > 0
        && let Some(last) = message_states::last_reply(connection, room, seq)?
    {
        (linked.last_reply_seq, linked.last_reply_ms) = (last.seq, last.timestamp_ms);
        let authors = connection.rows(
            "SELECT author FROM events INDEXED BY events_by_target
             WHERE room = ?1 AND reply_to = ?2 AND kind = 1 AND deleted = 0 ORDER BY seq LIMIT ?3",
            params![room, seq, limits::BOT_PAGE_MAX as i64],
            |row| Ok(from_sql(row.get(0)?)),
        )?;
        for author in authors {
            if !linked.reply_authors.contains(&author) {
                linked.reply_authors.push(author);
            }
        }
    }
    Ok(linked)
}

/// Adds the thread's first message to a reply that was also sent to the room.
pub(super) fn with_root(
    connection: &Connection,
    mut linked: LinkedEvent,
) -> Result<LinkedEvent, StorageError> {
    if let Some(event) = &linked.event
        && let Some(room_event::Kind::Message(reply)) = &event.kind
        && reply.also_in_room
        && reply.reply_to > 0
    {
        let root = current(connection, RoomId(event.room), Seq(reply.reply_to))?;
        linked.root = Some(Box::new(root));
    }
    Ok(linked)
}

/// Adds the mentions and thread of an event. `written` is the slot in which its text was written or
/// last edited. The text can mention only accounts that existed in that slot.
pub(super) fn link(
    connection: &Connection,
    event: RoomEvent,
    written: Slot,
) -> Result<LinkedEvent, StorageError> {
    let author = UserId(event.author);
    let role = role_of(connection, author)?;
    let (body, reply_to) = match &event.kind {
        Some(room_event::Kind::Message(message)) => (message.body.as_str(), message.reply_to),
        Some(room_event::Kind::Edited(edited)) => (edited.body.as_str(), 0),
        _ => ("", 0),
    };
    let mentions = mentions::spans(connection, author, body, written)?;
    let (thread_ms, thread_author) = match reply_to {
        0 => (0, 0),
        root => {
            let root = known_event(connection, RoomId(event.room), Seq(root))?;
            (root.timestamp_ms, root.author)
        }
    };
    Ok(LinkedEvent {
        event: Some(event),
        mentions,
        by_bot: role == Some(Role::Bot),
        thread_ms,
        thread_author,
        ..LinkedEvent::default()
    })
}
