//! Exchanges typing notifications, presence, huddles and other relay messages between gateways. Delivery is best
//! effort, and nothing is stored.
//!
//! In: what the sessions report about their users, and relay messages from other gateways. Out: low-priority
//! frames, which are the first to be dropped for a slow client. Must hold: nothing ever waits for typing or
//! presence. A lost notification is replaced by the next keystroke or announcement. Presence that a gateway
//! does not renew expires.

pub mod huddles;
mod relay;
mod table;

use std::collections::BTreeMap;
use std::fmt::Debug;
use std::sync::{Arc, Mutex, PoisonError};

use axum::extract::ws::Utf8Bytes;
use futures_util::future::BoxFuture;
use proto::v1::whisper::Kind;
use proto::v1::{
    EphemeralMessage, Newcomer, PersonPresence, Presences, Whisper as RelayMessage, Writing,
};
use tokio::sync::{Notify, broadcast, mpsc};
use tokio::time::{Instant, sleep_until};

use crate::limits::token_bucket::{Rate, TokenBucket};
use crate::limits::{
    PRESENCE_ANNOUNCE_INTERVAL, PRESENCE_FLUSH_INTERVAL, PRESENCE_USERS_PER_MESSAGE,
    RELAY_RECEIVE_QUEUE_MAX, TYPING_RELAYED_BURST, TYPING_RELAYED_PER_SECOND,
};
use crate::replicas::Replicas;
use crate::replicas::online::OnlineUsers;
use crate::replicas::reads::Reads;
use frames::ids::{RoomId, Slot, UserId};
use frames::{Person, PersonEntry, Presence, ServerFrame};

use huddles::Huddles;
use relay::Relay;
use table::PresenceTable;

/// Limits the typing notifications that this gateway relays to the others.
const TYPING_RATE: Rate = Rate {
    burst: TYPING_RELAYED_BURST,
    per_second: TYPING_RELAYED_PER_SECOND,
};

/// What the presence service needs from the hub, which knows all open sockets of this gateway.
pub trait Sockets: Debug + Send + Sync {
    /// Sends a typing notification to the other members of a room.
    fn send_typing(&self, room: RoomId, user: UserId, text: &Utf8Bytes);
    /// Sends a frame to the sockets of a user that have space for it.
    fn send_ephemeral(&self, user: UserId, text: &Utf8Bytes);
    /// Sends a frame to all members of a room.
    fn send_to_room(&self, room: RoomId, text: &Utf8Bytes);
    /// Sends a frame to one socket of a user, if it has space for it.
    fn send_to_connection(&self, user: UserId, connection: u64, text: Utf8Bytes);
    /// Waits for the next user whose profile has changed. Several pending changes of one user are merged.
    fn next_profile_change(&self) -> BoxFuture<'_, (UserId, Slot)>;
}

/// One connection of a user. No method waits for the client.
pub trait Watcher: Debug + Send + Sync + 'static {
    /// The connection's id, which is unique within this process.
    fn id(&self) -> u64;
    fn user(&self) -> UserId;
    /// Replaces the users whom the connection watches, and sends their presence.
    fn watch(&self, people: BTreeMap<UserId, Presence>);
    /// Discards the unsent presence of a user who is no longer watched.
    fn forget(&self, _user: UserId) {}
    fn push_presence(&self, user: UserId, presence: Presence);
    fn push_profile(&self, presence: Presence, profile: PersonEntry);
}

/// Tracks typing and presence for this gateway's users, and for the users of other gateways.
#[derive(Debug)]
pub struct PresenceService {
    pub huddles: Arc<Huddles>,
    sockets: Arc<dyn Sockets>,
    reads: Reads,
    table: Mutex<PresenceTable>,
    /// Notified when a connection has changed the table.
    changed: Notify,
    relay: Relay,
    typing: Mutex<TokenBucket>,
    /// Bot calls, such as slash commands, and their receipts that other gateways have relayed.
    for_bots: broadcast::Sender<Kind>,
}

