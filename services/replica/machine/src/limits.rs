//! The limits of this crate, with their reasons. A few that only one module needs are defined
//! there.
//!
//! Limits on names, messages and counts are part of the state machine: changing one changes what
//! the log means, and needs a new batch version.

pub use proto::limits::*;
pub use proto::versions::BATCH_VERSION_PREVIOUS;

/// The oldest SQLite that this binary accepts. Earlier ones can corrupt a WAL that several connections use
/// (the WAL-reset bug, fixed in 3.51.3).
pub const SQLITE_VERSION_MIN: i32 = 3_051_003;
/// `PRAGMA application_id` of `state.db`: "CBXS".
pub const APPLICATION_ID: i32 = 0x4342_5853;
/// `PRAGMA user_version`: the format that this binary writes.
pub const FORMAT_VERSION: i32 = 27;
/// The format of the first release. Snapshots may have it, too.
pub const FORMAT_VERSION_OLDEST: i32 = 7;
/// The formats of the releases, which are migrated (storage/migrate.rs). All others are rejected.
pub const FORMAT_VERSIONS_RELEASED: [i32; 5] = [FORMAT_VERSION_OLDEST, 14, 20, 23, 26];
/// Rows that a migration moves per transaction: tens of milliseconds, and at most 16 MiB of text.
pub const MIGRATED_ROWS: i64 = 1000;
/// The highest batch version that this binary understands. It writes this version once all voters understand
/// it. rules.rs lists what each version has changed.
pub const BATCH_VERSION: u32 = 15;
/// The batch version of the first release. Its rules apply until the first batch with a higher version.
pub const BATCH_VERSION_OLDEST: u32 = 7;
/// The lag at which the continuous archive counts as behind. The alert in docker/observe uses the
/// same limit.
pub const ARCHIVE_LAG_MS_MAX: u64 = 5 * 60_000;
/// The servers' settings. They and the open problems are in the row that each renewal of the job lease writes.
pub const SERVER_SETTINGS_BYTES_MAX: usize = 64 * 1024;
/// Problems of the cluster that owners can know of at one time. Further ones are not announced.
pub const PROBLEMS_MAX: usize = 100;
/// The kind of a problem, and one or two names or addresses.
pub const PROBLEM_ID_BYTES_MAX: usize = 300;
/// A sentence, which may quote an error.
pub const PROBLEM_SUMMARY_BYTES_MAX: usize = 2000;
/// How far a time may be ahead of the expected one before one of the two is considered wrong.
pub const CLOCK_TOLERANCE_MS: u64 = 60_000;
/// The log's time goes back only by more than this. After a smaller step, it waits for the clock.
pub const CLOCK_STEP_BACK_MS: u64 = 5000;
/// The start of 2020. An earlier time comes from a clock that was never set.
pub const CLOCK_EARLIEST_MS: u64 = 1_577_836_800_000;
/// For how many slots upkeep is paused after it failed and was skipped. Upkeep follows each entry:
/// it erases deleted texts and deletes expired uploads.
pub const UPKEEP_PAUSE_SLOTS: u64 = 10_000;
/// The length at which the error text of a failed step is truncated.
pub const FAILURE_CHARS_MAX: usize = 200;
/// Panics that are remembered across restarts: enough for every step of the largest entry.
pub const PANICS_KEPT_MAX: usize = 2 * paxos::limits::BATCH_COMMANDS_MAX + 3;
/// The version of `RegisterNode` payloads that this binary writes, and the highest that it reads.
pub const REGISTER_NODE_VERSION: u32 = 1;

/// The length of a disk id, which is a UUID.
pub const DISK_ID_BYTES: usize = 16;
/// The longest node address: a host name, a colon and a port.
pub const NODE_ADDRESS_BYTES_MAX: usize = 253 + 1 + 5;
/// Disks that can ever register: one a day for 44 years. The full list fits into one response.
pub const NODES_MAX: usize = 16 * 1024;

