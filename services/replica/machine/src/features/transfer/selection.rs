//! Finds the messages of chosen people, rooms and dates with all their versions, for an owner's export.
//!
//! Must hold: a page does a bounded amount of work. Outside the period, only a binary search reads messages.
//! Tests: tests/suite/features/retention/hidden_versions.rs.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

use prost::Message as _;
use proto::v1::room_event::Kind;
use proto::v1::{
    MessageSelection, Outline, OutlinePerson, OutlineRoom, RoomEvent, Version, Versions,
    VersionsPosition, VersionsRequest, user_event,
};
use rusqlite::{Connection, params};

use crate::features::messages::exported_text::write_out;
use crate::features::retention::hold_lists::{person_name, room_name};
use crate::features::settings;
use crate::features::transfer::notes;
use crate::limits;
use crate::model::error::StorageError;
use crate::model::ids::{NO_ONE, RoomId, Seq, UserId, from_sql, to_sql_saturating};
use crate::model::room_kind;
use crate::shared::holds;
use crate::storage::sql::Sql as _;
use crate::storage::{clock, encoded, event_rows, import_runs, lookup, schema};

/// What it costs to find the period in a room, in index entries.
const ROOM_COST: usize = 200;

pub(super) fn outline(
    connection: &Connection,
    selection: &MessageSelection,
) -> Result<Outline, StorageError> {
    let mut outline = Outline {
        slot: schema::read_applied(connection)?.slot.0,
        at_ms: clock::read(connection)?.now_ms,
        team: settings::rows::read(connection)?.team,
        ..Outline::default()
    };
    let mut joined = BTreeSet::new();
    for &user in &selection.people {
        let query = "SELECT 1 FROM accounts WHERE id = ?1";
        if connection.exists(query, [to_sql_saturating(user)])? {
            if selection.conversations {
                joined.extend(joined_rooms(connection, UserId(user))?);
            }
            outline.people.push(OutlinePerson {
                user,
                name: person_name(connection, UserId(user))?,
                ..OutlinePerson::default()
            });
        }
    }
    outline.joined_rooms.extend(joined);
    for &room in &selection.rooms {
        if let Some(found) = room_from(connection, room)?.filter(|found| found.id.0 == room) {
            outline.rooms.push(OutlineRoom {
                room,
                name: match found.is_gone(connection)? {
                    true => "Deleted room".to_owned(),
                    false => room_name(connection, found.id)?,
                },
                kind: room_kind::to_wire(found.kind)?.into(),
                ..OutlineRoom::default()
            });
        }
    }
    Ok(outline)
}

/// The account's own events name the rooms that it has left, and those that are deleted.
fn joined_rooms(connection: &Connection, user: UserId) -> Result<Vec<u64>, StorageError> {
    let query = "SELECT room FROM members WHERE user = ?1";
    let mut rooms = connection.rows(query, [user], |row| row.get(0).map(from_sql))?;
    let query = format!("{} WHERE e.user = ?1", event_rows::USER_EVENT_COLUMNS);
    for event in connection.rows(&query, [user], |row| Ok(event_rows::user_event(row)))? {
        if let Some(user_event::Kind::Left(room)) = event?.1.kind {
            rooms.push(room);
        }
    }
    Ok(rooms)
}

/// The slot from which the account could not write, if it is erased with its messages.
fn inactive_since_if_erased(
    connection: &Connection,
    user: UserId,
) -> rusqlite::Result<Option<u64>> {
    connection.find_row(
        "SELECT a.deactivated_slot FROM erased_accounts x CROSS JOIN accounts a ON a.id = x.user
         WHERE x.user = ?1 AND x.messages",
        [user],
        |row| row.get(0).map(from_sql),
    )
}

struct Room {
    id: RoomId,
    kind: i64,
    is_deleted: bool,
    head: Seq,
}

