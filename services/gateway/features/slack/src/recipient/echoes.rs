//! Ends the loop of a bot that answers itself.
//!
//! A bot gets its own messages, as in Slack. A long row of them may be such a loop or a bot that has much to say, and
//! nothing tells them apart. So it is not stopped from writing; it only stops getting its own ones back.

use std::collections::HashMap;

use proto::v1::RoomEvent;
use proto::v1::room_event::Kind;

use crate::limits::{ECHO_PAUSE, ECHOES_MAX};

#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Echo {
    Delivered,
    Withheld,
    /// The same, for the first message of a row.
    Suspect,
}

/// The bot's own events in a row. Messages count apart from other events, of which a stream has many.
#[derive(Debug, Default)]
struct Row {
    messages: u32,
    others: u32,
    last_ms: u64,
}

#[derive(Debug)]
pub(crate) struct Echoes {
    rows: HashMap<u64, Row>,
    opened_ms: u64,
    /// The events of others from before the bot came online, less the bot's own messages since. It answers
    /// them in one go, which is no loop.
    unanswered: u64,
}

impl Echoes {
    pub(crate) fn new(opened_ms: u64) -> Self {
        Self {
            rows: HashMap::new(),
            opened_ms,
            unanswered: 0,
        }
    }

    pub(crate) fn judge(&mut self, bot: u64, event: &RoomEvent) -> Echo {
        if event.author != bot {
            self.unanswered += u64::from(event.timestamp_ms < self.opened_ms);
            self.rows.remove(&event.room);
            return Echo::Delivered;
        }
        let is_message = matches!(event.kind, Some(Kind::Message(_)));
        if is_message && self.unanswered > 0 {
            self.unanswered -= 1;
            return Echo::Delivered;
        }
        let row = self.rows.entry(event.room).or_default();
        if event.timestamp_ms > row.last_ms + ECHO_PAUSE.as_millis() as u64 {
            *row = Row::default();
        }
        row.last_ms = event.timestamp_ms;
        let count = if is_message {
            &mut row.messages
        } else {
            &mut row.others
        };
        *count = count.saturating_add(1);
        match *count {
            ..=ECHOES_MAX => Echo::Delivered,
            count if is_message && count == ECHOES_MAX + 1 => Echo::Suspect,
            _ => Echo::Withheld,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn message(room: u64, author: u64, timestamp_ms: u64) -> RoomEvent {
        let kind = Some(Kind::Message(Default::default()));
        RoomEvent {
            room,
            author,
            timestamp_ms,
            kind,
            ..RoomEvent::default()
        }
    }

    #[test]
    fn lets_a_bot_answer_all_that_it_has_missed() {
        let mut echoes = Echoes::new(1000);
        for at_ms in 900..1100 {
            echoes.judge(7, &message(1, 8, at_ms));
        }
        let row = std::iter::repeat_with(|| echoes.judge(7, &message(1, 7, 2000))).take(1000);
        let delivered = row.filter(|echo| *echo == Echo::Delivered).count();
        assert_eq!(delivered, 100 + ECHOES_MAX as usize);
    }

    #[test]
    fn withholds_a_long_row_until_someone_else_writes_or_it_pauses() {
        for (end, at_ms) in [(Some(message(1, 8, 0)), 0), (None, 61_000)] {
            let mut echoes = Echoes::new(0);
            let mut row = std::iter::repeat_with(|| echoes.judge(7, &message(1, 7, 0)));
            assert!(
                row.by_ref()
                    .take(ECHOES_MAX as usize)
                    .all(|echo| echo == Echo::Delivered)
            );
            assert_eq!(
                [row.next(), row.next()],
                [Some(Echo::Suspect), Some(Echo::Withheld)]
            );
            assert_eq!(echoes.judge(7, &message(2, 7, 0)), Echo::Delivered);
            assert!(end.is_none_or(|other| echoes.judge(7, &other) == Echo::Delivered));
            assert_eq!(echoes.judge(7, &message(1, 7, at_ms)), Echo::Delivered);
        }
    }
}
