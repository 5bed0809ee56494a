//! Judges the health signals, `chatterbox status` and the alerts, by the claims C8 and C9.
//!
//! The signals are compared with facts that do not come from them: the injected faults, messages
//! that a client tried to send, and attempts to restore the archive.

mod episodes;
mod false_alarms;
mod observations;
mod unreported;

use std::fmt;

use serde::{Deserialize, Serialize};

pub use self::observations::{
    Alert, Archive, Backups, Failure, Gateway, Issue, Observations, Restore, Rule, Sample, Send,
    SendResult, Span, Status,
};
use crate::violation::Findings;

/// The situations that the two claims cover.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Part {
    GatewayCannotSend,
    NobodyCanSend,
    NoRedundancy,
    ArchiveBroken,
    HealthyCluster,
    HealthyArchive,
}

impl fmt::Display for Part {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self {
            Self::GatewayCannotSend => "C8, users of one gateway cannot send",
            Self::NobodyCanSend => "C8, no user can send",
            Self::NoRedundancy => "C8, one more failure would stop the cluster",
            Self::ArchiveBroken => "C8, the archive cannot be restored",
            Self::HealthyCluster => "C9, the cluster is healthy",
            Self::HealthyArchive => "C9, the archive is healthy",
        })
    }
}

/// How often a run tested one part of the claims.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Exercise {
    pub part: Part,
    /// How often the situation outlasted its deadline, so that the signals were judged.
    pub judged: u64,
    /// The samples of the signals that were judged.
    pub samples: u64,
    /// How often the situation ended before a sample could be judged.
    pub too_short: u64,
    /// The longest time until both signals reported the situation and kept reporting it.
    pub slowest_ms: Option<u64>,
}

impl Exercise {
    const fn new(part: Part) -> Self {
        Self {
            part,
            judged: 0,
            samples: 0,
            too_short: 0,
            slowest_ms: None,
        }
    }

    /// Counts one occurrence of the situation, of which `samples` samples were judged.
    const fn count(&mut self, samples: usize) {
        self.samples += samples as u64;
        if samples > 0 {
            self.judged += 1;
        } else {
            self.too_short += 1;
        }
    }
}

impl fmt::Display for Exercise {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.judged {
            0 => write!(formatter, "not exercised")?,
            1 => write!(formatter, "exercised once ({} samples)", self.samples)?,
            times => write!(
                formatter,
                "exercised {times} times ({} samples)",
                self.samples
            )?,
        }
        if let Some(ms) = self.slowest_ms {
            write!(formatter, ", reported within {} s", ms.div_ceil(1000))?;
        }
        if self.too_short > 0 {
            write!(formatter, "; ended before the deadline: {}", self.too_short)?;
        }
        Ok(())
    }
}

/// What a run has shown about the signals, apart from violations.
#[derive(Clone, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Coverage {
    /// Empty if the signals were not observed.
    pub parts: Vec<Exercise>,
    /// Whether a Prometheus evaluated the alerts. Otherwise only `status` was judged.
    pub has_alerts: bool,
    /// Alerts that C9 did not judge, because no quiet period was as long as their window.
    pub long_window_alerts: Vec<String>,
}

impl Coverage {
    /// Why the run does not show that C8 and C9 hold; `None` if it tested every part.
    #[must_use]
    pub fn gap(&self) -> Option<&'static str> {
        if self.parts.is_empty() {
            Some("C8 and C9 were not checked: this kind of run does not observe the signals")
        } else if !self.has_alerts {
            Some("C8 and C9 were not checked for alerts: Prometheus is missing (make setup)")
        } else if self.parts.iter().any(|part| part.judged == 0) {
            Some("Parts of C8 and C9 were not exercised")
        } else {
            None
        }
    }
}

pub(crate) fn judge(observed: &Observations, findings: &mut Findings) -> Coverage {
    let mut parts = unreported::judge(observed, findings);
    parts.extend(false_alarms::judge(observed, findings));
    Coverage {
        parts,
        has_alerts: observed.rules.is_some(),
        long_window_alerts: false_alarms::long_window_alerts(observed),
    }
}
