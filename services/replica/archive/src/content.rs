//! The content of uploaded files in a backup: checking it, and copying it into a new cluster.
//!
//! The state lists the chunks, and they are stored next to it as on a replica (crate `files`). Chunks never
//! change, so backups on one disk share them through hard links.
//!
//! A file can be deleted while a backup runs. The copied state then lists the file, but no replica
//! has its content. The backup records such files in `missing.txt`, so that it does not count as
//! damaged. Files that lack content but were not deleted are in `lost.txt` as well, because an
//! older backup may have their last copy. `SHA256SUMS` covers both lists, except in plain backups of
//! version 1.1.0 and earlier.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{BufRead, BufReader, ErrorKind};
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use files::ChunkStore;
use machine::{Chunk, ChunkHash, FileId, snapshot};

use crate::Error;
use crate::backup::SUMS;
use crate::durable::{self, hex, io};

/// A list in the `files` directory: the ids of the files without content, one per line.
pub const MISSING: &str = "missing.txt";
/// A second list in the same format: the files in [`MISSING`] that are not known to be deleted.
pub const LOST: &str = "lost.txt";
/// The number of chunks that are listed at once.
pub(crate) const PAGE: u32 = 1000;
/// The lists are among this many first lines of `SHA256SUMS`. An encrypted backup's chunks follow.
const SUMS_HEAD_LINES: usize = 5;

/// The files that a backup has no content for.
#[derive(Debug, Default)]
pub struct Gaps {
    pub(crate) missing: BTreeSet<FileId>,
    pub(crate) lost: BTreeSet<FileId>,
}

impl Gaps {
    /// Records a file that was deleted during the backup.
    pub fn note_missing(&mut self, file: u64) {
        self.missing.insert(FileId(file));
    }

    /// Records a file that is not known to be deleted.
    pub fn note_lost(&mut self, file: u64) {
        self.note_missing(file);
        self.lost.insert(FileId(file));
    }

    pub(crate) fn missing_list(&self) -> String {
        list(&self.missing)
    }

    pub(crate) fn lost_list(&self) -> String {
        list(&self.lost)
    }
}

fn list(files: &BTreeSet<FileId>) -> String {
    files.iter().map(|file| format!("{}\n", file.0)).collect()
}

/// The list [`MISSING`] of a backup, which is empty if the backup has none.
pub(crate) fn read_missing(backup: &Path) -> String {
    fs::read_to_string(backup.join(files::DIRECTORY).join(MISSING)).unwrap_or_default()
}

/// Whether the list `name` matches its line in `SHA256SUMS`, or has no line there. Pass an empty `list`
/// if the file does not exist.
pub fn is_intact_list(sums: impl BufRead, name: &str, list: &[u8]) -> bool {
    let suffix = format!("  {}/{name}", files::DIRECTORY);
    let mut lines = sums.lines().map_while(Result::ok).take(SUMS_HEAD_LINES);
    let stated = lines.find_map(|line| Some(line.strip_suffix(&suffix)?.to_owned()));
    stated.is_none_or(|sum| sum == hex(&durable::sha256(list)))
}

/// The list `name` of a plain or encrypted backup, which is empty if the backup has none. `None` if the
/// list is damaged or was removed.
///
/// # Errors
/// When the disk fails.
pub fn read_list(backup: &Path, name: &str) -> Result<Option<Vec<u8>>, Error> {
    let (path, sums) = (backup.join(files::DIRECTORY).join(name), backup.join(SUMS));
    let list = match fs::read(&path) {
        Err(error) if error.kind() == ErrorKind::NotFound => Vec::new(),
        read => read.map_err(io("read", &path))?,
    };
    let sums = BufReader::new(File::open(&sums).map_err(io("read", &sums))?);
    Ok(is_intact_list(sums, name, &list).then_some(list))
}

/// Like [`read_list`], but damage is an error.
pub(crate) fn require_list(backup: &Path, name: &str) -> Result<String, Error> {
    let list = read_list(backup, name)?.ok_or_else(|| Error::NotABackup {
        path: backup.to_path_buf(),
        found: format!("{}/{name} is missing or corrupt", files::DIRECTORY),
    })?;
    Ok(String::from_utf8_lossy(&list).into_owned())
}

