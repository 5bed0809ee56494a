//! The measurements, as they are stored in results.json.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::time::Duration;

use anyhow::{Context, Result};
use hdrhistogram::Histogram;
use serde::{Deserialize, Serialize};

use crate::limits::LATENCY_MAX_US;
use crate::proc::Usage;

/// In microseconds, with three significant digits.
pub type Latencies = Histogram<u64>;

/// An empty histogram.
pub fn latencies() -> Result<Latencies> {
    Histogram::new_with_bounds(1, LATENCY_MAX_US, 3).context("bounds of the histogram")
}

/// The parameters of a measurement.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Cell {
    /// Such as `commit`, `open`, `fanout` or `idle`.
    pub series: String,
    /// The name in the tables.
    pub system: String,
    /// Number of voters.
    pub replicas: usize,
    /// Length of a message.
    pub bytes: usize,
    /// Depends on the series: messages in flight, subscribers, connections or messages.
    pub level: u64,
}

impl Cell {
    #[must_use]
    pub fn new(series: &str, system: &str, replicas: usize, bytes: usize, level: u64) -> Self {
        Self {
            series: series.to_owned(),
            system: system.to_owned(),
            replicas,
            bytes,
            level,
        }
    }
}

/// Sorts the values and returns their median.
pub fn median(values: &mut [f64]) -> Option<f64> {
    values.sort_by(f64::total_cmp);
    let upper = *values.get(values.len() / 2)?;
    Some(f64::midpoint(values[(values.len() - 1) / 2], upper))
}

/// The figures of one measurement.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Record {
    #[serde(flatten)]
    pub cell: Cell,
    /// The [`Origin::began`] of its run.
    pub run: String,
    /// Starts at 1.
    pub round: usize,
    /// By name, which ends with the unit.
    pub figures: BTreeMap<String, f64>,
}

impl Record {
    #[must_use]
    pub fn new(cell: Cell, round: usize) -> Self {
        Self {
            cell,
            run: String::new(),
            round,
            figures: BTreeMap::new(),
        }
    }

    pub fn set(&mut self, name: &str, value: f64) {
        self.figures.insert(name.to_owned(), value);
    }

    pub fn set_ms(&mut self, name: &str, time: Duration) {
        self.set(name, time.as_secs_f64() * 1e3);
    }

    /// Adds the usual percentiles and the maximum.
    pub fn set_latencies(&mut self, prefix: &str, latencies: &Latencies) {
        for (name, quantile) in [("p50", 0.5), ("p99", 0.99), ("p99.9", 0.999)] {
            let value = latencies.value_at_quantile(quantile);
            self.set(&format!("{prefix}{name}_us"), value as f64);
        }
        self.set(&format!("{prefix}max_us"), latencies.max() as f64);
    }

    /// Adds the resources per message of the servers and of the generator.
    pub fn set_usage(&mut self, servers: Usage, generator: Usage, count: u64) {
        let count = count.max(1) as f64;
        self.set("server_us_per_message", servers.cpu_us as f64 / count);
        self.set("generator_us_per_message", generator.cpu_us as f64 / count);
        let written = servers.written_bytes as f64 / count;
        self.set("written_bytes_per_message", written);
    }
}

/// Describes a system of the run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Subject {
    /// The name in the tables.
    pub system: String,
    /// As its program reports it.
    pub version: String,
    /// What is on disk when it acknowledges a message.
    pub durability: String,
}

/// Describes a run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Origin {
    /// Date and time in UTC. It identifies the run, and sorts as the runs began.
    pub began: String,
    /// What repeats the run.
    pub command: String,
    /// One line per property of the machine, the hardware first.
    pub machine: Vec<String>,
    pub subjects: Vec<Subject>,
    /// Systems and measurements that were skipped, with the reason.
    pub skipped: Vec<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Results {
    pub runs: Vec<Origin>,
    pub records: Vec<Record>,
}

impl Results {
    pub fn read(path: &Path) -> Result<Self> {
        let text = std::fs::read_to_string(path)
            .with_context(|| format!("read {}: run `make bench` first", path.display()))?;
        serde_json::from_str(&text).with_context(|| format!("{} is no result", path.display()))
    }

    pub fn write(&self, path: &Path) -> Result<()> {
        let mut text = serde_json::to_string_pretty(self)?;
        text.push('\n');
        std::fs::write(path, text).with_context(|| format!("write {}", path.display()))
    }

