//! Decides whether corruption that a check or a read reports is local to this replica.
//!
//! The replicas compare hashes of their states, not the results of the check, because the others
//! may never have run that check. If the file is intact and a majority has the same rows, a
//! snapshot would only bring the same rows back.

use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use machine::{FailingEvents, Reader};
use ops::backoff::Backoff;
use paxos::ids::{NodeId, Slot};
use proto::v1::notice::Kind as ClusterEvent;
use proto::v1::peer_client::PeerClient;
use proto::v1::{CompareStateRequest, CompareStateResponse, SharedFinding};
use tokio::time::sleep;

use super::{Voters, connect};
use crate::errors::RpcError;
use crate::lifecycle::stage::Member;
use crate::limits::{
    COMPARE_AHEAD_INTERVALS, COMPARE_PATIENT_ROUNDS, COMPARE_RETRY_DELAY_MAX,
    COMPARE_RETRY_DELAY_MIN, COMPARE_SPEED_INTERVAL, SHARED_FINDING_PAUSE_MAX,
    SHARED_FINDING_PAUSE_MIN,
};

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Verdict {
    Shared,
    Own,
}

/// Waits for corruption that only this replica has, and describes it. Meanwhile, reports corruption that a
/// majority shares as a bug.
pub(crate) async fn wait_for_own(member: &Member) -> Arc<str> {
    let mut backoff = Backoff::new(SHARED_FINDING_PAUSE_MIN, SHARED_FINDING_PAUSE_MAX);
    loop {
        let damage = &member.signals.damage;
        let found = damage.wait().await;
        let shared = tokio::select! {
            shared = find_shared(member) => shared,
            _ = damage.wait_until_stopped_applying() => None,
        };
        let Some(shared) = shared else {
            return found;
        };
        if damage.is_bad_page() {
            tracing::warn!("the damaged page has been overwritten from memory; check the disk");
            damage.forget(Duration::ZERO);
            continue;
        }
        member.snapshots.allow(shared).await;
        member.findings.note_bug(format!(
            "a check fails ({found}), but a majority of the replicas has the same state, so the \
             state is kept"
        ));
        let fingerprint = crc32fast::hash(found.as_bytes());
        let event = ClusterEvent::Finding(SharedFinding { fingerprint });
        member.findings.queue_event(event);
        // Ignore reports for a while: every read of that row repeats them, and each comparison reads the
        // whole state.
        damage.forget(backoff.next_pause());
    }
}

/// Returns the events that fail their checksums if a majority shares the corruption, and `None` if it is
/// local. The events are read before the comparison, so later corruption cannot be among them.
async fn find_shared(member: &Member) -> Option<FailingEvents> {
    let mut failing = None;
    let mut backoff = Backoff::new(COMPARE_RETRY_DELAY_MIN, COMPARE_RETRY_DELAY_MAX);
    for round in 0_u32.. {
        let compared = async {
            if failing.is_none() {
                let check = |reader: &mut Reader| {
                    reader.check_structure()?;
                    reader.failing_events()
                };
                let checked = member.pinned_states.inspect(check).await?;
                failing = Some(checked.inspect_err(|error| member.signals.damage.note(error))?);
            }
            compare(member, round).await
        };
        let compared = compared.await;
        match compared {
            Ok(Some(Verdict::Shared)) => return failing,
            Ok(Some(Verdict::Own)) => break,
            // SQLite cannot read the file.
            Err(RpcError::State(_)) => break,
            // Retry with jitter: a replica computes one hash at a time, and all replicas may be asking now.
            Ok(None) | Err(_) => sleep(backoff.next_pause().mul_f64(rand::random())).await,
        }
    }
    None
}

async fn compare(member: &Member, round: u32) -> Result<Option<Verdict>, RpcError> {
    let voters = Voters::of(member);
    if voters.others.is_empty() {
        // There is no other voter to confirm a bug, and a standby may have a better state.
        return Ok(Some(Verdict::Own));
    }
    let Hashes { own, theirs } = hashes(member, &voters).await?;
    let are_equal: Vec<bool> = theirs.iter().map(|(_, hash)| *hash == own).collect();
    Ok(judge(&voters, &are_equal, round < COMPARE_PATIENT_ROUNDS))
}

