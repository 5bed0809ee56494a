//! The measurements, as tests/bench reads them.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context, Result};
use hdrhistogram::Histogram;
use serde::Serialize;

use crate::limits::LATENCY_MAX_US;
use crate::proc::Usage;
use crate::system::System;

/// In microseconds, with three significant digits.
pub type Latencies = Histogram<u64>;

/// An empty histogram.
pub fn latencies() -> Result<Latencies> {
    Histogram::new_with_bounds(1, LATENCY_MAX_US, 3).context("bounds of the histogram")
}

/// The figures of one measurement.
#[derive(Debug, Serialize)]
pub struct Record {
    workload: String,
    system: &'static str,
    /// Starts at 1.
    round: u32,
    /// By name, which ends with the unit.
    pub figures: BTreeMap<String, f64>,
}

impl Record {
    #[must_use]
    pub fn new(workload: &str, system: System, round: u32) -> Self {
        Self {
            workload: workload.to_owned(),
            system: system.name(),
            round,
            figures: BTreeMap::new(),
        }
    }

    pub fn set(&mut self, name: &str, value: f64) {
        self.figures.insert(name.to_owned(), value);
    }

    pub fn set_latencies(&mut self, latencies: &Latencies) {
        for (name, quantile) in [("p50_us", 0.5), ("p99_us", 0.99)] {
            self.set(name, latencies.value_at_quantile(quantile) as f64);
        }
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

#[derive(Debug, Default, Serialize)]
pub struct Results {
    /// By the name of the system.
    pub versions: BTreeMap<&'static str, String>,
    /// What could not be measured, and why.
    problems: BTreeSet<String>,
    records: Vec<Record>,
}

impl Results {
    /// Also prints the records, to show progress.
    pub fn add(&mut self, records: impl IntoIterator<Item = Record>) {
        for record in records {
            let Record {
                workload,
                system,
                round,
                figures,
            } = &record;
            let figures = figures
                .iter()
                .map(|(name, value)| format!(" {name}={value:.1}"));
            eprintln!(
                "round {round}, {system}, {workload}:{}",
                String::from_iter(figures)
            );
            self.records.push(record);
        }
    }

    pub fn add_problem(&mut self, error: &anyhow::Error) {
        eprintln!("not measured: {error:#}");
        self.problems.insert(format!("{error:#}"));
    }
}
