//! Finds a stored invitation.

use proto::v1::InvitationState;
use rusqlite::Connection;

use crate::features::settings::rows::has_owner;
use crate::model::error::StorageError;
use crate::model::ids::{RoomId, UserId, from_sql};
use crate::model::roles::Role;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Invitation {
    pub(super) id: i64,
    pub(crate) role: Role,
    pub(crate) room: Option<RoomId>,
    pub(crate) inviter: UserId,
    pub(super) is_unlimited: bool,
    /// Whether it is valid, revoked, used up or expired. Ignores the inviter's rights and the
    /// team's settings.
    pub(crate) state: InvitationState,
}

/// The invitation with this secret, as it is at the time `now_ms`.
pub(crate) fn find(
    connection: &Connection,
    secret_hash: &[u8],
    now_ms: u64,
) -> Result<Option<Invitation>, StorageError> {
    let mut statement = connection.prepare_cached(
        "SELECT i.id, i.role, i.room, i.created_by, ifnull(t.unlimited, 0), ifnull(t.revoked, 0),
                i.uses_left, ifnull(t.until_ms, 0)
         FROM invitations i LEFT JOIN invitation_terms t ON t.invitation = i.id
         WHERE i.secret_hash = ?1",
    )?;
    let mut found = statement.query([secret_hash])?;
    let Some(row) = found.next()? else {
        return Ok(None);
    };
    let role = row.get(1)?;
    let role = Role::from_number(role)
        .ok_or_else(|| StorageError::Damaged(format!("unknown role {role} of an invitation")))?;
    let (is_revoked, uses_left): (bool, i64) = (row.get(5)?, row.get(6)?);
    let state = if is_revoked {
        InvitationState::Revoked
    } else if uses_left <= 0 || role == Role::Owner && has_owner(connection)? {
        InvitationState::UsedUp
    } else if (1..=now_ms).contains(&from_sql(row.get(7)?)) {
        InvitationState::Expired
    } else {
        InvitationState::Valid
    };
    Ok(Some(Invitation {
        id: row.get(0)?,
        role,
        room: Some(RoomId(from_sql(row.get(2)?))).filter(|room| room.0 != 0),
        inviter: UserId(from_sql(row.get(3)?)),
        is_unlimited: row.get(4)?,
        state,
    }))
}
