//! Downloads a copy of the state, and the content of files, from one replica.

use std::time::{Duration, Instant};

use anyhow::{Context, bail};
use archive::{Chunk, Content, PartialBackup};
use proto::v1::admin_client::AdminClient;
use proto::v1::files_client::FilesClient;
use proto::v1::{
    BackupHeader, BackupPiece, BackupRequest, GetChunkRequest, SnapshotProgress, backup_piece,
};
use tokio::task::spawn_blocking;
use tonic::transport::Channel;
use tonic::{Code, Streaming};

use crate::remote;

/// Timeout between two pieces. A replica that is copying its state sends one every two seconds.
const NEXT_PIECE: Duration = Duration::from_secs(20);
/// How often the progress of the copy is passed on.
const REPORT_INTERVAL: Duration = Duration::from_secs(10);
/// How long after its last chunk a download tries to resume.
pub const RESUME_PATIENCE: Duration = Duration::from_secs(60);
/// The pause before each attempt.
pub const RESUME_DELAY: Duration = Duration::from_secs(1);
/// A piece has at most 1 MiB.
const MESSAGE_BYTES_MAX: usize = 2 * 1024 * 1024;

/// Many chunks may share a slow link. The connection's keepalive ends a transfer that makes no progress.
const CHUNK_TIMEOUT: Duration = Duration::from_mins(5);

/// The transfer of one copy of the state.
pub struct Download {
    address: String,
    header: BackupHeader,
    pieces: Streaming<BackupPiece>,
}

impl Download {
    /// Waits for as long as the replica reports that it is making the copy.
    pub async fn begin(
        address: &str,
        at_least: u64,
        report: impl FnMut(SnapshotProgress),
    ) -> anyhow::Result<Self> {
        let request = BackupRequest {
            at_least,
            with_progress: true,
            ..BackupRequest::default()
        };
        Self::request(address, request, report).await
    }

    async fn request(
        address: &str,
        request: BackupRequest,
        mut report: impl FnMut(SnapshotProgress),
    ) -> anyhow::Result<Self> {
        let channel = remote::channel(address).await?;
        let mut admin = AdminClient::new(channel).max_decoding_message_size(MESSAGE_BYTES_MAX);
        let response = tokio::time::timeout(NEXT_PIECE, admin.backup(request)).await;
        let response = response.context("timed out waiting for the copy")?;
        let mut pieces = response.map_err(remote::describe)?.into_inner();
        let mut reported = None::<Instant>;
        loop {
            match next(&mut pieces).await? {
                backup_piece::Kind::Header(header) => {
                    let address = address.to_owned();
                    return Ok(Self {
                        address,
                        header,
                        pieces,
                    });
                }
                backup_piece::Kind::Progress(progress) => {
                    if reported.is_none_or(|at| at.elapsed() >= REPORT_INTERVAL) {
                        reported = Some(Instant::now());
                        report(progress);
                    }
                }
                backup_piece::Kind::Chunk(_) => bail!("the replica sent no header"),
            }
        }
    }

    #[must_use]
    pub const fn header(&self) -> &BackupHeader {
        &self.header
    }

    /// Receives the copy, and passes the bytes so far and the total to `report`. After a broken connection
    /// or a restart of the replica, it continues where it was.
    pub async fn receive(
        mut self,
        draft: &mut PartialBackup,
        mut report: impl FnMut(u64, u64),
    ) -> anyhow::Result<()> {
        let mut last_chunk = Instant::now();
        while let (arrived, total) = draft.progress()
            && arrived < total
        {
            match next(&mut self.pieces).await {
                Ok(backup_piece::Kind::Chunk(chunk)) => {
                    draft.append(chunk)?;
                    last_chunk = Instant::now();
                    report(arrived, total);
                }
                Ok(_) => bail!("the replica restarted the transfer"),
                Err(error) => {
                    if !self.resume(arrived, last_chunk + RESUME_PATIENCE).await {
                        return Err(
                            error.context(format!("only {arrived} of {total} bytes arrived"))
                        );
                    }
                }
            }
        }
        Ok(())
    }

    /// Returns whether the replica sends the same copy again.
    async fn resume(&mut self, offset: u64, deadline: Instant) -> bool {
        let request = BackupRequest {
            at_least: 0,
            with_progress: true,
            sha256: self
                .header
                .snapshot
                .as_ref()
                .map(|copy| copy.sha256.clone())
                .unwrap_or_default(),
            offset,
        };
        while Instant::now() < deadline {
            tokio::time::sleep(RESUME_DELAY).await;
            if let Ok(again) = Self::request(&self.address, request.clone(), drop).await {
                self.pieces = again.pieces;
                return again.header.snapshot == self.header.snapshot;
            }
        }
        false
    }
}

async fn next(pieces: &mut Streaming<BackupPiece>) -> anyhow::Result<backup_piece::Kind> {
    let piece = tokio::time::timeout(NEXT_PIECE, pieces.message()).await;
    let piece = piece.context("the replica stopped sending")?;
    let kind = piece
        .map_err(remote::describe)?
        .and_then(|piece| piece.kind);
    kind.context("the replica ended the transfer")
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
