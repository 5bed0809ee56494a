//! The hub's state for one room: its subscribers, and a ring buffer of its latest events.
//!
//! A subscriber replays the room's history from a replica until the hub's ring buffer has the rest,
//! and then goes live: it gets new events as they happen. Going live is one step under the hub's
//! lock: the newer events from the ring enter the queue, and every later event follows. So there is
//! no gap between replay and live events.
//! Must hold: per subscriber, `seq` increases by one from event to event. If an event is missing,
//! the client is sent `lag` and replays again.

use std::collections::VecDeque;
use std::mem::take;
use std::sync::Arc;

use axum::extract::ws::Utf8Bytes;
use proto::v1::{RoomEvent, room_event};

use crate::convert;
use crate::limits::{RING_BYTES_MAX, RING_FRAMES_MAX};
use frames::ids::{RoomId, Seq, Slot, UserId};
use frames::{Event, EventKind, ServerFrame};

use super::connection::Connection;
use super::outbox::{Pushed, Urgency};

/// An event, serialised once for all subscribers, plus once for each kind of reader who sees it
/// differently. No client learns who else follows a thread or is notified by a large mention: an
/// `@here` or group mention with too many recipients to list in `mentions`.
#[derive(Clone, Debug)]
pub(super) struct EventFrame {
    text: Utf8Bytes,
    personal: Option<Arc<Personal>>,
    /// Whether the event is a join or a departure, whose delivery may be delayed.
    is_notice: bool,
}

#[derive(Debug)]
struct Personal {
    /// The followers of the reply's thread, ascending.
    followers: Vec<u64>,
    /// The recipients of a large mention, ascending.
    audience: Vec<u64>,
    /// The frames for a thread follower, a recipient of the mention, and a user who is both. A
    /// frame is empty if there can be no such user.
    texts: [Utf8Bytes; 3],
}

impl EventFrame {
    /// `None` if the event cannot be serialised.
    pub(super) fn new(mut event: RoomEvent) -> Option<Self> {
        let (followers, audience) = match &mut event.kind {
            Some(room_event::Kind::Message(message)) => {
                (take(&mut message.followers), take(&mut message.audience))
            }
            Some(room_event::Kind::Edited(edited)) => (Vec::new(), take(&mut edited.audience)),
            _ => Default::default(),
        };
        let (room, event) = (RoomId(event.room), convert::event(event));
        let is_notice = matches!(
            event.kind,
            EventKind::Joined
                | EventKind::Left
                | EventKind::Added { .. }
                | EventKind::Removed { .. }
        );
        let mut personal = None;
        if !followers.is_empty() || !audience.is_empty() {
            let text = |follows: bool, is_mentioned: bool| {
                if follows && followers.is_empty() || is_mentioned && audience.is_empty() {
                    return Some(Utf8Bytes::default());
                }
                let event = as_seen(event.clone(), follows, is_mentioned);
                convert::serialise(&ServerFrame::RoomEvent { room, event })
            };
            let texts = [text(true, false)?, text(false, true)?, text(true, true)?];
            personal = Some(Arc::new(Personal {
                followers,
                audience,
                texts,
            }));
        }
        Some(Self {
            text: convert::serialise(&ServerFrame::RoomEvent { room, event })?,
            personal,
            is_notice,
        })
    }

    fn text_for(&self, user: UserId) -> &Utf8Bytes {
        let Some(personal) = &self.personal else {
            return &self.text;
        };
        let includes = |users: &[u64]| users.binary_search(&user.0).is_ok();
        match (includes(&personal.followers), includes(&personal.audience)) {
            (false, false) => &self.text,
            (true, false) => &personal.texts[0],
            (false, true) => &personal.texts[1],
            (true, true) => &personal.texts[2],
        }
    }

    /// The memory that this frame takes in the ring.
    fn bytes(&self) -> usize {
        let extra = self.personal.as_ref().map_or(0, |personal| {
            let texts: usize = personal.texts.iter().map(|text| text.len()).sum();
            texts + size_of_val(&*personal.followers) + size_of_val(&*personal.audience)
        });
        self.text.len() + extra
    }
}

