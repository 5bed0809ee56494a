//! Distributes the events of the followed log to the sockets.
//!
//! In: the effects of each slot, in order; connections that open and close. Out: frames in the
//! queues of the connections.
//! Must hold: the position in the log, the rooms and their subscribers change together, under one
//! lock, so a new subscriber knows the slot after which it gets every event. Nothing waits while
//! the lock is held. A connection handles each user event (such as a join or a moved read marker)
//! once and in order. Its initial state may come from a replica that is ahead of the followed log,
//! so events that this state already includes are skipped.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use axum::extract::ws::Utf8Bytes;
use futures_util::future::BoxFuture;
use proto::v1::{RoomEvent, UserEvent, effect, room_event, user_event};
use tokio::sync::{Notify, watch};
use tokio::time::{sleep, timeout};

use crate::auth::session_cache::SessionCache;
use crate::convert;
use crate::limits::WAITING_USER_EVENTS_MAX;
use crate::limits::overload::{
    CLOSE_TIME_PER_SOCKET, HANDOVER_GROUP_MIN, HANDOVER_GROUPS_MAX, HANDOVER_PAUSE,
    RETURN_INTERVAL, ROOM_BUCKETS,
};
use crate::presence::Sockets;
use crate::replicas::seen::SeenSlot;
use crate::replicas::tail::LogConsumer;
use frames::ReadMarker;
use frames::ids::{RoomId, Seq, Slot, UserId, UserSeq};

use super::CloseReason;
use super::connection::{Connection, SessionEvent};
use super::fanout::{EventFrame, Room};
use super::outbox::Urgency;

/// A connection that is subscribed to the events of its user.
#[derive(Debug)]
struct UserSubscription {
    connection: Arc<Connection>,
    /// The last user event that was delivered, or that the connection's initial state included.
    user_seq: UserSeq,
    /// Buffers up to [`WAITING_USER_EVENTS_MAX`] user events until the connection has subscribed to its
    /// rooms. `None` from then on.
    waiting: Option<Vec<(UserSeq, SessionEvent)>>,
}

#[derive(Debug, Default)]
struct State {
    /// The slot up to which the log has been followed; `None` before the first one.
    position: Option<Slot>,
    /// The slot after which the log has been followed without a gap.
    first_position: Slot,
    /// The slot of the latest event, by room id modulo [`ROOM_BUCKETS`]. Unlike `rooms`, it
    /// includes rooms without subscribers.
    latest_events: HashMap<u64, Slot>,
    rooms: HashMap<RoomId, Room>,
    subscriptions: HashMap<UserId, Vec<UserSubscription>>,
    /// The rooms of each connection, by its id, to remove its subscriptions when it closes.
    rooms_of: HashMap<u64, BTreeSet<RoomId>>,
}

/// The subscriptions of all connections.
#[derive(Debug)]
pub struct Hub {
    state: Mutex<State>,
    positions: watch::Sender<Option<Slot>>,
    seen: Arc<SeenSlot>,
    sessions: Arc<SessionCache>,
    next_id: AtomicU64,
    /// Users whose profile changed, each once, with the slot of the last change.
    changed_profiles: Mutex<BTreeMap<UserId, Slot>>,
    profile_changed: Notify,
}

