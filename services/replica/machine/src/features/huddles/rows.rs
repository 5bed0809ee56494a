//! Reads and writes the running huddles.

use proto::v1::RunningHuddle;
use rusqlite::{Connection, Row, params};

use crate::model::ids::{RoomId, Seq, UserId, from_sql};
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

pub(super) fn delete(connection: &Connection, room: RoomId) -> rusqlite::Result<()> {
    connection.run("DELETE FROM huddles WHERE room = ?1", [room])
}

/// `None`: the room is deleted.
pub(super) fn is_archived(connection: &Connection, room: RoomId) -> rusqlite::Result<Option<bool>> {
    let query = "SELECT archived FROM rooms WHERE id = ?1 AND name_folded NOT LIKE '+!%'";
    connection.find_row(query, [room], |row| row.get(0))
}
