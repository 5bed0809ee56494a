//! Starts the supervisor, as a child process or in this one, and waits until the cluster is ready.

use std::fs::File;
use std::io::IsTerminal as _;
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::Mutex;
use std::time::{Duration, Instant};

use anyhow::Context;
use cluster_client::local::plan::{Plan, log_file};
use cluster_client::local::server_file;
use cluster_client::terminal::Output;

use super::Purpose;
use super::welcome::welcome;
use crate::args::UpArgs;
use crate::{archiving, first_owner, ready, server_ready, supervise};

pub(super) async fn background(
    args: &UpArgs,
    purpose: Purpose,
    data: &Path,
    plan: &Plan,
    started: Instant,
    output: &mut Output,
) -> anyhow::Result<()> {
    let mut supervisor = supervisor_command(data)?
        .spawn()
        .context("cannot start the supervisor")?;
    if server_file::exists(data) {
        return await_server(data, args, purpose, output).await;
    }
    let is_alive = || matches!(supervisor.try_wait(), Ok(None));
    ready::wait(data, Duration::from_secs(args.timeout), output, is_alive).await?;
    archiving::report(data, output).await?;
    output.line(&welcome(plan, &args.data.data, started.elapsed()))?;
    first_owner::report(data, false, output).await
}

pub(super) async fn foreground(
    args: &UpArgs,
    data: &Path,
    plan: &Plan,
    started: Instant,
    output: &mut Output,
) -> anyhow::Result<()> {
    let within = Duration::from_secs(args.timeout);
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
    let is_logged = !std::io::stdout().is_terminal();
    let is_alive = || !supervised.is_finished();
    let waited = shutdown
        .run_until_cancelled(ready::wait(data, within, output, is_alive))
        .await;
    match waited {
        // A server may wait long for the others, and must keep running meanwhile.
        Some(Ok(())) if server_file::exists(data) => {
            output
                .line("This server is starting: see `chatterbox status`. Press Ctrl+C to stop.")?;
            let waiting = Box::pin(server_ready::wait(data, within, false, output));
            match shutdown.run_until_cancelled(waiting).await {
                Some(Ok(())) => {
                    archiving::report(data, output).await?;
                    first_owner::report(data, is_logged, output).await?;
                }
                Some(Err(error)) => output.line(&format!("WARNING: {error:#}"))?,
                None => {}
            }
        }
        Some(Ok(())) => {
            archiving::report(data, output).await?;
            output.line(&welcome(plan, data, started.elapsed()))?;
            first_owner::report(data, is_logged, output).await?;
            output.line("Press Ctrl+C to stop.")?;
        }
        Some(Err(error)) => {
            shutdown.cancel();
            let _ = supervised.await;
            return Err(error);
        }
        None => {}
    }
    supervised.await.context("the supervisor failed")??;
    output.line("Stopped. The data is kept.")?;
    Ok(())
}

pub(super) async fn await_server(
    data: &Path,
    args: &UpArgs,
    purpose: Purpose,
    output: &mut Output,
) -> anyhow::Result<()> {
    let (within, server) = (Duration::from_secs(args.timeout), &args.server);
    Box::pin(server_ready::wait(
        data,
        within,
        server.domain.is_some(),
        output,
    ))
    .await?;
    archiving::report(data, output).await?;
    let invites = purpose == Purpose::Up && (server.domain.is_some() || server.advertise.is_some());
    output.line(&server_ready::welcome(data, invites)?)?;
    match purpose {
        Purpose::Up => first_owner::report(data, false, output).await,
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
