//! The permissions that an admin grants to a bot.
//!
//! They are read from the bot's row at each use, so revoking one takes effect at once. Callers check
//! membership first, so that an ordinary message reads no row. The checks need no `Rule`, because no bot has
//! a permission before the batch version that introduced it.
//! Tests: tests/suite/features/bots/permissions.rs.

use proto::v1::{BotPermission, BotState};
use rusqlite::Connection;

use crate::model::error::StorageError;
use crate::model::ids::UserId;
use crate::model::roles::Role;
use crate::storage::encoded;

pub(crate) fn is_granted(
    connection: &Connection,
    user: UserId,
    role: Role,
    permission: BotPermission,
) -> Result<bool, StorageError> {
    if role != Role::Bot {
        return Ok(false);
    }
    let query = "SELECT state FROM bots WHERE user = ?1";
    let state: Option<BotState> = encoded::read(connection, query, [user])?;
    Ok(state.is_some_and(|state| state.permissions().any(|one| one == permission)))
}

/// Whether the account can list and join public rooms.
pub(crate) fn sees_public_rooms(
    connection: &Connection,
    user: UserId,
    role: Role,
) -> Result<bool, StorageError> {
    Ok(role.is_insider() || is_granted(connection, user, role, BotPermission::PublicRooms)?)
}

/// Whether the account can also see users who share no room with it.
pub(crate) fn sees_everyone(
    connection: &Connection,
    user: UserId,
    role: Role,
) -> Result<bool, StorageError> {
    Ok(role.is_insider() || is_granted(connection, user, role, BotPermission::People)?)
}
