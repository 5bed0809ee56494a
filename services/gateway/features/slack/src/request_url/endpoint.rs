//! Sends signed requests to one bot.

use ops::clock::now_ms;
use proto::v1::{BotUrls, ListSessionsRequest};
use reqwest::{RequestBuilder, Response, header};
use serde_json::{Value, json};
use uuid::Uuid;

use super::secrets;
use crate::actor::Actor;
use crate::address::Addresses;
use crate::limits::{ACK_TIMEOUT, RESPONSE_BYTES_MAX};
use crate::recipient::Recipient;
use frames::BotSecrets;
use gateway_core::errors::Error;
use gateway_shared::signed::{self, Destination, Failure};

pub(super) struct Endpoint {
    pub(super) recipient: Recipient,
    pub(super) urls: BotUrls,
    pub(super) secrets: BotSecrets,
}

impl Endpoint {
    /// `None`: the bot has no valid token.
    pub(super) async fn of(bot: &Actor, urls: BotUrls) -> Result<Option<Self>, Error> {
        let request = ListSessionsRequest { user: bot.id.0 };
        let tokens = bot.slack.replicas.reads.query(request).await?.sessions;
        let oldest = tokens
            .into_iter()
            .filter(|token| token.until_ms == 0 || token.until_ms > now_ms())
            .min_by_key(|token| token.created_ms);
        let Some(token_hash) = oldest.and_then(|token| token.token_hash.try_into().ok()) else {
            return Ok(None);
        };
        let page = bot.slack.config.page_address();
        let page = page.unwrap_or_else(|| urls.server.clone());
        let api = match urls.server.as_str() {
            "" => page.clone(),
            server => server.to_owned(),
        };
        Ok(Some(Self {
            recipient: Recipient {
                bot: bot.clone(),
                token_hash,
                addresses: Addresses { api, page },
            },
            secrets: secrets::of(&bot.slack, bot.id.0, &urls).await?,
            urls,
        }))
    }

    pub(super) async fn post(
        &self,
        url: &str,
        build: impl FnOnce(RequestBuilder) -> RequestBuilder,
    ) -> Result<Response, Failure> {
        let bot = &self.recipient.bot;
        let outgoing = bot.slack.to_bots.as_ref().ok_or(Failure::Unreachable)?;
        let destination = Destination {
            name: &bot.name,
            url,
            secret: &self.secrets.signing_secret,
        };
        let with_timeout = |request| build(request).timeout(ACK_TIMEOUT);
        destination.post(outgoing, with_timeout).await
    }

    /// Posts JSON to the events URL. `retry`: the number of the retry, and Slack's name for its reason.
    pub(super) async fn post_event(
        &self,
        mut payload: Value,
        retry: Option<(usize, &str)>,
    ) -> Result<Response, Failure> {
        payload["token"] = self.secrets.verification_token.as_str().into();
        let build = |mut request: RequestBuilder| {
            if let Some((number, reason)) = retry {
                request = request
                    .header("x-slack-retry-num", number)
                    .header("x-slack-retry-reason", reason);
            }
            request
                .header(header::CONTENT_TYPE, "application/json")
                .body(payload.to_string())
        };
        self.post(&self.urls.events, build).await
    }

    /// Sends `url_verification`. The error is a sentence for admins.
    pub(super) async fn verify(&self) -> Result<(), String> {
        let challenge = Uuid::now_v7().simple().to_string();
        let replied = async {
            let payload = json!({"type": "url_verification", "challenge": challenge});
            let response = self.post_event(payload, None).await?;
            signed::require_success(&response)?;
            signed::read(response, RESPONSE_BYTES_MAX).await
        };
        let problem = match replied.await {
            // Slack accepts the challenge as text, in a form or in JSON.
            Ok(reply) if String::from_utf8_lossy(&reply.body).contains(&challenge) => return Ok(()),
            Ok(_) | Err(Failure::Unreadable) => "responded without the challenge".to_owned(),
            Err(failure) => describe(&failure),
        };
        let name = &self.recipient.bot.name;
        Err(format!("The events URL of “{name}” {problem}."))
    }
}

/// Completes "The URL …".
pub(super) fn describe(failure: &Failure) -> String {
    match failure {
        Failure::Unreachable => "cannot be reached".to_owned(),
        Failure::Broken | Failure::Unreadable => {
            "closed the connection without a response".to_owned()
        }
        Failure::TimedOut => format!("did not respond within {} seconds", ACK_TIMEOUT.as_secs()),
        Failure::Status(status, _) if matches!(status.as_u16(), 401 | 403) => {
            format!("responded with {status}. Check the bot's signing secret")
        }
        Failure::Status(status, _) => format!("responded with {status}"),
    }
}
