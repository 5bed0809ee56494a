//! Commands that manage a room: members, name, topic, archiving.
//!
//! Must hold: each change is an event of the room. For accounts outside of a private room, every
//! command fails as for a room that does not exist (permissions.rs). Tests:
//! tests/suite/features/rooms.rs.

use proto::v1::{
    AddMember, AddedEvent, ArchiveRoom, ArchivedEvent, AuditAction, AuditRecord, RemoveMember,
    RemovedEvent, RenameRoom, RenamedEvent, SetTopic, TopicEvent, room_event,
};
use rusqlite::params;

use crate::features::audit;
use crate::model::applied::Answer;
use crate::model::error::CommandError;
use crate::model::ids::{RoomId, UserId};
use crate::model::refusal::CommandRefusal;
use crate::model::room_kind;
use crate::permissions::Allowed;
use crate::shared::context::Context;
use crate::shared::hourly_limits::Counted;
use crate::storage::sql::Sql as _;
use crate::{limits, names};

impl Context<'_> {
    pub(crate) fn add_member(
        &mut self,
        author: UserId,
        command: AddMember,
    ) -> Result<Answer, CommandError> {
        let room = self.managed_room(author, command.room)?;
        let user = UserId(command.user);
        if !self.can_see_account(author, user)? {
            return Err(CommandRefusal::NoSuchPerson.into());
        }
        if !self.cache.is_member(self.connection, room, user)? {
            if !Allowed::Moderators.includes(self.known_account(author)?.role, false) {
                self.require_not_blocked_by(author, user)?;
            }
            self.count_hourly(author, Counted::Members, 1)?;
            self.skip_messages_of_suspended_hooks()?;
            let added = AddedEvent { by: author.0 };
            self.insert_membership(room, user, Some(room_event::Kind::Added(added)))?;
        }
        Ok(Answer::room_changed(room))
    }

    pub(crate) fn remove_member(
        &mut self,
        author: UserId,
        command: RemoveMember,
    ) -> Result<Answer, CommandError> {
        let room = self.managed_room(author, command.room)?;
        let user = UserId(command.user);
        if !self.cache.is_member(self.connection, room, user)? {
            return Err(CommandRefusal::NoSuchPerson.into());
        }
        let removed = RemovedEvent { by: author.0 };
        self.delete_membership(room, user, room_event::Kind::Removed(removed))?;
        let removed = AuditRecord {
            room: room.0,
            ..audit::about(user)
        };
        self.record(author, AuditAction::MemberRemoved, removed)?;
        Ok(Answer::room_changed(room))
    }

    pub(crate) fn rename_room(
        &mut self,
        author: UserId,
        command: &RenameRoom,
    ) -> Result<Answer, CommandError> {
        let name = names::room(&command.name, self.rules)?;
        let room = self.managed_room(author, command.room)?;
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
        (state.name, state.key) = (name.text.clone(), key);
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
        let room = self.managed_room(author, command.room)?;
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

    /// The room of a command, if the author may manage it.
    pub(crate) fn managed_room(
        &mut self,
        author: UserId,
        room: u64,
    ) -> Result<RoomId, CommandError> {
        let room = self.permitted_room(author, room)?;
        self.require_role(author, Some(room))?;
        Ok(room)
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
