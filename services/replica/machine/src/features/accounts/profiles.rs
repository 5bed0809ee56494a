//! Commands on an account: password, name, profile, role, deactivation.
//!
//! Must hold: no command contains a password, only the hash that a gateway computed. A gateway
//! verifies against a state that may be older than the log. So the command names the slot at which
//! the verified password was set (`password_slot`), and takes effect only if that password is still
//! the current one. Tests: tests/suite/features/accounts.rs.

use prost::Message as _;
use proto::v1::{
    AuditAction, AuditRecord, ChangeProfile, ProfileChanged, ProfileDetails, ResetPassword,
    SetActive, SetPassword, SetRole, Status, TeamChanges, user_event,
};
use rusqlite::{Connection, params};

use crate::features::messages::commands::require_emoji;
use crate::features::sessions::commands::require_token_hash;
use crate::features::{audit, sign_in};
use crate::model::error::{CommandError, StorageError};
use crate::model::ids::{UserId, to_sql};
use crate::model::refusal::CommandRefusal;
use crate::model::roles::{Role, has_other_owner};
use crate::model::rules::{Rule, Rules};
use crate::permissions::programs::{is_program, joined_at_sign_up};
use crate::shared::context::{Answer, Context};
use crate::storage::encoded;
use crate::storage::sql::Sql as _;
use crate::{limits, names};

