//! Finds rooms by their current and former names, so that a `#name` link survives a rename while the
//! message's text stays as written. Tests: tests/suite/features/rooms/former_names.rs.

use proto::v1::{FindRoomNamesRequest, FindRoomNamesResponse, RoomName};
use rusqlite::{Row, params};

use crate::limits::ROOM_NAMES_MAX;
use crate::model::error::QueryError;
use crate::model::fold::fold_name;
use crate::model::ids::{RoomId, UserId, from_sql, to_sql};
use crate::permissions::bots::sees_public_rooms;
use crate::permissions::{Read, reader_role};
use crate::shared::context::Context;
use crate::shared::reader::Reader;
use crate::storage::sql::Sql as _;

impl Context<'_> {
    pub(super) fn store_former_name(&self, room: RoomId, name: &str) -> rusqlite::Result<()> {
        self.connection.run(
            "INSERT OR REPLACE INTO former_room_names (name_folded, room, until_ms) VALUES (?1, ?2, ?3)",
            params![fold_name(name), room, to_sql(self.timestamp.0)],
        )
    }
}

impl Reader {
    pub(crate) fn find_room_names(
        &mut self,
        request: &FindRoomNamesRequest,
    ) -> Result<FindRoomNamesResponse, QueryError> {
        if request.names.len() > ROOM_NAMES_MAX {
            return Err(QueryError::Invalid(format!(
                "names: at most {ROOM_NAMES_MAX}"
            )));
        }
        let user = UserId(request.user);
        let view = self.read(|connection| {
            let mut names = Vec::new();
            let Some(role) = reader_role(connection, user, Read::Own)? else {
                return Ok(names);
            };
            let with_public = sees_public_rooms(connection, user, role)?;
            // The key of a private room is not its name.
            let private = connection.rows(
                "SELECT r.id, r.name, 0 FROM members m CROSS JOIN rooms r ON r.id = m.room
                 WHERE m.user = ?1 AND r.kind = 2 AND r.name_folded NOT LIKE '+!%'",
                [user],
                |row| from_row(row).map(|one| (fold_name(&one.current_name), one)),
            )?;
            for name in &request.names {
                let key = fold_name(name);
                let others = connection.rows(
                    "SELECT r.id, r.name, n.until_ms FROM
                       (SELECT id AS room, 0 AS until_ms FROM rooms WHERE name_folded = ?1 AND kind = 1
                        UNION ALL SELECT room, until_ms FROM former_room_names WHERE name_folded = ?1) n
                     CROSS JOIN rooms r ON r.id = n.room
                     WHERE r.name_folded NOT LIKE '+!%'
                       AND (r.kind = 1 AND ?2 OR EXISTS (SELECT 1 FROM members WHERE room = r.id AND user = ?3))",
                    params![key, with_public, user],
                    from_row,
                )?;
                let own = private.iter().filter(|(folded, _)| *folded == key);
                let found = own.map(|(_, one)| one.clone()).chain(others);
                names.extend(found.map(|one| RoomName {
                    name: name.clone(),
                    ..one
                }));
            }
            Ok(names)
        })?;
        Ok(FindRoomNamesResponse { names: view.value })
    }
}

fn from_row(row: &Row<'_>) -> rusqlite::Result<RoomName> {
    Ok(RoomName {
        name: String::new(),
        room: from_sql(row.get(0)?),
        current_name: row.get(1)?,
        until_ms: from_sql(row.get(2)?),
    })
}
