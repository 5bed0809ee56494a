//! Measures the paths that every message takes, each on its own and without a network.
//!
//! The program `hotpaths` counts the instructions of a step with callgrind, and compares them with
//! `baseline.json`. Unlike times, these counts do not depend on what else the machine does.

mod core;
mod count;
mod frame;
mod machine;
mod wal;

use anyhow::Result;

pub use count::{Measurement, baseline, count, verdict};

/// Messages per slot under moderate load.
pub const MESSAGES_PER_SLOT: u64 = 16;
/// Slots per transaction of the state machine, at some hundred slots per second.
pub const SLOTS_PER_TRANSACTION: u64 = 10;
/// The length of a message.
pub const MESSAGE_BYTES: usize = 128;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, clap::ValueEnum)]
pub enum Hotpath {
    /// One slot through three cores: proposed, accepted by all, decided and applied.
    Core,
    /// One slot of 16 messages into `log.db`, with its `fsync`.
    Wal,
    /// One slot of 16 messages into `state.db`, in its own transaction.
    Machine,
    /// As `Machine`, but [`SLOTS_PER_TRANSACTION`] slots share a transaction.
    Shared,
    /// One event as the frame for all readers of a room.
    Frame,
}

impl Hotpath {
    pub const ALL: [Self; 5] = [
        Self::Core,
        Self::Wal,
        Self::Machine,
        Self::Shared,
        Self::Frame,
    ];

    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Core => "core",
            Self::Wal => "wal",
            Self::Machine => "machine",
            Self::Shared => "shared",
            Self::Frame => "frame",
        }
    }

    /// Prepares a path, and returns a closure that executes one step.
    ///
    /// # Errors
    ///
    /// If a temporary file cannot be created.
    pub fn prepare(self) -> Result<Box<dyn FnMut() -> Result<()>>> {
        Ok(match self {
            Self::Core => core::steps()?,
            Self::Wal => wal::steps()?,
            Self::Machine => machine::steps(1)?,
            Self::Shared => machine::steps(SLOTS_PER_TRANSACTION)?,
            Self::Frame => frame::steps(),
        })
    }
}

/// A text of [`MESSAGE_BYTES`] bytes that begins with a number.
fn body(number: u64) -> String {
    format!("{number:<MESSAGE_BYTES$}")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A path that fails after some steps, or does nothing more, would give wrong counts.
    #[test]
    fn executes_many_steps_of_every_path() {
        assert_eq!(body(7).len(), MESSAGE_BYTES);
        for path in Hotpath::ALL {
            let mut step = path.prepare().unwrap();
            for _ in 0..600 {
                step().unwrap_or_else(|error| panic!("{}: {error:#}", path.name()));
            }
        }
    }
}
