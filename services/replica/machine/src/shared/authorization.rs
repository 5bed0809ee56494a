//! The permission checks that commands and queries share. permissions.rs defines the permissions.

use proto::v1::BotPermission;
use rusqlite::{Connection, params};

use crate::model::error::{CommandError, StorageError};
use crate::model::ids::{RoomId, Seq, UserId, from_sql};
use crate::model::refusal::{CommandRefusal, ReadRefusal};
use crate::model::roles::Role;
use crate::model::room_kind;
use crate::model::rules::Rule;
use crate::permissions::bots::{is_granted, sees_everyone};
use crate::permissions::programs::is_program;
use crate::permissions::{
    Allowed, Exclusion, Permission, Read, can_see_room, reader_role, reads_public_rooms,
    share_a_room,
};
use crate::shared::context::Context;
use crate::shared::reader::Caller;
use crate::storage::sql::Sql as _;

impl Context<'_> {
    /// Runs `work` with the checks of another permission, for a command that acts on a user's behalf.
    pub(crate) fn with_permission<T>(
        &mut self,
        permission: Permission,
        work: impl FnOnce(&mut Self) -> T,
    ) -> T {
        let own = std::mem::replace(&mut self.permission, permission);
        let result = work(self);
        self.permission = own;
        result
    }

    /// Rejects an author without an active account, if the command needs one.
    pub(crate) fn require_account(&mut self, author: UserId) -> Result<(), CommandError> {
        let account = self.cache.account(self.connection, author)?;
        let is_active = account.is_some_and(|account| account.active);
        if self.permission.allowed == Allowed::Anonymous || is_active {
            return Ok(());
        }
        Err(CommandRefusal::NotSignedIn.into())
    }

    /// Rejects an author whose role lacks the command's permission. `room` is the room that the
    /// command concerns, whose managers may have more rights.
    pub(crate) fn require_role(
        &mut self,
        author: UserId,
        room: Option<RoomId>,
    ) -> Result<(), CommandError> {
        let mut role = self.known_account(author)?.role;
        if self.permission.managing_bots
            && is_granted(self.connection, author, role, BotPermission::ManageRooms)?
        {
            role = Role::Member;
        }
        let is_manager = match room {
            Some(room) => self.is_manager(author, room)?,
            None => false,
        };
        if self.permission.allowed.includes(role, is_manager) {
            return Ok(());
        }
        Err(CommandRefusal::RoleTooLow.into())
    }

    /// Whether the author could export every room, and so gains nothing by another way into private content.
    /// An owner's access token cannot export.
    pub(crate) fn may_read_everything(
        &mut self,
        author: UserId,
        by_token: bool,
    ) -> Result<bool, StorageError> {
        Ok(self.known_account(author)?.role == Role::Owner && !by_token)
    }

    /// Rejects an account that belongs to an integration.
    pub(crate) fn require_no_program(&self, user: UserId) -> Result<(), CommandError> {
        if self.rules.has(Rule::PROGRAM_ACCOUNTS) && is_program(self.connection, user)? {
            return Err(CommandRefusal::ProgramAccount.into());
        }
        Ok(())
    }

    /// The room that a command names, if the author can see it and the command is allowed there. Commands
    /// check the role separately.
    pub(crate) fn permitted_room(
        &mut self,
        author: UserId,
        room: u64,
    ) -> Result<RoomId, CommandError> {
        let room = self.visible_room(author, room)?;
        self.require_not_excluded(author, room)?;
        Ok(room)
    }

    /// Rejects the room if one of the command's exclusions applies to it.
    pub(crate) fn require_not_excluded(
        &mut self,
        author: UserId,
        room: RoomId,
    ) -> Result<(), CommandError> {
        for excluded in self.permission.excluded {
            let (applies, refusal) = match excluded {
                Exclusion::Cluster => (room == RoomId::CLUSTER, CommandRefusal::ClusterRoom),
                Exclusion::NonMember => {
                    let is_member = room == RoomId::CLUSTER
                        || self.cache.is_member(self.connection, room, author)?;
                    (!is_member, CommandRefusal::NotMember)
                }
                Exclusion::Direct => {
                    let kind = self.cache.known_room(self.connection, room)?.kind;
                    (kind == room_kind::DIRECT, CommandRefusal::DirectRoom)
                }
                Exclusion::Archived => {
                    let archived = self.cache.known_room(self.connection, room)?.archived;
                    (archived, CommandRefusal::RoomArchived)
                }
            };
            if applies {
                return Err(refusal.into());
            }
        }
        Ok(())
    }

    /// The room, if it exists and the author can see it.
    pub(crate) fn visible_room(
        &mut self,
        author: UserId,
        room: u64,
    ) -> Result<RoomId, CommandError> {
        let room = RoomId(room);
        if !self.cache.has_room(self.connection, room)? {
            return Err(CommandRefusal::NoSuchRoom.into());
        }
        let state = self.cache.known_room(self.connection, room)?;
        if room_kind::is_deleted(&state.key) {
            return Err(CommandRefusal::NoSuchRoom.into());
        }
        let kind = state.kind;
        let role = self.known_account(author)?.role;
        let is_member = self.cache.is_member(self.connection, room, author)?;
        if can_see_room(self.connection, author, role, kind, is_member)? {
            return Ok(room);
        }
        Err(CommandRefusal::NoSuchRoom.into())
    }

    /// Whether an invitation is still valid: its creator must still have the right to create it. Archiving
    /// its room does not invalidate it; the new account is then not added to that room.
    pub(crate) fn may_still_invite(
        &mut self,
        inviter: UserId,
        room: Option<RoomId>,
    ) -> Result<bool, CommandError> {
        if !self.rules.has(Rule::STRICT_PERMISSIONS) {
            return Ok(true);
        }
        let account = self.known_account(inviter)?;
        if !account.active || !Allowed::Admins.includes(account.role, false) {
            return Ok(false);
        }
        Ok(match room {
            Some(room) => self.cache.is_member(self.connection, room, inviter)?,
            None => true,
        })
    }

    /// Whether members can open their direct room again after one of them was deactivated.
    pub(crate) const fn reopens_direct_rooms(&self) -> bool {
        self.rules.has(Rule::STRICT_PERMISSIONS)
    }

    /// Returns the author if they can see only accounts that share a room with them, and otherwise `None`.
    /// Without this limit, a guest could use a mention to learn that an account exists, and its id.
    pub(crate) fn only_shared_rooms(
        &mut self,
        author: UserId,
    ) -> Result<Option<UserId>, StorageError> {
        let role = self.known_account(author)?.role;
        let sees_all = sees_everyone(self.connection, author, role)?;
        Ok((self.rules.has(Rule::STRICT_PERMISSIONS) && !sees_all).then_some(author))
    }

    /// Whether the account is active and visible to `caller`.
    pub(crate) fn can_see_account(
        &mut self,
        caller: UserId,
        user: UserId,
    ) -> Result<bool, CommandError> {
        let account = self.cache.account(self.connection, user)?;
        if !account.is_some_and(|account| account.active) {
            return Ok(false);
        }
        let role = self.known_account(caller)?.role;
        if caller == user || sees_everyone(self.connection, caller, role)? {
            return Ok(true);
        }
        Ok(share_a_room(self.connection, caller, user)?)
    }
}

