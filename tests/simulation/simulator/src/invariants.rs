//! The invariants I1 to I20 of `docs/consensus.md`, one file each. They are checked over the whole
//! history: everything that any node ever sends, writes, decides, applies or answers.
//!
//! The world reports each event to [`Invariants`], and the first violation ends the run. A check
//! looks only at what the event adds, so it costs less than the step that it checks.

pub mod agreement;
pub mod ballots;
pub mod durability;
pub mod execution;
pub mod order;

mod slots;
#[cfg(test)]
mod testing;

use paxos::quorum::Quorum;
use paxos::{
    Ballot, Chain, Configuration, Entry, Epoch, HaltReason, Message, NodeId, PersistOp, Slot,
};

use crate::command::Command;
use crate::environment::disk::Image;
use crate::state::{DiskId, Outcome, State};
use crate::violation::{Verdict, Violation};
use agreement::{Agreement, Epochs, SamePrefix, Validity};
use ballots::{MonotonicPromises, NoAcceptedAfterPromise, OneProposer, OneValue};
pub use durability::Watermarks;
use durability::{
    AcknowledgedIsDurable, ChosenIsDurable, OneDisk, PersistBeforeSend, WatermarkOrder,
};
use execution::Bounds;
use order::{AtMostOnce, LinearizableReads, SessionOrder, SlotOrder};

/// A replica as the invariants see it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Identity {
    /// Its index in the world, which has one replica for every disk that ever existed.
    pub index: usize,
    pub id: NodeId,
    pub disk: DiskId,
}

/// One value per replica, by its index.
#[derive(Clone, Debug)]
struct ByNode<T>(Vec<T>);

impl<T> Default for ByNode<T> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<T: Default> ByNode<T> {
    fn of(&mut self, identity: Identity) -> &mut T {
        if self.0.len() <= identity.index {
            self.0.resize_with(identity.index + 1, T::default);
        }
        &mut self.0[identity.index]
    }
}

/// The parts of the history that several invariants need. Each is recorded by one of them.
#[derive(Clone, Debug, Default)]
pub struct History {
    /// What was chosen and decided.
    pub agreement: Agreement,
    /// What was proposed.
    pub values: OneValue,
    /// The base of each ballot.
    pub slot_order: SlotOrder,
}

/// What a check of one node may consult: the history, and that node's commit index.
#[derive(Clone, Copy, Debug)]
pub struct Context<'a> {
    history: &'a History,
    commit: Slot,
}

impl Context<'_> {
    fn base(&self, ballot: Ballot) -> Option<Slot> {
        self.history.slot_order.base(ballot)
    }

    fn proposed(&self, ballot: Ballot, slot: Slot) -> Option<Chain> {
        self.history.values.proposed(ballot, slot)
    }

    fn settled(&self, slot: Slot) -> Option<Chain> {
        self.history.agreement.settled(slot)
    }
}

/// All checks, and what they have recorded.
#[derive(Clone, Debug)]
pub struct Invariants {
    pub history: History,
    /// What clients, hosts and operators have requested.
    pub validity: Validity,
    promises: MonotonicPromises,
    no_accepted: NoAcceptedAfterPromise,
    persist: PersistBeforeSend,
    durable: ChosenIsDurable,
    acknowledged: AcknowledgedIsDurable,
    prefixes: SamePrefix,
    pub at_most_once: AtMostOnce,
    sessions: SessionOrder,
    pub epochs: Epochs,
    disks: OneDisk,
    pub reads: LinearizableReads,
    watermarks: WatermarkOrder,
    bounds: Bounds,
    proposers: OneProposer,
    /// The first violation.
    pub violation: Option<Violation>,
}

impl Invariants {
    #[must_use]
    pub fn new(first: Configuration) -> Self {
        Self {
            history: History::default(),
            validity: Validity::default(),
            promises: MonotonicPromises::default(),
            no_accepted: NoAcceptedAfterPromise::default(),
            persist: PersistBeforeSend::default(),
            durable: ChosenIsDurable::default(),
            acknowledged: AcknowledgedIsDurable::default(),
            prefixes: SamePrefix::default(),
            at_most_once: AtMostOnce::default(),
            sessions: SessionOrder::default(),
            epochs: Epochs::new(first),
            disks: OneDisk::default(),
            reads: LinearizableReads::default(),
            watermarks: WatermarkOrder::default(),
            bounds: Bounds,
            proposers: OneProposer::default(),
            violation: None,
        }
    }

