//! Failure detection: heartbeat rounds, and whether they show a working leader.
//!
//! Reads: `Tick`, `Ping`, `Pong`. Emits: `Ping`, `Pong`. Campaigns are in `campaign`, and the
//! time between two rounds is in `sleep`.
//! Invariants: an answer counts towards elections (as *evidence*) only if it arrives in the round
//! of its `Ping`, and once per sender; a follower is *happy* only if its own leader works.
//! Tests: tests/simulation/simulator

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use crate::core::{Core, Role};
use crate::ids::{Ballot, Millis, NodeId, Round, Slot};
use crate::leadership::sleep::Sleep;
use crate::limits::{
    DISCONNECTED_ROUNDS, HEARTBEAT_MAX_MS, HEARTBEAT_MS, LATE_ROUNDS_MAX, LEARNER_SILENCE_MS,
    LEARNERS_MAX, UNHAPPY_ROUNDS,
};
use crate::message::{Message, Ping, Pong};
use crate::output::Event;

/// What this node knows from heartbeats, and the timers that follow from it.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Election {
    /// The current heartbeat round. Each process starts at a random number, so that answers meant
    /// for an earlier process do not match.
    pub(crate) round: u64,
    /// When the current round began.
    pub(crate) round_started: Millis,
    /// When the previous round began, not counting a sleep.
    last_round_started: Millis,
    /// The longest recent round-trip time of a `Ping`. It decays by a quarter each round.
    answer_ms: u64,
    /// Answers to the current round's `Ping`.
    pub(crate) current_pongs: BTreeMap<NodeId, Pong>,
    /// Answers to the previous round's `Ping`.
    pub(crate) last_pongs: BTreeMap<NodeId, Pong>,
    /// The latest answer of each peer, to whatever round.
    pub(crate) peer_views: BTreeMap<NodeId, PeerView>,
    /// Whether a majority, this node included, answered in the last complete round.
    pub(crate) quorum_connected: bool,
    /// Consecutive rounds without a majority.
    pub(crate) disconnected_rounds: u32,
    /// Consecutive rounds with a majority. A node that was cut off waits for a few such rounds
    /// before it campaigns, because the old leader may simply resume.
    pub(crate) connected_rounds: u32,
    /// Whether this node has a working leader, which may be itself. See `is_happy`.
    pub(crate) happy: bool,
    /// Consecutive rounds in which this node was not happy.
    pub(crate) unhappy_rounds: u32,
    /// When this node will campaign, unless a leader appears before.
    pub(crate) campaign_at: Option<Millis>,
    /// The earliest time of the next campaign. Set when this node steps down as a stuck leader (one
    /// that makes no progress), so that another node is elected first.
    pub(crate) no_campaign_before: Millis,
    /// Campaigns that failed since the last happy round. Each doubles the election timeout.
    pub(crate) failed_campaigns: u32,
    /// How often this node stepped down as a stuck leader. Each time doubles the timeout for being
    /// stuck and the pause before the next campaign.
    pub(crate) stuck_count: u32,
    /// When this node last became the leader.
    pub(crate) leading_since: Millis,
    /// The highest round in any ballot of this epoch.
    pub(crate) highest_round: Round,
    /// When the last `Accept` at the promised ballot arrived. It shows that the leader works, even
    /// if its answers to this node's `Ping`s are lost.
    pub(crate) last_accept_at: Millis,
    /// The last sign of life from this node's leader, not counting `Pong`s.
    pub(crate) leader_seen_at: Millis,
    /// Whether the rounds may slow down.
    pub(crate) sleep: Sleep,
    /// Learners that have sent a `Ping`, at most [`LEARNERS_MAX`]. Silent learners are removed at
    /// the next `Ping` of any learner.
    pub(crate) learners: BTreeMap<NodeId, Learner>,
    /// The ballot of the current leader. For a voter this is always its own promise.
    pub(crate) known_leader: Option<Ballot>,
}

/// What a learner last reported.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Learner {
    pub(crate) decided: Slot,
    pub(crate) last_contact: Millis,
    /// Whether the learner may be asleep: its last `Ping` reported no trouble (`calm`), and this
    /// node has not woken it since.
    pub(crate) may_sleep: bool,
}

