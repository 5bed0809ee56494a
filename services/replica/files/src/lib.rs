//! Stores the content of uploaded files on one disk, in chunks that are named by their SHA-256.
//!
//! ```text
//! files/                 in the data directory of a replica, and in a backup
//!   67174400/            one directory per file, named by its id
//!     9f86d0…0f00a08     a chunk
//! ```
//!
//! The state (`machine`) says which chunks a file has, in which order. Must hold: a chunk gets its
//! final name only once it is complete and durable, except in a store from `ChunkStore::for_copy`,
//! which syncs at the end. Every read checks the hash. A damaged chunk counts as missing, and stays on the
//! disk until an intact copy replaces it, because the next read may succeed.

mod content;
mod staging;

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{self, Write as _};
use std::os::unix::fs::{DirBuilderExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use machine::{ChunkHash, FileId};
use rustix::io::Errno;

pub use crate::content::Content;
pub use crate::staging::Staged;

/// The name of the directory beside `state.db`.
pub const DIRECTORY: &str = "files";
/// The file beside `state.db` that names the bucket, once a replica has used one.
pub const BUCKET_FILE: &str = "file-storage";
/// The name prefix of chunks that are still being written.
const PARTIAL: &str = ".";
/// A partial chunk of this age was left by a process that died while writing it.
const PARTIAL_ABANDONED_AFTER: Duration = Duration::from_secs(60 * 60);
/// Bytes of a chunk that are written between two syncs. A sync of the Paxos log waits for any other
/// sync on the same disk, so each sync must be short. A smaller value would slow down uploads.
const SYNC_BYTES: usize = 128 * 1024;

/// The chunks on one disk.
#[derive(Debug)]
pub struct ChunkStore {
    directory: PathBuf,
    /// Calls of [`Self::commit`] that have renamed chunks but not synced the new names yet.
    unsynced_commits: AtomicU64,
    /// Whether the directory entry of `directory` is known to be durable.
    is_directory_durable: AtomicBool,
    /// See [`Self::for_copy`].
    syncs_later: bool,
}

impl ChunkStore {
    /// A store in `parent`, which is a data directory or a backup. Nothing is created before the first chunk.
    #[must_use]
    pub fn new(parent: &Path) -> Self {
        Self {
            directory: parent.join(DIRECTORY),
            unsynced_commits: AtomicU64::new(0),
            is_directory_durable: AtomicBool::new(false),
            syncs_later: false,
        }
    }

    /// A store whose chunks are durable only after [`Self::sync`], for a directory that is renamed into place
    /// afterwards. Three syncs per file would take most of a backup's time.
    #[must_use]
    pub fn for_copy(parent: &Path) -> Self {
        Self {
            // Only Linux can sync a whole file system and report the errors of that sync.
            syncs_later: cfg!(target_os = "linux"),
            ..Self::new(parent)
        }
    }

    /// Makes all chunks durable.
    ///
    /// # Errors
    /// When the disk fails.
    pub fn sync(&self) -> io::Result<()> {
        #[cfg(target_os = "linux")]
        if self.directory.exists() {
            rustix::fs::syncfs(File::open(&self.directory)?)?;
        }
        Ok(())
    }

    /// Stores a chunk, unless it is already here and intact. It is then durable, except in a store from
    /// [`Self::for_copy`].
    ///
    /// # Errors
    /// When the disk fails.
    pub fn put(&self, file: FileId, content: &Content) -> io::Result<()> {
        let path = self.path(file, content.hash());
        if !self.verify(file, content.hash()).unwrap_or(false) {
            let directory = self.create_directory(file)?;
            let partial = directory.join(partial_name());
            let written = write_chunk(&partial, content.bytes(), !self.syncs_later);
            if let Err(error) = written.and_then(|()| fs::rename(&partial, &path)) {
                // The first error is the one to report.
                let _ = fs::remove_file(&partial);
                return Err(error);
            }
            self.sync_directory(&directory)?;
        }
        // The chunk or its directory may come from a concurrent commit that has not synced yet.
        if self.unsynced_commits.load(Ordering::SeqCst) > 0 {
            self.sync_directory(&self.directory_of(file))?;
            self.sync_directory(&self.directory)?;
        }
        Ok(())
    }

    /// Copies a chunk from another store. Returns `false` if that store lacks it.
    ///
    /// # Errors
    /// When a disk fails.
    pub fn copy_from(&self, other: &Self, file: FileId, hash: &ChunkHash) -> io::Result<bool> {
        match other.get(file, hash)? {
            Some(content) => self.put(file, &content).map(|()| true),
            None => Ok(false),
        }
    }

    /// Like [`Self::copy_from`], but both stores share the chunk if they are on one disk. For stores with the
    /// same owner and purpose, such as two backups.
    ///
    /// # Errors
    /// When a disk fails.
    pub fn link_from(&self, other: &Self, file: FileId, hash: &ChunkHash) -> io::Result<bool> {
        let (from, to) = (other.path(file, hash), self.path(file, hash));
        if to.exists() {
            return Ok(true);
        }
        if !from.exists() {
            return Ok(false);
        }
        let directory = self.create_directory(file)?;
        if fs::hard_link(&from, &to).is_err() {
            return self.copy_from(other, file, hash);
        }
        self.sync_directory(&directory)?;
        Ok(true)
    }

    /// The content of a chunk; `None` if it is missing, damaged or on an unreadable sector.
    ///
    /// # Errors
    /// When the disk fails in another way.
    pub fn get(&self, file: FileId, hash: &ChunkHash) -> io::Result<Option<Content>> {
        match fs::read(self.path(file, hash)) {
            Ok(bytes) => Ok(Content::verify(*hash, bytes.into()).ok()),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            Err(error) if Errno::from_io_error(&error) == Some(Errno::IO) => Ok(None),
            Err(error) => Err(error),
        }
    }

    /// Whether the chunk is here and intact.
    ///
    /// # Errors
    /// When the disk fails.
    pub fn verify(&self, file: FileId, hash: &ChunkHash) -> io::Result<bool> {
        Ok(self.get(file, hash)?.is_some())
    }

    #[must_use]
    pub fn has(&self, file: FileId, hash: &ChunkHash) -> bool {
        self.path(file, hash).exists()
    }

    /// Deletes a file with all its chunks, if it is here.
    ///
    /// # Errors
    /// When the disk fails.
    pub fn delete(&self, file: FileId) -> io::Result<()> {
        match fs::remove_dir_all(self.directory_of(file)) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
            _ => Ok(()),
        }
    }

    /// Deletes a chunk, if it is here.
    ///
    /// # Errors
    /// When the disk fails.
    pub fn delete_chunk(&self, file: FileId, hash: &ChunkHash) -> io::Result<()> {
        remove_if_present(&self.path(file, hash))
    }

    /// Deletes the chunks of a file that are not in `named`, and those that a crash has left half
    /// written.
    ///
    /// # Errors
    /// When the disk fails.
    pub fn keep_only(&self, file: FileId, named: &BTreeSet<ChunkHash>) -> io::Result<()> {
        let entries = match fs::read_dir(self.directory_of(file)) {
            Ok(entries) => entries,
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(()),
            Err(error) => return Err(error),
        };
        for entry in entries {
            let entry = entry?;
            let name = entry.file_name();
            let name = name.to_string_lossy();
            let is_needless = match parse_hash(&name) {
                Some(hash) => !named.contains(&hash),
                None => name.starts_with(PARTIAL) && is_abandoned(&entry),
            };
            if is_needless {
                remove_if_present(&entry.path())?;
            }
        }
        Ok(())
    }

    /// The files with chunks here, in no order. Reads the directory as it goes.
    ///
    /// # Errors
    /// When the disk fails.
    pub fn files(&self) -> io::Result<FileIds> {
        match fs::read_dir(&self.directory) {
            Ok(entries) => Ok(FileIds(Some(entries))),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(FileIds(None)),
            Err(error) => Err(error),
        }
    }

    fn create_directory(&self, file: FileId) -> io::Result<PathBuf> {
        let directory = self.directory_of(file);
        if !directory.exists() {
            create_private_directory(&directory)?;
            self.sync_directory(&self.directory)?;
        }
        if !self.is_directory_durable.load(Ordering::Acquire) {
            self.sync_directory(self.directory.parent().unwrap_or(&self.directory))?;
            self.is_directory_durable.store(true, Ordering::Release);
        }
        Ok(directory)
    }

    fn sync_directory(&self, directory: &Path) -> io::Result<()> {
        if self.syncs_later {
            return Ok(());
        }
        File::open(directory)?.sync_all()
    }

    fn directory_of(&self, file: FileId) -> PathBuf {
        self.directory.join(file.0.to_string())
    }

    fn path(&self, file: FileId, hash: &ChunkHash) -> PathBuf {
        self.directory.join(chunk_name(file, hash))
    }
}

