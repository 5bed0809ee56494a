//! Finds the first message of a room from a given time on, for "Jump to date".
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
            let is_early = |at_ms, _| at_ms < request.from_ms;
            let mut earliest = None;
            for range in import_runs::ordered_ranges(connection, room, head, is_early)? {
                let found = first_shown(connection, room, range)?;
                earliest = earliest.into_iter().chain(found).min();
            }
            Ok(Ok(earliest.map_or(0, |(_, seq)| seq)))
        })?;
        Ok(FindFirstMessageResponse { seq: view.value? })
    }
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
