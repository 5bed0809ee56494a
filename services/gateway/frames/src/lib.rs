//! The client protocol as types: everything that travels as JSON between a client and the gateway.
//! docs/protocol.md explains it.
//!
//! In: text frames of clients ([`ClientFrame`]) and bodies of HTTP requests. Out: text frames to
//! clients ([`ServerFrame`]) and bodies of HTTP answers.
//! The gateway describes them in its `openapi.json`, from which the page's types are generated.

use serde::{Deserialize, Serialize};

use crate::ids::{Cid, MsgNo, RoomId, Seq, Slot, UserId, UserSeq};

mod administration;
mod block_fields;
mod blocking;
mod blocks;
mod bot_urls;
mod bots;
mod client;
mod cluster;
mod cluster_event;
mod errors;
mod event;
mod hooks;
mod http;
mod huddles;
pub mod ids;
mod invitations;
mod jobs;
mod later;
pub mod limits;
mod manifests;
mod notification_settings;
mod oauth;
mod passwords;
mod people;
mod pictures;
mod polls;
mod presence;
mod profiles;
mod providers;
mod reminders;
mod requests;
mod retention;
mod roles;
mod room_controls;
mod room_kind;
mod room_seqs;
mod sections;
mod sessions;
mod settings;
mod sign_in;
mod teams;
mod threads;
mod transfer;
mod views;

pub use administration::*;
pub use block_fields::*;
pub use blocking::*;
pub use blocks::*;
pub use bot_urls::*;
pub use bots::*;
pub use client::ClientFrame;
pub use cluster::{Cluster, Problem, ProblemLevel, ProblemsAnswer, Replica, ReplicaProblem, Role};
pub use cluster_event::ClusterEvent;
pub use errors::*;
use event::is_zero;
pub use event::{Edit, Event, EventKind, File, MissingFile, MissingFileReason, Reaction};
pub use hooks::{
    CommandAnswer, CommandEntry, CommandsAnswer, CreateHook, CreateOutgoingHook, HookAnswer,
    HookEntry, HooksAnswer, OutgoingHookEntry, OutgoingHooksAnswer, ProgramFailure, RunCommand,
};
pub use http::{
    CopyState, EventsAnswer, FileAnswer, FirstMessageAnswer, Health, InjectFault, LastReply,
    MeAnswer, MembersAnswer, MentionsAnswer, MessagesAnswer, NewMessage, Posted, ReplicaFault,
    RoomsAnswer, SearchAnswer, SearchHit, SignUp, SlotAnswer, SlotCopy, SnippetPiece, Thread,
    ThreadsAnswer, UnreadAnswer,
};
pub use huddles::*;
pub use invitations::*;
pub use jobs::*;
pub use later::*;
pub use manifests::*;
pub use notification_settings::{
    ChangeNotifications, NotificationLevel, NotificationPreferences, NotificationSettings,
    NotificationsAnswer, PushKeys, SetEmail, SetLanguage, SubscribePush, TestPushAnswer,
    TestPushResult,
};
pub use oauth::*;
pub use passwords::*;
pub use people::*;
pub use pictures::*;
pub use polls::*;
pub use presence::{PersonPresence, Presence};
pub use profiles::*;
pub use providers::*;
pub use reminders::{AddReminder, ReminderEntry, RemindersAnswer};
pub use requests::*;
pub use retention::*;
pub use roles::*;
pub use room_controls::*;
pub use room_kind::{About, RoomKind, RoomName, RoomNamesAnswer};
pub use room_seqs::{ReadMarker, RoomSeqs};
pub use sections::*;
pub use sessions::*;
pub use settings::*;
pub use sign_in::*;
pub use teams::*;
pub use threads::{FollowThread, MarkThreadRead, ThreadState, UnreadCounts};
pub use transfer::*;
pub use views::*;

/// A user, with the name that they had at that time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct Person {
    pub id: UserId,
    pub name: String,
}

/// Who caused an event.
pub type Author = Person;

