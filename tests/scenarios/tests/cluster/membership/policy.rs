//! The policy of membership: which voters it replaces, when it changes the number of voters, and
//! when it changes nothing.

use std::time::Duration;

use anyhow::{Result, ensure};
use scenarios::client::GENERAL;
use scenarios::flow::bodies;
use scenarios::replacement::QUICK_REPLACEMENT;
use scenarios::{Client, Cluster};
use tokio::time::{Instant, sleep};

const TIMEOUT: Duration = Duration::from_secs(40);
/// Several times the time that a replacement takes with [`QUICK_REPLACEMENT`].
const LONG: Duration = Duration::from_secs(6);

/// A replaced voter returns with its old disk. It has to move its files aside and join as a standby
/// with a new id, which can replace the next dead voter.
#[tokio::test(flavor = "multi_thread")]
async fn a_returning_voter_becomes_a_new_standby() -> Result<()> {
    let mut cluster = Cluster::start(3).await?;
    cluster.set_membership(&QUICK_REPLACEMENT)?;
    let mut alice = Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    alice.send_until_acked(GENERAL, "before", TIMEOUT).await?;
    let (standby, node) = cluster.warm_standby(TIMEOUT).await?;
    let dead = cluster.others(cluster.leader(TIMEOUT).await?)[0];
    let before = cluster.status(dead).await?;
    cluster.replicas[dead].process.kill();
    cluster.until_voters(TIMEOUT, |epoch, _| epoch == 2).await?;
    alice
        .send_until_acked(GENERAL, "meanwhile", TIMEOUT)
        .await?;

    cluster.replicas[dead].process.restart()?;
    let again = cluster.until_joined(dead, TIMEOUT).await?;
    ensure!(
        again.node != before.node && again.disk_id != before.disk_id,
        "{again:?} was {before:?}"
    );
    ensure!(!again.voter, "{again:?}");
    let aside = format!("retired/r{}-until-epoch-2", before.node);
    let aside = cluster.replicas[dead].data.join(aside);
    ensure!(aside.join("log.db").exists(), "{}", aside.display());
    // It must keep the new identity over a restart.
    cluster.replicas[dead].process.kill();
    cluster.replicas[dead].process.restart()?;
    let restarted = cluster.until_joined(dead, TIMEOUT).await?;
    ensure!(restarted.disk_id == again.disk_id, "{restarted:?}");

    cluster.replicas[standby].process.kill();
    let changed = cluster.until_voters(TIMEOUT, |epoch, _| epoch == 3).await?;
    ensure!(
        changed.voters.contains(&again.node) && !changed.voters.contains(&node),
        "{:?}",
        changed.voters
    );
    alice.send_until_acked(GENERAL, "after", TIMEOUT).await?;
    let members = cluster.others(standby);
    cluster.equal_logs(&members, TIMEOUT).await?;
    let messages = bodies(&alice.whole_history(GENERAL).await?)?;
    ensure!(messages == ["before", "meanwhile", "after"], "{messages:?}");
    Ok(())
}

/// The chat must go on without membership, which makes the overdue replacement after its restart.
#[tokio::test(flavor = "multi_thread")]
async fn replaces_nothing_while_membership_is_down() -> Result<()> {
    let mut cluster = Cluster::start(3).await?;
    cluster.set_membership(&QUICK_REPLACEMENT)?;
    let mut alice = Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    cluster.warm_standby(TIMEOUT).await?;
    let leader = cluster.leader(TIMEOUT).await?;
    cluster.membership.kill();
    cluster.replicas[leader].process.kill();
    alice
        .send_until_acked(GENERAL, "after the kill", TIMEOUT)
        .await?;
    cluster.epoch_stays(1, LONG).await?;
    alice
        .send_until_acked(GENERAL, "still working", TIMEOUT)
        .await?;

    cluster.membership.restart()?;
    cluster.until_voters(TIMEOUT, |epoch, _| epoch == 2).await?;
    alice
        .send_until_acked(GENERAL, "after the replacement", TIMEOUT)
        .await?;
    cluster.equal_logs(&cluster.others(leader), TIMEOUT).await?;
    Ok(())
}

