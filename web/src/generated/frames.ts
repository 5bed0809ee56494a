// Generated from services/gateway/src/frames.rs; do not edit.
// UPDATE=1 cargo test -p gateway typescript

export * from "./http.ts";

/** The id of an account. */
export type UserId = number;

/** The id of a room. */
export type RoomId = number;

/** Numbers the events of a room: 1, 2, 3 … without gaps. */
export type Seq = number;

/** Numbers the messages of a room: 1, 2, 3 … */
export type MsgNo = number;

/** Numbers the events of a user, such as joining a room: 1, 2, 3 … */
export type UserSeq = number;

/** A position in the replicated log. */
export type Slot = number;

/** The id of a replica. */
export type NodeId = number;

/** The client's id for a request: a UUIDv7 that stays the same over all retries. */
export type Cid = string;

/** A user, with the name that they had at that time. */
export type Person = {
  id: UserId,
  name: string,
};

/** The role of an account: docs/protocol.md, section 1.2, has the permissions. */
export type AccountRole = "owner" | "admin" | "moderator" | "member" | "guest" | "bot";

/** What a user is doing, such as "🌴 On holiday until Monday". */
export type UserStatus = {
  /** One emoji, or empty. */
  emoji: string,
  /** At most 100 characters. */
  text: string,
  /** When it ends, in milliseconds since 1970; 0 if it has no end. */
  until_ms: number,
};

/** What an access token allows. */
export type TokenScope = "read" | "write" | "all";

/** The signed-in user. */
export type Me = {
  id: UserId,
  name: string,
  role: AccountRole,
  /** 1 to 12, or 0 for the colour that follows from the id. */
  colour: number,
  /** An account without a password is lost with its last session. */
  has_password: boolean,
  status?: UserStatus,
  /** Of the access token that made the request. Left out for the session of a device. */
  scope?: TokenScope,
  /** When this access token ends, in milliseconds since 1970. Left out if it never does. */
  until_ms?: number,
};

/** Who caused an event. */
export type Author = Person;

/** Who can see and join a room. It never changes. */
export type RoomKind = "public" | "private" | "direct";

/** The properties that both lists of rooms have. */
export type About = {
  kind: RoomKind,
  topic?: string,
  /** The room is read-only. */
  archived?: boolean,
  /** The members of a direct room, ascending. */
  people?: Array<UserId>,
};

/** Which messages of a room notify a user. */
export type NotificationLevel = "mentions" | "all" | "nothing";

/** A user's settings for a room. */
export type RoomWishes = {
  room: RoomId,
  level: NotificationLevel,
  favourite: boolean,
  /** No notifications from the room before this time, in milliseconds since 1970. */
  muted_until_ms?: number,
};

/** A room that the user is a member of. */
export type Joined = {
  id: RoomId,
  name: string,
  /** The highest `seq` of its events. */
  head: Seq,
  members: number,
  /** The cluster room: all users read it, and none can write into it or leave it. */
  system?: boolean,
  /** The user's read marker. */
  read?: Seq,
  /** Messages of others after the read marker that are not deleted: at most 100. */
  unread?: number,
  /** There may be more than `unread`. */
  unread_more?: boolean,
  /** Unread messages that mention the user or the whole room: at most 100. */
  mentions?: number,
  /** Which messages notify the user. */
  level?: NotificationLevel,
  favourite?: boolean,
  /** No notifications from the room before this time, in milliseconds since 1970. */
  muted_until_ms?: number,
  kind: RoomKind,
  topic?: string,
  /** The room is read-only. */
  archived?: boolean,
  /** The members of a direct room, ascending. */
  people?: Array<UserId>,
};

/** How far a user has read a room. */
export type ReadMarker = {
  room: RoomId,
  /** The last event that the user has read. */
  seq: Seq,
  /** The user marked later events as unread: the marker moved back. */
  unread?: boolean,
};

/** A room that the user is a member of or can join. */
export type RoomSummary = {
  id: RoomId,
  name: string,
  members: number,
  /** Whether the user is a member. */
  joined: boolean,
  /** The highest `seq` of its events. */
  head: Seq,
  kind: RoomKind,
  topic?: string,
  /** The room is read-only. */
  archived?: boolean,
  /** The members of a direct room, ascending. */
  people?: Array<UserId>,
};

