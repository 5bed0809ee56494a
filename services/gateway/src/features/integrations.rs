//! Other programs: those that post into the chat, and those that the chat calls.

pub(crate) mod http;

pub(crate) mod incoming;
pub(crate) mod programs;

use std::sync::Arc;

use tokio::sync::Semaphore;

use crate::features::bots;
use crate::shared::auth::Auth;
use crate::shared::bots::BotCommands;
use crate::shared::limits::SLASH_COMMANDS_RUNNING_MAX;
use crate::shared::outgoing::Outgoing;
use crate::shared::replicas::Replicas;
use crate::shared::routes::Routes;
use crate::shared::state::{Config, SharedState};

/// The state of webhooks and slash commands. Clones share everything.
#[derive(Clone, Debug)]
pub(crate) struct Integrations {
    replicas: Replicas,
    config: Config,
    auth: Auth,
    /// `None`: this machine has no certificates for TLS.
    outgoing: Option<Outgoing>,
    /// One permit per slash command that waits for its program.
    slash_commands: Arc<Semaphore>,
    /// Reaches the bots that have slash commands.
    bots: Arc<dyn BotCommands>,
}

impl SharedState for Integrations {
    fn auth(&self) -> &Auth {
        &self.auth
    }
}

impl Integrations {
    pub(crate) fn new(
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
            slash_commands: Arc::new(Semaphore::new(SLASH_COMMANDS_RUNNING_MAX)),
        }
    }
}

pub(crate) fn routes() -> Routes<Integrations> {
    http::routes().merge(bots::routes())
}
