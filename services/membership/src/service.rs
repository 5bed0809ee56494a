//! The state of the service and its operations. The *genesis* is the cluster's first configuration,
//! and a *sweep* is one run of failure detection.
//!
//! One mutex guards the state. It is held for microseconds and never across an await. [`Service`]
//! is a cheap handle.

mod detection;
mod planning;
mod refusals;

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use proto::v1;
use tokio::sync::{Notify, watch};
use uuid::Uuid;

use crate::bootstrap::{Action, Bootstrap, Event};
use crate::config::Options;
use crate::detector::{Detector, Uptime};
use crate::errors::Error;
use crate::gateways::Gateways;
use crate::genesis::{DiskId, Genesis};
use crate::limits::REPLICAS_MAX;
use crate::registry::{EPOCH_FIRST, Registry, Voters};
pub use planning::PlannedChange;
use planning::Planning;
use refusals::Refusals;

/// After how many suspicion timeouts a silent gateway is forgotten.
const FORGET_FACTOR: u32 = 10;

/// The highest node id of a genesis voter; later ids are slots of the log.
const GENESIS_NODE_MAX: u64 = 1023;

/// Sent to a replica that registers after the cluster was bootstrapped, as the reason for waiting.
const WAITING_TO_JOIN: &str = "a node id, to join the cluster as a standby";

#[derive(Debug, Clone)]
pub struct Service(Arc<Inner>);

#[derive(Debug)]
struct Inner {
    cluster_name: String,
    heartbeat_ms: u32,
    detector: Detector,
    forget: Duration,
    started: Instant,
    state: Mutex<State>,
    /// Locked while the drained addresses are saved.
    draining: tokio::sync::Mutex<()>,
    /// Notified when bootstrapping may have work.
    wake: Notify,
    /// Notified when a replica has reported, or an operator has drained a node.
    reported: Notify,
    /// Notified after each sweep, because a change of voters may be due.
    swept: Notify,
    /// The nodes as of the last sweep, without the fields that change constantly. Heartbeat streams watch it.
    outline: watch::Sender<Vec<v1::Server>>,
}

#[derive(Debug)]
struct State {
    registry: Registry,
    gateways: Gateways,
    bootstrap: Bootstrap,
    /// The voters as the replicas report them. This is a cache: the source of truth is the configuration in
    /// the log.
    voters: Voters,
    /// Since when a majority of the voters has been sending heartbeats to this instance of the
    /// service. Earlier heartbeats may have gone to another instance, so earlier silence says
    /// nothing about a node.
    listening_since: Uptime,
    planning: Planning,
    refusals: Refusals,
    /// Last logged progress of bootstrapping, so that each line appears once.
    last_logged: String,
}

/// A replica's registration with validated fields.
#[derive(Debug, Clone)]
pub struct Registration {
    pub disk: DiskId,
    pub address: String,
    pub version: String,
    /// The genesis on the disk, and whether it is confirmed there.
    pub genesis: Option<(Genesis, bool)>,
    /// Its node id; 0 if it has none yet.
    pub node: u64,
    /// Random number of its process; 0: unknown.
    pub process: u64,
}

impl Service {
    /// Starts from the saved state: a genesis, and whether every disk is known to hold it.
    #[must_use]
    pub fn new(options: &Options, stored: Option<(Genesis, bool)>) -> Self {
        let after = Duration::from_millis(options.suspect_after_ms);
        let new_cluster_id = Uuid::new_v4().to_string();
        let mut registry = Registry::default();
        if let Some((genesis, _)) = &stored {
            registry.add_voters(genesis, &Voters::default());
            if options.replicas > 0 && genesis.voters.len() != options.replicas {
                tracing::warn!(
                    voters = genesis.voters.len(),
                    replicas = options.replicas,
                    "the `replicas` setting only applies to a new cluster"
                );
            }
        }
        let bootstrap = Bootstrap::new(
            options.cluster.clone(),
            options.replicas,
            new_cluster_id,
            stored,
        );
        let last_logged = String::new();
        Self(Arc::new(Inner {
            cluster_name: options.cluster.clone(),
            heartbeat_ms: options.heartbeat_ms,
            detector: Detector::new(after),
            forget: after * FORGET_FACTOR,
            started: Instant::now(),
            state: Mutex::new(State {
                registry,
                gateways: Gateways::default(),
                bootstrap,
                voters: Voters::default(),
                listening_since: Uptime::ZERO,
                planning: Planning::new(options),
                refusals: Refusals::default(),
                last_logged,
            }),
            draining: tokio::sync::Mutex::new(()),
            wake: Notify::new(),
            reported: Notify::new(),
            swept: Notify::new(),
            outline: watch::Sender::default(),
        }))
    }

