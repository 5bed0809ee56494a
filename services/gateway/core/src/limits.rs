//! The limits and timeouts on the path of a message, each with its reason. Other crates have their
//! own `limits.rs`. docs/protocol.md, section 4, lists the limits that clients notice.
//!
//! The *hub* distributes room events to the sockets, each of which queues its outgoing frames in an
//! *outbox*. A *replay* sends a client the events that it missed. The *router* sends commands to
//! the leader. The *view* is what the gateway knows about the replicas' status.

pub(crate) mod backlog;
pub(crate) mod usage;
pub(crate) mod user_limiter;

pub mod overload;
pub mod quota;
pub mod retries;
pub mod shares;
pub mod token_bucket;
pub mod writes;

use std::collections::HashMap;
use std::hash::Hash;
use std::time::Duration;

pub use frames::limits::{EMOJI_BYTES_MAX, MESSAGE_BYTES_MAX};

/// A response extension that delays the response. While it waits, its request no longer counts as in progress.
#[derive(Clone, Copy, Debug)]
pub struct NotBefore(pub tokio::time::Instant);

/// Removes unused entries whenever a map would grow, which takes constant time per insertion on average.
fn prune<K: Eq + Hash, V>(map: &mut HashMap<K, V>, mut is_used: impl FnMut(&mut V) -> bool) {
    if map.len() == map.capacity() {
        map.retain(|_, value| is_used(value));
        map.reserve(map.len());
    }
}

/// The maximum size of a client frame. It exceeds the message limit, because JSON escapes such as
/// `\u0000` add bytes.
pub(crate) const FRAME_BYTES_MAX: usize = 64 * 1024;
/// The maximum size of a `start` or `resume` frame, in which a client may list all its rooms.
/// About 80,000 rooms fit.
pub(crate) const ROOMS_FRAME_BYTES_MAX: usize = 1024 * 1024;
/// A `start` or `resume` frame above `FRAME_BYTES_MAX` costs one more token of the frame rate limit
/// per this many bytes, because it takes longer to parse.
pub(crate) const ROOMS_FRAME_PART_BYTES: usize = 16 * 1024;
/// Rooms and unread threads per page of a user's state. Reading a page takes some tens of milliseconds.
pub(crate) const USER_STATE_PAGE: u32 = 2000;

/// The most token buckets that the rate limiter keeps for accounts and IP addresses. They take
/// about 10 MiB.
pub(crate) const RATE_LIMITER_KEYS_MAX: usize = 100_000;
/// The failed sign-ins that each account still gets from proxies that are over their limit: enough for a typo,
/// but only about 100 guesses a day.
pub(crate) const RESERVED_ATTEMPTS: token_bucket::Rate = token_bucket::Rate {
    burst: 3,
    per_second: 1.0 / (15.0 * 60.0),
};
/// Per-address limits are this many times higher for a trusted proxy that does not forward client addresses.
/// One user behind it must not easily lock out the others, but password guessing must still hit a limit.
pub(crate) const SHARED_ADDRESS_FACTOR: u32 = 10;
/// The minimum time between two warnings about the same problem.
pub(crate) const WARNING_INTERVAL: Duration = Duration::from_secs(10 * 60);

/// Unanswered requests per connection, not counting delayed read markers. The web app has at most
/// one message per room in flight.
pub(crate) const IN_FLIGHT_MAX: usize = 16;
/// The most frames that an outbox holds for a slow client.
pub(crate) const OUTBOX_FRAMES_MAX: usize = 512;
/// Bytes queued for a slow client. If 10,000 clients all stop reading, this adds up to 10 GB before their
/// queues overflow and their events are dropped.
pub(crate) const OUTBOX_BYTES_MAX: usize = 1024 * 1024;
/// Frames that are written in one system call.
pub(crate) const FLUSH_FRAMES_MAX: usize = 64;
/// Bytes that are written in one system call. tungstenite keeps a buffer of this size per
/// connection, so it determines what an idle connection costs.
pub(crate) const FLUSH_BYTES_MAX: usize = 8 * 1024;
/// tungstenite allocates this buffer for every connection, and zeroes it before each read. Few client frames
/// are larger.
pub const SOCKET_READ_BUFFER_BYTES: usize = 2 * 1024;
/// An empty outbox keeps capacity for this many frames, so that queuing a message does not allocate.
pub(crate) const OUTBOX_FRAMES_KEPT: usize = 8;
/// An outbox that has been non-empty for this long counts as a backlog. A backlog is discarded when
/// a message is deleted, an account is erased or the user loses access to a room.
pub(crate) const OUTBOX_BACKLOG_AFTER: Duration = Duration::from_secs(1);
/// The capacity of a session's inbox, for events such as a joined room, lag or shutdown.
pub(crate) const SESSION_EVENTS_MAX: usize = OUTBOX_FRAMES_MAX / 2;
/// User events that are buffered while a new session reads its rooms. Without the buffer, someone who keeps
/// adding the user to rooms could force the session to reread them forever.
pub(crate) const WAITING_USER_EVENTS_MAX: usize = SESSION_EVENTS_MAX / 2;
/// A socket is closed after this many malformed frames.
pub(crate) const MALFORMED_MAX: u32 = 10;