/// See [`ChunkStore::files`].
#[derive(Debug)]
pub struct FileIds(Option<fs::ReadDir>);

impl Iterator for FileIds {
    type Item = io::Result<FileId>;

    fn next(&mut self) -> Option<Self::Item> {
        self.0.as_mut()?.find_map(|entry| match entry {
            Ok(entry) => Some(Ok(FileId(entry.file_name().to_str()?.parse().ok()?))),
            Err(error) => Some(Err(error)),
        })
    }
}

/// Creates a directory and its missing parents, readable only by their owner.
///
/// # Errors
/// When a directory cannot be created.
pub fn create_private_directory(directory: &Path) -> io::Result<()> {
    let mut private = fs::DirBuilder::new();
    private.recursive(true).mode(0o700).create(directory)
}

/// A unique temporary name, because two copies of a chunk may arrive at the same time.
fn partial_name() -> String {
    static COUNT: AtomicU64 = AtomicU64::new(0);
    let number = COUNT.fetch_add(1, Ordering::Relaxed);
    format!("{PARTIAL}{}-{number}", std::process::id())
}

fn write_chunk(path: &Path, bytes: &[u8], durably: bool) -> io::Result<()> {
    let mut options = File::options();
    options.write(true).create_new(true).mode(0o600);
    let mut file = options.open(path)?;
    for piece in bytes.chunks(SYNC_BYTES) {
        file.write_all(piece)?;
        // Sync full pieces even if durability can wait, or a large file would reach the disk all at
        // once.
        if durably || piece.len() == SYNC_BYTES {
            file.sync_data()?;
        }
    }
    // Drop full chunks from the page cache, or large files would push the state out of it. This is
    // only advice, so a failure does no harm.
    #[cfg(target_os = "linux")]
    if bytes.len() == machine::limits::FILE_CHUNK_BYTES_MAX {
        let _ = rustix::fs::fadvise(&file, 0, None, rustix::fs::Advice::DontNeed);
    }
    Ok(())
}

