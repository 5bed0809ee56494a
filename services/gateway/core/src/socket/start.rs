//! How a session starts, and how it resumes after `lag`.
//!
//! No event may be lost between the state that a replica returns and the events that the hub sends.
//! Therefore, in this order:
//!
//! 1. The connection subscribes to the user's events, and the session is checked again.
//! 2. A replica returns the user's rooms.
//! 3. The connection subscribes to these rooms, and gets the user events that arrived since step 2.
//!    From here on, the hub has everything that happens in them.
//! 4. The heads of the rooms are read again if one of them had an event between steps 2 and 3.
//! 5. Each room is replayed up to the events that the hub has.

use std::collections::HashMap;
use std::pin::{Pin, pin};
use std::sync::Arc;

use axum::extract::ws::Message;
use futures_util::StreamExt as _;
use proto::v1::GetUserStateRequest;
use tokio::time::{Instant, sleep, timeout_at};

use crate::convert::UserState;
use crate::errors::Error;
use crate::limits::overload::{LAZY_START_WAIT, START_WAIT};
use crate::limits::shares::Permit;
use crate::limits::{CATCH_UP_TIMEOUT, OVERLOADED_BACKOFF};
use crate::telemetry::overload::Queue;
use frames::ids::{RoomId, Seq, Slot};
use frames::{ClientFrame, Joined, Me, RoomSeqs, ServerFrame};

use super::replay::ReplayFrom;
use super::session::{Incoming, START_COMES_FIRST, Session};
use super::{CloseReason, team_updates};

const AHEAD_OF_ROOM: CloseReason =
    CloseReason::BadRequest("bad_request: seq above the head of its room");

impl Session {
    /// Handles everything between `start` and `ready`, and queues the replays.
    pub(super) async fn start(
        &mut self,
        start: ClientFrame,
        incoming: &mut Incoming,
    ) -> Result<(), Option<CloseReason>> {
        let ClientFrame::Start {
            user_seq,
            min_slot,
            rooms,
            focus,
            changes,
            changes_since,
            lazy,
        } = start
        else {
            return Err(Some(START_COMES_FIRST));
        };
        if lazy {
            self.connection.set_focus(focus);
        }
        if !self.app.hub.wait_for(min_slot, CATCH_UP_TIMEOUT).await {
            return Err(Some(self.behind(&Error::behind())));
        }
        self.app.replicas.router.markers.settle(self.user.id).await;
        let is_first = is_first_start(&rooms, changes_since);
        let turn = self.wait_for_turn(incoming, lazy, is_first).await?;
        // Subscribe to team changes before reading anything, so that no change is missed in
        // between.
        let updates = changes.then(|| self.app.team.subscribe());
        let at = self
            .app
            .hub
            .subscribe_user(&self.connection)
            .ok_or(CloseReason::Behind)?;
        self.check_session(at).await?;
        let known = rooms.0.iter().filter(|_| lazy);
        let request = GetUserStateRequest {
            user: self.user.id.0,
            with_last_ms: lazy,
            known_useq: user_seq.0,
            known_heads: known.map(|(room, seq)| (room.0, seq.0)).collect(),
            ..Default::default()
        };
        let state = self.read_state(&request, min_slot.max(at)).await?;
        // Release the permit if the client is ahead of the replica, so that its wait does not block the
        // queue.
        let _turn = (!is_ahead(&state.rooms, &rooms)).then_some(turn);
        let state = self.wait_for_rooms(&request, state, &rooms).await?;
        let (mut state, subscribed_at) = self.subscribe(&request, state).await?;
        if state.applied < subscribed_at {
            update_rooms(&mut state, self.read_state(&request, subscribed_at).await?);
        }
        let heads = heads(&state, &rooms);
        self.app
            .hub
            .learn_heads(heads.iter().copied(), state.applied);
        self.rooms = heads.iter().map(|(room, _)| *room).collect();
        self.user_seq = state.user_seq;
        self.user = Me {
            scope: self.user.scope,
            until_ms: self.user.until_ms,
            terms: self.user.terms,
            ..state.user
        };
        let missed = match changes_since.filter(|_| changes) {
            Some(slot) => Some(self.app.team.missed(&self.app.replicas.reads, slot).await),
            None => None,
        };
        self.send(&ServerFrame::Ready {
            user: self.user.clone(),
            user_seq: self.user_seq,
            rooms: state.rooms,
            unchanged: state.unchanged,
            team: state.team,
        });
        self.send_cluster();
        if let Some(updates) = updates {
            let (app, connection) = (Arc::clone(&self.app), Arc::clone(&self.connection));
            let forward = team_updates::forward(app, connection, missed, updates, self.user.role);
            self.team_updates = Box::pin(forward);
        }
        for (room, from) in first_replays(&heads, &rooms, focus, lazy, is_first) {
            self.queue_replay(room, from);
        }
        Ok(())
    }

