//! The checks that commands run before they change anything. The table is in permissions.rs.

use crate::model::error::{CommandError, StorageError};
use crate::model::ids::{RoomId, UserId};
use crate::model::refusal::CommandRefusal;
use crate::model::room_kind;
use crate::model::rules::Rule;
use crate::permissions::programs::is_program;
use crate::permissions::{Allowed, Exclusion, can_see_room, share_a_room};
use crate::shared::context::Context;

impl Context<'_> {
    /// Refuses an author without an active account, if the command needs one.
    pub(crate) fn require_account(&mut self, author: UserId) -> Result<(), CommandError> {
        let account = self.cache.account(self.connection, author)?;
        let is_active = account.is_some_and(|account| account.active);
        if self.permission.allowed == Allowed::Anonymous || is_active {
            return Ok(());
        }
        Err(CommandRefusal::NotSignedIn.into())
    }

    /// Refuses a role without the permission. `room`: the room that the command concerns.
    pub(crate) fn require_role(
        &mut self,
        author: UserId,
        room: Option<RoomId>,
    ) -> Result<(), CommandError> {
        let role = self.known_account(author)?.role;
        let created_room = match room {
            Some(room) => self.cache.known_room(self.connection, room)?.created_by == author,
            None => false,
        };
        if self.permission.allowed.includes(role, created_room) {
            return Ok(());
        }
        Err(CommandRefusal::RoleTooLow.into())
    }

    /// Refuses an account that was made for a program.
    pub(crate) fn require_no_program(&self, user: UserId) -> Result<(), CommandError> {
        if self.rules.has(Rule::PROGRAM_ACCOUNTS) && is_program(self.connection, user)? {
            return Err(CommandRefusal::ProgramAccount.into());
        }
        Ok(())
    }

    /// The room that a command names, if it exists for the author and the command is possible
    /// there. Commands check the role separately.
    pub(crate) fn permitted_room(
        &mut self,
        author: UserId,
        room: u64,
    ) -> Result<RoomId, CommandError> {
        let room = self.visible_room(author, room)?;
        self.require_not_excluded(author, room)?;
        Ok(room)
    }

    /// Refuses rooms in which no account can use the command.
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

    /// The room, if it exists for the author.
    pub(crate) fn visible_room(
        &mut self,
        author: UserId,
        room: u64,
    ) -> Result<RoomId, CommandError> {
        let room = RoomId(room);
        if !self.cache.has_room(self.connection, room)? {
            return Err(CommandRefusal::NoSuchRoom.into());
        }
        let kind = self.cache.known_room(self.connection, room)?.kind;
        let role = self.known_account(author)?.role;
        if can_see_room(role, kind, false)
            || can_see_room(
                role,
                kind,
                self.cache.is_member(self.connection, room, author)?,
            )
        {
            return Ok(room);
        }
        Err(CommandRefusal::NoSuchRoom.into())
    }

    /// Whether an invitation is valid. It is only while its author could still create it. An
    /// archived room does not end it: the new account then joins without that room.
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

    /// The author, if only accounts that share a room with it exist for it. Otherwise a guest could
    /// learn by a mention that an account exists, and its id.
    pub(crate) fn only_shared_rooms(
        &mut self,
        author: UserId,
    ) -> Result<Option<UserId>, StorageError> {
        let is_insider = self.known_account(author)?.role.is_insider();
        Ok((self.rules.has(Rule::STRICT_PERMISSIONS) && !is_insider).then_some(author))
    }

    /// Whether the account is active and exists for `caller`.
    pub(crate) fn can_see_account(
        &mut self,
        caller: UserId,
        user: UserId,
    ) -> Result<bool, CommandError> {
        let account = self.cache.account(self.connection, user)?;
        if !account.is_some_and(|account| account.active) {
            return Ok(false);
        }
        if caller == user || self.known_account(caller)?.role.is_insider() {
            return Ok(true);
        }
        Ok(share_a_room(self.connection, caller, user)?)
    }
}
