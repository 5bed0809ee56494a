//! Exponential backoff for loops that never give up. Callers add the jitter that they need.

use std::time::Duration;

use backon::{BackoffBuilder as _, ExponentialBackoff, ExponentialBuilder};

/// After this many doublings, any pause has reached its maximum.
const DOUBLINGS_MAX: u32 = 64;

/// Pauses that double from a minimum to a maximum.
#[derive(Debug)]
pub struct Backoff {
    builder: ExponentialBuilder,
    pauses: ExponentialBackoff,
}

impl Backoff {
    #[must_use]
    pub fn new(min: Duration, max: Duration) -> Self {
        let builder = ExponentialBuilder::new()
            .with_min_delay(min)
            .with_max_delay(max)
            .without_max_times();
        let pauses = builder.build();
        Self { builder, pauses }
    }

    pub fn next_pause(&mut self) -> Duration {
        self.pauses.next().unwrap_or_default()
    }

    /// Starts again at the minimum.
    pub fn reset(&mut self) {
        self.pauses = self.builder.build();
    }

    /// The pause that follows `failures` earlier ones, for callers that store only that count.
    #[must_use]
    pub fn after(mut self, failures: u32) -> Duration {
        let skipped = failures.min(DOUBLINGS_MAX) as usize;
        self.pauses.nth(skipped).unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn never_exceeds_a_maximum_below_the_minimum() {
        let mut backoff = Backoff::new(Duration::from_secs(1), Duration::ZERO);
        assert_eq!([(); 3].map(|()| backoff.next_pause()), [Duration::ZERO; 3]);
    }
}
