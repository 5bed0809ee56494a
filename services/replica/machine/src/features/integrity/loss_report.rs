//! Describes lost messages, rows and files for an operator.
//!
//! Tests: tests/suite/features/losses.rs.

use paxos::ids::Slot;
use rusqlite::Connection;

use crate::features::files::rows::Place;
use crate::limits::LOSS_LINES_MAX;
use crate::model::error::Error;
use crate::model::ids::{EventId, FileId, RoomId, from_sql};
use crate::model::room_kind;
use crate::shared::reader::Reader;
use crate::storage::sql::Sql as _;

/// Consecutive rows of the table `losses`.
struct Run {
    what: String,
    room: i64,
    first: i64,
    last: i64,
}

impl Reader {
    /// One line for each loss, or for each range of consecutive lost events. After [`LOSS_LINES_MAX`] lines,
    /// a last line counts the remaining losses.
    pub fn losses(&mut self) -> Result<Vec<String>, Error> {
        // Older formats have no such table.
        if !self.has_current_format()? {
            return Ok(Vec::new());
        }
        Ok(self.read(|connection| Ok(lines(connection)?))?.value)
    }

    /// When the cluster resumed its work after the latest loss, or 0 if nothing is lost. The time of the loss
    /// itself is that of the entry before it, which is old if the cluster was idle or stopped.
    pub fn last_loss_ms(&mut self, now_ms: u64) -> Result<u64, Error> {
        let view = self.read(|connection| {
            let query = "SELECT max(slot), max(at_ms) FROM losses";
            let latest: (Option<i64>, Option<i64>) =
                connection.row(query, [], |row| row.try_into())?;
            let (Some(slot), Some(at_ms)) = latest else {
                return Ok(0);
            };
            let next_ms: Option<i64> = connection.find_value(
                "SELECT ts AS resumed_ms FROM events WHERE eid > ?1 ORDER BY eid LIMIT 1",
                [EventId::last_of(Slot(from_sql(slot))).to_sql()],
            )?;
            Ok(next_ms.map_or(now_ms, |next_ms| from_sql(next_ms.max(at_ms))))
        })?;
        Ok(view.value)
    }

    /// One line for each file that still exists, with its name and place. Bounded like [`Reader::losses`].
    pub fn describe_files(&mut self, files: &[FileId]) -> Result<Vec<String>, Error> {
        let (named, rest) = files.split_at(files.len().min(LOSS_LINES_MAX));
        let view = self.read(|connection| {
            let mut lines = Vec::new();
            for file in named {
                lines.extend(describe_file(connection, *file)?);
            }
            lines.extend((!rest.is_empty()).then(|| format!("more files: {}", rest.len())));
            Ok(lines)
        })?;
        Ok(view.value)
    }
}

fn lines(connection: &Connection) -> rusqlite::Result<Vec<String>> {
    let mut statement = connection.prepare_cached(
        "SELECT what, room, seq FROM losses WHERE what <> 'cid' ORDER BY what, room, seq",
    )?;
    let (mut runs, mut rest) = (Vec::<Run>::new(), 0_u64);
    for row in statement.query_map([], |row| row.try_into())? {
        let (what, room, seq): (String, i64, i64) = row?;
        let is_full = runs.len() >= LOSS_LINES_MAX;
        match runs.last_mut() {
            Some(run) if run.what == what && run.room == room && run.last + 1 == seq => {
                run.last = seq;
            }
            _ if is_full => rest += 1,
            _ => runs.push(Run {
                what,
                room,
                first: seq,
                last: seq,
            }),
        }
    }
    let lines = runs.iter().map(|run| describe_run(connection, run));
    let more = (rest > 0).then(|| Ok(format!("more losses: {rest}")));
    lines.chain(more).collect()
}

fn describe_run(connection: &Connection, run: &Run) -> rusqlite::Result<String> {
    let (what, first, last) = (&run.what, run.first, run.last);
    if run.room == 0 {
        return Ok(format!("some rows of the table {what}"));
    }
    let room = describe_room(connection, RoomId(from_sql(run.room)))?;
    Ok(match first == last {
        true => format!("{what} {first} in {room}"),
        false => format!("{what}s {first} to {last} in {room}"),
    })
}

fn describe_room(connection: &Connection, room: RoomId) -> rusqlite::Result<String> {
    let query = "SELECT name, kind FROM rooms WHERE id = ?1";
    let found: Option<(String, i64)> = connection.find_row(query, [room], |row| row.try_into())?;
    Ok(match found {
        Some((_, room_kind::DIRECT)) => format!("room {} (direct messages)", room.0),
        Some((name, _)) => format!("room {} (#{name})", room.0),
        None => format!("room {}", room.0),
    })
}

fn describe_file(connection: &Connection, file: FileId) -> rusqlite::Result<Option<String>> {
    let query = "SELECT name, room, seq FROM files WHERE id = ?1";
    let found: Option<(String, i64, i64)> =
        connection.find_row(query, [file], |row| row.try_into())?;
    let Some((name, room, seq)) = found else {
        return Ok(None);
    };
    let place = match Place::from_columns(room, seq) {
        Place::Message(room) => format!(
            "attached to message {seq} in {}",
            describe_room(connection, room)?
        ),
        Place::LinkPreview(room) => {
            format!("a link preview in {}", describe_room(connection, room)?)
        }
        Place::Upload => "an upload that was not posted".to_owned(),
        Place::Profile => "a profile photo".to_owned(),
        Place::Emoji => "a custom emoji".to_owned(),
        Place::Hidden => "a file of a deleted message".to_owned(),
        Place::Logo => "the team logo".to_owned(),
    };
    // `{:?}` quotes the name and escapes control characters.
    Ok(Some(format!("file {} {name:?}, {place}", file.0)))
}
