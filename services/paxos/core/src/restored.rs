//! What the driver passes to a core when a replica starts.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use crate::config::Configuration;
use crate::entry::{Chain, Entry};
use crate::ids::{Ballot, DiskSeq, NodeId, Slot, Timestamp};

/// The identity of a replica, and its configuration.
#[derive(Clone, Debug)]
pub struct Options {
    /// The id that belongs to this disk.
    pub node: NodeId,
    /// The configuration of the active epoch, as stored in the log, or the cluster's initial one. A
    /// node that is not among its voters is a learner.
    pub configuration: Configuration,
    /// Seeds the random waits before elections. Should differ between nodes, so that their
    /// campaigns do not collide.
    pub seed: u64,
}

/// The durable state, read back after a start.
///
/// The stored commit index may lag behind the state machine (rule D4 in `docs/consensus.md`), so
/// `decided` is the higher of that index and the applied slot. The driver applies all rows up to
/// `decided` before it creates the core.
#[derive(Clone, Debug)]
pub struct Restored {
    /// The highest promise; [`Ballot::ZERO`] on a new disk.
    pub promised: Ballot,
    /// The commit index; [`Slot::GENESIS`] on a new disk.
    pub decided: Slot,
    /// The hash of the log up to `decided`.
    pub chain: Chain,
    /// The timestamp of the entry at `decided`; 0 on a new disk.
    pub timestamp: Timestamp,
    /// Accepted rows above `decided`, in slot order.
    pub undecided: Vec<Entry>,
    /// The log no longer holds slots up to this one; [`Slot::GENESIS`] on a new disk.
    pub compacted_to: Slot,
    /// Slots above `decided` whose rows are damaged. A value may have been chosen with the vote
    /// that such a row records, so the node makes no promise until all of them are overwritten
    /// (Alagappan et al., *Protocol-Aware Recovery*, FAST 2018).
    pub damaged: BTreeSet<Slot>,
    /// The transaction count of this disk.
    pub disk_seq: DiskSeq,
    /// For each other node, the highest transaction count seen in its votes and `Ping`s.
    pub witnessed: BTreeMap<NodeId, DiskSeq>,
}

impl Restored {
    /// The state of a new disk.
    #[must_use]
    pub const fn empty() -> Self {
        Self {
            promised: Ballot::ZERO,
            decided: Slot::GENESIS,
            chain: Chain::GENESIS,
            timestamp: Timestamp(0),
            undecided: Vec::new(),
            compacted_to: Slot::GENESIS,
            damaged: BTreeSet::new(),
            disk_seq: DiskSeq(0),
            witnessed: BTreeMap::new(),
        }
    }
}
