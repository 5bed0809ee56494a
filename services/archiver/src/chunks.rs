//! Copies chunks of uploaded files from the replicas to the archive.

use std::collections::BTreeSet;
use std::time::Duration;

use anyhow::bail;
use archive::{Chunk, Content};
use bytes::Bytes;
use cluster_client::backup::download::{Gap, download_from};
use futures_util::stream::FuturesUnordered;
use futures_util::{StreamExt as _, stream};
use proto::v1::files_client::FilesClient;
use tokio::time::timeout;

use crate::layout::names::{ChunkKind, ChunkName};
use crate::replicas::Cluster;
use crate::writer::Writer;

/// Chunks in transit, of at most 1 MiB each.
const PARALLEL: usize = 8;
/// How long a replica may take before the next one is asked as well.
const HEDGE_AFTER: Duration = Duration::from_millis(300);

/// Copies chunks, each with the slot that refers to it. After an error, `chunks` has the remaining ones.
pub(crate) async fn copy(
    cluster: &Cluster,
    writer: &Writer,
    chunks: &mut Vec<(Chunk, u64)>,
) -> anyhow::Result<()> {
    let copies = stream::iter(chunks.clone().into_iter().rev());
    let mut copies = copies
        .map(|(chunk, slot)| copy_one(cluster, writer, chunk, slot))
        .buffered(PARALLEL);
    while let Some(copied) = copies.next().await {
        copied?;
        chunks.pop();
    }
    Ok(())
}

async fn copy_one(
    cluster: &Cluster,
    writer: &Writer,
    chunk: Chunk,
    slot: u64,
) -> anyhow::Result<()> {
    let (file, start) = (chunk.file.0, chunk.start);
    let (kind, content) = match download(cluster, chunk).await? {
        Ok(content) => (ChunkKind::Data, content.into_bytes()),
        Err(Gap::Deleted) => (ChunkKind::Deleted, Bytes::new()),
        Err(Gap::Lost) => {
            tracing::warn!(
                file,
                start,
                "skipping a chunk that the replicas lack until the next base backup: run `chatterbox verify --deep`"
            );
            (ChunkKind::Lost, Bytes::new())
        }
    };
    let name = |checksum| ChunkName {
        file,
        start,
        slot,
        kind,
        checksum,
    };
    writer.put(content, name).await?;
    writer.inventory.add_chunk((file, start), slot);
    Ok(())
}

/// An acknowledged chunk was stored on a majority of the voters, so it counts as lost if a majority
/// lacks it. Waiting for all voters would let a dead one stop the archive.
async fn download(cluster: &Cluster, chunk: Chunk) -> anyhow::Result<Result<Content, Gap>> {
    let replicas = cluster.responding();
    let voters = replicas
        .first()
        .map(|replica| replica.status.voters.clone())
        .unwrap_or_default();
    let (mut unasked, mut requests) = (replicas.into_iter(), FuturesUnordered::new());
    let (mut lacking, mut failures) = (BTreeSet::new(), String::new());
    loop {
        if let Some(replica) = unasked.next() {
            requests.push(async move {
                let response = tokio::select! {
                    response = download_from(FilesClient::new(replica.channel.clone()), chunk) => response,
                    () = cluster.silent(&replica.address, HEDGE_AFTER) => Err(anyhow::anyhow!("no response")),
                };
                (replica.status.node, response)
            });
        }
        match timeout(HEDGE_AFTER, requests.next()).await {
            Ok(Some((node, Ok(Err(Gap::Lost))))) => _ = lacking.insert(node),
            Ok(Some((_, Ok(found)))) => return Ok(found),
            Ok(Some((node, Err(error)))) => failures.push_str(&format!(" (r{node}: {error:#})")),
            Ok(None) => break,
            Err(_) => {}
        }
    }
    if voters
        .iter()
        .filter(|voter| lacking.contains(*voter))
        .count()
        * 2
        > voters.len()
    {
        return Ok(Err(Gap::Lost));
    }
    bail!(
        "no reachable replica returned file {}{failures}",
        chunk.file.0
    )
}
