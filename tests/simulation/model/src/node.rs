//! One node: the real core, a model of its disk, and the requests between them.
//!
//! This module is the driver of the core. It executes one [`Step`], with all outputs of the core in
//! order, and compares what the node sends with what its disk holds. No time passes, except in
//! [`Step::Wait`].

pub mod disk;
pub mod persist_before_send;
mod run;

use std::collections::VecDeque;
use std::panic::{AssertUnwindSafe, catch_unwind};

use bytes::Bytes;
use paxos::limits::{ADMISSION_WAIT_MS, STUCK_MS, TRANSFER_TIMEOUT_MS};
use paxos::{
    Core, DiskSeq, Entry, EntryKind, Input, Message, Millis, NodeId, Options, PersistOp,
    PersistSeq, ProposalToken, ReadToken, Slot, Timestamp,
};

use crate::node::disk::{Applied, Disk};
use crate::violation::Violation;
use crate::world::World;
use run::{Run, assertion};

/// The time of all steps.
const NOW: Millis = Millis(1_000_000);
/// The time of [`Step::Wait`].
const LATER: Millis = Millis(NOW.0 + 3 * TRANSFER_TIMEOUT_MS / 2);

const _: () = assert!(
    LATER.0 - NOW.0 < STUCK_MS && LATER.0 - NOW.0 > ADMISSION_WAIT_MS,
    "a leader that waits still leads, and a waiting node is admitted by a majority"
);

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Node {
    pub core: Core,
    pub disk: Disk,
    /// Requests of the core that are not durable yet, in order.
    pub in_flight: VecDeque<Vec<PersistOp>>,
    /// The state machine in memory.
    pub applied: Applied,
    /// The number of restarts. It makes the batches of each process different.
    pub incarnation: u8,
    /// The lowest slot at which the core has requested a snapshot.
    pub needed_snapshot: Option<Slot>,
    /// An earlier state of the disk.
    pub backup: Option<Box<Disk>>,
}

/// An event at one node.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Step {
    Deliver(NodeId, Message),
    /// The oldest request becomes durable, and the core is notified.
    Persisted,
    /// The process crashes and restarts. This many pending requests have become durable; if the flag
    /// is set, `state.db` keeps what was not synced.
    Crash(usize, bool),
    /// The process crashes and restarts, and the row in this slot is damaged.
    Damage(Slot),
    Campaign,
    /// A batch of a client arrives.
    Propose,
    /// An operator requests the next voters of the world.
    Reconfigure,
    Read(ReadToken),
    /// An operator requests a transfer of leadership to this node.
    Transfer(NodeId),
    /// `state.db` is synced, and the log is compacted up to it.
    Compact,
    /// A snapshot is installed, after this many pending requests have become durable.
    Install(Applied, usize),
    /// Time passes for this node only: longer than a transfer of leadership may take, but shorter
    /// than an election timeout.
    Wait,
    /// The driver reports that the connection from this node broke.
    ConnectionLost(NodeId),
    /// The driver requests a heartbeat round.
    Probe,
    /// The disk is backed up.
    BackUp,
    /// The disk is replaced by its backup.
    RollBack,
    /// The node restarts with an empty disk under its old id. The protocol forbids that, and the
    /// world `amnesia` shows why.
    Wipe,
}

/// The effects of a step.
#[derive(Debug)]
pub struct Effects {
    /// The node after the step.
    pub node: Node,
    pub sent: Vec<(NodeId, Message)>,
    /// The entries that were decided, in slot order.
    pub learned: Vec<Entry>,
    /// Reads that were answered, each from the state after a slot.
    pub read: Vec<(ReadToken, Slot)>,
    /// The slot of a new proposal.
    pub proposed: Option<Slot>,
    /// Whether the core refused the step, so that it does not count as one.
    pub refused: bool,
    pub violations: Vec<Violation>,
    /// Whether an assertion of the core failed.
    pub died: bool,
}

impl Node {
    /// Starts a node on an empty disk.
    #[must_use]
    pub fn first(id: NodeId, world: &World) -> Effects {
        start(id, Disk::empty(world.genesis()), 0, None, Vec::new(), world)
    }

    /// Executes one step.
    #[must_use]
    pub fn take(&self, id: NodeId, step: &Step, world: &World) -> Effects {
        match step {
            Step::Crash(kept, state_kept) => self.crash(id, *kept, *state_kept, world),
            Step::Damage(slot) => {
                let mut disk = self.disk.clone();
                let damaged = disk.damage(*slot);
                let again = self.incarnation + 1;
                let mut effects = start(id, disk, again, self.backup.clone(), Vec::new(), world);
                effects.refused = !damaged;
                effects
            }
            Step::Install(base, kept) => self.install(id, base, *kept, world),
            Step::RollBack => {
                let disk = self.backup.as_deref().cloned();
                let disk = disk.unwrap_or_else(|| self.disk.clone());
                start(id, disk, self.incarnation + 1, None, Vec::new(), world)
            }
            Step::Wipe => {
                let disk = Disk::empty(world.genesis());
                start(id, disk, self.incarnation + 1, None, Vec::new(), world)
            }
            Step::Deliver(from, message) => {
                let (from, message) = (*from, message.clone());
                self.run_input(id, Input::Message { from, message }, world)
            }
            Step::Read(token) => {
                let mut run = Run::new(self.clone(), id, world);
                run.reading = Some(*token);
                run.input(Input::Read { token: *token });
                run.finish()
            }
            Step::Transfer(to) => self.run_input(id, Input::TransferLeadership { to: *to }, world),
            Step::ConnectionLost(peer) => {
                self.run_input(id, Input::ConnectionLost { peer: *peer }, world)
            }
            Step::Probe => self.run_input(id, Input::Probe, world),
            Step::Propose => self.run_input(id, self.proposal(id, world), world),
            Step::Reconfigure => self.reconfigure(id, world),
            Step::Persisted => self.persisted(id, world),
            Step::Campaign => {
                let mut run = Run::new(self.clone(), id, world);
                run.refused = !run.core(Core::model_campaign).unwrap_or(true);
                run.settle();
                run.finish()
            }
            Step::Compact => {
                let mut run = Run::new(self.clone(), id, world);
                run.node.disk.state = run.node.applied.clone();
                let up_to = run.node.applied.slot;
                run.input(Input::Compact { up_to });
                run.finish()
            }
            Step::Wait => {
                let mut run = Run::new(self.clone(), id, world);
                let _ = run.core(|core, out| core.step(LATER, Input::Tick, out));
                run.settle();
                run.finish()
            }
            Step::BackUp => {
                let mut run = Run::new(self.clone(), id, world);
                run.node.backup = Some(Box::new(self.disk.clone()));
                run.finish()
            }
        }
    }

