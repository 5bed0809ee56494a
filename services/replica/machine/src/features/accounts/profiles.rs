//! Commands on an account: name, profile, profile photo, role and deactivation.
//!
//! Must hold: a photo's file is deleted exactly when the profile stops referring to it.
//! Tests: tests/suite/features/accounts.rs, tests/suite/features/emoji_and_photos.rs.

use prost::Message as _;
use proto::v1::{
    AuditAction, AuditRecord, ChangeProfile, ProfileChanged, ProfileDetails, SetActive, SetPicture,
    SetRole, Status, TeamChanges, user_event,
};
use rusqlite::{Connection, params};

use crate::features::audit;
use crate::features::files::rows::Place;
use crate::features::settings::rows::policy;
use crate::model::applied::Answer;
use crate::model::error::{CommandError, StorageError};
use crate::model::ids::{FileId, UserId, to_sql};
use crate::model::refusal::CommandRefusal;
use crate::model::roles::Role;
use crate::model::rules::{Rule, Rules};
use crate::permissions::programs::{is_program, joined_at_sign_up};
use crate::shared::context::Context;
use crate::shared::validation::{is_line, require_emoji};
use crate::storage::encoded;
use crate::storage::sql::Sql as _;
use crate::{limits, names};

impl Context<'_> {
    pub(crate) fn change_profile(
        &mut self,
        author: UserId,
        command: &ChangeProfile,
    ) -> Result<Answer, CommandError> {
        if command.user != 0 && self.rules.has(Rule::STATUS_BY_ADMIN) {
            return self.change_profile_as_admin(author, command);
        }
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

    fn change_profile_as_admin(
        &mut self,
        author: UserId,
        command: &ChangeProfile,
    ) -> Result<Answer, CommandError> {
        let user = UserId(command.user);
        self.require_role(author, None)?;
        let actor = self.known_account(author)?.role;
        if !actor.may_manage(self.other_account(user)?.role) {
            return Err(CommandRefusal::RoleTooLow.into());
        }
        self.require_not_erased(user)?;
        let mut change = ChangeProfile::default();
        let action = if self.rules.has(Rule::NAME_BY_ADMIN) && !command.name.is_empty() {
            change.name.clone_from(&command.name);
            AuditAction::NameChanged
        } else {
            change.status.clone_from(&command.status);
            AuditAction::StatusChanged
        };
        let answer = self.change_profile(user, &change)?;
        self.record(author, action, audit::about(user))?;
        Ok(answer)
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
            // The command confirms the current state, so an identity provider sync must not
            // reactivate the account later.
            self.forget_absence(user)?;
            return Ok(Answer::done());
        }
        if !command.active {
            self.require_other_owner(user)?;
        } else if self.rules.has(Rule::NO_ESCALATION)
            && !self.may_read_everything(author, command.by_token)?
            && would_join_room_hidden_from(self.connection, user, author)?
        {
            return Err(CommandRefusal::ReactivationNeedsOwner.into());
        }
        self.store_active(author, user, command.active)?;
        let action = match command.active {
            true => AuditAction::Activated,
            false => AuditAction::Deactivated,
        };
        self.record(author, action, audit::about(user))?;
        Ok(Answer::done())
    }

    /// Changes the role. The caller checks permissions and writes the audit log entry.
    pub(crate) fn store_role(&mut self, user: UserId, role: Role) -> Result<(), CommandError> {
        self.skip_messages_of_suspended_hooks()?;
        self.connection.run(
            "UPDATE accounts SET role = ?2 WHERE id = ?1",
            params![user, role.number()],
        )?;
        let before = std::mem::replace(&mut self.known_account(user)?.role, role);
        if role != Role::Guest {
            self.delete_guest_end(user)?;
        }
        let policy = policy(self.connection)?;
        self.team_changes.sessions |= policy.requires_second_factor(role.to_wire())
            && !policy.requires_second_factor(before.to_wire());
        self.revoke_disallowed(Some(user))?;
        self.recheck_bots_of(user)?;
        self.rights_changed(user);
        Ok(self.profile_changed(user)?)
    }

    /// Activates or deactivates the account. The caller checks permissions and writes the audit log entry.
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
            self.mark_groups_of(user)?;
        }
        self.mark_active(user, active)?;
        if !active {
            self.revoke_access(author, user)?;
        }
        Ok(())
    }

    /// Stores whether the account is active. Unlike `store_active`, it revokes nothing and emits no
    /// event.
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

    pub(super) fn forget_absence(&self, user: UserId) -> rusqlite::Result<()> {
        self.connection
            .run("UPDATE identities SET absent = 0 WHERE user = ?1", [user])
    }

    /// Makes clients reload the account, and wakes the jobs, because its webhooks may be suspended or
    /// resumed.
    fn rights_changed(&mut self, user: UserId) {
        self.team_changes.include(&TeamChanges::of_person(user.0));
        self.jobs_changed = true;
    }

    pub(crate) fn rename_account(&mut self, user: UserId, name: &str) -> Result<(), CommandError> {
        let name = names::person(name, self.rules)?;
        self.require_own_or_new_name(user, &name)?;
        let until = self.next_event_id()?;
        let former = std::mem::replace(&mut self.known_account(user)?.name, name.text.clone());
        // After two renames with no event between them, no event shows the middle name, so keep the first.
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

    /// Rejects a role change that would turn an integration into a user, or a user into an integration.
    fn require_changeable_role(&self, user: UserId, role: Role) -> Result<(), CommandError> {
        if role != Role::Bot {
            return self.require_no_program(user);
        }
        // Reject the bot role for a guest who signed up without a room: the account would look like
        // an integration and could never sign in again. A webhook's bot can still get its role
        // back.
        let locks_out = self.rules.has(Rule::PROGRAM_ACCOUNTS)
            && !joined_at_sign_up(self.connection, user)?
            && !is_program(self.connection, user)?;
        match locks_out {
            true => Err(CommandRefusal::RoleUnknown.into()),
            false => Ok(()),
        }
    }

    /// Returns an error if `user` is the last active owner, who must not be demoted or deactivated.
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

    pub(crate) fn set_picture(
        &mut self,
        author: UserId,
        command: SetPicture,
    ) -> Result<Answer, CommandError> {
        let user = UserId(command.user);
        if user != author {
            self.require_role(author, None)?;
            let actor = self.known_account(author)?.role;
            if !actor.may_manage(self.other_account(user)?.role) || command.file != 0 {
                return Err(CommandRefusal::RoleTooLow.into());
            }
        }
        let mut details = details(self.connection, user)?;
        if details.picture == command.file {
            return Ok(Answer::done());
        }
        if command.file != 0 {
            self.files_to_send(author, &[command.file])?;
            self.place_file(FileId(command.file), Place::Profile)?;
        }
        let previous = std::mem::replace(&mut details.picture, command.file);
        self.delete_placed_file(FileId(previous))?;
        self.connection.run(
            "UPDATE accounts SET profile = ?2 WHERE id = ?1",
            params![user, details.encode_to_vec()],
        )?;
        self.profile_changed(user)?;
        if user != author {
            self.record(author, AuditAction::PictureRemoved, audit::about(user))?;
        }
        Ok(Answer::done())
    }
}

