//! The bodies of the HTTP requests that do the same as a WebSocket frame: docs/protocol.md, section 2.2. Their fields
//! have the names of the frame's fields.

use serde::{Deserialize, Serialize};

use crate::ids::{Cid, RoomId, Seq, Slot, UserId, number};
use crate::{NotificationLevel, RoomSeqs};

#[cfg(feature = "openapi")]
use crate::limits;

/// The response to a request that changes a room or a message. Equivalent to the `done` frame.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct Done {
    pub room: RoomId,
    /// Pass this value as `min_slot` to read the change from any gateway.
    pub slot: Slot,
    /// Whether an earlier request with the same `cid` has already made the change.
    pub dup: bool,
}

/// The body of a request that needs only an idempotency key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct OnlyCid {
    pub cid: Cid,
}

/// Request body for `POST /api/v1/rooms`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewRoom {
    pub cid: Cid,
    /// Letters, digits, `-` and `_`.
    #[cfg_attr(feature = "openapi", schemars(length(min = 1, max = limits::ROOM_NAME_CHARS_MAX)))]
    pub name: String,
    /// Only members can see a private room and add people to it.
    #[serde(default)]
    pub private: bool,
}

/// Request body for `POST /api/v1/direct-rooms`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct OpenDirectRoom {
    pub cid: Cid,
    /// 1 to 7 other users, or only the caller for the caller's own notes.
    pub people: Vec<UserId>,
}

/// Request body for `POST /api/v1/rooms/{room}/members`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct AddMember {
    pub cid: Cid,
    pub user: UserId,
}

/// Request body for `POST /api/v1/unread/read`. It has no `cid`, because a repeated request has no further effect.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct MarkRoomsRead {
    /// Up to 1,000 rooms, each with the last event to mark as read. Rooms that you are not in are skipped.
    pub rooms: RoomSeqs,
}

impl MarkRoomsRead {
    pub const MAX: usize = 1000;
}

/// Request body for `POST /api/v1/rooms/{room}/add-people`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct AddPeople {
    pub cid: Cid,
    /// Members are skipped. After an error, some people may have been added; it is safe to send all again.
    #[cfg_attr(feature = "openapi", schemars(length(min = 1, max = AddPeople::MAX)))]
    pub people: Vec<UserId>,
}

impl AddPeople {
    pub const MAX: usize = 500;
}

/// Request body for `PUT /api/v1/rooms/{room}/name`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct RenameRoom {
    pub cid: Cid,
    #[cfg_attr(feature = "openapi", schemars(length(min = 1, max = limits::ROOM_NAME_CHARS_MAX)))]
    pub name: String,
}

/// Request body for `PUT /api/v1/rooms/{room}/topic`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct SetTopic {
    pub cid: Cid,
    /// An empty string removes the topic.
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::TOPIC_CHARS_MAX)))]
    pub topic: String,
}

/// Request body for `PUT /api/v1/rooms/{room}/archived`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct ArchiveRoom {
    pub cid: Cid,
    /// `false` restores the room.
    pub archived: bool,
}

/// Request body for `PUT /api/v1/rooms/{room}/notifications`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct SetRoomNotifications {
    pub cid: Cid,
    pub level: NotificationLevel,
    pub favourite: bool,
    /// Mutes the room until this time, in Unix milliseconds.
    #[serde(default, deserialize_with = "number")]
    pub muted_until_ms: u64,
}

/// Request body for `POST /api/v1/rooms/{room}/read`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct MarkRoomRead {
    pub cid: Cid,
    /// The last event that the user has read.
    pub seq: Seq,
    /// Marks everything after `seq` as unread: the marker moves back.
    #[serde(default)]
    pub unread: bool,
}

/// Request body for `PATCH /api/v1/rooms/{room}/messages/{seq}`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct EditMessage {
    pub cid: Cid,
    /// The new text. It may be empty if the message has files.
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::MESSAGE_BYTES_MAX)))]
    pub body: String,
}

/// Request body for `POST /api/v1/rooms/{room}/messages/{seq}/react`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct React {
    pub cid: Cid,
    /// An emoji, or `:name:` for a custom emoji.
    pub emoji: String,
    /// `false` removes the reaction.
    pub on: bool,
}

/// Request body for `POST /api/v1/rooms/{room}/messages/{seq}/pin`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct PinMessage {
    pub cid: Cid,
    /// `false` unpins the message.
    pub on: bool,
}
