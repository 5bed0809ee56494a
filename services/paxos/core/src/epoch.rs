//! Reconfiguration: the change from one epoch to the next, with `Seal`, activation and fast start.
//!
//! Reads: `Reconfigure`, `EpochEnded`, decided `Seal` entries. Emits: `Persist` (activation),
//! `EpochBegan`, `EpochEnded`.
//! Invariants: nothing is proposed or decided above a `Seal` (R2, R3, I12); a node enters an epoch
//! only with the whole log before it (R4), and takes part only once that is durable (D7); votes
//! count only in their own epoch (R5).
//! Tests: below, tests/simulation/simulator, tests/simulation/model
//!
//! As in *Stoppable Paxos* (Lamport, Malkhi, Zhou), a chosen stop command ends the log of one
//! configuration. `docs/consensus.md` proves that nothing is chosen above it, and defines the rules
//! R2, D7 and so on. To *activate* an epoch is to store its configuration. The *starter* is the
//! node that the `Seal` names to lead the new epoch without phase 1, which is the *fast start*.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use crate::config::{Configuration, Seal};
use crate::core::{Core, Role};
use crate::entry::EntryKind;
use crate::ids::{
    Ballot, Epoch, Millis, NodeId, PersistSeq, ProposalToken, Round, Slot, Timestamp,
};
use crate::leadership::prepare::Candidate;
use crate::limits::{CONTACTS_MAX, EARLY_MESSAGES_MAX, ELECTION_TIMEOUT_MS, VOTERS_MAX};
use crate::message::{EpochEnded, Message};
use crate::output::{Event, HaltReason, Output, PersistOp, Rejection};
use crate::quorum::Quorum;
use crate::replication::persist::Held;

/// The state of an epoch change. Between changes, only `contacts` is in use.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct EpochTransition {
    /// The slot of the active epoch's `Seal`, if it was decided in this step.
    sealed: Option<Slot>,
    /// The persist request that activates the epoch. Until it is durable, the node takes part in no
    /// epoch (D7).
    activating: Option<PersistSeq>,
    /// When the last message of a later epoch arrived.
    later_epoch_seen: Option<Millis>,
    /// Messages of an epoch that is not active here yet, in order of arrival, at most
    /// [`EARLY_MESSAGES_MAX`]. They are processed after the activation, as if the network had been
    /// slower.
    early_messages: Vec<(NodeId, Message)>,
    /// Nodes besides the voters that may know a later epoch, reported by the driver or by
    /// `EpochEnded`.
    contacts: BTreeSet<NodeId>,
}

impl EpochTransition {
    pub(crate) const fn contacts(&self) -> &BTreeSet<NodeId> {
        &self.contacts
    }
}

impl Core {
    /// Whether this node votes in the active epoch.
    pub(crate) fn is_voter(&self) -> bool {
        self.configuration.voters.contains(&self.me)
    }

    /// Whether a message of a later epoch arrived within the last election timeout.
    ///
    /// Meanwhile this node does not vote in the ended epoch, because the sender can deliver the
    /// `Seal`. The pause must expire: if the sender fails and no other node knows the `Seal`, the
    /// others can only recover it through phase 1, which needs votes in the old epoch.
    pub(crate) fn has_seen_later_epoch(&self) -> bool {
        let seen = self.transition.later_epoch_seen;
        seen.is_some_and(|at| self.now.since(at) < ELECTION_TIMEOUT_MS)
    }

    /// Whether the activation of the epoch is not durable yet, so that this node takes part in no
    /// epoch.
    pub(crate) const fn is_activating(&self) -> bool {
        self.transition.activating.is_some()
    }

    /// Whether the epoch's `Seal` was decided in this step, so that no further slot may be decided.
    pub(crate) const fn is_sealed(&self) -> bool {
        self.transition.sealed.is_some()
    }

    /// Raises the commit index by one. If the slot holds a `Seal`, the epoch ends with this step.
    pub(crate) fn decide_next(&mut self) {
        assert!(!self.is_sealed(), "nothing is decided above a Seal (I12)");
        self.log.decide_next();
        let slot = self.log.decided();
        let kind = self.log.get(slot).map(|entry| entry.kind);
        if kind == Some(EntryKind::Seal) {
            self.transition.sealed = Some(slot);
        }
    }