/// The latest answer of a peer.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) struct PeerView {
    pub(crate) pong: Pong,
    /// When the answer arrived, or when the connection broke if the peer was reachable until then.
    pub(crate) received_at: Millis,
    /// Since when the peer has been a candidate at its current ballot.
    pub(crate) candidate_since: Millis,
}

impl Election {
    pub(crate) const fn new(round: u64, highest_round: Round, now: Millis) -> Self {
        Self {
            round,
            round_started: now,
            last_round_started: now,
            answer_ms: 0,
            current_pongs: BTreeMap::new(),
            last_pongs: BTreeMap::new(),
            peer_views: BTreeMap::new(),
            quorum_connected: false,
            disconnected_rounds: 0,
            connected_rounds: 0,
            happy: false,
            unhappy_rounds: 0,
            campaign_at: None,
            no_campaign_before: Millis(0),
            failed_campaigns: 0,
            stuck_count: 0,
            leading_since: now,
            highest_round,
            last_accept_at: Millis(0),
            leader_seen_at: Millis(0),
            sleep: Sleep::ALERT,
            learners: BTreeMap::new(),
            known_leader: None,
        }
    }

    /// Forgets the heartbeats of the ended epoch, which do not count in the next one (rule R5 in
    /// `docs/consensus.md`).
    pub(crate) fn begin_epoch(&mut self, now: Millis) {
        *self = Self {
            no_campaign_before: self.no_campaign_before,
            leader_seen_at: self.leader_seen_at,
            ..Self::new(self.round, Round(0), now)
        };
    }

    /// For `model`: forgets heartbeats and what follows from them, but not ballots.
    #[cfg(feature = "model")]
    pub(crate) fn forget_pongs(&mut self) {
        self.round = 0;
        self.answer_ms = 0;
        self.current_pongs.clear();
        self.last_pongs.clear();
        self.peer_views.clear();
        self.learners.clear();
        self.failed_campaigns = 0;
        self.last_accept_at = Millis(0);
        self.leader_seen_at = Millis(0);
        self.sleep = Sleep::ALERT;
        self.known_leader = None;
    }

    /// Length of a round while awake. It grows to allow for distant or overloaded peers, whose late
    /// answers would otherwise cause repeated elections against a working leader.
    pub(crate) fn round_ms(&self) -> u64 {
        let enough = self.answer_ms.saturating_mul(2);
        enough.clamp(HEARTBEAT_MS, HEARTBEAT_MAX_MS)
    }

    /// Updates the round-trip estimate. An answer to an older round is measured from the start of
    /// the previous round, which is a lower bound.
    fn measure_answer(&mut self, round: u64, now: Millis) {
        // A peer that was paused may answer at any point during a sleep. Counting that delay would
        // make the next rounds, and any election, as long as the sleep.
        if self.is_complete_and_calm() && now.since(self.round_started) > self.round_ms() {
            return;
        }
        let asked_at = match self.round.wrapping_sub(round) {
            0 => self.round_started,
            1..=LATE_ROUNDS_MAX => self.last_round_started,
            _ => return,
        };
        let took = now.since(asked_at).min(HEARTBEAT_MAX_MS / 2);
        self.answer_ms = self.answer_ms.max(took);
    }

    /// Whether exactly the peers of the previous round have answered in this one.
    pub(crate) fn have_same_peers_answered(&self) -> bool {
        self.current_pongs.keys().eq(self.last_pongs.keys())
    }

    /// Whether all expected answers have arrived and this node has seen no recent trouble. If the
    /// round is still running, that is only because the node sleeps.
    fn is_complete_and_calm(&self) -> bool {
        self.sleep.is_calm() && self.have_same_peers_answered()
    }

    /// Remembers the commit index of a learner.
    fn record_learner(&mut self, node: NodeId, decided: Slot, now: Millis) {
        self.learners
            .retain(|_, learner| now.since(learner.last_contact) < LEARNER_SILENCE_MS);
        if self.learners.len() < LEARNERS_MAX || self.learners.contains_key(&node) {
            self.learners.insert(
                node,
                Learner {
                    decided,
                    last_contact: now,
                    may_sleep: false,
                },
            );
        }
    }

