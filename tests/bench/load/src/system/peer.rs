//! A process of a measured system. Its output goes to a file.

use std::fs::{self, File};
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::Instant;

use anyhow::{Context, Result, bail, ensure};
use nix::sys::signal::{Signal, kill};
use nix::unistd::{Pid, Uid, User};
use tokio::net::TcpStream;
use tokio::time::sleep;

use crate::limits::{POLL_INTERVAL, START_TIMEOUT, STOP_TIMEOUT};
use crate::proc::with_descendants;

/// A child process, which is ended with all its descendants when this is dropped.
#[derive(Debug)]
pub(super) struct Peer {
    child: Child,
    log: PathBuf,
    stop_signal: Option<Signal>,
}

impl Peer {
    /// Starts a program with its output in `log`.
    pub(super) fn start(mut command: Command, log: &Path) -> Result<Self> {
        let output = File::create(log).with_context(|| format!("create {}", log.display()))?;
        let child = command
            .stdin(Stdio::null())
            .stdout(output.try_clone()?)
            .stderr(output)
            .spawn()
            .with_context(|| format!("start {}", command.get_program().display()))?;
        Ok(Self {
            child,
            log: log.to_owned(),
            stop_signal: None,
        })
    }

    /// For a server that has to clean up outside its directory: it gets this signal before it is killed.
    pub(super) fn stopped_by(mut self, signal: Signal) -> Self {
        self.stop_signal = Some(signal);
        self
    }

    pub(super) fn id(&self) -> u32 {
        self.child.id()
    }

    /// Waits until the output contains `sign` and the port on loopback accepts connections.
    pub(super) async fn ready(mut self, port: u16, sign: &str) -> Result<Self> {
        let began = Instant::now();
        loop {
            let output = fs::read_to_string(&self.log).unwrap_or_default();
            if !self.runs() || began.elapsed() > START_TIMEOUT {
                bail!("the server did not get ready\n{output}");
            }
            if output.contains(sign) && TcpStream::connect(("127.0.0.1", port)).await.is_ok() {
                return Ok(self);
            }
            sleep(POLL_INTERVAL).await;
        }
    }

    fn runs(&mut self) -> bool {
        matches!(self.child.try_wait(), Ok(None))
    }

    /// Kills the process and its descendants (`kill -9`), and waits until the process is gone.
    pub(super) fn kill(&mut self) {
        // The id of a process that has ended may belong to another one.
        if !self.runs() {
            return;
        }
        // Parents come first, so that no supervisor replaces a child.
        for pid in with_descendants(vec![self.id()]) {
            send(pid, Signal::SIGKILL);
        }
        let _ = self.child.wait();
    }
}

impl Drop for Peer {
    fn drop(&mut self) {
        if let Some(signal) = self.stop_signal
            && self.runs()
        {
            send(self.id(), signal);
            let began = Instant::now();
            while self.runs() && began.elapsed() < STOP_TIMEOUT {
                std::thread::sleep(POLL_INTERVAL);
            }
        }
        self.kill();
    }
}

fn send(pid: u32, signal: Signal) {
    // An error means that the process has already ended.
    let _ = kill(Pid::from_raw(pid.cast_signed()), signal);
}

/// A command for a server that refuses to run as root, with `home` as its only place to write.
pub(super) fn unprivileged(program: &Path, home: &Path) -> Result<Command> {
    fs::create_dir_all(home)?;
    let mut command = Command::new(program);
    command.current_dir(home).env_clear().env("HOME", home);
    command.env("PATH", std::env::var_os("PATH").unwrap_or_default());
    if Uid::effective().is_root() {
        let user = User::from_name("nobody")?.context("there is no user `nobody`")?;
        let (uid, gid) = (user.uid.as_raw(), user.gid.as_raw());
        std::os::unix::fs::chown(home, Some(uid), Some(gid))?;
        command.uid(uid).gid(gid);
    }
    Ok(command)
}

/// Runs a command to its end, and returns what it has printed.
pub(super) async fn output_of(command: Command) -> Result<String> {
    let program = command.get_program().display().to_string();
    let mut command = tokio::process::Command::from(command);
    let output = command
        .stdin(Stdio::null())
        .kill_on_drop(true)
        .output()
        .await;
    let output = output.with_context(|| format!("run {program}"))?;
    let errors = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success(), "{program} failed\n{errors}");
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

/// The entries of a folder; none if it does not exist.
pub(super) fn entries(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    entries.map(|entry| entry.path()).collect()
}

/// Searches for a program in `PATH`.
pub(super) fn find(program: &str) -> Option<PathBuf> {
    let path = std::env::var_os("PATH").unwrap_or_default();
    std::env::split_paths(&path)
        .map(|folder| folder.join(program))
        .find(|path| path.is_file())
}

/// The first version number in the output of `--version`.
pub(super) fn version(program: &Path) -> Result<String> {
    let output = Command::new(program)
        .arg("--version")
        .output()
        .with_context(|| format!("run {}", program.display()))?;
    let text = String::from_utf8_lossy(&output.stdout);
    let number = text.split_whitespace().find(|word| word.contains('.'));
    let number = number.with_context(|| format!("{} prints no version", program.display()))?;
    Ok(number.trim_start_matches('v').to_owned())
}
