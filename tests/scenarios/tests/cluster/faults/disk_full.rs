//! The disk of a running replica fills up, in real processes on a small file system.

use std::fs;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use scenarios::client::GENERAL;
use scenarios::{Client, Cluster};
use testkit::SmallDisk;
use tokio::time::{Instant, sleep};

const TIMEOUT: Duration = Duration::from_secs(20);
const MIB: usize = 1024 * 1024;

/// Moves the data of a replica to the small disk and restarts the replica there.
pub(crate) fn move_data_to(cluster: &mut Cluster, index: usize, small: &SmallDisk) -> Result<()> {
    let replica = &mut cluster.replicas[index];
    replica.process.stop(TIMEOUT)?;
    for entry in fs::read_dir(&replica.data)? {
        let entry = entry?;
        if entry.file_type()?.is_file() {
            fs::copy(entry.path(), small.path().join(entry.file_name()))?;
        }
    }
    let data = small.path().display().to_string();
    replica.process.set_env("CHATTERBOX_REPLICA_DATA", &data);
    replica.data = small.path().to_path_buf();
    replica.process.restart()
}

/// Fills the disk until this number of bytes is left.
fn fill(small: &SmallDisk, left: usize) -> Result<()> {
    let stat = rustix::fs::statvfs(small.path())?;
    let free = usize::try_from(stat.f_bavail * stat.f_frsize)?;
    let size = free
        .checked_sub(left)
        .context("the disk has less free space")?;
    fs::write(small.path().join("filler"), vec![0; size])?;
    Ok(())
}

/// A leader with a full disk must transfer leadership, so that users do not notice. It must take
/// part again without a restart once it has free space.
#[tokio::test(flavor = "multi_thread")]
async fn a_leader_with_a_full_disk_transfers_leadership() -> Result<()> {
    let test = concat!(
        module_path!(),
        "::a_leader_with_a_full_disk_transfers_leadership"
    );
    let Some(small) = SmallDisk::mount(160, test) else {
        return Ok(());
    };
    let mut cluster = Cluster::start(3).await?;
    let mut alice = Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    let victim = cluster.others(cluster.leader(TIMEOUT).await?)[0];
    move_data_to(&mut cluster, victim, &small)?;
    cluster.transfer_leadership(victim, TIMEOUT).await?;

    fill(&small, 20 * MIB)?;
    cluster
        .until(victim, TIMEOUT, |status| status.no_space)
        .await?;
    cluster
        .until(victim, TIMEOUT, |status| status.role == "follower")
        .await?;
    for number in 0..20 {
        let body = format!("{number}");
        alice.send_until_acked(GENERAL, &body, TIMEOUT).await?;
    }
    ensure!(cluster.leader(TIMEOUT).await? != victim, "it still leads");
    let (shown, _) = cluster.ctl(&["status"]).await?;
    ensure!(shown.contains("nearly full"), "{shown}");

    fs::remove_file(small.path().join("filler"))?;
    cluster
        .until(victim, TIMEOUT, |status| !status.no_space)
        .await?;
    cluster.equal_chains(&cluster.all(), TIMEOUT).await?;
    ensure!(cluster.replicas[victim].process.is_running());
    let output = cluster.replicas[victim].process.output();
    ensure!(output.contains("disk space is available again"), "{output}");
    Ok(())
}

/// With the only disk full, the cluster must refuse commands with the reason, but still serve
/// reads.
#[tokio::test(flavor = "multi_thread")]
async fn a_full_disk_refuses_commands_but_serves_reads() -> Result<()> {
    let test = concat!(
        module_path!(),
        "::a_full_disk_refuses_commands_but_serves_reads"
    );
    let Some(small) = SmallDisk::mount(160, test) else {
        return Ok(());
    };
    let mut cluster = Cluster::start(1).await?;
    let mut alice = Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    alice.send_until_acked(GENERAL, "before", TIMEOUT).await?;
    move_data_to(&mut cluster, 0, &small)?;
    cluster.ready(TIMEOUT).await?;
    fill(&small, 20 * MIB)?;
    cluster.until(0, TIMEOUT, |status| status.no_space).await?;

    let refused = cluster
        .submit(0, alice.user, GENERAL, uuid::Uuid::now_v7(), "no space")
        .await?;
    let proto::v1::submit_response::Kind::NotAccepted(refused) = refused else {
        anyhow::bail!("the command was accepted: {refused:?}");
    };
    let reason = proto::v1::not_accepted::Reason::NoSpace;
    ensure!(refused.reason() == reason, "{refused:?}");
    ensure!(alice.whole_history(GENERAL).await?.len() > 1, "no history");

    fs::remove_file(small.path().join("filler"))?;
    cluster.until(0, TIMEOUT, |status| !status.no_space).await?;
    alice.send_until_acked(GENERAL, "after", TIMEOUT).await?;
    ensure!(cluster.replicas[0].process.is_running());
    Ok(())
}

/// The client learns no id of a refused upload, so only the gateway can give its space back.
#[tokio::test(flavor = "multi_thread")]
async fn frees_the_disk_that_a_refused_upload_has_filled() -> Result<()> {
    let test = concat!(
        module_path!(),
        "::frees_the_disk_that_a_refused_upload_has_filled"
    );
    let Some(small) = SmallDisk::mount(160, test) else {
        return Ok(());
    };
    let mut cluster = Cluster::start(1).await?;
    let mut alice = Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    move_data_to(&mut cluster, 0, &small)?;
    cluster.ready(TIMEOUT).await?;
    alice.send_until_acked(GENERAL, "before", TIMEOUT).await?;
    fill(&small, 64 * MIB)?;

    // Equal chunks of a file would be stored once.
    let film: Vec<u8> = (0..30_u8).flat_map(|byte| vec![byte; MIB]).collect();
    let refused = alice.send_file(GENERAL, "film", &film).await;
    ensure!(refused.is_err(), "the file has used the reserve");
    let files = small.path().join("files");
    ensure!(files.exists(), "no chunk was stored: {refused:?}");

    let deadline = Instant::now() + TIMEOUT;
    while let Err(error) = alice.send_file(GENERAL, "clip", &film[..4 * MIB]).await {
        ensure!(Instant::now() < deadline, "the disk stays full: {error}");
        sleep(Duration::from_millis(200)).await;
    }
    Ok(())
}
