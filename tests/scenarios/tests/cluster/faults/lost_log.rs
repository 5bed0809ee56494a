//! A replica rebuilds a log with a damaged page. One that has lost its log or its latest writes waits
//! for the others, and is then replaced without an operator.

use std::fs;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use proto::v1::get_status_response::Phase;
use scenarios::client::GENERAL;
use scenarios::flow::bodies;
use scenarios::process::chatterctl;
use scenarios::{Client, Cluster, Local, ports};

const TIMEOUT: Duration = Duration::from_secs(60);

async fn send(client: &mut Client, prefix: &str, count: usize) -> Result<Vec<String>> {
    let texts: Vec<String> = (0..count).map(|at| format!("{prefix} {at}")).collect();
    for text in &texts {
        client.send_until_acked(GENERAL, text, TIMEOUT).await?;
    }
    Ok(texts)
}

/// Sends one more message, and checks that the room has it after exactly the earlier ones.
async fn has_history(client: &mut Client, mut sent: Vec<String>) -> Result<()> {
    sent.extend(send(client, "afterwards", 1).await?);
    let found = bodies(&client.whole_history(GENERAL).await?)?;
    ensure!(found == sent, "{found:?}");
    Ok(())
}

/// Deletes what a copy of only `*.db` would lack.
fn keep_only_databases(data: &Path) -> Result<()> {
    for name in ["log.db-wal", "log.watermark", "state.db-wal"] {
        fs::remove_file(data.join(name)).context(name)?;
    }
    Ok(())
}

async fn until_quarantined(cluster: &Cluster, index: usize) -> Result<String> {
    let status = cluster.until(index, TIMEOUT, |one| one.phase() == Phase::Quarantined);
    Ok(status.await?.why)
}