/// A room that the user is a member of.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct Joined {
    pub id: RoomId,
    pub name: String,
    /// The `seq` of the room's latest event.
    pub head: Seq,
    pub members: u64,
    /// The time of the room's latest event. Present only in the `ready` frame after a `lazy` start.
    #[serde(skip_serializing_if = "is_zero", default)]
    pub last_ms: u64,
    /// Whether this is the cluster room. All users can read it, but nobody can post in it or leave
    /// it.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub system: bool,
    /// The user's read marker.
    #[serde(skip_serializing_if = "is_zero", default)]
    pub read: Seq,
    /// The number of unread messages from other users, excluding deleted messages. Capped at 100.
    #[serde(skip_serializing_if = "is_zero", default)]
    pub unread: u32,
    /// The actual count may be higher than `unread`.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub unread_more: bool,
    /// The number of unread messages that mention the user or the whole room. Capped at 100.
    #[serde(skip_serializing_if = "is_zero", default)]
    pub mentions: u32,
    /// `unread`, `unread_more` and `mentions`, excluding `thread_only` replies. Omitted if the
    /// values are the same.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub without_threads: Option<UnreadCounts>,
    /// Up to 50 followed threads with unread replies, most recently started first.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub threads: Vec<ThreadState>,
    /// Whether more threads have unread replies than `threads` lists.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub threads_more: bool,
    /// Which messages notify the user.
    #[serde(skip_serializing_if = "is_zero", default)]
    pub level: NotificationLevel,
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub favourite: bool,
    /// The room is muted until this time, in Unix milliseconds.
    #[serde(skip_serializing_if = "is_zero", default)]
    pub muted_until_ms: u64,
    /// The user has hidden this direct conversation.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub hidden: bool,
    #[serde(flatten)]
    pub about: About,
}

/// A room that the user is a member of or can join.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct RoomSummary {
    pub id: RoomId,
    pub name: String,
    pub members: u64,
    /// Whether the user is a member.
    pub joined: bool,
    /// The `seq` of the room's latest event.
    pub head: Seq,
    #[serde(flatten)]
    pub about: About,
    /// Only Slack's API shows when the room was created, and by whom.
    #[serde(skip)]
    pub created_ms: u64,
    #[serde(skip)]
    pub created_by: Option<UserId>,
}

/// Why the gateway is closing the connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum ByeReason {
    /// The gateway is shutting down.
    Drain,
}

/// The progress of a message that the client sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum SendState {
    /// The leader has assigned a slot.
    Proposed,
    /// A majority of the replicas have the message on disk.
    Chosen,
}

