//! Hooks for the model checker in `tests/simulation/model`. Compiled only with the feature `model`,
//! never into a release.
//!
//! Reads: the core. Emits: the outputs of a campaign.
//! Invariants: nothing here changes the behaviour of the core, except when it campaigns and what it
//! remembers about time.
//! Tests: tests/simulation/model

use alloc::vec::Vec;

use crate::core::{Core, Role};
use crate::entry::Entry;
use crate::ids::Slot;
use crate::output::Output;

impl Core {
    /// Campaigns at once, if this node may. The checker has no clock, and an election timeout could
    /// end at any moment. Returns whether a campaign began.
    #[doc(hidden)]
    pub fn model_campaign(&mut self, out: &mut Vec<Output>) -> bool {
        let able = matches!(self.role, Role::Follower) && self.may_promise();
        if self.halted || self.is_activating() || !able {
            return false;
        }
        let decided = self.log.decided();
        self.campaign();
        self.finish_step(decided);
        out.append(&mut self.out);
        true
    }

    /// Removes all state that only affects timing, so that the checker can merge equivalent states:
    /// latencies, absolute request numbers, heartbeats, unseen disks, and repeated early messages.
    ///
    /// Early messages are those buffered for an epoch that is not active yet. If `early` is false,
    /// they are all dropped, as if the network were slower. If `fetching` is false, the request for
    /// decided rows is dropped, as if it had timed out.
    #[doc(hidden)]
    pub fn model_forget_timing(&mut self, early: bool, fetching: bool) {
        let done = self.persists.forget_timing();
        self.log.renumber(done);
        self.forget_early(early);
        self.admission.forget_unseen();
        self.election.forget_pongs();
        if !fetching {
            self.fetching.cancel();
        }
    }

    /// The row of a slot, if it is in memory.
    #[doc(hidden)]
    #[must_use]
    pub fn model_row(&self, slot: Slot) -> Option<&Entry> {
        self.log.get(slot)
    }

    /// The next slot that this acceptor accepts at its promised ballot. `None` before the ballot's
    /// first `Accept`.
    #[doc(hidden)]
    #[must_use]
    pub fn model_next(&self) -> Option<Slot> {
        let up_to = self.acceptor.stream.map(|stream| stream.up_to);
        up_to.map(|up_to| up_to.max(self.log.decided()).next())
    }

    /// The first slot that the leader of the promised ballot proposes. `None` before its first
    /// `Accept`.
    #[doc(hidden)]
    #[must_use]
    pub fn model_base(&self) -> Option<Slot> {
        self.acceptor.stream.map(|stream| stream.base)
    }
}
