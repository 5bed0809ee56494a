//! The limits and timeouts of the protocol, with the reasons for their values.

use crate::ids::{Round, Timestamp};

/// Shortest interval between two ticks. Fine enough for the random waits before elections.
pub const TICK_MS: u64 = 10;
/// Shortest heartbeat round, and the unit of all election timeouts. Rounds and timeouts grow while
/// peers answer slowly.
pub const HEARTBEAT_MS: u64 = 100;
/// Longest time that a heartbeat round waits for slow answers.
pub const HEARTBEAT_MAX_MS: u64 = 10 * HEARTBEAT_MS;
/// Length of a heartbeat round while a cluster sleeps. Bounds how long it takes to notice a leader
/// that failed without closing its connections.
pub const SLEEP_MS: u64 = 1_000;
/// Rounds without a sign of trouble before a node sleeps. Enough for an election to finish, and for
/// the round length to recover from one slow answer.
pub const ALERT_ROUNDS: u32 = 10;
/// Time that the driver gets to open a broken connection again, before a round tests it.
pub const RECONNECT_MS: u64 = HEARTBEAT_MS / 2;
/// Rows that arrive for this long without a pause count as steady load. When such load stops, a
/// follower starts a heartbeat round to check on the leader.
pub const STEADY_LOAD_MS: u64 = 2 * HEARTBEAT_MS;
/// Maximum undecided slots of a leader (its window). Pipelining hides the latency of a slow disk.
pub const WINDOW_SLOTS_MAX: u64 = 1024;
/// Maximum undecided bytes of a leader. Bounds what a new leader fetches and proposes again.
pub const WINDOW_BYTES_MAX: usize = 8 * 1024 * 1024;
/// Maximum commands in one slot. The driver enforces this, because payloads are opaque to the core.
pub const BATCH_COMMANDS_MAX: usize = 1024;
/// Maximum payload size of one slot.
pub const BATCH_BYTES_MAX: usize = 256 * 1024;
/// Maximum size of the rows in one message. Well below common message limits, such as gRPC's 4 MiB.
pub const PAGE_BYTES: usize = 1024 * 1024;
/// Upper bound for the size of a row without its payload.
pub const ENTRY_OVERHEAD_BYTES: usize = 128;
/// Maximum slots that are decided but not applied yet. Beyond this, a replica accepts no new rows.
pub const APPLY_LAG_SLOTS_MAX: u64 = 2048;
/// Maximum size of the applied rows that stay in memory for followers that lag.
pub const CACHE_BYTES_MAX: usize = 8 * 1024 * 1024;
/// The cache size while the cluster sleeps: enough for a learner that has missed the last few rows.
pub const CACHE_BYTES_QUIET: usize = 16 * 1024;
/// How many recent log hashes (`Chain`) stay in memory, to compare with those that peers report.
pub const CHAINS_MAX: usize = 1024;
/// The same as `APPLY_LAG_SLOTS_MAX`, in bytes. These rows stay in memory and in the log.
pub const APPLY_LAG_BYTES_MAX: usize = 2 * WINDOW_BYTES_MAX;
/// How far above its own commit index an acceptor accepts rows. Twice the leader's window, because
/// the acceptor learns the leader's commit index with a delay.
pub const ACCEPT_AHEAD_SLOTS_MAX: u64 = 2 * WINDOW_SLOTS_MAX;
/// Above this many undecided bytes, an acceptor that lacks decided rows accepts no more until it
/// has fetched them.
pub const ACCEPT_AHEAD_BYTES_MAX: usize = 4 * WINDOW_BYTES_MAX;
/// Maximum pages of one promise. Pages are not filled completely, so this allows for at least twice
/// `ACCEPT_AHEAD_BYTES_MAX`.
pub const PROMISE_PAGES_MAX: u32 = 128;
/// Maximum persist requests in flight. While a disk is stalled, the replica drops messages instead
/// of queueing writes without limit.
pub const PERSISTS_IN_FLIGHT_MAX: usize = 4096;
/// Maximum messages that are held back until a write is durable.
pub const HELD_MAX: usize = 8192;
/// How far the stored commit index may lag behind the one in memory. A restarted replica has to
/// learn these slots again.
pub const DECIDED_MARK_SLOTS_MAX: u64 = 1024;
/// Idle time after which deferred writes (see `replication::deferred`), such as the commit index,
/// get their own transaction, as long as all voters keep up. Longer than most pauses between
/// commands, so that these writes usually go with the next row.
pub const DEFERRED_MS: u64 = 10_000;
/// Commit latencies of the disk that are remembered. Their median is reported.
pub const LATENCY_SAMPLES: usize = 9;

