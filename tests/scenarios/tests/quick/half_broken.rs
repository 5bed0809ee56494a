//! Parts that respond but do not work. `faults/links.rs` and `faults/stalls.rs` in the cluster tier have
//! the rarer cases.

use std::time::Duration;

use anyhow::{Result, ensure};
use scenarios::client::GENERAL;
use scenarios::links::{Fault, Links};
use scenarios::{Client, Cluster};
use serde_json::Value;
use tokio::time::{Instant, sleep};

const TIMEOUT: Duration = Duration::from_secs(40);

#[tokio::test(flavor = "multi_thread")]
async fn reports_and_replaces_a_voter_whose_disk_hangs() -> Result<()> {
    let mut cluster = Cluster::start(3).await?;
    cluster.membership.stop(TIMEOUT)?;
    cluster
        .membership
        .set_env("CHATTERBOX_MEMBERSHIP_REPLACE_AFTER_MS", "2000");
    cluster.membership.restart()?;
    let mut user = Client::sign_up(&cluster.gateway_urls[0], "user").await?;
    cluster.until_healthy(TIMEOUT).await?;
    let followers = cluster.others(cluster.leader(TIMEOUT).await?);
    let (hung, other) = (followers[0], followers[1]);

    cluster.failpoint(hung, "after_persist", "pause").await?;
    user.send_until_acked(GENERAL, "before", TIMEOUT).await?;
    let shown = [
        "2 of 3 replicas · none may fail",
        "its disk has completed no write",
        "disk-stalled.md",
    ];
    cluster.until_shown(TIMEOUT, &shown).await?;
    ensure!(cluster.ctl(&["status"]).await?.1, "users can still send");
    ensure!(!cluster.ctl(&["status", "--strict"]).await?.1);
    let is_shown =
        |view: &Value| view["replicas"][hung]["problem"] == "disk_stalled" && view["up"] == 2;
    user.get_until("/api/v1/cluster", TIMEOUT, is_shown).await?;

    let standby = cluster.add_standby()?;
    cluster
        .until(standby, TIMEOUT, |status| {
            status.voter && status.epoch_ready
        })
        .await?;
    cluster.replicas[other].process.kill();
    user.send_until_acked(GENERAL, "after", TIMEOUT).await?;
    cluster.failpoint(hung, "after_persist", "off").await?;
    cluster.replicas[other].process.restart()?;
    cluster.until_healthy(TIMEOUT).await
}

#[tokio::test(flavor = "multi_thread")]
async fn sends_and_receives_through_a_follower_while_the_link_to_the_leader_is_down() -> Result<()>
{
    let mut cluster = Cluster::start(3).await?;
    let links = Links::insert(&mut cluster).await?;
    let mut user = Client::sign_up(&cluster.gateway_urls[0], "user").await?;
    user.send_until_acked(GENERAL, "before", TIMEOUT).await?;
    let leader = cluster.leader(TIMEOUT).await?;

    links.set("gateway1", &Links::replica(leader), Some(Fault::Silent));
    user.send_until_acked(GENERAL, "after", TIMEOUT).await?;
    // Signing up needs the leader for a read as well.
    let mut newcomer = Client::sign_up(&cluster.gateway_urls[0], "newcomer").await?;
    newcomer.send_until_acked(GENERAL, "hello", TIMEOUT).await?;
    let head = user.whole_history(GENERAL).await?.len() as u64;
    user.read_to(GENERAL, head, TIMEOUT).await?;
    ensure!(user.bodies(GENERAL) == ["before", "after", "hello"]);
    let shown = format!(
        "gateway gateway1 reaches r{} only through another replica",
        leader + 1
    );
    cluster.until_shown(TIMEOUT, &[&shown]).await?;

    links.set("gateway1", &Links::replica(leader), None);
    cluster.until_healthy(TIMEOUT).await
}

/// The election at the end takes a moment, or there is none.
#[tokio::test(flavor = "multi_thread")]
async fn records_the_whole_length_of_an_outage() -> Result<()> {
    const PAUSE: Duration = Duration::from_secs(6);
    let cluster = Cluster::start(3).await?;
    let mut user = Client::sign_up(&cluster.gateway_urls[0], "user").await?;
    cluster.until_healthy(TIMEOUT).await?;
    user.send_until_acked(GENERAL, "before", TIMEOUT).await?;
    let leader = cluster.leader(TIMEOUT).await?;
    let paused = [leader, cluster.others(leader)[0]].map(|index| &cluster.replicas[index].process);

    let began = Instant::now();
    paused.iter().try_for_each(|process| process.pause())?;
    sleep(PAUSE).await;
    paused.iter().try_for_each(|process| process.resume())?;
    user.send_until_acked(GENERAL, "after", TIMEOUT).await?;
    let felt = began.elapsed();

    let recorded = user.last_outage(TIMEOUT).await?;
    // A sleeping cluster needs up to a heartbeat round of 1 s, and its timeout, to notice a change.
    let tolerance = Duration::from_secs(2);
    ensure!(
        (PAUSE - tolerance..felt + tolerance).contains(&recorded),
        "{recorded:?} of {felt:?}"
    );
    Ok(())
}
