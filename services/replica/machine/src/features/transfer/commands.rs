//! The steps of an import: users, rooms, images and files. entries.rs imports the history of a room.
//!
//! Must hold: each source key (an item's id in the export) takes effect once. An account that no
//! import created keeps its name, role, email address and password, and a new account gets no
//! credentials.
//! Tests: tests/suite/features/transfer.rs.

use prost::Message as _;
use proto::v1::import::Step;
use proto::v1::record_transfer::Kind;
use proto::v1::{
    AccountCreated, AuditAction, AuditRecord, DeleteFile, Import, ImportPerson, ImportPicture,
    ImportRoom, ProfileDetails, RecordTransfer, SetPicture, TeamChanges, outcome,
};
use rusqlite::params;

use crate::features::accounts::erased::Erased;
use crate::features::accounts::profiles;
use crate::features::audit;
use crate::features::credentials::{addresses, identities};
use crate::model::applied::Answer;
use crate::model::error::CommandError;
use crate::model::ids::{NO_ONE, RoomId, UserId, from_sql, to_sql};
use crate::model::refusal::CommandRefusal;
use crate::model::roles::Role;
use crate::model::room_kind;
use crate::model::rules::Rule;
use crate::names::free;
use crate::shared::context::Context;
use crate::shared::validation::is_line;
use crate::storage::import_keys::Imported;
use crate::storage::sql::Sql as _;
use crate::{limits, names};