    /// Replaces a system's records of a series if `now` has such records, and keeps all others.
    #[must_use]
    pub fn replaced_by(mut self, now: Self) -> Self {
        fn key(Record { cell, .. }: &Record) -> (&str, &str, usize) {
            (&cell.series, &cell.system, cell.replicas)
        }
        let again: BTreeSet<_> = now.records.iter().map(key).collect();
        self.records.retain(|old| !again.contains(&key(old)));
        self.records.extend(now.records);
        self.runs
            .retain(|old| now.runs.iter().all(|new| new.began != old.began));
        self.runs.extend(now.runs);
        self.runs
            .retain(|run| self.records.iter().any(|record| record.run == run.began));
        self
    }

    /// The run that has measured this cell.
    #[must_use]
    pub fn origin(&self, cell: &Cell) -> Option<&Origin> {
        let record = self.records.iter().find(|record| record.cell == *cell)?;
        self.runs.iter().find(|run| run.began == record.run)
    }

    /// Whether figures of these cells may be divided by each other: the machine's speed differs from
    /// run to run.
    #[must_use]
    pub fn are_of_one_run(&self, one: &Cell, other: &Cell) -> bool {
        self.origin(one) == self.origin(other)
    }

    /// The values of a figure by round.
    #[must_use]
    pub fn rounds(&self, cell: &Cell, figure: &str) -> BTreeMap<usize, f64> {
        let of_cell = self.records.iter().filter(|record| record.cell == *cell);
        of_cell
            .filter_map(|record| Some((record.round, *record.figures.get(figure)?)))
            .collect()
    }

    /// The median of a figure over all rounds.
    #[must_use]
    pub fn median(&self, cell: &Cell, figure: &str) -> Option<f64> {
        median(&mut Vec::from_iter(self.rounds(cell, figure).into_values()))
    }

    /// The lowest and the highest value of a figure over all rounds.
    #[must_use]
    pub fn spread(&self, cell: &Cell, figure: &str) -> Option<(f64, f64)> {
        let values = self.rounds(cell, figure).into_values();
        values.fold(None, |spread, value| match spread {
            None => Some((value, value)),
            Some((low, high)) => Some((value.min(low), value.max(high))),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cell() -> Cell {
        Cell {
            series: "commit".to_owned(),
            system: "etcd".to_owned(),
            replicas: 3,
            bytes: 128,
            level: 1,
        }
    }

    /// Other load on the machine may spoil a round.
    #[test]
    fn the_median_ignores_one_outlier() {
        let mut results = Results::default();
        assert_eq!(results.median(&cell(), "per_s"), None);
        for (round, value) in [(1, 100.0), (2, 5.0), (3, 102.0)] {
            let mut record = Record::new(cell(), round);
            record.set("per_s", value);
            results.records.push(record);
        }
        assert_eq!(results.median(&cell(), "per_s"), Some(100.0));
        assert_eq!(results.spread(&cell(), "per_s"), Some((5.0, 102.0)));
        results.records.pop();
        assert_eq!(results.median(&cell(), "per_s"), Some(52.5));
    }

    #[test]
    fn a_new_run_replaces_only_what_it_has_measured() {
        let run = |began: &str, cells: &[(&str, &str)]| Results {
            runs: vec![Origin {
                began: began.to_owned(),
                ..Origin::default()
            }],
            records: Vec::from_iter(cells.iter().map(|(series, system)| Record {
                run: began.to_owned(),
                ..Record::new(Cell::new(series, system, 3, 128, 1), 1)
            })),
        };
        let results = run(
            "a",
            &[("commit", "etcd"), ("commit", "NATS"), ("open", "etcd")],
        )
        .replaced_by(run("b", &[("commit", "etcd")]))
        .replaced_by(run("c", &[("commit", "etcd")]))
        .replaced_by(run("c", &[("commit", "etcd")]));
        let records = results.records.iter();
        let records = Vec::from_iter(records.map(|r| [&r.cell.series, &r.cell.system, &r.run]));
        assert_eq!(
            records,
            [
                ["commit", "NATS", "a"],
                ["open", "etcd", "a"],
                ["commit", "etcd", "c"]
            ]
        );
        assert_eq!(
            Vec::from_iter(results.runs.iter().map(|run| &run.began)),
            ["a", "c"]
        );
    }

    #[test]
    fn results_survive_a_round_trip_through_the_file() {
        let mut record = Record::new(cell(), 1);
        record.set("p99.9_us", 1.5);
        let results = Results {
            records: vec![record],
            ..Results::default()
        };
        let file = tempfile::NamedTempFile::new().unwrap();
        results.write(file.path()).unwrap();
        assert_eq!(Results::read(file.path()).unwrap(), results);
    }
}
