//! The events that the index has yet to read, as ranges of each room, and the order in which it reads
//! them: the newest messages first.
//!
//! Any order gives the same index. A message is added only if it is missing, and every event that changes a
//! message re-indexes the message's current state.

use std::collections::{BTreeMap, BTreeSet};

use proto::v1::room_event;
use rusqlite::{Connection, Row, params};

use crate::limits;
use crate::model::error::StorageError;
use crate::model::ids::{RoomId, Seq, from_sql, to_sql};
use crate::search::document::Document;
use crate::storage::event_kind::room_event_kind as kind;
use crate::storage::sql::Sql as _;
use crate::storage::{event_rows, packed_events};

/// A time span of about 19 hours. The index finishes each span in all rooms before it goes further
/// back, so a batch writes to few tables (periods.rs) and few pages.
const SPAN_MS: i64 = 1 << 26;

/// Adds the whole history to the backlog of a new index, and returns the last `eid`.
pub(super) fn add_everything(connection: &Connection) -> rusqlite::Result<i64> {
    connection.run(
        "INSERT INTO backlog (room, first, last, ms)
         SELECT id, 1, head, ifnull((SELECT ts FROM state.events WHERE room = r.id AND seq = (
           SELECT max(seq) FROM state.events WHERE room = r.id AND kind = 1 AND deleted = 0)), 0)
         FROM state.rooms r WHERE head > 0",
        [],
    )?;
    connection.value("SELECT ifnull(max(eid), 0) FROM state.events", [])
}

/// Adds the events after `last` to the backlog and advances `last`. Returns whether it reached the newest.
pub(super) fn add_new(connection: &Connection, last: &mut i64) -> rusqlite::Result<bool> {
    let mut statement = connection.prepare_cached(
        "SELECT eid, room, seq, ts FROM state.events WHERE eid > ?1 ORDER BY eid LIMIT ?2",
    )?;
    let mut found = statement.query([*last, limits::SEARCH_LISTED_EVENTS])?;
    let (mut ranges, mut count) = (BTreeMap::<i64, [i64; 3]>::new(), 0);
    while let Some(row) = found.next()? {
        let (seq, ms): (i64, i64) = (row.get(2)?, row.get(3)?);
        let range = ranges.entry(row.get(1)?).or_insert([seq, seq, ms]);
        *range = [range[0].min(seq), range[1].max(seq), range[2].max(ms)];
        (*last, count) = (row.get(0)?, count + 1);
    }
    for (room, [first, last, ms]) in ranges {
        connection.run(
            "INSERT INTO backlog (room, first, last, ms) VALUES (?1, ?2, ?3, ?4)",
            [room, first, last, ms],
        )?;
    }
    Ok(count < limits::SEARCH_LISTED_EVENTS)
}

/// The number of events in the backlog, and their share of all events in percent, rounded up.
pub(super) fn size(connection: &Connection) -> rusqlite::Result<(u64, u64)> {
    let sum = |query| connection.value(query, []).map(from_sql);
    let left = sum("SELECT ifnull(sum(last - first + 1), 0) FROM backlog")?;
    if left == 0 {
        return Ok((0, 0));
    }
    let all = sum("SELECT ifnull(sum(head), 0) FROM state.rooms")?;
    Ok((left, (100 * left).div_ceil(all.max(left))))
}

/// What one transaction changes in the index. The keys of the maps are the messages' `eid`.
#[derive(Debug, Default)]
pub(super) struct Batch {
    /// Messages to remove first. The value is `true` if text was erased and must be wiped from the file.
    pub(super) removed: BTreeMap<i64, bool>,
    /// Messages to add unless the index has them.
    pub(super) added: BTreeMap<i64, Document>,
    /// The room and `seq` of each changed message that was handled, and whether its text was erased.
    changed: BTreeSet<(i64, i64, bool)>,
    packed: packed_events::Finder,
    events: i64,
    bytes: usize,
}

