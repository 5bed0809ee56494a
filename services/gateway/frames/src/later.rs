//! Saved messages, reminders of messages and scheduled messages: docs/protocol.md, section 1.5.

use serde::{Deserialize, Serialize};

use crate::ids::{Cid, FileId, RoomId, Seq, Slot, number};
use crate::{Event, File};

#[cfg(feature = "openapi")]
use crate::limits;

/// Response to `GET /api/v1/later`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct LaterAnswer {
    /// The saved messages that the caller can read, most recently saved first.
    pub saved: Vec<MessageReference>,
    /// Sorted by due time, earliest first.
    pub reminders: Vec<WaitingReminder>,
    /// Sorted by send time.
    pub scheduled: Vec<ScheduledMessage>,
    /// The slot that the lists reflect.
    pub slot: Slot,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct MessageReference {
    pub room: RoomId,
    pub seq: Seq,
    /// The message is deleted, or the caller cannot read its room.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub gone: bool,
    /// The message, in the same format as in history. Omitted if it is gone, was not requested, or
    /// does not fit in the response.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub message: Option<Event>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct WaitingReminder {
    pub id: String,
    /// Unix time in milliseconds.
    pub at_ms: u64,
    /// May be empty if the reminder is about a message.
    pub text: String,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub about: Option<MessageReference>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ScheduledMessage {
    /// The `cid` of the request that scheduled the message.
    pub id: Cid,
    /// Unix time in milliseconds.
    pub at_ms: u64,
    pub room: RoomId,
    pub body: String,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub reply_to: Option<Seq>,
    /// The reply will be shown in the room, too.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub also_in_room: bool,
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub files: Vec<File>,
    /// Why the message was not posted. Omitted while it is pending.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub failed: Option<SendFailure>,
}

/// Why a scheduled message was not posted. `not_member`: the author is no longer in the room.
/// `room_archived`: the room is archived. `thread_deleted`, `file_missing`: its thread or a file is gone.
/// `token_ended`: the token that scheduled it has expired or was revoked. `deactivated`: the author's
/// account is deactivated. `restricted`: the room's controls do not allow the message. `refused`: any
/// other reason.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum SendFailure {
    NotMember,
    RoomArchived,
    ThreadDeleted,
    FileMissing,
    TokenEnded,
    Deactivated,
    Refused,
    Restricted,
}

impl SendFailure {
    pub const fn from_wire(failure: proto::v1::SendFailure) -> Option<Self> {
        use proto::v1::SendFailure as Wire;
        Some(match failure {
            Wire::Unspecified => return None,
            Wire::NotMember => Self::NotMember,
            Wire::RoomArchived => Self::RoomArchived,
            Wire::ThreadDeleted => Self::ThreadDeleted,
            Wire::FileMissing => Self::FileMissing,
            Wire::TokenEnded => Self::TokenEnded,
            Wire::Deactivated => Self::Deactivated,
            Wire::Refused => Self::Refused,
            Wire::Restricted => Self::Restricted,
        })
    }
}

/// The subject of a message from the reminder bot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct LaterNote {
    pub room: RoomId,
    /// The message that the reminder is about. Users with access can load it from the room's
    /// history.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub seq: Option<Seq>,
    /// Why a message that was scheduled for the room was not posted.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub failed: Option<SendFailure>,
}

impl LaterNote {
    pub fn from_wire(note: proto::v1::LaterNote) -> Self {
        Self {
            room: RoomId(note.room),
            seq: (note.seq > 0).then_some(Seq(note.seq)),
            failed: SendFailure::from_wire(note.failure()),
        }
    }
}

/// Request body for `POST /api/v1/later/reminders`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct RemindOfMessage {
    pub cid: Cid,
    /// A future time, in Unix milliseconds.
    #[serde(deserialize_with = "number")]
    pub at_ms: u64,
    pub room: RoomId,
    pub seq: Seq,
    /// The caller's note.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::MESSAGE_BYTES_MAX)))]
    pub text: String,
}

/// Request body for `PATCH /api/v1/later/reminders/{id}`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct MoveReminder {
    pub cid: Cid,
    /// A future time, in Unix milliseconds.
    #[serde(deserialize_with = "number")]
    pub at_ms: u64,
}

/// Request body for `POST /api/v1/later/scheduled`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct ScheduleMessage {
    /// Becomes the id of the scheduled message. A retry with the same `cid` does not schedule a
    /// duplicate.
    pub cid: Cid,
    /// When to send the message, in Unix milliseconds. Must be within the next 366 days.
    #[serde(deserialize_with = "number")]
    pub at_ms: u64,
    pub room: RoomId,
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::MESSAGE_BYTES_MAX)))]
    pub body: String,
    /// The `seq` of the parent message, for a reply.
    #[serde(default)]
    pub reply_to: Option<Seq>,
    /// Also shows the reply in the room.
    #[serde(default)]
    pub also_in_room: bool,
    /// The ids of completed uploads.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::FILES_PER_MESSAGE_MAX)))]
    pub files: Vec<FileId>,
}

/// Request body for `PATCH /api/v1/later/scheduled/{id}`. Omitted fields are unchanged.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct ChangeScheduled {
    pub cid: Cid,
    /// The new send time. Setting it also reschedules a failed message.
    #[serde(default)]
    pub at_ms: Option<u64>,
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::MESSAGE_BYTES_MAX)))]
    pub body: Option<String>,
    /// Deletes all of the message's attachments.
    #[serde(default)]
    pub remove_files: bool,
}

/// Request body for `POST /api/v1/later/scheduled/{id}/send`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct SendScheduledNow {
    /// A new `cid` for the posted message.
    pub cid: Cid,
}
