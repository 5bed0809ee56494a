//! The gateway's limits, each with its reason. Sign-in, Slack, MCP and images have their own
//! `limits.rs`. docs/protocol.md, section 4, lists the limits that clients notice.

pub(crate) mod user_limiter;

pub mod overload;
pub mod quota;
pub mod shares;
pub mod token_bucket;

use std::collections::HashMap;
use std::hash::Hash;
use std::time::Duration;

use crate::jobs::Pace;

pub use frames::limits::{EMOJI_BYTES_MAX, MESSAGE_BYTES_MAX};
pub(crate) use frames::limits::{
    PASSWORD_BYTES_MAX, PASSWORD_CHARS_MIN, PERSON_NAME_CHARS_MAX, SECRET_CHARS,
};

/// Removes unused entries whenever a map would grow, which takes constant time per insertion on average.
fn prune<K: Eq + Hash, V>(map: &mut HashMap<K, V>, mut is_used: impl FnMut(&mut V) -> bool) {
    if map.len() == map.capacity() {
        map.retain(|_, value| is_used(value));
        map.reserve(map.len());
    }
}

/// A frame from a client. It is larger than a message, since JSON may write a character as
/// `\u0000`.
pub(crate) const FRAME_BYTES_MAX: usize = 64 * 1024;
/// The text in the search field.
pub const SEARCH_CHARS_MAX: usize = 256;
pub const SEARCH_PAGE_MAX: u32 = 50;
pub const SEARCH_PAGE_DEFAULT: u32 = 20;
pub(crate) const ROOM_NAME_CHARS_MAX: usize = 64;

/// Passwords that wait for a thread. At 25 ms each, the last one waits for a second.
pub(crate) const PASSWORDS_WAITING_MAX: usize = 64;
/// Threads that hash passwords, however many cores there are. Each needs the memory of a hash, 19
/// MiB by default, and eight hash 300 passwords per second.
pub(crate) const PASSWORD_WORKERS_MAX: usize = 8;
/// How long that memory waits for the next password. New pages cost a good part of a hash, which
/// matters only when many users sign in at once.
pub(crate) const PASSWORD_MEMORY_KEPT_FOR: Duration = Duration::from_secs(1);
/// Accounts and addresses with a token bucket. All of them take a few MiB.
pub(crate) const RATE_LIMITER_KEYS_MAX: usize = 20_000;
/// Limits per address are this many times higher for a trusted proxy that does not name its
/// clients. One user behind it must not lock out all others at once, but guessing passwords must
/// still hit a limit.
pub(crate) const SHARED_ADDRESS_FACTOR: u32 = 10;
/// Between two warnings about the same problem.
pub(crate) const WARNING_INTERVAL: Duration = Duration::from_secs(10 * 60);
/// The name of a session's device, in ASCII.
pub(crate) const DEVICE_BYTES_MAX: usize = 64;

/// Unanswered requests per connection. The page has at most one message per room in flight.
pub(crate) const IN_FLIGHT_MAX: usize = 16;
/// Frames that wait for a slow client.
pub(crate) const OUTBOX_FRAMES_MAX: usize = 512;
/// Bytes that wait for a slow client. If all of 10,000 clients stop reading, this is 10 GB, until
/// they lag and their events are dropped.
pub(crate) const OUTBOX_BYTES_MAX: usize = 1024 * 1024;
/// Frames that are written in one system call.
pub(crate) const FLUSH_FRAMES_MAX: usize = 64;
/// Bytes that are written in one system call. tungstenite keeps a buffer of this size per
/// connection, so it determines what an idle connection costs.
pub(crate) const FLUSH_BYTES_MAX: usize = 8 * 1024;
/// tungstenite allocates this buffer for every connection, and fills it with zeros before each
/// attempt to read. Few frames of clients are larger.
pub const SOCKET_READ_BUFFER_BYTES: usize = 2 * 1024;
/// An empty queue for a client keeps the memory for this many frames, so that a message allocates none.
pub(crate) const OUTBOX_FRAMES_KEPT: usize = 8;
/// A queue that has not been empty for this long is a backlog, which a deletion or a removal discards.
pub(crate) const OUTBOX_BACKLOG_AFTER: Duration = Duration::from_secs(1);
/// Events that wait for a session: its user joined a room, it lags, the gateway stops.
pub(crate) const SESSION_EVENTS_MAX: usize = 64;
/// A socket is closed at this number of malformed frames.
pub(crate) const MALFORMED_MAX: u32 = 10;

