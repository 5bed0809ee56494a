//! Incoming webhooks: URLs at which integrations post messages into a room, each as its own bot.
//! Tests: tests/suite/features/webhooks/incoming.rs.

use proto::v1::{
    AccountCreated, AddedEvent, AuditAction, AuditRecord, CreateHook, DeleteHook, SetActive,
    outcome, room_event,
};
use rusqlite::params;

use crate::features::sessions::commands::require_token_hash;
use crate::features::{audit, settings};
use crate::model::applied::Answer;
use crate::model::error::CommandError;
use crate::model::ids::{RoomId, UserId, from_sql, to_sql};
use crate::model::refusal::CommandRefusal;
use crate::model::roles::Role;
use crate::model::rules::Rule;
use crate::permissions::Allowed;
use crate::shared::context::Context;
use crate::shared::hourly_limits::Counted;
use crate::storage::sql::Sql as _;
use crate::{limits, names};

impl Context<'_> {
    pub(crate) fn create_hook(
        &mut self,
        author: UserId,
        command: &CreateHook,
    ) -> Result<Answer, CommandError> {
        require_token_hash(&command.secret_hash)?;
        let name = names::person(&command.name, self.rules)?;
        if !self.rules.has(Rule::MANAGERS) {
            self.require_role(author, None)?;
        }
        let room = self.managed_room(author, command.room)?;
        self.require_new_name(&name)?;
        let known = self.connection.exists(
            "SELECT 1 FROM hooks WHERE secret_hash = ?1",
            [&command.secret_hash],
        )?;
        if known {
            return Err(CommandRefusal::TokenHashUsed.into());
        }
        let hooks: i64 = self.connection.value("SELECT count(*) FROM hooks", [])?;
        if hooks >= limits::HOOKS_MAX {
            return Err(CommandRefusal::TooManyHooks.into());
        }
        if !self.is_admin(author)? {
            self.count_hook_of_manager(author)?;
        }
        let user = self.insert_account(&name, Role::Bot)?;
        let added = AddedEvent { by: author.0 };
        self.insert_membership(room, user, Some(room_event::Kind::Added(added)))?;
        self.connection.run(
            "INSERT INTO hooks (user, secret_hash, room, calls_room, created_by, created_ms)
             VALUES (?1, ?2, ?3, ?4, ?5, ?6)",
            params![
                user,
                command.secret_hash,
                room,
                command.calls_room,
                author,
                to_sql(self.timestamp.0)
            ],
        )?;
        let posts = AuditRecord {
            room: room.0,
            ..audit::about(user)
        };
        self.record(author, AuditAction::HookCreated, posts)?;
        let created = AccountCreated {
            user: user.0,
            name: name.text,
        };
        Ok(outcome::Result::AccountCreated(created).into())
    }

    fn count_hook_of_manager(&mut self, author: UserId) -> Result<(), CommandError> {
        if settings::rows::read(self.connection)?.manager_webhooks_off {
            return Err(CommandRefusal::ManagerHooksOff.into());
        }
        let query = "SELECT count(*) FROM hooks WHERE created_by = ?1";
        if self.connection.value::<i64>(query, [author])? >= limits::HOOKS_PER_MANAGER_MAX {
            return Err(CommandRefusal::TooManyOwnHooks.into());
        }
        // Each webhook leaves an account behind, even after it is deleted.
        self.count_hourly(author, Counted::Members, 1)
    }

    /// Whether the author manages the room of this incoming webhook, without being an admin.
    fn manages_hook(&mut self, author: UserId, hook: UserId) -> Result<bool, CommandError> {
        // Under older rules, the bot may have got another role.
        let room: Option<i64> = self.connection.find_value(
            "SELECT h.room FROM hooks h CROSS JOIN accounts a ON a.id = h.user WHERE h.user = ?1 AND a.role = 6",
            [hook],
        )?;
        let Some(room) = room.map(|room| RoomId(from_sql(room))) else {
            return Ok(false);
        };
        let role = self.known_account(author)?.role;
        Ok(self.rules.has(Rule::MANAGERS)
            && !self.is_admin(author)?
            && self.cache.is_member(self.connection, room, author)?
            && Allowed::Managers.includes(role, self.is_manager(author, room)?))
    }

    /// Deleting a webhook that does not exist succeeds, too.
    pub(crate) fn delete_hook(
        &mut self,
        author: UserId,
        command: DeleteHook,
    ) -> Result<Answer, CommandError> {
        let as_manager = self.manages_hook(author, UserId(command.hook))?;
        if !as_manager {
            self.require_role(author, None)?;
        }
        let (user, active) = (command.hook, false);
        let exists = self.connection.exists(
            "SELECT 1 FROM hooks WHERE user = ?1
             UNION ALL SELECT 1 FROM outgoing_hooks WHERE user = ?1",
            [to_sql(user)],
        )?;
        if !exists {
            return Ok(Answer::done());
        }
        // Deactivation can be rejected if older rules let the bot become an admin or an owner. It comes
        // first, because a rejected command must not have deleted anything.
        let deactivates_first = self.rules.has(Rule::ATOMIC_HOOK_DELETION);
        let deactivation = SetActive {
            user,
            active,
            by_token: false,
        };
        if as_manager {
            self.store_active(author, UserId(user), false)?;
        } else if deactivates_first {
            self.set_active(author, &deactivation)?;
        }
        for query in [
            "DELETE FROM hooks WHERE user = ?1",
            "DELETE FROM outgoing_hooks WHERE user = ?1",
        ] {
            self.connection.run(query, [to_sql(user)])?;
        }
        if !deactivates_first {
            self.set_active(author, &deactivation)?;
        }
        self.record(author, AuditAction::HookDeleted, audit::about(UserId(user)))?;
        Ok(Answer::done())
    }
}
