//! Deletes the hidden versions that no legal hold covers any more, in bounded steps.
//! Tests: tests/suite/features/retention/hidden_versions.rs.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use proto::v1::{RoomEvent, room_event};
use rusqlite::Connection;

use crate::limits;
use crate::model::error::StorageError;
use crate::model::ids::{FileId, RoomId, UserId, from_sql};
use crate::shared::context::Context;
use crate::storage::encoded;
use crate::storage::sql::Sql as _;

/// The id of the last version that was examined. `None` if there is nothing to do.
pub(super) fn position(connection: &Connection) -> rusqlite::Result<Option<i64>> {
    connection.find_value("SELECT after FROM hold_release WHERE id = 1", [])
}

impl Context<'_> {
    pub(super) fn start_release(&self) -> rusqlite::Result<()> {
        self.connection.run(
            "INSERT OR REPLACE INTO hold_release (id, after)
             SELECT 1, 0 WHERE (SELECT min(id) FROM hidden_versions) IS NOT NULL",
            [],
        )
    }

    /// Takes the next step, and returns whether there was one.
    pub(super) fn continue_release(&mut self) -> Result<bool, StorageError> {
        let Some(mut after) = position(self.connection)? else {
            return Ok(false);
        };
        let versions: Vec<(i64, i64, i64)> = self.connection.rows(
            "SELECT id, room, author FROM hidden_versions WHERE id > ?1 ORDER BY id LIMIT ?2",
            [after, limits::EXPIRED_MESSAGES_MAX as i64],
            |row| row.try_into(),
        )?;
        if versions.is_empty() {
            self.connection
                .run("DELETE FROM hold_release WHERE id = 1", [])?;
        }
        let (mut rooms, mut files, mut has_deleted) = (BTreeMap::new(), 0, false);
        for (id, room, author) in versions {
            let keep = match rooms.entry(room) {
                Entry::Occupied(known) => *known.get(),
                Entry::Vacant(new) => *new.insert(self.keep_in(RoomId(from_sql(room)))?),
            };
            if !keep.covers(self.connection, UserId(from_sql(author)))? {
                files += self.delete_hidden(id)?;
                has_deleted = true;
            }
            after = id;
            if files >= limits::EXPIRED_FILES_MAX {
                break;
            }
        }
        if has_deleted {
            self.note_discarded_text()?;
        }
        self.connection
            .run("UPDATE hold_release SET after = ?1 WHERE id = 1", [after])?;
        Ok(true)
    }

    /// Deletes a version with its hidden files. Returns the number of its files.
    fn delete_hidden(&mut self, id: i64) -> Result<usize, StorageError> {
        let query = "SELECT event FROM hidden_versions WHERE id = ?1";
        let version: Option<RoomEvent> = encoded::read(self.connection, query, [id])?;
        self.connection
            .run("DELETE FROM hidden_versions WHERE id = ?1", [id])?;
        let Some(room_event::Kind::Message(message)) = version.and_then(|event| event.kind) else {
            return Ok(0);
        };
        for file in &message.files {
            self.delete_placed_file(FileId(file.file))?;
        }
        Ok(message.files.len())
    }
}
