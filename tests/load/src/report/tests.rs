//! The rendered reports contain the measured figures.

use super::*;
use crate::record::{Cell, Record, Subject};
use crate::run::GOAL_COMMIT;
use crate::series::chat::Load;
use crate::system::System;

const FIRST: &str = "2030-01-01 10:00:00";
const SECOND: &str = "2030-02-02 10:00:00";

/// The results of one run.
fn run(began: &str, mut records: Vec<Record>) -> Results {
    for record in &mut records {
        began.clone_into(&mut record.run);
    }
    let subjects = ["Chatterbox", "ejabberd", "etcd"].map(|system| Subject {
        system: system.to_owned(),
        version: format!("{system} v1.2"),
        durability: String::new(),
    });
    let origin = Origin {
        began: began.to_owned(),
        command: "make bench".to_owned(),
        machine: vec!["2 cores".to_owned()],
        subjects: subjects.into(),
        skipped: vec!["NATS is not\ninstalled".to_owned()],
    };
    Results {
        runs: vec![origin],
        records,
    }
}

/// A record for each value, in successive rounds.
fn rounds(cell: &Cell, figure: &str, values: &[f64]) -> Vec<Record> {
    let record = |(round, value): (usize, &f64)| {
        let mut record = Record::new(cell.clone(), round);
        record.set(figure, *value);
        record
    };
    (1..).zip(values).map(record).collect()
}

fn alone(system: System, medians_us: &[f64]) -> Vec<Record> {
    rounds(&Load::Alone.cell(system), "p50_us", medians_us)
}

#[track_caller]
fn assert_contains(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "`{part}` is not in:\n{text}");
    }
}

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
    run(
        FIRST,
        vec![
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
    )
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
    assert!(text.contains("- NATS is not installed"), "{text}");
    assert!(text.contains("Not measured in this run."), "{text}");
}

/// A round in which the machine was slow for both systems must not widen the spread.
#[test]
fn compares_ratios_of_the_same_round_with_their_goals() {
    let per_s = |system, values| rounds(&Load::Senders.cell(system), "per_s", values);
    let idle = Load::Idle.cell(System::Chatterbox);
    let records = [
        alone(System::Chatterbox, &[2000.0, 8000.0, 2500.0]),
        alone(System::Ejabberd, &[3000.0, 10_000.0, 5000.0]),
        per_s(System::Chatterbox, &[3000.0]),
        per_s(System::Ejabberd, &[1000.0]),
        rounds(&idle, "cpu_percent", &[0.5, 1.5, 0.75]),
    ];
    assert_contains(
        &summary(&run(FIRST, records.concat())),
        &[
            "median, ms | 2.50 | 5 | 1.50 | 1.25 – 2 | 3 | ≥ 1.3 | met |",
            "per second | 3,000 | 1,000 | 3 | 3 – 3 | 1 | ≥ 5 | **missed** |",
            "% of a core | 0.75 | | 0.75 | 0.50 – 1.50 | 3 | ≤ 1 | met |",
            "syncs | – | – | – | – | 0 | ≤ 6 | not measured |",
            "| median, ms | 2.50 | 5 |",
            "Left out: NATS is not.",
        ],
    );
}

#[test]
fn divides_no_figures_of_different_runs_and_names_both() {
    let first = run(
        FIRST,
        [
            alone(System::Chatterbox, &[4000.0]),
            alone(System::Ejabberd, &[3000.0]),
        ]
        .concat(),
    );
    let results = first.replaced_by(run(SECOND, alone(System::Chatterbox, &[2000.0])));
    assert_contains(
        &summary(&results),
        &[
            "median, ms | – | – | – | – | 0 | ≥ 1.3 | not measured |",
            "| median, ms | 2 | 3 |",
            "come from 2 runs",
            "2030-01-01 10:00 UTC on 2 cores: ejabberd 1.2.",
            "2030-02-02 10:00 UTC on 2 cores: Chatterbox 1.2.",
        ],
    );
    assert!(!headlines(&results).contains("ejabberd"));
}

#[test]
fn the_goals_take_the_latest_commits_and_keep_the_table_of_all_systems() {
    let commits = |series, ours| {
        vec![
            record(series, "Chatterbox", 256, &[("per_s", ours)]),
            record(series, "etcd", 256, &[("per_s", 1000.0)]),
        ]
    };
    let results = run(FIRST, commits("commit", 2000.0))
        .replaced_by(run(SECOND, commits(GOAL_COMMIT, 4000.0)));
    assert_contains(
        &summary(&results),
        &["256 in flight vs etcd, messages per second | 4,000 | 1,000 | 4 |"],
    );
    assert!(!summary(&results).contains("| messages per second, 256 in flight |"));
    let results = run(FIRST, commits(GOAL_COMMIT, 4000.0))
        .replaced_by(run(SECOND, commits("commit", 2000.0)));
    assert_contains(
        &summary(&results),
        &[
            "vs etcd, messages per second | 2,000 | 1,000 | 2 |",
            "| messages per second, 256 in flight | 2,000 | 1,000 |",
        ],
    );
}

#[test]
fn a_headline_of_an_earlier_run_says_so() {
    let pause = record("failover", "Chatterbox", 3, &[("gap_p50_us", 407_000.0)]);
    let latest = [
        alone(System::Chatterbox, &[2500.0]),
        alone(System::Ejabberd, &[3400.0]),
    ];
    let text = headlines(&run(FIRST, vec![pause]).replaced_by(run(SECOND, latest.concat())));
    assert_contains(
        &text,
        &[
            "(2 cores) on 2030-02-02",
            "- 2.50 ms median latency in a room of 10 (ejabberd: 3.40)\n",
            "- 407 ms from `kill -9` of the leader to the next acknowledgement (separate run on 2030-01-01)\n",
        ],
    );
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
