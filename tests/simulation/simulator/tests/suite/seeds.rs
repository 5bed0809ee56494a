//! Runs many seeds. No invariant may be violated, every kind of fault and every rare protocol path
//! must be reached, and a seed must give the same history twice.
//!
//! `make sim SEEDS=100000` runs more seeds, and `make sim SEED=42` shows one.

use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};

use simulator::invariants::execution::i18_determinism;
use simulator::report::Counters;
use simulator::violation::FailedRun;
use simulator::{Options, run_seed};

/// Enough to reach every coverage mark.
const SEEDS: u64 = 1_200;
/// The number of seeds that run twice.
const TWICE: u64 = 50;
/// A run stops after this many violations, because more of them add no information.
const VIOLATIONS_MAX: usize = 20;

const FIVE: Options = Options {
    voters: Some(5),
    verbose: 0,
};

/// Runs seeds on all cores. Returns the sum of their counters, and the failed runs.
fn run(seeds: std::ops::Range<u64>, options: &Options) -> (Counters, Vec<FailedRun>) {
    let next = AtomicU64::new(seeds.start);
    let seen = Mutex::new((Counters::default(), Vec::new()));
    let work = || {
        loop {
            let seed = next.fetch_add(1, Ordering::Relaxed);
            if !seeds.contains(&seed) {
                return;
            }
            let result = run_seed(seed, options);
            let mut seen = seen.lock().unwrap();
            match result {
                Ok(report) => seen.0.add(&report.counters),
                Err(violation) => seen.1.push(*violation),
            }
            if seen.1.len() >= VIOLATIONS_MAX {
                return;
            }
        }
    };
    let cores = std::thread::available_parallelism().map_or(1, usize::from);
    std::thread::scope(|scope| {
        for _ in 0..cores {
            scope.spawn(work);
        }
    });
    seen.into_inner().unwrap()
}

#[test]
fn holds_every_invariant_and_reaches_every_fault_with_five_nodes() {
    let (counters, violations) = run(0..SEEDS, &FIVE);
    println!("{counters}");
    println!(
        "{:.4} cluster-years in {} steps",
        counters.cluster_years(),
        counters.steps
    );
    let lines: Vec<String> = violations.iter().map(ToString::to_string).collect();
    assert!(violations.is_empty(), "{}", lines.join("\n"));
    let missed: Vec<&str> = counters.missed().iter().map(|mark| mark.name()).collect();
    assert!(missed.is_empty(), "never reached: {missed:?}");
}

/// The seeds draw clusters of one to five nodes.
#[test]
fn holds_every_invariant_with_any_number_of_nodes() {
    let start = 1 << 32;
    let (_, violations) = run(start..start + SEEDS / 4, &Options::default());
    let lines: Vec<String> = violations.iter().map(ToString::to_string).collect();
    assert!(violations.is_empty(), "{}", lines.join("\n"));
}

#[test]
fn repeats_the_same_history_for_the_same_seed() {
    let mut traces = std::collections::BTreeSet::new();
    for seed in 0..TWICE {
        let (first, second) = (run_seed(seed, &FIVE), run_seed(seed, &FIVE));
        let (first, second) = (first.unwrap(), second.unwrap());
        assert_eq!(i18_determinism::check(seed, &first, &second), Ok(()));
        traces.insert(first.trace);
    }
    assert_eq!(
        traces.len() as u64,
        TWICE,
        "different seeds give different histories"
    );
}