/** Something that happened in the cluster. */
export type Notice = {
  "what": "elected",
  node: NodeId,
  /** Its ballot, as `round.node`. */
  ballot: string,
  /** The number of the set of voters. */
  epoch: number,
  /** The leader before it, if known. */
  previous?: NodeId,
  /** Milliseconds from the last sign of the previous leader until this one accepted commands. */
  gap_ms?: number,
} | {
  "what": "silent",
  node: NodeId,
  /** How long already, in milliseconds. */
  for_ms: number,
} | {
  "what": "heard",
  node: NodeId,
  /** How long the voter was unreachable, in milliseconds. */
  after_ms?: number,
} | {
  "what": "voters",
  /** The number of the new set. */
  epoch: number,
  /** All voters of the new set. */
  voters: Array<NodeId>,
  added: Array<NodeId>,
  removed: Array<NodeId>,
} | {
  "what": "skipped",
  slot: number,
} | {
  "what": "finding",
};

/** The id of a file. A text in JSON, because it can exceed what JavaScript can represent as a number. */
export type FileId = string;

/** A file in a message. Its content is at `files/{id}`. */
export type File = {
  id: FileId,
  name: string,
  /** In bytes. */
  size: number,
  /** Its MIME type, from a short list; `application/octet-stream` for all others. */
  type: string,
  /** Of a picture or video, in pixels, if its author's client reported it. */
  width?: number,
  height?: number,
  /** Shown until the picture is there: <https://blurha.sh>. */
  blurhash?: string,
};

/** The edit that gave a message its text. */
export type Edit = {
  /** The number of its event. */
  seq: Seq,
  /** The leader's clock in milliseconds since 1970. */
  ts: number,
};

/** All reactions to a message with the same emoji. */
export type Reaction = {
  emoji: string,
  /** In the order in which they reacted. */
  people: Array<Person>,
};

export type EventKind = {
  "kind": "message",
  /** Its number among the room's messages. */
  msg_no: MsgNo,
  /** The id that its author's client gave it. */
  cid: Cid,
  /** The text. From history it is the latest version; empty if the message was deleted. */
  body: string,
  /** The message that it replies to. */
  reply_to?: Seq,
  deleted?: boolean,
  /** The moderator who removed the message, if one did. */
  taken_away_by?: UserId,
  /** The latest event that this version of the message includes. Only later ones change it. */
  rev?: Seq,
  /** The edit that `body` comes from. */
  edited?: Edit,
  /** The event that pinned it. */
  pinned?: Seq,
  /** The number of replies. */
  replies?: number,
  /** In the order in which each emoji was first used. */
  reactions?: Array<Reaction>,
  /** The mentioned users; 0 stands for the whole room. */
  mentions?: Array<UserId>,
  /** In the order in which its author attached them. */
  files?: Array<File>,
  /** The name that a program gave itself, to be shown instead of the author's. */
  shown_name?: string,
  /** The emoji that it shows as its picture. */
  shown_emoji?: string,
} | {
  "kind": "edited",
  /** The `seq` of the message, here and in the variants below. */
  of: Seq,
  /** The new text; empty if the message was deleted later. */
  body: string,
  /** The mentioned users, unless a later edit replaced them. */
  mentions?: Array<UserId>,
} | {
  "kind": "deleted",
  of: Seq,
} | {
  "kind": "reaction_added",
  of: Seq,
  emoji: string,
} | {
  "kind": "reaction_removed",
  of: Seq,
  emoji: string,
} | {
  "kind": "pinned",
  of: Seq,
} | {
  "kind": "unpinned",
  of: Seq,
} | {
  "kind": "created",
} | {
  "kind": "joined",
} | {
  "kind": "left",
} | {
  "kind": "added",
  by: UserId,
} | {
  "kind": "removed",
  by: UserId,
} | {
  "kind": "renamed",
  name: string,
} | {
  "kind": "topic",
  /** Empty if it was removed. */
  topic: string,
} | {
  "kind": "archived",
} | {
  "kind": "restored",
} | {
  "kind": "notice",
  notice: Notice,
};

