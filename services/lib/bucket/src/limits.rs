//! Every bound of this crate, with its reason.

use std::time::Duration;

/// Attempts of one request. With the pauses between them, they outlast a failure of 15 seconds.
pub(crate) const ATTEMPTS_MAX: u32 = 6;
/// The pause after the first failure. Each further one is twice as long.
pub(crate) const FIRST_PAUSE: Duration = Duration::from_millis(500);
/// For one request, which is at most a part, at a tenth of a megabyte per second. A longer download
/// continues with another request.
pub(crate) const REQUEST_TIMEOUT: Duration = Duration::from_secs(600);
/// How long a request without content waits for the response, and any request for the next piece of it.
pub(crate) const STALL_TIMEOUT: Duration = Duration::from_secs(20);
pub(crate) const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
/// How long a signed request may be used; the clocks of both ends may differ by minutes.
pub(crate) const SIGNATURE_VALIDITY_SECONDS: u64 = 3600;

/// The objects in a full page of a listing, by the default of S3.
pub(crate) const PAGE_OBJECTS: usize = 1000;

/// A larger file is sent in parts of this size.
pub(crate) const PART_BYTES: u64 = 32 * 1024 * 1024;
/// The limit of S3.
pub(crate) const PARTS_MAX: u64 = 10_000;

/// For a request for a key. All requests to the storage wait for it.
pub(crate) const KEY_TIMEOUT: Duration = Duration::from_secs(10);
/// How much of the error output of a `credential_process` is reported: enough for its reason.
pub(crate) const KEY_PROCESS_ERROR_CHARS_MAX: usize = 500;
/// How long before its end a key is renewed. Amazon's machines have the next one by then.
pub(crate) const KEY_RENEWAL_SECONDS: i64 = 300;
/// How long a key without a known end is used before its file is read again.
pub(crate) const KEY_REREAD_SECONDS: i64 = 300;
/// Time between two renewals, so that a source that fails does not delay every request.
pub(crate) const KEY_RENEWAL_PAUSE_SECONDS: i64 = 30;

/// How far a retention is extended beyond the bucket's default, at most. The objects need no further
/// request until that time has passed, but a deleted file stays that much longer.
pub(crate) const RETENTION_STEP_DAYS_MAX: i64 = 30;
/// Concurrent requests that extend a retention.
pub(crate) const RETENTION_PARALLEL: usize = 16;
