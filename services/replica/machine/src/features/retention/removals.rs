//! Records who deleted a room or erased an account, for exports. A legal hold can outlast the audit log's entry.

use rusqlite::{Connection, params};

use crate::model::ids::{RoomId, UserId, from_sql, to_sql};
use crate::model::rules::Rule;
use crate::shared::context::Context;
use crate::storage::sql::Sql as _;

#[derive(Clone, Copy)]
pub(crate) enum Removed {
    Room(RoomId),
    Account(UserId),
}

impl Removed {
    const fn key(self) -> (RoomId, UserId) {
        match self {
            Self::Room(room) => (room, UserId(0)),
            Self::Account(user) => (RoomId(0), user),
        }
    }

    /// Who removed it and when, newest first. An account can be erased again, with its messages or rooms.
    pub(crate) fn by(self, connection: &Connection) -> rusqlite::Result<Vec<(UserId, u64)>> {
        connection.rows(
            "SELECT author, at_ms FROM removals WHERE room = ?1 AND user = ?2 ORDER BY slot DESC LIMIT 10",
            self.key(),
            |row| Ok((UserId(from_sql(row.get(0)?)), from_sql(row.get(1)?))),
        )
    }
}

impl Context<'_> {
    pub(super) fn record_removal(&self, author: UserId, removed: Removed) -> rusqlite::Result<()> {
        if !self.rules.has(Rule::HIDDEN_VERSIONS) {
            return Ok(());
        }
        let (room, user) = removed.key();
        self.connection.run(
            "INSERT OR IGNORE INTO removals (room, user, slot, author, at_ms) VALUES (?1, ?2, ?3, ?4, ?5)",
            params![room, user, to_sql(self.slot.0), author, to_sql(self.timestamp.0)],
        )
    }
}
