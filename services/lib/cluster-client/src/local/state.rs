//! `cluster.json` and the lock files: which processes exist, and whether a supervisor runs.

use std::fs::{self, File, TryLockError};
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use crate::terminal::shell_word;
use anyhow::Context;
use ops::checksum;
use serde::{Deserialize, Serialize};

use crate::local::kind::Kind;
use crate::local::plan::{ARCHIVER, Plan, PlannedProcess};
use crate::local::server_file::Local;
use crate::local::{rebuild, roster, running};

const VERSION: u32 = 1;
/// The version once the roster [is shared](roster::is_shared). Such a roster cannot be created again.
const SERVER_VERSION: u32 = 2;

/// Content of `cluster.json`. Written by `up`, afterwards only by the supervisor.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct State {
    version: u32,
    pub plan: Plan,
    /// URL of the page, also for other programs.
    pub url: String,
    /// host:port of membership.
    pub membership: String,
    /// Process id of the supervisor while it runs.
    pub supervisor: Option<u32>,
    pub processes: Vec<Process>,
    /// The [`Local::digest`] that all processes run with, or empty.
    #[serde(default)]
    pub applied: String,
    /// The supervisor's version and commit. Empty if it is older than 1.2.0.
    #[serde(default)]
    pub program: String,
    /// The first `up` has begun, and the replicas have not formed a cluster yet. Only then may they
    /// form an empty one.
    #[serde(default)]
    pub is_new: bool,
    /// `cluster.json` was lost or damaged, and this was rebuilt from the data.
    #[serde(skip)]
    pub rebuilt: bool,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Process {
    pub name: String,
    /// See [`PlannedProcess::label`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub label: Option<String>,
    pub kind: Kind,
    /// host:port to listen on.
    pub address: String,
    /// host:port of its metrics.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub metrics: Option<String>,
    /// `None` while it does not run.
    pub pid: Option<u32>,
    /// Number of restarts by the supervisor.
    pub restarts: u32,
}

impl Process {
    /// The name in `status`.
    pub fn shown_name(&self) -> &str {
        self.label.as_ref().unwrap_or(&self.name)
    }
}

impl From<PlannedProcess> for Process {
    fn from(process: PlannedProcess) -> Self {
        Self {
            address: process.address(),
            metrics: process.metrics,
            name: process.name,
            label: process.label,
            kind: process.kind,
            pid: None,
            restarts: 0,
        }
    }
}

impl State {
    /// The state before the processes start.
    pub fn new(plan: Plan) -> Self {
        Self {
            version: VERSION,
            url: plan.url(),
            membership: plan.membership(),
            supervisor: None,
            processes: plan.processes().into_iter().map(Process::from).collect(),
            applied: String::new(),
            program: ops::version::with_commit().to_owned(),
            plan,
            is_new: false,
            rebuilt: false,
        }
    }

    /// Like [`State::new`], but keeps what a server's supervisor needs to find its processes again.
    pub fn restarted(self, plan: Plan) -> Self {
        match self.is_server() {
            true => Self {
                version: self.version,
                processes: self.processes,
                ..Self::new(plan)
            },
            false => Self::new(plan),
        }
    }

    /// Whether the supervisor has run with a shared roster.
    pub const fn is_server(&self) -> bool {
        self.version == SERVER_VERSION
    }

    /// Fails if the running supervisor would drop the stored settings from the roster.
    // COMPAT(1.1): delete this method.
    pub fn require_current_supervisor(&self, data: &Path) -> anyhow::Result<()> {
        anyhow::ensure!(
            !self.program.is_empty() || !Lock::is_held(data)?,
            "an older version is still running here: restart it with `chatterbox down && chatterbox up`"
        );
        Ok(())
    }

    /// Records that all processes run with this roster and these settings.
    pub fn follow(&mut self, local: &Local) {
        self.applied = local.digest();
        self.version = match roster::is_shared(&local.roster) {
            true => SERVER_VERSION,
            false => VERSION,
        };
    }

