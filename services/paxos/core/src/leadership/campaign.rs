//! Campaigns: when a node tries to lead, when it gives up, and how long it waits in between.
//!
//! Reads: the state of `election`. Emits: starts phase 1; steps down.
//! Invariants: no ballot is used twice (D1), or by a node other than its owner (I19); no campaign
//! against a leader that works.
//! Tests: below and tests/simulation/simulator
//!
//! A node is *happy* while it has a working leader. Labels such as D1 refer to `docs/consensus.md`.

use alloc::vec::Vec;

use crate::core::{Core, Role};
use crate::ids::{Ballot, NodeId, Round};
use crate::leadership::prepare::Candidate;
use crate::limits::{
    BACKOFF_MAX_MS, CAMPAIGN_WAIT_MIN_MS, CAMPAIGN_WAIT_MS, ELECTION_TIMEOUT_MS, PENALTY_MS,
    STUCK_MS, STUCK_RESET_MS, UNHAPPY_ROUNDS,
};
use crate::message::Pong;
use crate::output::{Event, Rejection};

/// `base` doubled `times` times, up to [`BACKOFF_MAX_MS`].
fn doubled(base: u64, times: u32) -> u64 {
    assert!(base > 0, "a timeout is not zero");
    base.saturating_mul(1_u64.checked_shl(times.min(16)).unwrap_or(1))
        .min(BACKOFF_MAX_MS.max(base))
}

impl Core {
    /// Schedules a campaign after a random delay. The maximum delay is halved for a node that has
    /// all decided rows, because it can lead sooner.
    pub(crate) fn schedule_campaign(&mut self) {
        if self.election.campaign_at.is_some() || !self.may_campaign() {
            return;
        }
        let furthest = self.log.decided() >= self.highest_reported_decided();
        let longest = if furthest {
            CAMPAIGN_WAIT_MS / 2
        } else {
            CAMPAIGN_WAIT_MS
        };
        assert!(longest > 0, "candidates are spread apart");
        // The minimum delay lets the answers to the heartbeat round that begins now arrive first.
        let extra = self
            .random
            .up_to(longest.saturating_sub(CAMPAIGN_WAIT_MIN_MS));
        let wait = self.stretched(CAMPAIGN_WAIT_MIN_MS.saturating_add(extra));
        self.election.campaign_at = Some(self.now.plus(wait));
    }

    /// Whether an election could help: neither this node nor a peer has a working leader, no other
    /// candidate is active, and this node reaches a quorum and may lead.
    ///
    /// A happy peer prevents a campaign because of partial partitions. Suppose r2 and r3 both reach
    /// r1, but not each other, and r2 leads. If r3 campaigned, it would win with the vote of r1.
    /// Then r2 would campaign and win, and so on for ever.
    pub(crate) fn may_campaign(&self) -> bool {
        let election = &self.election;
        matches!(self.role, Role::Follower)
            && self.may_promise()
            && !(self.acceptor.no_space && self.another_has_space())
            && election.unhappy_rounds >= UNHAPPY_ROUNDS
            && election.connected_rounds >= UNHAPPY_ROUNDS
            && self.now >= election.no_campaign_before
            && !election.evidence().any(|(_, pong)| pong.happy)
            && !election
                .evidence()
                .any(|(node, pong)| self.is_live_candidate(*node, pong))
    }

    /// Whether a peer is a candidate that has not timed out, at a ballot no lower than this node's
    /// promise.
    fn is_live_candidate(&self, node: NodeId, pong: &Pong) -> bool {
        let hold = self.election_timeout_ms();
        let since = self
            .election
            .peer_views
            .get(&node)
            .map(|view| view.candidate_since);
        pong.candidate
            .is_some_and(|ballot| ballot >= self.acceptor.promised)
            && since.is_some_and(|since| self.now.since(since) < hold)
    }

