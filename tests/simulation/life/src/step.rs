//! The steps of a life. They contain every random choice, so a list of them can be run again.

use std::fmt;

use proto::v1::{Batch, RegisterNode};

use crate::violation::brief;

#[derive(Clone, PartialEq, Debug)]
pub enum Step {
    Propose(Proposal),
    /// Runs the queries of some accounts and of the gateway, which `seed` selects.
    Inspect {
        seed: u64,
    },
    CheckForDamage,
    /// Closes the file without a commit, opens it, and applies what it lacks from the log.
    Restart,
    /// Replaces the state by its own snapshot, sent as to another replica.
    InstallSnapshot,
    /// Continues as a new cluster that is restored from a backup.
    Restore {
        end_sessions: bool,
    },
    /// Applies the log to a second file, in calls and transactions that `seed` selects.
    Replay {
        seed: u64,
    },
}

/// An entry of the log.
#[derive(Clone, PartialEq, Debug)]
pub struct Proposal {
    /// Slots that shrinking has freed are filled with no-ops, because the ids of files and
    /// reminders contain their slot.
    pub slot: u64,
    /// The leader's clock, milliseconds since 1970.
    pub at_ms: u64,
    /// Whether the transaction ends after this entry.
    pub commits: bool,
    pub content: Content,
}

#[derive(Clone, PartialEq, Debug)]
pub enum Content {
    Batch(Batch),
    Register(RegisterNode),
    /// Begins the next epoch. The first voter starts it.
    Seal {
        voters: [u64; 3],
    },
    Ready,
}

impl Step {
    /// The names of all variants.
    pub(crate) const NAMES: [&str; 7] = [
        "propose", "inspect", "check", "restart", "snapshot", "restore", "replay",
    ];

    pub(crate) const fn name(&self) -> &'static str {
        match self {
            Self::Propose(_) => "propose",
            Self::Inspect { .. } => "inspect",
            Self::CheckForDamage => "check",
            Self::Restart => "restart",
            Self::InstallSnapshot => "snapshot",
            Self::Restore { .. } => "restore",
            Self::Replay { .. } => "replay",
        }
    }
}

impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self::Propose(proposal) = self else {
            return write!(f, "{self:?}");
        };
        let commit = if proposal.commits { ", commit" } else { "" };
        write!(f, "slot {} at {}{commit}: ", proposal.slot, proposal.at_ms)?;
        let Content::Batch(batch) = &proposal.content else {
            return f.write_str(&brief(&proposal.content));
        };
        write!(f, "batch of version {}", batch.version)?;
        for command in &batch.commands {
            write!(f, "\n    {}", brief(command))?;
        }
        Ok(())
    }
}
