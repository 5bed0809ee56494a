//! The content of files, on this replica's disk or in a bucket ([`storage`]).
//!
//! Gateways store chunks on a majority of the voters before the log names them, and read them from
//! any replica (`rpc::files`). The apply thread reports which chunks the log has named, and which
//! files it has deleted; [`repair`] fetches and deletes accordingly.
//!
//! Must hold: a chunk is accepted only once this replica has applied the creation of its file. So a
//! file that is on the disk but not in the state was deleted, and can be removed at any time.

pub(crate) mod repair;
pub(crate) mod storage;

use std::io;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Mutex, PoisonError};

use machine::FileChange;

use self::storage::Storage;
use crate::limits::{FILE_CHANGES_MAX, FILES_FREE_BYTES_MAX, FILES_FREE_SHARE};

#[derive(Debug)]
pub(crate) struct Files {
    pub(crate) storage: Storage,
    data: PathBuf,
    changes: Mutex<Changes>,
    /// Chunks that this replica still has to fetch. Unknown, so very many, before the first check of
    /// the disk.
    missing: AtomicU64,
    /// Chunks that this replica lacks, and that no other one could supply.
    unavailable: AtomicU64,
}

/// What the log has changed since [`repair`] last checked.
#[derive(Debug, Default)]
pub(crate) struct Changes {
    pub(crate) list: Vec<FileChange>,
    /// There were more than fit: compare the whole state with the disk.
    pub(crate) overflow: bool,
}

impl Files {
    pub(crate) fn new(data: &Path, storage: Storage) -> Self {
        Self {
            storage,
            data: data.to_path_buf(),
            changes: Mutex::default(),
            missing: AtomicU64::new(u64::MAX),
            unavailable: AtomicU64::new(0),
        }
    }

    /// Called by the apply thread, which must not wait for a disk.
    pub(crate) fn note_changes(&self, changes: Vec<FileChange>) {
        if changes.is_empty() {
            return;
        }
        let mut waiting = self.lock();
        if waiting.list.len() + changes.len() > FILE_CHANGES_MAX {
            waiting.overflow = true;
            return;
        }
        waiting.list.extend(changes);
    }

    fn take_changes(&self) -> Changes {
        std::mem::take(&mut *self.lock())
    }

    /// Chunks that others may have and this replica has not looked for yet. A standby becomes a voter
    /// only without them.
    pub(crate) fn missing(&self) -> u64 {
        self.missing.load(Ordering::Relaxed)
    }

    pub(crate) fn unavailable(&self) -> u64 {
        self.unavailable.load(Ordering::Relaxed)
    }

    /// Whether there is space for more files. They end before the log does, which needs the rest.
    pub(crate) fn has_space(&self) -> io::Result<bool> {
        if self.storage.is_shared() {
            return Ok(true);
        }
        let disk = rustix::fs::statvfs(&self.data)?;
        let total = disk.f_blocks.saturating_mul(disk.f_frsize);
        let free = disk.f_bavail.saturating_mul(disk.f_frsize);
        let reserved = (total / FILES_FREE_SHARE).min(FILES_FREE_BYTES_MAX);
        Ok(free > reserved.max(wal::limits::FREE_BYTES_OK))
    }

    fn lock(&self) -> std::sync::MutexGuard<'_, Changes> {
        // A poisoned lock is usable: every change is complete before its guard is dropped.
        self.changes.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
