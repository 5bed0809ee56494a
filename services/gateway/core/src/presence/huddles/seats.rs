//! The seats of all huddles. A user has at most one in each.

use std::collections::HashMap;
use std::time::Duration;

use proto::v1::HuddleSeat;
use proto::v1::huddle_seat::State;
use tokio::time::Instant;

use crate::limits::{
    HUDDLE_END_AFTER_LEAVING, HUDDLE_END_AFTER_VANISHING, HUDDLE_PEOPLE_MAX, HUDDLE_SEAT_VALIDITY,
};
use frames::ids::{RoomId, Seq, UserId};
use frames::{HuddleParticipant, HuddleRejection, ServerFrame};

/// An empty huddle is forgotten after this time. The job has ended it by then.
const REMEMBERED_FOR: Duration = Duration::from_secs(120);

#[derive(Debug)]
struct Seat {
    wire: HuddleSeat,
    /// `None`: the browser is connected to another gateway.
    connection: Option<u64>,
    heard: Instant,
}

#[derive(Debug)]
struct Room {
    seq: Seq,
    /// In the order of arrival.
    seats: Vec<Seat>,
    /// When the last seat ended, and whether its user left on purpose.
    vacated: (Instant, bool),
    is_changed: bool,
}

#[derive(Debug)]
pub(super) struct Seats {
    rooms: HashMap<RoomId, Room>,
    /// Before this time, the gateway may have missed the heartbeats at other gateways.
    pub(super) listening_since: Instant,
}

/// Every gateway prefers the same one of two seats of a user.
fn rank(seat: &HuddleSeat) -> (u64, &str) {
    (seat.taken_ms, &seat.peer)
}

impl Room {
    fn put(&mut self, mut wire: HuddleSeat, connection: Option<u64>, heard: Instant) -> HuddleSeat {
        let index = self
            .seats
            .iter()
            .position(|seat| seat.wire.user == wire.user);
        let old = index.map(|index| &self.seats[index].wire);
        let same = old.filter(|old| old.peer == wire.peer);
        wire.taken_ms = same.map_or(0, |old| old.taken_ms).max(wire.taken_ms);
        self.is_changed |= same.is_none();
        let seat = Seat {
            wire: wire.clone(),
            connection,
            heard,
        };
        match index {
            Some(index) => self.seats[index] = seat,
            None => self.seats.push(seat),
        }
        wire
    }

    fn remove(
        &mut self,
        is_gone: impl Fn(&Seat) -> bool,
        state: State,
        now: Instant,
    ) -> Option<HuddleSeat> {
        let seat = self.seats.remove(self.seats.iter().position(is_gone)?);
        (self.vacated, self.is_changed) = ((now, state == State::Left), true);
        Some(HuddleSeat {
            state: state.into(),
            ..seat.wire
        })
    }

    fn people(&self) -> Vec<HuddleParticipant> {
        let participant = |Seat { wire, .. }: &Seat| HuddleParticipant {
            id: UserId(wire.user),
            name: wire.name.clone(),
            peer: wire.peer.clone(),
        };
        self.seats.iter().map(participant).collect()
    }

    fn frame(&self, room: RoomId) -> ServerFrame {
        ServerFrame::Huddle {
            room,
            seq: self.seq,
            people: self.people(),
        }
    }
}

