//! Writes that no message waits for: the commit index, the transaction counts of other disks, and
//! the marker (see below). They are added to the next persist request, or get their own request
//! after a pause.
//!
//! Reads: the answers of the last heartbeat round. Emits: `Decided` and `Witness`.
//! Invariants: the commit index may be stored late (rule D4 in `docs/consensus.md`); if a voter
//! lacks some rows, another write soon follows them on this disk.
//! Tests: below and tests/simulation/scripts/disk/lone-rows.script
//!
//! Recovery cannot distinguish a damaged last transaction from a torn one, and drops it. Any later
//! transaction, called a *marker*, removes that risk at the cost of one fsync. Suppose r1 and r2
//! have chosen a slot that r3 lacks, the power fails, and r2 drops its row: r2 and r3 could choose
//! another value. If r3 has the row as well, every majority still contains it. So the marker is
//! postponed only while all voters keep up (`docs/consensus.md`, The last transaction).

use crate::core::Core;
use crate::ids::{Millis, NodeId, Slot};
use crate::limits::{
    DECIDED_MARK_SLOTS_MAX, DEFERRED_MS, SLOW_DISK_MS, WITNESS_SMALL_STEP, WITNESS_SMALL_STEP_MS,
    WITNESS_STEP,
};
use crate::output::PersistOp;

/// The state that determines when the deferred writes are due.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Deferred {
    /// The last commit index that was written.
    marked: Slot,
    /// When the last request was emitted.
    written_at: Millis,
    /// When the counts of other disks were last written.
    witnessed_at: Millis,
    /// Whether the marker may be postponed, according to the last heartbeat round.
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
    /// Whether the last `Persist` contains rows and the core will follow it with another request.
    /// That request serves as the *marker*, which lets recovery tell damaged rows from a torn
    /// write, so the storage need not write a marker itself.
    #[must_use]
    pub const fn owes_marker(&self) -> bool {
        self.persists.deferred.owes_marker
    }

    /// Whether the stored commit index lags so far that it needs its own persist request.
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

    /// If the disk is idle, issues a request for the deferred writes: after [`DEFERRED_MS`] without
    /// any request, or at once if they may not be postponed. Called at the end of each round.
    pub(crate) fn mark_decided_if_idle(&mut self) {
        // A learner's rows are not votes, so losing them is harmless.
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
        // Any write serves as a marker, even an unchanged commit index.
        if self.owes_marker() || decided > self.persists.deferred.marked {
            self.mark_decided();
        }
        self.write_witnessed_if_due();
    }

    /// Whether the marker may be postponed. All of these must be true:
    /// - There are other voters, and each reported in this round that it has every slot that was
    ///   decided here when the round began.
    /// - None of them has a slow disk, because a voter may answer before its rows are durable.
    /// - The rows that were undecided when the round began are decided now, so that the next round
    ///   checks them.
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

    /// Stores the commit index. Its rows are written with this request or an earlier one (D4).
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

    /// Stores the transaction counts of other disks if they have advanced far enough. That adds a
    /// page to the transaction, so under load it happens only occasionally.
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
