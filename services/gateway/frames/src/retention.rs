//! How long messages are kept, and the erasure of an account.

use proto::limits::RETENTION_DAYS_MAX;
use serde::{Deserialize, Serialize};

use crate::ids::{Cid, RoomId};

/// Answers `GET /api/v1/retention`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct RetentionAnswer {
    /// The days for which the team keeps messages; 0: for ever.
    pub days: u32,
    /// The rooms that the caller can see, if they have a rule or messages that are due.
    pub rooms: Vec<RoomRetention>,
    /// The messages that are due in the other rooms.
    pub due_elsewhere: u64,
    /// Counting has stopped at its limit, so more messages are due.
    pub has_more: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct RoomRetention {
    pub id: RoomId,
    /// A direct room has the names of its members here.
    pub name: String,
    /// 0: as the team.
    pub days: u32,
    /// Nothing in the room expires.
    pub hold: bool,
    /// The messages that are past their time.
    pub due: u64,
}

/// `PUT /api/v1/retention`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct SetRetention {
    pub cid: Cid,
    /// 0: for ever.
    #[schemars(range(max = RETENTION_DAYS_MAX))]
    pub days: u32,
}

/// `PUT /api/v1/rooms/{id}/retention`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct SetRoomRetention {
    pub cid: Cid,
    /// 0: as the team.
    #[serde(default)]
    #[schemars(range(max = RETENTION_DAYS_MAX))]
    pub days: u32,
    /// Nothing in the room expires.
    #[serde(default)]
    pub hold: bool,
}

/// `POST /api/v1/people/{id}/erase`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct EraseAccount {
    pub cid: Cid,
    /// Also deletes the account's messages and files, except in rooms on hold.
    #[serde(default)]
    pub messages: bool,
}
