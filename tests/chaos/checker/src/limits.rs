//! The limits of the checker.

use std::time::Duration;

/// Described violations of each kind. A few show the bug, and a million of them would fill the
/// memory. All violations are counted.
pub const EXAMPLES_MAX: usize = 20;
/// A recorder writes some hundred events with one system call.
pub(crate) const RECORDER_BUFFER_BYTES: usize = 64 * 1024;
/// Unanswered page requests that a client remembers. It sends one at a time, but a gateway that
/// dies leaves its requests unanswered. The oldest ones are dropped.
pub(crate) const PAGE_REQUESTS_MAX: usize = 64;
/// A log entry has up to 256 KiB of commands, and some overhead.
pub(crate) const LOG_MESSAGE_BYTES_MAX: usize = 1024 * 1024;
/// The timeout for a connection to a replica that should be running.
pub(crate) const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);

/// C8: the signals must report a problem of the cluster that has lasted this long. It allows 5 s to
/// notice a stalled disk or a failed command, a gateway's heartbeat, a scrape and a rule evaluation.
pub const REPORT_DEADLINE_MS: u64 = 30_000;
/// C8 and C9 for the archive, which the archiver checks once a minute.
pub const ARCHIVE_DEADLINE_MS: u64 = 120_000;
/// C9: the signals must be clear this long after the cluster has recovered.
pub const CLEAR_DEADLINE_MS: u64 = 30_000;
/// An alert follows its metrics after one scrape and one evaluation, which are 5 s apart each.
pub(crate) const ALERT_LAG_MS: u64 = 10_000;
