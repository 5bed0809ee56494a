//! The messages that a client has not got an answer for. Each room has a queue, of which only the
//! first message is in flight.

use std::collections::{BTreeMap, VecDeque};

use tokio::time::Instant;
use uuid::Uuid;

use crate::limits::OUTBOX_MAX;

#[derive(Clone, Debug)]
pub(crate) struct PendingMessage {
    pub(crate) cid: Uuid,
    pub(crate) body: String,
    /// Whether it was sent at least once.
    pub(crate) sent: bool,
    /// When it was sent on the current connection.
    pub(crate) in_flight: Option<Instant>,
    /// A message that was refused temporarily is not sent again before this time.
    pub(crate) not_before: Instant,
}

#[derive(Debug, Default)]
pub(crate) struct Outbox {
    rooms: BTreeMap<u64, VecDeque<PendingMessage>>,
}

impl Outbox {
    /// Appends a message, unless the queue of the room is full.
    pub(crate) fn push(&mut self, room: u64, body: String) {
        let queue = self.rooms.entry(room).or_default();
        if queue.len() < OUTBOX_MAX {
            queue.push_back(PendingMessage {
                cid: Uuid::now_v7(),
                body,
                sent: false,
                in_flight: None,
                not_before: Instant::now(),
            });
        }
    }

    /// The first message of each room.
    pub(crate) fn fronts(&mut self) -> impl Iterator<Item = (u64, &mut PendingMessage)> {
        let first = |(room, queue): (&u64, _)| (*room, VecDeque::front_mut(queue));
        let rooms = self.rooms.iter_mut().map(first);
        rooms.filter_map(|(room, front)| Some((room, front?)))
    }

    /// Removes the message that was answered. Returns `None` if an earlier answer has removed it.
    pub(crate) fn take(&mut self, cid: Uuid) -> Option<PendingMessage> {
        let queue = self
            .rooms
            .values_mut()
            .find(|queue| queue.front().is_some_and(|front| front.cid == cid))?;
        queue.pop_front()
    }

    /// The message in flight with this `cid`.
    pub(crate) fn find(&mut self, cid: Uuid) -> Option<&mut PendingMessage> {
        self.fronts()
            .map(|(_, front)| front)
            .find(|front| front.cid == cid)
    }

    /// After the connection is lost, all messages in flight have to be sent again.
    pub(crate) fn disconnected(&mut self) {
        for (_, front) in self.fronts() {
            front.in_flight = None;
        }
    }

    /// Drops all messages that were never sent.
    pub(crate) fn forget_unsent(&mut self) {
        for queue in self.rooms.values_mut() {
            queue.retain(|pending| pending.sent);
        }
        self.rooms.retain(|_, queue| !queue.is_empty());
    }

    pub(crate) fn len(&self) -> usize {
        self.rooms.values().map(VecDeque::len).sum()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keeps_the_order_of_each_room() {
        let mut outbox = Outbox::default();
        for number in 0..=OUTBOX_MAX {
            outbox.push(1, number.to_string());
        }
        outbox.push(2, "other".to_owned());
        assert_eq!(outbox.len(), OUTBOX_MAX + 1);
        let fronts: Vec<_> = outbox
            .fronts()
            .map(|(room, front)| (room, front.body.clone(), front.cid))
            .collect();
        assert_eq!(fronts[0].1, "0");
        assert!(outbox.take(Uuid::from_u128(1)).is_none());
        assert_eq!(
            outbox.take(fronts[0].2).expect("the first message").body,
            "0"
        );
        assert!(outbox.find(fronts[1].2).is_some());
        for (_, front) in outbox.fronts() {
            front.sent = true;
            front.in_flight = Some(Instant::now());
        }
        outbox.disconnected();
        assert!(outbox.fronts().all(|(_, front)| front.in_flight.is_none()));
        outbox.forget_unsent();
        assert_eq!(outbox.len(), 2);
    }
}
