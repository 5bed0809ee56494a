//! I11: the commands of a client session take effect in order, without a gap.
//!
//! Lamport, *How to Make a Multiprocessor Computer That Correctly Executes Multiprocess Programs*
//! (1979), for program order; Hunt et al., *ZooKeeper* (ATC 2010), section 2.3, for FIFO client
//! order.

use std::collections::BTreeMap;

use paxos::Slot;

use crate::state::Outcome;
use crate::violation::{Verdict, ensure};

const NAME: &str = "I11";

/// The last command of each client session.
#[derive(Clone, Debug, Default)]
pub struct SessionOrder {
    last: BTreeMap<Slot, u32>,
    /// The highest slot that any node has applied. Lower slots were checked before.
    highest: Slot,
}

impl SessionOrder {
    pub fn on_applied(&mut self, at: Slot, outcome: &Outcome) -> Verdict {
        if at <= self.highest {
            return Ok(());
        }
        self.highest = at;
        if let Outcome::Done {
            command,
            repeated: false,
            ..
        } = outcome
            && let Some((session, number)) = command.session
        {
            let last = self.last.entry(session).or_default();
            let before = *last;
            *last = number;
            ensure!(
                NAME,
                number == before + 1,
                "client session {session}: command {number} takes effect at {at}, after \
                 {before}"
            );
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::SessionOrder;
    use crate::command::Command;
    use crate::invariants::testing::{at, violation};
    use crate::state::Outcome;

    #[test]
    fn detects_a_gap_or_a_repeated_number() {
        let done = |slot, number| {
            let command = Command {
                client: 0,
                cid: number,
                session: Some((at(1), number)),
            };
            Outcome::Done {
                command,
                slot: at(slot),
                repeated: false,
            }
        };
        let mut order = SessionOrder::default();
        assert_eq!(order.on_applied(at(2), &done(2, 1)), Ok(()));
        assert_eq!(order.on_applied(at(3), &done(3, 2)), Ok(()));
        assert_eq!(
            order.on_applied(at(2), &done(2, 1)),
            Ok(()),
            "applied by another node"
        );
        assert_eq!(
            violation(order.clone().on_applied(at(4), &done(4, 4))),
            Some("I11")
        );
        assert_eq!(violation(order.on_applied(at(4), &done(4, 2))), Some("I11"));
    }
}
