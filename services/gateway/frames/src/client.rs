//! Frames from clients: docs/protocol.md, section 2.2.

use serde::{Deserialize, Serialize};

use super::{NotificationSettings, RoomSeqs};
use crate::ids::{Cid, FileId, RoomId, Seq, Slot, UserId, UserSeq, number};

/// A frame from a client.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(tag = "t", rename_all = "snake_case")]
pub enum ClientFrame {
    /// The first frame: tells the gateway where to resume.
    Start {
        /// The last user event that the client has seen.
        #[serde(rename = "useq")]
        user_seq: UserSeq,
        /// The highest slot that the client has seen.
        min_slot: Slot,
        /// The last `seq` of each room that the client has seen.
        rooms: RoomSeqs,
        /// The room on the screen, which is replayed first.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        focus: Option<RoomId>,
        /// The client wants `changed` frames.
        #[serde(skip_serializing_if = "std::ops::Not::not", default)]
        changes: bool,
        /// With `changes`: the `slot` of the last `changed` frame. A `changed` frame with all later changes follows `ready`.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        changes_since: Option<Slot>,
        /// Replays only `rooms` and `focus`, shortens `ready` to the changed rooms, and limits typing notifications to `focus`.
        #[serde(skip_serializing_if = "std::ops::Not::not", default)]
        lazy: bool,
    },
    /// Posts a message.
    Send {
        /// The id of the request, and of the message.
        cid: Cid,
        room: RoomId,
        body: String,
        /// The message that it replies to.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        reply_to: Option<Seq>,
        /// Shows the reply in the room, too.
        #[serde(skip_serializing_if = "std::ops::Not::not", default)]
        also_in_room: bool,
        /// The trace that the message belongs to, as a W3C `traceparent`. The gateway ignores
        /// invalid ones.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        traceparent: Option<String>,
        /// Complete uploads, at most 10. With files, `body` may be empty.
        #[serde(skip_serializing_if = "Vec::is_empty", default)]
        files: Vec<FileId>,
    },
    /// Creates a room and joins it.
    Create {
        cid: Cid,
        name: String,
        /// Only members can see the room, and they add the others.
        #[serde(skip_serializing_if = "std::ops::Not::not", default)]
        private: bool,
    },
    /// Opens the direct room of the user and these people; creates it if necessary.
    Direct {
        cid: Cid,
        /// 1 to 7 users, without the caller.
        people: Vec<UserId>,
    },
    /// Adds a member to a room.
    Invite {
        cid: Cid,
        room: RoomId,
        user: UserId,
    },
    /// Removes a member from a room.
    Remove {
        cid: Cid,
        room: RoomId,
        user: UserId,
    },
    /// Renames a room.
    Rename {
        cid: Cid,
        room: RoomId,
        name: String,
    },
    /// Sets the topic of a room.
    Topic {
        cid: Cid,
        room: RoomId,
        /// Empty for none.
        topic: String,
    },
    /// Makes a room read-only, or restores it.
    Archive {
        cid: Cid,
        room: RoomId,
        archived: bool,
    },
    /// Joins a public room.
    Join {
        cid: Cid,
        room: RoomId,
    },
    Leave {
        cid: Cid,
        room: RoomId,
    },
    /// Replaces the text of an own message.
    Edit {
        cid: Cid,
        room: RoomId,
        seq: Seq,
        /// The new text.
        body: String,
    },
    /// Deletes an own message.
    Delete {
        cid: Cid,
        room: RoomId,
        seq: Seq,
    },
    /// Removes another user's message, as a moderator.
    #[serde(rename = "take_away")]
    RemoveMessage {
        cid: Cid,
        room: RoomId,
        seq: Seq,
    },
    /// Changes the user's notification settings for a room.
    #[serde(rename = "wish")]
    SetNotifications {
        cid: Cid,
        #[serde(flatten)]
        settings: NotificationSettings,
    },
    /// Adds or removes an own reaction.
    React {
        cid: Cid,
        room: RoomId,
        seq: Seq,
        emoji: String,
        /// `false` removes the reaction.
        on: bool,
    },
    /// Pins or unpins a message.
    Pin {
        cid: Cid,
        room: RoomId,
        seq: Seq,
        /// `false` unpins the message.
        on: bool,
    },
    /// Moves the user's read marker.
    Read {
        cid: Cid,
        room: RoomId,
        /// The last event that the user has read.
        seq: Seq,
        /// Marks everything after `seq` as unread: the marker moves back.
        #[serde(skip_serializing_if = "std::ops::Not::not", default)]
        unread: bool,
    },
    /// Moves the user's read marker of a thread.
    ReadThread {
        cid: Cid,
        room: RoomId,
        /// The message that began the thread.
        thread: Seq,
        /// The last reply that the user has read.
        seq: Seq,
        /// Marks the replies after `seq` as unread, and follows the thread.
        #[serde(skip_serializing_if = "std::ops::Not::not", default)]
        unread: bool,
    },
    /// Follows or leaves a thread.
    Follow {
        cid: Cid,
        room: RoomId,
        /// The message that began the thread.
        thread: Seq,
        /// `false` leaves the thread.
        on: bool,
    },
    /// The user is typing. There is no answer.
    Typing {
        room: RoomId,
    },
    /// The user went idle on this device, or is active again. There is no answer.
    Away {
        /// `true` when idle.
        away: bool,
    },
    /// Replaces the list of users whose presence the client receives. There is no answer.
    Watch {
        /// At most 500.
        people: Vec<UserId>,
    },
    /// Changes the list of `watch`. The gateway sends the presence of the added users.
    WatchChanges {
        add: Vec<UserId>,
        remove: Vec<UserId>,
    },
    /// Limits typing notifications to the room on the screen, or turns them off. There is no answer.
    Focus {
        #[serde(skip_serializing_if = "Option::is_none", default)]
        room: Option<RoomId>,
    },
    /// Starts or ends the `cluster` frames with slot numbers. A change is answered by a `cluster` frame.
    Slots {
        on: bool,
    },
    /// Replays the rooms again after `lag`.
    Resume {
        /// The last `seq` of each room that the client has.
        rooms: RoomSeqs,
    },
    /// Keeps the connection open.
    Ping {
        /// Returned in the `pong`.
        #[serde(deserialize_with = "number")]
        n: u64,
    },
}
