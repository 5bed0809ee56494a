//! Room controls: its managers, who may post, the group that a room follows, making a room private and deleting it.

use serde::{Deserialize, Serialize};

use crate::ids::{Cid, UserId};

/// The restrictions never apply to owners, admins, moderators, the room's managers or `exempt`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct RoomControls {
    /// Restricts posting, slash commands, pinning, setting the topic and mentioning the whole room.
    pub announcement: bool,
    /// Every member can reply in the threads of an announcement room.
    pub allow_replies: bool,
    /// Restricts `@channel`, its synonyms and `@here`.
    pub restrict_mentions: bool,
    pub exempt: Vec<UserId>,
    /// The room's creator, or 0.
    pub creator: UserId,
    /// The group that the room follows, or 0.
    pub group: u64,
}

impl From<proto::v1::RoomControls> for RoomControls {
    fn from(controls: proto::v1::RoomControls) -> Self {
        Self {
            announcement: controls.announcement,
            allow_replies: controls.allow_replies,
            restrict_mentions: controls.restrict_mentions,
            exempt: controls.exempt.into_iter().map(UserId).collect(),
            creator: UserId(controls.creator),
            group: controls.group,
        }
    }
}

/// Request body for `PATCH /api/v1/rooms/{room}/controls`. Omitted fields are unchanged.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ChangeRoomControls {
    pub cid: Cid,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub announcement: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub allow_replies: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub restrict_mentions: Option<bool>,
    /// Replaces the list. New entries must be members of the room.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[cfg_attr(feature = "openapi", schemars(length(max = proto::limits::EXEMPT_MEMBERS_MAX)))]
    pub exempt: Option<Vec<UserId>>,
    /// Only owners and admins can choose a group. 0 stops following, and the members stay.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub group: Option<u64>,
}

/// Request body for `PUT /api/v1/rooms/{room}/managers/{user}`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct SetManager {
    pub cid: Cid,
    /// `true` appoints the user, and `false` dismisses them.
    pub manager: bool,
}

/// Request body for `POST /api/v1/rooms/{room}/make-private`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct MakeRoomPrivate {
    pub cid: Cid,
}

/// Request body for `POST /api/v1/rooms/{room}/delete`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct DeleteRoom {
    pub cid: Cid,
    /// The room's current name, as confirmation.
    pub name: String,
}
