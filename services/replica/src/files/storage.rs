//! Where this replica keeps the content of files: on its disk, or in S3-compatible storage that all
//! replicas share.
//!
//! Each cluster has a folder of its own in the bucket, named by its id. A restored cluster has a new
//! id, so it never deletes what the old one still needs.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::Path;
use std::sync::Arc;

use bucket::{Bucket, Listing};
use bytes::Bytes;
use files::{ChunkStore, Content, FileIds, Staged, chunk_name, parse_chunk_name};
use machine::{ChunkHash, FileId};
use ops::background::Background;
use ops::checksum;
use paxos::ids::Slot;
use serde_json::{Value, json};
use uuid::Uuid;

use crate::limits::FILE_CHUNKS_PAGE;

pub(crate) type ChunkKey = (FileId, ChunkHash);
/// Files with their stored chunks.
pub(crate) type StoredFiles = BTreeMap<FileId, BTreeSet<ChunkHash>>;

#[derive(Clone, Debug)]
pub(crate) struct Storage {
    /// The local chunk store. With a bucket, it holds only chunks that have not been moved there yet.
    disk: Arc<ChunkStore>,
    background: Arc<Background>,
    bucket: Option<Shared>,
}

#[derive(Clone, Debug)]
struct Shared {
    bucket: Bucket,
    cluster: Uuid,
}

/// Returns the bucket to use: the `setting`, or else the one of the last start. The files are no longer on the disk,
/// so a start without the setting would break every download.
pub(crate) fn remember(data: &Path, setting: &str) -> Result<String, machine::Error> {
    let path = data.join(files::BUCKET_FILE);
    let file = std::fs::read(&path).unwrap_or_default();
    let file = checksum::verify(checksum::JSON_PREFIX, file).unwrap_or_default();
    let file: Value = serde_json::from_slice(&file).unwrap_or_default();
    let stored = file["url"].as_str().unwrap_or_default().to_owned();
    if setting.is_empty() || setting == stored {
        return Ok(stored);
    }
    let file = json!({"url": setting}).to_string();
    let written = tls::replace(&path, checksum::add_to_json(file.as_bytes()), 0o600);
    written.map_err(|source| machine::Error::Io {
        doing: "write",
        path,
        source,
    })?;
    Ok(setting.to_owned())
}

impl Storage {
    /// `url` names a bucket, or is empty to use the disk.
    pub(crate) fn open(
        data: &Path,
        url: &str,
        cluster: Uuid,
        background: Background,
    ) -> Result<Self, bucket::Error> {
        let bucket = match url {
            "" => None,
            _ => Some(Bucket::open(url)?),
        };
        Ok(Self {
            disk: Arc::new(ChunkStore::new(data)),
            background: Arc::new(background),
            bucket: bucket.map(|bucket| Shared { bucket, cluster }),
        })
    }

    /// Whether the chunks are in a bucket that all replicas share.
    pub(crate) const fn is_shared(&self) -> bool {
        self.bucket.is_some()
    }

    pub(crate) async fn has(&self, file: FileId, hash: ChunkHash) -> io::Result<bool> {
        match &self.bucket {
            Some(shared) => {
                let name = shared.name(file, &hash);
                shared.bucket.has(&name).await.map_err(io::Error::other)
            }
            None => Ok(self.disk.has(file, &hash)),
        }
    }

    /// Checks a chunk's hash on a background thread, because hashing would delay messages by milliseconds.
    pub(crate) async fn verify(&self, hash: ChunkHash, data: Bytes) -> io::Result<Content> {
        self.on_disk(move |_| Content::verify(hash, data)).await
    }

    /// Stores a chunk durably. No effect if it is here and intact.
    pub(crate) async fn put(&self, file: FileId, content: Content) -> io::Result<()> {
        match &self.bucket {
            Some(shared) => {
                let name = shared.name(file, content.hash());
                let stored = shared.bucket.put(&name, content.into_bytes()).await;
                stored.map_err(io::Error::other)
            }
            None => self.on_disk(move |disk| disk.put(file, &content)).await,
        }
    }

