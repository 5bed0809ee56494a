//! Keeps the processes of a server in line with the roster.

use std::path::Path;
use std::time::{Duration, Instant};

use crate::servers::{Options, Processes, Server};
use anyhow::Context as _;
use cluster_client::local::kind::Kind;
use cluster_client::local::plan::{ARCHIVER, LOCAL_CLUSTER, Plan, REPLICAS_MAX, certificates};
use cluster_client::local::server_file::{self, Local};
use cluster_client::local::{ca, roster};
use cluster_client::remote;
use proto::v1::get_status_response::Phase;
use tls::authority::CERTIFICATE_LIFETIME;
use tokio::time::timeout;

use crate::children::Children;
use crate::process::SharedState;
use crate::server_specs::{Machine, https_url};
use crate::slots::{self, Slots};
use crate::spec::Spec;
use crate::{environment, join};

/// How long a restart waits for another local replica that is not about to recover by itself.
const UNHEALTHY_TIMEOUT: Duration = Duration::from_secs(30);
/// How often the replicas are asked for their node ids. One that joins again gets a new id.
const NAME_INTERVAL: Duration = Duration::from_secs(5);

pub(crate) struct ServerMode {
    machine: Machine,
    pub(crate) server: Server,
    slots: Slots,
    /// Since when a restart has been waiting.
    waiting: Option<Instant>,
    named_at: Instant,
}

impl ServerMode {
    pub(crate) fn start(
        data: &Path,
        plan: &Plan,
        program: &Path,
        mut local: Local,
    ) -> anyhow::Result<Self> {
        remote::use_operator_certificate(data)?;
        let port = u32::from(plan.server_port());
        local.change_server(|server| server.port = port);
        let environment = environment::shared(&local.environment, plan);
        let machine = Machine {
            plan: plan.clone().archiving(environment::archiving(&environment)),
            program: program.to_owned(),
            data: data.to_owned(),
            environment,
            any_address: crate::servers::any_address(),
        };
        let options = Options {
            data: data.to_owned(),
            membership: plan.membership(),
            environment: machine.environment.clone(),
            has_own_certificate: plan.https,
            can_archive: machine.plan.archiving.is_some(),
        };
        Ok(Self {
            server: Server::start(options, local)?,
            machine,
            slots: Slots::default(),
            waiting: None,
            named_at: Instant::now(),
        })
    }

    /// Restarts at most one process. Returns `false` once this server has been removed.
    pub(crate) async fn step(&mut self, children: &mut Children, state: &SharedState) -> bool {
        let local = self.server.local();
        if local.is_removed() {
            return false;
        }
        let Machine { data, plan, .. } = &self.machine;
        let count = roster::replicas_of(&local.roster, &local.own);
        let slots = self.slots.choose(count, data, plan, &self.server).await;
        let archives = self.server.should_archive();
        let https_error = self.machine.https_error(&local, &state.current());
        // The chat stays on its old port, instead of going offline.
        let https = https_url(&local, plan).filter(|_| https_error.is_none());
        let wanted = self
            .machine
            .specs(&local, &slots, archives, https.as_deref());
        children.keep_only(&wanted).await;
        self.server.set_processes(Processes {
            replica_ports: slots.iter().map(|slot| plan.replica_port(*slot)).collect(),
            archives,
            https_error,
        });
        if self.named_at.elapsed() >= NAME_INTERVAL || !state.current().follows(&local.roster) {
            self.named_at = Instant::now();
            name_replicas(plan, &slots, state).await;
        }
        let url = https.unwrap_or_else(|| self.machine.plan(&local).url());
        match children.outdated(&wanted) {
            Some(spec) if self.may_restart(spec, &slots).await => children.restart(spec).await,
            Some(_) => {}
            None => state.change_if_different(|state| state.follow_roster(&local.roster, &url)),
        }
        true
    }

    /// A replica waits until the other local ones can vote, so that the cluster keeps its quorum.
    async fn may_restart(&mut self, spec: &Spec, slots: &[u16]) -> bool {
        let plan = &self.machine.plan;
        let waited = self.waiting.get_or_insert_with(Instant::now).elapsed();
        let is_other = |slot: &&u16| plan.replica_port(**slot) != spec.process.port;
        let others = slots.iter().filter(is_other);
        for slot in others.filter(|_| spec.process.kind == Kind::Replica) {
            let status = slots::status(plan, *slot).await.unwrap_or_default();
            let is_no_voter =
                matches!(status.phase(), Phase::Member | Phase::Unformed) && !status.voter;
            let is_ready = status.could_vote() || is_no_voter;
            let is_recovering = matches!(status.phase(), Phase::Starting | Phase::Restoring);
            if !is_ready && (is_recovering || waited < UNHEALTHY_TIMEOUT) {
                return false;
            }
        }
        self.waiting = None;
        true
    }
}

/// Lets commands such as `kill` accept the names that `status` shows.
async fn name_replicas(plan: &Plan, slots: &[u16], state: &SharedState) {
    for slot in slots {
        let status = timeout(Duration::from_millis(500), slots::status(plan, *slot)).await;
        let node = status.ok().flatten().map_or(0, |status| status.node);
        state.change_if_different(|state| {
            let mut processes = state.processes.iter_mut();
            let process = processes.find(|one| one.name == format!("r{slot}"));
            if let Some(process) = process.filter(|_| node != 0) {
                process.label = Some(format!("r{node}"));
            }
        });
    }
}

/// Completes a `join`: deletes what is left of the server's previous cluster, and installs its new CA. No
/// process may run. After a crash, it is safe to repeat.
pub(crate) fn discard_data(data: &Path) -> anyhow::Result<()> {
    let replicas = (1..=REPLICAS_MAX).map(|slot| slots::directory(data, slot));
    let others = [
        data.join("membership"),
        data.join(ARCHIVER),
        server_file::https_directory(data),
    ];
    for directory in replicas.chain(others) {
        slots::delete(data, &directory)
            .with_context(|| format!("cannot delete {}", directory.display()))?;
    }
    let (new_authority, certificates) = (join::new_authority(data), certificates(data));
    if new_authority.exists() {
        slots::delete(data, &certificates)
            .and_then(|()| tls::create_directory(&certificates))
            .and_then(|()| std::fs::rename(&new_authority, certificates.join(ca::AUTHORITY)))
            .context("cannot install this server's new CA")?;
    }
    ca::ensure(&certificates, LOCAL_CLUSTER, CERTIFICATE_LIFETIME)?;
    std::fs::File::open(data)?.sync_all()?;
    Local::update(data, |local| {
        local.discards_data = false;
        Ok(())
    })
}
