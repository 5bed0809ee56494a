//! A purge deletes the rooms, direct rooms and custom emoji that an erased account created.
//!
//! No index leads from an account to the rooms that it created, so the job scans all rooms, a bounded number
//! per step. A step only marks a room as deleted, and deleted_rooms.rs then empties it.
//! Tests: tests/suite/features/retention/purges.rs.

use rusqlite::{Connection, params};

use crate::features::retention::removals::Removed;
use crate::limits;
use crate::model::error::CommandError;
use crate::model::ids::{FileId, RoomId, UserId, from_sql, to_sql};
use crate::shared::context::Context;
use crate::shared::holds;
use crate::storage::import_keys::Imported;
use crate::storage::sql::Sql as _;

/// The next account with an unfinished purge, and the highest room id that the purge has examined.
pub(super) fn next_unfinished(connection: &Connection) -> rusqlite::Result<Option<(UserId, i64)>> {
    connection.find_row(
        "SELECT user, after_room FROM room_purges WHERE after_room IS NOT NULL ORDER BY user LIMIT 1",
        [],
        |row| Ok((UserId(from_sql(row.get(0)?)), row.get(1)?)),
    )
}

impl Context<'_> {
    /// Starts the purge. The scan begins after `general`, which must stay because every new account joins it.
    pub(super) fn start_purge(&self, user: UserId) -> rusqlite::Result<()> {
        self.connection.run(
            "INSERT OR REPLACE INTO room_purges (user, after_room, held_room) VALUES (?1, ?2, NULL)",
            params![user, RoomId::GENERAL],
        )
    }

    /// Takes the next step for one account, and returns whether any had steps left.
    pub(super) fn continue_purge(&mut self) -> Result<bool, CommandError> {
        let Some((user, after_room)) = next_unfinished(self.connection)? else {
            return Ok(false);
        };
        if !self.delete_next_emoji(user)? {
            self.delete_next_rooms(user, after_room)?;
        }
        Ok(true)
    }

    /// Deletes the next batch of the user's custom emoji, and returns whether there were any.
    fn delete_next_emoji(&mut self, user: UserId) -> Result<bool, CommandError> {
        let emoji: Vec<(String, i64)> = self.connection.rows(
            "SELECT name, file FROM emoji WHERE created_by = ?1 ORDER BY name LIMIT ?2",
            params![user, limits::EXPIRED_FILES_MAX as i64],
            |row| Ok((row.get(0)?, row.get(1)?)),
        )?;
        for (name, file) in &emoji {
            self.connection
                .run("DELETE FROM emoji WHERE name = ?1", [name])?;
            self.delete_placed_file(FileId(from_sql(*file)))?;
            self.team_changes.emoji = true;
        }
        Ok(!emoji.is_empty())
    }

    fn delete_next_rooms(&mut self, user: UserId, after_room: i64) -> Result<(), CommandError> {
        let until = after_room + limits::PURGE_EXAMINED_MAX;
        // Skip imported direct rooms: an import does not know who opened one, and records its first member.
        let rooms: Vec<RoomId> = self.connection.rows(
            "SELECT id FROM rooms r
             WHERE id > ?1 AND id <= ?2 AND id < 4294967295 AND created_by = ?3
               AND name_folded NOT LIKE '+!%'
               AND NOT (kind = 3 AND EXISTS (SELECT 1 FROM imported_names WHERE kind = ?4 AND id = r.id))
             ORDER BY id LIMIT ?5",
            params![
                after_room,
                until,
                user,
                Imported::Room as i64,
                limits::DELETED_ROOMS_MAX as i64
            ],
            |row| Ok(RoomId(from_sql(row.get(0)?))),
        )?;
        let erasures = Removed::Account(user).by(self.connection)?;
        let mut held = None;
        let is_account_held = holds::stops_erasure(self.connection, self.rules, user)?;
        for room in &rooms {
            if is_account_held || holds::stops_deletion(self.connection, self.rules, *room)? {
                held = held.or(Some(*room));
                continue;
            }
            // Rename a direct room first. Deletion makes it a private room, and erasing a member
            // would then leave that member's name in the room's name.
            if self.rename_direct_room(*room, Some("Deleted conversation"))? {
                self.note_erased_names(user)?;
            }
            self.mark_deleted(*room)?;
            if let Some((author, _)) = erasures.first() {
                self.record_removal(*author, Removed::Room(*room))?;
            }
            // The room may have been a default room, so gateways must reload the settings.
            self.team_changes.settings = true;
        }
        let examined = match rooms.get(limits::DELETED_ROOMS_MAX - 1) {
            Some(last) => to_sql(last.0),
            None => until,
        };
        let query = "SELECT 1 FROM rooms WHERE id > ?1 AND id < 4294967295";
        let has_more = self.connection.exists(query, [examined])?;
        self.connection.run(
            "UPDATE room_purges SET after_room = ?2, held_room = ifnull(held_room, ?3) WHERE user = ?1",
            params![user, has_more.then_some(examined), held],
        )?;
        Ok(self.connection.run(
            "DELETE FROM room_purges WHERE user = ?1 AND after_room IS NULL AND held_room IS NULL",
            [user],
        )?)
    }
}
