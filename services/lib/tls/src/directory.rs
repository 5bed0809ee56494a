//! Writes certificate and key files: atomically, durably, one process at a time.

use std::fs::{self, File, OpenOptions, Permissions};
use std::io::{self, Write as _};
use std::os::unix::fs::{OpenOptionsExt as _, PermissionsExt as _};
use std::path::Path;

/// Locked while the files of a directory are written, so that two processes do not mix theirs.
const LOCK_FILE: &str = "lock";

/// Waits until no other process writes in `directory`. `None` if the lock cannot
/// be created, because writing the files then fails with a better message.
#[must_use]
pub fn lock(directory: &Path) -> Option<File> {
    let mut options = OpenOptions::new();
    let file = options.create(true).truncate(false).write(true).mode(0o600);
    let file = file.open(directory.join(LOCK_FILE)).ok()?;
    file.lock().ok()?;
    Some(file)
}

/// Replaces a file atomically: a reader sees the old content or the new one, even after a power
/// failure.
pub fn replace(path: &Path, content: impl AsRef<[u8]>, mode: u32) -> io::Result<()> {
    let directory = path.parent().unwrap_or_else(|| Path::new("."));
    // Sets the mode at creation, so that a key is never readable by others.
    let mut file = tempfile::Builder::new()
        .permissions(Permissions::from_mode(mode))
        .tempfile_in(directory)?;
    file.write_all(content.as_ref())?;
    file.as_file().sync_all()?;
    file.persist(path)?;
    sync(directory)
}

/// Creates a directory and its parents durably.
pub fn create_directory(directory: &Path) -> io::Result<()> {
    if directory.is_dir() {
        return Ok(());
    }
    fs::create_dir_all(directory)?;
    directory.parent().map_or(Ok(()), sync)
}

/// A new file name is durable once its directory is synced.
fn sync(directory: &Path) -> io::Result<()> {
    // The parent of a bare file name is an empty path.
    let directory = match directory.as_os_str().is_empty() {
        true => Path::new("."),
        false => directory,
    };
    File::open(directory)?.sync_all()
}
