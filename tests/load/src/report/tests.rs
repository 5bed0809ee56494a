//! The rendered reports contain the measured figures.

use super::*;
use crate::record::{Cell, Record};

fn record(series: &str, system: &str, level: u64, figures: &[(&str, f64)]) -> Record {
    let cell = Cell {
        series: series.to_owned(),
        system: system.to_owned(),
        replicas: 3,
        bytes: 128,
        level,
    };
    let mut record = Record::new(cell, 1);
    for (name, value) in figures {
        record.set(name, *value);
    }
    record
}

fn results() -> Results {
    Results {
        skipped: vec!["etcd is not\ninstalled".to_owned()],
        records: vec![
            record("commit", "Chatterbox", 1000, &[("per_s", 30_000.0)]),
            record("commit", "etcd", 1000, &[("per_s", 10_000.0)]),
            record("commit", "etcd", 1, &[("per_s", 840.0)]),
            record(
                "open",
                "etcd",
                2000,
                &[
                    ("p50_us", 1_500.0),
                    ("p99_us", 15_000.0),
                    ("p99.9_us", 150_000.0),
                    ("overrun", 1.0),
                ],
            ),
        ],
        ..Results::default()
    }
}

/// A missing measurement must not look like a zero.
#[test]
fn tables_contain_figures_and_ratios() {
    let text = markdown(&results());
    assert!(text.contains("| Chatterbox | – | 30,000 |"), "{text}");
    assert!(text.contains("| etcd | 840 | 10,000 |"), "{text}");
    assert!(text.contains("| etcd | – | 3.00 |"), "{text}");
    assert!(
        text.contains("1.50 / 15.0 / 150 (cannot keep up)"),
        "{text}"
    );
    assert!(text.contains("- etcd is not installed"), "{text}");
    assert!(text.contains("Not measured in this run."), "{text}");
}

/// A round in which the machine was slow for both systems must not widen the spread.
#[test]
fn compares_ratios_of_the_same_round_with_their_goals() {
    let mut results = results();
    for (round, ours, theirs) in [(2, 5_000.0, 1_000.0), (3, 45_000.0, 10_000.0)] {
        for (system, per_s) in [
            ("Chatterbox", ours),
            ("etcd", theirs),
            ("bare log", theirs * 9.0),
        ] {
            let record = record("commit", system, 1000, &[("per_s", per_s)]);
            results.records.push(Record { round, ..record });
        }
    }
    let text = markdown(&results);
    for row in [
        "etcd, 128 bytes, 1,000 in flight | 4.50 | 3.00 – 5.00 | ≥ 4.00 | yes | 9.00 |",
        "etcd, 128 bytes, 1 in flight | – | – | – | not measured |",
    ] {
        assert!(text.contains(row), "{text}");
    }
}

#[test]
fn summarises_commits_and_deliveries() {
    let mut results = results();
    let mut fanout = record("fanout", "NATS", 100, &[("deliveries_per_s", 5_000.0)]);
    fanout.cell.replicas = 1;
    results.records.push(fanout);
    let text = summary(&results);
    assert!(text.contains("| NATS | 5,000 |"), "{text}");
    assert!(
        text.contains("| Three voters, 128 bytes | Chatterbox | etcd |"),
        "{text}"
    );
    assert!(
        text.contains("1,000 in flight | 30,000 | 10,000 |"),
        "{text}"
    );
    assert!(text.contains("p99, ms | – | 15 |"), "{text}");
}

#[test]
fn replaces_only_the_text_between_the_markers() {
    let document = format!("before\n{BEGIN}\nold\n{END}\nafter\n");
    let text = replace(&document, "new\n").unwrap();
    assert_eq!(text, format!("before\n{BEGIN}\n\nnew\n{END}\nafter\n"));
    assert!(replace("no marks", "new").is_err());
}

#[test]
fn separates_thousands() {
    let pairs = [
        (7, "7"),
        (840, "840"),
        (1_000, "1,000"),
        (1_234_567, "1,234,567"),
    ];
    for (value, text) in pairs {
        assert_eq!(grouped(value), text);
    }
    assert_eq!(
        [ms(370.0), ms(25_000.0), ms(220_000.0)],
        ["0.37", "25.0", "220"]
    );
}