impl Hub {
    pub fn new(seen: Arc<SeenSlot>, sessions: Arc<SessionCache>) -> Self {
        Self {
            state: Mutex::default(),
            positions: watch::channel(None).0,
            seen,
            sessions,
            next_id: AtomicU64::new(1),
            changed_profiles: Mutex::default(),
            profile_changed: Notify::new(),
        }
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    // --- Called by the log follower ---

    /// The slot up to which the log has been followed, for display.
    pub fn position_or_zero(&self) -> Slot {
        self.position().unwrap_or_default()
    }

    fn publish_position(&self, position: Slot) {
        self.seen.raise(position);
        self.positions.send_replace(Some(position));
    }

    fn user_event(&self, state: &mut State, event: UserEvent) {
        let (user, user_seq) = (UserId(event.user), UserSeq(event.useq));
        let session_event = match event.kind {
            Some(user_event::Kind::Joined(room)) => {
                SessionEvent::Joined(user_seq, Box::new(convert::joined(room)))
            }
            Some(user_event::Kind::Left(room)) => SessionEvent::Left(user_seq, RoomId(room)),
            Some(user_event::Kind::Read(marker)) => {
                let marker = ReadMarker {
                    room: RoomId(marker.room),
                    seq: Seq(marker.seq),
                    unread: marker.unread,
                };
                SessionEvent::Read(user_seq, marker)
            }
            Some(user_event::Kind::Thread(thread)) => {
                SessionEvent::Thread(user_seq, convert::thread_state(thread))
            }
            Some(user_event::Kind::PreferencesChanged(_)) => SessionEvent::Preferences(user_seq),
            Some(user_event::Kind::Wishes(settings)) => {
                SessionEvent::Notifications(user_seq, convert::notification_settings(settings))
            }
            Some(user_event::Kind::LaterChanged(_)) => SessionEvent::Later(user_seq),
            Some(user_event::Kind::SessionRevoked(token_hash)) => {
                state.end_sessions(user, |connection| {
                    connection.token_hash[..] == token_hash[..]
                });
                self.sessions.remove(&token_hash);
                return;
            }
            Some(user_event::Kind::SessionsEnded(kept)) => {
                state.end_sessions(user, |connection| connection.token_hash[..] != kept[..]);
                self.sessions.remove_all_of(user);
                return;
            }
            Some(user_event::Kind::ProfileChanged(changed)) => {
                if changed.erased {
                    // The erased account's name must not reach anyone who subscribes later.
                    state.rooms.values_mut().for_each(Room::forget_events);
                }
                self.sessions.remove_all_of(user);
                self.changed_profiles().insert(user, Slot(event.slot));
                self.profile_changed.notify_one();
                SessionEvent::Profile(user_seq)
            }
            None => return,
        };
        for connection in state.record_user_event(user, user_seq, &session_event) {
            state.deliver(&connection, session_event.clone());
        }
    }

    fn changed_profiles(&self) -> MutexGuard<'_, BTreeMap<UserId, Slot>> {
        self.changed_profiles
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
    }

    // --- Called by sessions ---

    /// Waits until the log has been followed up to `slot`. Returns whether that happened within
    /// `limit`.
    pub async fn wait_for(&self, slot: Slot, limit: Duration) -> bool {
        let mut positions = self.positions.subscribe();
        let there =
            positions.wait_for(|position| position.is_some_and(|position| position >= slot));
        timeout(limit, there)
            .await
            .is_ok_and(|reached| reached.is_ok())
    }

    pub(crate) fn next_connection_id(&self) -> u64 {
        self.next_id.fetch_add(1, Ordering::Relaxed)
    }

    /// Subscribes a connection to the events of its user, including the end of the session. Returns
    /// the position in the log; everything before it must be read from a replica. `None`: no log is
    /// being followed, and there is no subscription.
    pub(crate) fn subscribe_user(&self, connection: &Arc<Connection>) -> Option<Slot> {
        let mut state = self.lock();
        let position = state.position?;
        state
            .subscriptions
            .entry(connection.user)
            .or_default()
            .push(UserSubscription {
                connection: Arc::clone(connection),
                user_seq: UserSeq(0),
                waiting: Some(Vec::new()),
            });
        Some(position)
    }

    /// Subscribes a connection to its rooms, and starts delivering its user's events. `user_seq` is the last
    /// user event that the list of rooms includes. Returns the slot after which the hub has all events of
    /// these rooms.
    ///
    /// # Errors
    ///
    /// If more user events arrived than the buffer holds, the list may be outdated. The error is the slot at
    /// which to read the list again.
    pub(crate) fn subscribe_rooms(
        &self,
        connection: &Arc<Connection>,
        user_seq: UserSeq,
        rooms: impl Iterator<Item = RoomId>,
    ) -> Result<Slot, Slot> {
        let mut state = self.lock();
        let position = state.position.unwrap_or_default();
        let mut newer = Vec::new();
        if let Some(subscription) = state.subscription(connection) {
            newer = subscription.waiting.take().unwrap_or_default();
            if newer.len() >= WAITING_USER_EVENTS_MAX && subscription.user_seq > user_seq {
                subscription.waiting = Some(Vec::new());
                return Err(position);
            }
            newer.retain(|(seq, _)| *seq > user_seq);
            subscription.user_seq = subscription.user_seq.max(user_seq);
        }
        let since = rooms.map(|room| state.subscribe(connection, room)).max();
        for (_, event) in newer {
            state.deliver(connection, event);
        }
        Ok(since.unwrap_or_default())
    }

