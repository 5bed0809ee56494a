//! The ids that the state machine assigns.

use std::fmt;

use paxos::ids::Slot;
use rusqlite::ToSql;
use rusqlite::types::Assign;

use crate::limits;
use crate::model::error::StorageError;

/// An account: 1, 2, 3 … in the order of sign-up. 0 means none.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct UserId(pub u64);

impl UserId {
    /// The author of commands that replicas propose themselves. No account has this id.
    pub const REPLICAS: Self = Self(u64::MAX);
}

/// A room: 1, 2, 3 … in the order of creation. The high bits are reserved for the shard, which
/// is 0.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct RoomId(pub u64);

impl RoomId {
    /// The default room, `general`: the first account creates it, and every later one joins it. It
    /// can be renamed, so code recognises it by its id.
    pub const GENERAL: Self = Self(1);
    /// The cluster room, which reports on the replicas (cluster/events.rs). Ordinary room ids stay below this
    /// id. The room's row is created with its first event.
    pub const CLUSTER: Self = Self(u32::MAX as u64);
}

/// A file: the slot that created it, and the command's position in the batch. Never reused.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct FileId(pub u64);

impl FileId {
    /// The slot that created the file. A replica that has not applied it cannot tell whether the file exists.
    #[must_use]
    pub const fn created_at(self) -> Slot {
        EventId(self.0).slot()
    }
}

/// The number of an event in its room: 1, 2, 3 … without a gap. 0 is before the first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct Seq(pub u64);

impl fmt::Display for UserId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "user {}", self.0)
    }
}

impl fmt::Display for RoomId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "room {}", self.0)
    }
}

// These implementations let statements bind an id directly, without calling `to_sql`.
impl ToSql for UserId {
    fn to_sql(&self, parameter: Assign<'_>) -> rusqlite::Result<()> {
        parameter.assign_int(to_sql(self.0))
    }
}

impl ToSql for RoomId {
    fn to_sql(&self, parameter: Assign<'_>) -> rusqlite::Result<()> {
        parameter.assign_int(to_sql(self.0))
    }
}

impl ToSql for Seq {
    fn to_sql(&self, parameter: Assign<'_>) -> rusqlite::Result<()> {
        parameter.assign_int(to_sql(self.0))
    }
}

impl ToSql for FileId {
    fn to_sql(&self, parameter: Assign<'_>) -> rusqlite::Result<()> {
        parameter.assign_int(to_sql(self.0))
    }
}

/// The primary key of an event: its slot, and its ordinal among the effects of that slot.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) struct EventId(u64);

impl EventId {
    const ORDINAL_BITS: u32 = proto::EVENT_ORDINAL_BITS;
    pub(crate) const ORDINAL_MAX: u64 = (1 << Self::ORDINAL_BITS) - 1;
    /// The highest slot whose keys fit into SQLite's signed integers.
    pub(crate) const SLOT_MAX: Slot = Slot((1 << (63 - Self::ORDINAL_BITS)) - 1);

    /// The id of an effect in a slot. `None` if the slot or the ordinal is too large.
    pub(crate) const fn new(slot: Slot, ordinal: u64) -> Option<Self> {
        if slot.0 > Self::SLOT_MAX.0 || ordinal > Self::ORDINAL_MAX {
            return None;
        }
        Some(Self(slot.0 << Self::ORDINAL_BITS | ordinal))
    }

    /// The highest key that an event at or below `slot` can have.
    pub(crate) const fn last_of(slot: Slot) -> Self {
        let slot = if slot.0 > Self::SLOT_MAX.0 {
            Self::SLOT_MAX.0
        } else {
            slot.0
        };
        Self(slot << Self::ORDINAL_BITS | Self::ORDINAL_MAX)
    }

    pub(crate) const fn number(self) -> u64 {
        self.0
    }

    pub(crate) const fn slot(self) -> Slot {
        Slot(self.0 >> Self::ORDINAL_BITS)
    }

    pub(crate) const fn to_sql(self) -> i64 {
        to_sql(self.0)
    }

    pub(crate) const fn from_sql(number: i64) -> Self {
        Self(from_sql(number))
    }
}

/// Converts to SQLite's signed integer, keeping the bits. Numbers that SQL sorts stay below 2^63:
/// `EventId::new` checks this for slots, and all others are counters that grow by one.
pub(crate) const fn to_sql(number: u64) -> i64 {
    number.cast_signed()
}

/// Converts a client-supplied number that SQL compares or sorts. [`to_sql`] would turn 2^63 and above into
/// negative numbers, which sort first.
pub(crate) fn to_sql_saturating(number: u64) -> i64 {
    i64::try_from(number).unwrap_or(i64::MAX)
}

/// Increments a stored counter. Fails instead of overflowing, which only a damaged row can cause.
pub(crate) fn next(number: u64) -> Result<u64, StorageError> {
    match number.checked_add(1) {
        Some(next) if next <= i64::MAX.cast_unsigned() => Ok(next),
        _ => Err(StorageError::Damaged(format!(
            "a counter cannot exceed {number}"
        ))),
    }
}

pub(crate) const fn from_sql(number: i64) -> u64 {
    number.cast_unsigned()
}

const _: () = assert!(
    paxos::limits::BATCH_COMMANDS_MAX * limits::COMMAND_EFFECTS_MAX
        <= EventId::ORDINAL_MAX as usize,
    "the effects of the largest batch can be numbered"
);

/// The author of actions by anonymous users, identity providers and operators. No account has this id.
pub(crate) const NO_ONE: UserId = UserId(0);

#[cfg(test)]
mod tests {
    use super::*;

    /// Property: keys sort by slot, then by ordinal, and return their slot, even at the limits.
    #[test]
    fn sorts_event_ids_by_slot_and_ordinal() {
        let slots = [Slot(0), Slot::FIRST, EventId::SLOT_MAX];
        let keys: Vec<EventId> = slots
            .iter()
            .flat_map(|slot| [0, 1, EventId::ORDINAL_MAX].map(|n| EventId::new(*slot, n).unwrap()))
            .collect();
        assert!(
            keys.windows(2)
                .all(|pair| pair[0].to_sql() < pair[1].to_sql())
        );
        assert!(
            keys.iter()
                .all(|key| EventId::from_sql(key.to_sql()) == *key)
        );
        assert_eq!(keys[8].slot(), EventId::SLOT_MAX);
        assert_eq!(EventId::last_of(Slot::FIRST), keys[5]);
        assert_eq!(EventId::last_of(Slot(u64::MAX)), keys[8]);
        assert_eq!(EventId::new(EventId::SLOT_MAX.next(), 0), None);
        assert_eq!(EventId::new(Slot::FIRST, EventId::ORDINAL_MAX + 1), None);
    }
}
