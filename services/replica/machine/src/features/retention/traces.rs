//! Removes the data of an erased account that is too large for one command, in bounded steps. The
//! first steps remove its former names, and its name from the names of direct rooms. Later steps
//! delete its messages and topics, or only remove its name from its messages.
//!
//! There is no index from an author to their messages, because it would slow down every new message. So the
//! job scans all events since the account's creation, a bounded number per step.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use proto::v1::{TopicEvent, room_event, user_event};
use rusqlite::params;

use crate::features::messages::commands::Target;
use crate::features::retention::commands::Portion;
use crate::limits;
use crate::model::error::{CommandError, StorageError};
use crate::model::ids::{RoomId, Seq, UserId, from_sql, to_sql};
use crate::model::room_kind;
use crate::model::rules::Rule;
use crate::shared::context::Context;
use crate::shared::holds::{self, Keep};
use crate::storage::event_kind::room_event_kind;
use crate::storage::import_keys::Imported;
use crate::storage::sql::Sql as _;
use crate::storage::{event_rows, losses};

/// What one step has found among the events.
#[derive(Default)]
struct Found {
    expired: Portion,
    /// Messages of an erased bot that carry their own `shown_name`, which must be replaced.
    named: Vec<(RoomId, Seq)>,
    /// The topics that the account has set, each with its room and `eid`.
    topics: Vec<(RoomId, i64, String)>,
    /// The rooms in which the account has written, with what legal holds keep in each.
    rooms: BTreeMap<RoomId, Keep>,
    /// The `eid` of the first message or topic that was skipped because of a legal hold.
    held: Option<i64>,
    /// The `eid` of the last event that was read; `None` if the scan reached the end.
    last: Option<i64>,
}

impl Found {
    /// Whether the step has reached a limit. Each topic can emit an event, as does each room with messages.
    fn is_full(&self) -> bool {
        self.expired.is_full()
            || self.named.len() >= limits::EXPIRED_MESSAGES_MAX
            || self.topics.len() + self.expired.rooms() >= limits::COMMAND_EFFECTS_MAX
    }
}

