//! Admission: decides whether this node may vote with its disk. The disk must not have been rolled
//! back. To make promises, it must also have no damaged rows.
//!
//! Reads: `Hello`, `HelloReply`, the transaction counts in votes. Emits: `Hello`, `HelloReply`,
//! `Halt` if the disk was rolled back.
//! Invariants: a disk that has lost its state does not vote under its old id (I13 in
//! `docs/consensus.md`); no vote before a majority has answered; no promise while a row is damaged.
//! Tests: below, tests/simulation/simulator
//!
//! A disk that was restored from a copy has forgotten votes. Every vote carries the disk's
//! transaction count, and its receiver remembers the highest one. This detects only what an
//! answering voter has seen, so it is a safety net, not a guarantee (`docs/consensus.md`,
//! Identity).

use alloc::collections::{BTreeMap, BTreeSet};

use crate::core::Core;
use crate::ids::{DiskSeq, Millis, NodeId, Slot};
use crate::limits::ADMISSION_WAIT_MS;
use crate::message::{Hello, HelloReply, Message};
use crate::output::{Event, HaltReason, PersistOp};

/// What is known about this disk and those of the other voters.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Admission {
    /// The transaction count of this disk when the process started.
    disk_seq_at_start: DiskSeq,
    /// When the process started.
    started_at: Millis,
    /// Voters whose `HelloReply` showed no sign that this disk was rolled back.
    answered: BTreeSet<NodeId>,
    /// Whether this node may vote. Never reset: the disk cannot be rolled back while the process
    /// runs.
    admitted: bool,
    /// The disks of the other voters.
    witnessed: BTreeMap<NodeId, Witnessed>,
    /// Whether the first `Hello` of this process must still be sent.
    hello_due: bool,
}

/// What is known about the disk of another voter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Witnessed {
    seen: DiskSeq,
    /// The count that was last stored on this disk.
    written: DiskSeq,
}

impl Admission {
    pub(crate) fn new(
        disk_seq_at_start: DiskSeq,
        witnessed: BTreeMap<NodeId, DiskSeq>,
        started_at: Millis,
    ) -> Self {
        let known = |(node, seen)| {
            let written = seen;
            (node, Witnessed { seen, written })
        };
        Self {
            disk_seq_at_start,
            started_at,
            answered: BTreeSet::new(),
            admitted: false,
            witnessed: witnessed.into_iter().map(known).collect(),
            hello_due: true,
        }
    }

    /// For `model`: removes the disks for which no transaction has been seen.
    #[cfg(feature = "model")]
    pub(crate) fn forget_unseen(&mut self) {
        self.witnessed.retain(|_, known| known.seen > DiskSeq(0));
    }

    /// Whether a majority has confirmed that it knows no newer state of this disk.
    pub(crate) const fn is_admitted(&self) -> bool {
        self.admitted
    }

    pub(crate) const fn is_hello_due(&self) -> bool {
        self.hello_due
    }
}

impl Core {
    /// Whether this node may promise, accept and lead in the active epoch.
    ///
    /// False for a while after a message of a later epoch, because the active epoch has ended.
    /// Otherwise a majority of disks that were all rolled back into an ended epoch could continue
    /// it, and decide different values than the real cluster.
    pub(crate) fn may_vote(&self) -> bool {
        self.is_voter() && self.admission.is_admitted() && !self.has_seen_later_epoch()
    }

    /// Whether this node may promise, and therefore lead. Damaged rows may record votes that made a
    /// value chosen, and a promise would leave them out.
    pub(crate) fn may_promise(&self) -> bool {
        self.may_vote() && self.acceptor.damaged.is_empty()
    }

    /// Whether this node may store decided rows.
    ///
    /// A voter waits until it is admitted, because every write raises the transaction count.
    /// Suppose a disk is rolled back from transaction 41 to 40. If it stored fetched rows, it would
    /// reach 41 again, and after one more restart no peer could detect the rollback. In an ended
    /// epoch no voter answers `Hello`, so there the node does not wait.
    pub(crate) fn may_learn(&self) -> bool {
        !self.is_voter() || self.admission.is_admitted() || self.has_seen_later_epoch()
    }

