//! Linearizable reads: before it answers, the leader confirms that no other node has taken over.
//!
//! Reads: `Read`, `Confirm`, `Confirmed`. Emits: `Confirm`, `Confirmed`, `ReadReady`,
//! `ReadRejected`.
//! Invariants: a read sees everything that was acknowledged before it began (I15 in
//! `docs/consensus.md`); the voters are asked after the read has arrived; a leader that knows of a
//! `Seal` serves no read.
//! Tests: below, tests/simulation/simulator, tests/simulation/model
//!
//! Ongaro's dissertation, section 6.4 (*read index*), with one confirmation round for all pending
//! reads.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use crate::core::{Core, Role};
use crate::ids::{Millis, NodeId, ReadToken, Slot};
use crate::limits::READS_MAX;
use crate::message::{Confirm, Confirmed, Message, Nack};
use crate::output::{Output, Rejection};

/// The pending reads of a leader.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct Reads {
    /// Numbers the confirmation rounds of this process.
    sequence: u64,
    /// Reads that arrived during the current round. They need the next one: acceptors may have
    /// answered the current round before a new leader acknowledged a write that these reads must
    /// see.
    waiting: Vec<ReadToken>,
    /// The current round.
    in_flight: Option<ConfirmRound>,
}

/// One `Confirm` to all voters, for all reads that had arrived before it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct ConfirmRound {
    tokens: Vec<ReadToken>,
    /// The commit index at the beginning of the round.
    slot: Slot,
    asked_at: Millis,
    /// The other voters that have confirmed that they promised no higher ballot.
    confirmed: BTreeSet<NodeId>,
}

impl Reads {
    /// When the current round began, if there is one.
    pub(crate) fn asked_at(&self) -> Option<Millis> {
        self.in_flight.as_ref().map(|round| round.asked_at)
    }

    fn len(&self) -> usize {
        let round = self
            .in_flight
            .as_ref()
            .map_or(0, |round| round.tokens.len());
        self.waiting.len().saturating_add(round)
    }

    /// Removes all pending reads.
    fn drain(&mut self) -> Vec<ReadToken> {
        let mut tokens = self
            .in_flight
            .take()
            .map(|round| round.tokens)
            .unwrap_or_default();
        tokens.append(&mut self.waiting);
        tokens
    }
}

impl Core {
    /// Queues a linearizable read, or rejects it.
    pub(crate) fn on_read(&mut self, token: ReadToken) {
        if let Some(reason) = self.read_rejection() {
            self.wake_if_not_leading();
            self.out.push(Output::ReadRejected { token, reason });
            return;
        }
        self.reads.waiting.push(token);
        self.start_confirm_round();
    }

    fn read_rejection(&self) -> Option<Rejection> {
        let Role::Leader(leader) = &self.role else {
            return Some(self.not_leader());
        };
        if leader.sealed.is_some() {
            Some(Rejection::Unsettled)
        } else if self.election.is_disconnected() {
            Some(Rejection::NoQuorum)
        } else if self.reads.len() >= READS_MAX {
            Some(Rejection::WindowFull)
        } else {
            None
        }
    }

    /// Begins a confirmation round for the queued reads, but only once all rows selected in phase 1
    /// are decided. Earlier leaders may have acknowledged some of those rows, so the reads must see
    /// them.
    pub(crate) fn start_confirm_round(&mut self) {
        let decided = self.log.decided();
        let settled =
            matches!(&self.role, Role::Leader(leader) if decided >= leader.selected_up_to);
        if !settled || self.reads.in_flight.is_some() || self.reads.waiting.is_empty() {
            return;
        }
        self.reads.sequence = self.reads.sequence.saturating_add(1);
        self.reads.in_flight = Some(ConfirmRound {
            tokens: core::mem::take(&mut self.reads.waiting),
            slot: decided,
            asked_at: self.now,
            confirmed: BTreeSet::new(),
        });
        self.send_confirm();
        self.complete_reads_if_confirmed();
    }

    /// Sends `Confirm` to the voters that have not answered. Repeated once per round.
    pub(crate) fn send_confirm(&mut self) {
        let (Some(ballot), Some(round)) = (self.leading(), &self.reads.in_flight) else {
            return;
        };
        let confirm = Confirm {
            ballot,
            sequence: self.reads.sequence,
        };
        let done = round.confirmed.clone();
        for peer in self.peers() {
            if !done.contains(&peer) {
                self.send(peer, Message::Confirm(confirm));
            }
        }
    }

    /// Answers whether this acceptor has promised a higher ballot.
    pub(crate) fn on_confirm(&mut self, from: NodeId, confirm: Confirm) {
        let Confirm { ballot, sequence } = confirm;
        if ballot.node != from {
            return;
        }
        let promised = self.acceptor.promised;
        let answer = if promised > ballot {
            Message::Nack(Nack { ballot, promised })
        } else {
            Message::Confirmed(Confirmed { ballot, sequence })
        };
        self.send(from, answer);
    }

    pub(crate) fn on_confirmed(&mut self, from: NodeId, confirmed: Confirmed) {
        let current = confirmed.sequence == self.reads.sequence;
        if self.leading() != Some(confirmed.ballot) || !current {
            return;
        }
        if let Some(round) = &mut self.reads.in_flight {
            round.confirmed.insert(from);
            self.complete_reads_if_confirmed();
        }
    }

    /// Completes the reads of the round once a quorum has confirmed.
    ///
    /// If another leader had acknowledged a write before the round began, it would have been
    /// elected by a quorum. One of those voters would be in this quorum, too, and would have
    /// answered with a `Nack`.
    fn complete_reads_if_confirmed(&mut self) {
        let Some(round) = &self.reads.in_flight else {
            return;
        };
        if !self.quorum.elects(round.confirmed.len().saturating_add(1)) {
            return;
        }
        if matches!(&self.role, Role::Leader(leader) if leader.sealed.is_some()) {
            self.reject_reads(Rejection::Unsettled);
            return;
        }
        let Some(ConfirmRound { tokens, slot, .. }) = self.reads.in_flight.take() else {
            return;
        };
        assert!(slot <= self.log.decided(), "a read sees only decided slots");
        for token in tokens {
            self.out.push(Output::ReadReady { token, slot });
        }
        self.start_confirm_round();
    }

    /// Rejects all pending reads.
    pub(crate) fn reject_reads(&mut self, reason: Rejection) {
        for token in self.reads.drain() {
            self.out.push(Output::ReadRejected { token, reason });
        }
    }
}

#[cfg(test)]
mod tests;
