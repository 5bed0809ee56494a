//! One task per peer, which keeps a stream to it open and sends the messages of the outbox.

use std::sync::Arc;
use std::time::Duration;

use ops::clock::now_ms;
use ops::shutdown::Token;
use proto::v1::peer_client::PeerClient;
use proto::v1::{PeerFrame, PeerMessages, PeerReply, peer_frame::Kind};
use tokio::sync::mpsc;
use tokio::time::{Instant, timeout};
use tokio_stream::wrappers::ReceiverStream;
use tonic::transport::Endpoint;
use tonic::{Code, Status};

use super::{LocalNode, Peer};
use crate::errors::status_text;
use crate::limits;
use crate::log_throttle::LogThrottle;
use crate::peers::directory::Directory;
use crate::wire;

/// The version of the stream protocol.
pub(crate) const VERSION: u32 = 2;

/// How a stream ended.
#[derive(Debug, thiserror::Error)]
enum Ended {
    #[error("cannot connect: {0}")]
    Unreachable(#[source] tonic::transport::Error),
    #[error("no answer")]
    Timeout,
    #[error("rejected by the peer: {0}")]
    Rejected(String),
    #[error("the stream broke: {0}")]
    Broken(String),
}

/// Opens the stream again whenever it ends, until `shutdown` is cancelled.
pub(crate) async fn keep_connected(
    peer: Arc<Peer>,
    local_node: Arc<LocalNode>,
    directory: Arc<Directory>,
    shutdown: Token,
) {
    let mut log_throttle = LogThrottle::default();
    let mut delay = limits::PEER_RECONNECT_DELAY_MIN;
    loop {
        local_node.faults.wait_until_reconnected().await;
        let started = Instant::now();
        // Looked up for each attempt, because a node may move.
        let address = directory.address_of(peer.node).unwrap_or_default();
        let ended = tokio::select! {
            ended = stream(&peer, &local_node, &address) => ended,
            () = local_node.faults.wait_until_isolated() => {
                Ended::Broken("isolated by an injected fault".to_owned())
            },
            () = shutdown.cancelled() => return,
        };
        if peer.outbox.is_open() {
            // The stream was open. If it lasted, reconnect quickly.
            log_throttle.reset();
            if started.elapsed() > limits::PEER_RECONNECT_DELAY_MAX {
                delay = limits::PEER_RECONNECT_DELAY_MIN;
            }
        }
        peer.outbox.set_open(false);
        report(&peer, &address, &ended, &mut log_throttle);
        tokio::select! {
            () = tokio::time::sleep(jittered(delay)) => {}
            () = shutdown.cancelled() => return,
        }
        delay = (delay * 2).min(limits::PEER_RECONNECT_DELAY_MAX);
    }
}

/// Otherwise all replicas that lost a peer would reconnect to it at the same moment.
fn jittered(delay: Duration) -> Duration {
    delay.mul_f64(rand::random_range(0.75..1.25))
}

fn report(peer: &Peer, address: &str, ended: &Ended, log_throttle: &mut LogThrottle) {
    let node = peer.node;
    match ended {
        // An operator has to act.
        Ended::Rejected(why) => {
            if log_throttle.should_log() {
                tracing::error!(%node, address, why, "a peer rejects this replica");
            }
        }
        _ => {
            if log_throttle.should_log_if_lasting() {
                tracing::warn!(
                    %node, address, error = ops::errors::chain(ended),
                    dropped = peer.outbox.dropped(),
                    "no stream to a peer; trying again"
                );
            }
        }
    }
}

/// Opens a stream and sends messages on it until it ends.
async fn stream(peer: &Peer, local_node: &LocalNode, address: &str) -> Ended {
    let endpoint = match endpoint(address) {
        Ok(endpoint) => endpoint,
        Err(error) => return Ended::Unreachable(error),
    };
    let connecting = local_node.tls.connect(&endpoint, &[tls::Role::Replica]);
    let channel = match timeout(limits::PEER_CONNECT_TIMEOUT, connecting).await {
        Ok(Ok(channel)) => channel,
        Ok(Err(error)) => return Ended::Unreachable(error),
        Err(_) => return Ended::Timeout,
    };
    let (frames, outgoing) = mpsc::channel(limits::PEER_FRAMES_READY_MAX);
    // The channel is empty, so the hello is the first frame.
    let hello = PeerFrame {
        kind: Some(Kind::Hello(local_node.hello(peer.node))),
    };
    if frames.send(hello).await.is_err() {
        return Ended::Timeout;
    }
    let mut client = PeerClient::new(channel);
    let exchange = client.exchange(ReceiverStream::new(outgoing));
    let mut replies = match timeout(limits::PEER_HELLO_TIMEOUT, exchange).await {
        Ok(Ok(response)) => response.into_inner(),
        Ok(Err(status)) => return rejected_or_broken(&status),
        Err(_) => return Ended::Timeout,
    };
    match timeout(limits::PEER_HELLO_TIMEOUT, replies.message()).await {
        Ok(Ok(Some(reply))) if reply.node == peer.node.0 => {}
        Ok(Ok(Some(reply))) => return Ended::Rejected(format!("the peer is node {}", reply.node)),
        Ok(Ok(None)) => return Ended::Broken("the peer closed it".to_owned()),
        Ok(Err(status)) => return rejected_or_broken(&status),
        Err(_) => return Ended::Timeout,
    }
    tracing::info!(node = %peer.node, address, "connected to a peer");
    peer.outbox.set_open(true);
    tokio::select! {
        () = feed(peer, &frames) => Ended::Broken("the peer closed it".to_owned()),
        ended = read_replies(peer, replies) => ended,
    }
}

/// Replies are rare. The end of the stream shows that the peer is gone.
async fn read_replies(peer: &Peer, mut replies: tonic::Streaming<PeerReply>) -> Ended {
    loop {
        match replies.message().await {
            Ok(Some(reply)) if !reply.rival.is_empty() => tracing::error!(
                node = %peer.node, rival = reply.rival,
                "another process runs on a copy of this replica's data directory and was rejected; \
                 stop it, and start it on an empty directory: it joins as a new node"
            ),
            Ok(Some(_)) => {}
            Ok(None) => return Ended::Broken("the peer closed it".to_owned()),
            Err(status) => return rejected_or_broken(&status),
        }
    }
}

fn rejected_or_broken(status: &Status) -> Ended {
    match status.code() {
        Code::Unauthenticated => Ended::Rejected(status.message().to_owned()),
        _ => Ended::Broken(status_text(status)),
    }
}

/// Moves messages from the outbox to the stream. While the peer does not read, the outbox fills up
/// and drops messages, and no other stream is delayed.
async fn feed(peer: &Peer, frames: &mpsc::Sender<PeerFrame>) {
    loop {
        // Wait for the transport first: meanwhile more messages may join the frame.
        let Ok(permit) = frames.reserve().await else {
            return;
        };
        let frame = peer.outbox.next_frame().await;
        let frame = PeerMessages {
            messages: frame.messages.iter().map(wire::encode).collect(),
            traces: wire::traces::to_wire(&frame.traces),
            clock_ms: now_ms(),
        };
        permit.send(PeerFrame {
            kind: Some(Kind::Messages(frame)),
        });
    }
}

/// The settings of a connection to another replica.
pub(crate) fn endpoint(address: &str) -> Result<Endpoint, tonic::transport::Error> {
    let window = u32::try_from(limits::PEER_QUEUE_BYTES_MAX).unwrap_or(u32::MAX >> 1);
    Ok(Endpoint::from_shared(format!("http://{address}"))?
        .connect_timeout(limits::PEER_CONNECT_TIMEOUT)
        .tcp_nodelay(true)
        .http2_keep_alive_interval(limits::PEER_KEEPALIVE_INTERVAL)
        .keep_alive_timeout(limits::PEER_KEEPALIVE_TIMEOUT)
        .keep_alive_while_idle(true)
        .initial_stream_window_size(window)
        .initial_connection_window_size(window))
}
