//! Hands a bot over to an admin, who gets a new token for it.
//!
//! Must hold: afterwards, nothing that a previous admin knows gives access to the bot. The new admin reads
//! nothing through the bot that they could not read before. Tests: tests/suite/features/bots/admins.rs.

use proto::v1::{AuditAction, BotState, CreateBot, CreateToken, TokenScope};

use crate::features::audit;
use crate::features::bots::imported::{has_room_hidden_from, note_access};
use crate::features::bots::rows;
use crate::features::sessions::commands::require_token_hash;
use crate::model::applied::Answer;
use crate::model::error::CommandError;
use crate::model::ids::UserId;
use crate::model::refusal::CommandRefusal;
use crate::permissions::programs::{is_bot_with_token, is_imported_bot, is_program};
use crate::shared::context::Context;

impl Context<'_> {
    /// Gateways accept this only from a session that has just authenticated.
    pub(crate) fn adopt_bot(
        &mut self,
        author: UserId,
        command: &CreateBot,
    ) -> Result<Answer, CommandError> {
        require_token_hash(&command.token_hash)?;
        self.require_role(author, None)?;
        let bot = UserId(command.account);
        let mut before = rows::state(self.connection, bot)?;
        // A person can be given the bot role, and a webhook's account never has a token or an admin.
        let is_bot = is_program(self.connection, bot)?
            && self.known_account(bot)?.active
            && (before.admin != 0 || is_bot_with_token(self.connection, bot, self.timestamp.0)?);
        if !is_bot {
            return Err(CommandRefusal::NoSuchBot.into());
        }
        let is_owner = self.may_read_everything(author, false)?;
        let holds_token = before.admin == author.0
            && !before.owners.contains(&author.0)
            && is_bot_with_token(self.connection, bot, self.timestamp.0)?;
        if !is_owner && !holds_token && has_room_hidden_from(self.connection, bot, author)? {
            return Err(CommandRefusal::BotTokenNeedsOwner.into());
        }
        if self.session_owner(&command.token_hash)?.is_some() {
            return Err(CommandRefusal::TokenHashUsed.into());
        }
        self.end_sessions(author, bot, &[])?;
        let token = CreateToken {
            token_hash: command.token_hash.clone(),
            scope: TokenScope::Write.into(),
            ..CreateToken::default()
        };
        self.insert_token(bot, &token, None)?;
        if !holds_token {
            (before.admin, before.owners) = (0, Vec::new());
            note_access(self.connection, &mut before, bot, author)?;
        }
        let follows_imports = !is_owner && is_imported_bot(self.connection, bot)?;
        let state = BotState {
            admin: author.0,
            adopted_token_hash: token.token_hash,
            token_issuer: if follows_imports { author.0 } else { 0 },
            urls: None,
            installed_by: 0,
            consents: Vec::new(),
            tickets: Vec::new(),
            ..before
        };
        self.store_bot(bot, &state)?;
        self.jobs_changed = true;
        self.record(author, AuditAction::BotAdopted, audit::about(bot))?;
        Ok(Answer::done())
    }
}
