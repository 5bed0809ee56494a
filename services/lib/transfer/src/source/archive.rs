//! The files of an export, whether it is a ZIP, a folder or one file of JSON lines.
//!
//! Must hold: nothing is unpacked onto a disk, and nothing outside of the export is read. An entry yields no more
//! bytes than it declares.

use std::collections::HashMap;
use std::fs::{self, File};
use std::io::{self, Read, Seek, SeekFrom};
use std::os::unix::ffi::OsStrExt as _;
use std::os::unix::fs::FileExt as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use zip::ZipArchive;

use super::paths;
use crate::Error;
use crate::limits::{ARCHIVE_GROWTH_MAX, ENTRY_GROWTH_MAX, FOLDER_DEPTH_MAX, UNPACKED_BYTES_FREE};

const AGAIN: &str = "download or create the export again";

pub(crate) struct Archive {
    /// Sorted by path.
    pub(crate) entries: Vec<Entry>,
    by_path: HashMap<String, usize>,
    zip: Option<ZipArchive<Positioned>>,
}

pub(crate) struct Entry {
    /// What its path may mean; never empty.
    pub(crate) readings: Vec<String>,
    pub(crate) size: u64,
    place: Place,
}

enum Place {
    InZip(usize),
    OnDisk(PathBuf),
    Open(Positioned),
}

impl Entry {
    pub(crate) fn path(&self) -> &str {
        &self.readings[0]
    }
}

impl Archive {
    pub(crate) fn open(path: &Path) -> Result<Self, Error> {
        let unreadable = |error| unreadable(path, &error);
        if path.is_dir() {
            let (root, mut entries) = (path.canonicalize().map_err(unreadable)?, Vec::new());
            list_folder(&root, &root, 0, &mut entries)?;
            return Ok(Self::new(entries, None));
        }
        let mut archive = Self::of_file(
            File::open(path).map_err(unreadable)?,
            &path.file_name().unwrap_or_default().to_string_lossy(),
        )?;
        if archive.zip.is_none() {
            // Mattermost's own folders for the files beside a `.jsonl`. Its neighbours may be a whole home directory.
            let root = path.canonicalize().map_err(unreadable)?.with_file_name("");
            for folder in
                ["data", "bulk-export-attachments", "exported_emoji"].map(|name| root.join(name))
            {
                if folder.is_dir() && !folder.is_symlink() {
                    list_folder(&root, &folder, 1, &mut archive.entries)?;
                }
            }
            archive = Self::new(archive.entries, None);
        }
        Ok(archive)
    }

    /// A ZIP, or else JSON lines.
    pub(crate) fn of_file(file: File, name: &str) -> Result<Self, Error> {
        let mut start = [0; 8];
        let read = file.read_at(&mut start, 0).and_then(|_| file.metadata());
        let size = read
            .map_err(|error| unreadable(name.as_ref(), &error))?
            .len();
        let file = Positioned {
            file: Arc::new(file),
            at: 0,
            size,
        };
        let first = start.iter().find(|byte| byte.is_ascii_graphic());
        match start {
            _ if size == 0 => Err(Error::Input(format!("{name} is empty: {AGAIN}"))),
            [b'P', b'K', ..] => Self::of_zip(file, name),
            _ if first == Some(&b'{') => {
                let name = format!("{}.jsonl", name.trim_end_matches(".jsonl"));
                Ok(Self::new(
                    vec![Entry {
                        readings: vec![name],
                        size,
                        place: Place::Open(file),
                    }],
                    None,
                ))
            }
            _ => Err(Error::Input(format!(
                "{name} is neither a ZIP file nor a JSON Lines file; if it is another kind of \
                 archive, extract it and import the directory"
            ))),
        }
    }

    fn of_zip(file: Positioned, name: &str) -> Result<Self, Error> {
        let damaged =
            |error| Error::Input(format!("{name} is truncated or corrupt ({error}): {AGAIN}"));
        let packed = file.size;
        let mut zip = ZipArchive::new(file).map_err(damaged)?;
        let (mut entries, mut unpacked) = (Vec::new(), 0_u64);
        for index in 0..zip.len() {
            let file = zip.by_index_raw(index).map_err(damaged)?;
            let entry = Entry {
                readings: paths::readings(file.name_raw()),
                size: file.size(),
                place: Place::InZip(index),
            };
            let path = entry.path();
            let fault = match () {
                () if paths::leaves_the_archive(path) => {
                    "points outside the archive: use the original, unmodified export"
                }
                () if file.is_dir() || paths::is_litter(path) => continue,
                () if file.is_symlink() => "is a symbolic link: put the actual file in the archive",
                () if file.encrypted() => {
                    "is encrypted: extract the ZIP file and import the directory"
                }
                () if is_bomb(entry.size, file.compressed_size(), ENTRY_GROWTH_MAX) => {
                    "expands to more than 1 GiB and more than 10 times its compressed size; if \
                     you expect this, extract the ZIP file and import the directory"
                }
                () => "",
            };
            if !fault.is_empty() {
                return Err(Error::Input(format!("{path:?} in {name} {fault}")));
            }
            unpacked = unpacked.saturating_add(entry.size);
            entries.push(entry);
        }
        if is_bomb(unpacked, packed, ARCHIVE_GROWTH_MAX) {
            return Err(Error::Input(format!(
                "{name} expands to more than 1 GiB and more than 100 times its size; if you \
                 expect this, extract it and import the directory"
            )));
        }
        Ok(Self::new(entries, Some(zip)))
    }

    fn new(mut entries: Vec<Entry>, zip: Option<ZipArchive<Positioned>>) -> Self {
        entries.sort_by(|one, other| one.path().cmp(other.path()));
        let mut by_path = HashMap::new();
        for (index, entry) in entries.iter().enumerate() {
            for other in &entry.readings[1..] {
                by_path.entry(other.clone()).or_insert(index);
            }
            by_path.insert(entry.path().to_owned(), index);
        }
        Self {
            entries,
            by_path,
            zip,
        }
    }

