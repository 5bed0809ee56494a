//! Decides what to do when a step of a log entry, such as one command, fails to apply on this replica.
//!
//! Must hold: a step is skipped only if it fails in the same way on a majority, or if another replica has
//! skipped it, which needed such a majority. While the apply thread waits, the replica keeps voting and
//! serving rows, because the others may not know yet that the entry is decided.

use futures_util::future::join_all;
use machine::{Failure, Reader};
use ops::backoff::Backoff;
use paxos::ids::NodeId;
use proto::v1::compare_failure_response::Experience;
use proto::v1::peer_client::PeerClient;
use proto::v1::{CompareFailureRequest, ReportSkippedRequest};
use tokio::time::{Instant, sleep, timeout};
use tonic::Status;

use super::{Voters, connect};
use crate::errors::RpcError;
use crate::lifecycle::stage::Member;
use crate::limits::{
    FAILURE_ANSWER_TIMEOUT, FAILURE_PATIENCE, FAILURE_RETRY_DELAY_MAX, FAILURE_RETRY_DELAY_MIN,
};

/// A failure on this replica of an entry that another voter has applied.
#[derive(Debug)]
pub(crate) struct OwnFailure {
    pub(crate) failure: Failure,
    /// A voter that has applied the entry.
    pub(crate) witness: NodeId,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Verdict {
    Bug,
    /// Local corruption: the named voter has applied the entry.
    Damage(NodeId),
}

/// Skips each step that fails because of a bug. Returns the first one that fails because of local corruption.
pub(crate) async fn wait_for_own(member: &Member) -> OwnFailure {
    loop {
        let failure = member.findings.next_failure().await;
        tracing::error!(%failure, "cannot apply an entry; asking the other voters whether it fails for them too");
        match find_verdict(member, &failure).await {
            Verdict::Damage(witness) => return OwnFailure { failure, witness },
            Verdict::Bug => {
                let text = format!("{failure} on a majority of the replicas, and was skipped");
                member.findings.note_bug(text);
                member.findings.skip();
            }
        }
    }
}

async fn find_verdict(member: &Member, failure: &Failure) -> Verdict {
    let began = Instant::now();
    let mut backoff = Backoff::new(FAILURE_RETRY_DELAY_MIN, FAILURE_RETRY_DELAY_MAX);
    loop {
        let voters = Voters::of(member);
        let answers = voters.others.iter().map(|&node| async move {
            let limit = member.peers.timeout(node, FAILURE_ANSWER_TIMEOUT);
            let answer = timeout(limit, ask(member, node, failure)).await;
            Some((node, answer.ok()?.ok()?))
        });
        let answers: Vec<_> = join_all(answers).await.into_iter().flatten().collect();
        if let Some(verdict) = judge(&voters, &answers, began.elapsed() < FAILURE_PATIENCE) {
            return verdict;
        }
        sleep(backoff.next_pause()).await;
    }
}

/// Decides whether the failure is a bug or local corruption. Returns `None` if it is too early to
/// tell. `is_patient`: whether to wait for a voter that has not reached the step yet. If that voter
/// applies the entry, the failing majority has corruption in common, not a bug.
fn judge(voters: &Voters, answers: &[(NodeId, Experience)], is_patient: bool) -> Option<Verdict> {
    let with = |wanted: Experience| answers.iter().filter(move |(_, found)| *found == wanted);
    if with(Experience::Skipped).next().is_some() {
        return Some(Verdict::Bug);
    }
    if let Some((witness, _)) = with(Experience::Applied).next() {
        return Some(Verdict::Damage(*witness));
    }
    let waits = is_patient && with(Experience::NotYet).next().is_some();
    let is_shared = voters.are_majority_with(with(Experience::FailsAlike).count());
    (is_shared && !waits).then_some(Verdict::Bug)
}

async fn ask(member: &Member, node: NodeId, failure: &Failure) -> Result<Experience, Status> {
    let channel = connect(member, node).await?;
    let request = CompareFailureRequest {
        hello: Some(member.local_node.hello(node)),
        failure: Some(failure.to_wire()),
    };
    let answer = PeerClient::new(channel).compare_failure(request).await?;
    Ok(answer.into_inner().experience())
}

/// Tells each new leader which steps this replica has skipped. A leader that was unreachable at the time may
/// have applied them, and finds out only when the skip is confirmed in the log. Runs until it is dropped.
pub(crate) async fn report_skipped(member: &Member) {
    let mut reported = None;
    loop {
        let status = member.driver.next_status().await;
        let Some(leader) = status.leader.filter(|leader| *leader != status.node) else {
            continue;
        };
        let steps = member.findings.unconfirmed();
        let request = ReportSkippedRequest {
            hello: None,
            steps: steps.iter().map(|step| step.to_wire()).collect(),
        };
        let report = Some((status.promised, steps));
        if request.steps.is_empty() || report == reported {
            continue;
        }
        let sent = async {
            let hello = Some(member.local_node.hello(leader));
            let mut peer = PeerClient::new(connect(member, leader).await?);
            peer.report_skipped(ReportSkippedRequest { hello, ..request })
                .await
        };
        match timeout(member.peers.timeout(leader, FAILURE_ANSWER_TIMEOUT), sent).await {
            Ok(Ok(_)) => reported = report,
            _ => sleep(FAILURE_RETRY_DELAY_MAX).await,
        }
    }
}

/// Tells another replica, on which a step fails, what happened here at that step.
pub(crate) async fn experience(member: &Member, theirs: &Failure) -> Result<Experience, RpcError> {
    let step = theirs.step;
    match member.findings.waiting() {
        Some(own) if own == *theirs => return Ok(Experience::FailsAlike),
        Some(own) if own.step == step => return Ok(Experience::FailsOtherwise),
        _ if member.findings.has_skipped(step) => return Ok(Experience::Skipped),
        _ => {}
    }
    let read = move |reader: &mut Reader| reader.skipped_at(step.slot);
    let skipped = member.reads.read(0, read).await?;
    Ok(if skipped.applied < step.slot {
        Experience::NotYet
    } else if skipped.value.contains(&step) {
        Experience::Skipped
    } else {
        Experience::Applied
    })
}

#[cfg(test)]
mod tests {
    use super::Experience::{Applied, FailsAlike, FailsOtherwise, NotYet, Skipped};
    use super::*;

