//! Installs a bot by Slack's OAuth v2: docs/integrate/slack-oauth.md.
//!
//! [`consent`] gives an admin a code, and `exchange` turns the code into a token.
//! Must hold: codes and tokens are random, and the log has only their hashes. A backup contains the key from
//! which client secrets are derived, so a code must not be derived from that key.
//! Tests: tests/api/bots/shared-cluster/oauth.test.mjs and tests/api/bots/bolt-oauth.test.mjs.

pub mod consent;
pub(crate) mod exchange;
mod redirect;

use proto::v1::{BotInfo, BotState, BotUrls, ListBotsRequest};

use crate::actor::{Actor, retrying};
use crate::{Slack, ids};
use gateway_core::errors::Error;

/// An active bot with URLs.
struct Client {
    bot: Actor,
    state: BotState,
    urls: BotUrls,
}

impl Client {
    /// Asks the leader, because another gateway may just have recorded a consent or replaced the secrets.
    async fn find(slack: &Slack, client_id: &str) -> Result<Option<Self>, Error> {
        let Some(id) = ids::number(client_id, "A") else {
            return Ok(None);
        };
        let reads = &slack.replicas.reads;
        let listed = retrying(|| reads.query_leader(ListBotsRequest::default())).await?;
        let mut bots = listed.unwrap_or_default().bots.into_iter();
        let found = bots.find(|info| info.bot == id);
        Ok(found.and_then(|BotInfo { name, state, .. }| {
            let mut state = state?;
            Some(Self {
                bot: Actor::bot(slack, id, name),
                urls: state.urls.take()?,
                state,
            })
        }))
    }
}
