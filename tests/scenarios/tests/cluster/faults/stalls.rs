//! Replicas that respond to heartbeats, but store or apply nothing.

use std::fs;
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use scenarios::client::GENERAL;
use scenarios::{Client, Cluster};
use serde_json::Value;

const TIMEOUT: Duration = Duration::from_secs(60);

/// No message is written, so only the test write that `status` requests can show it.
#[tokio::test(flavor = "multi_thread")]
async fn status_finds_a_broken_disk_in_an_idle_cluster() -> Result<()> {
    let cluster = Cluster::start(3).await?;
    let probe = cluster.replicas[2].data.join("disk-probe");
    fs::create_dir(&probe)?;
    let is_old = |status: &proto::v1::GetStatusResponse| status.last_write_ms > Some(11_000);
    cluster.until(2, TIMEOUT, is_old).await?;
    let (shown, is_healthy) = cluster.ctl(&["status", "--strict"]).await?;
    ensure!(
        !is_healthy && shown.contains("its disk has completed no write"),
        "{shown}"
    );
    fs::remove_dir(&probe)?;
    cluster.until_healthy(TIMEOUT).await
}

#[tokio::test(flavor = "multi_thread")]
async fn two_hung_disks_are_a_lost_quorum() -> Result<()> {
    let cluster = Cluster::start(3).await?;
    let mut user = Client::sign_up(&cluster.gateway_urls[0], "user").await?;
    user.connect().await?;
    let followers = cluster.others(cluster.leader(TIMEOUT).await?);
    for index in &followers {
        cluster.failpoint(*index, "after_persist", "pause").await?;
    }
    let began = Instant::now();
    user.send(GENERAL, uuid::Uuid::now_v7(), "waits", TIMEOUT)
        .await?;
    cluster
        .until_shown(TIMEOUT, &["no quorum: 2 of 3 replicas are down"])
        .await?;
    let is_paused = |view: &Value| view["quorum"] == false && view["up"] == 1;
    user.get_until("/api/v1/cluster", TIMEOUT, is_paused)
        .await?;
    let felt = began.elapsed();
    for index in followers {
        cluster.failpoint(index, "after_persist", "off").await?;
    }
    // The outage began with the message, not when the disks were declared stalled.
    let recorded = user.last_outage(TIMEOUT).await?;
    ensure!(
        recorded + Duration::from_secs(2) > felt,
        "{recorded:?} of {felt:?}"
    );
    cluster.until_healthy(TIMEOUT).await
}

/// A single voter always has a quorum. No user sends after the repair, so the gateway must find out
/// by itself that it can send again.
#[tokio::test(flavor = "multi_thread")]
async fn a_single_voter_that_applies_nothing_is_not_healthy() -> Result<()> {
    let cluster = Cluster::start(1).await?;
    let mut user = Client::sign_up(&cluster.gateway_urls[0], "user").await?;
    user.connect().await?;
    cluster.failpoint(0, "before_apply", "pause").await?;
    user.send(GENERAL, uuid::Uuid::now_v7(), "waits", TIMEOUT)
        .await?;
    cluster
        .until_shown(TIMEOUT, &["cannot send", "its disk has completed no write"])
        .await?;
    ensure!(!cluster.ctl(&["status"]).await?.1);
    user.get_until("/health/ready", TIMEOUT, |health| {
        health["cannot_send"].is_string()
    })
    .await?;
    cluster.failpoint(0, "before_apply", "off").await?;
    cluster.until_healthy(TIMEOUT).await
}

/// Its log works, so its proposals are decided, but it acknowledges none.
#[tokio::test(flavor = "multi_thread")]
async fn a_leader_that_applies_nothing_is_replaced() -> Result<()> {
    let cluster = Cluster::start(3).await?;
    let mut user = Client::sign_up(&cluster.gateway_urls[0], "user").await?;
    user.connect().await?;
    let leader = cluster.leader(TIMEOUT).await?;
    cluster.failpoint(leader, "before_apply", "pause").await?;
    user.send_until_acked(GENERAL, "once", TIMEOUT).await?;
    cluster.failpoint(leader, "before_apply", "off").await?;
    let history = user.whole_history(GENERAL).await?;
    ensure!(
        history
            .iter()
            .filter(|event| event["body"] == "once")
            .count()
            == 1
    );
    cluster.until_healthy(TIMEOUT).await
}
