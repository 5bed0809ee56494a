//! Access tokens: sessions with a scope and an optional expiry, for a user or a bot.
//!
//! Must hold: every row in `tokens` has a row in `sessions`.
//! Tests: tests/suite/features/accounts/tokens.rs.

use prost::Message as _;
use proto::v1::{
    AccountCreated, AuditAction, AuditRecord, BotState, CreateBot, CreateToken, ReportTokenUse,
    TokenScope, outcome,
};
use rusqlite::params;

use crate::features::audit;
use crate::features::sessions::commands::{require_device, require_token_hash};
use crate::features::sessions::token_parents::Parent;
use crate::features::settings::rows::policy;
use crate::model::applied::Answer;
use crate::model::error::CommandError;
use crate::model::ids::{UserId, to_sql};
use crate::model::refusal::CommandRefusal;
use crate::model::roles::Role;
use crate::model::rules::Rule;
use crate::shared::authorization::require_gateway;
use crate::shared::context::Context;
use crate::storage::sql::Sql as _;
use crate::{limits, names};

impl Context<'_> {
    pub(crate) fn create_token(
        &mut self,
        author: UserId,
        command: &CreateToken,
    ) -> Result<Answer, CommandError> {
        require_token_hash(&command.token_hash)?;
        require_device(&command.name)?;
        if command.scope() == TokenScope::Unspecified {
            return Err(CommandRefusal::TokenScopeMissing.into());
        }
        self.require_no_program(author)?;
        let parent = self.require_parent(author, &command.parent_hash)?;
        self.require_token_below_limit(author)?;
        self.insert_token(author, command, parent)?;
        self.record(author, AuditAction::TokenCreated, AuditRecord::default())?;
        Ok(Answer::done())
    }

    pub(crate) fn create_bot(
        &mut self,
        author: UserId,
        command: &CreateBot,
    ) -> Result<Answer, CommandError> {
        require_token_hash(&command.token_hash)?;
        let name = names::person(&command.name, self.rules)?;
        self.require_role(author, None)?;
        let parent = self.require_parent(author, &command.parent_hash)?;
        if parent.is_some() {
            self.require_token_below_limit(author)?;
        }
        self.require_new_name(&name)?;
        if self.session_owner(&command.token_hash)?.is_some() {
            return Err(CommandRefusal::TokenHashUsed.into());
        }
        let user = self.insert_account(&name, Role::Bot)?;
        let token = CreateToken {
            token_hash: command.token_hash.clone(),
            scope: TokenScope::Write.into(),
            ..CreateToken::default()
        };
        self.insert_token(user, &token, parent)?;
        if self.rules.has(Rule::DEPENDENT_GRANTS) {
            let state = BotState {
                admin: author.0,
                ..BotState::default()
            };
            self.connection.run(
                "INSERT INTO bots (user, state) VALUES (?1, ?2)",
                params![user, state.encode_to_vec()],
            )?;
        }
        self.record(author, AuditAction::BotCreated, audit::about(user))?;
        let created = AccountCreated {
            user: user.0,
            name: name.text,
        };
        Ok(outcome::Result::AccountCreated(created).into())
    }

    pub(crate) fn report_token_use(
        &self,
        author: UserId,
        command: &ReportTokenUse,
    ) -> Result<Answer, CommandError> {
        require_gateway(author)?;
        let policy = policy(self.connection)?;
        for token_hash in &command.token_hashes {
            self.note_activity(&policy, token_hash)?;
            self.connection.run(
                "INSERT OR REPLACE INTO token_uses (token_hash, used_ms)
                 SELECT token_hash, ?2 FROM tokens WHERE token_hash = ?1",
                params![token_hash, to_sql(self.timestamp.0)],
            )?;
        }
        Ok(Answer::done())
    }

    /// Rejects a new token if the user is at the limit. Bots created with the user's tokens count towards it.
    pub(crate) fn require_token_below_limit(&self, user: UserId) -> Result<(), CommandError> {
        let own: i64 = self.connection.value(
            "SELECT count(*) FROM sessions s CROSS JOIN tokens t ON t.token_hash = s.token_hash
             WHERE s.user = ?1",
            [user],
        )?;
        let of_bots = self.bot_tokens_of(user, &[])?.len() as i64;
        if own + of_bots >= limits::TOKENS_PER_PERSON_MAX {
            return Err(CommandRefusal::TooManyTokens.into());
        }
        Ok(())
    }

    pub(crate) fn insert_token(
        &self,
        user: UserId,
        token: &CreateToken,
        parent: Option<Parent<'_>>,
    ) -> Result<(), CommandError> {
        if self.session_owner(&token.token_hash)?.is_some() {
            return Err(CommandRefusal::TokenHashUsed.into());
        }
        self.create_session(&token.token_hash, user, &token.name)?;
        let mut until_ms = token.until_ms;
        if let Some(parent) = parent {
            until_ms = parent.end_of_child(until_ms);
            self.connection.run(
                "INSERT INTO token_parents (token_hash, parent) VALUES (?1, ?2)",
                params![token.token_hash, parent.hash],
            )?;
        }
        self.connection.run(
            "INSERT INTO tokens (token_hash, scope, until_ms) VALUES (?1, ?2, ?3)",
            params![token.token_hash, token.scope, to_sql(until_ms)],
        )?;
        Ok(())
    }
}
