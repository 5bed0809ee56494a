//! The two clocks of a node.
//!
//! The core sees the monotonic clock. It never goes back, but runs up to 10 % faster or slower than
//! simulated time, at a rate that changes. `Propose` carries the wall clock, which jumps and may be
//! years off.

use paxos::{Millis, Timestamp};

use crate::environment::network::Micros;

/// The start of every run on a correct wall clock: November 2023.
const EPOCH_MS: u64 = 1_700_000_000_000;

#[derive(Clone, Debug)]
pub struct Clock {
    /// When the rate last changed, and the reading of the clock at that moment.
    changed_at: Micros,
    base_us: u64,
    /// Clock microseconds per 1,000 microseconds of simulated time.
    rate: u64,
    wall_offset_ms: i64,
}

impl Clock {
    /// A clock that starts at `start_ms` and runs at the rate of simulated time.
    #[must_use]
    pub const fn new(start_ms: u64) -> Self {
        Self {
            changed_at: 0,
            base_us: start_ms * 1_000,
            rate: 1_000,
            wall_offset_ms: 0,
        }
    }

    fn reading_us(&self, now: Micros) -> u64 {
        self.base_us + (now - self.changed_at) * self.rate / 1_000
    }

    #[must_use]
    pub fn monotonic(&self, now: Micros) -> Millis {
        Millis(self.reading_us(now) / 1_000)
    }

    #[must_use]
    pub fn wall(&self, now: Micros) -> Timestamp {
        let right = EPOCH_MS + self.reading_us(now) / 1_000;
        Timestamp(right.saturating_add_signed(self.wall_offset_ms))
    }

    /// Makes the clock run faster by this many thousandths; slower if negative.
    pub fn drift(&mut self, now: Micros, per_mille: i64) {
        self.base_us = self.reading_us(now);
        self.changed_at = now;
        self.rate = 1_000_u64.saturating_add_signed(per_mille).max(1);
    }

    /// Sets the error of the wall clock.
    pub const fn jump(&mut self, offset_ms: i64) {
        self.wall_offset_ms = offset_ms;
    }
}

#[cfg(test)]
mod tests {
    use super::Clock;

    #[test]
    fn never_moves_the_monotonic_clock_back() {
        let mut clock = Clock::new(5_000);
        let mut last = clock.monotonic(0);
        for (step, drift) in [40, -50, 0, -50, 90].into_iter().enumerate() {
            let now = 1_000_000 * (step as u64 + 1);
            assert!(clock.monotonic(now) > last);
            last = clock.monotonic(now);
            clock.drift(now, drift);
            assert_eq!(
                clock.monotonic(now),
                last,
                "changing the rate does not change the \
                                                    reading"
            );
        }
        let before = clock.wall(6_000_000);
        clock.jump(-86_400_000);
        assert!(clock.wall(6_000_000) < before);
    }
}
