//! Logs are bounded, and a replica that needs compacted rows recovers from a snapshot.

use std::fs;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use proto::v1::get_status_response::Phase;
use scenarios::bulk_load::BulkLoad;
use scenarios::client::GENERAL;
use scenarios::{Client, Cluster};

const TIMEOUT: Duration = Duration::from_secs(40);
const MIB: usize = 1024 * 1024;

/// Replicas keep 1 MiB of log for others, and up to 4 MiB for one that lags.
async fn start() -> Result<(Cluster, Client)> {
    let env = [("CHATTERBOX_REPLICA_KEEP_LOG_MIB", "1".to_owned())];
    let cluster = Cluster::start_with(3, &env).await?;
    let alice = Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    Ok((cluster, alice))
}

/// Messages of 8 KiB with this total size.
fn bulk_load(client: &Client, mib: usize) -> BulkLoad {
    BulkLoad {
        author: client.user,
        room: GENERAL,
        count: mib * MIB / 8192,
        bytes: 8192,
    }
}

/// Stops a follower until the other replicas have compacted the rows that it needs.
async fn leave_behind(cluster: &mut Cluster, client: &Client) -> Result<usize> {
    let leader = cluster.leader(TIMEOUT).await?;
    let victim = cluster.others(leader)[0];
    let stopped_at = cluster.status(victim).await?.decided;
    cluster.replicas[victim].process.kill();
    bulk_load(client, 6).run(cluster, TIMEOUT).await?;
    for index in cluster.others(victim) {
        cluster
            .until(index, TIMEOUT, |status| status.compacted_to > stopped_at)
            .await?;
    }
    Ok(victim)
}

/// A dead node must not prevent compaction. After its restart under load it must install a snapshot
/// and then follow the log.
#[tokio::test(flavor = "multi_thread")]
async fn a_lagging_replica_recovers_from_a_snapshot() -> Result<()> {
    let (mut cluster, alice) = start().await?;
    let victim = leave_behind(&mut cluster, &alice).await?;
    cluster.replicas[victim].process.restart()?;
    bulk_load(&alice, 80).run(&cluster, TIMEOUT).await?;
    cluster.equal_chains(&cluster.all(), TIMEOUT).await?;
    let output = cluster.replicas[victim].process.output();
    ensure!(output.contains("snapshot installed"), "{output}");
    require_bounded_logs(&cluster).await?;
    ensure!(alice.whole_history(GENERAL).await?.len() > 86 * MIB / 8192);
    Ok(())
}

/// The log cannot drop rows that are not durable in the state, so writers have to wait for its disk.
#[tokio::test(flavor = "multi_thread")]
async fn slow_syncs_of_the_state_do_not_let_the_log_grow() -> Result<()> {
    let env = [
        ("CHATTERBOX_REPLICA_KEEP_LOG_MIB", "1".to_owned()),
        ("FAILPOINTS", "before_state_sync=1*sleep(12000)".to_owned()),
    ];
    let cluster = Cluster::start_with(1, &env).await?;
    let alice = Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    bulk_load(&alice, 64).run(&cluster, TIMEOUT).await?;
    require_bounded_logs(&cluster).await
}

