//! Finds the first message of a room from a given time on, for "Jump to date".
//!
//! No index has the time, because it would slow down every new message. Messages are in chronological order except
//! where an import begins or ends, so each ordered range takes one binary search.
//! Tests: tests/suite/features/first_message.rs.

use proto::v1::{FindFirstMessageRequest, FindFirstMessageResponse, room_event};
use rusqlite::{Connection, params};

use crate::model::error::{QueryError, StorageError};
use crate::model::ids::{RoomId, Seq, UserId, from_sql};
use crate::shared::authorization::readable_head;
use crate::shared::reader::{Caller, Reader};
use crate::storage::{event_rows, import_runs};

/// The undeleted messages of a room between two values of `seq`.
const MESSAGES: &str = "SELECT seq, ts, event FROM events INDEXED BY messages_by_room
     WHERE room = ?1 AND seq BETWEEN ?2 AND ?3 AND kind = 1 AND deleted = 0 ORDER BY seq";

impl Reader {
    pub fn first_message(
        &mut self,
        request: &FindFirstMessageRequest,
    ) -> Result<FindFirstMessageResponse, QueryError> {
        let (caller, room) = (Caller::User(UserId(request.user)), RoomId(request.room));
        let view = self.read(|connection| {
            let head = match readable_head(connection, caller, room)? {
                Ok(head) => head,
                Err(refusal) => return Ok(Err(refusal)),
            };
            let (mut first, mut earliest) = (Seq(1), None);
            while first <= head {
                let last = import_runs::ordered_until(connection, room, first)?.unwrap_or(head);
                let start = start_of(connection, room, (first, last), request.from_ms)?;
                let found = first_shown(connection, room, (start, last))?;
                earliest = earliest.into_iter().chain(found).min();
                first = Seq(last.0 + 1);
            }
            Ok(Ok(earliest.map_or(0, |(_, seq)| seq)))
        })?;
        Ok(FindFirstMessageResponse { seq: view.value? })
    }
}

/// The lowest `seq` of an ordered range that no message older than `from_ms` follows.
fn start_of(
    connection: &Connection,
    room: RoomId,
    (first, last): (Seq, Seq),
    from_ms: u64,
) -> rusqlite::Result<Seq> {
    let mut statement = connection.prepare_cached(MESSAGES)?;
    let (mut low, mut high) = (first.0, last.0 + 1);
    while low < high {
        let middle = low.midpoint(high);
        match statement.query(params![room, Seq(middle), last])?.next()? {
            Some(row) if from_sql(row.get(1)?) < from_ms => low = from_sql(row.get(0)?) + 1,
            _ => high = middle,
        }
    }
    Ok(Seq(low))
}

/// The time and `seq` of the range's first message that appears in the room, and not only in a thread.
fn first_shown(
    connection: &Connection,
    room: RoomId,
    (first, last): (Seq, Seq),
) -> Result<Option<(u64, u64)>, StorageError> {
    let mut statement = connection.prepare_cached(MESSAGES)?;
    let mut messages = statement.query(params![room, first, last])?;
    while let Some(row) = messages.next()? {
        if let Some(room_event::Kind::Message(message)) = event_rows::kind_of(row.get_ref(2)?)?
            && (message.reply_to == 0 || message.also_in_room)
        {
            return Ok(Some((from_sql(row.get(1)?), from_sql(row.get(0)?))));
        }
    }
    Ok(None)
}
