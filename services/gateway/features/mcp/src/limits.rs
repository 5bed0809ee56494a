//! The bounds of a tool's call. docs/integrate/mcp.md lists them.

use std::time::Duration;

use gateway_shared::limits::HTTP_TIMEOUT;

/// A call ends before its request does, so that the model learns what has become of it.
pub(super) const CALL_TIMEOUT: Duration = HTTP_TIMEOUT.saturating_sub(Duration::from_secs(1));
/// How long a call tries again. The rest of its time is for the last attempt.
pub(super) const RETRIES_FOR: Duration = CALL_TIMEOUT.saturating_sub(Duration::from_secs(1));

/// Pages are smaller than those of the API, because all of one becomes the input of a model.
pub(super) const MESSAGES_DEFAULT: u32 = 30;
pub(super) const MESSAGES_MAX: u32 = 100;
pub(super) const ROOMS_DEFAULT: u32 = 100;
pub(super) const ROOMS_MAX: u32 = 500;
/// Without `full_text`, so that one pasted log does not displace the rest of a page.
pub(super) const BODY_CHARS_MAX: usize = 2000;
/// The names that come with each emoji of a message.
pub(super) const REACTORS_MAX: usize = 10;
/// Reads of one call of `news` that may find only the events of other people's rooms.
pub(super) const NEWS_READS_MAX: usize = 8;

/// How long clients may keep the list of tools, which only an upgrade changes.
pub(super) const CACHED_FOR_MS: u32 = 10 * 60 * 1000;
