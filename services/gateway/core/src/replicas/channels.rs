//! gRPC connections to the replicas, by address. They are opened when they are needed, and
//! reconnect automatically.
//!
//! There are four per replica. HTTP/2 shares one flow-control window among everything on a
//! connection, so a stream with a slow reader would otherwise delay the answers to reads.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use ops::background::Background;
use tokio::runtime::Handle;
use tonic::transport::{Channel, Endpoint};

use crate::limits::CONNECT_TIMEOUT;

/// An idle connection is probed after this time, to notice a machine that has vanished.
const KEEP_ALIVE: Duration = Duration::from_secs(10);
const KEEP_ALIVE_TIMEOUT: Duration = Duration::from_secs(3);
const WINDOW_BYTES: u32 = 1024 * 1024;

#[derive(Clone, Debug)]
pub struct ReplicaChannels {
    /// For calls with a single answer.
    pub unary: Channel,
    /// For status requests, so that a replica with many waiting reads does not look unreachable.
    pub status: Channel,
    /// For long-lived streams.
    pub stream: Channel,
    /// For the content of files, which would delay everything else. Its work is done in the background.
    pub files: Channel,
}

#[derive(Debug)]
pub struct Channels {
    tls: tls::Mutual,
    background: Background,
    by_address: Mutex<BTreeMap<String, ReplicaChannels>>,
}

impl Channels {
    pub fn new(tls: tls::Mutual, background: Background) -> Self {
        Self {
            tls,
            background,
            by_address: Mutex::default(),
        }
    }

    /// The certificates for all connections to other services.
    pub(crate) const fn tls(&self) -> &tls::Mutual {
        &self.tls
    }

    /// The runtime that sends the content of files.
    pub const fn background(&self) -> &Handle {
        self.background.handle()
    }

    /// The connections to `address` (host:port). They are not opened yet. `None`: the address is
    /// invalid.
    pub fn get(&self, address: &str) -> Option<ReplicaChannels> {
        let mut by_address = self
            .by_address
            .lock()
            .unwrap_or_else(PoisonError::into_inner);
        if let Some(channels) = by_address.get(address) {
            return Some(channels.clone());
        }
        let endpoint = endpoint(&format!("http://{address}"))?;
        let connect = || self.tls.connect_lazy(&endpoint, &[tls::Role::Replica]);
        let channels = ReplicaChannels {
            unary: connect(),
            status: connect(),
            stream: connect(),
            files: {
                // A connection works where it was made.
                let _entered = self.background().enter();
                connect()
            },
        };
        by_address.insert(address.to_owned(), channels.clone());
        Some(channels)
    }

    /// Closes the connections to all addresses for which the filter returns `false`.
    pub fn retain(&self, keep: impl Fn(&str) -> bool) {
        let mut by_address = self
            .by_address
            .lock()
            .unwrap_or_else(PoisonError::into_inner);
        by_address.retain(|address, _| keep(address));
    }
}

/// The connection settings for all services; `None` if the URL is invalid.
pub(crate) fn endpoint(url: &str) -> Option<Endpoint> {
    let endpoint = Endpoint::from_shared(url.to_owned()).ok()?;
    Some(
        endpoint
            .connect_timeout(CONNECT_TIMEOUT)
            .http2_keep_alive_interval(KEEP_ALIVE)
            .keep_alive_timeout(KEEP_ALIVE_TIMEOUT)
            .keep_alive_while_idle(true)
            // A late response to a cancelled read counts as an error, and 1,024 would close the connection.
            .http2_max_local_error_reset_streams(None)
            .initial_stream_window_size(WINDOW_BYTES)
            .initial_connection_window_size(WINDOW_BYTES),
    )
}
