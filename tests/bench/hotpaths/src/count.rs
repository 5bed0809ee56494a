//! Counts the instructions of each step with callgrind, and compares them with the baseline.

use std::collections::BTreeMap;
use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result, ensure};

use crate::Hotpath;

/// Each path runs with this many steps, and again with twice as many. The difference excludes the
/// preparation.
const STEPS: u64 = 200;
/// The check fails above this ratio to the baseline.
const RATIO_MAX: f64 = 1.20;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Measurement {
    pub path: Hotpath,
    /// Instructions per step.
    pub instructions: u64,
}

/// Counts the instructions of a path, by running this program twice under valgrind.
///
/// # Errors
///
/// If valgrind is missing, or the path fails.
pub fn count(path: Hotpath) -> Result<Measurement> {
    let once = run(path, STEPS)?;
    let twice = run(path, 2 * STEPS)?;
    let instructions = twice.saturating_sub(once) / STEPS;
    Ok(Measurement { path, instructions })
}

fn run(path: Hotpath, steps: u64) -> Result<u64> {
    let result = Command::new("valgrind")
        .args(["--tool=callgrind", "--callgrind-out-file=/dev/null"])
        .arg(std::env::current_exe()?)
        .args(["steps", path.name(), &steps.to_string()])
        .output()
        .context("run valgrind (Debian: apt-get install valgrind)")?;
    let output = String::from_utf8_lossy(&result.stderr);
    ensure!(result.status.success(), "{}: {output}", path.name());
    parse_count(&output).with_context(|| format!("callgrind reported no count: {output}"))
}

/// The number after `Collected :`.
fn parse_count(output: &str) -> Option<u64> {
    let line = output.lines().find(|line| line.contains("Collected :"))?;
    line.rsplit(':').next()?.trim().parse().ok()
}

/// Reads the committed baseline: instructions per step, by name of the path.
///
/// # Errors
///
/// If the file is missing or malformed.
pub fn baseline(file: &Path) -> Result<BTreeMap<String, u64>> {
    let text = std::fs::read_to_string(file).with_context(|| {
        format!(
            "read {}: write it with `hotpaths count --write`",
            file.display()
        )
    })?;
    serde_json::from_str(&text).with_context(|| format!("{} is not a baseline", file.display()))
}

/// Describes the result of a path, and whether it is within the limit.
///
/// # Errors
///
/// If the baseline does not contain the path.
pub fn verdict(
    measurement: Measurement,
    baseline: &BTreeMap<String, u64>,
) -> Result<(String, bool)> {
    let name = measurement.path.name();
    let baseline = *baseline.get(name).with_context(|| {
        format!(
            "the baseline does not contain {name}; run `hotpaths count \
                                  --write`"
        )
    })?;
    let ratio = measurement.instructions as f64 / baseline.max(1) as f64;
    let is_within = ratio <= RATIO_MAX;
    let line = format!(
        "{name:<8} {:>10} instructions per step, baseline {baseline:>10}, {:+.1} %{}",
        measurement.instructions,
        (ratio - 1.0) * 100.0,
        if is_within {
            ""
        } else {
            "  TOO MANY: the limit is +20 %"
        }
    );
    Ok((line, is_within))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_the_count_in_the_output_of_callgrind() {
        let output = "==1== Events    : Ir\n==1== Collected : 123456\n==1==\n";
        assert_eq!(parse_count(output), Some(123_456));
        assert_eq!(parse_count("nothing"), None);
    }

    #[test]
    fn rejects_more_than_a_fifth_above_the_baseline() {
        let baseline = BTreeMap::from([("core".to_owned(), 1_000)]);
        let of = |instructions| Measurement {
            path: Hotpath::Core,
            instructions,
        };
        for (instructions, is_within) in [(500, true), (1_000, true), (1_200, true), (1_201, false)]
        {
            assert_eq!(verdict(of(instructions), &baseline).unwrap().1, is_within);
        }
        assert!(verdict(of(1), &BTreeMap::new()).is_err());
    }
}
