//! The measurements, as they are stored in results.json.

use std::collections::BTreeMap;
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

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Results {
    /// One line per property of the machine and the run.
    pub machine: Vec<String>,
    pub subjects: Vec<Subject>,
    /// Systems and measurements that were skipped, with the reason.
    pub skipped: Vec<String>,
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

    /// Replaces the results of all series that `now` contains.
    #[must_use]
    pub fn replaced_by(mut self, now: Self) -> Self {
        let again = |series: &str| now.records.iter().any(|new| new.cell.series == series);
        self.records.retain(|old| !again(&old.cell.series));
        let of_series = |text: &String| text.split(' ').next().is_some_and(again);
        self.skipped.retain(|text| !of_series(text));
        if !self.records.is_empty() {
            let mut series: Vec<&str> =
                now.records.iter().map(|r| r.cell.series.as_str()).collect();
            series.dedup();
            let of_run = format!("measured separately: {}", series.join(", "));
            self.machine.push(of_run);
        }
        for text in now.machine {
            if !self.machine.contains(&text) {
                self.machine.push(text);
            }
        }
        for subject in now.subjects {
            if !self.subjects.contains(&subject) {
                self.subjects.push(subject);
            }
        }
        self.skipped.extend(now.skipped);
        self.records.extend(now.records);
        self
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
    fn a_new_run_replaces_only_its_own_series() {
        let of = |series: &str, value: f64, skipped: &str| {
            let mut record = Record::new(cell(), 1);
            series.clone_into(&mut record.cell.series);
            record.set("per_s", value);
            Results {
                records: vec![record],
                skipped: vec![skipped.to_owned()],
                ..Results::default()
            }
        };
        let before = of("commit", 1.0, "commit of etcd: broke");
        let before = before.replaced_by(of("fanout", 2.0, "fanout of NATS: broke"));
        let both = before.replaced_by(of("fanout", 3.0, "fanout of NATS: broke again"));
        let values: Vec<f64> = both.records.iter().map(|r| r.figures["per_s"]).collect();
        assert_eq!(values, [1.0, 3.0]);
        assert_eq!(
            both.skipped,
            ["commit of etcd: broke", "fanout of NATS: broke again"]
        );
        let text = "measured separately: fanout".to_owned();
        assert!(both.machine.contains(&text), "{:?}", both.machine);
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
