//! Publishes the core's status to the other tasks, and runs the checks that depend on it, such as compaction.
//!
//! Must hold: the published status is at most [`STATUS_INTERVAL`] late. After a single command or
//! heartbeat round, the status is published in the same *turn* (iteration of the driver's loop),
//! which saves a later wake-up. Under load there is one status per interval. Tests: below.

use std::time::Instant;

use paxos::ids::Millis;
use paxos::input::Input;
use paxos::status::{RoleName, Status};

use super::Driver;
use super::quorum::QuorumChange;
use crate::limits::{STATUS_BURST, STATUS_INTERVAL, STATUS_NOTIFY_INTERVAL};
use crate::wakeups::Standing;

/// Decides after each turn whether to publish.
#[derive(Debug)]
pub(super) struct Publisher {
    /// The time of the first turn since the status was last published.
    outdated_since: Option<Instant>,
    /// Rate limiting: the time at which all publications so far would have been done, at one per interval.
    paid_until: Instant,
    /// Whether there is an unpublished tick or core event. Watchers are then notified even if the status is
    /// unchanged, because some of them have no timer of their own.
    has_news: bool,
    notified_at: Instant,
}

impl Publisher {
    pub(super) const fn new(now: Instant) -> Self {
        Self {
            outdated_since: None,
            paid_until: now,
            has_news: false,
            notified_at: now,
        }
    }

    pub(super) const fn note_news(&mut self) {
        self.has_news = true;
    }

    /// The deadline for publishing, if there has been a turn since the status was last published.
    pub(super) fn due_at(&self) -> Option<Instant> {
        self.outdated_since.map(|since| since + STATUS_INTERVAL)
    }

    /// Whether to publish at the end of this turn. A busy core postpones it: another turn follows soon, and
    /// publishing now would delay the messages that clients are waiting for.
    fn end_turn(&mut self, now: Instant, is_busy: bool) -> bool {
        let since = *self.outdated_since.get_or_insert(now);
        let credit_until = now + STATUS_INTERVAL * STATUS_BURST;
        let paid_until = self.paid_until.max(now) + STATUS_INTERVAL;
        let is_wanted = self.has_news || !is_busy;
        let is_due = now >= since + STATUS_INTERVAL || (is_wanted && paid_until <= credit_until);
        if is_due {
            self.outdated_since = None;
            self.paid_until = paid_until.min(credit_until);
        }
        is_due
    }

    /// Whether to wake the watchers of a status that was just published. The watchers are tasks
    /// that need not run for every command. They see the latest slots at the next heartbeat.
    fn notifies(&mut self, now: Instant, has_changed: bool) -> bool {
        let is_due = has_changed && now >= self.notified_at + STATUS_NOTIFY_INTERVAL;
        let notifies = std::mem::take(&mut self.has_news) || is_due;
        if notifies {
            self.notified_at = now;
        }
        notifies
    }
}

/// The parts of the status whose changes wake the watchers at once.
fn condition(status: &Status) -> (Standing, [bool; 4], u64) {
    let flags = [
        status.admitted,
        status.accepts_proposals,
        status.no_space,
        status.halted,
    ];
    (Standing::of(status), flags, status.damaged_slots)
}

impl Driver {
    pub(super) fn publish_if_due(&mut self, now: Millis, clock: Instant) {
        if !self.publisher.end_turn(clock, self.core.is_busy()) {
            return;
        }
        let status = self.core.status();
        self.watch_quorum(&status, clock);
        self.signals.leader_contact().update(status.happy, clock);
        let voters = &status.configuration.voters;
        let newest = machine::limits::BATCH_VERSION;
        self.all_understand_newest = self.directory.all_understand(voters, newest);
        self.signals
            .note_all_understand_newest(self.all_understand_newest);
        self.signals.note_log_begins_after(status.compacted_to);
        if let Some(up_to) = self.compaction.next_target(&status, &self.signals) {
            self.step(now, Input::Compact { up_to });
        }
        self.status.send_if_modified(|published| {
            let before = std::mem::replace(published, status);
            if condition(&before) != condition(published) {
                self.publisher.note_news();
            }
            self.publisher.notifies(clock, before != *published)
        });
        self.execute();
    }

    fn watch_quorum(&mut self, status: &Status, clock: Instant) {
        let stranded = !status.quorum_connected && !status.accepts_proposals && !status.unsettled;
        if status.role == RoleName::Leader && stranded {
            self.on_no_quorum();
        }
        match self.quorum.update(status.quorum_connected, clock) {
            Some(QuorumChange::Connected) => {
                tracing::info!("connected to a majority of the voters")
            }
            Some(QuorumChange::Lost) => {
                tracing::warn!("cannot reach a majority of the voters: nothing can be committed");
            }
            None => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::{Instant, Publisher, STATUS_BURST, STATUS_INTERVAL, STATUS_NOTIFY_INTERVAL};

    #[test]
    fn wakes_watchers_for_news_at_once_and_for_slots_once_per_interval() {
        let start = Instant::now();
        let due = start + STATUS_NOTIFY_INTERVAL;
        let mut publisher = Publisher::new(start);
        assert!(!publisher.notifies(start, true));
        assert!(!publisher.notifies(due, false));
        assert!(publisher.notifies(due, true));
        assert!(!publisher.notifies(due, true));
        publisher.note_news();
        assert!(publisher.notifies(due, false));
    }

    #[test]
    fn publishes_a_lone_command_without_a_further_turn() {
        let start = Instant::now();
        let mut publisher = Publisher::new(start);
        for second in 0..3 {
            let now = start + Duration::from_secs(second);
            assert!(!publisher.end_turn(now, true), "it is proposed");
            assert_eq!(publisher.due_at(), Some(now + STATUS_INTERVAL));
            for turn in ["decided", "accepted by all", "applied"] {
                assert!(publisher.end_turn(now, false), "{turn}");
                assert_eq!(publisher.due_at(), None, "{turn}");
            }
        }
    }

    #[test]
    fn publishes_news_of_a_busy_core_at_once() {
        let now = Instant::now();
        let mut publisher = Publisher::new(now);
        publisher.note_news();
        assert!(publisher.end_turn(now, true));
    }

    #[test]
    fn publishes_once_per_interval_under_load_and_then_the_last_turn() {
        const INTERVALS: u32 = 50;
        for is_busy in [false, true] {
            let mut now = Instant::now();
            let mut publisher = Publisher::new(now);
            let mut published = 0;
            for _ in 0..INTERVALS * 100 {
                now += STATUS_INTERVAL / 100;
                published += u32::from(publisher.end_turn(now, is_busy));
            }
            assert!((INTERVALS - 1..=INTERVALS + STATUS_BURST).contains(&published));
            while publisher.end_turn(now, is_busy) {}
            let due = publisher.due_at().expect("the last turn is not published");
            assert!(due <= now + STATUS_INTERVAL);
            assert!(publisher.end_turn(due, is_busy));
        }
    }
}
