//! Keeps one process running: starts it, restarts it when it exits, stops it on shutdown. A process
//! that outlived the previous supervisor is adopted, so that the chat goes on.

use std::fs::File;
use std::path::PathBuf;
use std::process::Stdio;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use anyhow::Context;
use cluster_client::local::kind::Kind;
use cluster_client::local::plan::{LOCAL_CLUSTER, trial_file};
use cluster_client::local::running::is_service;
use cluster_client::local::state::State;
use cluster_client::local::{ca, lost_data};
use ops::backoff::Backoff;
use ops::shutdown::Token;
use rustix::process::{Pid, Signal, kill_process};
use tls::authority::CERTIFICATE_LIFETIME;
use tokio::process::Child;
use tokio::time::{sleep, timeout};

use crate::args::TRIAL_VARIABLE;
use crate::spec::Spec;

/// Marks the gateways of a trial. An option overrides their variables and settings files.
pub(crate) const TRIAL_OPTION: &str = "--trial=true";

/// First pause before a restart. A process that fails immediately must not occupy a whole core.
const PAUSE_MIN: Duration = Duration::from_millis(100);
const PAUSE_MAX: Duration = Duration::from_secs(5);

/// After this running time the next pause is short again.
const STABLE_AFTER: Duration = Duration::from_secs(10);

/// How long a process may take to stop before it is killed.
pub(crate) const STOP_TIMEOUT: Duration = Duration::from_secs(10);

/// The pause before the restart of a process that ran for `ran_for`.
fn restart_pause(backoff: &mut Backoff, ran_for: Duration) -> Duration {
    if ran_for >= STABLE_AFTER {
        backoff.reset();
    }
    backoff.next_pause()
}

/// The state in `cluster.json`, shared by the tasks of all processes.
#[derive(Debug, Clone)]
pub(crate) struct SharedState {
    state: Arc<Mutex<State>>,
    data: PathBuf,
}

impl SharedState {
    pub(crate) fn new(state: State, data: PathBuf) -> Self {
        Self {
            state: Arc::new(Mutex::new(state)),
            data,
        }
    }

    /// Changes and saves the state. If saving fails, this is only logged and the processes
    /// continue.
    pub(crate) fn change(&self, change: impl FnOnce(&mut State)) {
        let mut state = self.state.lock().unwrap_or_else(PoisonError::into_inner);
        change(&mut state);
        if let Err(error) = state.save(&self.data) {
            tracing::warn!(error = format!("{error:#}"), "cannot save cluster.json");
        }
    }

    /// Like [`Self::change`], for a change that usually has no effect.
    pub(crate) fn change_if_different(&self, change: impl Fn(&mut State)) {
        let before = self.current();
        let mut after = before.clone();
        change(&mut after);
        if after != before {
            self.change(change);
        }
    }

    pub(crate) fn current(&self) -> State {
        let state = self.state.lock().unwrap_or_else(PoisonError::into_inner);
        state.clone()
    }

    /// Saves the state again if the file was lost or damaged.
    pub(crate) fn restore_file(&self) {
        if !State::is_saved(&self.data) {
            tracing::warn!("cluster.json is missing or corrupt; writing it again");
            self.change(|_| {});
        }
    }

    /// Records that a new cluster has formed.
    pub(crate) fn note_formation(&self) {
        if self.current().is_new && lost_data::has_formed(&self.data) {
            self.change(|state| state.is_new = false);
        }
    }

    fn set_pid(&self, name: &str, pid: Option<u32>, restarted: bool) {
        self.change(|state| {
            for process in state
                .processes
                .iter_mut()
                .filter(|process| process.name == name)
            {
                process.pid = pid;
                process.restarts += u32::from(restarted);
            }
        });
    }
}

/// A process of the cluster.
enum Running {
    Child(Child),
    /// Started by an earlier supervisor, so the kernel does not report its end to this one.
    Adopted {
        pid: u32,
        log: PathBuf,
    },
}

/// How often an adopted process is checked, where the system does not report its end.
const ADOPTED_POLL_INTERVAL: Duration = Duration::from_millis(200);

/// Waits for the end of a process that is not a child. `None`: the kernel is too old for that.
#[cfg(target_os = "linux")]
async fn wait_for_exit(pid: u32, log: &std::path::Path) -> Option<()> {
    use rustix::process::{PidfdFlags, pidfd_open};
    use tokio::net::unix::pipe::Receiver;

    let id = Pid::from_raw(i32::try_from(pid).ok()?)?;
    let process = pidfd_open(id, PidfdFlags::empty()).ok()?;
    // It is no pipe, but is never read: it only becomes readable. `AsyncFd` would need unsafe code.
    let process = Receiver::from_owned_fd_unchecked(process).ok()?;
    // Checked after the descriptor is open, because the id may have gone to another process.
    if is_service(pid, log) {
        process.readable().await.ok()?;
    }
    Some(())
}

