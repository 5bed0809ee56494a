//! Groups, the team's settings for signed-in users, the check of an invitation, and changes that
//! clients load again: docs/protocol.md, sections 1.7 and 2.10.

use proto::v1;
use serde::{Deserialize, Serialize};

use crate::AccountRole;
use crate::ids::{Cid, RoomId, UserId};

#[cfg(feature = "openapi")]
use crate::limits;

/// A user group that can be mentioned.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct GroupEntry {
    pub id: u64,
    /// The group name, without the `@`.
    pub name: String,
    /// May be empty.
    pub description: String,
    /// The members that the caller can see, including deactivated users. Sorted by id.
    pub members: Vec<UserId>,
}

impl From<v1::GroupInfo> for GroupEntry {
    fn from(group: v1::GroupInfo) -> Self {
        Self {
            id: group.group,
            name: group.name,
            description: group.description,
            members: group.members.into_iter().map(UserId).collect(),
        }
    }
}

/// Response to `GET /api/v1/groups`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct GroupsAnswer {
    /// Sorted by name.
    pub groups: Vec<GroupEntry>,
}

/// Request body for `POST /api/v1/groups`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct CreateGroup {
    pub cid: Cid,
    /// The group name, without the `@`. It must differ from all user names and other group names.
    #[cfg_attr(feature = "openapi", schemars(length(min = 1, max = limits::PERSON_NAME_CHARS_MAX)))]
    pub name: String,
    #[serde(skip_serializing_if = "String::is_empty", default)]
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::GROUP_DESCRIPTION_CHARS_MAX)))]
    pub description: String,
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::GROUP_MEMBERS_MAX)))]
    pub members: Vec<UserId>,
}

/// Response to `POST /api/v1/groups`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct GroupAnswer {
    pub id: u64,
}

/// Request body for `PATCH /api/v1/groups/{id}`. Omitted fields are unchanged.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ChangeGroup {
    pub cid: Cid,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[cfg_attr(feature = "openapi", schemars(length(min = 1, max = limits::PERSON_NAME_CHARS_MAX)))]
    pub name: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::GROUP_DESCRIPTION_CHARS_MAX)))]
    pub description: Option<String>,
    /// New members.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::GROUP_MEMBERS_MAX)))]
    pub add: Vec<UserId>,
    /// Members to remove, even if they are in `add`.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub remove: Vec<UserId>,
}

/// Response to `GET /api/v1/team`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct TeamAnswer {
    /// The rooms that new members join in addition to the team's first room. Archived rooms are
    /// excluded. Empty for guests and bots.
    pub default_rooms: Vec<RoomId>,
    /// Whether you can read and search public rooms without joining. Never true for guests and bots.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub public_rooms_readable: bool,
    /// The video call URL. Clients replace `{room}` with a random name. If there is no placeholder,
    /// they append the name to the path.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub call_url: Option<String>,
    /// Whether clients may store recent messages on the device.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub device_history: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub huddles: Option<crate::HuddleMode>,
    /// Whether managers may add incoming webhooks to their rooms. If not, their webhooks are suspended.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub manager_webhooks: Option<bool>,
}

/// Request body for `PATCH /api/v1/team`. Send at least one setting. Omitted settings are
/// unchanged.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ChangeTeam {
    pub cid: Cid,
    /// Replaces the list. The rooms must be public, and not archived.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::DEFAULT_ROOMS_MAX)))]
    pub default_rooms: Option<Vec<RoomId>>,
    /// An HTTPS URL. An empty string clears it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::CALL_URL_BYTES_MAX)))]
    pub call_url: Option<String>,
    /// Whether clients may store recent messages on the device.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub device_history: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub huddles: Option<crate::HuddleMode>,
    /// Whether managers may add incoming webhooks to their rooms. If not, their webhooks are suspended.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub manager_webhooks: Option<bool>,
}

/// Request body for `POST /api/v1/check-invitation`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct CheckInvitation {
    /// The secret in the link.
    pub invitation: String,
}

/// Whether an account can be created with an invitation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum InvitationState {
    Valid,
    UsedUp,
    Expired,
    /// The invitation was revoked, or its creator lost the permission to create it.
    Revoked,
    /// The invitation is otherwise valid, but sign-up is closed.
    Closed,
    /// No invitation has this secret.
    Unknown,
}

/// Response to `POST /api/v1/check-invitation`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct InvitationCheck {
    pub state: InvitationState,
    /// The role of the new account. Only for a valid invitation.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub role: Option<AccountRole>,
    /// The team name. Only for a valid invitation.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub team: Option<String>,
}

impl From<v1::CheckInvitationResponse> for InvitationCheck {
    fn from(found: v1::CheckInvitationResponse) -> Self {
        let state = match found.state() {
            v1::InvitationState::Valid => InvitationState::Valid,
            v1::InvitationState::UsedUp => InvitationState::UsedUp,
            v1::InvitationState::Expired => InvitationState::Expired,
            v1::InvitationState::Revoked => InvitationState::Revoked,
            v1::InvitationState::Closed => InvitationState::Closed,
            v1::InvitationState::Unspecified => InvitationState::Unknown,
        };
        let role = AccountRole::from_wire(found.role());
        Self {
            state,
            role: (state == InvitationState::Valid).then_some(role),
            team: Some(found.team).filter(|team| !team.is_empty()),
        }
    }
}

/// The data that a client should reload. Clients ignore unknown values.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Reload {
    /// `GET /people`.
    People,
    /// `GET /groups`.
    Groups,
    /// The custom emoji.
    Emoji,
    /// `GET /settings` and `GET /team`.
    Settings,
}
