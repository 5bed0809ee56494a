//! A bug is not a bad disk. Each fault is planted on all replicas, where it stands for a bug, or on one,
//! where it stands for damage.

use std::time::Duration;

use anyhow::{Result, bail, ensure};
use proto::v1::get_status_response::Phase;
use scenarios::client::{GENERAL, Reply};
use scenarios::process::binary;
use scenarios::{Client, Cluster, ports};
use serde_json::json;
use tokio::time::{Instant, sleep};
use uuid::Uuid;

const TIMEOUT: Duration = Duration::from_secs(60);
const CLUSTER_ROOM: u64 = u32::MAX as u64;

const FAILING_REACTIONS: &str =
    "CREATE TRIGGER bug AFTER INSERT ON reactions BEGIN SELECT RAISE(ABORT, 'planted'); END";
/// Breaks a rule of the background check that nothing else depends on.
const LOST_ANSWERS: &str = "DELETE FROM dedupe WHERE kind = 1";

/// A cluster with one message that all replicas have, its author, and its `seq`.
async fn start() -> Result<(Cluster, Client, u64)> {
    let cluster = Box::pin(Cluster::start(3)).await?;
    let mut alice = Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    let Reply::Ack { seq, .. } = alice.send_until_acked(GENERAL, "before", TIMEOUT).await? else {
        bail!("the message was not sent");
    };
    cluster.equal_chains(&cluster.all(), TIMEOUT).await?;
    Ok((cluster, alice, seq))
}

fn change_state(cluster: &Cluster, index: usize, sql: &str) -> Result<()> {
    let connection = rusqlite::Connection::open(cluster.replicas[index].data.join("state.db"))?;
    connection.busy_timeout(TIMEOUT)?;
    // A bug would keep the fingerprints true.
    Ok(connection.execute_batch(&format!("DELETE FROM fingerprints; {sql}"))?)
}

/// Reacts under one `cid` until the answer is final. Returns whether it was accepted.
async fn react(alice: &mut Client, seq: u64) -> Result<bool> {
    let cid = Uuid::now_v7().to_string();
    let frame =
        json!({"t": "react", "cid": cid, "room": GENERAL, "seq": seq, "emoji": "👍", "on": true});
    let deadline = Instant::now() + TIMEOUT;
    loop {
        let answered = async {
            alice.connect().await?;
            alice.write(&frame).await?;
            let is_answer = |frame: &serde_json::Value| frame["cid"] == cid || frame["ref"] == cid;
            alice.wait_for(TIMEOUT, is_answer).await
        };
        match answered.await {
            Ok(answer) if answer["t"] != "err" => return Ok(true),
            Ok(answer) if answer["temporary"] != true => {
                ensure!(
                    answer.to_string().contains("a bug in the server"),
                    "{answer}"
                );
                return Ok(false);
            }
            other => ensure!(Instant::now() < deadline, "{other:?}"),
        }
        sleep(Duration::from_millis(100)).await;
    }
}

/// Starts replicas again that have ended, as their supervisor would. Ends only with an error.
async fn supervise(cluster: &mut Cluster) -> Result<bool> {
    loop {
        for replica in &mut cluster.replicas {
            if !replica.process.is_running() {
                replica.process.restart()?;
            }
        }
        sleep(Duration::from_millis(50)).await;
    }
}

fn rebuilt(cluster: &Cluster) -> Vec<usize> {
    let is_aside = |index: &usize| {
        cluster.replicas[*index]
            .data
            .join("state.db.damaged")
            .exists()
    };
    cluster.all().into_iter().filter(is_aside).collect()
}

async fn wait_until_rebuilt(cluster: &Cluster, index: usize) -> Result<()> {
    let is_back = |phase| phase == Phase::Member && rebuilt(cluster).contains(&index);
    let back = cluster.until(index, TIMEOUT, |status| is_back(status.phase()));
    back.await.map(drop)
}

/// Messages go on, and all replicas have one state.
async fn ends_alike(cluster: &Cluster, alice: &mut Client) -> Result<()> {
    alice.send_until_acked(GENERAL, "after", TIMEOUT).await?;
    cluster.equal_chains(&cluster.all(), TIMEOUT).await?;
    let (said, is_equal) = cluster.ctl(&["verify"]).await?;
    ensure!(is_equal, "{said}");
    Ok(())
}

