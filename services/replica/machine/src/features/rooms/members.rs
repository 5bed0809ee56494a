//! Commands that add other users to a room, or remove them. Tests: tests/suite/features/rooms.rs and
//! tests/suite/features/guests.rs.

use std::collections::BTreeSet;

use proto::v1::{
    AddMember, AddMembers, AddedEvent, AuditAction, AuditRecord, RemoveMember, RemovedEvent,
    room_event,
};

use crate::features::audit;
use crate::limits;
use crate::model::applied::Answer;
use crate::model::error::{CommandError, StorageError};
use crate::model::ids::{NO_ONE, RoomId, UserId};
use crate::model::refusal::CommandRefusal;
use crate::model::roles::Role;
use crate::model::room_kind;
use crate::model::rules::Rule;
use crate::permissions::{Allowed, Permission};
use crate::policy::IN_GROUP;
use crate::shared::context::Context;
use crate::shared::hourly_limits::Counted;
use crate::storage::sql::Sql as _;

impl Context<'_> {
    pub(crate) fn add_member(
        &mut self,
        author: UserId,
        command: AddMember,
    ) -> Result<Answer, CommandError> {
        let room = self.managed_room(author, command.room)?;
        let users = self.newcomers(author, room, &[command.user])?;
        self.count_hourly(author, Counted::Members, users.len())?;
        self.add_newcomers(author, room, users)
    }

    pub(crate) fn add_members(
        &mut self,
        author: UserId,
        command: &AddMembers,
    ) -> Result<Answer, CommandError> {
        if command.users.len() > limits::ADDED_MEMBERS_MAX {
            return Err(CommandRefusal::TooManyAddedMembers.into());
        }
        let room = match self
            .cache
            .room_kind(self.connection, RoomId(command.room))?
        {
            Some(room_kind::PUBLIC) => self.overseen_room(author, command.room)?,
            _ => self.managed_room(author, command.room)?,
        };
        let users = self.newcomers(author, room, &command.users)?;
        // An admin adds the whole team to a new default room.
        if !self.is_admin(author)? {
            self.count_hourly(author, Counted::Members, users.len())?;
        }
        self.add_newcomers(author, room, users)
    }

    /// The users who are not in the room yet, if the author may add all of them.
    fn newcomers(
        &mut self,
        author: UserId,
        room: RoomId,
        users: &[u64],
    ) -> Result<BTreeSet<UserId>, CommandError> {
        let mut newcomers = BTreeSet::new();
        for user in users.iter().copied().map(UserId) {
            if !self.can_see_account(author, user)? {
                return Err(CommandRefusal::NoSuchPerson.into());
            }
            if self.cache.is_member(self.connection, room, user)? {
                continue;
            }
            if !Allowed::Moderators.includes(self.known_account(author)?.role, false) {
                self.require_not_blocked_by(author, user)?;
            }
            if self.is_guarded_guest(user)? {
                self.require_may_add_guest(author, room)?;
            }
            newcomers.insert(user);
        }
        Ok(newcomers)
    }

    /// A new member reads the room's whole history, so opening a private room to an outsider takes a manager.
    fn require_may_add_guest(&mut self, author: UserId, room: RoomId) -> Result<(), CommandError> {
        if self.cache.known_room(self.connection, room)?.kind == room_kind::PUBLIC {
            return Ok(());
        }
        let permission = Permission {
            allowed: Allowed::Managers,
            ..self.permission
        };
        match self.with_permission(permission, |this| this.require_role(author, Some(room))) {
            Err(CommandError::Refused(_)) => Err(CommandRefusal::GuestNeedsManager.into()),
            other => other,
        }
    }

    fn add_newcomers(
        &mut self,
        author: UserId,
        room: RoomId,
        users: BTreeSet<UserId>,
    ) -> Result<Answer, CommandError> {
        if !users.is_empty() {
            self.skip_messages_of_suspended_hooks()?;
        }
        for (number, user) in users.into_iter().enumerate() {
            let added = AddedEvent { by: author.0 };
            self.insert_membership(room, user, Some(room_event::Kind::Added(added)))?;
            self.record_guest(number, author, room, user)?;
        }
        Ok(Answer::room_changed(room))
    }

    fn is_guarded_guest(&mut self, user: UserId) -> Result<bool, StorageError> {
        let account = self.cache.account(self.connection, user)?;
        Ok(self.rules.has(Rule::GUARDED_GUESTS)
            && account.is_some_and(|one| one.role == Role::Guest))
    }

    /// Audits a new member who is a guest. Without an author, the room's group has added them.
    /// `number` is as in [`Self::record_numbered`].
    pub(crate) fn record_guest(
        &mut self,
        number: usize,
        author: UserId,
        room: RoomId,
        user: UserId,
    ) -> Result<(), StorageError> {
        if !self.is_guarded_guest(user)? {
            return Ok(());
        }
        let mut about = AuditRecord {
            room: room.0,
            ..audit::about(user)
        };
        if author == NO_ONE {
            let query = "SELECT g.name FROM followed_groups f CROSS JOIN user_groups g ON g.id = f.user_group
                 WHERE f.room = ?1";
            about.group = self.connection.value(query, [room])?;
        }
        self.record_numbered(number, author, AuditAction::GuestAdded, about)
    }

    pub(crate) fn remove_member(
        &mut self,
        author: UserId,
        command: RemoveMember,
    ) -> Result<Answer, CommandError> {
        let user = UserId(command.user);
        let room = match self.is_guarded_guest(user)? {
            // A guest can still read an archived room.
            true => {
                let permission = Permission {
                    excluded: IN_GROUP,
                    ..self.permission
                };
                self.with_permission(permission, |this| this.overseen_room(author, command.room))?
            }
            false => self.managed_room(author, command.room)?,
        };
        if !self.cache.is_member(self.connection, room, user)? {
            return Err(CommandRefusal::NoSuchPerson.into());
        }
        let removed = RemovedEvent { by: author.0 };
        self.delete_membership(room, user, room_event::Kind::Removed(removed))?;
        let removed = AuditRecord {
            room: room.0,
            ..audit::about(user)
        };
        self.record(author, AuditAction::MemberRemoved, removed)?;
        Ok(Answer::room_changed(room))
    }
}
