//! Gives a file the event tables of format 7, which had a column for each field.

use prost::Message;
use proto::v1::notice::Kind as ClusterEvent;
use proto::v1::{JoinedRoom, Notice, RoomEvent, UserEvent, room_event, user_event};
use rusqlite::types::Value;
use rusqlite::{Connection, params_from_iter};

use crate::support::row_crc;

const TABLES: &str = "
    DROP INDEX events_by_room; DROP INDEX events_by_target; DROP INDEX messages_by_room;
    DROP INDEX replies_by_author; DROP INDEX user_events_by_user;
    ALTER TABLE events RENAME TO new_events;
    ALTER TABLE user_events RENAME TO new_user_events;
    CREATE TABLE events (eid INTEGER PRIMARY KEY, room INTEGER NOT NULL, seq INTEGER NOT NULL,
      kind INTEGER NOT NULL, author INTEGER NOT NULL, ts INTEGER NOT NULL, msg_no INTEGER, cid BLOB,
      body TEXT, reply_to INTEGER, crc INTEGER NOT NULL) STRICT;
    CREATE TABLE user_events (eid INTEGER PRIMARY KEY, user INTEGER NOT NULL,
      useq INTEGER NOT NULL, kind INTEGER NOT NULL, room INTEGER, room_name TEXT, head INTEGER,
      members INTEGER, token_hash BLOB, crc INTEGER NOT NULL) STRICT;
    CREATE UNIQUE INDEX events_by_room ON events (room, seq);
    CREATE INDEX events_by_target ON events (room, reply_to, kind, seq) WHERE reply_to IS NOT NULL;
    CREATE UNIQUE INDEX user_events_by_user ON user_events (user, useq);";

pub(super) fn downgrade(connection: &Connection) {
    connection.execute_batch(TABLES).unwrap();
    let columns = "eid, room, seq, kind, author, ts, reply_to, event FROM new_events";
    copy(
        connection,
        columns,
        "INSERT INTO events VALUES",
        |mut row| {
            let event = RoomEvent::decode(&*blob(row.remove(7))).unwrap();
            let reply_to = row.remove(6);
            let (number, cid, body) = room_columns(event.kind.unwrap());
            row.extend([number, cid, body, reply_to]);
            row
        },
    );
    let columns = "eid, user, user_seq, event FROM new_user_events";
    copy(
        connection,
        columns,
        "INSERT INTO user_events VALUES",
        |mut row| {
            let event = UserEvent::decode(&*blob(row.remove(3))).unwrap();
            row.extend(user_columns(event.kind.unwrap()));
            row
        },
    );
    let end = "DROP TABLE new_events; DROP TABLE new_user_events;";
    connection.execute_batch(end).unwrap();
}

/// Converts all rows, and adds their checksums.
fn copy(
    connection: &Connection,
    columns: &str,
    insert: &str,
    convert: impl Fn(Vec<Value>) -> Vec<Value>,
) {
    let mut select = connection.prepare(&format!("SELECT {columns}")).unwrap();
    let count = select.column_count();
    let mut rows = select.query([]).unwrap();
    while let Some(row) = rows.next().unwrap() {
        let row = (0..count).map(|column| row.get(column).unwrap()).collect();
        let mut row = convert(row);
        row.push(Value::Integer(row_crc(&row).into()));
        let places = vec!["?"; row.len()].join(", ");
        let insert = format!("{insert} ({places})");
        let mut insert = connection.prepare_cached(&insert).unwrap();
        insert.execute(params_from_iter(row)).unwrap();
    }
}

fn blob(value: Value) -> Vec<u8> {
    match value {
        Value::Blob(bytes) => bytes,
        other => panic!("{other:?}"),
    }
}

fn number(number: u64) -> Value {
    Value::Integer(number.cast_signed())
}

