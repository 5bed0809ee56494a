//! Damage in `state.db` is never acted on, and heals from any good copy.

use std::fs;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use scenarios::bulk_load::BulkLoad;
use scenarios::client::{GENERAL, Reply};
use scenarios::{Client, Cluster};
use serde_json::{Value, json};
use tokio::time::{Instant, sleep};

const TIMEOUT: Duration = Duration::from_secs(60);
const PAGE: usize = 8192;

/// A stopped cluster whose logs no longer contain its first messages, and the history of its room.
async fn stopped(replicas: usize) -> Result<(Cluster, Client, Vec<Value>)> {
    let env = [("CHATTERBOX_REPLICA_KEEP_LOG_MIB", "1".to_owned())];
    let mut cluster = Cluster::start_with(replicas, &env).await?;
    let mut alice = Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    for number in 0..3 {
        alice
            .send_until_acked(GENERAL, &text(number), TIMEOUT)
            .await?;
    }
    let load = BulkLoad {
        author: alice.user,
        room: GENERAL,
        count: 1536,
        bytes: 8192,
    };
    load.run(&cluster, TIMEOUT).await?;
    for index in cluster.all() {
        let is_compacted = |status: &proto::v1::GetStatusResponse| status.compacted_to > 1040;
        cluster.until(index, TIMEOUT, is_compacted).await?;
    }
    cluster.equal_chains(&cluster.all(), TIMEOUT).await?;
    let history = alice.whole_history(GENERAL).await?;
    cluster.skip_deep_check();
    for replica in &mut cluster.replicas {
        replica.process.stop(TIMEOUT)?;
        // This moves the WAL into the file.
        let state = rusqlite::Connection::open(replica.data.join("state.db"))?;
        state.query_row("PRAGMA wal_checkpoint(TRUNCATE)", [], |_| Ok(()))?;
    }
    Ok((cluster, alice, history))
}

fn text(number: usize) -> String {
    format!("the old message number {number}")
}

fn change(data: &Path, edit: impl FnOnce(&mut Vec<u8>) -> Option<()>) -> Result<()> {
    let mut bytes = fs::read(data.join("state.db"))?;
    edit(&mut bytes).context("the place is not in the file")?;
    Ok(fs::write(data.join("state.db"), bytes)?)
}

/// Overwrites more of a message than the page's checksum can correct.
fn overwrite_message(data: &Path, number: usize) -> Result<()> {
    let text = text(number);
    change(data, |bytes| {
        let at = bytes
            .windows(text.len())
            .position(|found| found == text.as_bytes())?;
        bytes[at..at + text.len()].fill(b'#');
        Some(())
    })
}

fn root_page(data: &Path, table: &str) -> Result<std::ops::Range<usize>> {
    let state = rusqlite::Connection::open(data.join("state.db"))?;
    let query = "SELECT rootpage FROM sqlite_schema WHERE name = ?1";
    let page: u32 = state.query_row(query, [table], |row| row.get(0))?;
    Ok((page as usize - 1) * PAGE..page as usize * PAGE)
}

fn zero_table(data: &Path, table: &str) -> Result<()> {
    let page = root_page(data, table)?;
    change(data, |bytes| bytes.get_mut(page).map(|page| page.fill(0)))
}

/// Starts the replicas, sends a message at once, and waits until all of them are healthy.
async fn start_and_heal(cluster: &mut Cluster, alice: &mut Client, head: usize) -> Result<()> {
    for replica in &mut cluster.replicas {
        replica.process.restart()?;
    }
    let reply = alice
        .send_until_acked(GENERAL, "afterwards", TIMEOUT)
        .await?;
    ensure!(
        matches!(reply, Reply::Ack { seq, .. } if seq == head as u64 + 1),
        "{reply:?}"
    );
    let deadline = Instant::now() + TIMEOUT;
    loop {
        let (output, is_whole) = cluster.ctl(&["verify", "--deep"]).await?;
        let count = cluster.replicas.len();
        if is_whole && output.contains(&format!("{count} replica")) {
            return cluster.ready(TIMEOUT).await;
        }
        ensure!(Instant::now() < deadline, "{output}\n{}", cluster.tails());
        sleep(Duration::from_millis(200)).await;
    }
}

