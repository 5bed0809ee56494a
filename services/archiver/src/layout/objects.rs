//! Reads the objects of a timeline, and verifies them against their names.

use std::fs::File;
use std::io::{self, Seek as _};
use std::path::Path;

use anyhow::{Context as _, ensure};
use archive::encryption::{DecryptError, Identities};
use archive::{Backup, Entry, segment};
use bytes::Bytes;
use tokio::task::spawn_blocking;

use super::names::{BaseName, Name, SegmentName, checksum};
use super::store::Unreadable;
use super::timeline::Timeline;

/// An object is missing, unreadable, damaged or foreign. Unlike after other errors, trying again does not help.
#[derive(Debug, thiserror::Error)]
pub enum BadObject {
    #[error("{0} is missing")]
    Missing(String),
    #[error("{path} {problem}")]
    Invalid { path: String, problem: String },
}

impl BadObject {
    pub fn is_missing(&self) -> bool {
        matches!(self, Self::Missing(_))
    }
}

const WRONG_CHECKSUM: &str = "is damaged: it does not match its checksum";

impl Timeline {
    /// The verified ciphertext of a segment or chunk.
    pub async fn fetch(&self, name: &impl Name) -> anyhow::Result<Bytes> {
        let found = self.store.find(&self.path(name)).await;
        let found = found.map_err(|error| self.read_error(name, error))?;
        let ciphertext = found.ok_or_else(|| BadObject::Missing(self.path(name)))?;
        ensure!(
            checksum(&ciphertext[..])? == name.checksum(),
            self.bad(name, WRONG_CHECKSUM)
        );
        Ok(ciphertext)
    }

    /// The verified ciphertext of a base backup, which may need space in `work`.
    pub async fn fetch_base(&self, name: &BaseName, work: &Path) -> anyhow::Result<File> {
        let file = self.store.open_file(&self.path(name), work).await;
        let mut file = file.map_err(|error| self.read_error(name, error))?;
        let hashed = file.try_clone()?;
        let found = spawn_blocking(move || checksum(hashed)).await?;
        let found = found.map_err(|error| self.bad(name, &format!("cannot be read: {error}")))?;
        ensure!(found == name.checksum, self.bad(name, WRONG_CHECKSUM));
        file.rewind()?;
        Ok(file)
    }

    /// The content of a chunk.
    pub async fn read(&self, name: &impl Name, identities: &Identities) -> anyhow::Result<Bytes> {
        let (ciphertext, identities) = (self.fetch(name).await?, identities.clone());
        let plain = spawn_blocking(move || identities.decrypt(&ciphertext)).await?;
        Ok(plain
            .map_err(|error| self.undecryptable(name, &error))?
            .into())
    }

    /// The entries of a fetched segment. The caller verifies their hash chain.
    pub fn open_segment(
        &self,
        name: &SegmentName,
        ciphertext: &[u8],
        identities: &Identities,
    ) -> anyhow::Result<Vec<Entry>> {
        let plain = identities
            .decrypt(ciphertext)
            .map_err(|error| self.undecryptable(name, &error))?;
        let decoded = segment::decode(plain.into());
        let (cluster_id, entries) =
            decoded.map_err(|why| self.bad(name, &format!("cannot be used: {why}")))?;
        ensure!(
            cluster_id == self.cluster_id,
            self.bad(
                name,
                &format!("is foreign: it belongs to cluster {cluster_id}")
            )
        );
        ensure!(
            entries
                .iter()
                .map(|entry| entry.slot.0)
                .eq(name.first..=name.last),
            self.bad(name, "is out of order: its slots do not match its name")
        );
        Ok(entries)
    }

    /// Unpacks a base backup into `directory`, which it creates. The result has no uploaded files.
    pub async fn read_base(
        &self,
        name: &BaseName,
        identities: &Identities,
        directory: &Path,
    ) -> anyhow::Result<Backup> {
        archive::create_private_directory(directory)
            .with_context(|| format!("cannot create {}", directory.display()))?;
        let file = self.fetch_base(name, directory).await?;
        let (identities, target) = (identities.clone(), directory.to_owned());
        let unpacked = spawn_blocking(move || unpack(file, &identities, &target)).await?;
        if matches!(unpacked, Err(DecryptError::Damaged)) {
            return Err(self.bad(name, "is damaged: it cannot be decrypted").into());
        }
        unpacked.with_context(|| format!("cannot unpack {}", self.path(name)))?;
        let backup = Backup::open(directory)?;
        let (cluster_id, slot) = (
            backup.manifest().cluster_id,
            backup.manifest().snapshot.applied.slot.0,
        );
        ensure!(
            (cluster_id, slot) == (self.cluster_id, name.slot),
            self.bad(
                name,
                &format!("is foreign: it contains slot {slot} of cluster {cluster_id}")
            )
        );
        Ok(backup)
    }

    /// The key must have decrypted the timeline's base backup, so that a key mismatch is the object's fault.
    fn undecryptable(&self, name: &impl Name, error: &DecryptError) -> BadObject {
        match error {
            DecryptError::WrongKey => {
                self.bad(name, "is foreign: it was encrypted for another key")
            }
            error => self.bad(name, &format!("is damaged: {error}")),
        }
    }

    fn read_error(&self, name: &impl Name, error: anyhow::Error) -> anyhow::Error {
        match error.downcast_ref() {
            Some(Unreadable(cause)) => self.bad(name, &format!("cannot be read: {cause}")).into(),
            None => error,
        }
    }

    fn bad(&self, name: &impl Name, problem: &str) -> BadObject {
        BadObject::Invalid {
            path: self.path(name),
            problem: problem.to_owned(),
        }
    }
}

fn unpack(file: File, identities: &Identities, directory: &Path) -> Result<(), DecryptError> {
    for member in tar::Archive::new(identities.reader(file)?).entries()? {
        let mut member = member?;
        // Paths and links in the tar file are not trusted.
        let known = Backup::FILES
            .iter()
            .find(|name| *member.path_bytes() == *name.as_bytes());
        let path = directory.join(known.ok_or(DecryptError::Damaged)?);
        io::copy(&mut member, &mut File::create(path)?)?;
    }
    Ok(())
}