/// One user's reactions to a message. It takes 25 users to reach the overall limit per message.
pub const REACTIONS_PER_PERSON_MAX: u64 = 20;
/// Up to this many voters, every vote in a poll emits an event (features/polls/commands.rs).
pub const POLL_LIVE_VOTERS_MAX: u32 = 50;
/// In a larger poll, the pause after each event grows by this much for every voter.
pub const POLL_QUIET_MS_PER_VOTER: u32 = 10;
/// Messages that are waiting for link previews. Queueing another one reads the whole queue.
pub const LINK_PREVIEW_JOBS_MAX: u64 = 1000;
/// One user's share of that queue. It takes 50 users to fill the queue.
pub const LINK_PREVIEW_JOBS_PER_PERSON_MAX: u64 = 20;
/// Messages of one user whose links are fetched at the same time.
pub const LINK_PREVIEW_JOBS_LISTED_PER_PERSON: usize = 3;
/// Once this many previews were removed from a message, it gets no new ones.
pub const LINK_PREVIEWS_REMOVED_MAX: usize = 10;
/// One user's pins in a room: half of the room's limit, so that others can still pin messages.
pub const PINS_PER_PERSON_MAX: u64 = 50;
/// How many `@` signs of a text are checked for a mention. A text with more is probably code or data.
pub const MENTION_CANDIDATES_MAX: usize = 32;
/// Up to this many members, an `@here` or group mention stores one row per member and lists their ids in the
/// event. Larger audiences are stored as bitmaps (mentions/blocks.rs).
pub const CALLED_MEMBERS_MAX: usize = 500;
/// How many users one account's replies can reach per hour with such large mentions. Each recipient becomes a
/// thread follower, which costs a row, so this limit is about a second of work.
pub const FOLLOWERS_PER_HOUR: u32 = 100_000;
/// Accounts that one user can block. Each device loads the whole list.
pub const BLOCKED_MAX: usize = 1000;
/// Custom emoji that one member can add. It takes ten members to reach the team's limit. Admins
/// have no limit of their own.
pub const EMOJI_PER_PERSON_MAX: u64 = 200;
/// Up to batch version 7: the number of words after an `@` that can belong to a name.
pub const MENTION_WORDS_MAX: usize = 8;
/// Accounts that a mention is compared with when their names differ only in accents.
pub const MENTION_NAMESAKES_MAX: i64 = 32;
/// Unread messages that are counted per room; the web app shows "99+".
pub const UNREAD_MAX: u32 = 100;
/// Messages after a read marker that are scanned to count the unread ones: about a millisecond. The
/// user's own messages are not unread, so the count is too low only if the user wrote nearly all of
/// the scanned ones.
pub const UNREAD_MESSAGES_MAX: u32 = 10_000;
/// Threads with unread replies that are listed per room when a client connects.
pub const UNREAD_THREADS_MAX: usize = 50;
/// Unread threads that are marked as read when a user hides a conversation. Each emits an event, and the
/// command emits two more.
pub const HIDDEN_THREADS_MAX: usize = 40;
const _: () = assert!(HIDDEN_THREADS_MAX + 2 <= COMMAND_EFFECTS_MAX);
const _: () = assert!(MARKED_ROOMS_MAX <= COMMAND_EFFECTS_MAX);
/// Rooms, lists and messages that the search for due emails examines for one user.
pub const MAIL_USER_ROWS_MAX: usize = 2_000;
/// Rows after which that search ends a page of results.
pub const MAIL_PAGE_ROWS_MAX: usize = 20_000;
/// Email addresses in one page of that search.
pub const MAIL_PAGE_USERS_MAX: usize = 500;
/// Edits of deleted messages whose texts are erased with each log entry: about 4 ms.
pub const ERASED_EDITS_PER_ENTRY: usize = 256;
/// How long a row of `discarded_texts` is kept. The row tells replicas to wipe a deleted text from
/// their logs, which they do far sooner.
pub const DISCARDS_KEPT_MS: u64 = 24 * 60 * 60 * 1000;
/// Stored answers per author for the commands that dedupe.rs keeps for a limited time. A retry
/// arrives within seconds, and no user changes that many settings meanwhile.
pub const RECENT_ANSWERS_MAX: usize = 64;
/// Events that the search index adds in one batch: about a tenth of a second, for which a search may
/// wait. Each batch becomes a segment, and many small segments cost many merges.
pub const SEARCH_BATCH_EVENTS: i64 = 12_000;
/// Bytes of events after which a search index batch ends. Shutdown waits for the running batch, which is slow
/// when all cores are busy.
pub const SEARCH_BATCH_BYTES: usize = 2 * 1024 * 1024;
/// Memory for the words of a batch. With less, a batch would become several segments.
pub const SEARCH_PENDING_BYTES: i64 = 4 * SEARCH_BATCH_BYTES as i64;
/// FTS5 merges this many segments of one size into one. With SQLite's default of 4, each word is rewritten 50
/// % more often; with a higher number, searches have more segments to read.
pub const SEARCH_MERGED_SEGMENTS: i64 = 8;
/// Pages (16 MiB) in the search index's WAL after which a commit runs a checkpoint. This keeps the index's
/// syncs rare compared with the log's.
pub const SEARCH_CHECKPOINT_PAGES: u32 = 4096;
/// Page cache of the connection that writes the search index.
pub const SEARCH_CACHE_KIB: i64 = 4 * 1024;
/// New events that the search index adds to its backlog in one step.
pub const SEARCH_LISTED_EVENTS: i64 = 200_000;
/// Rooms or authors that one query of the search index can filter by. Each costs a lookup in the
/// table of every 12-day period, so beyond this number it is cheaper to check each match.
pub const SEARCH_MARKS_MAX: usize = 512;
/// Such a lookup costs about as much as checking this many candidates.
pub const SEARCH_CHECKS_PER_LOOKUP: usize = 2;
/// A prefix costs about as much as this many lookups.
pub const SEARCH_LOOKUPS_PER_PREFIX: usize = 16;
/// Candidates that a search discards before it adds another condition to its index query.
pub const SEARCH_REJECTED_MAX: usize = 100;
/// The newest matches that a search sorts by relevance. Later pages rank the next ones.
pub const SEARCH_RANKED_MATCHES: usize = 500;
/// Messages in one page of search results.
pub const SEARCH_HITS_MAX: usize = 50;
/// Characters of the message that are shown around a match: three lines of the search panel.
pub const SEARCH_SNIPPET_CHARS: usize = 160;
/// Mentions or threads that are examined for one page of results: some milliseconds. Most pages
/// examine only a few more than they show.
pub const PAGE_EXAMINED_MAX: usize = 1000;
/// Users that a partial name in `with:` can select. Each costs a lookup for every examined message.
pub const SEARCH_PEOPLE_MAX: usize = 16;
/// After discarding this many candidates, a `with:` search lists the named user's threads instead.
pub const SEARCH_WITH_REJECTED_MAX: usize = 500;
/// A `with:` search lists threads only if the person has written fewer messages than this.
pub const SEARCH_AUTHOR_MESSAGES_MAX: usize = 20_000;
/// A `with:` search lists threads only if they contain fewer messages than this in total.
pub const SEARCH_THREAD_MESSAGES_MAX: usize = 100_000;
/// Uploads per account that are not attached to a message yet.
pub const UPLOADS_MAX: u64 = 100;
/// How long an upload can wait for its message. Long enough for a night without a network.
pub const UPLOAD_KEPT_MS: u64 = 24 * 60 * 60 * 1000;
/// Expired uploads that are deleted with each log entry.
pub const UPLOADS_EXPIRED_PER_ENTRY: i64 = 4;
/// Combining marks per letter of a name. No script needs more; further marks only overlap nearby lines.
pub const MARKS_PER_LETTER_MAX: usize = 4;
/// The length of a cid, which is a UUID.
pub const CID_BYTES: usize = 16;
/// A younger cid cannot be from before a repair, which saves most messages a lookup.
pub const FRESH_CID_MS: u64 = 500;
/// The length of a token hash, which is SHA-256.
pub const TOKEN_HASH_BYTES: usize = 32;