/// Serialised events that the hub keeps per room while a client is subscribed. They cover the
/// moment between the end of a replay and the live events, and short disconnections.
pub(crate) const RING_FRAMES_MAX: usize = 64;
/// The total size of these events.
pub(crate) const RING_BYTES_MAX: usize = 64 * 1024;
/// A client that misses more events than this gets a `gap` and the newest ones.
pub(crate) const REPLAY_EVENTS_MAX: u64 = 500;
/// The number of events after such a `gap`.
pub(crate) const REPLAY_NEWEST: u64 = 50;
/// Events per read of a replay. 100 messages of full size are 1.6 MB.
pub(crate) const REPLAY_PAGE: u32 = 100;
/// Rooms that one socket replays at the same time. Each may hold a page in memory, and replicas
/// have a bounded number of readers.
pub(crate) const REPLAYS_MAX: usize = 4;
/// Entries in one page of people or rooms.
pub const LIST_PAGE_MAX: u32 = 500;
/// Ids in the URL of such a page.
pub const LIST_IDS_MAX: usize = 100;
/// Compressed files of the web app in memory: more than it has.
pub const PAGE_FILES_CACHED_MAX: usize = 1000;
pub const HISTORY_PAGE_MAX: u32 = 200;
pub const HISTORY_PAGE_DEFAULT: u32 = 50;
/// Entries of the audit log in one answer of a replica, which returns no more.
pub const AUDIT_READ: u32 = 200;
/// Such answers that are searched for one page: 4,000 entries, some ten milliseconds.
pub const AUDIT_READS_MAX: u32 = 20;
/// Reads that one request for the list of bots has in flight.
pub const BOT_READS_MAX: usize = 8;
/// An answer of a replica. A history page of full size fits.
pub(crate) const REPLY_BYTES_MAX: usize = 16 * 1024 * 1024;
/// When a client may repeat a command that waits for an upgrade, which takes minutes.
pub(crate) const UPGRADE_RETRY_MS: u32 = 5000;

/// Commands of all clients without an outcome. The leader's window is full long before, at 60,000
/// commands per second and a timeout of 5 s.
pub(crate) const PENDING_MAX: usize = 16 * 1024;
/// With this many commands in flight, new ones report no progress. Its two frames need a write each, more
/// than the answer and the event together.
pub(crate) const PROGRESS_PENDING_MAX: usize = 8;
/// Commands that wait for the router's task.
pub(crate) const SUBMIT_QUEUE_MAX: usize = 1024;
/// Commands that wait for the flow control of the stream to the leader.
pub(crate) const LINK_QUEUE_MAX: usize = 256;
/// Commands or replies that the router handles before other work gets its turn.
pub(crate) const ROUTER_TURN_MAX: usize = 256;
/// Final replies that wait for a session: one per unanswered request.
pub(crate) const FINAL_REPLIES_MAX: usize = IN_FLIGHT_MAX + MARKERS_PER_SOCKET_MAX;
/// The same with some for progress.
pub(crate) const REPLIES_MAX: usize = FINAL_REPLIES_MAX + 32;
/// How long a read marker waits for another command. It covers the pauses of a lively conversation,
/// and leaves the time of an election before `SUBMIT_TIMEOUT`.
pub(crate) const MARKER_DELAY: Duration = Duration::from_millis(2500);
/// Read markers that wait. More would noticeably delay the message whose slot they share.
pub(crate) const MARKERS_WAITING_MAX: usize = 128;
/// Waiting read markers of one socket. Its client counts them towards `IN_FLIGHT_MAX`, and needs the
/// rest for messages.
pub(crate) const MARKERS_PER_SOCKET_MAX: usize = 4;
/// How long a read waits for the markers of its user to be committed.
pub(crate) const MARKER_SETTLE_TIMEOUT: Duration = Duration::from_secs(1);
/// Updates from the pollers that wait to be merged into the view.
pub(crate) const CLUSTER_UPDATES_MAX: usize = 64;
pub(crate) const SESSIONS_CACHED_MAX: usize = 50_000;
/// Requests in progress, for the API and for webhooks each. Further ones wait.
pub const HTTP_CONCURRENT_MAX: usize = 256;
pub const HTTP_BODY_BYTES_MAX: usize = 64 * 1024;
/// Larger bodies, as webhooks may have them, that are in memory at the same time: 64 MiB.
pub const HTTP_LARGE_BODIES_MAX: usize = 64;
/// Upgrades to a WebSocket in progress. All clients of a gateway that has stopped come at once.
pub const SOCKET_UPGRADES_MAX: usize = 20_000;
/// Requests for files in progress: twice the connections that one address has by default.
pub const FILE_REQUESTS_MAX: usize = 2000;
/// Until the response to a request for a file begins. It may wait for other downloads and for a preview.
pub const FILE_REQUEST_TIMEOUT: Duration = Duration::from_secs(60);
/// When to try again after an error that passes at an unknown time: an election takes about as long.
pub const HTTP_RETRY_MS: u32 = 1000;