/** An event of a room. Replicas keep all of them. */
export type Event = {
  /** Its number in the room, without gaps. */
  seq: Seq,
  /** Its position in the replicated log. */
  slot: Slot,
  /** The leader's clock in milliseconds since 1970, for display only. */
  ts: number,
  /** The user who caused it. Cluster events have the id 0 and no name. */
  author: Person,
} & ({
  "kind": "message",
  /** Its number among the room's messages. */
  msg_no: MsgNo,
  /** The id that its author's client gave it. */
  cid: Cid,
  /** The text. From history it is the latest version; empty if the message was deleted. */
  body: string,
  /** The message that it replies to. */
  reply_to?: Seq,
  deleted?: boolean,
  /** The moderator who removed the message, if one did. */
  taken_away_by?: UserId,
  /** The latest event that this version of the message includes. Only later ones change it. */
  rev?: Seq,
  /** The edit that `body` comes from. */
  edited?: Edit,
  /** The event that pinned it. */
  pinned?: Seq,
  /** The number of replies. */
  replies?: number,
  /** In the order in which each emoji was first used. */
  reactions?: Array<Reaction>,
  /** The mentioned users; 0 stands for the whole room. */
  mentions?: Array<UserId>,
  /** In the order in which its author attached them. */
  files?: Array<File>,
  /** The name that a program gave itself, to be shown instead of the author's. */
  shown_name?: string,
  /** The emoji that it shows as its picture. */
  shown_emoji?: string,
} | {
  "kind": "edited",
  /** The `seq` of the message, here and in the variants below. */
  of: Seq,
  /** The new text; empty if the message was deleted later. */
  body: string,
  /** The mentioned users, unless a later edit replaced them. */
  mentions?: Array<UserId>,
} | {
  "kind": "deleted",
  of: Seq,
} | {
  "kind": "reaction_added",
  of: Seq,
  emoji: string,
} | {
  "kind": "reaction_removed",
  of: Seq,
  emoji: string,
} | {
  "kind": "pinned",
  of: Seq,
} | {
  "kind": "unpinned",
  of: Seq,
} | {
  "kind": "created",
} | {
  "kind": "joined",
} | {
  "kind": "left",
} | {
  "kind": "added",
  by: UserId,
} | {
  "kind": "removed",
  by: UserId,
} | {
  "kind": "renamed",
  name: string,
} | {
  "kind": "topic",
  /** Empty if it was removed. */
  topic: string,
} | {
  "kind": "archived",
} | {
  "kind": "restored",
} | {
  "kind": "notice",
  notice: Notice,
});

/** The role of a replica, as far as this gateway knows. */
export type Role = "leader" | "follower" | "candidate" | "unreachable";

export type Replica = {
  node: NodeId,
  /** Its display name, such as `r1`. */
  name: string,
  role: Role,
  /** The ballot that it has promised, as `round.node`. */
  ballot?: string,
  /** The highest slot that it knows to be decided. */
  decided?: Slot,
  /** The last slot that its state machine has applied. */
  applied?: Slot,
  /** How many slots it is behind the highest decided slot that any replica knows. */
  lag?: number,
  /** Milliseconds since its process started. */
  uptime_ms?: number,
  /** Size of its log on disk. */
  log_bytes?: number,
  /** Microseconds that its disk takes for a write to the log, smoothed. */
  disk_us?: number,
  /** The membership service has not heard from it. */
  suspected: boolean,
};

export type Cluster = {
  /** The name that the operator gave the cluster. */
  cluster: string,
  /** The number of the Paxos group. */
  shard: number,
  /** Messages can be committed: a leader reaches a majority. */
  quorum: boolean,
  leader?: NodeId,
  /** The number of voters. */
  voters: number,
  /** The number of voters that answer this gateway. */
  up: number,
  /** The number of the current set of voters. */
  epoch: number,
  /** Sorted by node. */
  replicas: Array<Replica>,
  /** The membership service answers this gateway. */
  membership: boolean,
  gateway: string,
  /** Fault injection is enabled: owners and admins can break replicas on purpose. */
  demo: boolean,
};

