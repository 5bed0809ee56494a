//! The protocol with three to five real replicas: normal operation, and the failure of single nodes
//! at every step. The names begin with those of the original Chatterbox's tests, `TestGetServers` and
//! `TestBasic1` to `TestBasic9`, so `cargo test basic6` runs one. docs/test-suites.md lists them.

mod replacement;

use std::time::Duration;

use anyhow::{Result, ensure};
use proto::v1::not_accepted::Reason;
use proto::v1::submit_response::Kind;
use scenarios::client::GENERAL;
use scenarios::log::LogEntry;
use scenarios::{Client, Cluster, Reply};
use uuid::Uuid;

const TIMEOUT: Duration = Duration::from_secs(40);

fn batches(log: &[LogEntry]) -> usize {
    log.iter().filter(|entry| entry.kind == "Batch").count()
}

async fn sign_up(cluster: &Cluster, name: &str) -> Result<Client> {
    let mut client = Client::sign_up(&cluster.gateway_urls[0], name).await?;
    client.connect().await?;
    Ok(client)
}

/// Runs a test that holds only while one leader stays in office. A busy machine can cause an
/// election at any time, so a failure after a change of the ballot is repeated on a new cluster,
/// twice at most. A failure without one counts at once.
async fn under_one_leader(test: impl AsyncFn(&Cluster) -> Result<()>) -> Result<()> {
    let mut repeats = 0;
    loop {
        let cluster = Cluster::start(3).await?;
        let ballot = async || {
            let leader = cluster.leader(TIMEOUT).await?;
            anyhow::Ok(cluster.until(leader, TIMEOUT, |_| true).await?.ballot)
        };
        let before = ballot().await?;
        let result = test(&cluster).await;
        if result.is_ok() || repeats == 2 || ballot().await? == before {
            return result;
        }
        repeats += 1;
    }
}

/// Membership must list every node with its address and id, suspect a silent one only while it is
/// silent, and keep this knowledge over a restart.
#[tokio::test(flavor = "multi_thread")]
async fn get_servers_lists_and_suspects_nodes() -> Result<()> {
    let mut cluster = Cluster::start(3).await?;
    let servers = cluster.servers().await?;
    ensure!(servers.formed && servers.servers.len() == 3, "{servers:?}");
    for replica in &cluster.replicas {
        let found = servers
            .servers
            .iter()
            .find(|server| server.address == replica.address);
        ensure!(
            found.is_some_and(|server| server.node > 0),
            "{}: {servers:?}",
            replica.address
        );
    }

    cluster.replicas[2].process.kill();
    wait_suspected(&cluster, 2, true).await?;
    cluster.membership.kill();
    cluster.membership.restart()?;
    wait_suspected(&cluster, 2, true).await?;
    cluster.replicas[2].process.restart()?;
    wait_suspected(&cluster, 2, false).await?;
    ensure!(
        cluster.servers().await?.cluster_id == servers.cluster_id,
        "the cluster id has changed"
    );
    Ok(())
}

