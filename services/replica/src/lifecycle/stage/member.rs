//! The stage in which a replica takes part in the cluster, as a voter or a learner. A member runs the Paxos
//! core, the log, the state machine and the streams to its peers.

use std::sync::Arc;
use std::thread::JoinHandle;
use std::time::Instant;

use machine::Machine;
use ops::background::Background;
use ops::shutdown::Token;
use paxos::Core;
use paxos::ids::{Millis, NodeId, Slot};
use paxos::restored::{Options, Restored};
use tonic::transport::Channel;
use wal::{Completion, Recovery, Writer};

use super::{Recovered, Shared, recover};
use crate::archiver_watch::ArchiverWatch;
use crate::cluster_events::interruptions::Interruptions;
use crate::config::Options as Settings;
use crate::diagnosis::findings::Findings;
use crate::driver::pending_requests::PendingRequests;
use crate::driver::signals::Signals;
use crate::driver::traces::Traces;
use crate::driver::{Driver, Handle, Parts};
use crate::errors::Error;
use crate::failpoints;
use crate::files::Files;
use crate::files::storage::{self, Storage};
use crate::genesis::Cluster;
use crate::lifecycle::fatal;
use crate::limits::{PEER_CONNECT_TIMEOUT_MIN, STOP_THREADS_TIMEOUT};
use crate::metrics::METRICS;
use crate::peers::directory::Directory;
use crate::peers::{self, Callers, LocalNode, Peers};
use crate::state::apply;
use crate::state::apply::Listeners;
use crate::state::deep_check_position::DeepCheckPosition;
use crate::state::pinned_states::PinnedStates;
use crate::state::reads::Reads;
use crate::state::reported_voters::ReportedVoters;
use crate::state::search::SearchIndex;
use crate::state::snapshots::Snapshots;
use crate::state::tail::TailHub;

/// Everything that the gRPC services of a member use. The threads behind it are in [`Running`].
#[derive(Debug)]
pub(crate) struct Member {
    /// This node, and the initial voters of the cluster.
    pub(crate) cluster: Arc<Cluster>,
    /// How this node identifies itself to others.
    pub(crate) local_node: Arc<LocalNode>,
    /// Disks and addresses of all nodes. The apply thread adds those that register.
    pub(crate) directory: Arc<Directory>,
    /// The interface to the driver, which owns the core.
    pub(crate) driver: Handle,
    /// Streams to other nodes.
    pub(crate) peers: Peers,
    /// The processes that have a stream to this node.
    pub(crate) callers: Callers,
    /// Connections that read the state.
    pub(crate) reads: Reads,
    /// Passes applied events to gateways.
    pub(crate) tail_hub: Arc<TailHub>,
    /// Which gateway waits for which command.
    pub(crate) pending_requests: Arc<PendingRequests>,
    /// Which voters the room `#cluster` has reported as silent.
    pub(crate) reported_voters: Arc<ReportedVoters>,
    /// The progress of the log, the state and snapshots, shared between threads.
    pub(crate) signals: Arc<Signals>,
    /// Reads the log. The writer thread serves it.
    pub(crate) wal: wal::Handle,
    /// The content of files.
    pub(crate) files: Arc<Files>,
    /// Snapshots for other replicas.
    pub(crate) snapshots: Snapshots,
    /// Hashes of the state, for `chatterbox verify`.
    pub(crate) pinned_states: PinnedStates,
    /// How far `chatterbox verify --deep` has come.
    pub(crate) deep_check: DeepCheckPosition,
    /// The log entry that fails to apply, if any, and the bugs that were found.
    pub(crate) findings: Arc<Findings>,
    /// The archiver's latest report.
    pub(crate) archiver: ArchiverWatch,
    /// When this replica last had no working leader.
    pub(crate) interruptions: Interruptions,
    /// The origin of the core's clock.
    pub(crate) started: Instant,
    /// Cancelled when this member ends: the process stops, the state has to be replaced, or the
    /// node is removed or quarantined.
    pub(crate) stop: Token,
}

/// The driver and the threads of a member. `None` after they have ended.
#[derive(Debug)]
pub(crate) struct Running {
    driver: Option<tokio::task::JoinHandle<()>>,
    apply: Option<JoinHandle<()>>,
    search: Option<JoinHandle<()>>,
    writer: Option<Writer>,
    reads: Reads,
    pinned_states: PinnedStates,
    findings: Arc<Findings>,
}

/// Reads the identity from an open log.
pub(crate) fn cluster_of(wal: &wal::Wal) -> Result<Arc<Cluster>, Error> {
    let identity = wal.identity();
    let Some(genesis) = &identity.genesis else {
        return Err(wal::Error::NoIdentity {
            path: wal.path().to_path_buf(),
            missing: "genesis",
        }
        .into());
    };
    Ok(Arc::new(Cluster::from_disk(genesis, identity.disk_id)?))
}

