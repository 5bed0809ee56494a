//! How long messages are kept, legal holds, and the erasure of an account.

use serde::{Deserialize, Serialize};

use crate::RoomKind;
use crate::ids::{Cid, RoomId, UserId};

#[cfg(feature = "openapi")]
use proto::limits::RETENTION_DAYS_MAX;

/// Response to `GET /api/v1/retention`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct RetentionAnswer {
    /// The team's retention period in days. 0 keeps messages forever.
    pub days: u32,
    /// Rooms that have their own policy or messages due for deletion. Includes only rooms that the
    /// caller can see. After 1,000 entries, rooms without their own policy count as `unlisted_rooms`.
    pub rooms: Vec<RoomRetention>,
    /// The number of messages due for deletion in all other rooms.
    pub due_elsewhere: u64,
    /// More messages are due than reported, because counting stopped at its limit.
    pub has_more: bool,
    /// The number of visible rooms with messages due for deletion that did not fit into `rooms`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unlisted_rooms: Option<u64>,
    /// How many of the messages in `due_elsewhere` are in those rooms.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub due_unlisted: Option<u64>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct RoomRetention {
    pub id: RoomId,
    /// The room name. For direct messages, the members' names.
    pub name: String,
    /// The retention period in days. 0 uses the team's policy.
    pub days: u32,
    /// Whether the room is under legal hold, which keeps its expired messages for an export.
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
    /// True places a legal hold on the room, and false lifts it. Omit it to leave the hold unchanged.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hold: Option<bool>,
}

/// Request body for `POST /api/v1/people/{id}/erase`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct EraseAccount {
    pub cid: Cid,
    /// Also deletes the account's messages and files.
    #[serde(default)]
    pub messages: bool,
    /// Also deletes the rooms, direct conversations and custom emoji that the account created, with
    /// everyone's messages in those rooms. Not allowed for the caller's own account.
    #[serde(default)]
    pub rooms: bool,
}

/// Request body for `PUT /api/v1/legal-holds/people/{id}` and `PUT /api/v1/legal-holds/rooms/{id}`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct SetLegalHold {
    pub cid: Cid,
    /// True places the hold, and false lifts it.
    pub hold: bool,
}

/// Response to `GET /api/v1/legal-holds/people`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct HeldPeopleAnswer {
    pub people: Vec<HeldPerson>,
    /// Pass this as `after` to get the next page. Absent on the last page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<u64>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct HeldPerson {
    pub id: UserId,
    pub name: String,
    /// When the hold was placed, in milliseconds since 1970.
    pub since_ms: u64,
}

/// Response to `GET /api/v1/legal-holds/rooms`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct HoldRoomsAnswer {
    pub rooms: Vec<HoldRoom>,
    /// Pass this as `after` to get the next page. Absent on the last page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<u64>,
}

/// A room that an owner can put on legal hold, even without being a member.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct HoldRoom {
    pub id: RoomId,
    /// The room name. For direct messages, the members' names.
    pub name: String,
    pub kind: RoomKind,
    /// The number of members.
    pub members: u64,
    /// Whether the room has a legal hold of its own.
    pub hold: bool,
    /// Whether a legal hold on a person covers the room.
    pub person_hold: bool,
    /// Whether the room is deleted. It is listed as long as a hold covers it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub deleted: bool,
}
