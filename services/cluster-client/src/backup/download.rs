//! Downloads a copy of the state, and the content of files, from one replica.

use std::time::Duration;

use anyhow::{Context, bail};
use archive::{Chunk, Content, PartialBackup};
use proto::v1::admin_client::AdminClient;
use proto::v1::files_client::FilesClient;
use proto::v1::{BackupHeader, BackupPiece, BackupRequest, GetChunkRequest, backup_piece};
use tokio::task::spawn_blocking;
use tonic::transport::Channel;
use tonic::{Code, Streaming};

use crate::remote;

/// Timeout for the first piece. The replica copies its state before, which takes about a second per
/// million messages.
const FIRST_PIECE: Duration = Duration::from_secs(300);
/// Timeout between later pieces.
const NEXT_PIECE: Duration = Duration::from_secs(20);
/// A piece has at most 1 MiB.
const MESSAGE_BYTES_MAX: usize = 2 * 1024 * 1024;

/// Many chunks may share a slow link. The connection's keepalive ends a transfer that makes no progress.
const CHUNK_TIMEOUT: Duration = Duration::from_mins(5);

pub async fn request_from(
    address: &str,
    at_least: u64,
) -> anyhow::Result<(BackupHeader, Streaming<BackupPiece>)> {
    let channel = remote::channel(address).await?;
    let mut admin = AdminClient::new(channel).max_decoding_message_size(MESSAGE_BYTES_MAX);
    let response = tokio::time::timeout(FIRST_PIECE, async {
        let mut pieces = admin.backup(BackupRequest { at_least }).await?.into_inner();
        let first = pieces.message().await?;
        Ok((first, pieces))
    });
    let (first, pieces) = response
        .await
        .context("timed out waiting for the copy")?
        .map_err(remote::describe)?;
    match first.and_then(|piece| piece.kind) {
        Some(backup_piece::Kind::Header(header)) => Ok((header, pieces)),
        _ => bail!("the replica sent no header"),
    }
}

pub async fn receive(
    draft: &mut PartialBackup,
    mut pieces: Streaming<BackupPiece>,
) -> anyhow::Result<()> {
    loop {
        let piece = tokio::time::timeout(NEXT_PIECE, pieces.message()).await;
        let piece = piece.context("the replica stopped sending")?;
        match piece
            .map_err(remote::describe)?
            .and_then(|piece| piece.kind)
        {
            Some(backup_piece::Kind::Chunk(chunk)) => draft.append(chunk)?,
            Some(backup_piece::Kind::Header(_)) => bail!("the replica restarted the transfer"),
            None => break,
        }
    }
    let (arrived, of) = draft.progress();
    if arrived < of {
        bail!("only {arrived} of {of} bytes arrived");
    }
    Ok(())
}

/// Why a backup goes without a chunk.
#[derive(Clone, Copy)]
pub enum Gap {
    /// Its file was deleted after the state was copied.
    Deleted,
    /// No replica delivers it, and none reports a deletion.
    Lost,
}

/// [`Gap::Lost`] means here that this one replica lacks the chunk.
pub async fn download_from(
    mut client: FilesClient<Channel>,
    chunk: Chunk,
) -> anyhow::Result<Result<Content, Gap>> {
    let request = GetChunkRequest {
        file: chunk.file.0,
        sha256: chunk.hash.to_vec(),
        report_deleted: true,
    };
    let answer = tokio::time::timeout(CHUNK_TIMEOUT, client.get_chunk(request)).await;
    let data = match answer.context("the request timed out")? {
        Ok(answer) if answer.get_ref().deleted => return Ok(Err(Gap::Deleted)),
        Ok(answer) => answer.into_inner().data,
        Err(status) if status.code() == Code::NotFound => return Ok(Err(Gap::Lost)),
        Err(status) => return Err(remote::describe(status)),
    };
    let content = spawn_blocking(move || Content::verify(chunk.hash, data)).await??;
    Ok(Ok(content))
}