/// A minority must not decide on the voters. Once a majority is back, the remaining dead voter is
/// replaced.
#[tokio::test(flavor = "multi_thread")]
async fn replaces_nothing_without_a_majority() -> Result<()> {
    let mut cluster = Cluster::start(3).await?;
    cluster.set_membership(&QUICK_REPLACEMENT)?;
    let mut alice = Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    cluster.warm_standby(TIMEOUT).await?;
    let leader = cluster.leader(TIMEOUT).await?;
    let dead = cluster.others(leader);
    let dead = &dead[..2];
    for &index in dead {
        cluster.replicas[index].process.kill();
    }
    cluster
        .until_planned(TIMEOUT, "only 1 of 3 voters are reachable")
        .await?;
    cluster.epoch_stays(1, LONG).await?;
    cluster.replicas[dead[0]].process.restart()?;
    cluster.until_voters(TIMEOUT, |epoch, _| epoch == 2).await?;
    alice
        .send_until_acked(GENERAL, "after the replacement", TIMEOUT)
        .await?;
    cluster
        .equal_logs(&cluster.others(dead[1]), TIMEOUT)
        .await?;
    Ok(())
}

/// Short failures must not lead to a replacement. After a long one, the unstable replica is a
/// standby, so its further failures change nothing.
#[tokio::test(flavor = "multi_thread")]
async fn replaces_an_unstable_voter_at_most_once() -> Result<()> {
    let mut cluster = Cluster::start(3).await?;
    let settings = [("REPLACE_AFTER_MS", "4000"), ("CHANGE_PAUSE_MS", "1000")];
    cluster.set_membership(&settings)?;
    let mut alice = Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    cluster.warm_standby(TIMEOUT).await?;
    let unstable = cluster.others(cluster.leader(TIMEOUT).await?)[0];
    for round in 0..4 {
        cluster.replicas[unstable].process.kill();
        cluster.epoch_stays(1, Duration::from_millis(1800)).await?;
        cluster.replicas[unstable].process.restart()?;
        alice
            .send_until_acked(GENERAL, &format!("round {round}"), TIMEOUT)
            .await?;
        let up = |status: &proto::v1::GetStatusResponse| status.quorum_connected;
        cluster.until(unstable, TIMEOUT, up).await?;
        cluster.epoch_stays(1, Duration::from_millis(700)).await?;
    }
    cluster.replicas[unstable].process.kill();
    cluster.until_voters(TIMEOUT, |epoch, _| epoch == 2).await?;
    for _ in 0..2 {
        cluster.replicas[unstable].process.restart()?;
        cluster.until_joined(unstable, TIMEOUT).await?;
        cluster.replicas[unstable].process.kill();
        cluster.epoch_stays(2, Duration::from_secs(5)).await?;
    }
    cluster.until_shown(TIMEOUT, &["3 of 3 replicas"]).await?;
    Ok(())
}

