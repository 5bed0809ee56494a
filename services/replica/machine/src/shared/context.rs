//! The entry that is being applied. Every command is a method of [`Context`].

use paxos::ids::{Slot, Timestamp};
use proto::v1::{Done, Effect, Outcome, RoomChanged, TeamChanges, outcome};
use rusqlite::Connection;

use crate::model::applied::FileChange;
use crate::model::ids::{EventId, RoomId, UserId};
use crate::model::rules::Rules;
use crate::permissions::Permission;
use crate::storage::cache::Cache;
use crate::storage::statements::HotStatements;

/// What the commands of an entry share. It lives as long as the entry is applied.
pub(crate) struct Context<'a> {
    /// Has an open transaction.
    pub(crate) connection: &'a Connection,
    pub(crate) statements: HotStatements<'a>,
    /// Outlives the entry: rows as the open transaction would read them.
    pub(crate) cache: &'a mut Cache,
    pub(crate) slot: Slot,
    pub(crate) timestamp: Timestamp,
    pub(crate) rules: Rules,
    /// Of the current command.
    pub(crate) permission: Permission,
    /// Its position in the batch.
    pub(crate) index: usize,
    /// The client's; empty if unknown.
    pub(crate) address: String,
    /// The effects of this slot so far. Their number is the ordinal of the next one.
    pub(crate) effects: Vec<Effect>,
    pub(crate) file_changes: Vec<FileChange>,
    /// As in [`crate::AppliedEntry`].
    pub(crate) jobs_changed: bool,
    pub(crate) team_changes: TeamChanges,
}

/// The successful result of a command.
#[derive(Debug)]
pub(crate) struct Answer {
    pub(crate) result: outcome::Result,
    /// The event of a posted message. The answer to a retry is read from it.
    pub(crate) event: Option<EventId>,
}

impl Answer {
    pub(crate) fn done() -> Self {
        outcome::Result::Done(Done {}).into()
    }

    pub(crate) fn room_changed(room: RoomId) -> Self {
        outcome::Result::RoomChanged(RoomChanged { room: room.0 }).into()
    }
}

impl From<outcome::Result> for Answer {
    fn from(result: outcome::Result) -> Self {
        Self {
            result,
            event: None,
        }
    }
}

/// `duplicate`: the command was applied before, at `slot`.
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
