//! I8: an acknowledged command is decided, and still in effect at the end of the run (D5).
//!
//! Jepsen calls a violation a *lost update* (Kingsbury, Alvaro, *Elle*, VLDB 2020).

use paxos::Slot;

use crate::command::Command;
use crate::invariants::order::AtMostOnce;
use crate::violation::{Verdict, ensure};

const NAME: &str = "I8";

#[derive(Clone, Debug, Default)]
pub struct AcknowledgedIsDurable {
    acknowledged: Vec<(Command, Slot)>,
}

impl AcknowledgedIsDurable {
    /// A client was notified that its command took effect in this slot.
    pub fn on_acknowledged(&mut self, command: Command, slot: Slot) {
        self.acknowledged.push((command, slot));
    }

    /// Called at the end of a run. All healed nodes have applied everything up to `decided`.
    pub fn at_end(&self, at_most_once: &AtMostOnce, decided: Slot) -> Verdict {
        for (command, slot) in &self.acknowledged {
            let effect = at_most_once.effect(command.client, command.cid);
            ensure!(
                NAME,
                effect == Some(*slot) && *slot <= decided,
                "client {}: {slot} was acknowledged for command {}, but it took effect at \
                 {effect:?}, with {decided} applied",
                command.client,
                command.cid
            );
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::AcknowledgedIsDurable;
    use crate::invariants::order::AtMostOnce;
    use crate::invariants::testing::{at, command, violation};
    use crate::state::Outcome;

    #[test]
    fn detects_an_acknowledged_command_without_effect() {
        let (mut acknowledged, mut at_most_once) =
            (AcknowledgedIsDurable::default(), AtMostOnce::default());
        let done = Outcome::Done {
            command: command(0),
            slot: at(3),
            repeated: false,
        };
        at_most_once.on_applied(at(3), &done).expect("once");
        acknowledged.on_acknowledged(command(0), at(3));
        assert_eq!(acknowledged.at_end(&at_most_once, at(3)), Ok(()));
        assert_eq!(
            violation(acknowledged.at_end(&at_most_once, at(2))),
            Some("I8"),
            "the slot is not applied"
        );
        acknowledged.on_acknowledged(command(1), at(2));
        assert_eq!(
            violation(acknowledged.at_end(&at_most_once, at(3))),
            Some("I8"),
            "the command never took effect"
        );
    }
}