fn is_abandoned(partial: &fs::DirEntry) -> bool {
    let modified = partial.metadata().and_then(|found| found.modified());
    let age = modified.ok().and_then(|time| time.elapsed().ok());
    age.is_some_and(|age| age >= PARTIAL_ABANDONED_AFTER)
}

fn remove_if_present(path: &Path) -> io::Result<()> {
    match fs::remove_file(path) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
        _ => Ok(()),
    }
}

/// The path of a chunk below [`DIRECTORY`], here and in copies of a backup.
#[must_use]
pub fn chunk_name(file: FileId, hash: &ChunkHash) -> String {
    format!("{}/{}", file.0, data_encoding::HEXLOWER.encode(hash))
}

/// The reverse of [`chunk_name`]; `None` for other names.
#[must_use]
pub fn parse_chunk_name(name: &str) -> Option<(FileId, ChunkHash)> {
    let (file, hash) = name.split_once('/')?;
    Some((FileId(file.parse().ok()?), parse_hash(hash)?))
}

fn parse_hash(hash: &str) -> Option<ChunkHash> {
    let bytes = data_encoding::HEXLOWER_PERMISSIVE.decode(hash.as_bytes());
    bytes.ok()?.try_into().ok()
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "tests: a panic is the report")]

    use super::*;

    const FILE: FileId = FileId(67_174_400);

    fn content() -> Content {
        Content::new("content".into())
    }

    #[test]
    fn returns_what_was_stored() {
        let directory = tempfile::tempdir().unwrap();
        let store = ChunkStore::new(directory.path());
        assert_eq!(store.files().unwrap().count(), 0);
        let hash = *content().hash();
        assert_eq!(
            parse_chunk_name(&chunk_name(FILE, &hash)),
            Some((FILE, hash))
        );
        assert_eq!(parse_chunk_name("67174400/é"), None);
        assert!(!store.has(FILE, &hash));
        assert_eq!(store.get(FILE, &hash).unwrap(), None);
        for _ in 0..2 {
            store.put(FILE, &content()).unwrap();
        }
        assert!(store.has(FILE, &hash));
        assert_eq!(store.get(FILE, &hash).unwrap(), Some(content()));
        assert!(store.files().unwrap().map(Result::unwrap).eq([FILE]));
        store.delete(FILE).unwrap();
        store.delete(FILE).unwrap();
        assert_eq!(store.files().unwrap().count(), 0);
    }

    #[test]
    fn never_returns_or_copies_a_damaged_chunk_and_replaces_it() {
        let directory = tempfile::tempdir().unwrap();
        let [store, copy] =
            ["one", "two"].map(|name| ChunkStore::new(&directory.path().join(name)));
        let hash = *content().hash();
        store.put(FILE, &content()).unwrap();
        for damaged in ["contenu", "\0\0\0\0\0\0\0", "cont", ""] {
            fs::write(store.path(FILE, &hash), damaged).unwrap();
            assert_eq!(store.get(FILE, &hash).unwrap(), None);
            assert!(!copy.copy_from(&store, FILE, &hash).unwrap());
            assert!(store.has(FILE, &hash), "it may be the only copy");
            store.put(FILE, &content()).unwrap();
            assert_eq!(store.get(FILE, &hash).unwrap(), Some(content()));
        }
    }

    #[cfg(target_os = "linux")]
    #[test]
    fn replaces_an_unreadable_chunk() {
        let directory = tempfile::tempdir().unwrap();
        let store = ChunkStore::new(directory.path());
        let hash = *content().hash();
        store.create_directory(FILE).unwrap();
        // Reading this file from its start fails with EIO, as a bad sector does.
        std::os::unix::fs::symlink("/proc/self/mem", store.path(FILE, &hash)).unwrap();
        assert_eq!(store.get(FILE, &hash).unwrap(), None);
        store.put(FILE, &content()).unwrap();
        assert_eq!(store.get(FILE, &hash).unwrap(), Some(content()));
    }

    /// A copy costs no space, and outlives the original.
    #[test]
    fn shares_chunks_with_a_copy() {
        use std::os::unix::fs::MetadataExt as _;
        let directory = tempfile::tempdir().unwrap();
        let [one, two] = ["one", "two"].map(|name| directory.path().join(name));
        let [one, two] = [one, two].map(|path| ChunkStore::new(&path));
        let hash = *content().hash();
        assert!(!two.link_from(&one, FILE, &hash).unwrap());
        one.put(FILE, &content()).unwrap();
        for _ in 0..2 {
            assert!(two.link_from(&one, FILE, &hash).unwrap());
        }
        assert_eq!(fs::metadata(one.path(FILE, &hash)).unwrap().nlink(), 2);
        one.delete(FILE).unwrap();
        assert_eq!(two.get(FILE, &hash).unwrap(), Some(content()));
    }

    #[test]
    fn deletes_unnamed_chunks_and_abandoned_writes() {
        let directory = tempfile::tempdir().unwrap();
        let store = ChunkStore::new(directory.path());
        let (named, unnamed) = (content(), Content::new("another".into()));
        store.put(FILE, &named).unwrap();
        store.put(FILE, &unnamed).unwrap();
        let [abandoned, running] = [".1-1", ".1-2"].map(|name| store.directory_of(FILE).join(name));
        let crash = std::time::SystemTime::now() - 2 * PARTIAL_ABANDONED_AFTER;
        File::create(&abandoned)
            .unwrap()
            .set_modified(crash)
            .unwrap();
        fs::write(&running, "").unwrap();
        store
            .keep_only(FILE, &BTreeSet::from([*named.hash()]))
            .unwrap();
        assert!(store.has(FILE, named.hash()) && running.exists());
        assert!(!store.has(FILE, unnamed.hash()) && !abandoned.exists());
    }
}
