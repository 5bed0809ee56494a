//! The session of one socket, from `start` until it closes.
//!
//! In: frames of the client, events of the hub. Out: frames in the queue.
//! Must hold: the WebSocket protocol in docs/protocol.md, section 2. The session never waits for
//! the client: frames go into a bounded queue, and replays of missed events run concurrently with
//! the session's other work.

use std::collections::{BTreeSet, VecDeque};
use std::future::poll_fn;
use std::pin::Pin;
use std::sync::Arc;
use std::task::Poll;
use std::time::Duration;

use axum::extract::ws::{Message, WebSocket};
use futures_util::StreamExt as _;
use futures_util::stream::{Peekable, SplitStream};
use proto::v1::command::Body;
use tokio::sync::mpsc;
use tokio::time::{Instant, Sleep, sleep, sleep_until, timeout};
use tokio_tungstenite::tungstenite;

use crate::app::App;
use crate::auth::Identity;
use crate::errors::Error;
use crate::limits::token_bucket::{Rate, TokenBucket};
use crate::limits::{
    CLOSE_TIMEOUT, DRAIN_SPREAD_MS, DRAIN_TIMEOUT, FRAME_BYTES_MAX, HEARTBEAT, IDLE_TIMEOUT,
    IN_FLIGHT_MAX, MALFORMED_MAX, MESSAGE_BYTES_MAX, PING_AFTER, REPLAYS_MAX,
    ROOMS_FRAME_BYTES_MAX, ROOMS_FRAME_PART_BYTES, SESSION_EVENTS_MAX, START_TIMEOUT,
};
use crate::replicas::cluster::SlotsWanted;
use crate::replicas::markers::Marker;
use crate::replicas::router::{Reply, Requester as _, Submission, command};
use crate::telemetry::metrics::{METRICS, Rejection};
use crate::telemetry::{overload, traces};
use frames::ids::{Cid, RoomId, Seq, UserSeq};
use frames::{
    ByeReason, ClientFrame, Joined, Me, NotificationSettings, ReadMarker, RoomSeqs, ServerFrame,
};
use gateway_config::Options;

use super::connection::{Connection, SessionEvent};
use super::huddles::HuddleState;
use super::presence::PresenceState;
use super::replay::{ReplayFrom, replay};
use super::terms::{self, NewTerms};
use super::unanswered::Unanswered;
use super::upgrade::Parameters;
use super::{CloseReason, requests, writer};
use crate::limits::user_limiter::SocketPermit;

const VERSION: u32 = 1;
const MINOR_VERSION: u64 = 1;

pub(super) const START_COMES_FIRST: CloseReason =
    CloseReason::BadRequest("bad_request: start comes first");
const FRAME_TOO_LARGE: CloseReason = CloseReason::BadRequest("bad_request: frame over 64 KiB");

pub(super) type Incoming = Peekable<SplitStream<WebSocket>>;

struct Replay {
    room: RoomId,
    work: Pin<Box<dyn Future<Output = ()> + Send>>,
}

/// The state of a socket whose user is authenticated.
pub(super) struct Session {
    pub(super) app: Arc<App>,
    pub(super) user: Me,
    pub(super) connection: Arc<Connection>,
    /// Counts the socket as open until the session is dropped.
    _permit: SocketPermit,
    events: mpsc::Receiver<SessionEvent>,
    pub(super) rooms: BTreeSet<RoomId>,
    /// The last user event that the client has received.
    pub(super) user_seq: UserSeq,
    pub(super) presence: PresenceState,
    pub(super) huddle: HuddleState,
    /// The future that sends `changed` frames, if the client has asked for them. It never completes.
    pub(super) team_updates: Pin<Box<dyn Future<Output = ()> + Send>>,
    /// Resolves when the team's session policy changes, with this session's new `SessionTerms`,
    /// such as its expiry.
    new_terms: NewTerms,
    pub(super) unanswered: Arc<Unanswered>,
    /// Whether read markers may be delayed: see [`Parameters`].
    pub(super) markers_may_wait: bool,
    /// When the upgrade request arrived.
    pub(super) arrived: Instant,
    /// Set while the client wants slot numbers.
    pub(super) slot_watch: Option<SlotsWanted>,
    /// A ping was sent since the client's last frame.
    pinged: bool,
    malformed: u32,
    /// Limits all frames from the client, including pings.
    frame_limit: (Rate, TokenBucket),
    /// Rooms that wait for their replay. Background replays come last.
    pending_replays: VecDeque<(RoomId, ReplayFrom)>,
    /// The running replays, at most [`REPLAYS_MAX`]. They run within this task, so that one replay cannot
    /// take the outbox space that another has just found free.
    replays: Vec<Replay>,
    /// Set when the gateway stops or moves its users elsewhere: the deadline for finishing the
    /// requests in flight.
    draining: Option<Instant>,
}

