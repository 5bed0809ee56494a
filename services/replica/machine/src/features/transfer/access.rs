//! The steps with which a later import takes access away.
//!
//! Must hold: no step grants anything. A step changes an account's role or deactivates it only if
//! an import created the account and it is not an owner. Tests:
//! tests/suite/features/transfer/access.rs.

use proto::v1::import_access::Change;
use proto::v1::{
    AuditAction, AuditRecord, ImportAccess, ImportMarkers, LeftEvent, MakeRoomPrivate, room_event,
};
use rusqlite::params;

use crate::features::audit;
use crate::features::bots::imported::token_issuers;
use crate::limits;
use crate::model::applied::Answer;
use crate::model::error::{CommandError, StorageError};
use crate::model::ids::{NO_ONE, RoomId, UserId, from_sql, to_sql};
use crate::model::refusal::CommandRefusal;
use crate::model::roles::Role;
use crate::model::room_kind;
use crate::model::rules::Rule;
use crate::shared::context::Context;
use crate::storage::import_keys::Imported;
use crate::storage::sql::Sql as _;

/// The `detail` of an import's audit entries. It distinguishes them from the decisions of admins,
/// which later imports respect.
pub(crate) const AUDIT_DETAIL: &str = "import";

fn audit_entry(importer: UserId, user: UserId) -> AuditRecord {
    AuditRecord {
        by_operator: importer == NO_ONE,
        detail: AUDIT_DETAIL.to_owned(),
        ..audit::about(user)
    }
}

