//! Collects the rows that a merge has lost, puts placeholders in the place of lost events, and lists all in `losses`.

use proto::v1::{
    DeletedEvent, EditedEvent, MessageEvent, Notice, PreferencesChanged, RoomEvent, UserEvent,
    room_event, user_event,
};
use rusqlite::{Connection, Params, Row, params};

use super::copy::Source;
use super::lost_tables;
use crate::model::error::StorageError;
use crate::model::ids::{EventId, from_sql, to_sql};
use crate::storage::event_kind::room_event_kind;
use crate::storage::event_rows::{self, INSERT_ROOM_EVENT, INSERT_USER_EVENT};
use crate::storage::sql::Sql as _;
use crate::storage::{clock, schema};

/// What a merge may lose.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Tolerance {
    Nothing,
    /// Events, and the rows of tables whose loss can be made safe.
    SafeLosses,
    /// Everything except the essential tables. For `chatterbox restore`.
    AnyLosses,
}

/// An entry in the index of `events` or `user_events`.
#[derive(Clone, Copy, Debug)]
pub(super) struct ListedEvent {
    pub(super) eid: i64,
    /// The room, or the user.
    owner: i64,
    /// The `seq`, or the `user_seq`.
    number: i64,
}

impl ListedEvent {
    /// All events of `events` or `user_events`, by `eid`.
    pub(super) fn all(sources: &[Source], table: &str) -> Result<Vec<Self>, StorageError> {
        let query = match table {
            "events" => "SELECT eid, room, seq FROM events INDEXED BY events_by_room",
            _ => "SELECT eid, user, user_seq FROM user_events INDEXED BY user_events_by_user",
        };
        let read = |row: &Row<'_>| {
            let (eid, owner, number) = row.try_into()?;
            Ok(Self { eid, owner, number })
        };
        let mut lists = sources.iter();
        let listed = lists.find_map(|source| source.checked.rows(query, [], read).ok());
        let mut listed = listed.ok_or_else(|| no_good_copy(table))?;
        listed.sort_unstable_by_key(|event| event.eid);
        Ok(listed)
    }

    /// The author, if this is a message that has not been deleted.
    pub(super) fn live_author(&self, sources: &[Source]) -> Result<Option<i64>, StorageError> {
        let query = "SELECT author FROM events INDEXED BY messages_by_room
                     WHERE room = ?1 AND seq = ?2 AND kind = 1 AND deleted = 0";
        from_any(sources, query, [self.owner, self.number], |row| row.get(0))
    }

    /// The kind, and the `seq` of the message that the event answers or changes, if there is one.
    fn target(&self, sources: &[Source]) -> Result<Option<(i64, i64)>, StorageError> {
        let query = "SELECT kind, reply_to FROM events INDEXED BY events_by_target
                     WHERE room = ?1 AND reply_to IS NOT NULL AND seq = ?2";
        let key = [self.owner, self.number];
        from_any(sources, query, key, |row| row.try_into())
    }
}