impl Member {
    /// Starts all threads. The recovered state and the unapplied entries in `recovered.backlog`
    /// must together reach the commit index. Blocks, and must be called inside the runtime, which
    /// runs the streams.
    pub(crate) fn start(
        shared: &Shared,
        recovered: Recovered,
        settings: &Settings,
    ) -> Result<(Arc<Self>, Running), Error> {
        let Recovered {
            wal,
            mut machine,
            recovery,
            backlog,
            damage,
        } = recovered;
        let cluster = cluster_of(&wal)?;
        let directory = Arc::new(directory_of(&cluster, &machine, &wal)?);
        let (local_node, stop) = (local_node(shared, &cluster), shared.stopping.child_token());
        let peers = Peers::new(
            Arc::clone(&local_node),
            Arc::clone(&directory),
            settings.peer_transport(),
            stop.clone(),
        );
        let applied = machine.applied().slot;
        let signals = initial_signals(applied, &recovery);
        if let Some((found, copy)) = damage {
            signals.damage.note(&found);
            copy.inspect(|slot| signals.damage.note_copy(*slot));
        }
        signals.note_rules_version(machine.rules_version()?);
        signals.clock.note_log(machine.reader()?.time()?);
        let core = core(&cluster, &wal, recovery.restored);
        let (snapshots, pinned_states) = snapshots_and_pinned_states(shared, &signals);
        let (reads, search_index) = reads_and_index(shared, settings.readers, &signals);
        let traces = Arc::new(Traces::new(cluster.node, applied));
        let writer = wal.spawn(completion_handler(
            Arc::clone(&signals),
            Arc::clone(&traces),
        ))?;
        let storage = Storage::open(
            shared.data(),
            &storage::remember(shared.data(), &settings.file_storage)?,
            cluster.cluster_id,
            Background::start().map_err(no_thread)?,
        )?;
        let listeners = Listeners {
            signals: Arc::clone(&signals),
            tail_hub: Arc::new(TailHub::new(applied)),
            pending_requests: Arc::default(),
            directory: Arc::clone(&directory),
            reported_voters: Arc::new(ReportedVoters::new(machine.watched()?)),
            pinned_states: pinned_states.clone(),
            search_index: Arc::clone(&search_index),
            traces: Arc::clone(&traces),
            files: Arc::new(Files::new(shared.data(), storage)),
            findings: Arc::default(),
        };
        let (mut queue, apply) = start_apply(machine, listeners.clone())?;
        for entries in backlog {
            queue.push(entries);
        }
        peers.set_voters(&core.configuration().voters);
        log_member(&cluster, &core, applied);
        let (started, faults) = (Instant::now(), shared.faults.clone());
        let (driver, handle) = Driver::new(Parts {
            core,
            wal: writer.handle(),
            peers: peers.clone(),
            directory: Arc::clone(&directory),
            keep_log_bytes: settings.keep_log_bytes(),
            apply: queue,
            pending_requests: Arc::clone(&listeners.pending_requests),
            signals: Arc::clone(&signals),
            traces,
            started,
            faults,
        });
        let log = writer.handle();
        let running = Running {
            driver: Some(tokio::spawn(driver.run(stop.clone()))),
            apply: Some(apply),
            search: Some(search_index.start(stop.clone()).map_err(no_thread)?),
            reads: reads.clone(),
            pinned_states: pinned_states.clone(),
            findings: Arc::clone(&listeners.findings),
            writer: Some(writer),
        };
        let member = Self {
            cluster,
            local_node,
            directory,
            driver: handle,
            peers,
            callers: Callers::new(Arc::clone(&signals)),
            reads,
            tail_hub: listeners.tail_hub,
            pending_requests: listeners.pending_requests,
            reported_voters: listeners.reported_voters,
            signals,
            wal: log,
            files: listeners.files,
            findings: listeners.findings,
            archiver: ArchiverWatch::new(started),
            snapshots,
            pinned_states,
            deep_check: DeepCheckPosition::default(),
            interruptions: Interruptions::default(),
            started,
            stop,
        };
        Ok((Arc::new(member), running))
    }

    /// A failure or damage that this member has not resolved yet.
    pub(crate) fn trouble(&self) -> Option<String> {
        if let Some(failure) = self.findings.waiting() {
            return Some(format!(
                "{failure}; this replica is paused until a majority reports the same failure or \
                 another voter applies the entry"
            ));
        }
        self.signals.damage.trouble()
    }

    /// Opens a new gRPC connection to another replica.
    pub(crate) async fn connect(&self, node: NodeId) -> Result<Channel, String> {
        let address = self.directory.address_of(node);
        let address = address.ok_or_else(|| "its address is unknown".to_owned())?;
        let endpoint = peers::endpoint(&address).map_err(|error| error.to_string())?;
        let connecting = self
            .local_node
            .tls
            .connect(&endpoint, &[tls::Role::Replica]);
        let limit = self.peers.timeout(node, PEER_CONNECT_TIMEOUT_MIN);
        let channel = tokio::time::timeout(limit, Box::pin(connecting)).await;
        let channel = channel.map_err(|_| "no response".to_owned())?;
        channel.map_err(|error| error.to_string())
    }

