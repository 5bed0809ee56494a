//! The admins on whom a bot depends. They know its token or receive its events, and would otherwise keep
//! reading its rooms after they have left.
//!
//! Suspension is derived from the current state at each use, so it ends when the admin's rights return.
//! Tests: tests/suite/features/bots/admins.rs.

use proto::v1::BotState;
use rusqlite::Connection;

use crate::model::error::StorageError;
use crate::model::ids::{UserId, from_sql, to_sql};
use crate::model::roles::Role;
use crate::storage::encoded;
use crate::storage::sql::Sql as _;

fn admins_of(state: &BotState) -> impl Iterator<Item = u64> {
    let of_urls = state.urls.as_ref().map_or(0, |urls| urls.admin);
    [state.admin, state.installed_by, of_urls]
        .into_iter()
        .filter(|admin| *admin != 0)
}

/// Whether one of the bot's admins is deactivated, demoted or rejected by an identity provider.
pub(crate) fn lacks_admin(connection: &Connection, state: &BotState) -> rusqlite::Result<bool> {
    for admin in admins_of(state) {
        let lowest = match state.owners.contains(&admin) {
            true => Role::Owner,
            false => Role::Admin,
        };
        let is_entitled = connection.exists(
            "SELECT 1 FROM accounts WHERE id = ?1 AND deactivated_slot = 0 AND role <= ?2
               AND NOT EXISTS (SELECT 1 FROM identity_states WHERE user = ?1 AND rejected = 1)",
            [to_sql(admin), lowest.number()],
        )?;
        if !is_entitled {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Whether the account is a suspended bot, which can use no token and receives nothing.
pub(crate) fn is_suspended(connection: &Connection, user: UserId) -> Result<bool, StorageError> {
    match encoded::read(connection, "SELECT state FROM bots WHERE user = ?1", [user])? {
        Some(state) => Ok(lacks_admin(connection, &state)?),
        None => Ok(false),
    }
}

/// The bots that depend on this account.
pub(crate) fn bots_of(
    connection: &Connection,
    user: UserId,
) -> Result<Vec<(UserId, BotState)>, StorageError> {
    let mut statement = connection.prepare_cached("SELECT user, state FROM bots ORDER BY user")?;
    let (mut rows, mut bots) = (statement.query([])?, Vec::new());
    while let Some(row) = rows.next()? {
        let state = encoded::decode(row.get_ref(1)?)?;
        if admins_of(&state).any(|admin| admin == user.0) {
            bots.push((UserId(from_sql(row.get(0)?)), state));
        }
    }
    Ok(bots)
}
