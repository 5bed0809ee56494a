//! Commands that manage a room: name, topic, archiving.
//!
//! Must hold: each change is an event of the room. For accounts outside of a private room, every
//! command fails as for a room that does not exist, except for an admin's oversight (shared/managers.rs).
//! Tests: tests/suite/features/rooms.rs.

use proto::v1::{
    ArchiveRoom, ArchivedEvent, AuditAction, RenameRoom, RenamedEvent, SetTopic, TopicEvent,
    room_event,
};
use rusqlite::params;

use crate::features::audit;
use crate::model::applied::Answer;
use crate::model::error::CommandError;
use crate::model::ids::{RoomId, UserId};
use crate::model::refusal::CommandRefusal;
use crate::model::room_kind;
use crate::model::rules::Rule;
use crate::shared::context::Context;
use crate::storage::sql::Sql as _;
use crate::{limits, names};

impl Context<'_> {
    pub(crate) fn rename_room(
        &mut self,
        author: UserId,
        command: &RenameRoom,
    ) -> Result<Answer, CommandError> {
        let name = names::room(&command.name, self.rules)?;
        let room = self.overseen_room(author, command.room)?;
        let state = self.cache.room_mut(self.connection, room)?;
        if state.name == name.text {
            return Ok(Answer::room_changed(room));
        }
        let key = match state.kind {
            room_kind::PRIVATE => room_kind::private_key(room),
            _ => {
                self.require_free_name(&name, room)?;
                name.folded
            }
        };
        self.connection.run(
            "UPDATE rooms SET name = ?2, name_folded = ?3 WHERE id = ?1",
            params![room, name.text, key],
        )?;
        let state = self.cache.room_mut(self.connection, room)?;
        state.key = key;
        let former = std::mem::replace(&mut state.name, name.text.clone());
        if self.rules.has(Rule::FORMER_ROOM_NAMES) {
            self.store_former_name(room, &former)?;
            self.record(author, AuditAction::RoomRenamed, audit::in_room(room))?;
        }
        let renamed = RenamedEvent { name: name.text };
        self.emit_room_event(room, author, room_event::Kind::Renamed(renamed))?;
        Ok(Answer::room_changed(room))
    }

    pub(crate) fn set_topic(
        &mut self,
        author: UserId,
        command: &SetTopic,
    ) -> Result<Answer, CommandError> {
        let topic = command.topic.trim();
        let is_long = topic.chars().nth(limits::TOPIC_CHARS_MAX).is_some();
        if is_long || topic.chars().any(char::is_control) {
            return Err(CommandRefusal::TopicInvalid.into());
        }
        let room = self.managed_room(author, command.room)?;
        self.require_may_post(author, room, false)?;
        let state = self.cache.room_mut(self.connection, room)?;
        if state.topic == topic {
            return Ok(Answer::room_changed(room));
        }
        topic.clone_into(&mut state.topic);
        self.connection.run(
            "UPDATE rooms SET topic = ?2 WHERE id = ?1",
            params![room, topic],
        )?;
        let topic = topic.to_owned();
        let event = room_event::Kind::Topic(TopicEvent {
            topic,
            ..TopicEvent::default()
        });
        self.emit_room_event(room, author, event)?;
        Ok(Answer::room_changed(room))
    }

    pub(crate) fn archive_room(
        &mut self,
        author: UserId,
        command: ArchiveRoom,
    ) -> Result<Answer, CommandError> {
        let room = self.overseen_room(author, command.room)?;
        if room == RoomId::GENERAL {
            // New accounts join `general`, so it cannot be archived.
            return Err(CommandRefusal::DefaultRoom.into());
        }
        let archived = command.archived;
        let state = self.cache.room_mut(self.connection, room)?;
        if state.archived == archived {
            return Ok(Answer::room_changed(room));
        }
        state.archived = archived;
        self.connection.run(
            "UPDATE rooms SET archived = ?2 WHERE id = ?1",
            params![room, archived],
        )?;
        let event = room_event::Kind::Archived(ArchivedEvent { archived });
        self.emit_room_event(room, author, event)?;
        let action = match archived {
            true => AuditAction::RoomArchived,
            false => AuditAction::RoomReopened,
        };
        self.record(author, action, audit::in_room(room))?;
        Ok(Answer::room_changed(room))
    }

    /// Rejects a name that another public room has.
    pub(crate) fn require_free_name(
        &mut self,
        name: &names::Name,
        room: RoomId,
    ) -> Result<(), CommandError> {
        let is_reserved = name.folded == room_kind::CLUSTER_NAME && self.has_cluster_room()?;
        let is_taken = self.connection.exists(
            "SELECT 1 FROM rooms WHERE name_folded = ?1 AND id <> ?2",
            params![name.folded, room],
        )?;
        if is_reserved || is_taken {
            return Err(CommandRefusal::RoomNameTaken.into());
        }
        Ok(())
    }
}
