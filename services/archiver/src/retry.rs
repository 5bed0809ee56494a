//! Exponential backoff and rate-limited warnings for one kind of operation.

use std::time::Duration;

use ops::backoff::Backoff;
use tokio::time::Instant;

use crate::health::Health;

const PAUSE_MIN: Duration = Duration::from_millis(250);
const WARNING_INTERVAL: Duration = Duration::from_mins(1);

pub(crate) struct Retry {
    operation: &'static str,
    backoff: Backoff,
    due: Instant,
    warned: Option<Instant>,
    health: Option<Health>,
}

impl Retry {
    /// `health`: where to report failures, if they endanger the archive.
    pub(crate) fn new(
        operation: &'static str,
        pause_max: Duration,
        health: Option<&Health>,
    ) -> Self {
        Self {
            operation,
            backoff: Backoff::new(PAUSE_MIN, pause_max),
            due: Instant::now(),
            warned: None,
            health: health.cloned(),
        }
    }

    pub(crate) fn is_due(&self) -> bool {
        Instant::now() >= self.due
    }

    pub(crate) fn note<T>(&mut self, result: anyhow::Result<T>) -> Option<T> {
        if let Err(error) = &result {
            self.due = Instant::now() + self.backoff.next_pause();
            if let Some(health) = &self.health {
                health.failed(self.operation, error);
            }
            if self
                .warned
                .is_none_or(|at| at.elapsed() >= WARNING_INTERVAL)
            {
                self.warned = Some(Instant::now());
                tracing::warn!("cannot {}, will retry: {error:#}", self.operation);
            }
        } else {
            self.backoff.reset();
            if let Some(health) = &self.health {
                health.succeeded(self.operation);
            }
            if self.warned.take().is_some() {
                tracing::info!("able to {} again", self.operation);
            }
        }
        result.ok()
    }
}
