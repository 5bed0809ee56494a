//! Checkpoints, which copy SQLite's WAL into log.db, and the *marker*, an empty transaction that
//! follows the last vote.
//!
//! The log has a single connection, whose WAL index lives in the memory of this process. So a
//! checkpoint runs on the writer's thread, and nothing commits meanwhile. `limits.rs` defines when
//! one starts.
//!
//! Before a checkpoint, the log stores its transaction count as the *checkpoint mark*. So while the
//! log is open, the mark in log.db equals the count in log.db, and the WAL is never empty. A clean
//! stop clears the mark. If another program checkpoints and deletes the WAL, it copies later
//! transactions, whose count exceeds the mark. So equal numbers without a WAL mean that the WAL was
//! lost (`recovery/examine.rs`).

use std::cell::Cell;
use std::ffi::c_int;

use paxos::ids::DiskSeq;
use rusqlite::Connection;

use crate::error::Error;
use crate::limits::PAGE_BYTES;
use crate::log::Wal;
use crate::witness;

/// A frame of the WAL: a header of 24 bytes and a page.
const FRAME_BYTES: u64 = 24 + PAGE_BYTES.cast_unsigned();

thread_local! {
    /// The number of WAL frames after this thread's last commit. It is thread-local because
    /// SQLite's hook is a plain function, which has no access to the log.
    static FRAMES: Cell<u64> = const { Cell::new(0) };
}

/// Installs a hook that records the WAL's length after every commit. Querying it with a pragma
/// would parse a statement each time. Call this after `PRAGMA wal_autocheckpoint`, which removes
/// the hook.
pub(crate) fn count_frames(connection: &mut Connection) -> rusqlite::Result<()> {
    fn note(_: &mut rusqlite::hooks::Wal, frames: c_int) -> rusqlite::Result<()> {
        FRAMES.set(u64::try_from(frames).unwrap_or(0));
        Ok(())
    }
    connection.wal_hook(Some(note))
}

/// The size of the WAL after this thread's last commit.
pub(crate) fn wal_bytes_after_commit() -> u64 {
    FRAMES.get().saturating_mul(FRAME_BYTES)
}

impl Wal {
    /// Copies the WAL into log.db if at least `bytes_min` of it are not there yet. The WAL file
    /// keeps its length and is overwritten from its beginning.
    pub(crate) fn checkpoint_if_pending(&mut self, bytes_min: u64) -> Result<(), Error> {
        let bytes = self.pending_bytes;
        if bytes < bytes_min {
            return Ok(());
        }
        self.write_repairing(Self::checkpoint_with_mark)?;
        tracing::debug!(bytes, "checkpoint");
        Ok(())
    }

    /// Copies the WAL into log.db and truncates the WAL. It then holds no compacted row, and no
    /// transaction of an earlier process, which `recovery/preflight.rs` relies on.
    pub(crate) fn truncate_wal(&mut self) -> Result<(), Error> {
        self.write_repairing(Self::restart_wal)
    }

    /// The steps of [`Wal::truncate_wal`].
    pub(crate) fn restart_wal(&mut self) -> Result<(), Error> {
        // The WAL is about to be empty, which must not look like a loss after a crash.
        self.store_mark(None)?;
        self.checkpoint("PRAGMA wal_checkpoint(TRUNCATE)")?;
        self.checkpoint_with_mark()?;
        // No transaction may follow for a long time, so clear the mark for other programs' checkpoints.
        self.store_mark(None)
    }

    fn checkpoint_with_mark(&mut self) -> Result<(), Error> {
        self.store_mark(Some(self.disk_seq()))?;
        self.checkpoint("PRAGMA wal_checkpoint(PASSIVE)")
    }

    /// Commits the checkpoint mark. This transaction has no vote, and is not counted.
    pub(crate) fn store_mark(&self, mark: Option<DiskSeq>) -> Result<(), Error> {
        witness::store_mark(self.connection()?, mark)
            .map_err(|source| Error::sqlite("write to", self.path(), source))
    }

    /// Runs a checkpoint. No reader can block it, so it copies all frames, and the next commit
    /// overwrites the WAL from its beginning.
    fn checkpoint(&mut self, pragma: &str) -> Result<(), Error> {
        self.connection()?
            .query_row(pragma, [], |_| Ok(()))
            .map_err(|source| Error::sqlite("checkpoint", self.path(), source))?;
        self.pending_bytes = 0;
        Ok(())
    }

    /// Commits an empty transaction, so that the last transaction with a vote is not the last one
    /// in the WAL.
    ///
    /// The startup scan (`recovery/preflight.rs`) cannot distinguish a damaged last transaction
    /// from a torn write. It has to assume a crash, and would drop acknowledged rows. Once another
    /// transaction follows, the scan recognises the damage. Under load, the next commit is that
    /// transaction. Before a pause, this marker is, unless the caller of
    /// [`crate::Handle::persist_unmarked`] provides its own.
    pub(crate) fn commit_marker(&mut self) -> Result<(), Error> {
        self.transact("write to", |_| Ok(())).map(drop)
    }
}