    /// Waits for admission. Answers pings while the `start` is queued, and leaves the queue if the
    /// client hangs up.
    async fn wait_for_turn(
        &mut self,
        incoming: &mut Incoming,
        lazy: bool,
        is_first: bool,
    ) -> Result<[Permit; 2], Option<CloseReason>> {
        let app = Arc::clone(&self.app);
        let deadline = self.arrived + if lazy { LAZY_START_WAIT } else { START_WAIT };
        let user = self.user.id;
        let mut turn = pin!(async {
            // Unless it is reconnecting with `lazy`, the client goes on to load lists over HTTP. So
            // its start is delayed while the HTTP read queue is long.
            let _paced = if lazy && !is_first {
                None
            } else {
                let paced = timeout_at(deadline, app.scheduler.reads.pace_start()).await;
                paced.map_err(|_| Error::queue_full(Queue::Starts))?
            };
            app.admission.start(user, deadline).await
        });
        loop {
            tokio::select! {
                biased;
                () = app.stopping.cancelled() => return Err(Some(CloseReason::Drain)),
                turn = &mut turn => return turn.map_err(|error| Some(self.behind(&error))),
                message = next_ping_or_close(incoming) => {
                    if let Some(ClientFrame::Ping { n }) = self.parse(message)? {
                        self.pong(n);
                    }
                }
            }
        }
    }

    /// Checks that the session still exists. It existed at the WebSocket upgrade, but may have
    /// ended before the connection subscribed at `position`. If it ends later, the hub closes the
    /// socket.
    async fn check_session(&mut self, position: Slot) -> Result<(), CloseReason> {
        let (auth, token_hash) = (&self.app.auth, self.connection.token_hash);
        // The cache is reliable here: the hub removes revoked sessions under the lock that the subscription
        // took.
        if auth.sessions.get(&token_hash).is_some() {
            return Ok(());
        }
        let found = auth.find_session(token_hash, position).await;
        let found = found.map_err(|error| self.behind(&error))?;
        found.map(drop).ok_or(CloseReason::Unauthenticated)
    }

    async fn read_state(
        &mut self,
        request: &GetUserStateRequest,
        min_slot: Slot,
    ) -> Result<UserState, CloseReason> {
        let reads = &self.app.replicas.reads;
        let state = reads.whole_user_state(request.clone(), min_slot).await;
        state.map_err(|status| self.behind(&status.into()))
    }

    /// Tells the client why it has to try again, maybe at another gateway.
    fn behind(&self, error: &Error) -> CloseReason {
        self.send(&error.frame(None));
        CloseReason::Behind
    }

    /// Subscribes to the rooms. If too many user events arrived since the rooms were read, reads
    /// the rooms again.
    async fn subscribe(
        &mut self,
        request: &GetUserStateRequest,
        mut state: UserState,
    ) -> Result<(UserState, Slot), CloseReason> {
        loop {
            let rooms = state.rooms.iter().map(|room| room.id);
            let rooms = rooms.chain(state.unchanged.iter().copied());
            match self
                .app
                .hub
                .subscribe_rooms(&self.connection, state.user_seq, rooms)
            {
                Ok(subscribed_at) => return Ok((state, subscribed_at)),
                Err(position) => state = self.read_state(request, position).await?,
            }
        }
    }

    /// Rereads the rooms while the client claims a higher `seq` than a room has, until
    /// `CATCH_UP_TIMEOUT`. Either the replica is briefly behind and the client's `min_slot` was too
    /// low, or the client comes from another cluster.
    async fn wait_for_rooms(
        &mut self,
        request: &GetUserStateRequest,
        mut state: UserState,
        last: &RoomSeqs,
    ) -> Result<UserState, CloseReason> {
        let deadline = Instant::now() + CATCH_UP_TIMEOUT;
        while is_ahead(&state.rooms, last) {
            if Instant::now() >= deadline {
                return Err(AHEAD_OF_ROOM);
            }
            sleep(OVERLOADED_BACKOFF).await;
            state = self.read_state(request, state.applied).await?;
        }
        Ok(state)
    }

    /// Replays all rooms after `lag`, otherwise only the rooms that the client names. A `seq` above
    /// the latest one that the hub knows is valid here, since the client may have loaded newer
    /// events by HTTP.
    pub(super) fn resume(&mut self, last: &RoomSeqs) {
        let lagged = self.connection.outbox.is_lagging();
        let rooms: Vec<RoomId> = self
            .rooms
            .iter()
            .copied()
            .filter(|room| lagged || last.0.contains_key(room))
            .collect();
        // All rooms must stop sending live events before the queue accepts events again: otherwise
        // a live event could be queued before the replayed ones.
        for room in &rooms {
            self.app.hub.subscribe(&self.connection, *room);
        }
        self.connection.outbox.resume();
        self.cancel_replays(|room| lagged || last.0.contains_key(&room));
        for room in rooms {
            self.queue_replay(room, replay_from(room, last));
        }
    }
}

