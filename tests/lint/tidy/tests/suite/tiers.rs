//! The scripts that run the tests must not turn a failure, or a test that was not run, into a pass.

use std::process::Command;

use anyhow::{Result, ensure};
use tidy::{files, root};

/// Runs shell commands with the functions of the test scripts. Returns the output and the success.
fn run(script: &str, variables: &[&str]) -> Result<(String, bool)> {
    let prelude = "set -eu; . tests/support/tools.sh; . tests/tiers/report.sh";
    let output = Command::new("sh")
        .args(["-c", &format!("{prelude}\n{script}")])
        .env_clear()
        .env("PATH", std::env::var("PATH")?)
        .envs(variables.iter().map(|name| (name, "1")))
        .current_dir(root())
        .output()?;
    Ok((String::from_utf8(output.stdout)?, output.status.success()))
}

/// Runs suites as a tier. Returns the last line of its report and the success.
fn tier(suites: &str, variables: &[&str]) -> Result<(String, bool)> {
    let script = format!("{FAILS_EARLY}\nbegin_report\n{suites}\nend_report");
    let (output, is_green) = run(&script, variables)?;
    let last = output.lines().last().unwrap_or_default();
    Ok((last.to_owned(), is_green))
}

/// A function whose last command succeeds.
const FAILS_EARLY: &str = "fails_early() { false; echo reached; }";

#[test]
fn step_fails_with_any_command_of_a_function() -> Result<()> {
    for step in ["fails_early", "in_directory tests fails_early"] {
        let (output, is_green) = run(&format!("{FAILS_EARLY}\nstep a {step}; true"), &[])?;
        ensure!(!is_green && !output.contains("reached"), "{step}: {output}");
    }
    Ok(())
}

/// In a condition the shell ignores `set -e`, also in all that the condition calls.
#[test]
fn no_script_uses_a_step_as_a_condition() -> Result<()> {
    for file in files()?.iter().filter(|file| file.path.ends_with(".sh")) {
        for line in file.text.lines().map(str::trim) {
            let calls = |before: &str| {
                let names = ["step \"", "suite \""];
                names
                    .iter()
                    .any(|name| line.starts_with(&format!("{before}{name}")))
            };
            let is_joined = calls("") && (line.contains(" || ") || line.contains(" && "));
            let is_tested = ["if ", "if ! ", "! ", "while ", "until "]
                .into_iter()
                .any(calls);
            ensure!(!is_joined && !is_tested, "{}: {line}", file.path);
        }
    }
    Ok(())
}

#[test]
fn tier_reports_what_passed_failed_and_was_not_run() -> Result<()> {
    let with_failure = "suite a true; suite b fails_early; suite c true";
    let cannot_run = "suite a true; suite b need no-such-program";
    let in_part = "suite a not_run part reason";
    let cases: [(&str, &[&str], &str, bool); 8] = [
        ("suite a true", &["CI"], "1 passed, 0 failed, 0", true),
        (with_failure, &[], "1 passed, 1 failed, 1", false),
        (
            with_failure,
            &["KEEP_GOING"],
            "2 passed, 1 failed, 0",
            false,
        ),
        (cannot_run, &[], "1 passed, 0 failed, 1", true),
        (cannot_run, &["CI"], "1 passed, 0 failed, 1", false),
        (in_part, &[], "1 passed, 0 failed, 1", true),
        (in_part, &["CI"], "1 passed, 0 failed, 1", false),
        // The status of a suite that cannot run, but without a reason.
        ("suite a exit 77", &[], "0 passed, 1 failed, 0", false),
    ];
    for (suites, variables, counts, is_green) in cases {
        let expected = (format!("{counts} not run."), is_green);
        let found = tier(suites, variables)?;
        ensure!(found == expected, "{suites} with {variables:?}: {found:?}");
    }
    Ok(())
}

/// Only `make setup` and `make bench` may change the machine.
#[test]
fn tests_install_no_package_and_start_no_daemon() -> Result<()> {
    let allowed = ["tests/setup.sh", "tests/bench/run.sh"];
    let banned = [
        "apt-get ",
        "sudo ",
        "micromamba ",
        "dockerd ",
        "tests/setup.sh",
    ];
    for file in files()? {
        let is_script = file.path.ends_with(".sh")
            && (file.path.starts_with("tests/") || file.path.starts_with("docker/"));
        if !is_script || allowed.contains(&file.path.as_str()) {
            continue;
        }
        for line in file
            .text
            .lines()
            .filter(|line| !line.trim().starts_with('#'))
        {
            // What stands in quotes is a message, which may name the command to run.
            let commands: String = line.split('"').step_by(2).collect();
            let found = banned.iter().any(|word| commands.contains(word));
            ensure!(!found, "{}: {line}", file.path);
        }
    }
    Ok(())
}
