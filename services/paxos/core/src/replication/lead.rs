//! Phase 2, leader side: proposes, counts votes, decides.
//!
//! Reads: `Propose`, `Accepted`, `Gap`. Emits: `Persist`, `Accept`, `Proposed`, `Rejected`.
//! Invariants: the leader's own vote counts only once it is durable (D3); one value per ballot and
//! slot (I4); only a ballot's owner uses it (I19); a slot is chosen when a quorum has accepted it
//! at this ballot.
//! Tests: tests/simulation/simulator
//!
//! A *chain* is the hash of the log up to a slot. Labels such as D3 refer to `docs/consensus.md`.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use bytes::Bytes;

use crate::core::{Core, Role};
use crate::entry::{Chain, Entry, EntryKind};
use crate::ids::{Ballot, Millis, NodeId, ProposalToken, Slot, Timestamp};
use crate::leadership::transfer::Transfer;
use crate::limits::{BATCH_BYTES_MAX, CLOCK_MAX, WINDOW_BYTES_MAX, WINDOW_SLOTS_MAX};
use crate::message::{Accepted, Gap};
use crate::output::{Event, Output, Rejection};
use crate::quorum::Quorum;
use crate::replication::persist::Held;
use crate::replication::progress::Progress;

/// The state of a leader.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Leader {
    /// The ballot at which this node leads, which it has promised itself.
    pub(crate) ballot: Ballot,
    /// The first slot of this ballot: the commit index after phase 1, plus one. Sent in every
    /// `Accept`, because an acceptor that sent no promise cannot know it.
    pub(crate) base: Slot,
    /// The last proposed slot; `base - 1` at first.
    pub(crate) last: Slot,
    /// The chain at `last`.
    chain: Chain,
    /// The timestamp at `last`.
    timestamp: Timestamp,
    /// The size of the undecided proposals, in bytes.
    pending_bytes: usize,
    /// The last slot that is durable on this node's own disk (D3).
    own_up_to: Slot,
    /// The other voters.
    pub(crate) peers: BTreeMap<NodeId, Progress>,
    /// When a vote last helped towards a decision, or when the first pending slot was proposed.
    pub(crate) last_progress: Millis,
    /// The last slot that phase 1 selected. Commands that earlier leaders acknowledged are at or
    /// below it, so reads and changes of the voters wait until it is decided.
    pub(crate) selected_up_to: Slot,
    /// The slot of the `Seal` that was selected or proposed. Nothing is proposed above it (R3).
    pub(crate) sealed: Option<Slot>,
    /// The leadership transfer in progress. Meanwhile proposals are rejected.
    pub(crate) transfer: Option<Transfer>,
}

impl Leader {
    /// The highest slot that a quorum has accepted at this ballot.
    fn reached(&self, quorum: Quorum) -> Slot {
        let peers = self.peers.values().map(|progress| progress.up_to);
        quorum.reached(peers.chain([self.own_up_to]))
    }

    fn slots_above(&self, slot: Slot) -> u64 {
        assert!(slot <= self.last, "only proposed slots are counted");
        self.last.distance_above(slot)
    }
}

