//! The metrics that dashboards and alerts use are served by real services.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use scenarios::client::GENERAL;
use scenarios::{Cluster, ports};
use serde_json::Value;
use tokio::time::{Instant, sleep};

const TIMEOUT: Duration = Duration::from_secs(20);

/// After renaming a metric, its alerts would never fire and its panels would be empty, without an
/// error.
#[tokio::test(flavor = "multi_thread")]
async fn serves_every_metric_of_alerts_and_dashboards() -> Result<()> {
    let address = || format!("127.0.0.1:{}", ports::free());
    let (replica, gateway, membership) = (address(), address(), address());
    let mut cluster = Cluster::start_tuned(
        1,
        &[("CHATTERBOX_REPLICA_METRICS", replica.clone())],
        &[("CHATTERBOX_GATEWAY_METRICS", gateway.clone())],
    )
    .await?;
    cluster.set_membership(&[("METRICS", membership.as_str())])?;
    // Metrics with labels are served once there is something to count.
    scenarios::Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    let mut served = BTreeSet::new();
    for address in [replica, gateway, membership] {
        served.extend(served_metrics(&read_metrics(&address).await?));
    }
    let used_metrics = used_metrics()?;
    ensure!(
        used_metrics.len() > 20,
        "only few metrics are used: {used_metrics:?}"
    );
    let missing: Vec<_> = used_metrics.difference(&served).collect();
    ensure!(missing.is_empty(), "{missing:?} are not in {served:?}");
    Ok(())
}

/// Flips a bit in every occurrence of `text`.
fn damage(path: &Path, text: &[u8]) -> Result<()> {
    let mut bytes = std::fs::read(path)?;
    while let Some(at) = bytes.windows(text.len()).position(|found| found == text) {
        bytes[at] ^= 1;
    }
    Ok(std::fs::write(path, bytes)?)
}

#[tokio::test(flavor = "multi_thread")]
async fn counts_repairs_by_what_was_damaged() -> Result<()> {
    let mut cluster = Cluster::start(3).await?;
    let mut alice = scenarios::Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    alice.connect().await?;
    let file = alice.send_file(GENERAL, "note.txt", b"a note").await?;
    alice.send_until_acked(GENERAL, "zeppelin", TIMEOUT).await?;
    alice.send_until_acked(GENERAL, "later", TIMEOUT).await?;
    cluster.equal_chains(&cluster.all(), TIMEOUT).await?;
    let decided = Some(cluster.status(0).await?.decided);
    let has_file = cluster.until(0, TIMEOUT, |status| {
        status.files_checked_to >= decided && status.unavailable_chunks == 0
    });
    has_file.await?;

    let (address, replica) = (
        format!("127.0.0.1:{}", ports::free()),
        &mut cluster.replicas[0],
    );
    replica
        .process
        .set_env("CHATTERBOX_REPLICA_METRICS", &address);
    replica.process.stop(TIMEOUT)?;
    let data = replica.data.clone();
    for chunk in std::fs::read_dir(data.join("files").join(file))? {
        damage(&chunk?.path(), b"a note")?;
    }
    damage(&data.join("log.db"), b"zeppelin")?;
    for name in ["state.db", "search.db"] {
        // Either may have its newest pages in a WAL.
        let _ = std::fs::remove_file(data.join(format!("{name}-wal")));
        std::fs::write(data.join(name), [b'#'; 16384])?;
    }
    replica.process.restart()?;

    let deadline = Instant::now() + TIMEOUT * 3;
    for what in ["state", "log", "chunk", "search_index"] {
        let series = format!("chatterbox_replica_repairs_total{{what=\"{what}\"}} ");
        loop {
            let text = read_metrics(&address).await?;
            let count = text.lines().find_map(|line| line.strip_prefix(&series));
            if count.context("no such series")? != "0" {
                break;
            }
            ensure!(
                Instant::now() < deadline,
                "no repair of the {what} is counted"
            );
            sleep(Duration::from_millis(100)).await;
        }
    }
    // The repair of the log is counted when it begins, but the final check needs the damaged row to be gone.
    let is_dropped = cluster.until(0, TIMEOUT, |status| status.compacted_to > 1024);
    is_dropped.await.map(drop)
}

/// A panel without a provisioned data source would stay empty.
#[test]
fn dashboards_use_provisioned_data_sources() -> Result<()> {
    let sources = std::fs::read_to_string(
        observe_directory().join("grafana/provisioning/datasources/chatterbox.yml"),
    )?;
    for (path, dashboard) in dashboards()? {
        let panels = dashboard["panels"].as_array().context("panels")?;
        let real = panels.iter().filter(|panel| panel["type"] != "row");
        for panel in real {
            let targets = panel["targets"].as_array().context("targets")?;
            ensure!(!targets.is_empty(), "{panel} has no query");
            for query in targets.iter().chain([panel]) {
                let uid = query["datasource"]["uid"].as_str().context("datasource")?;
                let known = sources.contains(&format!("uid: {uid}\n"));
                ensure!(known, "{}: unknown data source {uid}", path.display());
            }
        }
    }
    Ok(())
}

fn observe_directory() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docker/observe")
}

fn dashboards() -> Result<Vec<(PathBuf, Value)>> {
    let mut all = Vec::new();
    for file in std::fs::read_dir(observe_directory().join("grafana/dashboards"))? {
        let path = file?.path();
        let text = std::fs::read_to_string(&path)?;
        let json = serde_json::from_str(&text);
        all.push((path.clone(), json.context(path.display().to_string())?));
    }
    ensure!(!all.is_empty(), "no dashboard was found");
    Ok(all)
}

/// The metrics that alerts and dashboards use.
fn used_metrics() -> Result<BTreeSet<String>> {
    let mut texts = vec![std::fs::read_to_string(
        observe_directory().join("alerts.yml"),
    )?];
    texts.extend(dashboards()?.into_iter().map(|(_, json)| json.to_string()));
    let word = |c: char| !(c.is_ascii_alphanumeric() || c == '_');
    let named = texts.iter().flat_map(|text| text.split(word));
    let read_metrics = named.filter(|name| name.starts_with("chatterbox_"));
    Ok(read_metrics.map(|name| family(name).to_owned()).collect())
}

/// The name of a metric without the suffix of its type.
fn family(sample: &str) -> &str {
    ["_total", "_bucket", "_count", "_sum"]
        .iter()
        .find_map(|suffix| sample.strip_suffix(suffix))
        .unwrap_or(sample)
}

fn served_metrics(text: &str) -> BTreeSet<String> {
    let types = text.lines().filter_map(|line| line.strip_prefix("# TYPE "));
    types
        .filter_map(|line| Some(line.split(' ').next()?.to_owned()))
        .collect()
}

async fn read_metrics(address: &str) -> Result<String> {
    let deadline = Instant::now() + TIMEOUT;
    loop {
        let response = reqwest::get(format!("http://{address}/metrics")).await;
        match response {
            Ok(response) if response.status() == 200 => return Ok(response.text().await?),
            // The service is still starting.
            other => ensure!(Instant::now() < deadline, "{address}: {other:?}"),
        }
        sleep(Duration::from_millis(50)).await;
    }
}
