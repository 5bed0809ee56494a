//! Backups under load, and new clusters made from a backup or from a surviving replica.

mod series;

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use scenarios::bulk_load::BulkLoad;
use scenarios::client::GENERAL;
use scenarios::process::chatterctl;
use scenarios::{Client, Cluster, Local, Process, Reply, Service, ports};
use serde_json::Value;
use uuid::Uuid;

const TIMEOUT: Duration = Duration::from_secs(40);
/// Sent before the backup.
const FIRST: &str = "before the backup";

/// Ports for a local cluster: the port of the gateway, which is followed by that of membership, and
/// the first port of the replicas.
fn choose_ports() -> (String, String) {
    let first = ports::block(24);
    (first.to_string(), (first + 11).to_string())
}

/// The messages among the events.
fn messages(events: &[Value]) -> Vec<&Value> {
    let is_message = |event: &&Value| event["kind"] == "message";
    events.iter().filter(is_message).collect()
}

/// Fails if a message appears twice.
fn check_no_duplicates(events: &[Value]) -> Result<()> {
    let cids: BTreeSet<&str> = messages(events)
        .iter()
        .filter_map(|event| event["cid"].as_str())
        .collect();
    ensure!(
        cids.len() == messages(events).len(),
        "a message appears twice"
    );
    Ok(())
}

/// Connects to the restored cluster like the page (docs/protocol.md, `hello`): a new cluster id and
/// a higher restore generation make a client drop its cache.
async fn resync(client: &mut Client, gateway: &str) -> Result<Value> {
    let before = client.hello.clone();
    client.use_gateway(gateway);
    client.events.clear();
    client.connect().await?;
    let hello = client.hello.clone();
    ensure!(hello["cluster"] != before["cluster"], "{hello}");
    ensure!(
        hello["epoch"].as_u64() > before["epoch"].as_u64(),
        "{hello}"
    );
    Ok(hello)
}

/// A backup under load must contain everything that was acknowledged before it began, once and in
/// order. The new cluster must recognise retried messages, continue the numbering, make clients
/// drop their cache, and refuse nodes of the old cluster.
#[tokio::test(flavor = "multi_thread")]
async fn restores_a_backup_made_under_load() -> Result<()> {
    let mut cluster = Cluster::start(3).await?;
    let mut alice = Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    alice.connect().await?;
    let cid = Uuid::now_v7();
    let acked = alice.send(GENERAL, cid, FIRST, TIMEOUT).await?;
    let Reply::Ack { seq: first_seq, .. } = acked else {
        anyhow::bail!("{acked:?}");
    };
    let content: Vec<u8> = (0..3_000_000_u32).map(|number| number as u8).collect();
    let file = alice.send_file(GENERAL, "plan.pdf", &content).await?;
    let directory = tempfile::tempdir()?;
    let target = directory.path().join("backup");
    let backup = target.to_str().context("a UTF-8 path")?.to_owned();
    let bulk_load = BulkLoad {
        author: alice.user,
        room: GENERAL,
        count: 2_000,
        bytes: 256,
    };
    let done = AtomicBool::new(false);
    let load = async {
        while !done.load(Ordering::Relaxed) {
            bulk_load.run(&cluster, TIMEOUT).await?;
        }
        anyhow::Ok(())
    };
    let under_load = async {
        let made = copy_and_compare(&cluster, &alice, &backup).await;
        done.store(true, Ordering::Relaxed);
        made
    };
    let (known, loaded) = tokio::join!(under_load, load);
    let known = known?;
    loaded?;
    let whole = alice.whole_history(GENERAL).await?;
    let (output, again) = cluster.ctl(&["backup", &backup]).await?;
    ensure!(!again && output.contains("already exists"), "{output}");

    let data = directory.path().join("new");
    let data_text = data.to_str().context("a UTF-8 path")?.to_owned();
    let (port, base) = choose_ports();
    let new = ["--data", &data_text, "--port", &port, "--base-port", &base];
    let restore = [&["restore", backup.as_str(), "--keep-access"][..], &new].concat();
    let (output, made) = chatterctl(&restore).await?;
    ensure!(made, "{output}");
    let (output, again) = chatterctl(&restore).await?;
    ensure!(
        !again && output.contains("nothing was restored"),
        "{output}"
    );
    for index in cluster.all() {
        cluster.replicas[index].process.kill();
    }
    let local = Local::up_from(&data).await?;
    resync(&mut alice, &local.gateway()).await?;
    check_restored(&mut alice, &whole, known, (cid, first_seq)).await?;
    ensure!(
        alice.file(&file).await? == Ok(content),
        "the file has changed"
    );
    let (output, equal) = chatterctl(&["verify", "--data", &data_text]).await?;
    ensure!(equal, "{output}");
    refuses_old_nodes(&mut cluster, &local).await
}

