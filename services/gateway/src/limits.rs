//! The limits of the HTTP middleware and of serving the web app.

use std::time::Duration;

/// Compressed files of the web app in memory: more than it has.
pub(crate) const PAGE_FILES_CACHED_MAX: usize = 1000;

/// Requests in progress, for the API and for webhooks each. Further ones wait.
pub(crate) const HTTP_CONCURRENT_MAX: usize = 256;
pub(crate) const HTTP_BODY_BYTES_MAX: usize = 64 * 1024;
/// Larger bodies, as webhooks may have them, that are in memory at the same time: 64 MiB.
pub(crate) const HTTP_LARGE_BODIES_MAX: usize = 64;
/// Upgrades to a WebSocket in progress. All clients of a gateway that has stopped come at once.
pub(crate) const SOCKET_UPGRADES_MAX: usize = 20_000;
/// Requests for files in progress. A slow upload counts for hours, so there is room for all connections.
pub(crate) const FILE_REQUESTS_MAX: usize = 20_000;
/// Until the response to a request for a file begins. It may wait for other downloads and for a preview.
pub(crate) const FILE_REQUEST_TIMEOUT: Duration = Duration::from_secs(60);
/// After this time, a response goes out without its device cookie.
pub(crate) const DEVICE_COOKIE_TIMEOUT: Duration = Duration::from_secs(1);
