//! I19: a ballot is used only by the node that owns it, in a single process.
//!
//! Lamport, *Paxos Made Simple* (2001), section 2.5: proposers choose from disjoint sets of
//! numbers, and never use a number twice, not even after a restart (D1).

use std::collections::BTreeMap;

use paxos::{Ballot, Message};

use crate::invariants::Identity;
use crate::violation::{Verdict, ensure};

const NAME: &str = "I19";

/// The replica and the incarnation that used each ballot.
#[derive(Clone, Debug, Default)]
pub struct OneProposer {
    campaigns: BTreeMap<Ballot, (usize, u32)>,
    leaders: BTreeMap<Ballot, (usize, u32)>,
}

impl OneProposer {
    /// Process `incarnation` of a node has become leader.
    pub fn on_leading(&mut self, identity: Identity, incarnation: u32, ballot: Ballot) -> Verdict {
        ensure!(
            NAME,
            ballot.node == identity.id,
            "{} leads at {ballot}, which it does not own",
            identity.id
        );
        let other = self.leaders.insert(ballot, (identity.index, incarnation));
        ensure!(NAME, other.is_none(), "{ballot} has two leaders");
        Ok(())
    }

    /// Process `incarnation` of a node sends a message.
    pub fn on_send(&mut self, identity: Identity, incarnation: u32, message: &Message) -> Verdict {
        let process = (identity.index, incarnation);
        match message {
            Message::Prepare(prepare) => {
                let ballot = prepare.ballot;
                ensure!(
                    NAME,
                    ballot.node == identity.id,
                    "{} prepares {ballot}, which it does not own",
                    identity.id
                );
                let owner = *self.campaigns.entry(ballot).or_insert(process);
                ensure!(NAME, owner == process, "two processes prepare {ballot}");
                let leads = self.leaders.contains_key(&ballot);
                ensure!(NAME, !leads, "{ballot} is prepared after it had a leader");
            }
            Message::Accept(accept) => {
                let leader = self.leaders.get(&accept.ballot);
                let ballot = accept.ballot;
                ensure!(
                    NAME,
                    leader == Some(&process),
                    "{} proposes at {ballot} without leading",
                    identity.id
                );
            }
            Message::Confirm(confirm) => {
                let leader = self.leaders.get(&confirm.ballot);
                let ballot = confirm.ballot;
                ensure!(
                    NAME,
                    leader == Some(&process),
                    "{} confirms reads at {ballot} without leading",
                    identity.id
                );
            }
            _ => {}
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::OneProposer;
    use crate::invariants::testing::{at, ballot, identity, violation};
    use paxos::Message;
    use paxos::message::{Accept, Prepare};

    #[test]
    fn detects_a_ballot_used_twice() {
        let mut proposers = OneProposer::default();
        let prepare = Message::Prepare(Prepare {
            ballot: ballot(1, 1),
            from: at(1),
        });
        assert_eq!(proposers.on_send(identity(1), 1, &prepare), Ok(()));
        assert_eq!(
            proposers.on_send(identity(1), 1, &prepare),
            Ok(()),
            "retransmitted"
        );
        assert_eq!(
            violation(proposers.on_send(identity(1), 2, &prepare)),
            Some("I19"),
            "after a restart"
        );
        assert_eq!(
            violation(proposers.on_send(identity(2), 1, &prepare)),
            Some("I19")
        );
        assert_eq!(proposers.on_leading(identity(1), 1, ballot(1, 1)), Ok(()));
        assert_eq!(
            violation(proposers.on_leading(identity(1), 1, ballot(1, 1))),
            Some("I19")
        );
        assert_eq!(
            violation(proposers.on_leading(identity(2), 1, ballot(2, 1))),
            Some("I19")
        );
    }

    #[test]
    fn detects_proposing_without_leading() {
        let mut proposers = OneProposer::default();
        let (base, first, decided) = (at(1), at(1), at(0));
        let accept = Accept {
            ballot: ballot(1, 1),
            base,
            first,
            entries: Vec::new(),
            decided,
        };
        let accept = Message::Accept(accept);
        assert_eq!(
            violation(proposers.on_send(identity(1), 1, &accept)),
            Some("I19")
        );
        proposers
            .on_leading(identity(1), 1, ballot(1, 1))
            .expect("once");
        assert_eq!(proposers.on_send(identity(1), 1, &accept), Ok(()));
        assert_eq!(
            violation(proposers.on_send(identity(1), 2, &accept)),
            Some("I19")
        );
    }
}
