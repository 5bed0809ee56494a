//! Runs simulated clusters from the command line: one seed with a readable trace, or many seeds on
//! all cores.
//!
//! `make sim SEED=42` and `make sim SEEDS=100000 SEED_START=0` call it. It prints a line that
//! begins with `VIOLATION` for each violation, and one that begins with `MISSED` for each fault or
//! protocol path that a run of this length should have reached. Either makes the exit status 1.

#![allow(clippy::print_stdout, reason = "a command prints its results")]

use std::process::ExitCode;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, Instant};

use clap::Parser;
use simulator::report::Counters;
use simulator::{Options, run_seed};

/// Simulates clusters of the real Paxos core under random faults.
#[derive(Parser, Debug)]
struct Arguments {
    /// Replay one seed and print its trace.
    #[arg(long, conflicts_with_all = ["seeds", "minutes"])]
    seed: Option<u64>,
    /// Number of seeds to run.
    #[arg(long)]
    seeds: Option<u64>,
    /// First seed.
    #[arg(long, default_value_t = 0)]
    start: u64,
    /// Stop after this many minutes, even if seeds are left.
    #[arg(long)]
    minutes: Option<u64>,
    /// Number of first voters; by default each seed draws its own.
    #[arg(long)]
    nodes: Option<usize>,
    /// Number of threads; one per core by default.
    #[arg(long)]
    threads: Option<usize>,
    #[arg(long)]
    stop_at_first: bool,
    /// Detail of the trace of one seed: 1 for the history of the cluster, 2 for every input and
    /// output.
    #[arg(long, env = "VERBOSE", default_value_t = 1)]
    verbose: u8,
}

/// A run stops after this many violations, because more of them add no information.
const VIOLATIONS_MAX: usize = 20;
/// Seeds to run if neither a number nor a time is given.
const SEEDS: u64 = 1_000;
/// The interval between two progress lines of a long run.
const PROGRESS: Duration = Duration::from_secs(30);

/// The state that all threads of a run share.
#[derive(Debug)]
struct Run {
    next: AtomicU64,
    end: u64,
    until: Option<Instant>,
    stop: AtomicBool,
    options: Options,
    stop_at_first: bool,
    totals: Mutex<Totals>,
}

#[derive(Debug)]
struct Totals {
    counters: Counters,
    violations: usize,
    reported_at: Instant,
}

fn main() -> ExitCode {
    let arguments = Arguments::parse();
    match arguments.seed {
        Some(seed) => replay(seed, &arguments),
        None => run(&arguments),
    }
}

fn replay(seed: u64, arguments: &Arguments) -> ExitCode {
    let options = Options {
        voters: arguments.nodes,
        verbose: arguments.verbose,
    };
    match run_seed(seed, &options) {
        Ok(report) => {
            println!("{}", report.counters);
            println!(
                "seed {seed}: all invariants hold; trace {:016x}",
                report.trace
            );
            ExitCode::SUCCESS
        }
        Err(failure) => {
            println!("{failure}");
            ExitCode::FAILURE
        }
    }
}

fn run(arguments: &Arguments) -> ExitCode {
    let began = Instant::now();
    let seeds = match (arguments.seeds, arguments.minutes) {
        (Some(seeds), _) => seeds,
        (None, Some(_)) => u64::MAX - arguments.start,
        (None, None) => SEEDS,
    };
    let run = Run {
        next: AtomicU64::new(arguments.start),
        end: arguments.start.saturating_add(seeds),
        until: arguments
            .minutes
            .map(|minutes| began + Duration::from_secs(60 * minutes)),
        stop: AtomicBool::new(false),
        options: Options {
            voters: arguments.nodes,
            verbose: 0,
        },
        stop_at_first: arguments.stop_at_first,
        totals: Mutex::new(Totals {
            counters: Counters::default(),
            violations: 0,
            reported_at: began,
        }),
    };
    let cores = std::thread::available_parallelism().map_or(1, usize::from);
    let threads = arguments.threads.unwrap_or(cores).max(1);
    std::thread::scope(|scope| {
        for _ in 0..threads {
            scope.spawn(|| run_seeds(&run));
        }
    });
    let Ok(totals) = run.totals.into_inner() else {
        return ExitCode::FAILURE;
    };
    print_summary(&totals, began.elapsed(), threads)
}

/// Runs seeds until none are left. Each thread executes this.
fn run_seeds(run: &Run) {
    while !run.stop.load(Ordering::Relaxed) && run.until.is_none_or(|end| Instant::now() < end) {
        let seed = run.next.fetch_add(1, Ordering::Relaxed);
        if seed >= run.end {
            return;
        }
        let result = run_seed(seed, &run.options);
        let Ok(mut totals) = run.totals.lock() else {
            return;
        };
        match result {
            Ok(report) => totals.counters.add(&report.counters),
            Err(failure) => {
                println!("{failure}");
                println!("  replay: make sim SEED={seed}");
                totals.violations += 1;
                if run.stop_at_first || totals.violations >= VIOLATIONS_MAX {
                    run.stop.store(true, Ordering::Relaxed);
                }
            }
        }
        if totals.reported_at.elapsed() >= PROGRESS {
            totals.reported_at = Instant::now();
            let (seeds, years) = (totals.counters.seeds, totals.counters.cluster_years());
            println!(
                "{seeds} seeds, {years:.3} cluster-years, {} violations",
                totals.violations
            );
        }
    }
}

fn print_summary(totals: &Totals, took: Duration, threads: usize) -> ExitCode {
    let counters = &totals.counters;
    let seconds = took.as_secs_f64().max(1e-9);
    let simulated = counters.simulated_us as f64 / 1e6;
    println!("{counters}");
    println!(
        "{} seeds in {seconds:.1} s on {threads} threads: {:.1} seeds/s, {:.0} steps/s",
        counters.seeds,
        counters.seeds as f64 / seconds,
        counters.steps as f64 / seconds
    );
    println!(
        "{} steps; {simulated:.0} s simulated ({:.0} times real time), {:.4} cluster-years",
        counters.steps,
        simulated / seconds,
        counters.cluster_years()
    );
    let missed = counters.missed();
    for mark in &missed {
        println!("MISSED {}", mark.name());
    }
    println!("{} violations", totals.violations);
    if totals.violations == 0 && missed.is_empty() {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    }
}
