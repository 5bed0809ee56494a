//! The leader's check that a change of the voters leaves the files as safe as they were.
//!
//! The log holds only the hashes of files, so Paxos does not protect their content. A standby must have all
//! chunks before it votes, or replacing the voters one by one would lose acknowledged files. Before the set
//! of voters shrinks, a majority of the remaining voters must have all chunks: with a chunk on r3, r4 and r5,
//! removing r4 and r5 would leave one copy.
//!
//! A chunk that is added between the check and the change is on a majority of the old voters, and the new
//! voters fetch it like any other missing chunk.

use std::collections::BTreeSet;

use futures_util::StreamExt as _;
use futures_util::stream::FuturesUnordered;
use paxos::ids::{NodeId, Slot};
use proto::v1::admin_client::AdminClient;
use proto::v1::{GetStatusRequest, GetStatusResponse};
use tokio::time::{sleep, timeout};

use crate::errors::{RpcError, status_text};
use crate::files::Progress;
use crate::files::sources::connect;
use crate::lifecycle::stage::Member;
use crate::limits::{FILE_STANDBY_INTERVAL, FILES_READY_TIMEOUT};

#[derive(Debug, PartialEq, Eq)]
enum Readiness {
    Ready,
    /// The node is still fetching or checking chunks, and may be ready in a moment.
    Fetching(String),
    Stuck(String),
}

/// Fails unless enough nodes of `target` have every chunk that the log references up to `slot`. Lost chunks
/// are ignored. With `force`, so are chunks that only an unreachable voter may have.
pub(crate) async fn require_files(
    member: &Member,
    voters: &BTreeSet<NodeId>,
    target: &BTreeSet<NodeId>,
    slot: Slot,
    force: bool,
) -> Result<(), RpcError> {
    let reads = &member.reads;
    let first = reads.read(slot.0, |reader| reader.chunks(None, 1)).await?;
    if first.value.is_empty() {
        return Ok(());
    }
    let mut standbys = target - voters;
    // Unless the set of voters shrinks, the number of copies does not fall, so only the standbys
    // are checked. A voter with a full disk must not block a replacement.
    let (nodes, needed) = match target.len() < voters.len() {
        true => (target.clone(), target.len() / 2 + 1),
        false => (standbys.clone(), 0),
    };
    let mut checks = FuturesUnordered::new();
    for node in nodes {
        checks.push(async move { (node, check(member, node, slot, force).await) });
    }
    let (mut complete, mut reasons) = (0, Vec::new());
    while complete < needed || !standbys.is_empty() {
        match checks.next().await {
            Some((node, Ok(()))) => {
                standbys.remove(&node);
                complete += 1;
            }
            Some((node, Err(why))) if standbys.contains(&node) => {
                return Err(RpcError::PreconditionFailed(format!("{node} {why}")));
            }
            Some((node, Err(why))) => reasons.push(format!("{node} {why}")),
            None => {
                return Err(RpcError::PreconditionFailed(format!(
                    "{needed} of the remaining voters must have all files, but {}",
                    reasons.join(", and ")
                )));
            }
        }
    }
    Ok(())
}

/// Checks one node. The error text completes a sentence that begins with the node's name.
async fn check(member: &Member, node: NodeId, slot: Slot, force: bool) -> Result<(), String> {
    let mut pending = unknown("no response");
    let polling = poll(member, node, slot, force, &mut pending);
    let polled = timeout(FILES_READY_TIMEOUT, Box::pin(polling)).await;
    polled.unwrap_or(Err(pending))
}

