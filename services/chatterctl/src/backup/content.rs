//! Adds the content of files to a backup: from the backup before it, or from the replicas.

use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context, ensure};
use archive::{Chunk, ChunkStore, Content, PartialFiles};
use bytes::Bytes;
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use proto::v1::GetChunkRequest;
use proto::v1::files_client::FilesClient;
use tonic::Code;
use tonic::transport::Channel;

use crate::output::Output;
use crate::remote;
use crate::status::view::Replica;

/// Requests at the same time. Each waits for the network, and for a disk unless its file is recent.
const PARALLEL: usize = 16;
const TIMEOUT: Duration = Duration::from_secs(20);

/// `previous`: a backup on the same disk, whose chunks need no second copy.
pub(super) async fn fetch(
    partial: &mut PartialFiles,
    replicas: &[Replica],
    previous: Option<PathBuf>,
    output: &mut Output,
) -> anyhow::Result<()> {
    let mut after = None;
    let mut sources = Vec::new();
    let (store, previous) = (partial.store(), previous.map(|path| ChunkStore::new(&path)));
    loop {
        let chunks = partial.chunks(after)?;
        let Some(last) = chunks.last().copied() else {
            break;
        };
        after = Some(last);
        let mut wanted = Vec::new();
        for chunk in chunks {
            let has_chunk = match &previous {
                Some(previous) => store.link_from(previous, chunk.file, &chunk.hash)?,
                None => false,
            };
            if !has_chunk {
                wanted.push(chunk);
            }
        }
        if sources.is_empty() && !wanted.is_empty() {
            sources = connect(replicas).await?;
        }
        let fetched = stream::iter(wanted).map(|chunk| {
            let (store, sources) = (std::sync::Arc::clone(&store), sources.clone());
            async move {
                let Some(data) = fetch_one(sources, chunk).await? else {
                    return anyhow::Ok(Some(chunk.file));
                };
                let stored = move || store.put(chunk.file, &Content::verify(chunk.hash, data)?);
                tokio::task::spawn_blocking(stored)
                    .await?
                    .context("store a file")?;
                Ok(None)
            }
        });
        let missing: Vec<_> = fetched.buffer_unordered(PARALLEL).try_collect().await?;
        partial.note_missing(missing.into_iter().flatten());
    }
    if partial.missing() > 0 {
        output.line(&format!(
            "{} files have no content at any replica: they were deleted while the backup ran",
            partial.missing()
        ))?;
    }
    Ok(())
}

async fn connect(replicas: &[Replica]) -> anyhow::Result<Vec<FilesClient<Channel>>> {
    let mut sources = Vec::new();
    // Followers first, to keep the load off the leader.
    let (leader, others): (Vec<_>, Vec<_>) = replicas
        .iter()
        .partition(|replica| replica.role == "leader");
    for replica in others.into_iter().chain(leader) {
        if let Ok(channel) = remote::channel(&replica.address).await {
            sources.push(FilesClient::new(channel));
        }
    }
    ensure!(!sources.is_empty(), "no replica responds");
    Ok(sources)
}

/// `None`: no replica has it.
async fn fetch_one(
    sources: Vec<FilesClient<Channel>>,
    chunk: Chunk,
) -> anyhow::Result<Option<Bytes>> {
    let mut failure = None;
    for mut source in sources {
        let request = GetChunkRequest {
            file: chunk.file.0,
            sha256: chunk.hash.to_vec(),
        };
        match tokio::time::timeout(TIMEOUT, source.get_chunk(request)).await {
            Ok(Ok(answer)) => return Ok(Some(answer.into_inner().data)),
            Ok(Err(status)) if status.code() == Code::NotFound => {}
            Ok(Err(status)) => failure = Some(remote::describe(status)),
            Err(_) => failure = Some(anyhow::anyhow!("a replica does not respond")),
        }
    }
    // The one that did not respond may have it.
    match failure {
        Some(failure) => Err(failure.context("fetch the content of a file")),
        None => Ok(None),
    }
}