/// Between two reports of used access tokens. Their owners see the day, so minutes are exact enough.
pub(crate) const TOKEN_USE_INTERVAL: Duration = Duration::from_secs(5 * 60);
/// Access tokens per report. The use of further ones is reported when they are used again.
pub(crate) const TOKEN_USES_MAX: usize = 1000;

/// A part of a file, as replicas accept it.
pub const FILE_CHUNK_BYTES: usize = 1024 * 1024;
/// Chunks of one upload that are on their way to the replicas. One alone would wait for a disk, then
/// for the log, then for a disk. With more, the syncs of messages wait behind theirs.
pub const UPLOAD_WINDOW: usize = 3;
/// Chunks in memory for all uploads together: 64 MiB.
pub const UPLOAD_CHUNKS_MAX: usize = 64;
/// The share of one user: four uploads at full speed.
pub const UPLOAD_CHUNKS_PER_USER_MAX: usize = 4 * UPLOAD_WINDOW;
/// Requests whose content is received at the same time, each with a chunk or two in memory. Others wait.
pub const UPLOADS_MAX: usize = 512;
/// The share of one user: more than the files of a message.
pub const UPLOADS_PER_USER_MAX: usize = 16;
/// How long an upload waits for others to end.
pub const UPLOAD_WAIT_TIMEOUT: Duration = Duration::from_secs(10);
/// Chunks that a download has ready. One is being sent, the next one is read.
pub const DOWNLOAD_WINDOW: usize = 2;
/// Downloads at the same time, each with up to three chunks in memory. Others wait.
pub const DOWNLOADS_MAX: usize = 64;
/// The share of one user: more than the six connections of a browser.
pub const DOWNLOADS_PER_USER_MAX: usize = 8;
/// A drawing is its own preview, which the browser of every reader has to draw.
pub const SVG_PREVIEW_BYTES_MAX: u64 = 1 << 20;
/// Previews in memory.
pub const PREVIEWS_CACHED_BYTES_MAX: u64 = 32 << 20;
/// How long a preview may take, with the time to read the picture.
pub const PREVIEW_TIMEOUT: Duration = Duration::from_secs(15);
/// For the whole body of a profile picture or an emoji, which is held in memory.
pub const PICTURE_BODY_TIMEOUT: Duration = Duration::from_secs(60);
/// For a linked page with all its redirects, and once more for its pictures.
pub const LINK_TIMEOUT: Duration = Duration::from_secs(5);
/// The first picture of a page may be gone, or in a format that the gateway does not decode.
pub const LINK_PICTURES_TRIED_MAX: usize = 3;
/// Enough for a short link that leads to a site that chooses a language.
pub const LINK_REDIRECTS_MAX: usize = 5;
pub const LINK_PREVIEW_PACE: Pace = Pace {
    find_pause: Duration::from_millis(100),
    // Messages, each with up to three links.
    parallel_max: 16,
    // The pictures also wait for their turn in the process of previews, and for the replicas.
    timeout: Duration::from_secs(120),
    retry_pause_min: Duration::from_secs(5),
    retry_pause_max: Duration::from_secs(300),
};
/// How long a download waits for others to end.
pub const DOWNLOAD_WAIT_TIMEOUT: Duration = Duration::from_secs(10);
/// An upload ends if nothing arrives for this long. What has arrived is kept.
pub const UPLOAD_STALL_TIMEOUT: Duration = Duration::from_secs(60);
/// For storing or reading a chunk at one replica.
pub const FILE_CHUNK_TIMEOUT: Duration = Duration::from_secs(10);
/// How long a chunk is offered again while no majority takes it: an election, or a restart.
pub const FILE_STORE_TIMEOUT: Duration = Duration::from_secs(30);
/// How long a download waits for a replica that may have the next chunk.
pub const FILE_READ_TIMEOUT: Duration = Duration::from_secs(15);
pub const FILE_RETRY_DELAY: Duration = Duration::from_millis(250);
/// How long the other replicas may take to store a chunk that a majority has. Later they fetch it.
pub const FILE_STORE_REST_TIMEOUT: Duration = Duration::from_secs(1);
/// How long an upload waits for its message, as in `machine::limits`.
pub const UPLOAD_KEPT_FOR: Duration = Duration::from_secs(24 * 60 * 60);

