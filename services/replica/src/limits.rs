//! The limits and timeouts of the replica service, with their reasons. The limits of the protocol,
//! the log and the state machine are in the `limits` modules of their crates.

use std::time::Duration;

// The content of files.

/// File changes that can be queued for the repair task (`files::repair`), a few MiB. After an
/// overflow, the repair compares the whole state with the disk.
pub const FILE_CHANGES_MAX: usize = 64 * 1024;
/// How often missing chunks are fetched. Most arrive from a gateway within this time.
pub const FILE_REPAIR_INTERVAL: Duration = Duration::from_secs(2);
/// How often a standby, which gets no chunks from gateways, fetches missing chunks while the log grows. The
/// leader polls a new voter's file status at the same interval.
pub const FILE_STANDBY_INTERVAL: Duration = Duration::from_millis(100);
/// How long the leader waits for a new voter to fetch the latest chunks. Together with
/// [`CHANGE_TIMEOUT`] it is less than the 12 s that callers wait.
pub const FILES_READY_TIMEOUT: Duration = Duration::from_millis(1800);
/// The delay before retrying a chunk, a peer, or a comparison of the state with the stored chunks,
/// after it has failed.
pub const FILE_FAILURE_DELAY: Duration = Duration::from_secs(5);
/// The delay before requesting chunks again that no voter had.
pub const FILE_RETRY_DELAY: Duration = Duration::from_secs(60);
/// Missing chunks that a comparison collects before it fetches some: about 64 MiB.
pub const FILE_BACKLOG_MAX: u64 = 1024 * 1024;
/// Chunks that are fetched in parallel, the same number as for a backup. Each may need 1 MiB of memory.
pub const FILE_FETCHES_MAX: usize = 16;
/// Chunks in one batch, which share two syncs of the file system.
pub const FILE_BATCH_CHUNKS_MAX: usize = 4096;
/// How long a batch collects chunks. Deletions and the reported progress wait for the batch.
pub const FILE_BATCH_DURATION: Duration = Duration::from_secs(2);
/// A smaller batch syncs its chunks one by one, because syncing the whole file system can delay the log's
/// fsync.
pub const FILE_BATCH_STAGED_MIN: usize = 32;
/// The disk space that a chunk may need beyond its size: the rest of its last block, and its file's
/// directory.
pub const FILE_OVERHEAD_BYTES: u64 = 8 * 1024;
/// Beyond its own size, an upload may store this many times its size in surplus chunks, which
/// interrupted or racing requests leave behind.
pub const FILE_SURPLUS_FACTOR: u64 = 3;
/// The cap on an upload's surplus. A gateway that fails leaves at most 10 MiB behind.
pub const FILE_SURPLUS_BYTES_MAX: u64 = 64 * 1024 * 1024;
/// How often the whole state is compared with the disk, and every chunk is verified.
pub const FILE_CHECK_INTERVAL: Duration = Duration::from_secs(24 * 60 * 60);
/// The pause between verifying two chunks, which limits the check to 20 MiB per second.
pub const FILE_CHECK_PAUSE: Duration = Duration::from_millis(50);
/// Checked chunks between two saves of the check's position: about five seconds.
pub const FILE_CHECK_SAVE_CHUNKS: u32 = 100;
/// Chunks or files per read of the state.
pub const FILE_CHUNKS_PAGE: u32 = 1000;
/// How long this replica's storage may take to read or write a chunk for a caller.
pub const FILE_STORAGE_TIMEOUT: Duration = Duration::from_secs(10);
/// The timeout for fetching one chunk. [`FILE_FETCHES_MAX`] chunks cross a link of 1 Mbit/s in half of this
/// time. The connection's keepalive detects a dead transfer much sooner.
pub const FILE_CHUNK_TIMEOUT: Duration = Duration::from_mins(5);
/// The fraction of the disk that files leave free: 10 means a tenth.
pub const FILES_FREE_SHARE: u64 = 10;
/// The cap on the space that files leave free on a large disk.
pub const FILES_FREE_BYTES_MAX: u64 = 10 * 1024 * 1024 * 1024;

// Streams to other replicas.

