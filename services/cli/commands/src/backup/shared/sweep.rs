//! Deletes the shared chunks that no copy lists.

use std::fs::File;
use std::io::ErrorKind;
use std::path::Path;

use anyhow::ensure;
use archive::Backup;
use bucket::Bucket;
use cluster_client::terminal::{Output, bytes};
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use tokio::task::spawn_blocking;
use uuid::Uuid;

use super::list::{Reader, Writer, union};
use super::lock::with_lock;
use super::{FOLDER, LIST, Store, is_object_name};
use crate::backup::copies::{Owner, PARALLEL};

/// `work`: a directory for temporary files.
pub(in crate::backup) async fn sweep(
    folder: &Bucket,
    cluster: Uuid,
    work: &Path,
    output: &mut Output,
) -> anyhow::Result<()> {
    let store = Store::new(folder, cluster);
    let deleting = Box::pin(async {
        match needed(folder, cluster, work).await? {
            Some(needed) => delete_others(&store.chunks, Reader::new(needed)?).await,
            None => Ok(0),
        }
    });
    let freed = with_lock(&store.locks, deleting).await?;
    if freed > 0 {
        output.line(&format!(
            "deleted files that no backup needs: {} in {}/{FOLDER}",
            bytes(freed),
            folder.url()
        ))?;
    }
    Ok(())
}

/// The chunks that any copy lists, whatever its name. Returns `None` if they are unknown.
async fn needed(folder: &Bucket, cluster: Uuid, work: &Path) -> anyhow::Result<Option<File>> {
    let mut needed = Writer::new(work)?.finish()?;
    for name in folder.folders().await? {
        let copy = folder.subfolder(&name);
        let owner = Owner::read(&copy).await?;
        if owner.is_some_and(|owner| owner.cluster != cluster) {
            continue;
        }
        let list = tempfile::tempfile_in(work)?;
        match copy.get_file(LIST, &list).await {
            Err(error) if error.is_missing_object() => {
                // An unfinished copy has not written its list yet, or is being deleted.
                if owner.is_some_and(|owner| owner.shares_chunks)
                    && copy.has(Backup::MANIFEST).await?
                {
                    warn_of_list(&copy);
                    return Ok(None);
                }
                continue;
            }
            downloaded => downloaded?,
        }
        let work = work.to_owned();
        needed = match spawn_blocking(move || union(needed, list, &work)).await? {
            Err(error) if error.kind() == ErrorKind::InvalidData => {
                warn_of_list(&copy);
                return Ok(None);
            }
            merged => merged?,
        };
    }
    Ok(Some(needed))
}

fn warn_of_list(copy: &Bucket) {
    Output::stderr_line(&format!(
        "warning: {}/{LIST} is missing or corrupt, so unused files stay in the bucket until that \
         backup is deleted",
        copy.url()
    ));
}

/// Returns the number of deleted bytes.
async fn delete_others(chunks: &Bucket, mut needed: Reader) -> anyhow::Result<u64> {
    let (mut listing, mut last, mut freed) = (chunks.pages(""), String::new(), 0);
    while let Some(page) = listing.next_page().await? {
        let mut unused = Vec::new();
        for object in page.into_iter().filter(|one| is_object_name(&one.name)) {
            ensure!(
                object.name >= last,
                "the server does not list objects in alphabetical order, so unused files cannot be found"
            );
            last.clone_from(&object.name);
            if !needed.contains(&object.name)? {
                unused.push(object);
            }
        }
        let deleted = stream::iter(unused).map(|object| async move {
            let is_deleted = chunks.delete_unless_locked(&object.name).await?;
            anyhow::Ok(object.size.filter(|_| is_deleted).unwrap_or(0))
        });
        let sizes: Vec<u64> = deleted.buffer_unordered(PARALLEL).try_collect().await?;
        freed += sizes.iter().sum::<u64>();
    }
    Ok(freed)
}
