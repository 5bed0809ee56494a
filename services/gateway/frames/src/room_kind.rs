//! What kind of room it is, and its other properties.

use serde::{Deserialize, Serialize};

use crate::ids::UserId;

/// Who can see and join a room. It never changes.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum RoomKind {
    /// Everyone except guests and bots can join.
    #[default]
    Public,
    /// Members add others. For everyone else the room does not exist.
    Private,
    /// Between 2 and 8 people, who never change.
    Direct,
}

/// The properties that both lists of rooms have.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct About {
    #[serde(default)]
    pub kind: RoomKind,
    #[serde(skip_serializing_if = "String::is_empty", default)]
    pub topic: String,
    /// The room is read-only.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub archived: bool,
    /// The members of a direct room, ascending.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub people: Vec<UserId>,
}
