//! Saved messages, reminders of messages and scheduled messages: docs/protocol.md, section 1.5.

use serde::{Deserialize, Serialize};

use crate::ids::{Cid, FileId, RoomId, Seq, Slot, number};
use crate::{Event, File, limits};

/// Answers `GET /api/v1/later`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct LaterAnswer {
    /// All that the caller can read, the latest addition first.
    pub saved: Vec<MessageReference>,
    /// The next one first.
    pub reminders: Vec<WaitingReminder>,
    /// In the order of their times.
    pub scheduled: Vec<ScheduledMessage>,
    /// The slot that the lists reflect.
    pub slot: Slot,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct MessageReference {
    pub room: RoomId,
    pub seq: Seq,
    /// The message is deleted, or the caller cannot read its room.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub gone: bool,
    /// As in history. Absent if it is gone, was not requested, or does not fit the response.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub message: Option<Event>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct WaitingReminder {
    pub id: String,
    /// Milliseconds since 1970.
    pub at_ms: u64,
    /// May be empty if the reminder is about a message.
    pub text: String,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub about: Option<MessageReference>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct ScheduledMessage {
    /// The `cid` of the request that scheduled it.
    pub id: Cid,
    /// Milliseconds since 1970.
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
    /// Why it was not posted. Absent while it waits.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub failed: Option<SendFailure>,
}

/// Why a scheduled message was not posted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum SendFailure {
    NotMember,
    RoomArchived,
    ThreadDeleted,
    FileMissing,
    TokenEnded,
    Deactivated,
    Refused,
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
        })
    }
}

/// What a message of the bot for reminders refers to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct LaterNote {
    pub room: RoomId,
    /// The message that a reminder is about. History has it, for a user who may read it.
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

/// `POST /api/v1/later/reminders`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RemindOfMessage {
    pub cid: Cid,
    /// Milliseconds since 1970, in the future.
    #[serde(deserialize_with = "number")]
    pub at_ms: u64,
    pub room: RoomId,
    pub seq: Seq,
    /// A note of the caller.
    #[serde(default)]
    #[schemars(length(max = limits::MESSAGE_BYTES_MAX))]
    pub text: String,
}

/// `PATCH /api/v1/later/reminders/{id}`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct MoveReminder {
    pub cid: Cid,
    /// Milliseconds since 1970, in the future.
    #[serde(deserialize_with = "number")]
    pub at_ms: u64,
}

/// `POST /api/v1/later/scheduled`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ScheduleMessage {
    /// Becomes the id of the scheduled message. A retry with the same one schedules nothing new.
    pub cid: Cid,
    /// Milliseconds since 1970, in the future by at most 366 days.
    #[serde(deserialize_with = "number")]
    pub at_ms: u64,
    pub room: RoomId,
    #[serde(default)]
    #[schemars(length(max = limits::MESSAGE_BYTES_MAX))]
    pub body: String,
    /// The message that it replies to.
    #[serde(default)]
    pub reply_to: Option<Seq>,
    /// Shows the reply in the room, too.
    #[serde(default)]
    pub also_in_room: bool,
    /// Complete uploads.
    #[serde(default)]
    #[schemars(length(max = limits::FILES_PER_MESSAGE_MAX))]
    pub files: Vec<FileId>,
}

/// `PATCH /api/v1/later/scheduled/{id}`. What is absent stays.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ChangeScheduled {
    pub cid: Cid,
    /// With a new time, a message that has failed waits again.
    #[serde(default)]
    pub at_ms: Option<u64>,
    #[serde(default)]
    #[schemars(length(max = limits::MESSAGE_BYTES_MAX))]
    pub body: Option<String>,
    /// Deletes all its files.
    #[serde(default)]
    pub remove_files: bool,
}

/// `POST /api/v1/later/scheduled/{id}/send`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SendScheduledNow {
    /// A new one, which the posted message gets.
    pub cid: Cid,
}