/// The longest password hash. An argon2id PHC string has about 100 bytes.
pub const PASSWORD_BYTES_MAX: usize = 256;
/// The length of a session's device name, which the list of sessions shows.
pub const DEVICE_BYTES_MAX: usize = 64;
/// Sessions per account: more devices than anyone uses. A further sign-in revokes the oldest session.
pub const SESSIONS_MAX: i64 = 64;
/// How long a session may make sensitive changes after its user has authenticated.
pub const CONFIRMED_FOR_MS: u64 = 10 * 60 * 1000;
/// Wrong authenticator app codes after which the account's codes are locked for a while.
pub const WRONG_CODES_PER_LOCK: u32 = 5;
/// The duration of the first lockout. Each further lockout is twice as long.
pub const FIRST_LOCK_MS: u64 = 60 * 1000;
/// The longest lockout. It allows 30 guesses a day, each with a chance of three in a million.
pub const LOCK_MS_MAX: u64 = 4 * 60 * 60 * 1000;
/// The length of an authenticator app's key. RFC 4226 asks for at least 128 bits.
pub const TOTP_SECRET_BYTES: std::ops::RangeInclusive<usize> = 16..=64;
/// The size limit for each of a passkey's id, key and state. An RSA key can have 16,384 bits.
pub const PASSKEY_PART_BYTES_MAX: usize = 2 * 1024 + 64;
/// Sign-in cookies and links whose hashes an account keeps (sign_in/tickets.rs). A further one
/// invalidates the oldest.
pub const TICKETS_MAX: usize = 32;
/// Nonces (single-use challenges) in one `Proof`, a gateway's report of the credentials that it has
/// verified.
pub const NONCES_MAX: usize = 4;
/// How far in the future a nonce may expire. Nonces last minutes; the rest allows for clock skew.
pub const NONCE_MS_MAX: u64 = 24 * 60 * 60 * 1000;
/// How long an emailed password reset link is valid. The user is waiting for it, so an hour is enough.
pub const MAILED_LINK_MS: u64 = 60 * 60 * 1000;
/// Valid emailed links per account. This also limits the emails that anonymous requests can trigger.
pub const MAILED_LINKS_MAX: i64 = 3;
/// How long the link that creates the first owner is valid.
pub const SETUP_LINK_MS: u64 = 7 * 24 * 60 * 60 * 1000;
/// How long a password link from an admin or operator is valid: long enough for a weekend.
pub const HANDED_LINK_MS: u64 = 3 * 24 * 60 * 60 * 1000;
/// Numeric suffixes that are tried when a name is taken.
pub const NAME_NUMBERS_TRIED: u64 = 50;
pub const INVITATIONS_LISTED_MAX: usize = 1000;

