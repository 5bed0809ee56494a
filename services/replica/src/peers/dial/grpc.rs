//! The stream to a peer as the gRPC call `Exchange`, which also passes through gRPC proxies.

use std::convert::Infallible;
use std::future::ready;
use std::sync::Arc;

use futures_util::{StreamExt as _, stream};
use ops::shutdown::Token;
use proto::v1::PeerFrame;
use proto::v1::peer_client::PeerClient;
use tokio::time::timeout;
use tonic::transport::Endpoint;

use super::{Ended, Transport, open, take_reply};
use crate::limits;
use crate::peers::Peer;

/// Opens a stream and sends messages on it until it ends.
pub(super) async fn stream(
    peer: &Arc<Peer>,
    tls: &tls::Mutual,
    address: &str,
    hello: PeerFrame,
) -> Result<Infallible, Ended> {
    let unreachable = |error: tonic::transport::Error| Ended::Unreachable(error.into());
    let endpoint = endpoint(address)
        .map_err(unreachable)?
        .http2_keep_alive_interval(limits::PEER_KEEPALIVE_INTERVAL)
        .keep_alive_timeout(limits::PEER_KEEPALIVE_TIMEOUT);
    let connecting = tls.connect(&endpoint, &[tls::Role::Replica]);
    let channel = peer.distance.connect(connecting).await?;
    let mut client = PeerClient::new(channel.map_err(unreachable)?);
    // The body of the request reads the outbox itself. It runs in a task of the connection, which
    // may outlive this function and must then leave the messages to the next stream.
    let ended = Token::new();
    let _end_on_return = ended.clone().drop_guard();
    let frames = stream::unfold(Arc::clone(peer), |peer| async move {
        Some((peer.next_frame().await, peer))
    });
    let body = stream::once(ready(hello))
        .chain(frames)
        .take_until(ended.cancelled_owned());
    let hello_timeout = peer.distance.timeout(limits::PEER_HELLO_TIMEOUT);
    let response = timeout(hello_timeout, client.exchange(body)).await??;
    let mut replies = response.into_inner();
    let first = timeout(hello_timeout, replies.message()).await??;
    open(peer, tls, address, Transport::Grpc, first).await?;
    loop {
        take_reply(peer, replies.message().await?)?;
    }
}

/// The settings of a gRPC connection to another replica.
pub(crate) fn endpoint(address: &str) -> Result<Endpoint, tonic::transport::Error> {
    let window = u32::try_from(limits::PEER_QUEUE_BYTES_MAX).unwrap_or(u32::MAX >> 1);
    Ok(Endpoint::from_shared(format!("http://{address}"))?
        .connect_timeout(limits::PEER_CONNECT_TIMEOUT_MAX)
        .tcp_nodelay(true)
        .http2_keep_alive_interval(limits::TRANSFER_KEEPALIVE_INTERVAL)
        .keep_alive_timeout(limits::TRANSFER_KEEPALIVE_TIMEOUT)
        .keep_alive_while_idle(true)
        // Late responses to cancelled calls must not close the connection.
        .http2_max_local_error_reset_streams(None)
        .initial_stream_window_size(window)
        .initial_connection_window_size(window))
}
