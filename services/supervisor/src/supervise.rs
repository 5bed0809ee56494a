//! The supervisor: keeps the processes of a server in line with its roster and its settings.

use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::{Duration, Instant};

use anyhow::{Context, bail};
use cluster_client::args::DataArgs;
use cluster_client::local::kind::Kind;
use cluster_client::local::plan::{LOCAL_CLUSTER, Plan, REPLICAS_MAX, certificates};
use cluster_client::local::server_file::Local;
use cluster_client::local::state::{Lock, Process, State};
use cluster_client::local::{ca, roster};
use cluster_client::remote;
use cluster_client::status::machine;
use ops::shutdown::Token;
use tls::authority::CERTIFICATE_LIFETIME;
use tokio::time::{sleep, timeout};

use crate::children::Children;
use crate::last_errors::LastErrors;
use crate::process::SharedState;
use crate::rollout::Rollout;
use crate::servers::{Processes, Server};
use crate::slots::{self, Slots};
use crate::spec::{Planner, Spec};
use crate::{identity, rotate, setup};

/// How often the supervisor compares its processes with the files in the data directory.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// The same while processes restart for new settings.
const ROLLOUT_INTERVAL: Duration = Duration::from_millis(200);
/// How often a server with others looks for its own problems, and asks its replicas for their ids.
const INSPECT_INTERVAL: Duration = Duration::from_secs(3);

/// `chatterbox supervise`: detaches from the terminal of `up`, then supervises.
pub async fn run_detached(args: &DataArgs) -> anyhow::Result<ExitCode> {
    // Fails only for a process group leader, which is detached already.
    let _ = rustix::process::setsid();
    let _telemetry = ops::telemetry::start("supervisor")?;
    let shutdown = ops::shutdown::on_signals().context("cannot handle signals")?;
    Box::pin(run(&args.data, shutdown)).await?;
    Ok(ExitCode::SUCCESS)
}

/// Runs the processes until `shutdown`. Adopts those that outlived the previous supervisor.
pub(crate) async fn run(data: &Path, shutdown: Token) -> anyhow::Result<()> {
    let data = data
        .canonicalize()
        .with_context(|| format!("cannot find {}", data.display()))?;
    let Some(_lock) = take_lock(&data).await? else {
        bail!("another supervisor is running on {}", data.display());
    };
    let state =
        State::load(&data)?.context("cluster.json is missing: create it with `chatterbox up`")?;
    let program = std::env::current_exe().context("cannot locate this binary")?;
    let (plan, adopted) = (state.plan.clone(), state.running(&data));
    let state = SharedState::new(state, data.clone());
    state.change(|state| {
        state.supervisor = Some(std::process::id());
        state.applied.clear();
        ops::version::with_commit().clone_into(&mut state.program);
    });
    let _ = std::fs::remove_dir_all(data.join(slots::TRASH));
    let rotating = tokio::spawn(rotate::watch(data.join("logs"), shutdown.clone()));
    let mut supervisor = Supervisor {
        children: Children::new(state.clone()),
        adopted,
        slots: Slots::default(),
        rollout: Rollout::default(),
        processes: Processes::default(),
        inspected: None,
        server: None,
        certified: Instant::now(),
        last_errors: LastErrors::default(),
        data,
        plan,
        program,
        state,
    };
    while !shutdown.is_cancelled() {
        // A step is not cancelled, because it may be waiting for a process to stop.
        Box::pin(supervisor.step()).await;
        shutdown.run_until_cancelled(supervisor.wait()).await;
    }
    supervisor.children.stop_all().await;
    let _ = rotating.await;
    supervisor.state.note_formation();
    supervisor.state.change(|state| state.supervisor = None);
    tracing::info!("all processes have stopped");
    Ok(())
}

/// Takes the supervisor's lock. Retries, because other commands hold it briefly to check whether a
/// supervisor runs.
async fn take_lock(data: &Path) -> anyhow::Result<Option<Lock>> {
    for _ in 0..20 {
        if let Some(lock) = Lock::take(data)? {
            return Ok(Some(lock));
        }
        sleep(Duration::from_millis(25)).await;
    }
    Ok(None)
}

struct Supervisor {
    data: PathBuf,
    plan: Plan,
    program: PathBuf,
    state: SharedState,
    children: Children,
    /// The processes that outlived the previous supervisor, until the first step.
    adopted: Vec<Process>,
    /// `None` for a server that was removed, and for a copy.
    server: Option<Server>,
    slots: Slots,
    rollout: Rollout,
    /// What the other servers are told.
    processes: Processes,
    inspected: Option<Instant>,
    /// When the certificates were last checked.
    certified: Instant,
    last_errors: LastErrors,
}