/// The files that are in [`MISSING`] but not in [`LOST`].
pub(crate) fn read_deleted(backup: &Path) -> Result<Vec<FileId>, Error> {
    let (missing, lost) = (require_list(backup, MISSING)?, require_list(backup, LOST)?);
    let lost = BTreeSet::from_iter(lost.lines());
    let deleted = missing.lines().filter(|id| !lost.contains(id));
    Ok(deleted
        .filter_map(|id| id.parse().ok().map(FileId))
        .collect())
}

/// Which chunks a check reads.
#[derive(Clone, Copy)]
pub(crate) enum Scope {
    All,
    /// Skips hard links to an earlier backup, so that a new backup reads only what it has written.
    Unshared,
}

impl Scope {
    pub(crate) fn includes(self, path: &Path) -> bool {
        matches!(self, Self::All) || !path.metadata().is_ok_and(|found| found.nlink() > 1)
    }
}

/// Where a plain backup has a chunk.
#[must_use]
pub fn chunk_path(backup: &Path, file: FileId, hash: &ChunkHash) -> PathBuf {
    let name = files::chunk_name(file, hash);
    backup.join(files::DIRECTORY).join(name)
}

/// Verifies the lists and the chunks of a backup against their hashes.
pub(crate) fn check(state: &Path, backup: &Path, scope: Scope) -> Result<(), Error> {
    require_list(backup, LOST)?;
    let missing = require_list(backup, MISSING)?;
    let missing: BTreeSet<&str> = missing.lines().collect();
    let mut damaged = incomplete_files(state, backup, scope)?;
    damaged.retain(|file| !missing.contains(file.0.to_string().as_str()));
    let Some(FileId(first)) = damaged.first() else {
        return Ok(());
    };
    Err(Error::NotABackup {
        path: backup.to_path_buf(),
        found: format!(
            "missing or corrupt files: {} (first: files/{first})",
            damaged.len()
        ),
    })
}

/// The files of the state that have a missing or damaged chunk in `directory`, in ascending order.
pub(crate) fn incomplete_files(
    state: &Path,
    directory: &Path,
    scope: Scope,
) -> Result<Vec<FileId>, Error> {
    let (path, store) = (directory.join(files::DIRECTORY), ChunkStore::new(directory));
    let mut incomplete = Vec::new();
    for_each_chunk(state, |Chunk { file, hash, .. }| {
        if incomplete.last() != Some(&file)
            && scope.includes(&chunk_path(directory, file, &hash))
            && !store.verify(file, &hash).map_err(io("read", &path))?
        {
            incomplete.push(file);
        }
        Ok(())
    })?;
    Ok(incomplete)
}

/// Copies the chunks of all files in the state. Chunks that the source lacks stay missing, and downloading
/// such a file reports that. Calls `report` with the number of chunks so far.
pub(crate) fn copy(
    state: &Path,
    source: &Path,
    to: &Path,
    links: bool,
    mut report: impl FnMut(u64),
) -> Result<(), Error> {
    let (from, copy, mut count) = (ChunkStore::new(source), ChunkStore::for_copy(to), 0);
    for_each_chunk(state, |Chunk { file, hash, .. }| {
        if links {
            let target = chunk_path(to, file, &hash);
            durable::create_directory(durable::parent(&target))?;
            // Across file systems, the chunk is copied below.
            let _ = std::fs::hard_link(chunk_path(source, file, &hash), target);
        }
        // An interrupted restore may have left the chunk, whole or torn.
        if !copy.verify(file, &hash).map_err(io("read", to))? {
            copy.copy_from(&from, file, &hash)
                .map_err(io("copy the files in", source))?;
        }
        count += 1;
        report(count);
        Ok(())
    })?;
    copy.sync().map_err(io("sync", to))
}

fn for_each_chunk(
    state: &Path,
    mut handle: impl FnMut(Chunk) -> Result<(), Error>,
) -> Result<(), Error> {
    let mut after = None;
    loop {
        let chunks = snapshot::chunks_of_copy(state, after, PAGE)?;
        let Some(last) = chunks.last().copied() else {
            return Ok(());
        };
        after = Some(last);
        chunks.into_iter().try_for_each(&mut handle)?;
    }
}