/// The file never shrinks, so its size is the most that it has held. In MiB: 8 undecided, 16 not
/// applied, 12 not durable in the state, 4 written before older rows are deleted, 8 of write-ahead log.
async fn require_bounded_logs(cluster: &Cluster) -> Result<()> {
    for index in cluster.all() {
        let bytes = cluster.status(index).await?.log_bytes;
        ensure!(
            bytes < 48 * MIB as u64,
            "replica {index}: a log of {bytes} bytes"
        );
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn snapshot_installation_survives_a_kill_at_every_step() -> Result<()> {
    let (mut cluster, alice) = start().await?;
    for point in [
        "after_snapshot_chunk",
        "after_snapshot_fetched",
        "after_snapshot_announced",
        "after_state_swapped",
        "after_snapshot_installed",
    ] {
        let victim = leave_behind(&mut cluster, &alice).await?;
        let replica = &mut cluster.replicas[victim].process;
        replica.set_env("FAILPOINTS", &format!("{point}=1*return"));
        replica.restart()?;
        replica.wait_exit(TIMEOUT)?;
        ensure!(
            replica.output().contains(point),
            "the failpoint {point} was not reached"
        );
        replica.set_env("FAILPOINTS", "");
        replica.restart()?;
        cluster.equal_chains(&cluster.all(), TIMEOUT).await?;
    }
    Ok(())
}

/// The log does not reach back to the beginning, so a deleted or damaged state has to be fetched
/// from another replica. The replica must keep its identity and its vote.
#[tokio::test(flavor = "multi_thread")]
async fn a_lost_state_is_rebuilt_from_a_snapshot() -> Result<()> {
    let (mut cluster, alice) = start().await?;
    bulk_load(&alice, 12).run(&cluster, TIMEOUT).await?;
    let leader = cluster.leader(TIMEOUT).await?;
    // If the test fails before the repair, a finding of its own damage would hide the error.
    cluster.skip_deep_check();
    for (index, damage) in cluster.others(leader).into_iter().zip([false, true]) {
        let before = cluster
            .until(index, TIMEOUT, |status| status.compacted_to > 1023)
            .await?;
        // After a clean stop, the status of the log is on disk.
        cluster.replicas[index].process.stop(TIMEOUT)?;
        let state = cluster.replicas[index].data.join("state.db");
        if damage {
            // Keeps the header, which identifies the file.
            let bytes = fs::read(&state)?;
            let noise = bytes.iter().skip(100).map(|byte| byte ^ 0x5a);
            let damaged: Vec<u8> = bytes.iter().take(100).copied().chain(noise).collect();
            fs::write(&state, damaged)?;
        } else {
            fs::remove_file(&state)?;
        }
        // The write-ahead log may contain every page of the state.
        for name in ["state.db-wal", "state.db-shm"] {
            let _ = fs::remove_file(cluster.replicas[index].data.join(name));
        }
        cluster.replicas[index].process.restart()?;
        let after = cluster
            .until(index, TIMEOUT, |status| {
                status.phase() == Phase::Member && status.applied >= before.applied
            })
            .await?;
        ensure!(after.node == before.node && after.disk_id == before.disk_id);
        ensure!(after.voter, "the replica lost its vote");
        let output = cluster.replicas[index].process.output();
        ensure!(output.contains("is fetching its state"), "{output}");
        if damage {
            ensure!(output.contains("moved aside"), "{output}");
            let aside = cluster.replicas[index].data.join("state.db.damaged");
            ensure!(aside.exists(), "the damaged file was not kept");
        }
    }
    cluster.equal_chains(&cluster.all(), TIMEOUT).await?;
    cluster.end_with_deep_check().map(drop)
}

/// A flipped bit in an old message must be found although no user reads it. The replica must get
/// the state of another one and keep its identity and its vote.
#[tokio::test(flavor = "multi_thread")]
async fn repairs_a_flipped_bit_in_an_old_message() -> Result<()> {
    let (mut cluster, mut alice) = start().await?;
    alice.connect().await?;
    alice
        .send_until_acked(GENERAL, "an old message that is never read", TIMEOUT)
        .await?;
    bulk_load(&alice, 12).run(&cluster, TIMEOUT).await?;
    let leader = cluster.leader(TIMEOUT).await?;
    // If the test fails before the repair, a finding of its own damage would hide the error.
    cluster.skip_deep_check();
    // First a follower, then the leader.
    for index in [cluster.others(leader)[0], leader] {
        let aside = cluster.replicas[index].data.join("state.db.damaged");
        while !aside.exists() {
            flip_a_bit(&mut cluster, index).await?;
        }
        let output = cluster.replicas[index].process.output();
        ensure!(output.contains("is not as it was written"), "{output}");
    }
    cluster.equal_chains(&cluster.all(), TIMEOUT).await?;
    let (output, equal) = cluster.ctl(&["verify"]).await?;
    ensure!(equal, "{output}");
    cluster.end_with_deep_check().map(drop)
}

/// Flips a bit while the replica is stopped, and waits until it has another state. If the replica fell
/// behind, that may be the normal snapshot from its leader, and the damage was never found.
async fn flip_a_bit(cluster: &mut Cluster, index: usize) -> Result<()> {
    let before = cluster
        .until(index, TIMEOUT, |status| status.compacted_to > 1023)
        .await?;
    cluster.replicas[index].process.stop(TIMEOUT)?;
    let data = cluster.replicas[index].data.clone();
    flip(&data.join("state.db"), b"an old message that is never read")?;
    let log = data.with_extension("log");
    let installed = || {
        let text = fs::read_to_string(&log).unwrap_or_default();
        text.matches("snapshot installed as the state").count()
    };
    let installed_before = installed();
    cluster.replicas[index].process.restart()?;
    let after = cluster
        .until(index, TIMEOUT, |status| {
            installed() > installed_before
                && status.phase() == Phase::Member
                && status.applied >= before.applied
        })
        .await?;
    ensure!(after.node == before.node && after.disk_id == before.disk_id);
    ensure!(after.voter, "the replica lost its vote");
    Ok(())
}

/// Moves the write-ahead log into the file, then flips a bit in the middle of the first occurrence
/// of `of`.
fn flip(file: &Path, of: &[u8]) -> Result<()> {
    let connection = rusqlite::Connection::open(file)?;
    let busy: bool =
        connection.query_row("PRAGMA wal_checkpoint(TRUNCATE)", [], |row| row.get(0))?;
    ensure!(!busy, "another process uses the state");
    drop(connection);
    let mut bytes = fs::read(file)?;
    let found = bytes.windows(of.len()).position(|window| window == of);
    let at = found.context("the message is not in the file")? + of.len() / 2;
    bytes[at] ^= 1;
    Ok(fs::write(file, bytes)?)
}
