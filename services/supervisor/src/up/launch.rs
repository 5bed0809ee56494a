//! Starts the supervisor, as a child process or in this one, and waits until the cluster is ready.

use std::fs::File;
use std::io::IsTerminal as _;
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::Mutex;
use std::time::{Duration, Instant};

use anyhow::Context;
use cluster_client::local::plan::log_file;
use cluster_client::local::roster;
use cluster_client::local::server_file::Local;
use cluster_client::local::state::State;
use cluster_client::remote;
use cluster_client::terminal::Output;

use super::{Purpose, welcome};
use crate::args::UpArgs;
use crate::{archiving, first_owner, ready, saved, supervise};

pub(super) async fn background(
    args: &UpArgs,
    purpose: Purpose,
    data: &Path,
    started: Instant,
    output: &mut Output,
) -> anyhow::Result<()> {
    let mut supervisor = supervisor_command(data)?
        .spawn()
        .context("cannot start the supervisor")?;
    let is_alive = || matches!(supervisor.try_wait(), Ok(None));
    Box::pin(finish(args, purpose, data, started, output, is_alive)).await
}

pub(super) async fn foreground(
    args: &UpArgs,
    data: &Path,
    started: Instant,
    output: &mut Output,
) -> anyhow::Result<()> {
    // The cluster runs on when the terminal is closed, which makes every write fail.
    output.ignore_errors();
    let log = tracing_subscriber::fmt().with_writer(Mutex::new(supervisor_log(data)?));
    // Fails only if the caller logs elsewhere already.
    let _ = log.with_ansi(false).try_init();
    let shutdown = ops::shutdown::on_signals().context("cannot handle signals")?;
    let supervised = tokio::spawn({
        let (data, shutdown) = (data.to_owned(), shutdown.clone());
        async move {
            let _ends_all_waiting = shutdown.clone().drop_guard();
            Box::pin(supervise::run(&data, shutdown)).await
        }
    });
    let finished = Box::pin(finish(args, Purpose::Up, data, started, output, || true));
    // It keeps running if it is not ready: the other servers, or free disk space, may come later.
    if let Some(Err(error)) = shutdown.run_until_cancelled(finished).await {
        output.line(&format!("WARNING: {error:#}"))?;
    }
    if !shutdown.is_cancelled() {
        output.line("Press Ctrl+C to stop.")?;
    }
    supervised.await.context("the supervisor failed")??;
    output.line("Stopped. The data is kept.")?;
    Ok(())
}

/// Waits until the server is ready, and says what to do next.
pub(super) async fn finish(
    args: &UpArgs,
    purpose: Purpose,
    data: &Path,
    started: Instant,
    output: &mut Output,
    is_supervisor_alive: impl FnMut() -> bool,
) -> anyhow::Result<()> {
    let (within, server) = (Duration::from_secs(args.timeout), &args.server);
    if !State::require(data)?.plan.plain {
        remote::use_operator_certificate(data)?;
    }
    ready::wait(
        data,
        within,
        server.domain.is_some(),
        output,
        is_supervisor_alive,
    )
    .await?;
    if purpose == Purpose::Up {
        // The supervisor tries again.
        let _ = saved::save(data).await;
    }
    archiving::report(data, output).await?;
    let invites = purpose == Purpose::Up
        && !args.foreground
        && (server.domain.is_some() || server.advertise.is_some());
    output.line(
        &match invites || roster::is_shared(&Local::require(data)?.roster) {
            true => welcome::shared(data, invites).await?,
            false => welcome::local(
                &State::require(data)?.plan,
                &args.data.data,
                started.elapsed(),
            ),
        },
    )?;
    match purpose {
        Purpose::Up => {
            first_owner::report(
                data,
                args.foreground && !std::io::stdout().is_terminal(),
                output,
            )
            .await
        }
        Purpose::Join => Ok(()),
    }
}

fn supervisor_command(data: &Path) -> anyhow::Result<Command> {
    let this = std::env::current_exe().context("cannot locate this binary")?;
    let log = supervisor_log(data)?;
    let errors = log
        .try_clone()
        .context("cannot redirect stderr to the log file")?;
    let mut command = Command::new(this);
    command
        .arg("supervise")
        .arg("--data")
        .arg(data)
        .stdin(Stdio::null())
        .stdout(log)
        .env_remove("CHATTERBOX_JOIN_TOKEN")
        .stderr(errors);
    Ok(command)
}

fn supervisor_log(data: &Path) -> anyhow::Result<File> {
    let path = log_file(data, "supervisor");
    let log = File::options().create(true).append(true).open(&path);
    log.with_context(|| format!("cannot open {}", path.display()))
}
