//! Identifiers and counters of the protocol, each with its own type.
//!
//! The names follow van Renesse & Altinbüken, *Paxos Made Moderately Complex* (slot, ballot), and
//! Lamport, Malkhi, Zhou, *Reconfiguring a State Machine* (epoch: one configuration).

use core::fmt;

/// A position in the replicated log. Slots are contiguous, across epochs too; the log begins at
/// [`Slot::FIRST`].
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Slot(pub u64);

impl Slot {
    /// The commit index of an empty log.
    ///
    /// Lower slots do not exist. A node that joins later can use the slot of its `RegisterNode`
    /// entry as its id, so the numbers up to [`NodeId::GENESIS_MAX`] are reserved for the ids of
    /// the first voters.
    pub const GENESIS: Self = Self(1023);
    /// The first slot of the log.
    pub const FIRST: Self = Self(1024);

    /// The following slot.
    #[must_use]
    pub const fn next(self) -> Self {
        Self(self.0.saturating_add(1))
    }

    /// The preceding slot. `GENESIS` has none and is returned unchanged.
    #[must_use]
    pub const fn prev(self) -> Self {
        Self(if self.0 <= Self::GENESIS.0 {
            Self::GENESIS.0
        } else {
            self.0.saturating_sub(1)
        })
    }

    /// The number of slots in `(other, self]`; 0 if `other` is not below.
    #[must_use]
    pub const fn distance_above(self, other: Self) -> u64 {
        self.0.saturating_sub(other.0)
    }
}

/// Numbers the periods with a fixed set of voters. A chosen `Seal` ends an epoch.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Epoch(pub u64);

impl Epoch {
    /// The epoch of a cluster's first configuration.
    pub const FIRST: Self = Self(1);

    /// The following epoch.
    #[must_use]
    pub const fn next(self) -> Self {
        Self(self.0.saturating_add(1))
    }
}

/// Counts the elections of an epoch, up to [`crate::limits::ROUND_MAX`].
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Round(pub u64);

/// A replica. An id belongs to one disk and is never reused.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct NodeId(pub u64);

impl NodeId {
    /// The highest id of an initial voter, for drivers that use a slot number as the id of each
    /// later node. The core itself accepts any id.
    pub const GENESIS_MAX: Self = Self(1023);
}

const _: () = assert!(
    NodeId::GENESIS_MAX.0 < Slot::FIRST.0,
    "no first voter has the id of a slot"
);
const _: () = assert!(
    Slot::GENESIS.0 + 1 == Slot::FIRST.0,
    "the log begins right after genesis"
);

/// A leader's term, ordered by epoch, then round, then node.
///
/// *Paxos Made Simple*, section 2.2: proposals are numbered, and no two have the same number.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Ballot {
    /// The epoch whose voters vote on this ballot.
    pub epoch: Epoch,
    /// Higher than every round of this epoch that the owner had seen. Round 0 is reserved for the
    /// node that the `Seal` names to lead the epoch first.
    pub round: Round,
    /// The owner, the only node that proposes at this ballot.
    pub node: NodeId,
}

impl Ballot {
    /// The promise of a new acceptor, below every ballot of every epoch.
    pub const ZERO: Self = Self {
        epoch: Epoch(0),
        round: Round(0),
        node: NodeId(0),
    };
}

/// Numbers the persist requests of one process, from 1. Not durable.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct PersistSeq(pub u64);

/// A disk's transaction count, which keeps growing across restarts. If peers have seen a higher
/// count than the disk has, the disk was rolled back, for example by restoring a copy.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct DiskSeq(pub u64);

/// Milliseconds of a monotonic clock that the driver reads. Its origin has no meaning.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Millis(pub u64);

impl Millis {
    /// The time since `earlier`, in milliseconds; 0 if that is in the future.
    #[must_use]
    pub const fn since(self, earlier: Self) -> u64 {
        self.0.saturating_sub(earlier.0)
    }

    /// The time `ms` milliseconds later.
    #[must_use]
    pub const fn plus(self, ms: u64) -> Self {
        Self(self.0.saturating_add(ms))
    }
}

/// The leader's clock when it proposed an entry, in milliseconds since 1970. Strictly increasing
/// along the log: `max(clock, previous + 1)`. The protocol never uses it for timeouts.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Timestamp(pub u64);

/// Identifies a proposal between driver and core. Chosen by the driver, valid in one process, never
/// sent.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct ProposalToken(pub u64);

/// Identifies a linearizable read between driver and core. Chosen by the driver, valid in one
/// process, never sent.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct ReadToken(pub u64);

macro_rules! show {
    ($($name:ident => $prefix:literal),* $(,)?) => {$(
        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                write!(f, concat!($prefix, "{}"), self.0)
            }
        }
        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                fmt::Display::fmt(self, f)
            }
        }
    )*};
}

show! {
    Slot => "s", Epoch => "e", Round => "", NodeId => "r", PersistSeq => "p",
    Millis => "t", Timestamp => "", ProposalToken => "#",
    DiskSeq => "d", ReadToken => "?",
}

impl fmt::Display for Ballot {
    /// `epoch.round@node`, for example `1.7@r2`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}@r{}", self.epoch.0, self.round.0, self.node.0)
    }
}

impl fmt::Debug for Ballot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}
