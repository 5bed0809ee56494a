//! Puts a checked load on an existing cluster while something else upgrades or drains it: see
//! `checked-load --help`.

#![allow(clippy::print_stdout, reason = "the output of a command")]

use std::path::PathBuf;
use std::process::ExitCode;
use std::time::{Duration, SystemTime};

use anyhow::{Context as _, Result, ensure};
use chaos::evidence;
use chaos::figures::longest_pause;
use chaos::limits::{DRAIN_TIMEOUT, POLL_INTERVAL, READ_TIMEOUT, START_TIMEOUT};
use chaos::signals::Signals;
use checker::folder::CLIENTS;
use checker::{Clock, Kind};
use clap::Parser;
use tokio::time::{Instant, sleep};
use workload::{Summary, Workload};

const ROOMS: usize = 3;
/// Enough files to meet every restart, and too few to fill a small disk.
const UPLOAD_EVERY: Duration = Duration::from_secs(3);
/// Like the page, a client keeps its connection until the gateway ends it.
const RECONNECT_EVERY: Duration = Duration::from_secs(365 * 86_400);

/// Lets scripted users chat on an existing cluster until SIGINT or SIGTERM, then checks their
/// histories and files. Prints `ready` once every client has had a message acknowledged, and one
/// line of figures at the end. Exits with status 0 only if all checks hold.
#[derive(Debug, Parser)]
#[command(name = "checked-load", version)]
struct Options {
    /// `http://HOST:PORT` of a gateway, or of a balancer in front of several.
    #[arg(long)]
    gateway: String,
    /// Number of clients.
    #[arg(long, default_value_t = 8)]
    clients: u16,
    /// Messages per second of each client, at most 9.
    #[arg(long, default_value_t = 3.0)]
    rate: f64,
    /// Folder for the histories and `verdict.txt`. It must not hold an earlier run.
    #[arg(long)]
    out: PathBuf,
    /// Fail if no client was acknowledged for longer than this although one waited.
    #[arg(long)]
    pause_max_ms: Option<u64>,
}

#[tokio::main]
async fn main() -> Result<ExitCode> {
    let options = Options::parse();
    let gateway = options.gateway.trim_end_matches('/');
    ensure!(
        gateway.starts_with("http://"),
        "--gateway {gateway}: must be http://HOST:PORT"
    );
    ensure!(
        !options.out.join(CLIENTS).exists(),
        "--out {}: holds an earlier run; name another folder",
        options.out.display()
    );
    std::fs::create_dir_all(&options.out)
        .with_context(|| format!("create {}", options.out.display()))?;
    let mut signals = Signals::catch()?;
    let settings = workload::Options {
        clients: usize::from(options.clients),
        rooms: ROOMS,
        rate: options.rate * f64::from(options.clients),
        reconnect_every: RECONNECT_EVERY,
        uploaders: 1,
        upload_every: UPLOAD_EVERY,
        ..workload::Options::new(options.out.clone(), vec![gateway.to_owned()])
    };
    let (began, clock) = (SystemTime::now(), Clock::start());
    let mut load = Box::pin(Workload::start(settings, clock)).await?;
    tokio::select! {
        failed = supervise(&mut load, usize::from(options.clients)) => failed?,
        () = signals.received() => {}
    }
    let summary = Box::pin(load.stop(DRAIN_TIMEOUT, READ_TIMEOUT)).await;
    let failures = judge(&options, began, &summary)?;
    for failure in &failures {
        eprintln!("failed: {failure}");
    }
    Ok(if failures.is_empty() {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    })
}

/// Prints `ready` when all clients are served. Returns only with an error.
async fn supervise(load: &mut Workload, clients: usize) -> Result<()> {
    let deadline = Instant::now() + START_TIMEOUT;
    while load.live().served_clients < clients {
        load.check()?;
        ensure!(
            Instant::now() < deadline,
            "only {} of {clients} clients had a message acknowledged within {START_TIMEOUT:?}",
            load.live().served_clients
        );
        sleep(POLL_INTERVAL).await;
    }
    println!("ready");
    loop {
        load.check()?;
        sleep(POLL_INTERVAL).await;
    }
}

/// Prints the line of figures, and returns everything that does not hold.
fn judge(options: &Options, began: SystemTime, summary: &Result<Summary>) -> Result<Vec<String>> {
    let report = checker::check_histories(&options.out)?;
    std::fs::write(options.out.join("verdict.txt"), report.to_string())?;
    let traffic = evidence::traffic(&options.out)?;
    let pause = longest_pause(&traffic);
    let pause_ms = pause.length_us / 1_000;
    let waits = traffic.waits.iter();
    let wait_us = waits
        .map(|(since, acked)| acked.saturating_sub(*since))
        .max();
    let count = |kind: Kind| report.counts.get(&kind).copied().unwrap_or(0);
    let acknowledged = report.figures.acknowledged;
    println!(
        "acknowledged={acknowledged} lost={} doubled={} reordered={} files={} \
         longest_pause_ms={pause_ms} longest_pause_at={} longest_wait_ms={}",
        count(Kind::Lost),
        count(Kind::Duplicated),
        count(Kind::Reordered),
        summary.as_ref().map_or(0, |summary| summary.files),
        humantime::format_rfc3339_millis(began + Duration::from_micros(pause.from_us)),
        wait_us.unwrap_or(0) / 1_000,
    );
    let mut failures = Vec::new();
    match summary {
        Err(error) => failures.push(format!("{error:#}")),
        Ok(summary) if summary.unknown > 0 => failures.push(format!(
            "{} requests had no answer {DRAIN_TIMEOUT:?} after the end of the load",
            summary.unknown
        )),
        Ok(summary) if summary.files == 0 => failures.push("no file was acknowledged".to_owned()),
        Ok(_) => {}
    }
    if !report.holds() {
        failures.push(report.to_string());
    }
    if acknowledged == 0 {
        failures.push("no message was acknowledged".to_owned());
    }
    if let Some(max_ms) = options.pause_max_ms
        && pause_ms > max_ms
    {
        failures.push(format!(
            "sending paused for {pause_ms} ms, but --pause-max-ms is {max_ms}"
        ));
    }
    Ok(failures)
}