impl Batch {
    /// Takes the newest events from the backlog, up to [`limits::SEARCH_BATCH_EVENTS`] and
    /// [`limits::SEARCH_BATCH_BYTES`].
    pub(super) fn take(connection: &Connection) -> Result<Self, StorageError> {
        let mut batch = Self::default();
        while !batch.is_full() {
            let newest = connection.find_row(
                "SELECT rowid, room, first, last, ms FROM backlog ORDER BY ms DESC LIMIT 1",
                [],
                |row| row.try_into(),
            )?;
            let Some((id, room, first, last, ms)): Option<(i64, i64, i64, i64, i64)> = newest
            else {
                break;
            };
            match batch.read(connection, [room, first, last], ms - ms.rem_euclid(SPAN_MS))? {
                Some((seq, ms)) => connection.run(
                    "UPDATE backlog SET last = ?2, ms = ?3 WHERE rowid = ?1",
                    [id, seq, ms],
                )?,
                None => connection.run("DELETE FROM backlog WHERE rowid = ?1", [id])?,
            }
        }
        Ok(batch)
    }

    const fn is_full(&self) -> bool {
        self.events >= limits::SEARCH_BATCH_EVENTS || self.bytes >= limits::SEARCH_BATCH_BYTES
    }

    /// Reads a range backwards until the batch is full or a message is older than `since_ms`. Returns the
    /// `seq` and time at which to continue, or `None` if the range is done.
    fn read(
        &mut self,
        connection: &Connection,
        [room, first, last]: [i64; 3],
        since_ms: i64,
    ) -> Result<Option<(i64, i64)>, StorageError> {
        let mut statement = connection.prepare_cached(
            "SELECT eid, seq, ts, kind, author, reply_to, deleted, event FROM state.events
             WHERE room = ?1 AND seq BETWEEN ?2 AND ?3 ORDER BY seq DESC",
        )?;
        let mut found = statement.query(params![room, first, last])?;
        while let Some(row) = found.next()? {
            let (seq, ms, kind): (i64, i64, i64) = (row.get(1)?, row.get(2)?, row.get(3)?);
            if kind == kind::MESSAGE && ms < since_ms {
                return Ok(Some((seq, ms)));
            }
            if self.is_full() {
                return Ok(Some((seq, ms.max(since_ms))));
            }
            self.events += 1;
            self.note(connection, room, kind, row)?;
        }
        Ok(None)
    }

    fn note(
        &mut self,
        connection: &Connection,
        room: i64,
        kind: i64,
        row: &Row<'_>,
    ) -> Result<(), StorageError> {
        let event = || event_rows::kind_of(row.get_ref(7)?);
        let erases = match kind {
            kind::MESSAGE => {
                let (eid, is_deleted): (i64, bool) = (row.get(0)?, row.get(6)?);
                if !is_deleted
                    && !self.removed.contains_key(&eid)
                    && let Some(room_event::Kind::Message(message)) = event()?
                {
                    let (author, ms) = (row.get(4)?, from_sql(row.get(2)?));
                    self.add(eid, Document::posted(room, author, ms, message));
                }
                return Ok(());
            }
            kind::EDITED => true,
            kind::DELETED => {
                if let Some(room_event::Kind::Deleted(deleted)) = event()? {
                    for seq in deleted.expired.into_iter().skip(1) {
                        self.events += 1;
                        self.replace(connection, room, to_sql(seq), true)?;
                    }
                }
                true
            }
            // An import signals a corrected text or a late file with a `ReactionRemoved` event without an
            // emoji. Votes and huddles use that event too, but change no text.
            kind::REACTION_REMOVED => match event()? {
                Some(room_event::Kind::ReactionRemoved(one))
                    if !one.poll && one.huddle.is_none() =>
                {
                    one.emoji.is_empty()
                }
                _ => return Ok(()),
            },
            kind::REACTION_ADDED | kind::PINNED | kind::UNPINNED => false,
            _ => return Ok(()),
        };
        self.replace(connection, room, row.get(5)?, erases)
    }

    fn replace(
        &mut self,
        connection: &Connection,
        room: i64,
        seq: i64,
        erases: bool,
    ) -> Result<(), StorageError> {
        if !self.changed.insert((room, seq, erases)) {
            return Ok(());
        }
        let found = match Document::current(connection, room, seq)? {
            None => {
                let packed =
                    self.packed
                        .find(connection, RoomId(from_sql(room)), Seq(from_sql(seq)))?;
                packed.map(|(id, _)| (id.to_sql(), None))
            }
            found => found,
        };
        if let Some((eid, document)) = found {
            *self.removed.entry(eid).or_default() |= erases || document.is_none();
            if let Some(document) = document {
                self.add(eid, document);
            }
        }
        Ok(())
    }

    fn add(&mut self, eid: i64, document: Document) {
        self.bytes += document.body.len() + document.extra.len();
        self.added.insert(eid, document);
    }
}
