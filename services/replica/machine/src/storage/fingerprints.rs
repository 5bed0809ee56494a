//! Keeps a fingerprint of each table. It exposes a page that the disk has reverted to an earlier version, and lets a
//! salvage prove that rows from a doubtful source are right.
//!
//! A table's fingerprint is the sum of the checksums of its rows. `applied` has one row, without which a copy is
//! useless, so its fingerprint is that row. One more entry is the last slot in which a room event changed, other than
//! by the deletion of a message.
//!
//! Must hold: every commit leaves the fingerprints true. Tests: tests/simulation/life checks that for all commands.

use std::ffi::CStr;
use std::path::Path;

use paxos::config::Configuration;
use paxos::entry::Chain;
use paxos::ids::{Slot, Timestamp};
use rusqlite::Connection;
use rusqlite::types::FromSql;
use sqlite::{RowHasher, RowSums, Tables};

use crate::model::applied::Applied;
use crate::model::error::{Error, StorageError};
use crate::model::ids::{from_sql, to_sql};
use crate::storage::schema;
use crate::storage::sql::Sql as _;
use crate::storage::tables::{self, Table};

const TABLES: Tables = Tables {
    ignored: &[c"applied", c"fingerprints"],
    with_checksum: &[c"events"],
};

const STORE: &str = "INSERT OR REPLACE INTO fingerprints (name, value) VALUES (?1, ?2)";
const LAST_REWRITE: &str = "last rewrite";

fn is_among(names: &[&CStr], table: &Table) -> bool {
    names
        .iter()
        .any(|name| name.to_bytes() == table.name.as_bytes())
}

fn has_sum(table: &Table) -> bool {
    !is_among(TABLES.ignored, table)
}

pub(crate) fn track(connection: &Connection) -> rusqlite::Result<RowSums> {
    RowSums::track(connection, TABLES)
}

/// Stores the changes of the open transaction. Call it last before the commit.
pub(crate) fn update(
    connection: &Connection,
    sums: &RowSums,
    applied: &Applied,
) -> rusqlite::Result<()> {
    for (table, change) in sums.take() {
        connection.run(
            "UPDATE fingerprints SET value = value + ?2 WHERE name = ?1",
            (table.to_string_lossy(), change),
        )?;
    }
    store_applied(connection, applied)
}

fn store_applied(connection: &Connection, applied: &Applied) -> rusqlite::Result<()> {
    let configuration = applied.configuration.as_ref().map(Configuration::encode);
    let parts: [&[u8]; 4] = [
        &applied.slot.0.to_le_bytes(),
        &applied.timestamp.0.to_le_bytes(),
        &applied.chain.0,
        configuration.as_deref().unwrap_or_default(),
    ];
    connection.run(STORE, ("applied", parts.concat()))
}

/// The second copy of the row in `applied`.
pub(crate) fn stored_applied(connection: &Connection) -> Option<Applied> {
    let bytes: Vec<u8> = stored(connection, "applied")?;
    let (slot, rest) = bytes.split_first_chunk()?;
    let (timestamp, rest) = rest.split_first_chunk()?;
    let (chain, configuration) = rest.split_first_chunk()?;
    Some(Applied {
        slot: Slot(u64::from_le_bytes(*slot)),
        timestamp: Timestamp(u64::from_le_bytes(*timestamp)),
        chain: Chain(*chain),
        configuration: Configuration::decode(configuration),
    })
}

pub(crate) fn note_rewritten_event(connection: &Connection, slot: Slot) -> rusqlite::Result<()> {
    connection.run(STORE, (LAST_REWRITE, to_sql(slot.0)))
}

/// Computes all fingerprints of a state that was written without tracking.
pub(crate) fn recompute(connection: &Connection) -> Result<(), StorageError> {
    let applied = schema::read_applied(connection)?;
    for table in tables::all()?.iter().filter(|table| has_sum(table)) {
        connection.run(STORE, (&table.name, sum(connection, table)?))?;
    }
    store_applied(connection, &applied)?;
    Ok(note_rewritten_event(connection, applied.slot)?)
}

/// The stored sum of a table. `None` if it has none, or the file has an earlier format or cannot be read.
pub(crate) fn stored_sum(connection: &Connection, table: &Table) -> Option<i64> {
    stored(connection, &table.name).filter(|_| has_sum(table))
}

/// The last slot in which an event was rewritten, if that is known.
pub(crate) fn last_rewrite(connection: &Connection) -> Option<Slot> {
    stored(connection, LAST_REWRITE).map(from_sql).map(Slot)
}

fn stored<T: FromSql>(connection: &Connection, name: &str) -> Option<T> {
    let query = "SELECT value FROM fingerprints WHERE name = ?1";
    connection.value(query, [name]).ok()
}

/// The sum of the rows that a table has.
pub(crate) fn sum(connection: &Connection, table: &Table) -> rusqlite::Result<i64> {
    let mut statement = connection.prepare(&table.rows())?;
    let (columns, mut hasher, mut sum) = (statement.column_count(), RowHasher::default(), 0);
    let first = if is_among(TABLES.with_checksum, table) {
        columns - 1
    } else {
        0
    };
    let mut rows = statement.query([])?;
    while let Some(row) = rows.next()? {
        for column in first..columns {
            hasher.add(row.get_ref(column)?);
        }
        sum += hasher.finish();
    }
    Ok(sum)
}

/// Checks each table that has a fingerprint. The caller must be in a transaction if the file is in use.
pub(crate) fn require_true(connection: &Connection, path: &Path) -> Result<(), Error> {
    require_true_of(connection, path, |_| true)
}

pub(crate) fn require_true_of(
    connection: &Connection,
    path: &Path,
    is_checked: fn(&Table) -> bool,
) -> Result<(), Error> {
    let outdated =
        find_outdated(connection, is_checked).map_err(|error| error.at("check", path))?;
    outdated.map_or(Ok(()), |table| {
        let found = format!("the table {table} does not match its fingerprint");
        Err(Error::wrong_rows(path, found))
    })
}

fn find_outdated(
    connection: &Connection,
    is_checked: fn(&Table) -> bool,
) -> Result<Option<&'static str>, StorageError> {
    let applied = schema::read_applied(connection)?;
    if stored_applied(connection).is_some_and(|stored| stored != applied) {
        return Ok(Some("applied"));
    }
    for table in tables::all()?.iter().filter(|table| is_checked(table)) {
        if let Some(stored) = stored_sum(connection, table)
            && stored != sum(connection, table)?
        {
            return Ok(Some(&table.name));
        }
    }
    Ok(None)
}