impl Room {
    /// Whether the room is deleted and not on hold. Its name and topics are still stored, but must not be shown.
    fn is_gone(&self, connection: &Connection) -> rusqlite::Result<bool> {
        Ok(self.is_deleted && !holds::is_held(connection, self.id)?)
    }
}

/// The room with this id or the next higher one, deleted or not.
fn room_from(connection: &Connection, id: u64) -> rusqlite::Result<Option<Room>> {
    connection.find_row(
        "SELECT id, kind, name_folded, head FROM rooms WHERE id >= ?1 AND id < 4294967295 ORDER BY id LIMIT 1",
        [to_sql_saturating(id)],
        |row| {
            Ok(Room {
                id: RoomId(from_sql(row.get(0)?)),
                kind: row.get(1)?,
                is_deleted: room_kind::is_deleted(&row.get::<_, String>(2)?),
                head: Seq(from_sql(row.get(3)?)),
            })
        },
    )
}

pub(super) fn page(
    connection: &Connection,
    request: &VersionsRequest,
) -> Result<Versions, StorageError> {
    let mut page = Page {
        connection,
        selection: &request.selection.clone().unwrap_or_default(),
        slot: request.slot,
        at: request.from.unwrap_or_default(),
        versions: Vec::new(),
        hidden_names: BTreeMap::new(),
        bytes: 0,
        work: 0,
    };
    while let Some(room) = page.next_room()? {
        page.read_room(&room)?;
        if page.is_full() || !page.versions.is_empty() {
            let notes = match page.versions.is_empty() {
                true => Vec::new(),
                false => notes::read(connection, room.id, page.hidden_names.into_keys())?,
            };
            return Ok(Versions {
                room: room.id.0,
                room_name: room_name(connection, room.id)?,
                room_kind: room_kind::to_wire(room.kind)?.into(),
                room_deleted: room.is_deleted,
                versions: page.versions,
                next: Some(page.at),
                notes,
            });
        }
    }
    Ok(Versions::default())
}

struct Page<'a> {
    connection: &'a Connection,
    selection: &'a MessageSelection,
    slot: u64,
    /// What to read next.
    at: VersionsPosition,
    versions: Vec<Version>,
    /// Each author of `versions`, with the name from before an erasure if a hold has kept it.
    hidden_names: BTreeMap<UserId, Option<String>>,
    bytes: usize,
    /// In index entries.
    work: usize,
}

