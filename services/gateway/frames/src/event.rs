//! The events of a room: docs/protocol.md, sections 2.1 and 2.6.

use serde::{Deserialize, Serialize};

use crate::ids::{Cid, FileId, MsgNo, Seq, Slot, UserId};

use super::{Author, ClusterEvent, LinkPreview, Person};

/// A room event. Replicas store every event.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct Event {
    /// The event's sequence number in the room. The numbers have no gaps.
    pub seq: Seq,
    /// The event's position in the replicated log.
    pub slot: Slot,
    /// Unix time in milliseconds, from the leader's clock. Imported events keep their original
    /// time. For display only.
    pub ts: u64,
    /// The user who caused the event. Cluster events, poll updates and ends of huddles have id 0 and no name.
    pub author: Author,
    #[serde(flatten)]
    pub kind: EventKind,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(tag = "kind", rename_all = "snake_case")]
#[allow(clippy::large_enum_variant, reason = "most events are messages")]
pub enum EventKind {
    /// A message was posted.
    Message {
        /// The message's number in the room, counting only messages.
        msg_no: MsgNo,
        /// The id assigned by the author's client.
        cid: Cid,
        /// The message text. History returns the latest version. Empty if the message was deleted.
        body: String,
        /// The `seq` of the parent message, for a reply.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        reply_to: Option<Seq>,
        /// The reply also appears in the room, and the room's read marker applies to it.
        #[serde(skip_serializing_if = "std::ops::Not::not", default)]
        also_in_room: bool,
        /// The thread's read marker applies to this reply, instead of the room's read marker.
        #[serde(skip_serializing_if = "std::ops::Not::not", default)]
        thread_only: bool,
        /// The recipient follows this thread and has not read this reply yet.
        #[serde(skip_serializing_if = "std::ops::Not::not", default)]
        following: bool,
        #[serde(skip_serializing_if = "std::ops::Not::not", default)]
        deleted: bool,
        /// The moderator who removed the message, if any.
        #[serde(
            rename = "taken_away_by",
            skip_serializing_if = "Option::is_none",
            default
        )]
        removed_by: Option<UserId>,
        /// The latest event reflected in this version of the message. Apply only later events to
        /// it.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        rev: Option<Seq>,
        /// The edit that `body` comes from.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        edited: Option<Edit>,
        /// The event that pinned the message.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        pinned: Option<Seq>,
        /// The number of replies.
        #[serde(skip_serializing_if = "is_zero", default)]
        replies: u64,
        /// In the order in which each emoji was first used.
        #[serde(skip_serializing_if = "Vec::is_empty", default)]
        reactions: Vec<Reaction>,
        /// The mentioned users. 0 means the whole room, or more than 500 members including the reader.
        #[serde(skip_serializing_if = "Vec::is_empty", default)]
        mentions: Vec<UserId>,
        /// Attachments, in the order in which they were added.
        #[serde(skip_serializing_if = "Vec::is_empty", default)]
        files: Vec<File>,
        /// Link previews as of `rev`, in link order.
        #[serde(skip_serializing_if = "Vec::is_empty", default)]
        previews: Vec<LinkPreview>,
        /// A display name set by an integration. Show it instead of the author's name.
        #[serde(skip_serializing_if = "String::is_empty", default)]
        shown_name: String,
        /// An emoji that the integration uses as its avatar. Custom emoji are written as `:name:`.
        #[serde(skip_serializing_if = "String::is_empty", default)]
        shown_emoji: String,
        /// The subject of a message from the reminder bot.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        later: Option<Box<crate::LaterNote>>,
        /// The message was imported and keeps its original `ts`. It never counts as unread.
        #[serde(skip_serializing_if = "std::ops::Not::not", default)]
        imported: bool,
        /// Attachments whose content was missing from the import.
        #[serde(skip_serializing_if = "Vec::is_empty", default)]
        missing_files: Vec<MissingFile>,
        /// Set with `deleted` if disk damage has destroyed the text. The message can still be deleted.
        #[serde(skip_serializing_if = "std::ops::Not::not", default)]
        lost: bool,
        /// The message was deleted by a retention policy or because its author was erased.
        #[serde(skip_serializing_if = "std::ops::Not::not", default)]
        expired: bool,
        /// Set with `expired` if all earlier messages in the room are also deleted.
        #[serde(skip_serializing_if = "std::ops::Not::not", default)]
        none_before: bool,
        /// The layout of a bot's message. History returns the latest version.
        #[serde(skip_serializing_if = "Vec::is_empty", default)]
        blocks: Vec<crate::Block>,
        /// The message is a poll. `body` has its question and options as text.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        poll: Option<Box<crate::Poll>>,
        /// The message is a huddle, which started at the message's time.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        huddle: Option<crate::Huddle>,
    },
    /// A message was edited.
    Edited {
        /// The `seq` of the affected message. `of` has the same meaning in other events.
        of: Seq,
        /// The new text; empty if the message was deleted later.
        body: String,
        /// The mentioned users, unless a later edit replaced them.
        #[serde(skip_serializing_if = "Vec::is_empty", default)]
        mentions: Vec<UserId>,
        /// Replaces the previous blocks, even if the list is empty.
        #[serde(skip_serializing_if = "Vec::is_empty", default)]
        blocks: Vec<crate::Block>,
    },
    /// A message was deleted by its author, or removed by a moderator.
    Deleted {
        of: Seq,
        /// The messages that expired. `of` is the first of them.
        #[serde(skip_serializing_if = "Vec::is_empty", default)]
        expired: Vec<Seq>,
    },
    /// `author` reacted to a message.
    ReactionAdded {
        of: Seq,
        emoji: String,
    },
    /// `author` removed a reaction. If `emoji` is empty, the event instead means that the message's
    /// link previews, files or poll result changed, or that its huddle ended.
    ReactionRemoved {
        of: Seq,
        emoji: String,
        /// The result of the message's poll changed. The event has no author.
        #[serde(skip_serializing_if = "std::ops::Not::not", default)]
        poll: bool,
        /// The message's huddle has ended. The event has no author.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        huddle: Option<crate::Huddle>,
    },
    Pinned {
        of: Seq,
    },
    Unpinned {
        of: Seq,
    },
    Created,
    /// `author` joined the room.
    Joined,
    /// `author` left the room.
    Left,
    /// Another member added `author` to the room.
    Added {
        by: UserId,
    },
    /// Another member removed `author` from the room.
    Removed {
        by: UserId,
    },
    /// The room was renamed.
    Renamed {
        name: String,
    },
    /// The topic changed.
    Topic {
        /// Empty if the topic was removed.
        topic: String,
    },
    /// The room's controls changed.
    Controls {
        controls: crate::RoomControls,
    },
    /// `author` appointed `user` as a manager, or dismissed them. A manager who leaves the room has no such event.
    Managers {
        user: UserId,
        /// The managers after the change.
        managers: Vec<UserId>,
    },
    /// The public room became private.
    MadePrivate,
    /// The room is read-only.
    Archived,
    /// The room is writable again.
    Restored,
    /// Something happened in the cluster. Only the cluster room has these events.
    #[serde(rename = "notice")]
    ClusterEvent {
        #[serde(rename = "notice")]
        event: ClusterEvent,
    },
    /// A kind of a later release: `kind` and the other fields, as its replica has provided them.
    #[serde(untagged, skip_deserializing)]
    #[cfg_attr(feature = "openapi", schemars(skip))]
    Unknown(serde_json::Map<String, serde_json::Value>),
}