    /// Registers a replica, whether it is new or already has an identity. Logs a rejection.
    pub fn register(&self, request: Registration) -> Result<v1::RegisterResponse, Error> {
        let (disk, address) = (request.disk.clone(), request.address.clone());
        let answer = self.try_register(request);
        let now = self.uptime();
        let refusals = &mut self.lock().refusals;
        match &answer {
            Ok(_) => refusals.accept(&address),
            Err(error) => {
                if refusals.record(&address, error.to_string(), now) {
                    tracing::warn!(disk, address, %error, "rejected a registration");
                }
            }
        }
        answer
    }

    fn try_register(&self, request: Registration) -> Result<v1::RegisterResponse, Error> {
        let Registration {
            disk,
            address,
            version,
            genesis,
            node,
            process,
        } = request;
        if let Some((genesis, _)) = &genesis {
            self.check_genesis(&disk, node, genesis)?;
        }
        let now = self.uptime();
        let mut guard = self.lock();
        let state = &mut *guard;
        state.require_free_disk(&disk, process, self.0.detector, now)?;
        state.note_listening(self.0.detector, now);
        let own_genesis = state.bootstrap.genesis().cloned();
        state
            .registry
            .remove_replaced(&address, &disk, own_genesis.as_ref(), &state.voters);
        let voter = own_genesis
            .as_ref()
            .is_some_and(|genesis| genesis.voter(&disk).is_some());
        let joins_later = state.bootstrap.is_formed() && !voter && node == 0;
        let server = state.registry.server(&disk, own_genesis.as_ref())?;
        // A registration counts as a heartbeat, which would make the replica's old reports look
        // recent. So drop them.
        if server.process != process || self.0.detector.suspects(server.last_heartbeat, now) {
            server.forget_reports();
        }
        server.address.clone_from(&address);
        server.version = version;
        server.node = node;
        server.process = process;
        let fresh = server.last_heartbeat.replace(now).is_none();
        if joins_later && fresh {
            tracing::info!(disk, address, "a new replica may join as a standby");
        }
        match genesis {
            Some((genesis, confirmed)) => {
                state.bootstrap.set_address(&disk, &address);
                state.on(Event::Holds {
                    disk,
                    genesis,
                    confirmed,
                });
            }
            None => state.on(Event::Registered { disk, address }),
        }
        let join = if joins_later {
            self.join_candidates(state, now)
        } else {
            Vec::new()
        };
        let bootstrap = &state.bootstrap;
        if let Some(reason) = bootstrap.stopped() {
            return Err(Error::BootstrapStopped(reason.to_owned()));
        }
        let answer = v1::RegisterResponse {
            registered: count(bootstrap.registered()),
            expected: count(bootstrap.expected()),
            waiting_for: if joins_later {
                WAITING_TO_JOIN.to_owned()
            } else {
                bootstrap.waiting_for()
            },
            join,
        };
        drop(guard);
        self.0.reported.notify_one();
        self.0.wake.notify_one();
        Ok(answer)
    }

    /// The nodes to which a new replica can send its request to join the cluster.
    fn join_candidates(&self, state: &State, now: Uptime) -> Vec<v1::Server> {
        let servers = self.all_servers(state, now);
        let useful = |server: &v1::Server| server.node != 0 && !server.address.is_empty();
        servers.into_iter().filter(useful).collect()
    }