fn as_seen(mut event: Event, follows: bool, is_mentioned: bool) -> Event {
    const WHOLE_ROOM: UserId = UserId(0);
    if let EventKind::Message { following, .. } = &mut event.kind {
        *following = follows;
    }
    if let EventKind::Message { mentions, .. } | EventKind::Edited { mentions, .. } =
        &mut event.kind
        && is_mentioned
        && !mentions.contains(&WHOLE_ROOM)
    {
        mentions.insert(0, WHOLE_ROOM);
    }
    event
}

/// The progress of a subscriber.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Progress {
    /// It is replaying the history and gets no live events.
    Replaying,
    /// It has received everything up to this event.
    Live(Seq),
}

#[derive(Debug)]
struct Subscriber {
    /// A copy of `connection.id`, which saves the binary search a cache miss at every step.
    id: u64,
    connection: Arc<Connection>,
    state: Progress,
}

/// A room with at least one subscriber.
#[derive(Debug)]
pub(super) struct Room {
    /// The hub has seen every event of the room above this slot.
    since: Slot,
    /// Every event above this `seq` is in the ring or still to come. `None` until it is set by the first
    /// event, or by a read at slot `since` or later.
    floor: Option<Seq>,
    /// The highest `seq` that is known.
    head: Seq,
    /// The latest events, serialised.
    ring: VecDeque<(Seq, EventFrame)>,
    ring_bytes: usize,
    /// Ordered by the id of the connection.
    subscribers: Vec<Subscriber>,
}

impl Room {
    pub(super) const fn subscribers(&self) -> usize {
        self.subscribers.len()
    }

    pub(super) fn new(since: Slot) -> Self {
        Self {
            since,
            floor: None,
            head: Seq(0),
            ring: VecDeque::new(),
            ring_bytes: 0,
            subscribers: Vec::new(),
        }
    }

    pub(super) fn since(&self) -> Slot {
        self.since
    }

    pub(super) fn head(&self) -> Seq {
        self.head
    }

    pub(super) fn is_empty(&self) -> bool {
        self.subscribers.is_empty()
    }

    pub(super) fn connections(&self) -> impl Iterator<Item = &Connection> {
        self.subscribers
            .iter()
            .map(|subscriber| &*subscriber.connection)
    }

    fn find(&self, connection: u64) -> Result<usize, usize> {
        self.subscribers
            .binary_search_by_key(&connection, |subscriber| subscriber.id)
    }

    /// Adds a subscriber, or makes it replay again.
    pub(super) fn subscribe(&mut self, connection: &Arc<Connection>) {
        match self.find(connection.id) {
            Ok(at) => self.subscribers[at].state = Progress::Replaying,
            Err(at) => self.subscribers.insert(
                at,
                Subscriber {
                    id: connection.id,
                    connection: Arc::clone(connection),
                    state: Progress::Replaying,
                },
            ),
        }
    }

    pub(super) fn unsubscribe(&mut self, connection: u64) {
        if let Ok(at) = self.find(connection) {
            self.subscribers.remove(at);
        }
    }

    /// Records the room's head (its latest `seq`), as found by a read at slot `as_of` or later.
    pub(super) fn learn_head(&mut self, head: Seq, as_of: Slot) {
        if as_of < self.since {
            return;
        }
        self.head = self.head.max(head);
        if self.ring.is_empty() {
            self.floor = Some(self.floor.map_or(head, |floor| floor.max(head)));
        }
    }

    /// Switches a subscriber that has everything up to `last` to live events. Returns `false` if the ring
    /// lacks any event between `last` and the head, because `live` promises that the client is up to date.
    pub(super) fn go_live(&mut self, room: RoomId, connection: &Connection, last: Seq) -> bool {
        let end = self.ring.back().map_or(last, |(seq, _)| last.max(*seq));
        if end < self.head || self.floor.is_none_or(|floor| last < floor) {
            return false;
        }
        let Ok(index) = self.find(connection.id) else {
            // It unsubscribed during the replay, so there is nothing left to do.
            return true;
        };
        let mut at = last;
        for (seq, frame) in self.ring.iter().filter(|(seq, _)| *seq > last) {
            if overflows(connection, frame, Urgency::Now) {
                connection.report_lag();
                return true;
            }
            at = *seq;
        }
        self.subscribers[index].state = Progress::Live(at);
        connection.push_event(&ServerFrame::Live { room, head: at });
        true
    }

