//! Copies of backups in S3-compatible storage: one folder for each, with the files of the backup.
//!
//! `backup.json` is sent last, so a folder that has it is complete.

use std::collections::BTreeSet;
use std::io::Write as _;
use std::path::Path;

use anyhow::Context;
use archive::{Backup, CONTENT_DIRECTORY, Content, PartialCopy, PartialFiles, chunk_name};
use bucket::Bucket;
use futures_util::{StreamExt as _, TryStreamExt as _, stream};

use super::series;
use crate::output::{Output, bytes};

/// Requests for small objects at the same time.
const PARALLEL: usize = 8;

/// Sends a backup, then deletes the oldest ones in the folder until `keep` are left.
pub(super) async fn store(
    bucket: &Bucket,
    backup: &Backup,
    keep: Option<usize>,
    output: &mut Output,
) -> anyhow::Result<()> {
    let (directory, url) = (backup.directory(), bucket.url());
    let name = directory.file_name().and_then(|name| name.to_str());
    let name = name.context("the backup has no name")?;
    send_content(bucket, backup, name)
        .await
        .with_context(|| format!("copy the files to {url}/{name}"))?;
    for file in Backup::FILES {
        let path = directory.join(file);
        let sent = bucket.put_file(&format!("{name}/{file}"), &path).await;
        sent.with_context(|| format!("copy {} to {url}/{name}", path.display()))?;
    }
    output.line(&format!("copied to {url}/{name}"))?;
    let Some(keep) = keep else { return Ok(()) };
    let mut names = bucket.folders().await?;
    names.retain(|name| series::is_ours(name));
    names.sort_unstable();
    for old in names.iter().take(names.len().saturating_sub(keep)) {
        if old != name {
            // Incomplete from the first step on.
            let files = Backup::FILES.iter().rev();
            let files = files.map(|file| format!("{old}/{file}"));
            let content = format!("{old}/{CONTENT_DIRECTORY}/");
            for object in files.chain(bucket.list(&content).await?) {
                bucket.delete(&object).await?;
            }
            output.line(&format!("deleted an old backup: {url}/{old}"))?;
        }
    }
    Ok(())
}

/// Sends the content of files, each chunk as an object.
async fn send_content(bucket: &Bucket, backup: &Backup, name: &str) -> anyhow::Result<()> {
    let root = backup.directory().join(CONTENT_DIRECTORY);
    let Ok(directories) = std::fs::read_dir(&root) else {
        return Ok(());
    };
    let mut paths = Vec::new();
    for entry in directories {
        let path = entry?.path();
        if path.is_dir() {
            for chunk in std::fs::read_dir(&path)? {
                paths.push(chunk?.path());
            }
        } else {
            paths.push(path);
        }
    }
    let sent = stream::iter(paths).map(|path| async move {
        let below = path.strip_prefix(backup.directory())?.to_str();
        let below = below.context("a name that is not UTF-8")?;
        anyhow::Ok(bucket.put_file(&format!("{name}/{below}"), &path).await?)
    });
    sent.buffer_unordered(PARALLEL).try_collect().await
}

/// `chatterbox backup fetch`: fetches a backup into a new directory, and verifies it.
pub(super) async fn fetch(url: &str, target: &Path, output: &mut Output) -> anyhow::Result<()> {
    let fetched = fetch_all(&Bucket::open(url)?, target).await;
    let backup = fetched.with_context(|| format!("fetch {url}"))?;
    let length = backup.manifest().snapshot.length;
    output.line(&format!(
        "{}: {}; verified",
        target.display(),
        bytes(length)
    ))?;
    Ok(())
}

async fn fetch_all(bucket: &Bucket, target: &Path) -> anyhow::Result<Backup> {
    let copy = PartialCopy::begin(target)?;
    for name in Backup::FILES {
        let mut response = bucket.get(name).await?;
        let mut file = copy.create_file(name)?;
        while let Some(chunk) = response.chunk().await? {
            file.write_all(&chunk)?;
        }
        file.sync_all()?;
    }
    let mut partial = copy.finish_state()?;
    fetch_content(bucket, &mut partial).await?;
    Ok(tokio::task::spawn_blocking(move || partial.publish()).await??)
}

async fn fetch_content(bucket: &Bucket, partial: &mut PartialFiles) -> anyhow::Result<()> {
    let store = partial.store();
    let prefix = format!("{CONTENT_DIRECTORY}/");
    let names: BTreeSet<String> = bucket.list(&prefix).await?.into_iter().collect();
    let mut after = None;
    loop {
        let chunks = partial.chunks(after)?;
        let Some(last) = chunks.last().copied() else {
            return Ok(());
        };
        after = Some(last);
        let fetched = stream::iter(chunks).map(|chunk| {
            let name = format!("{prefix}{}", chunk_name(chunk.file, &chunk.hash));
            let (store, is_there) = (&store, names.contains(&name));
            async move {
                if !is_there {
                    // The backup lacked it, too.
                    return anyhow::Ok(Some(chunk.file));
                }
                let bytes = bucket.get(&name).await?.bytes().await?;
                store.put(chunk.file, &Content::verify(chunk.hash, bytes)?)?;
                Ok(None)
            }
        });
        let missing: Vec<_> = fetched.buffer_unordered(PARALLEL).try_collect().await?;
        partial.note_missing(missing.into_iter().flatten());
    }
}