/// The most events that one command can emit. The worst case is a password change: it revokes the tokens of
/// all bots that one access token created, with an event each, and emits two events itself.
pub const COMMAND_EFFECTS_MAX: usize = (TOKENS_PER_PERSON_MAX as usize - 1) + 2;

/// Rooms whose membership can follow one user group. A change of the group marks each of them for a
/// sync.
pub const ROOMS_PER_GROUP_MAX: i64 = 100;

/// Rooms that one command syncs with their groups: a few milliseconds.
pub const SYNCED_ROOMS_MAX: i64 = 25;

/// Messages that one step of retention deletes: some tens of milliseconds.
pub const EXPIRED_MESSAGES_MAX: usize = 500;

/// Deleted files after which a retention step ends, because each file may have thousands of chunks.
pub const EXPIRED_FILES_MAX: usize = 20;

/// Events after which a step of packing ends: some tens of milliseconds. Packing moves the events
/// of expired threads into blocks (packed_events.rs). A larger thread is not packed.
pub const PACKED_EVENTS_MAX: usize = 3_000;

/// How many `reply_to` links packing follows to find a thread's first message. Through the API, a
/// reply can answer another reply.
pub const PACKED_DEPTH_MAX: usize = 8;

/// How long an expired message keeps its row before it can be packed.
pub const PACK_AFTER_MS: u64 = 60 * 60 * 1000;

/// The part of `state.db` that one step of freeing disk space examines.
pub const PUNCHED_BYTES_MAX: usize = 4 << 20;

/// Rooms that one query of the retention job examines: some tens of milliseconds.
pub const RETENTION_ROOMS_PAGE: usize = 2_000;

/// Rooms without a policy of their own in which a preview counts messages: under a second.
pub const RETENTION_COUNTED_ROOMS_MAX: usize = 50_000;

