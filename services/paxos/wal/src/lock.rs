//! A lock file that allows only one process per data directory.
//!
//! SQLite's exclusive lock would keep a second process out, too, but its error is only "database is
//! locked". This file also names the process that holds it. The kernel releases the lock when the
//! process ends, whatever ends it.

use std::fs::{File, OpenOptions, TryLockError};
use std::io::{Read as _, Seek as _, Write as _};
use std::path::Path;

use crate::error::Error;

/// Name of the lock file in the data directory.
pub(crate) const FILE: &str = "log.lock";

/// Keeps other processes out of a data directory. Released when dropped.
#[derive(Debug)]
pub struct DirectoryLock {
    file: File,
}

impl DirectoryLock {
    /// Name of the lock file. It stays in place even when all other files are moved aside.
    pub const FILE: &str = FILE;

    /// Locks an existing directory.
    ///
    /// # Errors
    ///
    /// When another process holds the lock ([`Error::InUse`]), or the file cannot be opened.
    pub fn take(dir: &Path) -> Result<Self, Error> {
        let path = dir.join(FILE);
        let failed = |doing, source| Error::Io {
            doing,
            path: path.clone(),
            source,
        };
        let mut file = OpenOptions::new()
            .read(true)
            .write(true)
            .create(true)
            .truncate(false)
            .open(&path)
            .map_err(|source| failed("open", source))?;
        match file.try_lock() {
            Ok(()) => {}
            Err(TryLockError::WouldBlock) => {
                let mut pid = String::new();
                // The holder may be between truncating and writing. The message then lacks the id.
                let known = file.read_to_string(&mut pid).is_ok() && !pid.trim().is_empty();
                let holder = if known {
                    format!("process {}", pid.trim())
                } else {
                    "another process".into()
                };
                return Err(Error::InUse {
                    dir: dir.to_path_buf(),
                    holder,
                });
            }
            Err(TryLockError::Error(source)) => return Err(failed("lock", source)),
        }
        let write = |file: &mut File| -> std::io::Result<()> {
            file.set_len(0)?;
            file.rewind()?;
            writeln!(file, "{}", std::process::id())
        };
        // The id is only used in the error message, so a failed write, as on a full disk, is not
        // fatal.
        if let Err(error) = write(&mut file) {
            tracing::warn!(path = %path.display(), %error, "cannot write the process id");
        }
        Ok(Self { file })
    }
}

impl Drop for DirectoryLock {
    /// Unlocks explicitly. Closing the file is not enough: a child process that another thread has
    /// just forked shares the descriptor, and so the lock, until it calls `exec`.
    fn drop(&mut self) {
        if let Err(error) = self.file.unlock() {
            tracing::warn!(%error, "cannot unlock the data directory");
        }
    }
}

#[cfg(test)]
mod tests {
    use super::DirectoryLock;

    #[test]
    fn is_free_after_drop_although_a_child_inherited_it() {
        let dir = tempfile::tempdir().unwrap();
        let lock = DirectoryLock::take(dir.path()).unwrap();
        let _inherited = lock.file.try_clone().unwrap();
        drop(lock);
        DirectoryLock::take(dir.path()).unwrap();
    }
}
