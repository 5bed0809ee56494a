//! The limits of this crate, each with its reason.

use std::time::Duration;

/// Smaller blocks come from the heap, and larger ones get pages of their own. If each chunk of a file got
/// new pages, that would take a sixth of the time of an upload.
pub(crate) const HEAP_BLOCK_BYTES_MAX: usize = 8 * 1024 * 1024;
/// glibc's initial threshold for such blocks. Unless it is set, glibc raises it whenever one is freed.
pub(crate) const LARGE_BLOCK_BYTES: usize = 128 * 1024;
/// Free memory that the end of an arena keeps for the next blocks, …
pub(crate) const KEPT_BYTES: usize = 2 * HEAP_BLOCK_BYTES_MAX;
/// … and during a release. That is glibc's default.
pub(crate) const KEPT_BYTES_QUIET: usize = 128 * 1024;
/// glibc shrinks an arena only when a block of at least 64 KiB is freed in it.
pub(crate) const SHRINKING_BLOCK_BYTES: usize = 64 * 1024;
/// A process has an arena per core, within these bounds. With fewer, the busy threads of a replica
/// would share locks; each further one makes a release longer.
pub(crate) const ARENAS_MIN: usize = 8;
pub(crate) const ARENAS_MAX: usize = 32;

/// A process is busy if it uses more than one part in this many of a core.
pub(crate) const BUSY_SHARE: u32 = 20;
/// Between two measurements while the process is busy, …
pub(crate) const BUSY_PAUSE: Duration = Duration::from_secs(1);
/// … and while it is quiet.
pub(crate) const QUIET_PAUSE: Duration = Duration::from_secs(5);
/// Caches are dropped a few seconds after the load, so a release is repeated. The number of quiet
/// measurements grows by this factor from one to the next, …
pub(crate) const RELEASE_FACTOR: u64 = 2;
/// … until they are this many apart: about five minutes.
pub(crate) const RELEASE_GAP_MAX: u64 = 64;
