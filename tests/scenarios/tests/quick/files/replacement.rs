//! A standby becomes a voter only with all files, and an operator sees how many it lacks.

use anyhow::{Context, Result, ensure};
use scenarios::{Client, Cluster};
use serde_json::Value;

use super::{TIMEOUT, chunks};

/// Enough to be fetched as one batch, and fewer than membership allows for uploads in progress.
const FILES: usize = 40;

#[tokio::test(flavor = "multi_thread")]
async fn promotes_a_standby_only_when_it_has_stored_every_chunk() -> Result<()> {
    let mut cluster = Cluster::start(3).await?;
    let gateway = cluster.gateway_urls[0].clone();
    let alice = Client::sign_up(&gateway, "alice").await?;
    let (standby, node) = cluster.warm_standby(TIMEOUT).await?;
    // A plain file in the place of the directory makes every write fail.
    let data = cluster.replicas[standby].data.clone();
    std::fs::write(data.join("files"), "")?;
    let mut files = Vec::new();
    for number in 0..FILES {
        files.push(alice.upload("plan", number.to_string().as_bytes()).await?);
    }
    cluster
        .until(standby, TIMEOUT, |status| {
            status.unavailable_chunks == FILES as u64
        })
        .await?;

    let follower = (cluster.leader(TIMEOUT).await? + 1) % 3;
    let (old, new) = (format!("r{}", follower + 1), format!("r{node}"));
    let forced = ["node", "replace", &old, &new, "--force"];
    for command in [&forced[..4], &forced[..]] {
        let (output, done) = cluster.ctl(command).await?;
        ensure!(!done && output.contains("lacks 40 file chunks"), "{output}");
    }
    let (shown, _) = cluster.ctl(&["status"]).await?;
    ensure!(shown.contains("40 file chunks are missing\n"), "{shown}");
    let (listed, _) = cluster.ctl(&["node", "list", "--json"]).await?;
    let listed: Value = serde_json::from_str(&listed)?;
    let nodes = listed["nodes"].as_array().context("nodes")?;
    let lacks = |one: &Value| one["node"] == node && one["missing_chunks"] == FILES;
    ensure!(nodes.iter().any(lacks), "{listed}");
    let (output, done) = cluster.ctl(&["node", "drain", &old]).await?;
    ensure!(done, "{output}");
    cluster
        .until_planned(TIMEOUT, "cannot get 40 file chunks")
        .await?;

    std::fs::remove_file(data.join("files"))?;
    cluster
        .until(standby, TIMEOUT, |status| status.voter)
        .await?;
    ensure!(files.iter().all(|file| chunks(&data, file) == 1));
    Ok(())
}
