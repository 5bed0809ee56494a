//! Sessions and access tokens: docs/protocol.md, section 1.6.

use proto::v1;
use serde::{Deserialize, Serialize};

use crate::ids::{Cid, number};
#[cfg(feature = "openapi")]
use crate::limits;

/// What an access token allows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub enum TokenScope {
    /// Read rooms, messages and files.
    Read,
    /// Read access, plus writing messages, files and reminders.
    Write,
    /// Everything that the account is allowed to do.
    All,
}

impl TokenScope {
    pub fn from_wire(scope: v1::TokenScope) -> Option<Self> {
        match scope {
            v1::TokenScope::Unspecified => None,
            v1::TokenScope::Read => Some(Self::Read),
            v1::TokenScope::Write => Some(Self::Write),
            v1::TokenScope::All => Some(Self::All),
        }
    }

    pub const fn to_wire(self) -> v1::TokenScope {
        match self {
            Self::Read => v1::TokenScope::Read,
            Self::Write => v1::TokenScope::Write,
            Self::All => v1::TokenScope::All,
        }
    }
}

/// An entry in the user's list of sessions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct SessionEntry {
    /// The id for `DELETE /api/v1/me/sessions/{id}`. It cannot be used to sign in.
    pub id: String,
    /// Unix time in milliseconds, from the leader's clock.
    pub created_ms: u64,
    /// The browser and operating system, such as `Firefox, Linux`. May be empty.
    pub device: String,
    /// Whether this session made the request.
    pub current: bool,
    /// Only for access tokens.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub scope: Option<TokenScope>,
    /// When the access token expires, in Unix milliseconds. 0 means never.
    #[serde(skip_serializing_if = "super::event::is_zero", default)]
    pub until_ms: u64,
    /// When the access token was last used. The value can lag by a few minutes. Omitted if the
    /// token was never used.
    #[serde(skip_serializing_if = "super::event::is_zero", default)]
    pub used_ms: u64,
}

/// Request body for `POST /api/v1/me/tokens`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct CreateToken {
    pub cid: Cid,
    /// A name that describes the token's purpose.
    pub name: String,
    /// 32 to 128 random characters. Retrying the request returns the same token.
    #[cfg_attr(feature = "openapi", schemars(regex(pattern = limits::secret_pattern())))]
    pub secret: String,
    pub scope: TokenScope,
    /// When the token expires, in Unix milliseconds. If omitted, the token never expires.
    #[serde(default, deserialize_with = "number")]
    pub until_ms: u64,
}

/// Request body for `POST /api/v1/bots`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct CreateBot {
    pub cid: Cid,
    #[cfg_attr(feature = "openapi", schemars(length(min = 1, max = limits::PERSON_NAME_CHARS_MAX)))]
    pub name: String,
    /// See the same field in `CreateToken`.
    #[cfg_attr(feature = "openapi", schemars(regex(pattern = limits::secret_pattern())))]
    pub secret: String,
}

/// Response to `POST /api/v1/me/tokens` and `POST /api/v1/bots`. The token is not shown again.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct TokenAnswer {
    pub token: String,
}

/// Response to `GET /api/v1/me/sessions`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct SessionsAnswer {
    /// Newest first.
    pub sessions: Vec<SessionEntry>,
}
