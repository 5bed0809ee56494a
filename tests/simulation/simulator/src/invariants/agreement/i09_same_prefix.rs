//! I9: nodes that have applied the same slot have equal chains and equal states.
//!
//! Schneider, *Implementing Fault-Tolerant Services Using the State Machine Approach* (1990):
//! replicas with the same initial state that execute the same commands in the same order are in the
//! same state.

use paxos::{Chain, Slot};

use crate::invariants::Identity;
use crate::invariants::agreement::Agreement;
use crate::invariants::slots::Slots;
use crate::violation::{Verdict, ensure};

const NAME: &str = "I9";

/// The digest of the state after each slot.
#[derive(Clone, Debug, Default)]
pub struct SamePrefix {
    digests: Slots<Option<u64>>,
}

impl SamePrefix {
    /// A node has applied a slot, or installed a snapshot at it.
    pub fn on_state(
        &mut self,
        identity: Identity,
        (slot, chain): (Slot, Chain),
        digest: u64,
        agreement: &Agreement,
    ) -> Verdict {
        if slot <= Slot::GENESIS {
            return Ok(());
        }
        let decided = agreement.decided(slot);
        ensure!(
            NAME,
            decided == Some(chain),
            "{} is at {slot} with {chain}; decided is {decided:?}",
            identity.id
        );
        let known = *self.digests.entry(slot).get_or_insert(digest);
        ensure!(
            NAME,
            known == digest,
            "{} has a different state at {slot}",
            identity.id
        );
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::SamePrefix;
    use crate::invariants::agreement::Agreement;
    use crate::invariants::testing::{at, ballot, entries, identity, violation};

    #[test]
    fn detects_a_different_state_or_chain_at_one_slot() {
        let (mut prefixes, mut agreement) = (SamePrefix::default(), Agreement::default());
        let chain = entries(ballot(1, 1), 1, b'a')[0].chain;
        let other = entries(ballot(1, 1), 1, b'b')[0].chain;
        agreement.on_decided(at(1), chain).expect("once");
        let mut state = |number, chain, digest| {
            prefixes.on_state(identity(number), (at(1), chain), digest, &agreement)
        };
        assert_eq!(state(1, chain, 7), Ok(()));
        assert_eq!(state(2, chain, 7), Ok(()));
        assert_eq!(violation(state(3, chain, 8)), Some("I9"));
        assert_eq!(violation(state(3, other, 7)), Some("I9"));
    }
}
