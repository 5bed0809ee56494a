//! Invitation links, as admins create and list them.

use serde::{Deserialize, Serialize};

use crate::AccountRole;
use crate::ids::{Cid, RoomId, number};
#[cfg(feature = "openapi")]
use crate::limits;

/// Request body for `POST /api/v1/invitations`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct CreateInvitation {
    pub cid: Cid,
    /// 32 to 128 random characters, created by the client. The link is `#/invitation/SECRET`.
    #[cfg_attr(feature = "openapi", schemars(regex(pattern = limits::secret_pattern())))]
    pub secret: String,
    /// How many accounts the invitation can create: 1 to 1000. Send either `uses` or `max_uses`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[cfg_attr(feature = "openapi", schemars(range(min = 1, max = limits::INVITATION_USES_MAX)))]
    pub uses: Option<u32>,
    /// Like `uses`, but 0 means unlimited.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[cfg_attr(feature = "openapi", schemars(range(max = limits::INVITATION_USES_MAX)))]
    pub max_uses: Option<u32>,
    /// When the invitation expires, in Unix milliseconds. If omitted or 0, it never expires.
    #[serde(
        skip_serializing_if = "super::event::is_zero",
        deserialize_with = "number",
        default
    )]
    pub until_ms: u64,
    /// The role for invited users: member or guest.
    #[cfg_attr(feature = "openapi", schemars(extend("enum" = ["member", "guest"])))]
    pub role: AccountRole,
    /// A room that invited users join. The caller must be a member.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub room: Option<RoomId>,
}

/// Response to `POST /api/v1/invitations`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct InvitationAnswer {
    /// The id for `DELETE /api/v1/invitations/{id}`.
    pub id: u64,
}

/// An invitation that is still valid.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct InvitationEntry {
    pub id: u64,
    /// The name of the user who created the invitation.
    pub created_by: String,
    /// Unix time in milliseconds, from the leader's clock.
    pub created_ms: u64,
    /// How many more accounts the invitation can create.
    pub uses_left: u32,
    /// The invitation can be used any number of times. `uses_left` then stays at 1000.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub unlimited: bool,
    /// When the invitation expires, in Unix milliseconds. Omitted if it never expires.
    #[serde(skip_serializing_if = "super::event::is_zero", default)]
    pub until_ms: u64,
    /// The role for invited users.
    pub role: AccountRole,
    /// The room that invited users join.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub room: Option<RoomId>,
    /// The email address that the invitation was sent to.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub email: Option<String>,
}

/// Response to `GET /api/v1/invitations`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct InvitationsAnswer {
    /// Newest first.
    pub invitations: Vec<InvitationEntry>,
}
