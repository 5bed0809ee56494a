//! Caches rows that many commands need.
//!
//! The cache never changes a result: it contains what the open transaction would read, and a miss
//! reads from that transaction. So neither its size nor its history affects what a command does.

use std::collections::BTreeSet;
use std::collections::btree_map::{BTreeMap, Entry};

use paxos::ids::Slot;
use rusqlite::{Connection, params};

use crate::limits;
use crate::model::error::StorageError;
use crate::model::ids::{RoomId, UserId, from_sql, next, to_sql};
use crate::model::roles::Role;
use crate::model::rules::Rules;
use crate::storage::active_rules;
use crate::storage::sql::Sql as _;

#[derive(Debug)]
pub(crate) struct Account {
    pub(crate) name: String,
    /// The highest `user_seq`. Newer than the row until `flush`.
    user_seq: u64,
    /// Changes to this and the following fields are written to the row immediately.
    pub(crate) role: Role,
    pub(crate) active: bool,
    /// The slot at which the password was set; 0 for none.
    pub(crate) password_slot: u64,
    /// When the user was last active (`last_activity.active_ms`); 0 if unknown.
    pub(crate) active_ms: u64,
}

#[derive(Debug)]
pub(crate) struct Room {
    pub(crate) name: String,
    /// The highest `seq`. Newer than the row until `flush`, as are the next two fields.
    pub(crate) head: u64,
    /// The highest `msg_no`.
    pub(crate) messages: u64,
    pub(crate) members: u64,
    /// `rooms.kind`. Changes to this and the following fields are written to the row immediately.
    pub(crate) kind: i64,
    /// `rooms.name_folded`.
    pub(crate) key: String,
    pub(crate) topic: String,
    pub(crate) archived: bool,
    pub(crate) created_by: UserId,
    /// The room has a row in `room_controls`. Messages in other rooms skip that lookup.
    pub(crate) has_controls: bool,
}

/// Cached rows and unwritten counters. Must be dropped when its transaction is rolled back.
#[derive(Debug, Default)]
pub(crate) struct Cache {
    rules: Option<Rules>,
    /// Whether `texts_to_forget` has rows.
    has_texts_to_forget: Option<bool>,
    /// When the oldest unattached upload began. `None` if not cached, `Some(None)` if there is no such
    /// upload.
    oldest_upload_ms: Option<Option<u64>>,
    /// The last slot whose upkeep (the cleanup after each entry) failed and was skipped. `None` if
    /// not cached, `Some(None)` if there is no such slot in the recent past.
    pub(crate) upkeep_skipped_at: Option<Option<Slot>>,
    accounts: BTreeMap<UserId, Account>,
    /// Accounts with a `user_seq` that is newer than their rows.
    numbered: BTreeSet<UserId>,
    rooms: BTreeMap<RoomId, Room>,
    /// Rooms with counters that are newer than their rows.
    changed: BTreeSet<RoomId>,
    /// Whether a user is a member.
    members: BTreeMap<(RoomId, UserId), bool>,
}

impl Cache {
    pub(crate) fn rules(&mut self, connection: &Connection) -> rusqlite::Result<Rules> {
        let rules = match self.rules {
            Some(known) => known,
            None => active_rules::stored(connection)?,
        };
        self.rules = Some(rules);
        Ok(rules)
    }

    /// Updates the cached rules. Call it after they were written.
    pub(crate) const fn set_rules(&mut self, rules: Rules) {
        self.rules = Some(rules);
    }

    pub(crate) fn has_texts_to_forget(
        &mut self,
        connection: &Connection,
    ) -> rusqlite::Result<bool> {
        let has_texts = match self.has_texts_to_forget {
            Some(known) => known,
            None => connection.exists("SELECT 1 FROM texts_to_forget LIMIT 1", [])?,
        };
        self.has_texts_to_forget = Some(has_texts);
        Ok(has_texts)
    }

