//! Read markers and followers of threads: docs/protocol.md, section 2.7.

use serde::{Deserialize, Serialize};

use crate::ids::{Cid, RoomId, Seq};

/// A thread as the user sees it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct ThreadState {
    pub room: RoomId,
    /// The `seq` of the message that began it.
    pub thread: Seq,
    /// The user's read marker in the thread.
    pub read: Seq,
    pub following: bool,
    /// Replies of others with `thread_only` after the marker that are not deleted: at most 100, and
    /// 0 unless the user follows.
    pub unread: u32,
    /// The unread replies that mention the user by name, in a direct room all; at most 100.
    pub mentions: u32,
    /// The counts include the events of the room up to this one.
    pub head: Seq,
}

/// The unread messages of a room, without replies that are only in their threads.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct UnreadCounts {
    /// At most 100.
    pub unread: u32,
    /// There may be more than `unread`.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub unread_more: bool,
    /// At most 100.
    pub mentions: u32,
}

/// `POST /api/v1/rooms/{room}/messages/{seq}/read`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct MarkThreadRead {
    pub cid: Cid,
    /// The last reply that the user has read.
    pub seq: Seq,
    /// Marks the replies after `seq` as unread, and follows the thread.
    #[serde(default)]
    pub unread: bool,
}

/// `POST /api/v1/rooms/{room}/messages/{seq}/follow`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct FollowThread {
    pub cid: Cid,
    /// `false` leaves the thread.
    pub on: bool,
}
