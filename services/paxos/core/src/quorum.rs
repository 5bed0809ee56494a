//! The quorum rule: a simple majority of the voters.
//!
//! Paxos needs any two quorums to share a node (Lamport, *Paxos Made Simple*). The rule has its own
//! type, so that the two phases could use quorums of different sizes (Howard et al., *Flexible
//! Paxos*).

use alloc::vec::Vec;

use crate::ids::Slot;

/// The quorum rule for the voters of one configuration.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Quorum {
    voters: usize,
}

impl Quorum {
    /// Quorums among `voters` nodes.
    ///
    /// # Panics
    ///
    /// If `voters` is 0 or above [`crate::limits::VOTERS_MAX`].
    #[must_use]
    pub const fn new(voters: usize) -> Self {
        assert!(voters > 0, "a configuration has voters");
        assert!(
            voters <= crate::limits::VOTERS_MAX,
            "a configuration has at most VOTERS_MAX voters"
        );
        Self { voters }
    }

    /// The smallest size at which any two sets of voters share a node.
    #[must_use]
    pub const fn majority(self) -> usize {
        (self.voters / 2).saturating_add(1)
    }

    /// Whether `count` distinct voters are a quorum for phase 1.
    #[must_use]
    pub const fn elects(self, count: usize) -> bool {
        count >= self.majority()
    }

    /// The highest slot that a quorum has reached, given the slot of each voter.
    ///
    /// # Panics
    ///
    /// Unless there is one report per voter.
    #[must_use]
    pub fn reached(self, reports: impl Iterator<Item = Slot>) -> Slot {
        let mut slots: Vec<Slot> = reports.collect();
        assert!(slots.len() == self.voters, "every voter is counted once");
        slots.sort_unstable_by(|left, right| right.cmp(left));
        let last = self.majority().saturating_sub(1);
        slots.get(last).copied().unwrap_or(Slot::GENESIS)
    }
}

#[cfg(test)]
mod tests {
    use super::Quorum;
    use crate::ids::Slot;

    #[test]
    fn any_two_majorities_share_a_voter() {
        for voters in 1..=crate::limits::VOTERS_MAX {
            let majority = Quorum::new(voters).majority();
            assert!(2 * majority > voters && 2 * (majority - 1) <= voters);
        }
    }

    #[test]
    fn reached_is_the_lowest_slot_of_the_fastest_quorum() {
        for (reports, expected) in [
            (vec![5], 5),
            (vec![5, 9], 5),
            (vec![5, 9, 7], 7),
            (vec![1, 9, 8, 2, 3], 3),
            (vec![4, 4, 4, 9, 9], 4),
        ] {
            let quorum = Quorum::new(reports.len());
            let slots = reports.iter().map(|number| Slot(*number));
            assert_eq!(quorum.reached(slots), Slot(expected), "{reports:?}");
        }
    }

    /// Compares with the definition: for every slot, counts the voters that have reached it.
    #[test]
    fn reached_agrees_with_counting_voters() {
        let mut random = crate::random::Random::new(3);
        for _ in 0..500 {
            let voters = 1 + random.up_to(6) as usize;
            let reports: Vec<u64> = (0..voters).map(|_| random.up_to(8)).collect();
            let quorum = Quorum::new(voters);
            let counted = (0..=8)
                .filter(|slot| quorum.elects(reports.iter().filter(|r| *r >= slot).count()))
                .max();
            assert_eq!(
                Some(quorum.reached(reports.iter().map(|r| Slot(*r))).0),
                counted,
                "{reports:?}"
            );
        }
    }
    use alloc::{vec, vec::Vec};
}
