//! I5: no node sends `Accepted(b)` after a `Promise` above b.
//!
//! Lamport, *Paxos Made Simple* (2001), section 2.2, P1a.

use paxos::Ballot;

use crate::invariants::{ByNode, Identity};
use crate::violation::{Verdict, ensure};

const NAME: &str = "I5";

/// The highest promise that each node has sent.
#[derive(Clone, Debug, Default)]
pub struct NoAcceptedAfterPromise {
    promised: ByNode<Ballot>,
}

impl NoAcceptedAfterPromise {
    pub fn on_promise(&mut self, identity: Identity, ballot: Ballot) {
        let promised = self.promised.of(identity);
        *promised = ballot.max(*promised);
    }

    pub fn on_accepted(&mut self, identity: Identity, ballot: Ballot) -> Verdict {
        let promised = *self.promised.of(identity);
        ensure!(
            NAME,
            ballot >= promised,
            "{} accepts at {ballot} after promising {promised}",
            identity.id
        );
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::NoAcceptedAfterPromise;
    use crate::invariants::testing::{ballot, identity, violation};

    #[test]
    fn detects_accepting_below_a_promise() {
        let mut order = NoAcceptedAfterPromise::default();
        assert_eq!(order.on_accepted(identity(1), ballot(1, 2)), Ok(()));
        order.on_promise(identity(1), ballot(2, 3));
        assert_eq!(order.on_accepted(identity(1), ballot(2, 3)), Ok(()));
        assert_eq!(
            order.on_accepted(identity(2), ballot(1, 2)),
            Ok(()),
            "another node"
        );
        assert_eq!(
            violation(order.on_accepted(identity(1), ballot(1, 2))),
            Some("I5")
        );
    }
}
