//! Uploads the chunks of a backup that the shared store lacks, or has only in a damaged form.

use std::collections::{BTreeMap, VecDeque};
use std::fs::File;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use anyhow::{Context, bail};
use archive::{Content, StoredBackup, StoredChunk};
use bucket::{Bucket, Listing, Object};
use bytes::Bytes;
use cluster_client::terminal::Output;
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use tokio::task::{block_in_place, spawn_blocking};

use super::list::{Reader, Writer};
use super::lock::await_release;
use super::{CHUNKS, LIST, Store, object_name};
use crate::backup::copies::PARALLEL;
use crate::backup::fetch::fetch_verified;
use crate::backup::rotation::{BUCKET_PERIOD, Share};

/// Chunks that are compared with the listing at once. A page ends only where a file ends.
const PAGE: usize = 1000;

/// The cluster's newest complete copy.
#[derive(Clone, Copy)]
pub(in crate::backup) struct Previous {
    /// The time in its name.
    pub(in crate::backup) began: SystemTime,
    /// By the server's clock.
    pub(in crate::backup) finished: Option<jiff::Timestamp>,
}

enum Outcome {
    Kept,
    Uploaded(u64),
    /// The store had the chunk, but damaged.
    Replaced(u64),
    CorruptOnDisk(PathBuf),
}

/// Writes the list of `copy`, and then its chunks. Returns the number of uploaded bytes of chunks.
pub(in crate::backup) async fn upload(
    store: &Store,
    copy: &Bucket,
    backup: &StoredBackup,
    previous: Option<Previous>,
    work: &Path,
    output: &mut Output,
) -> anyhow::Result<u64> {
    let list = block_in_place(|| write_list(backup, work)).context("cannot list the files")?;
    copy.put_open_file(LIST, &list).await?;
    drop(list);
    await_release(&store.locks, output).await?;

    let began = previous.map(|previous| previous.began);
    let share = Share::since(began, SystemTime::now(), BUCKET_PERIOD);
    let finished = previous.and_then(|previous| previous.finished);
    let mut stored = Stored {
        listing: store.chunks.pages(""),
        page: VecDeque::new(),
    };
    let (mut uploaded, mut replaced, mut corrupt) = (0, 0_u64, None);
    for page in pages(backup)? {
        let mut pairs = Vec::new();
        for (name, chunk) in page? {
            pairs.push((stored.find(&name).await?, name, chunk));
        }
        let outcomes = stream::iter(pairs).map(|(object, name, chunk)| async move {
            if let Some(object) = &object {
                let is_recent = finished.is_some() && object.modified >= finished;
                let download = is_recent || share.includes(&chunk.sha256);
                if is_intact(&store.chunks, object, &chunk, download).await? {
                    return Ok(Outcome::Kept);
                }
            }
            let Some(data) = read_chunk(&chunk).await? else {
                return Ok(Outcome::CorruptOnDisk(chunk.path));
            };
            let length = data.len() as u64;
            store.chunks.put(&name, data).await?;
            anyhow::Ok(match object {
                Some(_) => Outcome::Replaced(length),
                None => Outcome::Uploaded(length),
            })
        });
        let mut outcomes = outcomes.buffer_unordered(PARALLEL);
        while let Some(outcome) = outcomes.try_next().await? {
            match outcome {
                Outcome::Kept => {}
                Outcome::Uploaded(length) => uploaded += length,
                Outcome::Replaced(length) => {
                    (uploaded, replaced) = (uploaded + length, replaced + 1)
                }
                Outcome::CorruptOnDisk(path) => corrupt = corrupt.or(Some(path)),
            }
        }
    }
    if replaced > 0 {
        output.line(&format!(
            "Corrupt or unreadable objects in {}: {replaced}. They were uploaded again",
            store.chunks.url()
        ))?;
    }
    report_corrupt(corrupt).map(|()| uploaded)
}

