//! Deletes a room with its messages, files and webhooks.
//!
//! The command frees the name, and blocks all further reads and commands in the room. A room can
//! have any number of members and messages, so `ExpireMessages` removes them in bounded steps. A
//! query that finds rooms through `members` must therefore skip deleted rooms, whose `name_folded`
//! begins with `+!`.
//! Tests: tests/suite/features/rooms/deletion.rs.

use proto::v1::{AuditAction, AuditRecord, DeleteRoom};
use rusqlite::{Connection, params};

use crate::features::audit;
use crate::features::retention::commands::Portion;
use crate::features::retention::removals::Removed;
use crate::limits;
use crate::model::applied::Answer;
use crate::model::error::{CommandError, StorageError};
use crate::model::ids::{RoomId, UserId, from_sql};
use crate::model::refusal::CommandRefusal;
use crate::model::roles::Role;
use crate::model::room_kind;
use crate::model::rules::Rule;
use crate::shared::context::Context;
use crate::shared::holds;
use crate::storage::sql::Sql as _;

/// The members that one step removes. Each removal emits an event, and one event is reserved for
/// removing the author of `DeleteRoom`.
const MEMBERS_PER_STEP: usize = limits::COMMAND_EFFECTS_MAX - 1;

pub(super) fn are_unfinished(connection: &Connection) -> rusqlite::Result<bool> {
    let room: Option<i64> = connection.value("SELECT min(room) FROM room_deletions", [])?;
    Ok(room.is_some())
}

impl Context<'_> {
    pub(crate) fn delete_room(
        &mut self,
        author: UserId,
        command: &DeleteRoom,
    ) -> Result<Answer, CommandError> {
        let room = self.managed_room(author, command.room)?;
        if room == RoomId::GENERAL {
            return Err(CommandRefusal::GeneralStaysPublic.into());
        }
        let is_held = holds::stops_deletion(self.connection, self.rules, room)?;
        let state = self.cache.known_room(self.connection, room)?;
        let is_confirmed = state.name == command.name;
        // A request with a wrong name deletes nothing, so it must not reveal whether a member is on hold.
        if is_held && (is_confirmed || !self.rules.has(Rule::LEGAL_HOLDS)) {
            return Err(CommandRefusal::RoomOnHold.into());
        }
        if !is_confirmed {
            return Err(CommandRefusal::RoomNameUnconfirmed.into());
        }
        // Every admin reads the audit log, including those who must not learn a private room's name.
        let detail = match state.kind {
            room_kind::PUBLIC => state.name.clone(),
            _ => String::new(),
        };
        self.mark_deleted(room)?;
        self.record_removal(author, Removed::Room(room))?;
        if self.cache.is_member(self.connection, room, author)? {
            self.leave_deleted_room(room, author)?;
        }
        self.remove_next_members(room, MEMBERS_PER_STEP)?;
        let deleted = AuditRecord {
            detail,
            ..audit::in_room(room)
        };
        self.record(author, AuditAction::RoomDeleted, deleted)?;
        Ok(Answer::room_changed(room))
    }

    /// Marks the room as deleted, without an event. A direct room becomes private, so that its members can
    /// open a new one.
    pub(super) fn mark_deleted(&mut self, room: RoomId) -> Result<(), StorageError> {
        let state = self.cache.room_mut(self.connection, room)?;
        (state.archived, state.has_controls) = (true, false);
        self.store_private(room, room_kind::deleted_key(room))?;
        self.deactivate_webhook_bots(room)?;
        for statement in [
            "UPDATE rooms SET archived = 1 WHERE id = ?1",
            "DELETE FROM hooks WHERE room = ?1",
            "DELETE FROM outgoing_hooks WHERE room = ?1",
            "DELETE FROM room_controls WHERE room = ?1",
            "DELETE FROM followed_groups WHERE room = ?1",
            "DELETE FROM room_retention WHERE room = ?1 AND hold = 0",
            "UPDATE room_retention SET days = 0 WHERE room = ?1",
            "INSERT INTO room_deletions (room) VALUES (?1)",
        ] {
            self.connection.run(statement, [room])?;
        }
        Ok(())
    }

    /// Takes the next step for the deleted rooms, and returns whether any had steps left.
    pub(super) fn continue_room_deletion(&mut self) -> Result<bool, CommandError> {
        let rooms_max = match self.rules.has(Rule::ROOM_PURGES) {
            true => limits::DELETED_ROOMS_MAX as i64,
            false => 1,
        };
        // Remove the members of all deleted rooms first, so that they do not wait for another room's
        // messages.
        let occupied = self.connection.rows(
            "SELECT room FROM room_deletions
             WHERE EXISTS (SELECT 1 FROM members m WHERE m.room = room_deletions.room)
             ORDER BY room LIMIT ?1",
            [rooms_max],
            |row| Ok(RoomId(from_sql(row.get(0)?))),
        )?;
        let mut left = MEMBERS_PER_STEP;
        for room in &occupied {
            left -= self.remove_next_members(*room, left)?;
        }
        if !occupied.is_empty() {
            return Ok(true);
        }
        let rooms = self.connection.rows(
            "SELECT room FROM room_deletions ORDER BY room LIMIT ?1",
            [rooms_max],
            |row| Ok(RoomId(from_sql(row.get(0)?))),
        )?;
        let mut portion = Portion::default();
        for room in &rooms {
            if !portion.is_full() && !portion.add_due(self.connection, *room, u64::MAX)? {
                self.connection
                    .run("DELETE FROM room_deletions WHERE room = ?1", [room])?;
            }
        }
        self.expire(portion)?;
        Ok(!rooms.is_empty())
    }

    /// Deactivates the bots of the room's webhooks. They have no session to revoke, so this emits
    /// no events.
    fn deactivate_webhook_bots(&mut self, room: RoomId) -> Result<(), StorageError> {
        for bot in self.connection.rows(
            "SELECT user FROM hooks WHERE room = ?1 UNION ALL SELECT user FROM outgoing_hooks WHERE room = ?1",
            [room],
            |row| Ok(UserId(from_sql(row.get(0)?))),
        )? {
            // Check the role: under older rules the bot could get another role, and even become the
            // last owner.
            let account = self.known_account(bot)?;
            if account.active && account.role == Role::Bot {
                self.mark_active(bot, false)?;
            }
        }
        Ok(())
    }

    /// Removes up to `most` members, and returns how many it removed.
    fn remove_next_members(&mut self, room: RoomId, most: usize) -> Result<usize, StorageError> {
        let members = self.connection.rows(
            "SELECT user FROM members WHERE room = ?1 ORDER BY user LIMIT ?2",
            params![room, most as i64],
            |row| Ok(UserId(from_sql(row.get(0)?))),
        )?;
        for user in &members {
            self.leave_deleted_room(room, *user)?;
        }
        Ok(members.len())
    }

    fn leave_deleted_room(&mut self, room: RoomId, user: UserId) -> Result<(), StorageError> {
        self.connection.run(
            "DELETE FROM saved_messages WHERE user = ?1 AND room = ?2",
            params![user, room],
        )?;
        if self.rules.has(Rule::HIDDEN_VERSIONS) {
            self.extend_hold(room, user)?;
        }
        self.end_membership(room, user)
    }
}
