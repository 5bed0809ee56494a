//! The loop that owns the protocol core: it passes inputs to the core and executes the core's
//! outputs.
//!
//! The driver is a task beside those of the streams, so a message reaches it without waking another
//! thread (docs/adr/0016-the-driver-runs-beside-its-streams.md). In each turn it gives the core all
//! inputs that are ready, up to a limit, and then executes the outputs in order.
//!
//! It never waits for a disk, a peer or the state machine: their results come back through
//! [`Signals`] and bounded channels.

// The path of a client's command, from its arrival to its answer.
pub(crate) mod pending_requests;

pub(crate) mod batcher;

mod proposals;

// The core's outputs, and what other threads report back.
mod execute;

pub(crate) mod signals;

// Requests of operators and readers.
mod control;

// What the driver watches beside the protocol.
mod clock;
mod compaction;
mod quorum;
mod space;
pub(crate) mod traces;

use std::pin::{Pin, pin};
use std::sync::Arc;
use std::time::{Duration, Instant};

use ops::shutdown::Token;
use ops::traces::Context;
use paxos::Core;
use paxos::ids::{Millis, NodeId, PersistSeq, Slot, Timestamp};
use paxos::input::Input;
use paxos::limits::TICK_MS;
use paxos::message::Message;
use paxos::output::{HaltReason, Output};
use paxos::status::{RoleName, Status};
use tokio::sync::{mpsc, watch};
use tokio::time::{Sleep, sleep_until};

use crate::driver::pending_requests::{PendingRequests, Submission};
use crate::driver::signals::Signals;
use crate::driver::traces::Traces;
use crate::fault_injection::FaultInjector;
use crate::lifecycle::fatal;
use crate::limits::{
    CONTROL_REQUESTS_MAX, PEER_FRAMES_IN_MAX, STATUS_INTERVAL, SUBMISSIONS_QUEUE_MAX,
    TURN_INPUTS_MAX,
};
use crate::peers::Peers;
use crate::peers::directory::Directory;
use crate::state::apply;
use clock::ClusterClock;
use compaction::CompactionPolicy;
use control::{ControlRequest, PendingCoreRequests};
pub(crate) use control::{CoreRequest, CoreRequestError};
use proposals::Proposals;
use quorum::{QuorumChange, QuorumMonitor};
pub(crate) use space::monitor_disk_space;

/// The checked contents of one frame from a peer.
#[derive(Debug)]
pub(crate) struct Inbound {
    /// The authenticated sender.
    pub(crate) from: NodeId,
    /// In the order in which they were sent.
    pub(crate) messages: Vec<Message>,
    /// Traces of the commands in the rows of these messages.
    pub(crate) traces: Vec<(Slot, Context)>,
    /// The sender's clock; 0 if its version sends none.
    pub(crate) clock: Timestamp,
}

/// The interface of the driver for the rest of the process. Cheap to clone.
#[derive(Clone, Debug)]
pub(crate) struct Handle {
    /// From the streams of peers. When it is full, those streams are not read.
    pub(crate) inbound: mpsc::Sender<Inbound>,
    /// From the streams of gateways, as one group per read.
    pub(crate) submissions: mpsc::Sender<Vec<Submission>>,
    /// From operators and readers.
    control_requests: mpsc::Sender<ControlRequest>,
    /// Updated every [`STATUS_INTERVAL`].
    status: watch::Receiver<Status>,
    /// Set when this replica cannot continue with its present state.
    stop_reason: watch::Receiver<Option<StopReason>>,
}

/// Why a driver cannot continue.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum StopReason {
    /// No log holds the rows that this replica lacks, so it needs a snapshot.
    NeedsSnapshot {
        /// A node that has one.
        from: NodeId,
        /// The lowest slot that the snapshot must contain.
        at_least: Slot,
    },
    /// The core detected a violation of the protocol and processes no more inputs.
    Halted(HaltReason),
}

