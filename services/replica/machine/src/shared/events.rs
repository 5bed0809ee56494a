//! Numbers, stores and emits the durable events: those of each room, and each user's own.
//!
//! Must hold: `seq` and `user_seq` count by one without a gap (claim C1 in docs/consensus.md),
//! because they are assigned only here, when a command is applied. An emitted event can be read
//! back unchanged, with the exceptions listed in features/sync/replay.rs. Tests:
//! tests/suite/apply/properties.rs.

use proto::v1::{Effect, RoomEvent, UserEvent, effect, room_event, user_event};

use crate::model::error::{Error, StorageError};
use crate::model::ids::{EventId, RoomId, Seq, UserId, next, to_sql};
use crate::model::rules::Rule;
use crate::shared::context::Context;
use crate::shared::holds::Keep;
use crate::storage::fingerprints;
use crate::storage::sql::Sql as _;
use crate::storage::{event_kind, event_rows, lookup};

impl Context<'_> {
    /// Stores an event under the next `seq` of its room.
    pub(crate) fn emit_room_event(
        &mut self,
        room: RoomId,
        author: UserId,
        kind: room_event::Kind,
    ) -> Result<Seq, StorageError> {
        self.emit_room_event_at(room, author, self.timestamp.0, kind)
    }

    /// Like [`Self::emit_room_event`], with a given timestamp instead of the entry's, as for
    /// imported history.
    pub(crate) fn emit_room_event_at(
        &mut self,
        room: RoomId,
        author: UserId,
        timestamp_ms: u64,
        kind: room_event::Kind,
    ) -> Result<Seq, StorageError> {
        let event = self.next_event_id()?;
        let state = self.cache.room_mut(self.connection, room)?;
        state.head = next(state.head)?;
        let seq = state.head;
        let author_name = match author {
            // Cluster events have no author.
            UserId(0) => String::new(),
            author => self.author_name(author)?,
        };
        let mut emitted = RoomEvent {
            client_json: String::new(),
            room: room.0,
            seq,
            slot: self.slot.0,
            timestamp_ms,
            author: author.0,
            author_name,
            kind: Some(kind),
        };
        let insert = self
            .statements
            .room_event
            .prepared(self.connection, event_rows::INSERT_ROOM_EVENT)?;
        event_rows::write_room_event(insert, event, &mut emitted)?;
        self.effects.push(Effect {
            kind: Some(effect::Kind::Room(emitted)),
        });
        Ok(Seq(seq))
    }

    /// Records `rev` as the latest event that concerns the message `seq`.
    pub(crate) fn set_rev(&self, room: RoomId, seq: Seq, rev: Seq) -> rusqlite::Result<()> {
        self.connection.run(
            "INSERT INTO message_states (room, seq, rev, replies) VALUES (?1, ?2, ?3, 0)
             ON CONFLICT (room, seq) DO UPDATE SET rev = excluded.rev",
            rusqlite::params![room, seq, rev],
        )
    }

    pub(crate) fn rewrite_message(
        &self,
        room: RoomId,
        seq: Seq,
        keep: Keep,
        change: impl FnOnce(&mut proto::v1::MessageEvent),
    ) -> Result<(), StorageError> {
        self.rewrite_event(self.event_id_at(room, seq)?, keep, |kind| {
            if let room_event::Kind::Message(message) = kind {
                change(message);
            }
        })
    }

    pub(crate) fn event_id_at(&self, room: RoomId, seq: Seq) -> rusqlite::Result<i64> {
        let query = "SELECT eid FROM events WHERE room = ?1 AND seq = ?2";
        self.connection.value(query, rusqlite::params![room, seq])
    }

    /// The only way to change a stored event. `keep` is [`Self::keep_in`] unless the change loses nothing.
    pub(crate) fn rewrite_event(
        &self,
        eid: i64,
        keep: Keep,
        change: impl FnOnce(&mut room_event::Kind),
    ) -> Result<(), StorageError> {
        let (id, mut event) = lookup::unerased_event(self.connection, eid)?;
        let author = UserId(event.author);
        let before = keep.covers(self.connection, author)?.then(|| event.clone());
        if let Some(kind) = &mut event.kind {
            let is_live = |kind: &room_event::Kind| matches!(kind, room_event::Kind::Message(message) if !message.deleted);
            let was_live = is_live(kind);
            change(kind);
            if was_live == is_live(kind) {
                fingerprints::note_rewritten_event(self.connection, self.slot)?;
            }
        }
        if let Some(before) = before.filter(|before| *before != event) {
            let message = match &before.kind {
                Some(room_event::Kind::Message(_)) | None => None,
                Some(kind) => event_kind::of_room_event(kind).1,
            };
            self.store_hidden(Seq(message.unwrap_or(before.seq)), author, &before)?;
        }
        let mut update = self
            .connection
            .prepare_cached(event_rows::UPDATE_ROOM_EVENT)?;
        event_rows::write_room_event(&mut update, id, &mut event)
    }

    /// Stores an event of a user's own stream under the next `user_seq`.
    pub(crate) fn emit_user_event(
        &mut self,
        user: UserId,
        kind: user_event::Kind,
    ) -> Result<(), StorageError> {
        let event = self.next_event_id()?;
        let user_seq = self.cache.next_user_seq(self.connection, user)?;
        let latest_only = event_kind::latest_only(&kind);
        let emitted = UserEvent {
            user: user.0,
            useq: user_seq,
            slot: self.slot.0,
            kind: Some(kind),
        };
        let mut insert = self
            .connection
            .prepare_cached(event_rows::INSERT_USER_EVENT)?;
        event_rows::write_user_event(&mut insert, event, &emitted)?;
        if let Some((kind, room)) = latest_only
            && self.rules.has(Rule::BOUNDED_HISTORY)
        {
            self.replace_user_event(user, kind, room, event)?;
        }
        self.effects.push(Effect {
            kind: Some(effect::Kind::User(emitted)),
        });
        Ok(())
    }

    /// Deletes the previous event of the same kind and room. Only the latest one describes the current state,
    /// and the others would accumulate.
    fn replace_user_event(
        &self,
        user: UserId,
        kind: i64,
        room: u64,
        event: EventId,
    ) -> rusqlite::Result<()> {
        let key = [to_sql(user.0), kind, to_sql(room)];
        self.connection.run(
            "DELETE FROM user_events WHERE eid =
               (SELECT eid FROM latest_user_events WHERE user = ?1 AND kind = ?2 AND room = ?3)",
            key,
        )?;
        let [user, kind, room] = key;
        self.connection.run(
            "INSERT INTO latest_user_events (user, kind, room, eid) VALUES (?1, ?2, ?3, ?4)
             ON CONFLICT (user, kind, room) DO UPDATE SET eid = excluded.eid",
            [user, kind, room, event.to_sql()],
        )
    }

    /// The id of the next effect in this slot.
    pub(crate) fn next_event_id(&self) -> Result<EventId, Error> {
        EventId::new(self.slot, self.effects.len() as u64)
            .ok_or(Error::Unnumberable { slot: self.slot })
    }

    pub(crate) fn is_message(&self, room: RoomId, seq: Seq) -> rusqlite::Result<bool> {
        lookup::is_message(self.connection, room, seq)
    }
}