/// `status` names the bug, and the room `cluster` gets an event.
async fn is_reported(cluster: &Cluster, alice: &Client, text: &str, event: &str) -> Result<()> {
    let (said, is_well) = cluster.ctl(&["status"]).await?;
    ensure!(
        is_well && said.contains("bug: ") && said.contains(text),
        "{said}"
    );
    let deadline = Instant::now() + TIMEOUT;
    loop {
        let events = alice.whole_history(CLUSTER_ROOM).await?;
        if events.iter().any(|one| one["notice"]["what"] == event) {
            return Ok(());
        }
        ensure!(Instant::now() < deadline, "{events:?}");
        sleep(Duration::from_millis(50)).await;
    }
}

/// One voter is silent meanwhile, so the other two have to go on voting while they fail.
#[tokio::test(flavor = "multi_thread")]
async fn refuses_a_command_that_fails_everywhere() -> Result<()> {
    let (mut cluster, mut alice, seq) = start().await?;
    for index in cluster.all() {
        change_state(&cluster, index, FAILING_REACTIONS)?;
    }
    let leader = cluster.leader(TIMEOUT).await?;
    let late = cluster.others(leader)[0];
    cluster.replicas[late].process.pause()?;
    ensure!(!react(&mut alice, seq).await?);
    alice.send_until_acked(GENERAL, "between", TIMEOUT).await?;
    cluster.replicas[late].process.resume()?;
    ends_alike(&cluster, &mut alice).await?;
    is_reported(&cluster, &alice, "planted", "skipped").await?;
    ensure!(rebuilt(&cluster).is_empty());

    // The trigger would travel in a snapshot, and no replica opens a state with a foreign one.
    for index in cluster.all() {
        change_state(&cluster, index, "DROP TRIGGER bug")?;
    }
    // A replica without the bug applies the whole log, and must not keep the reaction.
    cluster.replicas[late].process.stop(TIMEOUT)?;
    for file in ["state.db", "state.db-wal", "state.db-shm"] {
        let path = cluster.replicas[late].data.join(file);
        if path.exists() {
            std::fs::remove_file(path)?;
        }
    }
    cluster.replicas[late].process.restart()?;
    wait_until_rebuilt(&cluster, late).await?;
    ends_alike(&cluster, &mut alice).await
}