impl OnlineUsers for PresenceService {
    fn online_users(&self, limit: usize) -> Vec<UserId> {
        self.table().online_users(limit)
    }
}

impl PresenceService {
    /// Starts the relay and the task that receives from it.
    pub fn start(replicas: &Replicas, sockets: Arc<dyn Sockets>) -> Arc<Self> {
        let (relay, received) =
            Relay::start(replicas.cluster.clone(), Arc::clone(&replicas.channels));
        let service = Arc::new(Self {
            huddles: Huddles::start(Arc::clone(&sockets), relay.clone()),
            sockets,
            reads: replicas.reads.clone(),
            table: Mutex::default(),
            changed: Notify::new(),
            relay,
            typing: Mutex::new(TokenBucket::new(TYPING_RATE, Instant::now())),
            for_bots: broadcast::Sender::new(RELAY_RECEIVE_QUEUE_MAX),
        });
        replicas.router.online.set_source(Arc::downgrade(&service));
        tokio::spawn(Arc::clone(&service).run(received));
        tokio::spawn(Arc::clone(&service).follow_profiles());
        service
    }

    fn table(&self) -> std::sync::MutexGuard<'_, PresenceTable> {
        self.table.lock().unwrap_or_else(PoisonError::into_inner)
    }

    // --- Called by sessions ---

    /// A connection of the user is ready.
    pub fn connect(&self, connection: &Arc<impl Watcher>) {
        self.table().connect(connection);
        self.changed.notify_one();
    }

    /// A connection has closed.
    pub(crate) fn disconnect(&self, connection: &Arc<impl Watcher>) {
        self.table().disconnect(connection, Instant::now());
        self.changed.notify_one();
    }

    /// The user went idle on this device, or is active again.
    pub(crate) fn set_idle(&self, connection: &Arc<impl Watcher>, idle: bool) {
        self.table().set_idle(connection, idle);
        self.changed.notify_one();
    }

    /// Whether the user is online and not idle on at least one device.
    pub fn is_active(&self, user: UserId) -> bool {
        self.table().presence_of(user) == Presence::Online
    }

    /// Replaces the users whose presence the connection receives.
    pub(crate) fn watch(&self, connection: &Arc<impl Watcher>, people: Vec<UserId>) {
        self.table().watch(connection, people);
    }

    pub(crate) fn change_watched(
        &self,
        connection: &Arc<impl Watcher>,
        add: Vec<UserId>,
        remove: &[UserId],
    ) {
        self.table().change_watched(connection, add, remove);
    }

    /// Notifies the other members of the room, at all gateways, that a user is typing.
    pub fn send_typing(&self, room: RoomId, person: Person) {
        let mut bucket = self.typing.lock().unwrap_or_else(PoisonError::into_inner);
        let relayed = bucket.take(TYPING_RATE, Instant::now()).is_ok();
        drop(bucket);
        if relayed {
            self.relay.send(Kind::Writing(Writing {
                room: room.0,
                user: person.id.0,
                name: person.name.clone(),
            }));
        }
        self.show_typing(room, person);
    }

    fn show_typing(&self, room: RoomId, person: Person) {
        let user = person.id;
        if let Some(text) = crate::convert::serialise(&ServerFrame::Typing { room, person }) {
            self.sockets.send_typing(room, user, &text);
        }
    }

    // --- Called for bots ---

    /// Sends a frame to the open sockets of a user, at all gateways. It must fit into a relay message.
    pub fn send_ephemeral(&self, user: UserId, frame: &Utf8Bytes) {
        self.sockets.send_ephemeral(user, frame);
        self.relay.send(Kind::Ephemeral(EphemeralMessage {
            user: user.0,
            frame: frame.to_string(),
        }));
    }

    /// Relays a bot call, such as a slash command, or its receipt to the other gateways.
    pub fn relay_for_bots(&self, kind: Kind) {
        self.relay.send(kind);
    }

    pub fn relayed_for_bots(&self) -> broadcast::Receiver<Kind> {
        self.for_bots.subscribe()
    }

    // --- Called by the relay ---

    async fn run(self: Arc<Self>, mut received: mpsc::Receiver<relay::Received>) {
        let mut announce_at = Instant::now();
        let (mut flushed_at, mut flush_at) = (announce_at, announce_at);
        loop {
            let due = flush_at.min(announce_at);
            let due = due.max(flushed_at + PRESENCE_FLUSH_INTERVAL);
            tokio::select! {
                event = received.recv() => match event {
                    // Another gateway has connected. Announce our users with the next flush, so
                    // that gateways that start together share one announcement.
                    Some(relay::Received::Message(RelayMessage {
                        kind: Some(Kind::Newcomer(_)),
                        ..
                    })) => {
                        announce_at = Instant::now();
                    }
                    Some(relay::Received::Message(message)) => self.on_message(message),
                    // This gateway and the others that are connected to the replica may not know
                    // each other's users yet.
                    Some(relay::Received::Connected) => {
                        self.huddles.relay_connected();
                        self.relay.send(Kind::Newcomer(Newcomer {}));
                        announce_at = Instant::now();
                    }
                    None => return,
                },
                () = self.changed.notified() => flush_at = Instant::now(),
                () = sleep_until(due) => {
                    let now = Instant::now();
                    if announce_at <= now {
                        announce_at = now + PRESENCE_ANNOUNCE_INTERVAL;
                        let local_users = self.table().local_users();
                        self.announce(local_users);
                    }
                    let changed = self.table().tick(now);
                    self.announce(changed);
                    // Presence that another gateway announces after this point expires later than
                    // our next announcement, which recomputes `flush_at`.
                    flush_at = self.table().next_expiry().unwrap_or(announce_at);
                    flushed_at = now;
                }
            }
        }
    }

    /// Reads each changed profile once, for all connections that watch the user. If no replica responds,
    /// clients see the change only when they reconnect and reload the user list.
    async fn follow_profiles(self: Arc<Self>) {
        loop {
            let (user, slot) = self.sockets.next_profile_change().await;
            if !self.table().is_watched(user) {
                continue;
            }
            if let Ok(profile) = self.reads.profile(user, slot).await {
                let profile = PersonEntry::from(profile);
                self.table().send_profile(&profile);
            }
        }
    }

    fn on_message(&self, message: RelayMessage) {
        match message.kind {
            Some(Kind::Writing(typing)) => {
                let (id, name) = (UserId(typing.user), typing.name);
                self.show_typing(RoomId(typing.room), Person { id, name });
            }
            Some(Kind::Presences(presences)) => {
                let people = presences.people.iter().filter_map(|entry| {
                    Some((UserId(entry.user), Presence::from_wire(entry.presence())?))
                });
                self.table()
                    .announced(message.gateway, people, Instant::now());
            }
            Some(Kind::Ephemeral(message)) => {
                let (user, frame) = (UserId(message.user), message.frame.into());
                self.sockets.send_ephemeral(user, &frame);
            }
            Some(Kind::HuddleSeat(seat)) => self.huddles.on_relayed_seat(seat),
            Some(Kind::HuddleSignal(signal)) => drop(self.huddles.deliver(signal)),
            // Sending fails only during startup, when nothing has subscribed yet.
            Some(kind @ (Kind::BotCall(_) | Kind::BotReceipt(_) | Kind::BotFragment(_))) => {
                drop(self.for_bots.send(kind))
            }
            // `None`: a kind that a later version has added.
            Some(Kind::Newcomer(_)) | None => {}
        }
    }

    fn announce(&self, people: Vec<(UserId, Presence)>) {
        for chunk in people.chunks(PRESENCE_USERS_PER_MESSAGE) {
            let people = chunk.iter().map(|(user, presence)| PersonPresence {
                user: user.0,
                presence: presence.to_wire().into(),
            });
            let people = people.collect();
            self.relay.send(Kind::Presences(Presences { people }));
        }
    }
}