/// A file attached to a message. Download it from `files/{id}`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct File {
    pub id: FileId,
    pub name: String,
    /// In bytes.
    pub size: u64,
    /// The file's MIME type. Only a few types are recognised; all others are
    /// `application/octet-stream`.
    #[serde(rename = "type")]
    pub media_type: String,
    /// The image or video width in pixels, if the author's client reported it.
    #[serde(skip_serializing_if = "is_zero", default)]
    pub width: u32,
    #[serde(skip_serializing_if = "is_zero", default)]
    pub height: u32,
    /// A placeholder to show while the image loads. See <https://blurha.sh>.
    #[serde(skip_serializing_if = "String::is_empty", default)]
    pub blurhash: String,
}

/// An attachment of an imported message whose content is missing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct MissingFile {
    pub name: String,
    pub reason: MissingFileReason,
}

/// Why a file has no content.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum MissingFileReason {
    NotIncluded,
    Deleted,
    Withheld,
    TooLarge,
}

impl From<proto::v1::MissingFile> for MissingFile {
    fn from(file: proto::v1::MissingFile) -> Self {
        use proto::v1::missing_file::Reason;
        let reason = match file.reason() {
            Reason::NotIncluded => MissingFileReason::NotIncluded,
            Reason::Deleted => MissingFileReason::Deleted,
            Reason::Withheld => MissingFileReason::Withheld,
            Reason::TooLarge => MissingFileReason::TooLarge,
        };
        Self {
            name: file.name,
            reason,
        }
    }
}

/// The edit that produced a message's current text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct Edit {
    /// The `seq` of the edit event.
    pub seq: Seq,
    /// Unix time in milliseconds, from the leader's clock.
    pub ts: u64,
}

/// All reactions to a message with the same emoji.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct Reaction {
    pub emoji: String,
    /// The users who reacted, earliest first.
    pub people: Vec<Person>,
}

/// Leaves default values out of the JSON.
pub(super) fn is_zero<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}
