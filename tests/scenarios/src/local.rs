//! A local cluster, as `chatterbox up` starts it.

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;
use tempfile::TempDir;
use tokio::sync::OwnedSemaphorePermit;
use tokio::time::Instant;

use crate::cluster::{end_local, permit};
use crate::ports;
use crate::process::{self, binary};

/// Ports of one cluster, of which the first is that of the gateway.
const PORTS: u16 = 40;

/// Dropping it stops the processes, and runs the deep check.
#[derive(Debug)]
pub struct Local {
    data: PathBuf,
    /// The port of the gateway.
    pub port: u16,
    needs_deep_check: bool,
    /// `None` if the caller owns the data and the permit.
    _owned: Option<(TempDir, OwnedSemaphorePermit)>,
}

impl Local {
    pub async fn up() -> Result<Self> {
        Self::up_with(&[], &[]).await
    }

    /// Starts it with further arguments and variables.
    pub async fn up_with(args: &[&str], env: &[(&str, &str)]) -> Result<Self> {
        let (permit, directory) = (permit().await?, TempDir::new()?);
        let local = Self {
            data: directory.path().join("data"),
            port: ports::block(PORTS),
            needs_deep_check: true,
            _owned: Some((directory, permit)),
        };
        let port = local.port.to_string();
        let args = [&["up", "--port", &port][..], args].concat();
        let (output, up) = local.run_with(&args, env).await?;
        ensure!(up, "{output}");
        Ok(local)
    }

    /// Starts a restored cluster, without TLS. It takes no permit, because it succeeds a cluster that
    /// has one.
    pub async fn up_from(data: &Path) -> Result<Self> {
        let mut local = Self {
            data: data.to_owned(),
            port: 0,
            // A finding of the deep check would hide the error of a failed start.
            needs_deep_check: false,
            _owned: None,
        };
        local.succeed(&["up", "--plain"]).await?;
        local.port = serde_json::from_value(local.state()?["plan"]["port"].take())?;
        local.needs_deep_check = true;
        Ok(local)
    }

    /// Leaves out the deep check at the end, for a caller that runs its own.
    pub fn skip_deep_check(&mut self) {
        self.needs_deep_check = false;
    }

    /// Like [`Local::run`], but fails unless the command succeeds.
    pub async fn succeed(&self, args: &[&str]) -> Result<()> {
        let (output, has_succeeded) = self.run(args).await?;
        ensure!(has_succeeded, "chatterbox {}: {output}", args.join(" "));
        Ok(())
    }

    /// Runs a command on its data directory. Returns the output and whether it succeeded.
    pub async fn run(&self, args: &[&str]) -> Result<(String, bool)> {
        self.run_with(args, &[]).await
    }

    pub async fn run_with(&self, args: &[&str], env: &[(&str, &str)]) -> Result<(String, bool)> {
        let mut command = tokio::process::Command::new(binary("chatterctl")?);
        command.args(args).arg("--data").arg(&self.data);
        command.env("CHATTERBOX_TRIAL", "1");
        process::run(command.envs(env.iter().copied())).await
    }

    /// Waits until `status` succeeds with this text.
    pub async fn until_shown(&self, within: Duration, text: &str) -> Result<()> {
        let deadline = Instant::now() + within;
        loop {
            let (output, ok) = self.run(&["status"]).await?;
            if ok && output.contains(text) {
                return Ok(());
            }
            ensure!(Instant::now() < deadline, "{text}: {output}");
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    }

    pub fn data(&self) -> String {
        self.data.display().to_string()
    }

    /// A path beside the data directory, for the files of a test.
    pub fn sibling(&self, name: &str) -> PathBuf {
        self.data.with_file_name(name)
    }

    pub fn tls(&self) -> PathBuf {
        self.data.join("tls")
    }

    pub fn log(&self, name: &str) -> Result<String> {
        let path = self.data.join("logs").join(format!("{name}.log"));
        std::fs::read_to_string(&path).with_context(|| path.display().to_string())
    }

    pub fn gateway(&self) -> String {
        format!("http://127.0.0.1:{}", self.port)
    }

    pub fn membership_url(&self) -> String {
        format!("http://{}", self.services()[0])
    }

    /// host:port of membership, and of the first replica.
    pub fn services(&self) -> [String; 2] {
        [1, 11].map(|offset| format!("127.0.0.1:{}", self.port + offset))
    }

    /// The content of `cluster.json`.
    pub fn state(&self) -> Result<Value> {
        let path = self.data.join("cluster.json");
        Ok(serde_json::from_slice(&std::fs::read(path)?)?)
    }

    /// Process ids of all services by name.
    pub fn pids(&self) -> Result<Vec<(String, u32)>> {
        let state = self.state()?;
        let processes = state["processes"].as_array().context("processes")?;
        let pid = |process: &Value| {
            let name = process["name"].as_str().unwrap_or_default().to_owned();
            let pid = process["pid"]
                .as_u64()
                .with_context(|| format!("{name} does not run"))?;
            Ok((name, u32::try_from(pid)?))
        };
        processes.iter().map(pid).collect()
    }

    /// Kills the supervisor alone, and waits until its lock is free.
    pub async fn kill_supervisor(&self) -> Result<()> {
        let state = self.state()?;
        let pid = state["supervisor"].as_u64().context("a supervisor")?;
        let pid = u32::try_from(pid)?;
        signal(pid, Signal::KILL)?;
        while is_running(pid) {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
        Ok(())
    }
}

impl Drop for Local {
    fn drop(&mut self) {
        end_local(&self.data, self.needs_deep_check);
    }
}

/// Whether the process has not ended. Until its parent notices, a dead one (state Z) still has its id
/// and accepts signals, but its ports and locks are free.
pub fn is_running(pid: u32) -> bool {
    let stat = std::fs::read_to_string(format!("/proc/{pid}/stat")).unwrap_or_default();
    let has_ended = |(_, state): (&str, &str)| state.starts_with(['Z', 'X']);
    // Threads that wait for a disk end later, and hold the ports until then.
    let threads = std::fs::read_dir(format!("/proc/{pid}/task")).map_or(0, Iterator::count);
    stat.rsplit_once(") ")
        .is_some_and(|stat| !has_ended(stat) || threads > 1)
}

pub fn signal(pid: u32, signal: Signal) -> Result<()> {
    let Some(process) = Pid::from_raw(i32::try_from(pid)?) else {
        bail!("{pid} is no process id");
    };
    kill_process(process, signal).with_context(|| format!("signal {pid}"))
}