/// Serialised events that the hub keeps per room while a client is subscribed. They bridge the time
/// between a replay's last read and the live events, and short disconnections.
pub(crate) const RING_FRAMES_MAX: usize = 64;
/// The total size of the events that the hub keeps per room.
pub(crate) const RING_BYTES_MAX: usize = 64 * 1024;
/// A client that misses more events than this gets a `gap` frame and only the newest events.
pub(crate) const REPLAY_EVENTS_MAX: u64 = 500;
/// The number of events that a client gets after a `gap`.
pub(crate) const REPLAY_NEWEST: u64 = 50;
/// Events per read of a replay. 100 messages of full size are 1.6 MB.
pub(crate) const REPLAY_PAGE: u32 = 100;
/// Rooms that one socket replays at the same time. Each may hold a page in memory, and replicas
/// have a bounded number of readers.
pub(crate) const REPLAYS_MAX: usize = 4;
/// The maximum size of a response from a replica. The largest history page fits.
pub(crate) const REPLY_BYTES_MAX: usize = 16 * 1024 * 1024;
/// The retry delay for a command that needs an upgrade to finish first, which takes minutes.
pub(crate) const UPGRADE_RETRY_MS: u32 = 5000;

/// The most commands that may wait for an outcome, from all clients together. This only bounds the
/// gateway's memory: the leader applies its own backpressure.
pub(crate) const PENDING_MAX: usize = 16 * 1024;
/// With this many commands in flight, new commands report no progress. The two progress frames need a socket
/// write each, which costs more than the response and the event together.
pub(crate) const PROGRESS_PENDING_MAX: usize = 8;
/// Commands that wait for the router's task.
pub(crate) const SUBMIT_QUEUE_MAX: usize = 1024;
/// Commands that wait for the flow control of the stream to the leader.
pub(crate) const LINK_QUEUE_MAX: usize = 256;
/// Commands or replies that the router handles in one batch before it does other work.
pub(crate) const ROUTER_TURN_MAX: usize = 256;
/// How long a read marker waits to share a log slot with another command. This is longer than the
/// pauses in a lively conversation, and leaves enough of `SUBMIT_TIMEOUT` for an election.
pub(crate) const MARKER_DELAY: Duration = Duration::from_millis(2500);
/// The waiting read markers are submitted once there are this many. More would noticeably delay the
/// message whose slot they share.
pub(crate) const MARKERS_WAITING_MAX: usize = 128;
/// The most delayed read markers per socket. The client counts them towards `IN_FLIGHT_MAX`, and
/// needs the rest of that limit for messages.
pub(crate) const MARKERS_PER_SOCKET_MAX: usize = 4;
/// How long a read waits for the read markers of its user to be committed.
pub(crate) const MARKER_SETTLE_TIMEOUT: Duration = Duration::from_secs(1);
/// Status updates and server lists that wait to be merged into the view.
pub(crate) const CLUSTER_UPDATES_MAX: usize = 64;
pub(crate) const SESSIONS_CACHED_MAX: usize = 50_000;
/// The default retry delay after a transient error. An election takes about this long.
pub const HTTP_RETRY_MS: u32 = 1000;

/// The time between two reports of used access tokens. Owners see only the day of last use.
pub(crate) const TOKEN_USE_INTERVAL: Duration = Duration::from_secs(5 * 60);
/// Access tokens per report. Further tokens are reported the next time that they are used.
pub(crate) const TOKEN_USES_MAX: usize = 1000;

