//! Limits the number of connections, in total and per address.
//!
//! Must hold: every permit is returned when it is dropped, and addresses without a permit take no
//! memory.

use std::collections::HashMap;
use std::net::IpAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use crate::shared::config::Options;
use crate::shared::proxies::{ClientAddress, TrustedProxies};
use crate::shared::telemetry::logs::{LogThrottle, over_limit};
use crate::shared::telemetry::metrics::Rejection;

/// Permits in use.
#[derive(Debug, Default)]
struct InUse {
    total: u32,
    by_address: HashMap<ClientAddress, u32>,
}

/// Hands out permits for connections to the public port.
#[derive(Debug)]
pub(crate) struct ConnectionLimiter {
    total_max: u32,
    per_address_max: u32,
    proxies: TrustedProxies,
    in_use: Mutex<InUse>,
    log: LogThrottle,
}

/// Permission for a connection, or for a request of a client behind a proxy.
#[derive(Debug)]
pub(crate) struct Permit {
    limiter: Arc<ConnectionLimiter>,
    /// `false` for a request: its connection is the proxy's and has a permit of its own.
    is_connection: bool,
    /// The address that it counts for. Connections of proxies count for none.
    client: Option<ClientAddress>,
}

impl ConnectionLimiter {
    pub(crate) fn new(options: &Options) -> Self {
        Self {
            total_max: options.connections,
            per_address_max: options.connections_per_address,
            proxies: TrustedProxies::new(options),
            in_use: Mutex::default(),
            log: LogThrottle::default(),
        }
    }

    fn lock(&self) -> MutexGuard<'_, InUse> {
        self.in_use.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The number of open connections.
    pub(crate) fn open_connections(&self) -> u32 {
        self.lock().total
    }

    /// For a new connection from this peer.
    pub(crate) fn acquire(self: &Arc<Self>, peer: IpAddr) -> Result<Permit, Rejection> {
        let client = (!self.proxies.contains(peer)).then(|| ClientAddress::single(peer));
        self.take(true, client)
    }

    /// For a request that a proxy forwards.
    pub(crate) fn acquire_for_request(
        self: &Arc<Self>,
        client: ClientAddress,
    ) -> Result<Permit, Rejection> {
        self.take(false, Some(client))
    }

    fn take(
        self: &Arc<Self>,
        is_connection: bool,
        client: Option<ClientAddress>,
    ) -> Result<Permit, Rejection> {
        let client = client.map(ClientAddress::prefix);
        let mut in_use = self.lock();
        if is_connection && in_use.total >= self.total_max {
            return Err(Rejection::Full);
        }
        if let Some(client) = client {
            let count = in_use.by_address.get(&client).copied().unwrap_or(0);
            if count >= self.per_address_max.saturating_mul(client.limit_factor()) {
                drop(in_use);
                over_limit(&self.log, client, "connections_per_address");
                return Err(Rejection::Address);
            }
            in_use.by_address.insert(client, count + 1);
        }
        in_use.total += u32::from(is_connection);
        drop(in_use);
        Ok(Permit {
            limiter: Arc::clone(self),
            is_connection,
            client,
        })
    }
}

impl Drop for Permit {
    fn drop(&mut self) {
        let mut in_use = self.limiter.lock();
        in_use.total -= u32::from(self.is_connection);
        let Some(client) = self.client else {
            return;
        };
        match in_use.by_address.get_mut(&client) {
            Some(count) if *count > 1 => *count -= 1,
            _ => {
                in_use.by_address.remove(&client);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::shared::limits::SHARED_ADDRESS_FACTOR;

    fn limiter() -> Arc<ConnectionLimiter> {
        Arc::new(ConnectionLimiter::new(&Options {
            connections: 4,
            connections_per_address: 2,
            trusted_proxies: vec!["10.0.0.0/8".to_owned()],
            ..Options::default()
        }))
    }

    fn ip(text: &str) -> IpAddr {
        text.parse().unwrap()
    }

    /// One address cannot use up the connections of the others, and its permits return when
    /// dropped.
    #[test]
    fn limits_connections_per_address() {
        let limiter = limiter();
        let first = limiter.acquire(ip("127.0.0.1")).unwrap();
        let second = limiter.acquire(ip("127.0.0.1")).unwrap();
        let rejection = limiter.acquire(ip("127.0.0.1")).unwrap_err();
        assert_eq!(rejection, Rejection::Address);
        let others = ["127.0.0.2", "127.0.0.3"].map(|text| limiter.acquire(ip(text)).unwrap());
        let rejection = limiter.acquire(ip("127.0.0.4")).unwrap_err();
        assert_eq!(rejection, Rejection::Full);
        drop((first, second, others));
        assert_eq!(limiter.open_connections(), 0);
        assert!(limiter.lock().by_address.is_empty(), "no address is kept");
        limiter.acquire(ip("127.0.0.1")).unwrap();
    }

    /// A proxy does not count as one client. The clients behind it count one by one.
    #[test]
    fn counts_clients_behind_a_proxy() {
        let limiter = limiter();
        let proxy: Vec<_> = (0..3)
            .map(|_| limiter.acquire(ip("10.0.0.1")).unwrap())
            .collect();
        let acquire = |text: &str| limiter.acquire_for_request(ClientAddress::single(ip(text)));
        let client = [(); 2].map(|()| acquire("192.0.2.1").unwrap());
        assert_eq!(acquire("192.0.2.1").unwrap_err(), Rejection::Address);
        acquire("192.0.2.2").unwrap();
        assert_eq!(
            limiter.open_connections(),
            3,
            "requests are not connections"
        );
        drop((proxy, client));
        assert!(limiter.lock().by_address.is_empty());
    }

    /// A proxy that names no client has a higher limit, but it has one.
    #[test]
    fn limits_a_shared_address() {
        let limiter = limiter();
        let proxy = ClientAddress {
            address: ip("10.0.0.1"),
            shared: true,
        };
        let permits: Vec<_> = (0..2 * SHARED_ADDRESS_FACTOR)
            .map(|_| limiter.acquire_for_request(proxy).unwrap())
            .collect();
        assert_eq!(
            limiter.acquire_for_request(proxy).unwrap_err(),
            Rejection::Address
        );
        drop(permits);
        limiter.acquire_for_request(proxy).unwrap();
    }
}
