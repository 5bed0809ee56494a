//! `chatterbox backup fetch`: brings a copy back from S3-compatible storage, and verifies it.

use std::collections::BTreeSet;
use std::path::Path;

use anyhow::{Context, bail};
use archive::encrypted::{Index, Label, Part, PartialEncrypted};
use archive::{
    Backup, CONTENT_DIRECTORY, Chunk, Content, FileId, Gaps, LOST_LIST, MISSING_LIST, PartialCopy,
    PartialFiles, StoredBackup, chunk_name, is_intact_list,
};
use bucket::Bucket;
use bytes::Bytes;
use cluster_client::terminal::{Output, bytes};
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use sha2::{Digest as _, Sha256};

use super::copies::{PARALLEL, newest_complete};
use super::retention::parse_ids;
use super::shared::{self, Store};

/// Downloads of a chunk, after which its damage is taken to be in the bucket and not on the way.
const DOWNLOADS_MAX: usize = 3;
/// Chunks of an encrypted backup whose checksums are in memory at once.
const PAGE: usize = 1000;

/// Where the chunks of a copy are. Both places are tried, so a copy that has lost its list still works.
struct Chunks<'a> {
    copy: &'a Bucket,
    store: Option<Store>,
    tries_store_first: bool,
}

impl<'a> Chunks<'a> {
    async fn of(copy: &'a Bucket, manifest: &[u8]) -> Self {
        let place = copy.parent().zip(StoredBackup::cluster_id_in(manifest));
        Self {
            copy,
            store: place.map(|(folder, cluster)| Store::new(&folder, cluster)),
            tries_store_first: copy.has(shared::LIST).await.unwrap_or(false),
        }
    }

    /// `path`: of the chunk in a backup. `sha256`: of the stored bytes.
    async fn fetch(
        &self,
        path: String,
        file: FileId,
        sha256: [u8; 32],
    ) -> anyhow::Result<Option<Content>> {
        let name = shared::object_name(file, &sha256);
        let in_store = self.store.as_ref().map(|store| (&store.chunks, name));
        let mut places = [Some((self.copy, path)), in_store];
        if self.tries_store_first {
            places.reverse();
        }
        for (bucket, name) in places.into_iter().flatten() {
            let verify = |data| Content::verify(sha256, data).ok();
            if let Some(content) = fetch_verified(bucket, &name, verify).await? {
                return Ok(Some(content));
            }
        }
        Ok(None)
    }
}

pub(crate) async fn run(url: &str, target: &Path, output: &mut Output) -> anyhow::Result<()> {
    let bucket = Bucket::open(url)?;
    let fetched = Box::pin(fetch_all(&bucket, target)).await;
    if fetched.is_err() && matches!(bucket.find(Backup::MANIFEST).await, Ok(None)) {
        let (url, manifest) = (bucket.url(), Backup::MANIFEST);
        let remedy = match Box::pin(newest_complete(&bucket, None)).await {
            Ok(Some(name)) => format!("the newest backup in that folder is {url}/{name}"),
            Ok(None) | Err(_) => "to find the newest backup, run this command with the URL that you use for --copy-to".to_owned(),
        };
        bail!("{url} is not a complete backup, because it has no {manifest}: {remedy}");
    }
    let lost = fetched.with_context(|| format!("cannot fetch {url}"))?;
    let length = super::size::bytes_below(target).context("cannot measure the backup")?;
    let target = target.display();
    // The backup is kept, because it may be all that is left of the chat.
    if let Some(first) = lost.first() {
        bail!(
            "missing or corrupt files in {url}: {} (first: files/{first}); \
             restore {target} without these files, or fetch another backup",
            lost.len()
        );
    }
    output.line(&format!("{target}: {}; verified", bytes(length)))?;
    Ok(())
}

/// Returns the ids of the files whose content the backup had and the bucket has lost.
async fn fetch_all(bucket: &Bucket, target: &Path) -> anyhow::Result<BTreeSet<u64>> {
    let json = bucket.find(Backup::MANIFEST).await?.unwrap_or_default();
    let chunks = Chunks::of(bucket, &json).await;
    match Label::from_json(&json) {
        Some(label) => fetch_encrypted(&chunks, label, &json, target).await,
        None => fetch_plain(&chunks, target).await,
    }
}

