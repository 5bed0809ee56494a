//! The command line: an operator's script with what its commands say as JSON, and all flags.

use std::path::Path;
use std::process::Command;

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use tempfile::TempDir;

use super::{Names, RELEASES, folder, program, shape};
use crate::ports;

/// The ports that a script spreads its two gateways, membership and three replicas over.
const PORTS: u16 = 20;

/// Runs the script of a release with these programs, and returns the names in its JSON.
///
/// # Errors
/// When a command fails.
pub fn operate(release: &str, programs: Option<&Path>) -> Result<Names> {
    let is_first = release == RELEASES[0];
    let name = if is_first { "chatterctl" } else { "chatterbox" };
    let directory = TempDir::new()?;
    let script = Command::new(folder(release).join("operate.sh"))
        .arg(program(programs, name)?)
        .arg(ports::block(PORTS).to_string())
        .current_dir(directory.path())
        .env_remove("CHATTERBOX_DATA")
        .env("CHATTERBOX_TRIAL", "1")
        .output()
        .context("run operate.sh")?;
    ensure!(
        script.status.success(),
        "operate.sh: {}\n{}{}",
        script.status,
        String::from_utf8_lossy(&script.stdout),
        String::from_utf8_lossy(&script.stderr)
    );
    let mut names = Names::new();
    for entry in std::fs::read_dir(directory.path())? {
        let file = entry?.file_name();
        let Some(name) = file.to_str().and_then(|file| file.strip_suffix(".json")) else {
            continue;
        };
        let text = std::fs::read_to_string(directory.path().join(&file))?;
        let lines = names.entry(name.to_owned()).or_default();
        for value in serde_json::Deserializer::from_str(&text).into_iter::<Value>() {
            shape::add(&value?, "", lines);
        }
    }
    Ok(names)
}

/// Every command that `chatterbox --help` leads to, with its flags and their variables.
///
/// # Errors
/// When a command has no help.
pub fn flags(programs: Option<&Path>) -> Result<Names> {
    let chatterbox = program(programs, "chatterbox")?;
    let mut names = Names::new();
    let mut commands = vec!["chatterbox".to_owned()];
    while let Some(command) = commands.pop() {
        let help = Command::new(&chatterbox)
            .args(command.split(' ').skip(1))
            .arg("--help")
            .output()?;
        ensure!(help.status.success(), "{command} --help: {help:?}");
        let help = String::from_utf8(help.stdout)?;
        commands.extend(subcommands(&help).map(|name| format!("{command} {name}")));
        let lines = names.entry(command).or_default();
        for line in help.lines().map(str::trim_start) {
            let words = line.split([' ', ',', '[']).filter(|word| !word.is_empty());
            let flags = words.take_while(|word| word.starts_with('-') && word.len() > 1);
            lines.extend(flags.map(str::to_owned));
            let variable = line.split_once("[env: ");
            let variable = variable.and_then(|(_, rest)| rest.split(['=', ']']).next());
            lines.extend(variable.map(str::to_owned));
        }
    }
    Ok(names)
}

fn subcommands(help: &str) -> impl Iterator<Item = &str> {
    let section = help.lines().skip_while(|line| *line != "Commands:").skip(1);
    section
        .take_while(|line| !line.is_empty())
        .filter_map(|line| line.strip_prefix("  ")?.split(' ').next())
        // A description that continues on the next line is indented further.
        .filter(|name| !name.is_empty() && *name != "help")
}