/// The number of voters must change one at a time, and removed voters must become standbys.
#[tokio::test(flavor = "multi_thread")]
async fn changes_the_number_of_voters_to_the_target() -> Result<()> {
    let mut cluster = Cluster::start(3).await?;
    cluster.set_membership(&[QUICK_REPLACEMENT[0], QUICK_REPLACEMENT[1], ("VOTERS", "5")])?;
    let mut alice = Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    alice.send_until_acked(GENERAL, "three", TIMEOUT).await?;
    cluster.until_planned(TIMEOUT, "no standby").await?;
    for count in [4, 5] {
        cluster.warm_standby(TIMEOUT).await?;
        let grown = cluster
            .until_voters(TIMEOUT, |_, voters| voters.len() == count)
            .await?;
        ensure!(
            grown.epoch == u64::try_from(count)? - 2,
            "more than one change"
        );
    }
    // With five voters, two may fail.
    let leader = cluster.leader(TIMEOUT).await?;
    let down = cluster.others(leader);
    for &index in &down[..2] {
        cluster.replicas[index].process.kill();
    }
    alice.send_until_acked(GENERAL, "five", TIMEOUT).await?;
    for &index in &down[..2] {
        cluster.replicas[index].process.restart()?;
    }
    cluster.equal_logs(&cluster.all(), TIMEOUT).await?;

    cluster.set_membership(&[("VOTERS", "3")])?;
    let shrunk = cluster
        .until_voters(TIMEOUT, |_, voters| voters.len() == 3)
        .await?;
    ensure!(shrunk.epoch == 5, "not two changes: {shrunk:?}");
    // The newest voters are removed first, except for the leader.
    let mut standbys = 0;
    for index in cluster.all() {
        let node = cluster.status(index).await?.node;
        if !shrunk.voters.contains(&node) {
            let again = cluster.until_joined(index, TIMEOUT).await?;
            ensure!(!again.voter, "a removed voter still votes: {again:?}");
            standbys += 1;
        }
    }
    ensure!(standbys == 2, "not two standbys: {shrunk:?}");
    cluster
        .until_planned(TIMEOUT, "target size reached")
        .await?;
    cluster.epoch_stays(5, Duration::from_secs(2)).await?;
    alice
        .send_until_acked(GENERAL, "three again", TIMEOUT)
        .await?;
    cluster.equal_logs(&cluster.all(), TIMEOUT).await?;
    Ok(())
}

/// A drained leader must transfer leadership and be replaced. No node at its address may become a
/// voter until it is undrained, even after a restart of membership.
#[tokio::test(flavor = "multi_thread")]
async fn a_drained_address_has_no_voter() -> Result<()> {
    let mut cluster = Cluster::start(3).await?;
    cluster.set_membership(&QUICK_REPLACEMENT)?;
    let mut alice = Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    let (standby, node) = cluster.warm_standby(TIMEOUT).await?;
    let drained = cluster.leader(TIMEOUT).await?;
    let old = format!("r{}", cluster.status(drained).await?.node);
    let (output, ok) = cluster.ctl(&["node", "drain", &old]).await?;
    ensure!(ok && output.contains("is drained"), "{output}");
    let changed = cluster.until_voters(TIMEOUT, |epoch, _| epoch == 2).await?;
    ensure!(changed.voters.contains(&node), "{:?}", changed.voters);
    alice
        .send_until_acked(GENERAL, "after the drain", TIMEOUT)
        .await?;
    let again = cluster.until_joined(drained, TIMEOUT).await?;

    cluster.set_membership(&[])?;
    // Membership has to learn the nodes again from their registrations.
    let deadline = Instant::now() + TIMEOUT;
    let listed = loop {
        let (listed, ok) = cluster.ctl(&["node", "list"]).await?;
        if ok {
            break listed;
        }
        ensure!(Instant::now() < deadline, "{listed}");
        sleep(Duration::from_millis(50)).await;
    };
    ensure!(listed.contains("drained"), "{listed}");
    // Another voter dies, and the only standby is at the drained address.
    cluster.replicas[standby].process.kill();
    cluster
        .until_planned(TIMEOUT, "but all standbys are drained")
        .await?;
    cluster.epoch_stays(2, Duration::from_secs(2)).await?;
    let name = format!("r{}", again.node);
    let (output, ok) = cluster.ctl(&["node", "undrain", &name]).await?;
    ensure!(ok, "{output}");
    let changed = cluster.until_voters(TIMEOUT, |epoch, _| epoch == 3).await?;
    ensure!(changed.voters.contains(&again.node), "{:?}", changed.voters);
    alice
        .send_until_acked(GENERAL, "after the replacement", TIMEOUT)
        .await?;
    let (output, ok) = cluster.ctl(&["node", "drain", "r77"]).await?;
    ensure!(!ok && output.contains("r77 is not known"), "{output}");
    Ok(())
}
