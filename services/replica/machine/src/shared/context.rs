//! The entry that is being applied. Every command is a method of [`Context`].

use paxos::ids::{Slot, Timestamp};
use proto::v1::{Effect, HourlyLimits, Outcome, TeamChanges, outcome};
use rusqlite::Connection;

use crate::model::applied::FileChange;
use crate::model::error::{CommandError, StorageError};
use crate::model::ids::{UserId, from_sql, next};
use crate::model::refusal::CommandRefusal;
use crate::model::rules::Rules;
use crate::permissions::Permission;
use crate::storage::cache::{Account, Cache};
use crate::storage::restores;
use crate::storage::sql::Sql as _;
use crate::storage::statements::HotStatements;

/// What the commands of an entry share. It lives as long as the entry is applied.
pub(crate) struct Context<'a> {
    /// The connection that writes the state, with an open transaction.
    pub(crate) connection: &'a Connection,
    pub(crate) statements: HotStatements<'a>,
    /// Cached rows, as the open transaction would read them. The cache outlives the entry.
    pub(crate) cache: &'a mut Cache,
    pub(crate) slot: Slot,
    /// The log's time, which dates events. It comes from a clock that may be wrong.
    pub(crate) timestamp: Timestamp,
    /// The time by which to delete, send or end something: see [`crate::LogTime`].
    pub(crate) confirmed_ms: u64,
    pub(crate) rules: Rules,
    /// The permission that the current command needs.
    pub(crate) permission: Permission,
    /// The current command's position in the batch.
    pub(crate) index: usize,
    /// The IP address of the current command's client; empty if unknown.
    pub(crate) address: String,
    pub(crate) hourly_limits: HourlyLimits,
    /// The effects of this slot so far. Their number is the ordinal of the next one.
    pub(crate) effects: Vec<Effect>,
    pub(crate) file_changes: Vec<FileChange>,
    /// As in [`crate::AppliedEntry`].
    pub(crate) jobs_changed: bool,
    pub(crate) team_changes: TeamChanges,
}

/// Builds a command's outcome. If `duplicate` is set, the command was applied before, at `slot`.
pub(crate) fn command_outcome(
    cid: &[u8],
    author: UserId,
    slot: Slot,
    duplicate: bool,
    result: outcome::Result,
) -> Outcome {
    Outcome {
        cid: cid.to_vec(),
        author: author.0,
        slot: slot.0,
        duplicate,
        result: Some(result),
    }
}

impl Context<'_> {
    /// The highest id plus one, in this cluster's range. Rows are never deleted, so no id is assigned twice.
    pub(crate) fn next_id(&self, query: &'static str) -> Result<u64, StorageError> {
        let highest: Option<i64> = self.connection.value(query, [])?;
        let (first, _) = restores::latest(self.connection)?;
        Ok(next(highest.map_or(0, from_sql))?.max(first))
    }

    /// The author's name for an event. The caller has checked that the account exists.
    pub(crate) fn author_name(&mut self, user: UserId) -> Result<String, StorageError> {
        self.known_account(user).map(|account| account.name.clone())
    }

    /// An account that must exist, because a check or another row says so.
    pub(crate) fn known_account(&mut self, user: UserId) -> Result<&mut Account, StorageError> {
        self.cache
            .account(self.connection, user)?
            .ok_or_else(|| StorageError::Damaged(format!("{user} has no row but is referred to")))
    }

    /// An account that a command refers to. Rejects the command if there is no such account.
    pub(crate) fn other_account(&mut self, user: UserId) -> Result<&mut Account, CommandError> {
        self.cache
            .account(self.connection, user)?
            .ok_or(CommandError::Refused(CommandRefusal::NoSuchPerson))
    }
}
