//! Regular backups with their copies in a bucket, while disks, replicas and the storage fail.

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use scenarios::client::GENERAL;
use scenarios::process::{binary, chatterctl};
use scenarios::{Client, Cluster};
use testkit::s3::{FakeS3, Fault};
use tokio::net::unix::pipe;
use uuid::Uuid;

const TIMEOUT: Duration = Duration::from_secs(40);
const CONTENT: &[u8] = b"the plan";

/// A cluster with one file, a directory for its backups, and a bucket.
struct Series {
    cluster: Cluster,
    s3: FakeS3,
    directory: tempfile::TempDir,
    file: String,
    /// The session of the file's owner.
    token: String,
}

impl Series {
    async fn start() -> Result<Self> {
        let cluster = Cluster::start(3).await?;
        let mut alice = Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
        alice.connect().await?;
        let file = alice.send_file(GENERAL, "plan.txt", CONTENT).await?;
        Ok(Self {
            cluster,
            s3: FakeS3::start()?,
            directory: tempfile::tempdir()?,
            file,
            token: alice.token().to_owned(),
        })
    }

    /// Runs a command in the directory. It has no variable of this process, so it knows no storage but
    /// the test's. Returns its output, and whether it succeeded.
    async fn run(&self, args: &[&str], copy_to: &str) -> Result<(String, bool)> {
        let mut command = tokio::process::Command::new(binary("chatterctl")?);
        command
            .args(args)
            .current_dir(self.directory.path())
            .env_clear()
            .env("AWS_ENDPOINT_URL", self.s3.url())
            .env("AWS_ACCESS_KEY_ID", "id")
            .env("AWS_SECRET_ACCESS_KEY", "secret")
            .env("CHATTERBOX_COPY_UNENCRYPTED", "true")
            .env("CHATTERBOX_COPY_TO", copy_to);
        scenarios::process::run(&mut command).await
    }

    async fn back_up(&self, options: &[&str], copy_to: &str) -> Result<(String, bool)> {
        let membership = self.cluster.membership_url.as_str();
        let command = ["backup", "--into", "series", "--membership", membership];
        self.run(&[&command[..], options].concat(), copy_to).await
    }

    /// The names of the backups on the disk, the oldest first.
    fn names(&self) -> Result<Vec<String>> {
        let mut names = Vec::new();
        for entry in std::fs::read_dir(self.directory.path().join("series"))? {
            names.push(entry?.file_name().to_string_lossy().into_owned());
        }
        names.sort();
        Ok(names)
    }

    fn newest(&self) -> Result<String> {
        self.names()?.pop().context("no backup")
    }

    /// The chunk of the file in a backup or in the data of a replica, once it is whole.
    fn chunk_in(&self, directory: &Path) -> Option<PathBuf> {
        let entries = std::fs::read_dir(directory.join("files").join(&self.file)).ok()?;
        let whole = entries
            .flatten()
            .find(|entry| entry.file_name().len() == 64);
        whole.map(|entry| entry.path())
    }

    fn newest_chunk(&self) -> Result<PathBuf> {
        let backup = self.directory.path().join("series").join(self.newest()?);
        self.chunk_in(&backup).context("the backup lacks the file")
    }

    /// Waits until every replica has the chunk of the file, and has stopped looking for it. A fetch that
    /// is still in progress would bring back a chunk that the test deletes.
    async fn chunks_of_replicas(&self) -> Result<Vec<PathBuf>> {
        let leader = self.cluster.leader(TIMEOUT).await?;
        let sent = Some(self.cluster.status(leader).await?.decided);
        let mut chunks = Vec::new();
        for index in self.cluster.all() {
            let has_checked = self.cluster.until(index, TIMEOUT, |status| {
                status.files_checked_to >= sent && status.missing_chunks == 0
            });
            has_checked.await?;
            let chunk = self.chunk_in(&self.cluster.replicas[index].data);
            chunks.push(chunk.context("a replica lacks the file")?);
        }
        Ok(chunks)
    }

    fn has_copy(&self, name: &str) -> bool {
        self.s3
            .object(&format!("chat/{name}/backup.json"))
            .is_some()
    }

