//! Sets the request URLs and OAuth redirect URLs of a bot.
//!
//! Must hold: an admin cannot use them to read conversations that the bot already has without that admin.
//! Tests: tests/suite/features/bots/urls.rs.

use std::collections::BTreeSet;

use proto::v1::{AuditAction, AuditRecord, BotUrls, SetBotUrls};

use crate::features::audit;
use crate::features::bots::imported::{has_room_hidden_from, note_access};
use crate::features::bots::rows;
use crate::features::bots::slash_commands::{is_plain, require_slash_command};
use crate::limits;
use crate::model::applied::Answer;
use crate::model::error::CommandError;
use crate::model::ids::UserId;
use crate::model::refusal::CommandRefusal;
use crate::model::rules::Rule;
use crate::permissions::bot_admins::lacks_admin;
use crate::permissions::programs::{is_bot_with_token, is_imported_bot};
use crate::shared::context::Context;

impl Context<'_> {
    pub(crate) fn set_bot_urls(
        &mut self,
        author: UserId,
        command: SetBotUrls,
    ) -> Result<Answer, CommandError> {
        command.urls.iter().try_for_each(require_valid)?;
        self.require_role(author, None)?;
        let (bot, now_ms) = (UserId(command.bot), self.timestamp.0);
        if !is_bot_with_token(self.connection, bot, now_ms)? {
            return Err(CommandRefusal::NoSuchBot.into());
        }
        if command.urls.is_some() {
            self.require_bot_manager(author, bot, command.by_token)?;
        }
        let before = rows::state(self.connection, bot)?;
        // A former admin must not know the secrets of a bot that resumes.
        let renews = command.new_secrets
            || self.rules.has(Rule::DEPENDENT_GRANTS) && lacks_admin(self.connection, &before)?;
        let kept = before.urls.as_ref().filter(|_| !renews);
        let mut state = before.clone();
        state.urls = command.urls.map(|urls| BotUrls {
            seed: kept.map_or(urls.seed, |old| old.seed.clone()),
            admin: author.0,
            ..urls
        });
        if state.urls.is_some() && self.rules.has(Rule::DEPENDENT_GRANTS) {
            note_access(self.connection, &mut state, bot, author)?;
        }
        if state.has_request_url() {
            state.holder = 0;
            state.tickets.clear();
        }
        if state.position == 0 && state.urls.iter().any(|urls| !urls.events.is_empty()) {
            state.position = rows::newest_position(self.connection)?;
        }
        if state.urls.is_none() {
            self.revoke_installation(bot)?;
            state.installed_by = 0;
        }
        if state != before {
            self.store_bot(bot, &state)?;
            let changed = AuditRecord {
                detail: state.urls.as_ref().map(hosts).unwrap_or_default(),
                ..audit::about(bot)
            };
            self.record(author, AuditAction::BotUrlsChanged, changed)?;
        }
        Ok(Answer::done())
    }

    /// Rejects an admin who would gain access to conversations by acting as the bot. Another admin's bot is
    /// out of reach even if it has no private room yet, because members trust that admin when they add it to one.
    pub(crate) fn require_bot_manager(
        &mut self,
        admin: UserId,
        bot: UserId,
        by_token: bool,
    ) -> Result<(), CommandError> {
        let state = rows::state(self.connection, bot)?;
        let is_strict = self.rules.has(Rule::NO_ESCALATION);
        let is_allowed = if self.may_read_everything(admin, by_token && is_strict)? {
            true
        } else if is_strict {
            let is_imported = is_imported_bot(self.connection, bot)?;
            // A later import can add conversations, and then revokes only the access of `token_issuer`.
            state.admin == admin.0
                && !state.owners.contains(&admin.0)
                && (!is_imported || state.token_issuer == admin.0)
                && !(by_token && has_room_hidden_from(self.connection, bot, admin)?)
        } else if is_imported_bot(self.connection, bot)? {
            state.token_issuer == admin.0
        } else {
            state.urls.is_some_and(|urls| urls.admin == admin.0)
                || !has_room_hidden_from(self.connection, bot, admin)?
        };
        is_allowed
            .then_some(())
            .ok_or_else(|| CommandRefusal::BotNeedsOwner.into())
    }
}

fn require_valid(urls: &BotUrls) -> Result<(), CommandRefusal> {
    for command in &urls.command_urls {
        require_slash_command(&command.name, "")?;
    }
    let others = urls.redirects.iter().chain([&urls.server]);
    let mut all = urls.request_urls().chain(others.map(String::as_str));
    let is_valid = urls.seed.len() == limits::BOT_SEED_BYTES
        && urls.command_urls.len() <= limits::BOT_COMMANDS_MAX
        && urls.redirects.len() <= limits::BOT_REDIRECTS_MAX
        && all.all(|url| url.len() <= limits::HOOK_URL_BYTES_MAX && is_plain(url));
    is_valid.then_some(()).ok_or(CommandRefusal::BotUrlsInvalid)
}

/// For the audit log. The rest of a URL can contain a secret.
fn hosts(urls: &BotUrls) -> String {
    let redirects = urls.redirects.iter().map(String::as_str);
    let hosts = urls.request_urls().chain(redirects).filter_map(|url| {
        let authority = url.split('/').nth(2)?;
        authority.rsplit('@').next()
    });
    Vec::from_iter(hosts.collect::<BTreeSet<_>>()).join(" ")
}