/// The pause between two attempts of a command that is retried through outages.
pub const COMMAND_RETRY_PAUSE: Duration = Duration::from_millis(200);
/// How long a command is retried before the client gets an error such as `no_quorum`. The protocol
/// promises an answer within 5 s.
pub(crate) const SUBMIT_TIMEOUT: Duration = Duration::from_millis(4500);
/// A command that is unanswered for this long makes the gateway poll the replicas at once, and alert
/// the other voters: the leader may have failed.
pub(crate) const SUBMIT_SLOW_AFTER: Duration = Duration::from_millis(250);
/// How long a voter may take to respond to an alert about a slow leader.
pub(crate) const ALERT_TIMEOUT: Duration = Duration::from_secs(1);
/// How often the router checks timeouts while commands are slow, rejected or without a leader.
pub(crate) const ROUTER_TICK: Duration = Duration::from_millis(25);
/// The pause between two attempts to reach a leader.
pub(crate) const LINK_BACKOFF: Duration = Duration::from_millis(25);
/// The minimum pause before resending a command that an overloaded replica rejected.
pub(crate) const OVERLOADED_BACKOFF: Duration = Duration::from_millis(50);

/// After the last response, the gateway keeps reading until the client pauses for this long. Closing a
/// connection with unread bytes would reset it, and the client might lose the response.
pub(crate) const LINGER_TIMEOUT: Duration = Duration::from_secs(1);

/// The pause after `accept` fails, for example for lack of file descriptors.
pub(crate) const ACCEPT_PAUSE: Duration = Duration::from_millis(100);

/// The polling interval for a replica that does not stream its status.
pub(crate) const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// The polling interval for a replica that streams its status. These polls are the fallback for
/// detecting a replica that has stopped responding.
pub(crate) const POLL_INTERVAL_QUIET: Duration = Duration::from_secs(5);
/// The polling interval while no leader is known, or after a sign that the view is outdated.
pub(crate) const POLL_INTERVAL_FAST: Duration = Duration::from_millis(50);
/// How long fast polling lasts after a sign that the view is outdated.
pub(crate) const POLL_FAST_FOR: Duration = Duration::from_secs(2);
/// A status request without an answer after this time, plus two round trips, counts as missed.
pub(crate) const POLL_TIMEOUT: Duration = Duration::from_millis(400);
/// A replica counts as unreachable after this many missed polls. A single miss may just be a busy machine.
pub(crate) const POLL_MISSES_MAX: u32 = 2;
/// The cap on the measured round-trip time that is added to timeouts. Elections do not work on slower links.
pub(crate) const ROUND_TRIP_MAX: Duration = Duration::from_secs(1);
/// How long the gateway reaches a replica through a tunnel (via another replica) after its direct
/// stream got stuck repeatedly.
pub(crate) const TUNNEL_PREFERRED_FOR: Duration = Duration::from_secs(60);
/// A file transfer gives up on a replica that has been unreachable or stalled for this long.
pub(crate) const TRANSFER_ABANDONED_AFTER: Duration = Duration::from_secs(2);
/// A gateway reports that it cannot send commands once the problem has lasted this long, which is
/// longer than an election.
pub(crate) const SEND_PROBLEM_LASTS: Duration = Duration::from_secs(2);
/// The pause between two test commands: no-ops that show whether failing commands work again.
pub(crate) const TEST_COMMAND_PAUSE: Duration = Duration::from_millis(500);
/// A gateway that cannot send commands stays ready for at least this long before it counts as
/// isolated. By then it has heard whether the other gateways have the same problem.
pub(crate) const ISOLATED_AFTER: Duration = Duration::from_secs(10);
/// How long an isolated gateway waits for the load balancer to react before it asks its clients to reconnect.
pub(crate) const ISOLATED_HANDOVER_DELAY: Duration = Duration::from_secs(10);
/// How often an isolated gateway repeats the request to reconnect, for clients that have come back
/// to it.
pub(crate) const ISOLATED_HANDOVER_INTERVAL: Duration = Duration::from_secs(60);
/// The pause between two attempts to reopen the public port, which another process may have taken
/// while it was closed.
pub(crate) const REOPEN_PAUSE: Duration = Duration::from_secs(5);
/// The minimum time between two `cluster` frames.
pub(crate) const CLUSTER_FRAME_INTERVAL: Duration = Duration::from_millis(250);
/// Changes to users, groups and settings within this time share one `changed` frame.
pub(crate) const TEAM_UPDATE_INTERVAL: Duration = Duration::from_millis(250);
/// How many `changed` frames a session may fall behind. Beyond that, its client reloads all team data.
pub(crate) const TEAM_UPDATES_MAX: usize = 64;
/// The minimum time between two `cluster` frames if only the slots have advanced, as they do with each
/// message.
pub(crate) const CLUSTER_SLOTS_INTERVAL: Duration = Duration::from_secs(1);
/// The time between two polls of the membership service, unless the service asks for a shorter interval.
pub(crate) const MEMBERSHIP_INTERVAL: Duration = Duration::from_secs(1);
/// The polling interval until the membership service first reports a bootstrapped cluster.
pub(crate) const MEMBERSHIP_INTERVAL_FIRST: Duration = Duration::from_millis(200);
/// On a stream to the membership service, the heartbeat interval is this many times longer, because
/// the service pushes its changes. The service forgets a gateway only after 20 or more intervals.
pub(crate) const MEMBERSHIP_STREAM_FACTOR: u32 = 10;
/// The longest heartbeat interval on a stream, so that the gateway notices when the service has vanished.
pub(crate) const MEMBERSHIP_STREAM_INTERVAL_MAX: Duration = Duration::from_secs(5);
/// The send queue of a status or heartbeat stream. Each request is answered before the next one is sent.
pub(crate) const PROBES_READY_MAX: usize = 1;
/// How long the membership service may take to answer, including a new connection.
pub(crate) const MEMBERSHIP_TIMEOUT: Duration = CONNECT_TIMEOUT;

