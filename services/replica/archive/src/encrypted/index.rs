//! What can be read of an encrypted backup without a key: `backup.json` and `SHA256SUMS`.

use std::collections::BTreeMap;
use std::fmt;
use std::fs::File;
use std::io::{BufRead as _, BufReader, ErrorKind, Lines, Read, Write as _};
use std::path::{Path, PathBuf};

use files::DIRECTORY;
use machine::{Chunk, FileId};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::{ENCRYPTED_MANIFEST, ENCRYPTED_STATE};
use crate::backup::{MANIFEST, SUMS};
use crate::content::{LOST, MISSING};
use crate::durable::{self, hex, io, unhex};
use crate::encryption::Recipients;
use crate::limits::{LABEL_FORMAT, MANIFEST_BYTES_MAX};
use crate::{Error, Manifest};

/// The unencrypted `backup.json` of an encrypted backup. Its field names are a file format: a
/// change needs a new [`LABEL_FORMAT`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Label {
    format: u32,
    pub cluster_id: Uuid,
    pub slot: u64,
    pub made_ms: u64,
    recipients_fingerprint: String,
    /// The number of lines in `SHA256SUMS`, so that a lost line is noticed.
    checksums: usize,
}

impl Label {
    #[must_use]
    pub fn new(manifest: &Manifest, recipients: &Recipients) -> Self {
        Self {
            format: LABEL_FORMAT,
            cluster_id: manifest.cluster_id,
            slot: manifest.snapshot.applied.slot.0,
            made_ms: manifest.made_ms,
            recipients_fingerprint: recipients.fingerprint(),
            checksums: 0,
        }
    }

    /// Parses a label. Returns `None` for anything else, such as the `backup.json` of a plain
    /// backup.
    #[must_use]
    pub fn from_json(bytes: &[u8]) -> Option<Self> {
        let label: Self = serde_json::from_slice(bytes).ok()?;
        (label.format == LABEL_FORMAT).then_some(label)
    }

    /// Whether two backups can share chunks of the same name: they need the same cluster and the
    /// same recipients. File ids are unique only within a cluster, because a restored cluster
    /// reuses the ids of files created after its backup.
    #[must_use]
    pub fn shares_chunks_with(&self, other: &Self) -> bool {
        self.cluster_id == other.cluster_id
            && self.recipients_fingerprint == other.recipients_fingerprint
    }
}

/// A file that `SHA256SUMS` lists. Names are parsed, so a list from a bucket cannot name other paths.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Part {
    Label,
    Manifest,
    State,
    /// See [`MISSING`].
    Missing,
    /// See [`LOST`].
    Lost,
    Chunk {
        file: FileId,
        start: u64,
    },
}

impl Part {
    const REQUIRED: [Self; 3] = [Self::Label, Self::Manifest, Self::State];

    fn parse(name: &str) -> Option<Self> {
        Self::parse_chunk(name).or_else(|| {
            let mut others = Self::REQUIRED
                .into_iter()
                .chain([Self::Missing, Self::Lost]);
            others.find(|part| part.to_string() == name)
        })
    }

    fn parse_chunk(name: &str) -> Option<Self> {
        let name = name.strip_prefix(DIRECTORY)?.strip_prefix('/')?;
        let (file, start) = name.strip_suffix(".age")?.split_once('/')?;
        Some(Self::Chunk {
            file: FileId(file.parse().ok()?),
            start: start.parse().ok()?,
        })
    }

    pub(super) fn path(self, backup: &Path) -> PathBuf {
        backup.join(self.to_string())
    }
}

impl From<Chunk> for Part {
    fn from(Chunk { file, start, .. }: Chunk) -> Self {
        Self::Chunk { file, start }
    }
}

/// Its path in the backup.
impl fmt::Display for Part {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Label => formatter.write_str(MANIFEST),
            Self::Manifest => formatter.write_str(ENCRYPTED_MANIFEST),
            Self::State => formatter.write_str(ENCRYPTED_STATE),
            Self::Missing => write!(formatter, "{DIRECTORY}/{MISSING}"),
            Self::Lost => write!(formatter, "{DIRECTORY}/{LOST}"),
            Self::Chunk { file, start } => write!(formatter, "{DIRECTORY}/{}/{start}.age", file.0),
        }
    }
}

pub type Sum = [u8; 32];
pub(super) type Sums = BTreeMap<Part, Sum>;

