//! Rooms that follow a group: joining the group adds a user to them, and leaving it removes the user.
//!
//! Only changes of the group's members are applied. So room members outside the group stay, and a
//! user who leaves the room is not added again. A command applies as many changes as its event
//! limit allows, and the background command `ExpireMessages` applies the rest.
//! Tests: tests/suite/features/rooms/group_sync.rs.

use std::collections::{BTreeMap, BTreeSet};

use prost::Message as _;
use proto::v1::{Ids, LeftEvent, room_event};
use rusqlite::{Connection, params};

use crate::limits;
use crate::model::error::{CommandError, StorageError};
use crate::model::ids::{NO_ONE, RoomId, UserId, from_sql, to_sql};
use crate::model::refusal::CommandRefusal;
use crate::shared::context::Context;
use crate::storage::encoded;
use crate::storage::sql::Sql as _;

pub(crate) fn is_unfinished(connection: &Connection) -> rusqlite::Result<bool> {
    connection.exists("SELECT 1 FROM followed_groups WHERE outdated = 1", [])
}

impl Context<'_> {
    /// Makes the room follow a group, and returns the group's name. Group 0 stops following.
    pub(crate) fn follow_group(
        &mut self,
        author: UserId,
        room: RoomId,
        group: u64,
    ) -> Result<String, CommandError> {
        if group == 0 {
            self.connection
                .run("DELETE FROM followed_groups WHERE room = ?1", [room])?;
            return Ok(String::new());
        }
        if !self.is_admin(author)? {
            return Err(CommandRefusal::RoleTooLow.into());
        }
        let found: Option<(String, i64)> = self.connection.find_row(
            "SELECT name, (SELECT count(*) FROM followed_groups WHERE user_group = ?1)
             FROM user_groups WHERE id = ?1 AND name_folded IS NOT NULL",
            [to_sql(group)],
            |row| Ok((row.get(0)?, row.get(1)?)),
        )?;
        let (name, rooms) = found.ok_or(CommandRefusal::NoSuchGroup)?;
        if rooms >= limits::ROOMS_PER_GROUP_MAX {
            return Err(CommandRefusal::TooManyGroupRooms.into());
        }
        self.connection.run(
            "INSERT OR REPLACE INTO followed_groups (room, user_group, outdated, synced)
             VALUES (?1, ?2, 1, x'')",
            params![room, to_sql(group)],
        )?;
        Ok(name)
    }

    /// Marks the rooms that follow the group as outdated. Call this after the group's members
    /// change, and then call [`Self::sync_group_rooms`].
    pub(crate) fn mark_group_changed(&self, group: u64) -> rusqlite::Result<()> {
        self.connection.run(
            "UPDATE followed_groups SET outdated = 1 WHERE user_group = ?1",
            [to_sql(group)],
        )
    }

    /// Marks the rooms that follow the user's groups as outdated, so that a reactivated account
    /// joins the rooms that it missed while deactivated.
    pub(crate) fn mark_groups_of(&self, user: UserId) -> rusqlite::Result<()> {
        self.connection.run(
            "UPDATE followed_groups SET outdated = 1 WHERE user_group IN
               (SELECT g.id FROM user_groups g
                CROSS JOIN group_members m ON m.user_group = g.id AND m.user = ?1 WHERE g.name_folded > '')",
            [user],
        )
    }

    /// Applies the next membership changes, and returns whether any room was outdated. `first_effect` is the
    /// number of effects in this slot before the current command. The command must emit no events after this
    /// call.
    pub(crate) fn sync_group_rooms(&mut self, first_effect: usize) -> Result<bool, StorageError> {
        let rooms = self.connection.rows(
            "SELECT room FROM followed_groups WHERE outdated = 1 ORDER BY room LIMIT ?1",
            [limits::SYNCED_ROOMS_MAX],
            |row| Ok(RoomId(from_sql(row.get(0)?))),
        )?;
        if rooms.is_empty() {
            return Ok(false);
        }
        self.jobs_changed = true;
        self.skip_messages_of_suspended_hooks()?;
        for room in rooms {
            if !self.sync_group_room(room, first_effect + limits::COMMAND_EFFECTS_MAX)? {
                break;
            }
        }
        Ok(true)
    }

    /// Applies the group's changes to one room, and returns whether the room is now up to date.
    /// Removals come first, because they revoke access.
    fn sync_group_room(&mut self, room: RoomId, effects_max: usize) -> Result<bool, StorageError> {
        let query = "SELECT synced FROM followed_groups WHERE room = ?1";
        let stored: Ids = encoded::read(self.connection, query, [room])?.unwrap_or_default();
        let mut synced = BTreeSet::from_iter(stored.ids);
        // A deactivated account is not added. If it is already in the room, leaving the group still removes
        // it.
        let group: BTreeMap<u64, bool> = BTreeMap::from_iter(self.connection.rows(
            "SELECT g.user,
                    a.deactivated_slot = 0 OR EXISTS (SELECT 1 FROM members WHERE room = ?1 AND user = g.user)
             FROM followed_groups f CROSS JOIN group_members g ON g.user_group = f.user_group
             CROSS JOIN accounts a ON a.id = g.user WHERE f.room = ?1",
            [room],
            |row| Ok((from_sql(row.get(0)?), row.get(1)?)),
        )?);
        let leaving = synced.iter().filter(|user| !group.contains_key(*user));
        let joining = group
            .keys()
            .filter(|user| group[*user] && !synced.contains(*user));
        let changed: Vec<u64> = leaving.chain(joining).copied().collect();
        let mut is_current = true;
        for user in changed.into_iter().map(UserId) {
            // Each change has a room event and a user event.
            if self.effects.len() + 2 > effects_max {
                is_current = false;
                break;
            }
            let is_member = self.cache.is_member(self.connection, room, user)?;
            if synced.remove(&user.0) {
                if is_member {
                    self.delete_membership(room, user, room_event::Kind::Left(LeftEvent {}))?;
                }
            } else {
                synced.insert(user.0);
                if !is_member {
                    self.add_joining_member(room, user)?;
                    // Each join gets its own number, above those of the command's other entries.
                    let left = effects_max - self.effects.len();
                    let number = (limits::COMMAND_EFFECTS_MAX + left) / 2;
                    self.record_guest(number, NO_ONE, room, user)?;
                }
            }
        }
        let ids = synced.into_iter().collect();
        self.connection.run(
            "UPDATE followed_groups SET outdated = ?2, synced = ?3 WHERE room = ?1",
            params![room, !is_current, Ids { ids }.encode_to_vec()],
        )?;
        Ok(is_current)
    }
}
