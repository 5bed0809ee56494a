//! The result of the checker.

use std::collections::BTreeMap;
use std::fmt;

use serde::Serialize;

use crate::facts::Facts;
use crate::health::Coverage;
use crate::limits::EXAMPLES_MAX;
use crate::violation::{Kind, Violation};

/// How much was checked. A verdict without evidence proves nothing.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Figures {
    pub clients: u64,
    /// Lines of all histories.
    pub lines: u64,
    /// Lines of unknown kinds.
    pub not_judged: u64,
    pub sent: u64,
    /// Retransmissions of messages.
    pub resent: u64,
    pub acknowledged: u64,
    /// Acknowledgements that were marked as duplicates (`dup`).
    pub dups: u64,
    /// Messages that were refused for good.
    pub refused: u64,
    /// Edits and deletions that were acknowledged.
    pub changed: u64,
    /// Reported unread counts that could be compared with the messages.
    pub recounted: u64,
    /// Messages without an answer. They may have been committed or not.
    pub unknown: u64,
    /// Messages without an answer that were committed.
    pub unknown_but_present: u64,
    /// Events received by clients. An event counts once for each client.
    pub shown: u64,
    pub connections: u64,
    /// Pages of history.
    pub pages: u64,
    /// Complete reads of a room from one gateway.
    pub full_reads: u64,
    /// Reports of a missing quorum, both as answers to a request and without one.
    pub no_quorum_reports: u64,
    /// Messages that were sent while a majority was dead.
    pub sent_in_outage: u64,
    /// Log rows that were compared.
    pub rows: u64,
    /// Messages and changes whose slots were confirmed by a log.
    pub located: u64,
    /// States that were compared with another one of the same slot.
    pub states: u64,
    /// The longest time from a message to its acknowledgement.
    pub longest_wait_us: u64,
    /// When that message was sent, in microseconds since the run began.
    pub longest_wait_from_us: u64,
}

/// The verdict on a run.
#[derive(Clone, Debug, Serialize)]
pub struct Report {
    pub figures: Figures,
    pub health: Coverage,
    /// The number of violations of each kind.
    pub counts: BTreeMap<Kind, u64>,
    /// The first violations of each kind, at most [`EXAMPLES_MAX`].
    pub violations: Vec<Violation>,
}

impl Report {
    pub(crate) fn new(facts: Facts) -> Self {
        let mut figures = facts.figures;
        figures.clients = facts.clients.len() as u64;
        let (counts, violations) = facts.findings.into_parts();
        Self {
            figures,
            health: facts.health,
            counts,
            violations,
        }
    }

    /// Whether no claim was violated.
    #[must_use]
    pub fn holds(&self) -> bool {
        self.counts.is_empty()
    }

    /// Whether there is a violation of this kind.
    #[must_use]
    pub fn found(&self, kind: Kind) -> bool {
        self.counts.contains_key(&kind)
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let n = &self.figures;
        writeln!(
            f,
            "{} histories, {} lines ({} of unknown kinds), {} connections",
            n.clients, n.lines, n.not_judged, n.connections
        )?;
        writeln!(
            f,
            "messages: {} sent, {} retransmitted, {} acknowledged ({} as duplicates), {} \
             refused, {} without an answer ({} of them committed)",
            n.sent, n.resent, n.acknowledged, n.dups, n.refused, n.unknown, n.unknown_but_present
        )?;
        writeln!(
            f,
            "{} events shown, {} pages, {} complete reads; {} log rows, {} messages located in \
             logs, {} equal states",
            n.shown, n.pages, n.full_reads, n.rows, n.located, n.states
        )?;
        writeln!(
            f,
            "{} acknowledged changes, {} unread counts checked; {} reports without a quorum, {} \
             messages sent during an outage, longest wait {} ms",
            n.changed,
            n.recounted,
            n.no_quorum_reports,
            n.sent_in_outage,
            n.longest_wait_us / 1000
        )?;
        for exercise in &self.health.parts {
            writeln!(f, "{}: {exercise}", exercise.part)?;
        }
        if self.holds() {
            return match self.health.gap() {
                Some(gap) => write!(f, "No claim was violated. {gap}."),
                None => write!(f, "All claims hold."),
            };
        }
        for (kind, count) in &self.counts {
            writeln!(f, "VIOLATION {kind}: {count}")?;
            let examples = self.violations.iter().filter(|one| one.kind == *kind);
            for example in examples {
                writeln!(f, "  {}", example.description)?;
            }
            if *count > EXAMPLES_MAX as u64 {
                writeln!(f, "  … and {} more", count - EXAMPLES_MAX as u64)?;
            }
        }
        write!(f, "The claims do not hold.")
    }
}