    /// Like [`Self::put`], but a returned `Staged` chunk is durable only after [`Self::commit`].
    pub(crate) async fn stage(&self, file: FileId, content: Content) -> io::Result<Option<Staged>> {
        match &self.bucket {
            Some(_) => self.put(file, content).await.map(|()| None),
            None => self.on_disk(move |disk| disk.stage(file, &content)).await,
        }
    }

    /// Makes staged chunks durable. Returns the result for each, in the same order.
    pub(crate) async fn commit(&self, staged: Vec<Staged>) -> io::Result<Vec<io::Result<()>>> {
        self.on_disk(move |disk| disk.commit(&staged)).await
    }

    pub(crate) async fn discard_staged(&self) {
        if let Err(error) = self.on_disk(ChunkStore::discard_staged).await {
            tracing::warn!(%error, "cannot delete chunks that were not stored completely");
        }
    }

    /// The content of a chunk; `None` if it is missing or damaged.
    pub(crate) async fn get(&self, file: FileId, hash: ChunkHash) -> io::Result<Option<Bytes>> {
        if let Some(shared) = &self.bucket {
            let found = shared.bucket.find(&shared.name(file, &hash)).await;
            let found = found.map_err(io::Error::other)?;
            if let Some(content) = found.and_then(|data| Content::verify(hash, data).ok()) {
                return Ok(Some(content.into_bytes()));
            }
        }
        let found = self.on_disk(move |disk| disk.get(file, &hash)).await?;
        Ok(found.map(Content::into_bytes))
    }

    /// Whether [`Self::get`] would return the chunk.
    pub(crate) async fn is_whole(&self, file: FileId, hash: ChunkHash) -> io::Result<bool> {
        if let Some(shared) = &self.bucket {
            let found = shared.bucket.find(&shared.name(file, &hash)).await;
            if let Some(data) = found.map_err(io::Error::other)?
                && self.verify(hash, data).await.is_ok()
            {
                return Ok(true);
            }
        }
        self.on_disk(move |disk| disk.verify(file, &hash)).await
    }

    pub(crate) async fn delete(&self, file: FileId) -> io::Result<()> {
        if let Some(shared) = &self.bucket {
            let folder = format!("{}/{}/", shared.cluster, file.0);
            let names = shared.bucket.list(&folder).await;
            for name in names.map_err(io::Error::other)? {
                let deleted = shared.bucket.delete(&name).await;
                deleted.map_err(io::Error::other)?;
            }
        }
        self.on_disk(move |disk| disk.delete(file)).await
    }

    pub(crate) async fn delete_chunk(&self, file: FileId, hash: ChunkHash) -> io::Result<()> {
        if let Some(shared) = &self.bucket {
            let deleted = shared.bucket.delete(&shared.name(file, &hash)).await;
            deleted.map_err(io::Error::other)?;
        }
        self.on_disk(move |disk| disk.delete_chunk(file, &hash))
            .await
    }

    /// Deletes all chunks of these files from the disk, except the listed ones.
    pub(crate) async fn tidy_disk(
        &self,
        files: Vec<(FileId, BTreeSet<ChunkHash>)>,
    ) -> io::Result<()> {
        self.on_disk(move |disk| {
            let mut result = Ok(());
            for (file, named) in &files {
                // One broken directory must not keep the others from being tidied.
                let tidied = disk.keep_only(*file, named);
                result = result.and(tidied);
            }
            result
        })
        .await
    }

