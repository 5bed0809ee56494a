//! `load run` measures, and `load report` writes the results into a document.

#![allow(clippy::print_stdout, reason = "the output of a command")]

use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, ensure};
use clap::{Parser, Subcommand, ValueEnum as _};
use load::plan::Plan;
use load::record::{Record, Results};
use load::report;
use load::run::{Run, Series};
use load::system::System;
use tokio::runtime::{Builder, Runtime};

/// Compares Chatterbox with etcd, RabbitMQ, NATS and mosquitto.
#[derive(Parser)]
struct Cli {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    /// Measure, and write results.json and tables.md into a folder.
    Run {
        /// Take a few minutes instead of an hour or two.
        #[arg(long)]
        quick: bool,
        /// Folder for the results.
        #[arg(long, default_value = "target/bench")]
        out: PathBuf,
        /// Series to run; all by default.
        #[arg(long, value_delimiter = ',')]
        series: Vec<Series>,
        /// Systems to measure; all installed ones by default.
        #[arg(long, value_delimiter = ',')]
        systems: Vec<System>,
        /// Keep the earlier results of other series in `out`.
        #[arg(long)]
        keep: bool,
        /// Number of rounds of the interleaved series.
        #[arg(long)]
        rounds: Option<usize>,
    },
    /// Write a summary between the markers of a document, and the results beside it.
    Report {
        /// Folder of a run.
        #[arg(long, default_value = "target/bench")]
        from: PathBuf,
        /// Document to update.
        #[arg(long, default_value = "docs/benchmarks.md")]
        document: PathBuf,
    },
    /// Run a node of the bare log.
    #[command(hide = true)]
    BareNode {
        file: PathBuf,
        index: usize,
        ports: Vec<u16>,
    },
}

fn main() -> Result<()> {
    match Cli::parse().command {
        Command::Run {
            quick,
            out,
            series,
            systems,
            keep,
            rounds,
        } => {
            let mut plan = if quick { Plan::quick() } else { Plan::full() };
            plan.rounds = rounds.unwrap_or(plan.rounds);
            let series = if series.is_empty() {
                Series::value_variants().to_vec()
            } else {
                series
            };
            let before = if keep {
                Results::read(&out.join("results.json"))?
            } else {
                Results::default()
            };
            let now = Runtime::new()?.block_on(run(plan, &series, &systems))?;
            write_out(&before.replaced_by(now), &out)
        }
        Command::Report { from, document } => write_into(&from, &document),
        Command::BareNode { file, index, ports } => {
            let runtime = Builder::new_current_thread().enable_all().build()?;
            runtime.block_on(load::bare::run(&file, index, &ports))
        }
    }
}

async fn run(plan: Plan, series: &[Series], wanted: &[System]) -> Result<Results> {
    let mut results = Results {
        machine: load::machine::describe(),
        ..Results::default()
    };
    let mut systems = Vec::new();
    for &system in System::value_variants() {
        if !wanted.is_empty() && !wanted.contains(&system) {
            continue;
        }
        match system.subject() {
            Ok(subject) => {
                println!("{}: {}", subject.version, subject.durability);
                results.subjects.push(subject);
                systems.push(system);
            }
            Err(error) => {
                println!("skipped: {error:#}");
                results.skipped.push(format!("{error:#}"));
            }
        }
    }
    let mut run = Run {
        plan,
        systems,
        results,
        on_record: print_record,
    };
    run.all(series).await;
    let results = run.results;
    for text in &results.skipped {
        println!("skipped: {text}");
    }
    ensure!(!results.records.is_empty(), "nothing was measured");
    Ok(results)
}

fn write_out(results: &Results, out: &Path) -> Result<()> {
    std::fs::create_dir_all(out)?;
    results.write(&out.join("results.json"))?;
    std::fs::write(out.join("tables.md"), report::markdown(results))?;
    println!("written: {}", out.join("tables.md").display());
    Ok(())
}

fn print_record(record: &Record) {
    let cell = &record.cell;
    let mut line = format!(
        "{:<10} {:<11} {} voters {:>5} bytes at {:>8}, round {}:",
        cell.series, cell.system, cell.replicas, cell.bytes, cell.level, record.round
    );
    for (name, value) in &record.figures {
        line.push_str(&format!(" {name} {}", report::rounded(*value)));
    }
    println!("{line}");
}

fn write_into(from: &Path, document: &Path) -> Result<()> {
    let results = Results::read(&from.join("results.json"))?;
    let text = std::fs::read_to_string(document)
        .with_context(|| format!("read {}", document.display()))?;
    let folder = document.parent().unwrap_or_else(|| Path::new("."));
    let images = folder.join("images/benchmarks");
    std::fs::create_dir_all(&images)?;
    let summary = report::summary(&results);
    std::fs::write(document, report::replace(&text, &summary)?)?;
    results.write(&images.join("results.json"))?;
    println!("written: {}", document.display());
    Ok(())
}