async fn heals_completely(damage: fn(&Path, usize) -> Result<()>) -> Result<()> {
    let (mut cluster, mut alice, history) = stopped(3).await?;
    for index in cluster.all() {
        damage(&cluster.replicas[index].data, index)?;
    }
    start_and_heal(&mut cluster, &mut alice, history.len()).await?;
    ensure!(alice.whole_history(GENERAL).await?.starts_with(&history));
    cluster.until_healthy(TIMEOUT).await?;
    cluster.end_with_deep_check().map(drop)
}

#[tokio::test(flavor = "multi_thread")]
async fn takes_each_message_from_the_one_replica_that_has_it() -> Result<()> {
    heals_completely(|data, index| {
        overwrite_message(data, index)?;
        overwrite_message(data, (index + 1) % 3)
    })
    .await
}

#[tokio::test(flavor = "multi_thread")]
async fn heals_although_no_replica_can_apply_a_message() -> Result<()> {
    heals_completely(|data, index| zero_table(data, ["rooms", "accounts", "members"][index])).await
}

#[tokio::test(flavor = "multi_thread")]
async fn heals_although_no_replica_can_open_its_state() -> Result<()> {
    heals_completely(|data, index| match index {
        0 => Ok(fs::remove_file(data.join("state.db"))?),
        1 => change(data, |bytes| bytes.get_mut(..PAGE).map(|page| page.fill(0))),
        _ => zero_table(data, "nodes"),
    })
    .await
}

#[tokio::test(flavor = "multi_thread")]
async fn heals_the_tables_that_a_replica_reads_at_its_start() -> Result<()> {
    heals_completely(|data, index| zero_table(data, ["clock", "rules", "watched"][index])).await
}

/// The repair waits for the third voter, which has the only good copy.
#[tokio::test(flavor = "multi_thread")]
async fn keeps_voting_while_it_cannot_apply_entries() -> Result<()> {
    let (mut cluster, mut alice, history) = stopped(3).await?;
    for index in [0, 1] {
        zero_table(&cluster.replicas[index].data, "rooms")?;
        cluster.replicas[index].process.restart()?;
    }
    cluster.until_shown(TIMEOUT, &["waits for r3"]).await?;
    // This is longer than the watchdog needs to call a disk stalled.
    sleep(Duration::from_secs(20)).await;
    for replica in &cluster.replicas[..2] {
        let output = replica.process.output();
        ensure!(
            output.contains("keeps voting") && !output.contains("disk-stalled"),
            "{output}"
        );
    }
    cluster.replicas[2].process.restart()?;
    cluster.until_healthy(TIMEOUT).await?;
    alice
        .send_until_acked(GENERAL, "afterwards", TIMEOUT)
        .await?;
    ensure!(alice.whole_history(GENERAL).await?.starts_with(&history));
    cluster.end_with_deep_check().map(drop)
}

/// Without checksums, the next message would be acknowledged under a wrong `seq`.
#[tokio::test(flavor = "multi_thread")]
async fn corrects_a_bit_in_the_rooms_of_a_single_replica() -> Result<()> {
    let (mut cluster, mut alice, history) = stopped(1).await?;
    let data = cluster.replicas[0].data.clone();
    let page = root_page(&data, "rooms")?;
    change(&data, |bytes| {
        let head = u16::try_from(history.len()).ok()?.to_be_bytes();
        let page = bytes.get_mut(page)?;
        let at = page.windows(2).rposition(|found| found == head)?;
        page[at + 1] ^= 0x20;
        Some(())
    })?;
    start_and_heal(&mut cluster, &mut alice, history.len()).await?;
    ensure!(alice.whole_history(GENERAL).await?.starts_with(&history));
    cluster.end_with_deep_check().map(drop)
}