    /// Starts phase 1 at a ballot above all that this node has seen.
    pub(crate) fn campaign(&mut self) {
        assert!(
            matches!(self.role, Role::Follower),
            "only a follower campaigns"
        );
        // `highest_round` includes this node's own promise in this epoch.
        let round = Round(self.election.highest_round.0.saturating_add(1));
        let ballot = Ballot {
            epoch: self.configuration.epoch,
            round,
            node: self.me,
        };
        assert!(
            ballot > self.acceptor.promised,
            "a ballot is never used twice"
        );
        self.promise_to(ballot);
        self.election.record_round(round);
        let deadline = self.now.plus(self.election_timeout_ms());
        self.fetching.cancel();
        self.role = Role::Candidate(Candidate::new(ballot, self.log.decided().next(), deadline));
        self.trace(Event::Campaigning(ballot));
    }

    /// How long a candidate may go without progress, and how long other nodes hold back their own
    /// campaigns. Longer on slow disks, because phase 1 waits for commits, and doubled after each
    /// failed campaign.
    pub(crate) fn election_timeout_ms(&self) -> u64 {
        let disks = self.median_latency_ms().saturating_mul(3);
        let base = self.stretched(ELECTION_TIMEOUT_MS).max(disks);
        doubled(base, self.election.failed_campaigns)
    }

    /// The median of the commit latencies of this node and its peers.
    fn median_latency_ms(&self) -> u64 {
        let reported = self
            .election
            .peer_views
            .values()
            .map(|view| view.pong.commit_latency_ms);
        let mut all: Vec<u64> = reported
            .chain([self.persists.latency_ms(self.now)])
            .collect();
        all.sort_unstable();
        assert!(!all.is_empty(), "this node's own latency is included");
        all.get(all.len() / 2).copied().unwrap_or(0)
    }

    /// Restarts the election timeout of a candidate that made progress.
    pub(crate) fn extend_deadline(&mut self) {
        let deadline = self.now.plus(self.election_timeout_ms());
        if let Role::Candidate(candidate) = &mut self.role {
            candidate.deadline = deadline;
        }
    }

    pub(crate) fn give_up_if_overdue(&mut self) {
        if matches!(&self.role, Role::Candidate(candidate) if self.now >= candidate.deadline) {
            self.give_up();
        }
    }

    /// Stops campaigning or leading. Two more unhappy rounds must pass before the next campaign, so
    /// that other nodes can try first.
    pub(crate) fn give_up(&mut self) {
        if matches!(self.role, Role::Candidate(_)) {
            self.election.failed_campaigns = self.election.failed_campaigns.saturating_add(1);
        }
        self.step_down();
        assert!(matches!(self.role, Role::Follower), "this node follows");
        self.election.unhappy_rounds = 0;
        self.election.campaign_at = None;
    }

    /// Stops proposing at this node's ballot. Pending proposals may still be chosen.
    pub(crate) fn step_down(&mut self) {
        let ballot = match core::mem::replace(&mut self.role, Role::Follower) {
            Role::Follower => return,
            Role::Candidate(candidate) => candidate.ballot,
            Role::Leader(leader) => leader.ballot,
        };
        self.election.happy = false;
        self.set_known_leader(None);
        self.trace(Event::SteppedDown(ballot));
        self.reject_reads(Rejection::NotLeader { leader: None });
    }

    /// Steps down if a leader's heartbeats reach a majority but its proposals make no progress, or
    /// if its own disk hangs. The followers see a happy leader, so none of them would campaign.
    pub(crate) fn step_down_if_stuck(&mut self) {
        let (now, median) = (self.now, self.median_latency_ms());
        let base = self.stretched(STUCK_MS);
        let decided = self.log.decided();
        let Role::Leader(leader) = &mut self.role else {
            return;
        };
        if leader.last == decided || !self.election.quorum_connected {
            leader.last_progress = now;
        }
        // While its disk hangs, the leader applies nothing and so answers no client. A single voter
        // keeps leading anyway, because no other node could take over.
        let hangs = if leader.peers.is_empty() {
            0
        } else {
            self.persists.oldest_ms(now)
        };
        let election = &mut self.election;
        let limit = doubled(base, election.stuck_count).max(median.saturating_mul(3));
        if now.since(leader.last_progress).max(hangs) >= limit {
            let penalty = doubled(PENALTY_MS, election.stuck_count);
            election.stuck_count = election.stuck_count.saturating_add(1);
            election.no_campaign_before = now.plus(penalty);
            self.give_up();
        } else if now.since(election.leading_since) >= STUCK_RESET_MS {
            election.stuck_count = 0;
        }
    }
}

#[cfg(test)]
mod tests;
