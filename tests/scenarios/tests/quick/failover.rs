//! The leader is killed repeatedly under load, and killed or paused in a sleeping cluster.

use std::io::Write as _;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use scenarios::client::GENERAL;
use scenarios::{Client, Cluster};
use tokio::sync::watch;
use tokio::time::{Instant, interval, sleep, timeout};

const TIMEOUT: Duration = Duration::from_secs(30);
const KILLS: usize = 10;
const WRITERS: usize = 5;
/// The number of messages that are acknowledged before each kill, and again before the restart.
const ACKS_PER_STEP: usize = 40;
/// A cluster falls asleep after one second without trouble.
const IDLE: Duration = Duration::from_secs(3);

/// After ten kills of the leader, no acknowledged message may be lost, duplicated or reordered, and
/// all logs must be equal. The pauses that clients experienced are only printed, because they
/// depend on the speed of the machine.
#[tokio::test(flavor = "multi_thread")]
async fn keeps_all_messages_over_ten_leader_kills() -> Result<()> {
    let mut cluster = Cluster::start(3).await?;
    let (stop, stopped) = watch::channel(false);
    let acked = watch::Sender::new(0);
    let mut writers = Vec::new();
    for number in 0..WRITERS {
        let name = format!("writer{number}");
        let client = Client::sign_up(&cluster.gateway_urls[0], &name).await?;
        let writer = write(client, number, stopped.clone(), acked.clone());
        writers.push(tokio::spawn(writer));
    }

    let mut kills = Vec::new();
    for _ in 0..KILLS {
        wait_for_acks(&acked)
            .await
            .with_context(|| cluster.tails())?;
        let leader = cluster.leader(TIMEOUT).await?;
        cluster.replicas[leader].process.kill();
        kills.push(Instant::now());
        wait_for_acks(&acked)
            .await
            .with_context(|| cluster.tails())?;
        cluster.replicas[leader].process.restart()?;
        cluster.ready(TIMEOUT).await?;
    }
    stop.send(true)?;

    let mut acks: Vec<(Instant, Instant, String)> = Vec::new();
    let mut reader = Client::sign_up(&cluster.gateway_urls[0], "reader").await?;
    reader.connect().await?;
    for writer in writers {
        acks.extend(writer.await??);
    }
    check_history(&reader, &acks).await?;
    cluster.equal_logs(&cluster.all(), TIMEOUT).await?;
    print_gaps(&kills, &acks);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn replaces_a_leader_that_is_killed_in_its_sleep() -> Result<()> {
    let (mut cluster, mut user, leader) = sleeping_cluster().await?;
    let before = leaders_logged(&cluster, leader);
    cluster.replicas[leader].process.kill();
    wait_for_election(&cluster, leader, before).await?;
    user.send_until_acked(GENERAL, "after", TIMEOUT).await?;
    cluster.replicas[leader].process.restart()?;
    check_both_messages(&cluster, &user).await
}

/// No connection breaks and no client asks, so only a missed heartbeat round can show the failure.
#[tokio::test(flavor = "multi_thread")]
async fn replaces_a_leader_that_is_paused_in_its_sleep() -> Result<()> {
    let (mut cluster, mut user, _) = sleeping_cluster().await?;
    cluster.gateways[0].kill();
    let leader = sleeping_leader(&cluster).await?;
    let before = leaders_logged(&cluster, leader);
    cluster.replicas[leader].process.pause()?;
    wait_for_election(&cluster, leader, before).await?;
    cluster.replicas[leader].process.resume()?;
    cluster.gateways[0].restart()?;
    cluster.ready(TIMEOUT).await?;
    user.send_until_acked(GENERAL, "after", TIMEOUT).await?;
    check_both_messages(&cluster, &user).await
}

/// The paused leader finds the command in its socket when it resumes, and must not apply it again.
#[tokio::test(flavor = "multi_thread")]
async fn commits_a_message_once_that_waits_for_a_leader_paused_in_its_sleep() -> Result<()> {
    let (cluster, mut user, leader) = sleeping_cluster().await?;
    cluster.replicas[leader].process.pause()?;
    user.send_until_acked(GENERAL, "after", TIMEOUT).await?;
    cluster.replicas[leader].process.resume()?;
    check_both_messages(&cluster, &user).await
}

/// A cluster with one message, its author, and the leader.
async fn sleeping_cluster() -> Result<(Cluster, Client, usize)> {
    let cluster = Cluster::start(3).await?;
    let mut user = Client::sign_up(&cluster.gateway_urls[0], "user").await?;
    user.send_until_acked(GENERAL, "before", TIMEOUT).await?;
    let leader = sleeping_leader(&cluster).await?;
    Ok((cluster, user, leader))
}

/// Waits until one replica has led for [`IDLE`].
async fn sleeping_leader(cluster: &Cluster) -> Result<usize> {
    let deadline = Instant::now() + TIMEOUT;
    loop {
        // A request for the status wakes a replica, so the logs show whether the leader has stayed.
        ensure!(Instant::now() < deadline, "{}", cluster.tails());
        let leader = cluster.leader(TIMEOUT).await?;
        let before = leaders_logged(cluster, leader);
        sleep(IDLE).await;
        if leaders_logged(cluster, leader) == before {
            return Ok(leader);
        }
    }
}

/// How often the replicas besides `old` have logged that they lead.
fn leaders_logged(cluster: &Cluster, old: usize) -> usize {
    let logs = cluster.others(old).into_iter();
    let logs = logs.map(|index| cluster.replicas[index].process.output());
    let leads = |line: &&str| line.contains("leading") && !line.contains("stopped");
    logs.map(|log| log.lines().filter(leads).count()).sum()
}

/// Waits for another leader without sending any request.
async fn wait_for_election(cluster: &Cluster, old: usize, before: usize) -> Result<()> {
    let deadline = Instant::now() + TIMEOUT;
    while leaders_logged(cluster, old) == before {
        ensure!(Instant::now() < deadline, "{}", cluster.tails());
        sleep(Duration::from_millis(20)).await;
    }
    Ok(())
}

async fn check_both_messages(cluster: &Cluster, user: &Client) -> Result<()> {
    cluster.ready(TIMEOUT).await?;
    cluster.equal_logs(&cluster.all(), TIMEOUT).await?;
    let history = user.whole_history(GENERAL).await?;
    let bodies = history.iter().filter_map(|event| event["body"].as_str());
    let bodies: Vec<&str> = bodies.collect();
    ensure!(bodies == ["before", "after"], "{bodies:?}");
    Ok(())
}

/// Waits for [`ACKS_PER_STEP`] further acknowledgements.
async fn wait_for_acks(acked: &watch::Sender<usize>) -> Result<()> {
    let wanted = *acked.borrow() + ACKS_PER_STEP;
    let mut acked = acked.subscribe();
    let reached = timeout(TIMEOUT, acked.wait_for(|count| *count >= wanted)).await;
    reached.context("the writers get no acknowledgements")??;
    Ok(())
}

/// Sends ten messages per second until stopped. Returns each with the times of sending and of the
/// acknowledgement.
async fn write(
    mut client: Client,
    number: usize,
    stopped: watch::Receiver<bool>,
    acked: watch::Sender<usize>,
) -> Result<Vec<(Instant, Instant, String)>> {
    let mut acks = Vec::new();
    let mut pace = interval(Duration::from_millis(100));
    while !*stopped.borrow() {
        pace.tick().await;
        let body = format!("{number}:{}", acks.len());
        let sent = Instant::now();
        client.send_until_acked(GENERAL, &body, TIMEOUT).await?;
        acks.push((sent, Instant::now(), body));
        acked.send_modify(|count| *count += 1);
    }
    Ok(acks)
}

async fn check_history(reader: &Client, acks: &[(Instant, Instant, String)]) -> Result<()> {
    let history = reader.whole_history(GENERAL).await?;
    let bodies: Vec<&str> = history
        .iter()
        .filter_map(|event| event["body"].as_str())
        .collect();
    ensure!(
        bodies.len() == acks.len(),
        "{} in the room, {} acknowledged",
        bodies.len(),
        acks.len()
    );
    for number in 0..WRITERS {
        let prefix = format!("{number}:");
        let own: Vec<&str> = bodies
            .iter()
            .copied()
            .filter(|body| body.starts_with(&prefix))
            .collect();
        let sent: Vec<&str> = acks
            .iter()
            .filter(|(_, _, body)| body.starts_with(&prefix))
            .map(|(_, _, body)| body.as_str())
            .collect();
        ensure!(
            own == sent,
            "writer {number}: lost, duplicated or reordered: {own:?} {sent:?}"
        );
    }
    // Real-time order: a message acknowledged before another one was sent must precede it.
    let position = |body: &str| bodies.iter().position(|other| *other == body);
    for (_, acked, earlier) in acks {
        let later = acks
            .iter()
            .filter(|(sent, _, _)| sent > acked)
            .map(|(_, _, body)| body);
        for later in later.take(20) {
            ensure!(
                position(earlier) < position(later),
                "{earlier} and {later} are in the wrong order"
            );
        }
    }
    Ok(())
}

/// Prints the longest pause between acknowledgements after each kill.
fn print_gaps(kills: &[Instant], acks: &[(Instant, Instant, String)]) {
    let mut gaps: Vec<u128> = kills
        .iter()
        .filter_map(|killed| {
            let next = acks.iter().filter(|(_, acked, _)| acked > killed);
            // The first acknowledgement after the kill may have left the leader before, so the
            // longest pause around the kill counts, which is what a user notices.
            let mut times: Vec<Instant> = next.map(|(_, acked, _)| *acked).collect();
            times.sort_unstable();
            times.truncate(ACKS_PER_STEP);
            let mut longest = times.first()?.duration_since(*killed);
            for pair in times.windows(2) {
                longest = longest.max(pair[1].duration_since(pair[0]));
            }
            Some(longest.as_millis())
        })
        .collect();
    gaps.sort_unstable();
    // Written to stderr directly, which the test runner does not capture.
    let _ = writeln!(
        std::io::stderr(),
        "failover: {} kills of the leader under {} messages; gap median {} ms, max {} ms, all {gaps:?}",
        kills.len(),
        acks.len(),
        gaps.get(gaps.len() / 2).copied().unwrap_or_default(),
        gaps.last().copied().unwrap_or_default(),
    );
}