/// A leader's clock is capped at this value, in the year 144,680.
pub const CLOCK_MAX: Timestamp = Timestamp(1 << 52);
/// Upper bound for the timestamp of an entry. Far enough above `CLOCK_MAX` that a later timestamp
/// always exists.
pub const TIMESTAMP_MAX: Timestamp = Timestamp(1 << 53);
/// Upper bound for rounds. At a thousand elections per second it is reached after 8,000 years.
pub const ROUND_MAX: Round = Round(1 << 48);
/// Heartbeat rounds without a working leader before a node campaigns. A single round may have lost
/// messages by chance.
pub const UNHAPPY_ROUNDS: u32 = 2;
/// How many rounds late an answer may be and still count towards the round-trip estimate. An older
/// one may have been delayed by a broken connection.
pub const LATE_ROUNDS_MAX: u64 = 8;
/// Heartbeat rounds without a quorum after which a leader rejects proposals.
pub const DISCONNECTED_ROUNDS: u32 = 2;
/// Shortest wait before a campaign, long enough for the answers of the new heartbeat round.
pub const CAMPAIGN_WAIT_MIN_MS: u64 = 2 * TICK_MS;
/// Longest random wait before a campaign.
pub const CAMPAIGN_WAIT_MS: u64 = 2 * HEARTBEAT_MS;
/// Time without progress after which a candidate gives up. Until then, other nodes do not campaign
/// against it.
pub const ELECTION_TIMEOUT_MS: u64 = 4 * HEARTBEAT_MS;
/// Timeouts that double with each failure stop growing at this value.
pub const BACKOFF_MAX_MS: u64 = 10_000;
/// Time without progress after which a leader with pending proposals steps down.
pub const STUCK_MS: u64 = 2 * ELECTION_TIMEOUT_MS;
/// Time during which a leader that stepped down for lack of progress does not campaign again.
pub const PENALTY_MS: u64 = 1_000;
/// Time of steady leadership after which `STUCK_MS` and `PENALTY_MS`, which double each time a
/// leader steps down for lack of progress, return to their initial values.
pub const STUCK_RESET_MS: u64 = 10_000;
/// Time without an `Accepted` after which rows are sent again.
pub const RETRANSMIT_MS: u64 = 2 * HEARTBEAT_MS;
/// Time without an answer after which a `CatchUp` is sent to another replica.
pub const CATCH_UP_RETRY_MS: u64 = 2 * HEARTBEAT_MS;
/// Maximum pending linearizable reads. Further reads are rejected.
pub const READS_MAX: usize = 4096;
/// Time after which a leader resumes if the target of a transfer has not taken over.
pub const TRANSFER_TIMEOUT_MS: u64 = ELECTION_TIMEOUT_MS;
/// Commit latency above which a leader tries to transfer leadership to a faster disk.
pub const SLOW_DISK_MS: u64 = 250;
/// How many times faster the other disk must be to justify an election.
pub const SLOW_DISK_FACTOR: u64 = 4;
/// How far another disk's transaction count may advance before this node stores it again, along
/// with other writes. A rollback by fewer transactions may go undetected if all nodes restart.
pub const WITNESS_STEP: u64 = 256;
/// Replaces `WITNESS_STEP` if no count was stored for [`WITNESS_SMALL_STEP_MS`]. Must be more than
/// 1: storing a count is itself a transaction, which the other nodes observe and store in turn, so
/// an idle cluster would write for ever.
pub const WITNESS_SMALL_STEP: u64 = 4;
/// Time without storing a count after which `WITNESS_SMALL_STEP` applies.
pub const WITNESS_SMALL_STEP_MS: u64 = 100;
const _: () = assert!(
    1 < WITNESS_SMALL_STEP && WITNESS_SMALL_STEP <= WITNESS_STEP,
    "an idle cluster stops writing"
);
/// Maximum messages that are buffered for an epoch that is not active here yet. A few suffice,
/// because later messages are sent again.
pub const EARLY_MESSAGES_MAX: usize = 8;
/// How long a starting replica waits for `HelloReply` from all voters before a majority suffices.
/// The first to reply may not have received any vote from this disk.
pub const ADMISSION_WAIT_MS: u64 = 2 * HEARTBEAT_MS;
/// Maximum contacts: nodes other than the voters that are asked for decided rows.
pub const CONTACTS_MAX: usize = 16;
/// Learners whose progress a voter remembers.
pub const LEARNERS_MAX: usize = 16;
/// Time without a `Ping` after which a learner is forgotten, once another learner pings.
pub const LEARNER_SILENCE_MS: u64 = 10_000;
/// Maximum voters in one configuration.
pub const VOTERS_MAX: usize = 7;

