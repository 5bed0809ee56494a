//! A local cluster, as `chatterbox up` starts it.

use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use rustix::process::{Pid, Signal, kill_process};
use scenarios::ports;
use scenarios::process::binary;
use serde_json::Value;
use tokio::sync::OwnedSemaphorePermit;
use tokio::time::Instant;

/// Ports of one cluster, of which the first is that of the gateway.
const PORTS: u16 = 40;

/// Dropping it stops the processes, and runs the deep check.
pub(super) struct Local {
    _permit: OwnedSemaphorePermit,
    pub(super) directory: tempfile::TempDir,
    pub(super) port: u16,
}

impl Local {
    pub(super) async fn up() -> Result<Self> {
        Self::up_with(&[], &[]).await
    }

    /// Starts it with further arguments and variables.
    pub(super) async fn up_with(args: &[&str], env: &[(&str, &str)]) -> Result<Self> {
        let local = Self {
            _permit: scenarios::cluster::permit().await?,
            directory: tempfile::tempdir()?,
            port: ports::block(PORTS),
        };
        let port = local.port.to_string();
        let args = [&["up", "--port", &port][..], args].concat();
        let (output, up) = local.run_with(&args, env).await?;
        ensure!(up, "{output}");
        Ok(local)
    }

    /// Runs a command on its data directory. Returns the output and whether it succeeded.
    pub(super) async fn run(&self, args: &[&str]) -> Result<(String, bool)> {
        self.run_with(args, &[]).await
    }

    pub(super) async fn run_with(
        &self,
        args: &[&str],
        env: &[(&str, &str)],
    ) -> Result<(String, bool)> {
        let mut command = tokio::process::Command::new(binary("chatterctl")?);
        command
            .args(args)
            .args(["--data", &self.data()])
            .envs(env.iter().copied())
            .stdin(Stdio::null());
        let output = command.output().await?;
        let text = [output.stdout, output.stderr].concat();
        let text = String::from_utf8_lossy(&text).into_owned();
        Ok((text, output.status.success()))
    }

    /// Waits until `status` succeeds with this text.
    pub(super) async fn until_shown(&self, within: Duration, text: &str) -> Result<()> {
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

    pub(super) fn data(&self) -> String {
        self.directory.path().join("data").display().to_string()
    }

    pub(super) fn tls(&self) -> PathBuf {
        Path::new(&self.data()).join("tls")
    }

    pub(super) fn log(&self, name: &str) -> Result<String> {
        let path = Path::new(&self.data())
            .join("logs")
            .join(format!("{name}.log"));
        std::fs::read_to_string(&path).with_context(|| path.display().to_string())
    }

    pub(super) fn gateway(&self) -> String {
        format!("http://127.0.0.1:{}", self.port)
    }

    /// host:port of membership, and of the first replica.
    pub(super) fn services(&self) -> [String; 2] {
        [1, 11].map(|offset| format!("127.0.0.1:{}", self.port + offset))
    }

    /// The content of `cluster.json`.
    pub(super) fn state(&self) -> Result<Value> {
        let path = Path::new(&self.data()).join("cluster.json");
        Ok(serde_json::from_slice(&std::fs::read(path)?)?)
    }

    /// Process ids of all services by name.
    pub(super) fn pids(&self) -> Result<Vec<(String, u32)>> {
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
    pub(super) async fn kill_supervisor(&self) -> Result<()> {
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
        scenarios::cluster::end_local(Path::new(&self.data()));
    }
}

/// Whether the process has not ended. Until its parent notices, a dead one (state Z) still has its id
/// and accepts signals, but its ports and locks are free.
pub(super) fn is_running(pid: u32) -> bool {
    let stat = std::fs::read_to_string(format!("/proc/{pid}/stat")).unwrap_or_default();
    let has_ended = |(_, state): (&str, &str)| state.starts_with(['Z', 'X']);
    // Threads that wait for a disk end later, and hold the ports until then.
    let threads = std::fs::read_dir(format!("/proc/{pid}/task")).map_or(0, Iterator::count);
    stat.rsplit_once(") ")
        .is_some_and(|stat| !has_ended(stat) || threads > 1)
}

pub(super) fn signal(pid: u32, signal: Signal) -> Result<()> {
    let Some(process) = Pid::from_raw(i32::try_from(pid)?) else {
        bail!("{pid} is no process id");
    };
    kill_process(process, signal).with_context(|| format!("signal {pid}"))
}
