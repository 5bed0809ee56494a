//! Throttles warnings that every request would repeat, such as those about misconfigured proxies.

use std::net::IpAddr;
use std::sync::{Mutex, Once, PoisonError};

use axum::http::{HeaderMap, HeaderName};
use tokio::time::Instant;

use crate::limits::WARNING_INTERVAL;
use crate::proxies::{ClientAddress, is_private};

/// Lets one log line pass per `WARNING_INTERVAL`.
#[derive(Debug, Default)]
pub struct LogThrottle {
    last: Mutex<Option<Instant>>,
}

impl LogThrottle {
    /// Whether to write the line.
    pub fn due(&self) -> bool {
        self.due_at(Instant::now())
    }

    fn due_at(&self, now: Instant) -> bool {
        let mut last = self.last.lock().unwrap_or_else(PoisonError::into_inner);
        let due = last.is_none_or(|last| now.duration_since(last) >= WARNING_INTERVAL);
        if due {
            *last = Some(now);
        }
        due
    }
}

/// Counts a rejection and warns that an IP address exceeded a limit. The warning mentions proxies,
/// because all users behind a proxy that is not in `trusted_proxies` look like one client.
pub(crate) fn over_limit(throttle: &LogThrottle, client: ClientAddress, limit: &'static str) {
    super::metrics::METRICS.limited(limit);
    if throttle.due() {
        tracing::warn!(
            address = %client.address,
            limit,
            "rejected an IP address that exceeded its limit. If it is your proxy, add it to \
             trusted_proxies; if many people share the address, raise the limit"
        );
    }
}

/// One throttle per mistake that a proxy can make.
#[derive(Debug)]
pub struct ProxyWarnings {
    /// A trusted proxy does not forward its clients' addresses.
    pub unnamed: LogThrottle,
    /// Requests are rejected because of their origin.
    pub origin: LogThrottle,
    /// A proxy does not forward the upgrade to a WebSocket.
    pub upgrade: LogThrottle,
    /// A proxy is missing in `trusted_proxies`. Reported only once, because nothing fails until its
    /// users reach a limit together. Then [`over_limit`] repeats the advice.
    unlisted: Once,
}

impl ProxyWarnings {
    pub fn new() -> Self {
        Self {
            unnamed: LogThrottle::default(),
            origin: LogThrottle::default(),
            upgrade: LogThrottle::default(),
            unlisted: Once::new(),
        }
    }

    /// Warns once if a request seems to come from a proxy. `peer` is an address that is not in
    /// `trusted_proxies`, and `header` is the header in which proxies forward the client's address.
    pub fn check_unlisted(&self, peer: IpAddr, headers: &HeaderMap, header: &HeaderName) {
        // Clients on the internet may send the header themselves.
        if headers.contains_key(header) && is_private(peer) {
            self.unlisted.call_once(|| {
                tracing::warn!(
                    proxy = %peer.to_canonical(),
                    "requests arrive through a proxy, so all users behind it share the limits \
                     of one IP address. Add the proxy to trusted_proxies"
                );
            });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn repeats_a_line_after_the_interval() {
        let (throttle, now) = (LogThrottle::default(), Instant::now());
        assert!(throttle.due_at(now));
        assert!(!throttle.due_at(now));
        assert!(throttle.due_at(now + WARNING_INTERVAL));
        assert!(!throttle.due_at(now + WARNING_INTERVAL));
    }
}
