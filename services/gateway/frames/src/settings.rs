//! The settings that visitors see before they sign in, and the request that changes them.

use serde::{Deserialize, Serialize};

use crate::ids::{Cid, FileId};
#[cfg(feature = "openapi")]
use crate::limits;

/// Who can sign up.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum SignUpMode {
    /// Anyone who can reach the web app.
    Open,
    /// Only people with an invitation.
    Invitation,
    Closed,
}

/// Response to `GET /api/v1/settings`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct SettingsAnswer {
    /// Who can sign up. Until an owner chooses, it is `invitation`, or `open` for a local request to a trial.
    pub sign_up: SignUpMode,
    /// Whether the team has an owner. If not, the next sign-up becomes the owner, and needs the link from
    /// `chatterbox setup-link` unless `sign_up` is `open`.
    pub has_accounts: bool,
    /// The file id of the team logo, which `GET /settings/logo` returns.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub logo: Option<FileId>,
    /// The team name.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub team: Option<String>,
}

/// Request body for `PATCH /api/v1/settings`. Send at least one setting. Omitted settings are
/// unchanged.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ChangeSettings {
    pub cid: Cid,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub sign_up: Option<SignUpMode>,
    /// Whether everyone except guests and bots can read and search public rooms without joining.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub public_rooms_readable: Option<bool>,
    /// The team name: 1 to 64 characters, or empty for none.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::TEAM_NAME_CHARS_MAX)))]
    pub team: Option<String>,
}
