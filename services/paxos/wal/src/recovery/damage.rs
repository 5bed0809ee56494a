//! Remembers across restarts which slots have damaged rows, until those rows are written again.
//!
//! Reads and writes the table `damaged`. Must hold: a suspect row stays suspect after a restart.
//! Example: the disk lost a write, so a page shows older rows, and the only evidence is one missing
//! row. As soon as that row is repaired, the evidence is gone, but the other rows of the page are
//! as old as before. Tests: `tests/suite/faults/recovery.rs`.

use std::collections::BTreeSet;
use std::path::Path;

use paxos::ids::Slot;
use rusqlite::Connection;

use crate::error::Error;

/// Stores, for each slot in `changed`, whether it is in `damaged`. Runs in the caller's
/// transaction.
pub(crate) fn store(
    connection: &Connection,
    damaged: &BTreeSet<Slot>,
    changed: &BTreeSet<Slot>,
) -> rusqlite::Result<()> {
    for slot in changed {
        let sql = if damaged.contains(slot) {
            "INSERT OR IGNORE INTO damaged (slot) VALUES (?1)"
        } else {
            "DELETE FROM damaged WHERE slot = ?1"
        };
        connection
            .prepare_cached(sql)?
            .execute([slot.0.cast_signed()])?;
    }
    Ok(())
}

pub(crate) fn load(connection: &Connection, path: &Path) -> Result<BTreeSet<Slot>, Error> {
    let read = || -> rusqlite::Result<BTreeSet<Slot>> {
        let mut statement = connection.prepare("SELECT slot FROM damaged")?;
        let slots = statement.query_map([], |row| row.get::<_, i64>(0))?;
        slots
            .map(|slot| slot.map(|slot| Slot(slot.cast_unsigned())))
            .collect()
    };
    read().map_err(|source| Error::sqlite("read the damaged slots of", path, source))
}
