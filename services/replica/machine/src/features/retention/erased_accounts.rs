//! Erases an account: the data that identifies its user, and all its credentials.
//!
//! Must hold: an erased account is never active again. The command does a bounded amount of work, and leaves
//! the rest to traces.rs.
//! Tests: tests/suite/features/retention/erased_accounts.rs.

use proto::v1::{AuditAction, DeleteFile, EraseAccount, ProfileChanged, user_event};
use rusqlite::{Connection, params};

use crate::features::accounts::erased::Erased;
use crate::features::accounts::profiles;
use crate::features::audit;
use crate::features::retention::removals::Removed;
use crate::limits;
use crate::model::applied::Answer;
use crate::model::error::CommandError;
use crate::model::ids::{FileId, RoomId, UserId, from_sql, to_sql};
use crate::model::refusal::CommandRefusal;
use crate::model::rules::Rule;
use crate::names::{self, Name, free};
use crate::shared::context::Context;
use crate::shared::holds;
use crate::storage::import_keys::Imported;
use crate::storage::sql::Sql as _;

/// Statements that delete an account's personal data. The order matters: a statement that looks up
/// other rows comes before the one that deletes them. Per-account limits bound the work of each
/// statement.
const PERSONAL_ROWS: &[&str] = &[
    "DELETE FROM invitation_addresses WHERE address COLLATE NOCASE IN (
       SELECT address FROM account_addresses WHERE user = ?1
       UNION ALL SELECT address FROM mail_addresses WHERE user = ?1
       UNION ALL SELECT address FROM identities WHERE user = ?1)",
    "DELETE FROM account_addresses WHERE user = ?1",
    "DELETE FROM mail_addresses WHERE user = ?1",
    "DELETE FROM identities WHERE user = ?1",
    "DELETE FROM identity_states WHERE user = ?1",
    "DELETE FROM confirmations WHERE user = ?1",
    "DELETE FROM second_factors WHERE user = ?1",
    "DELETE FROM tickets WHERE user = ?1",
    "DELETE FROM last_activity WHERE user = ?1",
    "DELETE FROM hooks WHERE user = ?1",
    "DELETE FROM outgoing_hooks WHERE user = ?1",
    "DELETE FROM bots WHERE user = ?1",
    "DELETE FROM views WHERE bot = ?1",
    "DELETE FROM push_subscriptions WHERE user = ?1",
    "DELETE FROM notification_preferences WHERE user = ?1",
    "DELETE FROM notification_keywords WHERE user = ?1",
    "DELETE FROM notification_settings WHERE user = ?1",
    "DELETE FROM sidebar_sections WHERE user = ?1",
    "DELETE FROM blocked_accounts WHERE user = ?1",
    "DELETE FROM hourly_counts WHERE user = ?1",
    "DELETE FROM reminder_subjects WHERE reminder IN (SELECT id FROM reminders WHERE user = ?1)",
    "DELETE FROM reminders WHERE user = ?1",
    "DELETE FROM saved_messages WHERE user = ?1",
    "DELETE FROM scheduled_messages WHERE user = ?1",
    "DELETE FROM group_members
     WHERE user = ?1 AND user_group IN (SELECT id FROM user_groups WHERE name_folded > '')",
    "UPDATE accounts SET password = '', password_slot = 0, profile = x'' WHERE id = ?1",
];

/// Whether `ExpireMessages` has steps left for an erased account.
pub(crate) fn are_unfinished(connection: &Connection) -> rusqlite::Result<bool> {
    connection.exists(
        "SELECT 1 FROM erased_accounts WHERE after_event IS NOT NULL LIMIT 1",
        [],
    )
}