    /// Keeps the first violation.
    pub fn record(&mut self, verdict: Verdict) {
        if let Err(violation) = verdict {
            self.violation.get_or_insert(violation);
        }
    }

    /// A process starts with this state.
    pub fn on_start(&mut self, identity: Identity, now: Watermarks, state: &State) -> Verdict {
        self.disks.on_start(identity)?;
        self.persist.on_start(identity);
        self.watermarks.on_start(identity, now)?;
        self.on_state(identity, state)
    }

    /// A disk is about to make a change durable. A power loss would keep the state up to `stored`.
    pub fn on_op(
        &mut self,
        identity: Identity,
        image: &Image,
        op: &PersistOp,
        stored: Slot,
    ) -> Verdict {
        self.promises.on_op(identity, image, op)?;
        self.persist.on_op(identity, image, op)?;
        self.watermarks
            .on_op(identity, image, op, stored, &self.history.agreement)?;
        match op {
            PersistOp::Activate { configuration, .. } => {
                self.epochs.on_configuration(configuration)
            }
            PersistOp::Accept(rows) => self.on_rows(identity, image, rows),
            _ => Ok(()),
        }
    }

    fn on_rows(&mut self, identity: Identity, image: &Image, rows: &[Entry]) -> Verdict {
        let mut below: Option<&Entry> = None;
        for row in rows {
            self.epochs.on_row(identity, row)?;
            let follows =
                below.is_some_and(|b| b.ballot == row.ballot && b.slot.next() == row.slot);
            if !follows {
                self.history
                    .slot_order
                    .on_row(identity, image, row, &self.history.agreement)?;
            }
            below = Some(row);
            self.on_vote(identity, row)?;
        }
        Ok(())
    }

    fn on_vote(&mut self, identity: Identity, row: &Entry) -> Verdict {
        let epoch = self.epochs.configuration(row.ballot.epoch);
        let Some(configuration) = epoch.filter(|epoch| epoch.voters.contains(&identity.id)) else {
            return Ok(());
        };
        let quorum = Quorum::new(configuration.voters.len()).majority();
        if self.durable.on_vote(identity, row, quorum) {
            self.history.agreement.on_chosen(row.slot, row.chain)?;
        }
        Ok(())
    }

    /// Process `incarnation` of a node sends a message. `image` is its durable log, and `commit`
    /// its commit index. Returns whether the message proposes a known value at a higher ballot.
    pub fn on_send(
        &mut self,
        identity: Identity,
        incarnation: u32,
        message: &Message,
        image: &Image,
        commit: Slot,
    ) -> Result<bool, Violation> {
        let mut reproposed = false;
        match message {
            Message::Ping(_) | Message::Pong(_) => return Ok(false),
            Message::Prepare(prepare) => {
                self.epochs.on_vote(identity, prepare.ballot.epoch, image)?;
            }
            Message::Accept(accept) => {
                self.epochs.on_vote(identity, accept.ballot.epoch, image)?;
                self.history.slot_order.on_accept(accept)?;
                reproposed = self.history.values.on_accept(identity, accept)?;
            }
            Message::Promise(promise) => {
                self.on_voter(identity, promise.ballot.epoch, image)?;
                self.promises.on_promise(identity, promise.ballot)?;
                self.no_accepted.on_promise(identity, promise.ballot);
            }
            Message::Accepted(accepted) => {
                self.on_voter(identity, accepted.ballot.epoch, image)?;
                self.no_accepted.on_accepted(identity, accepted.ballot)?;
            }
            Message::Confirmed(confirmed) => {
                self.on_voter(identity, confirmed.ballot.epoch, image)?;
            }
            Message::EpochEnded(ended) => self.epochs.on_ended(identity, ended.epoch)?,
            Message::Rows(rows) => {
                for entry in &rows.entries {
                    self.on_decided(identity, entry.slot, entry.chain)?;
                }
            }
            _ => {}
        }
        self.proposers.on_send(identity, incarnation, message)?;
        self.bounds.on_send(identity, message, commit)?;
        let context = Context {
            history: &self.history,
            commit,
        };
        self.persist.on_send(identity, message, image, &context)?;
        Ok(reproposed)
    }