/// Messages that wait for one peer. More are dropped; the protocol sends them again.
pub const PEER_QUEUE_MESSAGES_MAX: usize = 8192;
/// Bytes that wait for one peer: enough for all of a leader's undecided slots.
pub const PEER_QUEUE_BYTES_MAX: usize = paxos::limits::WINDOW_BYTES_MAX;
/// Bytes after which a frame is full. It may hold one more message, and still stays below gRPC's
/// default limit of 4 MiB.
pub const PEER_FRAME_BYTES: usize = paxos::limits::PAGE_BYTES;
/// Messages in one frame. Limits frames of small messages.
pub const PEER_FRAME_MESSAGES_MAX: usize = 1024;
/// The largest frame that a direct connection takes: gRPC's default limit.
pub const PEER_FRAME_BYTES_MAX: usize = 4 * 1024 * 1024;
/// Replies queued for a calling peer: the answer to a probe, and a warning about a duplicate process.
pub const PEER_REPLIES_MAX: usize = 4;
/// New connections that wait for their first byte, which identifies their protocol.
pub const CONNECTIONS_UNSORTED_MAX: usize = 256;
/// How long the first byte of a connection may take. Clients send it at once.
pub const FIRST_BYTE_TIMEOUT: Duration = Duration::from_secs(5);
/// How long a new commit index waits for other messages to share its frame. Meanwhile the leader answers
/// its clients.
pub const COMMIT_INDEX_DELAY: Duration = Duration::from_millis(1);
/// Received frames that wait for the driver. When the channel is full, the streams are not read;
/// other connections go on.
pub const PEER_FRAMES_IN_MAX: usize = 32;
/// How long a nearby peer may take to accept a connection. The timeout grows with the duration of the peer's
/// last handshake, and doubles each time it expires.
pub const PEER_CONNECT_TIMEOUT_MIN: Duration = Duration::from_millis(500);
/// The longest connect timeout. It fits the TCP and TLS handshakes at the longest round trip that elections
/// allow.
pub const PEER_CONNECT_TIMEOUT_MAX: Duration = Duration::from_secs(3);
/// The first delay after a connection is lost. A restarted process is reachable within a second.
pub const PEER_RECONNECT_DELAY_MIN: Duration = Duration::from_millis(20);
/// The longest delay between attempts, and so the time that it takes to use a repaired network.
pub const PEER_RECONNECT_DELAY_MAX: Duration = Duration::from_secs(1);
/// The clocks of two replicas may differ by this much: time services keep them within milliseconds,
/// and frames arrive late under load.
pub const CLOCKS_DIFFER: Duration = Duration::from_secs(2);
/// A difference between the clocks is reported once it has lasted this long. After a pause of this
/// process, the waiting frames make the other clocks look behind for a moment.
pub const CLOCK_DIFFERENCE_LASTS: Duration = Duration::from_secs(3);
/// How long another replica's last clock reading stays valid. A live replica sends one about every second.
pub const CLOCK_READING_MAX_AGE: Duration = Duration::from_secs(5);
/// How long a jump of the clock must last before it dates messages. A correction is a jump too.
pub const CLOCK_FOLLOWED_AFTER: Duration = Duration::from_secs(30);
/// How long a jump ahead must last before anything expires or becomes due by it. A machine that has just
/// booted may need a few minutes to reach its time server.
pub const CLOCK_CONFIRMED_AFTER: Duration = Duration::from_mins(5);
/// The pause between the leader's attempts to set the log's time back.
pub const CLOCK_CORRECTION_PAUSE: Duration = Duration::from_secs(1);
/// A connection for files or a snapshot is pinged when it has received nothing for this time.
pub const TRANSFER_KEEPALIVE_INTERVAL: Duration = Duration::from_secs(4);
/// A transfer connection is closed if a ping takes longer than this. On a slow link, it queues behind the
/// data.
pub const TRANSFER_KEEPALIVE_TIMEOUT: Duration = Duration::from_secs(10);
/// How often an idle gRPC stream of frames is probed.
pub const PEER_KEEPALIVE_INTERVAL: Duration = Duration::from_secs(1);
/// How often a direct connection is probed while it sends frames anyway.
pub const PEER_PROBE_INTERVAL: Duration = Duration::from_secs(2);
/// How often an idle direct connection is probed.
pub const PEER_IDLE_PROBE_INTERVAL: Duration = Duration::from_secs(10);
/// A direct connection is closed if no frame arrives on it in this time.
pub const PEER_SILENCE_TIMEOUT: Duration = Duration::from_secs(30);
/// A connection is closed if a probe is not answered in this time, or a write makes no progress.
pub const PEER_KEEPALIVE_TIMEOUT: Duration = Duration::from_secs(2);
/// How long a nearby peer may take to answer the hello. It must exceed [`IDENTITY_PROBE_DURATION`], which
/// the peer may need first.
pub const PEER_HELLO_TIMEOUT: Duration = Duration::from_millis(1500);
/// How long a new process of a known node waits while an older process still has a stream open, to
/// see whether that process is alive (`peers::callers`). Each half of this time must cover several
/// heartbeat rounds at the normal pace.
pub const IDENTITY_PROBE_DURATION: Duration = Duration::from_millis(800);
/// Streams to other nodes: voters, learners that request log entries, and contacts (non-voters that
/// are asked when the voters are silent).
pub const PEER_STREAMS_MAX: usize =
    paxos::limits::VOTERS_MAX + paxos::limits::LEARNERS_MAX + paxos::limits::CONTACTS_MAX;
/// A stream to a non-voter is closed when nothing was sent for this time.
pub const PEER_STREAM_IDLE_TIMEOUT: Duration = Duration::from_secs(30);
/// The most nodes in the directory that only the membership service names, and the log does not.
pub const HINTS_MAX: usize = 64;

