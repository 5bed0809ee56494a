//! Copies of backups in S3-compatible storage: one folder for each, with the files of the backup.
//!
//! [`OWNER`] is sent first and `backup.json` last. So a folder with `backup.json` is complete, and one
//! without it still names the cluster that may delete it.
//!
//! The chunks of uploaded files are in the [`shared`] store. They are in the copy's own folder if it was
//! made by version 1.0.0 or earlier, or with credentials that may not list the bucket.

use std::path::Path;

use anyhow::{Context, bail, ensure};
use archive::encrypted::EncryptedBackup;
use archive::{Backup, CONTENT_DIRECTORY, LOST_LIST, MISSING_LIST, StoredBackup, is_intact_list};
use bucket::Bucket;
use bytes::Bytes;
use cluster_client::terminal::{Output, bytes};
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use uuid::Uuid;

use super::retention::{self, Fate, Lost};
use super::series;
use super::shared::{self, Previous, Store};

/// Requests for small objects at the same time.
pub(super) const PARALLEL: usize = 8;
/// The object with the [`Owner`].
const OWNER: &str = "cluster-id.txt";
const NAME_IS_TAKEN: &str =
    "another backup of this cluster has the same name: schedule the backups at different times";

/// The first line of [`OWNER`] is the id. A copy that shares chunks names their folder in a second line,
/// and its upload by a random id in a third.
#[derive(Clone, Copy)]
pub(super) struct Owner {
    pub(super) cluster: Uuid,
    pub(super) shares_chunks: bool,
}

impl Owner {
    pub(super) async fn read(copy: &Bucket) -> Result<Option<Self>, bucket::Error> {
        let text = copy.find(OWNER).await?.unwrap_or_default();
        let text = String::from_utf8_lossy(&text);
        let mut lines = text.split_whitespace();
        let cluster = lines.next().and_then(|id| id.parse().ok());
        Ok(cluster.map(|cluster| Self {
            cluster,
            shares_chunks: lines.next().is_some(),
        }))
    }

    /// Returns the content of the object.
    async fn write(self, copy: &Bucket) -> Result<Bytes, bucket::Error> {
        let text = Bytes::from(match self.shares_chunks {
            true => format!("{}\n{}\n{}\n", self.cluster, shared::FOLDER, Uuid::new_v4()),
            false => format!("{}\n", self.cluster),
        });
        copy.put(OWNER, text.clone()).await.map(|()| text)
    }
}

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
    // Temporary files go next to the backup, because the Kubernetes job can write nowhere else.
    let work = backup.directory().join("..");
    let sent = Box::pin(send(bucket, backup, name, &work, output)).await;
    let uploaded = sent.with_context(|| {
        format!("the backup was saved locally, but the copy to {url}/{name} failed")
    })?;
    output.line(&format!("Files uploaded: {}", bytes(uploaded)))?;
    output.line(&format!("copied to {url}/{name}"))?;
    let store = Store::new(bucket, cluster);
    if store.is_listable().await? {
        let extended = Box::pin(shared::extend_retention(&store, backup, &work)).await;
        extended.with_context(|| {
            format!(
                "cannot extend the Object Lock retention of the shared files in {url}, which needs \
                 s3:PutObjectRetention"
            )
        })?;
    }
    let Some(keep) = keep else { return Ok(()) };
    let pruned = prune(bucket, cluster, name, keep, output).await;
    pruned.with_context(|| format!("cannot delete old backups in {url}"))?;
    let swept = Box::pin(shared::sweep(bucket, cluster, &work, output)).await;
    swept.with_context(|| format!("cannot delete unused files in {url}"))
}

/// Returns the number of uploaded bytes of chunks.
async fn send(
    bucket: &Bucket,
    backup: &StoredBackup,
    name: &str,
    work: &Path,
    output: &mut Output,
) -> anyhow::Result<u64> {
    let cluster = backup.cluster_id();
    let (copy, store) = (bucket.subfolder(name), Store::new(bucket, cluster));
    // Two hosts with one schedule choose the same names. A key that may only write cannot
    // check this, and must still be able to send.
    match inspect(bucket, name).await {
        Ok(Folder::Complete(other) | Folder::Incomplete(other)) if series::is_ours(name) => {
            ensure!(other != cluster, NAME_IS_TAKEN);
            bail!(
                "cluster {other} already has a backup with this name: give each cluster a folder of \
                 its own"
            );
        }
        // The operator has chosen this name again. Until the upload ends, the copy is a mix of two.
        Ok(Folder::Complete(_)) => {
            output.line(&format!("Replacing the backup in {} …", copy.url()))?;
            match copy.delete(Backup::MANIFEST).await {
                Err(error) if error.is_denied() => {}
                deleted => deleted?,
            }
        }
        _ => {}
    }
    let shares_chunks = store.is_listable().await?;
    let owner = Owner {
        cluster,
        shares_chunks,
    };
    let claim = owner.write(&copy).await?;
    let uploaded = if shares_chunks {
        // Without permission to read, the previous copy is unknown.
        let previous = previous(bucket, cluster).await.ok().flatten();
        shared::upload(&store, &copy, backup, previous, work, output).await?
    } else {
        Output::stderr_line(&format!(
            "warning: the credentials may not list {}, so all files are uploaded again",
            bucket.url()
        ));
        upload_own_chunks(&copy, backup).await?
    };
    // Two backups can both find the name unused. Only the one that wrote the owner object last continues.
    if let Ok(Some(latest)) = copy.find(OWNER).await {
        ensure!(latest == claim, NAME_IS_TAKEN);
    }
    let lists = [MISSING_LIST, LOST_LIST].map(|list| format!("{CONTENT_DIRECTORY}/{list}"));
    let lists = lists.iter().map(String::as_str);
    let lists = lists.filter(|list| backup.directory().join(list).exists());
    for file in lists.chain(backup.files().iter().copied()) {
        let sent = copy.put_file(file, &backup.directory().join(file)).await;
        sent.with_context(|| format!("cannot upload {file}"))?;
    }
    // `delete` removes the manifest again after the list, so one of the two notices the other.
    if shares_chunks && copy.describe(shared::LIST).await?.is_none() {
        copy.delete(Backup::MANIFEST).await?;
        bail!("a later backup has deleted this unfinished copy, or the storage has lost it");
    }
    Ok(uploaded)
}

