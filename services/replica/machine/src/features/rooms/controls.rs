//! Commands that restrict a room: who may post, which group it follows, and who can see it.
//!
//! Tests: tests/suite/features/rooms/controls.rs.

use prost::Message as _;
use proto::v1::{
    AuditAction, AuditRecord, ChangeRoomControls, ConvertToPrivate, RoomControls, TopicEvent,
    room_event,
};
use rusqlite::params;

use crate::features::sessions::revocation::revoke_invitations_to;
use crate::features::{audit, settings};
use crate::limits;
use crate::model::applied::Answer;
use crate::model::error::{CommandError, StorageError};
use crate::model::ids::{RoomId, UserId};
use crate::model::refusal::CommandRefusal;
use crate::model::room_kind;
use crate::model::rules::Rule;
use crate::shared::context::Context;
use crate::shared::room_controls;
use crate::storage::sql::Sql as _;

impl Context<'_> {
    pub(crate) fn change_room_controls(
        &mut self,
        author: UserId,
        command: ChangeRoomControls,
    ) -> Result<Answer, CommandError> {
        let room = self.managed_room(author, command.room)?;
        let before = room_controls::of(self.connection, room)?.unwrap_or_default();
        let controls = RoomControls {
            announcement: command.announcement.unwrap_or(before.announcement),
            allow_replies: command.allow_replies.unwrap_or(before.allow_replies),
            restrict_mentions: command
                .restrict_mentions
                .unwrap_or(before.restrict_mentions),
            exempt: match command.exempt {
                Some(exempt) => self.valid_exemptions(room, exempt.ids, &before.exempt)?,
                None => before.exempt.clone(),
            },
            group: command.group.unwrap_or(before.group),
            creator: before.creator,
        };
        if controls == before {
            return Ok(Answer::room_changed(room));
        }
        let group = match controls.group == before.group {
            true => String::new(),
            false => self.follow_group(author, room, controls.group)?,
        };
        self.connection.run(
            "INSERT OR REPLACE INTO room_controls (room, controls) VALUES (?1, ?2)",
            params![room, controls.encode_to_vec()],
        )?;
        let state = self.cache.room_mut(self.connection, room)?;
        state.has_controls = true;
        let event = TopicEvent {
            topic: state.topic.clone(),
            controls: room_controls::of(self.connection, room)?,
            ..TopicEvent::default()
        };
        let first_effect = self.effects.len();
        self.emit_room_event(room, author, room_event::Kind::Topic(event))?;
        let changed = AuditRecord {
            group,
            ..audit::in_room(room)
        };
        self.record(author, AuditAction::RoomControlsChanged, changed)?;
        self.sync_group_rooms(first_effect)?;
        Ok(Answer::room_changed(room))
    }

    /// Validates the users who are exempt from the room's restrictions. Guests can read the list,
    /// so only members of the room may be added.
    fn valid_exemptions(
        &mut self,
        room: RoomId,
        mut users: Vec<u64>,
        before: &[u64],
    ) -> Result<Vec<u64>, CommandError> {
        if users.len() > limits::EXEMPT_MEMBERS_MAX {
            return Err(CommandRefusal::ExemptInvalid.into());
        }
        for user in &users {
            if !before.contains(user)
                && !self.cache.is_member(self.connection, room, UserId(*user))?
            {
                return Err(CommandRefusal::ExemptInvalid.into());
            }
        }
        users.sort_unstable();
        users.dedup();
        Ok(users)
    }

    pub(crate) fn convert_to_private(
        &mut self,
        author: UserId,
        command: ConvertToPrivate,
    ) -> Result<Answer, CommandError> {
        let room = self.managed_room(author, command.room)?;
        if room == RoomId::GENERAL {
            return Err(CommandRefusal::GeneralStaysPublic.into());
        }
        let state = self.cache.known_room(self.connection, room)?;
        if state.kind == room_kind::PRIVATE {
            return Ok(Answer::room_changed(room));
        }
        // Nobody could ever open or delete an empty private room.
        if state.members == 0 {
            return Err(CommandRefusal::NotMember.into());
        }
        let event = TopicEvent {
            topic: state.topic.clone(),
            made_private: true,
            ..TopicEvent::default()
        };
        self.store_private(room, room_kind::private_key(room))?;
        self.emit_room_event(room, author, room_event::Kind::Topic(event))?;
        self.record(author, AuditAction::RoomMadePrivate, audit::in_room(room))?;
        Ok(Answer::room_changed(room))
    }

    /// Makes the room private. `key` replaces its `name_folded`, which frees its name for other
    /// rooms.
    pub(crate) fn store_private(&mut self, room: RoomId, key: String) -> Result<(), StorageError> {
        self.connection.run(
            "UPDATE rooms SET kind = ?2, name_folded = ?3 WHERE id = ?1",
            params![room, room_kind::PRIVATE, key],
        )?;
        let state = self.cache.room_mut(self.connection, room)?;
        (state.kind, state.key) = (room_kind::PRIVATE, key);
        if self.rules.has(Rule::DEPENDENT_GRANTS) {
            // Their links were shared when everyone in the team could read the room.
            revoke_invitations_to(self.connection, self.rules, room, self.timestamp.0)?;
        }
        // Remove it from the default rooms, or new accounts would still join it.
        let mut team = settings::rows::read(self.connection)?;
        team.default_rooms.retain(|id| *id != room.0);
        Ok(settings::rows::write(self.connection, &team)?)
    }
}
