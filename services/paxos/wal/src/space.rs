//! Watches free disk space: how much a start needs, and when new rows must be rejected. Also keeps
//! the *ballast*, a reserve file that is deleted on a full disk so that small writes still succeed.
//!
//! Must hold: a disk that fills up is noticed before a commit fails, because a failed commit ends
//! the process. Tests: `tests/suite/storage/space.rs`.
//!
//! ```text
//! free   FREE_BYTES_OK ──────── rows are accepted again
//!        FREE_BYTES_LOW ─────── rows are refused; those in flight still fit
//!        FREE_BYTES_CRITICAL ── the ballast is deleted; a promise, an activation or a compaction
//!                               still fits
//! ```
//!
//! Without new rows the log hardly grows: the WAL is overwritten again and again, and checkpoints
//! replace pages of log.db. Deleting the ballast makes room for the pages that small writes add to
//! both files, even if another program has filled the disk completely.

use std::fs::{self, File, OpenOptions};
use std::io::Write as _;
use std::path::{Path, PathBuf};

use crate::error::Error;
use crate::limits::{BALLAST_BYTES, FREE_BYTES_CRITICAL, FREE_BYTES_LOW, FREE_BYTES_OK};

/// Name of the ballast in the data directory.
const FILE: &str = "log.ballast";

/// Free space of the disk with the data directory.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Space {
    /// Free space, not counting the ballast.
    pub free_bytes: u64,
    /// Whether rows must be refused. The core receives it as `Input::Space`.
    pub low: bool,
    /// Whether the ballast exists.
    pub ballast: bool,
}

/// Checks the free space of a data directory and maintains the ballast there. One per directory.
#[derive(Debug)]
pub struct SpaceWatch {
    dir: PathBuf,
    low: bool,
    ballast: bool,
    /// Whether this process deleted the ballast. The disk counts as low until it exists again.
    released: bool,
}

impl SpaceWatch {
    /// Watches a data directory. Does not access it before the first [`SpaceWatch::check`].
    #[must_use]
    pub fn new(dir: &Path) -> Self {
        Self {
            dir: dir.to_path_buf(),
            low: false,
            ballast: false,
            released: false,
        }
    }

    /// Reads the free space, and creates or deletes the ballast accordingly.
    ///
    /// To be called several times a second, because the space between [`FREE_BYTES_LOW`] and
    /// [`FREE_BYTES_CRITICAL`] has to last until the next call. Blocks while the file system
    /// creates or deletes the file.
    ///
    /// # Errors
    /// [`Error::Io`] when the free space cannot be read or the ballast cannot be deleted. That does
    /// not mean that space is low. If the log is affected, its writer reports the cause.
    pub fn check(&mut self) -> Result<Space, Error> {
        let mut free_bytes = free_bytes(&self.dir)?;
        self.ballast = ballast_bytes(&self.dir) >= BALLAST_BYTES;
        if self.ballast && free_bytes < FREE_BYTES_CRITICAL {
            self.release()?;
            free_bytes = self::free_bytes(&self.dir)?;
        } else if !self.ballast && free_bytes >= FREE_BYTES_OK + BALLAST_BYTES {
            self.create_ballast();
            free_bytes = self::free_bytes(&self.dir)?;
        }
        let threshold = if self.low {
            FREE_BYTES_OK
        } else {
            FREE_BYTES_LOW
        };
        self.low = self.released || free_bytes < threshold;
        Ok(Space {
            free_bytes,
            low: self.low,
            ballast: self.ballast,
        })
    }

    fn release(&mut self) -> Result<(), Error> {
        let path = self.dir.join(FILE);
        fs::remove_file(&path).map_err(|source| Error::Io {
            doing: "delete",
            path: path.clone(),
            source,
        })?;
        (self.ballast, self.released) = (false, true);
        tracing::warn!(path = %path.display(), "the disk is full: deleted the reserve file log.ballast");
        Ok(())
    }

    /// Creates the ballast. A failure is logged, but the replica can run without it.
    fn create_ballast(&mut self) {
        let path = self.dir.join(FILE);
        match allocate(&path) {
            Ok(()) => (self.ballast, self.released) = (true, false),
            Err(error) => {
                tracing::warn!(path = %path.display(), %error, "cannot create the reserve file log.ballast");
                // A partial ballast would take space and reserve too little.
                if let Err(error) = fs::remove_file(&path) {
                    tracing::warn!(path = %path.display(), %error, "cannot delete the reserve file log.ballast");
                }
            }
        }
    }
}

/// Creates the file with all its blocks allocated.
fn allocate(path: &Path) -> std::io::Result<()> {
    let mut file = OpenOptions::new()
        .write(true)
        .create(true)
        .truncate(true)
        .open(path)?;
    let reserved =
        rustix::fs::fallocate(&file, rustix::fs::FallocateFlags::empty(), 0, BALLAST_BYTES);
    match reserved {
        Ok(()) => {}
        // Where the file system cannot reserve blocks, they have to be written.
        Err(rustix::io::Errno::OPNOTSUPP | rustix::io::Errno::NOSYS) => write(&mut file)?,
        Err(error) => return Err(error.into()),
    }
    file.sync_all()
}

fn write(file: &mut File) -> std::io::Result<()> {
    let chunk = vec![0xba_u8; 64 * 1024];
    for _ in 0..BALLAST_BYTES / chunk.len() as u64 {
        file.write_all(&chunk)?;
    }
    Ok(())
}

fn ballast_bytes(dir: &Path) -> u64 {
    fs::metadata(dir.join(FILE)).map_or(0, |file| file.len())
}

fn free_bytes(dir: &Path) -> Result<u64, Error> {
    let stat = rustix::fs::statvfs(dir).map_err(|source| Error::Io {
        doing: "read the free space of",
        path: dir.to_path_buf(),
        source: source.into(),
    })?;
    Ok(stat.f_bavail.saturating_mul(stat.f_frsize))
}

/// Refuses a directory with less than `needed_bytes` free: an error at start is clearer than a stop
/// in the middle of the first checkpoint. The ballast counts as free.
pub(crate) fn check(dir: &Path, needed_bytes: u64) -> Result<(), Error> {
    let free_bytes = free_bytes(dir)?.saturating_add(ballast_bytes(dir));
    if free_bytes >= needed_bytes {
        return Ok(());
    }
    let mib = |bytes: u64| bytes / (1024 * 1024);
    Err(Error::LowSpace {
        dir: dir.to_path_buf(),
        free_mib: mib(free_bytes),
        needed_mib: mib(needed_bytes),
    })
}

#[cfg(test)]
mod disk_full_tests;
