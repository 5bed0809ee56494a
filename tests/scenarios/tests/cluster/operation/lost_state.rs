//! A local cluster survives the loss of `cluster.json`, which describes it.

use std::fs;
use std::path::Path;
use std::time::Duration;

use anyhow::{Result, ensure};
use rustix::process::Signal;
use scenarios::Client;
use scenarios::client::GENERAL;
use scenarios::local::{Local, is_running, signal};
use tokio::time::{Instant, sleep};

const TIMEOUT: Duration = Duration::from_secs(20);

/// A start with the default of three replicas would have no quorum.
#[tokio::test(flavor = "multi_thread")]
async fn finds_all_replicas_without_its_file() -> Result<()> {
    let local = Local::up_with(&["--replicas", "5"], &[]).await?;
    let mut alice = Client::sign_up(&local.gateway(), "alice").await?;
    alice.send_until_acked(GENERAL, "before", TIMEOUT).await?;
    local.until_shown(TIMEOUT, "5 of 5 replicas").await?;
    let file = Path::new(&local.data()).join("cluster.json");

    // While the cluster runs, the supervisor writes the file again.
    fs::remove_file(&file)?;
    let (output, ok) = local.run(&["status"]).await?;
    ensure!(ok && output.contains("5 of 5 replicas"), "{output}");
    let deadline = Instant::now() + TIMEOUT;
    while !file.exists() {
        ensure!(Instant::now() < deadline, "the file is missing");
        sleep(Duration::from_millis(50)).await;
    }

    // A power failure ends everything and can leave an empty file.
    let pids = local.pids()?;
    local.kill_supervisor().await?;
    for (_, pid) in &pids {
        signal(*pid, Signal::KILL)?;
    }
    while pids.iter().any(|(_, pid)| is_running(*pid)) {
        sleep(Duration::from_millis(5)).await;
    }
    fs::write(&file, "")?;
    let (output, ok) = local.run(&["up"]).await?;
    let options = format!(
        "--port {} --base-port {} --replicas 5",
        local.port,
        local.port + 11
    );
    ensure!(ok && output.contains(&options), "{output}");
    local.until_shown(TIMEOUT, "5 of 5 replicas").await?;
    let history = alice.whole_history(GENERAL).await?;
    ensure!(history.iter().any(|event| event["body"] == "before"));
    fs::remove_file(&file)?;
    let (output, ok) = local.run(&["down"]).await?;
    ensure!(ok && output.contains("Stopped in"), "{output}");
    Ok(())
}
