//! Converts events to rows of the event tables, and back.
//!
//! The column `event` holds the event as protobuf. Only fields that queries search have their own columns, so
//! a new field of an event changes neither a table nor this file.
//!
//! Must hold: equal events have equal rows on all replicas. prost writes the fields in the order of
//! their numbers, and leaves out fields with default values. Only a map would have no fixed order,
//! so no event may contain a map. A new field may appear only in batches of a new version
//! (model/rules.rs), because older binaries would drop it when they rewrite a row to erase a text.

use prost::Message;
use proto::v1::{NotificationLevel, RoomEvent, UserEvent, room_event};
use rusqlite::types::ValueRef;
use rusqlite::{Row, Statement, params_from_iter};

use crate::model::error::StorageError;
use crate::model::ids::{EventId, UserId, from_sql};
use crate::storage::{checksum, event_kind};

/// The columns that [`room_event()`] reads. A LEFT JOIN, so that SQLite starts with the events and
/// returns them in order, and because cluster events have no author.
pub(crate) const ROOM_EVENT_COLUMNS: &str =
    "SELECT e.eid, e.room, e.seq, e.kind, e.author, e.ts, e.reply_to, e.deleted, e.event, e.crc,
     coalesce((SELECT f.name FROM former_names f WHERE f.user = e.author AND f.until > e.eid
               ORDER BY f.until LIMIT 1), a.name),
     CASE WHEN e.kind = 70 THEN EXISTS (SELECT 1 FROM texts_to_forget t
                                        WHERE t.room = e.room AND t.seq = e.reply_to)
          WHEN e.kind IN (72, 73) THEN EXISTS (SELECT 1 FROM events target
            WHERE target.room = e.room AND target.seq = e.reply_to AND target.deleted = 1) END
     FROM events e LEFT JOIN accounts a ON a.id = e.author";

/// The name that an account had at the time of an event.
pub(crate) fn name_at(
    connection: &rusqlite::Connection,
    user: UserId,
    event: EventId,
) -> rusqlite::Result<String> {
    connection
        .prepare_cached(
            "SELECT coalesce((SELECT name FROM former_names WHERE user = ?1 AND until > ?2
                              ORDER BY until LIMIT 1), name)
             FROM accounts WHERE id = ?1",
        )?
        .query_row((user, event.to_sql()), |row| row.get(0))
}

/// The number of columns before the checksum.
const ROOM_EVENT_VALUES: usize = 9;

/// Inserts an event. For [`write_room_event`].
pub(crate) const INSERT_ROOM_EVENT: &str =
    "INSERT INTO events (eid, room, seq, kind, author, ts, reply_to, deleted, event, crc)
     VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10)";

/// Rewrites an event of which only the texts changed. For [`write_room_event`].
pub(crate) const UPDATE_ROOM_EVENT: &str =
    "UPDATE events SET deleted = ?8, event = ?9, crc = ?10 WHERE eid = ?1";

/// The columns that [`user_event()`] reads.
pub(crate) const USER_EVENT_COLUMNS: &str =
    "SELECT e.eid, e.user, e.user_seq, e.event, e.crc FROM user_events e";

/// The number of columns before the checksum.
const USER_EVENT_VALUES: usize = 4;

/// Inserts an event. For [`write_user_event`].
pub(crate) const INSERT_USER_EVENT: &str =
    "INSERT INTO user_events (eid, user, user_seq, event, crc) VALUES (?1, ?2, ?3, ?4, ?5)";

/// Rewrites an event of which only the texts changed. For [`write_user_event`].
pub(crate) const UPDATE_USER_EVENT: &str =
    "UPDATE user_events SET event = ?4, crc = ?5 WHERE eid = ?1";

/// Writes a row with one of the statements above. `event` is borrowed mutably but ends up unchanged.
pub(crate) fn write_room_event(
    statement: &mut Statement<'_>,
    id: EventId,
    event: &mut RoomEvent,
) -> Result<(), StorageError> {
    let kind = event.kind.as_mut().ok_or_else(|| unknown_kind(id))?;
    let (number, target) = event_kind::of_room_event(kind);
    let deleted = matches!(kind, room_event::Kind::Message(message) if message.deleted);
    let encoded = encode_without_mentions(kind);
    let row = [
        ValueRef::Integer(id.to_sql()),
        checksum::number(event.room),
        checksum::number(event.seq),
        ValueRef::Integer(number),
        checksum::number(event.author),
        checksum::number(event.timestamp_ms),
        checksum::optional_number(target),
        ValueRef::Integer(deleted.into()),
        ValueRef::Blob(&encoded),
    ];
    statement.execute(params_from_iter(checksum::with_crc(&row)?))?;
    Ok(())
}

