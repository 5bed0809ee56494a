//! `chatterbox up`: starts a cluster, or this server of one, and waits until it is ready.

mod launch;
mod ports;
mod prepare;
mod running;
mod welcome;

use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::{Duration, Instant};

use anyhow::{Context, bail};
use cluster_client::local::server_file::Local;
use cluster_client::local::state::{Lock, State};
use cluster_client::terminal::Output;

pub(crate) use self::prepare::{plan, variables};
use crate::args::UpArgs;
use crate::trial;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Purpose {
    Up,
    Join,
}

pub async fn run(args: UpArgs, output: &mut Output) -> anyhow::Result<ExitCode> {
    Box::pin(start(args, Purpose::Up, output)).await
}

pub(crate) async fn start(
    args: UpArgs,
    purpose: Purpose,
    output: &mut Output,
) -> anyhow::Result<ExitCode> {
    let started = Instant::now();
    let data = prepare_directory(&args.data.data)?;
    let starting = lock_start(&data).await?;
    let before = State::load(&data)?;
    let plan_before = before.as_ref().map(|state| &state.plan);
    trial::check(
        &args,
        &data,
        plan_before,
        Local::load(&data).ok().flatten().as_ref(),
    )?;
    let has_ended_trial = !args.trial && trial::end(&data, output).await?;
    if starting.is_none() {
        Box::pin(running::repeat(
            &args,
            purpose,
            &data,
            has_ended_trial,
            output,
        ))
        .await?;
        return Ok(ExitCode::SUCCESS);
    }
    Box::pin(prepare::run(&args, &data, before, output)).await?;
    if args.foreground {
        Box::pin(launch::foreground(&args, &data, started, output)).await?;
    } else {
        Box::pin(launch::background(&args, purpose, &data, started, output)).await?;
    }
    Ok(ExitCode::SUCCESS)
}

/// Creates the data directory, and returns its absolute path.
pub(crate) fn prepare_directory(directory: &Path) -> anyhow::Result<PathBuf> {
    require_utf8(directory)?;
    // It contains all messages and the key of the authority, so only its owner may read it.
    archive::create_private_directory(&directory.join("logs"))
        .with_context(|| format!("cannot create the directory {}", directory.display()))?;
    let data = directory
        .canonicalize()
        .with_context(|| format!("cannot find {}", directory.display()))?;
    // A symbolic link may lead to another name.
    require_utf8(&data)?;
    Ok(data)
}

fn require_utf8(data: &Path) -> anyhow::Result<()> {
    if data.to_str().is_none() {
        bail!(
            "the name of the data directory {} is not valid UTF-8, which the services require: \
             rename the directory",
            data.display()
        );
    }
    Ok(())
}

/// Waits until no other `up` is starting this cluster. Returns the lock that keeps the next one
/// waiting, or `None` if the cluster is running.
async fn lock_start(data: &Path) -> anyhow::Result<Option<Lock>> {
    loop {
        let starting = Lock::take_starting(data)?;
        if Lock::is_held(data)? {
            return Ok(None);
        }
        if starting.is_some() {
            return Ok(starting);
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}
