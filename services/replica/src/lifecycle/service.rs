//! Runs a replica process through its stages: opening the log, joining a cluster, recovery and membership.

use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};

use machine::snapshot::Verified;
use ops::shutdown::Token;
use paxos::config::Configuration;
use paxos::ids::NodeId;
use tokio::net::TcpListener;
use tokio::task::JoinHandle;
use wal::Wal;

use crate::cluster_events;
use crate::config::Options;
use crate::diagnosis::{failure, findings};
use crate::driver::monitor_disk_space;
use crate::errors::Error;
use crate::failpoints;
use crate::files::repair;
use crate::lifecycle::ending::{
    Ended, hand_over_while_damaged, wait_before_rebuild, wait_for_end, wait_for_removal,
};
use crate::lifecycle::quarantine::Quarantine;
use crate::lifecycle::shutdown::shut_down;
use crate::lifecycle::stage::{
    Bootstrapping, Member, Recovered, RecoveryOutcome, Shared, Stage, cluster_of, local_node,
    set_state_aside, state_file,
};
use crate::lifecycle::{rejoin, retire};
use crate::limits::{DISK_SPACE_INTERVAL, STOP_STREAMS_TIMEOUT, SWEEP_INTERVAL};
use crate::membership::Membership;
use crate::metrics;
use crate::peers::directory::Directory;
use crate::rpc::server;
use crate::state::repair::{Repair, Replica};
use crate::state::snapshots::fetch::{Requirement, fetch};
use crate::state::{scrub, wipe};
use crate::{wakeups, watchdog};

/// Runs a replica on an open listener until `shutdown` is cancelled.
///
/// A replica whose files must not be used stays up in quarantine to report the reason. If its log is
/// lost, it continues as a new node once the other voters have a quorum.
///
/// # Errors
///
/// When another process uses the directory, or when the system fails.
pub async fn run(options: Options, listener: TcpListener, shutdown: Token) -> Result<(), Error> {
    findings::note_panics();
    let address = advertised(&options, &listener)?;
    let data = options.data.clone();
    let tls = tls::Mutual::start(&options.tls, tls::Role::Replica)?;
    let zone = options.zone.clone();
    let shared = Arc::new(Shared::new(data, address, zone, tls, Token::new()));
    let (mut registry, refresh) = metrics::gauges::registry(Arc::clone(&shared));
    let tls = shared.tls.clone();
    ops::metrics::certificates(&mut registry, move || tls.days_left());
    let (listen, setting) = (&options.metrics, "CHATTERBOX_REPLICA_METRICS");
    let stopping = shared.stopping.clone();
    ops::metrics::serve_async(listen, setting, registry, refresh, stopping).await?;
    let patience = std::time::Duration::from_secs(options.stop_wait_seconds);
    let stopping = tokio::spawn(shut_down(Arc::clone(&shared), shutdown, patience));
    let ended = open_and_serve(&shared, &options, listener).await;
    stopping.abort();
    ended
}

async fn open_and_serve(
    shared: &Arc<Shared>,
    options: &Options,
    listener: TcpListener,
) -> Result<(), Error> {
    // The log is opened before the server starts, so that every answer can name this disk.
    let opened = open(shared, options)
        .await
        .map(|wal| enter_stage(shared, wal));
    if let Err(error) = opened {
        if !matches!(error, Error::LowSpace(_)) && Quarantine::of(&error).is_none() {
            return Err(error);
        }
        return serve(shared, options, listener, Err(error)).await;
    }
    serve(shared, options, listener, opened).await
}

/// Serves gRPC in all stages, quarantine included.
async fn serve(
    shared: &Arc<Shared>,
    options: &Options,
    listener: TcpListener,
    opened: Result<Opened, Error>,
) -> Result<(), Error> {
    let mut server = tokio::spawn(server::serve(listener, Arc::clone(shared), options.demo));
    let stages = async {
        let mut opened = Some(opened);
        loop {
            let ended = run_stages(shared, options, opened.take()).await;
            let Some(found) = ended.as_ref().err().and_then(Quarantine::of) else {
                return ended;
            };
            rejoin::quarantine(shared, options, found, async {}).await?;
        }
    };
    let ended = tokio::select! {
        ended = stages => ended,
        ended = &mut server => server_result(ended),
    };
    // This stops all tasks, even if the server or a stage ended early.
    shared.stopping.cancel();
    ended?;
    stop_server(&mut server).await
}