// Tunnels of gateways to other replicas.

/// Open tunnels. A gateway needs four for each replica that it cannot reach.
pub const TUNNELS_MAX: usize = 4 * TAILS_MAX;
/// A tunnel is closed if one side sends nothing for this time. Gateways send a keepalive every 10 s.
pub const TUNNEL_IDLE_TIMEOUT: Duration = Duration::from_mins(1);
/// Bytes that a tunnel copies at once, in each direction.
pub const TUNNEL_BUFFER_BYTES: usize = 16 * 1024;

// The watchdog.

/// A disk is stalled when it has completed none of its pending writes for this time. A busy disk takes
/// a second or two, and users' commands time out after five.
pub const DISK_STALL_THRESHOLD: Duration = Duration::from_secs(5);
/// The stall threshold for applying an entry, which may need many reads, and for fetching a page of decided
/// entries, which takes 9 s at 1 Mbit/s.
pub const PROGRESS_STALL_THRESHOLD: Duration = Duration::from_secs(15);
/// How often an idle replica tests its disk with a write.
pub const DISK_PROBE_INTERVAL: Duration = Duration::from_mins(1);
/// A `status` command or a metrics scrape also triggers a test write if the last write is this old.
pub const DISK_PROOF_MAX_AGE: Duration = Duration::from_millis(proto::health::WRITE_AGE_MS_MAX);
/// How long a status request waits for the test write.
pub const DISK_PROBE_WAIT: Duration = Duration::from_millis(200);
/// The shortest time between two checks of the watchdog.
pub const WATCHDOG_INTERVAL: Duration = Duration::from_millis(250);
/// The longest time between two checks of the watchdog. Any time beyond this means that the process
/// was paused, and does not count as a stall.
pub const WATCHDOG_INTERVAL_MAX: Duration = Duration::from_secs(2);

// Requests of operators and readers.

/// Requests that wait for the driver.
pub const CONTROL_REQUESTS_MAX: usize = 1024;
/// How long the core may take to answer a request: long enough for an election.
pub const CORE_REPLY_TIMEOUT: Duration = Duration::from_secs(2);
/// How long commands wait while the epoch or the leader changes, before the gateway has to send
/// them elsewhere.
pub const UNSETTLED_TIMEOUT: Duration = Duration::from_secs(2);
/// How long a change of the voters or of the leader may take until this replica sees it.
pub const CHANGE_TIMEOUT: Duration = Duration::from_secs(10);
/// How many slots a new voter may be behind the leader: as many as a leader may have undecided.
pub const CAUGHT_UP_SLOTS: u64 = paxos::limits::WINDOW_SLOTS_MAX;

// Commands of clients.

/// Groups of commands, from all gateways, that wait for the driver.
pub const SUBMISSIONS_QUEUE_MAX: usize = 16;
/// Commands that are read from a stream at once.
pub const SUBMISSIONS_GROUP_MAX: usize = 256;
/// Commands without a result on one stream. At this limit, the stream is not read.
pub const STREAM_OUTSTANDING_MAX: usize = 4096;
/// Commands without a result on this replica. Further commands are rejected as `OVERLOADED`.
pub const PENDING_REQUESTS_MAX: usize = 65_536;
/// Bytes of commands that wait for a slot. Further commands are rejected as `OVERLOADED`.
pub const BATCHER_BYTES_MAX: usize = 2 * paxos::limits::WINDOW_BYTES_MAX;
/// How long a gateway should wait before it repeats a rejected command.
pub const RETRY_DELAY_MS: u32 = 50;
/// How long commands wait for the previous slot to be decided. Waiting lets more commands share a
/// slot, which is cheaper, but with distant peers or slow disks, users would notice a wait for a
/// whole round trip.
pub const BATCH_DELAY: Duration = Duration::from_millis(4);
/// With this many undecided slots, commands wait for a full batch, because the disk is busy anyway.
pub const PIPELINE_SLOTS: u64 = 4;
/// Frames of peers that the driver takes in before it executes the core's outputs.
pub const TURN_INPUTS_MAX: usize = 256;

// Applying the log.

