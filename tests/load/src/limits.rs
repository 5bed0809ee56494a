//! The limits of this program, with their reasons.

use std::time::Duration;

/// Connections from the senders to one system: as many as a few gateways would have. Messages in
/// flight share them.
pub const CONNECTIONS_MAX: usize = 16;
/// Unanswered sends of the open loop. Beyond this the system cannot keep up with the rate, and the
/// latencies would only depend on the length of the run.
pub const OUTSTANDING_MAX: usize = 20_000;
/// Ticks of the open loop that wait for the runtime.
pub const TICKS_MAX: usize = 65_536;
/// Outgoing frames per socket of Chatterbox.
pub const SOCKET_QUEUE_MAX: usize = 64;
/// Outgoing commands per stream to the leader.
pub const STREAM_QUEUE_MAX: usize = 4096;
/// Undelivered messages of a fan-out: below the queue length at which a gateway (512 frames) or
/// mosquitto (1,000 messages) gives up on a slow subscriber.
pub const FANOUT_WINDOW: u64 = 100;
/// Sockets that are opened concurrently; the accept queue of a listener holds 128.
pub const OPENING_AT_ONCE: usize = 64;
/// Accounts and rooms that are created concurrently; each needs a commit.
pub const SETUP_AT_ONCE: usize = 16;
/// In the series over WebSocket.
pub const USERS_PER_ROOM: usize = 4;
/// In a cluster that is measured without load: some background work grows with the history.
pub const IDLE_MESSAGES: u64 = 25_000;
/// The accounts of a small team and of a large one.
pub const TEAM_SIZES: [u64; 2] = [10, 10_000];
/// Many times what a service may keep of a file in memory.
pub const LARGE_FILE_BYTES: u64 = 100_000_000;
/// Where only the number of files counts.
pub const SMALL_FILE_BYTES: usize = 1000;

/// For one commit, including an election and a reconnect.
pub const COMMIT_TIMEOUT: Duration = Duration::from_secs(20);
/// For a request to a chat server, or a delivery by it. With 50 senders, Synapse needs many seconds.
pub const CHAT_TIMEOUT: Duration = Duration::from_secs(90);
/// For a server to end after its signal, before it is killed.
pub const STOP_TIMEOUT: Duration = Duration::from_secs(5);
/// From the start of a system to its first commit; RabbitMQ alone needs 20 s.
pub const START_TIMEOUT: Duration = Duration::from_secs(120);
/// Between two checks of a condition that a measurement waits for.
pub const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// A system that does little for this long has no work left. A search index pauses for 500 ms.
pub const IDLE_WINDOW: Duration = Duration::from_millis(600);
/// Before a refused command is repeated.
pub const RETRY: Duration = Duration::from_millis(20);
/// Before a refused socket connects again.
pub const RECONNECT_DELAY: Duration = Duration::from_secs(1);
/// The interval that the client protocol requires on idle sockets.
pub const PING_EVERY: Duration = Duration::from_secs(15);
/// The page sends at most one read marker per room in this time.
pub const READ_INTERVAL: Duration = Duration::from_secs(1);
/// The shortest window of the slow pace that contains work which a server puts off for a minute,
/// counted from the next message.
pub const SLOW_WINDOW: Duration = Duration::from_secs(64);
/// How long a cluster has no request before its leader is killed: long enough for all of it to sleep.
pub const IDLE_BEFORE_KILL: Duration = Duration::from_secs(60);
/// Higher latencies are recorded as this value.
pub const LATENCY_MAX_US: u64 = 120_000_000;
