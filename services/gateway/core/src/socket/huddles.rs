//! Handles a session's huddle frames: docs/protocol.md, "Huddles".

use std::sync::Arc;

use futures_util::future::BoxFuture;
use ops::clock::now_ms;
use proto::v1::huddle_seat::State;
use proto::v1::{GetHuddleRequest, GetHuddleResponse, HuddleSeat};
use tokio::time::Instant;

use super::session::Session;
use crate::errors::Error;
use crate::limits::token_bucket::{Rate, TokenBucket};
use crate::limits::{
    HUDDLE_BYTES_PER_TOKEN, HUDDLE_CHECK_INTERVAL, HUDDLE_SIGNAL_BYTES_MAX, HUDDLE_TOKENS_BURST,
    HUDDLE_TOKENS_PER_ENTRY, HUDDLE_TOKENS_PER_SECOND,
};
use crate::presence::huddles::peers;
use frames::ids::RoomId;
use frames::{ClientFrame, HuddleRejection, ServerFrame};

const RATE: Rate = Rate {
    burst: HUDDLE_TOKENS_BURST,
    per_second: HUDDLE_TOKENS_PER_SECOND,
};

/// A requested seat, and what a replica says about its room.
type Checked = (HuddleSeat, Result<GetHuddleResponse, Error>);

/// A requested seat, while a replica is asked about its room.
struct Check {
    seat: HuddleSeat,
    found: BoxFuture<'static, Result<GetHuddleResponse, Error>>,
}

pub(super) struct HuddleState {
    bucket: TokenBucket,
    /// The socket's seat, and when its huddle was last found to be running. Boxed, because few sockets have one.
    seat: Option<Box<(HuddleSeat, Instant)>>,
    check: Option<Box<Check>>,
}

impl HuddleState {
    pub(super) fn new() -> Self {
        Self {
            bucket: TokenBucket::new(RATE, Instant::now()),
            seat: None,
            check: None,
        }
    }

    /// Waits for the pending check.
    pub(super) async fn checked(&mut self) -> Checked {
        let Some(check) = &mut self.check else {
            return std::future::pending().await;
        };
        let found = (&mut check.found).await;
        let seat = std::mem::take(&mut check.seat);
        self.check = None;
        (seat, found)
    }

    fn room(&self) -> Option<RoomId> {
        self.seat.as_ref().map(|seat| RoomId(seat.0.room))
    }

    /// When the huddle of this seat was last checked, if the socket already has the seat.
    fn checked_at(&self, wanted: &HuddleSeat) -> Option<Instant> {
        let (own, at) = self.seat.as_deref()?;
        is_same(own, wanted).then_some(*at)
    }

    fn pay(&mut self, extra_tokens: usize) -> Result<(), Error> {
        let taken = self.bucket.take(RATE, Instant::now());
        taken.map_err(|ms| Error::rate_limited("too many huddle frames", ms))?;
        self.bucket.adjust(RATE, -(extra_tokens as f64));
        Ok(())
    }
}

impl Session {
    /// An error is sent to the client, and the session continues.
    pub(super) fn on_huddle_frame(&mut self, frame: ClientFrame) -> Result<(), Error> {
        match frame {
            ClientFrame::HuddleHere {
                room,
                seq,
                peer,
                take,
            } => self.on_here(HuddleSeat {
                room: room.0,
                seq: seq.0,
                user: self.user.id.0,
                name: self.user.name.clone(),
                peer,
                taken_ms: if take { now_ms() } else { 0 },
                state: State::Present.into(),
            })?,
            ClientFrame::HuddleSignal { to, data } => {
                self.huddle.pay(data.len() / HUDDLE_BYTES_PER_TOKEN)?;
                if data.len() > HUDDLE_SIGNAL_BYTES_MAX {
                    return Err(Error::bad_request(format!(
                        "data: at most {HUDDLE_SIGNAL_BYTES_MAX} bytes"
                    )));
                }
                if let Some(room) = self.huddle.room() {
                    self.app
                        .presence
                        .huddles
                        .signal(room, self.connection.id, to, data);
                }
            }
            _ => {
                self.huddle.check = None;
                self.leave_huddle(State::Left);
            }
        }
        Ok(())
    }

