//! Signing in with a password, and changing or resetting it.
//!
//! Must hold: a password sign-in succeeds only with the account's current password. No command
//! contains a password, only the hash that a gateway computed. A gateway verifies against a state
//! that may be older than the log. So the command includes the slot at which the verified password
//! was set (`password_slot`), and takes effect only if that password is still the current one.
//! Tests: tests/suite/features/accounts.rs.

use proto::v1::{AuditAction, AuditRecord, CreateSession, ResetPassword, SetPassword};

use crate::features::audit;
use crate::features::credentials::passwords::require_new_password;
use crate::features::sessions::commands::{require_device, require_token_hash};
use crate::features::sessions::terms::Strength;
use crate::model::applied::Answer;
use crate::model::error::CommandError;
use crate::model::ids::UserId;
use crate::model::refusal::CommandRefusal;
use crate::model::rules::Rule;
use crate::shared::context::Context;

impl Context<'_> {
    /// Creates a session. A gateway has verified the author's password.
    pub(crate) fn sign_in(
        &mut self,
        author: UserId,
        command: &CreateSession,
    ) -> Result<Answer, CommandError> {
        require_token_hash(&command.token_hash)?;
        require_device(&command.device)?;
        self.require_no_program(author)?;
        let account = self.known_account(author)?;
        if account.password_slot == 0 || account.password_slot != command.password_slot {
            return Err(CommandRefusal::PasswordChanged.into());
        }
        self.require_password_suffices(author)?;
        if self.session_owner(&command.token_hash)?.is_some() {
            return Err(CommandRefusal::TokenHashUsed.into());
        }
        self.resume_emails(author)?;
        self.end_oldest_session(author)?;
        self.create_session(&command.token_hash, author, &command.device)?;
        self.begin_terms(&command.token_hash, Strength::OneFactor)?;
        self.record(author, AuditAction::SignedIn, AuditRecord::default())?;
        Ok(Answer::done())
    }

    /// Sets the author's password, and revokes the author's other sessions.
    pub(crate) fn set_password(
        &mut self,
        author: UserId,
        command: &SetPassword,
    ) -> Result<Answer, CommandError> {
        require_token_hash(&command.kept_token_hash)?;
        require_new_password(&command.password)?;
        self.require_changeable_password(author)?;
        if self.known_account(author)?.password_slot != command.password_slot {
            return Err(CommandRefusal::PasswordChanged.into());
        }
        self.store_password(author, &command.password)?;
        self.end_sessions(author, author, &command.kept_token_hash)?;
        self.profile_changed(author)?;
        self.record(author, AuditAction::PasswordChanged, AuditRecord::default())?;
        Ok(Answer::done())
    }

    /// Rejects an admin, who could sign in to an account whose password or reset link they know.
    pub(super) fn require_owner_for_password(
        &mut self,
        author: UserId,
    ) -> Result<(), CommandError> {
        match self.rules.has(Rule::NO_ESCALATION) && !self.may_read_everything(author, false)? {
            true => Err(CommandRefusal::PasswordNeedsOwner.into()),
            false => Ok(()),
        }
    }

    /// Resets another account's password, revokes its sessions and stops its emails.
    pub(crate) fn reset_password(
        &mut self,
        author: UserId,
        command: &ResetPassword,
    ) -> Result<Answer, CommandError> {
        require_new_password(&command.password)?;
        let user = UserId(command.user);
        self.require_role(author, None)?;
        let actor = self.known_account(author)?.role;
        // The author's own password can be changed only with the old one (`SetPassword`).
        if user == author || !actor.may_manage(self.other_account(user)?.role) {
            return Err(CommandRefusal::RoleTooLow.into());
        }
        self.require_owner_for_password(author)?;
        self.require_not_erased(user)?;
        self.require_changeable_password(user)?;
        if self.rules.has(Rule::MAIL_ADDRESS_REVOCATION) {
            // Remove the email address, which an intruder who knew the old password may have set.
            self.delete_mail_address(user)?;
            self.store_address(user, "", "")?;
        }
        self.store_password(user, &command.password)?;
        self.end_sessions(author, user, &[])?;
        self.profile_changed(user)?;
        self.record(author, AuditAction::PasswordReset, audit::about(user))?;
        Ok(Answer::done())
    }
}
