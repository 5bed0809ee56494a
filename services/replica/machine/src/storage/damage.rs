//! Detects damage in `state.db`. SQLite verifies the checksum of every page that it reads (crate `sqlite`), so no
//! statement uses a changed, zeroed or misplaced page. The checks here find the rest, or find it earlier:
//!
//! **When the file is opened**, in some milliseconds whatever its size: the file and its WAL belong together
//! ([`find_mixed_versions`]), and the schema and the rows that a start needs can be read ([`check_at_open`]).
//!
//! **In the background** ([`check_rows`]), some rows at a time: each event's own checksum, its entry in the
//! index, and the stored answer to its command.
//!
//! **When a row is read**: each event's checksum, and that a page of history has no gap. **When an
//! entry is applied**: rows that contradict the entry (model/failure.rs).
//!
//! **In a full check** ([`check_all`]): the structure of every B-tree, every index against its
//! table, and every event's checksum. Making a snapshot runs the same checks.
//!
//! A page that the disk has reverted to an earlier version keeps a valid checksum. The full check finds it through
//! the table's fingerprint (fingerprints.rs).
//!
//! Tests: tests/suite/storage/damage.rs.

use std::path::Path;

use paxos::ids::Slot;
use proto::v1::room_event;
use rusqlite::{Connection, OptionalExtension as _, Row, params};
use sha2::{Digest as _, Sha256};

use crate::model::error::{Error, StorageError};
use crate::model::ids::EventId;
use crate::storage::durable::with_suffix;
use crate::storage::sql::Sql as _;
use crate::storage::{checksum, event_rows, fingerprints, open, schema, tables};

/// The small tables that a replica reads before it can vote.
const START_TABLES: [&str; 5] = ["applied", "clock", "nodes", "rules", "watched"];

/// The tables that grow with the history. The others decide who may do what, and which `seq` comes next.
const HISTORY_TABLES: &str =
    "audit dedupe events file_chunks files hourly_counts imported_entries imported_runs
    link_previews mentions message_calls message_states packed_events poll_votes polls reactions
    recent_answers removed_messages thread_markers thread_replies user_events";

/// Tables whose keys are event ids.
const EVENT_TABLES: [&str; 2] = ["events", "user_events"];

/// Tables whose rows begin with their key and end with a checksum.
pub(crate) const CHECKED_TABLES: [&str; 3] = ["events", "user_events", "packed_events"];

/// The applied slot in the main file alone, if the file has a WAL and can be read without it. Must run before
/// SQLite opens the file normally, which applies the WAL.
pub(crate) fn slot_without_wal(path: &Path) -> Option<Slot> {
    let wal = with_suffix(path, "-wal");
    if !wal.exists() {
        return None;
    }
    // SQLite reads an immutable file without locks, WAL and journal.
    let alone = open::open_with_option(path, "immutable=1").ok()?;
    // After an interrupted checkpoint, the file may be unreadable without its WAL. That is not damage.
    let applied = schema::read_applied(&alone).ok()?;
    Some(applied.slot)
}

/// Finds a mix of pages from before and after the applied slot. SQLite reads a WAL up to the first invalid frame,
/// which is right for a torn write. But if a checkpoint has already copied later frames, the file is newer than the
/// WAL. What cannot be read here is left to the other checks.
pub(crate) fn find_mixed_versions(
    connection: &Connection,
    path: &Path,
    without_wal: Option<Slot>,
) -> Option<Error> {
    let applied = schema::read_applied(connection).ok()?.slot;
    let later_event = |table: &&str| {
        let highest: i64 = connection
            .value(&format!("SELECT max(eid) FROM {table}"), [])
            .ok()?;
        let slot = EventId::from_sql(highest).slot();
        // Without checksums, the id itself may be damaged.
        (slot > applied && sqlite::has_checksums(connection).ok()?)
            .then(|| format!("{table} has an event of slot {slot}, but only {applied} is applied"))
    };
    let found = match without_wal.filter(|slot| *slot > applied) {
        Some(slot) => {
            format!("its WAL ends at slot {applied}, but the file already contains slot {slot}")
        }
        None => EVENT_TABLES.iter().find_map(later_event)?,
    };
    Some(Error::damaged(path, found))
}

pub(crate) fn check_at_open(connection: &Connection, path: &Path) -> Result<(), Error> {
    schema::require_statements(connection)
        .and_then(|()| schema::read_applied(connection))
        .map_err(|error| error.at("check", path))?;
    if let Some(error) = find_mixed_versions(connection, path, None) {
        return Err(error);
    }
    START_TABLES.iter().try_for_each(|table| {
        schema::check(connection, path, &format!("PRAGMA quick_check({table})"))
    })
}

/// Where a background check continues.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
pub struct CheckCursor {
    /// An index into [`CHECKED_TABLES`].
    table: usize,
    /// The last key that was checked.
    after: i64,
}

impl CheckCursor {
    /// The cursor as two numbers, so that it can be stored.
    #[must_use]
    pub const fn to_numbers(self) -> [u64; 2] {
        [self.table as u64, self.after.unsigned_abs()]
    }

    #[must_use]
    pub fn from_numbers([table, after]: [u64; 2]) -> Self {
        Self {
            table: usize::try_from(table).unwrap_or_default(),
            after: i64::try_from(after).unwrap_or_default(),
        }
    }
}