    /// Updates the cached flag. Call it after a row of `texts_to_forget` was written or deleted.
    pub(crate) const fn set_has_texts_to_forget(&mut self, has_texts: bool) {
        self.has_texts_to_forget = Some(has_texts);
    }

    /// When the oldest upload without a message began, milliseconds since 1970.
    pub(crate) fn oldest_upload_ms(
        &mut self,
        connection: &Connection,
    ) -> rusqlite::Result<Option<u64>> {
        let oldest = match self.oldest_upload_ms {
            Some(known) => known,
            None => connection
                .row(
                    "SELECT min(created_ms) FROM files WHERE room = 0",
                    [],
                    |row| row.get::<_, Option<i64>>(0),
                )?
                .map(from_sql),
        };
        self.oldest_upload_ms = Some(oldest);
        Ok(oldest)
    }

    /// Clears the cached time. Call it after an upload was created, attached or deleted.
    pub(crate) const fn forget_oldest_upload(&mut self) {
        self.oldest_upload_ms = None;
    }

    pub(crate) fn account(
        &mut self,
        connection: &Connection,
        user: UserId,
    ) -> Result<Option<&mut Account>, StorageError> {
        let vacant = match self.accounts.entry(user) {
            Entry::Occupied(known) => return Ok(Some(known.into_mut())),
            Entry::Vacant(vacant) => vacant,
        };
        let found = connection.find_row(
            "SELECT a.name, a.user_seq, a.role, a.deactivated_slot = 0,
                    a.password_slot, ifnull(l.active_ms, 0)
             FROM accounts a LEFT JOIN last_activity l ON l.user = a.id WHERE a.id = ?1",
            [user],
            |row| {
                let account = Account {
                    name: row.get(0)?,
                    user_seq: from_sql(row.get(1)?),
                    role: Role::Guest,
                    active: row.get(3)?,
                    password_slot: from_sql(row.get(4)?),
                    active_ms: from_sql(row.get(5)?),
                };
                Ok((account, row.get(2)?))
            },
        )?;
        let Some((account, role)) = found else {
            return Ok(None);
        };
        let role = Role::from_number(role)
            .ok_or_else(|| StorageError::Damaged(format!("{user} has the unknown role {role}")))?;
        Ok(Some(vacant.insert(Account { role, ..account })))
    }

    /// Assigns the next number in the user's own stream. It is written at the next `flush`.
    pub(crate) fn next_user_seq(
        &mut self,
        connection: &Connection,
        user: UserId,
    ) -> Result<u64, StorageError> {
        let account = self
            .account(connection, user)?
            .ok_or_else(|| missing(user))?;
        account.user_seq = next(account.user_seq)?;
        let user_seq = account.user_seq;
        self.numbered.insert(user);
        Ok(user_seq)
    }

    pub(crate) fn has_room(
        &mut self,
        connection: &Connection,
        room: RoomId,
    ) -> rusqlite::Result<bool> {
        Ok(self.room(connection, room)?.is_some())
    }

    fn room(
        &mut self,
        connection: &Connection,
        room: RoomId,
    ) -> rusqlite::Result<Option<&mut Room>> {
        let vacant = match self.rooms.entry(room) {
            Entry::Occupied(known) => return Ok(Some(known.into_mut())),
            Entry::Vacant(vacant) => vacant,
        };
        let found = connection.find_row(
            "SELECT name, head, messages, members, kind, name_folded, topic, archived,
                    created_by, EXISTS (SELECT 1 FROM room_controls WHERE room = ?1)
             FROM rooms WHERE id = ?1",
            [room],
            |row| {
                Ok(Room {
                    name: row.get(0)?,
                    head: from_sql(row.get(1)?),
                    messages: from_sql(row.get(2)?),
                    members: from_sql(row.get(3)?),
                    kind: row.get(4)?,
                    key: row.get(5)?,
                    topic: row.get(6)?,
                    archived: row.get(7)?,
                    created_by: UserId(from_sql(row.get(8)?)),
                    has_controls: row.get(9)?,
                })
            },
        )?;
        Ok(found.map(|room| vacant.insert(room)))
    }

