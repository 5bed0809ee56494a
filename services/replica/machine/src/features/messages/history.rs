//! Pages of a room's history.
//!
//! Must hold: a page has no gap (claim C3 in docs/consensus.md) except for replies that the caller
//! skips, and no event that differs from what was written.
//! A file that contradicts this is reported as damaged. Tests:
//! tests/suite/apply/properties.rs, tests/suite/storage/damage.rs.

use prost::Message as _;
use proto::v1::{RoomEvent, room_event};
use rusqlite::{Connection, params};

use crate::features::messages::message_states;
use crate::features::threads::thread_states;
use crate::limits;
use crate::model::error::{Error, StorageError};
use crate::model::ids::{RoomId, Seq, from_sql, to_sql_saturating};
use crate::model::refusal::ReadRefusal;
use crate::shared::authorization::readable_head;
use crate::shared::reader::{Caller, Reader, View};
use crate::storage::sql::Sql as _;
use crate::storage::{event_rows, packed_events};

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
    /// Ascending by `seq`, without a gap. A page that reaches [`limits::PAGE_BYTES_MAX`] is cut short:
    /// compare with `head`, or with `seq` 1, to see whether there are more.
    pub events: Vec<RoomEvent>,
    /// The highest `seq` in the room.
    pub head: Seq,
}

impl Reader {
    /// A page of events. `limit` is capped at [`limits::HISTORY_EVENTS_MAX`].
    pub fn history(
        &mut self,
        caller: Caller,
        room: RoomId,
        range: HistoryRange,
        limit: usize,
    ) -> Result<View<Result<History, ReadRefusal>>, Error> {
        self.history_from(caller, room, |connection, head| {
            page(connection, room, head, range, limit)
        })
    }

    /// As [`Self::history`], but leaves out the replies that appear only in their threads. The first and the last
    /// event are never left out, so the page shows which range it covers.
    pub fn history_without_replies(
        &mut self,
        caller: Caller,
        room: RoomId,
        range: HistoryRange,
        limit: usize,
    ) -> Result<View<Result<History, ReadRefusal>>, Error> {
        self.history_from(caller, room, |connection, head| {
            page_without_replies(connection, room, head, range, limit)
        })
    }

    fn history_from(
        &mut self,
        caller: Caller,
        room: RoomId,
        page: impl Fn(&Connection, Seq) -> Result<History, StorageError>,
    ) -> Result<View<Result<History, ReadRefusal>>, Error> {
        self.read(|connection| {
            let head = match readable_head(connection, caller, room)? {
                Ok(head) => head,
                Err(refusal) => return Ok(Err(refusal)),
            };
            let mut page = page(connection, head)?;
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
    let (condition, order, bound, first) = match range {
        HistoryRange::Newest => ("<=", "DESC", u64::MAX, head.0),
        HistoryRange::Before(Seq(seq)) => ("<", "DESC", seq, seq.saturating_sub(1).min(head.0)),
        HistoryRange::After(Seq(seq)) => (">", "ASC", seq, seq.saturating_add(1)),
    };
    let is_descending = !matches!(range, HistoryRange::After(_));
    let query = format!(
        "{} WHERE e.room = ?1 AND e.seq {condition} ?2 ORDER BY e.seq {order} LIMIT ?3",
        event_rows::ROOM_EVENT_COLUMNS
    );
    let limit = limit.min(limits::HISTORY_EVENTS_MAX);
    let (lowest, highest) = match is_descending {
        true => (first.saturating_sub(limit as u64), first),
        false => (first, first.saturating_add(limit as u64)),
    };
    let mut states = message_states::rows_between(connection, room, lowest, highest)?;
    let mut statement = connection.prepare_cached(&query)?;
    let mut rows = statement.query(params![room, to_sql_saturating(bound), limit as i64])?;
    let (mut events, mut bytes_count) = (Vec::new(), 0);
    let (mut seq, mut next_row, mut packed) = (first, None, packed_events::Finder::default());
    // A page that reaches its size limit drops events at its far end, so that it has no gap.
    while (1..=head.0).contains(&seq)
        && events.len() < limit
        && bytes_count < limits::PAGE_BYTES_MAX
    {
        if next_row.is_none() {
            next_row = rows.next()?.map(event_rows::room_event).transpose()?;
        }
        let event = match next_row.take_if(|(_, event)| event.seq == seq) {
            Some((_, event)) => Some(event),
            None => packed.event(connection, room, Seq(seq))?,
        };
        let mut event = event.ok_or_else(|| {
            StorageError::Damaged(format!(
                "the history of {room} has a gap at event {seq}; its head is {head:?}"
            ))
        })?;
        message_states::add_state(connection, &mut event, states.remove(&seq))?;
        bytes_count += event.encoded_len();
        events.push(event);
        seq = if is_descending { seq - 1 } else { seq + 1 };
    }
    if is_descending {
        events.reverse();
    }
    keep_live_threads_reachable(connection, room, &mut events)?;
    Ok(History { events, head })
}

/// Joins the pages between the runs of replies.
fn page_without_replies(
    connection: &Connection,
    room: RoomId,
    head: Seq,
    range: HistoryRange,
    limit: usize,
) -> Result<History, StorageError> {
    let limit = limit.min(limits::HISTORY_EVENTS_MAX);
    let reach = (limit + limits::SKIPPED_REPLIES_MAX) as u64;
    let is_descending = !matches!(range, HistoryRange::After(_));
    let below = |last: u64| (last.saturating_sub(reach) + 1, last);
    let (first, last) = match range {
        HistoryRange::Newest => below(head.0),
        HistoryRange::Before(Seq(seq)) => below(seq.saturating_sub(1).min(head.0)),
        HistoryRange::After(Seq(seq)) => {
            (seq.min(head.0) + 1, seq.saturating_add(reach).min(head.0))
        }
    };
    let replies = connection.rows(
        "SELECT seq FROM thread_replies WHERE room = ?1 AND seq > ?2 AND seq < ?3 ORDER BY seq",
        params![room, Seq(first), Seq(last)],
        |row| row.get(0).map(from_sql),
    )?;
    // Each run of wanted events lies between two of these.
    let bounds = [&[first - 1], &replies[..], &[last + 1]].concat();
    let mut runs: Vec<_> = bounds
        .windows(2)
        .filter(|run| run[1] > run[0] + 1)
        .collect();
    if is_descending {
        runs.reverse();
    }
    let (mut events, mut bytes_count) = (Vec::new(), 0);
    for run in runs {
        let count = (run[1] - run[0] - 1) as usize;
        let range = if is_descending {
            HistoryRange::Before(Seq(run[1]))
        } else {
            HistoryRange::After(Seq(run[0]))
        };
        let mut found = page(
            connection,
            room,
            head,
            range,
            count.min(limit - events.len()),
        )?
        .events;
        if is_descending {
            found.reverse();
        }
        let before = events.len();
        for event in found {
            if bytes_count < limits::PAGE_BYTES_MAX {
                bytes_count += event.encoded_len();
                events.push(event);
            }
        }
        // After a run that was cut short, the next one would leave a gap.
        if events.len() < before + count {
            break;
        }
    }
    if is_descending {
        events.reverse();
    }
    Ok(History { events, head })
}

/// Clears `none_before` ("all earlier messages are deleted") on messages that follow the deleted
/// first message of a thread that still has replies, so that clients page back to that thread. The
/// stored flag cannot account for this, because a reply may arrive later.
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
