//! Records when each account was last active.
//!
//! Only an account's first activity in each clock hour is written. Later activity is checked against the
//! cached account and runs no SQL.

use proto::v1::command::Body;
use proto::v1::outcome;
use rusqlite::params;

use crate::model::applied::Answer;
use crate::model::error::StorageError;
use crate::model::ids::{UserId, to_sql};
use crate::model::rules::Rule;
use crate::shared::context::Context;
use crate::storage::sql::Sql as _;

pub(super) const HOUR_MS: u64 = 60 * 60 * 1000;

/// Whether the command counts as activity. Signing in, reading and writing do; imports and scheduled messages
/// do not.
pub(crate) const fn is_activity(body: &Body) -> bool {
    matches!(
        body,
        Body::CreateAccount(_)
            | Body::CreateSession(_)
            | Body::StartSession(_)
            | Body::PostMessage(_)
            | Body::JoinHuddle(_)
            | Body::AddReaction(_)
            | Body::MarkRead(_)
            | Body::MarkRoomsRead(_)
            | Body::MarkThreadRead(_)
    )
}

impl Context<'_> {
    pub(crate) fn record_activity(
        &mut self,
        author: UserId,
        answer: &Answer,
    ) -> Result<(), StorageError> {
        if !self.rules.has(Rule::LAST_ACTIVITY) {
            return Ok(());
        }
        let user = match &answer.result {
            outcome::Result::AccountCreated(created) => UserId(created.user),
            _ => author,
        };
        let now_ms = self.timestamp.0;
        let account = self.known_account(user)?;
        if now_ms / HOUR_MS != account.active_ms / HOUR_MS {
            account.active_ms = now_ms;
            self.connection.run(
                "INSERT OR REPLACE INTO last_activity (user, active_ms) VALUES (?1, ?2)",
                params![user, to_sql(now_ms)],
            )?;
        }
        Ok(())
    }
}