pub(crate) fn details(
    connection: &Connection,
    user: UserId,
) -> Result<ProfileDetails, StorageError> {
    let query = "SELECT profile FROM accounts WHERE id = ?1";
    Ok(encoded::read(connection, query, [user])?.unwrap_or_default())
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
        // Whether the time zone exists is checked by the gateway, not here, because the answer
        // depends on the binary's version.
        if let Some(zone) = &command.time_zone {
            let refusal = CommandRefusal::TimeZoneInvalid;
            details.time_zone = line(zone, limits::TIME_ZONE_BYTES_MAX, refusal)?;
        }
    }
    Ok(details)
}

/// Returns a profile field's text if it is one line of at most `chars_max` characters.
fn line(text: &str, chars_max: usize, refusal: CommandRefusal) -> Result<String, CommandError> {
    match is_line(text, chars_max) {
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

/// Whether there is another active owner whom no identity provider has rejected.
pub(crate) fn has_other_owner(connection: &Connection, user: UserId) -> rusqlite::Result<bool> {
    connection.exists(
        "SELECT 1 FROM accounts a WHERE a.role = 1 AND a.deactivated_slot = 0 AND a.id <> ?1
           AND NOT EXISTS (SELECT 1 FROM identity_states WHERE user = a.id AND rejected = 1)",
        [user],
    )
}

/// Whether a reactivation would add the user, through a group, to a private room without `admin`. The room's
/// members did not see that account when they chose the group.
fn would_join_room_hidden_from(
    connection: &Connection,
    user: UserId,
    admin: UserId,
) -> rusqlite::Result<bool> {
    connection.exists(
        "SELECT 1 FROM user_groups g CROSS JOIN group_members m ON m.user_group = g.id AND m.user = ?1
         CROSS JOIN followed_groups f ON f.user_group = g.id CROSS JOIN rooms r ON r.id = f.room
         WHERE g.name_folded > '' AND r.kind <> 1 AND r.name_folded NOT LIKE '+!%'
           AND NOT EXISTS (SELECT 1 FROM members WHERE room = f.room AND user IN (?1, ?2))",
        [user, admin],
    )
}
