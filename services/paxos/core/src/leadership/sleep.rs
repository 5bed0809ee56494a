//! Sleep: a healthy cluster slows its heartbeats to one round a second.
//!
//! Reads: `ConnectionLost`, `Probe`, the flag `calm` in `Ping` and `Pong`, the state of `election`.
//! Emits: `Ping` to sleeping learners.
//! Invariants: a node sleeps only in a round whose answers match those of the previous round; only
//! a node's own observations make it alert, so two nodes never keep each other awake.
//! Tests: below and tests/simulation/simulator
//!
//! A node is *alert* for some rounds after a sign of trouble, and *calm* otherwise. A calm node
//! sleeps by postponing the end of a round whose answers have all arrived. A round with a missing
//! answer ends on time, so the election logic does not need to know about sleep.

use alloc::vec::Vec;

use crate::core::{Core, Role};
use crate::ids::{Millis, NodeId};
use crate::limits::{
    ALERT_ROUNDS, CACHE_BYTES_QUIET, HEARTBEAT_MS, RECONNECT_MS, RETRANSMIT_MS, SLEEP_MS,
    STEADY_LOAD_MS, STUCK_MS,
};
use crate::message::{Message, Pong};

/// Reasons to stay awake that cannot be derived from the rest of the core's state.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Sleep {
    /// Rounds that must pass without a sign of trouble before this node is calm.
    alert_rounds: u32,
    /// Whether the next round was requested. Unlike an alert, this keeps no peer awake.
    round_requested: bool,
    /// When the first connection that broke in this round is expected to be open again.
    reconnected_at: Option<Millis>,
    /// When the current unbroken run of rows from the leader began.
    rows_since: Millis,
    /// When the leader's last rows arrived.
    last_rows_at: Millis,
}

impl Sleep {
    /// The initial state of a process, and of each epoch.
    pub(crate) const ALERT: Self = Self {
        alert_rounds: ALERT_ROUNDS,
        round_requested: false,
        reconnected_at: None,
        rows_since: Millis(0),
        last_rows_at: Millis(0),
    };

    pub(crate) const fn is_calm(&self) -> bool {
        self.alert_rounds == 0
    }

    /// Records a sign of trouble. This node then stays awake, and so do the nodes that it pings.
    pub(crate) const fn alert(&mut self) {
        self.alert_rounds = ALERT_ROUNDS;
    }

    /// Ends the sleep for one round.
    pub(crate) const fn request_round(&mut self) {
        self.round_requested = true;
    }

    pub(crate) const fn end_round(&mut self, had_trouble: bool) {
        self.alert_rounds = self.alert_rounds.saturating_sub(1);
        self.round_requested = false;
        self.reconnected_at = None;
        if had_trouble {
            self.alert();
        }
    }

    /// Records that rows of the leader have arrived.
    pub(crate) const fn record_rows(&mut self, now: Millis) {
        if now.since(self.last_rows_at) >= HEARTBEAT_MS {
            self.rows_since = now;
        }
        self.last_rows_at = now;
    }
}

impl Core {
    /// The time of the next timer. A [`Tick`](crate::input::Input::Tick) before then has no effect.
    /// Any other input may change this time, and it may be in the past.
    #[must_use]
    pub fn quiet_until(&self) -> Millis {
        let has_other_timers = match &self.role {
            Role::Follower => false,
            Role::Candidate(_) => true,
            Role::Leader(leader) => leader.transfer.is_some(),
        };
        if has_other_timers || self.is_activating() || self.admission.is_hello_due() {
            return self.now;
        }
        let stuck_at = self
            .leading()
            .and_then(|_| self.slots_waiting_since())
            .map(|since| since.plus(self.stretched(STUCK_MS)));
        let timers = [self.election.campaign_at, stuck_at].into_iter().flatten();
        timers.fold(self.round_ends_at(), Millis::min)
    }

    /// Whether a write, a slot or a read is in progress, so that more inputs will follow shortly.
    #[must_use]
    pub fn is_busy(&self) -> bool {
        !self.persists.is_idle() || self.waiting_since().is_some()
    }

    /// When the current round ends and the next one begins.
    pub(crate) fn round_ends_at(&self) -> Millis {
        let election = &self.election;
        let round_ms = election.round_ms();
        let earliest = election.round_started.plus(round_ms);
        if !self.is_asleep() {
            let reconnected_at = election.sleep.reconnected_at;
            return reconnected_at.map_or(earliest, |at| at.max(earliest));
        }
        // A follower begins its round when the leader's `Ping` arrives, so its own timer is later.
        let grace_ms = self.leading().map_or(HEARTBEAT_MS, |_| 0);
        let latest = election.round_started.plus(SLEEP_MS).plus(grace_ms);
        let alarms = [
            self.waiting_since().map(|since| since.plus(round_ms)),
            self.retransmission_due_at(),
            self.steady_load_overdue_at(),
        ];
        let alarms = alarms.into_iter().flatten();
        alarms.fold(latest, Millis::min).max(earliest)
    }

    /// Whether the current heartbeat round may be prolonged: its answers match those of the
    /// previous round, and no work is waiting for the next one.
    #[must_use]
    pub fn is_asleep(&self) -> bool {
        !self.election.sleep.round_requested && self.may_sleep()
    }

    /// Whether this node sleeps unless the next round is requested.
    fn may_sleep(&self) -> bool {
        let election = &self.election;
        let report = |pong: &Pong| (pong.leading, pong.happy, pong.no_space);
        let mut answers = election
            .current_pongs
            .values()
            .zip(election.last_pongs.values());
        election.sleep.is_calm()
            && (self.admission.is_admitted() || !self.is_voter())
            && !self.acceptor.paused
            && self.fetching.is_idle()
            && election.have_same_peers_answered()
            && answers.all(|(pong, before)| {
                pong.calm && pong.decided <= self.log.decided() && report(pong) == report(before)
            })
    }

