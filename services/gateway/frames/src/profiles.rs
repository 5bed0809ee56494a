//! A user's profile, and the request that changes it.

use std::time::Duration;

use proto::v1;
use serde::{Deserialize, Serialize};

use crate::ids::{Cid, FileId, UserId, number};
#[cfg(feature = "openapi")]
use crate::limits;
use crate::{AccountRole, TokenScope};

/// What a user is doing, such as "🌴 On holiday until Monday".
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(default)]
pub struct UserStatus {
    /// One emoji, or empty.
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::EMOJI_BYTES_MAX)))]
    pub emoji: String,
    /// At most 100 characters.
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::STATUS_CHARS_MAX)))]
    pub text: String,
    /// When the status expires, in Unix milliseconds. 0 means never.
    #[serde(deserialize_with = "number")]
    pub until_ms: u64,
}

impl From<v1::Status> for UserStatus {
    fn from(status: v1::Status) -> Self {
        Self {
            emoji: status.emoji,
            text: status.text,
            until_ms: status.until_ms,
        }
    }
}

impl From<UserStatus> for v1::Status {
    fn from(status: UserStatus) -> Self {
        Self {
            emoji: status.emoji.trim().to_owned(),
            text: status.text.trim().to_owned(),
            until_ms: status.until_ms,
        }
    }
}

/// What a profile says about the person. Empty texts are left out.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct PersonDetails {
    /// The user's job title, such as `Release manager`.
    #[serde(skip_serializing_if = "String::is_empty", default)]
    pub title: String,
    #[serde(skip_serializing_if = "String::is_empty", default)]
    pub pronouns: String,
    /// A time zone name, such as `Europe/Berlin`.
    #[serde(skip_serializing_if = "String::is_empty", default)]
    pub time_zone: String,
    /// The square profile photo at `files/{id}`. The content at that URL never changes.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub picture: Option<FileId>,
}

impl From<v1::ProfileDetails> for PersonDetails {
    fn from(details: v1::ProfileDetails) -> Self {
        Self {
            title: details.title,
            pronouns: details.pronouns,
            time_zone: details.time_zone,
            picture: (details.picture > 0).then_some(FileId(details.picture)),
        }
    }
}

/// The signed-in user.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct Me {
    pub id: UserId,
    pub name: String,
    pub role: AccountRole,
    /// 1 to 12, or 0 to derive the colour from the user id.
    pub colour: u32,
    /// Whether the account has a password. Without one, the user loses access when their last
    /// session ends.
    pub has_password: bool,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub status: Option<UserStatus>,
    #[serde(flatten)]
    pub details: PersonDetails,
    /// The scope of the access token used for this request. Omitted for a signed-in session.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub scope: Option<TokenScope>,
    /// When this access token expires, in Unix milliseconds. Omitted if it never expires.
    #[serde(skip_serializing_if = "super::event::is_zero", default)]
    pub until_ms: u64,
    /// The team requires two-factor authentication, and the user must set it up before doing
    /// anything else.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub second_factor_missing: bool,
    /// Only within the gateway.
    #[serde(skip)]
    pub terms: v1::SessionTerms,
}

impl Me {
    pub fn from_wire(user: u64, name: String, profile: Option<v1::Profile>) -> Self {
        let profile = profile.unwrap_or_default();
        Self {
            scope: None,
            until_ms: 0,
            second_factor_missing: false,
            terms: v1::SessionTerms::default(),
            id: UserId(user),
            name,
            role: AccountRole::from_wire(profile.role()),
            colour: profile.colour,
            has_password: profile.has_password,
            status: profile.status.map(UserStatus::from),
            details: profile.details.unwrap_or_default().into(),
        }
    }

    /// As [`Self::token_ends_in`], also for the session of a device, whose activity may put the end off.
    pub fn ends_in(&self, now_ms: u64) -> Option<Duration> {
        let left = Duration::from_millis(self.terms.ends_ms.saturating_sub(now_ms));
        (self.terms.ends_ms != 0)
            .then_some(left)
            .or_else(|| self.token_ends_in(now_ms))
    }

    /// How long the access token of the request is still valid. `None`: it has no end.
    pub fn token_ends_in(&self, now_ms: u64) -> Option<Duration> {
        let left_ms = self.until_ms.saturating_sub(now_ms);
        (self.until_ms != 0).then_some(Duration::from_millis(left_ms))
    }
}

/// Request body for `PATCH /api/v1/me`. Missing fields stay unchanged.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ChangeMe {
    pub cid: Cid,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[cfg_attr(feature = "openapi", schemars(length(min = 1, max = limits::PERSON_NAME_CHARS_MAX)))]
    pub name: Option<String>,
    /// 0 to 12, as in `Me`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[cfg_attr(feature = "openapi", schemars(range(max = limits::COLOUR_MAX)))]
    pub colour: Option<u32>,
    /// An empty status clears the current status.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub status: Option<UserStatus>,
    /// The user's job title. An empty string clears it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::TITLE_CHARS_MAX)))]
    pub title: Option<String>,
    /// Pronouns, such as `they/them`. An empty string clears them.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::PRONOUNS_CHARS_MAX)))]
    pub pronouns: Option<String>,
    /// A time zone, such as `Europe/Berlin`. An empty string clears it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::TIME_ZONE_BYTES_MAX)))]
    pub time_zone: Option<String>,
}

impl ChangeMe {
    /// `name`: the valid form of the requested name; empty if it stays.
    pub fn to_wire(&self, name: &str) -> v1::ChangeProfile {
        let trimmed = |text: &Option<String>| text.as_ref().map(|text| text.trim().to_owned());
        v1::ChangeProfile {
            name: name.to_owned(),
            colour: self.colour,
            status: self.status.clone().map(v1::Status::from),
            title: trimmed(&self.title),
            pronouns: trimmed(&self.pronouns),
            time_zone: self.time_zone.clone(),
            user: 0,
        }
    }
}
