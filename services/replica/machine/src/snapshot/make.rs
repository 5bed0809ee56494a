//! Makes snapshots, and serves the latest one.
//!
//! `VACUUM INTO` on a separate connection reads one consistent state and writes it to a new file while the
//! machine keeps running. It is as fast as SQLite's backup API, but interrupts the writer far less. It also
//! reads every cell and rebuilds every B-tree. So structural damage makes the copy fail instead of spreading,
//! and the bytes of a snapshot depend only on the state, not on the history of the file. During the copy the
//! WAL cannot start over; `journal_size_limit` shrinks it afterwards.
//!
//! The copy is checked once, before it is offered (damage.rs). Receivers then only need to verify
//! that they have the same bytes.

use std::fs::File;
use std::os::unix::fs::FileExt as _;
use std::panic::resume_unwind;
use std::path::{Path, PathBuf};
use std::sync::mpsc::{self, RecvTimeoutError::Timeout};

use bytes::Bytes;

use crate::limits;
use crate::model::error::Error;
use crate::snapshot::manifest::Manifest;
use crate::snapshot::verify::{Verified, verify};
use crate::storage::damage::FailingEvents;
use crate::storage::durable::with_suffix;
use crate::storage::holes::occupied_bytes;
use crate::storage::{damage, durable, open, schema};

/// The name of the stored snapshot in its directory.
pub const NAME: &str = "snapshot.db";

/// A finished snapshot. The open file stays readable when a newer snapshot replaces it, so a
/// running download can be completed.
#[derive(Debug)]
pub struct Snapshot {
    manifest: Manifest,
    file: File,
    path: PathBuf,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Chunk {
    /// The position in the file, in bytes.
    pub offset: u64,
    pub bytes: Bytes,
    /// CRC-32 of `bytes`, to detect transmission errors. The manifest's SHA-256 verifies the whole
    /// file.
    pub crc: u32,
}

/// Makes a snapshot of `state` in `directory`, and replaces an earlier one. Blocks its thread while the
/// machine keeps running. Needs as much space as the state, and the same again until the earlier
/// snapshot is removed.
///
/// # Errors
///
/// [`Error::Damaged`] if the state is damaged; [`Error::NoSpace`] if the disk is full, after the
/// incomplete copy was removed.
pub fn make(state: &Path, directory: &Path) -> Result<Snapshot, Error> {
    make_despite(state, directory, None, || {})
}

/// Like [`make`], but accepts a state in which exactly the `shared` events fail their checksums. The caller
/// must know that a majority has the same rows, or the snapshot would spread damage. Calls `note_copied`
/// between copying and checking.
pub fn make_despite(
    state: &Path,
    directory: &Path,
    shared: Option<FailingEvents>,
    note_copied: impl FnOnce(),
) -> Result<Snapshot, Error> {
    durable::make_directory(directory)?;
    let path = directory.join(NAME);
    let new = with_suffix(&path, ".new");
    durable::remove(&new)?;
    let result = copy(state, &new).and_then(|()| {
        note_copied();
        describe(&new, shared)
    });
    let manifest = match result {
        Ok(manifest) => manifest,
        Err(error) => {
            // Free the disk space now. Errors are ignored, because the original error is the one to report.
            let _ = durable::remove(&new);
            let _ = durable::remove(&with_suffix(&new, "-journal"));
            return Err(error);
        }
    };
    // Remove the manifest first. A crash then leaves no snapshot, never one with the wrong manifest.
    durable::remove(&manifest_path(directory))?;
    durable::sync_directory(directory)?;
    durable::rename(&new, &path)?;
    durable::write_checked(&manifest_path(directory), &manifest.encode())?;
    tracing::info!(
        path = %path.display(), slot = %manifest.applied.slot, bytes = manifest.length,
        "snapshot created"
    );
    Snapshot::of(manifest, path)
}

/// Whether opening the file would migrate it.
#[must_use]
pub fn has_earlier_format(state: &Path) -> bool {
    let format = open::open_reader(state).and_then(|reader| schema::format(&reader, state));
    format.is_ok_and(|format| (1..limits::FORMAT_VERSION).contains(&format))
}

/// Copies a state of an earlier format to the file `to`, so that its own version can read the copy.
pub fn make_unmigrated(state: &Path, to: &Path) -> Result<Manifest, Error> {
    copy(state, to)?;
    let (copy, (length, sha256)) = (open::open_reader(to)?, durable::digest(to)?);
    Ok(Manifest {
        applied: schema::read_applied(&copy).map_err(|error| error.at("read", to))?,
        state_format: schema::format(&copy, to)?.unsigned_abs(),
        length,
        sha256,
    })
}

/// The size of the copy that [`make`] is writing, and that of the state.
#[must_use]
pub fn copied_bytes(state: &Path, directory: &Path) -> (u64, u64) {
    let copied = occupied_bytes(&with_suffix(&directory.join(NAME), ".new"));
    (copied, occupied_bytes(state).max(copied))
}

impl Snapshot {
    /// Finds the snapshot in the directory and verifies it. Removes a damaged one, and what an
    /// interrupted [`make`] left.
    pub fn open(directory: &Path) -> Result<Option<Self>, Error> {
        let path = directory.join(NAME);
        durable::remove(&with_suffix(&path, ".new"))?;
        durable::remove(&with_suffix(&path, ".new-journal"))?;
        let manifest = durable::read_checked(&manifest_path(directory))?;
        let manifest = manifest.and_then(|bytes| Manifest::decode(&bytes));
        let Some(manifest) = manifest else {
            discard(directory)?;
            return Ok(None);
        };
        match verify(&path, &manifest) {
            Ok(_) => Self::of(manifest, path).map(Some),
            Err(Error::BadSnapshot { found, .. }) => {
                tracing::warn!(path = %path.display(), found, "damaged snapshot removed");
                discard(directory)?;
                Ok(None)
            }
            Err(error) => Err(error),
        }
    }