/// Groups of entries that wait for the apply thread. The core accepts no new rows while more than
/// `APPLY_LAG_SLOTS_MAX` decided slots are not applied. Rows that it has already accepted may still
/// be decided, so the queue is twice as large.
pub const APPLY_QUEUE_MAX: usize = 2 * paxos::limits::APPLY_LAG_SLOTS_MAX as usize;
/// How long a transaction of the state machine stays open if no reader waits for it. A commit writes
/// at least 48 KiB, so even slow messages should share one (docs/adr/0012-answers-before-the-commit.md).
pub const COMMIT_INTERVAL: Duration = Duration::from_secs(10);
/// After this time without entries, the state is committed and its writer releases its cached pages. Readers
/// keep their caches for the same time. It is longer than the pauses of a conversation.
pub const QUIET_DELAY: Duration = Duration::from_secs(3);
/// Slots in one transaction of the state machine.
pub const APPLY_SLOTS_MAX: usize = 1024;
/// Payload bytes in one transaction of the state machine. Limits how long a reader waits for it.
pub const APPLY_BYTES_MAX: usize = 1024 * 1024;
/// `state.db` is synced after this many slots.
pub const SYNC_SLOTS_MAX: usize = 4096;
/// `state.db` is synced after this many bytes, which a disk writes without a noticeable delay.
pub const SYNC_BYTES_MAX: usize = 4 * 1024 * 1024;
/// `state.db` is synced at least this often. After a power loss, up to this much of the log is applied again.
pub const SYNC_INTERVAL: Duration = Duration::from_secs(30);
/// The sync interval while the write-ahead log is due for a checkpoint. A long read can block the checkpoint,
/// so this is not zero.
pub const CHECKPOINT_DELAY: Duration = Duration::from_secs(1);
/// Bytes of applied entries that are not durable in `state.db` yet. The log cannot drop their rows,
/// so beyond this the state machine waits for the disk.
pub const UNSYNCED_BYTES_MAX: usize = 3 * SYNC_BYTES_MAX;

// What the log keeps for replicas that are behind.

/// The most decided slots that the log keeps, however small they are.
pub const KEEP_SLOTS_MAX: u64 = 65_536;
/// For a reachable node that is behind, the log keeps this many times as much.
pub const SLOW_NODE_FACTOR: u64 = 4;
/// A compaction normally waits until it can drop this many slots.
pub const COMPACT_STEP_SLOTS: u64 = 1024;
/// A compaction runs earlier if the log exceeds its retention size by this many bytes.
pub const COMPACT_STEP_BYTES: u64 = 1024 * 1024;
/// The maximum of the setting `keep_log_mib`.
pub const KEEP_LOG_MIB_MAX: u64 = 64 * 1024;

// Snapshots and hashes of the state.

/// Snapshots that are sent at the same time.
pub const SNAPSHOT_TRANSFERS_MAX: usize = 2;
/// The rate at which a snapshot is sent. Leaves most of a fast disk and network to commits.
pub const SNAPSHOT_BYTES_PER_SECOND: u64 = 64 * 1024 * 1024;
/// Snapshot chunks that are buffered between the disk and the network, at the sender and at the receiver.
pub const SNAPSHOT_CHUNKS_READY_MAX: usize = 2;
/// How often a replica that is making a snapshot reports its progress.
pub const SNAPSHOT_PROGRESS_INTERVAL: Duration = Duration::from_secs(2);
/// If nothing arrives for this time, the snapshot is fetched from another replica. A chunk takes 9 s at
/// 1 Mbit/s. The connection's keepalive detects a silent sender sooner.
pub const SNAPSHOT_STALL_TIMEOUT: Duration = Duration::from_secs(30);
/// The delay before a snapshot is requested from all replicas again.
pub const SNAPSHOT_RETRY_DELAY: Duration = Duration::from_millis(500);
/// After the last chunk, the log keeps the rows that follow the snapshot for this time plus the
/// time that making and sending it took. The receiver has to check the snapshot before it fetches
/// those rows.
pub const SNAPSHOT_ROWS_KEPT_FOR: Duration = Duration::from_secs(30);
/// How long the log keeps the rows that follow a snapshot if the receiver is another replica, which
/// is silent while it checks and installs the snapshot. The log's size limit for slow nodes still
/// applies.
pub const SNAPSHOT_ROWS_KEPT_FOR_PEER: Duration = Duration::from_hours(1);
/// How long a request for the hash of the state waits for its slot.
pub const HASH_SLOT_TIMEOUT: Duration = Duration::from_secs(5);

// Gateways that follow the applied log.

/// Applied transactions that can be queued for one gateway's tail stream.
pub const TAIL_QUEUE_MAX: usize = 1024;
/// Bytes that can be queued for one tail stream. A gateway that exceeds either limit is disconnected.
pub const TAIL_QUEUE_BYTES_MAX: usize = 16 * 1024 * 1024;
/// Tail streams that this replica serves.
pub const TAILS_MAX: usize = 64;
/// Effects (events and other changes for gateways) after which a tail response is full, so that it
/// stays below gRPC's limit of 4 MiB.
pub const TAIL_EFFECTS_MAX: usize = 256;
/// Transactions whose changes to the team, such as to accounts, are remembered for gateways. A
/// gateway that switches replicas has missed a few seconds of changes, and catches up from these.
pub(crate) const TAIL_TEAM_CHANGES_MAX: usize = 1024;

// Relay messages, which pass between gateways without entering the log, such as typing and
// presence.

/// Gateways that are connected through this replica.
pub const RELAY_STREAMS_MAX: usize = TAILS_MAX;
/// Relay messages queued for the slowest gateway. Beyond this, that gateway loses the oldest ones.
pub const RELAY_QUEUE_MAX: usize = 256;
/// The size of one message: the presence of a thousand users fits.
pub const RELAY_MESSAGE_BYTES_MAX: usize = 32 * 1024;

