//! The end dates of guests' accounts. The retention job deactivates an account when its date has come.
//! Tests: tests/suite/features/guests.rs.

use proto::v1::{AuditAction, SetGuestEnd};
use rusqlite::{Connection, params};

use crate::features::audit;
use crate::limits;
use crate::model::applied::Answer;
use crate::model::error::CommandError;
use crate::model::ids::{NO_ONE, UserId, from_sql, to_sql};
use crate::model::refusal::CommandRefusal;
use crate::model::roles::Role;
use crate::shared::context::Context;
use crate::storage::sql::Sql as _;

/// The guest whose end date comes first, and that date.
pub(crate) fn next_end(connection: &Connection) -> rusqlite::Result<Option<(UserId, u64)>> {
    connection.find_row(
        "SELECT user, until_ms FROM guest_ends
         WHERE until_ms = (SELECT min(until_ms) FROM guest_ends) ORDER BY user LIMIT 1",
        [],
        |row| Ok((UserId(from_sql(row.get(0)?)), from_sql(row.get(1)?))),
    )
}

impl Context<'_> {
    pub(crate) fn set_guest_end(
        &mut self,
        author: UserId,
        command: SetGuestEnd,
    ) -> Result<Answer, CommandError> {
        self.require_role(author, None)?;
        let (user, until_ms) = (UserId(command.user), command.until_ms);
        if self.other_account(user)?.role != Role::Guest
            || until_ms != 0
                && !(1..=limits::GUEST_END_MS_MAX)
                    .contains(&until_ms.saturating_sub(self.timestamp.0))
        {
            return Err(CommandRefusal::EndDateInvalid.into());
        }
        let mut about = audit::about(user);
        if until_ms == 0 {
            self.delete_guest_end(user)?;
        } else {
            self.connection.run(
                "INSERT OR REPLACE INTO guest_ends (user, until_ms) VALUES (?1, ?2)",
                params![user, to_sql(until_ms)],
            )?;
            about.detail = until_ms.to_string();
        }
        self.record(author, AuditAction::EndDateChanged, about)?;
        Ok(Answer::done())
    }

    /// Deactivates one guest whose end date has come, and returns whether there was one.
    pub(crate) fn expire_next_guest(&mut self) -> Result<bool, CommandError> {
        let next = next_end(self.connection)?;
        let Some((user, _)) = next.filter(|(_, until_ms)| *until_ms <= self.confirmed_ms) else {
            return Ok(false);
        };
        self.delete_guest_end(user)?;
        // An identity provider that has deactivated the account must not bring it back now.
        self.forget_absence(user)?;
        if self.known_account(user)?.active {
            self.store_active(NO_ONE, user, false)?;
            self.record(NO_ONE, AuditAction::GuestExpired, audit::about(user))?;
        }
        Ok(true)
    }

    pub(super) fn delete_guest_end(&self, user: UserId) -> rusqlite::Result<()> {
        self.connection
            .run("DELETE FROM guest_ends WHERE user = ?1", [user])
    }
}
