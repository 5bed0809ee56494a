//! `chatterbox down`: stops the local cluster and keeps its data.

use std::path::Path;
use std::process::ExitCode;
use std::time::{Duration, Instant};

use anyhow::{Context, bail};
use cluster_client::args::DataArgs;
use cluster_client::local::state::{Lock, State, elsewhere};
use cluster_client::terminal::{Output, counted};
use rustix::process::Signal;

use crate::children::STOP_ORDER;
use crate::process::{STOP_TIMEOUT, signal};

const PAUSE: Duration = Duration::from_millis(20);

pub async fn run(args: &DataArgs, output: &mut Output) -> anyhow::Result<ExitCode> {
    let started = Instant::now();
    let Some(state) = State::load(&args.data)? else {
        bail!(
            "there is no cluster in {}{}",
            args.data.display(),
            elsewhere()
        );
    };
    let data = args
        .data
        .canonicalize()
        .context("cannot find the data directory")?;
    let Some(pid) = supervisor(&data).await? else {
        return stop_orphans(&data, &state, output).await;
    };
    if !signal(pid, Signal::TERM) {
        bail!("cannot signal the supervisor (pid {pid}): it belongs to another user");
    }
    output.line("Stopping …")?;
    // The supervisor stops the processes kind by kind, each within STOP_TIMEOUT.
    let kinds = u32::try_from(STOP_ORDER.len())?;
    let deadline = started + STOP_TIMEOUT * kinds + Duration::from_secs(1);
    while Lock::is_held(&data)? {
        if Instant::now() > deadline {
            bail!("the supervisor (pid {pid}) has not stopped; see logs/supervisor.log");
        }
        tokio::time::sleep(PAUSE).await;
    }
    let seconds = started.elapsed().as_secs_f64();
    output.line(&format!(
        "Stopped in {seconds:.1} s. The data is kept in {}",
        args.data.display()
    ))?;
    Ok(ExitCode::SUCCESS)
}

/// The process id of the supervisor, if one runs. It writes `cluster.json` soon after its start, and again
/// within seconds if the file is lost. An exiting supervisor removes its id before it releases the lock.
async fn supervisor(data: &Path) -> anyhow::Result<Option<u32>> {
    let deadline = Instant::now() + STOP_TIMEOUT;
    while Lock::is_held(data)? {
        if let Some(pid) = State::load(data)?.and_then(|state| state.supervisor) {
            return Ok(Some(pid));
        }
        if Instant::now() > deadline {
            bail!("the supervisor has not written cluster.json; see logs/supervisor.log");
        }
        tokio::time::sleep(PAUSE).await;
    }
    Ok(None)
}

async fn stop_orphans(data: &Path, state: &State, output: &mut Output) -> anyhow::Result<ExitCode> {
    let orphans = state.running(data);
    if orphans.is_empty() {
        output.line("No cluster is running.")?;
        return Ok(ExitCode::SUCCESS);
    }
    let pids: Vec<u32> = orphans.iter().filter_map(|process| process.pid).collect();
    for pid in &pids {
        signal(*pid, Signal::TERM);
        signal(*pid, Signal::CONT);
    }
    let deadline = Instant::now() + STOP_TIMEOUT;
    // Not by signals: in a container without an init process, dead ones keep their ids for ever.
    loop {
        let left = state.running(data);
        if left.is_empty() {
            break;
        }
        if Instant::now() > deadline {
            let left: Vec<&str> = left.iter().map(|process| process.name.as_str()).collect();
            bail!("these processes have not stopped: {}", left.join(", "));
        }
        tokio::time::sleep(PAUSE).await;
    }
    output.line(&format!(
        "Stopped {} running without a supervisor.",
        counted(pids.len(), "process that was", "processes that were")
    ))?;
    Ok(ExitCode::SUCCESS)
}
