//! The state that the tasks of a [`Server`](crate::servers::Server) share.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use cluster_client::local::kind::Kind;
use cluster_client::local::plan::Plan;
use cluster_client::local::roster;
use cluster_client::local::server_file::{self, Local};
use cluster_client::local::settings::{self, ARCHIVE_TO, PUBLIC_TLS, Scope};
use cluster_client::servers::Leader;
use cluster_client::status::Issue;
use proto::v1::{RosterServer, ServerReport};
use tokio::sync::watch;
use tokio::time::Instant;

use crate::last_errors::LastErrors;
use crate::servers::limits::{MEMBERSHIP_DOWN_AFTER, SERVER_DOWN_AFTER};

#[derive(Debug)]
pub(crate) struct Shared {
    pub(crate) data: PathBuf,
    /// The loopback address at which the local services expect the membership service.
    pub(crate) membership: String,
    pub(crate) tls: tls::Mutual,
    /// The roster in memory. It replaces a file that was lost, and works on while the disk is full.
    pub(crate) local: watch::Sender<Local>,
    observed: Mutex<Observed>,
}

/// What the supervisor runs.
#[derive(Clone, Debug, Default)]
pub(crate) struct Processes {
    pub replica_ports: Vec<u16>,
    pub archives: bool,
    /// Why the gateway cannot move to port 443.
    pub https_error: Option<String>,
    /// The settings that the supervisor has last acted on, and the services that do not have them yet.
    pub settings_digest: Vec<u8>,
    pub applying: BTreeSet<Kind>,
    pub problems: Vec<Issue>,
}

#[derive(Debug, Default)]
pub(crate) struct Observed {
    /// By id, including this server.
    pub(crate) peers: BTreeMap<String, Peer>,
    pub(crate) processes: Processes,
    /// Why this server does not listen on port 80.
    pub(crate) http_error: Option<String>,
    /// The archiver has failed here, so another server should run it.
    pub(crate) passes_archiver: bool,
    /// The last error of each task, so that it is logged once.
    errors: LastErrors,
}

/// A server counts as heard when its task starts. Otherwise a starting server would take over the work
/// of all others for a moment.
#[derive(Debug)]
pub(crate) struct Peer {
    pub(crate) heard: Instant,
    pub(crate) membership_heard: Instant,
    pub(crate) report: Option<ServerReport>,
    pub(crate) digest: Vec<u8>,
    /// The host from which it has last called this server, and when.
    pub(crate) last_call: Option<(String, Instant)>,
}

impl Shared {
    pub(crate) fn new(data: &Path, plan: &Plan, tls: tls::Mutual, local: Local) -> Self {
        Self {
            data: data.to_owned(),
            membership: plan.membership(),
            tls,
            local: watch::Sender::new(local),
            observed: Mutex::default(),
        }
    }

    pub(crate) fn local(&self) -> Local {
        self.local.borrow().clone()
    }

    pub(crate) fn observed(&self) -> MutexGuard<'_, Observed> {
        self.observed.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Merges the file into the roster, applies `change`, and saves the result.
    pub(crate) fn update<T>(&self, change: impl FnOnce(&mut Local) -> T) -> T {
        let data = &self.data;
        let _lock = server_file::lock(data);
        let mut local = self.local();
        let stored = Local::load(data).ok().flatten();
        if let Some(stored) = stored.as_ref().filter(|stored| stored.own == local.own) {
            roster::merge(&mut local.roster, &stored.roster);
            if stored.machine.version >= local.machine.version {
                local.machine.clone_from(&stored.machine);
            }
        }
        let result = change(&mut local);
        local.normalise();
        // A file for another id comes from a new `join`, and the supervisor is about to start over.
        if stored.is_none_or(|stored| stored.own == local.own && stored != local) {
            self.log_once("save the roster", local.save(data));
        }
        self.local
            .send_if_modified(|known| std::mem::replace(known, local) != *known);
        result
    }

    /// Logs a failure of a task that keeps retrying, unless it failed in the same way before.
    pub(crate) fn log_once(&self, task: &'static str, result: anyhow::Result<()>) {
        self.observed().errors.log(task, result);
    }

    /// The members that pass `test`, in the order in which they take on work. One that has only just
    /// been added passes.
    fn members(&self, test: impl Fn(&Peer) -> bool) -> Vec<RosterServer> {
        let local = self.local();
        let observed = self.observed();
        let members = roster::members(&local.roster).into_iter();
        let passes = |one: &&RosterServer| observed.peers.get(&one.id).is_none_or(&test);
        members.filter(passes).cloned().collect()
    }

    pub(crate) fn live_servers(&self) -> Vec<RosterServer> {
        self.members(|peer| peer.heard.elapsed() < SERVER_DOWN_AFTER)
    }

    /// Whether this is the oldest server that responds, which does what only one should.
    pub(crate) fn is_first(&self) -> bool {
        self.live_servers()
            .first()
            .is_some_and(|one| one.id == self.local.borrow().own)
    }

