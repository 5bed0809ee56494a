//! The admins' table of rooms.
//!
//! Must hold: it lists no direct rooms. A private room that the admin is not in appears only on request, and
//! shows nothing that was written in it. Tests: tests/suite/features/administration.rs.

use proto::v1::{
    GetRoomTableRequest, GetRoomTableResponse, Member, RoomKind, RoomSummary, RoomTableRow,
};
use rusqlite::{Connection, params};

use super::queries::{contains, sorted_page};
use crate::model::error::Error;
use crate::model::fold::fold_for_search;
use crate::model::ids::{RoomId, UserId, from_sql, to_sql};
use crate::model::rules::Rules;
use crate::permissions::{Read, reader_role};
use crate::shared::managers;
use crate::shared::reader::Reader;
use crate::storage::active_rules;
use crate::storage::sql::Sql as _;

impl Reader {
    /// `None` unless the user is an admin.
    pub fn room_table(
        &mut self,
        request: &GetRoomTableRequest,
    ) -> Result<Option<GetRoomTableResponse>, Error> {
        let (user, page) = (
            UserId(request.user),
            request.page.clone().unwrap_or_default(),
        );
        let text = fold_for_search(page.text.trim());
        let mut rooms = self.rooms(user)?.value;
        let view = self.read(|connection| {
            if reader_role(connection, user, Read::Administration)?.is_none() {
                return Ok(None);
            }
            if request.private {
                rooms.extend(hidden_rooms(connection, user)?);
            }
            let rules = active_rules::stored(connection)?;
            let mut rows = Vec::new();
            for room in rooms {
                let is_match = room.kind() != RoomKind::Direct
                    && request
                        .archived
                        .is_none_or(|archived| archived == room.archived)
                    && contains(&room.name, &text)
                    && (request.member == 0 || has_member(connection, room.room, request.member)?);
                if is_match {
                    rows.push(row(connection, rules, room)?);
                }
            }
            rows.retain(|row| match (request.only_manager, &row.managers[..]) {
                (None, _) | (Some(0), []) => true,
                (Some(user), [only]) => only.user == user,
                _ => false,
            });
            Ok(Some(GetRoomTableResponse {
                total: rows.len() as u32,
                reveals_private: rows.iter().flat_map(|row| &row.room).any(is_hidden),
                rows: sorted_page(rows, &page, |row| {
                    let name = row.room.as_ref().map_or("", |room| &room.name);
                    (name, row.created_ms, row.active_ms)
                }),
            }))
        })?;
        Ok(view.value)
    }
}

fn is_hidden(room: &RoomSummary) -> bool {
    room.kind() == RoomKind::Private && !room.joined
}

fn has_member(connection: &Connection, room: u64, user: u64) -> rusqlite::Result<bool> {
    let query = "SELECT 1 FROM members WHERE room = ?1 AND user = ?2";
    connection.exists(query, [room, user].map(to_sql))
}

/// The private rooms that the admin is not in. Their keys begin with `+` and a digit.
fn hidden_rooms(connection: &Connection, admin: UserId) -> rusqlite::Result<Vec<RoomSummary>> {
    connection.rows(
        "SELECT id, name, members, archived, created_ms FROM rooms r
         WHERE name_folded BETWEEN '+0' AND '+:'
           AND NOT EXISTS (SELECT 1 FROM members WHERE room = r.id AND user = ?1)",
        params![admin],
        |row| {
            Ok(RoomSummary {
                room: from_sql(row.get(0)?),
                name: row.get(1)?,
                members: from_sql(row.get(2)?),
                archived: row.get(3)?,
                created_ms: from_sql(row.get(4)?),
                kind: RoomKind::Private.into(),
                ..RoomSummary::default()
            })
        },
    )
}

fn row(connection: &Connection, rules: Rules, room: RoomSummary) -> rusqlite::Result<RoomTableRow> {
    let id = RoomId(room.room);
    let mut acting = Vec::new();
    for user in managers::of(connection, rules, id)? {
        let query =
            "SELECT name FROM accounts WHERE id = ?1 AND deactivated_slot = 0 AND role <= 4";
        let name = connection.find_value(query, [to_sql(user)])?;
        acting.extend(name.map(|name| Member { user, name }));
    }
    let active_ms = match is_hidden(&room) {
        true => None,
        false => connection.find_value(
            "SELECT ts FROM events INDEXED BY messages_by_room
             WHERE room = ?1 AND kind = 1 AND deleted = 0 ORDER BY seq DESC LIMIT 1",
            [id],
        )?,
    };
    Ok(RoomTableRow {
        created_ms: room.created_ms,
        active_ms: active_ms.map_or(0, from_sql),
        managers: acting,
        room: Some(room),
    })
}
