//! Measures a backup on the disk.

use std::path::Path;
use std::{fs, io};

/// The bytes of all files below `directory`. Content that is shared with an earlier backup counts,
/// because a copy of this backup needs the space.
pub(crate) fn bytes_below(directory: &Path) -> io::Result<u64> {
    let mut total = 0;
    for entry in fs::read_dir(directory)? {
        let entry = entry?;
        let metadata = entry.metadata()?;
        total += match metadata.is_dir() {
            true => bytes_below(&entry.path())?,
            false => metadata.len(),
        };
    }
    Ok(total)
}

#[cfg(test)]
mod tests {
    use super::{bytes_below, fs};

    #[test]
    fn counts_the_content_of_files_with_the_state() {
        let directory = tempfile::tempdir().expect("directory");
        let backup = directory.path();
        fs::create_dir_all(backup.join("files/7")).expect("created");
        fs::write(backup.join("state.db"), [0; 10]).expect("written");
        fs::write(backup.join("files/7/chunk"), [0; 500]).expect("written");
        assert_eq!(bytes_below(backup).expect("measured"), 510);
    }
}