async fn wait_suspected(cluster: &Cluster, index: usize, wanted: bool) -> Result<()> {
    let deadline = tokio::time::Instant::now() + TIMEOUT;
    loop {
        if let Ok(servers) = cluster.servers().await {
            let address = &cluster.replicas[index].address;
            let others_fine = servers
                .servers
                .iter()
                .filter(|server| server.address != *address)
                .all(|server| !server.suspected);
            let found = servers
                .servers
                .iter()
                .find(|server| server.address == *address);
            if others_fine && found.is_some_and(|server| server.suspected == wanted) {
                return Ok(());
            }
        }
        ensure!(
            tokio::time::Instant::now() < deadline,
            "`suspected` did not become {wanted}"
        );
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}

/// Without a failure, all replicas store the same value at the leader's ballot.
#[tokio::test(flavor = "multi_thread")]
async fn basic1_commits_a_message_at_the_leaders_ballot() -> Result<()> {
    under_one_leader(commits_at_the_leaders_ballot).await
}

async fn commits_at_the_leaders_ballot(cluster: &Cluster) -> Result<()> {
    let mut alice = sign_up(cluster, "alice").await?;
    let reply = alice
        .send(GENERAL, Uuid::now_v7(), "hello", TIMEOUT)
        .await?;
    ensure!(matches!(reply, Reply::Ack { dup: false, .. }), "{reply:?}");
    let log = cluster.equal_logs(&cluster.all(), TIMEOUT).await?;
    ensure!(log[0].slot == 1024, "the log begins with the first slot");
    for index in cluster.all() {
        let other = cluster.log(index).await?;
        let last = other.last().map(|entry| entry.ballot.clone());
        ensure!(
            last == log.last().map(|entry| entry.ballot.clone()),
            "the ballots differ: {last:?}"
        );
    }
    Ok(())
}

/// The leader dies after sending its accepts. The next leader must commit this value before any
/// newer one.
#[tokio::test(flavor = "multi_thread")]
async fn basic2_next_leader_commits_an_accepted_value_first() -> Result<()> {
    let mut cluster = Cluster::start(3).await?;
    let mut alice = sign_up(&cluster, "alice").await?;
    let first = cluster.leader(TIMEOUT).await?;
    cluster
        .failpoint(first, "after_send_accept", "1*return")
        .await?;

    // Sent directly to the leader, so that no gateway can retry it.
    let answer = cluster
        .submit(first, alice.user, GENERAL, Uuid::now_v7(), "first value")
        .await;
    ensure!(
        answer.is_err(),
        "the leader answered before its death: {answer:?}"
    );
    cluster.replicas[first].process.wait_exit(TIMEOUT)?;

    alice
        .send_until_acked(GENERAL, "second value", TIMEOUT)
        .await?;
    let history = alice.whole_history(GENERAL).await?;
    let bodies: Vec<&str> = history
        .iter()
        .filter_map(|event| event["body"].as_str())
        .collect();
    ensure!(bodies == ["first value", "second value"], "{bodies:?}");
    cluster.equal_logs(&cluster.others(first), TIMEOUT).await?;

    cluster.replicas[first].process.restart()?;
    cluster.ready(TIMEOUT).await?;
    cluster.equal_logs(&cluster.all(), TIMEOUT).await?;
    Ok(())
}

/// Two leaders propose for the same slot. The one with the lower ballot must be refused, and its
/// value must not take effect.
#[tokio::test(flavor = "multi_thread")]
async fn basic3_refuses_a_proposal_with_a_lower_ballot() -> Result<()> {
    let cluster = Cluster::start(3).await?;
    let mut alice = sign_up(&cluster, "alice").await?;
    let old = cluster.leader(TIMEOUT).await?;
    let before = cluster.equal_logs(&cluster.all(), TIMEOUT).await?;

    // Pauses the old leader before it sends its proposal, until another one has been elected.
    cluster
        .failpoint(old, "before_send_accept", "pause")
        .await?;
    let cid = Uuid::now_v7();
    let late = async {
        cluster
            .submit(old, alice.user, GENERAL, cid, "lower ballot")
            .await
    };
    let overtake = async {
        let new = overtaking_leader(&cluster, old).await?;
        let answer = cluster
            .submit(new, alice.user, GENERAL, Uuid::now_v7(), "higher ballot")
            .await?;
        ensure!(matches!(answer, Kind::Outcome(_)), "{answer:?}");
        cluster.failpoint(old, "before_send_accept", "off").await
    };
    let (late, overtaken) = tokio::join!(late, overtake);
    overtaken?;
    match late? {
        Kind::NotAccepted(refusal) => ensure!(
            refusal.reason() == Reason::NotLeader,
            "refused for another reason: {refusal:?}"
        ),
        other => anyhow::bail!("the lower ballot was not refused: {other:?}"),
    }

    // The new leader also proposes cluster events: its election, and the pause if that was long.
    let (log, events) = loop {
        let events = cluster.wait_for_cluster_events(2, TIMEOUT).await?;
        let log = cluster.equal_logs(&cluster.all(), TIMEOUT).await?;
        if cluster.wait_for_cluster_events(2, TIMEOUT).await? == events {
            break (log, events - 1);
        }
    };
    ensure!(
        log.len() == before.len() + 1 + usize::try_from(events)?,
        "one more slot for the message, and {events} for cluster events: {log:?}"
    );
    alice
        .send_until_acked(GENERAL, "afterwards", TIMEOUT)
        .await?;
    ensure!(
        bodies(&mut alice, &cluster).await? == ["higher ballot", "afterwards"],
        "the refused value took effect"
    );
    Ok(())
}

async fn bodies(client: &mut Client, cluster: &Cluster) -> Result<Vec<String>> {
    cluster.equal_logs(&cluster.all(), TIMEOUT).await?;
    let history = client.whole_history(GENERAL).await?;
    Ok(history
        .iter()
        .filter_map(|event| Some(event["body"].as_str()?.to_owned()))
        .collect())
}

async fn overtaking_leader(cluster: &Cluster, old: usize) -> Result<usize> {
    let deadline = tokio::time::Instant::now() + TIMEOUT;
    loop {
        for index in cluster.others(old) {
            let status = cluster.status(index).await;
            if status.is_ok_and(|status| status.role == "leader" && status.quorum_connected) {
                return Ok(index);
            }
        }
        ensure!(
            tokio::time::Instant::now() < deadline,
            "no other replica became leader"
        );
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

/// Messages must be committed while a node is down, and the node must catch up after its restart;
/// first a follower, then the leader.
#[tokio::test(flavor = "multi_thread")]
async fn basic4_tolerates_the_death_of_any_node() -> Result<()> {
    let mut cluster = Cluster::start(3).await?;
    let mut alice = sign_up(&cluster, "alice").await?;
    let leader = cluster.leader(TIMEOUT).await?;
    for victim in [cluster.others(leader)[0], leader] {
        cluster.replicas[victim].process.kill();
        for number in 0..20 {
            alice
                .send_until_acked(GENERAL, &format!("{number} without r{victim}"), TIMEOUT)
                .await?;
        }
        cluster.replicas[victim].process.restart()?;
        cluster.ready(TIMEOUT).await?;
        let log = cluster.equal_logs(&cluster.all(), TIMEOUT).await?;
        ensure!(batches(&log) >= 20, "{log:?}");
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn basic5_uses_one_slot_per_message() -> Result<()> {
    under_one_leader(uses_one_slot_per_message).await
}

async fn uses_one_slot_per_message(cluster: &Cluster) -> Result<()> {
    let mut alice = sign_up(cluster, "alice").await?;
    let before = cluster.equal_logs(&cluster.all(), TIMEOUT).await?.len();
    for round in 1..=5 {
        let reply = alice
            .send(GENERAL, Uuid::now_v7(), &format!("round {round}"), TIMEOUT)
            .await?;
        ensure!(matches!(reply, Reply::Ack { dup: false, .. }), "{reply:?}");
        let log = cluster.equal_logs(&cluster.all(), TIMEOUT).await?;
        ensure!(
            log.len() == before + round,
            "message {round} did not take exactly one slot: {}",
            log.len()
        );
    }
    Ok(())
}

/// With three of five nodes dead, nothing may be committed, and the client must get `no_quorum`.
/// When a majority is back, the retry must take effect exactly once.
#[tokio::test(flavor = "multi_thread")]
async fn basic6_commits_nothing_without_a_majority() -> Result<()> {
    let mut cluster = Cluster::start(5).await?;
    let mut alice = sign_up(&cluster, "alice").await?;
    alice
        .send_until_acked(GENERAL, "with five", TIMEOUT)
        .await?;
    // A survivor that learned of this commit after the kills would seem to commit without a majority.
    cluster.equal_logs(&cluster.all(), TIMEOUT).await?;
    let leader = cluster.leader(TIMEOUT).await?;
    let dead: Vec<usize> = [leader]
        .into_iter()
        .chain(cluster.others(leader))
        .take(3)
        .collect();
    for &index in &dead {
        cluster.replicas[index].process.kill();
    }
    let alive: Vec<usize> = cluster
        .all()
        .into_iter()
        .filter(|index| !dead.contains(index))
        .collect();
    let before = cluster.status(alive[0]).await?.decided;

    let cid = Uuid::now_v7();
    let reply = alice
        .send(GENERAL, cid, "without a quorum", TIMEOUT)
        .await?;
    let no_quorum = Reply::Err {
        code: "no_quorum".to_owned(),
        temporary: true,
    };
    ensure!(
        reply == no_quorum,
        "C7: the message must not be acknowledged: {reply:?}"
    );
    for &index in &alive {
        ensure!(
            cluster.status(index).await?.decided == before,
            "a message was committed"
        );
    }

    for &index in &dead {
        cluster.replicas[index].process.restart()?;
    }
    cluster.ready(TIMEOUT).await?;
    let reply = loop {
        match alice
            .send(GENERAL, cid, "without a quorum", TIMEOUT)
            .await?
        {
            Reply::Err {
                temporary: true, ..
            } => continue,
            reply => break reply,
        }
    };
    ensure!(matches!(reply, Reply::Ack { .. }), "{reply:?}");
    ensure!(
        bodies(&mut alice, &cluster).await? == ["with five", "without a quorum"],
        "not exactly once"
    );
    Ok(())
}

/// The value is lost with the leader, so the client's retry must commit it.
#[tokio::test(flavor = "multi_thread")]
async fn basic7_survives_a_leader_that_dies_before_sending_accepts() -> Result<()> {
    dies_at("before_send_accept").await
}

/// The value survives the leader, so the client's retry must find it committed.
#[tokio::test(flavor = "multi_thread")]
async fn basic8_survives_a_leader_that_dies_after_sending_accepts() -> Result<()> {
    dies_at("after_send_accept").await
}

/// Kills the leader at a failpoint while it handles a message, and restarts it.
async fn dies_at(point: &str) -> Result<()> {
    let mut cluster = Cluster::start(3).await?;
    let mut alice = sign_up(&cluster, "alice").await?;
    alice.send_until_acked(GENERAL, "before", TIMEOUT).await?;
    let leader = cluster.leader(TIMEOUT).await?;
    cluster.failpoint(leader, point, "1*return").await?;

    alice
        .send_until_acked(GENERAL, "at the point", TIMEOUT)
        .await?;
    cluster.replicas[leader].process.wait_exit(TIMEOUT)?;
    alice.send_until_acked(GENERAL, "after", TIMEOUT).await?;
    cluster.equal_logs(&cluster.others(leader), TIMEOUT).await?;

    cluster.replicas[leader].process.restart()?;
    cluster.ready(TIMEOUT).await?;
    ensure!(
        bodies(&mut alice, &cluster).await? == ["before", "at the point", "after"],
        "not exactly once and in order"
    );
    Ok(())
}

/// The other failpoints of the driver: no acknowledged message may be lost or duplicated.
#[tokio::test(flavor = "multi_thread")]
async fn survives_a_leader_that_dies_at_any_other_step() -> Result<()> {
    for point in [
        "before_propose",
        "after_propose_before_send",
        "before_persist",
        "after_persist",
        "before_apply",
        "after_apply_before_ack",
    ] {
        dies_at(point).await.map_err(|error| error.context(point))?;
    }
    Ok(())
}
