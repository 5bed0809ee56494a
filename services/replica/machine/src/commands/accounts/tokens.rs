//! Access tokens of programs: sessions with a scope and an end, for a user or for a bot.
//!
//! Must hold: a row in `tokens` has one in `sessions`. Tests: tests/suite/commands/integrations/tokens.rs.

use proto::v1::{
    AccountCreated, AuditAction, AuditRecord, CreateBot, CreateToken, ReportTokenUse, TokenScope,
    outcome,
};
use rusqlite::params;

use crate::commands::accounts::sessions::{require_device, require_token_hash};
use crate::commands::audit;
use crate::commands::notifications::require_gateway;
use crate::context::{Answer, Context};
use crate::error::CommandError;
use crate::ids::{UserId, to_sql};
use crate::refusal::CommandRefusal;
use crate::roles::Role;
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
        let tokens: i64 = self
            .connection
            .prepare_cached(
                "SELECT count(*) FROM sessions s CROSS JOIN tokens t ON t.token_hash = s.token_hash
                 WHERE s.user = ?1",
            )?
            .query_row([to_sql(author.0)], |row| row.get(0))?;
        if tokens >= limits::TOKENS_PER_PERSON_MAX {
            return Err(CommandRefusal::TooManyTokens.into());
        }
        self.insert_token(author, command)?;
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
        self.insert_token(user, &token)?;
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
        for token_hash in &command.token_hashes {
            self.connection
                .prepare_cached(
                    "INSERT OR REPLACE INTO token_uses (token_hash, used_ms)
                     SELECT token_hash, ?2 FROM tokens WHERE token_hash = ?1",
                )?
                .execute(params![token_hash, to_sql(self.timestamp.0)])?;
        }
        Ok(Answer::done())
    }

    fn insert_token(&self, user: UserId, token: &CreateToken) -> Result<(), CommandError> {
        if self.session_owner(&token.token_hash)?.is_some() {
            return Err(CommandRefusal::TokenHashUsed.into());
        }
        self.create_session(&token.token_hash, user, &token.name)?;
        self.connection
            .prepare_cached("INSERT INTO tokens (token_hash, scope, until_ms) VALUES (?1, ?2, ?3)")?
            .execute(params![
                token.token_hash,
                token.scope,
                to_sql(token.until_ms)
            ])?;
        Ok(())
    }
}