// Reads.

/// Reads that wait for a connection to the state. Further reads are rejected.
pub const READS_WAITING_MAX: usize = 1024;
/// How long a read waits for its `min_slot`.
pub const READ_SLOT_TIMEOUT: Duration = Duration::from_secs(2);
/// How long a read of a client may take in all. A gateway waits 2.5 s for the last replica that it
/// tries, and must receive the reason of the failure in that time.
pub const READ_TIMEOUT: Duration = Duration::from_millis(2300);
/// How often a cancelled read is interrupted. Once is not enough: an interrupt between two
/// statements has no effect.
pub const READ_INTERRUPT_INTERVAL: Duration = Duration::from_millis(5);
/// Connections for searches only, so that slow ones do not delay other reads.
pub const SEARCH_READERS: usize = 2;
/// The maximum of the setting `readers`. A connection needs a few MiB for its statements, page
/// cache and stack.
pub const READERS_MAX: usize = 16;
/// Bytes of the log that are read at once for an operator.
pub const LOG_PAGE_BYTES: usize = paxos::limits::PAGE_BYTES;

// The search index.

/// Without a search, new messages are indexed once this many have accumulated.
pub(crate) const SEARCH_BACKLOG_MESSAGES: u64 = 1000;
/// New messages are also indexed once the oldest is this old. Under load, only this limit applies.
pub(crate) const SEARCH_BACKLOG_AGE: Duration = Duration::from_secs(60);
/// A replica counts as under load with this many commands per `SEARCH_LOAD_INTERVAL`: 500 a second. Users do
/// not write that much, but imports do.
pub(crate) const SEARCH_BUSY_COMMANDS: u64 = 100;
/// The window in which the load is measured.
pub(crate) const SEARCH_LOAD_INTERVAL: Duration = Duration::from_millis(200);
/// After a search, the index is kept up to date for this time, even under load.
pub(crate) const SEARCH_WANTED_FOR: Duration = Duration::from_secs(60);
/// How long edits and deletions accumulate after the index has caught up. The first one after a quiet
/// time does not wait.
pub(crate) const SEARCH_URGENT_PAUSE: Duration = Duration::from_millis(500);
/// After this time, a search starts no further indexing batch, and reports that the index is behind.
pub(crate) const SEARCH_CATCH_UP_TIMEOUT: Duration = Duration::from_millis(250);
/// How long a search waits for an indexing batch that it has started. A full batch can take seconds on a slow
/// machine, and the search must still answer within [`READ_TIMEOUT`].
pub(crate) const SEARCH_BATCH_TIMEOUT: Duration = Duration::from_millis(1500);
/// How long a search keeps a connection before it lets other searches go first.
pub(crate) const SEARCH_SLICE: Duration = Duration::from_millis(25);
/// The time slice of a search by relevance, which can rank only what one slice has found.
pub(crate) const SEARCH_RANKING_SLICE: Duration = Duration::from_millis(250);
/// After this time a search begins no further slice, and returns its hits so far with a cursor.
pub(crate) const SEARCH_DEADLINE: Duration = Duration::from_millis(1500);
/// The pause between two batches while the index is behind. It leaves the disk to commits.
pub(crate) const SEARCH_BATCH_PAUSE: Duration = Duration::from_millis(5);
/// The pause grows to this multiple of the time that the batch has waited for a core. A lower priority would save
/// as much, but searches would then wait longer for the batch.
pub(crate) const SEARCH_BUSY_PAUSE_FACTOR: u32 = 4;
pub(crate) const SEARCH_BUSY_PAUSE_MAX: Duration = Duration::from_secs(5);
/// The delay before the index is opened again after a failure.
pub(crate) const SEARCH_RETRY_DELAY: Duration = Duration::from_secs(5);

// Status, health and traces.

/// How often a busy driver publishes its status, and so how late the status may be.
pub const STATUS_INTERVAL: Duration = Duration::from_millis(20);
/// Statuses that a driver may publish back to back after a quiet time: enough for the loop
/// iterations that a single command and a heartbeat round cause.
pub const STATUS_BURST: u32 = 8;
/// The minimum time between two wake-ups of the status watchers, while only the slots change.
pub const STATUS_NOTIFY_INTERVAL: Duration = Duration::from_millis(100);
/// The minimum time between two reports of new slots to a gateway that shows them.
pub const STATUS_SLOTS_INTERVAL: Duration = Duration::from_secs(1);
/// How often the health service is updated while no driver reports its status.
pub const HEALTH_INTERVAL: Duration = Duration::from_millis(100);
/// A replica that is more than this many slots behind is not ready.
pub const HEALTH_LAG_SLOTS_MAX: u64 = 4096;
/// A cluster needs this many voters to survive the loss of one. With fewer, as after a restore to
/// one disk, a standby does not report ready until it has become a voter, and a voter does not
/// delay its shutdown.
pub const HEALTH_VOTERS_MIN: usize = 3;
/// Traced slots that are not applied yet. Beyond this, traces are dropped rather than delaying a slot.
pub const TRACED_SLOTS_MAX: usize = 256;
/// Traced commands per slot. Under load, a batch has up to 1,024 commands.
pub const TRACES_SLOT_MAX: usize = 16;
/// Traces in one frame to a peer.
pub const TRACES_FRAME_MAX: usize = 256;

