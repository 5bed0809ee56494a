//! The supervisor: runs the processes of a local cluster, or those of one server once there is a roster.

use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::{Duration, Instant};

use anyhow::{Context, bail};
use cluster_client::args::DataArgs;
use cluster_client::local::ca;
use cluster_client::local::plan::{
    LOCAL_CLUSTER, Plan, PlannedProcess, REPLICAS_MAX, certificates,
};
use cluster_client::local::server_file::{self, Local};
use cluster_client::local::state::{Lock, Process, State};
use ops::shutdown::Token;
use tls::authority::CERTIFICATE_LIFETIME;
use tokio::time::{sleep, timeout};

use crate::children::Children;
use crate::process::SharedState;
use crate::server_mode::{self, ServerMode};
use crate::spec::Spec;
use crate::{rotate, slots};

/// How often the supervisor compares its processes with the files in the data directory.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);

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
    let (plan, adopted) = (state.plan.clone(), adopt(&state, &program, &data));
    let state = SharedState::new(state, data.clone());
    state.change(|state| {
        state.supervisor = Some(std::process::id());
        state.applied_roster = Some(String::new());
    });
    let _ = std::fs::remove_dir_all(data.join(slots::TRASH));
    let rotating = tokio::spawn(rotate::watch(data.join("logs"), shutdown.clone()));
    let mut supervisor = Supervisor {
        children: Children::new(state.clone(), adopted),
        server: None,
        certified: Instant::now(),
        last_errors: crate::servers::LastErrors::default(),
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

/// The running processes, each with the command that restarts it in a local cluster.
fn adopt(state: &State, program: &Path, data: &Path) -> Vec<(Spec, u32)> {
    let mut known = state.plan.processes_up_to(REPLICAS_MAX);
    known.push(PlannedProcess::archiver());
    let with_spec = |running: Process| {
        let process = known.iter().find(|one| one.name == running.name)?;
        Some((Spec::new(process, &state.plan, program, data), running.pid?))
    };
    let running = state.running(data).into_iter();
    running.filter_map(with_spec).collect()
}

struct Supervisor {
    data: PathBuf,
    plan: Plan,
    program: PathBuf,
    state: SharedState,
    children: Children,
    /// `None` for a local cluster, and for a server that was removed.
    server: Option<ServerMode>,
    /// When the certificates were last checked.
    certified: Instant,
    last_errors: crate::servers::LastErrors,
}

impl Supervisor {
    async fn step(&mut self) {
        // Other commands find the cluster by `cluster.json`.
        self.state.restore_file();
        self.state.note_formation();
        if self.certified.elapsed() >= ca::CHECK_EVERY && !self.plan.plain {
            self.certified = Instant::now();
            let renewed = renew(&self.data);
            log_once(&mut self.last_errors, "renew the certificates", renewed);
        }
        let result = Box::pin(self.run_processes()).await;
        log_once(&mut self.last_errors, "start this server", result);
    }

    async fn run_processes(&mut self) -> anyhow::Result<()> {
        if self.server.is_none() {
            match Local::load(&self.data)? {
                Some(local) if local.is_removed() => self.children.keep_only(&[]).await,
                Some(local) => self.server = Some(self.start_server(local).await?),
                None => {
                    require_local_cluster(&self.state.current(), &self.data)?;
                    let spec = |one| Spec::new(one, &self.plan, &self.program, &self.data);
                    let processes = self.plan.processes();
                    let wanted: Vec<Spec> = processes.iter().map(spec).collect();
                    self.children.keep_only(&wanted).await;
                }
            }
        }
        if let Some(server) = &mut self.server
            && !server.step(&mut self.children, &self.state).await
        {
            tracing::warn!("this server was removed from its cluster; stopping its services");
            self.server = None;
            self.children.keep_only(&[]).await;
        }
        Ok(())
    }

    async fn start_server(&mut self, mut local: Local) -> anyhow::Result<ServerMode> {
        if local.discards_data {
            self.children.keep_only(&[]).await;
            server_mode::discard_data(&self.data)?;
            local.discards_data = false;
        }
        ServerMode::start(&self.data, &self.plan, &self.program, local)
    }

    async fn wait(&mut self) {
        match &mut self.server {
            Some(mode) => drop(timeout(CHECK_INTERVAL, mode.server.changed()).await),
            None => sleep(CHECK_INTERVAL).await,
        }
    }
}

/// A server that has lost its roster must not start empty replicas and a cluster of its own.
pub(crate) fn require_local_cluster(state: &State, data: &Path) -> anyhow::Result<()> {
    anyhow::ensure!(
        !state.is_server(),
        "the roster in {} is missing: see docs/runbooks/server-lost.md",
        server_file::directory(data).display()
    );
    Ok(())
}

/// Renews certificates before they expire. The services reload them automatically.
fn renew(data: &Path) -> anyhow::Result<()> {
    for (identity, _) in ca::ensure(&certificates(data), LOCAL_CLUSTER, CERTIFICATE_LIFETIME)? {
        tracing::info!(%identity, "certificate renewed");
    }
    Ok(())
}

fn log_once(
    last_errors: &mut crate::servers::LastErrors,
    task: &'static str,
    result: anyhow::Result<()>,
) {
    if let Some(error) = last_errors.record(task, result) {
        tracing::error!(error, "cannot {task}");
    }
}
