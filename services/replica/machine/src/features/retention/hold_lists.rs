//! Lists legal holds for owners, and the rooms that they can place on hold.
//!
//! These are the only lists that show private rooms of which the reader is not a member. They must never
//! contain messages, files or topics.
//! Tests: tests/suite/features/retention/holds.rs.

use proto::v1::{HeldAccount, HoldRoom, HoldRoomFilter, HoldsPage, ListHolds, room_event};
use rusqlite::{Connection, params};

use crate::limits;
use crate::model::error::StorageError;
use crate::model::fold::fold_for_search;
use crate::model::ids::{RoomId, Seq, UserId, from_sql, to_sql, to_sql_saturating};
use crate::model::room_kind;
use crate::shared::holds::{self, is_held_for_a_person};
use crate::storage::sql::Sql as _;

pub(super) fn read(
    connection: &Connection,
    request: &ListHolds,
) -> Result<HoldsPage, StorageError> {
    let after = to_sql_saturating(request.after);
    let limit = (request.limit as usize).clamp(1, limits::HOLDS_PAGE_MAX);
    let mut page = HoldsPage::default();
    // One entry beyond the page shows that another page follows.
    if let Some(filter) = &request.rooms {
        page.rooms = rooms(connection, filter, after, limit + 1)?;
        page.next = cut(&mut page.rooms, limit, |room| room.room);
    } else {
        page.accounts = accounts(connection, after, limit + 1)?;
        page.next = cut(&mut page.accounts, limit, |account| account.user);
    }
    Ok(page)
}

/// Truncates the entries to `limit`. Returns the id after which the next page starts, or 0 if there is none.
fn cut<T>(entries: &mut Vec<T>, limit: usize, id: fn(&T) -> u64) -> u64 {
    if entries.len() <= limit {
        return 0;
    }
    entries.truncate(limit);
    entries.last().map_or(0, id)
}

fn accounts(
    connection: &Connection,
    after: i64,
    limit: usize,
) -> Result<Vec<HeldAccount>, StorageError> {
    let held: Vec<(i64, i64)> = connection.rows(
        "SELECT user, since_ms FROM held_accounts WHERE user > ?1 ORDER BY user LIMIT ?2",
        [after, limit as i64],
        |row| row.try_into(),
    )?;
    let account = |(user, since_ms)| {
        Ok(HeldAccount {
            user: from_sql(user),
            name: person_name(connection, UserId(from_sql(user)))?,
            since_ms: from_sql(since_ms),
        })
    };
    held.into_iter().map(account).collect()
}

fn rooms(
    connection: &Connection,
    filter: &HoldRoomFilter,
    after: i64,
    limit: usize,
) -> Result<Vec<HoldRoom>, StorageError> {
    let text = fold_for_search(filter.text.trim().trim_start_matches('#'));
    let mut statement = connection.prepare_cached(
        "SELECT r.id, r.name, r.kind, r.name_folded, r.members, ifnull(t.hold, 0)
         FROM rooms r LEFT JOIN room_retention t ON t.room = r.id
         WHERE r.id > ?1 AND r.id < 4294967295
           AND (NOT ?2 OR t.hold > 0)
           AND (?3 = 0 OR EXISTS (SELECT 1 FROM members WHERE room = r.id AND user = ?3)
                       OR EXISTS (SELECT 1 FROM held_rooms WHERE room = r.id AND user = ?3))
         ORDER BY r.id",
    )?;
    let person = to_sql_saturating(filter.person);
    let mut rows = statement.query(params![after, filter.held, person])?;
    let mut rooms = Vec::new();
    while rooms.len() < limit
        && let Some(row) = rows.next()?
    {
        let (name, kind): (String, i64) = (row.get(1)?, row.get(2)?);
        let is_direct = kind == room_kind::DIRECT;
        if !text.is_empty() && (is_direct || !fold_for_search(&name).contains(&text)) {
            continue;
        }
        let room = RoomId(from_sql(row.get(0)?));
        let deleted = room_kind::is_deleted(&row.get::<_, String>(3)?);
        if deleted && !holds::is_held(connection, room)? {
            continue;
        }
        rooms.push(HoldRoom {
            room: room.0,
            name: room_name(connection, room)?,
            deleted,
            kind: room_kind::to_wire(kind)?.into(),
            members: from_sql(row.get(4)?),
            hold: row.get(5)?,
            person_hold: is_held_for_a_person(connection, room)?,
        });
    }
    Ok(rooms)
}

/// The account's name. For an erased account on hold, the name that it had.
pub(crate) fn person_name(connection: &Connection, user: UserId) -> Result<String, StorageError> {
    match holds::hidden_name(connection, RoomId(0), user)? {
        Some(name) => Ok(name),
        None => Ok(connection.value("SELECT name FROM accounts WHERE id = ?1", [user])?),
    }
}

/// The room's name. For a direct room, its members' current names, or the names from before an erasure under a hold.
pub(crate) fn room_name(connection: &Connection, room: RoomId) -> Result<String, StorageError> {
    let first = holds::first_version(connection, room, Seq(1), Seq(1))?;
    if let Some(room_event::Kind::Created(created)) = first.and_then(|event| event.kind) {
        return Ok(created.name);
    }
    let query = "SELECT name, kind, name_folded FROM rooms WHERE id = ?1";
    let (name, kind, key): (String, i64, String) =
        connection.row(query, [room], |row| row.try_into())?;
    let people = room_kind::people_of(kind, &key)?;
    if people.is_empty() {
        return Ok(name);
    }
    let query = "SELECT name FROM accounts WHERE id = ?1";
    let names = people
        .iter()
        .map(|user| connection.value(query, [to_sql(*user)]));
    Ok(names.collect::<Result<Vec<String>, _>>()?.join(", "))
}
