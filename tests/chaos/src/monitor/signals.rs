//! Samples `chatterbox status --json` and the alerts.

use std::collections::BTreeSet;
use std::process::Stdio;

use anyhow::{Context as _, Result};
use checker::health::{Alert, Sample, Status};
use scenarios::process::binary;
use tokio::process::Command;
use tokio::time::{sleep, timeout};

use super::Journal;
use super::prometheus::Prometheus;
use crate::limits::{SAMPLE_PAUSE, STATUS_COMMAND_TIMEOUT};
use crate::watch::Watched;

pub(super) struct Sampler {
    pub(super) membership: String,
    pub(super) watched: Watched,
    pub(super) prometheus: Option<Prometheus>,
}

impl Sampler {
    pub(super) async fn run(self, journal: Journal) {
        let mut logged = BTreeSet::new();
        loop {
            let from_ms = journal.start.ms();
            let status = self.status().await.map_err(|error| format!("{error:#}"));
            let alerts = match &self.prometheus {
                Some(prometheus) => prometheus.alerts().await.ok(),
                None => None,
            };
            if let Some(active) = alerts
                .as_deref()
                .map(names)
                .filter(|active| *active != logged)
            {
                let words: Vec<&str> = active.iter().map(String::as_str).collect();
                let words = if words.is_empty() {
                    "none".to_owned()
                } else {
                    words.join(", ")
                };
                journal.log.line(&format!("alerts    {words}"));
                logged = active;
            }
            let sample = Sample {
                span: journal.since(from_ms),
                voters: self.watched.view.borrow().voters.clone(),
                status,
                alerts,
            };
            journal.with(|all| all.samples.push(sample));
            sleep(SAMPLE_PAUSE).await;
        }
    }

    async fn status(&self) -> Result<Status> {
        let mut command = Command::new(binary("chatterbox")?);
        command.args(["status", "--json", "--membership", &self.membership]);
        // The command needs them while membership is down.
        for replica in self.watched.endpoints.borrow().iter() {
            command.args(["--replica", &replica.address]);
        }
        let output = command.stdin(Stdio::null()).kill_on_drop(true).output();
        let output = timeout(STATUS_COMMAND_TIMEOUT, output).await;
        let output =
            output.with_context(|| format!("no result in {STATUS_COMMAND_TIMEOUT:?}"))??;
        serde_json::from_slice(&output.stdout)
            .with_context(|| String::from_utf8_lossy(&output.stderr).into_owned())
    }
}

fn names(alerts: &[Alert]) -> BTreeSet<String> {
    alerts.iter().map(|alert| alert.name.clone()).collect()
}
