//! Enforces the blocks between users that `features/rooms/blocks.rs` stores.
//!
//! A block closes the two users' direct conversation and prevents new ones. It does not stop anyone from
//! posting in an existing group conversation, because one member could then shut another out of it.

use rusqlite::{Connection, params};

use crate::model::error::{CommandError, StorageError};
use crate::model::ids::{RoomId, UserId};
use crate::model::refusal::CommandRefusal;
use crate::model::room_kind;
use crate::shared::context::Context;
use crate::storage::sql::Sql as _;

pub(crate) fn has_blocked(
    connection: &Connection,
    user: UserId,
    other: UserId,
) -> rusqlite::Result<bool> {
    connection.exists(
        "SELECT 1 FROM blocked_accounts WHERE user = ?1 AND blocked = ?2",
        params![user, other],
    )
}

/// Whether the room is the conversation of two users, and one has blocked the other.
pub(crate) fn is_closed(connection: &Connection, room: RoomId) -> Result<bool, StorageError> {
    let query = "SELECT kind, name_folded FROM rooms WHERE id = ?1";
    let found = connection.find_row(query, [room], |row| row.try_into())?;
    let (kind, key): (i64, String) = found.unwrap_or_default();
    let [first, second] = room_kind::people_of(kind, &key)?[..] else {
        return Ok(false);
    };
    let (first, second) = (UserId(first), UserId(second));
    Ok(has_blocked(connection, first, second)? || has_blocked(connection, second, first)?)
}

/// Whether the author's messages in this room must not notify the user. Applies only to direct rooms.
pub(crate) fn is_silenced(
    connection: &Connection,
    user: UserId,
    room: RoomId,
    author: UserId,
) -> rusqlite::Result<bool> {
    connection.exists(
        "SELECT 1 FROM blocked_accounts b CROSS JOIN rooms r
         WHERE b.user = ?1 AND b.blocked = ?2 AND r.id = ?3 AND r.kind = ?4",
        params![user, author, room, room_kind::DIRECT],
    )
}

/// Whether the user has blocked anyone.
pub(crate) fn has_blocks(connection: &Connection, user: UserId) -> rusqlite::Result<bool> {
    connection.exists("SELECT 1 FROM blocked_accounts WHERE user = ?1", [user])
}

impl Context<'_> {
    pub(crate) fn require_not_blocked_by(
        &self,
        author: UserId,
        other: UserId,
    ) -> Result<(), CommandError> {
        if has_blocked(self.connection, other, author)? {
            return Err(CommandRefusal::BlockedByPerson.into());
        }
        Ok(())
    }

    /// Rejects a change in the conversation of two users if either has blocked the other.
    pub(crate) fn require_no_block(
        &mut self,
        author: UserId,
        room: RoomId,
    ) -> Result<(), CommandError> {
        let state = self.cache.known_room(self.connection, room)?;
        let [first, second] = room_kind::people_of(state.kind, &state.key)?[..] else {
            return Ok(());
        };
        let other = UserId(if first == author.0 { second } else { first });
        if has_blocked(self.connection, author, other)? {
            return Err(CommandRefusal::PersonBlocked.into());
        }
        self.require_not_blocked_by(author, other)
    }
}
