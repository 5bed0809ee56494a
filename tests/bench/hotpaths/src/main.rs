//! The command `hotpaths`: counts the instructions of each path, and compares them with the
//! committed baseline.

#![allow(clippy::print_stdout, reason = "a command prints its results")]

use std::collections::BTreeMap;
use std::path::PathBuf;

use anyhow::{Result, ensure};
use clap::{Parser, Subcommand};
use hotpaths::{Hotpath, baseline, count, verdict};

/// Measures the paths that every message takes.
#[derive(Parser)]
struct Cli {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    /// Count the instructions of all paths. Fails if one needs more than a fifth more than the
    /// baseline.
    Count {
        /// The file with the baseline.
        #[arg(long, default_value = "tests/bench/hotpaths/baseline.json")]
        baseline: PathBuf,
        /// Write the counts to the baseline.
        #[arg(long)]
        write: bool,
    },
    /// Execute steps without measuring, for callgrind or perf.
    Steps {
        /// The path.
        path: Hotpath,
        /// Number of steps.
        steps: u64,
    },
}

fn main() -> Result<()> {
    match Cli::parse().command {
        Command::Steps { path, steps } => {
            let mut step = path.prepare()?;
            (0..steps).try_for_each(|_| step())
        }
        Command::Count {
            baseline: file,
            write,
        } => {
            if write {
                let mut counts = BTreeMap::new();
                for path in Hotpath::ALL {
                    counts.insert(path.name(), count(path)?.instructions);
                }
                std::fs::write(&file, serde_json::to_string_pretty(&counts)? + "\n")?;
                println!("{counts:?}");
                return Ok(());
            }
            let baseline = baseline(&file)?;
            let mut all_within = true;
            for path in Hotpath::ALL {
                let (line, is_within) = verdict(count(path)?, &baseline)?;
                println!("{line}");
                all_within &= is_within;
            }
            ensure!(
                all_within,
                "a path needs more than a fifth more instructions; if that is justified, \
                 explain it in the commit and run `hotpaths count --write`"
            );
            Ok(())
        }
    }
}