async fn fetch_encrypted(
    chunks: &Chunks<'_>,
    label: Label,
    json: &[u8],
    target: &Path,
) -> anyhow::Result<BTreeSet<u64>> {
    let bucket = chunks.copy;
    let copy = PartialEncrypted::begin(target, label)?;
    let sums = tempfile::NamedTempFile::new_in(copy.directory())?;
    let fetched = bucket.get_file(Index::SUMS, sums.as_file()).await;
    fetched.with_context(|| format!("cannot download {}", Index::SUMS))?;
    let index = Index::open(json, sums.path()).map_err(anyhow::Error::msg)?;
    let checksums = || index.checksums().map_err(anyhow::Error::msg);
    let state = checksums()?
        .flatten()
        .find(|(part, _)| *part == Part::State);
    let (part, sum) = state.with_context(|| format!("cannot read {}", Index::SUMS))?;
    let (name, state) = (part.to_string(), copy.create_copy(part, sum)?);
    let fetched = bucket.get_file(&name, &state).await;
    fetched.with_context(|| format!("cannot download {name}"))?;
    let small = checksums()?.filter(|line| !matches!(line, Ok((Part::Label | Part::State, _))));
    let downloads = stream::iter(small).map(|line| async move {
        let (part, sum) = line.map_err(anyhow::Error::msg)?;
        let data = match part {
            Part::Chunk { file, .. } => {
                let content = chunks.fetch(part.to_string(), file, sum).await?;
                content.map(Content::into_bytes)
            }
            _ => {
                let verify = |data: Bytes| (*Sha256::digest(&data) == sum).then_some(data);
                fetch_verified(bucket, &part.to_string(), verify).await?
            }
        };
        anyhow::Ok((part, data))
    });
    // In order, as `flush` requires.
    let mut downloads = downloads.buffered(PARALLEL).enumerate();
    let (mut gaps, mut lost) = (Gaps::default(), BTreeSet::new());
    while let Some((number, download)) = downloads.next().await {
        if number.is_multiple_of(PAGE) {
            copy.flush()?;
        }
        match download? {
            (Part::Missing, Some(list)) => parse_ids(&list)
                .into_iter()
                .for_each(|id| gaps.note_missing(id)),
            (Part::Lost, Some(list)) => parse_ids(&list)
                .into_iter()
                .for_each(|id| gaps.note_lost(id)),
            (part, Some(data)) => copy.add(part, &data)?,
            (Part::Chunk { file, .. }, None) => {
                gaps.note_lost(file.0);
                lost.insert(file.0);
            }
            (part, None) => bail!("{part} is missing or corrupt"),
        }
    }
    drop(downloads);
    sums.close()?;
    tokio::task::spawn_blocking(move || copy.publish(&gaps)).await??;
    Ok(lost)
}

async fn fetch_plain(chunks: &Chunks<'_>, target: &Path) -> anyhow::Result<BTreeSet<u64>> {
    let bucket = chunks.copy;
    let copy = PartialCopy::begin(target)?;
    // The manifest comes first: without it the copy is incomplete, and the rest is of no use.
    for name in Backup::FILES.into_iter().rev() {
        let file = copy.create_file(name)?;
        let fetched = bucket.get_file(name, &file).await;
        fetched.with_context(|| format!("cannot download {name}"))?;
        file.sync_all()?;
    }
    let mut partial = copy.finish_state()?;
    let lacking = fetch_content(chunks, &partial).await?;
    let sums = std::fs::read(partial.directory().join(Backup::SUMS))?;
    let mut lists = [None, None];
    for (ids, name) in lists.iter_mut().zip([MISSING_LIST, LOST_LIST]) {
        let list = bucket.find(&format!("{CONTENT_DIRECTORY}/{name}")).await?;
        let list = list.unwrap_or_default();
        *ids = is_intact_list(&sums[..], name, &list).then(|| parse_ids(&list));
    }
    // If a list is damaged, no file is known to be deleted.
    let [skipped, lost_before] = lists;
    let skipped = skipped.unwrap_or_default();
    let lost_before = lost_before.unwrap_or_else(|| skipped.clone());
    for id in &lacking {
        match skipped.contains(id) && !lost_before.contains(id) {
            true => partial.note_missing([FileId(*id)]),
            false => partial.note_lost(FileId(*id)),
        }
    }
    let lost = &lacking - &skipped;
    tokio::task::spawn_blocking(move || partial.publish()).await??;
    Ok(lost)
}

/// Returns the ids of the files that lack content.
async fn fetch_content(
    source: &Chunks<'_>,
    partial: &PartialFiles,
) -> anyhow::Result<BTreeSet<u64>> {
    let store = partial.store();
    let store = &*store;
    let (mut after, mut lacking) = (None, BTreeSet::new());
    loop {
        let chunks = partial.chunks(after)?;
        let Some(last) = chunks.last().copied() else {
            return Ok(lacking);
        };
        after = Some(last);
        let fetched = stream::iter(chunks).map(|Chunk { file, hash, .. }| async move {
            let path = format!("{CONTENT_DIRECTORY}/{}", chunk_name(file, &hash));
            let Some(content) = source.fetch(path, file, hash).await? else {
                return anyhow::Ok(Some(file));
            };
            store.put(file, &content)?;
            Ok(None)
        });
        let missing: Vec<_> = fetched.buffer_unordered(PARALLEL).try_collect().await?;
        lacking.extend(missing.into_iter().flatten().map(|file| file.0));
    }
}

/// `None`: the object is missing, unreadable or damaged in the bucket.
pub(super) async fn fetch_verified<T>(
    bucket: &Bucket,
    name: &str,
    verify: impl Fn(Bytes) -> Option<T>,
) -> anyhow::Result<Option<T>> {
    for _ in 0..DOWNLOADS_MAX {
        let data = match bucket.find(name).await {
            Ok(Some(data)) => data,
            Ok(None) => break,
            Err(error) if error.is_unreadable_object() => {
                Output::stderr_line(&format!("warning: cannot read {name}: {error}"));
                break;
            }
            Err(error) => return Err(error.into()),
        };
        if let Some(content) = verify(data) {
            return Ok(Some(content));
        }
    }
    Ok(None)
}
