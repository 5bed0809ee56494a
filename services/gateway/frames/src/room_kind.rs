//! What kind of room it is, and its other properties.

use serde::{Deserialize, Serialize};

use crate::AccountRole;
use crate::ids::{RoomId, UserId};

/// The room type, which controls who can see and join the room. A public room can become private.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum RoomKind {
    /// Everyone except guests and bots can join.
    #[default]
    Public,
    /// Only members can see the room and add people to it.
    Private,
    /// Direct messages among a fixed set of 2 to 8 people, or one user's own notes.
    Direct,
}

/// The properties that both lists of rooms have.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct About {
    #[serde(default)]
    pub kind: RoomKind,
    #[serde(skip_serializing_if = "String::is_empty", default)]
    pub topic: String,
    /// The room is read-only.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub archived: bool,
    /// Sent only to members, and only if the controls were ever changed.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub controls: Option<Box<crate::RoomControls>>,
    /// The participants in a direct message conversation, sorted by id.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub people: Vec<UserId>,
    /// Sent only to members, sorted by id. A manager who is deactivated or has become a guest has no rights.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub managers: Vec<UserId>,
}

impl About {
    /// For actions that the state machine does not see. It checks all commands itself.
    pub fn allows_posting(&self, user: UserId, role: AccountRole, is_in_thread: bool) -> bool {
        self.controls.as_ref().is_none_or(|controls| {
            !controls.announcement
                || controls.allow_replies && is_in_thread
                || controls.exempt.contains(&user)
                || role.is_insider()
                    && (role != AccountRole::Member || self.managers.contains(&user))
        })
    }
}

/// Response to `GET /api/v1/room-names`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct RoomNamesAnswer {
    pub names: Vec<RoomName>,
}

/// A room that has or had one of the requested names.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct RoomName {
    /// As in the request.
    pub name: String,
    pub room: RoomId,
    pub current_name: String,
    /// When the room gave up the name, in Unix milliseconds. Omitted if it has the name now.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub until_ms: Option<u64>,
}