/// Between two attempts for a command that must succeed.
pub const COMMAND_RETRY_PAUSE: Duration = Duration::from_millis(200);
/// How long a command is retried before the client gets `no_quorum`. The protocol promises an
/// answer within 5 s.
pub(crate) const SUBMIT_TIMEOUT: Duration = Duration::from_millis(4500);
/// A command that is unanswered for this long makes the gateway poll the replicas at once, and alert
/// the other voters: the leader may have failed.
pub(crate) const SUBMIT_SLOW_AFTER: Duration = Duration::from_millis(250);
/// How long a voter may take to answer such an alert.
pub(crate) const ALERT_TIMEOUT: Duration = Duration::from_secs(1);
/// How often the router checks timeouts while commands are slow, rejected or without a leader.
pub(crate) const ROUTER_TICK: Duration = Duration::from_millis(25);
/// Between two attempts to reach a leader.
pub(crate) const LINK_BACKOFF: Duration = Duration::from_millis(25);
/// Before a command is sent again that an overloaded replica rejected without naming a time.
pub(crate) const OVERLOADED_BACKOFF: Duration = Duration::from_millis(50);

/// After its last answer, a connection is read until the client pauses for this long. Closing it with
/// unread bytes would reset it, and the client might lose the answer.
pub(crate) const LINGER_TIMEOUT: Duration = Duration::from_secs(1);

/// After the system refused a new connection, for example for lack of file descriptors.
pub(crate) const ACCEPT_PAUSE: Duration = Duration::from_millis(100);

/// Between two status requests to a replica that does not report its changes.
pub(crate) const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// The same if it does. These requests find a silent replica that nothing else has pointed to.
pub(crate) const POLL_INTERVAL_QUIET: Duration = Duration::from_secs(5);
/// The same while no leader is known, or after a sign that the view is outdated.
pub(crate) const POLL_INTERVAL_FAST: Duration = Duration::from_millis(50);
/// How long such a sign keeps the interval short.
pub(crate) const POLL_FAST_FOR: Duration = Duration::from_secs(2);
/// A status request without an answer after this time counts as missed.
pub(crate) const POLL_TIMEOUT: Duration = Duration::from_millis(400);
/// A replica counts as unreachable after this many missed requests. One can be a busy machine.
pub(crate) const POLL_MISSES_MAX: u32 = 2;
/// Between two `cluster` frames.
pub(crate) const CLUSTER_FRAME_INTERVAL: Duration = Duration::from_millis(250);
/// Changes of people, groups and settings within this time share a frame.
pub(crate) const TEAM_UPDATE_INTERVAL: Duration = Duration::from_millis(250);
/// Such frames that a session can be behind. After more, its client loads everything again.
pub(crate) const TEAM_UPDATES_MAX: usize = 64;
/// The same when only slots advanced, as they do with each message.
pub(crate) const CLUSTER_SLOTS_INTERVAL: Duration = Duration::from_secs(1);
/// Between two requests to the membership service, unless it asks for others.
pub(crate) const MEMBERSHIP_INTERVAL: Duration = Duration::from_secs(1);
/// The same until it answers for the first time.
pub(crate) const MEMBERSHIP_INTERVAL_FIRST: Duration = Duration::from_millis(200);
/// On a stream the service reports its changes, and one of this many heartbeats is enough: it forgets
/// a gateway after 20 or more, …
pub(crate) const MEMBERSHIP_STREAM_FACTOR: u32 = 10;
/// … but one is sent at least this often, to notice a service that has vanished.
pub(crate) const MEMBERSHIP_STREAM_INTERVAL_MAX: Duration = Duration::from_secs(5);
/// Requests that wait for the transport of a stream on which each is answered before the next.
pub(crate) const PROBES_READY_MAX: usize = 1;
pub(crate) const MEMBERSHIP_TIMEOUT: Duration = Duration::from_secs(1);

