//! Tells whether an archive would be lost together with the data that it should protect.

use std::os::unix::fs::MetadataExt as _;
use std::path::Path;

/// A warning if the archive at `location` is a directory on the file system of `data`.
pub fn shared_disk_warning(location: &str, data: &Path) -> Option<String> {
    if location.contains("://") {
        return None;
    }
    // The archiver may not have created the directory yet.
    let archive = std::path::absolute(location).ok()?;
    let existing = archive.ancestors().find_map(|path| path.metadata().ok())?;
    (existing.dev() == data.metadata().ok()?.dev()).then(|| {
        format!(
            "the archive {location} is on the same file system as the data in {}, so one disk \
             failure would destroy both. Mount another disk there, or use a bucket.",
            data.display()
        )
    })
}
