//! Queries for retention policies, and for the rooms and messages that have expired under them.
//! Tests: tests/suite/features/retention.rs.

use proto::v1::{GetRetentionRequest, GetRetentionResponse, RoomRetention};
use rusqlite::{Connection, params};

use crate::features::accounts::guests;
use crate::features::retention::rows::{RoomRule, due};
use crate::features::retention::{
    deleted_rooms, erased_accounts, hold_lists, packing, purges, releases,
};
use crate::features::rooms::group_sync;
use crate::features::settings;
use crate::limits;
use crate::model::error::{Error, StorageError};
use crate::model::ids::{RoomId, UserId, from_sql, to_sql_saturating};
use crate::model::roles::Role;
use crate::model::room_kind;
use crate::permissions::{Read, reader_role};
use crate::shared::reader::{Reader, View};
use crate::storage::active_rules;
use crate::storage::sql::Sql as _;

impl Reader {
    /// For a gateway, the rooms with work for the retention job. For a user, the policies with a count of
    /// expired messages, or the legal holds. `None` if the user may not see them.
    pub fn retention(
        &mut self,
        request: &GetRetentionRequest,
    ) -> Result<View<Option<GetRetentionResponse>>, Error> {
        self.read(|connection| {
            let user = UserId(request.user);
            if user == UserId(0) {
                return due_rooms(connection, request).map(Some);
            }
            match (reader_role(connection, user, Read::Audit)?, &request.holds) {
                (Some(_), None) => counted(connection, user, request).map(Some),
                (Some(Role::Owner), Some(list)) => Ok(Some(GetRetentionResponse {
                    holds: Some(hold_lists::read(connection, list)?),
                    ..GetRetentionResponse::default()
                })),
                _ => Ok(None),
            }
        })
    }
}

/// The undeleted rooms with an id above `after`. A `limit` of -1 means all.
fn rooms(
    connection: &Connection,
    after: u64,
    limit: i64,
) -> rusqlite::Result<Vec<(RoomId, String, i64)>> {
    connection.rows(
        "SELECT id, name, kind FROM rooms
         WHERE id > ?1 AND id < 4294967295 AND name_folded NOT LIKE '+!%' ORDER BY id LIMIT ?2",
        [to_sql_saturating(after), limit],
        |row| Ok((RoomId(from_sql(row.get(0)?)), row.get(1)?, row.get(2)?)),
    )
}

fn is_on(connection: &Connection, team_days: u32) -> rusqlite::Result<bool> {
    Ok(team_days > 0
        || connection.exists("SELECT 1 FROM room_retention WHERE days > 0 LIMIT 1", [])?)
}

fn due_rooms(
    connection: &Connection,
    request: &GetRetentionRequest,
) -> Result<GetRetentionResponse, StorageError> {
    let now_ms = request.now_ms;
    let days = settings::rows::read(connection)?.retention_days;
    let next_ms = guests::next_end(connection)?.map_or(0, |(_, until_ms)| until_ms);
    let mut found = GetRetentionResponse {
        is_on: is_on(connection, days)?,
        next_ms,
        ..GetRetentionResponse::default()
    };
    if found.is_on {
        let limit = limits::RETENTION_ROOMS_PAGE as i64;
        let rooms = rooms(connection, request.after_room.unwrap_or(0), limit)?;
        let last = rooms.last().filter(|_| rooms.len() as i64 == limit);
        found.next_room = last.map_or(0, |(room, ..)| room.0);
        let rules = active_rules::stored(connection)?;
        for (room, ..) in rooms {
            let rule = RoomRule::of(connection, room)?;
            let before_ms = rule.due_before_ms(connection, rules, room, days, now_ms)?;
            if !due(connection, room, before_ms, 1)?.is_empty() {
                found.due_rooms.push(room.0);
            }
        }
    }
    // These background steps revoke access, so they must not wait for a backlog of expired
    // messages. Room 0 stands for them, and goes first.
    if (1..=now_ms).contains(&next_ms)
        || group_sync::is_unfinished(connection)?
        || purges::next_unfinished(connection)?.is_some()
        || deleted_rooms::are_unfinished(connection)?
    {
        found.due_rooms.insert(0, 0);
        return Ok(found);
    }
    // Return the next page of rooms before the background steps below, which could take long.
    if found.due_rooms.is_empty() && found.next_room != 0 {
        return Ok(found);
    }
    let is_packing_due = packing::is_due(connection, now_ms)?;
    found.is_on |= is_packing_due.is_some();
    // Texts queued for erasure count as work, because each log entry erases only some and an idle
    // team creates no entries.
    if is_packing_due == Some(true)
        || erased_accounts::are_unfinished(connection)?
        || releases::position(connection)?.is_some()
        || connection.exists("SELECT 1 FROM texts_to_forget LIMIT 1", [])?
    {
        found.due_rooms.push(0);
    }
    Ok(found)
}

fn counted(
    connection: &Connection,
    user: UserId,
    request: &GetRetentionRequest,
) -> Result<GetRetentionResponse, StorageError> {
    let mut found = GetRetentionResponse {
        days: match request.preview {
            Some(change) if change.room == 0 => change.days,
            _ => settings::rows::read(connection)?.retention_days,
        },
        ..GetRetentionResponse::default()
    };
    let rules = active_rules::stored(connection)?;
    let mut left = limits::RETENTION_COUNTED_MAX;
    let (mut has_skipped, mut counted_rooms) = (false, 0);
    for (room, name, kind) in rooms(connection, 0, -1)? {
        let is_previewed = request.preview.is_some_and(|change| change.room == room.0);
        let stored = RoomRule::of(connection, room)?;
        if stored == RoomRule::default() && !is_previewed {
            if found.days == 0 {
                continue;
            }
            counted_rooms += 1;
            if counted_rooms > limits::RETENTION_COUNTED_ROOMS_MAX {
                has_skipped = true;
                continue;
            }
        }
        let is_visible = kind == room_kind::PUBLIC
            || connection.exists(
                "SELECT 1 FROM members WHERE room = ?1 AND user = ?2",
                params![room, user],
            )?;
        let rule = match request.preview {
            Some(change) if is_previewed && is_visible => RoomRule {
                days: change.days,
                hold: change.hold || change.days_only && stored.hold,
            },
            _ => stored,
        };
        let count = due(
            connection,
            room,
            rule.due_before_ms(connection, rules, room, found.days, request.now_ms)?,
            left,
        )?
        .len();
        left -= count;
        let RoomRule { days, hold } = rule;
        let has_rule = rule != RoomRule::default();
        let fits = has_rule || is_previewed || found.rooms.len() < limits::RETENTION_LISTED_MAX;
        if !is_visible {
            found.due_elsewhere += count as u64;
        } else if count > 0 && !fits {
            found.unlisted_rooms += 1;
            found.due_unlisted += count as u64;
            found.due_elsewhere += count as u64;
        } else if count > 0 || has_rule {
            found.rooms.push(RoomRetention {
                room: room.0,
                name,
                days,
                hold,
                due: count as u64,
            });
        }
    }
    found.is_on = is_on(connection, found.days)?;
    found.has_more = left == 0 || has_skipped;
    Ok(found)
}
