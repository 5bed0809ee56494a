//! A private, temporary directory for unencrypted data.

use std::fs::{self, File, Permissions};
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _};
use std::path::{Path, PathBuf};
use std::time::Duration;

use crate::terminal::Output;
use anyhow::{Context, ensure};

const PREFIX: &str = ".chatterbox-work-";
/// `/tmp` is often in memory, and too small for a database.
const DEFAULT_PARENT: &str = "/var/tmp";
/// A younger directory may belong to a command that is about to lock it.
const LOCKED_WITHIN: Duration = Duration::from_secs(60);

/// Deleted when dropped. If the process is killed, a later command deletes it.
pub struct WorkDirectory {
    path: PathBuf,
    _lock: File,
}

impl WorkDirectory {
    /// `parent`: the value of `--work`.
    pub fn create(parent: Option<&Path>) -> anyhow::Result<Self> {
        let default = std::env::var_os("TMPDIR").filter(|path| !path.is_empty());
        let default = default.unwrap_or_else(|| DEFAULT_PARENT.into());
        let parent = parent.unwrap_or_else(|| Path::new(&default));
        delete_abandoned(parent);
        let created = fs::create_dir_all(parent).and_then(|()| {
            tempfile::Builder::new()
                .prefix(PREFIX)
                .permissions(Permissions::from_mode(0o700))
                .tempdir_in(parent)
        });
        let directory = created.with_context(|| {
            format!(
                "cannot write to {}; use --work to choose another directory for temporary files",
                parent.display()
            )
        })?;
        let lock = File::open(directory.path())?;
        // On a file system without locks, `delete_abandoned` gets none either.
        let _ = lock.try_lock();
        Ok(Self {
            path: directory.keep(),
            _lock: lock,
        })
    }

    /// Rejects a directory inside `encrypted`, the location of an archive or of encrypted backups.
    pub fn outside(self, encrypted: impl AsRef<Path>) -> anyhow::Result<Self> {
        // An S3 URL is no existing path.
        if let Ok(encrypted) = encrypted.as_ref().canonicalize() {
            ensure!(
                !self.path.canonicalize()?.starts_with(&encrypted),
                "--work must be outside the archive or backups in {}, because it holds unencrypted data",
                encrypted.display()
            );
        }
        Ok(self)
    }

    pub fn path(&self) -> &Path {
        &self.path
    }
}

impl Drop for WorkDirectory {
    fn drop(&mut self) {
        delete(&self.path);
    }
}

fn delete_abandoned(parent: &Path) {
    for entry in fs::read_dir(parent).into_iter().flatten().flatten() {
        let is_ours_and_old = |found: fs::Metadata| {
            let age = found.modified().ok().and_then(|time| time.elapsed().ok());
            found.is_dir()
                && found.uid() == rustix::process::geteuid().as_raw()
                && age > Some(LOCKED_WITHIN)
        };
        if entry.file_name().to_string_lossy().starts_with(PREFIX)
            && entry.metadata().is_ok_and(is_ours_and_old)
            && let Ok(lock) = File::open(entry.path())
            && lock.try_lock().is_ok()
        {
            delete(&entry.path());
        }
    }
}

fn delete(path: &Path) {
    if let Err(error) = fs::remove_dir_all(path) {
        Output::stderr_line(&format!(
            "cannot delete {}, so delete it manually: {error}",
            path.display()
        ));
    }
}

#[cfg(test)]
mod tests {
    use std::time::SystemTime;

    use super::*;

    #[test]
    fn deletes_only_what_killed_commands_left() {
        let parent = tempfile::tempdir().expect("directory");
        let running = WorkDirectory::create(Some(parent.path())).expect("created");
        let names = [
            format!("{PREFIX}killed"),
            format!("{PREFIX}new"),
            "other".to_owned(),
        ];
        let [killed, new, other] = names.map(|name| parent.path().join(name));
        for path in [&killed, &new, &other] {
            fs::create_dir(path).expect("created");
        }
        for path in [running.path(), &killed, &other] {
            let directory = File::open(path).expect("opened");
            directory
                .set_modified(SystemTime::UNIX_EPOCH)
                .expect("dated");
        }
        drop(WorkDirectory::create(Some(parent.path())).expect("created"));
        assert!(!killed.exists() && new.exists() && other.exists());
        assert_eq!(
            running.path().metadata().expect("kept").mode() & 0o777,
            0o700
        );
        assert_eq!(fs::read_dir(parent.path()).expect("listed").count(), 3);
    }
}