#[tokio::test(flavor = "multi_thread")]
async fn refuses_a_command_that_panics_everywhere() -> Result<()> {
    let (mut cluster, mut alice, seq) = start().await?;
    for index in cluster.all() {
        let panic = "panic(planted)";
        cluster.failpoint(index, "before_reaction", panic).await?;
        let variable = format!("before_reaction={panic}");
        cluster.replicas[index]
            .process
            .set_env("FAILPOINTS", &variable);
    }
    let is_accepted = tokio::select! {
        is_accepted = react(&mut alice, seq) => is_accepted?,
        failed = supervise(&mut cluster) => failed?,
    };
    ensure!(!is_accepted);
    // The last replica may meet the entry only now.
    for index in cluster.all() {
        let deadline = Instant::now() + TIMEOUT;
        while !cluster
            .status(index)
            .await
            .is_ok_and(|status| !status.bugs.is_empty())
        {
            ensure!(Instant::now() < deadline, "{}", cluster.tails());
            let process = &mut cluster.replicas[index].process;
            if !process.is_running() {
                process.restart()?;
            }
            sleep(Duration::from_millis(50)).await;
        }
    }
    ends_alike(&cluster, &mut alice).await?;
    // The same under a new `cid` must not restart the replicas again.
    let cid = Uuid::now_v7();
    let again =
        json!({"t": "react", "cid": cid, "room": GENERAL, "seq": seq, "emoji": "👍", "on": true});
    let answer = alice.request(again, cid, TIMEOUT).await?;
    ensure!(
        matches!(
            answer,
            Reply::Err {
                temporary: true,
                ..
            }
        ),
        "{answer:?}"
    );
    ensure!(
        cluster
            .replicas
            .iter_mut()
            .all(|one| one.process.is_running())
    );
    is_reported(&cluster, &alice, "a panic: planted", "skipped").await?;
    ensure!(rebuilt(&cluster).is_empty());
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn rescues_a_survivor_without_the_command_that_panics() -> Result<()> {
    let (mut cluster, mut alice, seq) = start().await?;
    let leader = cluster.leader(TIMEOUT).await?;
    cluster
        .failpoint(leader, "before_reaction", "panic(planted)")
        .await?;
    let cid = Uuid::now_v7();
    let frame =
        json!({"t": "react", "cid": cid, "room": GENERAL, "seq": seq, "emoji": "👍", "on": true});
    alice.write(&frame).await?;
    cluster.replicas[leader].process.wait_exit(TIMEOUT)?;
    for replica in &mut cluster.replicas {
        replica.process.kill();
    }
    let directory = tempfile::tempdir()?;
    let data = directory.path().join("new");
    let rescue = tokio::process::Command::new(binary("chatterctl")?)
        .env("FAILPOINTS", "before_reaction=panic(planted)")
        .arg("restore")
        .arg(&cluster.replicas[leader].data)
        .arg("--yes")
        .args(["--replicas", "1", "--port", &ports::block(24).to_string()])
        .arg("--data")
        .arg(&data)
        .output()
        .await?;
    let said = String::from_utf8([rescue.stdout, rescue.stderr].concat())?;
    ensure!(rescue.status.success(), "{said}");
    ensure!(
        said.matches("LEFT OUT: command ").count() == 1 && said.contains("(a panic: planted)"),
        "{said}"
    );
    let state = rusqlite::Connection::open(data.join("r1/state.db"))?;
    let count = |rows: &str| -> rusqlite::Result<i64> {
        state.query_row(&format!("SELECT count(*) FROM {rows}"), [], |row| {
            row.get(0)
        })
    };
    ensure!(count("events WHERE kind = 1")? == 1 && count("reactions")? == 0);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn replaces_the_state_of_a_leader_that_fails_alone() -> Result<()> {
    let (cluster, mut alice, seq) = start().await?;
    let leader = cluster.leader(TIMEOUT).await?;
    change_state(&cluster, leader, FAILING_REACTIONS)?;
    ensure!(react(&mut alice, seq).await?);
    wait_until_rebuilt(&cluster, leader).await?;
    ends_alike(&cluster, &mut alice).await?;
    ensure!(rebuilt(&cluster) == [leader]);
    let (said, _) = cluster.ctl(&["status"]).await?;
    ensure!(!said.contains("bug"), "{said}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn keeps_a_state_in_which_a_check_fails_everywhere_but_not_one_alone() -> Result<()> {
    let (mut cluster, mut alice, _) = start().await?;
    cluster.replicas[0].process.stop(TIMEOUT)?;
    change_state(&cluster, 0, LOST_ANSWERS)?;
    cluster.replicas[0].process.restart()?;
    wait_until_rebuilt(&cluster, 0).await?;
    ends_alike(&cluster, &mut alice).await?;
    ensure!(rebuilt(&cluster) == [0]);
    std::fs::remove_file(cluster.replicas[0].data.join("state.db.damaged"))?;

    // All replicas keep the planted fault to the end.
    cluster.skip_deep_check();
    for index in cluster.all() {
        cluster.replicas[index].process.stop(TIMEOUT)?;
        change_state(&cluster, index, LOST_ANSWERS)?;
    }
    let metrics = format!("127.0.0.1:{}", ports::free());
    let process = &mut cluster.replicas[0].process;
    process.set_env("CHATTERBOX_REPLICA_METRICS", &metrics);
    for replica in &mut cluster.replicas {
        replica.process.restart()?;
    }
    for index in cluster.all() {
        let has_judged = cluster.until(index, TIMEOUT, |status| !status.bugs.is_empty());
        has_judged.await?;
    }
    ends_alike(&cluster, &mut alice).await?;
    is_reported(&cluster, &alice, "does not lead to the event", "finding").await?;
    ensure!(rebuilt(&cluster).is_empty());
    let served = reqwest::get(format!("http://{metrics}/metrics")).await?;
    let served = served.text().await?;
    ensure!(served.contains("\nchatterbox_replica_bugs 1\n"), "{served}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn backs_up_and_restores_a_state_whose_checksum_fails_everywhere() -> Result<()> {
    let (mut cluster, _, _) = start().await?;
    // All replicas keep the planted fault to the end.
    cluster.skip_deep_check();
    for index in cluster.all() {
        cluster.replicas[index].process.stop(TIMEOUT)?;
        change_state(
            &cluster,
            index,
            "UPDATE events SET crc = crc + 1 WHERE kind = 1",
        )?;
    }
    for replica in &mut cluster.replicas {
        replica.process.restart()?;
    }
    for index in cluster.all() {
        let has_judged = cluster.until(index, TIMEOUT, |status| !status.bugs.is_empty());
        has_judged.await?;
    }
    let directory = tempfile::tempdir()?;
    let path = |name: &str| directory.path().join(name).display().to_string();
    let (backup, data, port) = (path("backup"), path("new"), ports::block(24).to_string());
    let (said, is_made) = cluster.ctl(&["backup", &backup]).await?;
    ensure!(
        is_made && said.contains("the backup: a check fails"),
        "{said}"
    );
    let restore = ["restore", &backup, "--data", &data, "--port", &port];
    let (said, is_made) = scenarios::process::chatterctl(&restore).await?;
    ensure!(is_made, "{said}");
    ensure!(rebuilt(&cluster).is_empty());
    Ok(())
}