    /// Handles a replica's heartbeat.
    pub fn replica_heartbeat(
        &self,
        cluster_id: &str,
        heartbeat: v1::ReplicaHeartbeat,
    ) -> Result<v1::HeartbeatResponse, Error> {
        let now = self.uptime();
        let mut guard = self.lock();
        let state = &mut *guard;
        self.check_cluster(state, cluster_id, &heartbeat.disk_id)?;
        state.require_free_disk(&heartbeat.disk_id, heartbeat.process, self.0.detector, now)?;
        let own_genesis = state.bootstrap.genesis().cloned();
        if let Some(genesis) = &own_genesis {
            let claimed = genesis
                .voters
                .iter()
                .find(|voter| voter.node == heartbeat.node);
            if claimed.is_some_and(|voter| voter.disk_id != heartbeat.disk_id) {
                return Err(Error::NodeIdTaken {
                    node: heartbeat.node,
                    disk: heartbeat.disk_id,
                });
            }
            if genesis.voter(&heartbeat.disk_id).is_some() {
                state
                    .bootstrap
                    .set_address(&heartbeat.disk_id, &heartbeat.address);
            }
        } else {
            // This process has lost the genesis of the cluster, but the replica has it.
            state.on(Event::UnknownNode {
                address: heartbeat.address.clone(),
            });
            self.0.wake.notify_one();
        }
        let ready = heartbeat.epoch_ready;
        state
            .voters
            .update(heartbeat.epoch, &heartbeat.voters, ready, now);
        state.note_listening(self.0.detector, now);
        let standby = state.voters.epoch > 0 && !state.voters.nodes.contains(&heartbeat.node);
        let highest_decided = state.registry.highest_decided().max(heartbeat.decided);
        let server = state
            .registry
            .server(&heartbeat.disk_id, own_genesis.as_ref())?;
        let unbroken = server.process == heartbeat.process
            && !self.0.detector.suspects(server.last_heartbeat, now);
        server.address = heartbeat.address;
        server.node = heartbeat.node;
        server.process = heartbeat.process;
        server.last_heartbeat = Some(now);
        server.leading = heartbeat.leading;
        server.decided = heartbeat.decided;
        server.applied = heartbeat.applied;
        server.epoch = heartbeat.epoch;
        server.missing_chunks = heartbeat.missing_chunks;
        server.stuck_chunks = heartbeat.stuck_chunks;
        server.disk_stalled = heartbeat.disk_stalled;
        server.poor_disk = heartbeat.poor_disk;
        server.zone = heartbeat.zone;
        server.unreachable = unreachable_voters(&heartbeat.missed);
        server.count_caught_up(standby, highest_decided, unbroken);
        self.0.reported.notify_one();
        Ok(self.heartbeat_response(state, now))
    }

    /// Handles a gateway's heartbeat. A new gateway does not know the cluster id yet.
    pub fn gateway_heartbeat(
        &self,
        cluster_id: &str,
        heartbeat: v1::GatewayHeartbeat,
    ) -> Result<v1::HeartbeatResponse, Error> {
        let now = self.uptime();
        let mut state = self.lock();
        if !cluster_id.is_empty() {
            self.check_cluster(&state, cluster_id, &heartbeat.name)?;
        }
        state.gateways.record(heartbeat, now);
        Ok(self.heartbeat_response(&state, now))
    }

    fn check_cluster(&self, state: &State, cluster_id: &str, who: &str) -> Result<(), Error> {
        match state.bootstrap.genesis() {
            Some(genesis) if genesis.cluster_id != cluster_id => Err(Error::OtherCluster {
                disk: who.to_owned(),
                found: cluster_id.to_owned(),
                expected: format!("{} ({})", self.0.cluster_name, genesis.cluster_id),
            }),
            _ => Ok(()),
        }
    }

    fn heartbeat_response(&self, state: &State, now: Uptime) -> v1::HeartbeatResponse {
        v1::HeartbeatResponse {
            heartbeat_ms: self.0.heartbeat_ms,
            servers: self.all_servers(state, now),
        }
    }

    #[must_use]
    pub fn heartbeat_ms(&self) -> u32 {
        self.0.heartbeat_ms
    }

    /// All known replicas, with the drained ones marked.
    fn all_servers(&self, state: &State, now: Uptime) -> Vec<v1::Server> {
        let genesis = state.bootstrap.genesis();
        let detector = self.0.detector;
        let mut servers = state
            .registry
            .servers(genesis, &state.voters, detector, now);
        for server in &mut servers {
            server.draining = state.planning.is_draining(&server.address);
        }
        servers
    }

    #[must_use]
    pub fn servers(&self) -> v1::GetServersResponse {
        let now = self.uptime();
        let state = self.lock();
        let genesis = state.bootstrap.genesis();
        let formed = state.bootstrap.is_formed();
        let mut waiting_for = state.bootstrap.waiting_for();
        let mut plan = state.plan_text(self.0.detector, now);
        // A bootstrapped cluster waits for nothing, so rejected replicas are listed in the plan instead.
        let text = if formed { &mut plan } else { &mut waiting_for };
        // If two geneses conflict, the text already has the reason for every rejection.
        if state.bootstrap.stopped().is_none() {
            state.refusals.append_to(text, now);
        }
        v1::GetServersResponse {
            cluster_id: genesis
                .map(|genesis| genesis.cluster_id.clone())
                .unwrap_or_default(),
            cluster_name: self.0.cluster_name.clone(),
            client_epoch: genesis.map_or(0, |genesis| genesis.restore_generation.max(1)),
            formed,
            expected: count(state.bootstrap.expected()),
            epoch: if formed {
                state.voters.epoch.max(EPOCH_FIRST)
            } else {
                0
            },
            servers: self.all_servers(&state, now),
            gateways: state.gateways.running(self.0.forget, now),
            silent_gateways: state.gateways.silent(now),
            waiting_for,
            plan,
            last_change: state.planning.last_change().to_owned(),
            wished: count(state.target_size(self.0.detector, now)),
        }
    }