/// Passes through the stages of a replica. It never votes before its log and state agree.
async fn run_stages(
    shared: &Arc<Shared>,
    options: &Options,
    mut first: Option<Result<Opened, Error>>,
) -> Result<(), Error> {
    let mut membership = Membership::new(&options.membership, &shared.tls)?;
    let mut arrived = None;
    while !shared.stopping.is_cancelled() {
        let opened = match first.take() {
            Some(Err(Error::LowSpace(_))) | None => {
                open_when_space_available(shared, options).await?
            }
            Some(opened) => Some(opened?),
        };
        let Some(opened) = opened else {
            return Ok(());
        };
        let Some(wal) = wait_for_cluster(shared, &mut membership, opened).await else {
            return Ok(());
        };
        let Some(recovered) = recover(shared, &mut membership, wal, arrived.take()).await? else {
            return Ok(());
        };
        arrived = Box::pin(run_member(shared, options, &mut membership, recovered)).await?;
    }
    Ok(())
}

/// Opens the log. While the disk is nearly full, it waits and tries again.
async fn open_when_space_available(
    shared: &Arc<Shared>,
    options: &Options,
) -> Result<Option<Opened>, Error> {
    loop {
        let error = match open(shared, options).await {
            Err(error @ Error::LowSpace(_)) => error,
            other => return other.map(|wal| Some(enter_stage(shared, wal))),
        };
        let why = ops::errors::chain(&error);
        let is_known = matches!(shared.stage(), Stage::Restoring(text) if *text == *why);
        if !is_known {
            tracing::error!(why, "this replica is waiting for free disk space");
            shared.set_stage(Stage::Restoring(why.into()));
        }
        let pause = tokio::time::sleep(DISK_SPACE_INTERVAL);
        if shared.stopping.run_until_cancelled(pause).await.is_none() {
            return Ok(None);
        }
    }
}

async fn open(shared: &Shared, options: &Options) -> Result<Wal, Error> {
    let (data, cluster) = (options.data.clone(), options.cluster.clone());
    // The certificate names the cluster that this replica may join. The disk must belong to the
    // same cluster.
    let certified = shared.tls.identity().map(|identity| identity.cluster);
    let opened = tokio::task::spawn_blocking(move || {
        retire::finish_interrupted(&data)?;
        let (path, leftover) = (data.join("log.db"), state_file(&data));
        if leftover.exists() && !path.exists() {
            return Err(wal::Error::LogMissing { path, leftover }.into());
        }
        let wal = Wal::open(&data)?;
        if !cluster.is_empty() {
            wal.require_cluster(&cluster)?;
        }
        if let Some(certified) = certified {
            wal.require_cluster(&certified)?;
        }
        Ok(wal)
    });
    opened
        .await
        .map_err(|_| Error::Panicked("opening the log"))?
}

/// An open log, and whether it belongs to a cluster.
enum Opened {
    Bootstrapping(Arc<Bootstrapping>),
    Confirmed(Box<Wal>),
}

/// Publishes the log's identity, and enters the next stage: bootstrapping if the disk has no cluster yet.
fn enter_stage(shared: &Shared, wal: Wal) -> Opened {
    shared.set_identity(wal.identity().clone());
    shared.set_voted(is_known_voter(&wal));
    if wal.identity().confirmed {
        shared.set_stage(Stage::Starting);
        return Opened::Confirmed(Box::new(wal));
    }
    let bootstrapping = Arc::new(Bootstrapping::new(wal));
    shared.set_stage(Stage::Bootstrapping(Arc::clone(&bootstrapping)));
    Opened::Bootstrapping(bootstrapping)
}

/// Whether the log proves that its node is or was a voter. Initial voters always were, in the first epoch.
fn is_known_voter(wal: &Wal) -> bool {
    let Some(genesis) = &wal.identity().genesis else {
        return false;
    };
    let names_node =
        |configuration: &Configuration| configuration.voters.contains(&genesis.node_id);
    genesis.node_id <= NodeId::GENESIS_MAX || wal.configuration().is_some_and(names_node)
}

