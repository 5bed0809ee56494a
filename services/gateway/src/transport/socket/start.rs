//! How a session starts, and how it resumes after `lag`.
//!
//! No event may be lost between the state that a replica returns and the events that the hub sends.
//! Therefore, in this order:
//!
//! 1. The connection subscribes to the user's events, and the session is checked again.
//! 2. A replica returns the user's rooms.
//! 3. The connection subscribes to these rooms, unless a user event arrived since step 2, which may
//!    have changed them. From here on, the hub has everything that happens in them.
//! 4. The heads of the rooms are read in a state that is at least as new as step 3.
//! 5. Each room is replayed up to the events that the hub has.

use std::sync::Arc;

use proto::v1::GetUserStateRequest;
use tokio::time::{Instant, sleep};

use crate::shared::convert::{UserState, user_state};
use crate::shared::errors::Error;
use crate::shared::limits::{CATCH_UP_TIMEOUT, OVERLOADED_BACKOFF};
use crate::shared::replicas::team_changes::Update;
use frames::ids::{RoomId, Slot};
use frames::{ClientFrame, Joined, Me, RoomSeqs, ServerFrame};

use super::replay::ReplayFrom;
use super::session::{START_COMES_FIRST, Session};
use super::{CloseReason, team_updates};

const AHEAD_OF_ROOM: CloseReason =
    CloseReason::BadRequest("bad_request: seq above the head of its room");

impl Session {
    /// Handles everything between `start` and `ready`, and queues the replays.
    pub(super) async fn start(&mut self, start: ClientFrame) -> Result<(), CloseReason> {
        let ClientFrame::Start {
            user_seq: _,
            min_slot,
            rooms,
            focus,
            changes,
            changes_since,
            lazy,
        } = start
        else {
            return Err(START_COMES_FIRST);
        };
        self.is_lazy = lazy;
        if lazy {
            self.connection.set_focus(focus);
        }
        if !self.app.hub.wait_for(min_slot, CATCH_UP_TIMEOUT).await {
            return Err(self.behind(&Error::behind()));
        }
        self.app.replicas.router.markers.settle(self.user.id).await;
        let turn = self
            .app
            .stopping
            .run_until_cancelled(self.app.admission.start(self.user.id))
            .await;
        let _turn = turn
            .ok_or(CloseReason::Drain)?
            .map_err(|error| self.behind(&error))?;
        // Subscribed before anything is read, so that no change falls between the two.
        let updates = changes.then(|| self.app.team.subscribe());
        let at = self
            .app
            .hub
            .subscribe_user(&self.connection)
            .ok_or(CloseReason::Behind)?;
        self.check_session(at).await?;
        let state = self.read_state(min_slot.max(at)).await?;
        let state = self.wait_for_rooms(state, &rooms).await?;
        let (state, subscribed_at) = self.subscribe(state).await?;
        let team = state.team.clone();
        let (joined, as_of) = self.refresh_heads(state, subscribed_at).await?;
        let heads = joined.iter().map(|room| (room.id, room.head));
        self.app.hub.learn_heads(heads, as_of);
        self.rooms = joined.iter().map(|room| room.id).collect();
        let missed = match changes_since.filter(|_| changes) {
            Some(slot) => Some(Update::since(&self.app.replicas.reads, slot).await),
            None => None,
        };
        let replays = first_replays(&joined, &rooms, focus, lazy);
        let (user, user_seq) = (self.user.clone(), self.user_seq);
        self.send(&ServerFrame::Ready {
            user,
            user_seq,
            rooms: joined,
            team,
        });
        self.send_cluster();
        if let Some(updates) = updates {
            let (app, connection) = (Arc::clone(&self.app), Arc::clone(&self.connection));
            let forward = team_updates::forward(app, connection, missed, updates, self.user.role);
            self.team_updates = Box::pin(forward);
        }
        for (room, from) in replays {
            self.queue_replay(room, from);
        }
        Ok(())
    }

    /// Checks that the session still exists. It did at the upgrade, but may have ended before the
    /// connection subscribed at `position`. If it ends later, the hub closes the socket.
    async fn check_session(&mut self, position: Slot) -> Result<(), CloseReason> {
        let (auth, token_hash) = (&self.app.auth, self.connection.token_hash);
        let found = auth.find_session(token_hash, position).await;
        let found = found.map_err(|error| self.behind(&error))?;
        found.map(drop).ok_or(CloseReason::Unauthenticated)
    }

