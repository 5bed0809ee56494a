//! Decides when to index new messages that no search has needed yet. A policy without side effects.
//!
//! A batch costs about the same for one message as for twenty, so the index waits for many. Under load,
//! indexing leaves the CPU to message delivery, unless this replica is being searched.

use std::time::{Duration, Instant};

use machine::AppliedEntry;
use proto::v1::{effect, room_event};

use crate::limits::{
    SEARCH_BACKLOG_AGE, SEARCH_BACKLOG_MESSAGES, SEARCH_BATCH_PAUSE, SEARCH_BUSY_COMMANDS,
    SEARCH_BUSY_PAUSE_FACTOR, SEARCH_BUSY_PAUSE_MAX, SEARCH_LOAD_INTERVAL, SEARCH_URGENT_PAUSE,
    SEARCH_WANTED_FOR,
};

/// Counts of the applied commands and events that matter for indexing.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Changes {
    commands: u64,
    messages: u64,
    /// Edits and deletions, which leave a text in the index that must be erased.
    erasures: u64,
}

impl Changes {
    pub(crate) fn of(applied: &[AppliedEntry]) -> Self {
        let mut changes = Self::default();
        for entry in applied {
            changes.commands += entry.outcomes.len() as u64;
            for effect in &entry.effects {
                let Some(effect::Kind::Room(event)) = &effect.kind else {
                    continue;
                };
                match event.kind {
                    Some(room_event::Kind::Message(_)) => changes.messages += 1,
                    Some(room_event::Kind::Edited(_) | room_event::Kind::Deleted(_)) => {
                        changes.erasures += 1;
                    }
                    _ => {}
                }
            }
        }
        changes
    }
}

/// A snapshot of the work counters at the start of an indexing round. The counters only rise, so an abandoned
/// round loses nothing.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Round {
    began: Instant,
    messages: u64,
    urgent: u64,
}

#[derive(Debug)]
pub(super) struct Schedule {
    /// The number of messages applied since startup.
    messages: u64,
    /// Counts the work that must not wait: erasures, and each time that the index was found to be
    /// behind.
    urgent: u64,
    /// The latest round that was completed.
    done: Round,
    /// A lower bound on the arrival time of all unindexed messages. `None` if there are none.
    oldest: Option<Instant>,
    /// The earliest time for urgent work.
    paused_until: Instant,
    /// When the current load measurement began, and the number of commands since then.
    load: (Instant, u64),
    busy_until: Instant,
    searched_until: Instant,
}

impl Schedule {
    /// Creates a schedule whose first round is due at once, because the index may be missing or far
    /// behind.
    pub(super) const fn new(now: Instant) -> Self {
        Self {
            messages: 0,
            urgent: 1,
            done: Round {
                began: now,
                messages: 0,
                urgent: 0,
            },
            oldest: None,
            paused_until: now,
            load: (now, 0),
            busy_until: now,
            searched_until: now,
        }
    }

    pub(super) fn note_applied(&mut self, now: Instant, changes: Changes) {
        self.messages += changes.messages;
        self.urgent += changes.erasures;
        if changes.messages > 0 {
            self.oldest.get_or_insert(now);
        }
        if now >= self.load.0 + SEARCH_LOAD_INTERVAL {
            self.load = (now, 0);
        }
        self.load.1 += changes.commands;
        if self.load.1 >= SEARCH_BUSY_COMMANDS {
            // Long enough for the next measurement to end.
            self.busy_until = now + 2 * SEARCH_LOAD_INTERVAL;
        }
    }

    pub(super) fn note_search(&mut self, now: Instant) {
        self.searched_until = now + SEARCH_WANTED_FOR;
    }

    /// Records that the index is behind, because a search could not catch up or a batch failed.
    pub(super) const fn note_behind(&mut self) {
        self.urgent += 1;
    }

    pub(super) const fn begin(&self, now: Instant) -> Round {
        Round {
            began: now,
            messages: self.messages,
            urgent: self.urgent,
        }
    }

    /// Records that the index now contains everything that was applied before `round` began.
    pub(super) fn complete(&mut self, now: Instant, round: Round) {
        if round.began < self.done.began {
            return;
        }
        self.done = round;
        self.oldest = (self.messages > round.messages).then_some(round.began);
        self.paused_until = now + SEARCH_URGENT_PAUSE;
    }

    /// The pause after a batch that has `waited` for a core.
    pub(super) fn pause(&self, now: Instant, waited: Duration) -> Duration {
        match now < self.searched_until {
            true => SEARCH_BATCH_PAUSE,
            false => {
                (SEARCH_BUSY_PAUSE_FACTOR * waited).clamp(SEARCH_BATCH_PAUSE, SEARCH_BUSY_PAUSE_MAX)
            }
        }
    }

