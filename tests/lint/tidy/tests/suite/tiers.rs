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

/// Runs suites as a tier. Returns its output and the success.
fn tier(suites: &str, variables: &[&str]) -> Result<(String, bool)> {
    let begin = r#"begin_report "$(mktemp -d)"; trap 'rm -r "$logs" "$results"' EXIT"#;
    run(
        &format!("{FAILS_EARLY}\n{NODE}\n{begin}\n{suites}\nend_report"),
        variables,
    )
}

/// Runs JavaScript with the test runner of Node.js. The first argument is the reporter.
const NODE: &str =
    r#"js() { node --test-reporter="$1" -e "const { test } = require('node:test'); $2"; }"#;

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
                let names = ["step \"", "suite \"", "check \"", "prepare \""];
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
    let with_failure = "check a true; check b fails_early; check c true";
    let cannot_run = "check a true; suite b need no-such-program";
    let in_part = "check a not_run part reason";
    let cases: [(&str, &[&str], &str, bool); 9] = [
        (
            "prepare a true; check b true",
            &["CI"],
            "1 checks passed, 0 failed, 0",
            true,
        ),
        (with_failure, &[], "1 checks passed, 1 failed, 1", false),
        (
            with_failure,
            &["KEEP_GOING"],
            "2 checks passed, 1 failed, 0",
            false,
        ),
        (cannot_run, &[], "1 checks passed, 0 failed, 1", true),
        (cannot_run, &["CI"], "1 checks passed, 0 failed, 1", false),
        (in_part, &[], "1 checks passed, 0 failed, 1", true),
        (in_part, &["CI"], "1 checks passed, 0 failed, 1", false),
        (
            "prepare a false",
            &[],
            "0 checks passed, 1 failed, 0",
            false,
        ),
        // The status of a suite that cannot run, but without a reason.
        (
            "check a exit 77",
            &[],
            "0 checks passed, 1 failed, 0",
            false,
        ),
    ];
    for (suites, variables, counts, is_green) in cases {
        ends_with(suites, variables, counts, is_green)?;
    }
    Ok(())
}

fn ends_with(suites: &str, variables: &[&str], counts: &str, is_green: bool) -> Result<()> {
    let (output, succeeded) = tier(suites, variables)?;
    let has_counts = output.ends_with(&format!("\n{counts} not run.\n"));
    ensure!(
        has_counts && succeeded == is_green,
        "{suites} with {variables:?}: {output}"
    );
    Ok(())
}

#[test]
fn tier_counts_the_tests_of_cargo_and_node() -> Result<()> {
    let this = std::env::current_exe()?;
    let rust = format!("suite rust '{}' --exact", this.display());
    let one_rust_test = format!("{rust} tiers::step_fails_with_any_command_of_a_function");
    let two = "\"test('a', () => {}); test('b', () => {})\"";
    let all = format!("{one_rust_test}; suite tap js tap {two}; suite spec js spec {two}");
    ends_with(&all, &[], "5 tests passed, 0 failed, 0", true)?;
    // A suite without tests fails, unless it says why they cannot run.
    for empty in [&format!("{rust} no_such_test"), "suite a true"] {
        ends_with(empty, &[], "0 tests passed, 1 failed, 0", false)?;
    }
    ends_with(
        "suite a not_run part reason",
        &[],
        "0 tests passed, 0 failed, 1",
        true,
    )
}

#[test]
fn tier_prints_only_the_output_of_a_failed_suite() -> Result<()> {
    let green = "\"test('a', () => console.log('quiet'))\"";
    let red = "\"test('b', () => console.log('loud')); test('broken', () => { throw 1; })\"";
    for reporter in ["tap", "spec"] {
        let suites = format!("suite a js {reporter} {green}; suite b js {reporter} {red}");
        let (output, is_green) = tier(&suites, &[])?;
        ensure!(
            !is_green && output.contains("loud") && !output.contains("quiet"),
            "{output}"
        );
        ensure!(
            output.ends_with("    broken\n\n2 tests passed, 1 failed, 0 not run.\n"),
            "{output}"
        );
    }
    Ok(())
}

#[test]
fn make_takes_the_suite_only_from_its_command_line() -> Result<()> {
    let (output, _) = run("SUITE=more make --dry-run test", &[])?;
    ensure!(output == "tests/run.sh 'quick'\n", "{output}");
    let nested =
        "make -s SUITE=more --eval 'outer:; @env | grep SUITE[=]; $(MAKE) --dry-run test' outer";
    let (output, _) = run(nested, &[])?;
    ensure!(output == "tests/run.sh 'quick'\n", "{output}");
    let (output, is_green) = run("make test SUITE=mroe 2>&1", &[])?;
    ensure!(
        !is_green && output.contains("'mroe'") && output.contains("\n  more "),
        "{output}"
    );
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