    async fn read_state(&mut self, min_slot: Slot) -> Result<UserState, CloseReason> {
        let request = GetUserStateRequest {
            user: self.user.id.0,
            with_last_ms: self.is_lazy,
            ..Default::default()
        };
        let state = self.app.replicas.reads.query_at(min_slot, request).await;
        state
            .map(user_state)
            .map_err(|status| self.behind(&status.into()))
    }

    /// Tells the client why it has to try again, maybe at another gateway.
    fn behind(&self, error: &Error) -> CloseReason {
        self.send(&error.frame(None));
        CloseReason::Behind
    }

    /// Subscribes to the rooms. If a user event arrived meanwhile, it reads them again.
    async fn subscribe(&mut self, mut state: UserState) -> Result<(UserState, Slot), CloseReason> {
        loop {
            let rooms = state.rooms.iter().map(|room| room.id);
            match self
                .app
                .hub
                .subscribe_rooms(&self.connection, state.user_seq, rooms)
            {
                Ok(subscribed_at) => return Ok((state, subscribed_at)),
                Err(position) => state = self.read_state(position).await?,
            }
        }
    }

    /// Waits if the client has seen more events than the rooms contain. Either this replica is
    /// behind and the client's `min_slot` was too low, which passes, or the client comes from
    /// another cluster.
    async fn wait_for_rooms(
        &mut self,
        mut state: UserState,
        last: &RoomSeqs,
    ) -> Result<UserState, CloseReason> {
        let deadline = Instant::now() + CATCH_UP_TIMEOUT;
        while is_ahead(&state.rooms, last) {
            if Instant::now() >= deadline {
                return Err(AHEAD_OF_ROOM);
            }
            sleep(OVERLOADED_BACKOFF).await;
            state = self.read_state(state.applied).await?;
        }
        Ok(state)
    }

    /// The rooms with heads that are at least as new as `subscribed_at`, the slot at which the last
    /// subscription began. Usually the first read was recent enough.
    async fn refresh_heads(
        &mut self,
        state: UserState,
        subscribed_at: Slot,
    ) -> Result<(Vec<Joined>, Slot), CloseReason> {
        self.user_seq = state.user_seq;
        self.user = Me {
            scope: self.user.scope,
            until_ms: self.user.until_ms,
            terms: self.user.terms,
            ..state.user
        };
        let (mut joined, as_of) = (state.rooms, state.applied);
        if as_of >= subscribed_at {
            return Ok((joined, as_of));
        }
        let newer = self.read_state(subscribed_at).await?;
        for room in &mut joined {
            // A room that the user left meanwhile keeps its old head: the user event follows
            // `ready`.
            if let Some(newer) = newer.rooms.iter().find(|newer| newer.id == room.id) {
                *room = newer.clone();
            }
        }
        Ok((joined, newer.applied))
    }

    /// Replays all rooms after `lag`, otherwise those that the client names. A `seq` above the
    /// hub's head is valid here, since the client may have loaded newer events by HTTP.
    pub(super) fn resume(&mut self, last: &RoomSeqs) {
        let lagged = self.connection.outbox.is_lagging();
        let rooms: Vec<RoomId> = self
            .rooms
            .iter()
            .copied()
            .filter(|room| lagged || last.0.contains_key(room))
            .collect();
        // All rooms must stop sending live events before the queue accepts events again: otherwise
        // one could get in before the replay.
        for room in &rooms {
            self.app.hub.subscribe(&self.connection, *room);
        }
        self.connection.outbox.resume();
        for room in rooms {
            self.queue_replay(room, replay_from(room, last));
        }
    }
}

/// The room on the screen comes first, then those that the client knows, then the others.
fn first_replays(
    rooms: &[Joined],
    last: &RoomSeqs,
    focus: Option<RoomId>,
    lazy: bool,
) -> Vec<(RoomId, ReplayFrom)> {
    let from = |room: &Joined| match replay_from(room.id, last) {
        ReplayFrom::Nothing if lazy && Some(room.id) != focus => ReplayFrom::Head(room.head),
        from => from,
    };
    let mut replays: Vec<_> = rooms.iter().map(|room| (room.id, from(room))).collect();
    replays.sort_by_key(|(room, _)| (Some(*room) != focus, !last.0.contains_key(room)));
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