impl Supervisor {
    async fn step(&mut self) {
        // Other commands find the cluster by `cluster.json`.
        self.state.restore_file();
        self.state.note_formation();
        if self.certified.elapsed() >= ca::CHECK_EVERY && !self.plan.plain {
            self.certified = Instant::now();
            self.last_errors
                .log("renew the certificates", renew(&self.data));
        }
        if self.server.as_mut().is_none_or(Server::has_ended) {
            self.server = None;
            let started = Box::pin(self.start_server()).await;
            self.last_errors.log("start this server", started);
        }
        if let Some(mut server) = self.server.take() {
            Box::pin(self.run_processes(&mut server)).await;
            self.server = Some(server);
        }
    }

    async fn start_server(&mut self) -> anyhow::Result<()> {
        let (data, port) = (self.data.clone(), self.plan.server_port());
        let mut local = Local::require(&data)?;
        if local.discards_data {
            self.keep_only(&local, &[]).await;
            slots::discard_data(&data)?;
            (self.slots, local.discards_data) = (Slots::default(), false);
        }
        if local.exclusion().is_none() && identity::is_copy(&local, port).await {
            local = Local::update(&data, |local| {
                local.change_machine(|machine| machine.is_copy = true);
                Ok(local.clone())
            })?;
        }
        if let Err(error) = local.require_member() {
            self.keep_only(&local, &[]).await;
            return Err(error);
        }
        if !self.plan.plain {
            remote::use_operator_certificate(&data)?;
        }
        local.change_machine(identity::describe);
        local.change_server(|server| server.port = port.into());
        setup::refresh_host(&mut local);
        self.server = Some(Server::start(&data, &self.plan, local)?);
        Ok(())
    }

    async fn run_processes(&mut self, server: &mut Server) {
        let (local, data, program) = (server.local(), self.data.clone(), self.program.clone());
        let count = roster::replicas_of(&local.roster, &local.own);
        let slots = self
            .slots
            .choose(count, &data, &self.plan, server.leader())
            .await;
        let mut planner = Planner::new(&self.plan, &local, &program, &data);
        let https_error = planner.check_https_port(&self.state.current());
        let archives = server.should_archive();
        let wanted = planner.specs(&slots, archives);
        self.keep_only(&local, &wanted).await;
        let state = self.state.current();
        let applying = self
            .rollout
            .step(&wanted, &mut self.children, &state, server)
            .await;
        let is_due = self
            .inspected
            .is_none_or(|at| at.elapsed() >= INSPECT_INTERVAL)
            || !state.follows(&local);
        if is_due && roster::has_grown(&local.roster) {
            self.inspected = Some(Instant::now());
            name_replicas(&self.plan, &slots, &self.state).await;
            self.processes.problems = machine::issues(&data, &self.state.current(), Some(&local));
        }
        let is_gateway_outdated = self
            .children
            .outdated(&wanted)
            .iter()
            .any(|one| one.process.kind == Kind::Gateway);
        self.state.change_if_different(|state| {
            if !is_gateway_outdated {
                (state.plan, state.url) = (planner.plan.clone(), planner.url());
            }
            if applying.is_empty() {
                state.follow(&local);
            }
        });
        self.processes = Processes {
            replica_ports: slots
                .iter()
                .map(|slot| self.plan.replica_port(*slot))
                .collect(),
            archives,
            https_error,
            settings_digest: roster::settings_digest(&local.roster),
            applying,
            problems: std::mem::take(&mut self.processes.problems),
        };
        server.set_processes(self.processes.clone());
    }

    /// Starts the `wanted` processes that do not run, and stops all others.
    async fn keep_only(&mut self, local: &Local, wanted: &[Spec]) {
        for process in std::mem::take(&mut self.adopted) {
            let every_slot: Vec<u16> = (1..=REPLICAS_MAX).collect();
            let others =
                Planner::new(&self.plan, local, &self.program, &self.data).specs(&every_slot, true);
            let spec = wanted
                .iter()
                .chain(&others)
                .find(|spec| spec.process.name == process.name);
            if let Some((spec, pid)) = spec.zip(process.pid) {
                self.children.adopt(spec.clone(), pid);
            }
        }
        self.children.keep_only(wanted).await;
    }

    async fn wait(&mut self) {
        let interval = if self.processes.applying.is_empty() {
            CHECK_INTERVAL
        } else {
            ROLLOUT_INTERVAL
        };
        match &mut self.server {
            Some(server) => drop(timeout(interval, server.changed()).await),
            None => sleep(interval).await,
        }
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

/// Renews certificates before they expire. The services reload them automatically.
fn renew(data: &Path) -> anyhow::Result<()> {
    for (identity, _) in ca::ensure(&certificates(data), LOCAL_CLUSTER, CERTIFICATE_LIFETIME)? {
        tracing::info!(%identity, "certificate renewed");
    }
    Ok(())
}
