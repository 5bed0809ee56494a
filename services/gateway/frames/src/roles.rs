//! The roles of accounts: docs/protocol.md, section 1.2.

use proto::v1;
use serde::{Deserialize, Serialize};

/// An account's role. See "Roles and permissions" in docs/protocol.md.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum AccountRole {
    /// Has all permissions.
    Owner,
    /// Manages invitations and accounts with a lower role.
    Admin,
    /// Manages rooms.
    Moderator,
    /// Creates rooms, joins public ones and adds members.
    Member,
    /// Sees only the rooms they were added to and the people in those rooms.
    Guest,
    /// An integration's account, with a guest's permissions and any that an admin has granted it.
    Bot,
}

impl AccountRole {
    /// Whether the role sees all people, as `Allowed::Insiders` in the state machine's permissions.
    pub const fn is_insider(self) -> bool {
        !matches!(self, Self::Guest | Self::Bot)
    }

    /// Roles that a later version has added get the fewest permissions.
    pub fn from_wire(role: v1::Role) -> Self {
        match role {
            v1::Role::Owner => Self::Owner,
            v1::Role::Admin => Self::Admin,
            v1::Role::Moderator => Self::Moderator,
            v1::Role::Member => Self::Member,
            v1::Role::Bot => Self::Bot,
            v1::Role::Guest | v1::Role::Unspecified => Self::Guest,
        }
    }

    pub fn to_wire(self) -> v1::Role {
        match self {
            Self::Owner => v1::Role::Owner,
            Self::Admin => v1::Role::Admin,
            Self::Moderator => v1::Role::Moderator,
            Self::Member => v1::Role::Member,
            Self::Guest => v1::Role::Guest,
            Self::Bot => v1::Role::Bot,
        }
    }
}
