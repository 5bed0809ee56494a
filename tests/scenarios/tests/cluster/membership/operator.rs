//! Operators replace a replica that lost its disk, and choose the leader.

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use proto::v1::get_status_response::Phase;
use scenarios::client::GENERAL;
use scenarios::{Client, Cluster};

const TIMEOUT: Duration = Duration::from_secs(20);

/// A replica whose directory was deleted must return as a new node without a vote, because its old
/// votes are lost. Once the operator replaces the old node by the new one, any other node may fail.
#[tokio::test(flavor = "multi_thread")]
async fn a_wiped_replica_returns_as_a_new_node() -> Result<()> {
    let mut cluster = Cluster::start(3).await?;
    let mut alice = Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    alice.send_until_acked(GENERAL, "before", TIMEOUT).await?;
    let victim = cluster.others(cluster.leader(TIMEOUT).await?)[0];
    let before = cluster.status(victim).await?;
    cluster.wipe(victim)?;
    alice
        .send_until_acked(GENERAL, "meanwhile", TIMEOUT)
        .await?;
    cluster.replicas[victim].process.restart()?;

    let joined = cluster
        .until(victim, TIMEOUT, |status| {
            status.phase() == Phase::Member && status.leader != 0 && status.applied > 1024
        })
        .await?;
    ensure!(joined.disk_id != before.disk_id, "the disk id is the same");
    ensure!(joined.node > 1023, "the id is not a slot: {}", joined.node);
    ensure!(!joined.voter && joined.role == "learner", "{joined:?}");
    ensure!(joined.voters == [1, 2, 3], "{:?}", joined.voters);
    // With another voter down there is no majority, because neither the new nor the old node of the
    // wiped replica may vote.
    let leader = cluster.leader(TIMEOUT).await?;
    let other = cluster
        .others(leader)
        .into_iter()
        .find(|&index| index != victim)
        .context("a third replica")?;
    cluster.replicas[other].process.kill();
    cluster
        .until(leader, TIMEOUT, |status| !status.quorum_connected)
        .await?;
    tokio::time::sleep(Duration::from_secs(2)).await;
    ensure!(cluster.leader(Duration::from_millis(100)).await.is_err());
    ensure!(!cluster.status(victim).await?.voter);
    cluster.replicas[other].process.restart()?;
    cluster.leader(TIMEOUT).await?;

    let (old, new) = (format!("r{}", before.node), format!("r{}", joined.node));
    let (listed, ok) = cluster.ctl(&["node", "list"]).await?;
    ensure!(
        ok && listed.contains(&new) && listed.contains(&joined.disk_id),
        "{listed}"
    );
    let (output, ok) = cluster.ctl(&["node", "replace", &old, &new]).await?;
    ensure!(ok && output.contains("epoch 2"), "{output}");
    let promoted = cluster
        .until(victim, TIMEOUT, |status| status.voter)
        .await?;
    ensure!(
        promoted.voters.contains(&joined.node),
        "{:?}",
        promoted.voters
    );
    cluster.until_shown(TIMEOUT, &["3 of 3 replicas"]).await?;
    // The majority needs the new voter.
    cluster.replicas[other].process.kill();
    alice.send_until_acked(GENERAL, "after", TIMEOUT).await?;
    cluster.replicas[other].process.restart()?;
    cluster.equal_logs(&cluster.all(), TIMEOUT).await?;
    let bodies: Vec<String> = alice
        .whole_history(GENERAL)
        .await?
        .iter()
        .filter_map(|event| Some(event["body"].as_str()?.to_owned()))
        .collect();
    ensure!(bodies == ["before", "meanwhile", "after"], "{bodies:?}");
    Ok(())
}

/// Messages must be accepted while leadership changes.
#[tokio::test(flavor = "multi_thread")]
async fn transfers_leadership_on_request() -> Result<()> {
    let cluster = Cluster::start(3).await?;
    let mut alice = Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    for number in 0..3 {
        let leader = cluster.leader(TIMEOUT).await?;
        let target = cluster.others(leader)[number % 2];
        let name = format!("r{}", cluster.status(target).await?.node);
        let transfer = ["node", "transfer-leader", &name];
        let (transferred, sent) = tokio::join!(
            cluster.ctl(&transfer),
            alice.send_until_acked(GENERAL, "meanwhile", TIMEOUT)
        );
        sent?;
        let (output, ok) = transferred?;
        ensure!(ok, "{output}");
        ensure!(
            cluster.leader(TIMEOUT).await? == target,
            "{name} does not lead"
        );
    }
    ensure!(alice.whole_history(GENERAL).await?.len() >= 3);
    let (output, ok) = cluster.ctl(&["node", "transfer-leader", "r77"]).await?;
    ensure!(!ok && output.contains("r77"), "{output}");
    Ok(())
}

/// The old id must never vote again, so the replica has to move its files aside and join with a new
/// id and a new disk id.
#[tokio::test(flavor = "multi_thread")]
async fn a_replaced_voter_returns_as_a_new_standby() -> Result<()> {
    let mut cluster = Cluster::start(3).await?;
    let mut alice = Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    let standby = cluster.add_standby()?;
    let joined = cluster
        .until(standby, TIMEOUT, |status| {
            status.phase() == Phase::Member && status.leader != 0 && status.applied > 1024
        })
        .await?;
    // Replaces the leader, so another voter has to take over.
    let leaves = cluster.leader(TIMEOUT).await?;
    let before = cluster.status(leaves).await?;
    let old = format!("r{}", before.node);
    let new = format!("r{}", joined.node);
    let (output, ok) = cluster.ctl(&["node", "replace", &old, &new]).await?;
    ensure!(ok, "{output}");
    let again = cluster.until_joined(leaves, TIMEOUT).await?;
    ensure!(
        again.disk_id != before.disk_id && !again.voter,
        "{again:?} was {before:?}"
    );
    let aside = cluster.replicas[leaves].data.join("retired");
    let aside = aside.join(format!("{old}-until-epoch-2"));
    ensure!(aside.join("log.db").exists(), "{}", aside.display());
    let (output, ok) = cluster.ctl(&["node", "replace", &new, &old]).await?;
    ensure!(
        !ok && output.contains("removed from the voters"),
        "{output}"
    );
    alice
        .send_until_acked(GENERAL, "after the replacement", TIMEOUT)
        .await?;
    cluster.equal_logs(&cluster.all(), TIMEOUT).await?;
    let (shown, _) = cluster.ctl(&["status"]).await?;
    ensure!(
        shown.contains("standby") && shown.contains("epoch 2"),
        "{shown}"
    );
    ensure!(cluster.replicas[leaves].process.is_running());
    Ok(())
}
