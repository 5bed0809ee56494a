//! Runs the child processes that apply batches of log entries. See [`archive::Replay`].

use std::path::Path;
use std::process::{ExitCode, Stdio};

use anyhow::{Context as _, bail, ensure};
use archive::{BatchOutcome, Entry, Replay};
use tokio::process::{Child, Command};

const EXIT_START_OVER: u8 = 3;

/// See [`BatchOutcome::StartOver`].
#[derive(Debug, thiserror::Error)]
#[error("a step that the cluster skipped was applied")]
pub(super) struct StartOver;

/// The child process.
pub(crate) fn run(directory: &Path) -> anyhow::Result<ExitCode> {
    Ok(
        match archive::recording_panics(|| archive::apply_batch(directory))? {
            BatchOutcome::Applied => ExitCode::SUCCESS,
            BatchOutcome::StartOver => ExitCode::from(EXIT_START_OVER),
        },
    )
}

/// A batch that is being applied. Dropping it kills the child process.
pub(super) struct Running<'a> {
    state: &'a Replay,
    panics_before: Option<Vec<u8>>,
    child: Child,
}

impl<'a> Running<'a> {
    pub(super) fn start(state: &'a Replay, entries: &[Entry]) -> anyhow::Result<Self> {
        state.stage(entries)?;
        Self::spawn(state)
    }

    fn spawn(state: &'a Replay) -> anyhow::Result<Self> {
        let panics_before = state.recorded_panics();
        let child = Command::new(std::env::current_exe().context("cannot locate this binary")?)
            .args(["replay-batch", "--"])
            .arg(state.directory())
            .stdin(Stdio::null())
            .stderr(Stdio::piped())
            .kill_on_drop(true)
            .spawn()
            .context("cannot start a process to apply the log")?;
        Ok(Self {
            state,
            panics_before,
            child,
        })
    }

    pub(super) async fn finish(mut self) -> anyhow::Result<()> {
        for _ in 0..=archive::PANICS_KEPT_MAX {
            let ended = self.child.wait_with_output().await?;
            if ended.status.success() {
                return Ok(());
            }
            ensure!(
                ended.status.code() != Some(EXIT_START_OVER.into()),
                StartOver
            );
            ensure!(
                self.state.recorded_panics() != self.panics_before,
                "applying the log failed ({}): {}",
                ended.status,
                String::from_utf8_lossy(&ended.stderr).trim()
            );
            self = Self::spawn(self.state)?;
        }
        bail!("too many steps of the log panic: restore an earlier point")
    }
}
