//! One complete run: cluster, load, faults, recovery, verdict.

use std::collections::BTreeSet;
use std::path::Path;

use anyhow::{Context as _, Result};
use checker::Clock;
use checker::health::{Coverage, Observations};
use serde_json::json;
use tokio::sync::watch as channel;
use tokio::task::JoinHandle;
use tokio::time::{Instant, timeout};
use workload::{Product, Workload};

use crate::clock::{RunStart, now_rfc3339};
use crate::ending;
use crate::environment::Environment;
use crate::evidence;
use crate::features;
use crate::figures::{failovers, longest_pause, samples};
use crate::kind::Kind;
use crate::limits::{
    CONVERGE_TIMEOUT, DRAIN_TIMEOUT, POD_UPLOAD_INTERVAL, READ_TIMEOUT, START_TIMEOUT,
    UNHEALED_TIMEOUT,
};
use crate::monitor::{Monitor, Subject};
use crate::nemesis::{Done, Nemesis};
use crate::options::Options;
use crate::progress::{self, Counts, RunLog};
use crate::record::{Features, Mark, Outcome, Record, Verdict, Violation};
use crate::watch::{Watched, watch_cluster};

/// Runs in the given environment and leaves all results in `folder`. Violated claims are part of
/// the record, not an error.
pub async fn run<G: Environment>(
    options: &Options,
    mut environment: G,
    folder: &Path,
    log: &RunLog,
) -> Result<Record> {
    // Faults and histories need a common origin of time.
    let (start, clock) = (RunStart(Instant::now()), Clock::start());
    let at = now_rfc3339();
    let (watched, watcher) = watch_cluster(
        environment.replicas(),
        environment.membership_url(),
        environment.pace(),
        start,
    );
    ready(&watched, options.replicas).await?;
    // A soak test runs an archiver of its own.
    let monitored = if options.soak.attached {
        None
    } else {
        environment.start_monitored().await?
    };
    let (product, mut load) = Box::pin(start_load(
        options,
        &mut environment,
        &watched,
        clock,
        folder,
    ))
    .await?;
    let monitor = match monitored {
        Some(monitored) => {
            let subject = Subject {
                environment: &environment,
                monitored,
                watched: &watched,
                product: &product,
            };
            Some(Monitor::start(subject, &options.rules, folder, start, log).await?)
        }
        None => None,
    };
    log.begin(start);
    let from = start.ms();
    let kinds = supported_kinds(options, &environment, log);
    let mut steps = options.steps(&kinds);
    for step in &mut steps {
        step.at_ms += from;
    }
    let end = from + options.length_ms();
    let (current, faults) = channel::channel(Vec::new());
    let shown = show(log, start, &load, &watched, faults);
    let mut nemesis = Nemesis::new(
        environment,
        watched.clone(),
        start,
        steps,
        current,
        log.clone(),
    )
    .with_soak(options.soak.clone());
    options.soak.reach(json!({"stage": "faults"})).await?;
    nemesis.run(end).await?;
    options.soak.reach(json!({"stage": "healing"})).await?;
    load.check()?;
    let length_ms = start.ms();
    let has_healed = nemesis.heal().await?;
    if has_healed {
        load.drain(DRAIN_TIMEOUT).await?;
    }
    let observed = match monitor {
        Some(monitor) => {
            log.line("restoring the archive");
            Some(monitor.finish().await)
        }
        None => None,
    };
    nemesis.stop_archiver().await;
    // Everything that was ever acknowledged is then read from processes that have restarted.
    let is_healthy = has_healed && nemesis.restart_everything().await?;
    let (drain, read, equal) = if is_healthy {
        (DRAIN_TIMEOUT, READ_TIMEOUT, CONVERGE_TIMEOUT)
    } else {
        (UNHEALED_TIMEOUT, UNHEALED_TIMEOUT, UNHEALED_TIMEOUT)
    };
    log.line("judging   all features");
    let not_run = product.not_run();
    let usages = product.finish().await?;
    log.line("reading   all rooms from all gateways");
    let read = load.stop(drain, read).await;
    shown.abort();
    watcher.abort();
    let (mut environment, mut done) = nemesis.into_parts();
    options.soak.reach(json!({"stage": "read"})).await?;
    if options.soak.attached {
        // Comparing large states takes longer than the gateways' jobs leave the log unchanged.
        let gateways = environment.gateways();
        environment.kill(&gateways).await?;
    }
    let kept = evidence::keep(&environment, &done.outages, equal, folder).await;
    let files = read.as_ref().map_or(0, |summary| summary.files);
    log.line(&format!("files     {files} are as they were sent"));
    let files = (options.uploaders > 0).then_some(files);
    let (features, violations) = features::judge(usages, &not_run, files);
    done.violations.extend(violations);
    done.violations.extend(read_failure(read));
    done.violations.extend(read_failure(kept));
    if is_healthy {
        let found = Box::pin(ending::check(&environment, folder, log)).await;
        done.violations.extend(found);
    }
    log.line("checking  the histories of all clients, the logs and states of all replicas");
    if let Some(observed) = observed {
        let observed = Observations {
            failures: std::mem::take(&mut done.failures),
            archive_faults: std::mem::take(&mut done.archive_faults),
            quiet: std::mem::take(&mut done.quiet),
            ..observed
        };
        observed.write(folder)?;
    }
    let marks = watched.marks();
    let record = judge(options, &done, features, marks, at, length_ms, folder)?;
    // The files help to analyse a violation.
    environment.keep_data(!record.verdict.violations.is_empty());
    Ok(record)
}

