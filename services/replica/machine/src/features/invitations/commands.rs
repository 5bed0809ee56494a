//! Creates, revokes and redeems invitations, and decides who can sign up.
//!
//! Must hold: while sign-up is not open, its errors reveal nothing about existing accounts. An invitation
//! creates no more accounts than it allows, and none after it expires or its creator loses the right to
//! invite. A setup link is an invitation from the operator, and works only while there is no owner.
//! Tests: tests/suite/features/invitations.rs.

use proto::v1::{
    AuditAction, AuditRecord, CreateAccount, CreateInvitation, CreateInvitationWithTerms,
    InvitationCreated, InvitationState, RevokeInvitation, SignUpMode, outcome,
};
use rusqlite::params;

use crate::features::credentials::addresses;
use crate::features::invitations::rows::{self, Invitation};
use crate::features::sessions::commands::require_token_hash;
use crate::features::sessions::revocation;
use crate::features::settings;
use crate::features::settings::rows::{has_owner, policy};
use crate::limits;
use crate::model::applied::Answer;
use crate::model::error::CommandError;
use crate::model::ids::{NO_ONE, UserId, to_sql};
use crate::model::refusal::CommandRefusal;
use crate::model::roles::Role;
use crate::model::rules::Rule;
use crate::shared::context::Context;
use crate::storage::sql::Sql as _;

#[derive(Clone, Copy, Default)]
struct Terms {
    /// Milliseconds since 1970; 0: never.
    until_ms: u64,
    is_unlimited: bool,
}

