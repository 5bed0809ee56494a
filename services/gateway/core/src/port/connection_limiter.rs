//! Limits the number of connections, in total and per client. At a limit, the connection that has been idle
//! longest is closed to make room.
//!
//! Must hold: every permit is returned when it is dropped, and clients without a permit take no memory.

use std::collections::{BTreeSet, HashMap};
use std::net::IpAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Instant;

use tokio::sync::Notify;

use crate::proxies::{ClientAddress, TrustedProxies};
use crate::telemetry::logs::{LogThrottle, over_limit};
use crate::telemetry::metrics::Rejection;
use crate::telemetry::overload::limit_reached;
use frames::ids::UserId;
use gateway_config::Options;

/// The account or IP address whose limits apply to a connection or request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Client {
    Address(ClientAddress),
    Account(UserId),
}

impl Client {
    pub fn new(user: Option<UserId>, address: ClientAddress) -> Self {
        user.map_or_else(|| Self::Address(address.prefix()), Self::Account)
    }
}

#[derive(Debug)]
struct Entry {
    /// `false` for a proxied request, whose connection belongs to the proxy and has its own permit.
    is_connection: bool,
    /// `None` for the connection of a proxy.
    client: Option<Client>,
    idle_since: Option<Instant>,
    /// Whether the connection has sent nothing yet. Only the gateway's total limit evicts such a connection:
    /// at a client's own limit, each connection of a burst would evict an earlier one.
    is_silent: bool,
    evicted: Arc<Notify>,
}

#[derive(Debug, Default)]
struct Usage {
    count: u32,
    /// The ids of idle connections, the oldest first.
    idle: BTreeSet<(Instant, u64)>,
}

#[derive(Debug, Default)]
struct InUse {
    last_id: u64,
    entries: HashMap<u64, Entry>,
    total: Usage,
    by_client: HashMap<Client, Usage>,
}

impl InUse {
    fn usages(&mut self, entry: &Entry) -> impl Iterator<Item = &mut Usage> {
        let of_client = entry
            .client
            .map(|client| self.by_client.entry(client).or_default());
        of_client
            .into_iter()
            .chain(entry.is_connection.then_some(&mut self.total))
    }

    fn insert(&mut self, id: u64, entry: Entry) {
        let idle = entry.idle_since.map(|since| (since, id));
        if let Some(client) = entry.client {
            let usage = self.by_client.entry(client).or_default();
            usage.count += 1;
            usage.idle.extend(idle.filter(|_| !entry.is_silent));
        }
        if entry.is_connection {
            self.total.count += 1;
            self.total.idle.extend(idle);
        }
        self.entries.insert(id, entry);
    }

    fn remove(&mut self, id: u64) -> Option<Entry> {
        let entry = self.entries.remove(&id)?;
        for usage in self.usages(&entry) {
            usage.count -= 1;
            if let Some(since) = entry.idle_since {
                usage.idle.remove(&(since, id));
            }
        }
        if let Some(client) = entry.client
            && self.by_client[&client].count == 0
        {
            self.by_client.remove(&client);
        }
        Some(entry)
    }

    /// Makes room below `limit` for a client, or for the whole gateway if `client` is `None`, by evicting an
    /// idle connection if necessary. Returns `false` if there is none to evict.
    fn make_room(&mut self, client: Option<Client>, limit: u32) -> bool {
        let usage = client.map_or(Some(&self.total), |client| self.by_client.get(&client));
        let Some(usage) = usage.filter(|usage| usage.count >= limit) else {
            return true;
        };
        let oldest = usage
            .idle
            .first()
            .copied()
            .and_then(|(_, id)| self.remove(id));
        oldest.inspect(|entry| entry.evicted.notify_one()).is_some()
    }
}

/// Hands out permits for connections to the public port.
#[derive(Debug)]
pub struct ConnectionLimiter {
    total_max: u32,
    per_client_max: u32,
    proxies: TrustedProxies,
    in_use: Mutex<InUse>,
    log: LogThrottle,
}

/// Permission for a connection, or for a request of a client behind a proxy.
#[derive(Debug)]
pub struct Permit {
    limiter: Arc<ConnectionLimiter>,
    id: u64,
    evicted: Arc<Notify>,
}

impl ConnectionLimiter {
    pub fn new(options: &Options) -> Self {
        Self {
            total_max: options.connections,
            per_client_max: options.connections_per_address,
            proxies: TrustedProxies::new(options),
            in_use: Mutex::default(),
            log: LogThrottle::default(),
        }
    }

    fn lock(&self) -> MutexGuard<'_, InUse> {
        self.in_use.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub fn open_connections(&self) -> u32 {
        self.lock().total.count
    }

    /// Acquires a permit for a new connection from this peer.
    pub fn acquire(self: &Arc<Self>, peer: IpAddr) -> Result<Permit, Rejection> {
        let client =
            (!self.proxies.contains(peer)).then(|| Client::new(None, ClientAddress::single(peer)));
        self.take(true, client)
    }

    /// Acquires a permit for a request that a proxy forwards.
    pub fn acquire_for_request(self: &Arc<Self>, client: Client) -> Result<Permit, Rejection> {
        self.take(false, Some(client))
    }