/// Waits until the disk belongs to a cluster. Returns `None` when the process stops.
async fn wait_for_cluster(
    shared: &Arc<Shared>,
    membership: &mut Membership,
    opened: Opened,
) -> Option<Wal> {
    let bootstrapping = match opened {
        Opened::Confirmed(wal) => return Some(*wal),
        Opened::Bootstrapping(bootstrapping) => bootstrapping,
    };
    let wal = tokio::select! {
        wal = bootstrapping.wait_until_confirmed() => wal,
        () = membership.register(shared) => None,
        () = shared.stopping.cancelled() => None,
    };
    shared.set_stage(Stage::Starting);
    wal
}

/// Brings the log and the state to the same slot, with a snapshot of another replica if necessary.
/// Returns `None` when the process stops.
async fn recover(
    shared: &Arc<Shared>,
    membership: &mut Membership,
    mut wal: Wal,
    mut arrived: Option<Verified>,
) -> Result<Option<Recovered>, Error> {
    if machine::snapshot::is_condemned(&state_file(shared.data())) {
        let waiting = wait_before_rebuild(shared.data(), |why| {
            shared.set_stage(Stage::Restoring(why.into()));
        });
        if shared.stopping.run_until_cancelled(waiting).await.is_none() {
            return Ok(None);
        }
    }
    loop {
        let (data, snapshot) = (shared.data().to_path_buf(), arrived.take());
        let recovered =
            tokio::task::spawn_blocking(move || Recovered::from(wal, &data, snapshot)).await;
        let (behind, at_least, why) = match recovered
            .map_err(|_| Error::Panicked("applying the log to the state"))??
        {
            RecoveryOutcome::Ready(recovered) => {
                // Usually there is none.
                let _ = tokio::fs::remove_dir_all(machine::salvage::directory(shared.data())).await;
                return Ok(Some(*recovered));
            }
            RecoveryOutcome::NeedsSnapshot { wal, at_least, why } => (*wal, at_least, why),
        };
        tracing::warn!(
            why,
            "this replica is fetching its state from another replica"
        );
        shared.set_stage(Stage::Restoring(why.into()));
        let cluster = cluster_of(&behind)?;
        let others = Arc::new(Directory::new(&cluster, &[], &behind.peers()?));
        let configuration = behind.configuration().cloned();
        let voters = configuration
            .unwrap_or_else(|| cluster.configuration())
            .voters;
        let log = Arc::new(Mutex::new(Some(behind)));
        let repair = Repair {
            shared: Arc::clone(shared),
            local_node: local_node(shared, &cluster),
            others: Arc::clone(&others),
            replica: Replica::Stopped {
                voters,
                log: Arc::clone(&log),
            },
            required: Requirement {
                preferred: None,
                at_least,
            },
        };
        arrived = tokio::select! {
            arrived = Box::pin(repair.run()) => arrived.ok(),
            () = membership.refresh_addresses(&others) => None,
            () = shared.stopping.cancelled() => None,
        };
        let behind = log.lock().unwrap_or_else(PoisonError::into_inner).take();
        let Some(behind) = behind.filter(|_| arrived.is_some()) else {
            return Ok(None);
        };
        failpoints::pass(failpoints::AFTER_SNAPSHOT_FETCHED);
        wal = behind;
    }
}