/** The presence of a user, on the most active of all devices. */
export type Presence = "online" | "away" | "offline";

/** A user in the directory. */
export type PersonEntry = {
  id: UserId,
  /** The current name. */
  name: string,
  role: AccountRole,
  /** As in `Me`. */
  colour: number,
  /** `false` if the account is deactivated. */
  active: boolean,
  status?: UserStatus,
};

export type PersonPresence = {
  id: UserId,
  presence: Presence,
  /** The new profile, if the user has changed it. */
  profile?: PersonEntry,
};

/** Why a request failed. docs/protocol.md, section 5, has the HTTP status of each code. */
export type ErrorCode = "bad_request" | "unauthenticated" | "forbidden_origin" | "forbidden" | "not_found" | "not_member" | "name_taken" | "wrong_credentials" | "sign_up_closed" | "room_archived" | "too_large" | "rate_limited" | "no_quorum" | "overloaded" | "behind" | "no_space" | "internal";

/** Why the gateway says good-bye. */
export type ByeReason = "drain";

/** The progress of a message that the client sent. */
export type SendState = "proposed" | "chosen";

/** A `seq` per room. JSON has only strings as keys. */
export type RoomSeqs = Record<string, number>;

/** A frame from a client. */
export type ClientFrame = {
  "t": "start",
  /** The last user event that the client has seen. */
  useq: UserSeq,
  /** The highest slot that the client has seen. */
  min_slot: Slot,
  /** The last `seq` of each room that the client has seen. */
  rooms: RoomSeqs,
  /** The room on the screen, which is replayed first. */
  focus?: RoomId,
} | {
  "t": "send",
  /** The id of the request, and of the message. */
  cid: Cid,
  room: RoomId,
  body: string,
  /** The message that it replies to. */
  reply_to?: Seq,
  /** The trace that the message belongs to, as a W3C `traceparent`. The gateway ignores invalid ones. */
  traceparent?: string,
  /** Complete uploads, at most 10. With files, `body` may be empty. */
  files?: Array<FileId>,
} | {
  "t": "create",
  cid: Cid,
  name: string,
  /** Only members can see the room, and they add the others. */
  private?: boolean,
} | {
  "t": "direct",
  cid: Cid,
  /** 1 to 7 users, without the caller. */
  people: Array<UserId>,
} | {
  "t": "invite",
  cid: Cid,
  room: RoomId,
  user: UserId,
} | {
  "t": "remove",
  cid: Cid,
  room: RoomId,
  user: UserId,
} | {
  "t": "rename",
  cid: Cid,
  room: RoomId,
  name: string,
} | {
  "t": "topic",
  cid: Cid,
  room: RoomId,
  /** Empty for none. */
  topic: string,
} | {
  "t": "archive",
  cid: Cid,
  room: RoomId,
  archived: boolean,
} | {
  "t": "join",
  cid: Cid,
  room: RoomId,
} | {
  "t": "leave",
  cid: Cid,
  room: RoomId,
} | {
  "t": "edit",
  cid: Cid,
  room: RoomId,
  seq: Seq,
  /** The new text. */
  body: string,
} | {
  "t": "delete",
  cid: Cid,
  room: RoomId,
  seq: Seq,
} | {
  "t": "take_away",
  cid: Cid,
  room: RoomId,
  seq: Seq,
} | {
  "t": "wish",
  cid: Cid,
  room: RoomId,
  level: NotificationLevel,
  favourite: boolean,
  /** No notifications from the room before this time, in milliseconds since 1970. */
  muted_until_ms?: number,
} | {
  "t": "react",
  cid: Cid,
  room: RoomId,
  seq: Seq,
  emoji: string,
  /** `false` removes the reaction. */
  on: boolean,
} | {
  "t": "pin",
  cid: Cid,
  room: RoomId,
  seq: Seq,
  /** `false` unpins the message. */
  on: boolean,
} | {
  "t": "read",
  cid: Cid,
  room: RoomId,
  /** The last event that the user has read. */
  seq: Seq,
  /** Marks everything after `seq` as unread: the marker moves back. */
  unread?: boolean,
} | {
  "t": "typing",
  room: RoomId,
} | {
  "t": "away",
  /** `true` when idle. */
  away: boolean,
} | {
  "t": "watch",
  /** At most 500. */
  people: Array<UserId>,
} | {
  "t": "resume",
  /** The last `seq` of each room that the client has. */
  rooms: RoomSeqs,
} | {
  "t": "ping",
  /** Returned in the `pong`. */
  n: number,
};

