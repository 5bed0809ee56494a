//! The few figures that the README shows.

use std::fmt::Write as _;

use super::goals::commits;
use super::sources::hardware;
use super::table::{CHATTERBOX, rounded};
use crate::record::{Cell, Origin, Results};
use crate::series::chat::Load;
use crate::system::System;

/// The length of a date.
const TO_DAY: usize = "2000-01-01".len();

/// A list of those figures that the results have.
#[must_use]
pub fn headlines(results: &Results) -> String {
    let lines = lines(results);
    let Some(latest) = lines
        .iter()
        .map(|(run, _)| *run)
        .max_by_key(|run| &run.began)
    else {
        return String::new();
    };
    let mut out = format!(
        "These [benchmarks](docs/benchmarks.md) ran three replicas and the load generator on one machine\n({}) on {}:\n\n",
        hardware(latest),
        day(latest)
    );
    for (run, line) in lines {
        let _ = write!(out, "- {line}");
        if run != latest {
            let _ = write!(out, " (separate run on {}", day(run));
            if hardware(run) != hardware(latest) {
                let _ = write!(out, " on {}", hardware(run));
            }
            out.push(')');
        }
        out.push('\n');
    }
    out + "\n"
}

fn day(run: &Origin) -> &str {
    run.began.get(..TO_DAY).unwrap_or(&run.began)
}

fn lines(results: &Results) -> Vec<(&Origin, String)> {
    let line = |ours: &Cell, other: Option<Cell>, figure, unit: f64, text: &str| {
        let value = |cell| Some(rounded(results.median(cell, figure)? * unit));
        let mut line = format!("{} {text}", value(ours)?);
        if let Some(other) = &other
            && results.are_of_one_run(ours, other)
            && let Some(value) = value(other)
        {
            let _ = write!(line, " ({}: {value})", other.system);
        }
        Some((results.origin(ours)?, line))
    };
    let chat = |load: Load, figure, unit, text| {
        let ejabberd = Some(load.cell(System::Ejabberd));
        line(&load.cell(System::Chatterbox), ejabberd, figure, unit, text)
    };
    let [ours, etcd] =
        [CHATTERBOX, System::Etcd.name()].map(|system| commits(results, system, 256));
    let mut cells = results.records.iter().map(|record| &record.cell);
    let failover = cells.find(|cell| cell.series == "failover" && cell.system == CHATTERBOX);
    let pause = "ms from `kill -9` of the leader to the next acknowledgement";
    let lines = [
        chat(
            Load::Alone,
            "p50_us",
            1e-3,
            "ms median latency in a room of 10",
        ),
        chat(
            Load::Alone,
            "p99_us",
            1e-3,
            "ms p99 latency in a room of 10",
        ),
        chat(
            Load::Senders,
            "per_s",
            1.0,
            "messages per second from 50 users in five rooms",
        ),
        line(
            &ours,
            Some(etcd),
            "per_s",
            1.0,
            "messages per second sent directly to the leader, with 256 in flight",
        ),
        chat(Load::Idle, "pss_mib", 1.0, "MiB of memory when idle"),
        chat(Load::Idle, "cpu_percent", 1.0, "% of a core when idle"),
        failover.and_then(|cell| line(cell, None, "gap_p50_us", 1e-3, pause)),
    ];
    lines.into_iter().flatten().collect()
}