/// Asks the node until it is ready or stuck. `pending` is set to the reason for each wait.
async fn poll(
    member: &Member,
    node: NodeId,
    slot: Slot,
    force: bool,
    pending: &mut String,
) -> Result<(), String> {
    let mut admin = None;
    if node != member.cluster.node {
        let channel = connect(member, node).await;
        admin = Some(AdminClient::new(channel.map_err(|error| unknown(&error))?));
    }
    loop {
        let status = match &mut admin {
            Some(admin) => {
                let response = admin.get_status(GetStatusRequest::default()).await;
                let response = response.map_err(|status| unknown(&status_text(&status)))?;
                response.into_inner()
            }
            None => own_status(node, member.files.progress()),
        };
        if status.node != node.0 {
            return Err(unknown("another node is at its address"));
        }
        match readiness(&status, slot, force) {
            Readiness::Ready => return Ok(()),
            Readiness::Stuck(why) => return Err(why),
            Readiness::Fetching(why) => *pending = why,
        }
        sleep(FILE_STANDBY_INTERVAL).await;
    }
}

/// Builds the leader's own file status locally, because it may be unable to connect to its own address.
fn own_status(node: NodeId, files: Progress) -> GetStatusResponse {
    GetStatusResponse {
        node: node.0,
        missing_chunks: files.reported_missing(),
        unavailable_chunks: files.chunks.unavailable(),
        files_checked_to: Some(files.checked_to.map_or(0, |slot| slot.0)),
        doubtful_chunks: files.chunks.doubtful,
        lost_chunks: files.chunks.lost,
        ..GetStatusResponse::default()
    }
}

fn unknown(error: &str) -> String {
    format!("cannot be asked whether it has all files: {error}")
}

fn chunks(count: u64) -> String {
    format!("{count} file chunk{}", if count == 1 { "" } else { "s" })
}

fn readiness(status: &GetStatusResponse, slot: Slot, force: bool) -> Readiness {
    let doubtful = status.doubtful_chunks;
    let excused = status.lost_chunks.saturating_add(doubtful);
    let failed = status.unavailable_chunks.saturating_sub(excused);
    if failed > 0 {
        return Readiness::Stuck(format!(
            "lacks {} that it could not fetch or store; see its log for the reason",
            chunks(failed)
        ));
    }
    if status.files_checked_to < Some(slot.0) {
        return Readiness::Fetching(match status.missing_chunks {
            0 | u64::MAX => "has not checked all its files yet; wait until it has".to_owned(),
            count => format!("lacks {}; wait until it has caught up", chunks(count)),
        });
    }
    if doubtful > 0 && !force {
        return Readiness::Stuck(format!(
            "lacks {} that may exist only on an unreachable voter; start that voter, or accept the \
             loss with `chatterbox node replace --force`",
            chunks(doubtful)
        ));
    }
    Readiness::Ready
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The verdicts at slot 2000, without and with `force`.
    fn verdicts(
        checked_to: Option<u64>,
        [untried, failed, doubtful, lost]: [u64; 4],
    ) -> [&'static str; 2] {
        let status = GetStatusResponse {
            files_checked_to: checked_to,
            missing_chunks: untried + failed + doubtful,
            unavailable_chunks: failed + doubtful + lost,
            doubtful_chunks: doubtful,
            lost_chunks: lost,
            ..GetStatusResponse::default()
        };
        [false, true].map(|force| match readiness(&status, Slot(2000), force) {
            Readiness::Ready => "ready",
            Readiness::Fetching(_) => "fetching",
            Readiness::Stuck(_) => "stuck",
        })
    }

    #[test]
    fn accepts_only_a_standby_with_every_chunk_that_can_be_had() {
        for (case, checked_to, chunks, expected) in [
            ("complete", Some(2000), [0, 0, 0, 0], ["ready"; 2]),
            ("later uploads", Some(2000), [5, 0, 0, 0], ["ready"; 2]),
            ("one slot behind", Some(1999), [0, 0, 0, 0], ["fetching"; 2]),
            (
                "not compared",
                Some(0),
                [u64::MAX, 0, 0, 0],
                ["fetching"; 2],
            ),
            ("a failed write", Some(2000), [0, 1, 0, 0], ["stuck"; 2]),
            (
                "a silent voter",
                Some(2000),
                [0, 0, 1, 0],
                ["stuck", "ready"],
            ),
            ("lost", Some(2000), [0, 0, 0, 1], ["ready"; 2]),
        ] {
            assert_eq!(verdicts(checked_to, chunks), expected, "{case}");
        }
    }
}