impl Running {
    fn pid(&self) -> Option<u32> {
        match self {
            Self::Child(child) => child.id(),
            Self::Adopted { pid, .. } => Some(*pid),
        }
    }

    /// Waits until it ends, and returns its exit status as text.
    async fn wait(&mut self) -> String {
        match self {
            Self::Child(child) => {
                let status = child.wait().await.map(|status| status.to_string());
                status.unwrap_or_default()
            }
            Self::Adopted { pid, log } => {
                #[cfg(target_os = "linux")]
                wait_for_exit(*pid, log).await;
                while is_service(*pid, log) {
                    sleep(ADOPTED_POLL_INTERVAL).await;
                }
                "unknown".to_owned()
            }
        }
    }

    /// Stops it, and kills it if that takes too long.
    async fn stop(&mut self, name: &str) {
        let Some(pid) = self.pid() else { return };
        signal(pid, Signal::TERM);
        // A paused process handles the first signal only after SIGCONT.
        signal(pid, Signal::CONT);
        if timeout(STOP_TIMEOUT, self.wait()).await.is_ok() {
            tracing::info!(name, "stopped");
            return;
        }
        tracing::warn!(name, "did not stop in time and was killed");
        signal(pid, Signal::KILL);
        self.wait().await;
    }
}

/// Runs the process until `shutdown`. `adopted`: the id of one that runs already.
pub(crate) async fn run_process(
    spec: Spec,
    mut adopted: Option<u32>,
    state: SharedState,
    shutdown: Token,
) {
    let name = &spec.process.name;
    let mut backoff = Backoff::new(PAUSE_MIN, PAUSE_MAX);
    let mut restarted = false;
    loop {
        let started = Instant::now();
        let running = match adopted.take() {
            Some(pid) => Ok(Running::Adopted {
                pid,
                log: spec.log.clone(),
            }),
            None => {
                certify(&spec);
                start(&spec, &state).map(Running::Child)
            }
        };
        match running {
            Ok(mut running) => {
                let is_adopted = matches!(running, Running::Adopted { .. });
                let pid = running.pid();
                tracing::info!(name, pid, restarted, adopted = is_adopted, "running");
                state.set_pid(name, pid, restarted);
                let ended = shutdown.run_until_cancelled(running.wait()).await;
                let Some(status) = ended else {
                    running.stop(name).await;
                    state.set_pid(name, None, false);
                    return;
                };
                state.set_pid(name, None, false);
                tracing::warn!(name, status, "exited unexpectedly");
            }
            Err(error) => {
                tracing::error!(name, error = format!("{error:#}"), "cannot start")
            }
        }
        restarted = true;
        let pause = sleep(restart_pause(&mut backoff, started.elapsed()));
        if shutdown.run_until_cancelled(pause).await.is_none() {
            return;
        }
    }
}

/// Renews the certificates, because the process may have exited due to an expired one. The
/// supervisor logs errors; an old certificate may still be valid.
fn certify(spec: &Spec) {
    if let Some(directory) = &spec.certificates
        && let Err(error) = ca::ensure(directory, LOCAL_CLUSTER, CERTIFICATE_LIFETIME)
    {
        tracing::debug!(error = format!("{error:#}"), "certificates");
    }
}

fn start(spec: &Spec, state: &SharedState) -> anyhow::Result<Child> {
    let log = File::options()
        .create(true)
        .append(true)
        .open(&spec.log)
        .with_context(|| format!("cannot open {}", spec.log.display()))?;
    let errors = log
        .try_clone()
        .context("cannot redirect stderr to the log file")?;
    let mut command = spec.command();
    // These two change while the supervisor runs, and must apply to every restart.
    match spec.process.kind {
        Kind::Gateway => {
            let is_trial = trial_file(&state.data).exists();
            command.env_remove(TRIAL_VARIABLE);
            command.arg(if is_trial {
                TRIAL_OPTION
            } else {
                "--trial=false"
            });
        }
        // If the disks vanish, it must not create a new cluster from the empty replicas.
        Kind::Membership if !state.current().is_new => {
            command.arg("--replicas=0");
        }
        _ => {}
    }
    command
        .stdin(Stdio::null())
        .stdout(log)
        .stderr(errors)
        // A process group of its own: Ctrl+C in a terminal then reaches only the supervisor, which
        // stops the processes in the right order.
        .process_group(0)
        .spawn()
        .with_context(|| format!("cannot start {}", spec.program.display()))
}

