//! Tells from the metadata of files whether they are worth reading again. That takes a system call for
//! each, whereas reading them takes a second thread.

use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

/// Inode, size, and the time of the last change in seconds and nanoseconds.
type Stamp = (u64, u64, i64, i64);

pub(crate) struct Stamps {
    /// `None`: the file does not exist.
    files: Vec<(PathBuf, Option<Stamp>)>,
    had_changed: bool,
}

impl Stamps {
    pub(crate) fn new(directory: &Path, names: &[&str]) -> Self {
        let unknown = |name| (directory.join(name), None);
        Self {
            files: names.iter().map(unknown).collect(),
            had_changed: false,
        }
    }

    /// True twice for each change, because a second write within one tick of the file system's clock
    /// leaves the same stamp.
    pub(crate) fn may_have_changed(&mut self) -> bool {
        let mut has_changed = false;
        for (path, known) in &mut self.files {
            let file = std::fs::metadata(&*path).ok();
            let stamp = file.map(|file| (file.ino(), file.len(), file.ctime(), file.ctime_nsec()));
            has_changed |= std::mem::replace(known, stamp) != stamp;
        }
        std::mem::replace(&mut self.had_changed, has_changed) || has_changed
    }
}

#[cfg(test)]
mod tests {
    use super::Stamps;

    #[test]
    fn reports_each_change_twice_and_then_rests() -> std::io::Result<()> {
        let directory = tempfile::tempdir()?;
        let (path, other) = (directory.path().join("a"), directory.path().join("b"));
        let mut stamps = Stamps::new(directory.path(), &["a"]);
        let mut polls = || [(); 3].map(|()| stamps.may_have_changed());
        std::fs::write(&path, "one")?;
        assert_eq!(polls(), [true, true, false]);
        std::fs::write(&other, "two")?;
        std::fs::rename(&other, &path)?;
        assert_eq!(polls(), [true, true, false]);
        std::fs::remove_file(&path)?;
        assert_eq!(polls(), [true, true, false]);
        Ok(())
    }
}
