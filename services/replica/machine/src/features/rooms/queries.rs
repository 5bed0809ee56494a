//! Lists of rooms, and of their members.

use proto::v1::{ListRoomsRequest, ListRoomsResponse, Member, RoomSummary};
use rusqlite::{Connection, params};

use crate::limits;
use crate::model::error::{Error, StorageError};
use crate::model::ids::{RoomId, UserId, from_sql, to_sql};
use crate::model::refusal::ReadRefusal;
use crate::model::room_kind;
use crate::permissions::bots::sees_public_rooms;
use crate::permissions::{ALL_ACCOUNTS, Read, known_accounts, lists_public_members, reader_role};
use crate::shared::authorization::joined_head;
use crate::shared::reader::{Caller, Reader, View};
use crate::shared::selection::select;
use crate::shared::{managers, room_controls};
use crate::storage::active_rules;
use crate::storage::sql::Sql as _;

/// The user's rooms, and the other public rooms if `?2` is true. The ranges skip the keys of private and
/// direct rooms, which begin with `+` and `@`; the blob `x''` sorts after all texts.
const LISTED_ROOMS: &str =
    "SELECT r.id, r.name, r.name_folded, CASE r.kind WHEN 1 THEN 'a' WHEN 2 THEN 'b' ELSE 'd' END
     FROM members m CROSS JOIN rooms r ON r.id = m.room WHERE m.user = ?1
       AND r.name_folded NOT LIKE '+!%'
     UNION ALL
     SELECT id, name, name_folded, 'c' FROM rooms r
     WHERE (name_folded BETWEEN '' AND '+' OR name_folded BETWEEN ',' AND '@'
            OR name_folded BETWEEN 'A' AND x'') AND kind = 1 AND ?2
       AND NOT EXISTS (SELECT 1 FROM members WHERE room = r.id AND user = ?1)";
const LISTED_ROOM: &str = "SELECT id, name, name_folded, '' FROM rooms WHERE id = ?3
       AND name_folded NOT LIKE '+!%' AND (kind = 1 AND ?2 OR EXISTS (SELECT 1 FROM members WHERE room = ?3 AND user = ?1))";

/// An SQL condition for an account `a` that is an active guest in room `?1`.
pub(crate) const GUESTS_OF_ROOM: &str = "a.role = 5 AND a.deactivated_slot = 0
    AND EXISTS (SELECT 1 FROM members WHERE room = ?1 AND user = a.id)";

/// The fields of a room that are needed for filtering and sorting.
struct Listed {
    room: u64,
    name: String,
    key: String,
    /// The first sort key of a list with several pages. The order is: the user's public rooms,
    /// private rooms, other public rooms, direct rooms.
    rank: String,
}

impl Listed {
    fn cursor(&self) -> String {
        format!("{}{}", self.rank, self.key)
    }
}

/// The rooms that the user is in or can join, ordered by key, without the cluster room. A non-empty `ids`
/// restricts the result to those rooms.
fn listed(connection: &Connection, user: UserId, ids: &[u64]) -> Result<Vec<Listed>, StorageError> {
    let Some(role) = reader_role(connection, user, Read::Own)? else {
        return Ok(Vec::new());
    };
    let with_public = sees_public_rooms(connection, user, role)?;
    let read = |row: &rusqlite::Row<'_>| {
        Ok(Listed {
            room: from_sql(row.get(0)?),
            name: row.get(1)?,
            key: row.get(2)?,
            rank: row.get(3)?,
        })
    };
    let mut rooms = match ids {
        [] => connection.rows(LISTED_ROOMS, params![user, with_public], read)?,
        _ => Vec::new(),
    };
    for id in ids {
        let values = params![user, with_public, RoomId(*id)];
        rooms.extend(connection.find_row(LISTED_ROOM, values, read)?);
    }
    rooms.sort_unstable_by(|one, other| one.key.cmp(&other.key));
    rooms.dedup_by_key(|one| one.room);
    Ok(rooms)
}

