//! The kinds of violations, and a bounded list of those that were found.

use std::collections::BTreeMap;
use std::fmt;

use serde::{Deserialize, Serialize};

use crate::limits::EXAMPLES_MAX;

/// The ways in which a claim can be violated.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Kind {
    /// An acknowledged message is missing in its room or in all logs (C2, C4).
    Lost,
    /// One message has two places (C2).
    Duplicated,
    /// Messages are not in the order of their author, of the log, or of the connection.
    Reordered,
    /// A message was shown that was never sent like this. Its author, text or room is different, it
    /// was shown before it was sent, or it was refused for good.
    Phantom,
    /// A `seq` or `msg_no` is missing (C1), or a page or replay is not contiguous (C3).
    Gap,
    /// Two different events were shown or acknowledged under one `seq` (C6).
    Moved,
    /// Something was acknowledged while a majority was dead, or is on too few nodes (C7).
    WithoutQuorum,
    /// A message that was known before another one was sent has the higher slot.
    RealTime,
    /// A client was shown less than before.
    WentBack,
    /// Two logs or states differ at one slot, or a state is damaged.
    Diverged,
    /// A reported unread count is wrong (C5).
    Miscounted,
    /// Two answers to one request exclude each other.
    Contradicted,
    /// `status` or the alerts did not report a problem in time (C8).
    Unreported,
    /// `status` or an alert reported a problem of a healthy cluster (C9).
    FalseAlarm,
    /// Evidence is missing. The claims may hold, but the run does not show it.
    Incomplete,
}

impl fmt::Display for Kind {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self {
            Self::Lost => "lost",
            Self::Duplicated => "duplicated",
            Self::Reordered => "reordered",
            Self::Phantom => "phantom",
            Self::Gap => "gap",
            Self::Moved => "moved",
            Self::WithoutQuorum => "without_quorum",
            Self::RealTime => "real_time",
            Self::WentBack => "went_back",
            Self::Diverged => "diverged",
            Self::Miscounted => "miscounted",
            Self::Contradicted => "contradicted",
            Self::Unreported => "unreported",
            Self::FalseAlarm => "false_alarm",
            Self::Incomplete => "incomplete",
        })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Violation {
    pub kind: Kind,
    /// What is wrong, and which records show it.
    pub description: String,
}

/// All violations of a run. They are all counted, but only the first of each kind are described.
#[derive(Debug, Default)]
pub(crate) struct Findings {
    counts: BTreeMap<Kind, u64>,
    examples: Vec<Violation>,
}

impl Findings {
    /// Adds a violation. `description` is not called once there are enough examples.
    pub(crate) fn add(&mut self, kind: Kind, description: impl FnOnce() -> String) {
        let count = self.counts.entry(kind).or_default();
        *count += 1;
        if *count <= EXAMPLES_MAX as u64 {
            let description = description();
            self.examples.push(Violation { kind, description });
        }
    }

    pub(crate) fn into_parts(mut self) -> (BTreeMap<Kind, u64>, Vec<Violation>) {
        self.examples.sort_by_key(|violation| violation.kind);
        (self.counts, self.examples)
    }
}
