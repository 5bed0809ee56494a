//! The sizes and timeouts of the queues that keep a gateway responsive under overload. See
//! docs/operate/sizing.md.

use std::ops::{Range, RangeInclusive};
use std::time::Duration;

/// How many tasks of each `TaskGroup` may be in tokio's run queue, per worker thread. Higher values make the
/// router wait longer.
pub(crate) const HTTP_TASKS_PER_WORKER: usize = 20;
pub(crate) const SESSION_TASKS_PER_WORKER: usize = 24;
pub(crate) const WRITER_TASKS_PER_WORKER: usize = 12;
/// The API reads that may begin in one round through the run queue, per worker thread. A read costs many times
/// as much as a turn of a session or a writer, which carry the messages.
pub(crate) const READ_STARTS_PER_WORKER: usize = 4;
/// The most sockets in each stage of `Admission` at once. This keeps the reads of new sockets from
/// crowding out those of connected users.
pub(crate) const STAGE_SOCKETS_MAX: usize = 32;
/// The most sockets of one user in each stage of `Admission`.
pub(crate) const STAGE_SOCKETS_PER_USER_MAX: usize = 8;
/// The most background replays that read at once. A web app that starts from its history on the
/// device has up to 30 of them, which must leave most permits of the stage to other sockets.
pub(crate) const BACKGROUND_READS_MAX: usize = 4;
pub(crate) const BACKGROUND_READS_PER_USER_MAX: usize = 2;
/// How long a new socket may queue for its session lookup.
pub(crate) const LOOKUP_WAIT: Duration = Duration::from_secs(8);
/// How long a socket may queue from its upgrade request until admission. A simple client may give up after 15 s.
pub(crate) const START_WAIT: Duration = Duration::from_secs(12);
/// Replaces `START_WAIT` for a socket whose `start` frame has `lazy` set. Waiting costs less than
/// reconnecting.
pub(crate) const LAZY_START_WAIT: Duration = Duration::from_secs(60);
/// How long an HTTP request may wait in a queue. Waiting costs less than a retry. The web app gives
/// up after 15 s.
pub const REQUEST_WAIT: Duration = Duration::from_secs(10);
/// The reads in `Line` may occupy one in this many connections, and so may all other waiting requests. That leaves
/// five sixths for WebSockets.
pub(crate) const CONNECTIONS_PER_WAITING_REQUEST: usize = 12;
/// Each queued read adds this much to the pause between the `start` frames of two newly opened web
/// apps.
pub(crate) const START_PAUSE_PER_WAITING_READ: Duration = Duration::from_micros(400);
pub(crate) const START_PAUSE_MAX: Duration = Duration::from_millis(40);
/// The most `start` frames that wait in `ReadQueue::pace_start` or, after that, for admission. This
/// exceeds the sockets of one user, who could otherwise block all starts.
pub(crate) const PACED_STARTS_MAX: usize = 64;
/// Concurrent API reads of one account. A browser opens six connections.
pub const READS_PER_ACCOUNT_MAX: usize = 12;
/// The range from which a rejected client's retry delay is picked.
pub(crate) const OVERLOAD_RETRY_MS: Range<u32> = 1000..4000;
/// Each recent rejection of the same client adds this much to that delay.
pub(crate) const PAUSE_MS_PER_REJECTION: f64 = 1000.0;
pub(crate) const REJECTIONS_HALF_LIFE: Duration = Duration::from_secs(10);
pub(crate) const REJECTIONS_PAUSE_MS_MAX: f64 = 16_000.0;
/// How long an API read waits behind quieter ones before it is rejected. See `Line`.
pub(crate) const READ_WAIT: Duration = Duration::from_millis(750);
/// How much a read counts against its client. For a room's history, it is the number of the room's sockets within
/// this range. Any other read counts as the most.
pub(crate) const READ_WEIGHTS: RangeInclusive<usize> = 2..=32;
/// While no more reads than this wait, they may wait for [`REQUEST_WAIT`].
pub(crate) const READS_KEPT: usize = 128;
/// The time in which a command should be answered. See `Backlog`.
pub(crate) const TARGET_DELAY: Duration = Duration::from_millis(400);
/// How long commands must keep finishing late before any is rejected.
pub(crate) const LATE_FOR: Duration = Duration::from_millis(300);
/// After this time without a late command, everything is admitted again.
pub(crate) const LIMIT_KEPT_FOR: Duration = Duration::from_secs(2);
/// This many pending commands are always admitted, so that a slow disk rejects nobody in a small team.
pub(crate) const LIMIT_MIN: f64 = 128.0;
/// A quiet account is admitted up to this multiple of the limit.
pub(crate) const QUIET_SHARE_MAX: f64 = 6.0;
/// The limit follows the higher of two averages of the throughput, so it rises quickly and falls slowly.
pub(crate) const THROUGHPUT_HALF_LIVES: [Duration; 2] =
    [Duration::from_millis(700), Duration::from_secs(3)];