impl Context<'_> {
    /// Erases an account. Erasing it again can additionally delete its messages and rooms.
    pub(crate) fn erase_account(
        &mut self,
        author: UserId,
        command: &EraseAccount,
    ) -> Result<Answer, CommandError> {
        let user = UserId(command.user);
        let rooms = command.rooms && self.rules.has(Rule::ROOM_PURGES);
        if rooms && user == author {
            return Err(CommandRefusal::OwnRoomsNotErased.into());
        }
        if user != author {
            self.require_role(author, None)?;
            let actor = self.known_account(author)?.role;
            if !actor.may_manage(self.other_account(user)?.role) {
                return Err(CommandRefusal::RoleTooLow.into());
            }
        }
        self.require_confirmed(author, &command.session)?;
        self.require_other_owner(user)?;
        if user == author && holds::stops_erasure(self.connection, self.rules, user)? {
            return Err(CommandRefusal::OwnErasureBlocked.into());
        }
        let query = "SELECT 1 FROM service_accounts WHERE user = ?1";
        if self.connection.exists(query, [user])? {
            return Err(CommandRefusal::ProgramAccount.into());
        }
        match Erased::of(self.connection, user)? {
            Erased::Nothing => self.erase_identity(author, user, command.messages)?,
            Erased::Account if command.messages => self.connection.run(
                "UPDATE erased_accounts SET messages = 1,
                   after_event = (SELECT (created_slot << 16) - 1 FROM accounts WHERE id = ?1)
                 WHERE user = ?1",
                [user],
            )?,
            _ if rooms => {}
            _ => return Ok(Answer::done()),
        }
        self.record_removal(author, Removed::Account(user))?;
        let mut erased = audit::about(user);
        if rooms {
            self.start_purge(user)?;
            "rooms".clone_into(&mut erased.detail);
        }
        self.record(author, AuditAction::AccountErased, erased)?;
        Ok(Answer::done())
    }

    fn erase_identity(
        &mut self,
        author: UserId,
        user: UserId,
        messages: bool,
    ) -> Result<(), CommandError> {
        let wanted = format!("Former member {}", user.0);
        let name = free::person(self.connection, &wanted, self.rules, |_| false)?;
        // The scan of the account's messages (traces.rs) decides for which rooms the name stays.
        let query =
            "SELECT 1 FROM held_accounts UNION ALL SELECT 1 FROM room_retention WHERE hold > 0";
        if self.rules.has(Rule::HIDDEN_VERSIONS) && self.connection.exists(query, [])? {
            let mut name = self.author_name(user)?;
            // The oldest names are kept, so that nobody can push out their real name by renaming themselves.
            let query = "SELECT name FROM former_names WHERE user = ?1 ORDER BY until";
            let mut former: Vec<String> = Vec::new();
            for one in self.connection.rows(query, [user], |row| row.get(0))? {
                if one != name && former.len() < limits::HELD_NAMES_MAX && !former.contains(&one) {
                    former.push(one);
                }
            }
            if !former.is_empty() {
                name = format!("{name} (formerly {})", former.join(", "));
            }
            self.store_hidden_name(RoomId(0), user, &name)?;
        }
        self.delete_picture_and_uploads(user)?;
        for statement in PERSONAL_ROWS {
            self.connection.run(statement, [user])?;
        }
        self.known_account(user)?.password_slot = 0;
        self.team_changes.groups = true;
        self.store_active(author, user, false)?;
        self.replace_name(user, name)?;
        let changed = ProfileChanged { erased: true };
        self.emit_user_event(user, user_event::Kind::ProfileChanged(changed))?;
        self.connection.run(
            "INSERT INTO erased_accounts (user, messages, after_room, after_event, changed_slot, changed_ms)
             SELECT id, ?2, 0, (created_slot << 16) - 1, ?3, ?4 FROM accounts WHERE id = ?1",
            params![user, messages, to_sql(self.slot.0), to_sql(self.timestamp.0)],
        )?;
        Ok(self.erase_next_names(user, 0)?)
    }

    fn delete_picture_and_uploads(&mut self, user: UserId) -> Result<(), CommandError> {
        self.delete_placed_file(FileId(profiles::details(self.connection, user)?.picture))?;
        let query = "SELECT id FROM files WHERE owner = ?1 AND room = 0 ORDER BY id";
        for file in self
            .connection
            .rows(query, [user], |row| row.get(0).map(from_sql))?
        {
            self.delete_file(user, DeleteFile { file })?;
        }
        Ok(())
    }

    /// Replaces the account's name. Unlike a rename, this keeps no former name.
    fn replace_name(&mut self, user: UserId, name: Name) -> Result<(), CommandError> {
        self.connection.run(
            "UPDATE accounts SET name = ?2, name_folded = ?3 WHERE id = ?1",
            params![user, name.text, name.folded],
        )?;
        names::store_searched_name(self.connection, user, &name, self.rules)?;
        for kind in [Imported::NewAccount, Imported::KnownAccount] {
            kind.rename(self.connection, user.0, &name.text)?;
        }
        self.known_account(user)?.name = name.text;
        Ok(())
    }
}