impl Context<'_> {
    /// Sets the author's password, and ends the author's other sessions.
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

    /// Sets a forgotten password of another account, and ends its sessions and its mails.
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
        self.require_not_erased(user)?;
        self.require_changeable_password(user)?;
        if self.rules.has(Rule::MAIL_ADDRESS_REVOCATION) {
            // The address may be that of an intruder who knew the old password.
            self.delete_mail_address(user)?;
            self.store_address(user, "", "")?;
        }
        self.store_password(user, &command.password)?;
        self.end_sessions(author, user, &[])?;
        self.profile_changed(user)?;
        self.record(author, AuditAction::PasswordReset, audit::about(user))?;
        Ok(Answer::done())
    }

    pub(crate) fn change_profile(
        &mut self,
        author: UserId,
        command: &ChangeProfile,
    ) -> Result<Answer, CommandError> {
        let details = changed_details(details(self.connection, author)?, command, self.rules)?;
        if !command.name.is_empty() {
            self.rename_account(author, &command.name)?;
        }
        self.connection.run(
            "UPDATE accounts SET profile = ?2 WHERE id = ?1",
            params![author, details.encode_to_vec()],
        )?;
        self.profile_changed(author)?;
        Ok(Answer::done())
    }

    pub(crate) fn set_role(
        &mut self,
        author: UserId,
        command: &SetRole,
    ) -> Result<Answer, CommandError> {
        let user = UserId(command.user);
        let role = Role::from_number(i64::from(command.role)).ok_or(CommandRefusal::RoleUnknown)?;
        self.require_role(author, None)?;
        let actor = self.known_account(author)?.role;
        let before = self.other_account(user)?.role;
        if !actor.may_manage(before) || !actor.may_manage(role) {
            return Err(CommandRefusal::RoleTooLow.into());
        }
        if before == role {
            return Ok(Answer::done());
        }
        self.require_not_erased(user)?;
        self.require_other_owner(user)?;
        self.require_changeable_role(user, role)?;
        self.store_role(user, role)?;
        let granted = AuditRecord {
            role: role.to_wire().into(),
            ..audit::about(user)
        };
        self.record(author, AuditAction::RoleChanged, granted)?;
        Ok(Answer::done())
    }

    pub(crate) fn set_active(
        &mut self,
        author: UserId,
        command: &SetActive,
    ) -> Result<Answer, CommandError> {
        let user = UserId(command.user);
        if user != author {
            self.require_role(author, None)?;
        }
        let actor = self.known_account(author)?.role;
        let account = self.other_account(user)?;
        let (role, was_active) = (account.role, account.active);
        if user != author && !actor.may_manage(role) {
            return Err(CommandRefusal::RoleTooLow.into());
        }
        if was_active == command.active {
            // From now on an admin has decided, so no directory activates the account again.
            self.forget_absence(user)?;
            return Ok(Answer::done());
        }
        if !command.active {
            self.require_other_owner(user)?;
        }
        self.store_active(author, user, command.active)?;
        let action = match command.active {
            true => AuditAction::Activated,
            false => AuditAction::Deactivated,
        };
        self.record(author, action, audit::about(user))?;
        Ok(Answer::done())
    }

    /// The caller has made the checks, and writes the entry of the audit log.
    pub(crate) fn store_role(&mut self, user: UserId, role: Role) -> Result<(), CommandError> {
        self.skip_messages_of_suspended_hooks()?;
        self.connection.run(
            "UPDATE accounts SET role = ?2 WHERE id = ?1",
            params![user, role.number()],
        )?;
        let before = std::mem::replace(&mut self.known_account(user)?.role, role);
        let policy = sign_in::policy(self.connection)?;
        self.team_changes.sessions |= policy.requires_second_factor(role.to_wire())
            && !policy.requires_second_factor(before.to_wire());
        self.revoke_disallowed(Some(user))?;
        self.rights_changed(user);
        Ok(self.profile_changed(user)?)
    }

    /// As [`Self::store_role`].
    pub(crate) fn store_active(
        &mut self,
        author: UserId,
        user: UserId,
        active: bool,
    ) -> Result<(), CommandError> {
        if active {
            self.require_not_erased(user)?;
            self.skip_messages_of_suspended_hooks()?;
            self.forget_absence(user)?;
        }
        self.mark_active(user, active)?;
        if !active {
            self.revoke_access(author, user)?;
        }
        Ok(())
    }

    /// Changes the account without revoking anything, and so without an event.
    pub(crate) fn mark_active(&mut self, user: UserId, active: bool) -> Result<(), StorageError> {
        let deactivated_slot = if active { 0 } else { self.slot.0 };
        self.connection.run(
            "UPDATE accounts SET deactivated_slot = ?2 WHERE id = ?1",
            params![user, to_sql(deactivated_slot)],
        )?;
        self.known_account(user)?.active = active;
        self.rights_changed(user);
        Ok(())
    }

    fn forget_absence(&self, user: UserId) -> rusqlite::Result<()> {
        self.connection
            .run("UPDATE identities SET absent = 0 WHERE user = ?1", [user])
    }

    /// Pages show the account anew, and its webhooks may be suspended or resumed.
    fn rights_changed(&mut self, user: UserId) {
        self.team_changes.include(&TeamChanges::of_person(user.0));
        self.jobs_changed = true;
    }

    /// `password`: a valid hash.
    pub(crate) fn store_password(
        &mut self,
        user: UserId,
        password: &str,
    ) -> Result<(), StorageError> {
        self.connection.run(
            "UPDATE accounts SET password = ?2, password_slot = ?3 WHERE id = ?1",
            params![user, password, to_sql(self.slot.0)],
        )?;
        let slot = self.slot.0;
        self.known_account(user)?.password_slot = slot;
        self.delete_password_links(user)?;
        Ok(())
    }

    pub(crate) fn rename_account(&mut self, user: UserId, name: &str) -> Result<(), CommandError> {
        let name = names::person(name, self.rules)?;
        self.require_own_or_new_name(user, &name)?;
        let until = self.next_event_id()?;
        let former = std::mem::replace(&mut self.known_account(user)?.name, name.text.clone());
        // Of two changes without an event between them, only the first name was ever shown.
        self.connection.run(
            "INSERT OR IGNORE INTO former_names (user, until, name) VALUES (?1, ?2, ?3)",
            params![user, until.to_sql(), former],
        )?;
        self.connection.run(
            "UPDATE accounts SET name = ?2, name_folded = ?3 WHERE id = ?1",
            params![user, name.text, name.folded],
        )?;
        names::store_searched_name(self.connection, user, &name, self.rules)?;
        Ok(())
    }

    /// Refuses a password for a program, and one by which a user would be taken for a program.
    pub(crate) fn require_changeable_password(&mut self, user: UserId) -> Result<(), CommandError> {
        self.require_no_program(user)?;
        // Older rules could make a bot of a guest who signed up without a room. Only its first password
        // tells that account from a program, so it would never sign in with a second one.
        let locks_out = self.rules.has(Rule::PROGRAM_ACCOUNTS)
            && self.known_account(user)?.role == Role::Bot
            && !joined_at_sign_up(self.connection, user)?;
        match locks_out {
            true => Err(CommandRefusal::PasswordOfBot.into()),
            false => Ok(()),
        }
    }

    /// Refuses a role by which a program would become a user, or a user a program.
    fn require_changeable_role(&self, user: UserId, role: Role) -> Result<(), CommandError> {
        if role != Role::Bot {
            return self.require_no_program(user);
        }
        // As a bot, a guest who signed up without a room could not be told from a program, and
        // would never sign in again. The bot of a webhook can get its role back.
        let locks_out = self.rules.has(Rule::PROGRAM_ACCOUNTS)
            && !joined_at_sign_up(self.connection, user)?
            && !is_program(self.connection, user)?;
        match locks_out {
            true => Err(CommandRefusal::RoleUnknown.into()),
            false => Ok(()),
        }
    }

    /// Refuses to demote or deactivate the last active owner.
    pub(crate) fn require_other_owner(&mut self, user: UserId) -> Result<(), CommandError> {
        let account = self.known_account(user)?;
        if account.role == Role::Owner && account.active && !has_other_owner(self.connection, user)?
        {
            return Err(CommandRefusal::LastOwner.into());
        }
        Ok(())
    }

    pub(crate) fn profile_changed(&mut self, user: UserId) -> Result<(), StorageError> {
        self.emit_user_event(
            user,
            user_event::Kind::ProfileChanged(ProfileChanged::default()),
        )
    }
}