// Cluster events, which a leader posts into the room `#cluster`.

/// A voter is reported as silent when the leader has not reached it for this time. That is much
/// longer than an election, so a short interruption is not reported.
pub const SILENT_VOTER_THRESHOLD: Duration = Duration::from_secs(2);
/// A silent voter is reported as reachable when it has answered every heartbeat for this time.
pub const REACHABLE_VOTER_THRESHOLD: Duration = Duration::from_secs(1);
/// Shorter interruptions are not reported as outages: the event of the election gives their length.
pub const OUTAGE_THRESHOLD: Duration = Duration::from_secs(2);
/// An interruption is over when the cluster has worked for this time.
pub const OUTAGE_SETTLED_AFTER: Duration = Duration::from_secs(1);
/// A longer time without a sign that the cluster works is an interruption, such as a pause of this process.
pub const PROCESS_PAUSE_THRESHOLD: Duration =
    Duration::from_millis(5 * paxos::limits::SLEEP_MS / 2);
/// How long a nearby voter may take to say when it last had no leader.
pub const OUTAGE_ANSWER_TIMEOUT: Duration = Duration::from_secs(1);
/// Events that a replica may post at once.
pub const CLUSTER_EVENTS_BURST: u32 = 8;
/// After a burst, one event may be posted per interval. So a cluster that is unstable for a whole
/// day adds 8,640 events to its log and not a million.
pub const CLUSTER_EVENTS_REFILL_INTERVAL: Duration = Duration::from_secs(10);
/// If an event is not applied in this time, it is posted again.
pub const CLUSTER_EVENT_TIMEOUT: Duration = Duration::from_secs(2);

// The membership service.

/// How often a replica without a cluster registers with the membership service.
pub const REGISTER_INTERVAL: Duration = Duration::from_millis(200);
/// How long the membership service may take to answer, including a new connection from far away.
pub const MEMBERSHIP_TIMEOUT: Duration = PEER_CONNECT_TIMEOUT_MAX;
/// The shortest heartbeat interval that the membership service can request.
pub const HEARTBEAT_INTERVAL_MIN: Duration = Duration::from_millis(50);
/// The longest heartbeat interval that the membership service can request.
pub const HEARTBEAT_INTERVAL_MAX: Duration = Duration::from_secs(10);
/// On a heartbeat stream, one in this many heartbeats asks for a response. This is also the size of
/// the send queue.
pub const HEARTBEATS_PER_RESPONSE: usize = 5;

// Background work.

