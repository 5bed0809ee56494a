//! Lists invitations, and checks one before sign-up.

use proto::v1::{CheckInvitationResponse, InvitationInfo, InvitationState, SignUpMode};
use rusqlite::params;

use crate::features::invitations::rows;
use crate::features::settings;
use crate::limits;
use crate::model::error::Error;
use crate::model::ids::{NO_ONE, UserId, from_sql};
use crate::permissions::{Read, reader_role};
use crate::shared::reader::{Reader, View, latest_time};
use crate::storage::sql::Sql as _;

impl Reader {
    /// Whether this invitation would be accepted at the time `now_ms`, and for which role.
    pub fn check_invitation(
        &mut self,
        secret_hash: &[u8],
        now_ms: u64,
    ) -> Result<View<CheckInvitationResponse>, Error> {
        self.read(|connection| {
            let mut response = CheckInvitationResponse::default();
            let now_ms = latest_time(connection, now_ms)?;
            let Some(invitation) = rows::find(connection, secret_hash, now_ms)? else {
                return Ok(response);
            };
            // The same conditions as in `Context::may_still_invite`.
            let may_invite = invitation.inviter == NO_ONE || connection.exists(
                "SELECT 1 FROM accounts a
                 WHERE a.id = ?1 AND a.role <= 2 AND a.deactivated_slot = 0
                   AND (?2 IS NULL OR EXISTS (SELECT 1 FROM members WHERE room = ?2 AND user = ?1))",
                params![invitation.inviter, invitation.room],
            )?;
            let settings = settings::rows::read(connection)?;
            let is_closed = settings.sign_up() == SignUpMode::Closed
                || settings.sign_in.as_ref().is_some_and(|one| one.passwords_off);
            response.set_state(match invitation.state {
                InvitationState::Valid if !may_invite => InvitationState::Revoked,
                InvitationState::Valid if is_closed => InvitationState::Closed,
                state => state,
            });
            if response.state() == InvitationState::Valid {
                response.set_role(invitation.role.to_wire());
                response.team = settings.team;
            }
            Ok(response)
        })
    }

    /// The valid invitations, the newest first. `None` if `caller` has no permission to see them.
    /// An invitation to a private room is listed without the room if `caller` is not in it, or if the room
    /// is deleted and its members are still being removed.
    pub fn invitations(
        &mut self,
        caller: UserId,
    ) -> Result<View<Option<Vec<InvitationInfo>>>, Error> {
        self.invitations_at(caller, 0)
    }

    /// Like [`Self::invitations`], without those that have expired at the time `now_ms`.
    pub fn invitations_at(
        &mut self,
        caller: UserId,
        now_ms: u64,
    ) -> Result<View<Option<Vec<InvitationInfo>>>, Error> {
        self.read(|connection| {
            if reader_role(connection, caller, Read::Invitations)?.is_none() {
                return Ok(None);
            }
            let now_ms = i64::try_from(latest_time(connection, now_ms)?).unwrap_or(i64::MAX);
            let invitations = connection.rows(
                // The same conditions as in `Context::may_still_invite`.
                "SELECT i.id, a.name, i.created_ms, i.uses_left, i.role,
                        iif(r.kind = 1 OR r.name_folded NOT LIKE '+!%'
                              AND EXISTS (SELECT 1 FROM members m WHERE m.room = i.room AND m.user = ?2),
                            i.room, 0),
                        ifnull(t.until_ms, 0), ifnull(t.unlimited, 0), ifnull(e.address, '')
                 FROM invitations i CROSS JOIN accounts a ON a.id = i.created_by
                 LEFT JOIN rooms r ON r.id = i.room
                 LEFT JOIN invitation_terms t ON t.invitation = i.id
                 LEFT JOIN invitation_addresses e ON e.invitation = i.id
                 WHERE i.uses_left > 0 AND a.role <= 2 AND a.deactivated_slot = 0
                   AND ifnull(t.until_ms, 0) NOT BETWEEN 1 AND ?3
                   AND (i.room = 0 OR EXISTS (SELECT 1 FROM members m
                                              WHERE m.room = i.room AND m.user = a.id))
                 ORDER BY i.id DESC LIMIT ?1",
                params![limits::INVITATIONS_LISTED_MAX as i64, caller, now_ms],
                |row| {
                    Ok(InvitationInfo {
                        invitation: from_sql(row.get(0)?),
                        created_by: row.get(1)?,
                        created_ms: from_sql(row.get(2)?),
                        uses_left: row.get(3)?,
                        role: row.get(4)?,
                        room: from_sql(row.get(5)?),
                        until_ms: from_sql(row.get(6)?),
                        unlimited: row.get(7)?,
                        address: row.get(8)?,
                    })
                },
            )?;
            Ok(Some(invitations))
        })
    }
}
