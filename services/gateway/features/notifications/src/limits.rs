//! The limits of push and email notifications.

use std::time::Duration;

use gateway_shared::jobs::Pace;
use gateway_shared::limits::MAIL_SEND_TIMEOUT;

pub(crate) const PUSH_PACE: Pace = Pace {
    find_pause: Duration::from_millis(25),
    parallel_max: 256,
    // The request, and the reads before it.
    timeout: Duration::from_secs(30),
    retry_pause_min: Duration::from_secs(1),
    retry_pause_max: Duration::from_secs(10 * 60),
};
/// How long a push service keeps a notification for a device that is off.
pub(crate) const PUSH_TTL: Duration = Duration::from_secs(24 * 60 * 60);
/// A huddle that has started longer ago does not ring, and a push service drops the ring after this time.
pub(crate) const PUSH_RING_TTL: Duration = Duration::from_secs(45);
/// A test notification must fail before the user's request times out.
pub(crate) const PUSH_TEST_TIMEOUT: Duration = Duration::from_secs(7);
/// The minimum time between a user's test notifications.
pub(crate) const PUSH_TEST_PAUSE: Duration = Duration::from_secs(3);
/// Push services accept a day.
pub(crate) const PUSH_TOKEN_VALIDITY: Duration = Duration::from_secs(12 * 60 * 60);
/// Push services for which a token is kept. Browsers know four.
pub(crate) const PUSH_ORIGINS_MAX: usize = 100;
/// Rooms whose notifications wait for one browser.
pub(crate) const PUSH_ROOMS_MAX: usize = 20;
/// Messages that a waiting notification can fall back to when the newer ones are deleted.
pub(crate) const PUSH_EVENTS_MAX: usize = 10;
/// A notification whose first attempt starts within this time is not read again from a replica.
pub(crate) const PUSH_FRESH_FOR: Duration = Duration::from_secs(1);
/// Notifications of older messages are sent, but not again. It is a quarter of `PUSH_TTL`: a service
/// that is down for longer has lost the user's attention, and every retry keeps the lease.
pub(crate) const PUSH_RETRIED_FOR: Duration = Duration::from_secs(6 * 60 * 60);
/// After this time of failures, a browser's notifications are recorded as delayed.
pub(crate) const PUSH_HOLDS_PROGRESS_FOR: Duration = Duration::from_secs(60);
/// Delayed notifications in a progress report, of about 20 bytes each. Further ones hold the progress back.
pub(crate) const PUSH_DELAYED_MAX: usize = 250;
/// How often to check whether a user who was at the page has left it without reading a message, …
pub(crate) const PUSH_DEFERRED_PAUSE: Duration = Duration::from_secs(10);
/// … and for how long.
pub(crate) const PUSH_DEFERRED_FOR: Duration = Duration::from_secs(15 * 60);

pub(crate) const MAIL_PACE: Pace = Pace {
    // Finding reads the unread messages of all users who have an address.
    find_pause: Duration::from_secs(5),
    // Providers limit the connections of one sender.
    parallel_max: 8,
    timeout: Duration::from_secs(MAIL_SEND_TIMEOUT.as_secs() + 30),
    // Servers that greylist accept a second attempt after some minutes.
    retry_pause_min: Duration::from_secs(60),
    retry_pause_max: Duration::from_secs(15 * 60),
};
/// Attempts that read the rooms of a user with thousands of them. The other attempts stay free for other users.
pub(crate) const MAIL_LARGE_READS_MAX: usize = 2;
/// Before such a user asks for a turn again.
pub(crate) const MAIL_LARGE_READ_PAUSE: Duration = Duration::from_secs(2);
/// Pages of a conversation or thread that are read to get past a blocked person's messages.
pub(crate) const MAIL_BLOCKED_PAGES_MAX: usize = 100;
/// In a busy chat, a mail that a muted room or a pause holds back is checked again after this time.
pub(crate) const MAIL_RECHECK_MS: u64 = 60_000;
/// The events of a room that are searched for unread messages, back from the last mention.
pub(crate) const MAIL_MESSAGES_EXAMINED: u32 = 100;
/// Messages of a room that a mail quotes.
pub(crate) const MAIL_MESSAGES_MAX: usize = 5;
/// How long the links in emails work.
pub(crate) const MAIL_LINK_VALIDITY: Duration = Duration::from_secs(30 * 24 * 60 * 60);
/// Rooms whose messages one email lists. It counts the others, which a colleague can create by the thousand.
pub(crate) const MAIL_ROOMS_MAX: usize = 20;
/// Rooms that are read for one email even if their last event is older than the previous email.
pub(crate) const MAIL_ROOMS_EXAMINED: usize = 100;

/// The time between two checks for problems is a fifth of `problem_after_seconds`, within these limits. A check
/// starts a process, and wakes each replica.
pub(crate) const PROBLEM_CHECK_INTERVAL_MIN: Duration = Duration::from_secs(1);
pub(crate) const PROBLEM_CHECK_INTERVAL_MAX: Duration = Duration::from_mins(1);
/// `status` waits up to 8 s for a disk, and a few seconds for each kind of service that is silent.
pub(crate) const PROBLEM_CHECK_TIMEOUT: Duration = Duration::from_secs(45);
/// For a read or a command. Without a quorum, neither must delay the next check.
pub(crate) const PROBLEM_REQUEST_TIMEOUT: Duration = Duration::from_secs(5);
/// A sudden outage is emailed to addresses that are at most this old.
pub(crate) const PROBLEM_OWNERS_AGE_MAX: Duration = Duration::from_mins(10);
/// Unsent messages, and unsent emails. The oldest are dropped.
pub(crate) const PROBLEM_QUEUE_MAX: usize = 1000;
/// For a cause or a remedy. At four bytes each, they fit the state machine's limit of 2,000.
pub(crate) const PROBLEM_TEXT_CHARS_MAX: usize = 500;