/// Sends a signal. Returns whether the process exists.
pub(crate) fn signal(pid: u32, signal: Signal) -> bool {
    let pid = i32::try_from(pid).ok().and_then(Pid::from_raw);
    pid.is_some_and(|pid| kill_process(pid, signal).is_ok())
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use cluster_client::local::plan::Plan;

    use super::*;

    fn sh(data: &Path, script: &str) -> Spec {
        Spec {
            process: Plan::new(None, None, None, None, None).processes()[1].clone(),
            program: PathBuf::from("/bin/sh"),
            args: vec!["-c".to_owned(), script.to_owned()],
            env: [("WHO".to_owned(), "r1".to_owned())].into(),
            log: data.join("r1.log"),
            certificates: None,
        }
    }

    fn state(data: &Path) -> SharedState {
        let state = State::new(Plan::new(None, None, None, None, None));
        SharedState::new(state, data.to_owned())
    }

    async fn until(what: &str, mut reached: impl FnMut() -> bool) {
        for _ in 0..6000 {
            if reached() {
                return;
            }
            sleep(Duration::from_millis(10)).await;
        }
        panic!("never: {what}");
    }

    fn process(data: &Path) -> Option<cluster_client::local::state::Process> {
        let state = State::load(data).ok().flatten()?;
        state.process("r1").ok().cloned()
    }

    #[test]
    fn doubles_the_pause_until_a_process_is_stable() {
        let mut backoff = Backoff::new(PAUSE_MIN, PAUSE_MAX);
        let short = Duration::from_millis(1);
        let pauses: Vec<u128> = (0..8)
            .map(|_| restart_pause(&mut backoff, short).as_millis())
            .collect();
        assert_eq!(pauses, [100, 200, 400, 800, 1600, 3200, 5000, 5000]);
        assert_eq!(restart_pause(&mut backoff, STABLE_AFTER), PAUSE_MIN);
    }

    #[tokio::test]
    async fn restarts_a_killed_process_and_stops_it_on_shutdown() {
        let directory = tempfile::tempdir().expect("directory");
        let data = directory.path();
        let shutdown = Token::new();
        let spec = sh(data, "echo \"$WHO runs\"; exec sleep 600");
        let running = tokio::spawn(run_process(spec, None, state(data), shutdown.clone()));
        until("started", || process(data).is_some_and(|p| p.pid.is_some())).await;
        let first = process(data).and_then(|p| p.pid).expect("runs");
        let lines =
            || std::fs::read_to_string(data.join("r1.log")).map_or(0, |log| log.lines().count());
        until("the first has written", || lines() == 1).await;
        assert!(signal(first, Signal::KILL));
        until("restarted", || {
            process(data).is_some_and(|p| p.restarts == 1 && p.pid.is_some_and(|p| p != first))
        })
        .await;
        let second = process(data).and_then(|p| p.pid).expect("runs");
        until("both have written", || lines() == 2).await;
        shutdown.cancel();
        running.await.expect("ends");
        assert!(!signal(second, Signal::CONT), "it has gone");
        assert_eq!(process(data).expect("state").pid, None);
    }

    #[tokio::test]
    async fn stops_a_paused_process() {
        let directory = tempfile::tempdir().expect("directory");
        let data = directory.path();
        let shutdown = Token::new();
        let running = tokio::spawn(run_process(
            sh(data, "exec sleep 600"),
            None,
            state(data),
            shutdown.clone(),
        ));
        until("started", || process(data).is_some_and(|p| p.pid.is_some())).await;
        let pid = process(data).and_then(|p| p.pid).expect("runs");
        assert!(signal(pid, Signal::STOP));
        shutdown.cancel();
        timeout(Duration::from_secs(5), running)
            .await
            .expect("soon")
            .expect("ends");
    }

    #[tokio::test]
    async fn retries_a_missing_program() {
        let directory = tempfile::tempdir().expect("directory");
        let mut spec = sh(directory.path(), "");
        spec.program = PathBuf::from("/nowhere/replica");
        let shutdown = Token::new();
        let running = tokio::spawn(run_process(
            spec,
            None,
            state(directory.path()),
            shutdown.clone(),
        ));
        sleep(Duration::from_millis(250)).await;
        assert!(!running.is_finished());
        shutdown.cancel();
        running.await.expect("ends");
    }
}