/// Uploads all chunks into the folder of the copy, and returns the number of bytes.
async fn upload_own_chunks(copy: &Bucket, backup: &StoredBackup) -> anyhow::Result<u64> {
    let sent = stream::iter(backup.chunks()?).map(|chunk| async move {
        let chunk = chunk?;
        let Some(data) = shared::read_chunk(&chunk).await? else {
            return Ok(Err(chunk.path));
        };
        let name = chunk
            .path
            .strip_prefix(backup.directory())?
            .to_string_lossy();
        let length = data.len() as u64;
        copy.put(&name, data).await?;
        anyhow::Ok(Ok(length))
    });
    let mut sent = sent.buffer_unordered(PARALLEL);
    let (mut uploaded, mut corrupt) = (0, None);
    while let Some(outcome) = sent.try_next().await? {
        match outcome {
            Ok(length) => uploaded += length,
            Err(path) => corrupt = corrupt.or(Some(path)),
        }
    }
    shared::report_corrupt(corrupt).map(|()| uploaded)
}

async fn previous(bucket: &Bucket, cluster: Uuid) -> Result<Option<Previous>, bucket::Error> {
    let Some(name) = newest_complete(bucket, Some(cluster)).await? else {
        return Ok(None);
    };
    let manifest = bucket.subfolder(&name).describe(Backup::MANIFEST).await?;
    let finished = manifest.and_then(|manifest| manifest.modified);
    Ok(series::time_of(&name).map(|began| Previous { began, finished }))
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
    names.sort_by_cached_key(|name| (!series::is_long_after(name, new), name.clone()));
    let lost_list = |name: &str| format!("{name}/{CONTENT_DIRECTORY}/{LOST_LIST}");
    // After a complete backup, the lists decide nothing. That saves downloading their checksums, which
    // can be in a large file.
    let is_incomplete = bucket.find(&lost_list(new)).await?.is_some();
    let (mut complete, mut abandoned) = (Vec::new(), Vec::new());
    for name in names {
        match inspect(bucket, &name).await? {
            Folder::Complete(owner) if owner == cluster => {
                let mut lost = Some(Lost::new());
                if is_incomplete {
                    let list = bucket.find(&lost_list(&name)).await?.unwrap_or_default();
                    let sums = bucket.find(&format!("{name}/{}", Backup::SUMS)).await?;
                    let sums = sums.filter(|sums| is_intact_list(&sums[..], LOST_LIST, &list));
                    lost = sums.map(|_| retention::parse_ids(&list));
                }
                complete.push((name, lost));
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
            let verb = match delete(&bucket.subfolder(&name)).await {
                Err(error) if error.is_locked() => "a bucket lock still protects",
                deleted => deleted.map(|()| "deleted")?,
            };
            output.line(&format!("{verb} {what}: {}/{name}", bucket.url()))?;
        }
    }
    Ok(())
}

/// The name of the newest complete copy of a cluster, or of any cluster.
pub(crate) async fn newest_complete(
    bucket: &Bucket,
    cluster: Option<Uuid>,
) -> Result<Option<String>, bucket::Error> {
    let mut names = bucket.folders().await?;
    names.retain(|name| series::is_ours(name));
    names.sort_unstable();
    while let Some(name) = names.pop() {
        if let Folder::Complete(owner) = inspect(bucket, &name).await?
            && cluster.is_none_or(|cluster| cluster == owner)
        {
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
    let owner = Owner::read(&bucket.subfolder(name)).await?;
    Ok(owner.map_or(Folder::Unknown, |owner| Folder::Incomplete(owner.cluster)))
}

/// The folder is incomplete from the first step on, and keeps its owner until the last, so a later run
/// finishes a deletion that was interrupted.
async fn delete(copy: &Bucket) -> Result<(), bucket::Error> {
    let encrypted = EncryptedBackup::FILES
        .into_iter()
        .filter(|file| !Backup::FILES.contains(file));
    // The manifest is deleted twice, because a backup that seemed abandoned may write it in between.
    let files = Backup::FILES.into_iter().rev().chain(encrypted);
    for file in [Backup::MANIFEST, shared::LIST].into_iter().chain(files) {
        copy.delete(file).await?;
    }
    let mut listing = copy.pages(&format!("{CONTENT_DIRECTORY}/"));
    while let Some(page) = listing.next_page().await? {
        let deleted = stream::iter(page).map(|one| async move { copy.delete(&one.name).await });
        deleted
            .buffer_unordered(PARALLEL)
            .try_collect::<()>()
            .await?;
    }
    copy.delete(OWNER).await
}
