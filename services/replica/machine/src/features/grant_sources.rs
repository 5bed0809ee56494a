//! Finds the source of the grants that were stored before batch version 15: who holds each bot's token,
//! which invitations predate a private room, and whether an owner chose open sign-up. Only the audit log
//! has these facts. Runs once. Tests: tests/suite/features/grant_sources.rs.

use proto::v1::{AuditAction, AuditRecord, SignUpMode};
use rusqlite::Connection;

use crate::features::bots::rows as bots;
use crate::features::sessions::revocation::revoke_invitations_to;
use crate::features::settings::rows as settings;
use crate::model::error::StorageError;
use crate::model::ids::{RoomId, UserId, from_sql};
use crate::model::rules::Rules;
use crate::storage::encoded;
use crate::storage::sql::Sql as _;

pub(crate) fn adopt_earlier_state(
    connection: &Connection,
    rules: Rules,
) -> Result<(), StorageError> {
    let (mut settings_authors, mut may_have_lost_default_room) = (Vec::new(), false);
    let query = "SELECT at_ms, author, record FROM audit ORDER BY id";
    let mut statement = connection.prepare_cached(query)?;
    let mut entries = statement.query([])?;
    while let Some(entry) = entries.next()? {
        let (at_ms, author) = (from_sql(entry.get(0)?), from_sql(entry.get(1)?));
        let record: AuditRecord = encoded::decode(entry.get_ref(2)?)?;
        match record.action() {
            action @ (AuditAction::BotCreated
            | AuditAction::BotTokenCreated
            | AuditAction::BotAuthorized) => {
                let bot = UserId(record.user);
                if !connection.exists("SELECT 1 FROM sessions WHERE user = ?1", [bot])? {
                    continue;
                }
                let mut state = bots::state(connection, bot)?;
                if action != AuditAction::BotAuthorized {
                    state.admin = author;
                } else if has_session(connection, &state.installed_token_hash)? {
                    state.installed_by = author;
                }
                bots::write(connection, bot, &state)?;
            }
            AuditAction::RoomMadePrivate => {
                revoke_invitations_to(connection, rules, RoomId(record.room), at_ms)?;
                may_have_lost_default_room = true;
            }
            AuditAction::RoomDeleted => may_have_lost_default_room = true,
            AuditAction::SettingsChanged => settings_authors.push(UserId(author)),
            _ => {}
        }
    }
    // The entry does not say which setting was saved. It was the sign-up mode if none of the others is set, and
    // none can have been removed again. In doubt, the team is closed.
    let by_owner = "SELECT 1 FROM accounts WHERE id = ?1 AND role = 1";
    let is_only_change = match settings_authors[..] {
        [author] => !may_have_lost_default_room && connection.exists(by_owner, [author])?,
        _ => false,
    };
    let mut team = settings::read(connection)?;
    let has_other_setting = !team.team.is_empty()
        || !team.default_rooms.is_empty()
        || !team.call_url.is_empty()
        || team.logo != 0;
    if is_only_change && !has_other_setting && team.sign_up() == SignUpMode::Open {
        team.sign_up_chosen = true;
        settings::write(connection, &team)?;
    }
    Ok(())
}

fn has_session(connection: &Connection, token_hash: &[u8]) -> rusqlite::Result<bool> {
    connection.exists("SELECT 1 FROM sessions WHERE token_hash = ?1", [token_hash])
}
