//! The limits of bot accounts, webhooks and slash commands.

use std::time::Duration;

use gateway_shared::jobs::Pace;

/// Reads that one request for the list of bots has in flight.
pub(crate) const BOT_READS_MAX: usize = 8;

/// Payloads that are parsed at the same time. Each takes a thread, and many times its size in memory.
pub(crate) const HOOK_PARSERS_MAX: usize = 4;

/// What a program answers to a slash command or a message: more than the longest message.
pub(crate) const PROGRAM_ANSWER_BYTES_MAX: usize = 64 * 1024;
/// Slash commands that wait for their programs: a part of `HTTP_CONCURRENT_MAX`.
pub(crate) const SLASH_COMMANDS_RUNNING_MAX: usize = 64;
/// The share of one user.
pub(crate) const SLASH_COMMANDS_PER_USER_MAX: usize = 16;

pub(crate) const DELIVERY_PACE: Pace = Pace {
    find_pause: Duration::from_millis(100),
    // As many as there can be webhooks, so that none waits for another.
    parallel_max: 100,
    // The program's answer waits for a quorum for as long as a message is retried.
    timeout: Duration::from_secs(DELIVERY_RETRIED_FOR.as_secs() + 60),
    retry_pause_min: Duration::from_secs(1),
    retry_pause_max: Duration::from_secs(60),
};
/// For one request with a message.
pub(crate) const DELIVERY_TIMEOUT: Duration = Duration::from_secs(10);
/// Older messages are sent, but not again.
pub(crate) const DELIVERY_RETRIED_FOR: Duration = Duration::from_secs(60 * 60);
/// Events that are read to find the next message. If it is not among them, more follow at once.
pub(crate) const DELIVERY_PAGE: u32 = 20;