impl Context<'_> {
    pub(crate) fn create_invitation(
        &mut self,
        author: UserId,
        command: &CreateInvitation,
    ) -> Result<Answer, CommandError> {
        match author {
            NO_ONE => self.create_setup_link(command),
            _ => self.insert_invitation(author, command, None).map(created),
        }
    }

    fn create_setup_link(&mut self, command: &CreateInvitation) -> Result<Answer, CommandError> {
        if !self.rules.has(Rule::CLOSED_SIGN_UP) || command.role() != Role::Owner.to_wire() {
            return Err(CommandRefusal::NotSignedIn.into());
        }
        require_token_hash(&command.secret_hash)?;
        if has_owner(self.connection)? {
            return Err(CommandRefusal::OwnerExists.into());
        }
        let link = CreateInvitation {
            uses: 1,
            room: 0,
            ..command.clone()
        };
        let terms = Terms {
            until_ms: self.timestamp.0.saturating_add(limits::SETUP_LINK_MS),
            is_unlimited: false,
        };
        let id = self.store_invitation(NO_ONE, &link, Some(terms))?;
        let by_operator = AuditRecord {
            by_operator: true,
            ..AuditRecord::default()
        };
        self.record(NO_ONE, AuditAction::SetupLinkCreated, by_operator)?;
        Ok(created(id))
    }

    pub(crate) fn create_invitation_with_terms(
        &mut self,
        author: UserId,
        command: CreateInvitationWithTerms,
    ) -> Result<Answer, CommandError> {
        let until_ms = command.until_ms;
        let is_ahead = until_ms > self.timestamp.0 && i64::try_from(until_ms).is_ok();
        if until_ms != 0 && !is_ahead {
            return Err(CommandRefusal::InvitationEndInvalid.into());
        }
        let mut invitation = command.invitation.unwrap_or_default();
        addresses::require_valid(&command.address, &command.language)?;
        if !command.address.is_empty() && invitation.uses != 1 {
            return Err(CommandRefusal::MailedInvitationUses.into());
        }
        let is_unlimited = invitation.uses == 0;
        if is_unlimited {
            // An unlimited invitation stores the highest count, which never decreases.
            invitation.uses = limits::INVITATION_USES_MAX;
        }
        let terms = Terms {
            until_ms,
            is_unlimited,
        };
        let id = self.insert_invitation(author, &invitation, Some(terms))?;
        if !command.address.is_empty() {
            self.connection.run(
                "INSERT INTO invitation_addresses (invitation, address, language) VALUES (?1, ?2, ?3)",
                params![to_sql(id), command.address, command.language],
            )?;
        }
        Ok(created(id))
    }

    /// Creates an invitation and returns its id.
    fn insert_invitation(
        &mut self,
        author: UserId,
        command: &CreateInvitation,
        mut terms: Option<Terms>,
    ) -> Result<u64, CommandError> {
        require_token_hash(&command.secret_hash)?;
        let role = Role::from_number(i64::from(command.role));
        if !matches!(role, Some(Role::Member | Role::Guest)) {
            return Err(CommandRefusal::RoleUnknown.into());
        }
        if !(1..=limits::INVITATION_USES_MAX).contains(&command.uses) {
            return Err(CommandRefusal::InvitationUses.into());
        }
        self.require_role(author, None)?;
        if command.room != 0 {
            self.permitted_room(author, command.room)?;
        }
        let parent = match self.rules.has(Rule::DEPENDENT_GRANTS) {
            true => self.require_parent(author, &command.parent_hash)?,
            false => None,
        };
        if let Some(parent) = parent {
            let terms = terms.get_or_insert_default();
            terms.until_ms = parent.end_of_child(terms.until_ms);
        }
        let id = self.store_invitation(author, command, terms)?;
        if let Some(parent) = parent {
            self.connection.run(
                "INSERT INTO invitation_parents (parent, invitation) VALUES (?1, ?2)",
                params![parent.hash, to_sql(id)],
            )?;
        }
        let invited = AuditRecord {
            room: command.room,
            role: command.role,
            ..AuditRecord::default()
        };
        self.record(author, AuditAction::InvitationCreated, invited)?;
        Ok(id)
    }

    /// Stores a validated invitation, unless its secret is in use.
    fn store_invitation(
        &self,
        author: UserId,
        command: &CreateInvitation,
        terms: Option<Terms>,
    ) -> Result<u64, CommandError> {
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
                command.role,
                to_sql(command.room)
            ],
        )?;
        if let Some(terms) = terms {
            self.connection.run(
                "INSERT INTO invitation_terms (invitation, until_ms, unlimited, revoked)
                 VALUES (?1, ?2, ?3, 0)",
                params![to_sql(id), to_sql(terms.until_ms), terms.is_unlimited],
            )?;
        }
        Ok(id)
    }

    /// Revokes an invitation. Also succeeds if it does not exist.
    pub(crate) fn revoke_invitation(
        &mut self,
        author: UserId,
        command: RevokeInvitation,
    ) -> Result<Answer, CommandError> {
        self.require_role(author, None)?;
        revocation::revoke_invitation(self.connection, self.rules, to_sql(command.invitation))?;
        self.record(
            author,
            AuditAction::InvitationRevoked,
            AuditRecord::default(),
        )?;
        Ok(Answer::done())
    }

    /// Checks that this sign-up may become the first owner.
    pub(crate) fn check_first_sign_up(&self, command: &CreateAccount) -> Result<(), CommandError> {
        if command.trial || !self.rules.has(Rule::CLOSED_SIGN_UP) {
            return Ok(());
        }
        match rows::find(self.connection, &command.invitation, self.timestamp.0)? {
            Some(link) if link.role == Role::Owner && link.state == InvitationState::Valid => {
                Ok(())
            }
            _ => Err(CommandRefusal::SetupLinkNeeded.into()),
        }
    }

    /// Checks that a sign-up is allowed, with its invitation or without one. Does not use up the invitation.
    pub(crate) fn check_sign_up(
        &mut self,
        command: &CreateAccount,
    ) -> Result<Option<Invitation>, CommandError> {
        let team = settings::rows::read(self.connection)?;
        let (mode, secret_hash) = (team.sign_up(), &command.invitation);
        if mode == SignUpMode::Closed {
            return Err(CommandRefusal::SignUpClosed.into());
        }
        if policy(self.connection)?.passwords_off {
            return Err(CommandRefusal::SignUpWithoutPasswords.into());
        }
        if secret_hash.is_empty() {
            let is_meant =
                team.sign_up_chosen || command.trial || !self.rules.has(Rule::CLOSED_SIGN_UP);
            return match mode {
                SignUpMode::Open if is_meant => Ok(None),
                _ => Err(CommandRefusal::InvitationNeeded.into()),
            };
        }
        let refusal = match rows::find(self.connection, secret_hash, self.timestamp.0)? {
            None => CommandRefusal::InvitationUnknown,
            Some(invitation) => match invitation.state {
                InvitationState::Valid
                    if self.may_still_invite(invitation.inviter, invitation.room)? =>
                {
                    return Ok(Some(invitation));
                }
                InvitationState::UsedUp => CommandRefusal::InvitationUsedUp,
                InvitationState::Expired => CommandRefusal::InvitationExpired,
                _ => CommandRefusal::InvitationRevoked,
            },
        };
        // The error code is stored in the state, so under older rules it must be the code that
        // older replicas store.
        Err(match self.rules.has(Rule::INVITATION_STATES) {
            true => refusal.into(),
            false => CommandRefusal::InvitationInvalid.into(),
        })
    }

    /// Records that an account was created with the invitation.
    pub(crate) fn use_invitation(
        &self,
        invitation: Invitation,
        user: UserId,
    ) -> rusqlite::Result<()> {
        self.connection.run(
            "INSERT INTO account_addresses (user, address, language)
             SELECT ?2, address, language FROM invitation_addresses WHERE invitation = ?1",
            params![invitation.id, user],
        )?;
        if invitation.is_unlimited {
            return Ok(());
        }
        self.connection.run(
            "UPDATE invitations SET uses_left = uses_left - 1 WHERE id = ?1",
            [invitation.id],
        )
    }
}

fn created(invitation: u64) -> Answer {
    outcome::Result::InvitationCreated(InvitationCreated { invitation }).into()
}