    /// Proposes a change of the voters.
    pub(crate) fn on_reconfigure(
        &mut self,
        token: ProposalToken,
        expected: Epoch,
        voters: BTreeSet<NodeId>,
        wall_clock: Timestamp,
    ) {
        if let Some(reason) = self.reconfigure_rejection(expected, &voters) {
            self.out.push(Output::Rejected { token, reason });
            return;
        }
        let starter = self.starter_of(&voters);
        let epoch = self.configuration.epoch.next();
        let seal = Seal {
            epoch,
            starter,
            voters,
        };
        // The next slot is above everything that this leader selected or proposed (R2). Setting
        // `sealed` makes `rejection` refuse all later proposals (R3).
        self.propose(token, EntryKind::Seal, seal.encode(), wall_clock);
        if let Role::Leader(leader) = &mut self.role {
            leader.sealed = Some(leader.last);
            let slot = leader.last;
            self.trace(Event::Sealing(slot));
        }
    }

    fn reconfigure_rejection(
        &self,
        expected: Epoch,
        voters: &BTreeSet<NodeId>,
    ) -> Option<Rejection> {
        let epoch = self.configuration.epoch;
        if let Some(reason) = self.rejection(0) {
            return Some(reason);
        }
        let decided = self.log.decided();
        let settled =
            matches!(&self.role, Role::Leader(leader) if decided >= leader.selected_up_to);
        if expected != epoch {
            Some(Rejection::EpochChanged { epoch })
        } else if voters.is_empty()
            || voters.len() > VOTERS_MAX
            || *voters == self.configuration.voters
        {
            Some(Rejection::BadVoters)
        } else if !settled || decided < self.configuration.ready() {
            Some(Rejection::Unsettled)
        } else {
            None
        }
    }

    /// The node that begins the next epoch: this leader if it stays a voter, otherwise the new
    /// voter that has accepted the most rows, because it has the least to fetch.
    fn starter_of(&self, voters: &BTreeSet<NodeId>) -> NodeId {
        if voters.contains(&self.me) {
            return self.me;
        }
        let up_to = |node: &NodeId| match &self.role {
            Role::Leader(leader) => leader.peers.get(node).map(|progress| progress.up_to),
            Role::Candidate(_) | Role::Follower => None,
        };
        let best = voters.iter().max_by_key(|node| up_to(node));
        best.copied().unwrap_or(self.me)
    }

    /// Enters the next epoch if the `Seal` of this one was decided in this step (R4). Must run
    /// after the leader has sent its last `Accept`, because no message of the old epoch is sent
    /// afterwards.
    pub(crate) fn begin_epoch_if_sealed(&mut self) {
        let Some(slot) = self.transition.sealed.take() else {
            return;
        };
        assert!(
            slot == self.log.decided(),
            "nothing is decided above a Seal (I12)"
        );
        let payload = self.log.get(slot).map(|entry| entry.payload.clone());
        let seal = payload.and_then(|payload| Seal::decode(&payload));
        let Some(seal) = seal.filter(|seal| seal.epoch == self.configuration.epoch.next()) else {
            self.halt(HaltReason::Unreadable { slot });
            return;
        };
        self.step_down();
        self.fetching.cancel();
        self.transition.later_epoch_seen = None;
        self.log.truncate_undecided();
        self.acceptor.stream = None;
        self.acceptor.paused = false;
        self.acceptor.damaged.clear();
        let configuration = seal.configuration(slot);
        self.quorum = Quorum::new(configuration.voters.len());
        self.configuration = configuration.clone();
        self.election.begin_epoch(self.now);
        self.forget_removed_voters();
        let chain = self.log.chain();
        self.persists.mark(slot);
        self.persists.write(PersistOp::Activate {
            configuration,
            chain,
        });
        self.transition.activating = Some(self.persists.next());
        self.hold(Held::Activated(seal.epoch));
        if seal.starter == self.me && self.may_vote() {
            self.fast_start();
        }
    }

    /// Leads the new epoch at its lowest ballot, without phase 1: no acceptor can have accepted
    /// anything at a lower ballot of this epoch.
    ///
    /// Only the node that the `Seal` names may do this, and only in the process that activates the
    /// epoch. Suppose r1 starts at 2.0@r1, proposes a value in slot 1030 and crashes. After the
    /// restart it does not know what it sent at 2.0@r1, and could propose another value at the same
    /// ballot. So it uses phase 1 and a higher round, like every other candidate.
    fn fast_start(&mut self) {
        let ballot = Ballot {
            epoch: self.configuration.epoch,
            round: Round(0),
            node: self.me,
        };
        assert!(
            ballot > self.acceptor.promised,
            "an epoch begins above all earlier ballots (R5)"
        );
        self.promise_to(ballot);
        let deadline = self.now.plus(self.election_timeout_ms());
        let from = self.log.decided().next();
        self.role = Role::Candidate(Candidate::starter(ballot, from, deadline));
        self.trace(Event::Campaigning(ballot));
    }

