//! Where a new backup stores its files, plain or encrypted. All functions block.

use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::SystemTime;

use archive::encrypted::{EncryptedBackup, Label, Part, PartialEncrypted, PreviousEncrypted};
use archive::encryption::Recipients;
use archive::{Chunk, ChunkStore, Content, Manifest, PartialFiles, StoredBackup, chunk_path};

use super::rotation::{DISK_PERIOD, Share};
use super::series;

/// `previous`: a backup on the same disk, whose chunks need no second copy.
pub(super) enum Destination {
    Plain {
        store: Arc<ChunkStore>,
        previous: Option<(PathBuf, Checks)>,
    },
    Encrypted {
        partial: Box<PartialEncrypted>,
        recipients: Recipients,
        previous: Option<(Box<PreviousEncrypted>, Checks)>,
    },
}

/// Which chunks of the previous backup are read before they are linked.
pub(super) struct Checks {
    share: Share,
    /// When that backup got its final name, in seconds and nanoseconds.
    finished: Option<(i64, i64)>,
}

impl Checks {
    fn of(previous: &Path) -> Self {
        let name = previous.file_name().and_then(|name| name.to_str());
        let directory = previous.metadata().ok();
        Self {
            share: Share::since(
                name.and_then(series::time_of),
                SystemTime::now(),
                DISK_PERIOD,
            ),
            finished: directory.map(|found| (found.ctime(), found.ctime_nsec())),
        }
    }

    /// Whether the chunk is due, or was modified after its backup.
    fn include(&self, chunk: Chunk, path: &Path) -> bool {
        let found = path.metadata();
        self.share.includes(&chunk.hash)
            || !found.is_ok_and(|found| Some((found.mtime(), found.mtime_nsec())) < self.finished)
    }
}

/// The result of looking for a chunk in the previous backup.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Reuse {
    Linked,
    Absent,
    Damaged,
}

impl Destination {
    pub(super) fn plain(state: &PartialFiles, previous: Option<&Path>) -> Self {
        Self::Plain {
            store: state.store(),
            previous: previous.map(|path| (path.to_owned(), Checks::of(path))),
        }
    }

    /// Begins the backup `target` with the encrypted state.
    pub(super) fn encrypted(
        state: &PartialFiles,
        previous: Option<&Path>,
        target: &Path,
        manifest: &Manifest,
        recipients: Recipients,
    ) -> anyhow::Result<Self> {
        let label = Label::new(manifest, &recipients);
        let previous = previous.and_then(|path| {
            let backup = PreviousEncrypted::new(EncryptedBackup::open(path).ok()?, &label)?;
            Some((Box::new(backup), Checks::of(path)))
        });
        let partial = Box::new(PartialEncrypted::begin(target, label)?);
        partial.add_state(state, &recipients)?;
        Ok(Self::Encrypted {
            partial,
            recipients,
            previous,
        })
    }

    /// Prepares for the next chunks of the state, after all earlier ones were added.
    pub(super) fn begin_page(&self, chunks: &[Chunk]) -> anyhow::Result<()> {
        if let Self::Encrypted {
            partial, previous, ..
        } = self
        {
            partial.flush()?;
            if let Some((previous, _)) = previous {
                previous.load(chunks.iter().copied().map(Part::from));
            }
        }
        Ok(())
    }

    /// A link shares the damage of its original, which [`Checks`] finds in time. An unreadable chunk
    /// counts as damaged.
    pub(super) fn reuse(&self, chunk: Chunk) -> anyhow::Result<Reuse> {
        let Chunk { file, hash, .. } = chunk;
        let is_linked = match self {
            Self::Plain {
                store,
                previous: Some((directory, checks)),
            } => {
                let previous = ChunkStore::new(directory);
                if !previous.has(file, &hash) {
                    return Ok(Reuse::Absent);
                }
                let verify = checks.include(chunk, &chunk_path(directory, file, &hash));
                (!verify || previous.verify(file, &hash).unwrap_or(false))
                    && store.link_from(&previous, file, &hash)?
            }
            Self::Encrypted {
                partial,
                previous: Some((previous, checks)),
                ..
            } => {
                let Some((path, sum)) = previous.find(chunk.into()) else {
                    return Ok(Reuse::Absent);
                };
                partial.link(chunk.into(), &path, sum, checks.include(chunk, &path))?
            }
            _ => return Ok(Reuse::Absent),
        };
        Ok(if is_linked {
            Reuse::Linked
        } else {
            Reuse::Damaged
        })
    }

    pub(super) fn put(&self, chunk: Chunk, content: &Content) -> anyhow::Result<()> {
        match self {
            Self::Plain { store, .. } => store.put(chunk.file, content)?,
            Self::Encrypted {
                partial,
                recipients,
                ..
            } => {
                partial.add(chunk.into(), &recipients.encrypt(content.bytes())?)?;
            }
        }
        Ok(())
    }

    pub(super) fn publish(&self, state: PartialFiles) -> anyhow::Result<StoredBackup> {
        Ok(match self {
            Self::Plain { .. } => StoredBackup::Plain(state.publish()?),
            Self::Encrypted { partial, .. } => {
                StoredBackup::Encrypted(partial.publish(state.gaps())?)
            }
        })
    }
}