    pub(crate) fn find(&self, path: &str) -> Option<usize> {
        self.by_path.get(&paths::normal(path)).copied()
    }

    /// `use_it` turns errors of the reader into [`Self::damaged`].
    pub(crate) fn read<T>(
        &self,
        index: usize,
        use_it: impl FnOnce(&mut dyn Read) -> Result<T, Error>,
    ) -> Result<T, Error> {
        let left = self.entries[index].size;
        match (&self.entries[index].place, self.zip.clone()) {
            (Place::InZip(at), Some(mut zip)) => {
                let inner = zip
                    .by_index(*at)
                    .map_err(|error| self.damaged(index, error))?;
                use_it(&mut Exact { inner, left })
            }
            (Place::OnDisk(path), _) => {
                let inner = File::open(path).map_err(|error| unreadable(path, &error))?;
                use_it(&mut Exact { inner, left })
            }
            (Place::Open(file), _) => use_it(&mut file.clone()),
            (Place::InZip(_), None) => Err(self.damaged(index, "it is not in an archive")),
        }
    }

    /// Reads a packed entry to its end, where its checksum is compared.
    pub(crate) fn verify(&self, index: usize) -> Result<(), Error> {
        self.read(index, |content| match self.zip {
            Some(_) => io::copy(content, &mut io::sink())
                .map(drop)
                .map_err(|error| self.damaged(index, error)),
            None => Ok(()),
        })
    }

    pub(crate) fn damaged(&self, index: usize, why: impl std::fmt::Display) -> Error {
        Error::Input(format!(
            "{} is truncated or corrupt ({why}): {AGAIN}",
            self.entries[index].path().escape_debug()
        ))
    }

    /// The refusal of an archive that lacks what its format must have.
    pub(super) fn foreign(&self, format: &str, lacks: &str) -> Error {
        let has = |end: &str| {
            self.entries
                .iter()
                .any(|entry| entry.path().to_lowercase().ends_with(end))
        };
        let remedy = match () {
            () if has(".jsonl") => "it contains a .jsonl file, so import it as mattermost",
            () if has("channels.json") => "it contains channels.json, so import it as slack",
            () if has(".zip") => "it contains a ZIP file, so extract and import the inner ZIP file",
            () if has(".txt") => "it contains TXT files, so export again and choose JSON",
            () => "use the file that Slack or Mattermost exported",
        };
        Error::Input(format!(
            "this is not a {format} export, because it lacks {lacks}; {remedy}"
        ))
    }
}

const fn is_bomb(unpacked: u64, packed: u64, growth_max: u64) -> bool {
    unpacked > UNPACKED_BYTES_FREE && unpacked > packed.saturating_mul(growth_max)
}

fn unreadable(path: &Path, error: &io::Error) -> Error {
    Error::Input(format!("cannot read {}: {error}", path.display()))
}

fn list_folder(
    root: &Path,
    folder: &Path,
    depth: usize,
    entries: &mut Vec<Entry>,
) -> Result<(), Error> {
    if depth > FOLDER_DEPTH_MAX {
        return Err(Error::Input(format!(
            "{} is nested more than {FOLDER_DEPTH_MAX} directories deep: specify the export's \
             own directory",
            folder.display()
        )));
    }
    for found in fs::read_dir(folder).map_err(|error| unreadable(folder, &error))? {
        let path = found.map_err(|error| unreadable(folder, &error))?.path();
        let unreadable = |error| unreadable(&path, &error);
        let readings = paths::readings(
            path.strip_prefix(root)
                .unwrap_or(&path)
                .as_os_str()
                .as_bytes(),
        );
        if paths::is_litter(&readings[0]) {
            continue;
        }
        if path.is_symlink()
            && (path.is_dir() || !path.canonicalize().map_err(unreadable)?.starts_with(root))
        {
            return Err(Error::Input(format!(
                "{} is a symbolic link that points outside the export or to a directory: \
                 replace the link with the actual files",
                path.display()
            )));
        }
        let about = path.metadata().map_err(unreadable)?;
        if about.is_dir() {
            list_folder(root, &path, depth + 1, entries)?;
        } else if about.is_file() {
            entries.push(Entry {
                readings,
                size: about.len(),
                place: Place::OnDisk(path),
            });
        }
    }
    Ok(())
}

/// A file with a position of its own, so that an attachment can be read in the middle of the messages.
#[derive(Clone)]
struct Positioned {
    file: Arc<File>,
    at: u64,
    size: u64,
}

impl Read for Positioned {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.file
            .read_at(buffer, self.at)
            .inspect(|count| self.at += *count as u64)
    }
}

impl Seek for Positioned {
    fn seek(&mut self, to: SeekFrom) -> io::Result<u64> {
        let at = match to {
            SeekFrom::Start(at) => Some(at),
            SeekFrom::End(offset) => self.size.checked_add_signed(offset),
            SeekFrom::Current(offset) => self.at.checked_add_signed(offset),
        };
        self.at = at.ok_or(io::ErrorKind::InvalidInput)?;
        Ok(self.at)
    }
}

/// Fails if there are more or fewer bytes than were declared.
struct Exact<R> {
    inner: R,
    left: u64,
}

impl<R: Read> Read for Exact<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.inner.read(buffer)?;
        let is_early = count == 0 && self.left > 0 && !buffer.is_empty();
        let left = self.left.checked_sub(count as u64).filter(|_| !is_early);
        self.left =
            left.ok_or_else(|| io::Error::other("its size differs from the declared size"))?;
        Ok(count)
    }
}
