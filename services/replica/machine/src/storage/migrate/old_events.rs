//! Reads events as format 7 stored them: with a column for each field.

use proto::v1::notice::Kind;
use proto::v1::{
    AddedEvent, ArchivedEvent, CreatedEvent, DeletedEvent, EditedEvent, JoinedEvent, JoinedRoom,
    LeaderElected, LeftEvent, MessageEvent, NodeHeard, NodeSilent, Notice, PinEvent,
    ProfileChanged, ReactionEvent, ReadMarker, RemovedEvent, RenamedEvent, RoomEvent, RoomWishes,
    TopicEvent, UserEvent, VotersChanged, room_event, user_event,
};
use rusqlite::{Connection, Row};

use crate::model::error::StorageError;
use crate::model::ids::{EventId, from_sql};
use crate::model::room_kind;
use crate::storage::event_kind::{room_event_kind, user_event_kind};
use crate::storage::event_rows::level_of;
use crate::storage::{checksum, event_rows};

/// Moves the oldest room events to the new table, at most `limit`, and returns their number.
pub(super) fn move_room_events(connection: &Connection, limit: i64) -> Result<usize, StorageError> {
    let mut select = connection.prepare_cached(
        "SELECT eid, room, seq, kind, author, ts, msg_no, cid, body, reply_to, crc
         FROM old_events ORDER BY eid LIMIT ?1",
    )?;
    let mut insert = connection.prepare_cached(event_rows::INSERT_ROOM_EVENT)?;
    let (mut found, mut last) = (select.query([limit])?, 0);
    while let Some(row) = found.next()? {
        let (id, mut event) = room_event(row)?;
        event_rows::write_room_event(&mut insert, id, &mut event)?;
        last = id.to_sql();
    }
    let mut delete = connection.prepare_cached("DELETE FROM old_events WHERE eid <= ?1")?;
    Ok(delete.execute([last])?)
}

/// Moves the oldest user events to the new table, at most `limit`, and returns their number.
pub(super) fn move_user_events(connection: &Connection, limit: i64) -> Result<usize, StorageError> {
    let mut select = connection.prepare_cached(
        "SELECT e.eid, e.user, e.user_seq, e.kind, e.room, e.room_name, e.head, e.members,
                e.token_hash, e.crc, r.kind, r.name_folded
         FROM old_user_events e LEFT JOIN rooms r ON r.id = e.room ORDER BY e.eid LIMIT ?1",
    )?;
    let mut insert = connection.prepare_cached(event_rows::INSERT_USER_EVENT)?;
    let (mut found, mut last) = (select.query([limit])?, 0);
    while let Some(row) = found.next()? {
        let (id, event) = user_event(row)?;
        event_rows::write_user_event(&mut insert, id, &event)?;
        last = id.to_sql();
    }
    let mut delete = connection.prepare_cached("DELETE FROM old_user_events WHERE eid <= ?1")?;
    Ok(delete.execute([last])?)
}

/// Reads an event, without its author's name, which is not stored with it.
fn room_event(row: &Row<'_>) -> Result<(EventId, RoomEvent), StorageError> {
    checksum::require_intact(row, 10)?;
    let event = EventId::from_sql(row.get(0)?);
    let emitted = RoomEvent {
        client_json: String::new(),
        room: from_sql(row.get(1)?),
        seq: from_sql(row.get(2)?),
        slot: event.slot().0,
        timestamp_ms: from_sql(row.get(5)?),
        author: from_sql(row.get(4)?),
        author_name: String::new(),
        kind: Some(room_event_kind_of(row, event)?),
    };
    Ok((event, emitted))
}

fn room_event_kind_of(row: &Row<'_>, event: EventId) -> Result<room_event::Kind, StorageError> {
    let body = || row.get::<_, Option<String>>(8);
    let target =
        || -> rusqlite::Result<u64> { Ok(row.get::<_, Option<i64>>(9)?.map_or(0, from_sql)) };
    Ok(match row.get(3)? {
        room_event_kind::MESSAGE => {
            let body = body()?;
            room_event::Kind::Message(MessageEvent {
                msg_no: from_sql(row.get(6)?),
                cid: row.get(7)?,
                deleted: body.is_none(),
                body: body.unwrap_or_default(),
                reply_to: target()?,
                ..MessageEvent::default()
            })
        }
        room_event_kind::EDITED => room_event::Kind::Edited(EditedEvent {
            target: target()?,
            body: body()?.unwrap_or_default(),
            ..EditedEvent::default()
        }),
        room_event_kind::DELETED => room_event::Kind::Deleted(DeletedEvent {
            target: target()?,
            expired: Vec::new(),
        }),
        number @ (room_event_kind::REACTION_ADDED | room_event_kind::REACTION_REMOVED) => {
            let reaction = ReactionEvent {
                target: target()?,
                emoji: row.get(8)?,
                poll: false,
                huddle: None,
            };
            if number == room_event_kind::REACTION_ADDED {
                room_event::Kind::ReactionAdded(reaction)
            } else {
                room_event::Kind::ReactionRemoved(reaction)
            }
        }
        room_event_kind::PINNED => room_event::Kind::Pinned(PinEvent { target: target()? }),
        room_event_kind::UNPINNED => room_event::Kind::Unpinned(PinEvent { target: target()? }),
        room_event_kind::CREATED => room_event::Kind::Created(CreatedEvent { name: row.get(8)? }),
        room_event_kind::JOINED => room_event::Kind::Joined(JoinedEvent {}),
        room_event_kind::LEFT => room_event::Kind::Left(LeftEvent {}),
        room_event_kind::RENAMED => room_event::Kind::Renamed(RenamedEvent { name: row.get(8)? }),
        room_event_kind::TOPIC => room_event::Kind::Topic(TopicEvent {
            topic: row.get(8)?,
            ..TopicEvent::default()
        }),
        kind @ (room_event_kind::ARCHIVED | room_event_kind::RESTORED) => {
            room_event::Kind::Archived(ArchivedEvent {
                archived: kind == room_event_kind::ARCHIVED,
            })
        }
        room_event_kind::ADDED => room_event::Kind::Added(AddedEvent {
            by: acting_user(row)?,
        }),
        room_event_kind::REMOVED => room_event::Kind::Removed(RemovedEvent {
            by: acting_user(row)?,
        }),
        room_event_kind::CLUSTER_EVENT => {
            let found = cluster_event(&row.get::<_, String>(8)?);
            let invalid = || StorageError::Damaged(format!("{event:?} is no valid cluster event"));
            room_event::Kind::Notice(found.ok_or_else(invalid)?)
        }
        other => {
            return Err(StorageError::Damaged(format!(
                "{event:?} has the unknown kind {other}"
            )));
        }
    })
}