    pub(crate) async fn files_on_disk(&self) -> io::Result<DiskPages<'_>> {
        Ok(DiskPages {
            storage: self,
            rest: Some(self.on_disk(ChunkStore::files).await?),
        })
    }

    /// Lists the chunks in the bucket, which is faster than asking for each. `None` if there is no bucket.
    pub(crate) fn in_bucket(&self) -> Option<BucketPages<'_>> {
        let shared = self.bucket.as_ref()?;
        let folder = format!("{}/", shared.cluster);
        Some(BucketPages {
            listing: shared.bucket.pages(&folder),
            folder,
            unfinished: StoredFiles::new(),
        })
    }

    /// Copies a missing chunk into the bucket, and returns whether it was found. Looks on the disk, which has
    /// chunks from a backup or from before the bucket was configured, and in the bucket's other cluster
    /// folders, because this cluster may have been restored from one of them.
    pub(crate) async fn move_to_bucket(&self, file: FileId, hash: ChunkHash) -> io::Result<bool> {
        let Some(shared) = &self.bucket else {
            return Ok(false);
        };
        if let Some(content) = self.on_disk(move |disk| disk.get(file, &hash)).await? {
            self.put(file, content).await?;
            return Ok(true);
        }
        let folders = shared.bucket.folders().await.map_err(io::Error::other)?;
        for folder in folders {
            if folder == shared.cluster.to_string() || folder.parse::<Uuid>().is_err() {
                continue;
            }
            let name = format!("{folder}/{}", chunk_name(file, &hash));
            let found = shared.bucket.find(&name).await;
            if let Some(data) = found.map_err(io::Error::other)? {
                self.put(file, self.verify(hash, data).await?).await?;
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Deletes the local copies of all files created up to this slot. They must be in the bucket already.
    pub(crate) async fn empty_disk(&self, up_to: Slot) -> io::Result<()> {
        let mut pages = self.files_on_disk().await?;
        while let Some(page) = pages.next().await? {
            for file in page.into_iter().filter(|file| file.created_at() <= up_to) {
                self.on_disk(move |disk| disk.delete(file)).await?;
            }
        }
        Ok(())
    }

    async fn on_disk<T: Send + 'static>(
        &self,
        work: impl FnOnce(&ChunkStore) -> io::Result<T> + Send + 'static,
    ) -> io::Result<T> {
        let disk = Arc::clone(&self.disk);
        let done = self.background.handle().spawn_blocking(move || work(&disk));
        done.await
            .unwrap_or_else(|_| Err(io::Error::other("this replica is stopping")))
    }
}

pub(crate) struct DiskPages<'a> {
    storage: &'a Storage,
    rest: Option<FileIds>,
}

impl DiskPages<'_> {
    pub(crate) async fn next(&mut self) -> io::Result<Option<Vec<FileId>>> {
        let Some(mut rest) = self.rest.take() else {
            return Ok(None);
        };
        let read = self.storage.on_disk(move |_| {
            let page = rest.by_ref().take(FILE_CHUNKS_PAGE as usize);
            Ok((page.collect::<io::Result<Vec<FileId>>>()?, rest))
        });
        let (page, rest) = read.await?;
        self.rest = (!page.is_empty()).then_some(rest);
        Ok(self.rest.is_some().then_some(page))
    }
}

pub(crate) struct BucketPages<'a> {
    listing: Listing<'a>,
    folder: String,
    /// The last file of the previous page, which may have more chunks on the next one.
    unfinished: StoredFiles,
}

impl BucketPages<'_> {
    /// The next files, each with all its chunks. They come in the alphabetical order of their ids.
    pub(crate) async fn next(&mut self) -> io::Result<Option<StoredFiles>> {
        let page = self.listing.next_page().await.map_err(io::Error::other)?;
        let mut files = std::mem::take(&mut self.unfinished);
        let Some(page) = page else {
            return Ok((!files.is_empty()).then_some(files));
        };
        let mut last = files.keys().next().copied();
        for object in page {
            let name = object.name.strip_prefix(&self.folder);
            if let Some((file, hash)) = name.and_then(parse_chunk_name) {
                files.entry(file).or_default().insert(hash);
                last = Some(file);
            }
        }
        self.unfinished
            .extend(last.and_then(|last| files.remove_entry(&last)));
        Ok(Some(files))
    }
}

impl Shared {
    fn name(&self, file: FileId, hash: &ChunkHash) -> String {
        format!("{}/{}", self.cluster, chunk_name(file, hash))
    }
}