    /// The ids of the other servers that have just responded.
    pub(crate) fn reached(&self) -> Vec<String> {
        let (own, observed) = (self.local.borrow().own.clone(), self.observed());
        let peers = observed.peers.iter();
        let reached = peers.filter(|(id, peer)| {
            **id != own && peer.report.is_some() && peer.heard.elapsed() < MEMBERSHIP_DOWN_AFTER
        });
        reached.map(|(id, _)| id.clone()).collect()
    }

    /// The server whose membership service all servers use, as long as they all reach it.
    pub(crate) fn membership_server(&self) -> Option<RosterServer> {
        let live = self.members(|peer| peer.membership_heard.elapsed() < MEMBERSHIP_DOWN_AFTER);
        live.into_iter().next()
    }

    pub(crate) fn able_to_archive(&self) -> Vec<RosterServer> {
        let can_archive = |peer: &Peer| peer.report.as_ref().is_none_or(|one| one.can_archive);
        let mut able =
            self.members(|peer| peer.heard.elapsed() < SERVER_DOWN_AFTER && can_archive(peer));
        let (local, passes) = (self.local(), self.observed().passes_archiver);
        able.retain(|one| one.id != local.own || (local.value(ARCHIVE_TO).is_some() && !passes));
        able
    }

    /// The archiver stays where it runs.
    pub(crate) fn archiving_server(&self) -> Option<RosterServer> {
        let (able, observed) = (self.able_to_archive(), self.observed());
        let archives = |one: &&RosterServer| {
            let report = observed
                .peers
                .get(&one.id)
                .and_then(|peer| peer.report.as_ref());
            report.is_some_and(|report| report.archives)
        };
        able.iter().find(archives).or_else(|| able.first()).cloned()
    }

    /// The host at which this server reaches `server`.
    pub(crate) fn host_of(&self, server: &RosterServer) -> String {
        match server.id == self.local.borrow().own {
            true => "127.0.0.1".to_owned(),
            false => server.host.clone(),
        }
    }

    /// The servers that responded `within` this time, with the ports of their replicas.
    pub(crate) fn replica_ports(&self, within: Duration) -> Vec<(RosterServer, Vec<u32>)> {
        let servers = self.members(|peer| peer.heard.elapsed() < within);
        let observed = self.observed();
        let with_ports = |server: RosterServer| {
            let report = observed.peers.get(&server.id)?.report.as_ref()?;
            Some((server, report.replica_ports.clone()))
        };
        servers.into_iter().filter_map(with_ports).collect()
    }

    pub(crate) async fn leader(&self) -> Option<Leader> {
        let own_ports = self.observed().processes.replica_ports.clone();
        let local = self.local();
        let mut addresses = Vec::new();
        for (server, ports) in self.replica_ports(MEMBERSHIP_DOWN_AFTER) {
            addresses.extend(ports.iter().map(|port| format!("{}:{port}", server.host)));
        }
        if !roster::has_grown(&local.roster) {
            addresses = own_ports
                .iter()
                .map(|port| format!("127.0.0.1:{port}"))
                .collect();
        }
        Leader::among(&addresses).await
    }

    pub(crate) fn report(&self) -> ServerReport {
        let (local, reaches) = (self.local(), self.reached());
        let membership = self.membership_server().unwrap_or_default().id;
        // Its path may differ, but a server without it would serve plain HTTP.
        let own_certificate = local
            .look_up(Kind::Gateway, "public_tls")
            .map(|_| (PUBLIC_TLS.to_owned(), 1));
        let shared = shared_settings(&local).map(|(name, value)| (name, settings::hash(&value)));
        let observed = self.observed();
        let processes = &observed.processes;
        let errors = [&observed.http_error, &processes.https_error];
        ServerReport {
            version: ops::version::with_commit().to_owned(),
            time_ms: ops::clock::now_ms(),
            replica_ports: processes
                .replica_ports
                .iter()
                .map(|port| u32::from(*port))
                .collect(),
            membership,
            can_archive: local.value(ARCHIVE_TO).is_some() && !observed.passes_archiver,
            archives: processes.archives,
            settings: shared.chain(own_certificate).collect(),
            closed_ports: Vec::new(),
            port_errors: errors.into_iter().flatten().cloned().collect(),
            settings_digest: processes.settings_digest.clone(),
            applying: processes
                .applying
                .iter()
                .map(|kind| kind.program().to_owned())
                .collect(),
            reaches,
            problems: serde_json::to_string(&processes.problems).unwrap_or_default(),
            id: local.own,
        }
    }
}

/// The settings that should be the same on all servers.
pub(crate) fn shared_settings(local: &Local) -> impl Iterator<Item = (String, String)> + use<> {
    let all = local.environment().into_iter();
    all.filter(|(name, value)| settings::scope(name) == Some(Scope::Cluster) && !value.is_empty())
}
