//! Reads incoming webhooks for gateways, admins and room managers.

use proto::v1::Hook;
use rusqlite::{Connection, Row, params};

use crate::features::settings;
use crate::limits;
use crate::model::error::{Error, StorageError};
use crate::model::ids::{RoomId, UserId, from_sql};
use crate::model::rules::Rule;
use crate::permissions::programs::{BOT_IS_ENTITLED, CREATOR_IS_ENTITLED, CREATOR_IS_MANAGER};
use crate::permissions::{Allowed, Read, reader_role};
use crate::shared::authorization::joined_head;
use crate::shared::managers;
use crate::shared::reader::{Caller, Reader, View};
use crate::storage::active_rules;
use crate::storage::sql::Sql as _;

impl Reader {
    /// The webhook with this secret, unless it is suspended. Whether its bot is still in the room is checked
    /// when it posts, so that the sender gets a specific error.
    pub fn hook(&mut self, secret_hash: &[u8]) -> Result<View<Option<Hook>>, Error> {
        self.read(|connection| hook(connection, secret_hash))
    }

    /// The incoming webhooks of a room, or all for room 0, newest first. `None` if `caller` may not see them. A
    /// private room is left out of its webhook's entry unless `caller` is a member.
    pub fn hooks(
        &mut self,
        caller: UserId,
        room: RoomId,
    ) -> Result<View<Option<Vec<Hook>>>, Error> {
        self.read(|connection| {
            let Some(role) = reader_role(connection, caller, Read::Own)? else {
                return Ok(None);
            };
            let managers = managers::of(connection, active_rules::stored(connection)?, room)?;
            let is_allowed = Allowed::Admins.includes(role, false)
                || Allowed::Managers.includes(role, managers.contains(&caller.0))
                    && joined_head(connection, Caller::User(caller), room)?.is_ok();
            if !is_allowed {
                return Ok(None);
            }
            let mut hooks = hooks(connection, caller)?;
            hooks.retain(|hook| room.0 == 0 || hook.room == room.0);
            Ok(Some(hooks))
        })
    }
}

fn allows_managers(connection: &Connection) -> Result<bool, StorageError> {
    Ok(active_rules::stored(connection)?.has(Rule::MANAGERS)
        && !settings::rows::read(connection)?.manager_webhooks_off)
}

fn hook(connection: &Connection, secret_hash: &[u8]) -> Result<Option<Hook>, StorageError> {
    Ok(connection.find_row(
        &format!(
            "SELECT h.user, a.name, h.room, r.name, h.calls_room, '', h.created_ms, 0
             FROM hooks h CROSS JOIN accounts a ON a.id = h.user CROSS JOIN rooms r ON r.id = h.room
             WHERE h.secret_hash = ?1 AND a.deactivated_slot = 0 AND a.role = 6
               AND ({CREATOR_IS_ENTITLED} OR ?2 AND {CREATOR_IS_MANAGER})"
        ),
        params![secret_hash, allows_managers(connection)?],
        from_row,
    )?)
}

fn hooks(connection: &Connection, caller: UserId) -> Result<Vec<Hook>, StorageError> {
    Ok(connection.rows(
        &format!(
            "SELECT h.user, a.name, iif(r.kind = 1 OR m.user IS NOT NULL, h.room, 0),
                    iif(r.kind = 1 OR m.user IS NOT NULL, r.name, ''), h.calls_room, c.name, h.created_ms,
                    NOT ({BOT_IS_ENTITLED} AND ({CREATOR_IS_ENTITLED} OR ?3 AND {CREATOR_IS_MANAGER}))
             FROM hooks h CROSS JOIN accounts a ON a.id = h.user CROSS JOIN accounts c ON c.id = h.created_by
             CROSS JOIN rooms r ON r.id = h.room
             LEFT JOIN members m ON m.room = h.room AND m.user = ?1
             ORDER BY h.user DESC LIMIT ?2"
        ),
        params![caller, limits::HOOKS_MAX, allows_managers(connection)?],
        from_row,
    )?)
}

fn from_row(row: &Row<'_>) -> rusqlite::Result<Hook> {
    Ok(Hook {
        hook: from_sql(row.get(0)?),
        name: row.get(1)?,
        room: from_sql(row.get(2)?),
        room_name: row.get(3)?,
        calls_room: row.get(4)?,
        created_by: row.get(5)?,
        created_ms: from_sql(row.get(6)?),
        suspended: row.get(7)?,
    })
}
