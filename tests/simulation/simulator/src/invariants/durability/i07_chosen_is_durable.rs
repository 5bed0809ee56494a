//! I7: what is decided is on the disks of a quorum of its epoch.
//!
//! Lamport, *Paxos Made Simple* (2001), section 2.2: a value is chosen when a majority has accepted
//! it. The votes are counted on the disks and not in the messages, so a leader that counts its own
//! vote too early is found (D3).

use paxos::{Chain, Entry, Slot};

use crate::invariants::Identity;
use crate::invariants::agreement::Agreement;
use crate::invariants::slots::Slots;
use crate::violation::{Verdict, ensure};

const NAME: &str = "I7";

/// The nodes that have ever made one value of a slot durable at one ballot.
#[derive(Clone, Copy, Debug)]
struct Votes {
    ballot: paxos::Ballot,
    chain: Chain,
    /// One bit per replica, by its index.
    nodes: u64,
}

#[derive(Clone, Debug, Default)]
pub struct ChosenIsDurable {
    votes: Slots<Vec<Votes>>,
}

impl ChosenIsDurable {
    /// A voter has made a row durable. Returns whether `quorum` voters now have this value at this
    /// ballot, so that it is chosen.
    pub fn on_vote(&mut self, identity: Identity, row: &Entry, quorum: usize) -> bool {
        let votes = self.votes.entry(row.slot);
        let known = votes
            .iter_mut()
            .rev()
            .find(|votes| votes.ballot == row.ballot);
        let votes = match known {
            Some(votes) if votes.chain == row.chain => votes,
            _ => {
                votes.push(Votes {
                    ballot: row.ballot,
                    chain: row.chain,
                    nodes: 0,
                });
                let last = votes.len() - 1;
                &mut votes[last]
            }
        };
        votes.nodes |= 1 << identity.index;
        votes.nodes.count_ones() as usize >= quorum
    }

    pub fn on_decided(
        &self,
        identity: Identity,
        slot: Slot,
        chain: Chain,
        agreement: &Agreement,
    ) -> Verdict {
        ensure!(
            NAME,
            slot <= Slot::GENESIS || agreement.chosen(slot) == Some(chain),
            "{} decides {slot}, which is not durable on any quorum",
            identity.id
        );
        Ok(())
    }

    /// Called at the end of a run: `holders` voters of the last epoch have the slot on disk, and
    /// `lost` disks cannot be checked.
    pub fn at_end(&self, slot: Slot, holders: usize, lost: usize, quorum: usize) -> Verdict {
        ensure!(
            NAME,
            holders + lost >= quorum,
            "decided {slot} is on {holders} disks, and {lost} are lost; a quorum is {quorum}"
        );
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::ChosenIsDurable;
    use crate::invariants::agreement::Agreement;
    use crate::invariants::testing::{at, ballot, entries, identity, violation};

    #[test]
    fn detects_a_decision_without_a_durable_quorum() {
        let (mut votes, mut agreement) = (ChosenIsDurable::default(), Agreement::default());
        let row = &entries(ballot(1, 1), 1, b'a')[0];
        assert!(!votes.on_vote(identity(1), row, 2));
        assert!(!votes.on_vote(identity(1), row, 2), "a node counts once");
        let decided = votes.on_decided(identity(1), at(1), row.chain, &agreement);
        assert_eq!(violation(decided), Some("I7"));
        assert!(votes.on_vote(identity(2), row, 2));
        agreement.on_chosen(at(1), row.chain).expect("one value");
        assert_eq!(
            votes.on_decided(identity(1), at(1), row.chain, &agreement),
            Ok(())
        );
    }

    #[test]
    fn counts_votes_of_each_ballot_separately() {
        let mut votes = ChosenIsDurable::default();
        assert!(!votes.on_vote(identity(1), &entries(ballot(1, 1), 1, b'a')[0], 2));
        assert!(!votes.on_vote(identity(2), &entries(ballot(2, 2), 1, b'a')[0], 2));
    }

    #[test]
    fn detects_too_few_copies_at_the_end() {
        let votes = ChosenIsDurable::default();
        assert_eq!(votes.at_end(at(1), 2, 1, 3), Ok(()));
        assert_eq!(violation(votes.at_end(at(1), 1, 1, 3)), Some("I7"));
    }
}