    /// Removes all subscriptions of a closed connection.
    pub fn remove(&self, connection: &Connection) {
        let mut state = self.lock();
        for room in state.rooms_of.remove(&connection.id).unwrap_or_default() {
            state.unsubscribe(room, connection.id);
        }
        if let Some(subscriptions) = state.subscriptions.get_mut(&connection.user) {
            subscriptions.retain(|other| other.connection.id != connection.id);
            if subscriptions.is_empty() {
                state.subscriptions.remove(&connection.user);
            }
        }
    }

    /// Subscribes a connection to a room, initially in replay mode. Returns the slot after which the hub has
    /// all events of the room. The replay must read at that slot or later.
    pub(crate) fn subscribe(&self, connection: &Arc<Connection>, room: RoomId) -> Slot {
        self.lock().subscribe(connection, room)
    }

    pub fn unsubscribe(&self, connection: &Connection, room: RoomId) {
        self.lock().unsubscribe(room, connection.id);
    }

    /// Records the heads (latest `seq`s) of rooms, as found by a read at slot `as_of` or later.
    pub(crate) fn learn_heads(&self, heads: impl Iterator<Item = (RoomId, Seq)>, as_of: Slot) {
        let mut state = self.lock();
        for (room, head) in heads {
            if let Some(room) = state.rooms.get_mut(&room) {
                room.learn_head(head, as_of);
            }
        }
    }

    /// Switches a connection that has a room's events up to `last` to live events. `false`: the hub lacks
    /// some later events, which must be read from a replica.
    pub(crate) fn go_live(&self, connection: &Connection, room: RoomId, last: Seq) -> bool {
        match self.lock().rooms.get_mut(&room) {
            Some(entry) => entry.go_live(room, connection, last),
            // The connection left the room, or the log was reset.
            None => true,
        }
    }

    /// The highest known `seq` of a room that has subscribers.
    pub(crate) fn head(&self, room: RoomId) -> Option<Seq> {
        self.lock().rooms.get(&room).map(Room::head)
    }

    pub fn subscribers(&self, room: RoomId) -> usize {
        self.lock().rooms.get(&room).map_or(0, Room::subscribers)
    }

    // --- Broadcasts ---

    /// Sends the state of the cluster to the connections whose `wants_slots` equals `has_slots`.
    pub(crate) fn broadcast_cluster(&self, text: &Utf8Bytes, has_slots: bool) {
        for UserSubscription { connection, .. } in self.lock().subscriptions.values().flatten() {
            if connection.wants_slots.load(Ordering::Relaxed) == has_slots {
                connection.outbox.push_cluster(text.clone());
            }
        }
    }

    /// Forgets all cached sessions and closes all sockets, so that each client must be authenticated again.
    pub(crate) fn close_all(&self) {
        self.lock().close_all(&self.sessions);
    }

    /// Tells the sessions to close, because the gateway is stopping or cannot send commands. If
    /// other gateways take over, the sessions are told group by group. Otherwise all close at once,
    /// and their clients get staggered delays so that they reconnect after the restart.
    pub async fn drain(&self, is_only_gateway: bool) {
        let connections: Vec<_> = self
            .lock()
            .subscriptions
            .values()
            .flatten()
            .map(|one| Arc::clone(&one.connection))
            .collect();
        if is_only_gateway {
            let mut pause = CLOSE_TIME_PER_SOCKET.mul_f64(connections.len() as f64);
            for connection in connections {
                connection.notify(SessionEvent::Drain(pause));
                pause += RETURN_INTERVAL;
            }
            return;
        }
        let size = connections
            .len()
            .div_ceil(HANDOVER_GROUPS_MAX)
            .max(HANDOVER_GROUP_MIN);
        for (number, group) in connections.chunks(size).enumerate() {
            if number > 0 {
                sleep(HANDOVER_PAUSE).await;
            }
            group
                .iter()
                .for_each(|connection| connection.notify(SessionEvent::Drain(Duration::ZERO)));
        }
    }
}