/// Waits until the replica votes under a new id, in place of the node `old`.
async fn until_replaced(cluster: &Cluster, index: usize, old: u64) -> Result<()> {
    let status = cluster.until(index, TIMEOUT, |status| {
        status.voter && status.epoch_ready && status.node != old && status.voters.len() == 3
    });
    ensure!(!status.await?.voters.contains(&old));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn keeps_voting_with_a_damaged_page_in_every_log() -> Result<()> {
    let mut cluster = Cluster::start(3).await?;
    let mut alice = Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    let sent = send(&mut alice, "before", 100).await?;
    cluster.equal_chains(&cluster.all(), TIMEOUT).await?;
    for replica in &mut cluster.replicas {
        replica.process.stop(TIMEOUT)?;
    }
    // Each replica loses its first page, and a different page of rows.
    for (replica, text) in cluster
        .replicas
        .iter_mut()
        .zip([&sent[20], &sent[45], &sent[70]])
    {
        let path = replica.data.join("log.db");
        let mut file = fs::read(&path)?;
        let has_text = |page: &[u8]| page.windows(text.len()).any(|one| one == text.as_bytes());
        for (number, page) in file.chunks_mut(4096).enumerate() {
            if number == 0 || has_text(page) {
                page.fill(0);
            }
        }
        fs::write(&path, file)?;
        replica.process.restart()?;
    }
    has_history(&mut alice, sent).await?;
    for index in cluster.all() {
        let status = cluster.until(index, TIMEOUT, |status| {
            status.admitted && status.compacted_to > 1024
        });
        ensure!(status.await?.node == index as u64 + 1);
        let output = cluster.replicas[index].process.output();
        ensure!(output.contains("was rebuilt"), "{output}");
    }
    let (output, is_whole) = cluster.ctl(&["verify", "--deep"]).await?;
    ensure!(is_whole, "{output}");
    Ok(())
}

/// Only the leader and the victim have the last messages, and the victim loses them.
#[tokio::test(flavor = "multi_thread")]
async fn waits_for_the_good_copy_and_then_replaces_a_replica_that_lost_writes() -> Result<()> {
    let mut cluster = Cluster::start(3).await?;
    let mut alice = Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    let good = cluster.leader(TIMEOUT).await?;
    let (victim, behind) = (cluster.others(good)[0], cluster.others(good)[1]);
    cluster.replicas[behind].process.kill();
    let sent = send(&mut alice, "acknowledged", 20).await?;
    for index in [good, victim] {
        cluster.replicas[index].process.kill();
    }
    let data = cluster.replicas[victim].data.clone();
    keep_only_databases(&data)?;
    for index in [victim, behind] {
        cluster.replicas[index].process.restart()?;
    }
    let why = until_quarantined(&cluster, victim).await?;
    ensure!(why.contains("log.db-wal is missing"), "{why}");
    let elected = cluster.leader(Duration::from_secs(5)).await;
    ensure!(
        elected.is_err(),
        "a leader without the acknowledged messages"
    );
    ensure!(!data.join("retired").exists(), "moved without a quorum");

    cluster.replicas[good].process.restart()?;
    until_replaced(&cluster, victim, victim as u64 + 1).await?;
    ensure!(data.join("retired").exists());
    has_history(&mut alice, sent).await
}

/// One replica after the other, sooner than the pause between voter changes allows.
#[tokio::test(flavor = "multi_thread")]
async fn replaces_voters_whose_logs_are_destroyed() -> Result<()> {
    let mut cluster = Cluster::start(3).await?;
    cluster.set_membership(&[("REPLACE_AFTER_MS", "2000"), ("CHANGE_PAUSE_MS", "600000")])?;
    let mut alice = Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    let sent = send(&mut alice, "before", 5).await?;
    let faults: [fn(&Path) -> std::io::Result<()>; 3] = [
        |data| fs::write(data.join("log.db"), ""),
        // Nothing names the node any more.
        |data| {
            fs::remove_file(data.join("log.db"))
                .and_then(|()| fs::remove_file(data.join("log.watermark")))
        },
        |data| fs::remove_dir_all(data),
    ];
    for (index, fault) in faults.into_iter().enumerate() {
        let replica = &mut cluster.replicas[index];
        replica.process.stop(TIMEOUT)?;
        fault(&replica.data)?;
        replica.process.restart()?;
        until_replaced(&cluster, index, index as u64 + 1).await?;
    }
    has_history(&mut alice, sent).await
}

#[tokio::test(flavor = "multi_thread")]
async fn reports_lost_writes_of_the_only_replica_and_rescues_the_rest() -> Result<()> {
    let mut cluster = Cluster::start(1).await?;
    cluster.skip_deep_check();
    let mut alice = Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    cluster.replicas[0].process.stop(TIMEOUT)?;
    cluster.replicas[0].process.restart()?;
    send(&mut alice, "lost", 5).await?;
    cluster.replicas[0].process.kill();
    let data = cluster.replicas[0].data.clone();
    keep_only_databases(&data)?;
    cluster.replicas[0].process.restart()?;
    let shown = [
        "r1 at",
        "quarantined",
        "has lost writes",
        "chatterbox restore",
    ];
    cluster.until_shown(TIMEOUT, &shown).await?;
    cluster.replicas[0].process.stop(TIMEOUT)?;

    let new = cluster.directory().join("rescued").display().to_string();
    let (from, port, base) = (data.display(), ports::free(), ports::free());
    let command =
        format!("restore {from} --data {new} --port {port} --base-port {base} --replicas 1");
    let mut arguments: Vec<&str> = command.split(' ').collect();
    let (output, is_done) = chatterctl(&arguments).await?;
    ensure!(
        !is_done && output.contains("WRITES ARE MISSING"),
        "{output}"
    );
    arguments.push("--yes");
    let (output, is_done) = chatterctl(&arguments).await?;
    ensure!(is_done, "{output}");
    cluster.replicas[0].process.restart()?;
    until_quarantined(&cluster, 0).await.map(drop)
}

#[tokio::test(flavor = "multi_thread")]
async fn up_says_at_once_that_quarantined_replicas_prevent_a_quorum() -> Result<()> {
    for (replicas, lost) in [("1", &["r1"][..]), ("3", &["r1", "r3"][..])] {
        let mut local = Local::up_with(&["--replicas", replicas], &[]).await?;
        local.skip_deep_check();
        local.succeed(&["down"]).await?;
        for name in lost {
            fs::write(Path::new(&local.data()).join(name).join("log.db"), "")?;
        }
        let (output, is_up) = local.run(&["up"]).await?;
        ensure!(
            !is_up && output.contains("replicas are quarantined"),
            "{output}"
        );
        ensure!(
            output.matches("chatterbox restore").count() == lost.len(),
            "{output}"
        );
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn rescues_the_only_replica_up_to_a_damaged_entry() -> Result<()> {
    let mut cluster = Cluster::start(1).await?;
    cluster.skip_deep_check();
    let mut alice = Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    let data = cluster.replicas[0].data.clone();
    cluster.replicas[0].process.stop(TIMEOUT)?;
    let older = ["state.db", "state.db-wal"]
        .map(|name| (name, fs::read(data.join(name)).unwrap_or_default()));
    cluster.replicas[0].process.restart()?;
    for text in ["first message", "zeppelin", "third message"] {
        alice.send_until_acked(GENERAL, text, TIMEOUT).await?;
    }
    cluster.replicas[0].process.stop(TIMEOUT)?;
    for (name, bytes) in older {
        fs::write(data.join(name), bytes)?;
    }
    let mut log = fs::read(data.join("log.db"))?;
    while let Some(at) = log.windows(8).position(|text| text == b"zeppelin") {
        log[at] ^= 1;
    }
    fs::write(data.join("log.db"), log)?;

    let new = cluster.directory().join("rescued");
    let (from, to, port, base) = (data.display(), new.display(), ports::free(), ports::free());
    let command =
        format!("restore {from} --data {to} --port {port} --base-port {base} --replicas 1");
    let mut arguments: Vec<&str> = command.split(' ').collect();
    arguments.push("--yes");
    let (output, is_done) = chatterctl(&arguments).await?;
    ensure!(
        is_done && output.contains("THE LOG IS DAMAGED at slot"),
        "{output}"
    );
    let state = fs::read(new.join("r1/state.db"))?;
    let has = |text: &[u8]| state.windows(text.len()).any(|found| found == text);
    ensure!(has(b"first message") && !has(b"eppelin") && !has(b"third message"));
    Ok(())
}