/// Whether the client has just been opened. A web app with history on the device lists rooms from its
/// first `start` on, but has not received any team changes yet.
fn is_first_start(rooms: &RoomSeqs, changes_since: Option<Slot>) -> bool {
    rooms.0.is_empty() || changes_since == Some(Slot(0))
}

/// Takes the next message if it is a ping or a close. Never returns if another frame comes first, which
/// leaves that frame to be handled after `ready`.
async fn next_ping_or_close(incoming: &mut Incoming) -> Option<Result<Message, axum::Error>> {
    if let Some(Ok(Message::Text(text))) = Pin::new(&mut *incoming).peek().await
        && !matches!(serde_json::from_str(text), Ok(ClientFrame::Ping { .. }))
    {
        return std::future::pending().await;
    }
    incoming.next().await
}

/// Updates each room from a newer read. Joins and departures since the first read follow `ready` as user events.
fn update_rooms(state: &mut UserState, newer: UserState) {
    let mut updated: HashMap<RoomId, Joined> = newer
        .rooms
        .into_iter()
        .map(|room| (room.id, room))
        .collect();
    for room in &mut state.rooms {
        if let Some(newer) = updated.remove(&room.id) {
            *room = newer;
        }
    }
    for id in std::mem::take(&mut state.unchanged) {
        match updated.remove(&id) {
            Some(newer) => state.rooms.push(newer),
            None => state.unchanged.push(id),
        }
    }
    state.rooms.sort_by_key(|room| (room.system, room.id));
    state.applied = newer.applied;
}

/// The latest `seq` of each of the user's rooms, including the unchanged ones.
fn heads(state: &UserState, last: &RoomSeqs) -> Vec<(RoomId, Seq)> {
    let changed = state.rooms.iter().map(|room| (room.id, room.head));
    let known = |room: &RoomId| Some((*room, *last.0.get(room)?));
    changed
        .chain(state.unchanged.iter().filter_map(known))
        .collect()
}

/// Orders the first replays: the room on the screen, then the rooms that the client knows, then the others.
/// A newly opened web app lists rooms only to update its history on the device, so these come last.
fn first_replays(
    heads: &[(RoomId, Seq)],
    last: &RoomSeqs,
    focus: Option<RoomId>,
    lazy: bool,
    is_first: bool,
) -> Vec<(RoomId, ReplayFrom)> {
    let replay = |&(room, head): &(RoomId, Seq)| match replay_from(room, last) {
        ReplayFrom::Nothing if lazy && Some(room) != focus => (room, ReplayFrom::Head(head)),
        ReplayFrom::After(seq) if lazy && is_first && Some(room) != focus => {
            (room, ReplayFrom::Background(seq))
        }
        from => (room, from),
    };
    let mut replays: Vec<_> = heads.iter().map(replay).collect();
    replays.sort_by_key(|(room, from)| {
        let is_known = last.0.contains_key(room);
        (Some(*room) != focus, from.is_background(), !is_known)
    });
    replays
}

fn replay_from(room: RoomId, last: &RoomSeqs) -> ReplayFrom {
    last.0
        .get(&room)
        .map_or(ReplayFrom::Nothing, |seq| ReplayFrom::After(*seq))
}

fn is_ahead(rooms: &[Joined], last: &RoomSeqs) -> bool {
    rooms
        .iter()
        .any(|room| last.0.get(&room.id).is_some_and(|seq| *seq > room.head))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_start_from_the_history_on_the_device_is_no_reconnect() {
        let rooms = RoomSeqs([(RoomId(1), Seq(40))].into());
        assert!(is_first_start(&RoomSeqs::default(), None));
        assert!(is_first_start(&rooms, Some(Slot(0))));
        assert!(!is_first_start(&rooms, Some(Slot(7))));
        assert!(!is_first_start(&rooms, None));
    }

    #[test]
    fn replays_the_history_on_the_device_in_the_background_except_for_the_open_room() {
        let [stored, open, other] = [1, 2, 3].map(RoomId);
        let heads = [stored, open, other].map(|room| (room, Seq(9)));
        let last = RoomSeqs([(stored, Seq(4)), (open, Seq(5))].into());
        let replays = |is_first| first_replays(&heads, &last, Some(open), true, is_first);
        let open = (open, ReplayFrom::After(Seq(5)));
        let other = (other, ReplayFrom::Head(Seq(9)));
        let background = (stored, ReplayFrom::Background(Seq(4)));
        assert_eq!(replays(true), [open, other, background]);
        let reconnected = (stored, ReplayFrom::After(Seq(4)));
        assert_eq!(replays(false), [open, reconnected, other]);
    }
}