/// Events that one step of an account's erasure or of packing scans: about ten milliseconds.
pub const ERASURE_EVENTS_MAX: usize = 20_000;

/// Former names, and rooms, that one erasure step visits. A direct room costs about a dozen rows.
pub const ERASED_NAMES_MAX: usize = 200;

/// Messages that a preview of retention counts: about a tenth of a second.
pub const RETENTION_COUNTED_MAX: usize = 200_000;

/// Rooms without their own policy that a retention preview lists: at most about 1 MiB.
pub const RETENTION_LISTED_MAX: usize = 1000;

/// Deleted rooms that one step marks or visits. Marking a direct room costs about two dozen rows.
pub const DELETED_ROOMS_MAX: usize = 100;

/// Room ids among which one step looks for the rooms of an erased account: a few milliseconds.
pub const PURGE_EXAMINED_MAX: i64 = 20_000;

/// Messages that are examined for one page of an export.
pub const EXPORTED_MESSAGES_MAX: usize = 1000;

/// The latest renames of a room that an export of selected messages lists.
pub const EXPORTED_RENAMES_MAX: i64 = 100;

/// Index entries that are scanned for one page of an export of one account's messages: some
/// milliseconds.
pub const EXPORT_SEARCHED_MAX: usize = 50_000;

/// Events in one page of history: more than any client requests at once.
pub const HISTORY_EVENTS_MAX: usize = 500;
/// Replies that one page of history skips. Only their index is read: about a millisecond.
pub const SKIPPED_REPLIES_MAX: usize = 5_000;
/// Bytes of events after which a response ends early: half of gRPC's default limit of 4 MiB, so
/// that one more event of the largest kind and the framing fit.
pub const PAGE_BYTES_MAX: usize = 2 * 1024 * 1024;
/// Rooms in one page of the room list. With the longest names and topics, the page stays below a
/// gateway's limit of 16 MiB.
pub const ROOMS_LISTED_MAX: usize = 10_000;
/// Members in one response. With names of ordinary length, 50,000 stay below gRPC's size limit.
pub const MEMBERS_LISTED_MAX: usize = 50_000;

/// Rows in each of the caches of accounts, rooms and memberships: a few MiB. A
/// cache that exceeds the limit is cleared, which costs one lookup per row.
pub const CACHED_ROWS_MAX: usize = 32_768;
/// Cached prepared statements per connection: more than the crate has (query_plans.rs checks this). Only
/// statements that were used take memory.
pub const STATEMENTS_CACHED_MAX: usize = 1024;
/// SQLite's page size. For message rows, 8 KiB is 15 % faster than 4 KiB.
pub const SQLITE_PAGE_BYTES: u32 = 8 * 1024;
/// Page cache of the connection that writes the state. A transaction that changes more pages spills
/// to the WAL early. Most fit, because they append to only a few pages per table and one page per
/// busy room.
pub const SQLITE_CACHE_KIB: i64 = 16 * 1024;
/// Pages (32 MiB) in the WAL after which [`crate::Flusher`] runs a checkpoint while commits continue. Several
/// hundred thousand messages share the syncs of one checkpoint.
pub const CHECKPOINT_PAGES: u32 = 4096;
/// Pages in the WAL after which a commit runs the checkpoint itself. At this point the disk is not keeping
/// up, so clients have to wait.
pub const CHECKPOINT_PAGES_MAX: u32 = 4 * CHECKPOINT_PAGES;
/// How often a checkpoint repeats, at most, to copy what was committed during its previous round.
pub const CHECKPOINT_ROUNDS_MAX: u32 = 8;
/// Bytes of the WAL that stay on disk after a checkpoint: twice its usual size. It grows further
/// while a snapshot is created, and shrinks again afterwards.
pub const WAL_BYTES_KEPT: u32 = 2 * CHECKPOINT_PAGES * SQLITE_PAGE_BYTES;
/// How long a connection waits for a lock that another holds briefly, for recovery or a checkpoint.
pub const BUSY_TIMEOUT_MS: u64 = 5_000;

