//! The services of a local cluster outlive their supervisor, and the next `up` adopts them.

use std::time::Duration;

use anyhow::{Result, ensure};
use rustix::process::Signal;
use scenarios::Client;
use scenarios::client::GENERAL;
use scenarios::local::{Local, is_running, signal};
use tokio::time::{Instant, sleep};

const TIMEOUT: Duration = Duration::from_secs(20);

/// logrotate sends SIGHUP after it has moved a log, and a terminal does when it is closed.
#[tokio::test(flavor = "multi_thread")]
async fn survives_hangups_and_the_death_of_the_supervisor() -> Result<()> {
    let local = Local::up().await?;
    let mut alice = Client::sign_up(&local.gateway(), "alice").await?;
    let pids = local.pids()?;
    for (_, pid) in &pids {
        signal(*pid, Signal::HUP)?;
    }
    alice.send_until_acked(GENERAL, "one", TIMEOUT).await?;
    ensure!(local.log("r1")?.contains("SIGHUP has no effect"));
    ensure!(local.pids()? == pids, "a service was restarted");
    local.until_shown(TIMEOUT, "3 of 3 replicas").await?;
    let (again, ok) = local.run(&["up"]).await?;
    ensure!(ok && again.contains("Already running"), "{again}");
    ensure!(!again.contains("not ready"), "{again}");

    local.kill_supervisor().await?;
    alice.send_until_acked(GENERAL, "two", TIMEOUT).await?;
    let (output, ok) = local.run(&["status"]).await?;
    ensure!(!ok, "status succeeds without a supervisor: {output}");
    for words in [
        "3 of 3 replicas",
        "no supervisor is running",
        "to do: run `chatterbox up --data ",
    ] {
        ensure!(output.contains(words), "{words}: {output}");
    }
    let (output, ok) = local.run(&["kill", "r2"]).await?;
    ensure!(!ok && output.contains("`chatterbox up`"), "{output}");

    std::fs::remove_dir_all(local.tls().join("operator"))?;
    let (output, _) = local.run(&["status"]).await?;
    ensure!(output.contains("cannot query the replicas"), "{output}");

    // Running processes cannot change their ports.
    let port = local.port.to_string();
    let base = (local.port + 20).to_string();
    let (output, ok) = local.run(&["up", "--base-port", &base]).await?;
    ensure!(
        !ok && output.contains(&format!("`chatterbox up --port {port} ")),
        "{output}"
    );
    let (output, ok) = local.run(&["up"]).await?;
    ensure!(ok && output.contains("Adopting 5 processes"), "{output}");
    ensure!(local.pids()? == pids, "a service was restarted");
    alice.send_until_acked(GENERAL, "three", TIMEOUT).await?;
    local.succeed(&["status"]).await?;

    local.succeed(&["kill", "r2"]).await?;
    let deadline = Instant::now() + TIMEOUT;
    while !local.pids().is_ok_and(|found| found != pids) {
        ensure!(Instant::now() < deadline, "r2 was not restarted");
        sleep(Duration::from_millis(50)).await;
    }
    let (output, ok) = local.run(&["down"]).await?;
    ensure!(ok && output.contains("Stopped in"), "{output}");
    for (name, pid) in pids {
        ensure!(!is_running(pid), "{name} still runs");
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn warns_root_who_starts_the_cluster_of_another_user() -> Result<()> {
    if !rustix::process::geteuid().is_root() {
        testkit::not_run("a start as root", "the tests do not run as root");
        return Ok(());
    }
    let local = Local::up_with(&["--replicas", "1"], &[]).await?;
    for (owner, warns) in [(0, false), (1234, true)] {
        local.run(&["down"]).await?;
        std::os::unix::fs::chown(format!("{}/logs", local.data()), Some(owner), None)?;
        let (output, ok) = local.run(&["up"]).await?;
        let remedy = format!("chown -R {owner} ");
        ensure!(ok && output.contains(&remedy) == warns, "{output}");
    }
    Ok(())
}