/// The timeout for the TCP and TLS handshakes. It is long enough even at [`ROUND_TRIP_MAX`]. Calls
/// have their own shorter timeouts.
pub(crate) const CONNECT_TIMEOUT: Duration = Duration::from_secs(3);
/// How long a nearby replica may take to open a stream, or to answer a ping on the stream's connection.
pub(crate) const STREAM_TIMEOUT: Duration = Duration::from_secs(1);
/// How far this gateway's clock may differ from the cluster's confirmed time and still be used.
pub(crate) const CLOCK_TOLERANCE_MS: u64 = 60_000;
/// When a client may retry after its session's expiry could not be decided.
pub(crate) const CLOCK_RETRY_MS: u32 = 5000;
/// How often a job with waiting work asks for the cluster's time while the two differ.
pub(crate) const CLOCK_CHECK_INTERVAL_MS: u64 = 1000;
/// After this time, a read moves on to the next replica if the current one is unreachable or lags.
pub(crate) const READ_ATTEMPT_TIMEOUT: Duration = Duration::from_millis(700);
/// Replicas count as equally near if their round trips exceed the shortest one by at most a quarter
/// plus this margin. That allows for the noise on a LAN and the zones of one cloud region.
pub(crate) const READ_NEAR_MARGIN: Duration = Duration::from_millis(5);
/// A follower that lags by more slots than this is preferred for a read only if it has already
/// reported the read's slot. The margin allows for the slots that a busy leader decides between two
/// status reports of a follower.
pub(crate) const READ_LAG_SLOTS_MAX: u64 = 256;
/// The timeout for a read from one replica. The replica itself waits up to 2 s for the requested slot.
pub(crate) const READ_LAST_TIMEOUT: Duration = Duration::from_millis(2500);
/// A read that is unanswered for this long makes the gateway poll the replicas at once.
pub(crate) const READ_SLOW_AFTER: Duration = SUBMIT_SLOW_AFTER;
/// How long a read that needs the leader waits for one: long enough for an election.
pub(crate) const READ_LEADER_TIMEOUT: Duration = Duration::from_secs(2);
/// How long `start` waits for this gateway to follow the log to the client's slot.
pub(crate) const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(2);
/// How often the gateway considers following another replica's log, while its current replica is not the
/// leader or is behind.
pub(crate) const TAIL_CHECK_INTERVAL: Duration = Duration::from_millis(250);
/// The gateway stops following a replica whose log stalls for this long while another replica's log advances.
pub(crate) const TAIL_STALL_TIMEOUT: Duration = Duration::from_millis(1000);
/// The gateway switches to a new leader's log once that replica has led for this long. Leaders
/// apply entries first, but another election may follow within seconds.
pub(crate) const TAIL_LEADER_SETTLED: Duration = Duration::from_secs(5);
/// How long a starting gateway waits for a leader before it follows the log of any other replica.
pub(crate) const TAIL_FIRST_LEADER_TIMEOUT: Duration = Duration::from_secs(1);
/// The pause between two attempts to follow a log.
pub(crate) const TAIL_BACKOFF: Duration = Duration::from_millis(50);