/// A backup's label and its verified list of checksums. The list stays on disk, because it has a line per
/// chunk.
#[derive(Debug)]
pub struct Index {
    pub label: Label,
    list: PathBuf,
}

impl Index {
    /// The name of the file with the checksums.
    pub const SUMS: &str = SUMS;

    /// Verifies the content of `backup.json` and the file with the checksums.
    ///
    /// # Errors
    /// The reason why they cannot be used.
    pub fn open(json: &[u8], list: &Path) -> Result<Self, String> {
        let (mut required, mut count) = (Sums::new(), 0);
        for line in Checksums::open(list)? {
            let (part, sum) = line?;
            if Part::REQUIRED.contains(&part) {
                required.insert(part, sum);
            }
            count += 1;
        }
        if let Some(part) = Part::REQUIRED
            .iter()
            .find(|part| !required.contains_key(part))
        {
            return Err(format!("{SUMS} does not list {part}"));
        }
        if required.get(&Part::Label) != Some(&durable::sha256(json)) {
            return Err(format!("{MANIFEST} does not match its checksum"));
        }
        let label = Label::from_json(json).ok_or_else(|| {
            format!("{MANIFEST} has an unknown format: use the version that wrote it")
        })?;
        if count != label.checksums {
            return Err(format!(
                "{SUMS} lists {count} files instead of {}",
                label.checksums
            ));
        }
        let list = list.to_path_buf();
        Ok(Self { label, list })
    }

    /// # Errors
    /// The reason why the list cannot be read.
    pub fn checksums(&self) -> Result<Checksums, String> {
        Checksums::open(&self.list)
    }

    pub(super) fn read(directory: &Path) -> Result<Self, Error> {
        let json = durable::read_small(&directory.join(MANIFEST), MANIFEST_BYTES_MAX)?;
        Self::open(&json, &directory.join(SUMS)).map_err(|found| Error::NotABackup {
            path: directory.to_path_buf(),
            found,
        })
    }

    /// Writes the label and `SHA256SUMS`. `sums` covers all files except the label and the chunks.
    /// `chunk_lines` provides the lines for the chunks, and `chunks` is their number.
    pub(super) fn write(
        directory: &Path,
        mut label: Label,
        mut sums: Sums,
        chunks: usize,
        mut chunk_lines: impl Read,
    ) -> Result<(), Error> {
        label.checksums = sums.len() + chunks + 1;
        let path = directory.join(MANIFEST);
        let mut json =
            serde_json::to_vec_pretty(&label).map_err(|error| io("encode", &path)(error.into()))?;
        json.push(b'\n');
        sums.insert(Part::Label, durable::sha256(&json));
        let list = directory.join(SUMS);
        let mut write = || {
            let mut file = durable::create_new(&list)?;
            file.write_all(lines(&sums).as_bytes())?;
            std::io::copy(&mut chunk_lines, &mut file)?;
            file.sync_all()
        };
        write().map_err(io("write", &list))?;
        durable::write_new(&path, &json)
    }
}

pub(super) fn lines(sums: &Sums) -> String {
    let line = |(part, sum): (&Part, &Sum)| format!("{}  {part}\n", hex(sum));
    sums.iter().map(line).collect()
}

/// Reads `SHA256SUMS`, which every release writes in the order of [`Part`].
#[derive(Debug)]
pub struct Checksums {
    lines: Lines<BufReader<File>>,
    number: u64,
    last: Option<Part>,
}

impl Checksums {
    fn open(list: &Path) -> Result<Self, String> {
        let file = File::open(list).map_err(|error| format!("cannot read {SUMS}: {error}"))?;
        Ok(Self {
            lines: BufReader::new(file).lines(),
            number: 0,
            last: None,
        })
    }
}

impl Iterator for Checksums {
    type Item = Result<(Part, Sum), String>;

    fn next(&mut self) -> Option<Self::Item> {
        let line = match self.lines.next()? {
            Err(error) if error.kind() != ErrorKind::InvalidData => {
                return Some(Err(format!("cannot read {SUMS}: {error}")));
            }
            line => line.unwrap_or_default(),
        };
        self.number += 1;
        let parsed = line
            .split_once("  ")
            .and_then(|(sum, name)| Some((Part::parse(name)?, unhex(sum)?.try_into().ok()?)))
            .filter(|(part, _)| Some(*part) > self.last);
        self.last = parsed.map(|(part, _)| part);
        Some(parsed.ok_or_else(|| format!("line {} of {SUMS} is corrupt", self.number)))
    }
}
