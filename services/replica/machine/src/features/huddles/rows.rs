//! Reads and writes the running huddles.

use proto::v1::{RunningHuddle, room_event};
use rusqlite::{Connection, Row, params};

use crate::model::error::StorageError;
use crate::model::ids::{RoomId, Seq, UserId, from_sql};
use crate::storage::lookup;
use crate::storage::sql::Sql as _;

fn from_row(row: &Row<'_>) -> rusqlite::Result<RunningHuddle> {
    Ok(RunningHuddle {
        room: from_sql(row.get(0)?),
        seq: from_sql(row.get(1)?),
        caller: from_sql(row.get(2)?),
    })
}

pub(super) fn running(
    connection: &Connection,
    room: RoomId,
) -> rusqlite::Result<Option<RunningHuddle>> {
    connection.find_row(
        "SELECT room, seq, caller FROM huddles WHERE room = ?1",
        [room],
        from_row,
    )
}

pub(super) fn all(connection: &Connection) -> rusqlite::Result<Vec<RunningHuddle>> {
    connection.rows(
        "SELECT room, seq, caller FROM huddles ORDER BY room",
        [],
        from_row,
    )
}

pub(super) fn store(
    connection: &Connection,
    room: RoomId,
    seq: Seq,
    caller: UserId,
) -> rusqlite::Result<()> {
    connection.run(
        "INSERT OR REPLACE INTO huddles (room, seq, caller) VALUES (?1, ?2, ?3)",
        params![room, seq, caller],
    )
}

pub(crate) fn delete(connection: &Connection, room: RoomId, seq: Seq) -> rusqlite::Result<()> {
    connection.run(
        "DELETE FROM huddles WHERE room = ?1 AND seq = ?2",
        params![room, seq],
    )
}

/// The start of the message's huddle. `None`: the message is missing, deleted or not a huddle.
pub(super) fn started_ms(
    connection: &Connection,
    room: RoomId,
    seq: Seq,
) -> Result<Option<u64>, StorageError> {
    let event = lookup::event_at(connection, room, seq)?;
    Ok(event.and_then(|event| match event.kind? {
        room_event::Kind::Message(message) => message.huddle.and(Some(event.timestamp_ms)),
        _ => None,
    }))
}

pub(crate) fn is_huddle(
    connection: &Connection,
    room: RoomId,
    seq: Seq,
) -> Result<bool, StorageError> {
    Ok(started_ms(connection, room, seq)?.is_some())
}

/// `None`: the room is deleted.
pub(super) fn is_archived(connection: &Connection, room: RoomId) -> rusqlite::Result<Option<bool>> {
    let query = "SELECT archived FROM rooms WHERE id = ?1 AND name_folded NOT LIKE '+!%'";
    connection.find_row(query, [room], |row| row.get(0))
}