impl Handle {
    /// The status as of the last [`STATUS_INTERVAL`]. [`Handle::status_now`] is exact, but waits
    /// for the driver.
    pub(crate) fn status(&self) -> Status {
        self.status.borrow().clone()
    }

    /// Waits until the driver publishes its status again, or for ever if it has ended. Unlike a timer,
    /// this wakes no thread that is not awake anyway.
    pub(crate) async fn next_status(&self) -> Status {
        let mut status = self.status.clone();
        status.mark_unchanged();
        if status.changed().await.is_err() {
            std::future::pending::<()>().await;
        }
        self.status()
    }

    pub(crate) fn watch_stop_reason(&self) -> watch::Receiver<Option<StopReason>> {
        self.stop_reason.clone()
    }
}

/// The receiving ends of a [`Handle`].
#[derive(Debug)]
struct Inputs {
    inbound: mpsc::Receiver<Inbound>,
    submissions: mpsc::Receiver<Vec<Submission>>,
    control_requests: mpsc::Receiver<ControlRequest>,
}

/// Everything that a driver is built from. [`Driver`] describes the fields.
#[derive(Debug)]
pub(crate) struct Parts {
    pub(crate) core: Core,
    pub(crate) wal: wal::Handle,
    pub(crate) peers: Peers,
    pub(crate) directory: Arc<Directory>,
    /// How many bytes of the log are kept for replicas that are behind.
    pub(crate) keep_log_bytes: u64,
    pub(crate) apply: apply::Queue,
    pub(crate) pending_requests: Arc<PendingRequests>,
    pub(crate) signals: Arc<Signals>,
    pub(crate) traces: Arc<Traces>,
    pub(crate) started: Instant,
    pub(crate) faults: FaultInjector,
}

/// The state of the loop.
pub(crate) struct Driver {
    /// The protocol. Only this task may call it.
    core: Core,
    /// What other tasks send through a [`Handle`].
    inputs: Inputs,
    /// Publishes the core's status to all clones of the [`Handle`].
    status: watch::Sender<Status>,
    /// Ends the member that this driver belongs to, see [`StopReason`].
    stop_reason: watch::Sender<Option<StopReason>>,
    /// Outputs that are not executed yet. Empty between two turns.
    out: Vec<Output>,
    /// The thread that writes `log.db`. It reports through `signals`.
    wal: wal::Handle,
    /// Streams to the other nodes. They may drop messages; the core sends them again.
    peers: Peers,
    /// Addresses and disks of all nodes, shared with the services.
    directory: Arc<Directory>,
    /// Decided entries for the apply thread, which ends when this queue is dropped.
    apply: apply::Queue,
    /// Which gateway waits for which command. Shared with the apply thread, which sends the
    /// results.
    pending_requests: Arc<PendingRequests>,
    /// What the log writer, the apply thread and others report to this one.
    signals: Arc<Signals>,
    /// Traced slots that are not applied yet.
    traces: Arc<Traces>,
    /// Commands that are waiting for a slot, or in a slot that is undecided.
    proposals: Proposals,
    /// The origin of the core's monotonic clock.
    started: Instant,
    /// The time for new entries.
    clock: ClusterClock,
    /// The last persist request and the last applied slot that the core has been notified of.
    persisted: PersistSeq,
    applied: Slot,
    next_status: Instant,
    last_tick: Instant,
    next_tick: Instant,
    /// Logs when the majority is lost or back.
    quorum: QuorumMonitor,
    /// Replies to operators and readers that the core still owes.
    pending_core_requests: PendingCoreRequests,
    /// Decides when the log drops old rows.
    compaction: CompactionPolicy,
    /// What the core was last notified of.
    space_low: bool,
    /// Whether the programs of all voters understand the newest version of batches.
    all_understand_newest: bool,
    /// Pauses the driver when an operator injects that fault.
    faults: FaultInjector,
}

