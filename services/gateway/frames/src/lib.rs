//! The client protocol as types: everything that travels as JSON between a client and the gateway.
//! docs/protocol.md explains it.
//!
//! In: text frames of clients ([`ClientFrame`]) and bodies of HTTP requests. Out: text frames to
//! clients ([`ServerFrame`]) and bodies of HTTP answers.
//! The gateway describes them in its `openapi.json`, from which the page's types are generated.

use serde::{Deserialize, Serialize};

use crate::ids::{Cid, MsgNo, RoomId, Seq, Slot, UserId, UserSeq};

mod administration;
mod blocks;
mod bots;
mod client;
mod cluster;
mod cluster_event;
mod event;
mod hooks;
mod http;
pub mod ids;
mod jobs;
mod later;
pub mod limits;
mod notification_settings;
mod people;
mod pictures;
mod presence;
mod providers;
mod reminders;
mod retention;
mod room_kind;
mod room_seqs;
mod sign_in;
mod teams;
mod threads;
mod transfer;

pub use administration::*;
pub use blocks::*;
pub use bots::*;
pub use client::ClientFrame;
pub use cluster::{Cluster, Replica, Role};
pub use cluster_event::ClusterEvent;
use event::is_zero;
pub use event::{Edit, Event, EventKind, File, MissingFile, MissingFileReason, Reaction};
pub use hooks::{
    CommandAnswer, CommandEntry, CommandsAnswer, CreateHook, CreateOutgoingHook, HookAnswer,
    HookEntry, HooksAnswer, OutgoingHookEntry, OutgoingHooksAnswer, ProgramFailure, RunCommand,
};
pub use http::{
    CopyState, ErrorAnswer, ErrorBody, EventsAnswer, FileAnswer, Health, InjectFault, LastReply,
    MeAnswer, MembersAnswer, MentionsAnswer, MessagesAnswer, NewMessage, Posted, ReplicaFault,
    RoomsAnswer, SearchAnswer, SearchHit, SignUp, SlotAnswer, SlotCopy, SnippetPiece, Thread,
    ThreadsAnswer, UnreadAnswer,
};
pub use jobs::*;
pub use later::*;
pub use notification_settings::{
    ChangeNotifications, NotificationLevel, NotificationPreferences, NotificationSettings,
    NotificationsAnswer, PushKeys, SetEmail, SubscribePush,
};
pub use people::*;
pub use pictures::*;
pub use presence::{PersonPresence, Presence};
pub use providers::*;
pub use reminders::{AddReminder, ReminderEntry, RemindersAnswer};
pub use retention::*;
pub use room_kind::{About, RoomKind};
pub use room_seqs::{ReadMarker, RoomSeqs};
pub use sign_in::*;
pub use teams::*;
pub use threads::{FollowThread, MarkThreadRead, ThreadState, UnreadCounts};
pub use transfer::*;

/// A user, with the name that they had at that time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct Person {
    pub id: UserId,
    pub name: String,
}

/// Who caused an event.
pub type Author = Person;

/// A room that the user is a member of.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct Joined {
    pub id: RoomId,
    pub name: String,
    /// The highest `seq` of its events.
    pub head: Seq,
    pub members: u64,
    /// The time of its latest event, only in the `ready` of a lazy start.
    #[serde(skip_serializing_if = "is_zero", default)]
    pub last_ms: u64,
    /// The cluster room: all users read it, and none can write into it or leave it.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub system: bool,
    /// The user's read marker.
    #[serde(skip_serializing_if = "is_zero", default)]
    pub read: Seq,
    /// Messages of others after the read marker that are not deleted: at most 100.
    #[serde(skip_serializing_if = "is_zero", default)]
    pub unread: u32,
    /// There may be more than `unread`.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub unread_more: bool,
    /// Unread messages that mention the user or the whole room: at most 100.
    #[serde(skip_serializing_if = "is_zero", default)]
    pub mentions: u32,
    /// The three counts above without replies with `thread_only`. Absent: they are the same.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub without_threads: Option<UnreadCounts>,
    /// Followed threads with unread replies, the one that began last first: at most 50.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub threads: Vec<ThreadState>,
    /// More threads than these have unread replies.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub threads_more: bool,
    /// Which messages notify the user.
    #[serde(skip_serializing_if = "is_zero", default)]
    pub level: NotificationLevel,
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub favourite: bool,
    /// No notifications from the room before this time, in milliseconds since 1970.
    #[serde(skip_serializing_if = "is_zero", default)]
    pub muted_until_ms: u64,
    #[serde(flatten)]
    pub about: About,
}

