//! Tracks who is in each huddle, and passes WebRTC signalling between the participants.
//!
//! Every gateway keeps all seats. Heartbeats rebuild them after any failure, so none of this is stored.
//! Must hold: only the members of a room learn who is in its huddle, and signalling flows only between two seats
//! of one huddle. Tests: tests/api/gateway/huddle-seats.test.mjs.

pub mod peers;
mod seats;

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use proto::v1::huddle_seat::State;
use proto::v1::whisper::Kind;
use proto::v1::{HuddleSeat, HuddleSignal};
use tokio::sync::Notify;
use tokio::time::{Instant, sleep};

use super::Sockets;
use super::relay::Relay;
use crate::convert::serialise;
use crate::limits::HUDDLE_FLUSH_INTERVAL;
use frames::ids::{RoomId, Seq, UserId};
use frames::{HuddleParticipant, HuddleRejection, ServerFrame};
use seats::Seats;

#[derive(Debug)]
pub struct Huddles {
    seats: Mutex<Seats>,
    changed: Notify,
    sockets: Arc<dyn Sockets>,
    relay: Relay,
}

impl Huddles {
    pub(super) fn start(sockets: Arc<dyn Sockets>, relay: Relay) -> Arc<Self> {
        let huddles = Arc::new(Self {
            seats: Mutex::new(Seats::new(Instant::now())),
            changed: Notify::new(),
            sockets,
            relay,
        });
        tokio::spawn(Arc::clone(&huddles).run());
        huddles
    }

    fn seats(&self) -> MutexGuard<'_, Seats> {
        self.seats.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Expires seats and sends the changed lists. It sleeps while there is no huddle.
    async fn run(self: Arc<Self>) {
        loop {
            let is_idle = {
                // The lock keeps these frames in order with those of `send_current`.
                let mut seats = self.seats();
                for (room, frame) in seats.flush(Instant::now()) {
                    if let Some(text) = serialise(&frame) {
                        self.sockets.send_to_room(room, &text);
                    }
                }
                seats.is_empty()
            };
            sleep(HUDDLE_FLUSH_INTERVAL).await;
            if is_idle {
                self.changed.notified().await;
            }
        }
    }

    pub fn people(&self, room: RoomId) -> Vec<HuddleParticipant> {
        self.seats().people(room)
    }

    /// How long a huddle has been empty, unless participants who were talking may still reconnect.
    pub fn deserted_for(&self, room: RoomId, seq: Seq, is_answered: bool) -> Option<Duration> {
        let (since, has_left) = self.seats().vacated(room, seq)?;
        (has_left || !is_answered).then(|| since.elapsed())
    }

    /// How long a huddle has been empty, if that is long enough to end it; `Duration::MAX` if this gateway has seen
    /// none of its seats. `known_since`: when the caller learned that it is running.
    pub fn abandoned_for(&self, room: RoomId, seq: Seq, known_since: Instant) -> Option<Duration> {
        self.seats()
            .abandoned_for(room, seq, known_since, Instant::now())
    }

    /// Sends the participants of each huddle in the rooms of a socket.
    pub(crate) fn send_current(
        &self,
        is_member: impl Fn(RoomId) -> bool,
        send: impl Fn(&ServerFrame),
    ) {
        self.seats()
            .frames(is_member)
            .for_each(|frame| send(&frame));
    }

    /// Takes or keeps the seat of a local connection.
    pub(crate) fn enter(&self, seat: HuddleSeat, connection: u64) -> Result<(), HuddleRejection> {
        let seat = self.seats().enter(seat, connection, Instant::now())?;
        self.relay.send(Kind::HuddleSeat(seat));
        self.changed.notify_one();
        Ok(())
    }

    pub(crate) fn leave(&self, room: RoomId, connection: u64, state: State) {
        let left = self.seats().leave(room, connection, state, Instant::now());
        if let Some(seat) = left {
            self.relay.send(Kind::HuddleSeat(seat));
        }
    }

    /// Drops the signal if the connection has no seat.
    pub(crate) fn signal(&self, room: RoomId, connection: u64, to: String, data: String) {
        let Some(from) = self.seats().sender(room, connection, &to) else {
            return;
        };
        let room = room.0;
        if let Some(signal) = self.deliver(HuddleSignal {
            room,
            from,
            to,
            data,
        }) {
            self.relay.send(Kind::HuddleSignal(signal));
        }
    }

    /// Returns the signal if its recipient is not connected to this gateway.
    pub(super) fn deliver(&self, signal: HuddleSignal) -> Option<HuddleSignal> {
        let Some((user, connection)) = self.seats().recipient(RoomId(signal.room), &signal.to)
        else {
            return Some(signal);
        };
        let HuddleSignal { from, data, .. } = signal;
        let text = serialise(&ServerFrame::HuddleSignal { from, data })?;
        self.sockets
            .send_to_connection(UserId(user), connection, text);
        None
    }

    pub(super) fn on_relayed_seat(&self, seat: HuddleSeat) {
        self.seats().on_relayed(seat, Instant::now());
        self.changed.notify_one();
    }

    pub(super) fn relay_connected(&self) {
        self.seats().listening_since = Instant::now();
    }
}