impl Context<'_> {
    pub(super) fn import_access(
        &mut self,
        importer: UserId,
        user: UserId,
        step: ImportAccess,
    ) -> Result<Answer, CommandError> {
        let change = step.change.filter(|_| self.rules.has(Rule::IMPORT_ACCESS));
        match change.ok_or(CommandRefusal::ImportInvalid)? {
            Change::LowerRole(role) => {
                let role = Role::from_number(role.into())
                    .filter(|role| matches!(role, Role::Member | Role::Guest))
                    .ok_or(CommandRefusal::ImportInvalid)?;
                // Roles are ordered from the owner down.
                if self.follows_imports(user)? && self.known_account(user)?.role < role {
                    self.store_role(user, role)?;
                    let lowered = AuditRecord {
                        role: role.to_wire().into(),
                        ..audit_entry(importer, user)
                    };
                    self.record(importer, AuditAction::RoleChanged, lowered)?;
                }
            }
            Change::Deactivate(_) => {
                if self.follows_imports(user)? && self.known_account(user)?.active {
                    self.store_active(importer, user, false)?;
                    self.record(
                        importer,
                        AuditAction::Deactivated,
                        audit_entry(importer, user),
                    )?;
                }
            }
            Change::MakePrivate(step) => return self.make_room_private(importer, &step),
            Change::RemoveManager(room) => {
                if !self.was_imported(Imported::Room, room)? {
                    return Err(CommandRefusal::ImportInvalid.into());
                }
                let room = RoomId(room);
                self.connection
                    .run("UPDATE rooms SET created_by = 0 WHERE id = ?1", [room])?;
                let state = self.cache.room_mut(self.connection, room)?;
                let creator = std::mem::replace(&mut state.created_by, NO_ONE);
                if self.rules.has(Rule::MANAGERS) && self.is_manager(creator, room)? {
                    self.change_manager(NO_ONE, room, creator, false)?;
                }
            }
            Change::Markers(markers) => self.store_import_markers(&markers)?,
        }
        Ok(Answer::done())
    }

    /// Revokes one bot's tokens if they would let an admin read what is about to be imported into this room, and
    /// returns whether it did. `joining` lists the accounts that are about to become members.
    pub(super) fn revoke_exposing_token(
        &mut self,
        importer: UserId,
        room: RoomId,
        joining: &[u64],
    ) -> Result<bool, CommandError> {
        if self.cache.room_kind(self.connection, room)? == Some(room_kind::PUBLIC) {
            return Ok(false);
        }
        for (bot, issuer) in token_issuers(self.connection, self.timestamp.0)? {
            if (joining.contains(&bot.0) || self.cache.is_member(self.connection, room, bot)?)
                && !self.cache.is_member(self.connection, room, issuer)?
            {
                self.revoke_installation(bot)?;
                let query = "SELECT min(token_hash) FROM sessions WHERE user = ?1";
                let hash: Option<Vec<u8>> = self.connection.value(query, [bot])?;
                if let Some(hash) = hash {
                    self.end_session(bot, &hash)?;
                }
                self.record(
                    importer,
                    AuditAction::TokenRevoked,
                    audit_entry(importer, bot),
                )?;
                self.jobs_changed = true;
                return Ok(true);
            }
        }
        Ok(false)
    }

    fn follows_imports(&mut self, user: UserId) -> Result<bool, CommandError> {
        Ok(self.other_account(user)?.role != Role::Owner
            && self.was_imported(Imported::NewAccount, user.0)?)
    }

    /// Makes an imported room private. A call removes some members who are not in `step.members`,
    /// and changes the room only if none were left. So someone who joins between two commands is
    /// removed too, and an interrupted import finds the room still public and starts again.
    fn make_room_private(
        &mut self,
        importer: UserId,
        step: &MakeRoomPrivate,
    ) -> Result<Answer, CommandError> {
        let room = RoomId(step.room);
        if room == RoomId::GENERAL
            || !step.members.is_sorted()
            || !self.was_imported(Imported::Room, room.0)?
        {
            return Err(CommandRefusal::ImportInvalid.into());
        }
        if self.cache.room_kind(self.connection, room)? != Some(room_kind::PUBLIC) {
            return Ok(Answer::done());
        }
        let query = "SELECT user FROM members WHERE room = ?1 ORDER BY user";
        let mut outsiders: Vec<u64> = self
            .connection
            .rows(query, [room], |row| row.get(0).map(from_sql))?;
        outsiders.retain(|user| step.members.binary_search(user).is_err());
        // Each removal has a room event and a user event.
        outsiders.truncate(limits::IMPORT_EVENTS_MAX / 2);
        self.skip_messages_of_suspended_hooks()?;
        self.jobs_changed = true;
        for (number, user) in outsiders.iter().copied().map(UserId).enumerate() {
            self.delete_membership(room, user, room_event::Kind::Left(LeftEvent {}))?;
            self.record_imported_removal(number, importer, room, user)?;
        }
        if !outsiders.is_empty() {
            return Ok(Answer::room_changed(room));
        }
        self.store_private(room, room_kind::private_key(room))?;
        self.team_changes.settings = true;
        let changed = AuditRecord {
            room: room.0,
            ..audit_entry(importer, NO_ONE)
        };
        self.record(importer, AuditAction::RoomMadePrivate, changed)?;
        Ok(Answer::done())
    }

    pub(super) fn record_imported_removal(
        &self,
        number: usize,
        importer: UserId,
        room: RoomId,
        user: UserId,
    ) -> Result<(), StorageError> {
        let removed = AuditRecord {
            room: room.0,
            ..audit_entry(importer, user)
        };
        self.record_numbered(number, importer, AuditAction::MemberRemoved, removed)
    }

    fn store_import_markers(&self, markers: &ImportMarkers) -> Result<(), CommandError> {
        if markers.keys.len() > limits::IMPORT_EVENTS_MAX {
            return Err(CommandRefusal::ImportInvalid.into());
        }
        // Check all keys before writing any. A key that belongs to an account, a room or an image
        // rejects the command.
        for key in &markers.keys {
            self.imported(key, &[Imported::Marker])?;
        }
        for key in &markers.keys {
            self.connection.run(
                "INSERT OR REPLACE INTO imported_names (source_key, kind, id, name) VALUES (?1, ?2, ?3, '')",
                params![key, Imported::Marker as i64, to_sql(markers.value)],
            )?;
        }
        Ok(())
    }
}