    /// Makes the next ballot of this node higher than `round`.
    pub(crate) fn record_round(&mut self, round: Round) {
        self.highest_round = self.highest_round.max(round);
    }

    /// Whether there was no majority for several rounds.
    pub(crate) const fn is_disconnected(&self) -> bool {
        self.disconnected_rounds >= DISCONNECTED_ROUNDS
    }

    pub(crate) fn last_pong(&self, peer: NodeId) -> Option<&Pong> {
        self.peer_views.get(&peer).map(|view| &view.pong)
    }

    /// When a peer was last known to be reachable.
    pub(crate) fn last_contact(&self, peer: NodeId) -> Option<Millis> {
        self.peer_views.get(&peer).map(|view| view.received_at)
    }

    /// Whether a peer answered in the last complete round.
    pub(crate) fn is_reachable(&self, peer: NodeId) -> bool {
        self.last_pongs.contains_key(&peer)
    }

    /// Discards all answers of a peer that has diverged.
    pub(crate) fn forget_peer(&mut self, peer: NodeId) {
        self.current_pongs.remove(&peer);
        self.last_pongs.remove(&peer);
        self.peer_views.remove(&peer);
    }

    /// The latest commit index that a peer has reported.
    pub(crate) fn decided_of(&self, peer: NodeId) -> Slot {
        self.last_pong(peer)
            .map_or(Slot::GENESIS, |pong| pong.decided)
    }

    /// The answers that count for elections: each peer's answer to the current round, or else to
    /// the previous one.
    pub(crate) fn evidence(&self) -> impl Iterator<Item = (&NodeId, &Pong)> {
        let current = |node: &NodeId| self.current_pongs.get(node);
        let newest = move |(node, pong)| (node, current(node).unwrap_or(pong));
        let fresh = self
            .current_pongs
            .iter()
            .filter(|(node, _)| !self.last_pongs.contains_key(node));
        self.last_pongs.iter().map(newest).chain(fresh)
    }
}

impl Core {
    /// Scales a timeout by the current round length, relative to [`HEARTBEAT_MS`].
    pub(crate) fn stretched(&self, timeout_ms: u64) -> u64 {
        timeout_ms.saturating_mul(self.election.round_ms()) / HEARTBEAT_MS
    }

    /// Runs all timers.
    pub(crate) fn on_tick(&mut self) {
        if self.is_activating() {
            return;
        }
        if self.admission.is_hello_due() {
            self.send_hello();
        }
        self.give_up_if_overdue();
        self.advance_transfer();
        self.step_down_if_stuck();
        if self.now >= self.round_ends_at() {
            self.end_round();
            self.begin_round();
        }
        if self.election.campaign_at.is_some_and(|at| self.now >= at) {
            self.election.campaign_at = None;
            if self.may_campaign() {
                self.campaign();
            }
        }
    }

    pub(crate) fn begin_round(&mut self) {
        let election = &mut self.election;
        election.round = election.round.wrapping_add(1);
        let longest_ms = election.round_ms().saturating_mul(2);
        let without_sleep = Millis(self.now.0.saturating_sub(longest_ms));
        election.last_round_started = election.round_started.max(without_sleep);
        election.round_started = self.now;
        election.answer_ms = election.answer_ms.saturating_sub(election.answer_ms / 4);
        assert!(
            election.current_pongs.is_empty(),
            "a round begins without answers"
        );
        let ping = self.ping();
        for peer in self.peers() {
            self.send(peer, Message::Ping(ping));
        }
        // Without a majority, or as a learner, this node may have missed a change of epoch. Its
        // contacts may know the new voters.
        if !self.election.quorum_connected || !self.is_voter() {
            let voters = &self.configuration.voters;
            let contacts = self.transition.contacts().iter().copied();
            let strangers: Vec<NodeId> = contacts.filter(|n| !voters.contains(n)).collect();
            for node in strangers {
                self.send(node, Message::Ping(ping));
            }
        }
        self.send_hello();
        self.send_confirm();
    }

    pub(crate) fn ping(&self) -> Ping {
        Ping {
            epoch: self.configuration.epoch,
            round: self.election.round,
            decided: self.log.decided(),
            disk_seq: self.reported_disk_seq(),
            calm: self.election.sleep.is_calm(),
        }
    }