/// Encodes an event without its mentions. A separate table stores the mentions of the latest text.
fn encode_without_mentions(kind: &mut room_event::Kind) -> Vec<u8> {
    let mentions = mentions_of(kind).map(|lists| lists.map(std::mem::take));
    let mut encoded = Vec::with_capacity(kind.encoded_len());
    kind.encode(&mut encoded);
    if let (Some([listed, audience]), Some(mentions)) = (mentions_of(kind), mentions) {
        [*listed, *audience] = mentions;
    }
    encoded
}

/// An event's `mentions` and `audience`.
pub(crate) type MentionLists<'e> = [&'e mut Vec<u64>; 2];

pub(crate) const fn mentions_of(kind: &mut room_event::Kind) -> Option<MentionLists<'_>> {
    match kind {
        room_event::Kind::Message(message) => Some([&mut message.mentions, &mut message.audience]),
        room_event::Kind::Edited(edited) => Some([&mut edited.mentions, &mut edited.audience]),
        _ => None,
    }
}

/// Writes a row with [`INSERT_USER_EVENT`] or [`UPDATE_USER_EVENT`].
pub(crate) fn write_user_event(
    statement: &mut Statement<'_>,
    id: EventId,
    event: &UserEvent,
) -> Result<(), StorageError> {
    let kind = event.kind.as_ref().ok_or_else(|| unknown_kind(id))?;
    let mut encoded = Vec::with_capacity(kind.encoded_len());
    kind.encode(&mut encoded);
    let row = [
        ValueRef::Integer(id.to_sql()),
        checksum::number(event.user),
        checksum::number(event.useq),
        ValueRef::Blob(&encoded),
    ];
    statement.execute(params_from_iter(checksum::with_crc(&row)?))?;
    Ok(())
}

/// Reads a row with [`ROOM_EVENT_COLUMNS`].
pub(crate) fn room_event(row: &Row<'_>) -> Result<(EventId, RoomEvent), StorageError> {
    let (id, mut event) = unerased_room_event(row)?;
    // Edits and reactions of a deleted message are erased gradually (erasure.rs), so blank them here.
    if let (Some(kind), Some(true)) = (&mut event.kind, row.get(11)?) {
        erase_change(kind);
    }
    Ok((id, event))
}

pub(super) fn unerased_room_event(row: &Row<'_>) -> Result<(EventId, RoomEvent), StorageError> {
    checksum::require_intact(row, ROOM_EVENT_VALUES)?;
    let id = EventId::from_sql(row.get(0)?);
    let mut event: RoomEvent = decode(row.get_ref(8)?)?;
    if event.kind.is_none() {
        return Err(unknown_kind(id));
    }
    event.room = from_sql(row.get(1)?);
    event.seq = from_sql(row.get(2)?);
    event.slot = id.slot().0;
    event.author = from_sql(row.get(4)?);
    event.timestamp_ms = from_sql(row.get(5)?);
    let author_name: Option<String> = row.get(10)?;
    if author_name.is_none() != (event.author == 0) {
        return Err(StorageError::Damaged(format!("{id:?} has no author's row")));
    }
    event.author_name = author_name.unwrap_or_default();
    Ok((id, event))
}

/// Blanks an edit or a reaction of a deleted message.
pub(crate) fn erase_change(kind: &mut room_event::Kind) {
    use room_event::Kind::{Edited, ReactionAdded, ReactionRemoved};
    match kind {
        Edited(edited) => {
            edited.body.clear();
            edited.blocks.clear();
        }
        ReactionAdded(reaction) | ReactionRemoved(reaction) => reaction.emoji.clear(),
        _ => {}
    }
}

/// Reads a row with [`USER_EVENT_COLUMNS`].
pub(crate) fn user_event(row: &Row<'_>) -> Result<(EventId, UserEvent), StorageError> {
    checksum::require_intact(row, USER_EVENT_VALUES)?;
    let id = EventId::from_sql(row.get(0)?);
    let mut event: UserEvent = decode(row.get_ref(3)?)?;
    if event.kind.is_none() {
        return Err(unknown_kind(id));
    }
    event.user = from_sql(row.get(1)?);
    event.useq = from_sql(row.get(2)?);
    event.slot = id.slot().0;
    Ok((id, event))
}

/// The kind of an event, from the column `events.event` alone.
pub(crate) fn kind_of(column: ValueRef<'_>) -> Result<Option<room_event::Kind>, StorageError> {
    decode(column).map(|event: RoomEvent| event.kind)
}

fn decode<T: Message + Default>(column: ValueRef<'_>) -> Result<T, StorageError> {
    let encoded = column.as_blob().map_err(rusqlite::Error::from)?;
    T::decode(encoded)
        .map_err(|error| StorageError::Damaged(format!("an event cannot be read: {error}")))
}

fn unknown_kind(id: EventId) -> StorageError {
    StorageError::Damaged(format!("{id:?} has an unknown kind"))
}

/// Converts a stored notification level. Only known levels are stored, so the default is never needed.
pub(crate) fn level_of(number: u64) -> NotificationLevel {
    let level = i32::try_from(number).ok().map(NotificationLevel::try_from);
    level.and_then(Result::ok).unwrap_or_default()
}