/// Makes a bucket's default retention cover the older chunks of a backup too.
pub(in crate::backup) async fn extend_retention(
    store: &Store,
    backup: &StoredBackup,
    work: &Path,
) -> anyhow::Result<()> {
    let mut needed = Reader::new(block_in_place(|| write_list(backup, work))?)?;
    let extended = store
        .root
        .extend_retention(CHUNKS, |name| needed.contains(name));
    if let Some(warning) = extended.await? {
        Output::stderr_line(&format!("warning: {warning}"));
    }
    Ok(())
}

/// Fails if [`read_chunk`] has found a corrupt chunk.
pub(in crate::backup) fn report_corrupt(first: Option<PathBuf>) -> anyhow::Result<()> {
    let Some(first) = first else { return Ok(()) };
    bail!(
        "{} is corrupt: check this disk, then make another backup, which downloads the corrupt files again",
        first.display()
    )
}

/// Returns `None` if the chunk is corrupt, which is possible because most links were not verified.
pub(in crate::backup) async fn read_chunk(chunk: &StoredChunk) -> anyhow::Result<Option<Bytes>> {
    let StoredChunk { path, sha256, .. } = chunk.clone();
    let read = spawn_blocking(move || {
        let file = || File::options().write(true).open(&path);
        match std::fs::read(&path).and_then(|data| Content::verify(sha256, data.into())) {
            Ok(content) => Ok(Some(content.into_bytes())),
            // The next backup verifies the chunks that were modified since this one.
            Err(error) => match file().and_then(|file| file.set_modified(SystemTime::now())) {
                Ok(()) => Ok(None),
                Err(_) => Err(error).with_context(|| format!("cannot read {}", path.display())),
            },
        }
    });
    read.await?
}

/// Compares the size. `download`: compares the content too.
async fn is_intact(
    chunks: &Bucket,
    object: &Object,
    chunk: &StoredChunk,
    download: bool,
) -> anyhow::Result<bool> {
    let size = chunk.path.metadata().ok().map(|found| found.len());
    // An object of a different size is downloaded too, because the chunk on the disk may be the corrupt one.
    if !download && (object.size.is_none() || object.size == size) {
        return Ok(true);
    }
    let verify = |data| Content::verify(chunk.sha256, data).ok();
    Ok(fetch_verified(chunks, &object.name, verify)
        .await?
        .is_some())
}

fn write_list(backup: &StoredBackup, work: &Path) -> anyhow::Result<File> {
    let mut list = Writer::new(work)?;
    for page in pages(backup)? {
        page?.keys().try_for_each(|name| list.add(name))?;
    }
    Ok(list.finish()?)
}

type Page = BTreeMap<String, StoredChunk>;

/// The chunks of a backup by their names in the store, in ascending order.
fn pages(backup: &StoredBackup) -> anyhow::Result<impl Iterator<Item = anyhow::Result<Page>>> {
    let mut chunks = backup.chunks()?.peekable();
    Ok(std::iter::from_fn(move || {
        let (mut page, mut file) = (Page::new(), None);
        while let Some(next) = chunks.next_if(|next| {
            page.len() < PAGE || next.as_ref().is_ok_and(|next| Some(next.file) == file)
        }) {
            let chunk = match next {
                Ok(chunk) => chunk,
                Err(error) => return Some(Err(error.into())),
            };
            file = Some(chunk.file);
            page.insert(object_name(chunk.file, &chunk.sha256), chunk);
        }
        (!page.is_empty()).then_some(Ok(page))
    }))
}

/// The objects of the store. If a server does not sort its listing, some are not found, and are uploaded
/// again.
struct Stored<'a> {
    listing: Listing<'a>,
    page: VecDeque<Object>,
}

impl Stored<'_> {
    /// The names of successive calls must ascend.
    async fn find(&mut self, name: &str) -> Result<Option<Object>, bucket::Error> {
        loop {
            match self.page.front() {
                Some(next) if next.name.as_str() > name => return Ok(None),
                Some(next) if next.name == name => return Ok(self.page.pop_front()),
                Some(_) => drop(self.page.pop_front()),
                None => match self.listing.next_page().await? {
                    Some(page) => self.page = page.into(),
                    None => return Ok(None),
                },
            }
        }
    }
}