impl State {
    fn close_all(&self, sessions: &SessionCache) {
        sessions.clear();
        for subscription in self.subscriptions.values().flatten() {
            subscription.connection.outbox.close(CloseReason::Behind);
        }
    }

    /// Closes the sockets of the user's sessions that have ended.
    fn end_sessions(&self, user: UserId, ended: impl Fn(&Connection) -> bool) {
        let subscriptions = self.subscriptions.get(&user).into_iter().flatten();
        for UserSubscription { connection, .. } in
            subscriptions.filter(|subscription| ended(&subscription.connection))
        {
            connection.outbox.revoke();
        }
    }

    fn room_event(&mut self, slot: Slot, event: RoomEvent) {
        let (room, seq) = (RoomId(event.room), Seq(event.seq));
        self.latest_events.insert(room.0 % ROOM_BUCKETS, slot);
        let Some(entry) = self.rooms.get_mut(&room) else {
            return;
        };
        if matches!(event.kind, Some(room_event::Kind::Deleted(_)) | None) {
            // A deleted text must not reach anyone who subscribes later, and an unknown kind may delete one.
            entry.forget_events();
        }
        if let Some(frame) = EventFrame::new(event) {
            entry.publish(seq, &frame);
        }
    }

    fn subscribe(&mut self, connection: &Arc<Connection>, room: RoomId) -> Slot {
        let entry = self.rooms.entry(room).or_insert_with(|| {
            let latest = self.latest_events.get(&(room.0 % ROOM_BUCKETS));
            Room::new(latest.copied().unwrap_or(self.first_position))
        });
        entry.subscribe(connection);
        self.rooms_of.entry(connection.id).or_default().insert(room);
        entry.since()
    }

    fn unsubscribe(&mut self, room: RoomId, connection: u64) {
        if let Some(rooms) = self.rooms_of.get_mut(&connection) {
            rooms.remove(&room);
        }
        if let Some(entry) = self.rooms.get_mut(&room) {
            entry.unsubscribe(connection);
            self.remove_if_empty(room);
        }
    }

    fn subscription(&mut self, connection: &Connection) -> Option<&mut UserSubscription> {
        let subscriptions = self.subscriptions.get_mut(&connection.user)?;
        subscriptions
            .iter_mut()
            .find(|other| other.connection.id == connection.id)
    }

    /// Records a user event. Returns the connections that have not seen the event and are ready to
    /// handle it.
    fn record_user_event(
        &mut self,
        user: UserId,
        user_seq: UserSeq,
        event: &SessionEvent,
    ) -> Vec<Arc<Connection>> {
        let mut notified = Vec::new();
        for subscription in self.subscriptions.get_mut(&user).into_iter().flatten() {
            if subscription.user_seq < user_seq {
                subscription.user_seq = user_seq;
                match &mut subscription.waiting {
                    None => notified.push(Arc::clone(&subscription.connection)),
                    Some(waiting) if waiting.len() < WAITING_USER_EVENTS_MAX => {
                        waiting.push((user_seq, event.clone()));
                    }
                    Some(_) => {}
                }
            }
        }
        notified
    }

    fn deliver(&mut self, connection: &Arc<Connection>, event: SessionEvent) {
        // The hub updates the subscription itself, because the session handles the event later. Until then, a
        // user who left would still receive messages, and a quick join and leave could leave a subscription
        // behind.
        match &event {
            SessionEvent::Joined(_, room) => drop(self.subscribe(connection, room.id)),
            SessionEvent::Left(_, room) => self.unsubscribe(*room, connection.id),
            _ => {}
        }
        let has_left = matches!(event, SessionEvent::Left(..));
        connection.notify(event);
        if has_left {
            connection.discard_backlog();
        }
    }

    fn remove_if_empty(&mut self, room: RoomId) {
        if self.rooms.get(&room).is_some_and(Room::is_empty) {
            self.rooms.remove(&room);
        }
    }
}

impl LogConsumer for Hub {
    fn position(&self) -> Option<Slot> {
        self.lock().position
    }

    fn start_at(&self, slot: Slot) {
        let mut state = self.lock();
        if state.position.is_none() {
            // Sessions that were cached at an older slot may have ended since, unnoticed.
            self.sessions.clear();
            state.first_position = slot;
            state.latest_events.clear();
            // A closing socket may have subscribed while no log was followed.
            state.rooms.clear();
        }
        let position = *state.position.get_or_insert(slot);
        drop(state);
        self.publish_position(position);
    }

