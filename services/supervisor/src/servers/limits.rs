//! Limits and intervals of this crate, each with its reason.

use std::time::Duration;

/// How often a server calls each other one, and reads changes that commands made to its roster.
pub(crate) const SYNC_INTERVAL: Duration = Duration::from_secs(1);
/// Enough for a new connection with a round trip of 500 ms.
pub(crate) const CALL_TIMEOUT: Duration = Duration::from_secs(3);
/// For a TCP connection alone. It ends before the call that asked for it.
pub(crate) const PORT_CHECK_TIMEOUT: Duration = Duration::from_secs(2);
/// Silence after which the next server's membership service is used. A switch costs little.
pub(crate) const MEMBERSHIP_DOWN_AFTER: Duration = Duration::from_secs(4);
/// Silence after which the next server archives and orders certificates. Longer than a restart.
pub(crate) const SERVER_DOWN_AFTER: Duration = Duration::from_secs(10);
/// How long a DNS name may fail before an IP address replaces it. DNS often starts later after a power cut.
pub(crate) const NAME_KEPT_FOR: Duration = Duration::from_mins(1);
/// How often settings that are not in the log yet are written to it.
pub(crate) const SAVE_INTERVAL: Duration = Duration::from_secs(15);

/// A roster has about 1 KiB for each server, and two certificate chains.
pub(crate) const MESSAGE_BYTES_MAX: usize = 256 * 1024;
/// Concurrent calls on one connection. Clients without a certificate can open them too.
pub(crate) const STREAMS_MAX: u32 = 4;
/// The clock difference that a joining server may have. Tokens and certificates expire by the clock.
pub(crate) const CLOCK_SKEW_MAX: Duration = Duration::from_secs(30);

/// Open connections on port 80. Each serves one request.
pub(crate) const HTTP_CONNECTIONS_MAX: usize = 512;
pub(crate) const HTTP_TIMEOUT: Duration = Duration::from_secs(5);

/// For one request to the ACME server, and for a whole order.
pub(crate) const ACME_REQUEST_TIMEOUT: Duration = Duration::from_secs(20);
pub(crate) const ACME_ORDER_TIMEOUT: Duration = Duration::from_mins(10);
/// Transient errors that one order survives while it is polled.
pub(crate) const ACME_POLL_RETRIES: u32 = 4;
/// A younger account is not replaced on a suspicion. Let's Encrypt allows ten new ones in three hours.
pub(crate) const ACME_ACCOUNT_AGE_MIN: Duration = Duration::from_hours(1);
/// Minutes to wait after each consecutive failure. Let's Encrypt allows five failed validations per hour.
pub(crate) const ACME_RETRY_MINUTES: [u64; 7] = [1, 5, 15, 45, 60, 180, 360];
/// How long the CA's renewal information may be used. Let's Encrypt asks for two checks a day.
pub(crate) const RENEWAL_INFO_AGE_MAX: Duration = Duration::from_hours(12);
/// The shortest time between two requests for it, except for a short-lived certificate. After failures, it doubles
/// up to about five hours.
pub(crate) const RENEWAL_INFO_AGE_MIN: Duration = Duration::from_mins(10);
/// Keeps the first backup from slowing down the start.
pub(crate) const FIRST_BACKUP_AFTER: Duration = Duration::from_secs(60);
/// How often a server checks whether its daily backup is due, and whether old ones must make room.
pub(crate) const BACKUP_CHECK_INTERVAL: Duration = Duration::from_mins(10);
