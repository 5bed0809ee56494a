//! Other programs: those that post into the chat, and those that the chat calls.

mod bot_tokens;
mod bots;
#[cfg(any(test, fuzzing))]
pub mod fuzzing;
pub mod http;
mod limits;

mod incoming;
pub mod programs;

use std::sync::Arc;

use crate::limits::{SLASH_COMMANDS_PER_USER_MAX, SLASH_COMMANDS_RUNNING_MAX};
use gateway_core::auth::Auth;
use gateway_core::limits::shares::Shares;
use gateway_core::replicas::Replicas;
use gateway_core::state::{Config, SharedState};
use gateway_shared::api::routes::Routes;
use gateway_shared::bots::BotCommands;
use gateway_shared::outgoing::Outgoing;

/// The state of webhooks and slash commands. Clones share everything.
#[derive(Clone, Debug)]
pub struct Integrations {
    replicas: Replicas,
    config: Config,
    auth: Auth,
    /// `None`: this machine has no certificates for TLS.
    outgoing: Option<Outgoing>,
    /// One permit per slash command that waits for its program.
    slash_commands: Arc<Shares>,
    /// Reaches the bots that have slash commands.
    bots: Arc<dyn BotCommands>,
}

impl SharedState for Integrations {
    fn auth(&self) -> &Auth {
        &self.auth
    }
}

impl Integrations {
    pub fn new(
        auth: &Auth,
        config: Config,
        outgoing: Option<Outgoing>,
        bots: Arc<dyn BotCommands>,
    ) -> Self {
        Self {
            replicas: auth.replicas.clone(),
            config,
            auth: auth.clone(),
            outgoing,
            bots,
            slash_commands: Arc::new(Shares::new(
                SLASH_COMMANDS_RUNNING_MAX,
                SLASH_COMMANDS_PER_USER_MAX,
            )),
        }
    }
}

pub fn routes() -> Routes<Integrations> {
    http::routes()
        .merge(bots::routes())
        .merge(bot_tokens::routes())
}