    fn has_objects(&self, name: &str) -> bool {
        self.s3.keys().iter().any(|key| key.contains(name))
    }
}

/// `--keep` counts only complete copies of its own cluster, and a failed copy does not fill the disk.
#[tokio::test(flavor = "multi_thread")]
async fn keeps_good_copies_beside_failed_and_foreign_ones() -> Result<()> {
    let series = Series::start().await?;
    let (s3, url, keep) = (&series.s3, "s3://bucket/chat", ["--keep", "2"]);
    let (output, made) = series.back_up(&keep, url).await?;
    ensure!(made, "{output}");
    let first = series.newest()?;

    let manifest = s3.object(&format!("chat/{first}/backup.json"));
    let mut manifest: serde_json::Value = serde_json::from_slice(&manifest.context("a copy")?)?;
    let own = manifest["cluster_id"].as_str().context("an id")?.to_owned();
    let other = Uuid::now_v7().to_string();
    manifest["cluster_id"] = other.as_str().into();
    let (foreign, foreign_failed) = ("2020-01-01T03-00-00Z", "2020-01-02T03-00-00Z");
    let abandoned = "2020-01-03T03-00-00Z";
    for (name, object, content) in [
        (foreign, "backup.json", manifest.to_string()),
        (foreign_failed, "cluster-id.txt", other),
        (abandoned, "cluster-id.txt", own),
        (abandoned, "files/1/chunk", "content".to_owned()),
    ] {
        s3.set_object(&format!("chat/{name}/{object}"), Some(content.into_bytes()));
    }

    s3.fail_once("PUT", "state.db", Fault::Refuse(403, "AccessDenied"));
    let (output, made) = series.back_up(&keep, url).await?;
    ensure!(!made && output.contains("AccessDenied"), "{output}");
    let failed = series.newest()?;
    let (output, made) = series.back_up(&keep, url).await?;
    ensure!(made, "{output}");
    let third = series.newest()?;
    ensure!(
        series.has_copy(&first) && series.has_copy(&third),
        "{output}"
    );
    ensure!(!series.has_objects(abandoned), "{output}");
    ensure!(
        series.has_objects(&failed),
        "a recent copy may still be running"
    );

    s3.fail_once("PUT", "state.db", Fault::Refuse(403, "AccessDenied"));
    let (output, made) = series.back_up(&keep, url).await?;
    ensure!(!made && series.has_copy(&first), "{output}");
    ensure!(series.names()?.len() == 2, "the disk fills up: {output}");
    // After the loss of its machines, an operator knows the folder but no name in it.
    let (output, fetched) = series.run(&["backup", "fetch", url, "none"], "").await?;
    let advice = format!("the newest backup in that folder is {url}/{third}");
    ensure!(!fetched && output.contains(&advice), "{output}");

    let (output, made) = series.back_up(&keep, url).await?;
    ensure!(made && !series.has_objects(&first), "{output}");
    ensure!(
        series.has_copy(&third) && series.has_copy(foreign),
        "{output}"
    );
    ensure!(series.has_objects(foreign_failed), "{output}");

    let membership = series.cluster.membership_url.as_str();
    let namesake = ["backup", foreign, "--membership", membership];
    let (output, made) = series.run(&namesake, url).await?;
    ensure!(!made && output.contains("a folder of its own"), "{output}");
    fetches_through_failures(&series, &third).await
}

/// A download that breaks off or arrives damaged is repeated. A chunk that the bucket has lost is reported.
async fn fetches_through_failures(series: &Series, name: &str) -> Result<()> {
    let (s3, url) = (&series.s3, format!("s3://bucket/chat/{name}"));
    let folder = format!("/chunks/{:0>20}-", series.file);
    s3.fail_once("GET", "state.db", Fault::BreakOff);
    s3.fail_once("GET", &folder, Fault::Garble);
    let (output, fetched) = series.run(&["backup", "fetch", &url, "whole"], "").await?;
    ensure!(fetched && s3.pending_faults() == 0, "{output}");
    let chunk = series.chunk_in(&series.directory.path().join("whole"));
    ensure!(std::fs::read(chunk.context("a chunk")?)? == CONTENT);

    let key = s3.keys().into_iter().find(|key| key.contains(&folder));
    s3.set_object(&key.context("a chunk")?, None);
    let (output, fetched) = series.run(&["backup", "fetch", &url, "rest"], "").await?;
    let report = format!("(first: files/{})", series.file);
    ensure!(!fetched && output.contains(&report), "{output}");
    ensure!(series.directory.path().join("rest/state.db").exists());
    Ok(())
}