/// The most users whose presence one client can watch. This fits the members of a large room.
pub(crate) const WATCHED_MAX: usize = 500;
/// Typing notifications that wait for a slow client. Nobody could read more of them at once.
pub(crate) const TYPING_QUEUE_MAX: usize = 32;
/// How long a typing notification is valid: docs/protocol.md, section 2.9.
pub(crate) const TYPING_VALID_FOR: Duration = Duration::from_secs(5);
/// The burst of `typing`, `away` and `watch` frames that a client may send.
pub(crate) const PRESENCE_FRAMES_BURST: u32 = 20;
/// The sustained rate of a client's presence frames. While the user types, a client sends one every 3 s.
pub(crate) const PRESENCE_FRAMES_PER_SECOND: f64 = 2.0;
/// The burst of typing notifications that a gateway relays to the other gateways.
pub(crate) const TYPING_RELAYED_BURST: u32 = 200;
/// The sustained rate of relayed typing notifications. The excess reaches only this gateway's users.
pub(crate) const TYPING_RELAYED_PER_SECOND: f64 = 200.0;
/// How long the presence that another gateway announced is valid.
pub(crate) const PRESENCE_LEASE: Duration = Duration::from_secs(60);
/// How often a gateway announces all of its users. `PRESENCE_LEASE` outlasts two lost
/// announcements.
pub(crate) const PRESENCE_ANNOUNCE_INTERVAL: Duration = Duration::from_secs(20);
/// Changes of presence are collected for this long before they are relayed.
pub(crate) const PRESENCE_FLUSH_INTERVAL: Duration = Duration::from_millis(250);
/// A user stays online for this long after the last socket closed. Reloading the page takes less.
pub(crate) const PRESENCE_GRACE: Duration = Duration::from_secs(5);
/// The most presence entries that a gateway keeps for users of other gateways. They take a few MiB.
pub(crate) const PRESENCE_LEASES_MAX: usize = 100_000;
/// Users per relay message (a message to the other gateways, passed on by a replica). Each takes at
/// most 13 bytes.
pub(crate) const PRESENCE_USERS_PER_MESSAGE: usize = 1000;
/// The maximum size of a relay message that replicas accept.
pub const RELAY_MESSAGE_BYTES_MAX: usize = 32 * 1024;
/// Relay messages queued for a replica. One announcement of all users of a full gateway fits.
pub(crate) const RELAY_SEND_QUEUE_MAX: usize = 256;
/// Relay messages of other gateways that wait to be handled.
pub(crate) const RELAY_RECEIVE_QUEUE_MAX: usize = 1024;
/// The pause between two attempts to open a relay stream.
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
/// A client that reads less than [`OUTBOX_BYTES_MAX`] in this time is disconnected.
pub(crate) const FLUSH_TIMEOUT: Duration = Duration::from_secs(35);
/// How often a gateway that reaches no leader checks whether a replica still confirms sessions.
pub(crate) const LEADERLESS_CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// How long a cached session is valid. The log usually reports a revocation at once, so this bound matters
/// only for a gateway that cannot follow the log.
pub(crate) const SESSION_CACHED_FOR: Duration = Duration::from_secs(30);
/// For this much longer, the session's requests have the limits of its account instead of those of its address.
pub(crate) const SESSION_COUNTED_FOR: Duration = Duration::from_secs(3600);
/// The fan-out spans that are recorded per batch of the followed log.
pub(crate) const FAN_OUT_TRACES_MAX: usize = 256;
/// How long a shutdown waits for requests in flight.
pub const DRAIN_TIMEOUT: Duration = Duration::from_secs(3);
/// How long a closing socket may take for the close handshake.
pub const CLOSE_TIMEOUT: Duration = Duration::from_secs(1);
/// Clients reconnect at a random moment within this time after a shutdown, not all at once. It is a
/// millisecond for each socket within this range, so that a restart delays a small team's messages less.
pub(crate) const DRAIN_SPREAD_MS: std::ops::RangeInclusive<u32> = 300..=2000;

