//! Lists of rooms, and of their members.

use std::collections::BTreeMap;

use proto::v1::{Member, RoomSummary};
use rusqlite::params;

use crate::limits;
use crate::model::error::Error;
use crate::model::ids::{RoomId, UserId, from_sql, to_sql};
use crate::model::refusal::ReadRefusal;
use crate::model::room_kind;
use crate::permissions::bots::sees_public_rooms;
use crate::permissions::{ALL_ACCOUNTS, Read, known_accounts, lists_public_members, reader_role};
use crate::shared::authorization::joined_head;
use crate::shared::reader::{Caller, Reader, View};
use crate::shared::room_controls;
use crate::storage::sql::Sql as _;

/// The ranges skip the keys of private and direct rooms, which begin with `+` and `@`. Blobs sort after all texts.
const LISTED_ROOMS: &str =
    "SELECT r.id, r.name, r.members, 1, r.head, r.kind, r.name_folded, r.topic, r.archived,
            r.created_ms, r.created_by
     FROM members m CROSS JOIN rooms r ON r.id = m.room WHERE m.user = ?1
       AND r.name_folded NOT LIKE '+!%'
     UNION ALL
     SELECT id, name, members, 0, head, kind, name_folded, topic, archived, created_ms, created_by FROM rooms r
     WHERE (name_folded BETWEEN '' AND '+' OR name_folded BETWEEN ',' AND '@'
            OR name_folded BETWEEN 'A' AND x'') AND kind = 1 AND ?3
       AND NOT EXISTS (SELECT 1 FROM members WHERE room = r.id AND user = ?1)
     LIMIT ?2";

impl Reader {
    /// The rooms that the user is in or can join, by name, without the cluster room; at most
    /// [`limits::ROOMS_LISTED_MAX`].
    pub fn rooms(&mut self, user: UserId) -> Result<View<Vec<RoomSummary>>, Error> {
        self.read(|connection| {
            let Some(role) = reader_role(connection, user, Read::Own)? else {
                return Ok(Vec::new());
            };
            let mut statement = connection.prepare_cached(LISTED_ROOMS)?;
            let limit = limits::ROOMS_LISTED_MAX as i64;
            let with_public = sees_public_rooms(connection, user, role)?;
            let mut found = statement.query(params![user, limit, with_public])?;
            let mut rooms = BTreeMap::new();
            while let Some(row) = found.next()? {
                let (kind, key): (i64, String) = (row.get(5)?, row.get(6)?);
                let room = RoomSummary {
                    room: from_sql(row.get(0)?),
                    name: row.get(1)?,
                    members: from_sql(row.get(2)?),
                    joined: row.get(3)?,
                    head: from_sql(row.get(4)?),
                    kind: room_kind::to_wire(kind)?.into(),
                    people: room_kind::people_of(kind, &key)?,
                    topic: row.get(7)?,
                    archived: row.get(8)?,
                    created_ms: from_sql(row.get(9)?),
                    created_by: from_sql(row.get(10)?),
                    controls: match row.get::<_, bool>(3)? {
                        true => room_controls::of(connection, RoomId(from_sql(row.get(0)?)))?,
                        false => None,
                    },
                };
                rooms.insert(key, room);
            }
            Ok(rooms.into_values().collect())
        })
    }

    /// The members of a room, by id; at most [`limits::MEMBERS_LISTED_MAX`]. Every account is in
    /// the cluster room, but guests and bots see only the accounts that [`Self::people`] returns to
    /// them.
    pub fn members(
        &mut self,
        caller: Caller,
        room: RoomId,
    ) -> Result<View<Result<Vec<Member>, ReadRefusal>>, Error> {
        self.read(|connection| {
            match (joined_head(connection, caller, room)?, caller) {
                (Err(ReadRefusal::NotMember), Caller::User(user))
                    if lists_public_members(connection, user)? => {}
                (Err(refusal), _) => return Ok(Err(refusal)),
                (Ok(_), _) => {}
            }
            let (condition, parameter) = match caller {
                _ if room != RoomId::CLUSTER => {
                    ("a.id IN (SELECT user FROM members WHERE room = ?1)", room.0)
                }
                Caller::User(user) => (known_accounts(connection, user)?, user.0),
                Caller::Gateway => (ALL_ACCOUNTS, 0),
            };
            let members = connection.rows(
                &format!(
                    "SELECT a.id, a.name FROM accounts a WHERE {condition} ORDER BY a.id LIMIT ?2"
                ),
                params![to_sql(parameter), limits::MEMBERS_LISTED_MAX as i64],
                |row| {
                    Ok(Member {
                        user: from_sql(row.get(0)?),
                        name: row.get(1)?,
                    })
                },
            )?;
            Ok(Ok(members))
        })
    }
}