/// The first row of a query, from the first copy that can answer it.
fn from_any<T>(
    sources: &[Source],
    query: &str,
    key: impl Params + Copy,
    read: fn(&Row<'_>) -> rusqlite::Result<T>,
) -> Result<Option<T>, StorageError> {
    let answer = |source: &Source| source.checked.find_row(query, key, read).ok();
    let answer = sources.iter().find_map(answer);
    answer.ok_or_else(|| no_good_copy("events"))
}

fn no_good_copy(table: &str) -> StorageError {
    StorageError::Damaged(format!("some rows of the table {table} have no good copy"))
}

/// What a merge has found to be lost.
#[derive(Debug)]
pub(super) struct Losses {
    tolerance: Tolerance,
    tables: Vec<&'static str>,
    room_events: Vec<ListedEvent>,
    user_events: Vec<ListedEvent>,
}

impl Losses {
    pub(super) const fn new(tolerance: Tolerance) -> Self {
        Self {
            tolerance,
            tables: Vec::new(),
            room_events: Vec::new(),
            user_events: Vec::new(),
        }
    }

    pub(super) fn add_table(&mut self, table: &'static str) -> Result<(), StorageError> {
        let is_tolerated = match self.tolerance {
            Tolerance::Nothing => false,
            Tolerance::SafeLosses => lost_tables::is_safe(table),
            Tolerance::AnyLosses => !lost_tables::is_essential(table),
        };
        self.tables.push(table);
        is_tolerated
            .then_some(())
            .ok_or_else(|| no_good_copy(table))
    }

    pub(super) fn add_event(
        &mut self,
        table: &str,
        event: ListedEvent,
    ) -> Result<(), StorageError> {
        match (self.tolerance, table) {
            (Tolerance::Nothing, _) => return Err(no_good_copy(table)),
            (_, "events") => self.room_events.push(event),
            _ => self.user_events.push(event),
        }
        Ok(())
    }

    /// Completes `target`, which has all rows that could be read.
    pub(super) fn record(
        &self,
        target: &Connection,
        sources: &[Source],
    ) -> Result<(), StorageError> {
        if !self.room_events.is_empty() {
            target.execute_batch(
                "CREATE TEMP TABLE answers (place INTEGER PRIMARY KEY, cid, author);
                 INSERT INTO answers SELECT place, cid, author FROM dedupe
                   WHERE kind = 1 AND place NOT IN (SELECT eid FROM events)",
            )?;
        }
        // The newest comes first, because a message's number is derived from the next message.
        for lost in self.room_events.iter().rev() {
            replace_room_event(target, sources, *lost)?;
        }
        for lost in &self.user_events {
            replace_user_event(target, *lost)?;
        }
        for table in &self.tables {
            note(target, table, 0, 0)?;
        }
        lost_tables::repair(target, &self.tables)
    }
}

fn note(target: &Connection, what: &str, room: i64, seq: i64) -> Result<(), StorageError> {
    let applied = schema::read_applied(target)?;
    let (slot, at_ms) = (to_sql(applied.slot.0), to_sql(clock::read(target)?.now_ms));
    Ok(target.run(
        "INSERT OR REPLACE INTO losses (what, room, seq, slot, at_ms) VALUES (?1, ?2, ?3, ?4, ?5)",
        params![what, room, seq, slot, at_ms],
    )?)
}

/// Inserts an event without content, with everything that the indexes and other tables still know about it.
fn replace_room_event(
    target: &Connection,
    sources: &[Source],
    lost: ListedEvent,
) -> Result<(), StorageError> {
    use room_event::Kind;
    let (kind, changed) = lost.target(sources)?.unwrap_or_default();
    let changed = from_sql(changed);
    let (author, kind) = match (lost_message(target, sources, lost, changed)?, kind) {
        (Some((author, message)), _) => (author, Kind::Message(message)),
        (None, room_event_kind::EDITED) => {
            let edited = EditedEvent {
                target: changed,
                ..EditedEvent::default()
            };
            (0, Kind::Edited(edited))
        }
        (None, room_event_kind::DELETED) => {
            let deleted = DeletedEvent {
                target: changed,
                ..DeletedEvent::default()
            };
            (0, Kind::Deleted(deleted))
        }
        (None, _) => (0, Kind::Notice(Notice::default())),
    };
    // A message that had been deleted has lost no text.
    let what = if lost.live_author(sources)?.is_some() {
        "message"
    } else {
        "event"
    };
    note(target, what, lost.owner, lost.number)?;
    // The next event is no older, so the placeholder does not expire early.
    let next = "SELECT ts FROM events WHERE room = ?1 AND seq > ?2 ORDER BY seq";
    let next_ms = target.find_value(next, [lost.owner, lost.number])?;
    let mut event = RoomEvent {
        room: from_sql(lost.owner),
        seq: from_sql(lost.number),
        author: from_sql(author),
        timestamp_ms: next_ms.map_or(clock::read(target)?.now_ms, from_sql),
        kind: Some(kind),
        ..RoomEvent::default()
    };
    let mut insert = target.prepare_cached(INSERT_ROOM_EVENT)?;
    event_rows::write_room_event(&mut insert, EventId::from_sql(lost.eid), &mut event)
}

/// The author and the placeholder, if the event was a message (storage/losses.rs).
fn lost_message(
    target: &Connection,
    sources: &[Source],
    lost: ListedEvent,
    reply_to: u64,
) -> Result<Option<(i64, MessageEvent)>, StorageError> {
    let live_author = lost.live_author(sources)?;
    let answer = "SELECT cid, author FROM answers WHERE place = ?1";
    let answer: Option<(Vec<u8>, i64)> =
        target.find_row(answer, [lost.eid], |row| row.try_into())?;
    let key = [lost.owner, lost.number];
    let author = live_author.or_else(|| answer.as_ref().map(|(_, author)| *author));
    // Only a message has replies or changes, such as its deletion. They do not tell its author.
    let is_target =
        "SELECT 1 FROM events INDEXED BY events_by_target WHERE room = ?1 AND reply_to = ?2";
    if author.is_none() && !target.exists(is_target, key)? {
        return Ok(None);
    }
    let import = "SELECT source_key FROM imported_entries WHERE room = ?1 AND seq = ?2";
    let import: Option<Vec<u8>> = match answer {
        Some(_) => None,
        None => target.find_value(import, key)?,
    };
    let imported = import.is_some();
    let cid = answer.map(|(cid, _)| cid).or(import);
    let author = author.unwrap_or_default();
    if cid.is_none() {
        note(target, "cid", lost.owner, author)?;
    }
    let message = MessageEvent {
        msg_no: message_number(target, key)?,
        cid: cid.unwrap_or_else(|| i128::from(lost.eid).to_be_bytes().to_vec()),
        imported,
        reply_to,
        deleted: true,
        ..MessageEvent::default()
    };
    Ok(Some((author, message)))
}

/// The `msg_no` of the message at this room and `seq`: one less than that of the next message.
fn message_number(target: &Connection, key: [i64; 2]) -> Result<u64, StorageError> {
    let next = "SELECT event FROM events WHERE room = ?1 AND seq > ?2 AND kind = 1 ORDER BY seq";
    let next = target.find_row(next, key, |row| Ok(event_rows::kind_of(row.get_ref(0)?)))?;
    Ok(match next.transpose()?.flatten() {
        Some(room_event::Kind::Message(next)) => next.msg_no.saturating_sub(1),
        _ => from_sql(target.value("SELECT messages FROM rooms WHERE id = ?1", [key[0]])?),
    })
}

/// Inserts an event that only makes the user's devices reload their preferences.
fn replace_user_event(target: &Connection, lost: ListedEvent) -> Result<(), StorageError> {
    let event = UserEvent {
        user: from_sql(lost.owner),
        useq: from_sql(lost.number),
        kind: Some(user_event::Kind::PreferencesChanged(PreferencesChanged {})),
        ..UserEvent::default()
    };
    let mut insert = target.prepare_cached(INSERT_USER_EVENT)?;
    event_rows::write_user_event(&mut insert, EventId::from_sql(lost.eid), &event)?;
    note(target, "user_events", 0, 0)
}
