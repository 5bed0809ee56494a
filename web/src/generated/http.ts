// Generated from services/gateway/src/frames.rs; do not edit.
// UPDATE=1 cargo test -p gateway typescript

import type {
  AccountRole,
  Cid,
  ErrorCode,
  Event,
  File,
  FileId,
  Joined,
  Me,
  MsgNo,
  NodeId,
  Person,
  PersonEntry,
  RoomId,
  RoomSummary,
  Seq,
  Slot,
  TokenScope,
  UserId,
  UserStatus,
} from "./frames.ts";

/** A password in clear text. `Debug` does not print it, so that it cannot get into a log. */
export type Password = string;

/** Answers `GET /api/v1/slots/{slot}`: which replicas hold this entry of the log. */
export type SlotAnswer = {
  slot: Slot,
  /** One per replica, sorted by node. */
  copies: Array<SlotCopy>,
};

/** What one replica has of a slot. */
export type SlotCopy = {
  node: NodeId,
  /** Its display name, such as `r1`. */
  name: string,
  state: CopyState,
  /** The ballot at which it accepted the entry, as `round.node`. */
  ballot?: string,
  /** Its state machine has applied the slot. */
  applied: boolean,
};

/** Whether a replica holds an entry of the log. */
export type CopyState = "here" | "compacted" | "missing" | "silent";

/** `POST /api/v1/demo/{node}`: breaks a replica on purpose. */
export type BreakReplica = {
  fault: DemoFault,
};

/** A fault to inject into a replica. */
export type DemoFault = "kill" | "pause" | "cut_off";

/** `POST /api/v1/sign-up`. */
export type SignUp = {
  cid: Cid,
  name: string,
  /** 32 to 128 random characters. The client creates them with the `cid` and keeps both until the answer arrives: a retry with the same two gets the same session. */
  secret?: string,
  /** At least 8 characters. An account without a password is lost with its last session. */
  password?: Password,
  /** The secret from the link of an invitation. */
  invitation?: string,
};

/** `POST /api/v1/sign-in`. */
export type SignIn = {
  cid: Cid,
  name: string,
  password: Password,
  /** As in `SignUp`. */
  secret?: string,
};

/** `PATCH /api/v1/me`. Missing fields stay unchanged. */
export type ChangeMe = {
  cid: Cid,
  name?: string,
  /** 0 to 12, as in `Me`. */
  colour?: number,
  /** An empty one removes the status. */
  status?: UserStatus,
};

/** A user's preferences for all notifications. */
export type NotificationPreferences = {
  /** No notifications before this time, in milliseconds since 1970. */
  paused_until_ms: number,
  /** No notifications from this minute of each day … */
  quiet_from: number,
  /** … until this one. The same for both: there is no such time. */
  quiet_until: number,
  /** Of these minutes, such as `Europe/Berlin`. */
  time_zone: string,
  /** Messages with one of these words notify like mentions. */
  keywords: Array<string>,
  /** Notifications do not show who wrote what. */
  hide_text: boolean,
};

/** Answers `GET /api/v1/me/notifications`. */
export type NotificationsAnswer = {
  preferences: NotificationPreferences,
  /** For `PushManager.subscribe`; left out if this gateway cannot reach push services. */
  push_key?: string,
  /** Whether this session's browser receives notifications. */
  subscribed: boolean,
  /** Gets mails about unread messages. */
  email?: string,
  /** Whether this chat sends mails. */
  can_mail: boolean,
};

/** `PUT /api/v1/me/notifications`. */
export type ChangeNotifications = {
  cid: Cid,
  preferences: NotificationPreferences,
};

/** `PUT /api/v1/me/push`: a `PushSubscription` as browsers write it. */
export type SubscribePush = {
  cid: Cid,
  endpoint: string,
  keys: PushKeys,
};

/** In base64url. */
export type PushKeys = {
  p256dh: string,
  auth: string,
};

/** `PUT /api/v1/me/email`. */
export type SetEmail = {
  email: string,
  /** Of the mails: `en` or `de`. */
  language: string,
};

/** `POST /api/v1/hooks`. */
export type CreateHook = {
  cid: Cid,
  /** Of the bot that posts the messages. */
  name: string,
  /** 32 to 128 random characters, the end of the webhook's address. Only its hash is stored. */
  secret: string,
  room: RoomId,
  /** Whether its messages may notify everyone in the room. */
  calls_room: boolean,
};

/** Answers `POST /api/v1/hooks`. */
export type HookAnswer = {
  id: UserId,
};

/** Answers `GET /api/v1/hooks`. */
export type HooksAnswer = {
  /** The newest first. */
  hooks: Array<HookEntry>,
};

