//! The settings of the workspace: who can sign up, and the name of the team. Tests:
//! tests/suite/commands/settings.rs.

use prost::Message as _;
use proto::v1::{AuditAction, AuditRecord, SetSignUpMode, SignUpMode, TeamSettings};
use rusqlite::Connection;

use crate::context::{Answer, Context};
use crate::error::{CommandError, StorageError};
use crate::ids::UserId;
use crate::refusal::CommandRefusal;
use crate::rules::Rule;
use crate::storage::encoded;
use crate::storage::sql::Sql as _;
use crate::{limits, names};

pub(crate) fn read(connection: &Connection) -> Result<TeamSettings, StorageError> {
    let stored = encoded::read(connection, "SELECT settings FROM settings WHERE id = 1", [])?;
    let settings = stored.unwrap_or_else(|| TeamSettings {
        sign_up: SignUpMode::Open.into(),
        ..TeamSettings::default()
    });
    // Damage must not open the sign-up.
    if !is_known(settings.sign_up) {
        let number = settings.sign_up;
        return Err(StorageError::Damaged(format!(
            "unknown sign-up mode {number}"
        )));
    }
    Ok(settings)
}

fn is_known(mode: i32) -> bool {
    SignUpMode::try_from(mode).is_ok_and(|mode| mode != SignUpMode::Unspecified)
}

impl Context<'_> {
    pub(crate) fn change_settings(
        &mut self,
        author: UserId,
        command: &SetSignUpMode,
    ) -> Result<Answer, CommandError> {
        let mut settings = read(self.connection)?;
        let mut is_empty = true;
        if let Some(team) = &command.team
            && self.rules.has(Rule::TEAM_NAME)
        {
            settings.team = team_name(team)?.to_owned();
            is_empty = false;
        }
        if is_known(command.mode) {
            settings.sign_up = command.mode;
        } else if command.mode != 0 || is_empty {
            return Err(CommandRefusal::SignUpModeUnknown.into());
        }
        self.require_role(author, None)?;
        self.connection.run(
            "INSERT OR REPLACE INTO settings (id, settings) VALUES (1, ?1)",
            [settings.encode_to_vec()],
        )?;
        self.record(author, AuditAction::SettingsChanged, AuditRecord::default())?;
        Ok(Answer::done())
    }
}

/// The name without white space around it; empty for none.
fn team_name(text: &str) -> Result<&str, CommandRefusal> {
    let text = text.trim();
    let is_visible = |c: char| !c.is_control() && !names::is_formatting(c);
    let is_valid = text.is_empty()
        || names::has_length(text, limits::TEAM_NAME_CHARS_MAX) && text.chars().all(is_visible);
    is_valid.then_some(text).ok_or(CommandRefusal::TeamInvalid)
}