/// A command such as `chatterbox backup … | head -1` must not report success without a backup.
async fn finishes_without_a_reader(series: &Series) -> Result<()> {
    let (reader, writer) = std::io::pipe()?;
    drop(reader);
    let membership = series.cluster.membership_url.as_str();
    let status = tokio::process::Command::new(binary("chatterctl")?)
        .args(["backup", "unread", "--membership", membership])
        .current_dir(series.directory.path())
        .env_clear()
        .stdout(writer)
        .status()
        .await?;
    ensure!(status.success() && series.directory.path().join("unread").exists());
    Ok(())
}

/// A backup takes a chunk from wherever it is whole, and does not take a silent voter for one that lacks
/// it.
#[tokio::test(flavor = "multi_thread")]
async fn fetches_damaged_chunks_again_and_waits_for_silent_voters() -> Result<()> {
    let mut series = Series::start().await?;
    let (output, made) = series.back_up(&[], "").await?;
    ensure!(made, "{output}");
    std::fs::write(series.newest_chunk()?, "the plot")?;
    let (output, made) = series.back_up(&[], "").await?;
    ensure!(
        made && output.contains("Corrupt files in") && output.contains(": 1 (first"),
        "{output}"
    );
    ensure!(std::fs::read(series.newest_chunk()?)? == CONTENT);

    finishes_without_a_reader(&series).await?;

    let chunks = series.chunks_of_replicas().await?;
    let leader = series.cluster.leader(TIMEOUT).await?;
    let silent = (leader + 1) % 3;
    series.cluster.replicas[silent].process.kill();
    for index in series.cluster.others(silent) {
        std::fs::remove_file(&chunks[index])?;
    }
    std::fs::remove_file(series.newest_chunk()?)?;
    let before = series.names()?;
    let (output, made) = series.back_up(&["--keep", "1"], "").await?;
    ensure!(!made && output.contains("may have it"), "{output}");
    ensure!(series.names()? == before, "{output}");
    let (output, made) = series.back_up(&["--allow-missing-files"], "").await?;
    ensure!(!made && output.contains("Files skipped: 1 "), "{output}");
    ensure!(!output.contains("deleted"), "{output}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn keeps_the_last_backup_with_a_file_that_all_voters_have_lost() -> Result<()> {
    let series = Series::start().await?;
    let (url, keep) = ("s3://bucket/chat", ["--keep", "1"]);
    let (output, made) = series.back_up(&keep, url).await?;
    ensure!(made, "{output}");
    let complete = series.newest()?;
    let chunks = series.chunks_of_replicas().await?;
    for chunk in &chunks {
        std::fs::remove_file(chunk)?;
    }
    // Otherwise the next backup would link the chunk, and be complete.
    std::fs::remove_file(series.newest_chunk()?)?;
    for _ in 0..2 {
        let (output, made) = series.back_up(&keep, url).await?;
        ensure!(!made && output.contains("backup is incomplete"), "{output}");
        ensure!(
            output.matches("kept beyond --keep").count() == 2,
            "{output}"
        );
        ensure!(series.names()? == [complete.clone(), series.newest()?]);
        ensure!(series.has_copy(&complete), "{output}");
    }

    // Without its list, the incomplete backup would pass for a complete one.
    let list = format!("{}/files/lost.txt", series.newest()?);
    std::fs::remove_file(series.directory.path().join("series").join(&list))?;
    series.s3.set_object(&format!("chat/{list}"), None);
    let copy = format!("{url}/{}", series.newest()?);
    let fetch = async |target| series.run(&["backup", "fetch", &copy, target], "").await;
    // The copies share their chunks, so this one gets the file from the complete backup.
    let (output, fetched) = fetch("whole").await?;
    ensure!(fetched, "{output}");
    let mut keys = series.s3.keys().into_iter();
    let key = keys
        .find(|key| key.contains(&series.file))
        .context("the chunk")?;
    series.s3.set_object(&key, None);
    let (output, fetched) = fetch("lacking").await?;
    ensure!(fetched, "{output}");
    let lost = std::fs::read_to_string(series.directory.path().join("lacking/files/lost.txt"))?;
    ensure!(lost.trim() == series.file);
    series.s3.set_object(&key, Some(CONTENT.to_vec()));
    let (output, made) = series.back_up(&keep, url).await?;
    ensure!(!made && series.names()?.contains(&complete), "{output}");
    ensure!(series.has_copy(&complete), "{output}");

    std::fs::write(&chunks[0], CONTENT)?;
    let (output, made) = series.back_up(&keep, url).await?;
    ensure!(made && series.names()?.len() == 1, "{output}");
    ensure!(!series.has_objects(&complete), "{output}");
    Ok(())
}

/// The previous backup has a named pipe in place of the chunk, which stops the next one between its state
/// and its files.
#[tokio::test(flavor = "multi_thread")]
async fn counts_a_backup_as_complete_if_a_file_is_deleted_while_it_runs() -> Result<()> {
    let mut series = Series::start().await?;
    let api = format!("{}/api/v1", series.cluster.gateway_urls[0]);
    let http = reqwest::Client::new();
    let put = http.put(format!("{api}/files/draft")).body("a draft");
    let created = put.bearer_auth(&series.token).send().await?;
    let created: serde_json::Value = created.error_for_status()?.json().await?;
    series.file = String::from(created["file"]["id"].as_str().context("an id")?);
    let chunks = series.chunks_of_replicas().await?;
    let (output, made) = series.back_up(&[], "").await?;
    ensure!(made, "{output}");
    let stop = series.newest_chunk()?;
    std::fs::remove_file(&stop)?;
    let mkfifo = std::process::Command::new("mkfifo").arg(&stop).status()?;
    ensure!(mkfifo.success());

    let deleting = async {
        let pause = || tokio::time::sleep(Duration::from_millis(50));
        let _open_until_deleted = loop {
            match pipe::OpenOptions::new().open_sender(&stop) {
                Ok(sender) => break sender,
                Err(_) => pause().await,
            }
        };
        let delete = http.delete(format!("{api}/uploads/{}", series.file));
        let delete = delete.header("Tus-Resumable", "1.0.0");
        let deleted = delete.bearer_auth(&series.token).send().await?;
        deleted.error_for_status()?;
        while chunks.iter().any(|chunk| chunk.exists()) {
            pause().await;
        }
        anyhow::Ok(())
    };
    let (backup, deleted) = tokio::join!(
        series.back_up(&["--keep", "1"], ""),
        tokio::time::timeout(TIMEOUT, deleting),
    );
    let (output, made) = backup?;
    deleted.context("the file was not deleted during the backup")??;
    ensure!(made && output.contains("deleted during"), "{output}");
    ensure!(series.names()?.len() == 1, "{output}");
    Ok(())
}

/// A nightly job may start before the cluster, or before the network lets it through.
#[tokio::test(flavor = "multi_thread")]
async fn waits_for_a_cluster_that_does_not_answer_yet() -> Result<()> {
    let mut series = Series::start().await?;
    series.cluster.membership.kill();
    let (output, made) = series.back_up(&[], "").await?;
    ensure!(!made && output.contains("no replica responds"), "{output}");

    let target = series.directory.path().join("late");
    let (target, url) = (target.to_string_lossy(), &series.cluster.membership_url);
    let command = ["backup", &target, "--wait", "40", "--membership", url];
    let (backup, restarted) = tokio::join!(chatterctl(&command), async {
        // Only so that the first attempt fails; the result does not depend on it.
        tokio::time::sleep(Duration::from_millis(300)).await;
        series.cluster.membership.restart()
    });
    restarted?;
    let (output, made) = backup?;
    ensure!(made && output.contains("verified"), "{output}");
    Ok(())
}
