//! Damaged chunks on all replicas at once: one intact copy is enough, and without one only that file is lost.

use std::fs;
use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use scenarios::client::GENERAL;
use scenarios::process::chatterctl;
use scenarios::{Client, Cluster};
use serde_json::{Value, json};
use tokio::time::{Instant, sleep};

const TIMEOUT: Duration = Duration::from_secs(40);
const MIB: usize = 1024 * 1024;

#[derive(Clone, Copy, Debug)]
enum Damage {
    Flipped,
    Zeroed,
    Truncated,
    Deleted,
}

use Damage::{Deleted, Flipped, Truncated, Zeroed};

/// Three voters that all have one file of four chunks, and a small file.
struct Team {
    cluster: Cluster,
    alice: Client,
    file: String,
    small_file: String,
}

/// The chunks differ in their first byte, which is their position in the file.
fn content() -> Vec<u8> {
    (0..4_u8).flat_map(|byte| vec![byte; MIB]).collect()
}

impl Team {
    async fn start() -> Result<Self> {
        let cluster = Box::pin(Cluster::start(3)).await?;
        let mut alice = Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
        alice.connect().await?;
        let small_file = alice.send_file(GENERAL, "note.txt", b"a note").await?;
        let file = alice.send_file(GENERAL, "film", &content()).await?;
        let sent = Some(
            cluster
                .status(cluster.leader(TIMEOUT).await?)
                .await?
                .decided,
        );
        for index in cluster.all() {
            let complete = cluster.until(index, TIMEOUT, |status| {
                status.files_checked_to >= sent && status.unavailable_chunks == 0
            });
            complete.await?;
        }
        Ok(Self {
            cluster,
            alice,
            file,
            small_file,
        })
    }

    /// The chunk of `file` that begins with this byte.
    fn chunk(&self, replica: usize, file: &str, first: u8) -> Result<PathBuf> {
        let directory = self.cluster.replicas[replica].data.join("files").join(file);
        let mut paths = fs::read_dir(directory)?.flatten().map(|entry| entry.path());
        let found =
            paths.find(|path| fs::read(path).is_ok_and(|data| data.first() == Some(&first)));
        found.context("no such chunk")
    }

    /// Damages each chunk on two replicas, and returns the damaged paths with their content.
    fn leave_one_copy_of_each_chunk(&self) -> Result<Vec<(PathBuf, Vec<u8>)>> {
        let mut chunks = Vec::new();
        for (number, kind) in (0..).zip([Flipped, Zeroed, Truncated, Deleted]) {
            for replica in self.cluster.others(usize::from(number) % 3) {
                chunks.push((self.chunk(replica, &self.file, number)?, kind));
            }
        }
        let damaged = chunks.into_iter().map(|(path, kind)| damage(path, kind));
        damaged.collect()
    }

    async fn download_error(&self, file: &str) -> Result<(u16, Value)> {
        let response = self
            .alice
            .http("GET", &format!("files/{file}"))?
            .send()
            .await?;
        let status = response.status().as_u16();
        let body: Value = serde_json::from_slice(&response.bytes().await?)?;
        Ok((status, body["error"]["reason"].clone()))
    }

    /// The output, and whether the backup is complete.
    async fn backup(&self) -> Result<(String, bool)> {
        let target = self
            .cluster
            .directory()
            .join("backup")
            .display()
            .to_string();
        self.cluster.ctl(&["backup", &target]).await
    }
}

fn damage(path: PathBuf, kind: Damage) -> Result<(PathBuf, Vec<u8>)> {
    let intact = fs::read(&path)?;
    let (mut bytes, middle) = (intact.clone(), intact.len() / 2);
    match kind {
        Flipped => bytes[middle] ^= 1,
        Zeroed => bytes.fill(0),
        Truncated | Deleted => bytes.truncate(middle),
    }
    match kind {
        Deleted => fs::remove_file(&path)?,
        _ => fs::write(&path, bytes)?,
    }
    Ok((path, intact))
}

