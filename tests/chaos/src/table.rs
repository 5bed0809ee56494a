//! The summary of a run for the terminal.

use std::fmt::Write as _;

use crate::figures::percentile;
use crate::record::{Outcome, Record};
use crate::report::figures::{health, of_outcome, tallies};

#[must_use]
pub fn table(record: &Record) -> String {
    let mut text = String::new();
    // Writing to a string cannot fail.
    let _ = writeln!(
        text,
        "\n{:<22} {:>9} {:>8} {:>14}",
        "fault", "installed", "skipped", "indeterminate"
    );
    let faults = &record.faults;
    let mut rows = tallies(faults);
    rows.sort_unstable_by(|one, other| one.kind.cmp(&other.kind));
    for row in &rows {
        let _ = writeln!(
            text,
            "{:<22} {:>9} {:>8} {:>14}",
            row.kind, row.installed, row.skipped, row.indeterminate
        );
    }
    let all = |outcome| of_outcome(faults, outcome);
    let _ = writeln!(
        text,
        "{:<22} {:>9} {:>8} {:>14}\n",
        "all",
        all(Outcome::Installed),
        all(Outcome::Skipped),
        all(Outcome::Indeterminate)
    );
    figures(&mut text, record);
    for violation in &record.verdict.violations {
        let _ = writeln!(text, "VIOLATION {}: {}", violation.kind, violation.words);
    }
    let verdict = match (record.verdict.violations.len(), record.verdict.health.gap()) {
        (0, None) => "All claims held.".to_owned(),
        (0, Some(gap)) => format!("No claim was violated. {gap}."),
        (count, _) => format!("{count} violations."),
    };
    let _ = writeln!(text, "{verdict}");
    text
}

fn figures(text: &mut String, record: &Record) {
    let verdict = &record.verdict;
    let count = |kind: &str| record.marks.iter().filter(|mark| mark.kind == kind).count();
    let load = format!(
        "{:.1} min, {} clients, {} rooms",
        minutes(record.length_ms),
        record.clients,
        record.rooms
    );
    let messages = format!(
        "{} sent, {} acknowledged, {} refused, {} unanswered",
        verdict.sent, verdict.acknowledged, verdict.refused, verdict.unknown
    );
    let cluster = format!(
        "{} elections, {} suspicions, {} voter changes",
        count("election"),
        count("suspicion"),
        count("replacement")
    );
    let checked = format!(
        "{} received events, {} log rows",
        verdict.shown, verdict.rows
    );
    let lines = [
        ("load", load),
        ("messages", messages),
        ("checked", checked),
        ("latency", latency(record)),
        ("cluster", cluster),
        ("destroyed", record.casualties()),
        ("failover", failover(record)),
        (
            "longest pause",
            format!(
                "{} ms in which no client was acknowledged",
                verdict.longest_pause_ms
            ),
        ),
        (
            "longest wait",
            format!("{} ms for one message", verdict.longest_gap_ms),
        ),
    ];
    for (name, words) in lines {
        let _ = writeln!(text, "{name:<14} {words}");
    }
    for (name, words) in verdict.features.lines() {
        let _ = writeln!(text, "{:<14} {words}", name.to_lowercase());
    }
    for [part, words] in health(record) {
        let _ = writeln!(text, "{part}: {words}");
    }
}

fn latency(record: &Record) -> String {
    let medians = record.samples.iter().map(|sample| sample.p50_us);
    let mut medians: Vec<u64> = medians.filter(|us| *us > 0).collect();
    medians.sort_unstable();
    let median = percentile(&medians, 50);
    format!("{median} us (median of the medians of all seconds)")
}

fn failover(record: &Record) -> String {
    let gaps = record.failovers.iter().map(|failover| failover.gap_ms);
    let mut gaps: Vec<u64> = gaps.collect();
    gaps.sort_unstable();
    format!(
        "{} leaders killed; gap median {} ms, p99 {} ms, longest {} ms",
        gaps.len(),
        percentile(&gaps, 50),
        percentile(&gaps, 99),
        gaps.last().copied().unwrap_or(0)
    )
}

#[allow(clippy::cast_precision_loss, reason = "a week of milliseconds fits")]
fn minutes(ms: u64) -> f64 {
    ms as f64 / 60_000.0
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::{Fault, Verdict, Violation};

    fn record() -> Record {
        let fault = |kind: &str, outcome| Fault {
            kind: kind.to_owned(),
            target: String::new(),
            from_ms: 0,
            to_ms: 0,
            outcome,
            words: String::new(),
        };
        Record {
            command: String::new(),
            mode: "local".to_owned(),
            seed: 1,
            began: String::new(),
            version: String::new(),
            length_ms: 60_000,
            replicas: 5,
            gateways: 2,
            clients: 3,
            rooms: 4,
            samples: Vec::new(),
            faults: vec![
                fault("kill", Outcome::Installed),
                fault("kill", Outcome::Skipped),
                fault("pause", Outcome::Installed),
            ],
            marks: Vec::new(),
            failovers: Vec::new(),
            verdict: Verdict::default(),
        }
    }

    #[test]
    fn reports_killed_and_replaced_pods_and_the_longest_pause() {
        let mut record = record();
        "k8s".clone_into(&mut record.mode);
        record.verdict = Verdict {
            killed: 9,
            replaced: 3,
            voters_replaced: 2,
            longest_pause_ms: 740,
            ..Verdict::default()
        };
        let text = table(&record);
        assert!(text.contains("pods: 9 killed, 3 replaced with a new disk; voters replaced: 2"));
        assert!(text.contains("longest pause  740 ms"), "{text}");
    }

    #[test]
    fn lists_all_faults_and_violations() {
        let mut record = record();
        let text = table(&record);
        let row = |name: &str, text: &str| {
            let line = text
                .lines()
                .find(|line| line.starts_with(name))
                .unwrap_or_default();
            line.split_whitespace()
                .skip(1)
                .map(str::to_owned)
                .collect::<Vec<_>>()
        };
        assert_eq!(row("kill", &text), ["1", "1", "0"]);
        assert_eq!(row("all", &text), ["2", "1", "0"]);
        assert!(text.contains("No claim was violated. C8 and C9 were not checked"));
        record.verdict.violations.push(Violation {
            kind: "lost".to_owned(),
            words: "message 7".to_owned(),
        });
        let text = table(&record);
        assert!(text.contains("VIOLATION lost: message 7") && !text.contains("No claim"));
    }
}