pub(super) async fn run(
    socket: WebSocket,
    app: Arc<App>,
    identity: Identity,
    permit: SocketPermit,
    parameters: Parameters,
    arrived: Instant,
) {
    let (sink, stream) = socket.split();
    let mut stream = stream.peekable();
    let (inbox, events) = mpsc::channel(SESSION_EVENTS_MAX);
    let user = identity.user.id;
    let connection = Arc::new(Connection::new(
        app.hub.next_connection_id(),
        user,
        identity.token_hash,
        inbox,
    ));
    let mut writer = tokio::spawn(
        app.scheduler
            .writers
            .run(writer::run(sink, Arc::clone(&connection))),
    );
    let token_end = identity.user.token_ends_in(ops::clock::now_ms());
    let token_end = token_end.and_then(|left| Instant::now().checked_add(left));
    let mut session = Session {
        connection: Arc::clone(&connection),
        _permit: permit,
        events,
        rooms: BTreeSet::new(),
        user_seq: UserSeq(0),
        presence: PresenceState::new(identity.user.role),
        huddle: HuddleState::new(),
        user: identity.user,
        team_updates: Box::pin(std::future::pending()),
        new_terms: terms::next(
            &app,
            user,
            identity.token_hash,
            app.auth.sessions.watch_terms(),
        ),
        unanswered: Unanswered::new(
            Arc::clone(&connection),
            Arc::clone(&app.replicas.router.queues),
        ),
        markers_may_wait: parameters.markers_may_wait,
        arrived,
        slot_watch: None,
        pinged: false,
        malformed: 0,
        frame_limit: frame_limit(&app.options),
        pending_replays: VecDeque::new(),
        replays: Vec::new(),
        draining: None,
        app: Arc::clone(&app),
    };
    session.watch_slots(parameters.wants_slots);
    let end = tokio::select! {
        biased;
        // Revocation is checked first, and independently of the writer: a client that reads slowly can keep
        // the writer busy for minutes, and must not send in the user's name meanwhile.
        () = connection.outbox.revoked() => Some(CloseReason::Unauthenticated),
        () = until(token_end) => Some(CloseReason::Unauthenticated),
        end = session.run(&mut stream) => end,
        _ = &mut writer => None,
    };
    let has_markers = session.flush_markers();
    session.leave_huddle(proto::v1::huddle_seat::State::Disconnected);
    app.hub.remove(&connection);
    app.presence.disconnect(&connection);
    drop(session);
    if let Some(close) = end {
        tracing::debug!(%user, reason = close.reason(), "closing a socket");
        connection.outbox.close(close);
        let _ = timeout(CLOSE_TIMEOUT, &mut writer).await;
    }
    writer.abort();
    // Closing with unread bytes would reset the connection, and the client might never see why.
    let unread = async { while let Some(Ok(_)) = stream.next().await {} };
    let _ = timeout(CLOSE_TIMEOUT, unread).await;
    if has_markers {
        // Wait for the read markers to be committed. A stopping gateway waits for this task.
        app.replicas.router.markers.settle(user).await;
    }
}

/// The rate limit for all frames. Each write is also a frame, so this is the sum of the configured
/// frame limit and write limit.
fn frame_limit(options: &Options) -> (Rate, TokenBucket) {
    let rate = Rate {
        burst: options.frames_burst.saturating_add(options.sends_burst),
        per_second: f64::from(options.frames_per_second) + f64::from(options.sends_per_second),
    };
    (rate, TokenBucket::new(rate, Instant::now()))
}