    /// Stores an event and sends it to all live subscribers.
    pub(super) fn publish(&mut self, seq: Seq, frame: &EventFrame) {
        if let Some((last, _)) = self.ring.back() {
            if seq <= *last {
                return;
            }
            if seq != last.next() {
                tracing::error!(%seq, %last, "an event is missing from the replica's log stream");
                self.ring.clear();
                self.ring_bytes = 0;
            }
        }
        if self.ring.is_empty() {
            self.floor = Some(Seq(seq.0.saturating_sub(1)));
        }
        self.head = self.head.max(seq);
        self.store(seq, frame);
        let urgency = match frame.is_notice {
            true => Urgency::of_notice(self.subscribers.len()),
            false => Urgency::Now,
        };
        for subscriber in &mut self.subscribers {
            let Progress::Live(last) = subscriber.state else {
                continue;
            };
            if seq <= last {
                continue;
            }
            subscriber.state = Progress::Live(seq);
            let connection = &subscriber.connection;
            let is_next = seq == last.next();
            if !is_next && connection.outbox.force_lag()
                || is_next && overflows(connection, frame, urgency)
            {
                connection.report_lag();
            }
        }
    }

    /// Empties the ring and the backlogs of slow subscribers, who then read these events from a replica.
    pub(super) fn forget_events(&mut self) {
        self.connections().for_each(Connection::discard_backlog);
        if let Some((last, _)) = self.ring.back() {
            self.floor = Some(*last);
        }
        self.ring.clear();
        self.ring_bytes = 0;
    }

    fn store(&mut self, seq: Seq, frame: &EventFrame) {
        self.ring_bytes += frame.bytes();
        self.ring.push_back((seq, frame.clone()));
        while self.ring.len() > RING_FRAMES_MAX || self.ring_bytes > RING_BYTES_MAX {
            let Some((dropped, frame)) = self.ring.pop_front() else {
                break;
            };
            self.ring_bytes -= frame.bytes();
            self.floor = Some(dropped);
        }
    }
}

fn overflows(connection: &Connection, frame: &EventFrame, urgency: Urgency) -> bool {
    let text = frame.text_for(connection.user);
    connection.outbox.push_event_with(text.clone(), urgency) == Pushed::Overflowed
}

#[cfg(test)]
mod tests {
    use tokio::sync::mpsc;

    use super::super::connection::SessionEvent;
    use super::super::outbox::Next;
    use super::*;
    use crate::limits::SESSION_EVENTS_MAX;

    const ROOM: RoomId = RoomId(1);

    fn connection(id: u64) -> (Arc<Connection>, mpsc::Receiver<SessionEvent>) {
        let (inbox, events) = mpsc::channel(SESSION_EVENTS_MAX);
        (
            Arc::new(Connection::new(id, UserId(id), [0; 32], inbox)),
            events,
        )
    }

    fn event(room: &mut Room, seq: u64) {
        let (text, personal) = (format!("e{seq}").into(), None);
        room.publish(
            Seq(seq),
            &EventFrame {
                is_notice: false,
                text,
                personal,
            },
        );
    }

    async fn sent(connection: &Connection) -> Vec<String> {
        match connection.outbox.next().await {
            Next::Frames(frames) => frames.iter().map(|text| text.as_str().to_owned()).collect(),
            other => panic!("{other:?}"),
        }
    }

