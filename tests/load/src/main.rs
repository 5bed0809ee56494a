//! `load run` measures, and `load report` writes the results into the documents.

#![allow(clippy::print_stdout, reason = "the output of a command")]

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use clap::{Args, Parser, Subcommand, ValueEnum, value_parser};
use load::plan::Plan;
use load::publish::{README, TABLES, publish};
use load::record::{Origin, Record, Results};
use load::run::{Run, Series};
use load::series::chat::Load;
use load::system::{Programs, System};
use load::{machine, report};
use tokio::runtime::Builder;

/// Compares Chatterbox with other chat servers, replicated logs and brokers.
#[derive(Parser)]
struct Cli {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    /// Measure, and write results.json and tables.md into a folder.
    Run(RunArgs),
    /// Add a run to the published results, and write them into docs/benchmarks.md and README.md.
    Report {
        /// Folder of a run.
        #[arg(long, default_value = "target/bench")]
        from: PathBuf,
        /// Root of the repository.
        #[arg(long, default_value = ".")]
        root: PathBuf,
    },
    /// Run a node of the bare log.
    #[command(hide = true)]
    BareNode {
        file: PathBuf,
        index: usize,
        ports: Vec<u16>,
    },
}

#[derive(Args)]
struct RunArgs {
    /// Short measurements and three rounds.
    #[arg(long)]
    quick: bool,
    /// Folder for the results.
    #[arg(long, default_value = "target/bench")]
    out: PathBuf,
    /// Series to run; by default all but `goals`, which repeats parts of the others.
    #[arg(long, value_delimiter = ',')]
    series: Vec<Series>,
    /// Systems to measure; all installed ones by default.
    #[arg(long, value_delimiter = ',')]
    systems: Vec<System>,
    /// Loads of the chat; all by default.
    #[arg(long, value_delimiter = ',')]
    loads: Vec<Load>,
    /// Seconds of the load `slow`. Below the default of 64, deferred work is missed.
    #[arg(long, value_parser = value_parser!(u64).range(2..=86_400))]
    window: Option<u64>,
    /// Keep those earlier results in `out` that this run does not measure again.
    #[arg(long)]
    keep: bool,
    /// Number of rounds of the interleaved series.
    #[arg(long)]
    rounds: Option<usize>,
    /// The build of Chatterbox to measure; by default the one beside this program.
    #[arg(long)]
    program: Option<PathBuf>,
    /// The Python environment with Synapse.
    #[arg(long, default_value = "target/synapse-venv")]
    synapse: PathBuf,
}

fn main() -> Result<()> {
    match Cli::parse().command {
        Command::Run(args) => {
            let before = if args.keep {
                Results::read(&args.out.join("results.json"))?
            } else {
                Results::default()
            };
            write_out(&before.replaced_by(run(&args)?), &args.out)
        }
        Command::Report { from, root } => {
            publish(Results::read(&from.join("results.json"))?, &root)?;
            println!("written: {TABLES}, {README}");
            Ok(())
        }
        Command::BareNode { file, index, ports } => {
            let runtime = Builder::new_current_thread().enable_all().build()?;
            runtime.block_on(load::bare::run(&file, index, &ports))
        }
    }
}

impl RunArgs {
    fn plan(&self) -> Plan {
        let mut plan = if self.quick {
            Plan::quick()
        } else {
            Plan::full()
        };
        plan.rounds = self.rounds.unwrap_or(plan.rounds);
        plan.slow_window = self.window.map_or(plan.slow_window, Duration::from_secs);
        if !self.loads.is_empty() {
            plan.loads.clone_from(&self.loads);
        }
        plan
    }

    fn programs(&self) -> Result<Programs> {
        let chatterbox = match &self.program {
            Some(path) => path
                .canonicalize()
                .with_context(|| format!("find {}", path.display()))?,
            None => std::env::current_exe()?.with_file_name("chatterbox"),
        };
        let synapse = std::path::absolute(&self.synapse)?;
        Ok(Programs {
            chatterbox,
            synapse,
        })
    }

    /// The same run as a call of `make`.
    fn command(&self) -> String {
        let variables = [
            ("QUICK", self.quick.then(|| "1".to_owned())),
            ("SERIES", names(&self.series)),
            ("SYSTEMS", names(&self.systems)),
            ("LOADS", names(&self.loads)),
            ("WINDOW", self.window.map(|seconds| seconds.to_string())),
            ("ROUNDS", self.rounds.map(|rounds| rounds.to_string())),
        ];
        let given = variables
            .into_iter()
            .filter_map(|(name, value)| Some(format!(" {name}={}", value?)));
        format!("make bench{}", String::from_iter(given))
    }
}

fn names(values: &[impl ValueEnum]) -> Option<String> {
    let values = values.iter().filter_map(ValueEnum::to_possible_value);
    let names: Vec<String> = values.map(|value| value.get_name().to_owned()).collect();
    (!names.is_empty()).then(|| names.join(","))
}

fn run(args: &RunArgs) -> Result<Results> {
    let mut series = args.series.clone();
    if series.is_empty() {
        series.extend(
            Series::value_variants()
                .iter()
                .filter(|one| **one != Series::Goals),
        );
    }
    let mut run = Run {
        plan: args.plan(),
        programs: args.programs()?,
        systems: Vec::new(),
        origin: Origin {
            began: machine::now(),
            command: args.command(),
            machine: machine::describe(),
            ..Origin::default()
        },
        records: Vec::new(),
        on_record: print_record,
    };
    for system in System::value_variants() {
        let is_wanted = args.systems.is_empty() || args.systems.contains(system);
        if !is_wanted || !series.iter().any(|one| one.systems().contains(system)) {
            continue;
        }
        match system.subject(&run.programs) {
            Ok(subject) => {
                println!("{}: {}", subject.version, subject.durability);
                run.origin.subjects.push(subject);
                run.systems.push(*system);
            }
            Err(error) => {
                println!("skipped: {error:#}");
                run.origin.skipped.push(format!("{error:#}"));
            }
        }
    }
    run.all(&series)?;
    for text in &run.origin.skipped {
        println!("skipped: {text}");
    }
    ensure!(!run.records.is_empty(), "nothing was measured");
    Ok(Results {
        runs: vec![run.origin],
        records: run.records,
    })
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
        "{:<12} {:<11} {} voters {:>5} bytes at {:>8}, round {}:",
        cell.series, cell.system, cell.replicas, cell.bytes, cell.level, record.round
    );
    for (name, value) in &record.figures {
        line.push_str(&format!(" {name} {}", report::rounded(*value)));
    }
    println!("{line}");
}