    fn apply(&self, slot: Slot, effects: impl Iterator<Item = effect::Kind>) {
        // The iterator reads the position, so it must not run while the lock is held.
        let effects: Vec<effect::Kind> = effects.collect();
        // Raised first, so that a lookup that begins after a revocation cannot read a state that predates it.
        self.seen.raise(slot);
        let mut state = self.lock();
        for effect in effects {
            match effect {
                effect::Kind::Room(event) => state.room_event(slot, event),
                effect::Kind::User(event) => self.user_event(&mut state, event),
            }
        }
        let position = state.position.map_or(slot, |position| position.max(slot));
        state.position = Some(position);
        drop(state);
        self.publish_position(position);
    }

    fn terms_changed(&self) {
        self.sessions.terms_changed();
    }

    /// Closes all sockets, so that their clients reconnect and start again.
    fn reset(&self) {
        let mut state = self.lock();
        state.position = None;
        state.rooms.clear();
        // The missing part of the log may have ended sessions.
        state.close_all(&self.sessions);
        drop(state);
        self.positions.send_replace(None);
    }
}

impl Sockets for Hub {
    fn send_typing(&self, room: RoomId, user: UserId, text: &Utf8Bytes) {
        if let Some(entry) = self.lock().rooms.get(&room) {
            for connection in entry
                .connections()
                .filter(|connection| connection.user != user && connection.shows(room))
            {
                connection.outbox.push_typing(room, user, text.clone());
            }
        }
    }

    fn send_ephemeral(&self, user: UserId, text: &Utf8Bytes) {
        for subscription in self.lock().subscriptions.get(&user).into_iter().flatten() {
            if subscription.waiting.is_none() {
                subscription
                    .connection
                    .outbox
                    .push_unless_busy(text.clone());
            }
        }
    }

    fn send_to_room(&self, room: RoomId, text: &Utf8Bytes) {
        if let Some(entry) = self.lock().rooms.get(&room) {
            let urgency = Urgency::of_notice(entry.connections().count());
            for connection in entry.connections() {
                connection.outbox.push_shared(text.clone(), urgency);
            }
        }
    }

    fn send_to_connection(&self, user: UserId, connection: u64, text: Utf8Bytes) {
        let state = self.lock();
        let mut subscriptions = state.subscriptions.get(&user).into_iter().flatten();
        if let Some(found) = subscriptions.find(|one| one.connection.id == connection) {
            found.connection.outbox.push_unless_busy(text);
        }
    }

    fn next_profile_change(&self) -> BoxFuture<'_, (UserId, Slot)> {
        Box::pin(async {
            loop {
                let next = self.changed_profiles().pop_first();
                match next {
                    Some(change) => return change,
                    None => self.profile_changed.notified().await,
                }
            }
        })
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt as _;
    use proto::v1::ProfileChanged;
    use tokio::sync::mpsc;

    use super::super::outbox::{Next, Pushed};
    use super::*;
    use crate::limits::{OUTBOX_BACKLOG_AFTER, SESSION_EVENTS_MAX};

    #[test]
    fn requires_a_new_read_only_for_a_room_that_had_an_event() {
        let hub = Hub::new(Arc::default(), Arc::default());
        let (inbox, _events) = mpsc::channel(SESSION_EVENTS_MAX);
        let connection = Arc::new(Connection::new(1, UserId(1), [0; 32], inbox));
        hub.start_at(Slot(10));
        let event = RoomEvent {
            room: 7,
            ..RoomEvent::default()
        };
        hub.apply(Slot(20), [effect::Kind::Room(event)].into_iter());
        hub.apply(Slot(30), std::iter::empty());
        let since = |room| hub.subscribe(&connection, RoomId(room)).0;
        assert_eq!([7, 8].map(since), [20, 10]);
        hub.reset();
        hub.start_at(Slot(50));
        assert_eq!([7, 8].map(since), [50, 50]);
    }

