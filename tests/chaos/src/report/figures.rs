//! The content of the report without its format: the verdict, the key figures, the faults by kind.
//! The page and the Markdown tables share it.

use super::words::{counted, date, length, moment, number};
use crate::record::{Fault, Outcome, Record};

/// The verdict of a run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Conclusion {
    /// No claim was violated, and messages were acknowledged.
    Passed,
    /// No claim was violated, but no message was acknowledged, so the run proves nothing.
    Inconclusive,
    /// At least one claim was violated.
    Violated,
}

impl Conclusion {
    pub(super) fn of(record: &Record) -> Self {
        if !record.verdict.violations.is_empty() {
            Self::Violated
        } else if record.verdict.acknowledged == 0 {
            Self::Inconclusive
        } else {
            Self::Passed
        }
    }

    pub(super) const fn class(self) -> &'static str {
        match self {
            Self::Passed => "passed",
            Self::Inconclusive => "inconclusive",
            Self::Violated => "violated",
        }
    }
}

/// The verdict in one line.
pub(super) fn headline(record: &Record) -> String {
    match Conclusion::of(record) {
        Conclusion::Passed => "Passed: no violation".to_owned(),
        Conclusion::Inconclusive => "Inconclusive: no message was acknowledged".to_owned(),
        Conclusion::Violated => {
            let count = record.verdict.violations.len();
            format!("Failed: {}", counted(count, "violation", "violations"))
        }
    }
}

/// The run in one sentence, followed by any claims that it did not test.
pub(super) fn summary(record: &Record) -> String {
    let installed = of_outcome(&record.faults, Outcome::Installed);
    let gap = record.verdict.health.gap();
    let gap = gap.map(|gap| format!(" {gap}.")).unwrap_or_default();
    format!(
        "{} messages acknowledged in {} under {} ({} of the nemesis in all), {}.{gap}",
        number(record.verdict.acknowledged),
        length(record.length_ms),
        counted(installed, "installed fault", "installed faults"),
        counted(record.faults.len(), "step", "steps"),
        counted(replacements(record), "replacement", "replacements"),
    )
}

pub(crate) fn of_outcome(faults: &[Fault], outcome: Outcome) -> usize {
    faults.iter().filter(|f| f.outcome == outcome).count()
}

/// The name of an outcome, which is also its CSS class.
pub(super) const fn outcome_word(outcome: Outcome) -> &'static str {
    match outcome {
        Outcome::Installed => "installed",
        Outcome::Skipped => "skipped",
        Outcome::Indeterminate => "indeterminate",
    }
}

fn replacements(record: &Record) -> usize {
    let marks = record.marks.iter();
    marks.filter(|mark| mark.kind == "replacement").count()
}

/// The nearest-rank percentile; `None` if there are no values.
fn percentile(values: &[u64], percent: usize) -> Option<u64> {
    let mut sorted = values.to_vec();
    sorted.sort_unstable();
    (!sorted.is_empty()).then(|| crate::figures::percentile(&sorted, percent))
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Tally {
    pub(crate) kind: String,
    pub(crate) installed: usize,
    pub(crate) skipped: usize,
    pub(crate) indeterminate: usize,
}

/// The distinct kinds in the order of their first appearance.
pub(super) fn kinds<'a>(all: impl Iterator<Item = &'a String>) -> Vec<&'a str> {
    let mut kinds = Vec::new();
    for kind in all.map(String::as_str) {
        if !kinds.contains(&kind) {
            kinds.push(kind);
        }
    }
    kinds
}

pub(crate) fn tallies(faults: &[Fault]) -> Vec<Tally> {
    let count = |kind: &str, outcome| {
        let same = faults.iter().filter(|f| f.kind == kind);
        same.filter(|f| f.outcome == outcome).count()
    };
    let row = |kind: &str| Tally {
        kind: kind.to_owned(),
        installed: count(kind, Outcome::Installed),
        skipped: count(kind, Outcome::Skipped),
        indeterminate: count(kind, Outcome::Indeterminate),
    };
    let kinds = kinds(faults.iter().map(|fault| &fault.kind));
    kinds.into_iter().map(row).collect()
}

/// A table of plain text, which each format escapes.
pub(super) struct Table {
    pub(super) title: &'static str,
    pub(super) heads: Vec<&'static str>,
    pub(super) rows: Vec<Vec<String>>,
}

