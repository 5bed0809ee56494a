//! The bounds of signing in, and of the work with providers and directories.

use std::time::Duration;

use gateway_shared::jobs::Pace;

/// Between a password and its second factor, and for a challenge of a passkey.
pub(crate) const PENDING_FOR: Duration = Duration::from_secs(5 * 60);
/// For a visit to a provider, and to install an authenticator app.
pub(crate) const REDIRECT_FOR: Duration = Duration::from_secs(10 * 60);
/// Visits to providers that a browser has begun. Each has a cookie, and the head of a request is limited.
pub(crate) const FLOWS_PER_BROWSER_MAX: usize = 4;
/// Mails with a link for a new password that are on their way.
pub(crate) const LINK_MAILS_MAX: usize = 64;

/// By how much the clock of a provider may differ.
pub(crate) const CLOCK_LEEWAY: Duration = Duration::from_secs(60);
/// One request to a provider, or the connection to a directory.
pub(crate) const PROVIDER_REQUEST_TIMEOUT: Duration = Duration::from_secs(3);
/// All requests of one sign-in. The rest of `HTTP_TIMEOUT` is for the replicas.
pub(crate) const PROVIDER_TIMEOUT: Duration = Duration::from_secs(6);
pub(crate) const PROVIDER_TEST_TIMEOUT: Duration = Duration::from_secs(7);
/// Sign-ins that wait for one provider, so that one that hangs leaves room for all other requests.
pub(crate) const PROVIDER_WAITING_MAX: usize = 64;
/// One answer of a provider, or one entry of a directory.
pub(crate) const PROVIDER_ANSWER_BYTES_MAX: usize = 1024 * 1024;
/// A provider's endpoints and keys.
pub(crate) const PUBLISHED_KEPT_FOR: Duration = Duration::from_secs(10 * 60);
/// Between two fetches of the keys that tokens with an unknown signature cause.
pub(crate) const KEYS_FETCHED_AFTER: Duration = Duration::from_secs(60);
/// Redirects within a provider that the test of its settings follows.
pub(crate) const PROVIDER_REDIRECTS_MAX: usize = 5;
/// One use of a refresh token. It is long, because giving up loses the token if the provider rotates it.
pub(crate) const REFRESH_TIMEOUT: Duration = Duration::from_secs(20);
/// The body of a back-channel logout request.
pub(crate) const LOGOUT_BYTES_MAX: usize = 16 * 1024;
/// Leaves time for a provider's retries. The state machine remembers a nonce for a day at most.
pub(crate) const LOGOUT_TOKEN_VALID_FOR: Duration = Duration::from_secs(60 * 60);

/// Parentheses within each other in an LDAP filter.
pub(crate) const FILTER_DEPTH_MAX: usize = 20;
/// OpenLDAP's default limit is 500 entries, that of Active Directory 1,000.
pub(crate) const DIRECTORY_PAGE: i32 = 500;
/// A search that finds more is given up.
pub(crate) const DIRECTORY_ENTRIES_MAX: usize = 500_000;
/// To read all of them.
pub(crate) const DIRECTORY_READ_TIMEOUT: Duration = Duration::from_secs(5 * 60);
pub(crate) const COMPARISON_PACE: Pace = Pace {
    find_pause: Duration::from_millis(100),
    parallel_max: 4,
    // Enough to recheck 10,000 people at an OpenID Connect provider.
    timeout: Duration::from_secs(2 * 60 * 60),
    retry_pause_min: Duration::from_secs(10),
    retry_pause_max: Duration::from_secs(10 * 60),
};

/// How long the first sign-up waits for all voters to report their version, and how often it retries.
pub(crate) const FIRST_SIGN_UP_WAIT: Duration = Duration::from_secs(5);
pub(crate) const FIRST_SIGN_UP_RETRY: Duration = Duration::from_millis(100);

/// The name of a session's device, in ASCII.
pub(crate) const DEVICE_BYTES_MAX: usize = 64;

/// Links for imported people that are made and mailed at the same time.
pub(crate) const CLAIM_LINKS_PARALLEL: usize = 8;
