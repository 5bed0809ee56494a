//! One task per peer, which keeps a stream to it open and sends the messages of the outbox.

mod direct;
mod grpc;

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use ops::backoff::Backoff;
use ops::shutdown::Token;
use proto::v1::admin_client::AdminClient;
use proto::v1::{GetStatusRequest, PeerFrame, PeerReply, peer_frame::Kind};
use proto::versions::{TooOld, require_supported};
use tokio::time::error::Elapsed;
use tokio::time::{Instant, timeout};
use tonic::{Code, Status};

pub(crate) use grpc::endpoint;

use super::{LocalNode, Peer};
use crate::errors::status_text;
use crate::limits;
use crate::log_throttle::LogThrottle;
use crate::peers::directory::Directory;

/// The version of the stream protocol.
pub(crate) const VERSION: u32 = 2;

/// What carries the frames (docs/adr/0026-replicas-connect-directly.md).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Transport {
    Direct,
    Grpc,
}

/// How a stream ended.
#[derive(Debug, thiserror::Error)]
enum Ended {
    #[error("cannot connect: {0}")]
    Unreachable(#[source] Box<dyn std::error::Error + Send + Sync>),
    #[error("the peer, or a proxy in front of it, speaks only gRPC")]
    OnlyGrpc,
    #[error("no response")]
    Timeout,
    #[error("rejected by the peer: {0}")]
    Rejected(String),
    #[error(transparent)]
    TooOld(#[from] TooOld),
    #[error("the stream broke: {0}")]
    Broken(String),
}

impl Ended {
    fn closed() -> Self {
        Self::Broken("the peer closed the stream".to_owned())
    }
}

impl From<Elapsed> for Ended {
    fn from(_: Elapsed) -> Self {
        Self::Timeout
    }
}

impl From<Status> for Ended {
    fn from(status: Status) -> Self {
        match status.code() {
            Code::Unauthenticated => Self::Rejected(status.message().to_owned()),
            _ => Self::Broken(status_text(&status)),
        }
    }
}

/// Opens the stream again whenever it ends, until `shutdown` is cancelled.
pub(crate) async fn keep_connected(
    peer: Arc<Peer>,
    local_node: Arc<LocalNode>,
    directory: Arc<Directory>,
    transport: Transport,
    shutdown: Token,
) {
    let mut log_throttle = LogThrottle::default();
    let mut backoff = Backoff::new(
        limits::PEER_RECONNECT_DELAY_MIN,
        limits::PEER_RECONNECT_DELAY_MAX,
    );
    loop {
        local_node.faults.wait_until_reconnected().await;
        let started = Instant::now();
        // Looked up for each attempt, because a node may move.
        let address = directory.address_of(peer.node).unwrap_or_default();
        let ended = tokio::select! {
            ended = stream(&peer, &local_node, &address, transport) => ended,
            () = local_node.faults.wait_until_isolated() => {
                Ended::Broken("isolated by an injected fault".to_owned())
            },
            () = shutdown.cancelled() => return,
        };
        let was_open = peer.outbox.is_open();
        if was_open {
            // If the stream lasted, reconnect quickly.
            log_throttle.reset();
            if started.elapsed() > limits::PEER_RECONNECT_DELAY_MAX {
                backoff.reset();
            }
        }
        peer.outbox.set_open(false);
        report(&peer, &address, &ended, &mut log_throttle);
        // The time of a failed attempt counts towards the delay, so a timeout is not followed by a
        // long pause.
        let waited = match was_open {
            true => Duration::ZERO,
            false => started.elapsed(),
        };
        let delay = jittered(backoff.next_pause()).saturating_sub(waited);
        tokio::select! {
            () = tokio::time::sleep(delay) => {}
            () = shutdown.cancelled() => return,
        }
    }
}

/// Adds jitter, so that the replicas that lost a peer do not all reconnect to it at the same moment.
fn jittered(delay: Duration) -> Duration {
    delay.mul_f64(rand::random_range(0.75..1.25))
}

fn report(peer: &Peer, address: &str, ended: &Ended, log_throttle: &mut LogThrottle) {
    // Log only once for a non-voter: a standby keeps pinging replaced nodes, which never come back.
    if log_throttle.has_logged() && !peer.is_voter.load(Ordering::Relaxed) {
        return;
    }
    let node = peer.node;
    match ended {
        // An operator has to act.
        Ended::Rejected(why) => {
            if log_throttle.should_log() {
                tracing::error!(%node, address, why, "a peer rejected this replica");
            }
        }
        Ended::TooOld(error) => {
            if log_throttle.should_log() {
                tracing::error!(%node, address, %error, "a peer's release is too old");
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
async fn stream(
    peer: &Arc<Peer>,
    local_node: &LocalNode,
    address: &str,
    transport: Transport,
) -> Ended {
    let hello = || PeerFrame {
        kind: Some(Kind::Hello(local_node.hello(peer.node))),
    };
    if transport == Transport::Direct {
        let Err(ended) = direct::stream(peer, &local_node.tls, address, hello()).await;
        if !matches!(ended, Ended::OnlyGrpc) {
            return ended;
        }
    }
    let Err(ended) = grpc::stream(peer, &local_node.tls, address, hello()).await;
    ended
}

/// Checks the answer to the hello, and opens the outbox. A peer that is too old gets no messages,
/// because it would stop at the first batch that it cannot apply.
async fn open(
    peer: &Peer,
    tls: &tls::Mutual,
    address: &str,
    transport: Transport,
    reply: Option<PeerReply>,
) -> Result<(), Ended> {
    let PeerReply {
        node,
        batch_version,
        ..
    } = reply.ok_or_else(Ended::closed)?;
    if node != peer.node.0 {
        return Err(Ended::Rejected(format!("the peer is node {node}")));
    }
    require_supported(match batch_version {
        0 => Box::pin(ask_batch_version(peer, tls, address)).await?,
        reported => reported,
    })?;
    tracing::info!(node = %peer.node, address, ?transport, "connected to a peer");
    peer.outbox.set_open(true);
    Ok(())
}

// COMPAT(1.1): delete this function. A reply without a batch version then means that the peer is too old.
/// Reads the batch version from the peer's status, because neither 1.1.0 nor older releases put it
/// in their reply.
async fn ask_batch_version(peer: &Peer, tls: &tls::Mutual, address: &str) -> Result<u32, Ended> {
    let unreachable = |error: tonic::transport::Error| Ended::Unreachable(error.into());
    let endpoint = endpoint(address).map_err(unreachable)?;
    let connecting = tls.connect(&endpoint, &[tls::Role::Replica]);
    let channel = peer.distance.connect(connecting).await?;
    let mut admin = AdminClient::new(channel.map_err(unreachable)?);
    let limit = peer.distance.timeout(limits::PEER_HELLO_TIMEOUT);
    let status = timeout(limit, admin.get_status(GetStatusRequest::default())).await??;
    Ok(status.into_inner().batch_version)
}

/// Handles a reply after the first. `None` means that the peer has closed the stream.
fn take_reply(peer: &Peer, reply: Option<PeerReply>) -> Result<(), Ended> {
    let rival = reply.ok_or_else(Ended::closed)?.rival;
    if !rival.is_empty() {
        tracing::error!(
            node = %peer.node, rival,
            "rejected another process that is using a copy of this replica's data directory; stop \
             it, and start it on an empty directory: it joins as a new node"
        );
    }
    Ok(())
}
