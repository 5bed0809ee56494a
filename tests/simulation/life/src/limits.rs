//! Every limit of this crate, with its reason.

/// Steps of an ordinary life. Many short lives find more than few long ones, and shrink faster.
pub(crate) const STEPS_MIN: u64 = 60;
pub(crate) const STEPS_MAX: u64 = 180;

/// Steps of the rare long life, in which caches, indexes and tables outgrow a page.
pub(crate) const LONG_LIFE_STEPS: u64 = 1500;

/// Accounts whose queries one inspection runs.
pub(crate) const INSPECTED_ACCOUNTS_MAX: usize = 3;

/// Rooms, files and secrets that an inspection asks for, per account.
pub(crate) const INSPECTED_ITEMS_MAX: usize = 8;

/// Lives that are run to shrink one failure.
pub(crate) const SHRINK_RUNS_MAX: u32 = 1500;

/// Characters of a printed command or answer. The largest message would fill a screen.
pub(crate) const PRINTED_CHARS_MAX: usize = 600;

/// Free memory below which `/dev/shm` is not used. A container has 64 MiB there, and each thread
/// needs about as much.
pub(crate) const MEMORY_DISK_BYTES_MIN: u64 = 2 << 30;