    fn of(manifest: Manifest, path: PathBuf) -> Result<Self, Error> {
        let file = File::open(&path).map_err(|source| Error::io("open", &path, source))?;
        Ok(Self {
            manifest,
            file,
            path,
        })
    }

    #[must_use]
    pub const fn manifest(&self) -> &Manifest {
        &self.manifest
    }

    /// The file's path, for log and error messages only: a newer snapshot may have replaced the file.
    #[must_use]
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// The bytes from `offset` on: at least one, at most `bytes_max` and
    /// [`limits::CHUNK_BYTES_MAX`]. `None` at the end of the file.
    pub fn chunk(&self, offset: u64, bytes_max: usize) -> Result<Option<Chunk>, Error> {
        let Some(left) = self.manifest.length.checked_sub(offset) else {
            return Ok(None);
        };
        if left == 0 {
            return Ok(None);
        }
        let count = bytes_max.clamp(1, limits::CHUNK_BYTES_MAX);
        let count = usize::try_from(left).map_or(count, |left| count.min(left));
        let mut bytes = vec![0; count];
        self.file
            .read_exact_at(&mut bytes, offset)
            .map_err(|source| Error::io("read", &self.path, source))?;
        let crc = crc32fast::hash(&bytes);
        Ok(Some(Chunk {
            offset,
            bytes: bytes.into(),
            crc,
        }))
    }
}

fn manifest_path(directory: &Path) -> PathBuf {
    directory.join("snapshot.manifest")
}

/// Removes the snapshot in the directory, if there is one. An open [`Snapshot`] can still be
/// served.
pub fn discard(directory: &Path) -> Result<(), Error> {
    // Remove the manifest first: a file without one does not count as a snapshot.
    durable::remove(&manifest_path(directory))?;
    durable::remove(&directory.join(NAME))
}

fn copy(state: &Path, to: &Path) -> Result<(), Error> {
    let source = open::open_reader(state)?;
    let Some(name) = to.to_str() else {
        let unreadable = std::io::Error::from(std::io::ErrorKind::InvalidFilename);
        return Err(Error::io("make", to, unreadable));
    };
    let (running, has_ended) = mpsc::channel::<()>();
    // Sync the copy as it grows. One large sync at the end would delay the log's writes for a long time.
    let sync_meanwhile = move || {
        while has_ended.recv_timeout(limits::SNAPSHOT_SYNC_INTERVAL) == Err(Timeout) {
            if durable::exists(to)? {
                durable::sync_file(to)?;
            }
        }
        Ok::<_, Error>(())
    };
    std::thread::scope(|scope| {
        let synced = scope.spawn(sync_meanwhile);
        let copied = source.execute("VACUUM INTO ?1", [name]);
        drop(running);
        let synced = synced.join().unwrap_or_else(|panic| resume_unwind(panic));
        copied.map_err(|source| Error::sqlite("copy", state, source))?;
        synced
    })?;
    durable::sync_file(to)
}

/// Checks a complete state file without a WAL, so that it can be installed like a snapshot.
pub(crate) fn adopt(path: &Path, shared: Option<FailingEvents>) -> Result<Verified, Error> {
    Ok(Verified {
        manifest: describe(path, shared)?,
        path: path.to_path_buf(),
    })
}

/// Checks the whole copy and builds its manifest.
fn describe(path: &Path, shared: Option<FailingEvents>) -> Result<Manifest, Error> {
    let read_rows = || {
        let copy = open::open_reader(path)?;
        if shared.is_none() || damage::failing_events(&copy).ok() != shared {
            damage::require_events_intact(&copy).map_err(|error| error.at("check", path))?;
        }
        let applied = schema::read_applied(&copy).map_err(|error| error.at("read", path))?;
        drop(copy);
        Ok::<_, Error>((applied, durable::digest(path)?))
    };
    // Check the structure in parallel, because it takes longer than everything else together.
    let (structure, rows) = std::thread::scope(|scope| {
        let rows = scope.spawn(read_rows);
        let copy = open::open_reader(path);
        let structure = copy.and_then(|copy| damage::check_structure(&copy, path));
        (structure, rows.join())
    });
    structure?;
    let (applied, (length, sha256)) = rows.unwrap_or_else(|panic| resume_unwind(panic))?;
    Ok(Manifest {
        applied,
        state_format: limits::FORMAT_VERSION.unsigned_abs(),
        length,
        sha256,
    })
}