/// Takes part in the cluster until the process stops, this node is removed or quarantined, or a
/// snapshot has to replace the state. In the last case, closes all files and returns the snapshot.
async fn run_member(
    shared: &Arc<Shared>,
    options: &Options,
    membership: &mut Membership,
    recovered: Recovered,
) -> Result<Option<Verified>, Error> {
    let (context, settings) = (Arc::clone(shared), options.clone());
    let started =
        tokio::task::spawn_blocking(move || Member::start(&context, recovered, &settings));
    let (member, running) = started.await.map_err(|_| Error::Panicked("starting"))??;
    shared.set_stage(Stage::Member(Arc::clone(&member)));
    let signals = Arc::clone(&member.signals);
    let (data, driver) = (options.data.clone(), member.driver.clone());
    let space = tokio::spawn(monitor_disk_space(data, signals, driver));
    let ended = tokio::select! {
        () = membership.send_heartbeats(shared, &member) => Ended::Stopping,
        () = sweep(&member) => Ended::Stopping,
        () = watchdog::run(&member, shared.data()) => Ended::Stopping,
        () = cluster_events::post(&member) => Ended::Stopping,
        () = cluster_events::outages::post(&member) => Ended::Stopping,
        () = failure::report_skipped(&member) => Ended::Stopping,
        () = scrub::log(&member) => Ended::Stopping,
        () = scrub::state(&member, shared.data()) => Ended::Stopping,
        () = wipe::run(&member, shared.data()) => Ended::Stopping,
        () = repair::run(&member, shared.data()) => Ended::Stopping,
        () = hand_over_while_damaged(&member) => Ended::Stopping,
        ended = wait_for_end(&member, shared) => ended,
        epoch = wait_for_removal(&member, shared) => Ended::Removed(epoch),
        () = shared.stopping.cancelled() => Ended::Stopping,
    };
    space.abort();
    member.stop.cancel();
    match ended {
        Ended::Stopping => {
            running.stop().await;
            Ok(None)
        }
        Ended::Replaced(snapshot, damage) => {
            failpoints::pass(failpoints::AFTER_SNAPSHOT_FETCHED);
            shared.set_stage(Stage::Restoring("installing a snapshot".into()));
            running.end().await;
            if let Some(found) = damage {
                let data = shared.data().to_path_buf();
                let moved = tokio::task::spawn_blocking(move || set_state_aside(&data, &found));
                moved
                    .await
                    .map_err(|_| Error::Panicked("moving the state aside"))??;
            }
            Ok(snapshot)
        }
        Ended::Outvoted { why, required } => {
            // Stop at once: every answer of this replica could be wrong.
            tracing::error!(
                why,
                "this replica is fetching its state from another replica; check the disk"
            );
            shared.set_stage(Stage::Restoring(why.as_str().into()));
            running.end().await;
            let snapshot = tokio::select! {
                arrived = fetch(&member.local_node, &member.directory, shared.data(), required) => arrived,
                () = membership.refresh_addresses(&member.directory) => return Ok(None),
                () = shared.stopping.cancelled() => return Ok(None),
            };
            mark_state_damaged(shared.data(), &why).await?;
            Ok(Some(snapshot))
        }
        Ended::Removed(epoch) => {
            let (node, data) = (member.cluster.node, shared.data().to_path_buf());
            shared.set_stage(Stage::Restoring(
                "this node was removed from the voters; restarting as a new node".into(),
            ));
            running.end().await;
            let retired = tokio::task::spawn_blocking(move || retire::retire(&data, node, epoch));
            retired
                .await
                .map_err(|_| Error::Panicked("moving the files of a removed node"))??;
            Ok(None)
        }
        Ended::Halted(found) => {
            rejoin::quarantine(shared, options, found, running.end()).await?;
            Ok(None)
        }
    }
}

/// Marks the state as wrong, so that it is moved aside before the snapshot is installed and never used again.
async fn mark_state_damaged(data: &Path, found: &str) -> Result<(), Error> {
    let path = state_file(data);
    let found = found.to_owned();
    let marked = tokio::task::spawn_blocking(move || {
        let why = machine::Error::damaged(&path, found);
        machine::snapshot::condemn(&path, &why)
    });
    Ok(marked
        .await
        .map_err(|_| Error::Panicked("marking the state as damaged"))??)
}

/// The address for other nodes. Tests listen on port 0, and the system assigns one.
fn advertised(options: &Options, listener: &TcpListener) -> Result<String, Error> {
    let advertised = options.advertised();
    match advertised.rsplit_once(':') {
        Some((host, "0")) => {
            let bound = listener.local_addr().map_err(|source| Error::System {
                doing: "read the address of the listener",
                source,
            })?;
            Ok(format!("{host}:{}", bound.port()))
        }
        _ => Ok(advertised.to_owned()),
    }
}

/// Removes what is no longer used: requests, streams and snapshots.
async fn sweep(member: &Member) {
    loop {
        wakeups::pause_about(&member.driver, SWEEP_INTERVAL).await;
        member.pending_requests.sweep();
        member.peers.sweep();
        member.snapshots.sweep().await;
    }
}

type ServerEnd = Result<Result<(), Error>, tokio::task::JoinError>;

fn server_result(ended: ServerEnd) -> Result<(), Error> {
    ended.map_err(|_| Error::Panicked("the gRPC server"))?
}

/// Gives open streams some time to end.
async fn stop_server(server: &mut JoinHandle<Result<(), Error>>) -> Result<(), Error> {
    if server.is_finished() {
        return Ok(());
    }
    match tokio::time::timeout(STOP_STREAMS_TIMEOUT, &mut *server).await {
        Ok(ended) => server_result(ended),
        Err(_) => {
            tracing::debug!("some connections were still open");
            server.abort();
            Ok(())
        }
    }
}