impl Core {
    /// Begins phase 2: proposes the selected rows again at this ballot.
    pub(crate) fn lead(&mut self, ballot: Ballot, selected: Vec<Entry>) {
        assert!(
            ballot == self.acceptor.promised,
            "a leader has promised its own ballot"
        );
        assert!(
            ballot.node == self.me,
            "a node leads at its own ballots only"
        );
        let decided = self.log.decided();
        let base = decided.next();
        let peers = self
            .peers()
            .into_iter()
            .map(|peer| (peer, Progress::new(base, self.now)));
        let mut leader = Leader {
            ballot,
            base,
            last: decided,
            chain: self.log.chain(),
            timestamp: self.log.timestamp(),
            pending_bytes: 0,
            own_up_to: decided,
            peers: peers.collect(),
            last_progress: self.now,
            selected_up_to: decided,
            sealed: None,
            transfer: None,
        };
        let mut rows = Vec::new();
        for entry in selected {
            let again = entry.reproposed(leader.chain, ballot);
            assert!(
                again.chain == entry.chain,
                "a value that is proposed again keeps its chain"
            );
            leader.extend(&again);
            rows.push(again);
        }
        leader.selected_up_to = leader.last;
        let last = rows.last().map(|entry| entry.kind);
        leader.sealed = (last == Some(EntryKind::Seal)).then_some(leader.last);
        if leader.last == self.configuration.start && self.configuration.ready() > leader.last {
            rows.push(leader.ready());
        }
        let up_to = leader.last;
        if let Some(slot) = leader.sealed {
            self.trace(Event::Sealing(slot));
        }
        self.fetching.cancel();
        self.role = Role::Leader(leader);
        self.on_leading(ballot);
        if !rows.is_empty() {
            self.write_rows(rows);
            self.hold(Held::Accepted { ballot, up_to });
        }
    }

    /// Proposes a batch of commands.
    pub(crate) fn on_propose(
        &mut self,
        token: ProposalToken,
        kind: EntryKind,
        payload: Bytes,
        wall_clock: Timestamp,
    ) {
        assert!(
            !matches!(kind, EntryKind::Seal | EntryKind::Ready),
            "only the core ends and begins epochs"
        );
        if let Some(reason) = self.rejection(payload.len()) {
            self.wake_if_not_leading();
            self.out.push(Output::Rejected { token, reason });
            return;
        }
        self.propose(token, kind, payload, wall_clock);
    }

    /// Proposes an entry in the next slot.
    pub(crate) fn propose(
        &mut self,
        token: ProposalToken,
        kind: EntryKind,
        payload: Bytes,
        wall_clock: Timestamp,
    ) {
        let now = self.now;
        let decided = self.log.decided();
        let Role::Leader(leader) = &mut self.role else {
            return;
        };
        if leader.last == decided {
            leader.last_progress = now;
        }
        let (ballot, slot) = (leader.ballot, leader.last.next());
        let timestamp = Timestamp(
            wall_clock
                .min(CLOCK_MAX)
                .0
                .max(leader.timestamp.0.saturating_add(1)),
        );
        let entry = Entry::new(leader.chain, slot, ballot, kind, timestamp, payload);
        leader.extend(&entry);
        let chain = entry.chain;
        self.write_rows(Vec::from([entry]));
        self.hold(Held::Accepted {
            ballot,
            up_to: slot,
        });
        self.out.push(Output::Proposed {
            token,
            slot,
            ballot,
            chain,
        });
    }

    /// Why a payload of this size cannot be proposed now; `None` if it can.
    pub(crate) fn rejection(&self, bytes: usize) -> Option<Rejection> {
        let Role::Leader(leader) = &self.role else {
            return Some(self.not_leader());
        };
        let pending = leader.pending_bytes.saturating_add(bytes);
        // A single batch always fits into an empty window, as `limits` asserts.
        let full = leader.slots_above(self.log.decided()) >= WINDOW_SLOTS_MAX
            || pending > WINDOW_BYTES_MAX;
        if bytes > BATCH_BYTES_MAX {
            Some(Rejection::TooLarge)
        } else if leader.sealed.is_some() || leader.transfer.is_some() {
            Some(Rejection::Unsettled)
        } else if self.election.is_disconnected() {
            Some(Rejection::NoQuorum)
        } else if self.acceptor.no_space || self.quorum_lacks_space() {
            Some(Rejection::NoSpace)
        } else if full || !self.log.has_capacity() || !self.persists.has_capacity() {
            Some(Rejection::WindowFull)
        } else {
            None
        }
    }

    /// The rejection at a node that does not lead. A node that starts an epoch will lead soon, so
    /// clients should retry here.
    pub(crate) fn not_leader(&self) -> Rejection {
        if self.is_starting_epoch() {
            Rejection::Unsettled
        } else {
            let leader = self.leader_hint();
            Rejection::NotLeader { leader }
        }
    }

