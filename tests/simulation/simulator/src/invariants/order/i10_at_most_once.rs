//! I10: a command, identified by client and `cid`, takes effect at most once. Each retry is
//! answered with the slot of the first execution.
//!
//! Liskov, Cowling, *Viewstamped Replication Revisited* (2012), section 4.1, describe the client
//! table. Here it is part of the replicated state, so it survives snapshots and changes of leader.

use paxos::Slot;

use crate::state::Outcome;
use crate::violation::{Verdict, ensure};

const NAME: &str = "I10";

#[derive(Clone, Debug, Default)]
pub struct AtMostOnce {
    /// The slot of each command, by client and `cid`.
    effects: Vec<Vec<Option<Slot>>>,
}

impl AtMostOnce {
    pub fn on_applied(&mut self, at: Slot, outcome: &Outcome) -> Verdict {
        let Outcome::Done {
            command,
            slot,
            repeated,
        } = outcome
        else {
            return Ok(());
        };
        let (client, cid) = (command.client, command.cid);
        let known = *self.entry(client, cid).get_or_insert(*slot);
        let named = if *repeated { *slot } else { at };
        ensure!(
            NAME,
            known == *slot && known == named,
            "command {cid} of client {client} takes effect at {at}, but did at {known} before"
        );
        Ok(())
    }

    /// The slot in which a command took effect.
    #[must_use]
    pub fn effect(&self, client: u16, cid: u32) -> Option<Slot> {
        let of_client = self.effects.get(usize::from(client))?;
        of_client.get(cid as usize).copied().flatten()
    }

    fn entry(&mut self, client: u16, cid: u32) -> &mut Option<Slot> {
        let (client, cid) = (usize::from(client), cid as usize);
        if self.effects.len() <= client {
            self.effects.resize(client + 1, Vec::new());
        }
        let of_client = &mut self.effects[client];
        if of_client.len() <= cid {
            of_client.resize(cid + 1, None);
        }
        &mut of_client[cid]
    }
}

#[cfg(test)]
mod tests {
    use super::AtMostOnce;
    use crate::invariants::testing::{at, command, violation};
    use crate::state::Outcome;

    #[test]
    fn detects_a_second_effect_of_one_command() {
        let mut at_most_once = AtMostOnce::default();
        let done = |slot, repeated| Outcome::Done {
            command: command(5),
            slot: at(slot),
            repeated,
        };
        assert_eq!(at_most_once.on_applied(at(1), &done(1, false)), Ok(()));
        assert_eq!(
            at_most_once.on_applied(at(1), &done(1, false)),
            Ok(()),
            "applied by another node"
        );
        assert_eq!(
            at_most_once.on_applied(at(4), &done(1, true)),
            Ok(()),
            "a retry"
        );
        assert_eq!(
            violation(at_most_once.on_applied(at(5), &done(5, false))),
            Some("I10")
        );
        assert_eq!(
            violation(at_most_once.on_applied(at(6), &done(2, true))),
            Some("I10")
        );
    }
}
