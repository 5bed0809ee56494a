//! Deletes compacted rows in small batches (*portions*), so that commits are not delayed.
//!
//! Rows up to `compacted_to` are already ignored, so deleting them only frees space. After a crash
//! in the middle of a deletion, the next process deletes the rest. Must hold: no commit waits long
//! for a deletion, and the log shrinks under any load. Tests: `tests/suite/storage/compaction.rs`.
//!
//! Under load each commit also deletes rows: twice as many as it writes, plus a fixed number. That
//! needs no extra fsync. After a short pause, larger portions follow in transactions of their own,
//! and the writer checks its queue between them.
//!
//! Cost, measured with `commit_rate` in `tests/bench/hotpaths` on 2 cores with rows of 128 bytes,
//! 20,000 of them compacted at a time: without an fsync (in memory) a row takes 5 to 30 % longer.
//! The p99 of a request rises by up to 1.5 ms with 1000 requests outstanding, and not at all with
//! one. On a disk the fsync outweighs the difference. log.db stays at 4 MiB; without compaction it
//! has 78 MiB after 5 seconds. These figures exclude `secure_delete`, which writes each freed page
//! once more.

use paxos::ids::Slot;
use rusqlite::Connection;

use crate::error::Error;
use crate::limits::{SWEEP_BYTES, SWEEP_IDLE_BYTES, SWEEP_IDLE_ROWS, SWEEP_ROWS};
use crate::log::Wal;
use crate::transaction::{Failure, Transaction};

/// An upper bound for one deletion.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Portion {
    rows: u64,
    bytes: u64,
}

impl Portion {
    /// The portion for a commit that writes this many rows and payload bytes.
    pub(crate) const fn for_commit(rows: u64, bytes: u64) -> Self {
        Self {
            rows: rows.saturating_mul(2).saturating_add(SWEEP_ROWS),
            bytes: bytes.saturating_mul(2).saturating_add(SWEEP_BYTES),
        }
    }

    /// The portion for a separate transaction while the writer is idle.
    const IDLE: Self = Self {
        rows: SWEEP_IDLE_ROWS,
        bytes: SWEEP_IDLE_BYTES,
    };
}

impl Transaction<'_> {
    /// Deletes compacted rows, the lowest slots first.
    pub(crate) fn sweep(&mut self, portion: Portion) -> Result<(), Failure> {
        let compacted_to = self.state().meta.compacted_to;
        if !self.state().garbage {
            return Ok(());
        }
        let end = portion_end(self.connection(), compacted_to, portion)?;
        if let Some(end) = end {
            self.connection()
                .prepare_cached("DELETE FROM log WHERE slot <= ?1")?
                .execute([end.0.cast_signed()])?;
        }
        self.state().garbage = end.is_some_and(|end| end < compacted_to);
        Ok(())
    }
}

impl Wal {
    /// Whether there may be compacted rows left to delete.
    pub(crate) fn has_garbage(&self) -> bool {
        self.state().garbage
    }

    /// Deletes a portion in a transaction of its own.
    pub(crate) fn sweep_when_idle(&mut self) -> Result<(), Error> {
        self.transact("delete rows of", |transaction| {
            transaction.sweep(Portion::IDLE)
        })
        .map(drop)
    }
}

/// The last slot of a portion that begins at the lowest row; `None` if no row exists up to `up_to`.
/// A portion has at least one row, however large. Payloads are not read.
fn portion_end(
    connection: &Connection,
    up_to: Slot,
    portion: Portion,
) -> rusqlite::Result<Option<Slot>> {
    // No `LIMIT ?` here: SQLite may prepare such a statement again for each bound value.
    let mut statement = connection
        .prepare_cached("SELECT slot, length(payload) FROM log WHERE slot <= ?1 ORDER BY slot")?;
    let mut rows = statement.query([up_to.0.cast_signed()])?;
    let (mut end, mut bytes) = (None, 0_u64);
    for _ in 0..portion.rows {
        let Some(row) = rows.next()? else {
            break;
        };
        // The payload of a damaged row may have any type, and NULL has no length.
        let length = row.get::<_, Option<i64>>(1)?.unwrap_or(0).cast_unsigned();
        bytes = bytes.saturating_add(length);
        if end.is_some() && bytes > portion.bytes {
            break;
        }
        end = Some(Slot(row.get::<_, i64>(0)?.cast_unsigned()));
    }
    Ok(end)
}