    /// Shrinks the cache of applied rows once this node may sleep and all responding voters have
    /// caught up. Any other replica is served from the disk. A requested round does not prevent this,
    /// because the leader's `Ping` requests every round of a follower.
    pub(crate) fn shrink_cache_if_quiet(&mut self) {
        let mut answers = self.election.current_pongs.values();
        if self.may_sleep() && answers.all(|pong| pong.decided == self.log.decided()) {
            self.log.shrink_cache(CACHE_BYTES_QUIET);
        }
    }

    /// Whether the round that is ending shows trouble: the set of responding peers changed, a slot
    /// or read has waited for a whole round, or a voter has not acknowledged its rows in time.
    pub(crate) fn round_shows_trouble(&self) -> bool {
        let is_overdue = |since| self.now.since(since) >= self.election.round_ms();
        !self.election.have_same_peers_answered()
            || self.waiting_since().is_some_and(is_overdue)
            || self
                .retransmission_due_at()
                .is_some_and(|at| self.now >= at)
    }

    /// Since when a slot or a linearizable read has waited without progress.
    fn waiting_since(&self) -> Option<Millis> {
        let waits = [self.slots_waiting_since(), self.reads.asked_at()];
        waits.into_iter().flatten().min()
    }

    /// Since when a leader has waited for votes or for its disk, or a follower for a decision.
    fn slots_waiting_since(&self) -> Option<Millis> {
        let decided = self.log.decided();
        let Role::Leader(leader) = &self.role else {
            let undecided = self.acceptor.stream.filter(|stream| stream.up_to > decided);
            return undecided.map(|_| self.election.last_accept_at);
        };
        let votes = (leader.last > decided).then_some(leader.last_progress);
        let written_at = Millis(self.now.0.saturating_sub(self.persists.oldest_ms(self.now)));
        let disk = (!self.persists.is_idle()).then_some(written_at);
        votes.into_iter().chain(disk).min()
    }

    /// When this leader must send rows again to a peer that answers heartbeats.
    fn retransmission_due_at(&self) -> Option<Millis> {
        let Role::Leader(leader) = &self.role else {
            return None;
        };
        let lagging = leader.peers.iter().filter(|(peer, progress)| {
            progress.up_to < leader.last && self.election.is_reachable(**peer)
        });
        let since = lagging.map(|(_, progress)| progress.last_progress).min()?;
        Some(since.plus(self.stretched(RETRANSMIT_MS)))
    }

    /// When a follower pings a leader whose steady flow of rows has stopped. Under load the rows
    /// serve as heartbeats, so a pause may mean a failure. A single command does not start this
    /// timer.
    fn steady_load_overdue_at(&self) -> Option<Millis> {
        let election = &self.election;
        let sleep = &election.sleep;
        let was_steady = sleep.last_rows_at.since(sleep.rows_since) >= STEADY_LOAD_MS;
        let overdue_at = sleep.last_rows_at.plus(election.round_ms());
        (was_steady && overdue_at > election.round_started).then_some(overdue_at)
    }

    /// Handles a `Ping` from the voter `from`: requests a round if that voter is alert, or is the
    /// leader starting its own round. Aligned rounds share network packets and wake-ups. A learner
    /// always starts a round, because voters ping it only to wake it.
    pub(crate) fn wake_for_ping(&mut self, from: NodeId, calm: bool) {
        let joins_leader = self.leader_hint() == Some(from)
            && self.now.since(self.election.round_started) >= SLEEP_MS / 2;
        if !calm || joins_leader || !self.is_voter() {
            self.election.sleep.request_round();
        }
    }

    /// Alerts a non-leader that rejected a request. The client may have come here because the
    /// leader does not answer.
    pub(crate) fn wake_if_not_leading(&mut self) {
        if self.leading().is_none() {
            self.election.sleep.alert();
        }
    }

    /// Wakes failure detection. If the peer is the leader, the current round counts as missed.
    ///
    /// The next round waits [`RECONNECT_MS`]. Otherwise, when a firewall resets the connections of
    /// a working leader, all nodes would ping it before they have reconnected, and start an
    /// election.
    pub(crate) fn on_connection_lost(&mut self, peer: NodeId) {
        if !self.configuration.voters.contains(&peer) {
            return;
        }
        let (now, is_leader) = (self.now, self.leader_hint() == Some(peer));
        let election = &mut self.election;
        election.sleep.alert();
        let reconnected_at = &mut election.sleep.reconnected_at;
        reconnected_at.get_or_insert_with(|| now.plus(RECONNECT_MS));
        if !election.is_reachable(peer) {
            return;
        }
        if let Some(view) = election.peer_views.get_mut(&peer) {
            view.received_at = now;
        }
        if is_leader {
            election.leader_seen_at = now;
            election.current_pongs.remove(&peer);
        }
    }

    /// Starts a heartbeat round and wakes the learners, so that every live node responds soon.
    pub(crate) fn on_probe(&mut self) {
        self.election.sleep.request_round();
        if self.is_voter() {
            self.wake_learners();
        }
    }

    /// Pings the learners that may be asleep, at most once for each `Ping` received from them.
    /// Learners get no `Accept`, so nothing else would tell them about a decision.
    pub(crate) fn wake_learners(&mut self) {
        let learners = self.election.learners.iter_mut();
        let sleeping: Vec<NodeId> = learners
            .filter_map(|(node, learner)| core::mem::take(&mut learner.may_sleep).then_some(*node))
            .collect();
        for node in sleeping {
            self.send(node, Message::Ping(self.ping()));
        }
    }
}

#[cfg(test)]
mod tests;
