//! The accounts whose direct messages a user has blocked. `shared/blocking.rs` enforces them.
//!
//! Tests: tests/suite/features/rooms/blocks.rs.

use proto::v1::{BlockPerson, PreferencesChanged, user_event};
use rusqlite::{Connection, params};

use crate::limits;
use crate::model::applied::Answer;
use crate::model::error::CommandError;
use crate::model::ids::{UserId, from_sql};
use crate::model::refusal::CommandRefusal;
use crate::shared::blocking::has_blocked;
use crate::shared::context::Context;
use crate::storage::sql::Sql as _;

impl Context<'_> {
    pub(crate) fn block_person(
        &mut self,
        author: UserId,
        command: BlockPerson,
    ) -> Result<Answer, CommandError> {
        let user = UserId(command.user);
        if has_blocked(self.connection, author, user)? == command.blocked {
            return Ok(Answer::done());
        }
        let statement = if command.blocked {
            self.require_blockable(author, user)?;
            "INSERT INTO blocked_accounts (user, blocked) VALUES (?1, ?2)"
        } else {
            "DELETE FROM blocked_accounts WHERE user = ?1 AND blocked = ?2"
        };
        self.connection.run(statement, params![author, user])?;
        let changed = user_event::Kind::PreferencesChanged(PreferencesChanged {});
        self.emit_user_event(author, changed)?;
        Ok(Answer::done())
    }

    fn require_blockable(&mut self, author: UserId, user: UserId) -> Result<(), CommandError> {
        if !self.can_see_account(author, user)? {
            return Err(CommandRefusal::NoSuchPerson.into());
        }
        // A block in either direction would reject a reminder that is already being sent.
        let sends_reminders = "SELECT 1 FROM service_accounts WHERE user IN (?1, ?2)";
        if user == author || self.connection.exists(sends_reminders, [user, author])? {
            return Err(CommandRefusal::NotBlockable.into());
        }
        if stored(self.connection, author)?.len() >= limits::BLOCKED_MAX {
            return Err(CommandRefusal::TooManyBlocked.into());
        }
        Ok(())
    }
}

/// The ids of the accounts that the user has blocked, ascending.
pub(crate) fn stored(connection: &Connection, user: UserId) -> rusqlite::Result<Vec<u64>> {
    connection.rows(
        "SELECT blocked FROM blocked_accounts WHERE user = ?1 ORDER BY blocked",
        [user],
        |row| row.get(0).map(from_sql),
    )
}