/// Waits for a leader, adds the standbys and starts all simulated users.
pub(crate) async fn start_load<G: Environment>(
    options: &Options,
    environment: &mut G,
    watched: &Watched,
    clock: Clock,
    folder: &Path,
) -> Result<(Product, Workload)> {
    ready(watched, options.replicas).await?;
    for _ in 0..options.standbys {
        environment.add_replica().await?;
    }
    watched.endpoints.send_replace(environment.replicas());
    let gateways = environment.gateway_urls();
    // It comes before the clients, because it needs the first account, which is the owner.
    let pause = options.soak.feature_pause;
    let product = Product::start(gateways.clone(), environment.reaches_loopback(), pause);
    let product = Box::pin(product).await?;
    let stage = json!({
        "stage": "started",
        "gateways": gateways,
        "membership": environment.membership_url(),
        "owner": product.owner_token,
    });
    options.soak.reach(stage).await?;
    let mut workload = workload::Options {
        clients: options.clients,
        rooms: options.rooms,
        rooms_per_client: options.rooms.min(2),
        rate: options.rate * f64::from(u32::try_from(options.clients).unwrap_or(u32::MAX)),
        seed: options.seed,
        uploaders: options.uploaders,
        ..workload::Options::new(folder.to_owned(), gateways)
    };
    if options.mode == "k8s" {
        workload.upload_every = POD_UPLOAD_INTERVAL;
    }
    workload.upload_every = pause.unwrap_or(workload.upload_every);
    Ok((product, Workload::start(workload, clock).await?))
}

/// The kinds to draw from. Unsupported ones are reported and left out, unless they were requested
/// by name: then each of their steps is skipped with the reason.
pub(crate) fn supported_kinds<G: Environment>(
    options: &Options,
    environment: &G,
    log: &RunLog,
) -> Vec<Kind> {
    let mut kinds = options.kinds();
    if options.faults.is_empty() {
        kinds.retain(|kind| match environment.unsupported(*kind) {
            None => true,
            Some(why) => {
                log.line(&format!("absent    {:<22} {why}", kind.name()));
                false
            }
        });
    }
    kinds
}

/// After all faults have ended, a cluster whose rooms, logs or states cannot be read is faulty.
fn read_failure<T>(result: Result<T>) -> Option<Violation> {
    let error = result.err()?;
    Some(Violation {
        kind: "unreadable".to_owned(),
        words: format!("{error:#}"),
    })
}

async fn ready(watched: &Watched, voters: usize) -> Result<()> {
    let mut view = watched.view.clone();
    let formed = view.wait_for(|view| view.leader.is_some() && view.voters.len() == voters);
    timeout(START_TIMEOUT, formed)
        .await
        .with_context(|| format!("no leader of {voters} voters within {START_TIMEOUT:?}"))??;
    Ok(())
}

