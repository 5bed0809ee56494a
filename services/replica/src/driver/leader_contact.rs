//! Tracks when this replica last had a working leader, and so knew about all revoked sessions.

use std::time::Instant;

use crate::limits::{DRIVER_PAUSE_MIN, LEADERLESS_SESSIONS_FOR};

/// A replica that has just started has had no contact, so restarting it does not extend the time.
#[derive(Debug, Default)]
pub(crate) struct LeaderContact {
    last_contact: Option<Instant>,
    last_update: Option<Instant>,
    /// After a pause, the core still reports its old leader until a heartbeat round fails.
    ignored_until: Option<Instant>,
}

impl LeaderContact {
    /// `has_leader`: the core follows a leader that reaches a majority, or is that leader.
    pub(crate) fn update(&mut self, has_leader: bool, now: Instant) {
        let before = self.last_update.replace(now);
        if before.is_some_and(|before| now >= before + DRIVER_PAUSE_MIN) {
            self.ignored_until = Some(now + DRIVER_PAUSE_MIN);
        }
        if has_leader && self.ignored_until.is_none_or(|until| now >= until) {
            self.last_contact = Some(now);
        }
    }

    pub(crate) fn is_recent(&self, now: Instant) -> bool {
        self.last_contact
            .is_some_and(|contact| now < contact + LEADERLESS_SESSIONS_FOR)
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[test]
    fn counts_neither_a_start_nor_the_end_of_a_pause_as_contact() {
        let (mut contact, start) = (LeaderContact::default(), Instant::now());
        for (seconds, has_leader, is_recent) in [
            (0..5, false, false),
            (5..100, true, true),
            (100..129, false, true),
            (129..140, false, false),
            (140..150, true, true),
            (200..202, true, false),
            (202..210, false, false),
            (210..220, true, true),
        ] {
            for second in seconds {
                let now = start + Duration::from_secs(second);
                contact.update(has_leader, now);
                assert_eq!(contact.is_recent(now), is_recent, "after {second} s");
            }
        }
    }
}
