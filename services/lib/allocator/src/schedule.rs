//! When to release memory: as soon as a load has ended, and then ever more rarely.

use std::thread::sleep;

use crate::glibc::cpu_time;
use crate::heap::Heap;
use crate::limits::{BUSY_PAUSE, BUSY_SHARE, QUIET_PAUSE, RELEASE_FACTOR, RELEASE_GAP_MAX};

/// Runs until the process ends.
pub(crate) fn run(heap: &Heap) {
    let mut schedule = Schedule::AFTER_LOAD;
    loop {
        let pause = match schedule.quiet_measurements {
            0 => BUSY_PAUSE,
            _ => QUIET_PAUSE,
        };
        let before = cpu_time();
        sleep(pause);
        let is_busy = cpu_time().saturating_sub(before) > pause / BUSY_SHARE;
        if schedule.is_release_due(is_busy) {
            heap.release();
        }
    }
}

struct Schedule {
    /// Since the process was last busy.
    quiet_measurements: u64,
    release_at: u64,
}

impl Schedule {
    const AFTER_LOAD: Self = Self {
        quiet_measurements: 0,
        release_at: 1,
    };

    /// Takes the next measurement.
    fn is_release_due(&mut self, is_busy: bool) -> bool {
        if is_busy {
            *self = Self::AFTER_LOAD;
            return false;
        }
        self.quiet_measurements += 1;
        let count = self.quiet_measurements;
        if count < self.release_at {
            return false;
        }
        self.release_at = (count * RELEASE_FACTOR).min(count + RELEASE_GAP_MAX);
        true
    }
}

#[cfg(test)]
mod tests {
    use super::Schedule;

    #[test]
    fn releases_after_each_load_and_never_during_one() {
        let mut schedule = Schedule::AFTER_LOAD;
        for _ in 0..2 {
            assert!((0..200).all(|_| !schedule.is_release_due(true)));
            let due = (1..=200).filter(|_| schedule.is_release_due(false));
            assert_eq!(due.collect::<Vec<_>>(), [1, 2, 4, 8, 16, 32, 64, 128, 192]);
        }
    }
}
