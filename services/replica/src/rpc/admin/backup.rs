//! Backups, and hashes to compare replicas.

use std::pin::Pin;
use std::sync::Arc;

use futures_util::{Stream, StreamExt as _};
use paxos::ids::Slot;
use proto::v1 as pb;
use proto::v1::{backup_piece, snapshot_piece};
use tokio_stream::wrappers::ReceiverStream;
use tonic::Status;

use crate::errors::RpcError;
use crate::lifecycle::stage::Member;
use crate::state::reads::wait_for_slot;

pub(super) type Pieces = Pin<Box<dyn Stream<Item = Result<pb::BackupPiece, Status>> + Send>>;

/// A snapshot that contains at least this slot, with the identity of its cluster.
pub(super) async fn backup(
    member: &Arc<Member>,
    request: pb::BackupRequest,
) -> Result<Pieces, RpcError> {
    wait_for_slot(&member.signals, Slot(request.at_least)).await?;
    let request = pb::SnapshotRequest {
        at_least: request.at_least,
        with_progress: request.with_progress,
        sha256: request.sha256,
        offset: request.offset,
        hello: None,
    };
    let pieces = member.snapshots.serve("a backup", request)?;
    let cluster = Arc::clone(&member.cluster);
    let named = move |piece: pb::SnapshotPiece| pb::BackupPiece {
        kind: piece.kind.map(|kind| match kind {
            snapshot_piece::Kind::Manifest(snapshot) => {
                backup_piece::Kind::Header(pb::BackupHeader {
                    cluster_id: cluster.cluster_id.to_string(),
                    cluster_name: cluster.cluster_name.clone(),
                    shard: cluster.shard,
                    node: cluster.node.0,
                    client_epoch: cluster.restore_generation(),
                    version: env!("CARGO_PKG_VERSION").to_owned(),
                    snapshot: Some(snapshot),
                })
            }
            snapshot_piece::Kind::Chunk(chunk) => backup_piece::Kind::Chunk(chunk),
            snapshot_piece::Kind::Progress(progress) => backup_piece::Kind::Progress(progress),
        }),
    };
    let pieces = ReceiverStream::new(pieces).map(move |piece| piece.map(&named));
    Ok(Box::pin(pieces))
}

pub(super) async fn hash(
    member: &Member,
    request: pb::HashStateRequest,
) -> Result<pb::HashStateResponse, RpcError> {
    require_format_check(request.checks_format)?;
    let (applied, hash) = member.pinned_states.hash_at(Slot(request.slot)).await?;
    Ok(pb::HashStateResponse {
        slot: applied.slot.0,
        chain: applied.chain.0.to_vec(),
        hash: hash.0.to_vec(),
        format: machine::limits::FORMAT_VERSION,
    })
}

// COMPAT(1.1): delete this function with the fields `checks_format`.
/// Withholds the hash from a caller that would compare it with hashes of another format, and so take
/// a healthy replica for a corrupt one.
pub(in crate::rpc) fn require_format_check(checks_format: bool) -> Result<(), RpcError> {
    if checks_format {
        return Ok(());
    }
    let why = "this replica runs a newer release than the caller; compare again after the upgrade";
    Err(RpcError::PreconditionFailed(why.to_owned()))
}
