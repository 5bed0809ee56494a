//! The queues that keep a gateway responsive under overload: docs/operate/sizing.md.

use std::ops::Range;
use std::time::Duration;

/// The places of each `TaskGroup` in the run queue. With more, the router waits longer. HTTP has few, because
/// its polls cost several times as much as the others, which carry the messages.
pub(crate) const HTTP_TASKS_PER_WORKER: usize = 4;
pub(crate) const SESSION_TASKS_PER_WORKER: usize = 24;
pub(crate) const WRITER_TASKS_PER_WORKER: usize = 32;
/// Sockets in each stage of `Admission`. Their reads are all that a live user's read has to wait for.
pub(crate) const STAGE_SOCKETS_MAX: usize = 32;
/// The share of one user.
pub(crate) const STAGE_SOCKETS_PER_USER_MAX: usize = 8;
/// For the session lookup of a new socket.
pub(crate) const LOOKUP_WAIT: Duration = Duration::from_secs(8);
/// From the upgrade request until the start is admitted. Released web apps give up after 15 s.
pub(crate) const START_WAIT: Duration = Duration::from_secs(12);
/// The same for a `lazy` start. Waiting costs less than connecting again.
pub(crate) const LAZY_START_WAIT: Duration = Duration::from_secs(60);
/// How long an HTTP request waits for its turn. Waiting costs less than a retry. The web app gives up after 15 s.
pub const REQUEST_WAIT: Duration = Duration::from_secs(10);
/// Each waiting API read occupies a connection, and WebSockets need those too.
pub const READS_WAITING_MAX: usize = 4096;
pub const READS_WAITING_PER_CLIENT_MAX: usize = 512;
/// A full queue displaces no read of a client that has at most this many. A web app starts with about ten.
pub(crate) const READS_KEPT_PER_CLIENT: usize = 12;
/// Between the starts of two newly opened web apps.
pub(crate) const START_PAUSE_PER_WAITING_READ: Duration = Duration::from_micros(10);
pub(crate) const START_PAUSE_MAX: Duration = Duration::from_millis(40);
/// Starts between that pause and their admission. More than the sockets of one user, who could block them.
pub(crate) const PACED_STARTS_MAX: usize = 64;
/// Concurrent API reads of one account. A browser opens six connections.
pub const READS_PER_ACCOUNT_MAX: usize = 12;
/// When a rejected client should retry.
pub(crate) const OVERLOAD_RETRY_MS: Range<u32> = 1000..4000;
/// Rejected HTTP requests are told to return this far apart, or rejecting them would use up the CPU, ...
pub const RETRY_SPACING: Duration = Duration::from_millis(3);
/// ... but after at most this time.
pub const RETRY_DELAY_MAX: Duration = Duration::from_secs(15);
/// Submitted read markers without an outcome. A message waits behind at most these.
pub(crate) const MARKERS_IN_FLIGHT_MAX: usize = 256;
/// The places in the router's queue that read markers leave to other commands.
pub(crate) const SUBMIT_QUEUE_RESERVE: usize = 256;
/// With more recipients than this, joins, departures and profile changes wait to share a write.
pub(crate) const IMMEDIATE_RECIPIENTS_MAX: usize = 200;
/// How long they wait. Released web apps reload all people if an author stays unknown for a second.
pub(crate) const COALESCE_DELAY: Duration = Duration::from_millis(500);
/// A stopping gateway closes its sockets in groups of at least this size, ...
pub(crate) const HANDOVER_GROUP_MIN: usize = 100;
/// ... in at most this many groups, ...
pub(crate) const HANDOVER_GROUPS_MAX: usize = 60;
/// ... with this pause between them. The whole stop fits into the 10 s that `chatterbox down` allows.
pub(crate) const HANDOVER_PAUSE: Duration = Duration::from_millis(50);
/// How long a slow machine needs to close a socket. Clients that return before it has closed all only delay the restart.
pub(crate) const CLOSE_TIME_PER_SOCKET: Duration = Duration::from_micros(400);
/// Between the reconnects of two clients after the only gateway has restarted.
pub(crate) const RETURN_INTERVAL: Duration = Duration::from_micros(1500);
/// The hub remembers the latest event of each room in one of this many buckets. A collision costs a read.
pub(crate) const ROOM_BUCKETS: u64 = 4096;
/// A smaller response fits into one packet, so it is not compressed.
pub const COMPRESSED_BYTES_MIN: u16 = 1024;