pub(crate) const CONNECT_TIMEOUT: Duration = Duration::from_millis(500);
/// After this time a read leaves a replica that is unreachable or lags.
pub(crate) const READ_ATTEMPT_TIMEOUT: Duration = Duration::from_millis(700);
/// For a read from one replica. Replicas themselves wait up to 2 s for a slot.
pub(crate) const READ_LAST_TIMEOUT: Duration = Duration::from_millis(2500);
/// A read that the leader leaves unanswered for this long makes the gateway poll the replicas at once.
pub(crate) const READ_SLOW_AFTER: Duration = SUBMIT_SLOW_AFTER;
/// How long a read that needs the leader waits for one: long enough for an election.
pub(crate) const READ_LEADER_TIMEOUT: Duration = Duration::from_secs(2);
/// How long `start` waits for this gateway to follow the log to the client's slot.
pub(crate) const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(2);
/// How often the gateway checks whether it should follow another replica, while one leads or is ahead.
pub(crate) const TAIL_CHECK_INTERVAL: Duration = Duration::from_millis(250);
/// A replica is left if its log stops for this long while another one advances.
pub(crate) const TAIL_STALL_TIMEOUT: Duration = Duration::from_millis(1000);
/// The gateway switches to a new leader after this time. Leaders apply first, but the first seconds
/// after an election may bring another one.
pub(crate) const TAIL_LEADER_SETTLED: Duration = Duration::from_secs(5);
/// How long a starting gateway waits for an election before it follows another replica.
pub(crate) const TAIL_FIRST_LEADER_TIMEOUT: Duration = Duration::from_secs(1);
/// Between two attempts to follow a log.
pub(crate) const TAIL_BACKOFF: Duration = Duration::from_millis(50);

/// Users that one client can watch: the members of a large room.
pub(crate) const WATCHED_MAX: usize = 500;
/// Typing notifications that wait for a slow client. No user could read more at once.
pub(crate) const TYPING_QUEUE_MAX: usize = 32;
/// How long a typing notification is valid: docs/protocol.md, section 2.9.
pub(crate) const TYPING_VALID_FOR: Duration = Duration::from_secs(5);
/// `typing`, `away` and `watch` frames that a client can send at once …
pub(crate) const PRESENCE_FRAMES_BURST: u32 = 20;
/// … and per second. While typing, a client sends one every 3 s.
pub(crate) const PRESENCE_FRAMES_PER_SECOND: f64 = 2.0;
/// Typing notifications that a gateway relays to the others at once …
pub(crate) const TYPING_RELAYED_BURST: u32 = 200;
/// … and per second. Further ones reach only the users of this gateway.
pub(crate) const TYPING_RELAYED_PER_SECOND: f64 = 200.0;
/// How long the presence that another gateway announced is valid.
pub(crate) const PRESENCE_LEASE: Duration = Duration::from_secs(60);
/// How often a gateway announces all of its users. A lease survives two lost announcements.
pub(crate) const PRESENCE_ANNOUNCE_INTERVAL: Duration = Duration::from_secs(20);
/// Changes of presence are collected for this long before they are relayed.
pub(crate) const PRESENCE_FLUSH_INTERVAL: Duration = Duration::from_millis(250);
/// A user stays online for this long after the last socket closed. Reloading the page takes less.
pub(crate) const PRESENCE_GRACE: Duration = Duration::from_secs(5);
/// Users of other gateways with a lease. All of them take a few MiB.
pub(crate) const PRESENCE_LEASES_MAX: usize = 100_000;
/// Users per relay message. Each takes at most 13 bytes.
pub(crate) const PRESENCE_USERS_PER_MESSAGE: usize = 1000;
/// The size of a relay message that replicas accept.
pub const RELAY_MESSAGE_BYTES_MAX: usize = 32 * 1024;
/// Relay messages that wait for a replica. The users of a full gateway fit.
pub(crate) const RELAY_SEND_QUEUE_MAX: usize = 256;
/// Relay messages of other gateways that wait to be handled.
pub(crate) const RELAY_RECEIVE_QUEUE_MAX: usize = 1024;
/// Between two attempts to open a relay stream.
pub(crate) const RELAY_RETRY_INTERVAL: Duration = Duration::from_secs(1);