export type HookEntry = {
  /** The account of its bot. */
  id: UserId,
  name: string,
  /** Left out for a private room that the caller is not in. */
  room?: RoomId,
  room_name: string,
  calls_room: boolean,
  created_by: string,
  created_ms: number,
  /** It does not work, because its creator or its bot has lost a right that it needs. */
  suspended?: boolean,
};

/** `POST /api/v1/outgoing-hooks`: a slash command, or a webhook for the messages of a room. */
export type CreateOutgoingHook = {
  cid: Cid,
  /** Of the bot that posts the answers. */
  name: string,
  /** Where the program receives requests. */
  url: string,
  /** 16 to 128 characters that sign the requests: new ones, or those that the program knows already. */
  secret: string,
  /** The slash command. Either this or `room`. */
  command?: string,
  /** What the command does. */
  description: string,
  /** Whose messages are sent. */
  room?: RoomId,
  /** Only messages that begin with one of these words; empty: all. */
  words: Array<string>,
};

/** Answers `GET /api/v1/outgoing-hooks`. */
export type OutgoingHooksAnswer = {
  /** The newest first. */
  hooks: Array<OutgoingHookEntry>,
};

/** A slash command or an outgoing webhook. */
export type OutgoingHookEntry = {
  /** The account of its bot. */
  id: UserId,
  name: string,
  url: string,
  command?: string,
  description: string,
  /** Left out for a command, and for a private room that the caller is not in. */
  room?: RoomId,
  room_name: string,
  words: Array<string>,
  created_by: string,
  created_ms: number,
  /** It does not work, because its creator or its bot has lost a right that it needs. */
  suspended?: boolean,
};

/** Answers `GET /api/v1/commands`. */
export type CommandsAnswer = {
  /** In the order of their names. */
  commands: Array<CommandEntry>,
};

/** A slash command of another program. */
export type CommandEntry = {
  /** Without the slash. */
  name: string,
  description: string,
};

/** `POST /api/v1/rooms/{room}/commands`. */
export type RunCommand = {
  /** As typed: `/deploy web`. */
  text: string,
};

/** Answers `POST /api/v1/rooms/{room}/commands` with what the caller alone sees. */
export type CommandAnswer = {
  /** Of the program. */
  name: string,
  /** The emoji that it shows as its picture. */
  emoji?: string,
  /** Left out if there is nothing to show: the program posted its answer, or has none. */
  text?: string,
  /** Why `text` was not posted, although it is for everyone in the room. */
  not_posted?: ErrorCode,
  /** Why there is no answer. */
  failure?: ProgramFailure,
  /** The HTTP status of a refusal. */
  status?: number,
};

/** How a program failed to answer. */
export type ProgramFailure = "unreachable" | "timed_out" | "refused" | "unreadable";

/** What an entry of the audit log is about. */
export type AuditAction = "signed_up" | "signed_in" | "password_changed" | "password_reset" | "role_changed" | "deactivated" | "reactivated" | "settings_changed" | "invitation_created" | "invitation_revoked" | "hook_created" | "hook_deleted" | "bot_created" | "token_created" | "token_revoked" | "room_archived" | "room_restored" | "member_removed" | "message_removed" | "other";

export type AuditEntry = {
  id: string,
  /** Milliseconds since 1970. */
  ts: number,
  /** Who did it, with the name of today. */
  author: Person,
  action: AuditAction,
  /** The account that it concerned. */
  user?: Person,
  /** Left out for a private room that the caller is not in. */
  room?: RoomId,
  /** Empty for a private room that the caller is not in, and left out without a room. */
  room_name?: string,
  /** The role that was granted. */
  role?: AccountRole,
  /** The IP address of the client. Left out if it is unknown. */
  address?: string,
};

/** Answers `GET /api/v1/audit`. */
export type AuditAnswer = {
  /** The newest first. Can be empty although there are older ones. */
  entries: Array<AuditEntry>,
  /** The `before` of the next page. Left out at the end of the log. */
  next?: string,
};

export type AccountStorage = {
  id: UserId,
  name: string,
  used: number,
};

/** Answers `GET /api/v1/storage`. Sizes are in bytes; a limit that is left out does not exist. */
export type StorageAnswer = {
  /** Of all files, uploads included. */
  used: number,
  /** The limit for all files. */
  limit?: number,
  /** The limit for the files of an account. */
  account_limit?: number,
  /** The limit for a file; 0: no files can be sent. */
  file_limit: number,
  /** The accounts that use most, at most 100. */
  accounts: Array<AccountStorage>,
};

