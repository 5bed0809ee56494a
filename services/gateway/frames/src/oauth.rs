//! Consent to the OAuth installation of a Slack bot: docs/integrate/slack-oauth.md.

use serde::{Deserialize, Serialize};

use crate::BotPermission;
use crate::ids::UserId;

/// The parameters of a bot's authorization URL: the query of `GET /api/v1/oauth/consent`, and the request
/// body for `POST /api/v1/oauth/consent`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct GrantConsent {
    pub client_id: String,
    /// Slack's bot scopes, separated by commas or spaces.
    #[serde(default)]
    pub scope: String,
    /// One of the bot's redirect URLs, or a path below one. Defaults to the first redirect URL.
    #[serde(default)]
    pub redirect_uri: String,
    /// Passed back to the bot unchanged.
    #[serde(default)]
    pub state: String,
}

/// What an admin is asked to allow.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ConsentAnswer {
    pub bot: UserId,
    pub name: String,
    /// The URL that will receive the authorization code.
    pub redirect_uri: String,
    /// The permissions that the bot will have, including any that it already has.
    pub permissions: Vec<BotPermission>,
    /// The requested scopes that Chatterbox does not support.
    pub unsupported_scopes: Vec<String>,
    /// The URL that tells the bot that the admin has declined.
    pub cancel_url: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct GrantConsentAnswer {
    /// The redirect URL with `code` and `state`. Request it to finish the installation.
    pub url: String,
}
