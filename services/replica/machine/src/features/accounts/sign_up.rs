//! Sign-up, and creating accounts for other features.

use proto::v1::{AccountCreated, AuditAction, AuditRecord, CreateAccount, TeamChanges, outcome};
use rusqlite::params;

use crate::features::credentials::passwords::require_password;
use crate::features::sessions::commands::{require_device, require_token_hash};
use crate::features::sessions::terms::Strength;
use crate::features::settings;
use crate::features::settings::rows::has_owner;
use crate::model::applied::Answer;
use crate::model::error::{CommandError, StorageError};
use crate::model::ids::{RoomId, UserId, to_sql};
use crate::model::refusal::CommandRefusal;
use crate::model::roles::Role;
use crate::model::room_kind;
use crate::model::rules::Rule;
use crate::names::{self, Name};
use crate::shared::context::Context;
use crate::storage::restores;
use crate::storage::sql::Sql as _;

impl Context<'_> {
    /// Creates an account with its first session. It joins the default rooms; a guest joins only the
    /// room of its invitation.
    pub(crate) fn create_account(
        &mut self,
        author: UserId,
        command: &CreateAccount,
    ) -> Result<Answer, CommandError> {
        if author != UserId(0) {
            return Err(CommandRefusal::SignUpSignedIn.into());
        }
        require_token_hash(&command.token_hash)?;
        require_password(&command.password)?;
        require_device(&command.device)?;
        let name = names::person(&command.name, self.rules)?;
        let is_empty = restores::accounts(self.connection)? == 0;
        let is_first = !has_owner(self.connection)?;
        // Checked before the name: a caller who cannot sign up must not learn which names exist.
        let invitation = if is_first {
            self.check_first_sign_up(command)?;
            None
        } else {
            self.check_sign_up(command)?
        };
        self.require_new_name(&name)?;
        if self.session_owner(&command.token_hash)?.is_some() {
            return Err(CommandRefusal::TokenHashUsed.into());
        }

        let role = match invitation {
            _ if is_first => Role::Owner,
            Some(invitation) => invitation.role,
            None => Role::Member,
        };
        let user = self.insert_account(&name, role)?;
        if !command.password.is_empty() {
            self.store_password(user, &command.password)?;
        }
        self.create_session(&command.token_hash, user, &command.device)?;
        self.begin_terms(&command.token_hash, Strength::OneFactor)?;
        if is_empty {
            let general = names::room("general", self.rules)?;
            let room = self.insert_room(user, general, room_kind::PUBLIC)?;
            if room != RoomId::GENERAL {
                let found = format!("the first account created {room} instead of the default room");
                return Err(StorageError::Damaged(found).into());
            }
        }
        if is_first && command.public_rooms_readable && self.rules.has(Rule::READABLE_PUBLIC_ROOMS)
        {
            let mut team = settings::rows::read(self.connection)?;
            team.public_rooms_readable = true;
            settings::rows::write(self.connection, &team)?;
        }
        self.join_default_rooms(user, role)?;
        if let Some(invitation) = invitation {
            self.use_invitation(invitation, user)?;
            if let Some(room) = invitation.room {
                self.join_unless_archived(user, room)?;
            }
        }
        self.record(user, AuditAction::SignedUp, AuditRecord::default())?;
        let created = AccountCreated {
            user: user.0,
            name: name.text,
        };
        Ok(outcome::Result::AccountCreated(created).into())
    }

    pub(crate) fn is_name_taken(&self, name: &Name) -> rusqlite::Result<bool> {
        names::is_taken(self.connection, name, self.rules)
    }

    /// Like [`Self::require_new_name`], but an account may keep its name, even a reserved one.
    pub(crate) fn require_own_or_new_name(
        &self,
        user: UserId,
        name: &Name,
    ) -> Result<(), CommandError> {
        let is_own = self.connection.exists(
            "SELECT 1 FROM accounts WHERE name_folded = ?1 AND id = ?2",
            params![name.folded, user],
        )?;
        match is_own {
            true => Ok(()),
            false => self.require_new_name(name),
        }
    }

    pub(crate) fn require_new_name(&self, name: &Name) -> Result<(), CommandError> {
        match self.is_name_taken(name)? {
            true => Err(CommandRefusal::PersonNameTaken.into()),
            false => Ok(()),
        }
    }

    /// Creates an account without a password or a session.
    pub(crate) fn insert_account(
        &mut self,
        name: &Name,
        role: Role,
    ) -> Result<UserId, StorageError> {
        let user = UserId(self.next_id("SELECT max(id) FROM accounts")?);
        self.connection.run(
            "INSERT INTO accounts (id, name, name_folded, role, user_seq, password, password_slot,
                                   profile, deactivated_slot, created_slot, created_ms)
             VALUES (?1, ?2, ?3, ?4, 0, '', 0, x'', 0, ?5, ?6)",
            params![
                user,
                name.text,
                name.folded,
                role.number(),
                to_sql(self.slot.0),
                to_sql(self.timestamp.0)
            ],
        )?;
        names::store_searched_name(self.connection, user, name, self.rules)?;
        self.team_changes.include(&TeamChanges::of_person(user.0));
        Ok(user)
    }

    /// Adds a new account to the default rooms, unless it is a guest.
    pub(crate) fn join_default_rooms(
        &mut self,
        user: UserId,
        role: Role,
    ) -> Result<(), CommandError> {
        if role != Role::Guest {
            self.add_joining_member(RoomId::GENERAL, user)?;
            for room in settings::rows::read(self.connection)?.default_rooms {
                self.join_unless_archived(user, RoomId(room))?;
            }
        }
        Ok(())
    }

    fn join_unless_archived(&mut self, user: UserId, room: RoomId) -> Result<(), CommandError> {
        let is_archived = self.cache.known_room(self.connection, room)?.archived;
        if !is_archived && !self.cache.is_member(self.connection, room, user)? {
            self.add_joining_member(room, user)?;
            // A guest joins at most one room this way, and the sign-up itself has the number 0.
            self.record_guest(1, user, room, user)?;
        }
        Ok(())
    }
}
