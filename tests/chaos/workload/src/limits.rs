//! The limits of the workload.

use std::time::Duration;

/// Each client needs a socket, a file and a task. Two cores serve no more of them.
pub const CLIENTS_MAX: usize = 1000;
pub const ROOMS_MAX: usize = 1000;
/// Each room may have a message in flight, and a gateway accepts 16 simultaneous requests per
/// connection.
pub const ROOMS_PER_CLIENT_MAX: usize = 8;
/// Messages per second and client. A gateway accepts 10, and some messages are sent again.
pub const RATE_PER_CLIENT_MAX: f64 = 9.0;
/// Waiting messages per room and client. Further ones are dropped, so the load is a closed loop and
/// needs bounded memory.
pub(crate) const OUTBOX_MAX: usize = 32;
/// A client that was held up catches up on the messages of this time, but not on earlier ones.
pub(crate) const BACKLOG_MAX: Duration = Duration::from_secs(4);

/// A message without an answer for this long is sent again on another connection. A working gateway
/// answers within 5 s.
pub(crate) const ANSWER_TIMEOUT: Duration = Duration::from_secs(6);
/// The protocol requires far fewer pings. But without an answer to its ping a client would need 35
/// s to notice that its gateway is paused.
pub(crate) const PING_INTERVAL: Duration = Duration::from_secs(2);
/// The client leaves a connection that was silent for this long.
pub(crate) const SILENCE_TIMEOUT: Duration = Duration::from_secs(5);
/// The timeout for a new connection to be ready. A gateway may wait 2 s until it has applied the
/// client's slot.
pub(crate) const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// The range of the pause between two connection attempts.
pub(crate) const RECONNECT_MS: std::ops::Range<u64> = 20..400;
/// The range of the pause before a request is repeated, in addition to the time that the gateway
/// has named.
pub(crate) const RETRY_MS: std::ops::Range<u64> = 50..250;
/// Own messages that a client may still edit or delete.
pub(crate) const OWN_MESSAGES_MAX: usize = 32;
/// A join or leave without an answer is given up after this time.
pub(crate) const VISIT_TIMEOUT: Duration = Duration::from_secs(10);
/// Pages that wait to be fetched by one client.
pub(crate) const PENDING_PAGES_MAX: usize = 16;
/// Events per page. The protocol allows 200.
pub(crate) const PAGE: u64 = 200;
/// The timeout for each step that prepares the run: accounts, rooms and members.
pub(crate) const SETUP_TIMEOUT: Duration = Duration::from_secs(60);
/// Accounts that are created at the same time. Each needs a commit.
pub(crate) const SETUP_CONCURRENCY: usize = 8;
/// The default pause between two files of one account.
pub(crate) const FILE_INTERVAL: Duration = Duration::from_millis(400);
/// The sizes of most files: within one chunk.
pub(crate) const FILE_BYTES: std::ops::Range<usize> = 0..64 << 10;
/// The sizes of a few files: up to three chunks.
pub(crate) const LARGE_FILE_BYTES: std::ops::Range<usize> = 1 << 20..3 << 20;
/// The pause between two rounds of a feature. Most faults last longer, so each meets a round.
pub(crate) const ROUND_INTERVAL: Duration = Duration::from_secs(1);
/// How long a feature waits for an answer or a delivery: longer than any outage of a run, together
/// with the takeover of a job by another gateway.
pub(crate) const FEATURE_TIMEOUT: Duration = Duration::from_secs(180);
/// The pause before a feature repeats a request.
pub(crate) const FEATURE_PAUSE: Duration = Duration::from_millis(200);