    fn on_voter(&self, identity: Identity, epoch: Epoch, image: &Image) -> Verdict {
        self.epochs.on_vote(identity, epoch, image)?;
        self.disks.on_vote(identity)
    }

    /// The commit index of a node has reached a slot.
    pub fn on_decided(&mut self, identity: Identity, slot: Slot, chain: Chain) -> Verdict {
        self.history.agreement.on_decided(slot, chain)?;
        self.durable
            .on_decided(identity, slot, chain, &self.history.agreement)
    }

    /// A node has applied an entry. `state` is the state after it.
    pub fn on_applied(
        &mut self,
        identity: Identity,
        entry: &Entry,
        outcome: &Outcome,
        state: &State,
    ) -> Verdict {
        self.on_decided(identity, entry.slot, entry.chain)?;
        self.validity.on_applied(entry)?;
        self.history.slot_order.on_applied(entry)?;
        self.epochs.on_applied(entry)?;
        self.at_most_once.on_applied(entry.slot, outcome)?;
        self.sessions.on_applied(entry.slot, outcome)?;
        self.on_state(identity, state)
    }

    /// The state of a node was changed by an entry, a restart or a snapshot.
    pub fn on_state(&mut self, identity: Identity, state: &State) -> Verdict {
        let prefix = (state.slot, state.chain);
        self.epochs.on_configuration(&state.configuration)?;
        self.prefixes
            .on_state(identity, prefix, state.digest, &self.history.agreement)
    }

    /// A core has handled an input. `requests` counts those that its disk has not completed.
    pub fn on_step(&mut self, identity: Identity, now: Watermarks, requests: usize) -> Verdict {
        self.watermarks.on_step(identity, now)?;
        let unapplied = now.decided.distance_above(now.applied);
        self.bounds.on_queues(identity, requests, unapplied)
    }

    /// Process `incarnation` of a node has become leader.
    pub fn on_leading(&mut self, identity: Identity, incarnation: u32, ballot: Ballot) -> Verdict {
        self.proposers.on_leading(identity, incarnation, ballot)?;
        self.epochs.on_leading(ballot)
    }

    /// A new leader has dropped reported rows, beginning at slot `from`.
    pub fn on_suffix_dropped(&self, identity: Identity, from: Slot, hole: bool) -> Verdict {
        self.history
            .slot_order
            .on_suffix_dropped(identity, from, hole)
    }

    /// A node reports that the history of a peer differs from its own.
    pub fn on_differs(&self, identity: Identity, slot: Slot, peer: NodeId) -> Verdict {
        self.history.agreement.on_differs(identity, slot, peer)
    }

    /// A core has halted. `rolled_back`: its disk was rolled back before.
    pub fn on_halt(&self, identity: Identity, reason: &HaltReason, rolled_back: bool) -> Verdict {
        execution::i20_no_halt::on_halt(identity, reason, rolled_back)
    }

    /// A client was notified that its command took effect in this slot.
    pub fn on_acknowledged(&mut self, command: Command, slot: Slot) {
        self.acknowledged.on_acknowledged(command, slot);
        self.reads.on_acknowledged(slot);
    }

    /// Called at the end of a run, when every healed node has applied everything up to `decided`.
    pub fn at_end(&self, decided: Slot) -> Verdict {
        self.acknowledged.at_end(&self.at_most_once, decided)
    }

    /// Called at the end of a run for each decided slot. `holders` counts the voters that have it
    /// on disk, `lost` those whose disks are lost.
    pub fn at_end_slot(&self, slot: Slot, holders: usize, lost: usize, quorum: usize) -> Verdict {
        self.durable.at_end(slot, holders, lost, quorum)
    }

    /// Called at the end of a run with the length of each log.
    pub fn at_end_log(&self, identity: Identity, rows: usize, limit: u64) -> Verdict {
        self.bounds.at_end(identity, rows, limit)
    }
}