impl Session {
    /// Runs the session, and returns the reason to close the socket with. `None`: the client has
    /// closed the socket or the connection has failed.
    async fn run(&mut self, stream: &mut Incoming) -> Option<CloseReason> {
        self.send(&self.hello());
        let start = match timeout(START_TIMEOUT, self.wait_for_start(stream)).await {
            Ok(Ok(start)) => start,
            Ok(Err(close)) => return close,
            Err(_) => return Some(CloseReason::StartTimeout),
        };
        // Boxed, because its reads would make up most of the memory of every open socket.
        if let Err(close) = Box::pin(self.start(start, stream)).await {
            return close;
        }
        self.presence = PresenceState::new(self.user.role);
        self.app.presence.connect(&self.connection);
        self.send_huddles(None);
        if self.app.stopping.is_cancelled() {
            self.drain(Duration::ZERO);
        }
        let idle = sleep(PING_AFTER);
        tokio::pin!(idle);
        loop {
            if self.draining.is_some() && self.unanswered.is_empty() {
                return Some(CloseReason::Drain);
            }
            if let Err(close) = self.handle_next(stream, idle.as_mut()).await {
                return close;
            }
        }
    }

    /// Waits for the next client frame, hub event or timer, and handles it.
    async fn handle_next(
        &mut self,
        stream: &mut Incoming,
        mut idle: Pin<&mut Sleep>,
    ) -> Result<(), Option<CloseReason>> {
        let drained = self.draining;
        tokio::select! {
            message = stream.next(), if drained.is_none() => {
                self.pinged = false;
                self.app.auth.token_uses.note(&self.user, self.connection.token_hash);
                idle.as_mut().reset(Instant::now() + PING_AFTER);
                if let Some(frame) = self.parse(message)? {
                    self.on_frame(frame)?;
                }
            }
            () = self.unanswered.answered.notified(), if drained.is_some() => {}
            Some(event) = self.events.recv() => self.on_event(event),
            () = next_replay(&mut self.replays) => {}
            () = self.team_updates.as_mut() => {}
            (terms, changes) = self.new_terms.as_mut() => {
                self.user.terms = terms.ok_or(Some(CloseReason::Unauthenticated))?;
                self.new_terms = terms::next(&self.app, self.user.id, self.connection.token_hash, changes);
            }
            watchable = self.presence.watchable() => self.on_watchable(watchable),
            checked = self.huddle.checked() => self.on_huddle_checked(checked),
            () = idle.as_mut(), if drained.is_none() => {
                if self.pinged {
                    return Err(Some(CloseReason::Idle));
                }
                self.pinged = true;
                self.connection.outbox.ping();
                idle.as_mut().reset(Instant::now() + (IDLE_TIMEOUT - PING_AFTER));
            }
            () = until(drained) => return Err(Some(CloseReason::Drain)),
        }
        self.start_replays();
        Ok(())
    }

    pub(super) fn send(&self, frame: &ServerFrame) {
        self.connection.outbox.push(frame);
    }

    fn hello(&self) -> ServerFrame {
        let count = |number: usize| u32::try_from(number).unwrap_or(u32::MAX);
        let view = self.app.replicas.cluster.view();
        ServerFrame::Hello {
            v: VERSION,
            minor: MINOR_VERSION,
            cluster: view.cluster_id.clone(),
            restore_generation: view.restore_generation,
            gateway: self.app.options.name.clone(),
            heartbeat_ms: u32::try_from(HEARTBEAT.as_millis()).unwrap_or(u32::MAX),
            max_frame: count(FRAME_BYTES_MAX),
            max_message: count(MESSAGE_BYTES_MAX),
            max_inflight: count(IN_FLIGHT_MAX),
            head_slot: self.app.hub.position_or_zero(),
            trace_ppm: ops::traces::page_ppm(),
            max_file: u64::from(self.app.options.file_mib) << 20,
        }
    }

    async fn wait_for_start(
        &mut self,
        stream: &mut Incoming,
    ) -> Result<ClientFrame, Option<CloseReason>> {
        let stopping = self.app.stopping.clone();
        loop {
            let message = tokio::select! {
                message = stream.next() => message,
                () = stopping.cancelled() => return Err(Some(CloseReason::Drain)),
            };
            match self.parse(message)? {
                Some(start @ ClientFrame::Start { .. }) => return Ok(start),
                Some(ClientFrame::Ping { n }) => self.pong(n),
                Some(_) => {
                    return Err(Some(START_COMES_FIRST));
                }
                None => {}
            }
        }
    }

