//! Relays a gateway's connection to a voter that the gateway cannot reach itself. `tls::tunnel` has the
//! protocol.

use std::io;
use std::sync::Arc;

use paxos::ids::NodeId;
use tls::Connection;
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _};
use tokio::sync::Semaphore;
use tokio::time::timeout;

use crate::lifecycle::stage::Shared;
use crate::limits::{
    FIRST_BYTE_TIMEOUT, PEER_CONNECT_TIMEOUT_MAX, TUNNEL_BUFFER_BYTES, TUNNEL_IDLE_TIMEOUT,
    TUNNELS_MAX,
};
use crate::rpc::access::ACCESS;

/// A tunnel is open to the same roles as this method.
const METHOD: &str = "chatterbox.v1.Chat/Submit";

static TUNNELS: Semaphore = Semaphore::const_new(TUNNELS_MAX);

/// Serves one tunnel. On an error it closes the connection, and the gateway tries another replica.
pub(super) async fn serve(connection: Connection, shared: Arc<Shared>) {
    tokio::select! {
        result = relay(connection, &shared) => {
            if let Err(error) = result {
                tracing::debug!(%error, "closed a gateway's tunnel");
            }
        }
        () = shared.faults.wait_until_isolated() => {}
        () = shared.stopping.cancelled() => {}
    }
}

async fn relay(mut gateway: Connection, shared: &Shared) -> io::Result<()> {
    let access = shared.tls.access(ACCESS);
    let allowed = access.check(Some(gateway.peer()), METHOD);
    allowed.map_err(io::Error::other)?;
    let _permit = TUNNELS.try_acquire().map_err(io::Error::other)?;
    let node = timeout(FIRST_BYTE_TIMEOUT, tls::tunnel::read_request(&mut gateway)).await??;
    let address = voter_address(shared, NodeId(node));
    let address =
        address.ok_or_else(|| io::Error::other(format!("r{node} is not another voter")))?;
    let mut voter = timeout(PEER_CONNECT_TIMEOUT_MAX, tls::connect_tcp(&address)).await??;
    let (from_gateway, to_gateway) = tokio::io::split(gateway);
    let (from_voter, to_voter) = voter.split();
    tokio::select! {
        ended = copy(from_gateway, to_voter) => ended,
        ended = copy(from_voter, to_gateway) => ended,
    }
}

/// The address of `node`, if it is another voter. The gateway names a node, never an address, so a
/// tunnel cannot lead out of the cluster.
fn voter_address(shared: &Shared, node: NodeId) -> Option<String> {
    let member = shared.member().ok()?;
    let is_voter = member.driver.status().peers.contains_key(&node);
    member.directory.address_of(node).filter(|_| is_voter)
}

/// Copies until `from` ends or the idle timeout expires. `tokio::io::copy` would hang if a side
/// vanished without closing its connection.
async fn copy(mut from: impl AsyncRead + Unpin, mut to: impl AsyncWrite + Unpin) -> io::Result<()> {
    let mut buffer = vec![0; TUNNEL_BUFFER_BYTES];
    loop {
        let step = async {
            let count = from.read(&mut buffer).await?;
            to.write_all(&buffer[..count]).await?;
            to.flush().await?;
            io::Result::Ok(count)
        };
        if timeout(TUNNEL_IDLE_TIMEOUT, step).await?? == 0 {
            return Ok(());
        }
    }
}
