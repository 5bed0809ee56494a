//! The kinds of faults, and how often each is drawn.

use std::fmt;
use std::str::FromStr;

/// Declares each kind once, with its name, its weight and its description.
macro_rules! kinds {
    ($($kind:ident = $name:literal weighs $weight:literal: $description:literal),* $(,)?) => {
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
        pub enum Kind {
            $(#[doc = $description] $kind,)*
        }

        impl Kind {
            pub const ALL: &[Self] = &[$(Self::$kind,)*];

            /// The name in `FAULTS=`.
            #[must_use]
            pub const fn name(self) -> &'static str {
                match self { $(Self::$kind => $name,)* }
            }

            /// How many copies of it are in the deck from which steps are drawn.
            #[must_use]
            pub const fn weight(self) -> usize {
                match self { $(Self::$kind => $weight,)* }
            }

            /// One sentence for `--help`.
            #[must_use]
            pub const fn description(self) -> &'static str {
                match self { $(Self::$kind => $description,)* }
            }
        }
    };
}

kinds! {
    Kill = "kill" weighs 2: "Kills a replica (kill -9) and starts it again.",
    KillLeader = "kill-leader" weighs 3: "Kills the leader (kill -9) and starts it again.",
    Pause = "pause" weighs 1: "Pauses a replica (SIGSTOP) and resumes it.",
    PauseLeader = "pause-leader" weighs 1: "Pauses the leader and resumes it.",
    Restart = "restart" weighs 1: "Stops a replica (SIGTERM) and starts it again.",
    Halves = "partition-halves" weighs 1: "Cuts off a minority of the replicas from the others.",
    One = "partition-one" weighs 1: "Cuts off one replica from everything; half of the time it is the leader.",
    OneWay = "partition-one-way" weighs 1: "Cuts off one replica in one direction, so that it can only send or only receive.",
    Chain = "partition-chain" weighs 1: "Arranges the replicas in a row in which each reaches only its neighbours.",
    Delay = "delay" weighs 1: "Delays the traffic between replicas.",
    Loss = "loss" weighs 1: "Loses packets between replicas and breaks some connections.",
    Wipe = "wipe" weighs 1: "Kills a replica and empties its disk; it returns as a new node.",
    DiskFull = "disk-full" weighs 1: "Fills the disk of a replica almost completely for a while.",
    BitFlip = "bit-flip" weighs 1: "Kills a replica and flips bits in its files.",
    Truncate = "truncate" weighs 1: "Kills a replica and cuts off the end of one of its files.",
    Clock = "clock" weighs 1: "Moves the wall clock of a replica forwards or backwards.",
    Gateway = "gateway" weighs 1: "Kills a gateway (kill -9) and starts it again.",
    Storm = "reconnect-storm" weighs 1: "Connects 500 more clients at once, three times; all must become live.",
    Membership = "membership" weighs 1: "Kills the membership service (kill -9) and starts it again.",
    Majority = "majority" weighs 1: "Kills a majority of the voters; until they are back, nothing may be acknowledged.",
    Rolling = "rolling" weighs 1: "Stops and starts every process, one after the other.",
    PowerOne = "power-one" weighs 1: "Cuts the power of a replica: it is killed and loses all unsynced writes.",
    PowerAll = "power-all" weighs 1: "Cuts the power of all replicas at once.",
    Replace = "replace" weighs 3: "Destroys a replica with its disk and starts a new one.",
    Drain = "drain" weighs 1: "Evicts the run's pods from a Kubernetes machine, as far as the disruption budgets allow.",
    Scale = "scale" weighs 1: "Adds two voters on Kubernetes and removes them again.",
}

impl Kind {
    /// Whether it exists on Kubernetes only. Elsewhere it is drawn only if `FAULTS=` names it.
    #[must_use]
    pub const fn needs_kubernetes(self) -> bool {
        matches!(self, Self::Drain | Self::Scale)
    }
}

impl fmt::Display for Kind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl FromStr for Kind {
    type Err = String;

    fn from_str(name: &str) -> Result<Self, String> {
        let found = Self::ALL.iter().find(|kind| kind.name() == name);
        found.copied().ok_or_else(|| {
            let all: Vec<&str> = Self::ALL.iter().map(|kind| kind.name()).collect();
            format!("unknown fault `{name}`; known faults: {}", all.join(", "))
        })
    }
}
