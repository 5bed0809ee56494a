//! A process that cannot start reports the reason and the remedy, ends with a failure, and changes
//! no file.

use std::fs;
use std::net::TcpListener;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use anyhow::{Result, ensure};
use scenarios::client::GENERAL;
use scenarios::process::binary;
use scenarios::{Client, Cluster, Process, Service, ports};
use tempfile::TempDir;

const TIMEOUT: Duration = Duration::from_secs(15);

fn replica(directory: &Path, data: &Path, port: u16) -> Result<Process> {
    let name = format!("replica-{port}");
    let service = Service::replica(&name, port, data, "http://127.0.0.1:9");
    Process::start(service, directory)
}

fn fails_with_message(mut process: Process, words: &[&str]) -> Result<()> {
    let status = process.wait_exit(TIMEOUT)?;
    let output = process.output();
    ensure!(!status.success(), "the process succeeded: {output}");
    for word in words {
        ensure!(
            output.contains(word),
            "{word:?} is missing in the output:\n{output}"
        );
    }
    ensure!(!output.contains("panicked"), "{output}");
    Ok(())
}

#[test]
fn reports_a_port_in_use() -> Result<()> {
    let directory = TempDir::new()?;
    let taken = TcpListener::bind(("127.0.0.1", 0))?;
    let port = taken.local_addr()?.port();
    let process = replica(directory.path(), &directory.path().join("data"), port)?;
    fails_with_message(process, &[&port.to_string(), "in use", "LISTEN"])
}

/// The second replica must refuse to start, and the first one must continue.
#[test]
fn refuses_a_directory_in_use() -> Result<()> {
    let directory = TempDir::new()?;
    let data = directory.path().join("data");
    let mut first = replica(directory.path(), &data, ports::free())?;
    let deadline = std::time::Instant::now() + TIMEOUT;
    while !data.join("log.db").exists() {
        ensure!(std::time::Instant::now() < deadline, "{}", first.output());
        std::thread::sleep(Duration::from_millis(20));
    }
    let second = replica(directory.path(), &data, ports::free())?;
    fails_with_message(second, &["data", "another"])?;
    ensure!(first.is_running(), "{}", first.output());
    Ok(())
}