impl Context<'_> {
    /// Takes the next step for one erased account, and returns whether any had steps left.
    pub(crate) fn erase_next_traces(&mut self) -> Result<bool, CommandError> {
        let next: Option<(i64, bool, Option<i64>, i64)> = self.connection.find_row(
            "SELECT user, messages, after_room, after_event FROM erased_accounts
             WHERE after_event IS NOT NULL ORDER BY user LIMIT 1",
            [],
            |row| Ok((row.get(0)?, row.get(1)?, row.get(2)?, row.get(3)?)),
        )?;
        let Some((user, messages, after_room, after_event)) = next else {
            return Ok(false);
        };
        let user = UserId(from_sql(user));
        match after_room {
            Some(after_room) => self.erase_next_names(user, after_room)?,
            None => self.erase_next_messages(user, messages, after_event)?,
        }
        Ok(true)
    }

    pub(super) fn erase_next_names(
        &mut self,
        user: UserId,
        after_room: i64,
    ) -> Result<(), StorageError> {
        let most = limits::ERASED_NAMES_MAX as i64;
        self.connection.run(
            "DELETE FROM former_names WHERE user = ?1 AND until IN
               (SELECT until FROM former_names WHERE user = ?1 ORDER BY until LIMIT ?2)",
            params![user, most],
        )?;
        let rooms: Vec<i64> = self.connection.rows(
            "SELECT room FROM members WHERE user = ?1 AND room > ?2 ORDER BY room LIMIT ?3",
            params![user, after_room, most],
            |row| row.get(0),
        )?;
        for room in &rooms {
            self.rename_direct_room(RoomId(from_sql(*room)), None)?;
        }
        let query = "SELECT 1 FROM former_names WHERE user = ?1";
        let has_more =
            rooms.len() == limits::ERASED_NAMES_MAX || self.connection.exists(query, [user])?;
        let after_room = has_more.then(|| rooms.last().copied().unwrap_or(after_room));
        self.connection.run(
            "UPDATE erased_accounts SET after_room = ?2 WHERE user = ?1",
            params![user, after_room],
        )?;
        Ok(self.note_erased_names(user)?)
    }

    /// A direct room is named after its members, in its row and in the events that created it. Replaces
    /// that name with `name`, or else with their current names. Returns whether it is a direct room.
    pub(super) fn rename_direct_room(
        &mut self,
        room: RoomId,
        name: Option<&str>,
    ) -> Result<bool, StorageError> {
        let state = self.cache.known_room(self.connection, room)?;
        let people = room_kind::people_of(state.kind, &state.key)?;
        if people.is_empty() {
            return Ok(false);
        }
        let name = match name {
            Some(name) => name.to_owned(),
            None => self.name_of_direct_room(&people)?,
        };
        self.connection.run(
            "UPDATE rooms SET name = ?2 WHERE id = ?1",
            params![room, name],
        )?;
        self.cache
            .room_mut(self.connection, room)?
            .name
            .clone_from(&name);
        Imported::Room.rename(self.connection, room.0, &name)?;
        let created = self.event_id_at(room, Seq(1))?;
        self.rewrite_event(created, self.keep_in(room)?, |kind| {
            if let room_event::Kind::Created(created) = kind {
                created.name.clone_from(&name);
            }
        })?;
        // The members' `joined` user events directly follow the room's `created` event.
        let query = format!(
            "{} WHERE e.eid BETWEEN ?1 AND ?2",
            event_rows::USER_EVENT_COLUMNS
        );
        let bounds = [created, created + people.len() as i64];
        let events = self
            .connection
            .rows(&query, bounds, |row| Ok(event_rows::user_event(row)))?;
        let mut update = self
            .connection
            .prepare_cached(event_rows::UPDATE_USER_EVENT)?;
        for event in events {
            let (id, mut event) = event?;
            if let Some(user_event::Kind::Joined(joined)) = &mut event.kind {
                joined.name.clone_from(&name);
                event_rows::write_user_event(&mut update, id, &event)?;
            }
        }
        Ok(true)
    }

    fn erase_next_messages(
        &mut self,
        user: UserId,
        messages: bool,
        after_event: i64,
    ) -> Result<(), CommandError> {
        let name = self.author_name(user)?;
        let found = self.find_messages(user, &name, messages, after_event)?;
        for (room, seq) in &found.named {
            self.rewrite_message(*room, *seq, found.rooms[room], |message| {
                message.shown_name.clone_from(&name);
                message.shown_emoji.clear();
            })?;
        }
        for (room, eid, topic) in &found.topics {
            self.erase_topic(user, *room, found.rooms[room], *eid, topic)?;
        }
        if !found.named.is_empty() || !found.topics.is_empty() {
            self.note_erased_names(user)?;
        }
        self.keep_name(user, &found)?;
        self.expire(found.expired)?;
        Ok(self.connection.run(
            "UPDATE erased_accounts
             SET after_event = ?2, held_event = coalesce(min(held_event, ?3), held_event, ?3)
             WHERE user = ?1",
            params![user, found.last, found.held],
        )?)
    }

    /// Keeps the account's hidden name for the held rooms in which it has written. After the scan, only a hold on the
    /// account keeps the name for all rooms.
    fn keep_name(&self, user: UserId, found: &Found) -> Result<(), StorageError> {
        let Some(name) = holds::hidden_name(self.connection, RoomId(0), user)? else {
            return Ok(());
        };
        for (room, keep) in &found.rooms {
            if *keep == Keep::Everything {
                self.store_hidden_name(*room, user, &name)?;
            }
        }
        if found.last.is_none() && !holds::is_account_held(self.connection, user)? {
            let statement =
                "DELETE FROM hidden_versions WHERE room = 0 AND message = 0 AND seq = ?1";
            self.connection.run(statement, [user])?;
            self.note_erased_names(user)?;
        }
        Ok(())
    }

    /// Removes the topic from the room's history, and from the room if it is still the current one.
    fn erase_topic(
        &mut self,
        user: UserId,
        room: RoomId,
        keep: Keep,
        eid: i64,
        topic: &str,
    ) -> Result<(), CommandError> {
        self.rewrite_event(eid, keep, |kind| {
            if let room_event::Kind::Topic(event) = kind {
                event.topic.clear();
            }
        })?;
        let state = self.cache.room_mut(self.connection, room)?;
        if state.topic != topic {
            return Ok(());
        }
        state.topic.clear();
        let has_readers = !room_kind::is_deleted(&state.key);
        self.connection
            .run("UPDATE rooms SET topic = '' WHERE id = ?1", [room])?;
        if has_readers {
            self.emit_room_event(room, user, room_event::Kind::Topic(TopicEvent::default()))?;
        }
        Ok(())
    }

    /// Scans the next events for the account's messages and topics. Reminders that it has received are
    /// deleted even if `messages` is `false`.
    fn find_messages(
        &self,
        user: UserId,
        name: &str,
        messages: bool,
        after_event: i64,
    ) -> Result<Found, CommandError> {
        let (reminders, bot) = self.reminder_room(user)?.unwrap_or((RoomId(0), UserId(0)));
        let mut statement = self.connection.prepare_cached(
            "SELECT eid, kind = 1 AND (author = ?2 OR room = ?3 AND author = ?4) OR ?5 AND kind = ?6 AND author = ?2,
                    room, seq, author, event
             FROM events WHERE eid > ?1 ORDER BY eid",
        )?;
        let topics = messages && self.rules.has(Rule::ROOM_PURGES);
        let mut events = statement.query(params![
            after_event,
            user,
            reminders,
            bot,
            topics,
            room_event_kind::TOPIC
        ])?;
        let (mut found, mut held_rooms) = (Found::default(), BTreeMap::new());
        let is_account_held = holds::stops_erasure(self.connection, self.rules, user)?;
        let mut is_held = |room| -> rusqlite::Result<bool> {
            let is_held = match held_rooms.get(&room) {
                Some(is_held) => *is_held,
                None => {
                    is_account_held || holds::stops_deletion(self.connection, self.rules, room)?
                }
            };
            held_rooms.insert(room, is_held);
            Ok(is_held)
        };
        for _ in 0..limits::ERASURE_EVENTS_MAX {
            let Some(row) = events.next()? else {
                found.last = None;
                break;
            };
            found.last = Some(row.get(0)?);
            if !row.get::<_, bool>(1)? {
                continue;
            }
            let (room, seq) = (RoomId(from_sql(row.get(2)?)), Seq(from_sql(row.get(3)?)));
            let author = UserId(from_sql(row.get(4)?));
            if author == user
                && let Entry::Vacant(new) = found.rooms.entry(room)
            {
                new.insert(self.keep_in(room)?);
            }
            match event_rows::kind_of(row.get_ref(5)?)? {
                Some(room_event::Kind::Message(message)) => {
                    if author == user
                        && !message.shown_name.is_empty()
                        && message.shown_name != name
                    {
                        found.named.push((room, seq));
                    }
                    let remains =
                        !message.deleted || losses::is_lost_message(self.connection, room, seq)?;
                    if remains && (messages || author != user) {
                        match is_held(room)? {
                            true => found.held = found.held.or(found.last),
                            false => found
                                .expired
                                .add(self.connection, Target { room, seq, author })?,
                        }
                    }
                }
                Some(room_event::Kind::Topic(set)) if !set.topic.is_empty() => match is_held(room)?
                {
                    true => found.held = found.held.or(found.last),
                    false => found.topics.push((room, row.get(0)?, set.topic)),
                },
                _ => {}
            }
            if found.is_full() {
                break;
            }
        }
        Ok(found)
    }

    /// Records the slot at which a name was erased. No event reports that, so this row tells the
    /// replica to wipe its log (messages/deletions.rs).
    pub(super) fn note_erased_names(&self, user: UserId) -> rusqlite::Result<()> {
        self.connection.run(
            "UPDATE erased_accounts SET changed_slot = ?2, changed_ms = ?3 WHERE user = ?1",
            params![user, to_sql(self.slot.0), to_sql(self.timestamp.0)],
        )
    }
}
