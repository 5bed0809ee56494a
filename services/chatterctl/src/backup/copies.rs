//! Copies of backups in S3-compatible storage: one folder for each, with the files of the backup.
//!
//! [`OWNER`] is sent first and `backup.json` last. So a folder with `backup.json` is complete, and one
//! without it still names the cluster that may delete it. Uploaded files that the previous copy has are
//! copied within the bucket, so each folder is complete without another upload.

use std::collections::BTreeSet;
use std::io::ErrorKind;
use std::path::PathBuf;

use anyhow::{Context, bail};
use archive::encrypted::EncryptedBackup;
use archive::{Backup, CONTENT_DIRECTORY, LOST_LIST, StoredBackup};
use bucket::Bucket;
use bytes::Bytes;
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use terminal::Output;
use uuid::Uuid;

use super::retention::{self, Fate};
use super::series;

/// Requests for small objects at the same time.
pub(super) const PARALLEL: usize = 8;
/// The object with the id of the cluster.
const OWNER: &str = "cluster-id.txt";

/// What a folder contains.
#[derive(Clone, Copy)]
enum Folder {
    /// A whole backup of this cluster.
    Complete(Uuid),
    /// A copy of this cluster that has failed, or that is still being sent.
    Incomplete(Uuid),
    /// Nothing that this program recognises.
    Unknown,
}

/// Sends a backup. Only after that has succeeded are older copies deleted, until `keep` are left.
pub(super) async fn store(
    bucket: &Bucket,
    backup: &StoredBackup,
    keep: Option<usize>,
    output: &mut Output,
) -> anyhow::Result<()> {
    let name = backup.directory().file_name();
    let name = name.and_then(|name| name.to_str());
    let name = name.context("the backup has no name")?;
    let (url, cluster) = (bucket.url(), backup.cluster_id());
    let sent = send(bucket, backup, name).await;
    sent.with_context(|| {
        format!("the backup was saved locally, but the copy to {url}/{name} failed")
    })?;
    output.line(&format!("copied to {url}/{name}"))?;
    let Some(keep) = keep else { return Ok(()) };
    let pruned = prune(bucket, cluster, name, keep, output).await;
    pruned.with_context(|| format!("cannot delete old backups in {url}"))
}

async fn send(bucket: &Bucket, backup: &StoredBackup, name: &str) -> anyhow::Result<()> {
    let cluster = backup.cluster_id();
    // Two clusters with one schedule choose the same names. A key that may only write cannot
    // check this, and must still be able to send.
    if series::is_ours(name)
        && let Ok(Folder::Complete(other) | Folder::Incomplete(other)) = inspect(bucket, name).await
        && other != cluster
    {
        bail!(
            "cluster {other} already has a backup with this name: give each cluster a folder of its \
         own"
        );
    }
    let owner = Bytes::from(format!("{cluster}\n"));
    bucket.put(&format!("{name}/{OWNER}"), owner).await?;
    // Without permission to list, everything is uploaded.
    let previous = newest_complete(bucket).await.ok().flatten();
    let mut twins = BTreeSet::new();
    if let Some(previous) = &previous {
        let listed = bucket
            .list(&format!("{previous}/{CONTENT_DIRECTORY}/"))
            .await;
        twins.extend(listed.unwrap_or_default());
    }
    let (previous, twins) = (&previous.unwrap_or_default(), &twins);
    let sent = stream::iter(content_paths(backup)?).map(|path| async move {
        let below = path.strip_prefix(backup.directory())?.to_str();
        let below = below.context("a file name is not valid UTF-8")?;
        let (object, twin) = (format!("{name}/{below}"), format!("{previous}/{below}"));
        match twins.contains(&twin) {
            true => bucket.copy_or_put_file(&object, &path, &twin).await?,
            false => bucket.put_file(&object, &path).await?,
        }
        anyhow::Ok(())
    });
    sent.buffer_unordered(PARALLEL).try_collect::<()>().await?;
    for file in backup.files() {
        let path = backup.directory().join(file);
        let sent = bucket.put_file(&format!("{name}/{file}"), &path).await;
        sent.with_context(|| format!("cannot upload {file}"))?;
    }
    Ok(())
}

