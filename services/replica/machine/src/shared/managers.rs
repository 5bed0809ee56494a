//! Reads who manages a room, and lets admins oversee rooms that they are not in.
//! `features/rooms/managers.rs` appoints managers.
//!
//! Must hold: every room can be managed. Managers can leave or lose their accounts, but an owner always remains,
//! and can appoint another member. Oversight never lets an admin read a private room, or add anyone to it.
//! Tests: tests/suite/features/rooms/managers.rs.

use rusqlite::{Connection, params};

use crate::model::error::{CommandError, StorageError};
use crate::model::ids::{RoomId, UserId, from_sql};
use crate::model::refusal::CommandRefusal;
use crate::model::room_kind;
use crate::model::rules::{Rule, Rules};
use crate::permissions::{Allowed, Exclusion};
use crate::shared::context::Context;
use crate::storage::sql::Sql as _;

/// The members who were appointed as managers, ascending. Their roles decide whether they can act.
/// Before [`Rule::MANAGERS`], the creator is the only one.
pub(crate) fn of(
    connection: &Connection,
    rules: Rules,
    room: RoomId,
) -> rusqlite::Result<Vec<u64>> {
    let query = match rules.has(Rule::MANAGERS) {
        true => {
            "SELECT g.user FROM room_managers g CROSS JOIN members m USING (room, user)
             WHERE g.room = ?1 ORDER BY g.user"
        }
        false => {
            "SELECT m.user FROM rooms r CROSS JOIN members m ON m.room = r.id AND m.user = r.created_by
             WHERE r.id = ?1 AND r.kind <> 3"
        }
    };
    connection.rows(query, [room], |row| row.get(0).map(from_sql))
}

/// Makes each creator who is still in their room its manager. Runs once, when [`Rule::MANAGERS`] takes effect.
pub(crate) fn adopt_earlier_state(connection: &Connection) -> rusqlite::Result<()> {
    connection.run(
        "INSERT INTO room_managers (room, user) SELECT r.id, r.created_by
         FROM rooms r CROSS JOIN members m ON m.room = r.id AND m.user = r.created_by WHERE r.kind <> 3",
        [],
    )
}

impl Context<'_> {
    pub(crate) fn is_manager(&mut self, user: UserId, room: RoomId) -> Result<bool, StorageError> {
        if !self.rules.has(Rule::MANAGERS) {
            return Ok(self.cache.known_room(self.connection, room)?.created_by == user);
        }
        let query = "SELECT 1 FROM room_managers WHERE room = ?1 AND user = ?2";
        Ok(self.connection.exists(query, params![room, user])?)
    }

    /// The room of a command, if the author may manage it as a member.
    pub(crate) fn managed_room(
        &mut self,
        author: UserId,
        room: u64,
    ) -> Result<RoomId, CommandError> {
        let room = self.permitted_room(author, room)?;
        self.require_role(author, Some(room))?;
        Ok(room)
    }

    /// Like [`Self::managed_room`], but an admin need not be a member.
    pub(crate) fn overseen_room(
        &mut self,
        author: UserId,
        room: u64,
    ) -> Result<RoomId, CommandError> {
        let id = RoomId(room);
        if !self.rules.has(Rule::MANAGERS)
            || !self.is_admin(author)?
            || !self.cache.has_room(self.connection, id)?
        {
            return self.managed_room(author, room);
        }
        let state = self.cache.known_room(self.connection, id)?;
        if !matches!(state.kind, room_kind::PUBLIC | room_kind::PRIVATE)
            || room_kind::is_deleted(&state.key)
        {
            return self.managed_room(author, room);
        }
        match state.archived && self.permission.excluded.contains(&Exclusion::Archived) {
            true => Err(CommandRefusal::RoomArchived.into()),
            false => Ok(id),
        }
    }

    pub(crate) fn is_admin(&mut self, user: UserId) -> Result<bool, StorageError> {
        Ok(Allowed::Admins.includes(self.known_account(user)?.role, false))
    }
}