/** A frame to the client. */
export type ServerFrame = {
  "t": "hello",
  /** Version of the protocol. */
  v: number,
  /** The id of the cluster. Clients drop what they have cached from another one. */
  cluster: string,
  /** The restore generation: it grows when the cluster is restored from a backup, and clients drop their cache. */
  epoch: number,
  /** The gateway's name. */
  gateway: string,
  /** Clients send a frame at least this often. */
  heartbeat_ms: number,
  /** Maximum bytes of a frame. */
  max_frame: number,
  /** Maximum bytes of a message. */
  max_message: number,
  /** Maximum number of unanswered requests. */
  max_inflight: number,
  /** The slot up to which this gateway has followed the log. */
  head_slot: Slot,
  /** How many messages per million the client should trace, with a sampled `traceparent`. Absent: none. */
  trace_ppm?: number,
  /** Maximum bytes of a file; 0: this gateway accepts none. */
  max_file?: number,
} | {
  "t": "ready",
  user: Me,
  /** The last user event that `rooms` includes. */
  useq: UserSeq,
  rooms: Array<Joined>,
  /** The name of the team. */
  team?: string,
} | {
  "t": "ev",
  room: RoomId,
  ev: Event,
} | {
  "t": "gap",
  room: RoomId,
  /** The first missing event. */
  from: Seq,
  /** The last missing event. */
  to: Seq,
} | {
  "t": "live",
  room: RoomId,
  /** The last event of the replay. */
  head: Seq,
} | {
  "t": "uev",
  useq: UserSeq,
  /** The user joined this room. */
  joined?: Joined,
  /** The user left this room. */
  left?: RoomId,
  /** The user's read marker moved. */
  read?: ReadMarker,
  /** The user's notification settings for a room changed. */
  wishes?: RoomWishes,
  /** The user's name, colour, role or password changed: `GET /me` has the new profile. */
  profile?: boolean,
} | {
  "t": "state",
  cid: Cid,
  state: SendState,
  slot: Slot,
} | {
  "t": "ack",
  cid: Cid,
  room: RoomId,
  /** The number of its event in the room. */
  seq: Seq,
  /** Its number among the room's messages. */
  msg_no: MsgNo,
  slot: Slot,
  /** The leader's clock in milliseconds since 1970. */
  ts: number,
  /** The message had been committed before; these are its first numbers. */
  dup: boolean,
} | {
  "t": "done",
  cid: Cid,
  room: RoomId,
  slot: Slot,
  /** The request had been committed before. */
  dup: boolean,
} | {
  "t": "err",
  /** The `cid` of the request, if the frame had one. */
  ref?: Cid,
  code: ErrorCode,
  /** Text for people. Programs use the code. */
  message: string,
  /** The same request, with the same `cid`, may succeed later. */
  temporary: boolean,
  /** How long to wait before trying again. */
  retry_ms?: number,
} | {
  "t": "lag",
  /** The highest `seq` of each room. */
  rooms: RoomSeqs,
} | {
  "t": "cluster",
} & Cluster | {
  "t": "typing",
  room: RoomId,
  person: Person,
} | {
  "t": "presence",
  people: Array<PersonPresence>,
} | {
  "t": "pong",
  /** Copied from the `ping`. */
  n: number,
  /** The slot up to which this gateway has followed the log. */
  head_slot: Slot,
} | {
  "t": "bye",
  reason: ByeReason,
  /** When to reconnect, to any gateway. */
  after_ms: number,
};
