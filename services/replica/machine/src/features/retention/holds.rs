//! Places and lifts legal holds, on a room or on all conversations of an account. shared/holds.rs applies them.
//! Tests: tests/suite/features/retention/holds.rs.

use proto::v1::{AuditAction, AuditRecord};
use rusqlite::{Connection, params};

use crate::features::audit;
use crate::model::applied::Answer;
use crate::model::error::{CommandError, StorageError};
use crate::model::ids::{RoomId, UserId, to_sql};
use crate::model::refusal::CommandRefusal;
use crate::model::room_kind;
use crate::model::rules::Rule;
use crate::shared::context::Context;
use crate::shared::holds::{is_account_held, is_held};
use crate::storage::sql::Sql as _;

/// Makes account erasures and room purges revisit what a hold stopped before `Rule::HIDDEN_VERSIONS`.
pub(crate) fn resume_stopped_deletions(connection: &Connection) -> rusqlite::Result<()> {
    connection.run(
        "UPDATE erased_accounts
         SET after_event = min(ifnull(after_event, held_event), held_event - 1), held_event = NULL
         WHERE held_event IS NOT NULL",
        [],
    )?;
    connection.run(
        "UPDATE room_purges
         SET after_room = min(ifnull(after_room, held_room), held_room - 1), held_room = NULL
         WHERE held_room IS NOT NULL",
        [],
    )
}

impl Context<'_> {
    /// Places or lifts an account's hold. Deactivated and erased accounts can be held too.
    pub(super) fn set_account_hold(
        &mut self,
        author: UserId,
        user: UserId,
        hold: bool,
    ) -> Result<Answer, CommandError> {
        self.other_account(user)?;
        if hold == is_account_held(self.connection, user)? {
            return Ok(Answer::done());
        }
        if hold {
            self.connection.run(
                "INSERT INTO held_accounts (user, since_ms) VALUES (?1, ?2)",
                params![user, to_sql(self.timestamp.0)],
            )?;
        } else {
            for statement in [
                "DELETE FROM held_accounts WHERE user = ?1",
                "DELETE FROM held_rooms WHERE user = ?1",
            ] {
                self.connection.run(statement, [user])?;
            }
            self.resume_after_hold()?;
        }
        self.record_hold(author, hold, audit::about(user))?;
        Ok(Answer::done())
    }

    /// An owner need not be in a room to hold it. A deleted room is accepted while a hold covers it.
    pub(super) fn require_holdable(&mut self, room: RoomId) -> Result<(), CommandError> {
        if !self.cache.has_room(self.connection, room)?
            || room_kind::is_deleted(&self.cache.known_room(self.connection, room)?.key)
                && !(self.rules.has(Rule::HIDDEN_VERSIONS) && is_held(self.connection, room)?)
        {
            return Err(CommandRefusal::NoSuchRoom.into());
        }
        Ok(())
    }

    /// Completes the deletions that no other hold covers.
    pub(super) fn resume_after_hold(&self) -> rusqlite::Result<()> {
        resume_stopped_deletions(self.connection)?;
        self.start_release()
    }

    pub(super) fn record_hold(
        &self,
        author: UserId,
        hold: bool,
        about: AuditRecord,
    ) -> Result<(), StorageError> {
        let action = match hold {
            true => AuditAction::LegalHoldPlaced,
            false => AuditAction::LegalHoldLifted,
        };
        self.record(author, action, about)
    }
}
