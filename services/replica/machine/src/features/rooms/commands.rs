//! Commands with which users create, join and leave rooms, and the membership rows behind them.

use proto::v1::{
    CreateRoom, CreatedEvent, JoinRoom, JoinedEvent, JoinedRoom, LeaveRoom, LeftEvent, room_event,
    user_event,
};
use rusqlite::params;

use crate::model::applied::Answer;
use crate::model::error::{CommandError, StorageError};
use crate::model::ids::{NO_ONE, RoomId, Seq, UserId, next, to_sql};
use crate::model::room_kind;
use crate::model::rules::Rule;
use crate::names;
use crate::shared::context::Context;
use crate::shared::hourly_limits::Counted;
use crate::shared::{managers, room_controls};
use crate::storage::sql::Sql as _;

/// The highest room id, ignoring the cluster room.
const HIGHEST_ROOM_ID: &str = "SELECT max(id) FROM rooms WHERE id < 4294967295";

impl Context<'_> {
    pub(crate) fn create_room(
        &mut self,
        author: UserId,
        command: &CreateRoom,
    ) -> Result<Answer, CommandError> {
        let name = names::room(&command.name, self.rules)?;
        self.require_role(author, None)?;
        let kind = if command.private {
            room_kind::PRIVATE
        } else {
            // No room has the id 0, so no room is exempt from the check.
            self.require_free_name(&name, RoomId(0))?;
            room_kind::PUBLIC
        };
        self.count_hourly(author, Counted::Rooms, 1)?;
        let room = self.insert_room(author, name, kind)?;
        self.add_joining_member(room, author)?;
        Ok(Answer::room_changed(room))
    }

    /// Joins a room. For a user who is already a member, this succeeds without an event.
    pub(crate) fn join_room(
        &mut self,
        author: UserId,
        command: &JoinRoom,
    ) -> Result<Answer, CommandError> {
        let room = self.visible_room(author, command.room)?;
        if room != RoomId::CLUSTER && !self.cache.is_member(self.connection, room, author)? {
            self.require_not_excluded(author, room)?;
            self.add_joining_member(room, author)?;
        }
        Ok(Answer::room_changed(room))
    }

    pub(crate) fn leave_room(
        &mut self,
        author: UserId,
        command: &LeaveRoom,
    ) -> Result<Answer, CommandError> {
        let room = self.permitted_room(author, command.room)?;
        self.delete_membership(room, author, room_event::Kind::Left(LeftEvent {}))?;
        Ok(Answer::room_changed(room))
    }

    /// Removes a member, and emits `event` in the room.
    pub(crate) fn delete_membership(
        &mut self,
        room: RoomId,
        user: UserId,
        event: room_event::Kind,
    ) -> Result<(), StorageError> {
        self.emit_room_event(room, user, event)?;
        self.extend_hold(room, user)?;
        self.suspend_bots_in(room, user)?;
        self.end_membership(room, user)
    }

    /// Removes a member without notifying the room.
    pub(crate) fn end_membership(
        &mut self,
        room: RoomId,
        user: UserId,
    ) -> Result<(), StorageError> {
        let deleted = self
            .connection
            .prepare_cached("DELETE FROM members WHERE room = ?1 AND user = ?2")?
            .execute(params![room, user])?;
        if deleted != 1 {
            return Err(StorageError::Damaged(format!(
                "{user} is a member of {room} but has no row"
            )));
        }
        self.delete_read_marker(user, room)?;
        self.delete_thread_markers(user, room)?;
        self.delete_notification_settings(user, room)?;
        self.store_manager(room, user, false)?;
        self.revoke_disallowed(Some(user))?;
        self.cache.set_member(room, user, false);
        let state = self.cache.room_mut(self.connection, room)?;
        let Some(members) = state.members.checked_sub(1) else {
            return Err(StorageError::Damaged(format!(
                "{room} has a member but counts none"
            )));
        };
        state.members = members;
        self.emit_user_event(user, user_event::Kind::Left(room.0))
    }

    /// Creates a room without members. The caller has checked that the name is free.
    pub(crate) fn insert_room(
        &mut self,
        author: UserId,
        name: names::Name,
        kind: i64,
    ) -> Result<RoomId, CommandError> {
        self.insert_room_at(author, author, self.timestamp.0, name, kind)
    }

    /// Like [`Self::insert_room`], at the time `at_ms`. `manager` is stored as its creator, and manages it once they are a
    /// member. If it is 0, no one does.
    pub(crate) fn insert_room_at(
        &mut self,
        author: UserId,
        manager: UserId,
        at_ms: u64,
        name: names::Name,
        kind: i64,
    ) -> Result<RoomId, CommandError> {
        let room = match self.cache.has_room(self.connection, RoomId::GENERAL)? {
            true => self.next_id(HIGHEST_ROOM_ID).map(RoomId)?,
            false => RoomId::GENERAL,
        };
        let key = match kind {
            room_kind::PRIVATE => room_kind::private_key(room),
            _ => name.folded,
        };
        self.connection.run(
            "INSERT INTO rooms (id, name, name_folded, kind, topic, archived, created_by,
                                created_slot, created_ms, head, messages, members)
             VALUES (?1, ?2, ?3, ?4, '', 0, ?5, ?6, ?7, 0, 0, 0)",
            params![
                room,
                name.text,
                key,
                kind,
                manager,
                to_sql(self.slot.0),
                to_sql(at_ms)
            ],
        )?;
        if self.rules.has(Rule::MANAGERS) && kind != room_kind::DIRECT && manager != NO_ONE {
            self.store_manager(room, manager, true)?;
        }
        let created = room_event::Kind::Created(CreatedEvent { name: name.text });
        self.emit_room_event_at(room, author, at_ms, created)?;
        Ok(room)
    }

    /// Adds a user who joins by their own decision.
    pub(crate) fn add_joining_member(
        &mut self,
        room: RoomId,
        user: UserId,
    ) -> Result<(), StorageError> {
        let joined = room_event::Kind::Joined(JoinedEvent {});
        self.insert_membership(room, user, Some(joined))
    }

    /// Adds a member, and emits `event` in the room. The members of a new direct room have no event.
    pub(crate) fn insert_membership(
        &mut self,
        room: RoomId,
        user: UserId,
        event: Option<room_event::Kind>,
    ) -> Result<(), StorageError> {
        self.insert_membership_at(room, user, self.timestamp.0, event)
    }

    /// Like `insert_membership`, with `at_ms` as the time of the event.
    pub(crate) fn insert_membership_at(
        &mut self,
        room: RoomId,
        user: UserId,
        at_ms: u64,
        event: Option<room_event::Kind>,
    ) -> Result<(), StorageError> {
        let state = self.cache.room_mut(self.connection, room)?;
        state.members = next(state.members)?;
        let joined_seq = match event {
            Some(event) => self.emit_room_event_at(room, user, at_ms, event)?,
            None => Seq(self.cache.known_room(self.connection, room)?.head),
        };
        self.connection.run(
            "INSERT INTO members (room, user, joined_seq, joined_ms) VALUES (?1, ?2, ?3, ?4)",
            params![room, user, joined_seq, to_sql(self.timestamp.0)],
        )?;
        self.set_read_marker(user, room, joined_seq)?;
        self.cache.set_member(room, user, true);
        let state = self.cache.room_mut(self.connection, room)?;
        let joined = JoinedRoom {
            room: room.0,
            name: state.name.clone(),
            head: state.head,
            members: state.members,
            read_seq: state.head,
            kind: room_kind::to_wire(state.kind)?.into(),
            topic: state.topic.clone(),
            people: room_kind::people_of(state.kind, &state.key)?,
            archived: state.archived,
            controls: room_controls::of(self.connection, room)?,
            managers: match self.rules.has(Rule::MANAGERS) {
                true => managers::of(self.connection, self.rules, room)?,
                false => Vec::new(),
            },
            ..JoinedRoom::default()
        };
        self.emit_user_event(user, user_event::Kind::Joined(joined))
    }
}