/// The version of snapshot manifests that this binary writes and reads.
pub const MANIFEST_VERSION: u32 = 1;
/// The size limit for small files with a checksum, such as manifests. The largest is the list of panics.
pub const CHECKED_FILE_BYTES_MAX: u64 = 2 * 1024 * 1024;
/// The largest snapshot that a manifest may describe. No replica has a larger disk.
pub const SNAPSHOT_BYTES_MAX: u64 = 1 << 40;
/// The size of a snapshot chunk: a quarter of gRPC's default limit, and small enough not to delay other
/// messages on a slow connection.
pub const CHUNK_BYTES_MAX: usize = 1024 * 1024;
/// How often the copy of a snapshot is synced while it is being written.
pub const SNAPSHOT_SYNC_INTERVAL: std::time::Duration = std::time::Duration::from_millis(50);
/// A snapshot download is synced after this many bytes, so a crash loses no more than that. The
/// data and the progress file are synced each time.
pub const RECEIVED_SYNC_BYTES: u64 = 16 * 1024 * 1024;

const _: () = assert!(
    (DEFAULT_ROOMS_MAX + 2) * 2 <= COMMAND_EFFECTS_MAX,
    "a sign-up emits two events for `general`, its invitation's room and each default room"
);
const _: () = assert!(
    DIRECT_MEMBERS_MAX < COMMAND_EFFECTS_MAX,
    "a new direct room emits `created`, and `joined` for each member"
);
const _: () = assert!(
    CHUNK_BYTES_MAX as u64 <= RECEIVED_SYNC_BYTES,
    "a sync covers several chunks"
);
const _: () = assert!(
    MESSAGE_BYTES_MAX * 4 <= paxos::limits::BATCH_BYTES_MAX,
    "several of the largest messages fit into a slot"
);
const _: () = assert!(
    (2 * MESSAGE_BYTES_MAX + BLOCKS_BYTES_MAX) * 2 <= paxos::limits::BATCH_BYTES_MAX,
    "the largest piece of a stream fits into a slot, with its edit"
);
const _: () = assert!(
    (MESSAGE_BYTES_MAX + BLOCKS_BYTES_MAX) * 2 <= PAGE_BYTES_MAX,
    "an event fits into a page, with the message that it changes"
);
const _: () = assert!(
    FILE_BYTES_MAX <= (FILE_CHUNKS_MAX * FILE_CHUNK_BYTES_MAX) as u64,
    "the largest file fits"
);

/// The length of an image's placeholder (<https://blurha.sh>). A hash with 5 × 5 components has 54
/// bytes.
pub const BLURHASH_BYTES_MAX: usize = 64;

pub const PUSH_KEY_BYTES: usize = 65;
pub const PUSH_SECRET_BYTES: usize = 16;
/// The length of the cluster's private key for push notifications, in PKCS #8.
pub const PUSH_PRIVATE_KEY_BYTES_MAX: usize = 256;
/// How long a gateway's claim on sending notifications lasts before another gateway can take over.
pub const NOTIFICATIONS_CLAIM_MS: u64 = 6_000;
/// Events that one query examines for notifications. The next constant limits the notifications it returns.
pub const NOTIFICATION_EVENTS_MAX: usize = 1000;
pub const NOTIFICATIONS_LISTED_MAX: usize = 500;
/// A page of notifications ends after this much message text. Searching a full page of long messages for
/// keywords would exceed the read timeout, and every retry would start at the same message.
pub const NOTIFICATION_TEXT_BYTES_MAX: usize = 128 * 1024;
/// Characters of a message that a notification quotes. Push services accept 4096 bytes, some only 2700.
pub const NOTIFICATION_TEXT_CHARS: usize = 200;

/// A user's access tokens, including the tokens of bots that were created with them. They are listed in one
/// response with the sessions, and one command may revoke them all.
pub const TOKENS_PER_PERSON_MAX: i64 = 50;

/// Reminders of a user that are not sent yet.
pub const REMINDERS_PER_PERSON_MAX: i64 = 100;
/// The due reminders, or scheduled messages, that the job sends before it reads again.
pub const DUE_BATCH_MAX: usize = 100;
/// One user's share of that batch. Anything that becomes due meanwhile waits until the batch ends.
pub const DUE_BATCH_PER_PERSON_MAX: usize = 10;
/// Saved messages per user. They are listed in one response.
pub const SAVED_PER_PERSON_MAX: usize = 500;
/// [`SCHEDULED_AHEAD_DAYS_MAX`] in milliseconds.
pub const SCHEDULED_AHEAD_MS_MAX: u64 = SCHEDULED_AHEAD_DAYS_MAX * 24 * 60 * 60 * 1000;

