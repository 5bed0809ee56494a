//! Receives the stream of Paxos messages from another node, over either transport.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use futures_util::{Stream, StreamExt as _};
use paxos::ids::{NodeId, Timestamp};
use proto::v1::{PeerFrame, PeerMessages, PeerReply, peer_frame::Kind};
use tokio::sync::mpsc;
use tonic::Status;

use super::{authenticate_caller, reject};
use crate::driver::Inbound;
use crate::errors::{RpcError, status_text};
use crate::lifecycle::stage::{Member, Shared};
use crate::limits::{FIRST_BYTE_TIMEOUT, PEER_REPLIES_MAX};
use crate::log_throttle::LogThrottle;
use crate::peers::CallerGuard;
use crate::wire;

/// Invalid messages that this process has dropped.
static MALFORMED: AtomicU64 = AtomicU64::new(0);

/// An authenticated node with an open stream.
#[derive(Debug)]
pub(super) struct Caller {
    from: NodeId,
    member: Arc<Member>,
    guard: CallerGuard,
    /// The queue of replies to the node. Dropping it closes the stream.
    replies: mpsc::Sender<Result<PeerReply, Status>>,
}

/// Reads the first frame, the hello, and authenticates its sender. Returns the caller, and the
/// queue of replies to send to it.
pub(super) async fn admit(
    shared: &Shared,
    frames: &mut (impl Stream<Item = Result<PeerFrame, Status>> + Unpin),
) -> Result<(Caller, mpsc::Receiver<Result<PeerReply, Status>>), Status> {
    let member = shared.member()?;
    if shared.faults.is_isolated() {
        return Err(RpcError::Unavailable("this replica is isolated by an injected fault").into());
    }
    let first = tokio::time::timeout(FIRST_BYTE_TIMEOUT, frames.next())
        .await
        .map_err(|_| RpcError::InvalidArgument("no hello has arrived".to_owned()))?;
    let Some(Kind::Hello(hello)) = first.transpose()?.and_then(|frame| frame.kind) else {
        return Err(RpcError::InvalidArgument("the first frame must be a hello".to_owned()).into());
    };
    let from = authenticate_caller(&member, &hello)?;
    let (replies, outgoing) = mpsc::channel(PEER_REPLIES_MAX);
    let guard = member
        .callers
        .admit(from, hello.process, &hello.address, &replies)
        .await
        .map_err(|why| reject(&hello, why))?;
    member.directory.note_program(from, hello.batch_version);
    if member.directory.note_address(from, &hello.address) {
        tracing::info!(node = %from, address = hello.address, "a node has a new address");
        member.remember_addresses();
    }
    // This cannot fail: the channel is empty.
    let _ = replies.try_send(Ok(PeerReply {
        node: member.cluster.node.0,
        batch_version: machine::limits::BATCH_VERSION,
        ..PeerReply::default()
    }));
    let caller = Caller {
        from,
        member,
        guard,
        replies,
    };
    Ok((caller, outgoing))
}

impl Caller {
    /// Passes the messages of the stream to the driver until it ends. While the driver is busy the
    /// stream is not read, and the peer's outbox drops what exceeds its limit.
    pub(super) async fn receive(
        self,
        frames: impl Stream<Item = Result<PeerFrame, Status>> + Unpin,
    ) {
        tokio::select! {
            biased;
            () = self.member.stop.cancelled() => {}
            () = self.member.local_node.faults.wait_until_isolated() => {}
            ended = self.pass_on(frames) => if let Err(status) = ended {
                let error = status_text(&status);
                tracing::debug!(from = %self.from, error, "a stream from a peer broke");
            }
        }
    }

    async fn pass_on(
        &self,
        mut frames: impl Stream<Item = Result<PeerFrame, Status>> + Unpin,
    ) -> Result<(), Status> {
        let from = self.from;
        let mut log_throttle = LogThrottle::default();
        while let Some(frame) = frames.next().await {
            let Some(Kind::Messages(messages)) = frame?.kind else {
                // Answer the keepalive probe. If the queue is full, the queued replies serve as the
                // answer.
                let _ = self.replies.try_send(Ok(PeerReply::default()));
                continue;
            };
            self.guard.note_frame();
            let inbound = Inbound {
                from,
                traces: wire::traces::from_wire(&messages.traces),
                clock: Timestamp(messages.clock_ms),
                messages: decode(from, messages, &mut log_throttle),
            };
            tracing::trace!(%from, count = inbound.messages.len(), "messages from a peer");
            if self.member.driver.inbound.send(inbound).await.is_err() {
                break;
            }
        }
        Ok(())
    }
}

/// Returns the valid messages. An invalid one is dropped, as if the network had lost it.
fn decode(
    from: NodeId,
    messages: PeerMessages,
    log_throttle: &mut LogThrottle,
) -> Vec<paxos::Message> {
    let mut decoded = Vec::with_capacity(messages.messages.len());
    for message in messages.messages {
        match wire::decode(message) {
            Ok(message) => decoded.push(message),
            Err(error) => {
                let count = MALFORMED.fetch_add(1, Ordering::Relaxed) + 1;
                if log_throttle.should_log() {
                    tracing::warn!(%from, %error, count, "dropped an invalid message from a peer");
                }
            }
        }
    }
    decoded
}
