//! `chatterbox backup fetch`: brings a copy back from S3-compatible storage, and verifies it.

use std::collections::BTreeSet;
use std::path::Path;

use anyhow::{Context, bail};
use archive::encrypted::{Index, Label, Part, PartialEncrypted};
use archive::{
    Backup, CONTENT_DIRECTORY, Chunk, Content, FileId, Gaps, LOST_LIST, MISSING_LIST, PartialCopy,
    PartialFiles, chunk_name,
};
use bucket::Bucket;
use bytes::Bytes;
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use terminal::{Output, bytes};

use super::copies::{PARALLEL, newest_complete};
use super::retention::parse_ids;

/// Downloads of a chunk, after which its damage is taken to be in the bucket and not on the way.
const DOWNLOADS_MAX: usize = 3;

pub(super) async fn run(url: &str, target: &Path, output: &mut Output) -> anyhow::Result<()> {
    let bucket = Bucket::open(url)?;
    let fetched = Box::pin(fetch_all(&bucket, target)).await;
    if fetched.is_err() && matches!(bucket.find(Backup::MANIFEST).await, Ok(None)) {
        let (url, manifest) = (bucket.url(), Backup::MANIFEST);
        let remedy = match Box::pin(newest_complete(&bucket)).await {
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
    match bucket.find(Backup::MANIFEST).await? {
        Some(json) if Label::from_json(&json).is_some() => {
            fetch_encrypted(bucket, &json, target).await
        }
        _ => fetch_plain(bucket, target).await,
    }
}

async fn fetch_encrypted(
    bucket: &Bucket,
    label: &[u8],
    target: &Path,
) -> anyhow::Result<BTreeSet<u64>> {
    let sums = bucket.find(Index::SUMS).await?;
    let sums = sums.with_context(|| format!("{} is missing", Index::SUMS))?;
    let index = &Index::parse(label, &sums).map_err(anyhow::Error::msg)?;
    let copy = PartialEncrypted::begin(target, index.label.clone())?;
    let (name, state) = (
        Part::State.to_string(),
        copy.create_copy(Part::State, index)?,
    );
    let fetched = bucket.get_file(&name, &state).await;
    fetched.with_context(|| format!("cannot download {name}"))?;
    let small = index
        .parts()
        .filter(|part| !matches!(part, Part::Label | Part::State));
    let downloads = stream::iter(small).map(|part| async move {
        let verify = |data: Bytes| index.matches(part, &data).then_some(data);
        anyhow::Ok((
            part,
            fetch_verified(bucket, &part.to_string(), verify).await?,
        ))
    });
    let mut downloads = downloads.buffer_unordered(PARALLEL);
    let (mut gaps, mut lost) = (Gaps::default(), BTreeSet::new());
    while let Some(download) = downloads.try_next().await? {
        match download {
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
    tokio::task::spawn_blocking(move || copy.publish(&gaps)).await??;
    Ok(lost)
}

async fn fetch_plain(bucket: &Bucket, target: &Path) -> anyhow::Result<BTreeSet<u64>> {
    let copy = PartialCopy::begin(target)?;
    // The manifest comes first: without it the copy is incomplete, and the rest is of no use.
    for name in Backup::FILES.into_iter().rev() {
        let file = copy.create_file(name)?;
        let fetched = bucket.get_file(name, &file).await;
        fetched.with_context(|| format!("cannot download {name}"))?;
        file.sync_all()?;
    }
    let mut partial = copy.finish_state()?;
    let lacking = fetch_content(bucket, &partial).await?;
    let mut lists = [BTreeSet::new(), BTreeSet::new()];
    for (ids, name) in lists.iter_mut().zip([MISSING_LIST, LOST_LIST]) {
        let list = bucket.find(&format!("{CONTENT_DIRECTORY}/{name}")).await?;
        *ids = parse_ids(&list.unwrap_or_default());
    }
    let [skipped, lost_before] = lists;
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
async fn fetch_content(bucket: &Bucket, partial: &PartialFiles) -> anyhow::Result<BTreeSet<u64>> {
    let store = partial.store();
    let store = &*store;
    let (mut after, mut lacking) = (None, BTreeSet::new());
    loop {
        let chunks = partial.chunks(after)?;
        let Some(last) = chunks.last().copied() else {
            return Ok(lacking);
        };
        after = Some(last);
        let fetched = stream::iter(chunks).map(|chunk| async move {
            let Some(content) = fetch_chunk(bucket, chunk).await? else {
                return anyhow::Ok(Some(chunk.file));
            };
            store.put(chunk.file, &content)?;
            Ok(None)
        });
        let missing: Vec<_> = fetched.buffer_unordered(PARALLEL).try_collect().await?;
        lacking.extend(missing.into_iter().flatten().map(|file| file.0));
    }
}

async fn fetch_chunk(bucket: &Bucket, chunk: Chunk) -> anyhow::Result<Option<Content>> {
    let name = format!(
        "{CONTENT_DIRECTORY}/{}",
        chunk_name(chunk.file, &chunk.hash)
    );
    fetch_verified(bucket, &name, |data| Content::verify(chunk.hash, data).ok()).await
}

/// `None`: the object is missing, unreadable or damaged in the bucket.
async fn fetch_verified<T>(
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
