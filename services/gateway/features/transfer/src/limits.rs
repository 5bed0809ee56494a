//! The limits of imports and exports.

use std::time::Duration;

/// Downloads of the chat, of a room or of a person's data. Each has a thread. Owners and admins have
/// the same number again.
pub(crate) const EXPORTS_MAX: usize = 64;
/// Exports that run concurrently. An export that is waiting for its client does not count.
pub(crate) const EXPORTS_WORKING_MAX: usize = 4;
pub(crate) const EXPORTS_PER_USER_MAX: usize = 1;
/// How long an export waits for the user's previous one to end.
pub(crate) const EXPORT_WAIT_TIMEOUT: Duration = Duration::from_secs(2);
/// The pieces in which an export is sent.
pub(crate) const EXPORT_PIECE_BYTES: usize = 64 << 10;
/// An import or an export ends this long after its caller's session or role, at the latest.
pub(crate) const TRANSFER_RIGHT_KEPT_FOR: Duration = Duration::from_secs(1);
/// Between two lines of progress.
pub(crate) const IMPORT_PROGRESS_PAUSE: Duration = Duration::from_secs(1);
/// The findings in the report of an import.
pub(crate) const IMPORT_FINDINGS_MAX: usize = 1000;
