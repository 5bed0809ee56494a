//! Runs lives from the command line: one seed with its steps, or many seeds on all cores.
//!
//! `make sim OF=life` calls it. It prints a line that begins with `VIOLATION` for each violation,
//! and one that begins with `MISSED` for each goal that a long run has not reached. Either makes
//! the exit status 1.

#![allow(clippy::print_stdout, reason = "a command prints its results")]

use std::ops::Range;
use std::process::ExitCode;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Instant;

use clap::Parser;
use life::{Coverage, Run};

/// Drives the real state machine through the random lives of teams.
#[derive(Parser, Debug)]
struct Arguments {
    /// Run one seed and print its steps, shrunk if it fails.
    #[arg(long, conflicts_with = "seeds")]
    seed: Option<u64>,
    /// Number of seeds to run.
    #[arg(long, default_value_t = 1000)]
    seeds: u64,
    /// First seed.
    #[arg(long, default_value_t = 0)]
    start: u64,
    /// Number of threads; one per core by default.
    #[arg(long)]
    threads: Option<usize>,
}

/// A run stops after this many violations, because more of them add no information.
const VIOLATIONS_MAX: u64 = 20;

/// Fewer seeds may miss a goal by chance.
const SEEDS_FOR_ALL_GOALS: u64 = 300;

/// Seeds between two progress lines.
const PROGRESS_SEEDS: u64 = 2000;

/// The state that all threads of a run share.
#[derive(Default, Debug)]
struct Totals {
    waiting: Range<u64>,
    seeds: u64,
    violations: u64,
    coverage: Coverage,
}

fn main() -> ExitCode {
    let arguments = Arguments::parse();
    let has_passed = match arguments.seed {
        Some(seed) => run_one(seed),
        None => run_many(&arguments),
    };
    if has_passed {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    }
}

fn run_one(seed: u64) -> bool {
    let run = Run::of_seed(seed);
    if let Err(violation) = &run.result {
        let steps = run.steps.len();
        println!("VIOLATION seed={seed} {violation}\nshrinking {steps} steps");
    }
    // The first panic has printed its place, and shrinking repeats it many times.
    std::panic::set_hook(Box::new(|_| {}));
    let run = run.shrunk();
    println!("origin: {:?}", run.origin);
    for step in &run.steps {
        println!("{step}");
    }
    match &run.result {
        Ok(report) => println!("seed {seed}: all invariants hold; digest {}", report.digest),
        Err(violation) => println!("seed {seed}, after {} steps: {violation}", run.steps.len()),
    }
    run.result.is_ok()
}

fn run_many(arguments: &Arguments) -> bool {
    let began = Instant::now();
    let totals = Mutex::new(Totals {
        waiting: arguments.start..arguments.start.saturating_add(arguments.seeds),
        ..Totals::default()
    });
    let cores = std::thread::available_parallelism().map_or(1, usize::from);
    let threads = arguments.threads.unwrap_or(cores).max(1);
    std::thread::scope(|scope| {
        for _ in 0..threads {
            scope.spawn(|| run_seeds(&totals));
        }
    });
    let totals = lock(&totals);
    let mut missed = totals.coverage.missed();
    if totals.seeds < SEEDS_FOR_ALL_GOALS {
        missed.clear();
    }
    for goal in &missed {
        println!("MISSED {goal}");
    }
    println!(
        "{} lives with {} commands in {:.1} s on {threads} threads: {} violations",
        totals.seeds,
        totals.coverage.commands,
        began.elapsed().as_secs_f64(),
        totals.violations
    );
    totals.violations == 0 && missed.is_empty()
}

/// Runs seeds until none are left. Each thread executes this.
fn run_seeds(shared: &Mutex<Totals>) {
    while let Some(seed) = next_seed(shared) {
        let result = Run::of_seed(seed).result;
        let mut totals = lock(shared);
        totals.seeds += 1;
        match result {
            Ok(report) => totals.coverage.add(&report.coverage),
            Err(violation) => {
                totals.violations += 1;
                println!("VIOLATION seed={seed} {violation}");
                println!("  shrink: make sim OF=life SEED={seed}");
            }
        }
        if totals.seeds.is_multiple_of(PROGRESS_SEEDS) {
            println!("{} lives, {} violations", totals.seeds, totals.violations);
        }
    }
}

fn next_seed(shared: &Mutex<Totals>) -> Option<u64> {
    let mut totals = lock(shared);
    let goes_on = totals.violations < VIOLATIONS_MAX;
    totals.waiting.next().filter(|_| goes_on)
}

fn lock(shared: &Mutex<Totals>) -> MutexGuard<'_, Totals> {
    shared.lock().unwrap_or_else(PoisonError::into_inner)
}