const _: () = assert!(
    BATCH_BYTES_MAX + ENTRY_OVERHEAD_BYTES <= PAGE_BYTES,
    "a row fits into a page"
);
const _: () = assert!(
    PAGE_BYTES <= WINDOW_BYTES_MAX,
    "a page fits into the window"
);
const _: () = assert!(
    WINDOW_SLOTS_MAX <= APPLY_LAG_SLOTS_MAX,
    "the apply lag allows a full window"
);
const _: () = assert!(
    APPLY_LAG_BYTES_MAX >= WINDOW_BYTES_MAX,
    "the apply lag allows a full window"
);
const _: () = assert!(
    ACCEPT_AHEAD_SLOTS_MAX >= WINDOW_SLOTS_MAX,
    "acceptors accept a full window"
);
const _: () = assert!(
    PROMISE_PAGES_MAX as usize * PAGE_BYTES >= 2 * ACCEPT_AHEAD_BYTES_MAX,
    "all undecided rows fit into a promise"
);
const _: () = assert!(
    CAMPAIGN_WAIT_MIN_MS < CAMPAIGN_WAIT_MS / 2,
    "random waits spread candidates apart"
);
const _: () = assert!(HEARTBEAT_MS >= 4 * TICK_MS, "a round lasts several ticks");
const _: () = assert!(
    4 * SLEEP_MS <= LEARNER_SILENCE_MS,
    "a sleeping learner is not forgotten"
);

#[cfg(test)]
mod tests {
    use super::*;

    /// These values are part of the protocol's behaviour, so a change must be deliberate.
    #[test]
    fn limits_keep_their_values() {
        const MIB: usize = 1024 * 1024;
        assert_eq!((WINDOW_SLOTS_MAX, WINDOW_BYTES_MAX), (1024, 8 * MIB));
        assert_eq!((BATCH_COMMANDS_MAX, BATCH_BYTES_MAX), (1024, MIB / 4));
        assert_eq!((PAGE_BYTES, CACHE_BYTES_MAX), (MIB, 8 * MIB));
        assert_eq!(APPLY_LAG_BYTES_MAX, 16 * MIB);
        assert_eq!(
            (ACCEPT_AHEAD_SLOTS_MAX, ACCEPT_AHEAD_BYTES_MAX),
            (2048, 32 * MIB)
        );
        assert_eq!((HEARTBEAT_MS, HEARTBEAT_MAX_MS), (100, 1000));
        assert_eq!((SLEEP_MS, ALERT_ROUNDS, RECONNECT_MS), (1000, 10, 50));
        assert_eq!(ELECTION_TIMEOUT_MS, 400);
        assert_eq!((CAMPAIGN_WAIT_MIN_MS, CAMPAIGN_WAIT_MS), (20, 200));
        assert_eq!((STUCK_MS, TRANSFER_TIMEOUT_MS), (800, 400));
        assert_eq!(
            (RETRANSMIT_MS, CATCH_UP_RETRY_MS, ADMISSION_WAIT_MS),
            (200, 200, 200)
        );
    }
}
