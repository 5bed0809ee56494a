//! Records the unsynced changes of each file, so that they can be undone.
//!
//! `calls.rs` reports changes and syncs. They are recorded under one lock, in the order in which
//! they happen, and before the change itself. Must hold: a change is dropped from the record only
//! after a sync that began later has returned.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::sync::{Mutex, MutexGuard, PoisonError};

use crate::calls::{self, File};
use crate::format::{Header, RecordKind, name};

static FILES: Mutex<BTreeMap<(u64, u128), Journal>> = Mutex::new(BTreeMap::new());

/// The undo file of one file.
struct Journal {
    fd: i32,
    /// Number of changes so far, dropped ones included.
    changes: u64,
}

fn files() -> MutexGuard<'static, BTreeMap<(u64, u128), Journal>> {
    // A poisoned map is consistent: no update of it can panic halfway.
    FILES.lock().unwrap_or_else(PoisonError::into_inner)
}

fn journal<'a>(
    files: &'a mut BTreeMap<(u64, u128), Journal>,
    file: &File,
) -> Option<&'a mut Journal> {
    match files.entry((file.inode, file.created_ns)) {
        Entry::Occupied(entry) => Some(entry.into_mut()),
        Entry::Vacant(entry) => {
            let directory = calls::undo_directory()?;
            let record = name(file.inode, file.created_ns);
            let fd = calls::open_record(&format!("{directory}/{record}"))?;
            // An earlier process may have left records of unsynced changes. The number of bytes is
            // higher than any number in them, so numbering continues there.
            let changes = calls::length(fd);
            Some(entry.insert(Journal { fd, changes }))
        }
    }
}

/// Records what a write will change, and then calls it.
pub(crate) fn write(file: &File, offset: u64, bytes: &[u8], real: impl FnOnce() -> isize) -> isize {
    let mut files = files();
    if let Some(journal) = journal(&mut files, file) {
        let before = calls::read_at(file.fd, offset, bytes.len());
        journal.record(RecordKind::Written, offset, file.length, &before, bytes);
    }
    real()
}

/// Records what a change of length will cut off, and then makes it.
pub(crate) fn resize(file: &File, length: u64, real: impl FnOnce() -> i32) -> i32 {
    let mut files = files();
    if let Some(journal) = journal(&mut files, file) {
        let cut = usize::try_from(file.length.saturating_sub(length)).unwrap_or(0);
        let before = calls::read_at(file.fd, length, cut);
        journal.record(RecordKind::Resized, length, file.length, &before, &[]);
    }
    real()
}

/// Syncs without holding the lock, and then drops the changes that the sync covers.
pub(crate) fn sync(file: &File, real: impl FnOnce() -> i32) -> i32 {
    let covered = {
        let mut files = files();
        journal(&mut files, file).map(|journal| journal.changes)
    };
    let result = real();
    if result != 0 {
        return result;
    }
    let mut files = files();
    if let (Some(covered), Some(journal)) = (covered, journal(&mut files, file)) {
        if journal.changes == covered {
            calls::empty(journal.fd);
        } else {
            journal.record(RecordKind::Synced, covered, 0, &[], &[]);
        }
    }
    result
}

impl Journal {
    fn record(&mut self, kind: RecordKind, offset: u64, length: u64, before: &[u8], after: &[u8]) {
        if kind != RecordKind::Synced {
            self.changes += 1;
        }
        let header = Header {
            kind,
            number: self.changes,
            offset,
            length,
            before: before.len() as u64,
            after: after.len() as u64,
        };
        calls::append(self.fd, &[&header.encode(), before, after]);
    }
}