    pub(crate) fn on_ping(&mut self, from: NodeId, ping: Ping) {
        if self.configuration.voters.contains(&from) {
            self.witness(from, ping.disk_seq);
            self.wake_for_ping(from, ping.calm);
        } else {
            self.election.record_learner(from, ping.decided, self.now);
            if let Some(learner) = self.election.learners.get_mut(&from) {
                learner.may_sleep = ping.calm;
            }
        }
        if !self.is_voter() {
            return;
        }
        // This node reports its own ballot only once it is durable. Until then, it could reuse the
        // ballot after a crash.
        let own = self.acceptor.promised.node == self.me;
        let ballot = if own {
            self.acceptor.durable
        } else {
            self.acceptor.promised
        };
        let candidate = match &self.role {
            Role::Candidate(candidate) if candidate.ballot == ballot => Some(ballot),
            Role::Candidate(_) | Role::Leader(_) | Role::Follower => None,
        };
        let following = self.leader_hint().filter(|leader| *leader != self.me);
        let pong = Pong {
            epoch: self.configuration.epoch,
            round: ping.round,
            ballot,
            following,
            leading: self.leading(),
            candidate,
            happy: self.election.happy,
            quorum_connected: self.election.quorum_connected,
            decided: self.log.decided(),
            chain: self.log.chain(),
            commit_latency_ms: self.persists.latency_ms(self.now),
            no_space: self.acceptor.no_space,
            calm: self.election.sleep.is_calm(),
        };
        assert!(
            candidate.is_none() || pong.leading.is_none(),
            "a candidate does not lead"
        );
        self.send(from, Message::Pong(pong));
    }

    /// Handles an answer to a `Ping`. A late answer updates the view of the peer, but does not
    /// count as an answer to the current round.
    pub(crate) fn on_pong(&mut self, from: NodeId, pong: Pong) {
        if self
            .log
            .chain_at(pong.decided)
            .is_some_and(|chain| chain != pong.chain)
        {
            self.on_divergence(pong.decided, from);
            return;
        }
        let now = self.now;
        let fresh = PeerView {
            pong,
            received_at: now,
            candidate_since: now,
        };
        let view = self.election.peer_views.entry(from).or_insert(fresh);
        if view.pong.candidate != pong.candidate {
            view.candidate_since = now;
        }
        (view.pong, view.received_at) = (pong, now);
        self.election.measure_answer(pong.round, now);
        if pong.round == self.election.round {
            self.election.current_pongs.insert(from, pong);
        }
        if !self.is_voter() {
            self.learn_from_pong(from, pong);
            return;
        }
        if pong.leading == Some(self.acceptor.promised) {
            self.record_leader(self.acceptor.promised);
        }
        if self.leading().is_some_and(|ballot| pong.ballot > ballot) {
            self.step_down();
        }
    }

    /// Evaluates the answers of the round.
    fn end_round(&mut self) {
        let shows_trouble = self.round_shows_trouble();
        self.shrink_cache_if_quiet();
        let election = &mut self.election;
        election.last_pongs = core::mem::take(&mut election.current_pongs);
        let own = usize::from(self.configuration.voters.contains(&self.me));
        let connected = self
            .quorum
            .elects(election.last_pongs.len().saturating_add(own));
        let changed = election.quorum_connected != connected;
        election.quorum_connected = connected;
        if connected {
            election.connected_rounds = election.connected_rounds.saturating_add(1);
            election.disconnected_rounds = 0;
        } else {
            election.connected_rounds = 0;
            election.disconnected_rounds = election.disconnected_rounds.saturating_add(1);
        }
        if changed {
            self.trace(Event::QuorumConnected(connected));
        }
        self.election.happy = self.is_happy();
        let had_trouble = shows_trouble || !self.election.happy;
        self.election.sleep.end_round(had_trouble);
        if self.election.happy {
            self.election.unhappy_rounds = 0;
            self.election.campaign_at = None;
            self.election.failed_campaigns = 0;
        } else {
            self.election.unhappy_rounds = self.election.unhappy_rounds.saturating_add(1);
            let silence = self.now.since(self.election.last_accept_at);
            let silent =
                silence >= self.stretched(HEARTBEAT_MS.saturating_mul(u64::from(UNHAPPY_ROUNDS)));
            let unhappy = self.election.unhappy_rounds >= UNHAPPY_ROUNDS;
            if unhappy && silent && self.leading().is_none() {
                self.set_known_leader(None);
            }
            self.schedule_campaign();
        }
        self.transfer_if_unfit();
        self.send_prepare();
        self.retransmit();
        self.fetch_if_behind();
        self.resume_stream();
        self.mark_decided_if_idle();
    }

