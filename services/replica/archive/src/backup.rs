//! A complete backup: a directory with a copy of the state, its manifest, the content of files, and
//! checksums in the format of `sha256sum -c SHA256SUMS`.

use std::fs::File;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use machine::{Chunk, FileId, snapshot};

use crate::content::Scope;
use crate::durable::{self, hex};
use crate::limits::MANIFEST_BYTES_MAX;
use crate::{Error, Manifest, Source, content};

pub(crate) const STATE: &str = "state.db";
pub(crate) const MANIFEST: &str = "backup.json";
pub(crate) const SUMS: &str = "SHA256SUMS";
/// The first state format whose backups tell lost files from deleted files.
const LOST_LIST_SINCE_FORMAT: u32 = 20;

#[derive(Clone, Debug)]
pub struct Backup {
    directory: PathBuf,
    manifest: Manifest,
}

impl Backup {
    /// The backup's files, besides the directory [`files::DIRECTORY`]. Copy them in this order: a
    /// copy is complete once it has the last file.
    pub const FILES: [&str; 3] = [STATE, SUMS, MANIFEST];
    /// The name of the file with the checksums.
    pub const SUMS: &str = SUMS;
    /// The name of the file with its [`Manifest`].
    pub const MANIFEST: &str = MANIFEST;

    /// Reads the manifest and verifies it. The state itself is verified by [`Backup::check`].
    ///
    /// # Errors
    /// [`Error::NotABackup`] when a file is missing or was modified; when one cannot be read.
    pub fn open(directory: &Path) -> Result<Self, Error> {
        let bad = |found: String| Error::NotABackup {
            path: directory.to_path_buf(),
            found,
        };
        for name in [STATE, MANIFEST, SUMS] {
            match File::open(directory.join(name)).and_then(|file| file.metadata()) {
                Ok(metadata) if metadata.is_file() => {}
                Ok(_) => return Err(bad(format!("{name} is not a file"))),
                Err(error) if error.kind() == ErrorKind::PermissionDenied => {
                    return Err(bad(format!(
                        "this user may not read {name}: a backup is readable only by its owner, so \
                         run this command as the owner or change the backup's ownership"
                    )));
                }
                Err(_) => {
                    return Err(bad(format!(
                        "it has no {name}: if this directory contains several backups, specify one of them"
                    )));
                }
            }
        }
        let described = durable::read_small(&directory.join(MANIFEST), MANIFEST_BYTES_MAX)?;
        let sums = durable::read_small(&directory.join(SUMS), MANIFEST_BYTES_MAX)?;
        let sums = String::from_utf8_lossy(&sums);
        let stated = |name: &str| {
            let line = sums.lines().find_map(|line| {
                let (sum, file) = line.split_once("  ")?;
                (file == name).then(|| sum.to_owned())
            });
            line.ok_or_else(|| bad(format!("{SUMS} does not list {name}")))
        };
        if stated(MANIFEST)? != hex(&durable::sha256(&described)) {
            return Err(bad(format!("{MANIFEST} does not match its checksum")));
        }
        let manifest =
            Manifest::from_json(&described).map_err(|why| bad(format!("{MANIFEST}: {why}")))?;
        if stated(STATE)? != hex(&manifest.snapshot.sha256) {
            return Err(bad(format!(
                "{SUMS} and {MANIFEST} list different checksums for {STATE}"
            )));
        }
        Ok(Self {
            directory: directory.to_path_buf(),
            manifest,
        })
    }

    /// Wraps a state that this process has just written, and whose manifest is only in memory.
    pub(crate) fn with_manifest(directory: &Path, manifest: Manifest) -> Self {
        Self {
            directory: directory.to_path_buf(),
            manifest,
        }
    }

    /// The next page of the state's chunks. `after` is the last chunk of the previous page.
    ///
    /// # Errors
    /// When the state cannot be read.
    pub fn chunks(&self, after: Option<Chunk>) -> Result<Vec<Chunk>, Error> {
        Ok(snapshot::chunks_of_copy(
            &self.directory.join(STATE),
            after,
            content::PAGE,
        )?)
    }

    /// The number of uploaded files that were skipped when the backup was made.
    #[must_use]
    pub fn skipped_files(&self) -> usize {
        content::read_missing(&self.directory).lines().count()
    }

    /// The skipped files that were deleted during the backup, rather than lost.
    ///
    /// # Errors
    /// When a list of skipped files is damaged; when the disk fails.
    pub fn deleted_files(&self) -> Result<Vec<FileId>, Error> {
        match self.manifest.snapshot.state_format < LOST_LIST_SINCE_FORMAT {
            true => Ok(Vec::new()),
            false => content::read_deleted(&self.directory),
        }
    }

    /// Reads everything: verifies the state against the manifest, and the content of each file.
    ///
    /// # Errors
    /// [`Error::State`] when it does not match, or cannot be read.
    pub fn check(&self) -> Result<(), Error> {
        self.check_in(Scope::All)
    }

    pub(crate) fn check_in(&self, scope: Scope) -> Result<(), Error> {
        snapshot::verify(&self.directory.join(STATE), &self.manifest.snapshot)?;
        content::check(&self.directory.join(STATE), &self.directory, scope)
    }

    #[must_use]
    pub const fn manifest(&self) -> &Manifest {
        &self.manifest
    }

    #[must_use]
    pub fn directory(&self) -> &Path {
        &self.directory
    }

    /// This backup as the source of a new cluster. Creating the cluster verifies the state.
    #[must_use]
    pub fn source(&self) -> Source {
        Source {
            state: self.directory.join(STATE),
            files: self.directory.clone(),
            manifest: self.manifest.snapshot.clone(),
            changes: snapshot::Changes::default(),
            shares_files: false,
        }
    }
}
