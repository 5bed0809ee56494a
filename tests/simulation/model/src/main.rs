//! The command `model`: lists the worlds, or searches some and prints a line for each.
//!
//! The exit status is 0 if the result is as expected, 1 if not, and 2 if the search was stopped
//! early.

#![allow(clippy::print_stdout, reason = "a command prints its results")]

use std::any::Any;
use std::panic::catch_unwind;
use std::process::ExitCode;

use anyhow::{Context, Result, anyhow, bail};
use clap::Parser;
use model::search::{Bounds, Report, check};
use model::violation::Rule;
use model::world::World;
use model::worlds;

/// Checks the Paxos core exhaustively in small worlds.
#[derive(Debug, Parser)]
enum Command {
    /// List the worlds.
    List,
    /// Search worlds for violations.
    Check {
        /// Names of worlds, or `small` or `large` for all of that size.
        names: Vec<String>,
        /// Report only violations of this rule. A failed assertion still ends its branch of the
        /// search.
        #[arg(long)]
        only: Option<String>,
        /// The expected result: the name of a rule, or `nothing`.
        #[arg(long)]
        expect: Option<String>,
        /// Number of threads. With more than one, the reported steps may not be the shortest.
        #[arg(long, default_value_t = 1)]
        threads: usize,
        /// Stop after this many steps; 0 for no limit.
        #[arg(long, default_value_t = 0)]
        steps: usize,
        /// Search depth first. This takes less memory, but the reported steps may not be the
        /// shortest.
        #[arg(long)]
        depth_first: bool,
        /// Print the steps that lead to the violation.
        #[arg(long)]
        way: bool,
    },
}

fn main() -> Result<ExitCode> {
    match Command::parse() {
        Command::List => {
            for world in worlds::small().into_iter().chain(worlds::large()) {
                println!("{:<24} {}", world.name, world.about);
            }
            Ok(ExitCode::SUCCESS)
        }
        Command::Check {
            names,
            only,
            expect,
            threads,
            steps,
            depth_first,
            way,
        } => {
            // The model catches failed assertions of the core, and reports them with the steps that
            // lead there.
            std::panic::set_hook(Box::new(|_| {}));
            let bounds = Bounds {
                threads,
                steps,
                depth_first,
            };
            let mut code = ExitCode::SUCCESS;
            for mut world in selected(&names)? {
                if let Some(rule) = &only {
                    world.checked_rules = vec![rule_named(rule)?];
                }
                let expected = match &expect {
                    Some(name) if name == "nothing" => None,
                    Some(name) => Some(rule_named(name)?),
                    None => world.expected_violation,
                };
                let name = world.name;
                let report = catch_unwind(|| check(world, bounds));
                let report = report.map_err(|panic| anyhow!("{name}: {}", reason(&*panic)))?;
                code = worse(code, print_report(name, &report, expected, way));
            }
            Ok(code)
        }
    }
}

/// The message of a panic outside the core, which means that the setup of a world is impossible.
fn reason(panic: &(dyn Any + Send)) -> &str {
    let text = panic.downcast_ref::<String>().map(String::as_str);
    text.or_else(|| panic.downcast_ref::<&str>().copied())
        .unwrap_or("a panic without a message")
}

fn worse(code: ExitCode, other: ExitCode) -> ExitCode {
    if code == ExitCode::SUCCESS {
        other
    } else {
        code
    }
}

fn selected(names: &[String]) -> Result<Vec<World>> {
    let mut selected = Vec::new();
    for name in names {
        match name.as_str() {
            "small" => selected.extend(worlds::small()),
            "large" => selected.extend(worlds::large()),
            name => selected.push(worlds::named(name).context(format!("no world {name}"))?),
        }
    }
    if selected.is_empty() {
        bail!("name a world; `model list` names them");
    }
    Ok(selected)
}

fn rule_named(name: &str) -> Result<Rule> {
    let rule = Rule::ALL.into_iter().find(|rule| rule.name() == name);
    rule.context(format!("no rule {name}"))
}

/// Prints a report, and compares it with the expected violation.
fn print_report(name: &str, report: &Report, expected: Option<Rule>, way: bool) -> ExitCode {
    let (nodes, messages, runs) = report.sizes;
    let found = report.violation.as_ref().map(|(violation, _)| violation);
    let what = found.map_or_else(
        || {
            String::from(if report.complete {
                "clean"
            } else {
                "stopped early"
            })
        },
        |violation| format!("violates {violation}"),
    );
    println!(
        "{name:<24} {:>9} states {:>10} steps, depth {:>2}, {nodes:>6} nodes, {messages:>4} \
         messages, {runs:>7} runs of the core, {:>6.1} s: {what}",
        report.states,
        report.steps,
        report.depth,
        report.took.as_secs_f64()
    );
    if let Some((_, steps)) = report.violation.as_ref().filter(|_| way) {
        for (number, step) in (1..).zip(steps) {
            println!("{number:>4}  {step}");
        }
    }
    if !report.missed.is_empty() && found.is_none() {
        println!("  not reached: {:?}", report.missed);
    }
    if found.map(|violation| violation.rule) != expected {
        return ExitCode::from(1);
    }
    match found {
        Some(_) => ExitCode::SUCCESS,
        None if !report.complete => ExitCode::from(2),
        None if report.missed.is_empty() => ExitCode::SUCCESS,
        None => ExitCode::from(1),
    }
}