    /// Whether this node has a leader that works.
    ///
    /// A leader is happy while it reaches a majority. A follower is happy while the owner of its
    /// promised ballot reports that it leads at exactly that ballot and is happy. Another happy
    /// follower is not enough: after leader r1 fails, r2 and r3 would keep each other happy for
    /// ever.
    fn is_happy(&self) -> bool {
        if let Some(ballot) = self.leading() {
            assert!(
                ballot == self.acceptor.promised,
                "a leader has promised its own ballot"
            );
            return self.election.quorum_connected;
        }
        if !self.is_voter() {
            return self.election.last_pongs.values().any(|pong| {
                let leads = pong.leading.is_some();
                leads && pong.happy
            });
        }
        let promised = self.acceptor.promised;
        let pong = self.election.last_pongs.get(&promised.node);
        pong.is_some_and(|pong| pong.leading == Some(promised) && pong.happy)
    }

    /// Handles a `Pong` at a learner: follows the reported leader, and fetches missing rows at
    /// once, because leaders send no `Accept` to learners.
    fn learn_from_pong(&mut self, from: NodeId, pong: Pong) {
        if pong.leading.is_some() && pong.leading >= self.election.known_leader {
            self.set_known_leader(pong.leading);
        }
        // Voters know a learner's commit index only from its `Ping`. After a burst of rows, one
        // more round reports the new index, so that the learner does not appear to lag while it
        // sleeps.
        if pong.decided > self.log.decided().next() {
            self.election.sleep.request_round();
        }
        if pong.decided > self.log.decided() {
            self.fetch(from, pong.decided);
        }
    }

    /// Handles a new promise: stops following the old leader, and gives the owner of the higher
    /// ballot time to take over.
    pub(crate) fn on_new_promise(&mut self) {
        self.election.sleep.alert();
        self.election.happy = false;
        self.election.unhappy_rounds = 0;
        self.election.campaign_at = None;
        // A learner follows the leader that it sees, because it makes no promises of its own.
        if self.is_voter() {
            self.set_known_leader(None);
        }
    }

    pub(crate) fn on_leading(&mut self, ballot: Ballot) {
        assert!(self.leading() == Some(ballot), "the role changes first");
        self.election.happy = self.election.quorum_connected;
        self.election.unhappy_rounds = 0;
        self.election.failed_campaigns = 0;
        self.election.leading_since = self.now;
        self.set_known_leader(Some(ballot));
        self.trace(Event::Leading(ballot));
    }

    /// Follows the owner of the promised ballot, which is known to lead.
    pub(crate) fn record_leader(&mut self, ballot: Ballot) {
        assert!(
            ballot == self.acceptor.promised,
            "only the owner of the promised ballot is followed"
        );
        if ballot.node != self.me {
            self.set_known_leader(Some(ballot));
        }
    }

    pub(crate) fn set_known_leader(&mut self, ballot: Option<Ballot>) {
        if self.election.known_leader == ballot {
            return;
        }
        self.election.known_leader = ballot;
        self.election.sleep.alert();
        match ballot {
            Some(ballot) if ballot.node != self.me => self.trace(Event::Following(ballot)),
            Some(_) => {}
            None => self.trace(Event::Leaderless),
        }
    }

    /// The node that proposals should go to, as far as this node knows.
    pub(crate) fn leader_hint(&self) -> Option<NodeId> {
        self.election.known_leader.map(|ballot| ballot.node)
    }

    /// The highest commit index that peers reported in the last complete round.
    pub(crate) fn highest_reported_decided(&self) -> Slot {
        let highest = self
            .election
            .last_pongs
            .values()
            .map(|pong| pong.decided)
            .max();
        highest.unwrap_or(Slot::GENESIS)
    }
}

#[cfg(test)]
mod tests;