fn show(
    log: &RunLog,
    start: RunStart,
    load: &Workload,
    watched: &Watched,
    faults: channel::Receiver<Vec<String>>,
) -> JoinHandle<()> {
    let live = load.watch();
    let counts = move || {
        let live = live();
        Counts {
            sent: live.sent,
            acked: live.acked,
            connections: live.connections,
        }
    };
    let (log, view) = (log.clone(), watched.view.clone());
    tokio::spawn(progress::show(log, start, counts, view, faults))
}

/// The violation if the run had fewer faults or replacements than requested.
fn missing_coverage(options: &Options, done: &Done) -> Option<Violation> {
    let installed = done
        .faults
        .iter()
        .filter(|fault| fault.outcome == Outcome::Installed);
    let kinds: BTreeSet<&str> = installed.map(|fault| fault.kind.as_str()).collect();
    let few = kinds.len() < options.at_least_kinds || done.replaced < options.at_least_replaced;
    few.then(|| Violation {
        kind: "low coverage".to_owned(),
        words: format!(
            "{} kinds of faults and {} replacements, but at least {} and {} were requested",
            kinds.len(),
            done.replaced,
            options.at_least_kinds,
            options.at_least_replaced
        ),
    })
}

/// The violation if a run that planned to test all health signals has left out a part.
fn unexercised(options: &Options, health: &Coverage) -> Option<Violation> {
    let missed = health.parts.iter().filter(|exercise| exercise.judged == 0);
    let missed: Vec<String> = missed.map(|exercise| exercise.part.to_string()).collect();
    // With fewer voters there is no redundancy to lose, and with one gateway no other gateway.
    let is_possible = options.tests_all_signals() && options.replicas >= 3 && options.gateways >= 2;
    (is_possible && !missed.is_empty()).then(|| Violation {
        kind: "low coverage".to_owned(),
        words: format!("not exercised: {}", missed.join("; ")),
    })
}

/// Runs the checker and builds the record.
fn judge(
    options: &Options,
    done: &Done,
    features: Features,
    marks: Vec<Mark>,
    start: String,
    length_ms: u64,
    folder: &Path,
) -> Result<Record> {
    let report = checker::check(folder)?;
    std::fs::write(folder.join("verdict.txt"), report.to_string())?;
    let traffic = evidence::traffic(folder)?;
    let figures = &report.figures;
    let found = report.violations.iter().map(|violation| Violation {
        kind: violation.kind.to_string(),
        words: violation.description.clone(),
    });
    let pause = longest_pause(&traffic);
    let verdict = Verdict {
        sent: figures.sent,
        acknowledged: figures.acknowledged,
        refused: figures.refused,
        unknown: figures.unknown,
        shown: figures.shown,
        rows: figures.rows,
        longest_gap_ms: figures.longest_wait_us / 1_000,
        longest_gap_at_ms: figures.longest_wait_from_us / 1_000,
        longest_pause_ms: pause.length_us / 1_000,
        longest_pause_at_ms: pause.from_us / 1_000,
        killed: done.killed as u64,
        replaced: u64::from(done.replaced),
        voters_replaced: u64::from(done.voters_replaced),
        violations: found
            .chain(done.violations.iter().cloned())
            .chain(missing_coverage(options, done))
            .chain(unexercised(options, &report.health))
            .collect(),
        features,
        health: report.health.clone(),
    };
    let number = |count: usize| u32::try_from(count).unwrap_or(u32::MAX);
    Ok(Record {
        command: options.command(),
        mode: options.mode.clone(),
        seed: options.seed,
        began: start,
        version: env!("CARGO_PKG_VERSION").to_owned(),
        length_ms,
        replicas: number(options.replicas),
        gateways: number(options.gateways),
        clients: number(options.clients),
        rooms: number(options.rooms),
        samples: samples(&traffic, length_ms),
        faults: done.faults.clone(),
        marks,
        failovers: failovers(&traffic, &done.leader_kills),
        verdict,
    })
}
