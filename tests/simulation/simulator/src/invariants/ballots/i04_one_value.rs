//! I4: one value per ballot and slot is ever sent.
//!
//! Lamport, *Paxos Made Simple* (2001), section 2.2: different proposals have different numbers.
//! Here ballot and slot together are that number.

use paxos::message::Accept;
use paxos::{Ballot, Chain, Slot};

use crate::invariants::Identity;
use crate::invariants::slots::Slots;
use crate::violation::{Violation, ensure};

const NAME: &str = "I4";

/// The proposals of each slot.
#[derive(Clone, Debug, Default)]
pub struct OneValue {
    proposed: Slots<Vec<(Ballot, Chain)>>,
}

impl OneValue {
    /// A leader sends rows. Returns whether it proposes a value again that was sent at a lower
    /// ballot.
    pub fn on_accept(&mut self, identity: Identity, accept: &Accept) -> Result<bool, Violation> {
        let mut reproposed = false;
        let mut slot = accept.first;
        for entry in &accept.entries {
            let fits = entry.slot == slot && entry.ballot == accept.ballot;
            ensure!(
                NAME,
                fits,
                "{} sends {} in place of {slot}",
                identity.id,
                entry.slot
            );
            slot = slot.next();
            let known = self.proposed.entry(entry.slot);
            match known
                .iter()
                .rev()
                .find(|(ballot, _)| *ballot == entry.ballot)
            {
                Some((ballot, chain)) => ensure!(
                    NAME,
                    *chain == entry.chain,
                    "{} at {ballot}: {} is sent after {chain}",
                    entry.slot,
                    entry.chain
                ),
                None => {
                    reproposed |= known.iter().any(|(_, chain)| *chain == entry.chain);
                    known.push((entry.ballot, entry.chain));
                }
            }
        }
        Ok(reproposed)
    }

    /// The value that was sent for a slot at a ballot.
    #[must_use]
    pub fn proposed(&self, ballot: Ballot, slot: Slot) -> Option<Chain> {
        let known = self.proposed.get(slot)?;
        let found = known.iter().rev().find(|(other, _)| *other == ballot);
        found.map(|(_, chain)| *chain)
    }
}

#[cfg(test)]
mod tests {
    use super::OneValue;
    use crate::invariants::testing::{at, ballot, entries, identity};
    use paxos::message::Accept;
    use paxos::{Ballot, Entry};

    fn accept(ballot: Ballot, entries: Vec<Entry>) -> Accept {
        let (base, first, decided) = (at(1), at(1), at(0));
        Accept {
            ballot,
            base,
            first,
            entries,
            decided,
        }
    }

    #[test]
    fn detects_a_second_value_at_one_ballot() {
        let (low, high) = (ballot(1, 1), ballot(2, 2));
        let mut values = OneValue::default();
        let send = |values: &mut OneValue, at, name| {
            values.on_accept(identity(1), &accept(at, entries(at, 2, name)))
        };
        assert_eq!(send(&mut values, low, b'a'), Ok(false));
        assert_eq!(send(&mut values, low, b'a'), Ok(false), "retransmitted");
        assert_eq!(
            send(&mut values, high, b'a'),
            Ok(true),
            "proposed again at a higher ballot"
        );
        assert_eq!(
            send(&mut values, ballot(3, 3), b'b'),
            Ok(false),
            "another value at another ballot"
        );
        assert!(send(&mut values, low, b'b').is_err_and(|violation| violation.invariant == "I4"));
    }
}