    /// Parses what arrived on the socket. `Ok(None)`: nothing to handle, but the socket stays open.
    pub(super) fn parse(
        &mut self,
        message: Option<Result<Message, axum::Error>>,
    ) -> Result<Option<ClientFrame>, Option<CloseReason>> {
        let (rate, bucket) = &mut self.frame_limit;
        // Checked before parsing, which is the expensive part of a flood.
        if matches!(message, Some(Ok(_))) && bucket.take(*rate, Instant::now()).is_err() {
            METRICS.rejected(Rejection::Frames);
            overload::limit_reached("frames_per_second");
            return Err(Some(CloseReason::TooManyFrames));
        }
        let text = match message {
            Some(Ok(Message::Text(text))) => text,
            Some(Ok(Message::Binary(_))) => {
                let message = "binary frames are not supported; send JSON as text";
                return self.malformed(None, message.to_owned());
            }
            Some(Ok(Message::Ping(_) | Message::Pong(_))) => return Ok(None),
            Some(Ok(Message::Close(_))) | None => return Err(None),
            Some(Err(error)) => {
                let error = error.into_inner();
                if let Some(tungstenite::Error::Capacity(_)) = error.downcast_ref() {
                    return Err(Some(FRAME_TOO_LARGE));
                }
                tracing::debug!(user = %self.user.id, %error, "a socket failed");
                return Err(None);
            }
        };
        if text.len() > ROOMS_FRAME_BYTES_MAX {
            return Err(Some(FRAME_TOO_LARGE));
        }
        let is_large = text.len() > FRAME_BYTES_MAX;
        if is_large {
            bucket.adjust(*rate, -((text.len() / ROOMS_FRAME_PART_BYTES) as f64));
        }
        match serde_json::from_str(&text) {
            Ok(frame @ (ClientFrame::Start { .. } | ClientFrame::Resume { .. })) => Ok(Some(frame)),
            _ if is_large => Err(Some(FRAME_TOO_LARGE)),
            Ok(frame) => Ok(Some(frame)),
            Err(error) => {
                let reference = serde_json::from_str::<WithCid>(&text).ok();
                let message = format!("not a valid frame: {error}");
                self.malformed(reference.map(|with| with.cid), message)
            }
        }
    }

    fn malformed(
        &mut self,
        reference: Option<Cid>,
        message: String,
    ) -> Result<Option<ClientFrame>, Option<CloseReason>> {
        self.malformed += 1;
        self.send(&Error::bad_request(message).frame(reference));
        if self.malformed >= MALFORMED_MAX {
            Err(Some(CloseReason::TooManyErrors))
        } else {
            Ok(None)
        }
    }

    fn on_frame(&mut self, frame: ClientFrame) -> Result<(), Option<CloseReason>> {
        if terms::is_activity(&frame) {
            self.app
                .auth
                .token_uses
                .note_activity(&self.user, self.connection.token_hash);
        }
        match frame {
            ClientFrame::Ping { n } => self.pong(n),
            ClientFrame::Resume { rooms } => self.resume(&rooms),
            ClientFrame::Focus { room } => self.on_focus(room),
            ClientFrame::Slots { on } => self.on_slots(on),
            ClientFrame::Start { .. } => {
                self.malformed(None, "start: already received".to_owned())?;
            }
            frame @ (ClientFrame::Typing { .. }
            | ClientFrame::Away { .. }
            | ClientFrame::Watch { .. }
            | ClientFrame::WatchChanges { .. }) => {
                if let Err(error) = self.on_presence_frame(frame) {
                    self.send(&error.frame(None));
                }
            }
            frame @ (ClientFrame::HuddleHere { .. }
            | ClientFrame::HuddleLeave {}
            | ClientFrame::HuddleSignal { .. }) => {
                if let Err(error) = self.on_huddle_frame(frame) {
                    self.send(&error.frame(None));
                }
            }
            request => match requests::from_frame(request) {
                Some(Ok(request)) => {
                    let cid = request.cid;
                    if let Err(error) = self.request(request) {
                        self.send(&error.frame(Some(cid)));
                    }
                }
                Some(Err((cid, error))) => self.send(&error.frame(Some(cid))),
                None => {}
            },
        }
        Ok(())
    }

    pub(super) fn pong(&self, n: u64) {
        self.send(&ServerFrame::Pong {
            n,
            head_slot: self.app.hub.position_or_zero(),
        });
    }

