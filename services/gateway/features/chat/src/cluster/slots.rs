//! Which replicas hold an entry of the log: each one is asked for its own copy.

use std::time::Duration;

use axum::Json;
use axum::extract::{Path, State};
use proto::v1::chat_client::ChatClient;
use proto::v1::{GetSlotRequest, GetSlotResponse};
use tokio::task::JoinSet;
use tokio::time::timeout;
use tonic::transport::Channel;

use frames::ids::{NUMBER_MAX, NodeId, Slot};
use frames::{CopyState, SlotAnswer, SlotCopy};
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_core::replicas::cluster::SHARD;
use gateway_shared::api::extract::{Caller, READ};

/// Shorter than other calls: an unreachable replica must not delay the answer about the others.
const COPY_TIMEOUT: Duration = Duration::from_millis(1_000);

/// All users may see it: the answer has ballots, but no content.
pub(super) async fn slot(
    State(replicas): State<Replicas>,
    Caller(_): Caller<READ>,
    Path(slot): Path<String>,
) -> Result<Json<SlotAnswer>, Error> {
    let number = slot.parse().ok().filter(|slot| *slot <= NUMBER_MAX);
    let slot = number
        .ok_or_else(|| Error::bad_request(format!("slot {slot}: must be a number below 2^53")))?;
    let view = replicas.cluster.view();
    let mut requests = JoinSet::new();
    for node in &view.nodes {
        let channel = replicas
            .channels
            .get(&node.address)
            .map(|replica| replica.unary);
        requests.spawn(copy_at(node.id, channel, slot));
    }
    let mut copies = requests.join_all().await;
    copies.sort_by_key(|copy| copy.node);
    Ok(Json(SlotAnswer {
        slot: Slot(slot),
        copies,
    }))
}

async fn copy_at(node: NodeId, channel: Option<Channel>, slot: u64) -> SlotCopy {
    let answer = get_slot(channel, slot).await;
    let ballot = answer.as_ref().and_then(|answer| answer.ballot);
    let state = match &answer {
        None => CopyState::Unreachable,
        Some(_) if ballot.is_some() => CopyState::Present,
        Some(answer) if slot <= answer.compacted_to => CopyState::Compacted,
        Some(_) => CopyState::Missing,
    };
    SlotCopy {
        node,
        name: format!("r{}", node.0),
        state,
        ballot: ballot.map(|ballot| format!("{}.{}", ballot.round, ballot.node)),
        applied: answer.is_some_and(|answer| answer.applied >= slot),
    }
}

/// `None`: the replica does not answer.
async fn get_slot(channel: Option<Channel>, slot: u64) -> Option<GetSlotResponse> {
    let mut chat = ChatClient::new(channel?);
    let request = GetSlotRequest { shard: SHARD, slot };
    let answer = timeout(COPY_TIMEOUT, chat.get_slot(request)).await.ok()?;
    Some(answer.ok()?.into_inner())
}