/// Incoming webhooks. They are listed in one response.
pub const HOOKS_MAX: i64 = 1000;
/// Incoming webhooks that one room manager can add. Admins have no limit of their own.
pub const HOOKS_PER_MANAGER_MAX: i64 = 20;
const _: () = assert!(ADDED_MEMBERS_MAX * 2 <= COMMAND_EFFECTS_MAX);
/// Slash commands and outgoing webhooks. Gateways read them after each message.
pub const OUTGOING_HOOKS_MAX: i64 = 100;
/// How long a gateway may claim the deliveries of a webhook. It renews the claim while it waits to retry.
pub const DELIVERY_CLAIM_MS_MAX: u32 = 60_000;
/// How long the single-use ticket for opening a bot's socket is valid. Clients connect immediately.
pub const BOT_TICKET_MS: u64 = 60_000;
/// Unused socket tickets per bot. Slack allows the same number of sockets.
pub const BOT_TICKETS_MAX: usize = 10;
/// How long an OAuth authorization code is valid, as in Slack.
pub const BOT_CONSENT_MS: u64 = 10 * 60_000;
/// Unused authorization codes per bot. They are part of the bot's row, which is rewritten often.
pub const BOT_CONSENTS_MAX: usize = 5;
/// The scopes of a consent. All supported scopes together are shorter.
pub const BOT_SCOPE_BYTES_MAX: usize = 1024;
/// Unsupported API methods that are recorded per bot and shown to admins.
pub const BOT_UNKNOWN_METHODS_MAX: usize = 20;
/// Events or messages that are examined for one page of a bot's query: tens of milliseconds at most.
pub const BOT_EXAMINED_MAX: usize = 5000;
/// The newest files that a list of shared files examines.
pub const BOT_FILES_EXAMINED_MAX: usize = 10_000;
/// The length of the random id that identifies a gateway process as the lease holder.
pub const LEASE_HOLDER_BYTES: usize = 16;
/// The longest lease, and so the longest that jobs wait when the lease holder dies.
pub const LEASE_MS_MAX: u32 = 60_000;
/// Progress reports in one lease renewal. Each updates one row.
pub const JOB_PROGRESS_MAX: usize = 1000;
/// The highest number that a job kind can have, and so the most results in one lease renewal.
pub const JOB_KINDS_MAX: usize = 16;
/// The length of a job's last error: some lines of a server's response.
pub const JOB_ERROR_CHARS_MAX: usize = 500;
/// How long the audit log keeps its entries: a year.
pub const AUDIT_KEPT_MS: u64 = 365 * 24 * 60 * 60 * 1000;
/// For this long, one audit entry stands for all lists of private rooms that an admin reads.
pub const AUDIT_REPEAT_MS: u64 = 10 * 60 * 1000;
/// The former names of an erased account that a legal hold keeps. Each exported message repeats them.
pub const HELD_NAMES_MAX: usize = 20;
/// A guest's end date is at most 100 years ahead, so that every client can show it.
pub const GUEST_END_MS_MAX: u64 = 100 * 366 * 24 * 60 * 60 * 1000;
/// Old entries that are deleted with each new one.
pub const AUDIT_DELETED_PER_ENTRY: i64 = 4;
pub const AUDIT_LISTED_MAX: usize = 200;
/// Accounts in the list of top storage users. The others are too small to matter when freeing space.
pub const STORAGE_LISTED_MAX: i64 = 100;
/// The length of a client's IP address: enough for IPv6 with a zone id.
pub const ADDRESS_BYTES_MAX: usize = 64;
const _: () = assert!(
    IMPORT_EVENTS_MAX <= COMMAND_EFFECTS_MAX,
    "the events of a step of an import can be numbered"
);

/// Lines in a list of lost data, which `status`, `verify`, `backup` and `restore` print.
pub const LOSS_LINES_MAX: usize = 100;
