//! Two versions in one cluster: replaces the programs of an older version by those of the
//! workspace, one process at a time and under load, as docs/operate/upgrade.md describes an upgrade.
//! `make test-versions` builds the older programs.

use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use checker::Clock;
use scenarios::Cluster;
use scenarios::process::Process;
use workload::Workload;

use crate::replication::under_load::{sixteen_clients, stop_and_check};

const TIMEOUT: Duration = Duration::from_secs(30);
/// How long clients send messages between two steps.
const STEP: Duration = Duration::from_secs(2);
/// Environment variable with the directory of the older programs.
const OLD: &str = "CHATTERBOX_OLD_PROGRAMS";

/// Whichever version leads and whichever follows, an acknowledged message must be present once and
/// in order at every step of a rolling upgrade, even if the leader dies during it. At the end the
/// states of all replicas must be equal.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the programs of another version: make test-versions"]
async fn two_versions_are_one_cluster() -> Result<()> {
    let old = std::env::var_os(OLD).map(PathBuf::from);
    let old = old.with_context(|| format!("{OLD} is not set; use make test-versions"))?;
    let mut cluster = Cluster::spawn_of(&old, 3, 2).await?;
    cluster.ready(TIMEOUT).await?;
    let run = tempfile::tempdir()?;
    let options = sixteen_clients(run.path(), &cluster);
    let mut load = Workload::start(options, Clock::start()).await?;
    tokio::time::sleep(STEP).await;

    upgrade_replicas(&mut cluster, &mut load).await?;
    for gateway in &mut cluster.gateways {
        upgrade(gateway)?;
        tokio::time::sleep(STEP).await;
    }
    upgrade(&mut cluster.membership)?;
    tokio::time::sleep(STEP).await;
    load.check()?;
    cluster.ready(TIMEOUT).await?;

    let (_, report) = stop_and_check(load, &cluster, run.path()).await?;
    let figures = &report.figures;
    ensure!(figures.acknowledged >= 500, "{figures:?}");
    ensure!(figures.states == 3, "{figures:?}");
    Ok(())
}

/// Upgrades the followers first. After the first follower, the old leader is killed and restarted.
/// After the second, each of the three replicas leads for a while: two new ones and the last old
/// one.
async fn upgrade_replicas(cluster: &mut Cluster, load: &mut Workload) -> Result<()> {
    let first = cluster.leader(TIMEOUT).await?;
    let followers = cluster.others(first);
    upgrade_replica(cluster, followers[0]).await?;
    cluster.replicas[first].process.kill();
    tokio::time::sleep(STEP).await;
    cluster.replicas[first].process.restart()?;
    wait_until_admitted(cluster, first).await?;
    load.check()?;

    upgrade_replica(cluster, followers[1]).await?;
    for target in [followers[0], first, followers[1]] {
        make_leader(cluster, target).await?;
        load.check()?;
    }
    upgrade_replica(cluster, first).await
}

/// Stops a process and starts the program of the workspace in its place.
fn upgrade(process: &mut Process) -> Result<()> {
    let status = process.stop(TIMEOUT)?;
    ensure!(status.success(), "{status}: {}", process.output());
    process.use_workspace();
    process.restart()
}

async fn upgrade_replica(cluster: &mut Cluster, index: usize) -> Result<()> {
    upgrade(&mut cluster.replicas[index].process)?;
    wait_until_admitted(cluster, index).await?;
    tokio::time::sleep(STEP).await;
    Ok(())
}

async fn wait_until_admitted(cluster: &Cluster, index: usize) -> Result<()> {
    let admitted = cluster.until(index, TIMEOUT, |status| {
        status.admitted && status.leader != 0
    });
    admitted.await.map(drop)
}

/// Transfers leadership to a replica unless it leads already, and lets it lead for a while.
async fn make_leader(cluster: &Cluster, target: usize) -> Result<()> {
    if cluster.leader(TIMEOUT).await? != target {
        let name = format!("r{}", cluster.status(target).await?.node);
        let (output, ok) = cluster.ctl(&["node", "transfer-leader", &name]).await?;
        ensure!(ok, "{output}");
        ensure!(
            cluster.leader(TIMEOUT).await? == target,
            "{name} does not lead"
        );
    }
    tokio::time::sleep(STEP).await;
    Ok(())
}