/// A frame to the client.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(tag = "t", rename_all = "snake_case")]
pub enum ServerFrame {
    /// The first frame: names the gateway and its limits.
    Hello {
        /// Version of the protocol.
        v: u32,
        /// The minor protocol version. It increases when the gateway accepts new frame types.
        /// Defaults to 0.
        #[serde(skip_serializing_if = "is_zero", default)]
        minor: u64,
        /// The cluster id. Clients must discard data cached from a different cluster.
        cluster: String,
        /// Increases when the cluster is restored from a backup. Clients must then discard their
        /// cache.
        #[serde(rename = "epoch")]
        restore_generation: u64,
        /// The gateway's name.
        gateway: String,
        /// Clients send a frame at least this often.
        heartbeat_ms: u32,
        /// The maximum frame size in bytes.
        max_frame: u32,
        /// The maximum message size in bytes.
        max_message: u32,
        /// The maximum number of requests in flight.
        max_inflight: u32,
        /// The last log slot that this gateway has received.
        head_slot: Slot,
        /// How many messages per million the client should trace with a sampled `traceparent`. If
        /// omitted, trace no messages.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        trace_ppm: Option<u32>,
        /// The maximum file size in bytes. 0 means that uploads are disabled.
        #[serde(skip_serializing_if = "is_zero", default)]
        max_file: u64,
    },
    /// Response to `start`.
    Ready {
        user: Me,
        /// The last user event that `rooms` includes.
        #[serde(rename = "useq")]
        user_seq: UserSeq,
        rooms: Vec<Joined>,
        /// The user's remaining rooms, in which the client missed nothing. Present only after a
        /// `lazy` start.
        #[serde(skip_serializing_if = "Vec::is_empty", default)]
        unchanged: Vec<RoomId>,
        /// The team name.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        team: Option<String>,
    },
    /// A room event. Events arrive in `seq` order.
    #[serde(rename = "ev")]
    RoomEvent {
        room: RoomId,
        #[serde(rename = "ev")]
        event: Event,
    },
    /// A range of events that the gateway does not replay. The client loads them over HTTP when
    /// needed.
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
        /// The user followed or unfollowed a thread, or moved its read marker.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        thread: Option<ThreadState>,
        /// The user's notification preferences, sidebar sections or blocked people changed. Reload them
        /// with `GET /me/notifications`, `GET /me/sections` and `GET /me/blocked`.
        #[serde(skip_serializing_if = "std::ops::Not::not", default)]
        preferences: bool,
        /// The user's notification settings for a room changed.
        #[serde(rename = "wishes", skip_serializing_if = "Option::is_none", default)]
        notifications: Option<NotificationSettings>,
        /// The user's name, colour, role or password changed. Reload the profile with `GET /me`.
        #[serde(skip_serializing_if = "std::ops::Not::not", default)]
        profile: bool,
        /// The user's saved messages, reminders or scheduled messages changed. Reload them with
        /// `GET /later`.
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
        /// The sequence number of the message's event in the room.
        seq: Seq,
        /// The message's number in the room, counting only messages.
        msg_no: MsgNo,
        slot: Slot,
        /// Unix time in milliseconds, from the leader's clock.
        ts: u64,
        /// The message was already committed. This frame repeats the original numbers.
        dup: bool,
    },
    /// A request other than `send` is committed and applied.
    Done {
        cid: Cid,
        room: RoomId,
        slot: Slot,
        /// The request was already committed.
        dup: bool,
    },
    /// A request failed.
    Err {
        /// The `cid` of the request, if the frame had one.
        #[serde(rename = "ref", skip_serializing_if = "Option::is_none", default)]
        reference: Option<Cid>,
        code: ErrorCode,
        // COMPAT(1.1): delete `default`, which lets our clients read errors without a reason.
        #[serde(default)]
        reason: ErrorReason,
        /// An explanation in English. It can change, so check `code` and `reason` instead.
        message: String,
        /// The same request, with the same `cid`, may succeed later.
        temporary: bool,
        /// How long to wait before trying again.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        retry_ms: Option<u32>,
    },
    /// The client read too slowly and missed events. Send `resume` to catch up.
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
    /// The participants of a room's huddle. It is sent on each change, and after `ready` for each huddle that has any.
    Huddle {
        room: RoomId,
        /// The huddle's message.
        seq: Seq,
        people: Vec<HuddleParticipant>,
    },
    /// The response to a `huddle_here` that failed. The socket has no seat now.
    HuddleRejected {
        room: RoomId,
        reason: HuddleRejection,
    },
    /// WebRTC signalling from another peer of the huddle.
    HuddleSignal {
        from: String,
        data: String,
    },
    /// A bot message that only this user sees. It is delivered only to sockets that are open at the
    /// time.
    Ephemeral {
        message: Ephemeral,
    },
    /// A bot has changed one of this user's views, so the client fetches it again. The frame is not
    /// replayed after a reconnect.
    View {
        bot: UserId,
        /// The tab id whose modal has changed. Omitted for the bot's Home tab.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        tab: Option<u32>,
    },
    /// The presence of watched users. The first frame lists all of them, and later frames list only
    /// changes.
    Presence {
        people: Vec<PersonPresence>,
    },
    /// Team-wide data changed. Sent only to clients that set `changes` in `start`.
    Changed {
        /// Pass this value as `min_slot` to make sure that a read includes the changes.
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
        /// The last log slot that this gateway has received.
        head_slot: Slot,
    },
    /// The gateway is shutting down.
    Bye {
        reason: ByeReason,
        /// How long to wait before reconnecting to any gateway.
        after_ms: u32,
    },
}