/// Clients send a frame at least this often.
pub(crate) const HEARTBEAT: Duration = Duration::from_secs(15);
/// A connection without a frame for this long is closed. One lost heartbeat is tolerated.
pub(crate) const IDLE_TIMEOUT: Duration = Duration::from_secs(35);
/// A client that is silent for this long is sent a ping. Browsers run the timers of a hidden page
/// only once a minute, so its heartbeats come too late.
pub(crate) const PING_AFTER: Duration = Duration::from_secs(17);
/// How long a new socket may take to send `start`.
pub(crate) const START_TIMEOUT: Duration = Duration::from_secs(5);
/// A client that takes nothing for this long is gone.
pub(crate) const FLUSH_TIMEOUT: Duration = Duration::from_secs(35);
/// How long a cached session is valid. Usually the log reports its end at once; this is the bound
/// for a gateway that cannot follow the log.
pub(crate) const SESSION_CACHED_FOR: Duration = Duration::from_secs(30);
pub const HTTP_TIMEOUT: Duration = Duration::from_secs(10);
/// Spans for one batch of the followed log.
pub(crate) const FAN_OUT_TRACES_MAX: usize = 256;
/// How long a shutdown waits for requests in flight.
pub const DRAIN_TIMEOUT: Duration = Duration::from_secs(3);
/// How long a closing socket may take for the close handshake.
pub const CLOSE_TIMEOUT: Duration = Duration::from_secs(1);
/// Clients reconnect at a random moment within this time after a shutdown, not all at once.
pub(crate) const DRAIN_SPREAD_MS: u32 = 2000;

const _: () = assert!(PRESENCE_USERS_PER_MESSAGE * 15 < RELAY_MESSAGE_BYTES_MAX);
const _: () = assert!(3 * PRESENCE_ANNOUNCE_INTERVAL.as_secs() <= PRESENCE_LEASE.as_secs());
// A frame holds any message, even if JSON needs two bytes for each of its characters.
const _: () = assert!(FRAME_BYTES_MAX >= 2 * MESSAGE_BYTES_MAX);
// A replay pauses while the queue is half full, so the events that the hub adds at its end still
// fit.
const _: () = assert!(OUTBOX_FRAMES_MAX / 2 > RING_FRAMES_MAX + 1);
const _: () = assert!(OUTBOX_BYTES_MAX / 2 > RING_BYTES_MAX + FRAME_BYTES_MAX);
const _: () = assert!(REPLAY_NEWEST <= REPLAY_PAGE as u64);
const _: () = assert!(SUBMIT_TIMEOUT.as_millis() < 5000);
const _: () = assert!(READ_LEADER_TIMEOUT.as_millis() + READ_LAST_TIMEOUT.as_millis() < 5000);

/// How long the lease for jobs runs. After a crash, another gateway continues after this time.
pub(crate) const JOB_LEASE: Duration = Duration::from_secs(6);
/// Between two renewals without urgent progress. Each takes a slot, and the other half of the lease
/// must outlast an election.
pub const JOB_RENEWAL_INTERVAL: Duration = Duration::from_secs(3);
/// After this many room events, all kinds read the state and report their progress, even if no event
/// has made work. It bounds what the next lease holder examines before its first job.
pub(crate) const JOB_UNEXAMINED_EVENTS_MAX: usize = 10_000;
/// Between two reads of another gateway's lease, when the tail says that it may have been freed.
pub(crate) const JOB_LEASE_READ_PAUSE: Duration = Duration::from_millis(250);
/// Entries of progress in one renewal, and the length of an error, as replicas accept them.
pub(crate) const JOB_PROGRESS_MAX: usize = 1000;
pub(crate) const JOB_ERROR_CHARS_MAX: usize = 500;
/// Keys of one kind that have a task, of about 5 KB each. Above `PUSH_WAITING_MAX`, because the
/// browsers in the outbox are found only once.
pub(crate) const JOB_KEYS_MAX: usize = 2 * PUSH_WAITING_MAX;
/// Before the runner asks replicas again that did not answer, doubled each time.
pub(crate) const JOB_OUTAGE_PAUSE_MIN: Duration = Duration::from_millis(100);
pub(crate) const JOB_OUTAGE_PAUSE_MAX: Duration = Duration::from_secs(3);
/// How often a waiting job checks whether the wall clock has jumped.
pub(crate) const JOB_CLOCK_INTERVAL: Duration = Duration::from_millis(500);
/// Longer pauses end after this time, so that no sum of times overflows.
pub(crate) const JOB_TIMER_MAX: Duration = Duration::from_secs(24 * 60 * 60);
/// Between two log lines with the same error.
pub(crate) const JOB_LOG_INTERVAL: Duration = Duration::from_secs(60);
/// How long a gateway that stops waits for running attempts: half of `DRAIN_TIMEOUT`.
pub(crate) const JOB_STOP_TIMEOUT: Duration = Duration::from_millis(1500);

