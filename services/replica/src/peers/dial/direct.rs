//! The stream to a peer as a direct connection: the task that takes a frame from the outbox also
//! writes it to the socket.

use std::convert::Infallible;
use std::io;
use std::sync::atomic::{AtomicBool, Ordering};

use futures_util::{Stream, StreamExt as _};
use proto::v1::{PeerFrame, PeerReply};
use tokio::time::{Instant, MissedTickBehavior, interval, timeout};
use tonic::Status;

use super::{Ended, Transport, open, take_reply};
use crate::limits::{
    PEER_HELLO_TIMEOUT, PEER_IDLE_PROBE_INTERVAL, PEER_KEEPALIVE_TIMEOUT, PEER_PROBE_INTERVAL,
};
use crate::peers::{Peer, framing};

type Writer = framing::Writer<Box<dyn tls::Transport>, PeerFrame>;

/// Opens a connection and sends messages on it until it ends.
pub(super) async fn stream(
    peer: &Peer,
    tls: &tls::Mutual,
    address: &str,
    hello: PeerFrame,
) -> Result<Infallible, Ended> {
    let connecting = peer
        .distance
        .connect(tls.open(address, &[tls::Role::Replica]));
    let mut connection = connecting
        .await?
        .map_err(|error| Ended::Unreachable(error.into()))?;
    let hello_timeout = peer.distance.timeout(PEER_HELLO_TIMEOUT);
    if !timeout(hello_timeout, framing::greet(&mut connection)).await? {
        return Err(Ended::OnlyGrpc);
    }
    let (mut replies, mut writer) = framing::split(connection);
    writer.send([hello]).await.map_err(broken)?;
    let first = timeout(hello_timeout, next_reply(&mut replies)).await??;
    open(peer, tls, address, Transport::Direct, first).await?;
    let is_answered = AtomicBool::new(true);
    let read = async {
        loop {
            take_reply(peer, next_reply(&mut replies).await?)?;
            is_answered.store(true, Ordering::Relaxed);
        }
    };
    tokio::select! {
        // Read first: after a pause of this process, the answer to a probe may already be waiting.
        biased;
        ended = read => ended,
        ended = write(peer, &mut writer, &is_answered) => ended,
    }
}

async fn next_reply(
    replies: &mut (impl Stream<Item = io::Result<PeerReply>> + Unpin),
) -> Result<Option<PeerReply>, Ended> {
    match replies.next().await.transpose().map_err(broken)? {
        Some(reply) if reply.status_code != 0 => {
            Err(Status::new(reply.status_code.into(), reply.status_message).into())
        }
        reply => Ok(reply),
    }
}

/// Sends the frames of the outbox, and probes (empty frames) that show whether they arrive. Probes are sent
/// and checked together with regular frames, so that only their answers cause an extra wake-up.
async fn write(
    peer: &Peer,
    writer: &mut Writer,
    is_answered: &AtomicBool,
) -> Result<Infallible, Ended> {
    let mut idle = interval(PEER_IDLE_PROBE_INTERVAL);
    idle.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let mut probed = Instant::now();
    loop {
        let frame = tokio::select! {
            biased;
            frame = peer.next_frame() => Some(frame),
            _ = idle.tick() => None,
        };
        let mut probe = None;
        if !is_answered.load(Ordering::Relaxed) {
            if probed.elapsed() > PEER_KEEPALIVE_TIMEOUT {
                return Err(Ended::Timeout);
            }
        } else if probed.elapsed() >= PEER_PROBE_INTERVAL {
            is_answered.store(false, Ordering::Relaxed);
            (probed, probe) = (Instant::now(), Some(PeerFrame::default()));
        }
        // The probe goes first, because a large frame may take long on a slow network.
        let frames = [probe, frame].into_iter().flatten();
        writer.send(frames).await.map_err(broken)?;
    }
}

fn broken(error: io::Error) -> Ended {
    Ended::Broken(error.to_string())
}
