//! The whole state machine under random use: one seed is the life of one team.
//!
//! The generator draws commands of every kind, by and about every kind of account, with edge
//! numbers, retries, passing time and upgrades of the batch version. The real `machine` applies
//! them. In between, the replica is restarted, checked for damage, replaced by its snapshot,
//! restored from its backup, rebuilt from its log, and read by its users.
//!
//! No model predicts the result of a command. These invariants hold instead:
//!
//! | Invariant | Meaning |
//! |---|---|
//! | `no-error`, `no-panic` | Every command has a result or a refusal, and every query and check succeeds. |
//! | `same-state` | The same log gives the same answers, effects and digest, however it was applied. |
//! | `once` | A retry gets the first answer, and posts no second message. |
//! | `permitted` | No command is accepted from an account without the permission. |
//! | `private` | No query shows what the table of permissions forbids, or a deleted text. |
//! | `readable` | A member can read the room. |
//! | `ends-with-parent` | No token works after the end of the token that created it, or expires later. |
//! | `counts-once` | No code, recovery code, challenge or password link is accepted twice. |
//! | `second-factor` | An account with a second factor gets no session without it. |
//! | `as-granted` | Each person has the role and the state that accepted commands gave; no provider demotes an owner. |
//! | `key-once` | An imported message is stored once. |
//! | `as-due` | Retention and erasure delete exactly what is due. |
//! | `preserved` | An owner can export everything that a legal hold covers, whatever commands follow. |
//! | `manageable` | Someone can rename each active room, and appoint a manager for it. |
//! | `unread` | A room's unread count matches its messages. |
//! | `erased` | An erased account keeps no personal details. |
//!
//! To add a command, give it a weight and a batch version in `kind.rs`, and draw its fields in
//! `generator/bodies.rs`.

#![allow(
    clippy::needless_update,
    reason = "a new field of a message must not break the generator"
)]

mod limits;

// What happens.
mod generator;
mod kind;
mod origin;
mod step;

// What it happens to.
mod backup;
mod life;
mod replica;

// How it is judged.
mod coverage;
mod marks;
mod oracle;
mod shrink;
mod team;
mod violation;

#[cfg(test)]
mod tests;

use std::panic::{AssertUnwindSafe, catch_unwind};

use crate::generator::Generator;
use crate::life::Life;
use crate::violation::Checked;

pub use crate::coverage::Coverage;
pub use crate::life::Report;
pub use crate::origin::Origin;
pub use crate::step::{Content, Proposal, Step};
pub use crate::violation::Violation;

/// A life that has ended.
#[derive(Debug)]
pub struct Run {
    pub origin: Origin,
    /// After a violation, the last step is the one that found it.
    pub steps: Vec<Step>,
    pub result: Result<Report, Violation>,
}

impl Run {
    /// Generates and runs the life of a seed, until its end or its first violation.
    #[must_use]
    pub fn of_seed(seed: u64) -> Self {
        let origin = Origin::of_seed(seed);
        let mut steps = Vec::new();
        let result = catching_panics(|| {
            let mut generator = Generator::new(seed, origin);
            let mut life = Life::begin(origin)?;
            while let Some(step) = generator.next_step(&life.team, life.replica.applied()) {
                steps.push(step.clone());
                life = life.take(&step)?;
            }
            life.end()
        });
        Self {
            origin,
            steps,
            result,
        }
    }

    /// Runs steps that are known already.
    #[must_use]
    pub fn of_steps(origin: Origin, steps: Vec<Step>) -> Self {
        let result = catching_panics(|| Life::after(origin, &steps)?.end());
        Self {
            origin,
            steps,
            result,
        }
    }

    /// A run with fewer steps that violates the same invariant. A run without a violation stays as
    /// it is.
    #[must_use]
    pub fn shrunk(self) -> Self {
        let Some(invariant) = self.violated() else {
            return self;
        };
        let origin = self.origin;
        let steps = shrink::shrink(self.steps, |steps| {
            Self::of_steps(origin, steps.to_vec()).violated() == Some(invariant)
        });
        Self::of_steps(origin, steps)
    }

    fn violated(&self) -> Option<&'static str> {
        let violation = self.result.as_ref().err();
        violation.map(|violation| violation.invariant)
    }
}

fn catching_panics(run: impl FnOnce() -> Checked<Report>) -> Checked<Report> {
    catch_unwind(AssertUnwindSafe(run)).unwrap_or_else(|panic| {
        let formatted = panic.downcast_ref::<String>().map(String::as_str);
        let message = formatted.or_else(|| panic.downcast_ref::<&str>().copied());
        Err(Violation {
            invariant: "no-panic",
            found: message.unwrap_or("a panic without a message").to_owned(),
        })
    })
}