    /// `rooms.kind`; `None` if there is no such room.
    pub(crate) fn room_kind(
        &mut self,
        connection: &Connection,
        room: RoomId,
    ) -> rusqlite::Result<Option<i64>> {
        Ok(self.room(connection, room)?.map(|room| room.kind))
    }

    /// A room that must exist, because a check or another row says so.
    pub(crate) fn known_room(
        &mut self,
        connection: &Connection,
        room: RoomId,
    ) -> Result<&Room, StorageError> {
        Ok(self.room(connection, room)?.ok_or_else(|| missing(room))?)
    }

    /// The room, for modification. Its counters are written at the next `flush`.
    pub(crate) fn room_mut(
        &mut self,
        connection: &Connection,
        room: RoomId,
    ) -> Result<&mut Room, StorageError> {
        self.changed.insert(room);
        self.room(connection, room)?.ok_or_else(|| missing(room))
    }

    pub(crate) fn is_member(
        &mut self,
        connection: &Connection,
        room: RoomId,
        user: UserId,
    ) -> rusqlite::Result<bool> {
        if let Some(known) = self.members.get(&(room, user)) {
            return Ok(*known);
        }
        let found = connection.exists(
            "SELECT 1 FROM members WHERE room = ?1 AND user = ?2",
            params![room, user],
        )?;
        self.members.insert((room, user), found);
        Ok(found)
    }

    /// Updates a cached membership. Call it after the row was written or deleted.
    pub(crate) fn set_member(&mut self, room: RoomId, user: UserId, is_member: bool) {
        self.members.insert((room, user), is_member);
    }

    /// Writes the changed counters: once per transaction instead of once per message.
    pub(crate) fn flush(&mut self, connection: &Connection) -> Result<(), StorageError> {
        self.flush_rooms(connection)?;
        self.flush_accounts(connection)
    }

    fn flush_accounts(&mut self, connection: &Connection) -> Result<(), StorageError> {
        let mut statement =
            connection.prepare_cached("UPDATE accounts SET user_seq = ?2 WHERE id = ?1")?;
        for id in std::mem::take(&mut self.numbered) {
            let account = self.accounts.get(&id).ok_or_else(|| missing(id))?;
            if statement.execute(params![id, to_sql(account.user_seq)])? != 1 {
                return Err(missing(id));
            }
        }
        Ok(())
    }

    fn flush_rooms(&mut self, connection: &Connection) -> Result<(), StorageError> {
        let mut statement = connection.prepare_cached(
            "UPDATE rooms SET head = ?2, messages = ?3, members = ?4 WHERE id = ?1",
        )?;
        for id in std::mem::take(&mut self.changed) {
            let Some(room) = self.rooms.get(&id) else {
                return Err(StorageError::Damaged(format!(
                    "{id} was changed but is not cached"
                )));
            };
            let changed = statement.execute(params![
                id,
                to_sql(room.head),
                to_sql(room.messages),
                to_sql(room.members)
            ])?;
            if changed != 1 {
                return Err(StorageError::Damaged(format!(
                    "{id} has no row but was changed"
                )));
            }
        }
        Ok(())
    }

    /// Clears each map that exceeds the limit. Call it only between transactions, or unwritten changes are
    /// lost.
    pub(crate) fn trim(&mut self) {
        assert!(
            self.changed.is_empty() && self.numbered.is_empty(),
            "flushed by the transaction before"
        );
        if self.accounts.len() > limits::CACHED_ROWS_MAX {
            self.accounts.clear();
        }
        if self.members.len() > limits::CACHED_ROWS_MAX {
            self.members.clear();
        }
        if self.rooms.len() > limits::CACHED_ROWS_MAX {
            self.rooms.clear();
        }
    }
}

fn missing(id: impl std::fmt::Display) -> StorageError {
    StorageError::Damaged(format!("{id} has no row but is referred to"))
}
