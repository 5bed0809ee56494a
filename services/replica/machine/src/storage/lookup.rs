//! Finds a single event or text by its room and `seq`. Checks no permission.

use proto::v1::{RoomEvent, room_event};
use rusqlite::{Connection, params};

use crate::model::error::StorageError;
use crate::model::ids::{EventId, RoomId, Seq, from_sql};
use crate::storage::sql::Sql as _;
use crate::storage::{event_rows, packed_events};

/// The stored event, from its row or from a packed block (packed_events.rs). Later edits are not
/// applied to it.
pub(crate) fn event_at(
    connection: &Connection,
    room: RoomId,
    seq: Seq,
) -> Result<Option<RoomEvent>, StorageError> {
    match row_at(connection, room, seq)? {
        Some((_, event)) => Ok(Some(event)),
        None => packed_events::Finder::default().event(connection, room, seq),
    }
}

/// Like [`event_at`], but without packed events.
pub(crate) fn row_at(
    connection: &Connection,
    room: RoomId,
    seq: Seq,
) -> Result<Option<(EventId, RoomEvent)>, StorageError> {
    let query = format!(
        "{} WHERE e.room = ?1 AND e.seq = ?2",
        event_rows::ROOM_EVENT_COLUMNS
    );
    let mut statement = connection.prepare_cached(&query)?;
    let mut found = statement.query(params![room, seq])?;
    found.next()?.map(event_rows::room_event).transpose()
}

/// The event as it is stored, even if it is an edit or a reaction that waits for its erasure.
pub(crate) fn unerased_event(
    connection: &Connection,
    eid: i64,
) -> Result<(EventId, RoomEvent), StorageError> {
    let query = format!("{} WHERE e.eid = ?1", event_rows::ROOM_EVENT_COLUMNS);
    connection.row(&query, [eid], |row| {
        Ok(event_rows::unerased_room_event(row))
    })?
}

/// When a huddle started. `None`: the message is missing, deleted or not a huddle.
pub(crate) fn huddle_start_ms(
    connection: &Connection,
    room: RoomId,
    seq: Seq,
) -> Result<Option<u64>, StorageError> {
    Ok(
        row_at(connection, room, seq)?.and_then(|(_, event)| match event.kind? {
            room_event::Kind::Message(message) => message.huddle.and(Some(event.timestamp_ms)),
            _ => None,
        }),
    )
}

/// Whether this event is a message. Deleted messages count, but packed ones do not.
pub(crate) fn is_message(
    connection: &Connection,
    room: RoomId,
    seq: Seq,
) -> rusqlite::Result<bool> {
    let query = "SELECT 1 FROM events WHERE room = ?1 AND seq = ?2 AND kind = 1";
    connection.exists(query, params![room, seq])
}

/// The first message of the thread, if the reply is shown only in that thread and is not deleted.
pub(crate) fn thread_of_reply(
    connection: &Connection,
    room: RoomId,
    reply: Seq,
) -> rusqlite::Result<Option<Seq>> {
    connection.find_row(
        "SELECT thread FROM thread_replies WHERE room = ?1 AND seq = ?2",
        params![room, reply],
        |row| Ok(Seq(from_sql(row.get(0)?))),
    )
}

/// The parts of a message that an edit replaces.
pub(crate) struct Content {
    pub(crate) body: String,
    pub(crate) blocks: String,
}

/// A message's current text. `None` if there is no such message, or it is deleted.
pub(crate) fn newest_text(
    connection: &Connection,
    room: RoomId,
    seq: Seq,
) -> Result<Option<String>, StorageError> {
    Ok(newest_content(connection, room, seq)?.map(|content| content.body))
}

/// Like [`newest_text`], but also returns the blocks (the layout of a bot's message).
pub(crate) fn newest_content(
    connection: &Connection,
    room: RoomId,
    seq: Seq,
) -> Result<Option<Content>, StorageError> {
    let edit: Option<Option<i64>> = connection.find_value(
        "SELECT edit_seq FROM message_states WHERE room = ?1 AND seq = ?2",
        params![room, seq],
    )?;
    let newest = edit.flatten().map_or(seq, |edit| Seq(from_sql(edit)));
    let event = event_at(connection, room, newest)?;
    let (body, blocks) = match event.and_then(|event| event.kind) {
        Some(room_event::Kind::Message(one)) if !one.deleted => (one.body, one.blocks),
        Some(room_event::Kind::Edited(edited)) => (edited.body, edited.blocks),
        _ => return Ok(None),
    };
    Ok(Some(Content { body, blocks }))
}
