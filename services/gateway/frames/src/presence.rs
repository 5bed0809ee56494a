//! Presence: whether users are online.

use serde::{Deserialize, Serialize};

use crate::PersonEntry;
use crate::ids::UserId;

/// A user's presence, based on their most active device.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Presence {
    /// At least one device is active.
    Online,
    /// All connected devices are idle.
    Away,
    /// No device is connected.
    Offline,
}

impl Presence {
    /// `None` for a value that a later version has added.
    pub fn from_wire(presence: proto::v1::Presence) -> Option<Self> {
        match presence {
            proto::v1::Presence::Online => Some(Self::Online),
            proto::v1::Presence::Away => Some(Self::Away),
            proto::v1::Presence::Offline => Some(Self::Offline),
            proto::v1::Presence::Unspecified => None,
        }
    }

    pub fn to_wire(self) -> proto::v1::Presence {
        match self {
            Self::Online => proto::v1::Presence::Online,
            Self::Away => proto::v1::Presence::Away,
            Self::Offline => proto::v1::Presence::Offline,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct PersonPresence {
    pub id: UserId,
    pub presence: Presence,
    /// The new profile, if the user has changed it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub profile: Option<PersonEntry>,
}
