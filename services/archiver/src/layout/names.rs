//! The names of an archive's objects. They contain all that listing, pruning and integrity checks
//! need, so those work without a key. The format is described in docs/operate/backup-reference.md#the-archiver.
//!
//! Must hold: no name depends on the plain content of a message or a file.

use std::io::{self, Read};

use archive::FileId;
use sha2::{Digest as _, Sha256};

pub(crate) const BASES: &str = "base";
pub(crate) const LOG: &str = "log";
pub(crate) const WINDOW: &str = "window";
pub const FILES: &str = "files";
/// The slots that share a folder, which bounds the length of a listing.
pub(crate) const GROUP_SLOTS: u64 = 10_000;

/// The first 16 bytes of the SHA-256 hash of an object's ciphertext.
pub type Checksum = u128;

pub(crate) fn checksum(mut ciphertext: impl Read) -> io::Result<Checksum> {
    let (mut hash, mut buffer) = (Sha256::new(), vec![0; 64 * 1024]);
    while let length @ 1.. = ciphertext.read(&mut buffer)? {
        hash.update(&buffer[..length]);
    }
    let hash = hash.finalize();
    Ok(Checksum::from_be_bytes(std::array::from_fn(|index| {
        hash[index]
    })))
}

/// The first slot of the group that contains `slot`.
pub(crate) const fn group_of_slot(slot: u64) -> u64 {
    slot - slot % GROUP_SLOTS
}

/// Groups rise with file ids, so reading files in order lists each group once.
pub const fn group_of_file(file: u64) -> u64 {
    group_of_slot(FileId(file).created_at().0)
}

pub fn group_folder(kind: &str, group: u64) -> String {
    format!("{kind}/{group:012}")
}

pub trait Name: Copy + Ord {
    /// The path within its timeline.
    fn path(&self) -> String;
    /// Parses the last part of a path.
    fn parse(name: &str) -> Option<Self>;
    fn checksum(&self) -> Checksum;
}

/// A base backup: the state after `slot`. It is written after its files.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct BaseName {
    pub slot: u64,
    /// The timestamp of the log entry at `slot`.
    pub time_ms: u64,
    /// When the archiver began it. It contains every change that was acknowledged before.
    pub made_ms: u64,
    /// When the team's first cluster elected its first leader; 0 if unknown. A restore keeps this
    /// time, so it tells related clusters from unrelated ones.
    pub origin_ms: u64,
    /// The cluster's restore generation.
    pub generation: u64,
    pub checksum: Checksum,
}

impl Name for BaseName {
    fn path(&self) -> String {
        format!(
            "{BASES}/{:012}-{}-{}-{}-{}-{:032x}.age",
            self.slot, self.time_ms, self.made_ms, self.origin_ms, self.generation, self.checksum
        )
    }

    fn parse(name: &str) -> Option<Self> {
        let (fields, checksum) = split_checksum(name)?;
        let [slot, time_ms, made_ms, origin_ms, generation] = numbers(fields)?;
        Some(Self {
            slot,
            time_ms,
            made_ms,
            origin_ms,
            generation,
            checksum,
        })
    }

    fn checksum(&self) -> Checksum {
        self.checksum
    }
}

/// The log entries from slot `first` to slot `last`, with the timestamps of those two entries.
/// Segments may overlap, but each lies within one group. It is written after its files.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SegmentName {
    pub first: u64,
    pub last: u64,
    pub first_ms: u64,
    pub last_ms: u64,
    pub checksum: Checksum,
}

impl Name for SegmentName {
    fn path(&self) -> String {
        let folder = group_folder(LOG, group_of_slot(self.first));
        format!(
            "{folder}/{:012}-{:012}-{}-{}-{:032x}.age",
            self.first, self.last, self.first_ms, self.last_ms, self.checksum
        )
    }

    fn parse(name: &str) -> Option<Self> {
        let (fields, checksum) = split_checksum(name)?;
        let [first, last, first_ms, last_ms] = numbers(fields)?;
        Some(Self {
            first,
            last,
            first_ms,
            last_ms,
            checksum,
        })
    }

    fn checksum(&self) -> Checksum {
        self.checksum
    }
}

/// A chunk of an uploaded file, or an empty marker. A position can have several objects, even with
/// different content if the cluster rejected a part of an upload. The state has the correct hash.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ChunkName {
    pub file: u64,
    /// The position in the file.
    pub start: u64,
    /// The slot of the log entry or base backup for which it was written.
    pub slot: u64,
    pub kind: ChunkKind,
    pub checksum: Checksum,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ChunkKind {
    Data,
    /// The file was deleted before the chunk could be copied.
    Deleted,
    /// No replica had the chunk.
    Lost,
    /// For pruning: no state from `slot` on needs the objects that the file had up to that slot.
    Unused,
}

impl ChunkKind {
    const ALL: [Self; 4] = [Self::Data, Self::Deleted, Self::Lost, Self::Unused];

    const fn word(self) -> &'static str {
        match self {
            Self::Data => "data",
            Self::Deleted => "deleted",
            Self::Lost => "lost",
            Self::Unused => "unused",
        }
    }
}

impl Name for ChunkName {
    fn path(&self) -> String {
        let folder = group_folder(FILES, group_of_file(self.file));
        format!(
            "{folder}/{}-{}-{}-{}-{:032x}.age",
            self.file,
            self.start,
            self.slot,
            self.kind.word(),
            self.checksum
        )
    }

    fn parse(name: &str) -> Option<Self> {
        let (fields, checksum) = split_checksum(name)?;
        let (fields, word) = fields.rsplit_once('-')?;
        let kind = ChunkKind::ALL
            .into_iter()
            .find(|kind| kind.word() == word)?;
        let [file, start, slot] = numbers(fields)?;
        Some(Self {
            file,
            start,
            slot,
            kind,
            checksum,
        })
    }

    fn checksum(&self) -> Checksum {
        self.checksum
    }
}

/// An empty object that states how long the timeline keeps history, also for the archivers of clusters
/// restored from it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct WindowName {
    pub(crate) window_ms: u64,
    /// The monthly base backups beyond the window. The name omits 0.
    pub(crate) monthly: u32,
    pub(crate) checksum: Checksum,
}

impl Name for WindowName {
    fn path(&self) -> String {
        let monthly = match self.monthly {
            0 => String::new(),
            count => format!("-{count}"),
        };
        format!(
            "{WINDOW}/{}{monthly}-{:032x}.age",
            self.window_ms, self.checksum
        )
    }

    fn parse(name: &str) -> Option<Self> {
        let (fields, checksum) = split_checksum(name)?;
        let (window_ms, monthly) = fields.split_once('-').unwrap_or((fields, "0"));
        Some(Self {
            window_ms: window_ms.parse().ok()?,
            monthly: monthly.parse().ok()?,
            checksum,
        })
    }

    fn checksum(&self) -> Checksum {
        self.checksum
    }
}

fn split_checksum(name: &str) -> Option<(&str, Checksum)> {
    let (fields, checksum) = name.strip_suffix(".age")?.rsplit_once('-')?;
    Some((fields, Checksum::from_str_radix(checksum, 16).ok()?))
}

fn numbers<const N: usize>(fields: &str) -> Option<[u64; N]> {
    let parsed: Option<Vec<u64>> = fields.split('-').map(|field| field.parse().ok()).collect();
    parsed?.try_into().ok()
}
