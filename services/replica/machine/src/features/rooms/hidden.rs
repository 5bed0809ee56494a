//! Direct rooms that a user has removed from the sidebar.
//!
//! A direct room cannot be left, so hiding changes no access. The room returns with the next message of anyone
//! whom the user has not blocked. Tests: tests/suite/features/rooms/blocks.rs.

use proto::v1::{HideRoom, MarkRead};
use rusqlite::{Connection, params};

use crate::model::applied::Answer;
use crate::model::error::{CommandError, StorageError};
use crate::model::ids::{RoomId, UserId, from_sql};
use crate::model::refusal::CommandRefusal;
use crate::model::room_kind;
use crate::shared::blocking::has_blocked;
use crate::shared::context::Context;
use crate::storage::sql::Sql as _;

use super::room_settings::is_hidden;

impl Context<'_> {
    pub(crate) fn hide_room(
        &mut self,
        author: UserId,
        command: HideRoom,
    ) -> Result<Answer, CommandError> {
        let room = self.permitted_room(author, command.room)?;
        if self.cache.known_room(self.connection, room)?.kind != room_kind::DIRECT {
            return Err(CommandRefusal::NotHideable.into());
        }
        if command.hidden {
            let everything = MarkRead {
                room: room.0,
                seq: u64::MAX,
                unread: false,
            };
            self.mark_read(author, &everything)?;
            self.mark_threads_read(author, room)?;
        }
        self.set_hidden(author, room, command.hidden)?;
        Ok(Answer::room_changed(room))
    }

    /// Shows a direct room again to the members who have hidden it, after a message of `author`.
    pub(crate) fn show_after_message(
        &mut self,
        room: RoomId,
        author: UserId,
    ) -> Result<(), StorageError> {
        if self.cache.known_room(self.connection, room)?.kind != room_kind::DIRECT {
            return Ok(());
        }
        for user in hidden_by(self.connection, room)? {
            if !has_blocked(self.connection, user, author)? {
                self.set_hidden(user, room, false)?;
            }
        }
        Ok(())
    }

    pub(super) fn set_hidden(
        &mut self,
        user: UserId,
        room: RoomId,
        hidden: bool,
    ) -> Result<(), StorageError> {
        if is_hidden(self.connection, user, room)? == hidden {
            return Ok(());
        }
        let statement = match hidden {
            true => "INSERT INTO hidden_rooms (user, room) VALUES (?1, ?2)",
            false => "DELETE FROM hidden_rooms WHERE user = ?1 AND room = ?2",
        };
        self.connection.run(statement, params![user, room])?;
        self.announce_room_settings(user, room)
    }
}

fn hidden_by(connection: &Connection, room: RoomId) -> rusqlite::Result<Vec<UserId>> {
    connection.rows(
        "SELECT user FROM hidden_rooms WHERE room = ?1 ORDER BY user",
        [room],
        |row| Ok(UserId(from_sql(row.get(0)?))),
    )
}
