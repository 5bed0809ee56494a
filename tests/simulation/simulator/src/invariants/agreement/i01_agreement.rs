//! I1 Agreement: a slot has one chosen and one decided value, over all nodes and all time.
//!
//! Lamport, *Paxos Made Simple* (2001), section 2.1: only a single value is chosen. Removed nodes
//! and lost disks count as well.

use paxos::{Chain, NodeId, Slot};

use crate::invariants::Identity;
use crate::invariants::slots::Slots;
use crate::violation::{Verdict, ensure};

const NAME: &str = "I1";

#[derive(Clone, Debug, Default)]
pub struct Agreement {
    /// Values that a quorum has made durable at one ballot.
    chosen: Slots<Option<Chain>>,
    /// Values that some node has decided.
    decided: Slots<Option<Chain>>,
    highest: Slot,
}

impl Agreement {
    /// A quorum has made a value durable.
    pub fn on_chosen(&mut self, slot: Slot, chain: Chain) -> Verdict {
        let chosen = *self.chosen.entry(slot).get_or_insert(chain);
        ensure!(
            NAME,
            chosen == chain,
            "{slot}: {chain} is chosen, but {chosen} was chosen before"
        );
        Ok(())
    }

    pub fn on_decided(&mut self, slot: Slot, chain: Chain) -> Verdict {
        if slot <= Slot::GENESIS {
            return Ok(());
        }
        let decided = *self.decided.entry(slot).get_or_insert(chain);
        ensure!(
            NAME,
            decided == chain,
            "{slot}: {chain} is decided, but {decided} was decided before"
        );
        self.highest = self.highest.max(slot);
        Ok(())
    }

    /// A node reports that the history of a peer differs from its own. None of the injected faults
    /// causes that.
    pub fn on_differs(&self, identity: Identity, slot: Slot, peer: NodeId) -> Verdict {
        ensure!(
            NAME,
            false,
            "{} reports that {peer} differs at {slot}",
            identity.id
        );
        Ok(())
    }

    #[must_use]
    pub fn chosen(&self, slot: Slot) -> Option<Chain> {
        self.chosen.get(slot).copied().flatten()
    }

    #[must_use]
    pub fn decided(&self, slot: Slot) -> Option<Chain> {
        self.decided.get(slot).copied().flatten()
    }

    /// The only value that the slot can have, if it is known: decided by some node, or durable on a
    /// quorum. Both are needed, because a node that decides many slots in one step reports only the
    /// last of them.
    #[must_use]
    pub fn settled(&self, slot: Slot) -> Option<Chain> {
        self.decided(slot).or_else(|| self.chosen(slot))
    }

    /// The highest slot that any node has decided.
    #[must_use]
    pub fn highest(&self) -> Slot {
        self.highest.max(Slot::GENESIS)
    }
}

#[cfg(test)]
mod tests {
    use super::Agreement;
    use crate::invariants::testing::{at, ballot, entries, identity, violation};

    #[test]
    fn detects_two_values_for_one_slot() {
        let (left, right) = (
            entries(ballot(1, 1), 1, b'a'),
            entries(ballot(2, 2), 1, b'b'),
        );
        let mut agreement = Agreement::default();
        assert_eq!(agreement.on_decided(at(1), left[0].chain), Ok(()));
        assert_eq!(
            agreement.on_decided(at(1), left[0].chain),
            Ok(()),
            "decided by another node"
        );
        assert_eq!(
            violation(agreement.on_decided(at(1), right[0].chain)),
            Some("I1")
        );
        assert_eq!(agreement.on_chosen(at(1), left[0].chain), Ok(()));
        assert_eq!(
            violation(agreement.on_chosen(at(1), right[0].chain)),
            Some("I1")
        );
        assert_eq!(agreement.highest(), at(1));
        let differs = agreement.on_differs(identity(1), at(1), identity(2).id);
        assert_eq!(violation(differs), Some("I1"));
    }
}