/// How long a replica without a leader still confirms sessions. It cannot learn of revocations meanwhile.
pub const LEADERLESS_SESSIONS_FOR: Duration = Duration::from_secs(30);
/// A driver that has not run for this long was paused. A sleeping one runs every second.
pub const DRIVER_PAUSE_MIN: Duration = Duration::from_secs(5);
/// Where short failures are normal, a failure is logged only once it has lasted this long.
pub const LASTING_FAILURE_THRESHOLD: Duration = Duration::from_secs(1);
/// How long the membership service may reject this disk as in use before that is logged. After a restart, the
/// service counts the old process as alive for its `suspect_after_ms`, which is 1.5 s by default.
pub const DISK_IN_USE_THRESHOLD: Duration = Duration::from_secs(5);
/// How often a lasting failure is logged.
pub const LOG_REPEAT_INTERVAL: Duration = Duration::from_secs(5);
/// How often the free disk space is checked while something is written. The space that is left at the
/// low-space threshold must last for this time.
pub const DISK_SPACE_INTERVAL: Duration = Duration::from_millis(200);
/// The longest pause between two checks of the free space. An idle replica checks with each heartbeat.
pub const DISK_SPACE_INTERVAL_MAX: Duration = Duration::from_secs(5);
/// With less free space than this, an idle replica checks as often as a busy one.
pub const DISK_AMPLE_BYTES: u64 = 256 * 1024 * 1024;
/// If this much space was used up between two checks, an idle replica checks as often as a busy one.
pub const DISK_BUSY_BYTES: u64 = 1024 * 1024;
/// How often a replica with ample space checks that its reserve file still exists.
pub const DISK_RESERVE_INTERVAL: Duration = Duration::from_mins(1);
/// How often a quarantined replica checks whether it may rejoin as a new node.
pub const REJOIN_INTERVAL: Duration = Duration::from_secs(1);
/// The longest wait before a rejoin. The wait doubles with each quarantine of one process.
pub const REJOIN_DELAY_MAX: Duration = Duration::from_mins(10);
/// Log rows that one step of the scrub, a background check for corruption, reads.
pub const SCRUB_SLOTS: u64 = 256;
/// The pause between two steps of the log scrub. A full log of 65,536 slots takes about four hours.
pub const SCRUB_PAUSE: Duration = Duration::from_mins(1);
/// The pause during the first pass after a start, which then takes half a minute. It is short because
/// disks lose most in a crash. It also follows a step that found damage, because more may follow.
pub const SCRUB_FIRST_PAUSE: Duration = Duration::from_millis(100);
/// Events of the state that one step of the background scrub checks for damage, in about 10 ms.
pub const SCRUB_EVENTS: u32 = 2048;
/// The pause between two steps of the event scrub. A million messages take about 80 minutes.
pub const SCRUB_EVENTS_PAUSE: Duration = Duration::from_secs(10);
/// The minimum time between the starts of two passes over all events.
pub const SCRUB_EVENTS_INTERVAL: Duration = Duration::from_hours(24);
/// Events that the deep check (`chatterbox verify --deep`) reads at once, in about a third of a
/// second. A shutdown has to wait for that read.
pub const DEEP_CHECK_EVENTS: u32 = 65_536;
/// How long the deep check waits for a chunk that this replica lacks: three rounds of the repair.
pub const DEEP_CHECK_CHUNK_TIMEOUT: Duration = Duration::from_secs(6);
/// The pause before the deep check looks for a missing chunk again, or retries a busy log.
pub const DEEP_CHECK_PAUSE: Duration = Duration::from_millis(250);
/// How long after a deletion its text is wiped from the log and the other files.
pub const WIPE_AFTER: Duration = Duration::from_hours(1);
/// How often the replica looks for deletions that are due to be wiped.
pub const WIPE_INTERVAL: Duration = Duration::from_mins(10);
/// The delay before the first check for due wipes after a start. One may have become due during the downtime.
pub const WIPE_FIRST_DELAY: Duration = Duration::from_mins(2);
/// The pause before a wipe tries again to empty a write-ahead log that a reader was using.
pub const WIPE_RETRY_DELAY: Duration = Duration::from_millis(200);

/// The time between two checks for free pages in `state.db`. An idle replica does not check.
pub const FREE_SPACE_INTERVAL: Duration = Duration::from_secs(10);
/// Free pages are returned to the file system only above this size, because fewer are soon reused.
pub const FREE_SPACE_BYTES_MIN: u64 = 1024 * 1024;
/// Free pages must also exceed the used size divided by this. See [`FREE_SPACE_BYTES_MIN`].
pub const FREE_SPACE_SHARE: u64 = 16;
/// The pause between two steps of freeing pages, so that the log's writes get the file system's journal.
pub const FREE_SPACE_PAUSE: Duration = Duration::from_millis(10);

/// An interrupted deep check can be resumed within this time.
pub const DEEP_CHECK_RESUMES_FOR: Duration = Duration::from_mins(10);
/// How long a damaged state and the files of a removed node are kept for analysis.
pub const ASIDE_KEPT_FOR: Duration = Duration::from_hours(7 * 24);
/// How often unused streams, requests and snapshots are removed.
pub const SWEEP_INTERVAL: Duration = Duration::from_secs(2);

// Telling a bug from a bad disk.

