//! Appoints and dismisses the managers of a room. Tests: tests/suite/features/rooms/managers.rs.

use proto::v1::{AuditAction, AuditRecord, SetManager, TopicEvent, room_event};
use rusqlite::params;

use crate::features::audit;
use crate::limits;
use crate::model::applied::Answer;
use crate::model::error::{CommandError, StorageError};
use crate::model::ids::{RoomId, UserId};
use crate::model::refusal::CommandRefusal;
use crate::shared::context::Context;
use crate::shared::{managers, room_controls};
use crate::storage::sql::Sql as _;

impl Context<'_> {
    /// Only a member can be appointed, so an admin outside of a private room gains no way into it.
    pub(crate) fn set_manager(
        &mut self,
        author: UserId,
        command: SetManager,
    ) -> Result<Answer, CommandError> {
        let room = self.overseen_room(author, command.room)?;
        let user = UserId(command.user);
        let before = managers::of(self.connection, self.rules, room)?;
        if command.manager {
            let is_member = self.cache.is_member(self.connection, room, user)?;
            let account = self.cache.account(self.connection, user)?;
            if !is_member || !account.is_some_and(|one| one.active && one.role.is_insider()) {
                return Err(CommandRefusal::ManagerInvalid.into());
            }
        }
        if before.contains(&user.0) == command.manager {
            return Ok(Answer::room_changed(room));
        }
        if command.manager && before.len() >= limits::MANAGERS_MAX {
            return Err(CommandRefusal::TooManyManagers.into());
        }
        self.change_manager(author, room, user, command.manager)?;
        let action = match command.manager {
            true => AuditAction::ManagerAppointed,
            false => AuditAction::ManagerDismissed,
        };
        let about = AuditRecord {
            room: room.0,
            ..audit::about(user)
        };
        self.record(author, action, about)?;
        Ok(Answer::room_changed(room))
    }

    /// Stores the change and tells the room. The caller checks permissions and writes the audit log entry.
    pub(crate) fn change_manager(
        &mut self,
        author: UserId,
        room: RoomId,
        user: UserId,
        is_manager: bool,
    ) -> Result<(), StorageError> {
        self.store_manager(room, user, is_manager)?;
        // A gateway of 1.1.0 fails at a new kind of event, but passes this one on as unchanged controls.
        let event = TopicEvent {
            topic: self.cache.known_room(self.connection, room)?.topic.clone(),
            controls: Some(room_controls::of(self.connection, room)?.unwrap_or_default()),
            manager: user.0,
            managers: managers::of(self.connection, self.rules, room)?,
            ..TopicEvent::default()
        };
        self.emit_room_event(room, author, room_event::Kind::Topic(event))?;
        Ok(())
    }

    pub(super) fn store_manager(
        &self,
        room: RoomId,
        user: UserId,
        is_manager: bool,
    ) -> rusqlite::Result<()> {
        let statement = match is_manager {
            true => "INSERT OR IGNORE INTO room_managers (room, user) VALUES (?1, ?2)",
            false => "DELETE FROM room_managers WHERE room = ?1 AND user = ?2",
        };
        self.connection.run(statement, params![room, user])
    }
}