    fn on_here(&mut self, seat: HuddleSeat) -> Result<(), Error> {
        let checked_at = self.huddle.checked_at(&seat);
        self.huddle
            .pay(checked_at.map_or(HUDDLE_TOKENS_PER_ENTRY, |_| 0))?;
        if let Some(at) = checked_at {
            // A running call does not wait for a replica.
            let is_seated = self.enter_huddle(seat.clone(), at);
            if !is_seated || at.elapsed() < HUDDLE_CHECK_INTERVAL || self.huddle.check.is_some() {
                return Ok(());
            }
        }
        // A heartbeat must neither restart a slow check nor cancel the `take` of an earlier frame.
        if let Some(check) = &mut self.huddle.check
            && is_same(&check.seat, &seat)
        {
            check.seat.taken_ms = check.seat.taken_ms.max(seat.taken_ms);
            return Ok(());
        }
        let (app, seq) = (Arc::clone(&self.app), seat.seq);
        let request = GetHuddleRequest {
            user: seat.user,
            room: seat.room,
        };
        let found = Box::pin(async move {
            let reads = &app.replicas.reads;
            let mut found = reads.query(request).await;
            // The huddle may have started through another gateway a moment ago.
            if found.as_ref().is_ok_and(|found| !is_running(found, seq)) {
                let latest = reads.query_leader(request).await;
                found = latest.and_then(|found| found.ok_or_else(Error::behind));
            }
            found
        });
        self.huddle.check = Some(Box::new(Check { seat, found }));
        Ok(())
    }

    pub(super) fn on_huddle_checked(&mut self, (seat, found): Checked) {
        let room = RoomId(seat.room);
        let reason = match found {
            // The next heartbeat tries again.
            Err(error) if error.is_temporary() => return,
            Err(_) => HuddleRejection::NotMember,
            Ok(_) if !self.rooms.contains(&room) => HuddleRejection::NotMember,
            Ok(_) if !peers::belongs_to(&seat.peer, &self.connection.token_hash) => {
                HuddleRejection::Moved
            }
            Ok(found) if !is_running(&found, seat.seq) => HuddleRejection::Ended,
            Ok(_) => {
                self.enter_huddle(seat, Instant::now());
                return;
            }
        };
        self.reject_huddle(room, reason);
    }

    /// Returns whether the socket has the seat.
    fn enter_huddle(&mut self, seat: HuddleSeat, checked_at: Instant) -> bool {
        let room = RoomId(seat.room);
        if self.huddle.room() != Some(room) {
            self.leave_huddle(State::Left);
        }
        let entered = self
            .app
            .presence
            .huddles
            .enter(seat.clone(), self.connection.id);
        match entered {
            Ok(()) => self.huddle.seat = Some(Box::new((seat, checked_at))),
            Err(reason) => self.reject_huddle(room, reason),
        }
        entered.is_ok()
    }

    fn reject_huddle(&mut self, room: RoomId, reason: HuddleRejection) {
        self.leave_huddle(State::Left);
        self.send(&ServerFrame::HuddleRejected { room, reason });
    }

    pub(super) fn leave_huddle(&mut self, state: State) {
        if let Some(room) = self.huddle.room() {
            self.huddle.seat = None;
            self.app
                .presence
                .huddles
                .leave(room, self.connection.id, state);
        }
    }

    /// Called when the user is no longer a member of the room.
    pub(super) fn leave_huddle_in(&mut self, room: RoomId) {
        if self.huddle.room() == Some(room) {
            self.reject_huddle(room, HuddleRejection::NotMember);
        }
    }

    /// Sends the participants of the huddles in one room, or in all rooms of the user.
    pub(super) fn send_huddles(&self, only: Option<RoomId>) {
        let is_wanted = |room| only.map_or_else(|| self.rooms.contains(&room), |only| only == room);
        self.app
            .presence
            .huddles
            .send_current(is_wanted, |frame| self.send(frame));
    }
}

fn is_same(a: &HuddleSeat, b: &HuddleSeat) -> bool {
    (a.room, a.seq, &a.peer) == (b.room, b.seq, &b.peer)
}

fn is_running(found: &GetHuddleResponse, seq: u64) -> bool {
    found.running.is_some_and(|running| running.seq == seq)
}
