//! Read markers and followers of threads: docs/protocol.md, section 2.7.

use serde::{Deserialize, Serialize};

use crate::ids::{Cid, RoomId, Seq};

/// A thread as the user sees it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ThreadState {
    pub room: RoomId,
    /// The `seq` of the thread's first message.
    pub thread: Seq,
    /// The user's read marker in the thread.
    pub read: Seq,
    pub following: bool,
    /// The number of unread `thread_only` replies from other users, excluding deleted replies.
    /// Capped at 100. Always 0 if the user does not follow the thread.
    pub unread: u32,
    /// The number of unread replies that mention the user by name. In direct messages, every unread
    /// reply counts. Capped at 100.
    pub mentions: u32,
    /// The last room event included in the counts.
    pub head: Seq,
}

/// A room's unread counts, excluding replies that appear only in threads.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct UnreadCounts {
    /// Capped at 100.
    pub unread: u32,
    /// The actual count may be higher than `unread`.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub unread_more: bool,
    /// Capped at 100.
    pub mentions: u32,
}

/// Request body for `POST /api/v1/rooms/{room}/messages/{seq}/read`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct MarkThreadRead {
    pub cid: Cid,
    /// The last reply that the user has read.
    pub seq: Seq,
    /// Marks the replies after `seq` as unread, and follows the thread.
    #[serde(default)]
    pub unread: bool,
}

/// Request body for `POST /api/v1/rooms/{room}/messages/{seq}/follow`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct FollowThread {
    pub cid: Cid,
    /// `false` unfollows the thread.
    pub on: bool,
}
