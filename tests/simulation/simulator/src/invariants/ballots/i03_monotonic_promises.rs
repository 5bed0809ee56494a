//! I3: the promise of a disk never decreases, nor does the ballot of a row.
//!
//! Lamport, *Paxos Made Simple* (2001), section 2.2, P1a: an acceptor that has responded to number
//! n accepts nothing below n. So it must never forget n.

use paxos::{Ballot, PersistOp};

use crate::environment::disk::Image;
use crate::invariants::{ByNode, Identity};
use crate::violation::{Verdict, ensure};

const NAME: &str = "I3";

/// The highest promise that each node has sent.
#[derive(Clone, Debug, Default)]
pub struct MonotonicPromises {
    sent: ByNode<Ballot>,
}

impl MonotonicPromises {
    pub fn on_promise(&mut self, identity: Identity, ballot: Ballot) -> Verdict {
        let sent = self.sent.of(identity);
        ensure!(
            NAME,
            ballot >= *sent,
            "{} promises {ballot} after {sent}",
            identity.id
        );
        *sent = ballot;
        Ok(())
    }

    /// A disk is about to make a change durable.
    pub fn on_op(&self, identity: Identity, image: &Image, op: &PersistOp) -> Verdict {
        match op {
            PersistOp::Promise(ballot) => {
                let before = image.promised;
                ensure!(
                    NAME,
                    *ballot >= before,
                    "{} stores the promise {ballot} after {before}",
                    identity.id
                );
            }
            PersistOp::Accept(rows) => {
                for row in rows {
                    let old = image
                        .rows
                        .get(&row.slot)
                        .map_or(Ballot::ZERO, |old| old.ballot);
                    let damaged = image.damaged.contains(&row.slot);
                    ensure!(
                        NAME,
                        row.ballot >= old || damaged,
                        "{}: the ballot of {} decreases from {old} to {}",
                        identity.id,
                        row.slot,
                        row.ballot
                    );
                }
            }
            _ => {}
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::MonotonicPromises;
    use crate::invariants::testing::{ballot, entries, identity, image, violation};
    use paxos::{Ballot, PersistOp};

    #[test]
    fn detects_a_lower_promise_sent_or_stored() {
        let mut promises = MonotonicPromises::default();
        assert_eq!(promises.on_promise(identity(1), ballot(3, 2)), Ok(()));
        assert_eq!(
            promises.on_promise(identity(2), ballot(2, 3)),
            Ok(()),
            "another node"
        );
        assert_eq!(
            promises.on_promise(identity(1), ballot(3, 2)),
            Ok(()),
            "the same promise again"
        );
        assert_eq!(
            violation(promises.on_promise(identity(1), ballot(2, 3))),
            Some("I3")
        );
        let held = image(ballot(3, 2), &[]);
        let store = |ballot| PersistOp::Promise(ballot);
        assert_eq!(
            promises.on_op(identity(1), &held, &store(ballot(4, 1))),
            Ok(())
        );
        assert_eq!(
            violation(promises.on_op(identity(1), &held, &store(Ballot::ZERO))),
            Some("I3")
        );
    }

    #[test]
    fn detects_a_row_overwritten_at_a_lower_ballot() {
        let held = image(ballot(3, 2), &entries(ballot(3, 2), 1, b'a'));
        let op = PersistOp::Accept(entries(ballot(2, 1), 1, b'a'));
        assert_eq!(
            violation(MonotonicPromises::default().on_op(identity(1), &held, &op)),
            Some("I3")
        );
    }
}
