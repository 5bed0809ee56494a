//! The result of a run, as `run.json`: everything that the report shows.
//!
//! Times are milliseconds since the workload began.

use checker::health::Coverage;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Record {
    /// Repeats the run.
    pub command: String,
    /// `local`, `compose` or `k8s`.
    pub mode: String,
    /// The source of all random choices of the nemesis.
    pub seed: u64,
    /// The start in RFC 3339, UTC.
    pub began: String,
    /// The version of the product: `git describe`, or the crate's version.
    pub version: String,
    /// How long the load lasted.
    pub length_ms: u64,
    pub replicas: u32,
    pub gateways: u32,
    pub clients: u32,
    pub rooms: u32,
    /// One per second.
    pub samples: Vec<Sample>,
    /// Every step of the nemesis, in the order of their start.
    pub faults: Vec<Fault>,
    /// Elections, suspicions and replacements.
    pub marks: Vec<Mark>,
    /// One per killed leader.
    pub failovers: Vec<Failover>,
    /// The result of the checker.
    pub verdict: Verdict,
}

impl Record {
    /// How many processes, containers or pods were killed and replaced.
    #[must_use]
    pub fn casualties(&self) -> String {
        let units = match self.mode.as_str() {
            "k8s" => "pods",
            "compose" => "containers",
            _ => "processes",
        };
        let verdict = &self.verdict;
        format!(
            "{units}: {} killed, {} replaced with a new disk; voters replaced: {}",
            verdict.killed, verdict.replaced, verdict.voters_replaced
        )
    }
}

#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub struct Sample {
    pub at_ms: u64,
    /// Not counting repeated attempts.
    pub sent: u64,
    pub acked: u64,
    /// Latency from the first attempt to the acknowledgement, for messages acknowledged in this
    /// second; 0 if there were none.
    pub p50_us: u64,
    /// See `p50_us`.
    pub p99_us: u64,
    /// See `p50_us`.
    pub max_us: u64,
}

/// Whether a step took effect.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Outcome {
    /// The fault certainly took effect.
    Installed,
    /// The fault was not attempted, because it would have broken more than a minority or is not
    /// supported in this mode.
    Skipped,
    /// The fault was attempted, but may not have taken effect.
    Indeterminate,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Fault {
    /// The name in `FAULTS=`.
    pub kind: String,
    /// The affected processes, such as `r1 r3`, `gateway-1` or `membership`.
    pub target: String,
    pub from_ms: u64,
    /// Equals `from_ms` for faults without a duration.
    pub to_ms: u64,
    pub outcome: Outcome,
    /// What happened, or why the step was skipped.
    pub words: String,
}

/// An event of the cluster.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Mark {
    /// When the watcher noticed it.
    pub at_ms: u64,
    /// `election`, `suspicion` or `replacement`.
    pub kind: String,
    /// For example `r3 leads with ballot 4.1@r3`.
    pub words: String,
}

/// The death of a leader, as seen by the clients.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct Failover {
    pub at_ms: u64,
    /// The longest time without an acknowledgement to any client.
    pub gap_ms: u64,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Verdict {
    pub sent: u64,
    pub acknowledged: u64,
    /// Messages that were refused permanently.
    pub refused: u64,
    /// Messages without an answer at the end, which may or may not be stored.
    pub unknown: u64,
    /// Events that clients received.
    pub shown: u64,
    /// Compared log rows.
    pub rows: u64,
    /// The longest time that a connected client waited for an answer.
    pub longest_gap_ms: u64,
    /// When this wait began.
    pub longest_gap_at_ms: u64,
    /// The longest time in which no client was acknowledged although one waited.
    #[serde(default)]
    pub longest_pause_ms: u64,
    /// When this pause began.
    #[serde(default)]
    pub longest_pause_at_ms: u64,
    /// Processes, containers or pods that a fault has killed.
    #[serde(default)]
    pub killed: u64,
    /// Replicas that lost their disk and were replaced by a new node.
    #[serde(default)]
    pub replaced: u64,
    /// The voters among them.
    #[serde(default)]
    pub voters_replaced: u64,
    /// Empty if all claims hold.
    pub violations: Vec<Violation>,
    /// What was judged besides messages.
    #[serde(default)]
    pub features: Features,
    /// How often each part of the claims about the health signals was exercised.
    #[serde(default)]
    pub health: Coverage,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Features {
    /// Each feature, and how often it was used with success.
    pub used: Vec<(String, u64)>,
    /// Each feature that the run left out, with the reason.
    pub not_run: Vec<String>,
}

impl Features {
    /// A name and a value for each list that is not empty.
    #[must_use]
    pub fn lines(&self) -> Vec<(&'static str, String)> {
        let used = self.used.iter();
        let used: Vec<String> = used
            .map(|(name, count)| format!("{name} {count}"))
            .collect();
        let mut lines = vec![
            ("Features used", used.join(", ")),
            ("Not run", self.not_run.join("; ")),
        ];
        lines.retain(|(_, value)| !value.is_empty());
        lines
    }
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Violation {
    /// Such as `lost`, `duplicated` or `reordered`; docs/chaos.md lists them.
    pub kind: String,
    /// Details and evidence.
    pub words: String,
}