    fn take(
        self: &Arc<Self>,
        is_connection: bool,
        client: Option<Client>,
    ) -> Result<Permit, Rejection> {
        let mut in_use = self.lock();
        match client {
            Some(Client::Address(address))
                if !in_use.make_room(
                    client,
                    self.per_client_max.saturating_mul(address.limit_factor()),
                ) =>
            {
                over_limit(&self.log, address, "connections_per_address");
                return Err(Rejection::Address);
            }
            Some(Client::Account(_)) if !in_use.make_room(client, self.per_client_max) => {
                limit_reached("connections_per_address");
                return Err(Rejection::Address);
            }
            _ => {}
        }
        if is_connection && !in_use.make_room(None, self.total_max) {
            limit_reached("connections");
            return Err(Rejection::Full);
        }
        in_use.last_id += 1;
        let (id, evicted) = (in_use.last_id, Arc::default());
        in_use.insert(
            id,
            Entry {
                is_connection,
                client,
                idle_since: is_connection.then(Instant::now),
                is_silent: true,
                evicted: Arc::clone(&evicted),
            },
        );
        Ok(Permit {
            limiter: Arc::clone(self),
            id,
            evicted,
        })
    }
}

impl Permit {
    /// Moves the permit from the client's IP address to the account, unless the account is at its limit.
    pub fn assign(&self, user: UserId) {
        let (mut in_use, client) = (self.limiter.lock(), Some(Client::Account(user)));
        if let Some(mut entry) = in_use.remove(self.id) {
            if in_use.make_room(client, self.limiter.per_client_max) {
                entry.client = client;
            }
            in_use.insert(self.id, entry);
        }
    }

    /// Marks the connection as idle, which allows its eviction, or as busy. A proxy's connection has no
    /// client, so it is evicted only when the gateway is full.
    pub(super) fn set_idle(&self, is_idle: bool) {
        let mut in_use = self.limiter.lock();
        if let Some(mut entry) = in_use.remove(self.id) {
            (entry.idle_since, entry.is_silent) = (is_idle.then(Instant::now), false);
            in_use.insert(self.id, entry);
        }
    }

    /// Returns when this connection has been evicted to make room for another.
    pub(super) async fn evicted(&self) {
        self.evicted.notified().await;
    }
}

impl Drop for Permit {
    fn drop(&mut self) {
        self.limiter.lock().remove(self.id);
    }
}

/// Holds the permit of a proxied request until the last clone is dropped.
#[derive(Clone)]
pub struct Proxied {
    _permit: Arc<dyn Send + Sync>,
}

impl Proxied {
    pub fn new(permit: Arc<impl Send + Sync + 'static>) -> Self {
        Self { _permit: permit }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::SHARED_ADDRESS_FACTOR;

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
        for busy in others.iter().chain([&first, &second]) {
            busy.set_idle(false);
        }
        let rejection = limiter.acquire(ip("127.0.0.4")).unwrap_err();
        assert_eq!(rejection, Rejection::Full);
        drop((first, second, others));
        assert_eq!(limiter.open_connections(), 0);
        assert!(limiter.lock().by_client.is_empty(), "no address is kept");
        limiter.acquire(ip("127.0.0.1")).unwrap();
    }

    #[test]
    fn evicts_the_oldest_idle_connection_of_signed_in_users() {
        use futures_util::FutureExt as _;
        let limiter = limiter();
        let open = || limiter.acquire(ip("127.0.0.1"));
        let office = [1, 2, 3, 4].map(|user| {
            let permit = open().unwrap();
            permit.set_idle(false);
            permit.assign(UserId(user));
            permit
        });
        assert_eq!(open().unwrap_err(), Rejection::Full);
        office[1..].iter().for_each(|permit| permit.set_idle(true));
        office[1].set_idle(false);
        let _newcomer = open().unwrap();
        let evicted = office.map(|permit| permit.evicted().now_or_never().is_some());
        assert_eq!(evicted, [false, false, true, false]);
        assert_eq!(limiter.open_connections(), 1);
    }

    /// A proxy does not count as one client. Each client behind it has its own limit.
    #[test]
    fn counts_clients_behind_a_proxy() {
        let limiter = limiter();
        let proxy: Vec<_> = (0..3)
            .map(|_| limiter.acquire(ip("10.0.0.1")).unwrap())
            .collect();
        let acquire = |text: &str| {
            limiter.acquire_for_request(Client::new(None, ClientAddress::single(ip(text))))
        };
        let client = [(); 2].map(|()| acquire("192.0.2.1").unwrap());
        assert_eq!(acquire("192.0.2.1").unwrap_err(), Rejection::Address);
        acquire("192.0.2.2").unwrap();
        assert_eq!(
            limiter.open_connections(),
            3,
            "requests are not connections"
        );
        drop((proxy, client));
        assert!(limiter.lock().by_client.is_empty());
    }

    /// A proxy that does not forward client addresses has a higher limit, but is still limited.
    #[test]
    fn limits_a_shared_address() {
        let limiter = limiter();
        let proxy = ClientAddress {
            address: ip("10.0.0.1"),
            shared: true,
        };
        let permits: Vec<_> = (0..2 * SHARED_ADDRESS_FACTOR)
            .map(|_| limiter.acquire_for_request(Client::Address(proxy)).unwrap())
            .collect();
        assert_eq!(
            limiter
                .acquire_for_request(Client::Address(proxy))
                .unwrap_err(),
            Rejection::Address
        );
        drop(permits);
        limiter.acquire_for_request(Client::Address(proxy)).unwrap();
    }
}
