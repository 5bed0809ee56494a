//! The supervisor's handle on the tasks of this module.

use std::path::Path;
use std::sync::Arc;

use cluster_client::local::kind::Kind;
use cluster_client::local::plan::{Plan, certificates};
use cluster_client::local::server_file::Local;
use cluster_client::local::{ca, roster};
use cluster_client::servers::Leader;
use tls::Role;
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::sleep;

use crate::servers::limits::{BACKUP_CHECK_INTERVAL, FIRST_BACKUP_AFTER, SAVE_INTERVAL};
use crate::servers::shared::{Processes, Shared};
use crate::servers::{addresses, archiver, audit, files, forwarder, https, peers, replaced, rpc};
use crate::{backups, replace, saved};

/// Dropping it stops the tasks and closes their ports.
#[derive(Debug)]
pub(crate) struct Server {
    shared: Arc<Shared>,
    /// The roster, once the files that the services need from it are written.
    written: watch::Receiver<Local>,
    _tasks: JoinSet<()>,
}

impl Server {
    /// Call it inside a runtime.
    pub(crate) fn start(data: &Path, plan: &Plan, local: Local) -> anyhow::Result<Self> {
        let certificate = ca::role_directory(&certificates(data), Role::Operator);
        let written = files::write(data, &local);
        let tls = match plan.plain {
            true => tls::Mutual::default(),
            false => tls::Mutual::load(&certificate, &[Role::Operator])?,
        };
        let shared = Arc::new(Shared::new(data, plan, tls, local));
        shared.log_once("write the certificates", written);
        // Adds the checksum to an older file, and stores a corrected bit.
        shared.log_once("save the roster", Local::rewrite(data));
        let (publish, written) = watch::channel(shared.update(|local| local.clone()));
        let mut tasks = JoinSet::new();
        tasks.spawn(files::follow(Arc::clone(&shared), publish));
        tasks.spawn(save_settings(Arc::clone(&shared)));
        tasks.spawn(back_up(Arc::clone(&shared)));
        tasks.spawn(connect(Arc::clone(&shared)));
        Ok(Self {
            shared,
            written,
            _tasks: tasks,
        })
    }

    pub(crate) fn local(&mut self) -> Local {
        self.written.borrow_and_update().clone()
    }

    /// Waits until [`Self::local`] has changed.
    pub(crate) async fn changed(&mut self) {
        // The sender lives as long as the tasks.
        let _ = self.written.changed().await;
    }

    /// Whether this server was removed, is a copy, or has joined another cluster.
    pub(crate) fn has_ended(&mut self) -> bool {
        let (local, stored) = (self.shared.local(), Local::load(&self.shared.data));
        local.exclusion().is_some()
            || stored.is_ok_and(|one| one.is_some_and(|one| one.own != local.own))
    }

    pub(crate) fn set_processes(&self, processes: Processes) {
        self.shared.observed().processes = processes;
    }

    /// Whether the archiver belongs on this server now.
    pub(crate) fn should_archive(&self) -> bool {
        let chosen = self.shared.archiving_server();
        chosen.is_some_and(|one| one.id == self.shared.local.borrow().own)
    }

    /// Whether the servers before this one have restarted their services of this kind for the same settings.
    pub(crate) fn has_turn(&self, kind: Kind) -> bool {
        let (local, live) = (self.shared.local(), self.shared.live_servers());
        let (digest, observed) = (
            roster::settings_digest(&local.roster),
            self.shared.observed(),
        );
        let earlier = live.iter().take_while(|one| one.id != local.own);
        let mut reports = earlier.filter_map(|one| observed.peers.get(&one.id)?.report.as_ref());
        reports.all(|report| {
            // COMPAT(1.1): its reports have no digest. Delete the first condition.
            report.settings_digest.is_empty()
                || (report.settings_digest == digest
                    && !report.applying.iter().any(|one| one == kind.program()))
        })
    }

    pub(crate) async fn leader(&self) -> Option<Leader> {
        self.shared.leader().await
    }
}

/// A cluster that is only for this computer opens no further port, and calls no one.
async fn connect(shared: Arc<Shared>) {
    let _ = shared
        .local
        .subscribe()
        .wait_for(|local| roster::is_shared(&local.roster))
        .await
        .is_ok();
    let mut tasks = JoinSet::new();
    tasks.spawn(rpc::serve(Arc::clone(&shared)));
    tasks.spawn(peers::follow(Arc::clone(&shared)));
    tasks.spawn(peers::complete_removals(Arc::clone(&shared)));
    tasks.spawn(addresses::follow_own(Arc::clone(&shared)));
    tasks.spawn(audit::follow(Arc::clone(&shared)));
    tasks.spawn(archiver::watch(Arc::clone(&shared)));
    tasks.spawn(replaced::watch(Arc::clone(&shared)));
    tasks.spawn(forwarder::run(Arc::clone(&shared)));
    tasks.spawn(https::port::serve(Arc::clone(&shared)));
    tasks.spawn(https::renewal::run(Arc::clone(&shared)));
    tasks.spawn(https::renewal_info::follow(shared));
    tasks.join_all().await;
}

async fn back_up(shared: Arc<Shared>) {
    sleep(FIRST_BACKUP_AFTER).await;
    loop {
        shared.log_once(
            "delete a replaced cluster",
            replace::delete_expired(&shared.data),
        );
        let made = backups::make_if_due(&shared.data, shared.is_first()).await;
        shared.log_once("make the daily backup", made);
        sleep(BACKUP_CHECK_INTERVAL).await;
    }
}

/// `up` and `set` do this at once, but fail without a quorum.
async fn save_settings(shared: Arc<Shared>) {
    loop {
        sleep(SAVE_INTERVAL).await;
        if shared.is_first() {
            shared.log_once(
                "write the settings to the log",
                saved::save(&shared.data).await,
            );
        }
    }
}