    /// Counts the vote of an acceptor.
    pub(crate) fn on_accepted(&mut self, from: NodeId, accepted: Accepted) {
        self.witness(from, accepted.disk_seq);
        let now = self.now;
        let Role::Leader(leader) = &mut self.role else {
            return;
        };
        if accepted.ballot != leader.ballot || accepted.up_to > leader.last {
            return;
        }
        let reached = leader.reached(self.quorum);
        let Some(progress) = leader.peers.get_mut(&from) else {
            return;
        };
        // A vote counts as progress only if its sender was not already ahead of the quorum. A
        // leader that hears from one fast follower but no quorum is still stuck.
        let helps = progress.up_to <= reached;
        if progress.acknowledge(accepted.up_to, now) && helps {
            leader.last_progress = now;
        }
        self.decide_chosen();
        self.advance_transfer();
    }

    /// Counts this node's own vote, once its rows are durable (D3).
    pub(crate) fn on_own_accepted(&mut self, ballot: Ballot, up_to: Slot) {
        let Role::Leader(leader) = &mut self.role else {
            return;
        };
        assert!(
            leader.ballot == ballot,
            "own votes of older ballots are void"
        );
        assert!(up_to <= leader.last, "only proposed slots are accepted");
        leader.own_up_to = leader.own_up_to.max(up_to);
        self.decide_chosen();
    }

    /// Sends rows again that an acceptor lacks.
    pub(crate) fn on_gap(&mut self, from: NodeId, gap: Gap) {
        let now = self.now;
        let Role::Leader(leader) = &mut self.role else {
            return;
        };
        let known = leader.base <= gap.expect && gap.expect <= leader.last.next();
        if gap.ballot != leader.ballot || !known {
            return;
        }
        let here = gap.expect > leader.last || self.log.holds(gap.expect);
        if let Some(progress) = leader.peers.get_mut(&from) {
            progress.rewind(gap.expect, here, now);
        }
    }

    /// Decides the slots that a quorum has accepted at this ballot.
    fn decide_chosen(&mut self) {
        let Role::Leader(leader) = &mut self.role else {
            return;
        };
        let reached = leader.reached(self.quorum);
        assert!(reached <= leader.last, "only proposed slots are chosen");
        while self.log.decided() < reached && !self.is_sealed() {
            let Role::Leader(leader) = &mut self.role else {
                return;
            };
            let slot = self.log.decided().next();
            let row = self.log.get(slot);
            // The chain needs no check: this node computed it from its own decided log.
            assert!(
                row.is_some_and(|row| row.ballot == leader.ballot),
                "rows are chosen at this ballot"
            );
            let weight = row.map_or(0, Entry::weight_bytes);
            leader.pending_bytes = leader.pending_bytes.saturating_sub(weight);
            self.decide_next();
        }
        assert!(
            self.log.decided() >= reached || self.is_sealed(),
            "all slots that a quorum has accepted are decided"
        );
        self.start_confirm_round();
    }
}

impl Leader {
    fn extend(&mut self, entry: &Entry) {
        assert!(
            entry.slot == self.last.next(),
            "slots are proposed in order"
        );
        assert!(
            entry.timestamp > self.timestamp,
            "timestamps rise along the log"
        );
        self.last = entry.slot;
        self.chain = entry.chain;
        self.timestamp = entry.timestamp;
        self.pending_bytes = self.pending_bytes.saturating_add(entry.weight_bytes());
    }

    /// Proposes `Ready`, the first entry after a `Seal`. Once it is chosen, a quorum of the new
    /// voters has the whole log.
    fn ready(&mut self) -> Entry {
        let (slot, timestamp) = (self.last.next(), self.timestamp.0.saturating_add(1));
        let kind = EntryKind::Ready;
        let timestamp = Timestamp(timestamp);
        let entry = Entry::new(self.chain, slot, self.ballot, kind, timestamp, Bytes::new());
        self.extend(&entry);
        entry
    }
}

#[cfg(test)]
mod tests;