    #[test]
    fn applies_the_user_events_that_arrive_while_the_rooms_are_read() {
        let hub = Hub::new(Arc::default(), Arc::default());
        let (inbox, mut events) = mpsc::channel(SESSION_EVENTS_MAX);
        let connection = Arc::new(Connection::new(1, UserId(1), [0; 32], inbox));
        hub.start_at(Slot(1));
        hub.subscribe_user(&connection).unwrap();
        let leave = |useq: u64| {
            let kind = Some(user_event::Kind::Left(useq));
            let event = UserEvent {
                user: 1,
                useq,
                slot: useq,
                kind,
            };
            hub.apply(Slot(useq), [effect::Kind::User(event)].into_iter());
        };
        let kept = WAITING_USER_EVENTS_MAX as u64;
        (1..=kept + 1).for_each(leave);
        let subscribe = |user_seq| {
            let rooms = [kept + 3, 1000].map(RoomId).into_iter();
            hub.subscribe_rooms(&connection, UserSeq(user_seq), rooms)
        };
        assert_eq!(subscribe(0), Err(Slot(kept + 1)), "an event was not kept");
        (kept + 2..=kept + 3).for_each(leave);
        subscribe(kept + 2).unwrap();
        let left = SessionEvent::Left(UserSeq(kept + 3), RoomId(kept + 3));
        assert_eq!(events.try_recv(), Ok(left));
        assert!(events.is_empty());
        assert_eq!(hub.head(RoomId(kept + 3)), None);
        assert!(hub.head(RoomId(1000)).is_some());
    }

    #[tokio::test]
    async fn spreads_reconnects_only_if_no_other_gateway_takes_over() {
        let hub = Hub::new(Arc::default(), Arc::default());
        let (inbox, mut events) = mpsc::channel(SESSION_EVENTS_MAX);
        hub.start_at(Slot(1));
        for id in 1..=3 {
            hub.subscribe_user(&Arc::new(Connection::new(
                id,
                UserId(id),
                [0; 32],
                inbox.clone(),
            )))
            .unwrap();
        }
        for (is_only_gateway, micros) in [(true, [1200, 2700, 4200]), (false, [0; 3])] {
            hub.drain(is_only_gateway).await;
            for pause in micros.map(Duration::from_micros) {
                assert_eq!(events.try_recv(), Ok(SessionEvent::Drain(pause)));
            }
        }
    }

    /// Whether user 1 still gets an event of room 1 that was queued long before this effect.
    async fn delivers_backlog_after(effect: effect::Kind) -> bool {
        let hub = Hub::new(Arc::default(), Arc::default());
        let (inbox, _events) = mpsc::channel(SESSION_EVENTS_MAX);
        let connection = Arc::new(Connection::new(1, UserId(1), [0; 32], inbox));
        hub.start_at(Slot(1));
        hub.subscribe_user(&connection).unwrap();
        hub.subscribe_rooms(&connection, UserSeq(0), [RoomId(1)].into_iter())
            .unwrap();
        assert_eq!(
            connection.outbox.push_event("secret".into()),
            Pushed::Queued
        );
        tokio::time::sleep(OUTBOX_BACKLOG_AFTER).await;
        hub.apply(Slot(2), [effect].into_iter());
        let next = connection.outbox.next().now_or_never();
        matches!(next, Some(Next::Frames(_)))
    }

    #[tokio::test]
    async fn discards_the_backlog_of_a_slow_client_when_access_ends() {
        use user_event::Kind;
        let of_user = |user, kind| {
            effect::Kind::User(UserEvent {
                user,
                useq: 1,
                slot: 2,
                kind: Some(kind),
            })
        };
        let deletion = |room| {
            let kind = Some(room_event::Kind::Deleted(Default::default()));
            effect::Kind::Room(RoomEvent {
                room,
                kind,
                ..RoomEvent::default()
            })
        };
        let cases = [
            (of_user(1, Kind::Left(1)), false),
            (of_user(1, Kind::SessionRevoked(vec![0; 32])), false),
            (
                of_user(2, Kind::ProfileChanged(ProfileChanged { erased: true })),
                false,
            ),
            (deletion(1), false),
            (of_user(2, Kind::Left(1)), true),
            (deletion(2), true),
        ];
        let checks = cases.map(|(effect, expected)| async move {
            assert_eq!(
                delivers_backlog_after(effect.clone()).await,
                expected,
                "{effect:?}"
            );
        });
        futures_util::future::join_all(checks).await;
    }
}