/// Rejects a command that has an author. For commands that gateways send on their own behalf.
pub(crate) fn require_gateway(author: UserId) -> Result<(), CommandRefusal> {
    match author {
        UserId(0) => Ok(()),
        _ => Err(CommandRefusal::PushInvalid),
    }
}

/// The highest `seq` in the room, if the room exists.
pub(crate) fn head(connection: &Connection, room: RoomId) -> rusqlite::Result<Option<Seq>> {
    connection.find_row("SELECT head FROM rooms WHERE id = ?1", [room], |row| {
        Ok(Seq(from_sql(row.get(0)?)))
    })
}

/// The room's highest `seq`, if the caller may read it: as a member, or because public rooms are readable.
pub(crate) fn readable_head(
    connection: &Connection,
    caller: Caller,
    room: RoomId,
) -> Result<Result<Seq, ReadRefusal>, StorageError> {
    match (joined_head(connection, caller, room)?, caller) {
        (Err(ReadRefusal::NotMember), Caller::User(user))
            if reads_public_rooms(connection, user)? =>
        {
            Ok(head(connection, room)?.ok_or(ReadRefusal::NoSuchRoom))
        }
        (found, _) => Ok(found),
    }
}

/// The room's highest `seq`, if the caller is a member or a gateway. Only a public room yields
/// [`ReadRefusal::NotMember`].
pub(crate) fn joined_head(
    connection: &Connection,
    caller: Caller,
    room: RoomId,
) -> Result<Result<Seq, ReadRefusal>, StorageError> {
    let role = match caller {
        Caller::Gateway => None,
        Caller::User(user) => match reader_role(connection, user, Read::Room)? {
            Some(role) => Some((user, role)),
            None => return Ok(Err(ReadRefusal::NoSuchRoom)),
        },
    };
    let head = head(connection, room)?;
    if room == RoomId::CLUSTER {
        // The cluster room exists for all accounts, even before its first event.
        return Ok(Ok(head.unwrap_or_default()));
    }
    let Some(head) = head else {
        return Ok(Err(ReadRefusal::NoSuchRoom));
    };
    let Some((user, role)) = role else {
        return Ok(Ok(head));
    };
    // The members of a deleted room are removed in steps, but lose access at once.
    let (kind, is_member): (i64, bool) = connection.row(
        "SELECT kind, name_folded NOT LIKE '+!%'
                      AND EXISTS (SELECT 1 FROM members WHERE room = ?1 AND user = ?2)
         FROM rooms WHERE id = ?1",
        params![room, user],
        |row| Ok((row.get(0)?, row.get(1)?)),
    )?;
    Ok(if is_member || kind == room_kind::SYSTEM {
        Ok(head)
    } else if can_see_room(connection, user, role, kind, false)? {
        Err(ReadRefusal::NotMember)
    } else {
        Err(ReadRefusal::NoSuchRoom)
    })
}
