//! The kinds of rooms, and the unique key that each kind has.
//!
//! Must hold: to a non-member, a room that is not public looks like a room that does not exist, in every read
//! and every error. So its name need not be unique, and the unique column holds a generated key instead.
//! Tests: tests/suite/features/rooms.rs.

use proto::v1::RoomKind;

use crate::model::error::StorageError;
use crate::model::ids::RoomId;

/// A public room. Guests cannot join it on their own, and bots need a permission to. This constant
/// and the next three are the values of `rooms.kind`.
pub(crate) const PUBLIC: i64 = 1;
/// A private room. Users cannot join it on their own.
pub(crate) const PRIVATE: i64 = 2;
/// A direct conversation. Its members never change.
pub(crate) const DIRECT: i64 = 3;
/// The cluster room: every account is in it, and none can write there.
pub(crate) const SYSTEM: i64 = 4;

/// The name of the cluster room. No other room can have its folded name.
pub(crate) const CLUSTER_NAME: &str = "cluster";
pub(crate) const CLUSTER_NAME_FOLDED: &str = "#cluster";

pub(crate) fn to_wire(kind: i64) -> Result<RoomKind, StorageError> {
    match kind {
        // Clients see the cluster room as a public one, marked `system`.
        PUBLIC | SYSTEM => Ok(RoomKind::Public),
        PRIVATE => Ok(RoomKind::Private),
        DIRECT => Ok(RoomKind::Direct),
        other => Err(StorageError::Damaged(format!(
            "unknown kind {other} of a room"
        ))),
    }
}

/// The value of `rooms.name_folded` for a private room. `+` is not allowed in names, so the key
/// equals no folded name.
pub(crate) fn private_key(room: RoomId) -> String {
    format!("+{}", room.0)
}

/// The value of `rooms.name_folded` for a deleted room, which is also private and archived.
pub(crate) fn deleted_key(room: RoomId) -> String {
    format!("+!{}", room.0)
}

pub(crate) fn is_deleted(key: &str) -> bool {
    key.starts_with("+!")
}

/// The value of `rooms.name_folded` for a direct room. `people` are its members in ascending order, so the
/// same set of users always gets the same room.
pub(crate) fn direct_key(people: &[u64]) -> String {
    let people: Vec<String> = people.iter().map(u64::to_string).collect();
    format!("@{}", people.join(","))
}

/// The members of a direct room, from its key; none for other kinds.
pub(crate) fn people_of(kind: i64, key: &str) -> Result<Vec<u64>, StorageError> {
    if kind != DIRECT {
        return Ok(Vec::new());
    }
    let people = key.strip_prefix('@').map(|people| people.split(','));
    let people = people.and_then(|people| people.map(|one| one.parse().ok()).collect());
    people.ok_or_else(|| StorageError::Damaged(format!("{key:?} names no people")))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::rules::Rules;

    /// Property: a direct room's key returns its members, and no key is a valid room name.
    #[test]
    fn keys_are_no_names() {
        let key = direct_key(&[1, 20, 300]);
        assert_eq!(people_of(DIRECT, &key).unwrap(), [1, 20, 300]);
        assert_eq!(people_of(PRIVATE, "+7").unwrap(), [0; 0]);
        for key in [key, private_key(RoomId(7))] {
            assert!(crate::names::room(&key, Rules::OLDEST).is_err(), "{key}");
            assert!(crate::names::room(&key, Rules::CURRENT).is_err(), "{key}");
        }
        assert!(people_of(DIRECT, "general").is_err());
        assert!(people_of(DIRECT, "@1,x").is_err());
    }
}