/// An unreadable log must not be changed. The replica keeps running in quarantine to report it.
#[tokio::test(flavor = "multi_thread")]
async fn quarantines_a_corrupt_log() -> Result<()> {
    let directory = TempDir::new()?;
    let data = directory.path().join("data");
    fs::create_dir(&data)?;
    let garbage = vec![0x5a; 8192];
    fs::write(data.join("log.db"), &garbage)?;
    let port = ports::free();
    let mut process = replica(directory.path(), &data, port)?;
    let url = format!("127.0.0.1:{port}");
    let deadline = std::time::Instant::now() + TIMEOUT;
    loop {
        let output = Command::new(binary("chatterctl")?)
            .args(["status", "--replica", &url])
            .output()?;
        let text = String::from_utf8_lossy(&output.stdout);
        if ["quarantined", "log.db", "to do"]
            .iter()
            .all(|word| text.contains(word))
        {
            break;
        }
        ensure!(std::time::Instant::now() < deadline, "{text}");
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    let health = Command::new(binary("chatterctl")?)
        .args(["health", &format!("grpc://{url}")])
        .status()?;
    ensure!(!health.success(), "the replica reports that it is healthy");
    ensure!(
        fs::read(data.join("log.db"))? == garbage,
        "the file was changed"
    );
    ensure!(
        process.stop(TIMEOUT)?.success(),
        "the replica did not stop cleanly"
    );
    Ok(())
}

#[test]
fn waits_for_an_unreachable_membership_service() -> Result<()> {
    let directory = TempDir::new()?;
    let mut process = replica(
        directory.path(),
        &directory.path().join("data"),
        ports::free(),
    )?;
    let deadline = std::time::Instant::now() + TIMEOUT;
    while !process.output().contains("membership") {
        ensure!(
            std::time::Instant::now() < deadline,
            "the log does not mention membership: {}",
            process.output()
        );
        std::thread::sleep(Duration::from_millis(50));
    }
    ensure!(process.is_running(), "{}", process.output());
    let status = process.stop(TIMEOUT)?;
    ensure!(
        status.success(),
        "the waiting replica did not stop cleanly: {status}"
    );
    Ok(())
}

/// A disk with the log of another cluster must take part in nothing, and the replica must report
/// it.
#[tokio::test(flavor = "multi_thread")]
async fn refuses_the_disk_of_another_cluster() -> Result<()> {
    let mut other = Cluster::start(1).await?;
    let mut alice = Client::sign_up(&other.gateway_urls[0], "alice").await?;
    alice
        .send_until_acked(GENERAL, "elsewhere", TIMEOUT)
        .await?;
    other.replicas[0].process.stop(TIMEOUT)?;
    let saved = TempDir::new()?;
    for entry in fs::read_dir(&other.replicas[0].data)? {
        let entry = entry?;
        if entry.file_type()?.is_file() {
            fs::copy(entry.path(), saved.path().join(entry.file_name()))?;
        }
    }
    drop(other);

    let mut cluster = Cluster::start(3).await?;
    let mut bob = Client::sign_up(&cluster.gateway_urls[0], "bob").await?;
    bob.send_until_acked(GENERAL, "here", TIMEOUT).await?;
    let victim = cluster.others(cluster.leader(TIMEOUT).await?)[0];
    cluster.replicas[victim].process.kill();
    let data = cluster.replicas[victim].data.clone();
    fs::remove_dir_all(&data)?;
    fs::rename(saved.keep(), &data).or_else(|_| fail_across_disks(&data))?;
    cluster.replicas[victim].process.restart()?;

    bob.send_until_acked(GENERAL, "without the replica", TIMEOUT)
        .await?;
    let deadline = std::time::Instant::now() + TIMEOUT;
    while !cluster.replicas[victim]
        .process
        .output()
        .contains("another cluster")
    {
        let output = cluster.replicas[victim].process.output();
        ensure!(
            std::time::Instant::now() < deadline,
            "the log does not report it: {output}"
        );
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    cluster.equal_logs(&cluster.others(victim), TIMEOUT).await?;
    Ok(())
}

fn fail_across_disks(data: &Path) -> std::io::Result<()> {
    Err(std::io::Error::other(format!(
        "the data cannot be moved to {} on another disk",
        data.display()
    )))
}

/// The cluster must continue without a replica whose disk is full at the start.
/// `services/paxos/wal/tests` covers a disk that fills up under a running log.
#[tokio::test(flavor = "multi_thread")]
async fn continues_without_a_replica_on_a_full_disk() -> Result<()> {
    let test = concat!(
        module_path!(),
        "::continues_without_a_replica_on_a_full_disk"
    );
    let Some(disk) = testkit::SmallDisk::mount(3, test) else {
        return Ok(());
    };
    let small = disk.path();
    let mut cluster = Cluster::start(3).await?;
    let mut alice = Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    let victim = cluster.others(cluster.leader(TIMEOUT).await?)[0];
    cluster.replicas[victim].process.stop(TIMEOUT)?;
    for entry in fs::read_dir(&cluster.replicas[victim].data)? {
        let entry = entry?;
        // The ballast, which the replica reserves for a full disk, would not fit.
        if entry.file_type()?.is_file() && entry.file_name() != "log.ballast" {
            fs::copy(entry.path(), small.join(entry.file_name()))?;
        }
    }
    let replica = &mut cluster.replicas[victim].process;
    replica.set_env("CHATTERBOX_REPLICA_DATA", &small.display().to_string());
    replica.restart()?;
    let body = "x".repeat(15_000);
    for number in 0..300 {
        alice
            .send_until_acked(GENERAL, &format!("{number} {body}"), TIMEOUT)
            .await?;
        if !cluster.replicas[victim].process.is_running() {
            break;
        }
    }
    let process = &mut cluster.replicas[victim].process;
    let output = process.output();
    ensure!(
        output.contains("disk") && output.contains("space"),
        "the log does not name the reason: {output}"
    );
    ensure!(!output.contains("panicked"), "{output}");
    alice
        .send_until_acked(GENERAL, "the last one", TIMEOUT)
        .await?;
    let history = alice.whole_history(GENERAL).await?;
    ensure!(
        history
            .last()
            .is_some_and(|event| event["body"] == "the last one"),
        "messages are missing"
    );
    cluster.equal_logs(&cluster.others(victim), TIMEOUT).await?;
    Ok(())
}

#[test]
fn services_name_an_invalid_setting() -> Result<()> {
    for (name, variable) in [
        ("replica", "CHATTERBOX_REPLICA_LISTEN"),
        ("gateway", "CHATTERBOX_GATEWAY_LISTEN"),
        ("membership", "CHATTERBOX_MEMBERSHIP_LISTEN"),
    ] {
        let output = Command::new(binary(name)?)
            .env(variable, "nonsense")
            .output()?;
        let text = String::from_utf8_lossy(&output.stderr);
        ensure!(!output.status.success(), "{name} accepted the setting");
        ensure!(
            text.to_lowercase().contains("listen") && text.contains("nonsense"),
            "{text}"
        );
        ensure!(!text.contains("panicked"), "{text}");
    }
    Ok(())
}
