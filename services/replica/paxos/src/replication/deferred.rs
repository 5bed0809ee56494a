//! Writes that no message waits for: the commit index, the transaction counts of other disks, and
//! the marker. They join the next request, or share one of their own.
//!
//! Reads: the answers of the last heartbeat round. Emits: `Decided` and `Witness`.
//! Invariants: D4; rows that a voter lacks do not stay the last write. Tests: below and
//! tests/simulation/scripts/disk/lone-rows.script
//!
//! A start cannot distinguish a damaged last transaction from a torn one, and drops it. Any later
//! transaction, a *marker*, ends that risk, at the price of a sync. Suppose r1 and r2 have chosen a
//! slot that r3 lacks, the power fails, and r2 drops its row: r2 and r3 would choose another value.
//! If r3 has the row as well, every majority still contains it. So the marker waits only while all
//! voters keep up (`docs/consensus.md`, The last transaction).

use crate::core::Core;
use crate::ids::{Millis, NodeId, Slot};
use crate::limits::{
    DECIDED_MARK_SLOTS_MAX, DEFERRED_MS, SLOW_DISK_MS, WITNESS_SMALL_STEP, WITNESS_SMALL_STEP_MS,
    WITNESS_STEP,
};
use crate::output::PersistOp;

/// What the deferred writes depend on.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Deferred {
    /// The last commit index that was written.
    marked: Slot,
    /// When the last request was emitted.
    written_at: Millis,
    /// When the counts of other disks were last written.
    witnessed_at: Millis,
    /// Whether the last heartbeat round has allowed the marker to wait.
    may_wait: bool,
    /// See [`Core::owes_marker`].
    owes_marker: bool,
    /// The commit index when the current round began.
    round_decided: Slot,
    /// The slot of the last row when the current round began.
    round_last: Slot,
}

impl Deferred {
    /// `marked` is the commit index that the disk holds.
    pub(crate) const fn new(marked: Slot) -> Self {
        Self {
            marked,
            written_at: Millis(0),
            witnessed_at: Millis(0),
            may_wait: false,
            owes_marker: false,
            round_decided: marked,
            round_last: marked,
        }
    }

    pub(crate) fn mark(&mut self, decided: Slot) {
        self.marked = self.marked.max(decided);
    }

    /// For `model`: forgets everything that follows from the clock and from heartbeats.
    #[cfg(feature = "model")]
    pub(crate) fn forget_timing(&mut self) {
        *self = Self::new(self.marked);
    }
}

impl Core {
    /// Whether the last `Persist` has rows that this core will follow with another request. If so,
    /// the log needs no marker of its own for them.
    #[must_use]
    pub const fn owes_marker(&self) -> bool {
        self.persists.deferred.owes_marker
    }

    /// Whether the stored commit index lags so far that it is worth a request of its own.
    pub(crate) fn is_mark_overdue(&self) -> bool {
        let marked = self.persists.deferred.marked;
        self.log.decided().distance_above(marked) >= DECIDED_MARK_SLOTS_MAX
    }

    /// Adds the deferred writes to the request that is about to be emitted.
    pub(crate) fn write_deferred(&mut self, has_rows: bool) {
        self.mark_decided_if_behind();
        self.write_witnessed_if_due();
        let deferred = &mut self.persists.deferred;
        deferred.written_at = self.now;
        deferred.owes_marker = has_rows && deferred.may_wait;
    }

    /// If the disk has nothing else to do, gives the deferred writes a request of their own: after
    /// [`DEFERRED_MS`] without one, or at once if they may not wait. Called at the end of each
    /// round.
    pub(crate) fn mark_decided_if_idle(&mut self) {
        // A learner's rows are no votes.
        let may_wait = !self.is_voter() || self.voters_keep_up();
        let decided = self.log.decided();
        let last = self.log.undecided(decided).last();
        let deferred = &mut self.persists.deferred;
        deferred.may_wait = may_wait;
        deferred.round_decided = decided;
        deferred.round_last = last.map_or(decided, |entry| entry.slot);
        let waits = may_wait && self.now.since(deferred.written_at) < DEFERRED_MS;
        if waits || !self.persists.is_idle() {
            return;
        }
        // As a marker, even an unchanged commit index will do.
        if self.owes_marker() || decided > self.persists.deferred.marked {
            self.mark_decided();
        }
        self.write_witnessed_if_due();
    }

    /// Whether there are other voters, and each has answered in this round that it has everything
    /// that was decided here when the round began. An answer may leave before its rows are durable,
    /// so a voter whose disk is slow does not count. Rows that were undecided then must be decided
    /// by now, so that the next round covers them.
    fn voters_keep_up(&self) -> bool {
        let deferred = &self.persists.deferred;
        let keeps_up = |peer: &NodeId| {
            self.election.last_pongs.get(peer).is_some_and(|pong| {
                pong.decided >= deferred.round_decided && pong.commit_latency_ms < SLOW_DISK_MS
            })
        };
        let peers = self.peers();
        !peers.is_empty() && peers.iter().all(keeps_up) && self.log.decided() >= deferred.round_last
    }

    /// Stores the commit index, unless the disk holds it already.
    pub(crate) fn mark_decided_if_behind(&mut self) {
        if self.log.decided() > self.persists.deferred.marked {
            self.mark_decided();
        }
    }

    /// The rows up to the commit index are written with this request or an earlier one (D4).
    fn mark_decided(&mut self) {
        let slot = self.log.decided();
        assert!(
            slot >= self.persists.deferred.marked,
            "the stored commit index never decreases"
        );
        self.persists.deferred.marked = slot;
        self.persists.write(PersistOp::Decided {
            slot,
            chain: self.log.chain(),
        });
    }

    /// The counts of other disks add a page to a transaction, so under load few transactions
    /// carry them.
    fn write_witnessed_if_due(&mut self) {
        let since = self.now.since(self.persists.deferred.witnessed_at);
        let step = if since >= WITNESS_SMALL_STEP_MS {
            WITNESS_SMALL_STEP
        } else {
            WITNESS_STEP
        };
        if self.write_witnessed(step) {
            self.persists.deferred.witnessed_at = self.now;
        }
    }
}

#[cfg(test)]
mod tests;
