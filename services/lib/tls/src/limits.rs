//! Limits for connections between the services, each with its reason.

use std::time::Duration;

/// Concurrent handshakes. One costs less than a millisecond of CPU time; a silent client occupies a
/// permit only for [`HANDSHAKE_TIMEOUT`].
pub(crate) const HANDSHAKES_MAX: usize = 256;
/// A service on the same network needs far less.
pub(crate) const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(5);
/// How long a client without a certificate stays connected, on a port that accepts such clients. It
/// keeps its handshake permit for that time.
pub(crate) const ANONYMOUS_TIMEOUT: Duration = Duration::from_secs(20);
/// Buffer for such a client, in each direction.
pub(crate) const ANONYMOUS_BUFFER_BYTES: usize = 16 * 1024;
/// Connections that wait for the server after their handshake.
pub(crate) const READY_MAX: usize = 16;
/// Interval at which certificate files are checked. Orchestrators take a minute to write a new one,
/// but an operator who waits for it should not have to.
pub(crate) const POLL_INTERVAL: Duration = Duration::from_secs(2);
/// Size of a certificate or key file; a bundle of a dozen authorities has 20 KiB.
pub(crate) const FILE_BYTES_MAX: u64 = 256 * 1024;
/// Refused connections are logged at most this often, with a count of the others, so that unknown
/// clients cannot fill the log.
pub(crate) const REFUSAL_LOG_INTERVAL: Duration = Duration::from_secs(1);
/// Remaining lifetime below which a certificate is warned about.
pub(crate) const EXPIRY_WARNING_BEFORE: Duration = Duration::from_secs(3 * 24 * 3600);
/// How often the warning is repeated.
pub(crate) const EXPIRY_WARNING_INTERVAL: Duration = Duration::from_secs(3600);
/// Pause after `accept` failed, for example because no file descriptor was free.
pub(crate) const ACCEPT_PAUSE: Duration = Duration::from_millis(100);
