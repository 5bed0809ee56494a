//! A plain or encrypted backup, for the operations that need no key.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use machine::{Chunk, FileId};
use uuid::Uuid;

use crate::encrypted::{EncryptedBackup, Label, Part};
use crate::{Backup, Error, Manifest, chunk_path};

/// A chunk as it is on the disk.
#[derive(Clone, Debug)]
pub struct StoredChunk {
    pub file: FileId,
    /// The hash of the stored bytes. In an encrypted backup, it reveals nothing about the content.
    pub sha256: [u8; 32],
    pub path: PathBuf,
}

#[derive(Debug)]
pub enum StoredBackup {
    Plain(Backup),
    Encrypted(EncryptedBackup),
}

impl StoredBackup {
    /// # Errors
    /// As [`Backup::open`] and [`EncryptedBackup::open`].
    pub fn open(directory: &Path) -> Result<Self, Error> {
        let has = |part: Part| directory.join(part.to_string()).exists();
        match has(Part::State) || has(Part::Manifest) {
            true => EncryptedBackup::open(directory).map(Self::Encrypted),
            false => Backup::open(directory).map(Self::Plain),
        }
    }

    /// The cluster that a `backup.json` of either kind names.
    #[must_use]
    pub fn cluster_id_in(json: &[u8]) -> Option<Uuid> {
        Self::describe(json).map(|(cluster, ..)| cluster)
    }

    /// The cluster, the slot and the time in a `backup.json`, and whether the backup is encrypted.
    #[must_use]
    pub fn describe(json: &[u8]) -> Option<(Uuid, u64, u64, bool)> {
        let encrypted =
            Label::from_json(json).map(|one| (one.cluster_id, one.slot, one.made_ms, true));
        let plain = |one: Manifest| {
            (
                one.cluster_id,
                one.snapshot.applied.slot.0,
                one.made_ms,
                false,
            )
        };
        encrypted.or_else(|| Manifest::from_json(json).ok().map(plain))
    }

    #[must_use]
    pub const fn cluster_id(&self) -> Uuid {
        match self {
            Self::Plain(backup) => backup.manifest().cluster_id,
            Self::Encrypted(backup) => backup.label().cluster_id,
        }
    }

    #[must_use]
    pub fn directory(&self) -> &Path {
        match self {
            Self::Plain(backup) => backup.directory(),
            Self::Encrypted(backup) => backup.directory(),
        }
    }

    /// The chunks that the backup contains, ordered by their files. Reads them page by page.
    ///
    /// # Errors
    /// When the state or the list of checksums cannot be read.
    pub fn chunks(
        &self,
    ) -> Result<Box<dyn Iterator<Item = Result<StoredChunk, Error>> + Send + '_>, Error> {
        Ok(match self {
            Self::Plain(backup) => Box::new(plain_chunks(backup)),
            Self::Encrypted(backup) => {
                Box::new(backup.checksums()?.filter_map(|line| match line {
                    Ok((part @ Part::Chunk { file, .. }, sha256)) => {
                        let path = backup.directory().join(part.to_string());
                        Some(Ok(StoredChunk { file, sha256, path }))
                    }
                    Ok(_) => None,
                    Err(error) => Some(Err(error)),
                }))
            }
        })
    }

    /// See [`Backup::FILES`].
    #[must_use]
    pub const fn files(&self) -> &'static [&'static str] {
        match self {
            Self::Plain(_) => &Backup::FILES,
            Self::Encrypted(_) => &EncryptedBackup::FILES,
        }
    }
}

fn plain_chunks(backup: &Backup) -> impl Iterator<Item = Result<StoredChunk, Error>> {
    let missing = crate::content::read_missing(backup.directory());
    let missing: BTreeSet<u64> = missing.lines().filter_map(|id| id.parse().ok()).collect();
    let (mut page, mut after) = (Vec::new().into_iter(), None);
    std::iter::from_fn(move || {
        loop {
            if page.len() == 0 {
                page = match backup.chunks(after) {
                    Ok(chunks) => chunks.into_iter(),
                    Err(error) => return Some(Err(error)),
                };
            }
            after = Some(page.next()?);
            let Chunk { file, hash, .. } = after?;
            let path = chunk_path(backup.directory(), file, &hash);
            if !missing.contains(&file.0) || path.exists() {
                let sha256 = hash;
                return Some(Ok(StoredChunk { file, sha256, path }));
            }
        }
    })
}
