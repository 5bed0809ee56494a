//! Tells whether an archived log entry belongs to a running cluster's history.
//!
//! A cluster whose disks were rolled back keeps its id, but fills the same slots with other entries.
//! Without a private key, only the slots and times of archived entries are known. The time identifies an
//! entry well enough, because the leader takes it from its clock, to the millisecond.

use std::time::Duration;

use anyhow::Context as _;
use archive::{CLOCK_TOLERANCE_MS, segment};
use proto::v1::admin_client::AdminClient;
use proto::v1::{ArchivePosition, GetStatusRequest, GetStatusResponse, ReadLogRequest};
use tokio::time::timeout;
use tonic::transport::Channel;

use super::record;
use crate::remote;

/// How many entries in a row can be something other than a batch, such as changes of the voters.
const NON_BATCHES_MAX: usize = 64;
const TIMEOUT: Duration = Duration::from_secs(10);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ancestry {
    /// The cluster's log has this entry.
    Same,
    /// The cluster has another entry at this slot, or has not reached the slot.
    Other,
    /// The replica has compacted its log past the slot, or the entry's time does not identify it.
    Unknown,
}

/// Asks one replica. Only the leader can tell that the cluster has not reached the slot, so another
/// replica fails in that case.
pub async fn compare(
    replica: AdminClient<Channel>,
    entry: ArchivePosition,
) -> anyhow::Result<Ancestry> {
    let mut replica = replica.max_decoding_message_size(remote::LOG_MESSAGE_BYTES_MAX);
    let compared = timeout(TIMEOUT, Box::pin(ask(&mut replica, entry))).await;
    compared
        .context("the replica did not respond")?
        .map_err(remote::describe)
}

async fn ask(
    replica: &mut AdminClient<Channel>,
    entry: ArchivePosition,
) -> tonic::Result<Ancestry> {
    let mut found = status(replica).await?;
    if found.decided < entry.slot {
        // A new leader may not know yet what was decided. Once it has decided a new command, it does.
        replica.submit_transfer(record::command(None)).await?;
        found = status(replica).await?;
    }
    if found.decided < entry.slot {
        return Ok(Ancestry::Other);
    }
    // While the log's time is ahead of the clock, it rises by 1 ms per entry in every history.
    let is_ahead = entry.time_ms.saturating_sub(ops::clock::now_ms()) > CLOCK_TOLERANCE_MS;
    // An entry that is not a batch is archived with the time of the batch before it, which does not identify it.
    for slot in (found.compacted_to + 1..=entry.slot)
        .rev()
        .take(NON_BATCHES_MAX)
    {
        let request = ReadLogRequest {
            from: slot,
            upto: slot,
        };
        let row = replica
            .read_log(request)
            .await?
            .into_inner()
            .message()
            .await?;
        let Some(row) = row.and_then(|row| row.entry) else {
            break;
        };
        let row = segment::decode_entry(row).map_err(tonic::Status::data_loss)?;
        let batch_ms = segment::batch_time_ms(&row);
        if batch_ms == Some(entry.time_ms) || row.timestamp.0 == entry.time_ms {
            return Ok(match slot == entry.slot && !is_ahead {
                true => Ancestry::Same,
                false => Ancestry::Unknown,
            });
        }
        if batch_ms.is_some() {
            return Ok(Ancestry::Other);
        }
    }
    Ok(Ancestry::Unknown)
}

async fn status(replica: &mut AdminClient<Channel>) -> tonic::Result<GetStatusResponse> {
    Ok(replica
        .get_status(GetStatusRequest::default())
        .await?
        .into_inner())
}
