//! Finds who named or deleted a room, and who erased its authors, for an export of selected messages.
//! Tests: tests/suite/features/retention/hidden_versions.rs.

use proto::v1::export_note::Kind;
use proto::v1::{CreatedEvent, ExportNote, RenamedEvent, room_event};
use rusqlite::{Connection, params};

use crate::features::retention::hold_lists::person_name;
use crate::features::retention::removals::Removed;
use crate::limits;
use crate::model::error::StorageError;
use crate::model::ids::{RoomId, Seq, UserId, from_sql};
use crate::shared::holds;
use crate::storage::lookup;
use crate::storage::sql::Sql as _;

pub(super) fn read(
    connection: &Connection,
    room: RoomId,
    authors: impl Iterator<Item = UserId>,
) -> Result<Vec<ExportNote>, StorageError> {
    let name_of = |user| match holds::hidden_name(connection, room, user)? {
        Some(name) => Ok(name),
        None => person_name(connection, user),
    };
    let mut found = Vec::new();
    let mut namings = connection.rows(
        "SELECT seq FROM events INDEXED BY renames_by_room
         WHERE room = ?1 AND kind = 40 ORDER BY seq DESC LIMIT ?2",
        params![room, limits::EXPORTED_RENAMES_MAX],
        |row| Ok(Seq(from_sql(row.get(0)?))),
    )?;
    if !namings.is_empty() {
        namings.push(Seq(1));
    }
    for seq in namings.into_iter().rev() {
        let event = lookup::event_at(connection, room, seq)?.unwrap_or_default();
        if let Some(
            room_event::Kind::Created(CreatedEvent { name })
            | room_event::Kind::Renamed(RenamedEvent { name }),
        ) = event.kind
        {
            found.push((
                Kind::RoomNamed,
                UserId(event.author),
                event.timestamp_ms,
                name,
            ));
        }
    }
    for user in authors {
        for (author, at_ms) in Removed::Account(user).by(connection)? {
            found.push((Kind::AccountErased, author, at_ms, name_of(user)?));
        }
    }
    for (author, at_ms) in Removed::Room(room).by(connection)? {
        found.push((Kind::RoomDeleted, author, at_ms, String::new()));
    }
    found.sort_by_key(|(_, _, at_ms, _)| *at_ms);
    let note = |(kind, author, at_ms, name): (Kind, UserId, u64, String)| {
        Ok(ExportNote {
            kind: kind.into(),
            at_ms,
            author: author.0,
            author_name: match author {
                UserId(0) => String::new(),
                author => name_of(author)?,
            },
            name,
        })
    };
    found.into_iter().map(note).collect()
}