/// How long a nearby voter may take to report whether a step of a log entry, such as a command,
/// fails for it too.
pub const FAILURE_ANSWER_TIMEOUT: Duration = Duration::from_secs(1);
/// How long a replica waits for a voter that has not reached a step, when the step already fails on a
/// majority.
pub const FAILURE_PATIENCE: Duration = Duration::from_secs(2);
/// The first pause before the voters are asked about a failure again. It doubles each time.
pub const FAILURE_RETRY_DELAY_MIN: Duration = Duration::from_millis(10);
/// The longest pause before the voters are asked about a failure again.
pub const FAILURE_RETRY_DELAY_MAX: Duration = Duration::from_millis(500);
/// Before states are compared, the speed of the log is measured over two such intervals.
pub const COMPARE_SPEED_INTERVAL: Duration = Duration::from_millis(100);
/// States are compared at the slot that the log should reach after this many
/// `COMPARE_SPEED_INTERVAL`s.
pub const COMPARE_AHEAD_INTERVALS: u64 = 3;
/// A hash or a deep check has no timeout, but fails once the disk has been stalled for this time.
pub const LONG_STALL: Duration = Duration::from_secs(30);
/// The rounds of comparison in which a replica waits for silent voters, although another voter's state
/// differs.
pub const COMPARE_PATIENT_ROUNDS: u32 = 5;
/// The first upper bound on the random pause before states are compared again. It doubles each time.
pub const COMPARE_RETRY_DELAY_MIN: Duration = Duration::from_millis(500);
/// A replica first compares its state with the voters' after one to two times this delay.
pub const COMPARE_FIRST_DELAY: Duration = Duration::from_mins(1);
/// The time between two regular comparisons.
pub const COMPARE_INTERVAL: Duration = Duration::from_hours(24);
/// The rounds after which a regular comparison without enough answers is postponed by an hour.
pub const COMPARE_ROUNDS_MAX: u32 = 8;
/// A state up to this size is read completely before the replica starts, in about 0.1 s.
pub const CHECKED_AT_START_BYTES_MAX: u64 = 32 << 20;
/// The first pause before the same damaged copies are merged again. It doubles each time.
pub const SALVAGE_RETRY_DELAY_MIN: Duration = Duration::from_secs(3);
/// The cap on that pause.
pub const SALVAGE_RETRY_DELAY_MAX: Duration = Duration::from_mins(10);
/// How often a leader that cannot apply entries tries to hand over.
pub const HANDOVER_INTERVAL: Duration = Duration::from_secs(1);
/// The cap on the pause before states are compared again.
pub const COMPARE_RETRY_DELAY_MAX: Duration = Duration::from_mins(1);
/// How long reports of damage are ignored after a majority had the same state. It doubles each time.
pub const SHARED_FINDING_PAUSE_MIN: Duration = Duration::from_mins(1);
/// The longest time for which reports of damage are ignored.
pub const SHARED_FINDING_PAUSE_MAX: Duration = Duration::from_hours(1);
/// How long status and metrics show a bug: longer than from one daily check to the next.
pub const BUG_REPORTED_FOR: Duration = Duration::from_hours(25);
/// How long a leader rejects commands that resemble one which has caused a panic.
pub const SUSPECT_HELD_FOR: Duration = Duration::from_mins(10);
/// The length of each of three lists: bugs in the status, bug events that wait to be posted, and
/// commands that caused a panic.
pub const BUGS_KEPT_MAX: usize = 16;
/// The minimum time between the first and the second rebuild of the state. It doubles with each further one.
pub const REBUILD_DELAY_MIN: Duration = Duration::from_secs(5);
/// The cap on the delay between two rebuilds.
pub const REBUILD_DELAY_MAX: Duration = Duration::from_hours(1);
/// The backoff is reset after this time without a rebuild.
pub const REBUILDS_FORGOTTEN_AFTER: Duration = Duration::from_hours(24);

// The graceful stop.

/// How often a voter that delays its shutdown polls the others. This is longer than another voter takes to
/// show in its health service that it was also told to stop.
pub const TURN_POLL_INTERVAL: Duration = Duration::from_millis(300);
/// How long a leader tries to transfer its leadership. An election would take about as long.
pub const TRANSFER_TIMEOUT: Duration = Duration::from_millis(700);
/// How often a stopping leader checks whether another node has taken over.
pub const TRANSFER_POLL_INTERVAL: Duration = Duration::from_millis(10);
/// How long the process waits for open streams to end.
pub const STOP_STREAMS_TIMEOUT: Duration = Duration::from_millis(1500);
/// How long the process waits for its threads to end.
pub const STOP_THREADS_TIMEOUT: Duration = Duration::from_millis(1000);

/// How long the archiver may be silent before its archive counts as broken. It reports every five
/// seconds, so this leaves time for a restart.
pub(crate) const ARCHIVER_SILENCE_MAX: Duration = Duration::from_secs(30);
/// How long status and metrics show a rollback of the cluster's disks. The archive recovers in seconds,
/// but an operator must decide whether to restore the lost changes.
pub const ROLLBACK_REPORTED_FOR: Duration = Duration::from_hours(24);

const _: () = assert!(
    CLOCK_READING_MAX_AGE.as_millis() >= 4 * paxos::limits::SLEEP_MS as u128,
    "the clocks of sleeping replicas count"
);
const _: () = assert!(
    PEER_FRAME_BYTES + paxos::limits::PAGE_BYTES < PEER_FRAME_BYTES_MAX,
    "a frame fits gRPC's default limit"
);
const _: () = assert!(
    PEER_FRAME_BYTES + paxos::limits::PAGE_BYTES <= PEER_QUEUE_BYTES_MAX,
    "a frame fits the queue"
);
const _: () = assert!(
    BATCHER_BYTES_MAX >= 2 * paxos::limits::BATCH_BYTES_MAX,
    "a second batch can be collected while a full one waits"
);
const _: () = assert!(
    APPLY_QUEUE_MAX as u64 >= paxos::limits::APPLY_LAG_SLOTS_MAX,
    "the queue holds the backlog that the core allows"
);
const _: () = assert!(
    (APPLY_SLOTS_MAX as u64) < paxos::limits::APPLY_LAG_SLOTS_MAX
        && APPLY_BYTES_MAX < paxos::limits::APPLY_LAG_BYTES_MAX,
    "a commit wakes the driver before its core stops accepting rows"
);
const _: () = assert!(
    SYNC_SLOTS_MAX as u64 <= KEEP_SLOTS_MAX,
    "the state is durable before its rows are dropped"
);
