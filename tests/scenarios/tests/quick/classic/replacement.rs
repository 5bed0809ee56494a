//! Membership replaces a dead voter automatically, also under load.

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use scenarios::client::GENERAL;
use scenarios::flow::{Flow, bodies};
use scenarios::replacement::QUICK_REPLACEMENT;
use scenarios::{Client, Cluster};
use uuid::Uuid;

const TIMEOUT: Duration = Duration::from_secs(40);

/// The leader dies with an unsent message. Each of the other four must be able to commit messages.
/// A new node must then replace the dead one, receive the whole state, and commit messages as the
/// leader.
#[tokio::test(flavor = "multi_thread")]
async fn basic9_replaces_a_dead_voter_by_a_new_node() -> Result<()> {
    let mut cluster = Cluster::start(5).await?;
    cluster.set_membership(&QUICK_REPLACEMENT)?;
    let mut alice = Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    alice.send_until_acked(GENERAL, "before", TIMEOUT).await?;

    let dead = cluster.leader(TIMEOUT).await?;
    let old = cluster.status(dead).await?.node;
    cluster
        .failpoint(dead, "before_propose", "1*return")
        .await?;
    let unsent = cluster.submit(dead, alice.user, GENERAL, Uuid::now_v7(), "never sent");
    ensure!(unsent.await.is_err(), "the leader survived the failpoint");
    cluster.replicas[dead].process.wait_exit(TIMEOUT)?;

    let alive = cluster.others(dead);
    for &index in &alive {
        let body = format!("through replica {}", index + 1);
        cluster
            .commit_through(index, alice.user, GENERAL, &body, TIMEOUT)
            .await?;
    }
    let before = cluster.equal_logs(&alive, TIMEOUT).await?;
    cluster.epoch_stays(1, Duration::from_millis(500)).await?;

    let (new, node) = cluster.warm_standby(TIMEOUT).await?;
    let changed = cluster.until_voters(TIMEOUT, |epoch, _| epoch == 2).await?;
    ensure!(
        changed.voters.contains(&node) && !changed.voters.contains(&old),
        "r{node} did not replace r{old}: {:?}",
        changed.voters
    );
    ensure!(changed.voters.len() == 5, "{:?}", changed.voters);
    let members: Vec<usize> = alive.iter().copied().chain([new]).collect();
    let log = cluster.equal_logs(&members, TIMEOUT).await?;
    ensure!(log.len() > before.len(), "the log has no `Seal`");
    cluster
        .commit_through(new, alice.user, GENERAL, "through the new one", TIMEOUT)
        .await?;
    cluster.equal_logs(&members, TIMEOUT).await?;

    let messages = bodies(&alice.whole_history(GENERAL).await?)?;
    let through = alive.iter().map(|i| format!("through replica {}", i + 1));
    let expected: Vec<String> = ["before".to_owned()]
        .into_iter()
        .chain(through)
        .chain(["through the new one".to_owned()])
        .collect();
    ensure!(messages == expected, "{messages:?}");
    let servers = cluster.servers().await?;
    ensure!(
        servers.last_change.contains(&format!("r{old}"))
            && servers.last_change.contains(&format!("r{node}")),
        "{}",
        servers.last_change
    );
    Ok(())
}

/// The leader dies under a load of 200 messages per second, and a warm standby replaces it. No
/// message may be lost, duplicated or reordered.
#[tokio::test(flavor = "multi_thread")]
async fn basic9_under_load_replaces_a_dead_leader() -> Result<()> {
    let mut cluster = Cluster::start(5).await?;
    cluster.set_membership(&QUICK_REPLACEMENT)?;
    let mut reader = Client::sign_up(&cluster.gateway_urls[0], "reader").await?;
    let flow = Flow::start(&cluster.gateway_urls[0], 20, 10).await?;
    // All users have joined, so every later event of the room is a message.
    let first = wait_for_head(&reader, 0).await?;
    let (new, node) = cluster.warm_standby(TIMEOUT).await?;
    let dead = cluster.leader(TIMEOUT).await?;
    let old = cluster.status(dead).await?.node;
    cluster.replicas[dead].process.kill();
    let changed = cluster.until_voters(TIMEOUT, |epoch, _| epoch == 2).await?;
    ensure!(
        changed.voters.contains(&node) && !changed.voters.contains(&old),
        "{:?}",
        changed.voters
    );
    // With two more nodes down, a majority needs the new voter.
    let leader = cluster.leader(TIMEOUT).await?;
    let spare = |index: &usize| ![dead, new, leader].contains(index);
    let also: Vec<usize> = cluster.all().into_iter().filter(spare).take(2).collect();
    for &index in &also {
        cluster.replicas[index].process.kill();
    }
    // Each of the 20 users has one message in flight, so most of these are sent after the kills.
    let before = wait_for_head(&reader, 0).await?;
    wait_for_head(&reader, before + 100).await?;
    for &index in &also {
        cluster.replicas[index].process.restart()?;
    }
    wait_for_head(&reader, first + 501).await?;
    let result = flow.end().await?;
    println!("{}", result.summary());
    ensure!(result.count() > 500, "{}", result.summary());

    let members = cluster.others(dead);
    cluster.equal_logs(&members, TIMEOUT).await?;
    reader
        .send_until_acked(GENERAL, "afterwards", TIMEOUT)
        .await?;
    result.check(&reader.whole_history(GENERAL).await?)?;
    Ok(())
}

/// Waits until the room has at least `count` events, and returns their number.
async fn wait_for_head(reader: &Client, count: u64) -> Result<u64> {
    let path = format!("/api/v1/rooms/{GENERAL}/events?after=0&limit=1");
    let deadline = tokio::time::Instant::now() + TIMEOUT;
    loop {
        let page = reader.get(&path).await;
        match page.and_then(|page| page["head"].as_u64().context("a head")) {
            Ok(head) if head >= count => return Ok(head),
            other => ensure!(
                tokio::time::Instant::now() < deadline,
                "fewer than {count} events: {other:?}"
            ),
        }
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
}
