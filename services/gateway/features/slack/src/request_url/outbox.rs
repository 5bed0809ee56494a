//! The events that a request URL has not accepted yet, and when each is due.
//!
//! Only their ids are kept. An event is read again before each request, because by then its message may be
//! deleted, or the bot removed from the room.

use std::collections::VecDeque;

use serde_json::Value;
use tokio::time::Instant;

use crate::limits::{EVENT_RETRY_PAUSES, EVENTS_IN_FLIGHT_MAX};

#[derive(Clone, Debug)]
pub(super) struct Pending {
    pub(super) position: u64,
    pub(super) id: Value,
    failures: usize,
    /// Slack's name for the last failure. `None`: the bot has not received the event.
    reason: Option<&'static str>,
    due: Instant,
}

/// Slack's reason for a retry after an error status.
pub(super) const HTTP_ERROR: &str = "http_error";

impl Pending {
    /// The values of the retry headers.
    pub(super) fn retry(&self) -> Option<(usize, &'static str)> {
        self.reason.map(|reason| (self.failures, reason))
    }
}

#[derive(Debug, Default)]
pub(super) struct Outbox {
    /// In the order of the log.
    pending: VecDeque<Pending>,
    /// All events up to this position are delivered or pending.
    pub(super) read: u64,
}

impl Outbox {
    pub(super) fn push(&mut self, position: u64, id: Value, now: Instant) {
        self.pending.push_back(Pending {
            position,
            id,
            failures: 0,
            reason: None,
            due: now,
        });
    }

    pub(super) fn is_full(&self) -> bool {
        self.pending.len() >= EVENTS_IN_FLIGHT_MAX
    }

    /// The oldest event that is due.
    pub(super) fn due(&self, now: Instant) -> Option<Pending> {
        self.pending.iter().find(|event| event.due <= now).cloned()
    }

    pub(super) fn next_due(&self) -> Option<Instant> {
        self.pending.iter().map(|event| event.due).min()
    }

    /// All events up to this position are delivered or dropped.
    pub(super) fn position(&self) -> u64 {
        let oldest = self.pending.front();
        oldest.map_or(self.read, |event| event.position - 1)
    }

    pub(super) fn remove(&mut self, id: &Value) {
        self.pending.retain(|event| event.id != *id);
    }

    /// Schedules the next retry. Returns false, and drops the event, if that was the last one.
    pub(super) fn retry(&mut self, id: &Value, reason: &'static str, now: Instant) -> bool {
        if let Some(event) = self.pending.iter_mut().find(|event| event.id == *id)
            && let Some(pause) = EVENT_RETRY_PAUSES.get(event.failures)
        {
            event.failures += 1;
            (event.reason, event.due) = (Some(reason), now + *pause);
            return true;
        }
        self.remove(id);
        false
    }

    /// The bot is down, so an error status just before came from a proxy. That event loses its retry headers,
    /// because many bots ignore retries. Its failure still counts, in case it is what crashes the bot.
    pub(super) fn note_outage(&mut self) {
        for event in &mut self.pending {
            if event.retry() == Some((1, HTTP_ERROR)) {
                event.reason = None;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[test]
    fn an_outage_removes_the_retry_headers_only_after_a_first_error_status() {
        let id = Value::from("event");
        for (reason, retry) in [
            (HTTP_ERROR, None),
            ("http_timeout", Some((1, "http_timeout"))),
        ] {
            let (mut outbox, now) = (Outbox::default(), Instant::now());
            outbox.push(10, id.clone(), now);
            outbox.retry(&id, reason, now);
            outbox.note_outage();
            assert_eq!(outbox.pending[0].retry(), retry);
            outbox.retry(&id, HTTP_ERROR, now);
            outbox.note_outage();
            assert_eq!(outbox.pending[0].retry(), Some((2, HTTP_ERROR)));
        }
    }

    #[test]
    fn retries_three_times_and_holds_the_position_meanwhile() {
        let (mut outbox, mut now) = (Outbox::default(), Instant::now());
        let (failing, next) = (Value::from("failing"), Value::from("next"));
        outbox.push(10, failing.clone(), now);
        outbox.push(20, next.clone(), now);
        outbox.read = 25;

        assert!(outbox.retry(&failing, "http_error", now));
        assert_eq!(outbox.due(now).unwrap().retry(), Some((1, "http_error")));
        assert!(outbox.retry(&failing, "http_timeout", now));
        assert_eq!(outbox.due(now).unwrap().id, next);
        outbox.remove(&next);
        assert!(outbox.due(now).is_none());
        assert_eq!(outbox.position(), 9);

        now += Duration::from_secs(60);
        assert_eq!(outbox.due(now).unwrap().retry(), Some((2, "http_timeout")));
        assert!(outbox.retry(&failing, "http_error", now));
        now += Duration::from_secs(300);
        assert_eq!(outbox.next_due(), Some(now));
        assert_eq!(outbox.due(now).unwrap().retry(), Some((3, "http_error")));
        assert!(!outbox.retry(&failing, "http_error", now));
        assert_eq!((outbox.position(), outbox.next_due()), (25, None));
    }
}