/// A message counts against its author once for each socket that gets it, and at least this often.
pub(crate) const COMMAND_COST_MIN: usize = 2;
/// What a command is assumed to cost when an overload begins.
pub(crate) const COMMAND_COST_FIRST: f64 = 100.0;
/// Under overload, an account's earlier requests count half as much against it after this time.
pub(crate) const USAGE_HALF_LIFE: Duration = Duration::from_secs(2);
/// The number of recent commands with whose authors an account is compared.
pub(crate) const TYPICAL_SAMPLES: f64 = 64.0;
/// The router pauses between two batches for this share of the time that frames wait for their writers.
pub(crate) const BATCH_PAUSE_SHARE: f64 = 0.5;
pub(crate) const BATCH_PAUSE_MIN: Duration = Duration::from_millis(5);
pub(crate) const BATCH_PAUSE_MAX: Duration = Duration::from_millis(100);
/// Read markers are held back while this many submitted ones have no outcome, so that messages do
/// not queue behind them. `Priority` in `replicas/markers.rs` lists the exceptions.
pub(crate) const MARKERS_IN_FLIGHT_MAX: usize = 256;
/// The capacity of the router's queue that read markers leave free for other commands.
pub(crate) const SUBMIT_QUEUE_RESERVE: usize = 256;
/// Notices of joins, departures and profile changes with more recipients than this are delayed, so that they
/// share a socket write with other frames.
pub(crate) const IMMEDIATE_RECIPIENTS_MAX: usize = 200;
/// How long a delayed notice waits.
pub(crate) const COALESCE_DELAY: Duration = Duration::from_millis(500);
/// A stopping gateway closes its sockets in groups of at least this size.
pub(crate) const HANDOVER_GROUP_MIN: usize = 100;
/// The most groups into which a stopping gateway splits its sockets.
pub(crate) const HANDOVER_GROUPS_MAX: usize = 60;
/// The pause between two groups of sockets. The whole shutdown fits into the 10 s that `chatterbox down`
/// allows.
pub(crate) const HANDOVER_PAUSE: Duration = Duration::from_millis(50);
/// How long a slow machine needs to close one socket. When the only gateway stops, its clients are
/// told to wait this long per open socket, because earlier reconnects would only delay the restart.
pub(crate) const CLOSE_TIME_PER_SOCKET: Duration = Duration::from_micros(400);
/// The spacing between client reconnects after the only gateway has restarted.
pub(crate) const RETURN_INTERVAL: Duration = Duration::from_micros(1500);
/// The hub remembers the slot of each room's latest event in one of this many buckets. A collision costs one
/// extra read.
pub(crate) const ROOM_BUCKETS: u64 = 4096;
/// A smaller response fits into one packet, so it is not compressed.
pub const COMPRESSED_BYTES_MIN: u16 = 1024;
