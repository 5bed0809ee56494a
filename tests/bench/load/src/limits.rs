//! The limits of this program, with their reasons.

use std::time::Duration;

/// The smallest cluster that survives the loss of a node.
pub const REPLICAS: usize = 3;
/// The length of a typical chat message.
pub const MESSAGE_BYTES: usize = 128;
/// Connections from the senders to one system: as many as a few gateways would have. Messages in
/// flight share them.
pub const CONNECTIONS_MAX: usize = 16;
/// Outgoing frames per socket of Chatterbox.
pub const SOCKET_QUEUE_MAX: usize = 64;
/// Outgoing commands per stream to the leader.
pub const STREAM_QUEUE_MAX: usize = 4096;
/// Accounts and rooms that are created concurrently; each needs a commit.
pub const SETUP_AT_ONCE: usize = 16;
/// In the series `failover`.
pub const USERS_PER_ROOM: usize = 4;
/// In a cluster that is measured without load: some background work grows with the history.
pub const IDLE_MESSAGES: u64 = 25_000;

/// For one commit, including an election and a reconnect.
pub const COMMIT_TIMEOUT: Duration = Duration::from_secs(20);
/// For a request to a chat server, or a delivery by it.
pub const CHAT_TIMEOUT: Duration = Duration::from_secs(90);
/// For a server to end after its signal, before it is killed.
pub const STOP_TIMEOUT: Duration = Duration::from_secs(5);
/// From the start of a system to its first commit.
pub const START_TIMEOUT: Duration = Duration::from_secs(120);
/// Between two checks of a condition that a measurement waits for.
pub const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// A system that does little for this long has no work left. A search index pauses for 500 ms.
pub const IDLE_WINDOW: Duration = Duration::from_millis(600);
/// Before a refused command is repeated.
pub const RETRY: Duration = Duration::from_millis(20);
/// The interval that the client protocol requires on idle sockets.
pub const PING_EVERY: Duration = Duration::from_secs(15);
/// The page sends at most one read marker per room in this time.
pub const READ_INTERVAL: Duration = Duration::from_secs(1);
/// The shortest window of the slow pace that contains work which a server puts off for a minute,
/// counted from the next message.
pub const SLOW_WINDOW: Duration = Duration::from_secs(64);
/// Higher latencies are recorded as this value.
pub const LATENCY_MAX_US: u64 = 120_000_000;
