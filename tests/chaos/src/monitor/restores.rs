//! Restores the archive again and again to the point that `status` reports.

use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use checker::health::{Observations, Restore};
use checker::limits::ARCHIVE_DEADLINE_MS;
use scenarios::process::{binary, run};
use tokio::process::Command;
use tokio::sync::watch;
use tokio::time::{sleep, timeout};

use super::Journal;
use crate::environment::{ArchiveAccess, ArchiveFault};
use crate::limits::{JUDGED_MS, RESTORE_PAUSE, RESTORE_PAUSE_FACTOR, RESTORE_TIMEOUT};

pub(super) struct Restorer {
    pub(super) archive: ArchiveAccess,
    pub(super) is_ending: watch::Receiver<bool>,
}

impl Restorer {
    pub(super) async fn run(mut self, journal: Journal) {
        let mut broken_since_ms = None;
        let mut pause = RESTORE_PAUSE;
        loop {
            tokio::select! {
                () = sleep(pause) => {}
                Ok(()) = self.archive.fault.changed() => {}
                Ok(()) = self.is_ending.changed() => {}
            }
            let is_last = *self.is_ending.borrow();
            let (from_ms, slot) = (journal.start.ms(), journal.with(|all| reported_slot(all)));
            let error = self
                .restore(slot)
                .await
                .err()
                .map(|error| format!("{error:#}"));
            let span = journal.since(from_ms);
            match (&error, broken_since_ms) {
                (Some(error), None) => journal
                    .log
                    .line(&format!("archive   cannot be restored: {error}")),
                (None, Some(_)) => journal.log.line("archive   can be restored again"),
                _ => {}
            }
            broken_since_ms = error
                .is_some()
                .then_some(broken_since_ms.unwrap_or(span.to_ms));
            journal.with(|all| all.restores.push(Restore { span, slot, error }));
            let is_judged = |since_ms| from_ms > since_ms + ARCHIVE_DEADLINE_MS + JUDGED_MS;
            if is_last && broken_since_ms.is_none_or(is_judged) {
                return;
            }
            let took = Duration::from_millis(span.to_ms - from_ms);
            let factor = if broken_since_ms.is_some() {
                1
            } else {
                RESTORE_PAUSE_FACTOR
            };
            pause = RESTORE_PAUSE.max(took * factor);
        }
    }

    async fn restore(&self, slot: u64) -> Result<()> {
        let is_unmounted = *self.archive.fault.borrow() == Some(ArchiveFault::Unmount);
        self.restore_from(&self.archive.location, slot).await?;
        // What the archiver writes below an empty mount point is lost with the server.
        if is_unmounted {
            let restored = self.restore_from(&self.archive.storage, slot).await;
            restored.context("on the unmounted volume")?;
        }
        Ok(())
    }

    /// A dry run replays the log and verifies the files, but creates no cluster.
    async fn restore_from(&self, location: &str, slot: u64) -> Result<()> {
        let mut command = Command::new(binary("chatterbox")?);
        command
            .args(["restore", location, "--dry-run"])
            .kill_on_drop(true);
        command.args([
            "--identity",
            &self.archive.identity,
            "--work",
            &self.archive.work,
        ]);
        if slot > 0 {
            command.args(["--to-slot", &slot.to_string()]);
        }
        let ended = timeout(RESTORE_TIMEOUT, run(&mut command)).await;
        let (output, is_restored) =
            ended.with_context(|| format!("no result in {RESTORE_TIMEOUT:?}"))??;
        ensure!(is_restored, "{}", output.trim().replace('\n', " "));
        Ok(())
    }
}

/// The restore point in the newest status that has an archive; 0 if there is none.
fn reported_slot(observed: &Observations) -> u64 {
    let mut samples = observed.samples.iter().rev();
    let archive = samples.find_map(|sample| sample.status.as_ref().ok()?.archive());
    archive.map_or(0, |archive| archive.slot)
}
