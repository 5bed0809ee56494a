//! Finds and compares messages by Slack's message id, `ts`. A `ts` consists of the message's Unix
//! time in seconds and the last six digits of its `seq`.

use std::cmp::Ordering;

use proto::v1::{MessageBound, MessageKey};
use rusqlite::{Connection, params};

use crate::limits::TS_SEQ_MODULUS;
use crate::model::ids::{RoomId, Seq, from_sql};
use crate::storage::sql::Sql as _;

const MS_PER_SECOND: u64 = 1000;
const MICROS_PER_MS: u128 = 1000;

/// A message's time and `seq`, compared in that order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Place {
    pub(super) at_ms: u64,
    pub(super) seq: Seq,
}

/// The message that a `MessageKey` refers to.
#[derive(Clone, Copy)]
pub(super) struct Named {
    pub(super) place: Place,
    pub(super) reply_to: Option<Seq>,
    pub(super) deleted: bool,
}

/// Finds a message by its `seq` or its Slack `ts`. `head` is the room's highest `seq`.
pub(super) fn find(
    connection: &Connection,
    (room, head): (RoomId, Seq),
    key: MessageKey,
) -> rusqlite::Result<Option<Named>> {
    if key.seq > 0 {
        return message_at(connection, room, Seq(key.seq));
    }
    // A `ts` has only the last six digits of the `seq`, so there is one candidate per million events.
    for seq in (u64::from(key.seq_digits)..=head.0).step_by(TS_SEQ_MODULUS as usize) {
        let found = message_at(connection, room, Seq(seq))?;
        if found.is_some_and(|one| one.place.at_ms / MS_PER_SECOND == key.second) {
            return Ok(found);
        }
    }
    Ok(None)
}

pub(super) fn message_at(
    connection: &Connection,
    room: RoomId,
    seq: Seq,
) -> rusqlite::Result<Option<Named>> {
    connection.find_row(
        "SELECT ts, reply_to, deleted FROM events WHERE room = ?1 AND seq = ?2 AND kind = 1",
        params![room, seq],
        |row| {
            let (at_ms, reply_to): (u64, Option<i64>) = (from_sql(row.get(0)?), row.get(1)?);
            Ok(Named {
                place: Place { seq, at_ms },
                reply_to: reply_to.map(|root| Seq(from_sql(root))),
                deleted: row.get(2)?,
            })
        },
    )
}

#[derive(Clone, Copy)]
pub(super) struct Bound {
    /// Microseconds since 1970.
    micros: u128,
    /// The `seq` of the message whose `ts` is this bound, if there is one.
    seq: Option<Seq>,
}

impl Bound {
    pub(super) fn of(
        connection: &Connection,
        room: (RoomId, Seq),
        MessageBound { second, seq_digits }: MessageBound,
    ) -> rusqlite::Result<Self> {
        let key = MessageKey {
            seq: 0,
            second,
            seq_digits,
        };
        let message = find(connection, room, key)?.map(|named| named.place);
        let micros = match message {
            Some(place) => u128::from(place.at_ms) * MICROS_PER_MS,
            None => {
                let ms = u128::from(second) * u128::from(MS_PER_SECOND);
                ms * MICROS_PER_MS + u128::from(seq_digits)
            }
        };
        let seq = message.map(|place| place.seq);
        Ok(Self { micros, seq })
    }

    /// Compares a message with the bound. `Less` means that the message is before it.
    fn locate(self, place: Place) -> Ordering {
        let by_seq = self.seq.map_or(Ordering::Equal, |seq| place.seq.cmp(&seq));
        let micros = u128::from(place.at_ms) * MICROS_PER_MS;
        micros.cmp(&self.micros).then(by_seq)
    }
}

/// The time between two bounds.
#[derive(Clone, Copy)]
pub(super) struct Period {
    pub(super) oldest: Option<Bound>,
    pub(super) latest: Option<Bound>,
    pub(super) inclusive: bool,
}

impl Period {
    pub(super) fn begins_after(self, place: Place) -> bool {
        self.excludes(self.oldest, place, Ordering::Less)
    }

    pub(super) fn ends_before(self, place: Place) -> bool {
        self.excludes(self.latest, place, Ordering::Greater)
    }

    fn excludes(self, bound: Option<Bound>, place: Place, outside: Ordering) -> bool {
        let side = bound.map(|bound| bound.locate(place));
        side.is_some_and(|side| side == outside || side.is_eq() && !self.inclusive)
    }
}