    fn run_input(&self, id: NodeId, input: Input, world: &World) -> Effects {
        let mut run = Run::new(self.clone(), id, world);
        run.input(input);
        run.finish()
    }

    fn persisted(&self, id: NodeId, world: &World) -> Effects {
        let mut run = Run::new(self.clone(), id, world);
        let Some(ops) = run.node.in_flight.pop_front() else {
            run.refused = true;
            return run.finish();
        };
        run.node.disk.commit(&ops, &mut run.violations);
        let disk_seq = run.disk_seq();
        // The model numbers the requests of a core from the last completed one, so that equal nodes
        // have equal numbers.
        let seq = PersistSeq(1);
        run.input(Input::Persisted { seq, disk_seq });
        run.finish()
    }

    /// A batch that differs from those of all other ballots and processes.
    fn proposal(&self, id: NodeId, world: &World) -> Input {
        let ballot = self.core.status().promised;
        let mut payload = vec![0_u8; world.payload_bytes.max(4)];
        for (at, number) in payload.iter_mut().zip([
            id.0,
            ballot.epoch.0,
            ballot.round.0,
            u64::from(self.incarnation),
        ]) {
            *at = u8::try_from(number % 256).unwrap_or_default();
        }
        Input::Propose {
            token: ProposalToken(0),
            kind: EntryKind::Batch,
            payload: Bytes::from(payload),
            wall_clock: Timestamp(0),
        }
    }

    fn reconfigure(&self, id: NodeId, world: &World) -> Effects {
        let mut run = Run::new(self.clone(), id, world);
        let expected_epoch = self.core.configuration().epoch;
        let Some(voters) = world.voters_after(expected_epoch) else {
            run.refused = true;
            return run.finish();
        };
        run.input(Input::Reconfigure {
            token: ProposalToken(0),
            expected_epoch,
            voters,
            wall_clock: Timestamp(0),
        });
        run.finish()
    }

    /// The disk after a crash, at which the first `kept` pending requests had become durable.
    fn disk_after_crash(&self, kept: usize, violations: &mut Vec<Violation>) -> Disk {
        let mut disk = self.disk.clone();
        for ops in self.in_flight.iter().take(kept) {
            disk.commit(ops, violations);
        }
        disk
    }

    fn crash(&self, id: NodeId, kept: usize, state_kept: bool, world: &World) -> Effects {
        let mut violations = Vec::new();
        let mut disk = self.disk_after_crash(kept, &mut violations);
        if state_kept {
            disk.state = self.applied.clone();
        }
        let backup = self.backup.clone();
        start(id, disk, self.incarnation + 1, backup, violations, world)
    }

    fn install(&self, id: NodeId, base: &Applied, kept: usize, world: &World) -> Effects {
        let mut violations = Vec::new();
        let mut disk = self.disk_after_crash(kept, &mut violations);
        if base.slot <= disk.decided.max(disk.state.slot) {
            // The log has caught up meanwhile, and the driver discards the snapshot.
            let mut run = Run::new(self.clone(), id, world);
            run.refused = true;
            return run.finish();
        }
        disk.install(base);
        start(
            id,
            disk,
            self.incarnation,
            self.backup.clone(),
            violations,
            world,
        )
    }
}

/// Starts a process from a disk.
fn start(
    id: NodeId,
    mut disk: Disk,
    incarnation: u8,
    backup: Option<Box<Disk>>,
    mut violations: Vec<Violation>,
    world: &World,
) -> Effects {
    let (mut restored, applied) = disk.restore(&mut violations);
    if !world.hello {
        restored.disk_seq = DiskSeq(0);
    }
    let options = Options {
        node: id,
        configuration: disk.configuration.clone(),
        seed: id.0,
    };
    let core = catch_unwind(AssertUnwindSafe(|| Core::new(options, restored, NOW)));
    let (core, died) = match core {
        Ok(core) => (core, false),
        Err(panic) => {
            violations.push(assertion(&*panic));
            (Node::placeholder_core(id, world), true)
        }
    };
    let node = Node {
        core,
        disk,
        in_flight: VecDeque::new(),
        applied,
        incarnation,
        needed_snapshot: None,
        backup,
    };
    let mut run = Run::new(node, id, world);
    run.violations = violations;
    run.died = died;
    // The first tick sends `Hello`.
    run.input(Input::Tick);
    run.finish()
}

impl Node {
    /// Takes the place of a core that panicked at its start.
    fn placeholder_core(id: NodeId, world: &World) -> Core {
        let options = Options {
            node: id,
            configuration: world.genesis(),
            seed: id.0,
        };
        Core::new(options, paxos::Restored::empty(), NOW)
    }
}