/// Checks that the room has everything up to some event, unchanged, and that new messages follow. A
/// message that is retried under its `cid` must not be added again.
async fn check_restored(
    alice: &mut Client,
    whole: &[Value],
    known: usize,
    (cid, first_seq): (Uuid, u64),
) -> Result<()> {
    let restored = alice.whole_history(GENERAL).await?;
    let kept = restored.len();
    ensure!(
        kept >= known,
        "a message acknowledged before the backup is missing"
    );
    ensure!(restored == whole[..kept], "the history has changed");
    check_no_duplicates(&restored)?;
    let repeated = alice.send(GENERAL, cid, FIRST, TIMEOUT).await?;
    ensure!(
        matches!(repeated, Reply::Ack { seq, dup: true, .. } if seq == first_seq),
        "{repeated:?}"
    );
    let next = alice.send_until_acked(GENERAL, "after it", TIMEOUT).await?;
    ensure!(
        matches!(next, Reply::Ack { seq, dup: false, .. } if seq == kept as u64 + 1),
        "{next:?}"
    );
    Ok(())
}

/// Makes a backup and compares the replicas under load. Returns how many events there were before.
async fn copy_and_compare(cluster: &Cluster, alice: &Client, backup: &str) -> Result<usize> {
    let start = head(alice).await?;
    while head(alice).await? < start + 500 {
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    let known = head(alice).await?;
    let (output, made) = cluster.ctl(&["backup", backup]).await?;
    ensure!(made, "{output}");
    ensure!(known < head(alice).await?, "no message during the backup");
    for _ in 0..20 {
        let before = head(alice).await?;
        let (compared, equal) = cluster.ctl(&["verify"]).await?;
        ensure!(equal && compared.contains("3 replicas"), "{compared}");
        if before < head(alice).await? {
            return Ok(known);
        }
    }
    anyhow::bail!("no message during any comparison")
}

/// The number of events in the room.
async fn head(client: &Client) -> Result<usize> {
    let path = format!("/api/v1/rooms/{GENERAL}/events?after=0&limit=1");
    let page = client.get(&path).await?;
    Ok(usize::try_from(page["head"].as_u64().context("a head")?)?)
}

/// A replica of the old cluster must be refused by the new one and report the reason.
async fn refuses_old_nodes(cluster: &mut Cluster, local: &Local) -> Result<()> {
    let old = &mut cluster.replicas[0].process;
    old.set_env("CHATTERBOX_REPLICA_MEMBERSHIP", &local.membership_url());
    old.restart()?;
    let deadline = tokio::time::Instant::now() + TIMEOUT;
    while !old.output().contains("belongs to another cluster") {
        ensure!(
            tokio::time::Instant::now() < deadline,
            "the old replica was not refused: {}",
            old.output()
        );
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    let list = ["node", "list", "--membership", &local.membership_url()];
    let (output, listed) = chatterctl(&list).await?;
    // The plan below the list gives the reason for the refusal.
    let mut nodes = output.lines().take_while(|line| !line.starts_with("plan:"));
    ensure!(
        listed && !nodes.any(|line| line.contains(&cluster.replicas[0].address)),
        "{output}"
    );
    Ok(())
}

/// A restore must read the content of every file before it creates anything.
#[tokio::test(flavor = "multi_thread")]
async fn refuses_a_backup_with_damaged_files() -> Result<()> {
    // Each file takes two writes, which a fast machine sends in one burst.
    let burst = [("CHATTERBOX_GATEWAY_SENDS_BURST", "100".to_owned())];
    let cluster = Box::pin(Cluster::start_tuned(3, &[], &burst)).await?;
    let mut alice = Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    alice.connect().await?;
    let mut files = Vec::new();
    for number in 0..11 {
        files.push(alice.send_file(GENERAL, "part.bin", &[number]).await?);
    }
    let directory = tempfile::tempdir()?;
    let (target, data) = (
        directory.path().join("backup"),
        directory.path().join("new"),
    );
    let backup = target.to_str().context("a UTF-8 path")?;
    let (output, made) = cluster.ctl(&["backup", backup]).await?;
    ensure!(made, "{output}");

    let content = target.join("files");
    let (changed, lost, deleted) = (&files[1], &files[10], &files[0]);
    let chunk = std::fs::read_dir(content.join(changed))?.next();
    std::fs::write(chunk.context("a chunk")??.path(), [99])?;
    std::fs::remove_dir_all(content.join(lost))?;
    // A file that was deleted while the backup ran is no damage.
    std::fs::remove_dir_all(content.join(deleted))?;
    std::fs::write(content.join("missing.txt"), format!("{deleted}\n"))?;

    let new = data.to_str().context("a UTF-8 path")?;
    let (output, restored) = chatterctl(&["restore", backup, "--data", new]).await?;
    let report = format!("missing or corrupt files: 2 (first: files/{changed})");
    ensure!(!restored && output.contains(&report), "{output}");
    ensure!(!data.exists(), "a part of the backup was restored");

    std::fs::remove_dir_all(content.join(changed))?;
    std::fs::write(
        content.join("missing.txt"),
        format!("{deleted}\n{changed}\n{lost}\n"),
    )?;
    std::fs::write(content.join("lost.txt"), format!("{lost}\n"))?;
    let (output, restored) = chatterctl(&["restore", backup, "--data", new]).await?;
    let warning = "uploaded files without content in this backup: 3.";
    ensure!(restored && output.contains(warning), "{output}");
    ensure!(output.contains("will report missing chunks"), "{output}");
    // The deleted files are gone from the state, but the lost one can still be put back.
    let state = data.join("r1").join("state.db");
    let state = rusqlite::Connection::open(state)?;
    let query = "SELECT 1 FROM file_chunks WHERE file = CAST(?1 AS INTEGER)";
    let is_named = |id: &str| state.prepare(query)?.exists([id]);
    ensure!(!is_named(deleted)? && !is_named(changed)? && is_named(lost)?);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn succeeds_when_the_cluster_cannot_record_the_backup() -> Result<()> {
    let mut cluster = Cluster::start(3).await?;
    let leader = cluster.leader(TIMEOUT).await?;
    for index in [leader, (leader + 1) % 3] {
        cluster.replicas[index].process.kill();
    }
    let directory = tempfile::tempdir()?;
    let into = directory.path().to_string_lossy();
    let (output, made) = cluster.ctl(&["backup", "--into", &into]).await?;
    ensure!(made && output.contains("may not show it"), "{output}");
    Ok(())
}

/// After the loss of two of three disks, the third must become a new cluster with every
/// acknowledged message. This requires that the replica is stopped and that the operator accepts
/// the possible loss.
#[tokio::test(flavor = "multi_thread")]
async fn rescues_a_cluster_from_its_last_disk() -> Result<()> {
    let mut cluster = Cluster::start(3).await?;
    let mut alice = Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    alice.connect().await?;
    let leader = cluster.leader(TIMEOUT).await?;
    for number in 0..20 {
        let body = format!("message {number}");
        alice.send_until_acked(GENERAL, &body, TIMEOUT).await?;
    }
    let acked = alice.whole_history(GENERAL).await?;
    let directory = tempfile::tempdir()?;
    let data = directory.path().join("new");
    let data_text = data.to_str().context("a UTF-8 path")?.to_owned();
    let (port, base) = choose_ports();
    let survivor = cluster.replicas[leader].data.clone();
    let from = survivor.to_str().context("a UTF-8 path")?.to_owned();
    let new = ["--port", &port, "--base-port", &base, "--replicas", "1"];
    let new = [&["--data", data_text.as_str()][..], &new].concat();
    let rescue = [&["restore", from.as_str(), "--keep-access"][..], &new].concat();
    let accepting = [&rescue[..], &["--yes"]].concat();

    let (output, made) = chatterctl(&accepting).await?;
    ensure!(
        !made && output.contains("stop the replica first"),
        "{output}"
    );
    cluster.replicas[leader].process.kill();
    let (output, made) = chatterctl(&accepting).await?;
    ensure!(
        !made && output.contains("majority"),
        "rescued although a majority answers: {output}"
    );
    for index in cluster.others(leader) {
        cluster.wipe(index)?;
    }
    let (output, made) = chatterctl(&rescue).await?;
    ensure!(
        !made && output.contains("will be lost"),
        "rescued although the loss was not accepted: {output}"
    );
    ensure!(
        output.contains("refused"),
        "the report does not list the replicas without an answer: {output}"
    );
    ensure!(!data.exists(), "data was created");
    let (output, made) = chatterctl(&accepting).await?;
    ensure!(made, "{output}");
    ensure!(
        data.join("r1/origin.json").exists(),
        "the new data does not contain the record"
    );

    let local = Local::up_from(&data).await?;
    resync(&mut alice, &local.gateway()).await?;
    let rescued = alice.whole_history(GENERAL).await?;
    ensure!(rescued == acked, "{} of {}", rescued.len(), acked.len());
    alice
        .send_until_acked(GENERAL, "after the rescue", TIMEOUT)
        .await?;
    let _voter = replace_voter(&local, directory.path()).await?;
    let last = alice
        .send_until_acked(GENERAL, "after the replacement", TIMEOUT)
        .await?;
    let all = acked.len() as u64 + 2;
    ensure!(
        matches!(last, Reply::Ack { seq, .. } if seq == all),
        "{last:?}"
    );
    Ok(())
}

/// Replaces the only voter by a new replica. The log of the restored cluster begins after its
/// state, so the new replica needs a snapshot.
async fn replace_voter(local: &Local, directory: &Path) -> Result<Process> {
    let (data, membership) = (directory.join("standby"), local.membership_url());
    let service = Service::replica("standby", ports::free(), &data, &membership);
    let standby = Process::start(service, directory)?;
    let deadline = tokio::time::Instant::now() + TIMEOUT;
    let node = loop {
        let list = ["node", "list", "--json", "--membership", &membership];
        let (output, _) = chatterctl(&list).await?;
        let known: Value = serde_json::from_str(&output).unwrap_or_default();
        let nodes = known["nodes"].as_array().cloned().unwrap_or_default();
        let new = nodes.iter().find(|node| node["voter"] == false);
        if let Some(name) = new.and_then(|node| node["name"].as_str()) {
            let replace = ["node", "replace", "r1", name, "--membership", &membership];
            if chatterctl(&replace).await?.1 {
                break name.to_owned();
            }
        }
        ensure!(
            tokio::time::Instant::now() < deadline,
            "the voter was not replaced: {output}\n{}",
            standby.output()
        );
        tokio::time::sleep(Duration::from_millis(100)).await;
    };
    // The replica may become a voter before it has installed the snapshot.
    loop {
        let (output, equal) = chatterctl(&["verify", "--membership", &membership]).await?;
        if equal && output.contains(&node) {
            return Ok(standby);
        }
        ensure!(tokio::time::Instant::now() < deadline, "{output}");
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
}
