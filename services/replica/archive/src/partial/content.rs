//! The last stage of a backup that is being received: the content of files, and the final name.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use files::ChunkStore;
use machine::{Chunk, FileId, snapshot};

use crate::backup::{STATE, SUMS};
use crate::content::{LOST, MISSING, PAGE, Scope};
use crate::durable::{self, hex, io};
use crate::limits::MANIFEST_BYTES_MAX;
use crate::{Backup, Error, Gaps};

/// A partial backup that has its state, and now receives the content of uploaded files. Dropping it
/// before it is published deletes the directory.
#[derive(Debug)]
pub struct PartialFiles {
    target: PathBuf,
    directory: PathBuf,
    store: Arc<ChunkStore>,
    gaps: Gaps,
}

impl PartialFiles {
    pub(crate) fn new(target: PathBuf, directory: PathBuf) -> Self {
        Self {
            store: Arc::new(ChunkStore::for_copy(&directory)),
            target,
            directory,
            gaps: Gaps::default(),
        }
    }

    /// Where the backup is until it is published.
    #[must_use]
    pub fn directory(&self) -> &Path {
        &self.directory
    }

    /// The store that the chunks are written to.
    #[must_use]
    pub fn store(&self) -> Arc<ChunkStore> {
        Arc::clone(&self.store)
    }

    /// The next page of the state's chunks. `after` is the last chunk of the previous page.
    ///
    /// # Errors
    /// When the state cannot be read.
    pub fn chunks(&self, after: Option<Chunk>) -> Result<Vec<Chunk>, Error> {
        Ok(snapshot::chunks_of_copy(
            &self.directory.join(STATE),
            after,
            PAGE,
        )?)
    }

    /// The time of the original cluster's first election. See [`snapshot::origin_ms`].
    ///
    /// # Errors
    /// When the state cannot be read.
    pub fn origin_ms(&self) -> Result<u64, Error> {
        Ok(snapshot::origin_ms(&self.directory.join(STATE))?)
    }

    /// See [`snapshot::time_ms`].
    pub fn time_ms(&self) -> Result<u64, Error> {
        Ok(snapshot::time_ms(&self.directory.join(STATE))?)
    }

    /// Records files whose content no replica has.
    pub fn note_missing(&mut self, files: impl IntoIterator<Item = FileId>) {
        self.gaps.missing.extend(files);
    }

    /// Records a file that lacks content, and is not known to be deleted.
    pub fn note_lost(&mut self, file: FileId) {
        self.gaps.note_lost(file.0);
    }

    /// The number of files without content.
    #[must_use]
    pub fn missing(&self) -> usize {
        self.gaps.missing.len()
    }

    #[must_use]
    pub const fn gaps(&self) -> &Gaps {
        &self.gaps
    }

    /// Verifies the state and the chunks that are not links, and gives the backup its final name, durably.
    ///
    /// # Errors
    /// When the content of a file is missing; when the disk fails; [`Error::Exists`] when the name was
    /// taken in the meantime.
    pub fn publish(self) -> Result<Backup, Error> {
        self.write_lists()?;
        self.store.sync().map_err(io("sync", &self.directory))?;
        Backup::open(&self.directory)?.check_in(Scope::Unshared)?;
        super::rename_partial(&self.directory, &self.target)?;
        Backup::open(&self.target)
    }

    /// Writes the lists of skipped files, and their lines in `SHA256SUMS`. A fetched backup has arrived
    /// with the lines for the lists in the bucket, which are replaced.
    fn write_lists(&self) -> Result<(), Error> {
        let (path, files) = (
            self.directory.join(SUMS),
            self.directory.join(files::DIRECTORY),
        );
        let before = durable::read_small(&path, MANIFEST_BYTES_MAX)?;
        let before = String::from_utf8_lossy(&before);
        let lines = before.split_inclusive('\n');
        let is_list = |line: &str| line.contains(MISSING) || line.contains(LOST);
        let mut sums: String = lines.filter(|line| !is_list(line)).collect();
        for (name, list) in [
            (MISSING, self.gaps.missing_list()),
            (LOST, self.gaps.lost_list()),
        ] {
            if !list.is_empty() {
                durable::create_directory(&files)?;
                durable::write_new(&files.join(name), list.as_bytes())?;
                durable::sync_directory(&files)?;
                let sum = hex(&durable::sha256(list.as_bytes()));
                sums += &format!("{sum}  {}/{name}\n", files::DIRECTORY);
            }
        }
        if sums != before {
            fs::remove_file(&path).map_err(io("remove", &path))?;
            durable::write_new(&path, sums.as_bytes())?;
        }
        Ok(())
    }
}

impl Drop for PartialFiles {
    fn drop(&mut self) {
        // After `publish` has renamed the directory, this fails harmlessly.
        let _ = fs::remove_dir_all(&self.directory);
    }
}
