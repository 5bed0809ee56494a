//! The rights of integrations: which accounts cannot sign in, and when a webhook is suspended.
//!
//! Both are derived from the current state at each use, so they also apply to passwords, sessions and
//! webhooks that were stored under older rules.
//! Tests: tests/suite/features/webhooks/rights.rs.

use prost::Message as _;
use proto::v1::BotState;
use rusqlite::{Connection, params};

use crate::model::ids::{UserId, from_sql};
use crate::storage::import_keys::Imported;
use crate::storage::sql::Sql as _;

/// Whether the account belongs to an integration: a bot with a token, the bot of a webhook or slash command,
/// or a service account. Such an account has no password, and its only sessions are its
/// tokens. Otherwise an admin could sign in to it and read its private rooms unnoticed.
///
/// The role alone is not enough to decide. Before batch version 12, an admin could give a webhook's bot
/// another role. And in the first release, an integration signed up like a user and was then given the bot
/// role; such an account keeps its password.
pub(crate) fn is_program(connection: &Connection, user: UserId) -> rusqlite::Result<bool> {
    let is_listed = connection.exists(
        "SELECT 1 WHERE EXISTS (SELECT 1 FROM hooks WHERE user = ?1)
           OR EXISTS (SELECT 1 FROM outgoing_hooks WHERE user = ?1)
           OR EXISTS (SELECT 1 FROM service_accounts WHERE user = ?1)",
        [user],
    )?;
    if is_listed {
        return Ok(true);
    }
    // An account that signed up got its password in the slot that created it. So did an account
    // whose password a later command of that slot set, but that command left a user event, which a
    // sign-up without a room does not.
    let is_bot_without_first_password = connection.exists(
        "SELECT 1 FROM accounts a WHERE a.id = ?1 AND a.role = 6
           AND (a.password_slot <> a.created_slot OR EXISTS (SELECT 1 FROM user_events u
             WHERE u.eid BETWEEN a.created_slot << 16 AND (a.created_slot << 16) + 65535
               AND +u.user = a.id))",
        [user],
    )?;
    Ok(is_bot_without_first_password && !joined_at_sign_up(connection, user)?)
}

/// Whether a stored session may be used. An integration can use only the token that it was created with, and
/// those of its adoption and its OAuth installation. An imported bot is created without a token, and gets one by `CreateBot`.
pub(crate) fn is_valid_session(
    connection: &Connection,
    user: UserId,
    token_hash: &[u8],
) -> rusqlite::Result<bool> {
    if !is_program(connection, user)? || is_imported_bot(connection, user)? {
        return Ok(true);
    }
    let is_first = connection.exists(
        "SELECT 1 FROM sessions s CROSS JOIN tokens t ON t.token_hash = s.token_hash
         CROSS JOIN accounts a ON a.id = s.user
         WHERE s.token_hash = ?1 AND s.created_slot = a.created_slot",
        [token_hash],
    )?;
    if is_first {
        return Ok(true);
    }
    let query = "SELECT state FROM bots WHERE user = ?1";
    let state: Option<Vec<u8>> = connection.find_row(query, [user], |row| row.get(0))?;
    let state = state.and_then(|state| BotState::decode(state.as_slice()).ok());
    Ok(state.is_some_and(|state| {
        state.installed_token_hash == token_hash || state.adopted_token_hash == token_hash
    }))
}

/// Whether an import has created the account as a bot.
pub(crate) fn is_imported_bot(connection: &Connection, user: UserId) -> rusqlite::Result<bool> {
    let query = "SELECT 1 FROM imported_names WHERE kind = ?1 AND id = ?2";
    Ok(
        connection.exists(query, params![Imported::NewAccount as i64, user])?
            && is_program(connection, user)?,
    )
}

/// Whether the account is an active bot with an access token that is valid at `now_ms`.
pub(crate) fn is_bot_with_token(
    connection: &Connection,
    user: UserId,
    now_ms: u64,
) -> rusqlite::Result<bool> {
    let tokens: Vec<(Vec<u8>, u64)> = connection.rows(
        "SELECT t.token_hash, t.until_ms FROM accounts a CROSS JOIN sessions s ON s.user = a.id
         CROSS JOIN tokens t ON t.token_hash = s.token_hash
         WHERE a.id = ?1 AND a.role = 6 AND a.deactivated_slot = 0",
        [user],
        |row| Ok((row.get(0)?, from_sql(row.get(1)?))),
    )?;
    for (hash, until_ms) in tokens {
        if (until_ms == 0 || until_ms > now_ms) && is_valid_session(connection, user, &hash)? {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Whether the account joined a room in the slot that created it. Every sign-up does, unless it uses a guest
/// invitation without a room. A webhook's bot does not join: it is added.
pub(crate) fn joined_at_sign_up(connection: &Connection, user: UserId) -> rusqlite::Result<bool> {
    connection.exists(
        "SELECT 1 FROM accounts a CROSS JOIN events e
           ON e.eid BETWEEN a.created_slot << 16 AND (a.created_slot << 16) + 65535
         WHERE a.id = ?1 AND e.author = a.id AND e.kind = 3",
        [user],
    )
}

/// An SQL condition for a webhook or slash command `h`: its creator still has the right to create it. The
/// creator knows its secret and chose its URL, and could otherwise keep posting to a room or reading it after
/// being removed. Public rooms need no membership, because an admin can join them at any time.
pub(crate) const CREATOR_IS_ENTITLED: &str = "EXISTS (SELECT 1 FROM accounts creator
    WHERE creator.id = h.created_by AND creator.deactivated_slot = 0 AND creator.role <= 2
      AND NOT EXISTS (SELECT 1 FROM identity_states WHERE user = h.created_by AND rejected = 1)
      AND (h.room = 0
           OR EXISTS (SELECT 1 FROM rooms WHERE id = h.room AND kind = 1)
           OR EXISTS (SELECT 1 FROM members WHERE room = h.room AND user = h.created_by)))";

/// An SQL condition for a webhook or slash command `h`: its bot is active. A webhook's bot must also be a
/// member of the room and have the bot role. With another role, its messages would count as a user's, and an
/// outgoing webhook would reply to its own replies forever.
pub(crate) const BOT_IS_ENTITLED: &str = "EXISTS (SELECT 1 FROM accounts bot
    WHERE bot.id = h.user AND bot.deactivated_slot = 0
      AND (h.room = 0
           OR bot.role = 6 AND EXISTS (SELECT 1 FROM members WHERE room = h.room AND user = h.user)))";

/// An SQL condition for an incoming webhook `h`: its creator is no admin, but still has a manager's rights in
/// its room.
pub(crate) const CREATOR_IS_MANAGER: &str = "EXISTS (SELECT 1 FROM accounts creator
    WHERE creator.id = h.created_by AND creator.deactivated_slot = 0
      AND NOT EXISTS (SELECT 1 FROM identity_states WHERE user = h.created_by AND rejected = 1)
      AND EXISTS (SELECT 1 FROM members WHERE room = h.room AND user = h.created_by)
      AND (creator.role = 3 OR creator.role = 4
           AND EXISTS (SELECT 1 FROM room_managers WHERE room = h.room AND user = h.created_by)))";
