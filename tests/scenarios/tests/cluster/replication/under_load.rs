//! Many clients use two gateways while the leader is killed, and the checker judges their
//! histories. The same histories with a message removed, or two exchanged, must not pass: the
//! checker would have detected a loss in this very run.

use std::collections::{BTreeMap, BTreeSet};
use std::io::Write as _;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use checker::{Clock, Event, Kind, Line, Report, Row};
use scenarios::Cluster;
use uuid::Uuid;
use workload::{Options, Summary, Workload};

const TIMEOUT: Duration = Duration::from_secs(30);

/// Claims C1 to C4 and C6, from the histories of 16 clients, every log and every state, across a
/// `kill -9` of the leader.
#[tokio::test(flavor = "multi_thread")]
async fn loses_nothing_when_a_leader_dies() -> Result<()> {
    let mut cluster = Cluster::spawn(3, 2).await?;
    cluster.ready(TIMEOUT).await?;
    let run = tempfile::tempdir()?;
    let options = Options {
        stray_one_in: 50,
        ..sixteen_clients(run.path(), &cluster)
    };
    let mut load = Workload::start(options, Clock::start()).await?;
    tokio::time::sleep(Duration::from_secs(4)).await;
    let leader = cluster.leader(TIMEOUT).await?;
    cluster.replicas[leader].process.kill();
    tokio::time::sleep(Duration::from_secs(2)).await;
    cluster.replicas[leader].process.restart()?;
    tokio::time::sleep(Duration::from_secs(4)).await;
    load.check()?;
    cluster.ready(TIMEOUT).await?;
    let (ended, report) = stop_and_check(load, &cluster, run.path()).await?;
    let figures = &report.figures;
    ensure!(figures.acknowledged == ended.live.acked, "{ended:?}");
    // Without these events the run would prove less than the test claims.
    ensure!(figures.acknowledged >= 200, "{figures:?}");
    ensure!(figures.connections > 16, "{figures:?}");
    ensure!(
        figures.pages > 20 && figures.full_reads == 12,
        "{figures:?}"
    );
    ensure!(figures.states == 3 && figures.located > 200, "{figures:?}");

    let (victim, other) = two_messages(run.path())?;
    let without = check_tampered(run.path(), |row| !is(row, victim.0))?;
    ensure!(
        without.found(Kind::Lost),
        "a loss is not detected: {without}"
    );
    let exchanged = check_tampered(run.path(), |row| {
        if let Some(message) = &mut row.message {
            let index = [victim, other]
                .iter()
                .position(|(cid, _)| *cid == message.cid);
            if let Some(index) = index {
                (message.cid, message.body) = [other, victim][index];
            }
        }
        true
    })?;
    ensure!(
        exchanged.found(Kind::Moved) && exchanged.found(Kind::RealTime),
        "an exchange is not detected: {exchanged}"
    );
    Ok(())
}

/// Clients that send, read and reconnect often, through all gateways.
pub(crate) fn sixteen_clients(folder: &Path, cluster: &Cluster) -> Options {
    Options {
        clients: 16,
        rooms: 6,
        rate: 100.0,
        reconnect_every: Duration::from_secs(3),
        read_every: Duration::from_secs(1),
        visit_every: Duration::from_secs(2),
        ..Options::new(folder.to_owned(), cluster.gateway_urls.clone())
    }
}

/// Stops the clients and runs the checker, which must find no violation. Returns the counts of the
/// clients and the report.
pub(crate) async fn stop_and_check(
    load: Workload,
    cluster: &Cluster,
    folder: &Path,
) -> Result<(Summary, Report)> {
    let ended = load.stop(Duration::from_secs(20), TIMEOUT).await?;
    collect(cluster, folder).await?;
    let report = checker::check(folder)?;
    // Written to stderr directly, which the test runner does not capture: the figures are worth
    // reading even if the test passes.
    let _ = writeln!(std::io::stderr(), "{report}");
    ensure!(report.holds(), "{report}");
    ensure!(ended.unknown == 0, "{} have no answer", ended.unknown);
    Ok((ended, report))
}

/// Collects the logs and states of all replicas as soon as their chains are equal.
async fn collect(cluster: &Cluster, folder: &Path) -> Result<()> {
    cluster.equal_chains(&cluster.all(), TIMEOUT).await?;
    for index in cluster.all() {
        let replica = &cluster.replicas[index];
        checker::record_node(&replica.address, replica.data.join("state.db"), folder).await?;
    }
    Ok(())
}

fn is(row: &Row, cid: Uuid) -> bool {
    row.message.is_some_and(|message| message.cid == cid)
}

/// Two messages of one author in one room, with their bodies. The author saw the first one before
/// sending the second one, so their order is certain.
fn two_messages(folder: &Path) -> Result<((Uuid, u64), (Uuid, u64))> {
    let text = std::fs::read_to_string(folder.join("clients/w3.jsonl"))?;
    let mut sent = BTreeMap::new();
    let mut shown: Vec<(u64, Uuid)> = Vec::new();
    for line in text.lines() {
        match Line::parse(line)? {
            Line(_, Event::Sent { cid, body, .. }) => {
                sent.entry(cid).or_insert((body, shown.len()));
            }
            Line(_, Event::Shown { room, row, .. }) => {
                let own = row
                    .message
                    .filter(|message| sent.contains_key(&message.cid));
                shown.extend(own.map(|message| (room, message.cid)));
            }
            Line(_, Event::Acked { cid, room, .. }) => {
                let (body, shown_before) = sent[&cid];
                let mut before = shown.iter().take(shown_before);
                if let Some((_, first)) = before.find(|(other, _)| *other == room) {
                    return Ok(((*first, sent[first].0), (cid, body)));
                }
            }
            Line(..) => {}
        }
    }
    anyhow::bail!("w3 never saw its message before it sent the next one to the same room")
}

/// The checker's report on the histories after `keep` has changed or removed rows in everything
/// that clients received.
fn check_tampered(folder: &Path, mut keep: impl FnMut(&mut Row) -> bool) -> Result<Report> {
    let mut checker = checker::Checker::new();
    let mut names = BTreeSet::new();
    for entry in std::fs::read_dir(folder.join("clients"))? {
        names.insert(entry?.path());
    }
    for path in names {
        let mut lines = Vec::new();
        for line in std::fs::read_to_string(&path)?.lines() {
            let Line(at, mut event) = Line::parse(line)?;
            let kept = match &mut event {
                Event::Shown { row, .. } => keep(row),
                Event::Page { rows, .. } => {
                    rows.retain_mut(&mut keep);
                    true
                }
                _ => true,
            };
            lines.extend(kept.then_some(Line(at, event)));
        }
        let name = path.file_stem().context("a file has a name")?;
        checker.client(&name.to_string_lossy(), lines);
    }
    Ok(checker.finish())
}
