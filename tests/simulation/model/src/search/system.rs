//! The state space that stateright searches: nodes, a network, and the history.
//!
//! The network is the set of all messages ever sent. Each may be delivered in any order, any number
//! of times, or never. A state consists of ids only, which refer to the tables of its [`System`].

use std::collections::BTreeSet;

use paxos::{EntryKind, Epoch, NodeId, ReadToken, Slot};

use crate::node::Node;
use crate::node::disk::Applied;
use crate::search::history::{History, Value};
use crate::search::summary::{Envelope, MessageSummary, NodeSummary};
use crate::search::tables::{Interner, Memo};
use crate::violation::Violation;
use crate::world::{Goal, World};

/// The id of a node whose disk is lost for good.
pub(crate) const LOST: u32 = u32::MAX;

/// How much of each limit of the world is used.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Spent {
    pub(crate) campaigns: u8,
    pub(crate) proposals: u8,
    pub(crate) crashes: u8,
    pub(crate) losses: u8,
    pub(crate) reads: u8,
    pub(crate) transfers: u8,
    pub(crate) compactions: u8,
    pub(crate) installs: u8,
    pub(crate) backups: u8,
    pub(crate) rollbacks: u8,
    pub(crate) wipes: u8,
    pub(crate) waits: u8,
    pub(crate) damages: u8,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct State {
    /// The id of each node's state, in the order of [`World::nodes`].
    pub(crate) nodes: Vec<u32>,
    /// The ids of all messages, in ascending order.
    pub(crate) network: Vec<u32>,
    pub(crate) history: u32,
    pub(crate) spent: Spent,
    /// The id of the violation. No actions follow it.
    pub(crate) violation: Option<u32>,
}

/// One transition between states.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Action {
    /// The node, as an index into [`World::nodes`].
    pub(crate) at: u8,
    pub(crate) kind: ActionKind,
}

/// As [`crate::node::Step`], but with ids and node indices, and with actions that concern other
/// nodes.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum ActionKind {
    /// Delivers this message.
    Deliver(u32),
    Persisted,
    Crash(u8, bool),
    /// A crash damages the row in this slot, counted from 1.
    Damage(u8),
    Campaign,
    Propose,
    Reconfigure,
    /// A linearizable read with this number arrives.
    Read(u8),
    /// An operator requests a transfer of leadership to this node.
    Transfer(u8),
    Compact,
    /// Installs this snapshot, after so many pending requests have become durable.
    Install(u32, u8),
    /// Learns something from this node without a message.
    Learn(u8, Learned),
    BackUp,
    RollBack,
    Wipe,
    Wait,
    /// The connection from this node seems broken.
    ConnectionLost(u8),
    Probe,
    /// The disk is lost for good.
    LoseDisk,
}

/// See [`World::catch_up_messages`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Learned {
    /// The epoch of the learning node has ended.
    EpochEnded,
    /// This many of the decided rows that the learning node lacks.
    Rows(u8),
}

/// The effects of a step, as ids.
#[derive(Debug)]
pub(crate) struct StepResult {
    pub(crate) node: u32,
    pub(crate) sent: Vec<u32>,
    pub(crate) learned: Vec<(Value, Epoch)>,
    pub(crate) read: Vec<(ReadToken, Slot)>,
    pub(crate) proposed: Option<Slot>,
    pub(crate) refused: bool,
    pub(crate) violation: Option<u32>,
    pub(crate) died: bool,
    pub(crate) applied: Slot,
}

/// A world, and the tables of everything that was found in it.
#[derive(Debug)]
pub struct System {
    pub world: World,
    pub(crate) genesis: BTreeSet<NodeId>,
    pub(crate) nodes: Interner<Node, NodeSummary>,
    pub(crate) messages: Interner<Envelope, MessageSummary>,
    pub(crate) histories: Interner<History, ()>,
    pub(crate) violations: Interner<Violation, ()>,
    pub(crate) snapshots: Interner<Applied, ()>,
    pub(crate) steps: Memo<(u32, ActionKind), StepResult>,
}

impl System {
    #[must_use]
    pub fn new(world: World) -> Self {
        Self {
            genesis: world.genesis().voters,
            world,
            nodes: Interner::new(NodeSummary::of),
            messages: Interner::new(MessageSummary::of),
            histories: Interner::new(|_| ()),
            violations: Interner::new(|_| ()),
            snapshots: Interner::new(|_| ()),
            steps: Memo::default(),
        }
    }

    /// The number of distinct node states, messages, and steps of a node.
    #[must_use]
    pub fn sizes(&self) -> (usize, usize, usize) {
        (self.nodes.len(), self.messages.len(), self.steps.len())
    }

    #[must_use]
    pub fn violation(&self, state: &State) -> Option<&Violation> {
        state.violation.map(|number| self.violations.get(number))
    }

    pub(crate) fn id(&self, index: u8) -> NodeId {
        let id = self.world.nodes.get(usize::from(index));
        NodeId(id.copied().unwrap_or_default())
    }

    /// The index of a node in [`World::nodes`].
    pub(crate) fn index_of(&self, id: NodeId) -> Option<u8> {
        let mut indices = (0_u8..).zip(self.world.nodes);
        indices.find(|(_, node)| **node == id.0).map(|(at, _)| at)
    }

    /// The id and summary of a node's state; `None` if its disk is lost.
    pub(crate) fn node_at(&self, state: &State, index: u8) -> Option<(u32, &NodeSummary)> {
        let number = *state.nodes.get(usize::from(index))?;
        (number != LOST).then(|| (number, self.nodes.derived(number)))
    }

    /// The id of the snapshot that a node can serve.
    pub(crate) fn snapshot_of(&self, node: u32) -> u32 {
        self.snapshots.intern(self.nodes.get(node).applied.clone())
    }

    /// Whether a state reaches a goal.
    #[must_use]
    pub fn reaches(&self, state: &State, goal: Goal) -> bool {
        let history = self.histories.get(state.history);
        let count = u64::try_from(history.decided.len()).unwrap_or(u64::MAX);
        let has = |index: u8, slots: u64| {
            let node = self.node_at(state, index);
            node.is_none_or(|(_, node)| node.decided.0 >= World::slot(slots))
        };
        let mut indices = (0_u8..).zip(self.world.nodes).map(|(at, _)| at);
        match goal {
            Goal::Decided(slots) => count >= slots,
            Goal::Everywhere(slots) => indices.all(|index| has(index, slots)),
            Goal::Ready(epoch) => {
                let readies = history.decided.iter();
                let readies = readies.filter(|value| value.kind == EntryKind::Ready);
                u64::try_from(readies.count()).unwrap_or(u64::MAX) >= epoch.saturating_sub(1)
            }
            Goal::AfterCrashes(slots) => {
                state.spent.crashes == self.world.crashes && indices.all(|index| has(index, slots))
            }
            Goal::AfterDamage(slots) => {
                let bounded = state.spent.damages == self.world.damages;
                bounded && indices.all(|index| has(index, slots))
            }
            Goal::Read => history.answered,
            Goal::Installed => state.spent.installs > 0,
            Goal::Returned(node, epoch) => {
                let index = self.index_of(NodeId(node));
                let node = index.and_then(|index| self.node_at(state, index));
                node.is_some_and(|(_, node)| node.epoch >= Epoch(epoch))
            }
            Goal::Lost(slots) => state.spent.losses > 0 && count >= slots,
            Goal::RolledBack(slots) => state.spent.rollbacks > 0 && count >= slots,
        }
    }
}