/// A room that the user is a member of or can join.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct RoomSummary {
    pub id: RoomId,
    pub name: String,
    pub members: u64,
    /// Whether the user is a member.
    pub joined: bool,
    /// The highest `seq` of its events.
    pub head: Seq,
    #[serde(flatten)]
    pub about: About,
}

/// Why a request failed. docs/protocol.md, section 5, has the HTTP status of each code.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum ErrorCode {
    /// The message names the field and what is allowed.
    BadRequest,
    /// No session, or one that has ended.
    Unauthenticated,
    /// The request comes from another website.
    ForbiddenOrigin,
    /// The user's role, or the kind of room, does not allow it.
    Forbidden,
    /// It does not exist, or the user may not know of it.
    NotFound,
    NotMember,
    NameTaken,
    WrongCredentials,
    /// The password was right, but the account has a second factor.
    SecondFactorNeeded,
    /// The team requires a second factor, and the account must set one up first.
    SecondFactorMissing,
    /// A sensitive change needs `POST /api/v1/me/confirm` first.
    ConfirmationNeeded,
    /// After too many wrong codes of the app, none counts for a while.
    Locked,
    /// The account must sign in through a provider.
    PasswordsOff,
    /// An account has the person's address; its owner has to link the provider.
    LinkNeeded,
    /// The provider knows the person, but the chat does not let them in.
    NotAdmitted,
    /// The provider or directory does not answer, or not as it should.
    ProviderFailed,
    /// Sign-up is closed, or needs a valid invitation.
    SignUpClosed,
    /// The room is read-only.
    RoomArchived,
    /// Above a size limit.
    TooLarge,
    /// Above a limit on rate or number.
    RateLimited,
    /// A majority of the replicas is unreachable.
    NoQuorum,
    /// The gateway or the leader has too much to do.
    Overloaded,
    /// No replica has applied the slot that the client has seen.
    Behind,
    /// The disks of the replicas are full.
    NoSpace,
    /// A bug, or an outage between gateway and replicas.
    Internal,
}

/// Why the gateway says good-bye.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum ByeReason {
    /// It is shutting down.
    Drain,
}

/// The progress of a message that the client sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum SendState {
    /// The leader has assigned a slot.
    Proposed,
    /// A majority of the replicas has it on disk.
    Chosen,
}