pub const PUSH_PACE: Pace = Pace {
    find_pause: Duration::from_millis(25),
    parallel_max: 256,
    // The request, and the reads before it.
    timeout: Duration::from_secs(30),
    retry_pause_min: Duration::from_secs(1),
    retry_pause_max: Duration::from_secs(10 * 60),
};
/// How long a push service keeps a notification for a device that is off.
pub const PUSH_TTL: Duration = Duration::from_secs(24 * 60 * 60);
/// A test notification must fail before the user's request times out.
pub const PUSH_TEST_TIMEOUT: Duration = Duration::from_secs(7);
/// The minimum time between a user's test notifications.
pub const PUSH_TEST_PAUSE: Duration = Duration::from_secs(3);
/// Push services accept a day.
pub const PUSH_TOKEN_VALIDITY: Duration = Duration::from_secs(12 * 60 * 60);
/// Push services for which a token is kept. Browsers know four.
pub const PUSH_ORIGINS_MAX: usize = 100;
/// Browsers for which a notification is on its way or waits for another attempt.
pub const PUSH_WAITING_MAX: usize = 50_000;
/// Rooms whose notifications wait for one browser.
pub const PUSH_ROOMS_MAX: usize = 20;
/// Messages that a waiting notification can fall back to when the newer ones are deleted.
pub const PUSH_EVENTS_MAX: usize = 10;
/// A notification whose first attempt starts within this time is not read again from a replica.
pub const PUSH_FRESH_FOR: Duration = Duration::from_secs(1);
/// Notifications of older messages are sent, but not again. It is a quarter of `PUSH_TTL`: a service
/// that is down for longer has lost the user's attention, and every retry keeps the lease.
pub const PUSH_RETRIED_FOR: Duration = Duration::from_secs(6 * 60 * 60);
/// After this time of failures, a browser's notifications are recorded as delayed.
pub const PUSH_HOLDS_PROGRESS_FOR: Duration = Duration::from_secs(60);
/// Delayed notifications in a progress report, of about 20 bytes each. Further ones hold the progress back.
pub const PUSH_DELAYED_MAX: usize = 250;
/// How often to check whether a user who was at the page has left it without reading a message, …
pub const PUSH_DEFERRED_PAUSE: Duration = Duration::from_secs(10);
/// … and for how long.
pub const PUSH_DEFERRED_FOR: Duration = Duration::from_secs(15 * 60);

pub const MAIL_PACE: Pace = Pace {
    // Finding reads the unread messages of all users who have an address.
    find_pause: Duration::from_secs(5),
    // Providers limit the connections of one sender.
    parallel_max: 8,
    timeout: Duration::from_secs(MAIL_SEND_TIMEOUT.as_secs() + 30),
    // Servers that greylist accept a second attempt after some minutes.
    retry_pause_min: Duration::from_secs(60),
    retry_pause_max: Duration::from_secs(15 * 60),
};
/// In a busy chat, a mail that a muted room or a pause holds back is checked again after this time.
pub const MAIL_RECHECK_MS: u64 = 60_000;
/// The events of a room that are searched for unread messages, back from the last mention.
pub const MAIL_MESSAGES_EXAMINED: u32 = 100;
/// Messages of a room that a mail quotes.
pub const MAIL_MESSAGES_MAX: usize = 5;
/// For handing one mail to the mail server.
pub const MAIL_SEND_TIMEOUT: Duration = Duration::from_secs(60);
/// For a test mail, and the one that confirms an address. It must fail, and be logged, before the user's request does.
pub const MAIL_QUESTION_TIMEOUT: Duration = Duration::from_secs(8);
/// How long the links in mails work.
pub const MAIL_LINK_VALIDITY: Duration = Duration::from_secs(30 * 24 * 60 * 60);
/// Between two mails of a user to addresses that are not confirmed.
pub const MAIL_QUESTION_PAUSE: Duration = Duration::from_secs(60);

pub const REMINDER_PACE: Pace = Pace {
    find_pause: Duration::from_millis(100),
    parallel_max: 1,
    // For the 100 reminders of one read.
    timeout: Duration::from_secs(60),
    retry_pause_min: Duration::from_secs(1),
    retry_pause_max: Duration::from_secs(60),
};
/// Before a reminder is submitted again that was not due by the leader's clock.
pub const REMINDER_CLOCK_PAUSE: Duration = Duration::from_secs(1);

/// The body of a request to a webhook.
pub const HOOK_BODY_BYTES_MAX: usize = 1024 * 1024;
/// As Slack allows.
pub const HOOK_ATTACHMENTS_MAX: usize = 100;
/// Messages of one request: an endless text is cut.
pub const HOOK_MESSAGES_MAX: usize = 5;
/// How long the request of a program waits, when it sends too fast or there is no quorum.
pub const HOOK_WAIT_MAX: Duration = Duration::from_secs(8);
/// For the response to a program: this wait, a read before it and a command after it.
pub const HOOK_REQUEST_TIMEOUT: Duration = Duration::from_secs(20);
/// Payloads that are parsed at the same time. Each takes a thread, and many times its size in memory.
pub const HOOK_PARSERS_MAX: usize = 4;

