//! The folder in which a run stores its records:
//!
//! ```text
//! FOLDER/clients/NAME.jsonl   the history of each client (event.rs)
//! FOLDER/logs/rN.jsonl        the log of each node (log.rs)
//! FOLDER/states/rN.json       the state of each node (log.rs)
//! FOLDER/outages.jsonl        when a majority was dead; may be missing
//! FOLDER/health.json          the health signals and the true state (health.rs); may be missing
//! ```

use std::fs::File;
use std::io::{BufRead as _, BufReader, Write as _};
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, bail};
use serde::{Deserialize, Serialize};

use crate::event::Line;
use crate::facts::Checker;
use crate::log::{NodeLog, NodeState};
use crate::report::Report;

/// The folder of the client histories.
pub const CLIENTS: &str = "clients";
pub(crate) const LOGS: &str = "logs";
pub(crate) const STATES: &str = "states";
pub(crate) const HEALTH: &str = "health.json";
const OUTAGES: &str = "outages.jsonl";

/// A time in which a majority of the voters was certainly dead, by the clock of the histories.
/// Nothing that was sent within it may be acknowledged within it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outage {
    /// The time after the last of them had stopped, in microseconds.
    pub from_us: u64,
    /// The time before the first of them was restarted, in microseconds.
    pub to_us: u64,
    /// The dead voters, and the fault that killed them.
    pub why: String,
}

impl Outage {
    /// Adds the outage to the folder of a run.
    ///
    /// # Errors
    ///
    /// If the file cannot be written.
    pub fn append(&self, folder: &Path) -> Result<()> {
        let path = folder.join(OUTAGES);
        let mut file = File::options()
            .create(true)
            .append(true)
            .open(&path)
            .with_context(|| format!("write {}", path.display()))?;
        let mut line = serde_json::to_vec(self)?;
        line.push(b'\n');
        file.write_all(&line)?;
        Ok(())
    }
}

/// Judges the folder of a run.
///
/// # Errors
///
/// If a file cannot be read or parsed. The error names the file and the line.
pub fn check(folder: &Path) -> Result<Report> {
    let mut checker = read_clients(folder)?;
    for path in files(&folder.join(LOGS))? {
        checker.log(NodeLog::read(&path)?);
    }
    for path in files(&folder.join(STATES))? {
        let text = std::fs::read(&path).with_context(|| format!("read {}", path.display()))?;
        let state: NodeState =
            serde_json::from_slice(&text).with_context(|| format!("read {}", path.display()))?;
        checker.state(state);
    }
    let outages = folder.join(OUTAGES);
    if outages.exists() {
        for (index, line) in lines(&outages)?.enumerate() {
            let outage = serde_json::from_str(&line?)
                .with_context(|| format!("{} line {}", outages.display(), index + 1))?;
            checker.outage(outage);
        }
    }
    let health = folder.join(HEALTH);
    if health.exists() {
        let place = || format!("read {}", health.display());
        let text = std::fs::read(&health).with_context(place)?;
        checker.health(&serde_json::from_slice(&text).with_context(place)?);
    }
    Ok(checker.finish())
}

/// Judges only the histories of the clients, for a cluster whose replicas are out of reach.
///
/// # Errors
///
/// As [`check`].
pub fn check_histories(folder: &Path) -> Result<Report> {
    Ok(read_clients(folder)?.finish_histories())
}

fn read_clients(folder: &Path) -> Result<Checker> {
    let mut checker = Checker::new();
    let clients = files(&folder.join(CLIENTS))?;
    if clients.is_empty() {
        bail!(
            "{} contains no history; a run writes one file per client there",
            folder.join(CLIENTS).display()
        );
    }
    for path in clients {
        read_client(&mut checker, &path)?;
    }
    Ok(checker)
}

fn read_client(checker: &mut Checker, path: &Path) -> Result<()> {
    let name = path.file_stem().unwrap_or_default().to_string_lossy();
    let lines = lines(path)?.enumerate().map(|(index, line)| {
        let place = || format!("{} line {}", path.display(), index + 1);
        Line::parse(&line.with_context(place)?).with_context(place)
    });
    checker.try_client(&name, lines)
}

fn lines(path: &Path) -> Result<impl Iterator<Item = std::io::Result<String>>> {
    let file = File::open(path).with_context(|| format!("read {}", path.display()))?;
    Ok(BufReader::new(file).lines())
}

/// The files in a folder, sorted by name; empty if there is no such folder.
fn files(folder: &Path) -> Result<Vec<PathBuf>> {
    if !folder.exists() {
        return Ok(Vec::new());
    }
    let mut paths = Vec::new();
    let entries =
        std::fs::read_dir(folder).with_context(|| format!("read {}", folder.display()))?;
    for entry in entries {
        paths.push(entry?.path());
    }
    paths.sort();
    Ok(paths)
}