/// A frame to the client.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(tag = "t", rename_all = "snake_case")]
pub enum ServerFrame {
    /// The first frame: names the gateway and its limits.
    Hello {
        /// Version of the protocol.
        v: u32,
        /// Grows when the gateway accepts new frames. Absent: 0.
        #[serde(skip_serializing_if = "is_zero", default)]
        minor: u64,
        /// The id of the cluster. Clients drop what they have cached from another one.
        cluster: String,
        /// The restore generation: it grows when the cluster is restored from a backup, and clients
        /// drop their cache.
        #[serde(rename = "epoch")]
        restore_generation: u64,
        /// The gateway's name.
        gateway: String,
        /// Clients send a frame at least this often.
        heartbeat_ms: u32,
        /// Maximum bytes of a frame.
        max_frame: u32,
        /// Maximum bytes of a message.
        max_message: u32,
        /// Maximum number of unanswered requests.
        max_inflight: u32,
        /// The slot up to which this gateway has followed the log.
        head_slot: Slot,
        /// How many messages per million the client should trace, with a sampled `traceparent`.
        /// Absent: none.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        trace_ppm: Option<u32>,
        /// Maximum bytes of a file; 0: this gateway accepts none.
        #[serde(skip_serializing_if = "is_zero", default)]
        max_file: u64,
    },
    /// Answers `start`.
    Ready {
        user: Me,
        /// The last user event that `rooms` includes.
        #[serde(rename = "useq")]
        user_seq: UserSeq,
        rooms: Vec<Joined>,
        /// Only after a `lazy` start: the user's other rooms, in which the client has missed nothing.
        #[serde(skip_serializing_if = "Vec::is_empty", default)]
        unchanged: Vec<RoomId>,
        /// The name of the team.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        team: Option<String>,
    },
    /// An event of a room, in the order of `seq`.
    #[serde(rename = "ev")]
    RoomEvent {
        room: RoomId,
        #[serde(rename = "ev")]
        event: Event,
    },
    /// These events are not replayed. The client loads them by HTTP when it needs them.
    Gap {
        room: RoomId,
        /// The first missing event.
        from: Seq,
        /// The last missing event.
        to: Seq,
    },
    /// The replay of a room is complete; new events follow.
    Live {
        room: RoomId,
        /// The last event of the replay.
        head: Seq,
    },
    /// A user event, sent to all devices of the user.
    #[serde(rename = "uev")]
    UserEvent {
        #[serde(rename = "useq")]
        user_seq: UserSeq,
        /// The user joined this room.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        joined: Option<Joined>,
        /// The user left this room.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        left: Option<RoomId>,
        /// The user's read marker moved.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        read: Option<ReadMarker>,
        /// The user marked, followed or left a thread.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        thread: Option<ThreadState>,
        /// The user's notification preferences changed: `GET /me/notifications` has them.
        #[serde(skip_serializing_if = "std::ops::Not::not", default)]
        preferences: bool,
        /// The user's notification settings for a room changed.
        #[serde(rename = "wishes", skip_serializing_if = "Option::is_none", default)]
        notifications: Option<NotificationSettings>,
        /// The user's name, colour, role or password changed: `GET /me` has the new profile.
        #[serde(skip_serializing_if = "std::ops::Not::not", default)]
        profile: bool,
        /// The user's saved messages, reminders or scheduled messages changed: `GET /later` has them.
        #[serde(skip_serializing_if = "std::ops::Not::not", default)]
        later: bool,
    },
    /// The progress of a message that the client sent.
    State {
        cid: Cid,
        state: SendState,
        slot: Slot,
    },
    /// A message is committed and applied.
    Ack {
        cid: Cid,
        room: RoomId,
        /// The number of its event in the room.
        seq: Seq,
        /// Its number among the room's messages.
        msg_no: MsgNo,
        slot: Slot,
        /// The leader's clock in milliseconds since 1970.
        ts: u64,
        /// The message had been committed before; these are its first numbers.
        dup: bool,
    },
    /// Any other request is committed and applied.
    Done {
        cid: Cid,
        room: RoomId,
        slot: Slot,
        /// The request had been committed before.
        dup: bool,
    },
    /// A request failed.
    Err {
        /// The `cid` of the request, if the frame had one.
        #[serde(rename = "ref", skip_serializing_if = "Option::is_none", default)]
        reference: Option<Cid>,
        code: ErrorCode,
        /// Text for people. Programs use the code.
        message: String,
        /// The same request, with the same `cid`, may succeed later.
        temporary: bool,
        /// How long to wait before trying again.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        retry_ms: Option<u32>,
    },
    /// The client reads too slowly and missed events: see `resume`.
    Lag {
        /// The highest `seq` of each room.
        rooms: RoomSeqs,
    },
    Cluster(Cluster),
    /// Another member is typing. Valid for 5 s, or until that user's next message.
    Typing {
        room: RoomId,
        person: Person,
    },
    /// A bot's message for this user alone. Sockets that are not open at that moment never get it.
    Ephemeral {
        message: Ephemeral,
    },
    /// The presence of the users that the client watches: of all of them at first, then of those
    /// who changed.
    Presence {
        people: Vec<PersonPresence>,
    },
    /// Something has changed for the whole team. Only for clients whose `start` asks for it.
    Changed {
        /// A read with this `min_slot` contains the changes.
        slot: Slot,
        /// New and changed entries of `GET /people`.
        #[serde(skip_serializing_if = "Vec::is_empty", default)]
        people: Vec<PersonEntry>,
        #[serde(skip_serializing_if = "Vec::is_empty", default)]
        reload: Vec<Reload>,
    },
    Pong {
        /// Copied from the `ping`.
        n: u64,
        /// The slot up to which this gateway has followed the log.
        head_slot: Slot,
    },
    /// The gateway is shutting down.
    Bye {
        reason: ByeReason,
        /// When to reconnect, to any gateway.
        after_ms: u32,
    },
}