    pub fn follows(&self, local: &Local) -> bool {
        self.applied == local.digest()
    }

    pub fn is_https(&self) -> bool {
        self.url.starts_with("https:")
    }

    /// Loads the state; `None` if there is no cluster. If the file was lost or damaged, rebuilds the
    /// state from the data.
    pub fn load(data: &Path) -> anyhow::Result<Option<Self>> {
        match Self::read(data) {
            Ok(Some(state)) => Ok(Some(state)),
            Ok(None) => Ok(Self::rebuild(data)),
            Err(Unusable::Damaged(error)) => match Self::rebuild(data) {
                Some(state) => Ok(Some(state)),
                None => Err(error),
            },
            Err(Unusable::Other(error)) => Err(error),
        }
    }

    /// The cluster in `data`. An error names the directories of other running clusters.
    pub fn require(data: &Path) -> anyhow::Result<Self> {
        Self::load(data)?.with_context(|| {
            let hint = match elsewhere() {
                hint if hint.is_empty() => "; specify the data directory with --data".to_owned(),
                hint => hint,
            };
            format!("there is no local cluster in {}{hint}", data.display())
        })
    }

    /// Whether the file is there and valid.
    pub fn is_saved(data: &Path) -> bool {
        matches!(Self::read(data), Ok(Some(_)))
    }

    fn read(data: &Path) -> Result<Option<Self>, Unusable> {
        let path = file(data);
        let bytes = match fs::read(&path) {
            // A power failure can leave an empty file, or one of zeros.
            Ok(bytes) if bytes.iter().all(|byte| *byte == 0) => return Ok(None),
            Ok(bytes) => bytes,
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            Err(error) if error.kind() == io::ErrorKind::PermissionDenied => {
                return Err(Unusable::Other(anyhow::anyhow!(
                    "{} belongs to another user: run the command with sudo, or choose another \
                     directory with --data",
                    data.display()
                )));
            }
            Err(error) => {
                let error =
                    anyhow::Error::new(error).context(format!("cannot read {}", path.display()));
                return Err(Unusable::Other(error));
            }
        };
        let parse = || -> anyhow::Result<Self> {
            let bytes = checksum::verify(checksum::JSON_PREFIX, bytes);
            Ok(serde_json::from_slice(&bytes.context("wrong checksum")?)?)
        };
        let state = parse().map_err(|error| {
            let message = format!(
                "{} is corrupt, and there is no replica data to rebuild it from; delete it",
                path.display()
            );
            Unusable::Damaged(error.context(message))
        })?;
        if state.version != VERSION && !state.is_server() {
            return Err(Unusable::Other(anyhow::anyhow!(
                "{} was written by a newer version: use that version, or delete the file; the \
                 next `chatterbox up` rebuilds it",
                path.display()
            )));
        }
        Ok(Some(state))
    }

    fn rebuild(data: &Path) -> Option<Self> {
        let mut state = Self::new(rebuild::plan(data)?);
        state.rebuilt = true;
        let data = data.canonicalize().ok()?;
        // The archiver's settings are lost, but `down` must still find the process.
        if running::services_in(&data).any(|(name, _)| name == ARCHIVER) {
            state.processes.push(PlannedProcess::archiver().into());
        }
        let running = state.running(&data);
        for process in &mut state.processes {
            let found = running.iter().find(|found| found.name == process.name);
            process.pid = found.and_then(|found| found.pid);
        }
        Some(state)
    }

    /// The processes that run, with their process ids. `data` must be absolute.
    pub fn running(&self, data: &Path) -> Vec<Process> {
        // Only the roster says whether there is one.
        let archiver = Process::from(PlannedProcess::archiver());
        let process = |(name, pid)| {
            let mut known = self.processes.iter().chain([&archiver]);
            let found = known.find(|one| one.name == name)?;
            Some(Process {
                pid: Some(pid),
                ..found.clone()
            })
        };
        running::services_in(data).filter_map(process).collect()
    }

