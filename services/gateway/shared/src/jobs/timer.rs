//! The pauses of jobs.

use std::time::Duration;

use ops::backoff::Backoff;
use ops::clock::now_ms;
use tokio::time::{Instant, sleep_until};

use crate::limits::{JOB_CLOCK_INTERVAL, JOB_TIMER_MAX};

/// A moment by both clocks, which has come when either says so. Jobs are due by the wall clock,
/// which jumps ahead when a machine wakes up or its time is corrected. The monotonic clock ends
/// the pause if the wall clock is set back.
#[derive(Clone, Copy, Debug)]
pub(super) struct Timer {
    pub(super) at_ms: u64,
    at: Instant,
}

impl Timer {
    pub(super) fn after(pause: Duration) -> Self {
        let pause = pause.min(JOB_TIMER_MAX);
        Self {
            at_ms: now_ms() + pause.as_millis() as u64,
            at: Instant::now() + pause,
        }
    }

    /// `at_ms`: milliseconds since 1970.
    pub(super) fn at(at_ms: u64) -> Self {
        let left = Duration::from_millis(at_ms.saturating_sub(now_ms()));
        Self {
            at_ms,
            at: Instant::now() + left.min(JOB_TIMER_MAX),
        }
    }

    pub(super) async fn wait(self) {
        while now_ms() < self.at_ms && Instant::now() < self.at {
            sleep_until(self.at.min(Instant::now() + JOB_CLOCK_INTERVAL)).await;
        }
    }
}

/// The pause after a failure that follows `failures` others. It is shortened by up to a quarter at
/// random, so that jobs that have failed together do not return together.
pub(super) fn backoff(failures: u32, min: Duration, max: Duration) -> Duration {
    let pause = Backoff::new(min, max).after(failures);
    pause.mul_f64(rand::random_range(0.75..=1.0))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn doubles_the_pause_up_to_its_limit() {
        let (min, max) = (Duration::from_secs(1), Duration::from_secs(60));
        for (failures, seconds) in [(0, 1), (1, 2), (5, 32), (6, 60), (u32::MAX, 60)] {
            let (pause, full) = (backoff(failures, min, max), Duration::from_secs(seconds));
            assert!((full * 3 / 4..=full).contains(&pause), "{pause:?}");
        }
    }

    #[test]
    fn accepts_times_beyond_the_range_of_the_clocks() {
        for timer in [Timer::at(u64::MAX), Timer::after(Duration::MAX)] {
            assert!(timer.at <= Instant::now() + JOB_TIMER_MAX);
        }
    }
}