/** An active bot with an access token. */
export type BotEntry = {
  id: UserId,
  name: string,
  created_ms: number,
  /** As in `SessionEntry`. */
  used_ms?: number,
};

/** Answers `GET /api/v1/bots`. */
export type BotsAnswer = {
  bots: Array<BotEntry>,
};

/** `POST /api/v1/reminders`. */
export type AddReminder = {
  cid: Cid,
  /** Milliseconds since 1970. */
  at_ms: number,
  text: string,
};

/** Answers `GET /api/v1/reminders`. */
export type RemindersAnswer = {
  /** The next one first. */
  reminders: Array<ReminderEntry>,
};

export type ReminderEntry = {
  id: string,
  at_ms: number,
  text: string,
};

/** `POST /api/v1/me/password`. */
export type ChangePassword = {
  cid: Cid,
  /** The current password, if the account has one. */
  current?: Password,
  /** The new password. */
  password: Password,
};

/** `POST /api/v1/me/deactivate`. */
export type Deactivate = {
  cid: Cid,
  /** The current password, if the account has one. */
  current?: Password,
};

/** `POST /api/v1/me/tokens`. */
export type CreateToken = {
  cid: Cid,
  /** What it is for. */
  name: string,
  /** 32 to 128 random characters. A repeated request gets the same token. */
  secret: string,
  scope: TokenScope,
  /** Milliseconds since 1970; without it, the token never ends. */
  until_ms?: number,
};

/** `POST /api/v1/bots`. */
export type CreateBot = {
  cid: Cid,
  name: string,
  /** As in `CreateToken`. */
  secret: string,
};

/** Answers `POST /api/v1/me/tokens` and `POST /api/v1/bots`. The token is not shown again. */
export type TokenAnswer = {
  token: string,
};

/** An entry in the user's list of sessions. */
export type SessionEntry = {
  /** The id for `DELETE /api/v1/me/sessions/{id}`. It cannot be used to sign in. */
  id: string,
  /** The leader's clock in milliseconds since 1970. */
  created_ms: number,
  /** Browser and system, such as `Firefox, Linux`; may be empty. */
  device: string,
  /** It is the session of this request. */
  current: boolean,
  /** Only for access tokens. */
  scope?: TokenScope,
  /** When an access token ends, in milliseconds since 1970; 0: never. */
  until_ms?: number,
  /** When an access token was last used, with a delay of some minutes; left out if it never was. */
  used_ms?: number,
};

/** Answers `GET /api/v1/me/sessions`. */
export type SessionsAnswer = {
  /** Newest first. */
  sessions: Array<SessionEntry>,
};

/** Answers `GET /api/v1/people`. */
export type PeopleAnswer = {
  /** Sorted by id. */
  people: Array<PersonEntry>,
};

/** `PATCH /api/v1/people/{id}`, with either `role` or `active`. */
export type ChangePerson = {
  cid: Cid,
  role?: AccountRole,
  /** `false` deactivates the account, `true` reactivates it. */
  active?: boolean,
};

/** `POST /api/v1/people/{id}/password`: replaces a forgotten password. */
export type ResetPassword = {
  cid: Cid,
  /** The new password, which the caller passes on to the user. */
  password: Password,
};

/** Who can sign up. */
export type SignUpMode = "open" | "invitation" | "closed";

/** Answers `GET /api/v1/settings`. */
export type SettingsAnswer = {
  sign_up: SignUpMode,
  /** There are accounts. The first one becomes the owner. */
  has_accounts: boolean,
  /** The name of the team. */
  team?: string,
};

/** `PATCH /api/v1/settings`. At least one setting; absent ones stay. */
export type ChangeSettings = {
  cid: Cid,
  sign_up?: SignUpMode,
  /** The name of the team: 1 to 64 characters, or empty for none. */
  team?: string,
};

/** `POST /api/v1/invitations`. */
export type CreateInvitation = {
  cid: Cid,
  /** 32 to 128 random characters, created by the client. The link is `#/invitation/SECRET`. */
  secret: string,
  /** How many accounts can be created with it: 1 to 1000. */
  uses: number,
  /** The role of these accounts: member or guest. */
  role: AccountRole,
  /** A room that they join. The caller must be a member. */
  room?: RoomId,
};

/** Answers `POST /api/v1/invitations`. */
export type InvitationAnswer = {
  /** The id for `DELETE /api/v1/invitations/{id}`. */
  id: number,
};