    /// When the next round should begin; `None` while there is nothing to do.
    pub(super) fn due(&self) -> Option<Instant> {
        let urgent = (self.urgent > self.done.urgent).then_some(self.paused_until);
        let is_large = self.messages - self.done.messages >= SEARCH_BACKLOG_MESSAGES;
        let large = is_large.then(|| match self.searched_until > self.busy_until {
            true => self.paused_until,
            false => self.busy_until,
        });
        let old = self.oldest.map(|oldest| oldest + SEARCH_BACKLOG_AGE);
        [urgent, large, old].into_iter().flatten().min()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A schedule whose rounds take no time.
    struct Timeline {
        now: Instant,
        schedule: Schedule,
    }

    impl Timeline {
        fn new() -> Self {
            let now = Instant::now();
            let schedule = Schedule::new(now);
            let mut timeline = Self { now, schedule };
            assert_eq!(timeline.rounds(1, 1000, Changes::default()), 1, "the start");
            timeline
        }

        /// Applies the changes `times` times, each followed by a pause, and counts the rounds.
        fn rounds(&mut self, times: u32, pause_ms: u64, changes: Changes) -> u32 {
            let mut rounds = 0;
            for _ in 0..times {
                self.schedule.note_applied(self.now, changes);
                self.now += Duration::from_millis(pause_ms);
                if self.schedule.due().is_some_and(|due| due <= self.now) {
                    let round = self.schedule.begin(self.now);
                    self.schedule.complete(self.now, round);
                    rounds += 1;
                }
            }
            rounds
        }
    }

    const fn changes(commands: u64, messages: u64, erasures: u64) -> Changes {
        Changes {
            commands,
            messages,
            erasures,
        }
    }

    #[test]
    fn pauses_while_all_cores_are_busy_unless_someone_searches() {
        let Timeline { now, mut schedule } = Timeline::new();
        let waited = Duration::from_millis(100);
        assert_eq!(schedule.pause(now, Duration::ZERO), SEARCH_BATCH_PAUSE);
        assert_eq!(schedule.pause(now, waited), 4 * waited);
        schedule.note_search(now);
        assert_eq!(schedule.pause(now, waited), SEARCH_BATCH_PAUSE);
    }

    #[test]
    fn indexes_a_chat_every_minute_or_thousand_messages() {
        assert_eq!(Timeline::new().rounds(150, 2000, changes(1, 1, 0)), 5);
        assert_eq!(Timeline::new().rounds(3000, 10, changes(1, 1, 0)), 3);
    }

    #[test]
    fn sets_no_timer_without_new_texts() {
        let mut timeline = Timeline::new();
        assert_eq!(timeline.rounds(100, 2000, changes(9, 0, 0)), 0);
        assert_eq!(timeline.schedule.due(), None);
    }

    #[test]
    fn rests_under_load_for_a_minute_at_most_and_catches_up_after_it() {
        let (mut timeline, import) = (Timeline::new(), changes(100, 100, 0));
        assert_eq!(timeline.rounds(5999, 10, import), 0);
        assert_eq!(timeline.rounds(1000, 10, import), 1);
        assert_eq!(timeline.rounds(1, 400, Changes::default()), 1);
        assert_eq!(timeline.schedule.due(), None);
    }

    #[test]
    fn keeps_up_under_load_while_it_is_searched() {
        let (mut timeline, import) = (Timeline::new(), changes(100, 100, 0));
        timeline.schedule.note_search(timeline.now);
        assert_eq!(timeline.rounds(1000, 10, import), 20);
        timeline.rounds(5000, 10, import);
        assert_eq!(timeline.rounds(1000, 10, import), 0);
    }

    #[test]
    fn erases_at_once_and_then_twice_a_second_under_any_load() {
        let mut timeline = Timeline::new();
        assert_eq!(timeline.rounds(1, 500, Changes::default()), 0);
        assert_eq!(timeline.rounds(1, 0, changes(1, 0, 1)), 1);
        assert_eq!(timeline.rounds(100, 10, changes(100, 99, 1)), 2);
    }

    #[test]
    fn keeps_what_is_applied_during_a_round() {
        let Timeline { now, mut schedule } = Timeline::new();
        let round = schedule.begin(now);
        schedule.note_applied(now, changes(1, 1, 0));
        schedule.complete(now, round);
        assert_eq!(schedule.due(), Some(now + SEARCH_BACKLOG_AGE));
        let round = schedule.begin(now);
        schedule.note_applied(now, changes(1, 0, 1));
        schedule.complete(now, round);
        assert_eq!(schedule.due(), Some(now + SEARCH_URGENT_PAUSE));
    }
}
