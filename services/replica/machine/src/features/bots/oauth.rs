//! Installs a bot by OAuth: an admin's consent, and the exchange of its code for a token.
//!
//! Must hold: a code yields at most one token, and only while its admin may still give consent. A bot has at
//! most one such token. Tests: tests/suite/features/bots/oauth.rs.

use proto::v1::{
    AuditAction, AuditRecord, AuthorizeBot, BotConsent, CreateToken, InstallBot, SetBotPermissions,
    TokenScope,
};

use crate::features::audit;
use crate::features::bots::commands::keep_newest;
use crate::features::bots::imported::note_access;
use crate::features::bots::rows;
use crate::features::sessions::commands::require_token_hash;
use crate::features::sessions::token_parents::Parent;
use crate::limits;
use crate::model::applied::Answer;
use crate::model::error::{CommandError, StorageError};
use crate::model::ids::UserId;
use crate::model::refusal::CommandRefusal;
use crate::model::roles::Role;
use crate::model::rules::Rule;
use crate::permissions::programs::is_bot_with_token;
use crate::shared::authorization::require_gateway;
use crate::shared::context::Context;

impl Context<'_> {
    pub(crate) fn authorize_bot(
        &mut self,
        author: UserId,
        command: AuthorizeBot,
    ) -> Result<Answer, CommandError> {
        let (bot, now_ms) = (UserId(command.bot), self.timestamp.0);
        let consent = BotConsent {
            admin: author.0,
            until_ms: now_ms.saturating_add(limits::BOT_CONSENT_MS),
            ..command.consent.unwrap_or_default()
        };
        require_token_hash(&consent.code_hash)?;
        require_token_hash(&consent.redirect_hash)?;
        if consent.scope.len() > limits::BOT_SCOPE_BYTES_MAX {
            return Err(CommandRefusal::BotStepInvalid.into());
        }
        self.require_role(author, None)?;
        self.require_installer(bot, &consent)?;
        let mut permissions = rows::state(self.connection, bot)?.permissions;
        permissions.extend(command.permissions);
        // This is the last step that can reject the command.
        self.set_bot_permissions(
            author,
            SetBotPermissions {
                bot: bot.0,
                permissions,
            },
        )?;

        let mut state = rows::state(self.connection, bot)?;
        state
            .consents
            .retain(|one| one.until_ms > now_ms && one.code_hash != consent.code_hash);
        state.consents.push(consent);
        keep_newest(&mut state.consents, limits::BOT_CONSENTS_MAX);
        self.store_bot(bot, &state)?;
        self.record_numbered(1, author, AuditAction::BotAuthorized, audit::about(bot))?;
        Ok(Answer::done())
    }

    pub(crate) fn install_bot(
        &mut self,
        author: UserId,
        command: InstallBot,
    ) -> Result<Answer, CommandError> {
        require_gateway(author)?;
        require_token_hash(&command.token_hash)?;
        let bot = UserId(command.bot);
        let mut state = rows::state(self.connection, bot)?;
        state.consents.retain(|one| one.until_ms > self.timestamp.0);
        let mut consents = state.consents.iter();
        let index = consents.position(|one| one.code_hash == command.code_hash);
        let consent = state
            .consents
            .remove(index.ok_or(CommandRefusal::BotCodeUnknown)?);
        // The admin's rights and the bot's rooms may have changed since the consent.
        let parent = self.require_installer(bot, &consent)?;
        let token = CreateToken {
            token_hash: command.token_hash,
            scope: TokenScope::Write.into(),
            ..CreateToken::default()
        };
        if self.session_owner(&token.token_hash)?.is_some() {
            return Err(CommandRefusal::TokenHashUsed.into());
        }
        self.revoke_installation(bot)?;
        self.insert_token(bot, &token, parent)?;
        // A socket ticket of the previous token must not work again.
        state.tickets.clear();
        state.installed_token_hash = token.token_hash;
        if self.rules.has(Rule::DEPENDENT_GRANTS) {
            note_access(self.connection, &mut state, bot, UserId(consent.admin))?;
            state.installed_by = consent.admin;
        }
        self.store_bot(bot, &state)?;
        self.record(bot, AuditAction::TokenCreated, AuditRecord::default())?;
        Ok(Answer::done())
    }

    /// Revokes the bot's OAuth token, if it has one.
    pub(crate) fn revoke_installation(&mut self, bot: UserId) -> Result<(), StorageError> {
        let hash = rows::state(self.connection, bot)?.installed_token_hash;
        if self.session_owner(&hash)? == Some(bot) {
            self.end_session(bot, &hash)?;
        }
        Ok(())
    }

    /// Checks that the consent's admin may have a token of the bot, and returns that token's parent.
    fn require_installer<'c>(
        &mut self,
        bot: UserId,
        consent: &'c BotConsent,
    ) -> Result<Option<Parent<'c>>, CommandError> {
        let admin = UserId(consent.admin);
        let account = self.known_account(admin)?;
        if !account.active || !matches!(account.role, Role::Owner | Role::Admin) {
            return Err(CommandRefusal::BotCodeUnknown.into());
        }
        if !is_bot_with_token(self.connection, bot, self.timestamp.0)? {
            return Err(CommandRefusal::NoSuchBot.into());
        }
        self.require_bot_manager(admin, bot, !consent.parent_hash.is_empty())?;
        let parent = self.require_parent(admin, &consent.parent_hash)?;
        if parent.is_some() {
            self.require_token_below_limit(admin)?;
        }
        Ok(parent)
    }
}