impl Context<'_> {
    pub(crate) fn import(
        &mut self,
        author: UserId,
        index: usize,
        command: Import,
    ) -> Result<Answer, CommandError> {
        if author != NO_ONE {
            self.require_role(author, None)?;
        }
        let step = command.step.ok_or(CommandRefusal::ImportInvalid)?;
        let owner = UserId(command.owner);
        if !matches!(
            step,
            Step::Person(_)
                | Step::Room(_)
                | Step::Entries(_)
                | Step::Access(_)
                | Step::Corrections(_)
        ) {
            self.other_account(owner)?;
        }
        match step {
            Step::Person(person) => self.import_person(&person),
            Step::Room(room) => self.import_room(&room),
            Step::Entries(entries) => self.import_entries(author, entries),
            Step::Corrections(step) => self.import_corrections(author, step),
            Step::CreateFile(file) => self.create_file(owner, index, &file),
            Step::AppendFile(append) => self.append_file(owner, &append),
            Step::DeleteFile(delete) => self.delete_file(owner, delete),
            Step::Picture(picture) => self.import_picture(owner, &picture),
            Step::Deactivate(_) => self.deactivate_unclaimed(author, owner),
            Step::Access(access) => self.import_access(author, owner, access),
        }
    }

    pub(crate) fn record_transfer(
        &mut self,
        author: UserId,
        command: RecordTransfer,
    ) -> Result<Answer, CommandError> {
        let chars_max = match command.kind() {
            Kind::Select => limits::SELECTION_DETAIL_CHARS_MAX,
            _ => limits::TRANSFER_DETAIL_CHARS_MAX,
        };
        let is_valid = is_line(&command.detail, chars_max);
        let is_known = |kind| kind < Kind::ExportRoom || self.rules.has(Rule::AUDITED_COPIES);
        let kind = Kind::try_from(command.kind).ok();
        let kind = kind.filter(|kind| is_valid && is_known(*kind));
        let action = match kind.ok_or(CommandRefusal::ImportInvalid)? {
            Kind::Import => AuditAction::ImportStarted,
            Kind::ExportRoom => AuditAction::ExportedRoom,
            Kind::ExportAudit => AuditAction::ExportedAudit,
            Kind::ListPrivate => AuditAction::PrivateRoomsListed,
            Kind::Backup => AuditAction::BackupStarted,
            Kind::ReadLog => AuditAction::LogRead,
            Kind::ServerJoined => AuditAction::ServerJoined,
            Kind::ServerRemoved => AuditAction::ServerRemoved,
            Kind::Select => AuditAction::MessagesSelected,
            Kind::ExportSelection => AuditAction::ExportedSelection,
            _ if command.detail.is_empty() => AuditAction::ExportStarted,
            Kind::ExportPublic => AuditAction::ExportedPublic,
            Kind::ExportAll => AuditAction::ExportedAll,
            Kind::ExportOwn => AuditAction::ExportedOwn,
        };
        if author != NO_ONE {
            self.require_role(author, None)?;
        }
        let record = AuditRecord {
            room: match action {
                AuditAction::ExportedRoom => command.room,
                _ => 0,
            },
            detail: command.detail,
            by_operator: author == NO_ONE,
            ..AuditRecord::default()
        };
        // A table of rooms is read again after each search and each change.
        if action != AuditAction::PrivateRoomsListed || !self.has_just_recorded(author, action)? {
            self.record(author, action, record)?;
        }
        Ok(Answer::done())
    }

    fn import_person(&mut self, person: &ImportPerson) -> Result<Answer, CommandError> {
        let user =
            match self.imported(&person.key, &[Imported::NewAccount, Imported::KnownAccount])? {
                Some(known) => UserId(known),
                None => {
                    let (user, kind) = match person.account {
                        0 => (self.insert_imported_account(person)?, Imported::NewAccount),
                        account => (UserId(account), Imported::KnownAccount),
                    };
                    let name = self.other_account(user)?.name.clone();
                    self.remember(&person.key, kind, user.0, &name)?;
                    user
                }
            };
        let name = self.author_name(user)?;
        Ok(outcome::Result::AccountCreated(AccountCreated { user: user.0, name }).into())
    }

    fn insert_imported_account(&mut self, person: &ImportPerson) -> Result<UserId, CommandError> {
        let role = Role::from_number(person.role.into()).filter(|role| *role != Role::Owner);
        let role = role
            .filter(|_| is_line(&person.title, limits::TITLE_CHARS_MAX))
            .ok_or(CommandRefusal::ImportInvalid)?;
        addresses::require_valid(&person.address, "")?;
        let name = free::person(self.connection, &person.name, self.rules, |_| false)?;
        let general = names::room("general", self.rules)?;
        let user = self.insert_account(&name, role)?;
        let details = ProfileDetails {
            title: person.title.clone(),
            ..ProfileDetails::default()
        };
        let deactivated_slot = if person.active { 0 } else { self.slot.0 };
        self.connection.run(
            "UPDATE accounts SET profile = ?2, deactivated_slot = ?3 WHERE id = ?1",
            params![user, details.encode_to_vec(), to_sql(deactivated_slot)],
        )?;
        self.known_account(user)?.active = person.active;
        // Skip an email address that is already in use, because a shared one would identify neither account.
        if role != Role::Bot
            && addresses::holders(self.connection, &person.address, false)?.is_empty()
        {
            self.store_address(user, &person.address, "")?;
        }
        if user == UserId(1) {
            let at_ms = self.at_latest_now(person.since_ms);
            self.insert_room_at(user, NO_ONE, at_ms, general, room_kind::PUBLIC)?;
        }
        Ok(user)
    }

    /// Deactivates an account that an import created, unless it is an owner or has a password or a
    /// linked identity. Importers before batch version 13 use this step.
    fn deactivate_unclaimed(
        &mut self,
        author: UserId,
        user: UserId,
    ) -> Result<Answer, CommandError> {
        let account = self.known_account(user)?;
        let may_end = account.active && account.password_slot == 0 && account.role != Role::Owner;
        if may_end
            && identities::of(self.connection, user)?.is_empty()
            && self.was_imported(Imported::NewAccount, user.0)?
        {
            self.store_active(author, user, false)?;
            let about = AuditRecord {
                by_operator: author == NO_ONE,
                ..audit::about(user)
            };
            self.record(author, AuditAction::Deactivated, about)?;
        }
        Ok(Answer::done())
    }

    fn import_room(&mut self, new: &ImportRoom) -> Result<Answer, CommandError> {
        if let Some(known) = self.imported(&new.key, &[Imported::Room])? {
            return Ok(Answer::room_changed(RoomId(known)));
        }
        let (creator, at_ms) = (UserId(new.creator), self.at_latest_now(new.created_ms));
        self.other_account(creator)?;
        let manager = if new.creator_manages { creator } else { NO_ONE };
        let room = if new.room != 0 {
            let room = RoomId(new.room);
            let kind = self.cache.room_kind(self.connection, room)?;
            kind.filter(|kind| *kind == room_kind::PUBLIC)
                .ok_or(CommandRefusal::NoSuchRoom)?;
            room
        } else if !new.people.is_empty() {
            if !(2..=limits::DIRECT_MEMBERS_MAX).contains(&new.people.len())
                || !new.people.is_sorted_by(|one, next| one < next)
            {
                return Err(CommandRefusal::DirectMemberCount.into());
            }
            for user in &new.people {
                self.other_account(UserId(*user))?;
            }
            self.direct_room_at(UserId(new.people[0]), at_ms, &new.people)?
        } else if new.private {
            let name = free::valid_room(&new.name, self.rules)?;
            let room = self.insert_room_at(creator, manager, at_ms, name, room_kind::PRIVATE)?;
            if self.rules.has(Rule::IMPORT_ACCESS) {
                self.connection.run(
                    "INSERT INTO room_retention (room, days, hold) SELECT ?1, days, hold FROM room_retention WHERE room = ?2",
                    [room, RoomId(new.retention_of)],
                )?;
            }
            room
        } else {
            let name = free::room(self.connection, &new.name, self.rules, |_| false)?;
            self.insert_room_at(creator, manager, at_ms, name, room_kind::PUBLIC)?
        };
        let name = self.cache.known_room(self.connection, room)?.name.clone();
        self.remember(&new.key, Imported::Room, room.0, &name)?;
        Ok(Answer::room_changed(room))
    }

    fn import_picture(
        &mut self,
        owner: UserId,
        picture: &ImportPicture,
    ) -> Result<Answer, CommandError> {
        let file = picture.file;
        if self.imported(&picture.key, &[Imported::Picture])?.is_some() {
            return self.delete_file(owner, DeleteFile { file });
        }
        self.files_to_send(owner, &[file])?;
        if picture.emoji.is_empty() {
            if profiles::details(self.connection, owner)?.picture == 0
                && Erased::of(self.connection, owner)? == Erased::Nothing
            {
                self.set_picture(
                    owner,
                    SetPicture {
                        user: owner.0,
                        file,
                    },
                )?;
                self.team_changes.include(&TeamChanges::of_person(owner.0));
            }
        } else if self.custom_emoji(&picture.emoji)?.is_none() {
            self.insert_emoji(owner, &picture.emoji, file)?;
            self.team_changes.emoji = true;
        }
        self.remember(&picture.key, Imported::Picture, owner.0, &picture.emoji)?;
        // Delete the upload if it was not used. A file that became a profile photo or an emoji
        // stays.
        self.delete_file(owner, DeleteFile { file })
    }

    /// The id that an import stored under this key, if any. Rejects a key of another kind.
    pub(super) fn imported(
        &self,
        key: &str,
        kinds: &[Imported],
    ) -> Result<Option<u64>, CommandError> {
        let found: Option<(i64, i64)> = self.connection.find_row(
            "SELECT kind, id FROM imported_names WHERE source_key = ?1",
            [key],
            |row| Ok((row.get(0)?, row.get(1)?)),
        )?;
        let is_of_kind = found.is_none_or(|(kind, _)| kinds.iter().any(|one| *one as i64 == kind));
        match is_of_kind && (1..=limits::IMPORT_KEY_BYTES_MAX).contains(&key.len()) {
            true => Ok(found.map(|(_, id)| from_sql(id))),
            false => Err(CommandRefusal::ImportInvalid.into()),
        }
    }

    pub(super) fn was_imported(&self, kind: Imported, id: u64) -> rusqlite::Result<bool> {
        let query = "SELECT 1 FROM imported_names WHERE kind = ?1 AND id = ?2";
        self.connection
            .exists(query, params![kind as i64, to_sql(id)])
    }

    fn remember(&self, key: &str, kind: Imported, id: u64, name: &str) -> rusqlite::Result<()> {
        self.connection.run(
            "INSERT INTO imported_names (source_key, kind, id, name) VALUES (?1, ?2, ?3, ?4)",
            params![key, kind as i64, to_sql(id), name],
        )
    }

    /// Caps an imported time at the log entry's time, because emails and retention assume that
    /// events are in the past.
    pub(super) fn at_latest_now(&self, at_ms: u64) -> u64 {
        at_ms.min(self.timestamp.0)
    }
}
