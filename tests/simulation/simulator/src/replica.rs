//! A replica: its disk, its state, and its process while it runs.
//!
//! The process contains the real core, and a model of the queues that the real driver keeps for it.
//! `world/execute.rs` executes the outputs of the core.

use std::collections::VecDeque;
use std::rc::Rc;

use paxos::{Chain, Configuration, Core, DiskSeq, Entry, NodeId, Slot};

use crate::environment::clock::Clock;
use crate::environment::disk::{Disk, Image};
use crate::environment::network::Micros;
use crate::invariants::{Identity, Watermarks};
use crate::state::{DiskId, State};

/// Whether a replica can restart.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum DiskStatus {
    Usable,
    /// The disk is wiped, in quarantine or rolled back. The node never votes again.
    Lost,
}

/// A request that has a slot, but is not applied yet.
#[derive(Clone, Copy, Debug)]
pub struct PendingProposal {
    /// Index of the request in the world.
    pub request: usize,
    pub slot: Slot,
    /// The request took effect only if the entry applied in its slot has this chain. Otherwise
    /// another leader has used the slot.
    pub chain: Chain,
}

/// A snapshot that is being fetched.
#[derive(Clone, Debug)]
pub struct Fetch {
    pub from: NodeId,
    /// The slot of the snapshot, once the first chunk has arrived.
    pub slot: Option<Slot>,
    /// The number of chunks that have arrived.
    pub chunks: u32,
    /// When the last chunk was requested.
    pub requested_at: Micros,
    /// When the sender last answered, or was chosen.
    pub last_reply_at: Micros,
}

#[derive(Debug)]
pub struct Process {
    pub core: Core,
    /// The last slot that was queued for the state machine.
    pub queued_to: Slot,
    /// Entries that the state machine has not applied.
    pub queue: VecDeque<Entry>,
    /// The last slot of the group that the state machine is applying.
    pub applying: Option<Slot>,
    pub proposals: Vec<PendingProposal>,
    /// Confirmed reads, and the slot that each must wait for.
    pub reads: Vec<(Slot, usize)>,
    /// The snapshot that other replicas fetch from here.
    pub served_snapshot: Option<Rc<State>>,
    /// Whether the core was last notified that the disk is nearly full.
    pub reported_low_space: bool,
    /// The slot up to which the core was last asked to compact the log.
    pub compacted: Slot,
    /// Models the program of an earlier release. It neither sends nor reads the flag `calm`, and
    /// tells its core of no broken connection, so it never sleeps.
    pub is_sleepless: bool,
}

/// One disk that ever existed, and the process that runs from it.
#[derive(Debug)]
pub struct Replica {
    pub host: usize,
    pub disk: Disk,
    /// `state.db` as its process sees it.
    pub state: State,
    /// `state.db` as a power loss leaves it.
    pub stored: Rc<State>,
    /// `None` while it is down.
    pub process: Option<Process>,
    /// Counts process starts and ends. Events that were scheduled for an earlier process are
    /// dropped.
    pub incarnation: u32,
    pub clock: Clock,
    /// The process handles no event before this time.
    pub paused_until: Micros,
    /// The longest time that the state machine takes to apply a group of entries.
    pub apply_us: Micros,
    pub disk_status: DiskStatus,
    /// The disk is nearly full until this time.
    pub full_until: Micros,
    /// An earlier image of log and state.
    pub backup: Option<Box<(Image, Rc<State>)>>,
    /// The disk was rolled back, and its core has not halted yet.
    pub rolled_back: bool,
    /// A snapshot that is being fetched. The chunks survive a crash.
    pub fetch: Option<Fetch>,
    /// The snapshot has replaced the state, but the log does not follow it yet.
    pub installing: bool,
    /// The replica never starts again in this run.
    pub permanently_down: bool,
}

impl Replica {
    /// A replica with an empty disk.
    #[must_use]
    pub fn new(host: usize, id: DiskId, first: &Configuration, apply_us: Micros) -> Self {
        let state = State::new(first.clone());
        Self {
            host,
            disk: Disk::new(id, first.clone()),
            stored: Rc::new(state.clone()),
            state,
            process: None,
            incarnation: 0,
            clock: Clock::new(10_000 * (host as u64 + 1)),
            paused_until: 0,
            apply_us,
            disk_status: DiskStatus::Usable,
            full_until: 0,
            backup: None,
            rolled_back: false,
            fetch: None,
            installing: false,
            permanently_down: false,
        }
    }

    /// `None` until the disk is registered.
    #[must_use]
    pub const fn id(&self) -> Option<NodeId> {
        self.disk.image.node
    }

    /// The replica as the invariants see it.
    ///
    /// # Panics
    ///
    /// If its disk is not registered. Such a replica does not run.
    #[must_use]
    pub fn identity(&self, index: usize) -> Identity {
        let id = self.id().expect("a running replica is registered");
        Identity {
            index,
            id,
            disk: self.disk.id,
        }
    }

    #[must_use]
    pub fn watermarks(&self) -> Watermarks {
        let decided = self
            .process
            .as_ref()
            .map(|process| process.core.commit_index().0);
        Watermarks {
            compacted: self.disk.image.compacted_to,
            stored: self.stored.slot,
            applied: self.state.slot,
            decided: decided.unwrap_or(self.state.slot),
        }
    }

    /// Whether a power loss would keep this slot, either as a row or in the state.
    #[must_use]
    pub fn holds(&self, slot: Slot) -> bool {
        slot <= self.stored.slot || self.disk.image.holds(slot)
    }

    /// Whether the node can vote, possibly after a restart. A node with a damaged row promises
    /// nothing until the row is repaired.
    #[must_use]
    pub fn can_vote(&self) -> bool {
        self.disk_status == DiskStatus::Usable && self.disk.image.damaged.is_empty()
    }

    #[must_use]
    pub const fn disk_seq(&self) -> DiskSeq {
        self.disk.image.disk_seq
    }

    /// Whether the process runs and is not paused.
    #[must_use]
    pub const fn is_up(&self, now: Micros) -> bool {
        self.process.is_some() && self.paused_until <= now
    }
}