    fn request(&self, request: requests::Request) -> Result<(), Error> {
        let (user, cid, router) = (self.user.id, request.cid, &self.app.replicas.router);
        let submitted = if let Some(position) = self.waiting_position(&request) {
            self.unanswered.requests().markers.push(cid);
            router.submit_marker(Marker {
                user,
                cid,
                position,
                body: request.body,
                requester: self.unanswered.clone(),
            })
        } else {
            if self.unanswered.requests().commands.len() >= IN_FLIGHT_MAX {
                let message = format!("too many requests in flight (limit {IN_FLIGHT_MAX})");
                return Err(Error::rate_limited(message, 100));
            }
            router.admit(user, || match &request.body {
                Body::PostMessage(post) => Some(self.app.hub.subscribers(RoomId(post.room))),
                _ => None,
            })?;
            let ticket = router.backlog.enter();
            self.unanswered.requests().commands.push((cid, ticket));
            router.submit(Submission {
                key: (user, cid),
                command: command(user, cid, request.body),
                progress: request.progress,
                requester: self.unanswered.clone(),
                trace: traces::submitted(request.traceparent.as_deref(), request.progress),
            })
        };
        if let Err(error) = submitted {
            let result = Err(error);
            self.unanswered.reply(Reply::Final { cid, result });
        }
        Ok(())
    }

    fn on_event(&mut self, event: SessionEvent) {
        match event {
            SessionEvent::Joined(user_seq, joined) if user_seq > self.user_seq => {
                self.user_seq = user_seq;
                let room = joined.id;
                self.rooms.insert(room);
                self.send_user_event(UserChange {
                    joined: Some(*joined),
                    ..UserChange::default()
                });
                self.refresh_watched(false);
                self.cancel_replays(|other| other == room);
                self.queue_replay(room, ReplayFrom::Nothing);
                self.send_huddles(Some(room));
            }
            SessionEvent::Left(user_seq, room) if user_seq > self.user_seq => {
                self.user_seq = user_seq;
                self.rooms.remove(&room);
                self.leave_huddle_in(room);
                self.cancel_replays(|other| other == room);
                self.refresh_watched(false);
                self.app.hub.unsubscribe(&self.connection, room);
                self.send_user_event(UserChange {
                    left: Some(room),
                    ..UserChange::default()
                });
            }
            SessionEvent::Profile(user_seq) if user_seq > self.user_seq => {
                self.user_seq = user_seq;
                self.refresh_watched(true);
                self.send_user_event(UserChange {
                    profile: true,
                    ..UserChange::default()
                });
            }
            SessionEvent::Later(user_seq) if user_seq > self.user_seq => {
                self.user_seq = user_seq;
                self.send_user_event(UserChange {
                    later: true,
                    ..UserChange::default()
                });
            }
            SessionEvent::Read(user_seq, marker) if user_seq > self.user_seq => {
                self.user_seq = user_seq;
                self.send_user_event(UserChange {
                    read: Some(marker),
                    ..UserChange::default()
                });
            }
            SessionEvent::Thread(user_seq, thread) if user_seq > self.user_seq => {
                self.user_seq = user_seq;
                self.send_user_event(UserChange {
                    thread: Some(thread),
                    ..UserChange::default()
                });
            }
            SessionEvent::Preferences(user_seq) if user_seq > self.user_seq => {
                self.user_seq = user_seq;
                self.send_user_event(UserChange {
                    preferences: true,
                    ..UserChange::default()
                });
            }
            SessionEvent::Notifications(user_seq, settings) if user_seq > self.user_seq => {
                self.user_seq = user_seq;
                self.send_user_event(UserChange {
                    notifications: Some(settings),
                    ..UserChange::default()
                });
            }
            // `ready` already included these events.
            SessionEvent::Joined(..)
            | SessionEvent::Left(..)
            | SessionEvent::Later(..)
            | SessionEvent::Read(..)
            | SessionEvent::Thread(..)
            | SessionEvent::Preferences(..)
            | SessionEvent::Notifications(..)
            | SessionEvent::Profile(..) => {}
            // The client has already resumed.
            SessionEvent::Lags if !self.connection.outbox.is_lagging() => {}
            SessionEvent::Lags => {
                self.pending_replays.clear();
                self.replays.clear();
                let head = |room: &RoomId| (*room, self.app.hub.head(*room).unwrap_or(Seq(0)));
                let rooms = RoomSeqs(self.rooms.iter().map(head).collect());
                self.send(&ServerFrame::Lag { rooms });
            }
            SessionEvent::Drain(pause) => self.drain(pause),
        }
    }

