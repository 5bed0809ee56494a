//! Copies the state of a pod by a backup, because only the replica can access its files.

use std::path::Path;

use anyhow::{Result, bail};
use archive::{Manifest, PartialBackup};
use proto::v1::admin_client::AdminClient;
use proto::v1::{BackupRequest, backup_piece};
use scenarios::cluster::{channel_to, status_at};
use tokio::task::block_in_place;

use super::Kubernetes;

/// A piece of a backup has at most 1 MiB.
const MESSAGE_BYTES_MAX: usize = 2 * 1024 * 1024;

impl Kubernetes {
    /// Writes the `state.db` of a replica into `target`, which must not exist.
    pub(super) async fn back_up(&self, name: &str, target: &Path) -> Result<()> {
        let address = self.address(name);
        let at_least = status_at(&address).await?.applied;
        let mut admin = AdminClient::new(channel_to(&address).await?)
            .max_decoding_message_size(MESSAGE_BYTES_MAX);
        let mut pieces = admin
            .backup(BackupRequest {
                at_least,
                ..BackupRequest::default()
            })
            .await?
            .into_inner();
        let header = loop {
            match pieces.message().await?.and_then(|piece| piece.kind) {
                Some(backup_piece::Kind::Progress(_)) => {}
                Some(backup_piece::Kind::Header(header)) => break header,
                _ => bail!("{name} sent a backup without a header"),
            }
        };
        let mut draft = PartialBackup::begin(target, Manifest::from_wire(&header, 0)?)?;
        while let Some(piece) = pieces.message().await? {
            if let Some(backup_piece::Kind::Chunk(chunk)) = piece.kind {
                draft.append(chunk)?;
            }
        }
        // Without the content of files this is no whole backup, so the rest is deleted.
        let partial = block_in_place(|| draft.finish_state())?;
        std::fs::create_dir(target)?;
        std::fs::rename(
            partial.directory().join("state.db"),
            target.join("state.db"),
        )?;
        Ok(())
    }
}