/** An invitation that is still valid. */
export type InvitationEntry = {
  id: number,
  /** The name of the user who created it. */
  created_by: string,
  /** The leader's clock in milliseconds since 1970. */
  created_ms: number,
  /** How many accounts can still be created with it. */
  uses_left: number,
  /** The role of these accounts. */
  role: AccountRole,
  /** The room that they join. */
  room?: RoomId,
};

/** Answers `GET /api/v1/invitations`. */
export type InvitationsAnswer = {
  /** Newest first. */
  invitations: Array<InvitationEntry>,
};

/** Answers `sign-up`, `sign-in` and `me`. */
export type MeAnswer = {
  user: Me,
};

/** Answers `GET /api/v1/rooms`. */
export type RoomsAnswer = {
  /** Sorted by name. */
  rooms: Array<RoomSummary>,
};

/** Answers `GET /api/v1/rooms/{room}/events`. */
export type EventsAnswer = {
  /** Ascending, without gaps. */
  events: Array<Event>,
  /** The highest `seq` of the room. */
  head: Seq,
  /** The slot at which the replica read this. A client that sends it as `min_slot` from then on gets no older state from any gateway. */
  slot: Slot,
};

/** Answers `GET /api/v1/rooms/{room}/members`. */
export type MembersAnswer = {
  members: Array<Person>,
};

/** Answers `GET /api/v1/rooms/{room}/pins`, `…/messages/{seq}/replies` and `…/messages/{seq}/versions`. */
export type MessagesAnswer = {
  /** Pins: latest first. Replies and versions: ascending. */
  events: Array<Event>,
  more: boolean,
};

/** `POST /api/v1/rooms/{room}/messages`. */
export type NewMessage = {
  /** A retry with the same one posts nothing new. */
  cid: Cid,
  body: string,
  /** The message that it replies to. */
  reply_to: Seq | null,
  /** Complete uploads. */
  files: Array<FileId>,
};

/** Answers `POST /api/v1/rooms/{room}/messages`, as the frame `ack` does. */
export type Posted = {
  seq: Seq,
  msg_no: MsgNo,
  slot: Slot,
  /** The leader's clock in milliseconds since 1970. */
  ts: number,
  dup: boolean,
};

/** Answers `GET /api/v1/unread`. */
export type UnreadAnswer = {
  /** The same as in `ready`, with fresh counts. */
  rooms: Array<Joined>,
};

/** Answers `PUT /api/v1/files/{name}`. */
export type FileAnswer = {
  /** Its `id` belongs into `send`. */
  file: File,
};

export type SnippetPiece = {
  text: string,
  /** This part matches the search. */
  hit?: boolean,
};

/** A message that matches a search. */
export type SearchHit = {
  room: RoomId,
  room_name: string,
  seq: Seq,
  /** The leader's clock in milliseconds since 1970. */
  ts: number,
  author: Person,
  /** The parts of its text around the matches, in order. */
  snippet: Array<SnippetPiece>,
};

/** Answers `GET /api/v1/search`. */
export type SearchAnswer = {
  /** Newest first. */
  hits: Array<SearchHit>,
  /** The `cursor` of the next page, if there is one. */
  next?: number,
  /** The index is behind: the latest messages may be missing. */
  lags: boolean,
};

/** Answers `GET /api/v1/mentions`. */
export type MentionsAnswer = {
  /** Newest first. The mention is the match in the snippet. */
  hits: Array<SearchHit>,
  /** The `cursor` of the next page, if there may be one. */
  next?: number,
};

export type LastReply = {
  seq: Seq,
  /** The leader's clock in milliseconds since 1970. */
  ts: number,
  author: Person,
};

/** A message and its replies. */
export type Thread = {
  room: RoomId,
  room_name: string,
  /** The message that began the thread. */
  message: Event,
  /** The number of replies. */
  replies: number,
  /** The latest reply. */
  last: LastReply,
};

/** Answers `GET /api/v1/threads`. */
export type ThreadsAnswer = {
  /** The one with the latest reply first. */
  threads: Array<Thread>,
  /** The `cursor` of the next page, if there may be one. */
  next?: number,
};

/** An error over HTTP. The fields are those of an `err` frame. */
export type ErrorBody = {
  code: ErrorCode,
  /** Text for people. Programs use the code. */
  message: string,
  /** The same request may succeed later. */
  temporary: boolean,
  /** How long to wait before trying again. */
  retry_ms?: number,
};

/** The body of an HTTP error. */
export type ErrorAnswer = {
  error: ErrorBody,
};

/** Answers `/health/live` and `/health/ready`. */
export type Health = {
  /** `ok` or `unavailable`. */
  status: string,
  /** Why the gateway is unavailable. */
  reason?: string,
};