    /// Sends `Hello` to all voters that have not answered: at the start and once per heartbeat
    /// round.
    ///
    /// This continues after admission. Only leaders and candidates receive votes, so the one voter
    /// that can detect a rollback may be among those that have not answered yet.
    pub(crate) fn send_hello(&mut self) {
        self.admission.hello_due = false;
        self.admit_if_answered();
        if !self.is_voter() {
            return;
        }
        let answered = self.admission.answered.clone();
        let hello = Hello {
            epoch: self.configuration.epoch,
            disk_seq: self.admission.disk_seq_at_start,
        };
        for peer in self.peers() {
            if !answered.contains(&peer) {
                self.send(peer, Message::Hello(hello));
            }
        }
    }

    /// Answers a voter that has started. This must work before this node is admitted itself: after
    /// a power failure all nodes start at once, and would wait for each other for ever.
    pub(crate) fn on_hello(&mut self, from: NodeId, hello: Hello) {
        let known = self.admission.witnessed.get(&from);
        let seen = known.map_or(DiskSeq(0), |witnessed| witnessed.seen);
        let reply = HelloReply {
            epoch: hello.epoch,
            disk_seq: hello.disk_seq,
            seen,
        };
        self.send(from, Message::HelloReply(reply));
    }

    /// Halts if a voter has seen a newer state of this disk, and otherwise counts its answer.
    pub(crate) fn on_hello_reply(&mut self, from: NodeId, reply: HelloReply) {
        // Before admission this process has not voted, so no count that a peer has seen may exceed
        // the count at startup. After admission the peer may also have seen votes of this process.
        let (own, seen) = (self.reported_disk_seq(), reply.seen);
        if seen > own {
            let peer = from;
            self.halt(HaltReason::DiskRolledBack { own, seen, peer });
            return;
        }
        if reply.disk_seq != self.admission.disk_seq_at_start {
            return;
        }
        self.admission.answered.insert(from);
        self.admit_if_answered();
    }

    /// Admits this node once all voters have answered, or a majority after [`ADMISSION_WAIT_MS`].
    fn admit_if_answered(&mut self) {
        if self.admission.admitted || !self.is_voter() {
            return;
        }
        let voters = &self.configuration.voters;
        let answers = self.admission.answered.intersection(voters).count();
        let count = answers.saturating_add(1);
        let waited = self.now.since(self.admission.started_at) >= ADMISSION_WAIT_MS;
        if self.quorum.elects(count) && (waited || count == voters.len()) {
            self.admission.admitted = true;
            self.trace(Event::Admitted);
        }
    }

    /// The transaction count that this node reports to others. Until admission it is the count at
    /// startup: any writes since then are not votes, so peers must not use them to detect a
    /// rollback after the next restart.
    pub(crate) fn reported_disk_seq(&self) -> DiskSeq {
        if self.admission.is_admitted() {
            self.persists.disk_seq()
        } else {
            self.admission.disk_seq_at_start
        }
    }

    /// Remembers the transaction count in a message of another voter.
    pub(crate) fn witness(&mut self, node: NodeId, disk_seq: DiskSeq) {
        let fresh = Witnessed {
            seen: disk_seq,
            written: DiskSeq(0),
        };
        let known = self.admission.witnessed.entry(node).or_insert(fresh);
        known.seen = known.seen.max(disk_seq);
    }

    /// Forgets the disks of nodes that left the voters.
    pub(crate) fn forget_removed_voters(&mut self) {
        let voters = &self.configuration.voters;
        self.admission
            .witnessed
            .retain(|node, _| voters.contains(node));
    }

    /// Stores the transaction counts of other disks if any count has advanced by `step`, and
    /// returns whether it did. All changed counts are written together, because they share one disk
    /// page.
    pub(crate) fn write_witnessed(&mut self, step: u64) -> bool {
        let is_due = |known: &Witnessed| known.seen.0.saturating_sub(known.written.0) >= step;
        if !self.may_learn() || !self.admission.witnessed.values().any(is_due) {
            return false;
        }
        for (node, known) in &mut self.admission.witnessed {
            if known.seen > known.written {
                known.written = known.seen;
                self.persists.write(PersistOp::Witness {
                    node: *node,
                    disk_seq: known.seen,
                });
            }
        }
        true
    }

    /// Records that these slots were overwritten or decided, so damage to their old rows no longer
    /// matters. This node makes promises again when no damaged row is left.
    pub(crate) fn mark_repaired(&mut self, from: Slot, up_to: Slot) {
        if self.acceptor.damaged.is_empty() {
            return;
        }
        self.acceptor
            .damaged
            .retain(|slot| *slot < from || *slot > up_to);
        if self.acceptor.damaged.is_empty() {
            self.trace(Event::Repaired);
        }
    }
}

#[cfg(test)]
mod tests;
