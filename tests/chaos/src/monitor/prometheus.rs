//! A real Prometheus that scrapes the cluster and evaluates the alert rules.

use std::fs::{self, File};
use std::io::ErrorKind;
use std::path::Path;
use std::process::Stdio;

use anyhow::{Context as _, Result, bail, ensure};
use checker::health::{Alert, Rule};
use scenarios::ports;
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::process::{Child, Command};
use tokio::time::{Instant, sleep};
use wire::READ_TIMEOUT;

use crate::limits::{START_TIMEOUT, STATUS_INTERVAL};

/// For scrapes and for rules, as in docker/observe/prometheus.yml.
const INTERVAL: &str = "5s";

/// Dropping it ends the process and deletes its data.
#[derive(Debug)]
pub(super) struct Prometheus {
    process: Child,
    port: u16,
    pub(super) rules: Vec<Rule>,
    _directory: TempDir,
}

impl Prometheus {
    /// Returns `None` if Prometheus is not installed. Leaves a copy of the rules in `folder`.
    pub(super) async fn start(rules: &Path, targets: &Path, folder: &Path) -> Result<Option<Self>> {
        let copy = folder.join("alerts.yml");
        let text = fs::read(rules).with_context(|| format!("read {}", rules.display()))?;
        fs::write(&copy, text)?;
        // JSON is valid YAML.
        let settings = json!({
            "global": {"scrape_interval": INTERVAL, "evaluation_interval": INTERVAL},
            "rule_files": [copy],
            "scrape_configs": [{"job_name": "chatterbox", "file_sd_configs": [{"files": [targets]}]}],
        });
        let directory = tempfile::tempdir_in(folder)?;
        fs::write(
            directory.path().join("prometheus.yml"),
            settings.to_string(),
        )?;
        let port = ports::free();
        let spawned = Command::new("prometheus")
            .current_dir(directory.path())
            .args(["--config.file=prometheus.yml", "--storage.tsdb.path=series"])
            .arg(format!("--web.listen-address=127.0.0.1:{port}"))
            .stdin(Stdio::null())
            .stderr(File::create(folder.join("output/prometheus.log"))?)
            .kill_on_drop(true)
            .spawn();
        let process = match spawned {
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(None),
            spawned => spawned.context("start prometheus")?,
        };
        let mut prometheus = Self {
            process,
            port,
            rules: Vec::new(),
            _directory: directory,
        };
        prometheus.wait_for_rules().await?;
        Ok(Some(prometheus))
    }

    async fn wait_for_rules(&mut self) -> Result<()> {
        let deadline = Instant::now() + START_TIMEOUT;
        while self.rules.is_empty() {
            if let Some(status) = self.process.try_wait()? {
                bail!("Prometheus ended with {status}: see output/prometheus.log");
            }
            ensure!(
                Instant::now() < deadline,
                "Prometheus has loaded no alert rule"
            );
            sleep(STATUS_INTERVAL).await;
            let data = self.get("rules?type=alert").await.unwrap_or_default();
            let rules = items(&data["groups"]).flat_map(|group| items(&group["rules"]));
            let rule = |rule: &Value| Rule {
                name: rule["name"].as_str().unwrap_or_default().to_owned(),
                window_ms: longest_range_ms(rule["query"].as_str().unwrap_or_default()),
            };
            self.rules = rules.map(rule).collect();
        }
        Ok(())
    }

    /// The alerts whose condition holds, whether they are pending or firing.
    pub(super) async fn alerts(&self) -> Result<Vec<Alert>> {
        let data = self.get("alerts").await?;
        let alert = |alert: &Value| {
            let label = |name: &str| alert["labels"][name].as_str().map(str::to_owned);
            Alert {
                name: label("alertname").unwrap_or_default(),
                instance: label("instance"),
            }
        };
        Ok(items(&data["alerts"]).map(alert).collect())
    }

    async fn get(&self, path: &str) -> Result<Value> {
        let url = format!("http://127.0.0.1:{}/api/v1/{path}", self.port);
        let (status, text) = wire::exchange(wire::http().get(url).timeout(READ_TIMEOUT)).await?;
        ensure!(status == 200, "{path}: {status} {text}");
        Ok(serde_json::from_str::<Value>(&text)?["data"].take())
    }
}

fn items(array: &Value) -> impl Iterator<Item = &Value> {
    array.as_array().into_iter().flatten()
}

/// The longest range selector or subquery of an expression.
fn longest_range_ms(expression: &str) -> u64 {
    let ranges = expression.split('[').skip(1);
    let ranges = ranges.filter_map(|rest| rest.split([']', ':']).next());
    let ranges = ranges.filter_map(|range| humantime::parse_duration(range).ok());
    u64::try_from(ranges.max().unwrap_or_default().as_millis()).unwrap_or(u64::MAX)
}

#[cfg(test)]
mod tests {
    use super::longest_range_ms;

    #[test]
    fn finds_the_longest_range_of_an_expression() {
        assert_eq!(longest_range_ms(r#"up{job=~"[a-z]+"} == 0"#), 0);
        assert_eq!(longest_range_ms("rate(a[1m]) / rate(b[10m])"), 600_000);
        assert_eq!(longest_range_ms("min_over_time(a[1m30s:5s])"), 90_000);
    }
}