impl Page<'_> {
    fn is_full(&self) -> bool {
        self.work >= limits::EXPORT_SEARCHED_MAX
            || self.versions.len() >= limits::EXPORTED_MESSAGES_MAX
            || self.bytes >= limits::PAGE_BYTES_MAX / 2
    }

    fn next_room(&self) -> rusqlite::Result<Option<Room>> {
        let rooms = &self.selection.rooms;
        if rooms.is_empty() {
            return room_from(self.connection, self.at.room);
        }
        let Some(next) = rooms.iter().filter(|id| **id >= self.at.room).min() else {
            return Ok(None);
        };
        Ok(room_from(self.connection, *next)?.filter(|room| room.id.0 == *next))
    }

    /// Reads until the page is full, or else moves on to the next room.
    fn read_room(&mut self, room: &Room) -> Result<(), StorageError> {
        self.at.room = room.id.0;
        self.hidden_names.clear();
        if self.at.last == 0 {
            (self.at.message, self.at.last) = self.span(room)?;
            self.work += ROOM_COST;
        }
        let everyone = self.selection.people.is_empty()
            || self.selection.whole_rooms.binary_search(&room.id.0).is_ok();
        let is_gone = room.is_gone(self.connection)?;
        // Messages, topics, their hidden versions and lost messages. SQLite merges the indexes.
        let mut statement = self.connection.prepare_cached(
            "SELECT seq, author FROM events INDEXED BY messages_by_room
               WHERE room = ?1 AND seq BETWEEN ?2 AND ?3 AND kind = 1 AND deleted = 0
             UNION ALL SELECT seq, author FROM events INDEXED BY topics_by_room
               WHERE room = ?1 AND seq BETWEEN ?2 AND ?3 AND kind = 41
             UNION ALL SELECT message, author FROM hidden_versions INDEXED BY hidden_by_message
               WHERE room = ?1 AND message BETWEEN ?2 AND ?3 AND seq = message
             UNION ALL SELECT l.seq, e.author FROM losses l CROSS JOIN events e ON e.room = l.room AND e.seq = l.seq
               WHERE l.what = 'message' AND l.room = ?1 AND l.seq BETWEEN ?2 AND ?3
             ORDER BY 1",
        )?;
        let bounds = [self.at.room, self.at.message, self.at.last];
        let mut candidates = statement.query(bounds.map(to_sql_saturating))?;
        while let Some(row) = candidates.next()? {
            let (seq, author) = (from_sql(row.get(0)?), from_sql(row.get(1)?));
            if seq < self.at.message {
                continue;
            }
            if seq > self.at.message {
                (self.at.message, self.at.after) = (seq, 0);
            }
            self.work += 1;
            let is_selected = (everyone || self.selection.people.contains(&author))
                && (!is_gone || holds::is_account_held(self.connection, UserId(author))?);
            if !is_selected || self.read_message(room.id, Seq(seq))? {
                (self.at.message, self.at.after) = (seq + 1, 0);
            }
            if self.is_full() {
                return Ok(());
            }
        }
        self.at = VersionsPosition {
            room: room.id.0 + 1,
            ..VersionsPosition::default()
        };
        Ok(())
    }

    /// The first and the last `seq` that can be in the period. Imports can put other messages between them.
    fn span(&self, room: &Room) -> rusqlite::Result<(u64, u64)> {
        let period = [self.selection.from_ms, self.selection.before_ms];
        let [starts, ends] = period.map(|limit| {
            import_runs::ordered_ranges(self.connection, room.id, room.head, |at_ms, _| {
                at_ms < limit
            })
        });
        let ranges = starts?.into_iter().zip(ends?);
        let ranges = ranges.filter(|((start, _), (end, _))| start < end);
        let mut spans: Vec<(u64, u64)> = ranges
            .map(|((start, _), (end, _))| (start.0, end.0 - 1))
            .collect();
        let [from_ms, before_ms] = period.map(to_sql_saturating);
        let others: (Option<i64>, Option<i64>) = self.connection.row(
            "SELECT min(seq), max(seq) FROM (
               SELECT seq FROM events INDEXED BY topics_by_room
                 WHERE room = ?1 AND kind = 41 AND ts >= ?2 AND ts < ?3
               UNION ALL SELECT seq FROM hidden_versions INDEXED BY hidden_by_time
                 WHERE room = ?1 AND seq = message AND ts >= ?2 AND ts < ?3
               UNION ALL SELECT seq FROM losses WHERE what = 'message' AND room = ?1)",
            params![room.id, from_ms, before_ms],
            |row| row.try_into(),
        )?;
        spans.extend(others.0.map(from_sql).zip(others.1.map(from_sql)));
        let whole = spans
            .into_iter()
            .reduce(|one, other| (one.0.min(other.0), one.1.max(other.1)));
        Ok(whole.unwrap_or((1, 0)))
    }

    /// Adds the message's next versions. Returns `false` if the page was full before the last one.
    fn read_message(&mut self, room: RoomId, message: Seq) -> Result<bool, StorageError> {
        self.work += 10;
        let Some(mut current) = lookup::event_at(self.connection, room, message)? else {
            return Ok(true);
        };
        let period = self.selection.from_ms..self.selection.before_ms;
        if !period.contains(&current.timestamp_ms) || matches!(current.kind, Some(Kind::Created(_)))
        {
            return Ok(true);
        }
        write_out(self.connection, &mut current)?;
        let is_deleted = matches!(&current.kind, Some(Kind::Message(one)) if one.deleted);
        if self.at.after == 0 {
            self.add_versions(room, message, message, Some(current), is_deleted)?;
        }
        // The edits, the reactions and the deletion. Those of a packed message have only hidden versions.
        let mut statement = self.connection.prepare_cached(
            "SELECT seq FROM hidden_versions WHERE room = ?1 AND message = ?2 AND seq > ?3
             UNION SELECT seq FROM events WHERE room = ?1 AND reply_to = ?2 AND kind = 70 AND seq > ?3
             UNION SELECT seq FROM events WHERE room = ?1 AND reply_to = ?2 AND kind = 72 AND seq > ?3
             UNION SELECT seq FROM events WHERE room = ?1 AND reply_to = ?2 AND kind = 73 AND seq > ?3
             ORDER BY 1",
        )?;
        let mut changes =
            statement.query(params![room, message, to_sql_saturating(self.at.after)])?;
        while let Some(row) = changes.next()? {
            if self.is_full() {
                return Ok(false);
            }
            let seq = Seq(from_sql(row.get(0)?));
            let query = "SELECT eid FROM events WHERE room = ?1 AND seq = ?2";
            let mut stored = None;
            if let Some(eid) = self.connection.find_value(query, params![room, seq])? {
                let (_, event) = lookup::unerased_event(self.connection, eid)?;
                write_out(self.connection, stored.insert(event))?;
            }
            self.add_versions(room, message, seq, stored, is_deleted)?;
        }
        Ok(true)
    }

    /// Adds the hidden versions of an event, and then the event itself unless it is erased.
    fn add_versions(
        &mut self,
        room: RoomId,
        message: Seq,
        seq: Seq,
        stored: Option<RoomEvent>,
        is_deleted: bool,
    ) -> Result<(), StorageError> {
        self.at.after = seq.0;
        self.work += 10;
        let hidden = self.connection.rows(
            "SELECT event FROM hidden_versions WHERE room = ?1 AND message = ?2 AND seq = ?3 ORDER BY id",
            params![room, message, seq],
            |row| Ok(encoded::decode::<RoomEvent>(row.get_ref(0)?)),
        )?;
        let stored = stored.filter(|event| match &event.kind {
            Some(Kind::Message(one)) => !one.deleted,
            Some(Kind::ReactionAdded(one) | Kind::ReactionRemoved(one)) => !one.emoji.is_empty(),
            // Without a hidden version, the author has removed a caption or a topic.
            Some(Kind::Edited(one)) => !one.body.is_empty() || hidden.is_empty(),
            Some(Kind::Topic(one)) => !one.topic.is_empty() || hidden.is_empty(),
            _ => false,
        });
        for event in hidden {
            self.add(message, event?, true)?;
        }
        stored.map_or(Ok(()), |event| self.add(message, event, is_deleted))
    }

    fn add(
        &mut self,
        message: Seq,
        mut event: RoomEvent,
        hidden: bool,
    ) -> Result<(), StorageError> {
        if event.slot > self.slot {
            return Ok(());
        }
        let author = UserId(event.author);
        if let Entry::Vacant(new) = self.hidden_names.entry(author) {
            let name = |room| holds::hidden_name(self.connection, RoomId(room), author);
            new.insert(name(0)?.or(name(event.room)?));
        }
        let hidden_name = &self.hidden_names[&author];
        if let Some(name) = hidden_name {
            event.author_name.clone_from(name);
        }
        if matches!(&event.kind, Some(Kind::Topic(set)) if set.topic.is_empty())
            && let Some(since) = inactive_since_if_erased(self.connection, author)?
        {
            if event.slot >= since
                && !import_runs::contain(self.connection, RoomId(event.room), message)?
            {
                // The erasure has cleared the room's topic in the account's name.
                (event.author, event.author_name) = (NO_ONE.0, String::new());
            } else if hidden_name.is_none() {
                // Without a hold, the erasure has emptied all topics of the account.
                return Ok(());
            }
        }
        self.bytes += event.encoded_len();
        self.versions.push(Version {
            message: message.0,
            event: Some(event),
            hidden,
        });
        Ok(())
    }
}
