//! Detects damage in `state.db`. The checks run at these times:
//!
//! **When the file is opened** ([`check_at_open`]), in some milliseconds whatever its size:
//!
//! - The file has the length that it states, and its first page can be read (SQLite).
//! - Its WAL is not older than the file. SQLite reads a WAL up to the first invalid frame, which
//!   is right for a torn last write. But if a bit flips in a frame that a checkpoint has already
//!   copied, SQLite would mix new pages of the file with old pages of the WAL. The check notices
//!   that the file alone is then at a later slot than file and WAL together.
//! - The tables are exactly those of this binary.
//! - The `applied` row has the right checksum, and its configuration can be read.
//! - The first and last row of each table can be read, and no event lies above the applied slot.
//! - The small tables are intact (`PRAGMA quick_check`).
//!
//! **In the background** ([`check_rows`]), some rows at a time: each event's checksum, its entry in
//! the index, and the stored answer to its command.
//!
//! **When a row is read**: each event's checksum, and that a page of history has no gap. **When an
//! entry is applied**: rows that contradict the entry (model/failure.rs).
//!
//! **In a full check** ([`check_all`]): the structure of every B-tree, every index against its
//! table, and every event's checksum. Making a snapshot runs the same checks.
//!
//! **Not detected** are two kinds of damage, which `chatterbox verify` finds by comparing the
//! hashes of all replicas at one slot:
//!
//! - A changed value in another table, such as an account's name, if the row can still be read.
//! - A flipped bit in a frame that an *incomplete* checkpoint has copied, if the process is killed
//!   before the next checkpoint and the mix of old and new pages seems intact. `log.db` can be
//!   stricter, because it syncs every commit. `state.db` does not, so a power loss can also leave
//!   an invalid frame before valid ones.
//!
//! Tests: tests/suite/storage/damage.rs.

use std::path::Path;

use paxos::ids::Slot;
use proto::v1::room_event;
use rusqlite::{Connection, OpenFlags, OptionalExtension as _, Row, params};
use sha2::{Digest as _, Sha256};

use crate::model::error::{Error, StorageError};
use crate::model::ids::EventId;
use crate::storage::durable::with_suffix;
use crate::storage::{checksum, event_rows, schema, tables};

/// The tables that get a `quick_check` at startup. Their size does not depend on the number of
/// messages.
const SMALL_TABLES: [&str; 6] = ["applied", "nodes", "rooms", "watched", "settings", "jobs"];

/// Tables whose keys are event ids.
const EVENT_TABLES: [&str; 2] = ["events", "user_events"];

/// Tables whose rows begin with their key and end with a checksum.
const CHECKED_TABLES: [&str; 3] = ["events", "user_events", "packed_events"];

/// The applied slot in the main file alone, if the file has a WAL and can be read without it. Must run before
/// SQLite opens the file normally, which applies the WAL.
pub(crate) fn slot_without_wal(path: &Path) -> Option<Slot> {
    let wal = with_suffix(path, "-wal");
    if !wal.exists() {
        return None;
    }
    // SQLite reads an immutable file without locks, WAL and journal.
    let name = path.to_str()?;
    let escaped = name
        .replace('%', "%25")
        .replace('?', "%3f")
        .replace('#', "%23");
    let flags = OpenFlags::SQLITE_OPEN_READ_ONLY
        | OpenFlags::SQLITE_OPEN_URI
        | OpenFlags::SQLITE_OPEN_NO_MUTEX;
    let alone = Connection::open_with_flags(format!("file:{escaped}?immutable=1"), flags).ok()?;
    // After an interrupted checkpoint, the file may be unreadable without its WAL. That is not damage.
    let applied = schema::read_applied(&alone).ok()?;
    Some(applied.slot)
}

pub(crate) fn check_at_open(
    connection: &Connection,
    path: &Path,
    without_wal: Option<Slot>,
) -> Result<(), Error> {
    let check = || -> Result<(), StorageError> {
        schema::require_statements(connection)?;
        let applied = schema::read_applied(connection)?.slot;
        if let Some(slot) = without_wal
            && slot > applied
        {
            return Err(StorageError::Damaged(format!(
                "its WAL ends at slot {applied}, but the file already contains slot {slot}"
            )));
        }
        require_edges(connection, applied)
    };
    check().map_err(|error| error.at("check", path))?;
    for table in SMALL_TABLES {
        schema::check(connection, path, &format!("PRAGMA quick_check({table})"))?;
    }
    Ok(())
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
    schema::check(connection, path, "PRAGMA integrity_check(1)")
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

/// Checks that the first and last row of each table can be read, and that no event lies above the
/// applied slot.
fn require_edges(connection: &Connection, applied: Slot) -> Result<(), StorageError> {
    for table in tables::all()? {
        for query in table.edges() {
            let mut statement = connection.prepare_cached(&query)?;
            let columns = statement.column_count();
            let mut found = statement.query([])?;
            let Some(row) = found.next()? else { continue };
            for column in 0..columns {
                checksum::feed(row.get_ref(column)?, |_| ())?;
            }
        }
    }
    for table in EVENT_TABLES {
        let highest: Option<i64> = connection
            .prepare_cached(&format!("SELECT max(eid) FROM {table}"))?
            .query_row([], |row| row.get(0))?;
        let highest = highest.map_or(Slot::GENESIS, |eid| EventId::from_sql(eid).slot());
        if highest > applied {
            return Err(StorageError::Damaged(format!(
                "{table} has an event of slot {highest}, but only {applied} is applied"
            )));
        }
    }
    Ok(())
}
