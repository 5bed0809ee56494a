//! Temporary directories for tests.

use std::io;
use std::path::Path;

use tempfile::TempDir;

/// Free memory that a test needs: many images of a few MiB, and what the log requires at its start.
const FREE_BYTES_MIN: u64 = 512 * 1024 * 1024;

/// A temporary directory, in memory if there is enough of it. Nothing here needs a real disk,
/// because what survives a power loss is simulated, and a busy disk would make thousands of small
/// files slow.
///
/// # Errors
/// When it cannot be created.
pub fn temp_directory() -> io::Result<TempDir> {
    let memory = Path::new("/dev/shm");
    let has_space = rustix::fs::statvfs(memory)
        .is_ok_and(|stat| stat.f_bavail.saturating_mul(stat.f_frsize) >= FREE_BYTES_MIN);
    if has_space && let Ok(directory) = tempfile::tempdir_in(memory) {
        return Ok(directory);
    }
    tempfile::tempdir()
}
