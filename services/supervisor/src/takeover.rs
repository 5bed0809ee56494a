//! Replaces a running supervisor of version 1.0.0, which knows no roster. Its processes keep running, and
//! the new supervisor restarts them one at a time.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, ensure};
use cluster_client::local::running;
use cluster_client::local::state::{Lock, State};
use rustix::process::Signal;

use crate::process::signal;
use crate::up::supervisor_command;

/// The id and the environment of an old supervisor.
pub(crate) struct OldSupervisor(u32, BTreeMap<String, String>);

impl OldSupervisor {
    /// `None` if the running supervisor reads the roster itself.
    pub(crate) fn find(state: &State, data: &Path) -> anyhow::Result<Option<Self>> {
        let Some(pid) = state.supervisor.filter(|_| state.applied_roster.is_none()) else {
            return Ok(None);
        };
        let command = std::fs::read(format!("/proc/{pid}/cmdline")).unwrap_or_default();
        // One in the foreground belongs to a terminal or to systemd, which would stop its processes.
        let is_detached = command.split(|byte| *byte == 0).nth(1) == Some(b"supervise");
        // The processes of a renamed binary are not found, and could not be adopted.
        let is_adoptable = is_detached && !state.running(data).is_empty();
        let environment = running::environment(pid).filter(|_| is_adoptable).context(
            "an earlier version of Chatterbox runs this cluster: stop it with `chatterbox down` or systemd, and start it with this version",
        )?;
        Ok(Some(Self(pid, environment)))
    }

    pub(crate) async fn replace(self, data: &Path) -> anyhow::Result<()> {
        let Self(pid, environment) = self;
        // Any other signal would make it stop the services.
        ensure!(
            signal(pid, Signal::KILL),
            "cannot signal the supervisor (pid {pid}): it belongs to another user"
        );
        while Lock::is_held(data)? {
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        let mut command = supervisor_command(data)?;
        let spawned = command.env_clear().envs(environment).spawn();
        spawned.map(drop).context("cannot start the supervisor")
    }
}
