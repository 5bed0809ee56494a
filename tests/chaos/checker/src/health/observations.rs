//! What a run records about the health signals and about the true state of the cluster. Times are
//! milliseconds since the run began.

use std::path::Path;

use anyhow::{Context as _, Result};
use serde::{Deserialize, Serialize};

use crate::folder::HEALTH;

#[derive(Clone, Default, Debug, Serialize, Deserialize)]
pub struct Observations {
    /// The alert rules that Prometheus loaded; `None` if the run had no Prometheus.
    pub rules: Option<Vec<Rule>>,
    /// In the order of time, like the lists below.
    pub samples: Vec<Sample>,
    pub sends: Vec<Send>,
    pub restores: Vec<Restore>,
    pub failures: Vec<Failure>,
    pub archive_faults: Vec<Span>,
    /// Periods without a fault of the cluster. Each begins when every replica has recovered.
    pub quiet: Vec<Span>,
}

impl Observations {
    /// Stores the observations in the folder of a run.
    ///
    /// # Errors
    ///
    /// If the file cannot be written.
    pub fn write(&self, folder: &Path) -> Result<()> {
        let path = folder.join(HEALTH);
        std::fs::write(&path, serde_json::to_vec(self)?)
            .with_context(|| format!("write {}", path.display()))
    }

    /// The samples that lie completely within `span` and have all signals that the run observes.
    pub(super) fn samples_in(&self, span: Span) -> impl Iterator<Item = &Sample> {
        let is_complete = |sample: &&Sample| sample.alerts.is_some() || self.rules.is_none();
        let samples = self.samples.iter().filter(is_complete);
        samples.filter(move |sample| span.contains(sample.span))
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Span {
    pub from_ms: u64,
    pub to_ms: u64,
}

impl Span {
    pub(super) const fn contains(self, other: Self) -> bool {
        self.from_ms <= other.from_ms && other.to_ms <= self.to_ms
    }

    /// The part that remains after the first `ms`.
    pub(super) const fn after(self, ms: u64) -> Self {
        Self {
            from_ms: self.from_ms + ms,
            ..self
        }
    }
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Rule {
    pub name: String,
    /// The longest range in its expression, such as the ten minutes of `[10m]`; 0 if there is none.
    pub window_ms: u64,
}

/// One reading of both signals.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Sample {
    pub span: Span,
    /// The node ids in the newest configuration that a replica has.
    pub voters: Vec<u64>,
    /// The error is why the command printed no status.
    pub status: Result<Status, String>,
    /// Pending and firing alerts; `None` if Prometheus is missing or did not respond.
    pub alerts: Option<Vec<Alert>>,
}

/// The judged fields of `chatterbox status --json`.
#[derive(Clone, Default, Debug, Serialize, Deserialize)]
pub struct Status {
    pub words: String,
    pub quorum: bool,
    pub writable: bool,
    pub healthy: Option<bool>,
    pub voters: usize,
    pub up: usize,
    pub may_fail: usize,
    pub gateways: Vec<Gateway>,
    pub backups: Option<Backups>,
    pub issues: Vec<Issue>,
}

impl Status {
    #[must_use]
    pub fn archive(&self) -> Option<&Archive> {
        self.backups.as_ref()?.archive.as_ref()
    }
}

#[derive(Clone, Default, Debug, Serialize, Deserialize)]
pub struct Gateway {
    pub name: String,
    pub ready: Option<bool>,
    pub can_send: Option<bool>,
}

impl Gateway {
    pub(super) fn is_failing(&self) -> bool {
        self.can_send == Some(false) || self.ready == Some(false)
    }
}

#[derive(Clone, Default, Debug, Serialize, Deserialize)]
pub struct Backups {
    pub archive: Option<Archive>,
}

#[derive(Clone, Default, Debug, Serialize, Deserialize)]
pub struct Archive {
    /// The reported restore point; 0 if there is none.
    pub slot: u64,
    pub behind: bool,
    pub problem: Option<String>,
}

impl Archive {
    pub(super) const fn is_failing(&self) -> bool {
        self.behind || self.problem.is_some()
    }
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Issue {
    pub message: String,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Alert {
    pub name: String,
    /// The name of a process, if the alert is about one.
    pub instance: Option<String>,
}

/// One attempt to send a message at a gateway.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Send {
    pub gateway: String,
    pub span: Span,
    pub result: SendResult,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum SendResult {
    Acknowledged,
    /// The gateway returned an error or did not respond in time.
    Failed,
    /// Nothing listened at the gateway's port.
    NotRunning,
}

/// One attempt to restore the archive to the point that `status` last reported.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Restore {
    pub span: Span,
    pub slot: u64,
    pub error: Option<String>,
}

/// A time in which an injected fault certainly kept a node from voting.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Failure {
    pub node: u64,
    /// The name of its process.
    pub instance: String,
    pub span: Span,
}
