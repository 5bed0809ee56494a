//! How long messages are kept, and the erasure of an account.

use serde::{Deserialize, Serialize};

use crate::ids::{Cid, RoomId};

#[cfg(feature = "openapi")]
use proto::limits::RETENTION_DAYS_MAX;

/// Response to `GET /api/v1/retention`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct RetentionAnswer {
    /// The team's retention period in days. 0 keeps messages forever.
    pub days: u32,
    /// Rooms that have their own policy or messages due for deletion. Includes only rooms that the
    /// caller can see.
    pub rooms: Vec<RoomRetention>,
    /// The number of messages due for deletion in all other rooms.
    pub due_elsewhere: u64,
    /// More messages are due than reported, because counting stopped at its limit.
    pub has_more: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct RoomRetention {
    pub id: RoomId,
    /// The room name. For direct messages, the members' names.
    pub name: String,
    /// The retention period in days. 0 uses the team's policy.
    pub days: u32,
    /// Whether the room is under legal hold, so that nothing in it expires.
    pub hold: bool,
    /// The number of messages older than the retention period.
    pub due: u64,
}

/// Request body for `PUT /api/v1/retention`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct SetRetention {
    pub cid: Cid,
    /// The retention period in days. 0 keeps messages forever.
    #[cfg_attr(feature = "openapi", schemars(range(max = RETENTION_DAYS_MAX)))]
    pub days: u32,
}

/// Request body for `PUT /api/v1/rooms/{id}/retention`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct SetRoomRetention {
    pub cid: Cid,
    /// The retention period in days. 0 uses the team's policy.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schemars(range(max = RETENTION_DAYS_MAX)))]
    pub days: u32,
    /// Whether the room is under legal hold, so that nothing in it expires.
    #[serde(default)]
    pub hold: bool,
}

/// Request body for `POST /api/v1/people/{id}/erase`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct EraseAccount {
    pub cid: Cid,
    /// Also deletes the account's messages and files, except in rooms under legal hold.
    #[serde(default)]
    pub messages: bool,
}