    /// The current time on the core's monotonic clock.
    pub(crate) fn now(&self) -> Millis {
        let elapsed = self.started.elapsed().as_millis();
        Millis(u64::try_from(elapsed).unwrap_or(u64::MAX))
    }

    /// Stores the addresses of all nodes, so that this replica can start while the membership service is
    /// down.
    pub(crate) fn remember_addresses(&self) {
        // An error means that the log writer has stopped, and so will the process.
        let _ = self.wal.remember_peers(self.directory.addresses());
    }
}

/// The nodes that this disk knows.
fn directory_of(cluster: &Cluster, machine: &Machine, wal: &wal::Wal) -> Result<Directory, Error> {
    let registered = machine.reader()?.nodes()?.value;
    Ok(Directory::new(cluster, &registered, &wal.peers()?))
}

fn reads_and_index(
    shared: &Shared,
    readers: usize,
    signals: &Arc<Signals>,
) -> (Reads, Arc<SearchIndex>) {
    let state = recover::state_file(shared.data());
    let index = SearchIndex::new(state.clone(), Arc::clone(signals));
    let reads = Reads::new(&state, readers, signals, Arc::clone(&index));
    (reads, index)
}

fn snapshots_and_pinned_states(
    shared: &Shared,
    signals: &Arc<Signals>,
) -> (Snapshots, PinnedStates) {
    let state = recover::state_file(shared.data());
    let snapshots = Snapshots::new(shared.data(), state.clone(), Arc::clone(signals));
    (snapshots, PinnedStates::new(state, Arc::clone(signals)))
}

fn log_member(cluster: &Cluster, core: &Core, applied: Slot) {
    let configuration = core.configuration();
    tracing::info!(
        node = %cluster.node, cluster = cluster.cluster_name, %applied,
        epoch = %configuration.epoch, voters = ?configuration.voters,
        "this replica is a member of the cluster"
    );
}

pub(crate) fn local_node(shared: &Shared, cluster: &Arc<Cluster>) -> Arc<LocalNode> {
    Arc::new(LocalNode {
        cluster: Arc::clone(cluster),
        address: shared.address.clone(),
        process: shared.process,
        tls: shared.tls.clone(),
        faults: shared.faults.clone(),
    })
}

fn initial_signals(applied: Slot, recovery: &Recovery) -> Arc<Signals> {
    let signals = Signals::new(applied);
    signals.note_log_begins_after(recovery.restored.compacted_to);
    if let Some(slot) = recovery.unreadable {
        signals.note_damaged_row(slot);
    }
    signals
}

fn core(cluster: &Cluster, wal: &wal::Wal, restored: Restored) -> Core {
    let stored = wal.configuration().cloned();
    let options = Options {
        node: cluster.node,
        configuration: stored.unwrap_or_else(|| cluster.configuration()),
        seed: rand::random(),
    };
    Core::new(options, restored, Millis(0))
}

/// Handles the reports of the log writer, on the writer's thread.
fn completion_handler(
    signals: Arc<Signals>,
    traces: Arc<Traces>,
) -> Box<dyn Fn(Completion) + Send> {
    Box::new(move |completion| match completion {
        Completion::Persisted {
            seq,
            disk_seq,
            rows,
            commit_us,
            ..
        } => {
            if rows > 0 {
                failpoints::pass(failpoints::AFTER_PERSIST);
            }
            METRICS.synced(commit_us);
            traces.record_persisted(seq, commit_us);
            signals.note_persisted(seq, disk_seq, commit_us);
        }
        Completion::Fatal(error) => fatal::log_failed(&error),
    })
}

fn start_apply(
    machine: Machine,
    listeners: Listeners,
) -> Result<(apply::Queue, JoinHandle<()>), Error> {
    let flusher = machine.flusher()?;
    apply::start(machine, flusher, listeners).map_err(no_thread)
}

fn no_thread(source: std::io::Error) -> Error {
    Error::System {
        doing: "start a thread",
        source,
    }
}

impl Running {
    /// Stops the threads in the order in which commands pass through them. The driver stops when its token is
    /// cancelled. A thread that does not stop in time is abandoned, because the process exits next.
    pub(crate) async fn stop(self) {
        let ended = tokio::time::timeout(STOP_THREADS_TIMEOUT, self.end()).await;
        if ended.is_err() {
            // The cause may be a slow disk. Everything that was acknowledged is durable.
            tracing::warn!("some threads did not stop in time; no data was lost");
        }
    }

    /// Waits until all threads have ended. Afterwards no file is open.
    pub(crate) async fn end(mut self) {
        self.findings.close();
        if let Some(driver) = self.driver.take() {
            // The result can be ignored: a panic in the driver aborts the process.
            let _ = driver.await;
        }
        for thread in [self.apply.take(), self.search.take()]
            .into_iter()
            .flatten()
        {
            // The result can be ignored: a panic in one of these threads aborts the process.
            let _ = tokio::task::spawn_blocking(move || thread.join()).await;
        }
        self.reads.close().await;
        self.pinned_states.close().await;
        let writer = self.writer.take();
        // Closing the log writes at most a checkpoint.
        let _ = tokio::task::spawn_blocking(move || drop(writer)).await;
    }
}
