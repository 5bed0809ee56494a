//! Frames from clients: docs/protocol.md, section 2.2.

use serde::{Deserialize, Serialize};

use super::{NotificationSettings, RoomSeqs};
use crate::ids::{Cid, FileId, RoomId, Seq, Slot, UserId, UserSeq, number};

/// A frame from a client.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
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
        /// The room that the user is viewing. It is replayed first.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        focus: Option<RoomId>,
        /// Subscribes to `changed` frames.
        #[serde(skip_serializing_if = "std::ops::Not::not", default)]
        changes: bool,
        /// The `slot` of the last `changed` frame received. Requires `changes`. After `ready`, the
        /// gateway sends one `changed` frame with all later changes.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        changes_since: Option<Slot>,
        /// Replays only `rooms` and `focus`, shortens `ready` to the changed rooms, and limits typing notifications to `focus`.
        #[serde(skip_serializing_if = "std::ops::Not::not", default)]
        lazy: bool,
    },
    /// Posts a message.
    Send {
        /// Identifies both the request and the message.
        cid: Cid,
        room: RoomId,
        body: String,
        /// The `seq` of the parent message, for a reply.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        reply_to: Option<Seq>,
        /// Also shows the reply in the room.
        #[serde(skip_serializing_if = "std::ops::Not::not", default)]
        also_in_room: bool,
        /// The message's W3C `traceparent`. The gateway ignores invalid values.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        traceparent: Option<String>,
        /// The ids of up to 10 completed uploads. `body` may be empty if files are attached.
        #[serde(skip_serializing_if = "Vec::is_empty", default)]
        files: Vec<FileId>,
    },
    /// Creates a room and joins it.
    Create {
        cid: Cid,
        name: String,
        /// Only members can see a private room and add people to it.
        #[serde(skip_serializing_if = "std::ops::Not::not", default)]
        private: bool,
    },
    /// Opens a direct message conversation with these users, creating it if necessary.
    Direct {
        cid: Cid,
        /// 1 to 7 other users, or only the caller for the caller's own notes.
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
        /// An empty string removes the topic.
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
    /// Edits one of the user's own messages.
    Edit {
        cid: Cid,
        room: RoomId,
        seq: Seq,
        /// The new text.
        body: String,
    },
    /// Deletes one of the user's own messages.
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
    /// Adds or removes the user's reaction.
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
    /// Moves the user's read marker in a thread.
    ReadThread {
        cid: Cid,
        room: RoomId,
        /// The thread's first message.
        thread: Seq,
        /// The last reply that the user has read.
        seq: Seq,
        /// Marks the replies after `seq` as unread, and follows the thread.
        #[serde(skip_serializing_if = "std::ops::Not::not", default)]
        unread: bool,
    },
    /// Follows or unfollows a thread.
    Follow {
        cid: Cid,
        room: RoomId,
        /// The thread's first message.
        thread: Seq,
        /// `false` unfollows the thread.
        on: bool,
    },
    /// The user is typing. There is no response.
    Typing {
        room: RoomId,
    },
    /// Takes or keeps a seat in a huddle. Repeat it every 5 s. There is a response only if it fails.
    HuddleHere {
        room: RoomId,
        seq: Seq,
        /// From `POST /rooms/{room}/huddle`.
        peer: String,
        /// Replaces the seat of the user's other tab or device.
        #[serde(default)]
        take: bool,
    },
    /// Gives up this socket's seat. There is no response.
    HuddleLeave {},
    /// Sends WebRTC signalling to another peer of the huddle. It can be lost, and there is no response.
    HuddleSignal {
        to: String,
        /// At most 24 KiB.
        data: String,
    },
    /// The user went idle on this device, or is active again. There is no response.
    Away {
        /// `true` when idle.
        away: bool,
    },
    /// Replaces the list of users whose presence the client receives. There is no response.
    Watch {
        /// At most 500.
        people: Vec<UserId>,
    },
    /// Adds users to or removes users from the `watch` list. The gateway sends the presence of the
    /// added users.
    WatchChanges {
        add: Vec<UserId>,
        remove: Vec<UserId>,
    },
    /// Limits typing notifications to the room on the screen, or turns them off. There is no
    /// response.
    Focus {
        #[serde(skip_serializing_if = "Option::is_none", default)]
        room: Option<RoomId>,
    },
    /// Turns `cluster` frames with slot numbers on or off. The gateway confirms a change with a
    /// `cluster` frame.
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