    /// Announces the epoch and starts its heartbeats, now that the activation is durable.
    pub(crate) fn on_activated(&mut self, epoch: Epoch) {
        assert!(
            epoch == self.configuration.epoch,
            "epochs are activated one after the other"
        );
        self.transition.activating = None;
        self.out.push(Output::EpochBegan {
            configuration: self.configuration.clone(),
        });
        self.begin_round();
    }

    /// Buffers an `Accept` or `Prepare` until its epoch is active here. The starter usually
    /// activates the epoch first, and sends its first rows while the followers are still writing
    /// their activation. If they dropped these rows, they would have to wait for a retransmission.
    pub(crate) fn defer_early(&mut self, from: NodeId, message: Message) {
        let early = &mut self.transition.early_messages;
        early.retain(|(_, message)| message.epoch() >= self.configuration.epoch);
        let counts = matches!(message, Message::Accept(_) | Message::Prepare(_));
        if counts && early.len() < EARLY_MESSAGES_MAX {
            early.push((from, message));
        }
    }

    /// Processes the messages that arrived before their epoch was active, in the step that
    /// activates it.
    pub(crate) fn replay_early(&mut self) {
        if self.is_activating() {
            return;
        }
        let epoch = self.configuration.epoch;
        let (now, later) = core::mem::take(&mut self.transition.early_messages)
            .into_iter()
            .partition(|(_, message)| message.epoch() <= epoch);
        self.transition.early_messages = later;
        for (from, message) in now {
            if !self.halted && !self.is_sealed() && message.epoch() == epoch {
                self.on_message(from, message);
            }
        }
    }

    /// For `model`: deduplicates the early messages, or drops them all unless `keep` is set. Also
    /// clears the contacts, which only affect pings.
    #[cfg(feature = "model")]
    pub(crate) fn forget_early(&mut self, keep: bool) {
        let early = core::mem::take(&mut self.transition.early_messages);
        for message in early {
            if keep && !self.transition.early_messages.contains(&message) {
                self.transition.early_messages.push(message);
            }
        }
        self.transition.activating = self.transition.activating.map(|_| PersistSeq(0));
        self.transition.contacts.clear();
    }

    /// Whether this node is the starter of the epoch and its promise is not durable yet.
    pub(crate) const fn is_starting_epoch(&self) -> bool {
        matches!(&self.role, Role::Candidate(candidate) if candidate.skips_phase_one())
    }

    /// Answers a message of an earlier epoch.
    pub(crate) fn send_epoch_ended(&mut self, to: NodeId) {
        let ended = EpochEnded {
            epoch: self.configuration.epoch,
            voters: self.configuration.voters.clone(),
            decided: self.log.decided(),
        };
        self.send(to, Message::EpochEnded(ended));
    }

    /// Handles the report that this node's epoch has ended.
    pub(crate) fn on_epoch_ended(&mut self, from: NodeId, ended: EpochEnded) {
        if ended.voters.len() <= VOTERS_MAX {
            self.add_contacts(&ended.voters);
        }
        self.on_later_epoch(from, ended.decided);
    }

    /// Handles a sign of a later epoch: steps down, and fetches the missing rows from the sender.
    /// At least the active epoch's `Seal` is missing here.
    pub(crate) fn on_later_epoch(&mut self, from: NodeId, decided: Slot) {
        self.step_down();
        self.election.sleep.alert();
        self.transition.later_epoch_seen = Some(self.now);
        let target = decided.max(self.log.decided().next());
        self.fetch(from, target);
    }

    pub(crate) fn add_contacts(&mut self, nodes: &BTreeSet<NodeId>) {
        for node in nodes {
            if *node != self.me {
                self.transition.contacts.insert(*node);
            }
            // Above the limit, drop the lowest id: that node is the oldest, and the most likely to
            // be gone.
            if self.transition.contacts.len() > CONTACTS_MAX {
                self.transition.contacts.pop_first();
            }
        }
    }

    /// Replaces the contacts with the nodes that the driver reports.
    pub(crate) fn on_contacts(&mut self, nodes: &BTreeSet<NodeId>) {
        self.transition.contacts.clear();
        self.add_contacts(nodes);
    }

    /// The active epoch and its voters.
    #[must_use]
    pub const fn configuration(&self) -> &Configuration {
        &self.configuration
    }
}

#[cfg(test)]
mod early_tests;
#[cfg(test)]
mod ready_tests;
#[cfg(test)]
mod seal_tests;
#[cfg(test)]
mod tests;
