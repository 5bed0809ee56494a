//! A *world*: the nodes of a small cluster, and how often each kind of event may happen there.
//!
//! The limits apply to causes, such as campaigns, proposals and crashes. They never apply to
//! messages or to the order of events, so the search covers all of these.

use std::collections::BTreeSet;

use paxos::{Configuration, Epoch, Message, NodeId, Slot};

use crate::violation::Rule;

/// A state that the search must reach. Without its goals a world would pass although the events
/// that it is about never happened.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Goal {
    /// This many slots are decided.
    Decided(u64),
    /// Every node has decided this many slots.
    Everywhere(u64),
    /// Every node has decided this many slots, after all crashes of the world have happened.
    AfterCrashes(u64),
    /// Every node has decided this many slots, after all damage of the world has happened.
    AfterDamage(u64),
    /// The `Ready` of this epoch is decided.
    Ready(u64),
    Read,
    Installed,
    /// This node has entered this epoch.
    Returned(u64, u64),
    /// A disk was lost, and this many slots are decided.
    Lost(u64),
    /// A disk was rolled back, and this many slots are decided.
    RolledBack(u64),
}

/// A step that prepares the first state of the search.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum SetupStep {
    /// This node campaigns.
    Campaign(u64),
    /// A client sends a batch to this node.
    Propose(u64),
    /// An operator requests the world's next voters from this node.
    Reconfigure(u64),
    /// These nodes receive all their messages, and their disks complete all requests.
    Settle(&'static [u64]),
    /// All messages in flight are lost.
    DropMessages,
    /// The disk of this node completes its oldest request.
    Persist(u64),
    /// The log of this node is compacted.
    Compact(u64),
    /// This node crashes, and loses its pending requests and everything in `state.db` that was not
    /// synced.
    Crash(u64),
}

#[derive(Clone, Debug)]
pub struct World {
    /// The name on the command line.
    pub name: &'static str,
    /// A description for `model list`.
    pub about: &'static str,
    pub voters: &'static [u64],
    /// All nodes, including learners and later voters.
    pub nodes: &'static [u64],
    /// The nodes that may campaign.
    pub proposers: &'static [u64],
    /// How many campaigns may begin.
    pub campaigns: u8,
    /// How many batches clients may propose.
    pub proposals: u8,
    /// The first slot that a batch may take, counted from 1.
    pub first_slot: u64,
    /// The last slot that a batch may take, counted from 1; 0 if there are no batches.
    pub slots: u64,
    /// The voters of the second epoch, the third, and so on.
    pub seals: &'static [&'static [u64]],
    /// The last slot that a `Seal` may take, counted from 1.
    pub seal_slots: u64,
    /// How many crashes may happen.
    pub crashes: u8,
    /// The nodes that may crash.
    pub crashing: &'static [u64],
    /// How many crashes may leave a damaged row.
    pub damages: u8,
    /// The nodes whose disks may be lost, rolled back or wiped.
    pub faulty_disks: &'static [u64],
    /// How many disks may be lost for good.
    pub losses: u8,
    /// How many linearizable reads may arrive.
    pub reads: u8,
    /// How many transfers of leadership may be requested.
    pub transfers: u8,
    /// How often a leader, or a voter without admission, may wait for longer than a transfer takes.
    pub waits: u8,
    /// How many compactions may happen.
    pub compactions: u8,
    /// How many snapshots may be installed.
    pub installs: u8,
    /// How many disks may be backed up, and how many rolled back to their backup.
    pub backups: u8,
    /// How many nodes may restart with an empty disk under their old id.
    pub wipes: u8,
    /// Whether nodes exchange `Hello`. If not, every node is admitted at once, and votes carry no
    /// transaction counts.
    pub hello: bool,
    /// Whether the network delivers refusals. If not, they are lost.
    pub nacks: bool,
    /// Whether the network delivers requests for earlier rows. If not, they are lost.
    pub gaps: bool,
    /// Whether a node may be told at any time, truly or not, that a connection broke, or be probed.
    pub doubts: bool,
    /// Whether the core keeps messages of an epoch that it has not entered yet.
    pub early: bool,
    /// Whether decided rows and the end of an epoch are announced by messages. If not, a node may
    /// learn them from any other node at any time. That allows more histories than messages do, but
    /// needs far fewer states.
    pub catch_up_messages: bool,
    /// Whether the core remembers a request for decided rows until it is answered, which snapshots
    /// need. If not, every such request times out at once.
    pub fetching: bool,
    /// Whether all disks are slow. If not, only the disks of nodes that may still crash are.
    pub slow_disks: bool,
    /// Whether messages that their receiver would ignore for ever are removed, which saves states.
    pub drop_futile: bool,
    pub payload_bytes: usize,
    /// The steps before the search.
    pub setup: &'static [SetupStep],
    pub goals: &'static [Goal],
    /// The rules whose violations are reported.
    pub checked_rules: Vec<Rule>,
    /// The rule that this world violates on purpose, by breaking an assumption of the protocol.
    pub expected_violation: Option<Rule>,
}

impl World {
    /// Three voters, two campaigns of node 1 or 2, and two slots. Each world changes what it needs.
    #[must_use]
    pub fn base(name: &'static str, about: &'static str) -> Self {
        Self {
            name,
            about,
            voters: &[1, 2, 3],
            nodes: &[1, 2, 3],
            proposers: &[1, 2],
            campaigns: 2,
            proposals: u8::MAX,
            first_slot: 1,
            slots: 2,
            seals: &[],
            seal_slots: 2,
            crashes: 0,
            crashing: &[1, 2, 3],
            damages: 0,
            faulty_disks: &[],
            losses: 0,
            reads: 0,
            transfers: 0,
            waits: 0,
            compactions: 0,
            installs: 0,
            backups: 0,
            wipes: 0,
            hello: false,
            nacks: false,
            gaps: false,
            doubts: false,
            early: false,
            catch_up_messages: false,
            fetching: false,
            slow_disks: false,
            drop_futile: true,
            payload_bytes: 4,
            setup: &[],
            goals: &[],
            checked_rules: Rule::ALL.to_vec(),
            expected_violation: None,
        }
    }

    #[must_use]
    pub fn genesis(&self) -> Configuration {
        Configuration::first(set(self.voters))
    }

    /// The voters that follow those of this epoch.
    #[must_use]
    pub fn voters_after(&self, epoch: Epoch) -> Option<BTreeSet<NodeId>> {
        let index = usize::try_from(epoch.0.checked_sub(Epoch::FIRST.0)?).ok()?;
        self.seals.get(index).map(|voters| set(voters))
    }

    /// Whether the network delivers such messages. All others are lost.
    #[must_use]
    pub const fn carries(&self, message: &Message) -> bool {
        match message {
            // No time passes, so heartbeats have no effect.
            Message::Ping(_) | Message::Pong(_) => false,
            Message::Nack(_) => self.nacks,
            Message::Gap(_) => self.gaps,
            Message::CatchUp(_) | Message::Rows(_) | Message::EpochEnded(_) => {
                self.catch_up_messages
            }
            _ => true,
        }
    }

    /// The slot with this number, counted from 1.
    #[must_use]
    pub const fn slot(number: u64) -> Slot {
        Slot(Slot::GENESIS.0.saturating_add(number))
    }
}

fn set(nodes: &[u64]) -> BTreeSet<NodeId> {
    nodes.iter().copied().map(NodeId).collect()
}
