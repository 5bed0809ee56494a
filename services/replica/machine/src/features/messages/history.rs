//! Pages of a room's history.
//!
//! Must hold (claim C3): a page has no gap, and no event that differs from what was written. A file
//! that contradicts this is reported as damaged. Tests: tests/suite/apply/properties.rs,
//! tests/suite/storage/damage.rs.

use prost::Message as _;
use proto::v1::{RoomEvent, room_event};
use rusqlite::{Connection, params};

use crate::features::messages::message_states;
use crate::features::threads::thread_states;
use crate::limits;
use crate::model::error::{Error, StorageError};
use crate::model::ids::{RoomId, Seq, from_sql};
use crate::model::refusal::ReadRefusal;
use crate::shared::authorization::readable_head;
use crate::shared::reader::{Caller, Reader, View};
use crate::storage::event_rows;
use crate::storage::sql::Sql as _;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum HistoryRange {
    Newest,
    /// The newest events below this `seq`.
    Before(Seq),
    /// The oldest events above this `seq`.
    After(Seq),
}

#[derive(Clone, PartialEq, Debug)]
pub struct History {
    /// Ascending by `seq`, without a gap. A page that reaches [`limits::PAGE_BYTES_MAX`] ends
    /// early: compare with `head`, or with `seq` 1, to see whether there are more.
    pub events: Vec<RoomEvent>,
    /// The highest `seq` in the room.
    pub head: Seq,
}

impl Reader {
    /// A page of at most `limit` and [`limits::HISTORY_EVENTS_MAX`] events.
    pub fn history(
        &mut self,
        caller: Caller,
        room: RoomId,
        range: HistoryRange,
        limit: usize,
    ) -> Result<View<Result<History, ReadRefusal>>, Error> {
        self.read(|connection| {
            let head = match readable_head(connection, caller, room)? {
                Ok(head) => head,
                Err(refusal) => return Ok(Err(refusal)),
            };
            let mut page = page(connection, room, head, range, limit)?;
            thread_states::add_following(connection, caller, &mut page.events)?;
            message_states::add_large_mentions(connection, caller, &mut page.events)?;
            Ok(Ok(page))
        })
    }
}

pub(crate) fn page(
    connection: &Connection,
    room: RoomId,
    head: Seq,
    range: HistoryRange,
    limit: usize,
) -> Result<History, StorageError> {
    let (condition, order, bound, is_descending) = match range {
        HistoryRange::Newest => ("<=", "DESC", Seq(u64::MAX), true),
        HistoryRange::Before(seq) => ("<", "DESC", seq, true),
        HistoryRange::After(seq) => (">", "ASC", seq, false),
    };
    let query = format!(
        "{} WHERE e.room = ?1 AND e.seq {condition} ?2 ORDER BY e.seq {order} LIMIT ?3",
        event_rows::ROOM_EVENT_COLUMNS
    );
    // SQLite's integers are signed, and no `seq` is that high.
    let bound = i64::try_from(bound.0).unwrap_or(i64::MAX);
    let limit = limit.min(limits::HISTORY_EVENTS_MAX) as i64;
    let mut statement = connection.prepare_cached(&query)?;
    let mut found = statement.query(params![room, bound, limit])?;
    let mut events = Vec::new();
    let mut bytes_count = 0;
    while let Some(row) = found.next()? {
        let (_, mut event) = event_rows::room_event(row)?;
        message_states::add_current_state(connection, &mut event)?;
        bytes_count += event.encoded_len();
        events.push(event);
        // Drops events at the far end of the page, so that it has no gap.
        if bytes_count >= limits::PAGE_BYTES_MAX {
            break;
        }
    }
    if is_descending {
        events.reverse();
    }
    if limit > 0 {
        require_whole(&events, range, head)?;
    }
    keep_live_threads_reachable(connection, room, &mut events)?;
    Ok(History { events, head })
}

/// Clears `none_before` after the deleted first message of a thread that still has replies. The stored
/// flag cannot know, because a reply may arrive later.
fn keep_live_threads_reachable(
    connection: &Connection,
    room: RoomId,
    events: &mut [RoomEvent],
) -> rusqlite::Result<()> {
    let mut first_thread: Option<Option<i64>> = None;
    for event in events {
        if let Some(room_event::Kind::Message(message)) = &mut event.kind
            && message.none_before
        {
            if first_thread.is_none() {
                // All messages up to this one are deleted, so a live reply comes after it.
                first_thread = Some(connection.value(
                    "SELECT min(s.seq) FROM message_states s INDEXED BY threads_by_room
                     WHERE s.room = ?1 AND s.last_reply > ?2 AND s.seq < ?2 + ?3 AND EXISTS (
                       SELECT 1 FROM events r INDEXED BY events_by_target
                       WHERE r.room = ?1 AND r.reply_to = s.seq AND r.kind = 1 AND r.deleted = 0)",
                    params![room, Seq(event.seq), limits::HISTORY_EVENTS_MAX as i64],
                )?);
            }
            message.none_before = first_thread
                .flatten()
                .is_none_or(|seq| from_sql(seq) >= event.seq);
        }
    }
    Ok(())
}

/// Checks that the page begins or ends at the requested `seq`, and has no gap.
fn require_whole(events: &[RoomEvent], range: HistoryRange, head: Seq) -> Result<(), StorageError> {
    let seq_of = |event: Option<&RoomEvent>| event.map(|event| event.seq);
    let (found, expected) = match range {
        HistoryRange::Newest => (seq_of(events.last()), Some(head.0)),
        HistoryRange::Before(seq) => {
            let newest = seq.0.saturating_sub(1).min(head.0);
            (seq_of(events.last()), Some(newest))
        }
        HistoryRange::After(seq) => {
            let oldest = (seq < head).then(|| seq.0 + 1);
            (seq_of(events.first()), oldest)
        }
    };
    // Events are numbered from 1.
    let expected = expected.filter(|seq| *seq > 0);
    let has_gap = events
        .iter()
        .zip(events.iter().skip(1))
        .any(|(event, next)| next.seq != event.seq + 1);
    if found == expected && !has_gap {
        return Ok(());
    }
    Err(StorageError::Damaged(format!(
        "expected event {expected:?} at the end of a page, found {found:?}, or a gap between \
         events; the room's head is {head:?}"
    )))
}