pub(crate) fn details(
    connection: &Connection,
    user: UserId,
) -> Result<ProfileDetails, StorageError> {
    let query = "SELECT profile FROM accounts WHERE id = ?1";
    Ok(encoded::read(connection, query, [user])?.unwrap_or_default())
}

/// Accepts a hash as gateways compute it, or none. The state machine cannot verify more.
pub(crate) fn require_password(password: &str) -> Result<(), CommandError> {
    let is_phc = password.starts_with("$argon2id$") && password.is_ascii();
    if password.is_empty() || is_phc && password.len() <= limits::PASSWORD_BYTES_MAX {
        return Ok(());
    }
    Err(CommandRefusal::PasswordInvalid.into())
}

/// Accepts a hash that may replace a password. Only a sign-up can do without one.
pub(crate) fn require_new_password(password: &str) -> Result<(), CommandError> {
    if password.is_empty() {
        return Err(CommandRefusal::PasswordInvalid.into());
    }
    require_password(password)
}

/// Checks each field that the command has, and puts it into the profile.
fn changed_details(
    mut details: ProfileDetails,
    command: &ChangeProfile,
    rules: Rules,
) -> Result<ProfileDetails, CommandError> {
    if let Some(colour) = command.colour {
        if colour > limits::COLOUR_MAX {
            return Err(CommandRefusal::ColourUnknown.into());
        }
        details.colour = colour;
    }
    if let Some(status) = &command.status
        && rules.has(Rule::USER_STATUS)
    {
        require_status(status)?;
        details.status = (*status != Status::default()).then(|| status.clone());
    }
    if rules.has(Rule::PERSON_DETAILS) {
        if let Some(title) = &command.title {
            details.title = line(title, limits::TITLE_CHARS_MAX, CommandRefusal::TitleInvalid)?;
        }
        if let Some(pronouns) = &command.pronouns {
            let refusal = CommandRefusal::PronounsInvalid;
            details.pronouns = line(pronouns, limits::PRONOUNS_CHARS_MAX, refusal)?;
        }
        // Whether the zone exists depends on the version of the program, so only the gateway asks.
        if let Some(zone) = &command.time_zone {
            let refusal = CommandRefusal::TimeZoneInvalid;
            details.time_zone = line(zone, limits::TIME_ZONE_BYTES_MAX, refusal)?;
        }
    }
    Ok(details)
}

/// A text of a profile, if it is one line of at most `chars_max` characters.
fn line(text: &str, chars_max: usize, refusal: CommandRefusal) -> Result<String, CommandError> {
    match sign_in::is_line(text, chars_max) {
        true => Ok(text.to_owned()),
        false => Err(refusal.into()),
    }
}

fn require_status(status: &Status) -> Result<(), CommandError> {
    if !status.emoji.is_empty() {
        require_emoji(&status.emoji)?;
    }
    line(
        &status.text,
        limits::STATUS_CHARS_MAX,
        CommandRefusal::StatusInvalid,
    )
    .map(drop)
}