fn table<const COLUMNS: usize>(
    title: &'static str,
    heads: [&'static str; COLUMNS],
    rows: impl Iterator<Item = [String; COLUMNS]>,
) -> Table {
    Table {
        title,
        heads: heads.into(),
        rows: rows.map(Vec::from).collect(),
    }
}

pub(super) fn violations(record: &Record) -> Table {
    let violations = record.verdict.violations.iter();
    let rows = violations.map(|one| [one.kind.clone(), one.words.clone()]);
    table("Violations", ["Kind", "Evidence"], rows)
}

/// The tables that follow the violations.
pub(super) fn tables(record: &Record) -> [Table; 5] {
    let figures = key_figures(record).into_iter();
    let figures = figures.map(|(name, value)| [name.to_owned(), value]);
    let tallies = tallies(&record.faults).into_iter().map(|row| {
        let counts = [row.installed, row.skipped, row.indeterminate];
        let [installed, skipped, indeterminate] = counts.map(|count| count.to_string());
        [row.kind, installed, skipped, indeterminate]
    });
    let faults = record.faults.iter().enumerate().map(|(index, fault)| {
        [
            (index + 1).to_string(),
            moment(fault.from_ms),
            moment(fault.to_ms),
            fault.kind.clone(),
            fault.target.clone(),
            outcome_word(fault.outcome).to_owned(),
            fault.words.clone(),
        ]
    });
    let marks = record.marks.iter();
    let marks = marks.map(|mark| [moment(mark.at_ms), mark.kind.clone(), mark.words.clone()]);
    let tally_heads = ["Kind", "Installed", "Skipped", "Indeterminate"];
    let fault_heads = ["#", "From", "To", "Kind", "Target", "Outcome", "Details"];
    [
        table("Key figures", ["Figure", "Value"], figures),
        table(
            "Health signals",
            ["Claim", "Result"],
            health(record).into_iter(),
        ),
        table("Faults by kind", tally_heads, tallies),
        table("Faults", fault_heads, faults),
        table("Cluster events", ["At", "Kind", "Details"], marks),
    ]
}

/// How often each part of the claims about the health signals was exercised, and what was left out.
pub(crate) fn health(record: &Record) -> Vec<[String; 2]> {
    let health = &record.verdict.health;
    let parts = health.parts.iter();
    let mut rows: Vec<_> = parts
        .map(|one| [one.part.to_string(), one.to_string()])
        .collect();
    if !health.long_window_alerts.is_empty() {
        let alerts = health.long_window_alerts.join(", ");
        let words =
            format!("not judged, because no quiet period outlasted their windows: {alerts}");
        rows.push(["C9, alerts over long windows".to_owned(), words]);
    }
    rows
}

fn key_figures(record: &Record) -> Vec<(&'static str, String)> {
    let verdict = &record.verdict;
    let gaps: Vec<u64> = record.failovers.iter().map(|f| f.gap_ms).collect();
    let of_gaps = |percent| match percentile(&gaps, percent) {
        Some(gap) => format!("{} (of {})", length(gap), gaps.len()),
        None => "no leader was killed".to_owned(),
    };
    let mean = verdict.acknowledged as f64 * 1_000.0 / record.length_ms.max(1) as f64;
    let faults = format!(
        "{} installed, {} skipped, {} indeterminate",
        of_outcome(&record.faults, Outcome::Installed),
        of_outcome(&record.faults, Outcome::Skipped),
        of_outcome(&record.faults, Outcome::Indeterminate),
    );
    let cluster = format!(
        "{}, {}, {} in {}",
        counted(record.replicas as usize, "voter", "voters"),
        counted(record.gateways as usize, "gateway", "gateways"),
        counted(record.clients as usize, "client", "clients"),
        counted(record.rooms as usize, "room", "rooms"),
    );
    let mut figures = vec![
        ("Messages sent", number(verdict.sent)),
        ("Acknowledged", number(verdict.acknowledged)),
        ("Acknowledged per second, mean", number(mean.round() as u64)),
        ("Refused", number(verdict.refused)),
        ("Unknown at the end", number(verdict.unknown)),
        ("Events received by clients", number(verdict.shown)),
        ("Log rows compared", number(verdict.rows)),
        ("Faults", faults),
        ("Replacements", replacements(record).to_string()),
        ("Destroyed", record.casualties()),
        ("Longest pause", length(verdict.longest_pause_ms)),
        ("Failover gap, median", of_gaps(50)),
        ("Failover gap, p99", of_gaps(99)),
        ("Longest wait of a client", length(verdict.longest_gap_ms)),
        ("Length", length(record.length_ms)),
        ("Cluster", cluster),
        ("Mode", record.mode.clone()),
        ("Seed", record.seed.to_string()),
        ("Version", record.version.clone()),
        ("Began", date(&record.began)),
    ];
    figures.extend(verdict.features.lines());
    figures
}
