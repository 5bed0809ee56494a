//! The bodies of HTTP requests and answers: docs/protocol.md, section 1.

use serde::{Deserialize, Serialize};

use crate::ids::{Cid, FileId, MsgNo, NodeId, RoomId, Seq, Slot};
use crate::limits;

use super::{ErrorCode, Event, File, Joined, Me, Password, Person, RoomSummary, ThreadState};

/// `POST /api/v1/sign-up`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct SignUp {
    pub cid: Cid,
    #[schemars(length(min = 1, max = limits::PERSON_NAME_CHARS_MAX))]
    pub name: String,
    /// 32 to 128 random characters. The client creates them with the `cid` and keeps both until the
    /// answer arrives: a retry with the same two gets the same session.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(regex(pattern = limits::secret_pattern()))]
    pub secret: Option<String>,
    /// At least 8 characters. An account without a password is lost with its last session.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(length(min = limits::PASSWORD_CHARS_MIN, max = limits::PASSWORD_BYTES_MAX))]
    pub password: Option<Password>,
    /// The secret from the link of an invitation.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(regex(pattern = limits::secret_pattern()))]
    pub invitation: Option<String>,
}

/// Answers `sign-up`, `sign-in` and `me`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct MeAnswer {
    pub user: Me,
}

/// Answers `GET /api/v1/rooms`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct RoomsAnswer {
    /// Sorted by name.
    pub rooms: Vec<RoomSummary>,
    /// More entries match than this page has.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub has_more: bool,
}

/// Answers `GET /api/v1/rooms/{room}/events`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct EventsAnswer {
    /// Ascending, without gaps.
    pub events: Vec<Event>,
    /// The highest `seq` of the room.
    pub head: Seq,
    /// The slot at which the replica read this. A client that sends it as `min_slot` from then on
    /// gets no older state from any gateway.
    pub slot: Slot,
}

/// Answers `GET /api/v1/rooms/{room}/pins`, `…/messages/{seq}/replies` and
/// `…/messages/{seq}/versions`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct MessagesAnswer {
    /// Pins: latest first. Replies and versions: ascending.
    pub events: Vec<Event>,
    pub more: bool,
    /// With replies: the caller's view of the thread. Absent until all replicas are upgraded.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub thread: Option<ThreadState>,
}

/// `POST /api/v1/rooms/{room}/messages`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewMessage {
    /// A retry with the same one posts nothing new.
    pub cid: Cid,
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

/// Answers `POST /api/v1/rooms/{room}/messages`, as the frame `ack` does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct Posted {
    pub seq: Seq,
    pub msg_no: MsgNo,
    pub slot: Slot,
    /// The leader's clock in milliseconds since 1970.
    pub ts: u64,
    pub dup: bool,
}

/// Answers `PUT /api/v1/files/{name}`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct FileAnswer {
    /// Its `id` belongs into `send`.
    pub file: File,
}

/// Answers `GET /api/v1/search`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct SearchAnswer {
    /// Newest first.
    pub hits: Vec<SearchHit>,
    /// The `cursor` of the next page, if there is one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub next: Option<u64>,
    /// The index is behind: the latest messages may be missing.
    pub lags: bool,
}

/// A message that matches a search.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct SearchHit {
    pub room: RoomId,
    pub room_name: String,
    pub seq: Seq,
    /// The leader's clock in milliseconds since 1970.
    pub ts: u64,
    pub author: Person,
    /// The parts of its text around the matches, in order.
    pub snippet: Vec<SnippetPiece>,
    /// The message that it replies to.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub reply_to: Option<Seq>,
    /// The reply is read by the marker of its thread instead of the room's.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub thread_only: bool,
    /// Only in the list of mentions: the caller has not read the message.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub unread: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct SnippetPiece {
    pub text: String,
    /// This part matches the search.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub hit: bool,
}

/// Answers `GET /api/v1/mentions`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct MentionsAnswer {
    /// Newest first. The mention is the match in the snippet.
    pub hits: Vec<SearchHit>,
    /// The `cursor` of the next page, if there may be one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub next: Option<u64>,
}

/// Answers `GET /api/v1/threads`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct ThreadsAnswer {
    /// The one with the latest reply first.
    pub threads: Vec<Thread>,
    /// The `cursor` of the next page, if there may be one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub next: Option<u64>,
}

/// A message and its replies.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct Thread {
    pub room: RoomId,
    pub room_name: String,
    /// The message that began the thread.
    pub message: Event,
    /// The number of replies.
    pub replies: u64,
    /// The latest reply.
    pub last: LastReply,
    /// What the caller has read of it. Absent until all replicas are upgraded.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub state: Option<ThreadState>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct LastReply {
    pub seq: Seq,
    /// The leader's clock in milliseconds since 1970.
    pub ts: u64,
    pub author: Person,
}

/// Answers `GET /api/v1/unread`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct UnreadAnswer {
    /// The same as in `ready`, with fresh counts.
    pub rooms: Vec<Joined>,
}

/// Answers `GET /api/v1/rooms/{room}/members`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct MembersAnswer {
    pub members: Vec<Person>,
    /// More entries match than this page has.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub has_more: bool,
}

/// The body of an HTTP error.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct ErrorAnswer {
    pub error: ErrorBody,
}

/// An error over HTTP. The fields are those of an `err` frame.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct ErrorBody {
    pub code: ErrorCode,
    /// Text for people. Programs use the code.
    pub message: String,
    /// The same request may succeed later.
    pub temporary: bool,
    /// How long to wait before trying again.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub retry_ms: Option<u32>,
}

/// Answers `/health/live` and `/health/ready`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct Health {
    /// `ok` or `unavailable`.
    pub status: String,
    /// Why the gateway is unavailable.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub reason: Option<String>,
}

/// Answers `GET /api/v1/slots/{slot}`: which replicas hold this entry of the log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct SlotAnswer {
    pub slot: Slot,
    /// One per replica, sorted by node.
    pub copies: Vec<SlotCopy>,
}

/// What one replica has of a slot.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct SlotCopy {
    pub node: NodeId,
    /// Its display name, such as `r1`.
    pub name: String,
    pub state: CopyState,
    /// The ballot at which it accepted the entry, as `round.node`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub ballot: Option<String>,
    /// Its state machine has applied the slot.
    pub applied: bool,
}

/// Whether a replica holds an entry of the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum CopyState {
    /// The entry is in its log on disk.
    #[serde(rename = "here")]
    Present,
    /// The entry was removed from its log after it had been applied.
    Compacted,
    /// The replica has not received the entry.
    Missing,
    /// The replica does not answer.
    #[serde(rename = "silent")]
    Unreachable,
}

/// `POST /api/v1/demo/{node}`: breaks a replica on purpose.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct InjectFault {
    pub fault: ReplicaFault,
}

/// A fault to inject into a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum ReplicaFault {
    /// The process is killed as by `kill -9`, and started again.
    Kill,
    /// The replica pauses.
    Pause,
    /// The replica is cut off from the others.
    CutOff,
}
