//! Huddles: docs/protocol.md, "Huddles".

use proto::v1;
use serde::{Deserialize, Serialize};

use crate::ids::{Seq, UserId};

/// The stored part of a huddle.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct Huddle {
    /// Omitted while the huddle is running.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub ended_ms: Option<u64>,
    /// Whether someone other than the author joined. Set when the huddle ends.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub answered: bool,
}

impl From<v1::Huddle> for Huddle {
    fn from(huddle: v1::Huddle) -> Self {
        Self {
            ended_ms: Some(huddle.ended_ms).filter(|ms| *ms > 0),
            answered: huddle.answered,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum HuddleMode {
    On,
    /// Browsers connect only through a TURN server, so participants do not see each other's IP addresses.
    RelayOnly,
    Off,
}

impl HuddleMode {
    pub const fn to_wire(self) -> v1::HuddleMode {
        match self {
            Self::On => v1::HuddleMode::On,
            Self::RelayOnly => v1::HuddleMode::RelayOnly,
            Self::Off => v1::HuddleMode::Off,
        }
    }

    pub const fn from_wire(mode: v1::HuddleMode) -> Self {
        match mode {
            v1::HuddleMode::On => Self::On,
            v1::HuddleMode::RelayOnly => Self::RelayOnly,
            v1::HuddleMode::Off => Self::Off,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct HuddleParticipant {
    pub id: UserId,
    pub name: String,
    /// The participant's browser tab.
    pub peer: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum HuddleRejection {
    /// This huddle is not running. Join again over HTTP to continue the call.
    Ended,
    Full,
    /// Another tab or device of the user has the seat, or the peer belongs to another session.
    Moved,
    NotMember,
}

/// An entry of WebRTC's `iceServers`. Its credentials expire after an hour.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct IceServer {
    pub urls: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub username: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub credential: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct IceServersAnswer {
    pub ice_servers: Vec<IceServer>,
}

/// What a browser needs to take part in a huddle.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct HuddleJoined {
    /// The huddle's message.
    pub seq: Seq,
    /// A new id for a browser tab. It works only with this session.
    pub peer: String,
    pub people_max: u32,
    pub ice_servers: Vec<IceServer>,
    /// Whether the browser must use only TURN servers.
    pub relay_only: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct HuddleAnswer {
    /// The message of the running huddle. Omitted if there is none.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub seq: Option<Seq>,
    pub people: Vec<HuddleParticipant>,
}

/// Request body for `POST /api/v1/rooms/{room}/huddle/check`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct CheckHuddlePeers {
    /// At most 16.
    pub people: Vec<HuddlePeer>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct HuddlePeer {
    pub id: UserId,
    pub peer: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct RevokedHuddlePeers {
    /// The peers whose user is no longer in the room, or whose session has ended.
    pub revoked: Vec<String>,
}
