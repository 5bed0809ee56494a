//! Decides when the index may work. A policy without side effects.
//!
//! The index is a third of the work for a message, and a search reads that of one replica. So under
//! heavy load only replicas that are searched keep theirs current, and the others catch up afterwards.

use std::time::Instant;

use crate::driver::signals::Activity;
use crate::limits::{SEARCH_BUSY_COMMANDS_PER_SECOND, SEARCH_LOAD_INTERVAL, SEARCH_WANTED_FOR};

#[derive(Debug)]
pub(super) struct Schedule {
    /// When the load was last measured, and the counters at that time.
    sample: (Instant, Activity),
    is_busy: bool,
    last_search: Option<Instant>,
}

impl Schedule {
    pub(super) const fn new(now: Instant, activity: Activity) -> Self {
        Self {
            sample: (now, activity),
            is_busy: false,
            last_search: None,
        }
    }

    pub(super) fn may_work(&mut self, now: Instant, activity: Activity) -> bool {
        let (then, before) = self.sample;
        if activity.searches > before.searches {
            self.last_search = Some(now);
        }
        if now - then >= SEARCH_LOAD_INTERVAL {
            let rate = (activity.commands - before.commands) as f64 / (now - then).as_secs_f64();
            self.is_busy = rate > SEARCH_BUSY_COMMANDS_PER_SECOND;
            self.sample = (now, activity);
        }
        !self.is_busy
            || self
                .last_search
                .is_some_and(|at| now - at < SEARCH_WANTED_FOR)
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[test]
    fn rests_only_under_heavy_load_without_searches() {
        let (mut now, mut activity) = (Instant::now(), Activity::default());
        let mut schedule = Schedule::new(now, activity);
        for (case, ms, commands, searches, expected) in [
            ("a large team chats", 1000, 500, 0, true),
            ("an import begins", 1000, 10_000, 0, false),
            ("a moment between two batches", 1, 0, 0, false),
            ("a user searches", 1000, 10_000, 1, true),
            ("and may search again", 30_000, 300_000, 0, true),
            ("but does not", 31_000, 310_000, 0, false),
            ("the import has ended", 200, 0, 0, true),
        ] {
            now += Duration::from_millis(ms);
            activity.commands += commands;
            activity.searches += searches;
            assert_eq!(schedule.may_work(now, activity), expected, "{case}");
        }
    }
}