async fn until_repaired(chunks: &[(PathBuf, Vec<u8>)]) -> Result<()> {
    let deadline = Instant::now() + TIMEOUT;
    for (path, intact) in chunks {
        while !fs::read(path).is_ok_and(|found| found == *intact) {
            ensure!(Instant::now() < deadline, "{path:?} was not repaired");
            sleep(Duration::from_millis(100)).await;
        }
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn repairs_chunks_after_a_start_without_a_request() -> Result<()> {
    let mut team = Team::start().await?;
    for replica in &mut team.cluster.replicas {
        replica.process.kill();
    }
    let damaged = team.leave_one_copy_of_each_chunk()?;
    for replica in &mut team.cluster.replicas {
        replica.process.restart()?;
    }
    until_repaired(&damaged).await
}

#[tokio::test(flavor = "multi_thread")]
async fn repairs_the_chunks_that_a_deep_check_reports() -> Result<()> {
    let team = Team::start().await?;
    let damaged = team.leave_one_copy_of_each_chunk()?;
    let (output, is_whole) = team.cluster.ctl(&["verify", "--deep"]).await?;
    ensure!(!is_whole && output.contains("damaged chunks"), "{output}");
    until_repaired(&damaged).await?;
    let (output, is_whole) = team.cluster.ctl(&["verify", "--deep"]).await?;
    ensure!(is_whole && !output.contains("LOST"), "{output}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn downloads_and_backs_up_the_only_intact_copy_of_each_chunk() -> Result<()> {
    let mut team = Team::start().await?;
    // A replica that no read has asked for a chunk keeps its damaged copy until its next check.
    team.cluster.skip_deep_check();
    team.leave_one_copy_of_each_chunk()?;
    let (output, file) = tokio::join!(team.backup(), team.alice.file(&team.file));
    let (output, is_complete) = output?;
    ensure!(is_complete && !output.contains("LOST"), "{output}");
    ensure!(file? == Ok(content()));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn loses_only_the_files_without_an_intact_copy() -> Result<()> {
    let mut team = Team::start().await?;
    team.cluster.skip_deep_check();
    let other = team.alice.send_file(GENERAL, "other.txt", b"other").await?;
    for (replica, kind) in [Flipped, Truncated, Deleted].into_iter().enumerate() {
        damage(team.chunk(replica, &team.small_file, b'a')?, kind)?;
        damage(team.chunk(replica, &team.file, 2)?, kind)?;
    }
    let lost = (404, json!("file_lost"));
    ensure!(team.download_error(&team.small_file).await? == lost);
    let names = [
        format!("file {} \"note.txt\", attached to message", team.small_file),
        format!("file {} \"film\", attached to message", team.file),
    ];
    let names_both = |output: &str| {
        names.iter().all(|name| output.contains(name)) && !output.contains("other.txt")
    };
    let (output, is_complete) = team.backup().await?;
    ensure!(!is_complete && names_both(&output), "{output}");
    for index in team.cluster.all() {
        let known = team
            .cluster
            .until(index, TIMEOUT, |status| status.lost_chunks == 2);
        known.await?;
    }
    // The error replaces the response although the first chunks are intact.
    ensure!(team.download_error(&team.file).await? == lost);
    ensure!(team.alice.file(&other).await? == Ok(b"other".to_vec()));
    for command in ["status", "verify"] {
        let (output, _) = team.cluster.ctl(&[command]).await?;
        ensure!(names_both(&output), "{output}");
    }
    let export = team
        .cluster
        .directory()
        .join("export.zip")
        .display()
        .to_string();
    let (output, is_done) = team.cluster.ctl(&["export", &export]).await?;
    ensure!(
        !is_done && output.contains("the name was exported: 2"),
        "{output}"
    );

    let (standby, node) = team.cluster.warm_standby(TIMEOUT).await?;
    let known = team
        .cluster
        .until(standby, TIMEOUT, |status| status.lost_chunks == 2);
    known.await?;
    let old = team.cluster.others(team.cluster.leader(TIMEOUT).await?)[0];
    let (old, new) = (format!("r{}", old + 1), format!("r{node}"));
    let (output, is_done) = team.cluster.ctl(&["node", "replace", &old, &new]).await?;
    ensure!(is_done, "{output}");

    let history = team.alice.whole_history(GENERAL).await?;
    let film = history
        .iter()
        .find(|event| event["files"][0]["name"] == "film");
    let seq = &film.context("the message")?["seq"];
    let deletion = json!({"t": "delete", "room": GENERAL, "seq": seq});
    team.alice.change(deletion).await?;
    let known = team
        .cluster
        .until(standby, TIMEOUT, |status| status.lost_chunks == 1);
    known.await?;

    team.cluster.stop()?;
    let survivor = team.cluster.replicas[standby].data.display().to_string();
    let data = team.cluster.directory().join("new").display().to_string();
    let rescue = ["restore", &survivor, "--data", &data, "--yes"];
    let (output, is_made) = chatterctl(&rescue).await?;
    ensure!(
        is_made && output.matches("MISSING: ").count() == 1,
        "{output}"
    );
    ensure!(output.contains(&names[0]), "{output}");
    Ok(())
}
