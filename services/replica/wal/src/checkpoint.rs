//! Copying the WAL into log.db, and closing the WAL with a marker.
//!
//! The log has a single connection, whose WAL index lives in the memory of this process. So a
//! checkpoint runs on the writer's thread, and nothing commits meanwhile. `limits.rs` defines when
//! one starts.

use std::path::Path;

use rusqlite::Connection;

use crate::error::Error;
use crate::limits::PAGE_BYTES;
use crate::log::Wal;

/// A frame of the WAL: a header of 24 bytes and a page.
const FRAME_BYTES: u64 = 24 + PAGE_BYTES.cast_unsigned();

/// What `PRAGMA wal_checkpoint` reports.
#[derive(Clone, Copy, Debug)]
struct Frames {
    /// Frames in the WAL.
    written: u64,
    /// Frames already copied into log.db. Once all are, the next commit restarts the WAL at its
    /// beginning.
    copied: u64,
}

/// Runs the pragma `statement`. Its mode NOOP only counts frames.
fn checkpoint(
    connection: &Connection,
    path: &Path,
    statement: &'static str,
) -> Result<Frames, Error> {
    let count = |value: i64| u64::try_from(value).unwrap_or(0);
    connection
        .prepare_cached(statement)
        .and_then(|mut statement| {
            statement.query_row([], |row| {
                Ok(Frames {
                    written: count(row.get(1)?),
                    copied: count(row.get(2)?),
                })
            })
        })
        .map_err(|source| Error::sqlite("checkpoint", path, source))
}

impl Wal {
    /// Copies the WAL into log.db if at least `bytes_min` of it are not there yet. The WAL file
    /// keeps its length and is overwritten from its beginning.
    pub(crate) fn checkpoint_if_pending(&mut self, bytes_min: u64) -> Result<(), Error> {
        let connection = self.connection()?;
        let frames = checkpoint(connection, self.path(), "PRAGMA wal_checkpoint(NOOP)")?;
        let pending = frames.written.saturating_sub(frames.copied);
        if pending.saturating_mul(FRAME_BYTES) < bytes_min {
            return Ok(());
        }
        let frames = checkpoint(connection, self.path(), "PRAGMA wal_checkpoint(PASSIVE)")?;
        tracing::debug!(frames = frames.copied, "checkpoint");
        Ok(())
    }

    /// Copies the WAL into log.db and truncates it. After that it holds no compacted row, and no
    /// transaction of an earlier process, which `recovery/preflight.rs` relies on.
    pub(crate) fn truncate_wal(&self) -> Result<(), Error> {
        let connection = self.connection()?;
        checkpoint(connection, self.path(), "PRAGMA wal_checkpoint(TRUNCATE)").map(drop)
    }

    /// Commits an empty transaction, so that the last transaction with content is not the last one
    /// in the WAL.
    ///
    /// The preflight scan cannot distinguish a damaged last transaction from a torn one, and
    /// has to assume the crash: it would drop acknowledged rows. As soon as another transaction
    /// follows, the scan recognises the damage. Under load the next commit takes care of that;
    /// before a pause this marker does.
    pub(crate) fn commit_marker(&mut self) -> Result<(), Error> {
        self.transact("write to", |_| Ok(())).map(drop)
    }
}
