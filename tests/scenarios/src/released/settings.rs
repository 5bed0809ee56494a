//! The settings of the services, by flag and by environment variable.

use std::collections::BTreeSet;
use std::path::Path;
use std::process::{Command, Output};

use anyhow::{Context as _, Result, ensure};

use super::Names;

/// The services that have settings.
const PROGRAMS: [&str; 3] = ["replica", "gateway", "membership"];

/// What `--help` of each program in `programs` lists: `--flag VARIABLE=default`.
///
/// # Errors
/// When a program does not run, or lists nothing.
pub fn of(programs: Option<&Path>) -> Result<Names> {
    let mut names = Names::new();
    for program in PROGRAMS {
        let help = run(programs, program, &["--help"], None)?;
        let text = String::from_utf8(help.stdout)?;
        let settings = parse(&text);
        ensure!(!settings.is_empty(), "{program} --help lists no settings");
        names.insert(program.to_owned(), settings);
    }
    Ok(names)
}

/// Of `--flag <VALUE>  What it does. [default: x] [env: VARIABLE]`, in one line or two.
fn parse(help: &str) -> BTreeSet<String> {
    let mut flag = "";
    let mut settings = BTreeSet::new();
    for line in help.lines().map(str::trim_start) {
        if line.starts_with("--") {
            flag = line.split([' ', '[']).next().unwrap_or(line);
        }
        let Some((_, end)) = line.split_once("[default: ") else {
            continue;
        };
        let Some((default, variable)) = end.split_once("] [env: ") else {
            continue;
        };
        let (default, variable) = (default.trim_matches('"'), variable.trim_end_matches(']'));
        settings.insert(format!("{flag} {variable}={default}"));
    }
    settings
}

/// Starts each program with each of these settings, once as a flag and once as a variable, and has
/// it print its configuration.
///
/// # Errors
/// When a program refuses one.
pub fn accepts(programs: Option<&Path>, settings: &Names) -> Result<()> {
    for (program, settings) in settings {
        for setting in settings {
            let (flag, variable) = setting.split_once(' ').context("a flag and a variable")?;
            let (name, value) = variable.split_once('=').context("a variable")?;
            let flag = format!("{flag}={value}");
            for (args, variable) in [
                (vec!["--print-config", &flag], None),
                (vec!["--print-config"], Some((name, value))),
            ] {
                let output = run(programs, program, &args, variable)?;
                ensure!(
                    output.status.success(),
                    "{program} {args:?} {variable:?}: {}",
                    String::from_utf8_lossy(&output.stderr)
                );
            }
        }
    }
    Ok(())
}

fn run(
    programs: Option<&Path>,
    program: &str,
    args: &[&str],
    variable: Option<(&str, &str)>,
) -> Result<Output> {
    Command::new(super::program(programs, program)?)
        .args(args)
        .envs(variable)
        .output()
        .with_context(|| format!("run {program} {args:?}"))
}
