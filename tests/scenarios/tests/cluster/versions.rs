//! Two versions in one cluster: replaces the programs of an older version by those of the
//! workspace, one process at a time and under load, as docs/operate/upgrade.md describes an upgrade.
//! `make test SUITE=versions` builds the older programs.

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use checker::Clock;
use scenarios::Cluster;
use scenarios::process::Process;
use tokio::process::Command;
use tokio::time::{Instant, sleep};
use workload::{Options, Workload};

use crate::replication::under_load::{sixteen_clients, stop_and_check};

const TIMEOUT: Duration = Duration::from_secs(30);
/// How many messages must be acknowledged between two steps.
const STEP_MESSAGES: u64 = 150;
/// Environment variable with the directory of the older programs.
const OLD: &str = "CHATTERBOX_OLD_PROGRAMS";

/// Whichever version leads and whichever follows, an acknowledged message must be present once and
/// in order at every step of a rolling upgrade, even if the leader dies during it. At the end the
/// states of all replicas must be equal.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the programs of another version: make test SUITE=versions"]
async fn two_versions_are_one_cluster() -> Result<()> {
    let old = std::env::var_os(OLD).map(PathBuf::from);
    let old = old.with_context(|| format!("{OLD} is not set; use make test SUITE=versions"))?;
    let mut cluster = Cluster::spawn_of(&old, 3, 2).await?;
    cluster.ready(TIMEOUT).await?;
    let run = tempfile::tempdir()?;
    let options = Options {
        uploaders: 1,
        // The older binaries are not optimised.
        rate: 50.0,
        upload_every: Duration::from_secs(2),
        ..sixteen_clients(run.path(), &cluster)
    };
    let mut load = Workload::start(options, Clock::start()).await?;
    keep_chatting(&cluster, &mut load).await?;

    let backup = cluster.directory().join("backup").display().to_string();
    old_ctl(&old, &cluster, &["backup", &format!("{backup}-old")]).await?;
    old_ctl(&old, &cluster, &["verify", "--deep"]).await?;

    upgrade_replicas(&old, &mut cluster, &mut load).await?;
    for index in 0..cluster.gateways.len() {
        upgrade(&mut cluster.gateways[index])?;
        keep_chatting(&cluster, &mut load).await?;
    }
    upgrade(&mut cluster.membership)?;
    keep_chatting(&cluster, &mut load).await?;

    let (ended, report) = stop_and_check(load, &cluster, run.path()).await?;
    let figures = &report.figures;
    ensure!(figures.acknowledged >= 500, "{figures:?}");
    ensure!(figures.states == 3, "{figures:?}");
    ensure!(ended.files >= 1, "{ended:?}");
    // A backup prints a warning while the cluster still rejects new commands.
    let (output, ok) = cluster.ctl(&["backup", &backup]).await?;
    ensure!(ok && !output.contains("warning"), "{output}");
    cluster.end_with_deep_check().map(drop)
}

/// Runs a command of the older version, which must succeed. Returns its output.
async fn old_ctl(old: &Path, cluster: &Cluster, args: &[&str]) -> Result<String> {
    let output = Command::new(old.join("chatterctl"))
        .args(args)
        .args(["--membership", &cluster.membership_url])
        .output()
        .await?;
    ensure!(output.status.success(), "{args:?}: {output:?}");
    Ok(String::from_utf8(output.stdout)?)
}

/// Waits until the current mix of versions has acknowledged [`STEP_MESSAGES`] more messages.
async fn keep_chatting(cluster: &Cluster, load: &mut Workload) -> Result<()> {
    cluster
        .ready(TIMEOUT)
        .await
        .with_context(|| cluster.tails())?;
    let wanted = load.live().acked + STEP_MESSAGES;
    let deadline = Instant::now() + TIMEOUT;
    while load.live().acked < wanted {
        load.check()?;
        ensure!(
            Instant::now() < deadline,
            "sending has stalled: {:?}\n{}",
            load.live(),
            cluster.tails()
        );
        sleep(Duration::from_millis(50)).await;
    }
    Ok(())
}

/// Upgrades the followers first. After the first follower, the old leader is killed and restarted.
/// After the second, each of the three replicas leads for a while: two new ones and the last old
/// one.
async fn upgrade_replicas(old: &Path, cluster: &mut Cluster, load: &mut Workload) -> Result<()> {
    let first = cluster.leader(TIMEOUT).await?;
    let followers = cluster.others(first);
    upgrade_replica(cluster, load, followers[0]).await?;
    cluster.replicas[first].process.kill();
    keep_chatting(cluster, load).await?;
    cluster.replicas[first].process.restart()?;
    wait_until_caught_up(cluster, first).await?;
    // Both versions of the command compare the two old replicas, and neither blames the new one.
    let (by_new, is_ok) = cluster.ctl(&["verify"]).await?;
    ensure!(is_ok, "{by_new}");
    for output in [by_new, old_ctl(old, cluster, &["verify"]).await?] {
        ensure!(output.contains("logs and states are equal"), "{output}");
    }

    upgrade_replica(cluster, load, followers[1]).await?;
    for target in [followers[0], first, followers[1]] {
        if cluster.leader(TIMEOUT).await? != target {
            cluster.transfer_leadership(target, TIMEOUT).await?;
        }
        keep_chatting(cluster, load).await?;
    }
    upgrade_replica(cluster, load, first).await
}

/// Stops a process and starts the program of the workspace in its place.
fn upgrade(process: &mut Process) -> Result<()> {
    let status = process.stop(TIMEOUT)?;
    ensure!(status.success(), "{status}: {}", process.output());
    process.use_workspace();
    process.restart()
}

async fn upgrade_replica(cluster: &mut Cluster, load: &mut Workload, index: usize) -> Result<()> {
    upgrade(&mut cluster.replicas[index].process)?;
    wait_until_caught_up(cluster, index).await?;
    keep_chatting(cluster, load).await
}

async fn wait_until_caught_up(cluster: &Cluster, index: usize) -> Result<()> {
    let leader = cluster.leader(TIMEOUT).await?;
    let decided = cluster.until(leader, TIMEOUT, |_| true).await?.decided;
    let caught_up = cluster.until(index, TIMEOUT, |status| {
        status.admitted && status.leader != 0 && status.applied >= decided
    });
    caught_up.await.map(drop)
}