    #[tokio::test]
    async fn joins_replay_and_live_events_without_gap_or_duplicate() {
        let (connection, _events) = connection(1);
        let mut room = Room::new(Slot(100));
        room.subscribe(&connection);
        assert!(
            !room.go_live(ROOM, &connection, Seq(5)),
            "the head is unknown"
        );
        room.learn_head(Seq(5), Slot(99));
        assert!(
            !room.go_live(ROOM, &connection, Seq(5)),
            "a read of an older state does not count"
        );
        event(&mut room, 6);
        event(&mut room, 7);
        assert!(
            !room.go_live(ROOM, &connection, Seq(4)),
            "event 5 is neither replayed nor in the ring"
        );
        assert!(room.go_live(ROOM, &connection, Seq(6)));
        event(&mut room, 8);
        event(&mut room, 8);
        assert_eq!(
            sent(&connection).await,
            ["e7", r#"{"t":"live","room":1,"head":7}"#, "e8"]
        );
    }

    #[tokio::test]
    async fn skips_events_that_a_replay_already_had() {
        let (connection, _events) = connection(1);
        let mut room = Room::new(Slot(100));
        room.subscribe(&connection);
        room.learn_head(Seq(9), Slot(120));
        assert!(room.go_live(ROOM, &connection, Seq(9)));
        event(&mut room, 8);
        event(&mut room, 9);
        event(&mut room, 10);
        assert_eq!(
            sent(&connection).await,
            [r#"{"t":"live","room":1,"head":9}"#, "e10"]
        );
    }

    #[tokio::test]
    async fn waits_for_all_events_up_to_the_known_head() {
        let (connection, _events) = connection(1);
        let mut room = Room::new(Slot(100));
        room.subscribe(&connection);
        event(&mut room, 8);
        room.learn_head(Seq(9), Slot(120));
        assert!(
            !room.go_live(ROOM, &connection, Seq(8)),
            "a read found event 9, which the stream has not delivered yet"
        );
        event(&mut room, 9);
        assert!(room.go_live(ROOM, &connection, Seq(8)));
        assert_eq!(
            sent(&connection).await,
            ["e9", r#"{"t":"live","room":1,"head":9}"#]
        );
    }

    #[tokio::test]
    async fn makes_a_subscriber_lag_when_an_event_is_missing() {
        let (connection, mut events) = connection(1);
        let mut room = Room::new(Slot(100));
        room.subscribe(&connection);
        room.learn_head(Seq(1), Slot(100));
        assert!(room.go_live(ROOM, &connection, Seq(1)));
        event(&mut room, 3);
        assert!(connection.outbox.is_lagging());
        assert_eq!(events.try_recv().ok(), Some(SessionEvent::Lags));
    }

    #[test]
    fn bounds_the_ring_and_knows_where_it_begins() {
        let (connection, _events) = connection(1);
        let mut room = Room::new(Slot(100));
        room.subscribe(&connection);
        for seq in 1..=200 {
            event(&mut room, seq);
        }
        assert_eq!(room.ring.len(), RING_FRAMES_MAX);
        assert!(!room.go_live(ROOM, &connection, Seq(100)));
        assert!(room.go_live(ROOM, &connection, Seq(200 - RING_FRAMES_MAX as u64)));
    }

    #[tokio::test]
    async fn marks_a_reply_in_the_ring_only_for_its_followers_and_recipients() {
        let mut room = Room::new(Slot(100));
        let message = proto::v1::MessageEvent {
            cid: vec![0; 16],
            mentions: vec![9],
            followers: vec![2, 4],
            audience: vec![3, 4],
            ..Default::default()
        };
        let reply = RoomEvent {
            kind: Some(room_event::Kind::Message(message)),
            ..RoomEvent::default()
        };
        room.publish(Seq(6), &EventFrame::new(reply).unwrap());
        for (user, follows, mentions) in [
            (1, false, "[9]"),
            (2, true, "[9]"),
            (3, false, "[0,9]"),
            (4, true, "[0,9]"),
        ] {
            let (connection, _events) = connection(user);
            room.subscribe(&connection);
            assert!(room.go_live(ROOM, &connection, Seq(5)));
            let text = &sent(&connection).await[0];
            assert_eq!(text.contains(r#""following":true"#), follows, "{text}");
            assert!(
                text.contains(&format!(r#""mentions":{mentions}"#)),
                "{text}"
            );
        }
    }

    #[test]
    fn removes_subscribers() {
        let (connection, _events) = connection(7);
        let mut room = Room::new(Slot(100));
        room.subscribe(&connection);
        room.unsubscribe(7);
        assert!(room.is_empty());
    }
}