/// Checks up to `rows` rows (events or blocks of packed events) and returns where to continue.
/// After the last row, the cursor starts over.
pub(crate) fn check_rows(
    connection: &Connection,
    from: CheckCursor,
    rows: u32,
) -> Result<CheckCursor, StorageError> {
    let name = CHECKED_TABLES.get(from.table).copied().unwrap_or_default();
    let Some(table) = tables::all()?.iter().find(|table| table.name == name) else {
        return Ok(CheckCursor::default());
    };
    let mut statement = connection.prepare_cached(&table.rows_after())?;
    let values = statement.column_count() - 1;
    let mut found = statement.query(params![from.after, rows])?;
    let (mut checked, mut after) = (0, from.after);
    while let Some(row) = found.next()? {
        checksum::require_intact(row, values)?;
        after = row.get(0)?;
        if EVENT_TABLES.contains(&name) {
            require_indexed(connection, name, after, row)?;
        }
        checked += 1;
    }
    Ok(match checked < rows {
        false => CheckCursor { after, ..from },
        true if from.table + 1 < CHECKED_TABLES.len() => CheckCursor {
            table: from.table + 1,
            after: 0,
        },
        true => CheckCursor::default(),
    })
}

/// Checks that the index leads to this event. For a message, its stored answer or its import key
/// must do so too.
fn require_indexed(
    connection: &Connection,
    table: &str,
    eid: i64,
    row: &Row<'_>,
) -> Result<(), StorageError> {
    let missing = |what| StorageError::Damaged(format!("{what} does not lead to the event {eid}"));
    let (index, owner, number) = match table {
        "events" => ("events_by_room", "room", "seq"),
        _ => ("user_events_by_user", "user", "user_seq"),
    };
    let query =
        format!("SELECT eid FROM {table} INDEXED BY {index} WHERE {owner} = ?1 AND {number} = ?2");
    let key: (i64, i64) = (row.get(owner)?, row.get(number)?);
    let listed: Option<i64> = connection
        .prepare_cached(&query)?
        .query_row(key, |found| found.get(0))
        .optional()?;
    if listed != Some(eid) {
        return Err(missing(index));
    }
    if table == "events"
        && let Some(room_event::Kind::Message(message)) =
            event_rows::kind_of(row.get_ref("event")?)?
    {
        if message.imported {
            let query =
                "SELECT 1 FROM imported_entries WHERE room = ?1 AND source_key = ?2 AND seq = ?3";
            let is_known = connection
                .prepare_cached(query)?
                .exists((key.0, message.cid, key.1))?;
            return is_known.then_some(()).ok_or_else(|| missing("its key"));
        }
        // The answer is stored under the author of the command, which is not always the author of
        // the message: a gateway (author 0) sends a reminder or a scheduled message.
        let key: (Vec<u8>, i64, i64) = (message.cid, row.get("author")?, eid);
        let is_answered = connection
            .prepare_cached(
                "SELECT 1 FROM dedupe WHERE cid = ?1 AND author IN (?2, 0) AND place = ?3",
            )?
            .exists(key)?;
        if !is_answered {
            return Err(missing("the answer to its command"));
        }
    }
    Ok(())
}

pub(crate) fn check_all(connection: &Connection, path: &Path) -> Result<(), Error> {
    check_structure(connection, path)?;
    require_events_intact(connection).map_err(|error| error.at("check", path))
}

/// A hash of all events that fail their checksums, so that replicas can tell whether the same
/// events fail on each of them.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct FailingEvents([u8; 32]);

pub(crate) fn failing_events(connection: &Connection) -> Result<FailingEvents, StorageError> {
    let mut hash = Sha256::new();
    for_each_event(connection, |row, values| {
        if checksum::require_intact(row, values).is_err() {
            for column in 0..=values {
                checksum::feed(row.get_ref(column)?, |bytes| hash.update(bytes))?;
            }
        }
        Ok(())
    })?;
    Ok(FailingEvents(hash.finalize().into()))
}

pub(crate) fn check_structure(connection: &Connection, path: &Path) -> Result<(), Error> {
    schema::check(connection, path, "PRAGMA integrity_check(1)")?;
    fingerprints::require_true(connection, path)
}

/// Like [`check_structure`], but its duration does not grow with the history.
pub(crate) fn check_without_history(connection: &Connection, path: &Path) -> Result<(), Error> {
    let is_checked = |table: &tables::Table| {
        !HISTORY_TABLES
            .split_whitespace()
            .any(|name| name == table.name)
    };
    let all = tables::all().map_err(|source| Error::sqlite("check", path, source))?;
    for table in all.iter().filter(|table| is_checked(table)) {
        let pragma = format!("PRAGMA integrity_check({})", table.name);
        schema::check(connection, path, &pragma)?;
    }
    fingerprints::require_true_of(connection, path, is_checked)
}

pub(crate) fn require_events_intact(connection: &Connection) -> Result<(), StorageError> {
    for_each_event(connection, |row, values| {
        checksum::require_intact(row, values)?;
        Ok(())
    })
}

/// Visits the row of every event, with the number of its columns before the checksum.
fn for_each_event(
    connection: &Connection,
    mut visit: impl FnMut(&rusqlite::Row<'_>, usize) -> Result<(), StorageError>,
) -> Result<(), StorageError> {
    for table in tables::all()? {
        if !CHECKED_TABLES.contains(&table.name.as_str()) {
            continue;
        }
        let mut statement = connection.prepare(&table.rows())?;
        let values = statement.column_count() - 1;
        let mut found = statement.query([])?;
        while let Some(row) = found.next()? {
            visit(row, values)?;
        }
    }
    Ok(())
}
