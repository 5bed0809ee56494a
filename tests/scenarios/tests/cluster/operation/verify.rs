//! `chatterbox verify` finds differences between replicas that no other check notices.

use std::fs;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use scenarios::client::GENERAL;
use scenarios::{Client, Cluster};
use tokio::time::{Instant, sleep};

const TIMEOUT: Duration = Duration::from_secs(40);

/// Changes the name of an account in the state of a stopped replica. A bit flip on the disk could
/// do the same: the row stays readable.
fn change_a_name(cluster: &Cluster, index: usize) -> Result<()> {
    let state = cluster.replicas[index].data.join("state.db");
    let connection = rusqlite::Connection::open(state)?;
    let changed = connection.execute("UPDATE accounts SET name = 'alicf' WHERE id = 1", [])?;
    ensure!(changed == 1, "there is no account");
    Ok(())
}

/// Changes one value in one of three states. `verify` must name that replica, and list a stopped
/// one as not compared. The procedure of the runbook must make all states equal again.
#[tokio::test(flavor = "multi_thread")]
async fn finds_a_changed_value() -> Result<()> {
    let mut cluster = Cluster::start(3).await?;
    let mut alice = Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    alice.connect().await?;
    let (output, equal) = cluster.ctl(&["verify"]).await?;
    ensure!(
        equal && output.contains("logs and states are equal"),
        "{output}"
    );

    let leader = cluster.leader(TIMEOUT).await?;
    let victim = cluster.others(leader)[0];
    let name = format!("r{}", cluster.status(victim).await?.node);
    cluster.replicas[victim].process.stop(TIMEOUT)?;
    let (output, equal) = cluster.ctl(&["verify"]).await?;
    ensure!(
        equal && output.contains("2 replicas"),
        "the running replicas are not equal: {output}"
    );
    let down = output.lines().find(|line| line.starts_with(&name));
    ensure!(
        down.is_some_and(|line| line.contains("not compared")),
        "{output}"
    );

    change_a_name(&cluster, victim)?;
    cluster.replicas[victim].process.restart()?;
    alice
        .send_until_acked(1, "after the change", TIMEOUT)
        .await?;
    cluster.equal_chains(&cluster.all(), TIMEOUT).await?;
    let (output, equal) = cluster.ctl(&["verify"]).await?;
    ensure!(
        !equal && output.contains(&format!("DIFFERENT: {name};")),
        "{output}"
    );
    let line = output.lines().find(|line| line.starts_with(&name));
    let line = line.context("its line")?;
    ensure!(line.contains("its state; its log is equal"), "{line}");

    // docs/runbooks/replica-differs.md
    cluster.replicas[victim].process.stop(TIMEOUT)?;
    for file in ["state.db", "state.db-wal", "state.db-shm"] {
        let path = cluster.replicas[victim].data.join(file);
        if path.exists() {
            fs::rename(&path, path.with_extension("aside"))?;
        }
    }
    cluster.replicas[victim].process.restart()?;
    alice.send_until_acked(1, "as before", TIMEOUT).await?;
    cluster.equal_chains(&cluster.all(), TIMEOUT).await?;
    let (output, equal) = cluster.ctl(&["verify"]).await?;
    ensure!(equal && output.contains("3 replicas"), "{output}");
    Ok(())
}

/// All disks lose a file, which leaves their states equal. `verify` must report it until the file is
/// copied from a backup, as the runbook says.
#[tokio::test(flavor = "multi_thread")]
async fn finds_a_file_that_no_replica_has() -> Result<()> {
    let mut cluster = Cluster::start(3).await?;
    let mut alice = Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    alice.connect().await?;
    let file = alice.send_file(GENERAL, "plan.txt", b"the plan").await?;
    let directory = tempfile::tempdir()?;
    let backup = directory.path().join("backup");
    let (output, made) = cluster.ctl(&["backup", &backup.to_string_lossy()]).await?;
    ensure!(made, "{output}");

    let content = format!("files/{file}");
    for replica in &mut cluster.replicas {
        replica.process.stop(TIMEOUT)?;
        // A majority is enough for an upload.
        if replica.data.join(&content).exists() {
            fs::remove_dir_all(replica.data.join(&content))?;
        }
    }
    for replica in &mut cluster.replicas {
        replica.process.restart()?;
    }
    verify_until(&cluster, |output, equal| {
        !equal && output.matches("its files; missing chunks: 1").count() == 3
    })
    .await?;

    fs::rename(
        backup.join(&content),
        cluster.replicas[0].data.join(&content),
    )?;
    // Without a restart, they would try again after a minute.
    for index in cluster.all() {
        cluster.replicas[index].process.stop(TIMEOUT)?;
        cluster.replicas[index].process.restart()?;
        cluster
            .until(index, TIMEOUT, |status| {
                status.voter && status.missing_chunks == 0
            })
            .await?;
    }
    verify_until(&cluster, |output, equal| {
        equal && output.contains("3 replicas")
    })
    .await?;
    cluster.ready(TIMEOUT).await?;
    ensure!(alice.file(&file).await? == Ok(b"the plan".to_vec()));
    Ok(())
}

async fn verify_until(cluster: &Cluster, holds: impl Fn(&str, bool) -> bool) -> Result<()> {
    let deadline = Instant::now() + TIMEOUT;
    loop {
        let (output, equal) = cluster.ctl(&["verify"]).await?;
        if holds(&output, equal) {
            return Ok(());
        }
        ensure!(Instant::now() < deadline, "{output}");
        sleep(Duration::from_millis(100)).await;
    }
}