/// What woke the driver.
enum Wakeup {
    /// One of the signals has changed.
    Signal,
    Tick,
    Inbound(Inbound),
    Submissions(Vec<Submission>),
    ControlRequest(ControlRequest),
    /// The process stops, or all senders of an input are gone.
    Stop,
}

impl Driver {
    pub(crate) fn new(parts: Parts) -> (Self, Handle) {
        let Parts {
            core,
            wal,
            peers,
            directory,
            keep_log_bytes,
            apply,
            pending_requests,
            signals,
            traces,
            started,
            faults,
        } = parts;
        let (inbound, inbound_receiver) = mpsc::channel(PEER_FRAMES_IN_MAX);
        let (submissions, submissions_receiver) = mpsc::channel(SUBMISSIONS_QUEUE_MAX);
        let (control_requests, control_receiver) = mpsc::channel(CONTROL_REQUESTS_MAX);
        let status = watch::Sender::new(core.status());
        let stop_reason = watch::Sender::new(None);
        let handle = Handle {
            inbound,
            submissions,
            control_requests,
            status: status.subscribe(),
            stop_reason: stop_reason.subscribe(),
        };
        let now = Instant::now();
        let driver = Self {
            inputs: Inputs {
                inbound: inbound_receiver,
                submissions: submissions_receiver,
                control_requests: control_receiver,
            },
            status,
            stop_reason,
            out: Vec::new(),
            wal,
            peers,
            directory,
            apply,
            pending_requests,
            applied: signals.applied(),
            signals,
            traces,
            proposals: Proposals::new(),
            core,
            started,
            clock: ClusterClock::default(),
            persisted: PersistSeq(0),
            next_status: now,
            last_tick: now,
            next_tick: now,
            quorum: QuorumMonitor::default(),
            pending_core_requests: PendingCoreRequests::default(),
            compaction: CompactionPolicy::new(keep_log_bytes),
            space_low: false,
            all_understand_newest: false,
            faults,
        };
        (driver, handle)
    }

    /// Runs until `stop` is cancelled, then rejects all pending requests.
    pub(crate) async fn run(mut self, stop: Token) {
        let mut timer = pin!(sleep_until(self.next_tick.into()));
        loop {
            self.faults.wait_while_paused().await;
            let wakeup = self.wait(&stop, timer.as_mut()).await;
            if matches!(wakeup, Wakeup::Stop) {
                break;
            }
            let _abort = fatal::AbortOnPanic("driver");
            self.turn(wakeup);
        }
        self.pending_requests.close();
    }

    async fn wait(&mut self, stop: &Token, mut timer: Pin<&mut Sleep>) -> Wakeup {
        // To set a timer may cost a system call, so one that is early stays: that costs an empty turn.
        let due = self
            .proposals
            .delayed_until()
            .map_or(self.next_tick, |due| due.min(self.next_tick))
            .into();
        if timer.is_elapsed() || due < timer.deadline() {
            timer.as_mut().reset(due);
        }
        tokio::select! {
            biased;
            () = stop.cancelled() => Wakeup::Stop,
            () = self.signals.changed() => Wakeup::Signal,
            inbound = self.inputs.inbound.recv() => inbound.map_or(Wakeup::Stop, Wakeup::Inbound),
            group = self.inputs.submissions.recv() => {
                group.map_or(Wakeup::Stop, Wakeup::Submissions)
            }
            () = timer => Wakeup::Tick,
            request = self.inputs.control_requests.recv() => {
                request.map_or(Wakeup::Stop, Wakeup::ControlRequest)
            }
        }
    }