fn summaries(
    connection: &Connection,
    user: UserId,
    rooms: Vec<Listed>,
) -> Result<Vec<RoomSummary>, StorageError> {
    let mut statement = connection.prepare_cached(
        "SELECT members, EXISTS (SELECT 1 FROM members WHERE room = ?1 AND user = ?2), head, kind, topic,
                archived, created_ms, created_by
         FROM rooms WHERE id = ?1",
    )?;
    let rules = active_rules::stored(connection)?;
    let mut summaries = Vec::with_capacity(rooms.len());
    for Listed {
        room, name, key, ..
    } in rooms
    {
        let mut found = statement.query(params![RoomId(room), user])?;
        let Some(row) = found.next()? else { continue };
        let (joined, kind) = (row.get(1)?, row.get(3)?);
        summaries.push(RoomSummary {
            room,
            name,
            members: from_sql(row.get(0)?),
            joined,
            head: from_sql(row.get(2)?),
            kind: room_kind::to_wire(kind)?.into(),
            people: room_kind::people_of(kind, &key)?,
            topic: row.get(4)?,
            archived: row.get(5)?,
            created_ms: from_sql(row.get(6)?),
            created_by: from_sql(row.get(7)?),
            controls: match joined {
                true => room_controls::of(connection, RoomId(room))?,
                false => None,
            },
            managers: match joined {
                true => managers::of(connection, rules, RoomId(room))?,
                false => Vec::new(),
            },
        });
    }
    Ok(summaries)
}

impl Reader {
    /// All rooms that the user is in or can join, without the cluster room. They are ordered by
    /// `name_folded`, which is the name only for public rooms.
    pub fn rooms(&mut self, user: UserId) -> Result<View<Vec<RoomSummary>>, Error> {
        self.read(|connection| summaries(connection, user, listed(connection, user, &[])?))
    }

    /// A page of the rooms that [`Self::rooms`] returns. The selection is applied before the limit.
    pub fn select_rooms(&mut self, request: &ListRoomsRequest) -> Result<ListRoomsResponse, Error> {
        let (user, selection) = (UserId(request.user), request.selection.as_ref());
        let view = self.read(|connection| {
            let ids = selection.map_or(&[][..], |selection| &selection.ids);
            let mut rooms = listed(connection, user, ids)?;
            // Older clients read only the first page, so put the rooms that they look up by name first.
            if rooms.len() > limits::ROOMS_LISTED_MAX || !request.after.is_empty() {
                rooms.sort_by(|one, other| one.rank.cmp(&other.rank));
                rooms.retain(|one| one.cursor() > request.after);
            }
            let (page, has_more) = select(rooms, selection, limits::ROOMS_LISTED_MAX, |one| {
                (one.room, &one.name)
            });
            let last = page.last().filter(|_| has_more && selection.is_none());
            Ok(ListRoomsResponse {
                next: last.map(Listed::cursor).unwrap_or_default(),
                rooms: summaries(connection, user, page)?,
                has_more,
            })
        })?;
        Ok(view.value)
    }

    /// The members of a room, ordered by id. Every account is in the cluster room, but guests and
    /// bots see only the accounts that [`Self::people`] returns to them.
    pub fn members(
        &mut self,
        caller: Caller,
        room: RoomId,
    ) -> Result<View<Result<Vec<Member>, ReadRefusal>>, Error> {
        self.members_or_guests(caller, room, false)
    }

    pub(crate) fn members_or_guests(
        &mut self,
        caller: Caller,
        room: RoomId,
        only_guests: bool,
    ) -> Result<View<Result<Vec<Member>, ReadRefusal>>, Error> {
        self.read(|connection| {
            match (joined_head(connection, caller, room)?, caller) {
                (Err(ReadRefusal::NotMember), Caller::User(user))
                    if lists_public_members(connection, user)? => {}
                (Err(refusal), _) => return Ok(Err(refusal)),
                (Ok(_), _) => {}
            }
            let (condition, parameter) = match caller {
                _ if only_guests => (GUESTS_OF_ROOM, room.0),
                _ if room != RoomId::CLUSTER => {
                    ("a.id IN (SELECT user FROM members WHERE room = ?1)", room.0)
                }
                Caller::User(user) => (known_accounts(connection, user)?, user.0),
                Caller::Gateway => (ALL_ACCOUNTS, 0),
            };
            let members = connection.rows(
                &format!("SELECT a.id, a.name FROM accounts a WHERE {condition} ORDER BY a.id"),
                [to_sql(parameter)],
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
