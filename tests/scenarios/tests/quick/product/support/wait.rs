//! Waiting for a condition that no event announces.

use std::time::Duration;

use anyhow::{Result, ensure};
use tokio::time::{Instant, sleep};

/// How long a test waits for anything. Only a failing test waits that long.
pub(crate) const TIMEOUT: Duration = Duration::from_secs(25);

/// The deadline of a loop that polls.
pub(crate) struct Deadline(Instant);

impl Deadline {
    pub(crate) fn start() -> Self {
        Self(Instant::now() + TIMEOUT)
    }

    /// Pauses before the next attempt, or fails with `problem` once the deadline has passed.
    pub(crate) async fn retry(&self, problem: &str) -> Result<()> {
        ensure!(Instant::now() < self.0, "after {TIMEOUT:?}: {problem}");
        sleep(Duration::from_millis(25)).await;
        Ok(())
    }
}