    /// Passes all ready inputs to the core, then executes its outputs.
    fn turn(&mut self, wakeup: Wakeup) {
        let now = self.now();
        self.take_signals(now);
        match wakeup {
            Wakeup::Inbound(inbound) => self.take_inbound(now, inbound),
            Wakeup::Submissions(group) => self.take_submissions(group),
            Wakeup::ControlRequest(request) => self.take_control_request(now, request),
            Wakeup::Tick | Wakeup::Signal | Wakeup::Stop => {}
        }
        for _ in 0..TURN_INPUTS_MAX {
            let Ok(inbound) = self.inputs.inbound.try_recv() else {
                break;
            };
            self.take_inbound(now, inbound);
        }
        for _ in 0..SUBMISSIONS_QUEUE_MAX {
            let Ok(group) = self.inputs.submissions.try_recv() else {
                break;
            };
            self.take_submissions(group);
        }
        self.tick_if_due(now);
        self.execute();
        // Slots that were decided in this turn may have made space for waiting commands.
        self.propose(now);
        self.execute();
        for _ in 0..CONTROL_REQUESTS_MAX {
            let Ok(request) = self.inputs.control_requests.try_recv() else {
                break;
            };
            self.take_control_request(now, request);
        }
        self.execute();
        self.publish(now);
        self.next_tick = self.time_of_next_tick();
    }

    fn take_signals(&mut self, now: Millis) {
        let (seq, disk_seq) = self.signals.persisted();
        if seq > self.persisted {
            self.persisted = seq;
            self.step(now, Input::Persisted { seq, disk_seq });
        }
        let applied = self.signals.applied();
        if applied > self.applied {
            self.applied = applied;
            self.step(now, Input::Applied { slot: applied });
        }
        let low = self.signals.is_space_low();
        if low != self.space_low {
            self.space_low = low;
            self.step(now, Input::Space { low });
        }
    }

    fn take_inbound(&mut self, now: Millis, inbound: Inbound) {
        let Inbound {
            from,
            messages,
            traces,
            clock,
        } = inbound;
        self.clock.note(from, clock);
        self.traces.note_received(&messages, &traces);
        for message in messages {
            self.step(now, Input::Message { from, message });
        }
    }

    fn tick_if_due(&mut self, now: Millis) {
        let clock = Instant::now();
        if clock >= self.next_tick {
            self.last_tick = clock;
            self.step(now, Input::Tick);
        }
    }

    /// An idle replica wakes up for its heartbeats only.
    fn time_of_next_tick(&self) -> Instant {
        match self.core.quiet_until() {
            Some(until) => self.started + Duration::from_millis(until.0),
            None => self.last_tick + Duration::from_millis(TICK_MS),
        }
    }

    fn step(&mut self, now: Millis, input: Input) {
        self.core.step(now, input, &mut self.out);
    }

    fn publish(&mut self, now: Millis) {
        let clock = Instant::now();
        if clock < self.next_status {
            return;
        }
        self.next_status = clock + STATUS_INTERVAL;
        let status = self.core.status();
        let stranded = !status.quorum_connected && !status.accepts_proposals && !status.unsettled;
        if status.role == RoleName::Leader && stranded {
            self.on_no_quorum();
        }
        match self.quorum.update(status.quorum_connected, clock) {
            Some(QuorumChange::Connected) => {
                tracing::info!("connected to a majority of the voters")
            }
            Some(QuorumChange::Lost) => {
                tracing::warn!("no majority of the voters is reachable: nothing can be committed");
            }
            None => {}
        }
        let voters = &status.configuration.voters;
        let newest = machine::limits::BATCH_VERSION;
        self.all_understand_newest = self.directory.all_understand(voters, newest);
        self.signals
            .note_all_understand_newest(self.all_understand_newest);
        let contacts = self.directory.contacts(voters);
        self.step(now, Input::Contacts { nodes: contacts });
        self.signals.note_log_begins_after(status.compacted_to);
        if let Some(up_to) = self.compaction.next_target(&status, &self.signals) {
            self.step(now, Input::Compact { up_to });
        }
        self.status.send_replace(status);
        self.execute();
    }

    fn now(&self) -> Millis {
        let elapsed = self.started.elapsed().as_millis();
        Millis(u64::try_from(elapsed).unwrap_or(u64::MAX))
    }
}
