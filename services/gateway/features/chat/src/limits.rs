//! The limits of lists, the audit log, uploads and retention.

use std::time::Duration;

/// Entries in one page of people or rooms.
pub(crate) const LIST_PAGE_MAX: u32 = 500;
/// Ids in the URL of such a page.
pub(crate) const LIST_IDS_MAX: usize = 100;
/// Entries of the audit log in one answer of a replica, which returns no more.
pub(crate) const AUDIT_READ: u32 = 200;
/// Such answers that are searched for one page: 4,000 entries, some ten milliseconds.
pub(crate) const AUDIT_READS_MAX: u32 = 20;

/// How long an upload waits for its message, as in `machine::limits`.
pub(crate) const UPLOAD_KEPT_FOR: Duration = Duration::from_secs(24 * 60 * 60);

/// How often retention looks for messages that have become due.
pub(crate) const RETENTION_INTERVAL: Duration = Duration::from_secs(60 * 60);
/// Before steps are submitted again that were not due by the leader's clock.
pub(crate) const RETENTION_CLOCK_PAUSE: Duration = Duration::from_secs(60);
/// Between two steps, so that live messages get most of the replicas' time.
pub(crate) const RETENTION_STEP_PAUSE: Duration = Duration::from_millis(50);
/// The rooms of one attempt, which must end within the job's timeout.
pub(crate) const RETENTION_ROOMS_MAX: usize = 50;