impl Seats {
    pub(super) fn new(now: Instant) -> Self {
        Self {
            rooms: HashMap::new(),
            listening_since: now,
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.rooms.is_empty()
    }

    /// The seat's huddle, which replaces an earlier one of the room. `None`: a later one is running.
    fn room_of(&mut self, seat: &HuddleSeat, now: Instant) -> Option<&mut Room> {
        let new = || Room {
            seq: Seq(seat.seq),
            seats: Vec::new(),
            vacated: (now, false),
            is_changed: false,
        };
        let room = self.rooms.entry(RoomId(seat.room)).or_insert_with(new);
        // After a restore, a new huddle can have a lower `seq`.
        if room.seq.0 < seat.seq || room.seq.0 > seat.seq && room.seats.is_empty() {
            *room = new();
        }
        (room.seq.0 == seat.seq).then_some(room)
    }

    /// `seat.taken_ms` is 0 unless the user has just chosen this tab. Returns the seat for the other gateways.
    pub(super) fn enter(
        &mut self,
        mut seat: HuddleSeat,
        connection: u64,
        now: Instant,
    ) -> Result<HuddleSeat, HuddleRejection> {
        let room = self.room_of(&seat, now).ok_or(HuddleRejection::Ended)?;
        match room.seats.iter().find(|own| own.wire.user == seat.user) {
            None if room.seats.len() >= HUDDLE_PEOPLE_MAX => return Err(HuddleRejection::Full),
            None => {}
            Some(own) if own.wire.peer == seat.peer => {
                // Several gateways can give away the last seat at once. The latest arrivals then lose theirs.
                let earlier = room
                    .seats
                    .iter()
                    .filter(|other| rank(&other.wire) < rank(&own.wire));
                if earlier.count() >= HUDDLE_PEOPLE_MAX {
                    return Err(HuddleRejection::Full);
                }
            }
            Some(_) if seat.taken_ms == 0 => return Err(HuddleRejection::Moved),
            Some(own) => seat.taken_ms = seat.taken_ms.max(own.wire.taken_ms + 1),
        }
        Ok(room.put(seat, Some(connection), now))
    }

    pub(super) fn leave(
        &mut self,
        room: RoomId,
        connection: u64,
        state: State,
        now: Instant,
    ) -> Option<HuddleSeat> {
        let room = self.rooms.get_mut(&room)?;
        room.remove(|seat| seat.connection == Some(connection), state, now)
    }

    pub(super) fn on_relayed(&mut self, seat: HuddleSeat, now: Instant) {
        if seat.state() != State::Present {
            // The peer may have reconnected here before its old gateway noticed.
            let is_gone = |own: &Seat| own.wire.peer == seat.peer && own.connection.is_none();
            if let Some(room) = self.rooms.get_mut(&RoomId(seat.room)) {
                room.remove(is_gone, seat.state(), now);
            }
            return;
        }
        let Some(room) = self.room_of(&seat, now) else {
            return;
        };
        let is_preferred = |Seat { wire, .. }: &Seat| {
            wire.user == seat.user && wire.peer != seat.peer && rank(wire) > rank(&seat)
        };
        if !room.seats.iter().any(is_preferred) {
            room.put(seat, None, now);
        }
    }

    /// Removes the expired seats, and returns the lists that have changed.
    pub(super) fn flush(&mut self, now: Instant) -> Vec<(RoomId, ServerFrame)> {
        let mut frames = Vec::new();
        self.rooms.retain(|id, room| {
            let has_expired = |seat: &mut Seat| seat.heard + HUDDLE_SEAT_VALIDITY <= now;
            for seat in room.seats.extract_if(.., has_expired) {
                room.vacated = (room.vacated.0.max(seat.heard), false);
                room.is_changed = true;
            }
            if std::mem::take(&mut room.is_changed) {
                frames.push((*id, room.frame(*id)));
            }
            !room.seats.is_empty() || now < room.vacated.0 + REMEMBERED_FOR
        });
        frames
    }

    pub(super) fn frames(
        &self,
        is_member: impl Fn(RoomId) -> bool,
    ) -> impl Iterator<Item = ServerFrame> {
        let rooms = self.rooms.iter();
        let shown = rooms.filter(move |(id, room)| !room.seats.is_empty() && is_member(**id));
        shown.map(|(id, room)| room.frame(*id))
    }

    pub(super) fn people(&self, room: RoomId) -> Vec<HuddleParticipant> {
        self.rooms.get(&room).map(Room::people).unwrap_or_default()
    }

    /// The peer of a connection, if it and the peer `to` have seats in the room.
    pub(super) fn sender(&self, room: RoomId, connection: u64, to: &str) -> Option<String> {
        let seats = &self.rooms.get(&room)?.seats;
        let own = seats
            .iter()
            .find(|seat| seat.connection == Some(connection))?;
        seats
            .iter()
            .any(|seat| seat.wire.peer == to)
            .then(|| own.wire.peer.clone())
    }

    /// The user and the connection of a peer at this gateway.
    pub(super) fn recipient(&self, room: RoomId, peer: &str) -> Option<(u64, u64)> {
        let seats = &self.rooms.get(&room)?.seats;
        let seat = seats.iter().find(|seat| seat.wire.peer == peer)?;
        Some((seat.wire.user, seat.connection?))
    }

    /// When the huddle's last seat ended, and whether its user left on purpose. `None`: it has seats, or this
    /// gateway has seen none.
    pub(super) fn vacated(&self, room: RoomId, seq: Seq) -> Option<(Instant, bool)> {
        let room = self.rooms.get(&room)?;
        (room.seq == seq && room.seats.is_empty()).then_some(room.vacated)
    }

    pub(super) fn abandoned_for(
        &self,
        room: RoomId,
        seq: Seq,
        known_since: Instant,
        now: Instant,
    ) -> Option<Duration> {
        let is_seen = self.rooms.get(&room).is_some_and(|room| room.seq == seq);
        let (since, has_left) = match is_seen {
            true => self.vacated(room, seq)?,
            false => (known_since, false),
        };
        let end = match has_left {
            true => since + HUDDLE_END_AFTER_LEAVING,
            false => since.max(self.listening_since) + HUDDLE_END_AFTER_VANISHING,
        };
        (end <= now).then(|| if is_seen { now - since } else { Duration::MAX })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ROOM: RoomId = RoomId(1);

    fn seat(user: u64, peer: &str, taken_ms: u64) -> HuddleSeat {
        HuddleSeat {
            room: ROOM.0,
            seq: 5,
            user,
            peer: peer.to_owned(),
            taken_ms,
            ..HuddleSeat::default()
        }
    }

    #[test]
    fn two_gateways_agree_on_the_tab_of_a_user() {
        let now = Instant::now();
        let (mut one, mut other) = (Seats::new(now), Seats::new(now));
        let first = one.enter(seat(1, "first", 100), 1, now).unwrap();
        let second = other.enter(seat(1, "second", 101), 1, now).unwrap();
        one.on_relayed(second, now);
        other.on_relayed(first, now);
        assert_eq!(one.people(ROOM), other.people(ROOM));
        assert_eq!(
            one.enter(seat(1, "first", 0), 1, now),
            Err(HuddleRejection::Moved)
        );
        assert_eq!(one.leave(ROOM, 1, State::Left, now), None);

        // A later click wins even at a gateway whose clock is behind.
        other.on_relayed(one.enter(seat(1, "third", 50), 2, now).unwrap(), now);
        assert_eq!(other.people(ROOM)[0].peer, "third");
    }

    #[test]
    fn takes_back_a_seat_that_two_gateways_gave_away() {
        let (now, full) = (Instant::now(), Err(HuddleRejection::Full));
        let mut seats = Seats::new(now);
        for user in 1..=8 {
            seats
                .enter(seat(user, &user.to_string(), 10 * user), user, now)
                .unwrap();
        }
        assert_eq!(seats.enter(seat(9, "9", 90), 9, now), full);
        seats.on_relayed(seat(9, "9", 75), now);
        assert!(seats.enter(seat(7, "7", 0), 7, now).is_ok());
        assert_eq!(seats.enter(seat(8, "8", 0), 8, now), full);
    }

    #[test]
    fn a_later_huddle_starts_without_the_seats_of_an_earlier_one() {
        let now = Instant::now();
        let mut seats = Seats::new(now);
        seats.enter(seat(1, "a", 1), 1, now).unwrap();
        seats.on_relayed(
            HuddleSeat {
                seq: 8,
                ..seat(2, "b", 2)
            },
            now,
        );
        seats.on_relayed(seat(3, "c", 3), now);
        assert_eq!(
            seats.enter(seat(1, "a", 0), 1, now),
            Err(HuddleRejection::Ended)
        );
        assert_eq!(
            Vec::from_iter(seats.people(ROOM).iter().map(|one| one.id.0)),
            [2]
        );
    }

    #[test]
    fn waits_longer_for_a_vanished_browser_and_after_an_outage() {
        let start = Instant::now();
        let at = |seconds| start + Duration::from_secs(seconds);
        let mut seats = Seats::new(start);
        let abandoned = |seats: &Seats, seq, seconds| {
            let empty = seats.abandoned_for(ROOM, Seq(seq), start, at(seconds));
            empty.map(|empty| empty.as_secs())
        };
        seats.on_relayed(seat(1, "a", 0), start);
        seats.flush(at(19));
        assert_eq!(abandoned(&seats, 5, 100), None);
        assert_eq!(seats.flush(at(20)).len(), 1);
        assert_eq!(
            [44, 45].map(|now| abandoned(&seats, 5, now)),
            [None, Some(45)]
        );
        seats.listening_since = at(60);
        assert_eq!(
            [104, 105].map(|now| abandoned(&seats, 5, now)),
            [None, Some(105)]
        );

        seats.enter(seat(1, "a", 0), 1, at(70)).unwrap();
        seats.leave(ROOM, 1, State::Left, at(70));
        assert_eq!(
            [71, 72].map(|now| abandoned(&seats, 5, now)),
            [None, Some(2)]
        );
        let unseen = [72, 105].map(|now| abandoned(&seats, 6, now));
        assert_eq!(unseen, [None, Some(u64::MAX)], "the room's next huddle");
        seats.flush(at(70) + REMEMBERED_FOR);
        assert!(seats.is_empty());
    }
}
