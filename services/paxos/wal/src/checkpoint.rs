//! Checkpoints, which copy SQLite's WAL into log.db, and the *marker*, an empty transaction that
//! follows the last vote.
//!
//! The log has a single connection, whose WAL index lives in the memory of this process. So a
//! checkpoint runs on the writer's thread, and nothing commits meanwhile. `limits.rs` defines when
//! one starts.

use std::cell::Cell;
use std::ffi::c_int;

use rusqlite::Connection;

use crate::error::Error;
use crate::limits::PAGE_BYTES;
use crate::log::Wal;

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
pub(crate) fn count_frames(connection: &Connection) {
    fn note(_: &rusqlite::hooks::Wal, frames: c_int) -> rusqlite::Result<()> {
        FRAMES.set(u64::try_from(frames).unwrap_or(0));
        Ok(())
    }
    connection.wal_hook(Some(note));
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
        self.checkpoint("PRAGMA wal_checkpoint(PASSIVE)")?;
        tracing::debug!(bytes, "checkpoint");
        Ok(())
    }

    /// Copies the WAL into log.db and truncates the WAL. It then holds no compacted row, and no
    /// transaction of an earlier process, which `recovery/preflight.rs` relies on.
    pub(crate) fn truncate_wal(&mut self) -> Result<(), Error> {
        self.checkpoint("PRAGMA wal_checkpoint(TRUNCATE)")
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