/// The chunks of files, each of which becomes an object, and the lists of files without content.
fn content_paths(backup: &StoredBackup) -> anyhow::Result<Vec<PathBuf>> {
    let root = backup.directory().join(CONTENT_DIRECTORY);
    let directories = match std::fs::read_dir(&root) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Vec::new()),
        read => read.with_context(|| format!("cannot read {}", root.display()))?,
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
    Ok(paths)
}

/// Deletes the oldest complete copies of the cluster until `keep` are left, and its abandoned ones.
/// The copy `new` is always kept, and so are those of other clusters and the ones that [`retention`]
/// spares.
async fn prune(
    bucket: &Bucket,
    cluster: Uuid,
    new: &str,
    keep: usize,
    output: &mut Output,
) -> anyhow::Result<()> {
    let mut names = bucket.folders().await?;
    names.retain(|name| series::is_ours(name));
    // Their names sort by time.
    names.sort_unstable();
    let (mut complete, mut abandoned) = (Vec::new(), Vec::new());
    for name in names {
        match inspect(bucket, &name).await? {
            Folder::Complete(owner) if owner == cluster => {
                let list = format!("{name}/{CONTENT_DIRECTORY}/{LOST_LIST}");
                let list = bucket.find(&list).await?.unwrap_or_default();
                complete.push((name, retention::parse_ids(&list)));
            }
            Folder::Incomplete(owner) if owner == cluster && series::is_long_before(&name, new) => {
                abandoned.push(name);
            }
            _ => {}
        }
    }
    let mut old = Vec::new();
    for (name, fate) in retention::surplus(&complete, &new.to_owned(), keep) {
        match fate {
            Fate::Deleted => old.push(name.clone()),
            Fate::Spared => {
                output.line(&retention::spared_line(&format!("{}/{name}", bucket.url())))?;
            }
        }
    }
    for (names, what) in [(old, "an old backup"), (abandoned, "a failed copy")] {
        for name in names {
            delete(bucket, &name).await?;
            output.line(&format!("deleted {what}: {}/{name}", bucket.url()))?;
        }
    }
    Ok(())
}

/// The name of the newest complete copy, of any cluster.
pub(super) async fn newest_complete(bucket: &Bucket) -> Result<Option<String>, bucket::Error> {
    let mut names = bucket.folders().await?;
    names.retain(|name| series::is_ours(name));
    names.sort_unstable();
    while let Some(name) = names.pop() {
        if matches!(inspect(bucket, &name).await?, Folder::Complete(_)) {
            return Ok(Some(name));
        }
    }
    Ok(None)
}

async fn inspect(bucket: &Bucket, name: &str) -> Result<Folder, bucket::Error> {
    if let Some(json) = bucket.find(&format!("{name}/{}", Backup::MANIFEST)).await? {
        let cluster = StoredBackup::cluster_id_in(&json);
        return Ok(cluster.map_or(Folder::Unknown, Folder::Complete));
    }
    let owner = bucket.find(&format!("{name}/{OWNER}")).await?;
    let owner = owner.and_then(|id| Uuid::try_parse_ascii(id.trim_ascii()).ok());
    Ok(owner.map_or(Folder::Unknown, Folder::Incomplete))
}

/// The folder is incomplete from the first step on, and keeps its owner until the last, so a later run
/// finishes a deletion that was interrupted.
async fn delete(bucket: &Bucket, name: &str) -> Result<(), bucket::Error> {
    let encrypted = EncryptedBackup::FILES
        .into_iter()
        .filter(|file| !Backup::FILES.contains(file));
    for file in Backup::FILES.into_iter().rev().chain(encrypted) {
        bucket.delete(&format!("{name}/{file}")).await?;
    }
    let content = bucket.list(&format!("{name}/{CONTENT_DIRECTORY}/")).await?;
    let deleted = stream::iter(content).map(|object| async move { bucket.delete(&object).await });
    deleted
        .buffer_unordered(PARALLEL)
        .try_collect::<()>()
        .await?;
    bucket.delete(&format!("{name}/{OWNER}")).await
}
