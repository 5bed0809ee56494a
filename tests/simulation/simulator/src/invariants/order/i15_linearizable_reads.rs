//! I15: a linearizable read sees everything that was acknowledged before it began.
//!
//! Herlihy, Wing, *Linearizability* (1990): operations that do not overlap keep their order. The
//! state after a slot includes all lower slots, so it is enough to compare slots. Ongaro's
//! dissertation (2014), section 6.4, describes the method that is tested here.

use paxos::Slot;

use crate::violation::{Verdict, ensure};

const NAME: &str = "I15";

/// The highest slot that any client knows from an answer.
#[derive(Clone, Copy, Debug, Default)]
pub struct LinearizableReads {
    answered: Slot,
}

impl LinearizableReads {
    /// A client was notified that its command took effect in this slot.
    pub fn on_acknowledged(&mut self, slot: Slot) {
        self.answered = self.answered.max(slot);
    }

    /// The lowest slot from which a read that begins now may be answered.
    #[must_use]
    pub const fn floor(&self) -> Slot {
        self.answered
    }

    /// A read that began at `floor` is answered from the state after `slot`.
    pub fn on_answered(&mut self, floor: Slot, slot: Slot) -> Verdict {
        ensure!(
            NAME,
            slot >= floor,
            "a read that began at {floor} is answered from {slot}"
        );
        self.answered = self.answered.max(slot);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::LinearizableReads;
    use crate::invariants::testing::{at, violation};

    #[test]
    fn detects_a_stale_read() {
        let mut reads = LinearizableReads::default();
        reads.on_acknowledged(at(4));
        let (early, floor) = (reads.floor(), reads.floor());
        assert_eq!(reads.on_answered(floor, at(6)), Ok(()));
        assert_eq!(
            reads.on_answered(early, at(5)),
            Ok(()),
            "this read began before the answer at 6"
        );
        let late = reads.floor();
        assert_eq!(
            violation(reads.on_answered(late, at(5))),
            Some("I15"),
            "the answer to a read counts as well"
        );
    }
}