fn user_event(row: &Row<'_>) -> Result<(EventId, UserEvent), StorageError> {
    checksum::require_intact(row, 9)?;
    let event = EventId::from_sql(row.get(0)?);
    let kind = match row.get(3)? {
        user_event_kind::JOINED => user_event::Kind::Joined(joined(row)?),
        user_event_kind::READ_MARKER => user_event::Kind::Read(ReadMarker {
            room: from_sql(row.get(4)?),
            seq: from_sql(row.get(6)?),
            unread: row.get::<_, Option<i64>>(7)?.is_some(),
        }),
        user_event_kind::LEFT => user_event::Kind::Left(from_sql(row.get(4)?)),
        user_event_kind::SESSION_REVOKED => user_event::Kind::SessionRevoked(row.get(8)?),
        user_event_kind::SESSIONS_ENDED => user_event::Kind::SessionsEnded(row.get(8)?),
        user_event_kind::NOTIFICATION_SETTINGS => {
            let level = level_of(from_sql(row.get(6)?));
            user_event::Kind::Wishes(RoomWishes {
                hidden: false,
                room: from_sql(row.get(4)?),
                level: level.into(),
                favourite: row.get::<_, i64>(7)? == 1,
                muted_until_ms: 0,
            })
        }
        user_event_kind::PROFILE_CHANGED => {
            user_event::Kind::ProfileChanged(ProfileChanged::default())
        }
        other => {
            return Err(StorageError::Damaged(format!(
                "{event:?} has the unknown kind {other}"
            )));
        }
    };
    let emitted = UserEvent {
        user: from_sql(row.get(1)?),
        useq: from_sql(row.get(2)?),
        slot: event.slot().0,
        kind: Some(kind),
    };
    Ok((event, emitted))
}

/// The user who added or removed a member.
fn acting_user(row: &Row<'_>) -> Result<u64, StorageError> {
    let text: String = row.get(8)?;
    text.parse()
        .map_err(|_| StorageError::Damaged(format!("{text:?} is no user id")))
}

/// Reads the event for a joined room. The lines of `room_name` are the name, the topic, and whether
/// the room was archived; empty lines at the end are left out. The kind of a room and the members
/// of a direct room never change, so they come from the table `rooms`.
fn joined(row: &Row<'_>) -> Result<JoinedRoom, StorageError> {
    let description: String = row.get(5)?;
    let mut lines = description.split('\n');
    let mut line = || lines.next().unwrap_or_default();
    let (name, topic, archived) = (line(), line(), line() == "archived");
    let (kind, key): (i64, String) = (row.get(10)?, row.get(11)?);
    Ok(JoinedRoom {
        room: from_sql(row.get(4)?),
        name: name.to_owned(),
        head: from_sql(row.get(6)?),
        members: from_sql(row.get(7)?),
        read_seq: from_sql(row.get(6)?),
        kind: room_kind::to_wire(kind)?.into(),
        topic: topic.to_owned(),
        archived,
        people: room_kind::people_of(kind, &key)?,
        ..JoinedRoom::default()
    })
}

/// Parses a cluster event of format 7: a keyword followed by numbers.
fn cluster_event(row: &str) -> Option<Notice> {
    let mut words = row.split(' ');
    let word = words.next()?;
    let mut number = || words.next()?.parse::<u64>().ok();
    let kind = match word {
        "elected" => {
            let mut elected = LeaderElected {
                epoch: number()?,
                round: number()?,
                node: number()?,
                previous: number()?,
                gap_ms: number()?,
                voters: Vec::new(),
            };
            elected.voters = parse_numbers(words.next()?)?;
            Kind::Elected(elected)
        }
        "silent" => Kind::Silent(NodeSilent {
            node: number()?,
            for_ms: number()?,
        }),
        "heard" => Kind::Heard(NodeHeard {
            node: number()?,
            silent_slot: number()?,
            after_ms: number()?,
            ends_outage: false,
        }),
        "voters" => Kind::Voters(VotersChanged {
            epoch: number()?,
            voters: parse_numbers(words.next()?)?,
            added: parse_numbers(words.next()?)?,
            removed: parse_numbers(words.next()?)?,
        }),
        _ => return None,
    };
    words
        .next()
        .is_none()
        .then_some(Notice { kind: Some(kind) })
}

/// Parses numbers separated by commas. `-` is the empty list.
fn parse_numbers(list: &str) -> Option<Vec<u64>> {
    if list == "-" {
        return Some(Vec::new());
    }
    list.split(',').map(|number| number.parse().ok()).collect()
}