/// The columns `msg_no`, `cid` and `body`.
fn room_columns(kind: room_event::Kind) -> (Value, Value, Value) {
    use room_event::Kind;
    let body = match kind {
        Kind::Message(message) => {
            let body = (!message.deleted).then_some(message.body);
            return (number(message.msg_no), message.cid.into(), body.into());
        }
        Kind::Edited(edited) if edited.body.is_empty() => None,
        Kind::Edited(edited) => Some(edited.body),
        Kind::Created(created) => Some(created.name),
        Kind::Renamed(renamed) => Some(renamed.name),
        Kind::Topic(topic) => Some(topic.topic),
        Kind::Added(added) => Some(added.by.to_string()),
        Kind::Removed(removed) => Some(removed.by.to_string()),
        Kind::ReactionAdded(reaction) | Kind::ReactionRemoved(reaction) => Some(reaction.emoji),
        Kind::Notice(event) => Some(cluster_event(event)),
        Kind::Joined(_)
        | Kind::Left(_)
        | Kind::Archived(_)
        | Kind::Deleted(_)
        | Kind::Pinned(_)
        | Kind::Unpinned(_) => None,
    };
    (Value::Null, Value::Null, body.into())
}

fn cluster_event(event: Notice) -> String {
    let list = |nodes: &[u64]| match nodes {
        [] => "-".to_owned(),
        nodes => nodes
            .iter()
            .map(u64::to_string)
            .collect::<Vec<_>>()
            .join(","),
    };
    match event.kind.unwrap() {
        ClusterEvent::Elected(e) => {
            let (voters, previous) = (list(&e.voters), e.previous);
            format!(
                "elected {} {} {} {previous} {} {voters}",
                e.epoch, e.round, e.node, e.gap_ms
            )
        }
        ClusterEvent::Silent(e) => format!("silent {} {}", e.node, e.for_ms),
        ClusterEvent::Heard(e) => format!("heard {} {} {}", e.node, e.silent_slot, e.after_ms),
        ClusterEvent::Voters(e) => {
            let (voters, added, removed) = (list(&e.voters), list(&e.added), list(&e.removed));
            format!("voters {} {voters} {added} {removed}", e.epoch)
        }
        ClusterEvent::Skipped(_) | ClusterEvent::Finding(_) | ClusterEvent::Outage(_) => {
            panic!("format 7 has no such event")
        }
    }
}

/// The columns from `kind` to `token_hash`.
fn user_columns(kind: user_event::Kind) -> [Value; 6] {
    use user_event::Kind;
    let null = || Value::Null;
    match kind {
        Kind::Joined(joined) => {
            let (room, head, members) = (joined.room, joined.head, joined.members);
            let description = description(joined).into();
            [
                number(1),
                number(room),
                description,
                number(head),
                number(members),
                null(),
            ]
        }
        Kind::Left(room) => [number(2), number(room), null(), null(), null(), null()],
        Kind::SessionRevoked(hash) => [number(3), null(), null(), null(), null(), hash.into()],
        Kind::SessionsEnded(kept) => [number(40), null(), null(), null(), null(), kept.into()],
        Kind::ProfileChanged(_) => [number(41), null(), null(), null(), null(), null()],
        Kind::LaterChanged(_) => panic!("no release has this kind"),
        Kind::Wishes(settings) => {
            let level = Value::Integer(settings.level.into());
            let favourite = Value::Integer(settings.favourite.into());
            [
                number(42),
                number(settings.room),
                null(),
                level,
                favourite,
                null(),
            ]
        }
        Kind::Thread(_) | Kind::PreferencesChanged(_) => panic!("format 7 has no such event"),
        Kind::Read(marker) => [
            number(70),
            number(marker.room),
            null(),
            number(marker.seq),
            marker.unread.then_some(1).into(),
            null(),
        ],
    }
}

fn description(joined: JoinedRoom) -> String {
    let archived = if joined.archived { "archived" } else { "" };
    let lines = format!("{}\n{}\n{archived}", joined.name, joined.topic);
    lines.trim_end_matches('\n').to_owned()
}
