//! The events that are on their way to a bot: when the next one may leave, and up to where all have arrived.
//!
//! An acknowledgement proves that an event has arrived. But Bolt for Python sends none for an event that it has no
//! listener for, and so would never get any further. An event therefore also counts when the bot answers a ping that
//! was sent after its time for the acknowledgement was over: it was there, and has declined.

use std::collections::{BTreeSet, VecDeque};

use proto::v1::BotEventKind;
use tokio::time::Instant;

use crate::limits::{ACK_TIMEOUT, ACK_WAIT, EVENTS_IN_FLIGHT_MAX, IGNORED_ACK_WAIT};

#[derive(Debug)]
struct Sent {
    number: u64,
    kind: BotEventKind,
    at: Instant,
    is_acknowledged: bool,
    /// The position of the bot once this event and all before it have arrived.
    position: u64,
}

#[derive(Debug, Default)]
pub(super) struct Window {
    sent: VecDeque<Sent>,
    last_number: u64,
    /// The kinds whose last event was not acknowledged before the next one left.
    ignored: BTreeSet<BotEventKind>,
    /// All events up to this position have arrived.
    pub(super) position: u64,
    /// Events in a row that the bot has declined.
    pub(super) declined: u32,
}

impl Window {
    pub(super) fn is_empty(&self) -> bool {
        self.sent.is_empty()
    }

    /// When the next event may leave; `None`: not before others have arrived.
    pub(super) fn opens_at(&self, now: Instant) -> Option<Instant> {
        (self.sent.len() < EVENTS_IN_FLIGHT_MAX).then(|| match self.sent.back() {
            Some(last) if last.is_acknowledged => now,
            Some(last) if self.ignored.contains(&last.kind) => last.at + IGNORED_ACK_WAIT,
            Some(last) => last.at + ACK_WAIT,
            None => now,
        })
    }

    /// Returns the number of the event.
    pub(super) fn send(&mut self, kind: BotEventKind, now: Instant) -> u64 {
        let unanswered = self.sent.back().filter(|last| !last.is_acknowledged);
        self.ignored.extend(unanswered.map(|last| last.kind));
        self.last_number += 1;
        self.sent.push_back(Sent {
            number: self.last_number,
            kind,
            at: now,
            is_acknowledged: false,
            position: 0,
        });
        self.last_number
    }

    /// All events up to this position are sent.
    pub(super) fn pass(&mut self, position: u64) {
        let reached = self
            .sent
            .back_mut()
            .map_or(&mut self.position, |last| &mut last.position);
        *reached = position.max(*reached);
    }

    pub(super) fn acknowledge(&mut self, number: u64) {
        if let Some(event) = self
            .sent
            .iter_mut()
            .rev()
            .find(|event| event.number == number)
        {
            event.is_acknowledged = true;
            self.ignored.remove(&event.kind);
        }
        self.settle(|_| false);
    }

    /// The bot has answered the ping of that time.
    pub(super) fn was_there(&mut self, pinged_at: Instant) {
        self.settle(|event| event.at + ACK_TIMEOUT <= pinged_at);
    }

    fn settle(&mut self, is_declined: impl Fn(&Sent) -> bool) {
        while let Some(first) = self
            .sent
            .front()
            .filter(|first| first.is_acknowledged || is_declined(first))
        {
            self.position = self.position.max(first.position);
            self.declined = if first.is_acknowledged {
                0
            } else {
                self.declined.saturating_add(1)
            };
            self.sent.pop_front();
        }
    }
}

#[cfg(test)]
mod tests {
    use BotEventKind::{Mention, Message};

    use super::*;

    #[test]
    fn passes_no_event_that_has_not_arrived() {
        let (mut window, now) = (Window::default(), Instant::now());
        let message = window.send(Message, now);
        let mention = window.send(Mention, now);
        window.pass(10);
        let next = window.send(Message, now);
        window.pass(20);
        window.pass(25);
        window.acknowledge(next);
        window.acknowledge(message);
        window.acknowledge(99);
        assert_eq!(
            window.position, 0,
            "the mention is part of the first position"
        );
        window.acknowledge(mention);
        assert_eq!(window.position, 25);
        window.pass(30);
        assert_eq!(window.position, 30);
    }

    #[test]
    fn counts_an_event_as_declined_only_if_the_bot_outlived_its_time() {
        let (mut window, now) = (Window::default(), Instant::now());
        window.send(Message, now);
        window.pass(10);
        window.was_there(now + ACK_TIMEOUT / 2);
        assert_eq!(window.position, 0);
        window.was_there(now + ACK_TIMEOUT);
        assert_eq!((window.position, window.declined), (10, 1));
    }

    #[test]
    fn waits_only_for_kinds_that_the_bot_acknowledges() {
        let (mut window, now) = (Window::default(), Instant::now());
        window.send(Message, now);
        assert_eq!(window.opens_at(now), Some(now + ACK_WAIT));
        let second = window.send(Message, now);
        assert_eq!(window.opens_at(now), Some(now + IGNORED_ACK_WAIT));
        window.acknowledge(second);
        assert_eq!(window.opens_at(now), Some(now));
        window.send(Message, now);
        assert_eq!(window.opens_at(now), Some(now + ACK_WAIT));
        for _ in 3..EVENTS_IN_FLIGHT_MAX {
            window.send(Mention, now);
        }
        assert_eq!(window.opens_at(now), None);
    }
}
