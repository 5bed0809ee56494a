//! Connects to a replica through another replica, when the direct link is down
//! (docs/adr/0031-gateways-tunnel-through-a-replica.md).
//!
//! The client connects to the relaying replica as usual, and sends [`PREFACE`] and the target's node id.
//! The relay then copies bytes in both directions. The client and the target do their own TLS handshake
//! inside, so the target checks the client's role and the relay cannot read the traffic.

use std::io;
use std::pin::Pin;
use std::task::{Context, Poll};

use hyper_util::rt::TokioIo;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tonic::transport::Uri;
use tower::Service;

use crate::identity::Role;
use crate::incoming::{Connection, Transport};
use crate::mutual::Mutual;

/// Its first byte differs from those of the other protocols on a replica's port.
pub const PREFACE: &[u8; 20] = b"tunnel-chatterbox/1\n";

/// A route to a replica.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tunnel {
    /// `host:port` of the relaying replica.
    pub via: String,
    /// The target's node id.
    pub node: u64,
}

/// Reads the request for a tunnel, and returns the target's node id.
///
/// # Errors
/// If the connection ends, or does not begin with [`PREFACE`].
pub async fn read_request(connection: &mut Connection) -> io::Result<u64> {
    let mut preface = [0; PREFACE.len()];
    connection.read_exact(&mut preface).await?;
    if preface != *PREFACE {
        return Err(io::ErrorKind::InvalidData.into());
    }
    connection.read_u64().await
}

/// Opens tunnels for a gRPC channel. The endpoint sets the timeouts.
#[derive(Clone, Debug)]
pub(crate) struct Connector {
    pub(crate) tls: Mutual,
    pub(crate) tunnel: Tunnel,
}

type Connected = io::Result<TokioIo<Box<dyn Transport>>>;

impl Service<Uri> for Connector {
    type Response = TokioIo<Box<dyn Transport>>;
    type Error = io::Error;
    type Future = Pin<Box<dyn Future<Output = Connected> + Send>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, _: Uri) -> Self::Future {
        let Self { tls, tunnel } = self.clone();
        Box::pin(async move {
            let mut relay = tls.open(&tunnel.via, &[Role::Replica]).await?;
            let request = [&PREFACE[..], &tunnel.node.to_be_bytes()].concat();
            relay.write_all(&request).await?;
            relay.flush().await?;
            Ok(TokioIo::new(tls.secure(relay, &[Role::Replica]).await?))
        })
    }
}
