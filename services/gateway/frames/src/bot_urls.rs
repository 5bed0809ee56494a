//! The request URLs of a bot: docs/integrate/slack-request-url.md.

use std::collections::BTreeMap;

use proto::v1;
use serde::{Deserialize, Serialize};

/// The URLs of a Slack bot. With any request URL, the bot receives HTTP requests and cannot use Socket Mode.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(default)]
pub struct BotUrls {
    /// The request URL for events.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub events: String,
    /// The request URL for buttons, shortcuts and modals.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub interactions: String,
    /// The request URL for the options of external selects. The default is `interactions`.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub options: String,
    /// The request URL for slash commands that are not in `command_urls`.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub commands: String,
    /// Request URLs by slash command. The leading slash is optional.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub command_urls: BTreeMap<String, String>,
    /// The redirect URLs for OAuth, at most 10.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub redirects: Vec<String>,
    /// The URL at which the bot reaches Chatterbox, for `response_url`. The default is `public_url`, or
    /// else the URL of the request that saves these settings.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub server: String,
}

impl BotUrls {
    pub fn from_wire(urls: v1::BotUrls) -> Self {
        let commands = urls.command_urls.into_iter();
        Self {
            events: urls.events,
            interactions: urls.interactions,
            options: urls.options,
            commands: urls.commands,
            command_urls: commands.map(|one| (one.name, one.url)).collect(),
            redirects: urls.redirects,
            server: urls.server,
        }
    }
}

/// Request body for `PUT /api/v1/bots/{id}/urls`. Replaces all URLs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct SetBotUrls {
    #[serde(flatten)]
    pub urls: BotUrls,
    /// Replaces the bot's secrets. The previous ones stop working at once.
    #[serde(default)]
    pub new_secrets: bool,
}

/// The credentials of a bot with URLs.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct BotSecrets {
    /// The key of `X-Slack-Signature`.
    pub signing_secret: String,
    /// The `token` field of each request, which older bots check instead of the signature.
    pub verification_token: String,
    pub client_id: String,
    pub client_secret: String,
}

impl std::fmt::Debug for BotSecrets {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.debug_struct("BotSecrets").finish_non_exhaustive()
    }
}

/// The result of a URL verification.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct BotVerification {
    /// What failed, in English. Omitted if the bot returned the challenge.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub error: Option<String>,
}
