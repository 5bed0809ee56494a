//! I20: no panic, and no halt without an injected cause.
//!
//! The core panics if one of its own assertions (`check.rs`) fails. The panic is caught around the
//! whole run. Yuan et al., *Simple Testing Can Prevent Most Critical Failures* (OSDI 2014): most
//! catastrophic failures come from the handling of errors that were signalled.

use paxos::HaltReason;

use crate::invariants::Identity;
use crate::violation::{Verdict, Violation, ensure};

const NAME: &str = "I20";

/// A core has halted. It may do so only if its disk was rolled back.
pub fn on_halt(identity: Identity, reason: &HaltReason, rolled_back: bool) -> Verdict {
    let designed = matches!(
        reason,
        HaltReason::DiskRolledBack { .. } | HaltReason::DuplicateIdentity { .. }
    );
    ensure!(
        NAME,
        rolled_back && designed,
        "{} halts: {reason:?}",
        identity.id
    );
    Ok(())
}

#[must_use]
pub const fn on_panic(message: String) -> Violation {
    Violation::new(NAME, message)
}

#[cfg(test)]
mod tests {
    use super::{on_halt, on_panic};
    use crate::invariants::testing::{at, ballot, identity, violation};
    use paxos::HaltReason;

    #[test]
    fn allows_a_halt_only_with_an_injected_cause() {
        let reason = HaltReason::DuplicateIdentity {
            ballot: ballot(1, 1),
        };
        assert_eq!(violation(on_halt(identity(1), &reason, false)), Some("I20"));
        assert_eq!(on_halt(identity(1), &reason, true), Ok(()));
        let other = HaltReason::Diverged {
            slot: at(1),
            peer: None,
        };
        assert_eq!(
            violation(on_halt(identity(1), &other, true)),
            Some("I20"),
            "a rolled-back disk does not explain it"
        );
        assert_eq!(
            violation(Err(on_panic("assertion".to_owned()))),
            Some("I20")
        );
    }
}