    /// Checks whether a disk with this genesis may belong to this cluster. The genesis lists its
    /// first voters; other disks must have a later node id.
    pub fn check_genesis(&self, disk: &str, node: u64, genesis: &Genesis) -> Result<(), Error> {
        genesis.check().map_err(|reason| Error::Invalid {
            field: "genesis",
            reason,
        })?;
        if genesis.voter(disk).is_none() && node <= GENESIS_NODE_MAX {
            let cluster = genesis.cluster_id.clone();
            return Err(Error::NotInGenesis {
                disk: disk.to_owned(),
                cluster,
            });
        }
        let state = self.lock();
        let own = state.bootstrap.genesis();
        let foreign_name = genesis.cluster_name != self.0.cluster_name;
        // Before the cluster exists, accept a second genesis with the same name, so that bootstrapping sees
        // the conflict and stops. Afterwards, such a genesis belongs to another cluster.
        let foreign_id = state.bootstrap.is_formed() && own.is_some_and(|own| own != genesis);
        if foreign_name || foreign_id {
            let id = own.map(|own| format!(" ({})", own.cluster_id));
            return Err(Error::OtherCluster {
                disk: disk.to_owned(),
                found: format!("{} ({})", genesis.cluster_name, genesis.cluster_id),
                expected: format!("{}{}", self.0.cluster_name, id.unwrap_or_default()),
            });
        }
        Ok(())
    }

    pub fn on(&self, event: Event) {
        self.lock().on(event);
    }

    pub fn probed(&self, address: &str) {
        self.lock().bootstrap.probed(address);
    }

    /// Next actions of bootstrapping. Call it after a complete round of responses.
    #[must_use]
    pub fn next_actions(&self) -> Vec<Action> {
        let mut state = self.lock();
        let actions = state.bootstrap.decide();
        state.log_progress();
        actions
    }

    /// Waits until bootstrapping may have work.
    pub async fn wait_for_work(&self) {
        self.0.wake.notified().await;
    }

    fn uptime(&self) -> Uptime {
        self.0.started.elapsed()
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        // A panic in another task has been logged already. The state is still consistent, because
        // no change of it can panic halfway.
        self.0.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl State {
    /// Resets `listening_since` while no majority is heard. Call it before recording a heartbeat, which may
    /// complete the majority.
    fn note_listening(&mut self, detector: Detector, now: Uptime) {
        let (registry, genesis) = (&self.registry, self.bootstrap.genesis());
        if !registry.hears_majority(genesis, &self.voters, detector, now) {
            self.listening_since = now;
        }
    }

    fn require_free_disk(
        &self,
        disk: &str,
        process: u64,
        detector: Detector,
        now: Uptime,
    ) -> Result<(), Error> {
        if self
            .registry
            .is_used_by_another_process(disk, process, detector, now)
        {
            let disk = disk.to_owned();
            return Err(Error::DiskInUse { disk });
        }
        Ok(())
    }

    fn on(&mut self, event: Event) {
        self.bootstrap.on(event);
        if let Some(genesis) = self.bootstrap.genesis() {
            self.registry.add_voters(genesis, &self.voters);
        }
        self.log_progress();
    }

    /// Logs the progress of bootstrapping when it changes.
    fn log_progress(&mut self) {
        let progress = match self.bootstrap.genesis() {
            Some(genesis) if self.bootstrap.is_formed() => {
                format!(
                    "bootstrapped: cluster {}, {} voters",
                    genesis.cluster_id,
                    genesis.voters.len()
                )
            }
            _ => format!("waiting for {}", self.bootstrap.waiting_for()),
        };
        if progress == self.last_logged {
            return;
        }
        match self.bootstrap.stopped() {
            Some(reason) => tracing::error!("{reason}"),
            None => tracing::info!("{progress}"),
        }
        self.last_logged = progress;
    }
}

/// Voters that a replica cannot reach. Limited, because the list comes over the network.
fn unreachable_voters(reported: &[v1::MissedVoter]) -> Vec<(u64, Duration)> {
    let reported = reported.iter().take(REPLICAS_MAX);
    reported
        .map(|voter| (voter.node, Duration::from_millis(voter.for_ms)))
        .collect()
}

fn count(count: usize) -> u32 {
    u32::try_from(count).unwrap_or(u32::MAX)
}