/// The hashes of several states at one slot.
#[derive(Debug)]
pub(super) struct Hashes {
    pub(super) own: Vec<u8>,
    /// Of the voters that have answered. The hash of a voter that is being repaired is empty.
    pub(super) theirs: Vec<(NodeId, Vec<u8>)>,
}

pub(super) async fn hashes(member: &Member, voters: &Voters) -> Result<Hashes, RpcError> {
    let slot = slot_ahead(member).await;
    let theirs = voters.others.iter();
    let theirs = theirs.map(|&node| async move { Some((node, ask(member, node, slot).await?)) });
    // If this replica cannot hash now, the others stop too.
    let theirs = async { Ok(join_all(theirs).await) };
    let (own, theirs) = tokio::try_join!(member.pinned_states.hash_at(slot), theirs)?;
    Ok(Hashes {
        own: own.1.0.to_vec(),
        theirs: theirs.into_iter().flatten().collect(),
    })
}

/// Decides whether the corruption is shared or local. Returns `None` if it is too early to tell.
/// `are_equal`: for each voter that has answered, whether it has this replica's state.
/// `is_patient`: whether to wait for silent voters, if they could still form a majority with the
/// same state.
fn judge(voters: &Voters, are_equal: &[bool], is_patient: bool) -> Option<Verdict> {
    let equal = are_equal.iter().filter(|is_equal| **is_equal).count();
    if voters.are_majority_with(equal) {
        return Some(Verdict::Shared);
    }
    let differing = are_equal.len() - equal;
    let is_open = is_patient && voters.are_majority_with(voters.others.len() - differing);
    (differing > 0 && !is_open).then_some(Verdict::Own)
}

/// Picks the slot at which to compare, far enough ahead that the other replicas should not have
/// passed it when they are asked. In an idle cluster, that is the current slot.
async fn slot_ahead(member: &Member) -> Slot {
    let first = member.signals.applied();
    sleep(COMPARE_SPEED_INTERVAL).await;
    let second = member.signals.applied();
    sleep(COMPARE_SPEED_INTERVAL).await;
    let now = member.signals.applied();
    // Use the lower of the two measured speeds. After a short burst, all replicas would otherwise
    // wait for a slot that never comes.
    let speed = second.distance_above(first).min(now.distance_above(second));
    Slot(now.0 + speed * COMPARE_AHEAD_INTERVALS)
}

/// The hash of a voter's state, if it answers with a comparable one.
async fn ask(member: &Member, node: NodeId, slot: Slot) -> Option<Vec<u8>> {
    let mut peer = PeerClient::new(connect(member, node).await.ok()?);
    let request = CompareStateRequest {
        hello: Some(member.local_node.hello(node)),
        slot: slot.0,
        checks_format: true,
    };
    // No timeout, because hashing time grows with the state. The connection's keepalive detects a silent
    // voter.
    comparable(peer.compare_state(request).await.ok()?.into_inner())
}

/// A hash of another format says nothing about this replica's state, so its voter counts as silent.
fn comparable(answer: CompareStateResponse) -> Option<Vec<u8>> {
    (answer.format == machine::limits::FORMAT_VERSION).then_some(answer.hash)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ignores_a_hash_of_another_format() {
        let own = machine::limits::FORMAT_VERSION;
        for (format, expected) in [(0, None), (own, Some(vec![7])), (own + 1, None)] {
            let hash = vec![7];
            assert_eq!(comparable(CompareStateResponse { hash, format }), expected);
        }
    }

    #[test]
    fn gives_up_a_state_only_if_another_voter_has_a_different_one() {
        let (shared, own) = (Some(Verdict::Shared), Some(Verdict::Own));
        let (voter, standby) = (true, false);
        let cases: [(bool, &[bool], bool, Option<Verdict>); 8] = [
            (voter, &[true], true, shared),
            (voter, &[true, false], true, shared),
            (voter, &[false, false], true, own),
            (voter, &[false], true, None),
            (voter, &[false], false, own),
            (voter, &[], false, None),
            (standby, &[true], false, None),
            (standby, &[true, true], true, shared),
        ];
        for (is_voter, are_equal, is_patient, expected) in cases {
            let verdict = judge(&Voters::numbered(3, is_voter), are_equal, is_patient);
            assert_eq!(verdict, expected, "{is_voter}: {are_equal:?}");
        }
    }
}