    /// Saves the state durably: without the number of replicas the cluster could not start again.
    pub fn save(&self, data: &Path) -> anyhow::Result<()> {
        let (path, temporary) = (file(data), data.join("cluster.json.new"));
        let content = checksum::add_to_json(&serde_json::to_vec_pretty(self)?);
        let write = || -> io::Result<()> {
            let mut file = File::create(&temporary)?;
            file.write_all(&content)?;
            file.sync_all()?;
            fs::rename(&temporary, &path)?;
            File::open(data)?.sync_all()
        };
        let written = match write() {
            // A server must start on a full disk. The new content fits into the block of the old one.
            Err(error) if error.kind() == io::ErrorKind::StorageFull => File::options()
                .write(true)
                .open(&path)
                .and_then(|mut file| {
                    file.write_all(&content)?;
                    file.set_len(content.len() as u64)?;
                    file.sync_all()
                }),
            other => other,
        };
        written.with_context(|| format!("cannot write {}", path.display()))
    }

    pub fn processes_of(&self, kind: Kind) -> impl Iterator<Item = &Process> {
        self.processes.iter().filter(move |one| one.kind == kind)
    }

    /// Whether membership or a replica of this cluster listens at `address`.
    pub fn listens(&self, address: &str) -> bool {
        let port = |address: &str| Some(address.rsplit_once(':')?.1.to_owned());
        let host = address.rsplit_once(':').map_or(address, |(host, _)| host);
        let here = ["127.0.0.1", "localhost", "[::1]"].contains(&host);
        let mut services = self
            .processes
            .iter()
            .filter(|one| matches!(one.kind, Kind::Membership | Kind::Replica));
        here && port(&self.membership) == port(address)
            || services
                .any(|one| one.address == address || here && port(&one.address) == port(address))
    }

    /// Finds a process by its name: `r1`, `gateway-1` or `g1`, `membership`.
    pub fn process(&self, name: &str) -> anyhow::Result<&Process> {
        let long = match name.strip_prefix('g') {
            Some(number) if number.parse::<u16>().is_ok() => format!("gateway-{number}"),
            _ => name.to_owned(),
        };
        let mut processes = self.processes.iter();
        let found = processes.clone().find(|one| one.shown_name() == name);
        let found = found.or_else(|| processes.find(|one| one.name == long));
        found.with_context(|| {
            let names: Vec<&str> = self.processes.iter().map(Process::shown_name).collect();
            format!(
                "unknown process `{name}`; choose one of {}",
                names.join(", ")
            )
        })
    }
}

/// Why `cluster.json` cannot be used.
enum Unusable {
    /// Its content is not the state of a cluster.
    Damaged(anyhow::Error),
    Other(anyhow::Error),
}

/// Names the running clusters, for a message about a directory without one. Empty if there is none.
pub fn elsewhere() -> String {
    let clusters = running::clusters();
    let options = clusters
        .iter()
        .map(|data| format!("--data {}", shell_word(data.display())));
    match options.collect::<Vec<_>>().as_slice() {
        [] => String::new(),
        [one] => format!("; a cluster is running elsewhere: use {one}"),
        more => format!(
            "; clusters are running elsewhere: use {}",
            more.join(" or ")
        ),
    }
}

fn file(data: &Path) -> PathBuf {
    data.join("cluster.json")
}

/// Locked by the supervisor while it lives. The kernel releases the lock however the supervisor
/// ends. A process id would not be enough, because another program may have it by now.
#[derive(Debug)]
pub struct Lock {
    file: File,
}

impl Drop for Lock {
    /// Closing the file is not enough: a process that is being started holds a copy of the
    /// descriptor until it executes its program, and the lock with it.
    fn drop(&mut self) {
        // Closing the file releases the lock in all other cases.
        let _ = self.file.unlock();
    }
}

/// Locked by the supervisor.
const SUPERVISOR: &str = "supervisor.lock";
/// Locked by `up` until the supervisor runs, so that two commands do not create the cluster at
/// once.
const STARTING: &str = "up.lock";
/// All lock files, for `purge`.
pub const LOCKS: [&str; 2] = [SUPERVISOR, STARTING];

