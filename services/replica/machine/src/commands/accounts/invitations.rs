//! Who can sign up, and invitations.
//!
//! Must hold: while sign-up is not open, its refusal reveals no account. An invitation creates at
//! most as many accounts as it allows, and none once its author could not create it any more.
//! Tests: tests/suite/commands/invitations.rs.

use proto::v1::{
    AuditAction, AuditRecord, CreateInvitation, InvitationCreated, RevokeInvitation, SignUpMode,
    outcome,
};
use rusqlite::params;

use crate::commands::accounts::sessions::require_token_hash;
use crate::commands::accounts::settings;
use crate::context::{Answer, Context};
use crate::error::{CommandError, StorageError};
use crate::ids::{RoomId, UserId, from_sql, to_sql};
use crate::limits;
use crate::refusal::CommandRefusal;
use crate::roles::Role;
use crate::storage::sql::Sql as _;

/// What an invitation grants to a new account.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Invitation {
    pub(crate) role: Role,
    pub(crate) room: Option<RoomId>,
}

impl Context<'_> {
    pub(crate) fn create_invitation(
        &mut self,
        author: UserId,
        command: &CreateInvitation,
    ) -> Result<Answer, CommandError> {
        require_token_hash(&command.secret_hash)?;
        let role = Role::from_number(i64::from(command.role));
        let role = role.filter(|role| matches!(role, Role::Member | Role::Guest));
        let role = role.ok_or(CommandRefusal::RoleUnknown)?;
        if !(1..=limits::INVITATION_USES_MAX).contains(&command.uses) {
            return Err(CommandRefusal::InvitationUses.into());
        }
        self.require_role(author, None)?;
        if command.room != 0 {
            self.permitted_room(author, command.room)?;
        }
        let is_used = self.connection.exists(
            "SELECT 1 FROM invitations WHERE secret_hash = ?1",
            [&command.secret_hash],
        )?;
        if is_used {
            return Err(CommandRefusal::TokenHashUsed.into());
        }
        let id = self.next_id("SELECT max(id) FROM invitations")?;
        self.connection.run(
            "INSERT INTO invitations
             (id, secret_hash, created_by, created_ms, uses_left, role, room)
             VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7)",
            params![
                to_sql(id),
                command.secret_hash,
                author,
                to_sql(self.timestamp.0),
                i64::from(command.uses),
                role.number(),
                to_sql(command.room)
            ],
        )?;
        let invited = AuditRecord {
            room: command.room,
            role: command.role,
            ..AuditRecord::default()
        };
        self.record(author, AuditAction::InvitationCreated, invited)?;
        let created = InvitationCreated { invitation: id };
        Ok(outcome::Result::InvitationCreated(created).into())
    }

    /// Revoking an invitation that does not exist succeeds, too.
    pub(crate) fn revoke_invitation(
        &mut self,
        author: UserId,
        command: RevokeInvitation,
    ) -> Result<Answer, CommandError> {
        self.require_role(author, None)?;
        self.connection.run(
            "UPDATE invitations SET uses_left = 0 WHERE id = ?1",
            [to_sql(command.invitation)],
        )?;
        self.record(
            author,
            AuditAction::InvitationRevoked,
            AuditRecord::default(),
        )?;
        Ok(Answer::done())
    }

    /// Whether a sign-up with this invitation, or without one, is possible. Uses nothing up.
    pub(crate) fn check_sign_up(
        &mut self,
        secret_hash: &[u8],
    ) -> Result<Option<Invitation>, CommandError> {
        let mode = settings::read(self.connection)?.sign_up();
        if mode == SignUpMode::Closed {
            return Err(CommandRefusal::SignUpClosed.into());
        }
        if secret_hash.is_empty() {
            return match mode {
                SignUpMode::Open => Ok(None),
                _ => Err(CommandRefusal::InvitationNeeded.into()),
            };
        }
        let found: Option<(i64, i64, i64)> = self.connection.find_row(
            "SELECT role, room, created_by FROM invitations
             WHERE secret_hash = ?1 AND uses_left > 0",
            [secret_hash],
            |row| Ok((row.get(0)?, row.get(1)?, row.get(2)?)),
        )?;
        let Some((role, room, inviter)) = found else {
            return Err(CommandRefusal::InvitationInvalid.into());
        };
        let role = Role::from_number(role).ok_or_else(|| {
            StorageError::Damaged(format!("unknown role {role} of an invitation"))
        })?;
        let room = Some(RoomId(from_sql(room))).filter(|room| room.0 != 0);
        if !self.may_still_invite(UserId(from_sql(inviter)), room)? {
            return Err(CommandRefusal::InvitationInvalid.into());
        }
        Ok(Some(Invitation { role, room }))
    }

    /// Records that an account was created with the invitation.
    pub(crate) fn use_invitation(&self, secret_hash: &[u8]) -> rusqlite::Result<()> {
        self.connection.run(
            "UPDATE invitations SET uses_left = uses_left - 1 WHERE secret_hash = ?1",
            [secret_hash],
        )
    }
}
