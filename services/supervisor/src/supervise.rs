//! The supervisor: runs one task per process and stops them in the right order.

use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::Duration;

use anyhow::{Context, bail};
use cluster_client::args::DataArgs;
use local_cluster::ca;
use local_cluster::kind::Kind;
use local_cluster::plan::{LOCAL_CLUSTER, certificates};
use local_cluster::state::{Lock, Process, State};
use ops::shutdown::Token;
use tls::authority::CERTIFICATE_LIFETIME;
use tokio::task::JoinSet;
use tokio::time::sleep;

use crate::process::{SharedState, run_process};
use crate::rotate;
use crate::spec::Spec;

/// The archiver stops after the gateways and before the replicas, so that it can archive the last
/// messages.
pub(crate) const STOP_ORDER: [Kind; 4] = [
    Kind::Gateway,
    Kind::Archiver,
    Kind::Replica,
    Kind::Membership,
];

/// `chatterbox supervise`: detaches from the terminal of `up`, then supervises.
pub async fn run_detached(args: &DataArgs) -> anyhow::Result<ExitCode> {
    // Fails only for a process group leader, which is detached already.
    let _ = rustix::process::setsid();
    let _telemetry = ops::telemetry::start("supervisor")?;
    let shutdown = ops::shutdown::on_signals().context("cannot handle signals")?;
    run(&args.data, shutdown).await?;
    Ok(ExitCode::SUCCESS)
}

/// How often `cluster.json` is checked.
const FILE_CHECK_INTERVAL: Duration = Duration::from_secs(5);

/// Runs the processes listed in `cluster.json` until `shutdown`. Adopts those that outlived the
/// previous supervisor.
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
    let processes = state.plan.processes();
    let specs: Vec<Spec> = processes
        .iter()
        .map(|process| Spec::new(process, &state.plan, &program, &data))
        .collect();
    let adopted = state.running(&data);
    let renewing = (!state.plan.plain).then(|| tokio::spawn(renew(data.clone())));
    let shared = SharedState::new(state, data.clone());
    shared.change(|state| state.supervisor = Some(std::process::id()));
    supervise(specs, &adopted, &shared, shutdown).await;
    shared.change(|state| state.supervisor = None);
    if let Some(renewing) = renewing {
        renewing.abort();
    }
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

/// Renews certificates before they expire. The services reload them automatically.
async fn renew(data: PathBuf) {
    let mut last_error = String::new();
    loop {
        sleep(ca::CHECK_EVERY).await;
        let renewed = ca::ensure(&certificates(&data), LOCAL_CLUSTER, CERTIFICATE_LIFETIME);
        let error = match renewed {
            Ok(made) => {
                for (identity, _) in made {
                    tracing::info!(%identity, "certificate renewed");
                }
                String::new()
            }
            Err(error) => format!("{error:#}"),
        };
        // Log each error once, not at every check.
        if !error.is_empty() && error != last_error {
            tracing::error!(error, "cannot renew the certificates");
        }
        last_error = error;
    }
}

async fn supervise(specs: Vec<Spec>, adopted: &[Process], shared: &SharedState, shutdown: Token) {
    let own = specs
        .iter()
        .filter_map(|spec| Some(spec.log.parent()?.join("supervisor.log")));
    let logs: Vec<PathBuf> = own
        .take(1)
        .chain(specs.iter().map(|spec| spec.log.clone()))
        .collect();
    let rotating = tokio::spawn(rotate::watch(logs, shutdown.clone()));
    let saving = tokio::spawn(keep_file(shared.clone(), shutdown.clone()));
    let mut tiers = STOP_ORDER.map(|kind| (kind, Token::new(), JoinSet::new()));
    for spec in specs {
        for (_, token, tasks) in tiers.iter_mut().filter(|(kind, ..)| *kind == spec.kind) {
            let running = adopted.iter().find(|process| process.name == spec.name);
            let pid = running.and_then(|process| process.pid);
            tasks.spawn(run_process(
                spec.clone(),
                pid,
                shared.clone(),
                token.clone(),
            ));
        }
    }
    shutdown.cancelled().await;
    for (_, token, tasks) in &mut tiers {
        token.cancel();
        while tasks.join_next().await.is_some() {}
    }
    let _ = tokio::join!(rotating, saving);
}

/// Other commands find the cluster by `cluster.json`, so a lost one is written again.
async fn keep_file(shared: SharedState, shutdown: Token) {
    let pause = || sleep(FILE_CHECK_INTERVAL);
    while shutdown.run_until_cancelled(pause()).await.is_some() {
        shared.restore_file();
    }
}