/// The participants of one huddle. Each browser sends its audio and video to every other one.
pub const HUDDLE_PEOPLE_MAX: usize = 8;
/// How often a user can start a huddle in one room.
const HUDDLE_STARTS: token_bucket::Rate = token_bucket::Rate {
    burst: 10,
    per_second: 1.0 / 30.0,
};
/// A seat expires after this time without a heartbeat. Browsers send one every 5 s.
pub(crate) const HUDDLE_SEAT_VALIDITY: Duration = Duration::from_secs(20);
/// How often a heartbeat checks that its huddle is still running.
pub(crate) const HUDDLE_CHECK_INTERVAL: Duration = Duration::from_secs(9);
/// A huddle ends this long after its last participant has left.
pub(crate) const HUDDLE_END_AFTER_LEAVING: Duration = Duration::from_secs(2);
/// The same if its participants have vanished. They need time to reconnect after an outage.
pub(crate) const HUDDLE_END_AFTER_VANISHING: Duration = Duration::from_secs(45);
/// Members get a huddle's participants at most once in this time.
pub(crate) const HUDDLE_FLUSH_INTERVAL: Duration = Duration::from_millis(250);
pub(crate) const HUDDLE_SIGNAL_BYTES_MAX: usize = 24 * 1024;
/// The budget of a socket's huddle frames. A frame costs one token, and another for each of these sizes.
pub(crate) const HUDDLE_TOKENS_BURST: u32 = 200;
pub(crate) const HUDDLE_TOKENS_PER_SECOND: f64 = 20.0;
pub(crate) const HUDDLE_BYTES_PER_TOKEN: usize = 2048;
/// Taking a seat costs more, because it causes a read and a frame for every member of the room.
pub(crate) const HUDDLE_TOKENS_PER_ENTRY: usize = 20;

const _: () = assert!(HUDDLE_SIGNAL_BYTES_MAX + 1024 < RELAY_MESSAGE_BYTES_MAX);
const _: () = assert!(PRESENCE_USERS_PER_MESSAGE * 15 < RELAY_MESSAGE_BYTES_MAX);
const _: () = assert!(3 * PRESENCE_ANNOUNCE_INTERVAL.as_secs() <= PRESENCE_LEASE.as_secs());
// A frame holds any message, even if JSON needs two bytes for each of its characters.
const _: () = assert!(FRAME_BYTES_MAX >= 2 * MESSAGE_BYTES_MAX);
// A replay pauses while the outbox is more than half full, so the events that the hub adds at the
// end of the replay still fit.
const _: () = assert!(OUTBOX_FRAMES_MAX / 2 > RING_FRAMES_MAX + 1);
const _: () = assert!(OUTBOX_BYTES_MAX / 2 > RING_BYTES_MAX + FRAME_BYTES_MAX);
const _: () = assert!(REPLAY_NEWEST <= REPLAY_PAGE as u64);
const _: () = assert!(SUBMIT_TIMEOUT.as_millis() < 5000);
const _: () = assert!(READ_LEADER_TIMEOUT.as_millis() + READ_LAST_TIMEOUT.as_millis() < 5000);

/// The shortest lockout after too many wrong two-factor codes.
pub(crate) const LOCKED_RETRY_MS: u32 = 60_000;

/// The most active sessions that are collected between two activity reports. Further sessions are
/// reported the next time that they are active.
pub(crate) const ACTIVE_SESSIONS_MAX: usize = 20_000;

/// The minimum time between two reports of active sessions.
pub(crate) const ACTIVITY_INTERVAL: Duration = Duration::from_secs(15);

#[cfg(test)]
mod tests {
    use super::*;

    /// The tests in services/gateway/tests/faults show that these timeouts fire, but cannot assert
    /// durations, which depend on the machine. So this test checks the constants.
    #[test]
    fn timers_fit_the_promised_bounds() {
        // A client gets an answer to every command.
        assert!(SUBMIT_TIMEOUT + ROUTER_TICK < Duration::from_secs(5));
        // Within a second, a gateway notices a paused leader that it has to poll.
        assert!(POLL_INTERVAL + POLL_TIMEOUT < Duration::from_secs(1));
        // A shutdown closes all sockets.
        assert!(DRAIN_TIMEOUT + CLOSE_TIMEOUT <= Duration::from_secs(4));
    }
}
