//! The state that the tasks of a [`Server`](crate::servers::Server) share.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use cluster_client::local::roster;
use cluster_client::local::server_file::{self, Local};
use cluster_client::servers::Leader;
use proto::v1::{RosterServer, ServerReport};
use tokio::sync::watch;
use tokio::time::Instant;

use crate::servers::LastErrors;
use crate::servers::limits::{MEMBERSHIP_DOWN_AFTER, SERVER_DOWN_AFTER};
use crate::servers::server::Options;

#[derive(Debug)]
pub(crate) struct Shared {
    pub(crate) options: Options,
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
}

#[derive(Debug, Default)]
pub(crate) struct Observed {
    /// By id, including this server.
    pub(crate) peers: BTreeMap<String, Peer>,
    pub(crate) processes: Processes,
    /// Why this server does not listen on port 80.
    pub(crate) http_error: Option<String>,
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
}

impl Shared {
    pub(crate) fn new(options: Options, tls: tls::Mutual, local: Local) -> Self {
        Self {
            options,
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
        let data = &self.options.data;
        let _lock = server_file::lock(data);
        let mut local = self.local();
        let stored = Local::load(data).ok().flatten();
        if let Some(stored) = &stored {
            roster::merge(&mut local.roster, &stored.roster);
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
        let error = self.observed().errors.record(task, result);
        if let Some(error) = error {
            tracing::error!(error, "cannot {task}, will retry");
        }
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

    /// The server whose membership service all servers use, as long as they all reach it.
    pub(crate) fn membership_server(&self) -> Option<RosterServer> {
        let live = self.members(|peer| peer.membership_heard.elapsed() < MEMBERSHIP_DOWN_AFTER);
        live.into_iter().next()
    }

    pub(crate) fn archiving_server(&self) -> Option<RosterServer> {
        let can_archive = |peer: &Peer| peer.report.as_ref().is_none_or(|one| one.can_archive);
        let able =
            self.members(|peer| peer.heard.elapsed() < SERVER_DOWN_AFTER && can_archive(peer));
        able.into_iter().next()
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
        let local = self.local();
        let mut addresses = Vec::new();
        for (server, ports) in self.replica_ports(MEMBERSHIP_DOWN_AFTER) {
            let host = match roster::has_grown(&local.roster) {
                true => server.host,
                false => self.host_of(&server),
            };
            addresses.extend(ports.iter().map(|port| format!("{host}:{port}")));
        }
        Leader::among(&addresses).await
    }

    pub(crate) fn report(&self) -> ServerReport {
        let membership = self.membership_server().unwrap_or_default().id;
        let id = self.local.borrow().own.clone();
        let hash = |value: &str| {
            let hash = roster::sha256(value.as_bytes());
            u64::from_le_bytes(hash.first_chunk().copied().unwrap_or_default())
        };
        // Its path may differ, but a server without it would serve plain HTTP.
        let own_certificate = self.options.has_own_certificate;
        let own_certificate =
            own_certificate.then(|| ("CHATTERBOX_GATEWAY_PUBLIC_TLS".to_owned(), 1));
        let settings = self.options.environment.iter();
        let observed = self.observed();
        let ports = observed.processes.replica_ports.iter();
        let errors = [&observed.http_error, &observed.processes.https_error];
        ServerReport {
            id,
            version: ops::version::with_commit().to_owned(),
            time_ms: ops::clock::now_ms(),
            replica_ports: ports.map(|port| u32::from(*port)).collect(),
            membership,
            can_archive: self.options.can_archive,
            archives: observed.processes.archives,
            settings: settings
                .map(|(name, value)| (name.clone(), hash(value)))
                .chain(own_certificate)
                .collect(),
            closed_ports: Vec::new(),
            port_errors: errors.into_iter().flatten().cloned().collect(),
        }
    }
}