impl Lock {
    /// Takes the lock; `None` if a supervisor has it.
    pub fn take(data: &Path) -> anyhow::Result<Option<Self>> {
        Self::take_file(data, SUPERVISOR)
    }

    /// Takes the lock of `up`; `None` if another `up` has it.
    pub fn take_starting(data: &Path) -> anyhow::Result<Option<Self>> {
        Self::take_file(data, STARTING)
    }

    fn take_file(data: &Path, name: &str) -> anyhow::Result<Option<Self>> {
        let path = data.join(name);
        let file = File::options()
            .create(true)
            .truncate(false)
            .write(true)
            .open(&path)
            .with_context(|| format!("cannot open {}", path.display()))?;
        match file.try_lock() {
            Ok(()) => Ok(Some(Self { file })),
            Err(TryLockError::WouldBlock) => Ok(None),
            Err(TryLockError::Error(error)) => {
                Err(error).with_context(|| format!("cannot lock {}", path.display()))
            }
        }
    }

    /// Whether a supervisor runs on this directory.
    pub fn is_held(data: &Path) -> anyhow::Result<bool> {
        if !data.join(SUPERVISOR).exists() {
            return Ok(false);
        }
        Ok(Self::take(data)?.is_none())
    }
}

#[cfg(test)]
mod tests {
    use super::{Lock, Plan, State};

    #[test]
    fn saves_the_state_and_finds_processes_by_name() {
        let directory = tempfile::tempdir().expect("directory");
        assert!(State::load(directory.path()).expect("load").is_none());
        let state = State::new(Plan::new(None, None, None, Some(2), None));
        state.save(directory.path()).expect("save");
        assert_eq!(
            State::load(directory.path()).expect("load"),
            Some(state.clone())
        );
        for (name, address) in [
            ("r1", "127.0.0.1:1061"),
            ("gateway-1", "127.0.0.1:1050"),
            ("g2", "127.0.0.1:1052"),
            ("membership", "127.0.0.1:1051"),
        ] {
            assert_eq!(state.process(name).expect(name).address, address);
        }
        let error = state.process("r9").expect_err("no r9").to_string();
        assert!(
            error.contains("`r9`") && error.contains("membership, r1"),
            "{error}"
        );
    }

    #[test]
    fn loads_the_saved_state_despite_any_flipped_bit() {
        let directory = tempfile::tempdir().expect("directory");
        let (data, path) = (directory.path(), directory.path().join("cluster.json"));
        let state = State::new(Plan::new(None, None, None, None, None));
        state.save(data).expect("save");
        let saved = std::fs::read(&path).expect("read");
        for at in 0..saved.len() {
            let mut damaged = saved.clone();
            damaged[at] ^= 1 << (at % 8);
            std::fs::write(&path, damaged).expect("write");
            assert_eq!(
                State::load(data).expect("load"),
                Some(state.clone()),
                "{at}"
            );
        }
    }

    #[test]
    fn names_a_damaged_file() {
        let directory = tempfile::tempdir().expect("directory");
        std::fs::write(directory.path().join("cluster.json"), "{").expect("write");
        let error = State::load(directory.path())
            .expect_err("damaged")
            .to_string();
        assert!(
            error.contains("cluster.json") && error.contains("delete"),
            "{error}"
        );
    }

    #[test]
    fn allows_one_holder_of_the_lock() {
        let directory = tempfile::tempdir().expect("directory");
        assert!(!Lock::is_held(directory.path()).expect("check"));
        let lock = Lock::take(directory.path()).expect("take").expect("free");
        assert!(Lock::is_held(directory.path()).expect("check"));
        assert!(Lock::take(directory.path()).expect("take").is_none());
        let _inherited = lock.file.try_clone().expect("copy of the descriptor");
        drop(lock);
        assert!(!Lock::is_held(directory.path()).expect("check"));
    }
}