/// What a program answers to a slash command or a message: more than the longest message.
pub const PROGRAM_ANSWER_BYTES_MAX: usize = 64 * 1024;
/// As Slack allows. The user waits for it.
pub const SLASH_COMMAND_TIMEOUT: Duration = Duration::from_secs(3);
/// Slash commands that wait for their programs: a part of `HTTP_CONCURRENT_MAX`.
pub const SLASH_COMMANDS_RUNNING_MAX: usize = 64;
/// How often and how long a program may answer a slash command later, as Slack allows.
pub const LATE_ANSWERS_MAX: u8 = 5;
pub const LATE_ANSWER_VALIDITY: Duration = Duration::from_secs(30 * 60);

pub const DELIVERY_PACE: Pace = Pace {
    find_pause: Duration::from_millis(100),
    // As many as there can be webhooks, so that none waits for another.
    parallel_max: 100,
    // The program's answer waits for a quorum for as long as a message is retried.
    timeout: Duration::from_secs(DELIVERY_RETRIED_FOR.as_secs() + 60),
    retry_pause_min: Duration::from_secs(1),
    retry_pause_max: Duration::from_secs(60),
};
/// For one request with a message.
pub const DELIVERY_TIMEOUT: Duration = Duration::from_secs(10);
/// Older messages are sent, but not again.
pub const DELIVERY_RETRIED_FOR: Duration = Duration::from_secs(60 * 60);
/// Events that are read to find the next message. If it is not among them, more follow at once.
pub const DELIVERY_PAGE: u32 = 20;

/// Downloads of the chat, of a room or of a person's data. Each has a thread.
pub const EXPORTS_MAX: usize = 4;
pub const EXPORTS_PER_USER_MAX: usize = 1;
/// How long an export waits for the user's previous one to end.
pub const EXPORT_WAIT_TIMEOUT: Duration = Duration::from_secs(2);
/// The pieces in which an export is sent.
pub const EXPORT_PIECE_BYTES: usize = 64 << 10;
/// An import or an export ends this long after its caller's session or role, at the latest.
pub const TRANSFER_RIGHT_KEPT_FOR: Duration = Duration::from_secs(1);
/// Between two lines of progress.
pub const IMPORT_PROGRESS_PAUSE: Duration = Duration::from_secs(1);
/// The findings in the report of an import.
pub const IMPORT_FINDINGS_MAX: usize = 1000;
/// Links for imported people that are made and mailed at the same time.
pub const CLAIM_LINKS_PARALLEL: usize = 8;
/// How often retention looks for messages that have become due.
pub const RETENTION_INTERVAL: Duration = Duration::from_secs(60 * 60);
/// Before steps are submitted again that were not due by the leader's clock.
pub const RETENTION_CLOCK_PAUSE: Duration = Duration::from_secs(60);
/// Between two steps, so that live messages get most of the replicas' time.
pub const RETENTION_STEP_PAUSE: Duration = Duration::from_millis(50);
/// The rooms of one attempt, which must end within the job's timeout.
pub const RETENTION_ROOMS_MAX: usize = 50;

/// The shortest time for which wrong codes lock further ones.
pub(crate) const LOCKED_RETRY_MS: u32 = 60_000;

/// Sessions in these reports. Further ones are reported when they are active again.
pub(crate) const ACTIVE_SESSIONS_MAX: usize = 20_000;

/// Between two reports of the sessions that were active.
pub(crate) const ACTIVITY_INTERVAL: Duration = Duration::from_secs(15);

#[cfg(test)]
mod tests {
    use super::*;

    /// tests/faults shows that these timers end the waits. It cannot assert the durations, which
    /// depend on the machine.
    #[test]
    fn timers_fit_the_promised_bounds() {
        // A client gets an answer to every command.
        assert!(SUBMIT_TIMEOUT + ROUTER_TICK < Duration::from_secs(5));
        // The gateway leaves a paused leader of a release after another one was elected.
        assert!(POLL_INTERVAL + POLL_TIMEOUT < Duration::from_secs(1));
        // A shutdown closes all sockets.
        assert!(DRAIN_TIMEOUT + CLOSE_TIMEOUT <= Duration::from_secs(4));
    }
}
