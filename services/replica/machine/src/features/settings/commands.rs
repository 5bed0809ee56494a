//! The team settings. Owners change the team name, who can sign up and who can read public rooms.
//! Admins can also change the default rooms, the URL for calls and whether browsers store messages.
//! Tests: tests/suite/features/settings.rs.

use proto::v1::{AuditAction, AuditRecord, ChangeTeam, HuddleMode, SetSignUpMode, TeamSettings};

use crate::features::settings::rows::{self, is_known, is_open_to_newcomers};
use crate::model::applied::Answer;
use crate::model::error::CommandError;
use crate::model::ids::UserId;
use crate::model::refusal::CommandRefusal;
use crate::model::rules::Rule;
use crate::shared::context::Context;
use crate::{limits, names};

impl Context<'_> {
    pub(crate) fn change_settings(
        &mut self,
        author: UserId,
        command: &SetSignUpMode,
    ) -> Result<Answer, CommandError> {
        let mut settings = rows::read(self.connection)?;
        let mut is_empty = true;
        if let Some(team) = &command.team
            && self.rules.has(Rule::TEAM_NAME)
        {
            settings.team = team_name(team)?.to_owned();
            is_empty = false;
        }
        let readable = command
            .public_rooms_readable
            .filter(|_| self.rules.has(Rule::READABLE_PUBLIC_ROOMS));
        if is_known(command.mode) {
            settings.sign_up = command.mode;
            settings.sign_up_chosen = self.rules.has(Rule::CLOSED_SIGN_UP);
            is_empty = false;
        } else if command.mode != 0 || is_empty && readable.is_none() {
            return Err(CommandRefusal::SignUpModeUnknown.into());
        }
        self.require_role(author, None)?;
        if let Some(readable) = readable
            && readable != settings.public_rooms_readable
        {
            settings.public_rooms_readable = readable;
            rows::write(self.connection, &settings)?;
            let action = match readable {
                true => AuditAction::PublicReadingEnabled,
                false => AuditAction::PublicReadingDisabled,
            };
            self.record(author, action, AuditRecord::default())?;
        }
        if is_empty {
            return Ok(Answer::done());
        }
        self.store_settings(author, &settings)
    }

    pub(crate) fn change_team(
        &mut self,
        author: UserId,
        command: ChangeTeam,
    ) -> Result<Answer, CommandError> {
        self.require_role(author, None)?;
        let mut settings = rows::read(self.connection)?;
        let has_other_changes = command.default_rooms.is_some() || command.call_url.is_some();
        if let Some(rooms) = command.default_rooms {
            settings.default_rooms = self.default_rooms(rooms.ids)?;
        }
        if let Some(url) = &command.call_url {
            call_url(url)?.clone_into(&mut settings.call_url);
        }
        let huddles = command.huddles.filter(|_| self.rules.has(Rule::HUDDLES));
        let huddles = huddles
            .map(|mode| HuddleMode::try_from(mode).map_err(|_| CommandRefusal::HuddleModeUnknown));
        let huddles = huddles.transpose()?;
        let device_history = command
            .device_history
            .filter(|_| self.rules.has(Rule::DEVICE_HISTORY));
        if let Some(enabled) =
            device_history.filter(|enabled| *enabled == settings.device_history_off)
        {
            settings.device_history_off = !enabled;
            rows::write(self.connection, &settings)?;
            let action = match enabled {
                true => AuditAction::DeviceHistoryEnabled,
                false => AuditAction::DeviceHistoryDisabled,
            };
            self.record(author, action, AuditRecord::default())?;
        }
        if let Some(mode) = huddles.filter(|mode| *mode != settings.huddles()) {
            settings.set_huddles(mode);
            rows::write(self.connection, &settings)?;
            let changed = AuditRecord {
                detail: mode
                    .as_str_name()
                    .trim_start_matches("HUDDLE_MODE_")
                    .to_lowercase(),
                ..AuditRecord::default()
            };
            self.record(author, AuditAction::HuddlesChanged, changed)?;
        }
        let webhooks = command
            .manager_webhooks
            .filter(|_| self.rules.has(Rule::MANAGERS));
        if let Some(enabled) = webhooks.filter(|enabled| *enabled == settings.manager_webhooks_off)
        {
            settings.manager_webhooks_off = !enabled;
            rows::write(self.connection, &settings)?;
            let action = match enabled {
                true => AuditAction::ManagerWebhooksEnabled,
                false => AuditAction::ManagerWebhooksDisabled,
            };
            self.record_numbered(1, author, action, AuditRecord::default())?;
        }
        if !has_other_changes
            && (device_history.is_some() || huddles.is_some() || webhooks.is_some())
        {
            return Ok(Answer::done());
        }
        self.store_settings(author, &settings)
    }

    /// Validates, sorts and deduplicates the default rooms. A private room gets the same error as a missing
    /// one.
    fn default_rooms(&self, mut rooms: Vec<u64>) -> Result<Vec<u64>, CommandError> {
        rooms.sort_unstable();
        rooms.dedup();
        if rooms.len() > limits::DEFAULT_ROOMS_MAX {
            return Err(CommandRefusal::DefaultRoomsInvalid.into());
        }
        for room in &rooms {
            if !is_open_to_newcomers(self.connection, *room)? {
                return Err(CommandRefusal::DefaultRoomsInvalid.into());
            }
        }
        Ok(rooms)
    }

    fn store_settings(
        &self,
        author: UserId,
        settings: &TeamSettings,
    ) -> Result<Answer, CommandError> {
        rows::write(self.connection, settings)?;
        self.record(author, AuditAction::SettingsChanged, AuditRecord::default())?;
        Ok(Answer::done())
    }
}

/// The trimmed team name; empty for none.
fn team_name(text: &str) -> Result<&str, CommandRefusal> {
    let text = text.trim();
    let is_visible = |c: char| !c.is_control() && !names::is_formatting(c);
    let is_valid = text.is_empty()
        || names::has_length(text, limits::TEAM_NAME_CHARS_MAX) && text.chars().all(is_visible);
    is_valid.then_some(text).ok_or(CommandRefusal::TeamInvalid)
}

/// The trimmed URL for calls; empty for none. Only the gateway parses it, because replicas with
/// different parser versions could disagree.
fn call_url(text: &str) -> Result<&str, CommandRefusal> {
    let text = text.trim();
    let is_visible = |c: char| !c.is_control() && !c.is_whitespace() && !names::is_formatting(c);
    let is_valid = text.is_empty()
        || text.len() <= limits::CALL_URL_BYTES_MAX
            && text
                .strip_prefix("https://")
                .is_some_and(|rest| !rest.is_empty())
            && text.chars().all(is_visible);
    is_valid
        .then_some(text)
        .ok_or(CommandRefusal::CallUrlInvalid)
}