    fn send_user_event(&self, change: UserChange) {
        self.send(&ServerFrame::UserEvent {
            user_seq: self.user_seq,
            joined: change.joined,
            left: change.left,
            read: change.read,
            thread: change.thread,
            preferences: change.preferences,
            notifications: change.notifications,
            profile: change.profile,
            later: change.later,
        });
    }

    fn drain(&mut self, pause: Duration) {
        if self.draining.is_none() {
            self.flush_markers();
            let pause_ms = u32::try_from(pause.as_millis()).unwrap_or(u32::MAX);
            let sockets = u32::try_from(self.app.sockets.len()).unwrap_or(u32::MAX);
            let spread_ms = sockets.clamp(*DRAIN_SPREAD_MS.start(), *DRAIN_SPREAD_MS.end());
            let after_ms = pause_ms.max(rand::random_range(0..spread_ms));
            self.send(&ServerFrame::Bye {
                reason: ByeReason::Drain,
                after_ms,
            });
            self.draining = Some(Instant::now() + DRAIN_TIMEOUT);
        }
    }

    // --- Replays ---

    /// Queues the replay of a room. The caller must first cancel any earlier replay of that room.
    pub(super) fn queue_replay(&mut self, room: RoomId, from: ReplayFrom) {
        if self.connection.outbox.is_lagging() {
            // `resume` will replay all rooms, including this one.
            return;
        }
        // After a reconnect, most rooms can go live without a read.
        if let ReplayFrom::After(last) | ReplayFrom::Background(last) = from
            && self.connection.outbox.is_half_empty()
            && self.app.hub.go_live(&self.connection, room, last)
        {
            return;
        }
        let goes_first = |other: ReplayFrom| from.is_background() || !other.is_background();
        let place = self
            .pending_replays
            .partition_point(|(_, other)| goes_first(*other));
        self.pending_replays.insert(place, (room, from));
        self.start_replays();
    }

    /// A room that the user opens no longer waits in the background.
    fn on_focus(&mut self, focus: Option<RoomId>) {
        self.connection.set_focus(focus);
        let pending = &mut self.pending_replays;
        if let Some(place) = pending.iter().position(|(room, _)| Some(*room) == focus)
            && let (room, ReplayFrom::Background(last)) = pending[place]
        {
            pending.remove(place);
            self.queue_replay(room, ReplayFrom::After(last));
        }
    }

    pub(super) fn cancel_replays(&mut self, is_cancelled: impl Fn(RoomId) -> bool) {
        self.pending_replays
            .retain(|(room, _)| !is_cancelled(*room));
        self.replays.retain(|replay| !is_cancelled(replay.room));
    }

    fn start_replays(&mut self) {
        while self.replays.len() < REPLAYS_MAX
            && let Some((room, from)) = self.pending_replays.pop_front()
        {
            let (app, connection) = (Arc::clone(&self.app), Arc::clone(&self.connection));
            let work = Box::pin(replay(app, connection, room, from));
            self.replays.push(Replay { room, work });
        }
    }
}

#[derive(serde::Deserialize)]
struct WithCid {
    cid: Cid,
}

/// Waits until one of the replays ends, and removes it.
async fn next_replay(replays: &mut Vec<Replay>) {
    poll_fn(|context| {
        let mut all = replays.iter_mut();
        match all.position(|replay| replay.work.as_mut().poll(context).is_ready()) {
            Some(ended) => {
                replays.remove(ended);
                Poll::Ready(())
            }
            None => Poll::Pending,
        }
    })
    .await;
}

async fn until(deadline: Option<Instant>) {
    match deadline {
        Some(deadline) => sleep_until(deadline).await,
        None => std::future::pending().await,
    }
}

/// What a user event changes. Each event sets one field.
#[derive(Default)]
struct UserChange {
    joined: Option<Joined>,
    left: Option<RoomId>,
    read: Option<ReadMarker>,
    thread: Option<frames::ThreadState>,
    preferences: bool,
    notifications: Option<NotificationSettings>,
    profile: bool,
    later: bool,
}