    #[test]
    fn skips_only_what_a_majority_shares_and_no_voter_has_applied() {
        let (bug, damage) = (Some(Verdict::Bug), Some(Verdict::Damage(NodeId(3))));
        let (voter, standby) = (true, false);
        let cases: [(u64, bool, &[Experience], bool, _); 13] = [
            (3, voter, &[FailsAlike, FailsAlike], true, bug),
            (3, voter, &[FailsAlike], true, bug),
            (3, voter, &[FailsAlike, NotYet], true, None),
            (3, voter, &[FailsAlike, NotYet], false, bug),
            (3, voter, &[FailsAlike, Applied], false, damage),
            (3, voter, &[NotYet, Applied], true, damage),
            (3, voter, &[Skipped, Applied], true, bug),
            (3, voter, &[FailsOtherwise, FailsOtherwise], false, None),
            (3, voter, &[], false, None),
            (3, standby, &[FailsAlike], false, None),
            (3, standby, &[FailsAlike, FailsAlike], false, bug),
            (4, voter, &[FailsAlike], false, None),
            (1, voter, &[], true, bug),
        ];
        for (count, is_voter, found, is_patient, expected) in cases {
            let voters = Voters::numbered(count, is_voter);
            let nodes = voters.others.iter().copied();
            let answers: Vec<_> = nodes.zip(found.iter().copied()).collect();
            let verdict = judge(&voters, &answers, is_patient);
            assert_eq!(verdict, expected, "{voters:?}: {found:?}");
        }
    }
}