#[tokio::test(flavor = "multi_thread")]
async fn loses_only_the_message_that_no_replica_has() -> Result<()> {
    let (mut cluster, mut alice, history) = stopped(3).await?;
    for replica in &cluster.replicas {
        overwrite_message(&replica.data, 1)?;
    }
    start_and_heal(&mut cluster, &mut alice, history.len()).await?;
    let found = alice.whole_history(GENERAL).await?;
    let mut changed = found
        .iter()
        .zip(&history)
        .filter(|(now, before)| now != before);
    let (lost, before) = changed.next().context("nothing is lost")?;
    ensure!(before["body"] == text(1) && lost["lost"] == true, "{lost}");
    ensure!(changed.next().is_none());
    let backup = cluster.directory().join("backup");
    let (output, is_made) = cluster.ctl(&["backup", &backup.to_string_lossy()]).await?;
    ensure!(is_made && output.contains("#general"), "{output}");
    alice.connect().await?;
    alice
        .change(json!({"t": "delete", "room": GENERAL, "seq": lost["seq"]}))
        .await?;
    cluster.end_with_deep_check().map(drop)
}

/// The only replica without a damaged page has lost a write, so it must not be the source.
#[tokio::test(flavor = "multi_thread")]
async fn does_not_spread_a_lost_write() -> Result<()> {
    heals_completely(|data, index| match index {
        2 => Ok(rusqlite::Connection::open(data.join("state.db"))?
            .execute_batch("DELETE FROM members")?),
        _ => overwrite_message(data, index),
    })
    .await
}

/// Only the table's page is outdated, so it contradicts its index. The repair waits for the third voter.
#[tokio::test(flavor = "multi_thread")]
async fn answers_nothing_from_a_reverted_page_during_the_repair() -> Result<()> {
    let (mut cluster, mut alice, history) = stopped(3).await?;
    for replica in &mut cluster.replicas[..2] {
        let (path, page) = (
            replica.data.join("state.db"),
            root_page(&replica.data, "members")?,
        );
        let mut bytes = fs::read(&path)?;
        rusqlite::Connection::open(&path)?.execute_batch("DELETE FROM members")?;
        bytes[page.clone()].copy_from_slice(&fs::read(&path)?[page]);
        fs::write(&path, bytes)?;
        replica.process.restart()?;
    }
    let third_voter = async {
        cluster
            .until_shown(TIMEOUT, &["in index", "waits for r3"])
            .await?;
        // The client tries again several times meanwhile.
        sleep(Duration::from_secs(5)).await;
        cluster.replicas[2].process.restart()
    };
    let post = alice.send_until_acked(GENERAL, "meanwhile", 2 * TIMEOUT);
    let (reply, ()) = tokio::try_join!(post, third_voter)?;
    ensure!(
        matches!(reply, Reply::Ack { seq, .. } if seq == history.len() as u64 + 1),
        "{reply:?}"
    );
    cluster.until_healthy(TIMEOUT).await?;
    ensure!(alice.whole_history(GENERAL).await?.starts_with(&history));
    cluster.end_with_deep_check().map(drop)
}

/// No checksum or fingerprint shows the change, as after a bug on one replica.
#[tokio::test(flavor = "multi_thread")]
async fn replaces_a_state_that_differs_from_the_majority() -> Result<()> {
    let (mut cluster, mut alice, history) = stopped(3).await?;
    let data = cluster.replicas[2].data.clone();
    let state = rusqlite::Connection::open(data.join("state.db"))?;
    state.execute_batch("UPDATE accounts SET created_ms = 1; DELETE FROM fingerprints")?;
    drop(state);
    let snapshot = data.join("snapshot/snapshot.db");
    fs::create_dir_all(data.join("snapshot"))?;
    fs::copy(data.join("state.db"), &snapshot)?;
    for replica in &mut cluster.replicas {
        replica.process.restart()?;
    }
    alice
        .send_until_acked(GENERAL, "afterwards", TIMEOUT)
        .await?;
    let deadline = Instant::now() + 4 * TIMEOUT;
    while !cluster.replicas[2]
        .process
        .output()
        .contains("snapshot installed")
    {
        ensure!(Instant::now() < deadline, "{}", cluster.tails());
        sleep(Duration::from_millis(500)).await;
    }
    let reported = |index: usize| {
        cluster.replicas[index]
            .process
            .output()
            .contains("differs from")
    };
    ensure!([0, 1, 2].map(reported) == [false, false, true]);
    ensure!(
        !snapshot.exists(),
        "the snapshot of the wrong state was kept"
    );
    cluster.until_healthy(TIMEOUT).await?;
    ensure!(alice.whole_history(GENERAL).await?.starts_with(&history));
    cluster.end_with_deep_check().map(drop)
}
