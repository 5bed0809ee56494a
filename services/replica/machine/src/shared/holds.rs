//! Decides what legal holds cover, and keeps hidden versions of covered events.
//!
//! A hold on an account covers everything that it wrote, the rooms that it is in, and those that it leaves during
//! the hold (`held_rooms`).
//!
//! Must hold: a hold changes no answer and no event, so it cannot be noticed. Only an owner's export
//! (transfer/selection.rs) returns hidden versions. Tests: tests/suite/features/retention/hidden_versions.rs.

use prost::Message as _;
use proto::v1::RoomEvent;
use rusqlite::{Connection, params};

use crate::model::error::StorageError;
use crate::model::ids::{RoomId, Seq, UserId, to_sql};
use crate::model::rules::{Rule, Rules};
use crate::shared::context::Context;
use crate::storage::encoded;
use crate::storage::sql::Sql as _;

/// Which events of a room get a hidden version before they are rewritten.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Keep {
    Nothing,
    /// Only the events of accounts on hold.
    HeldAuthors,
    Everything,
}

impl Keep {
    pub(crate) fn covers(self, connection: &Connection, author: UserId) -> rusqlite::Result<bool> {
        match self {
            Self::Nothing => Ok(false),
            Self::HeldAuthors => is_account_held(connection, author),
            Self::Everything => Ok(true),
        }
    }
}

/// Whether a hold of either kind covers the room.
pub(crate) fn is_held(connection: &Connection, room: RoomId) -> rusqlite::Result<bool> {
    let query = "SELECT 1 FROM room_retention WHERE room = ?1 AND hold > 0";
    Ok(connection.exists(query, [room])? || is_held_for_a_person(connection, room)?)
}

/// Whether an account on hold is in the room, or left it during the hold. The `BETWEEN` avoids reading the
/// room's members when no account is held.
pub(crate) fn is_held_for_a_person(
    connection: &Connection,
    room: RoomId,
) -> rusqlite::Result<bool> {
    connection.exists(
        "SELECT 1 FROM held_rooms WHERE room = ?1
         UNION ALL
         SELECT 1 FROM members m CROSS JOIN held_accounts h ON h.user = m.user
         WHERE m.room = ?1 AND m.user BETWEEN (SELECT min(user) FROM held_accounts)
                                          AND (SELECT max(user) FROM held_accounts)",
        [room],
    )
}

pub(crate) fn is_account_held(connection: &Connection, user: UserId) -> rusqlite::Result<bool> {
    connection.exists("SELECT 1 FROM held_accounts WHERE user = ?1", [user])
}

/// Before [`Rule::HIDDEN_VERSIONS`], a hold stopped bulk deletions in the rooms that it covered.
pub(crate) fn stops_deletion(
    connection: &Connection,
    rules: Rules,
    room: RoomId,
) -> rusqlite::Result<bool> {
    Ok(!rules.has(Rule::HIDDEN_VERSIONS) && is_held(connection, room)?)
}

/// Like [`stops_deletion`], for everything that the account wrote or created.
pub(crate) fn stops_erasure(
    connection: &Connection,
    rules: Rules,
    user: UserId,
) -> rusqlite::Result<bool> {
    Ok(!rules.has(Rule::HIDDEN_VERSIONS) && is_account_held(connection, user)?)
}

/// The oldest hidden version of an event that belongs to `message`.
pub(crate) fn first_version(
    connection: &Connection,
    room: RoomId,
    message: Seq,
    seq: Seq,
) -> Result<Option<RoomEvent>, StorageError> {
    let query = "SELECT event FROM hidden_versions WHERE room = ?1 AND message = ?2 AND seq = ?3
                 ORDER BY id LIMIT 1";
    encoded::read(connection, query, params![room, message, seq])
}

/// The name that an erased account had, if it is kept for this room. The room 0 stands for all rooms.
pub(crate) fn hidden_name(
    connection: &Connection,
    room: RoomId,
    user: UserId,
) -> Result<Option<String>, StorageError> {
    let version = first_version(connection, room, Seq(0), Seq(user.0))?;
    Ok(version.map(|event| event.author_name))
}

impl Context<'_> {
    pub(crate) fn keep_in(&self, room: RoomId) -> rusqlite::Result<Keep> {
        if !self.rules.has(Rule::HIDDEN_VERSIONS) {
            return Ok(Keep::Nothing);
        }
        if is_held(self.connection, room)? {
            return Ok(Keep::Everything);
        }
        let query = "SELECT min(user) FROM held_accounts";
        let held: Option<i64> = self.connection.value(query, [])?;
        Ok(held.map_or(Keep::Nothing, |_| Keep::HeldAuthors))
    }

    /// For an account that leaves a room, which must not end the room's legal hold.
    pub(crate) fn extend_hold(&self, room: RoomId, user: UserId) -> rusqlite::Result<()> {
        self.connection.run(
            "INSERT OR IGNORE INTO held_rooms (room, user) SELECT ?1, user FROM held_accounts WHERE user = ?2",
            params![room, user],
        )
    }

    /// Stores a version until no hold covers its room or `author` (retention/releases.rs).
    pub(crate) fn store_hidden(
        &self,
        message: Seq,
        author: UserId,
        event: &RoomEvent,
    ) -> rusqlite::Result<()> {
        self.connection.run(
            "INSERT INTO hidden_versions (room, message, seq, author, ts, event)
             VALUES (?1, ?2, ?3, ?4, ?5, ?6)",
            params![
                RoomId(event.room),
                message,
                Seq(event.seq),
                author,
                to_sql(event.timestamp_ms),
                event.encode_to_vec()
            ],
        )
    }

    pub(crate) fn store_hidden_name(
        &self,
        room: RoomId,
        user: UserId,
        name: &str,
    ) -> Result<(), StorageError> {
        if hidden_name(self.connection, room, user)?.is_some() {
            return Ok(());
        }
        let version = RoomEvent {
            room: room.0,
            seq: user.0,
            author_name: name.to_owned(),
            ..RoomEvent::default()
        };
        Ok(self.store_hidden(Seq(0), user, &version)?)
    }
}
