//! Hidden conversations and blocked people.

use serde::{Deserialize, Serialize};

use crate::ids::{Cid, UserId};

/// Request body of `PUT /api/v1/rooms/{room}/hidden`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct HideRoom {
    pub cid: Cid,
    /// `true` also marks the conversation as read. `false` shows it again.
    pub hidden: bool,
}

/// Request body of `PUT /api/v1/me/blocked/{user}`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct BlockPerson {
    pub cid: Cid,
    /// `false` unblocks the person.
    pub blocked: bool,
}

/// Response to `GET /api/v1/me/blocked`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct BlockedAnswer {
    /// At most 1,000.
    pub people: Vec<UserId>,
}
