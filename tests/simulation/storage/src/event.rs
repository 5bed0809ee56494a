//! Events of a recorded directory, calls, and faults to inject.

use std::sync::Arc;

use crate::layer::Errno;

/// A file, independent of its name. A name that is removed and created again gets another id.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct FileId(pub(crate) usize);

/// A change or a sync in a recorded directory.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Event {
    Created {
        file: FileId,
        name: String,
    },
    /// Bytes were written. They are durable after the next [`Event::Synced`] of the file.
    Wrote {
        file: FileId,
        offset: u64,
        bytes: Arc<[u8]>,
    },
    /// The file was truncated or extended to this length.
    Resized {
        file: FileId,
        length: u64,
    },
    Synced {
        file: FileId,
    },
    /// A sync of a file failed. Whether the unsynced data is on disk will never be known.
    SyncFailed {
        file: FileId,
    },
    Unlinked {
        name: String,
    },
    /// A file was renamed. If another file had the new name, that file was removed.
    Renamed {
        from: String,
        to: String,
    },
    DirectorySynced,
    /// How many requests the test has sent, and how many were reported durable. Changes nothing.
    Marked {
        requested: usize,
        acked: usize,
    },
}

/// The kinds of calls that change or sync something.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum CallKind {
    /// `write`, `pwrite`.
    Write,
    /// `ftruncate`.
    Resize,
    /// `fsync` of a file.
    Sync,
    /// `fsync` of the directory.
    SyncDirectory,
    /// `unlink`.
    Unlink,
    /// `rename`.
    Rename,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Call {
    /// Position among all calls since the recording began.
    pub number: u64,
    pub kind: CallKind,
    /// The name of the file; empty for the directory.
    pub name: String,
    /// Number of events before the call.
    pub event: usize,
}

/// A fault to inject.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Fault {
    /// Number of the first call that may fail.
    pub from: u64,
    pub kind: FaultKind,
    /// Whether all later calls of this kind fail, or only the first.
    pub lasting: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum FaultKind {
    /// A write or a change of length fails with an I/O error.
    WriteError,
    /// The disk is full after this many bytes of the first write.
    NoSpace {
        left_bytes: usize,
    },
    /// A sync of a file fails. Any part of the unsynced data may be lost, and a later sync does not
    /// write it again (Rebello et al., *Can Applications Recover from fsync Failures?*, 2020).
    SyncError,
    SyncDirectoryError,
    /// Removing or renaming a file fails.
    NameError,
}

impl FaultKind {
    pub(crate) fn errno(self) -> Errno {
        Errno(match self {
            Self::NoSpace { .. } => libc::ENOSPC,
            Self::WriteError | Self::SyncError | Self::SyncDirectoryError | Self::NameError => {
                libc::EIO
            }
        })
    }
}

impl Fault {
    pub(crate) fn applies_to(&self, call: CallKind) -> bool {
        match self.kind {
            FaultKind::WriteError => matches!(call, CallKind::Write | CallKind::Resize),
            FaultKind::NoSpace { .. } => call == CallKind::Write,
            FaultKind::SyncError => call == CallKind::Sync,
            FaultKind::SyncDirectoryError => call == CallKind::SyncDirectory,
            FaultKind::NameError => matches!(call, CallKind::Unlink | CallKind::Rename),
        }
    }
}
