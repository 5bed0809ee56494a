//! Passes relay messages between gateways, over streams to all replicas.
//!
//! In: messages of this gateway. Out: those of the others. Every gateway receives from every
//! replica and sends each message to only one replica, so that no message arrives twice.
//! Must hold: nothing waits. A message without an open stream, or without space in a queue, is
//! lost.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use proto::v1::relay_client::RelayClient;
use proto::v1::{Whisper as RelayMessage, whisper::Kind};
use tokio::sync::mpsc;
use tokio::task::AbortHandle;
use tokio::time::{sleep, timeout};
use tokio_stream::wrappers::ReceiverStream;
use tonic::Status;
use tonic::transport::Channel;

use crate::limits::{
    CONNECT_TIMEOUT, RELAY_MESSAGE_BYTES_MAX, RELAY_RECEIVE_QUEUE_MAX, RELAY_RETRY_INTERVAL,
    RELAY_SEND_QUEUE_MAX,
};
use crate::replicas::channels::Channels;
use crate::replicas::cluster::{Cluster, SHARD, View};
use frames::ids::NodeId;

/// What the relay reports.
#[derive(Debug)]
pub(super) enum Received {
    /// Another gateway has sent a message.
    Message(RelayMessage),
    /// A relay stream to a replica has opened.
    Connected,
}

/// A handle for sending; it never blocks.
#[derive(Clone, Debug)]
pub(super) struct Relay {
    sender: mpsc::Sender<Kind>,
}

impl Relay {
    /// Starts connecting. The tasks end when the handle is dropped.
    pub(super) fn start(
        cluster: Cluster,
        channels: Arc<Channels>,
    ) -> (Self, mpsc::Receiver<Received>) {
        let (sender, queued) = mpsc::channel(RELAY_SEND_QUEUE_MAX);
        let (incoming, received) = mpsc::channel(RELAY_RECEIVE_QUEUE_MAX);
        let actor = Actor {
            cluster,
            channels,
            process_id: rand::random(),
            incoming,
            links: BTreeMap::new(),
        };
        tokio::spawn(actor.run(queued));
        (Self { sender }, received)
    }

    /// Sends a message to all other gateways, or drops it if the queue is full.
    pub(super) fn send(&self, kind: Kind) {
        if self.sender.try_send(kind).is_err() {
            tracing::debug!("dropped a relay message: too many at once");
        }
    }
}

/// The stream to one replica. It reconnects for as long as the cluster view lists the replica as
/// serving.
struct Link {
    messages: mpsc::Sender<RelayMessage>,
    open: Arc<AtomicBool>,
    task: AbortHandle,
}

impl Drop for Link {
    fn drop(&mut self) {
        self.task.abort();
    }
}

struct Actor {
    cluster: Cluster,
    channels: Arc<Channels>,
    /// A random number that identifies this process, to ignore the echo of its own messages.
    process_id: u64,
    incoming: mpsc::Sender<Received>,
    links: BTreeMap<(NodeId, String), Link>,
}

impl Actor {
    async fn run(mut self, mut queued: mpsc::Receiver<Kind>) {
        let mut view = self.cluster.watch();
        loop {
            let now = Arc::clone(&view.borrow_and_update());
            self.connect(&now);
            tokio::select! {
                kind = queued.recv() => match kind {
                    Some(kind) => self.send(&now, kind),
                    None => return,
                },
                changed = view.changed() => if changed.is_err() { return },
            }
        }
    }

    /// Keeps one stream open to each serving replica.
    fn connect(&mut self, view: &View) {
        let serving = view.nodes.iter().filter(|node| node.serves());
        let wanted: Vec<_> = serving
            .map(|node| (node.id, node.address.clone()))
            .collect();
        self.links.retain(|key, _| wanted.contains(key));
        for key in wanted {
            if self.links.contains_key(&key) {
                continue;
            }
            if let Some(replica) = self.channels.get(&key.1) {
                let link = self.open(replica.stream);
                self.links.insert(key, link);
            }
        }
    }

    fn open(&self, channel: Channel) -> Link {
        let (messages, outgoing) = mpsc::channel(RELAY_SEND_QUEUE_MAX);
        let open = Arc::new(AtomicBool::new(false));
        let keep = keep_open(
            channel,
            outgoing,
            Arc::clone(&open),
            self.process_id,
            self.incoming.clone(),
        );
        Link {
            messages,
            open,
            task: tokio::spawn(keep).abort_handle(),
        }
    }

    /// Sends a message through one replica. Prefers the leader, because all gateways connect to it first.
    fn send(&self, view: &View, kind: Kind) {
        let leader = view.quorum_leader().map(|node| node.id);
        let open = self
            .links
            .iter()
            .filter(|(_, link)| link.open.load(Ordering::Relaxed));
        let chosen = open.max_by_key(|((node, _), _)| Some(*node) == leader);
        let Some((_, link)) = chosen else { return };
        let message = RelayMessage {
            shard: SHARD,
            gateway: self.process_id,
            kind: Some(kind),
        };
        let _ = link.messages.try_send(message);
    }
}

/// Reconnects until the link is dropped.
async fn keep_open(
    channel: Channel,
    mut outgoing: mpsc::Receiver<RelayMessage>,
    open: Arc<AtomicBool>,
    process_id: u64,
    incoming: mpsc::Sender<Received>,
) {
    loop {
        let ended = pump(channel.clone(), &mut outgoing, &open, process_id, &incoming).await;
        open.store(false, Ordering::Relaxed);
        tracing::debug!(
            reason = ended.message(),
            "lost the relay stream to a replica"
        );
        // Queued messages would be outdated when the next stream opens.
        while outgoing.try_recv().is_ok() {}
        sleep(RELAY_RETRY_INTERVAL).await;
    }
}

async fn pump(
    channel: Channel,
    outgoing: &mut mpsc::Receiver<RelayMessage>,
    open: &AtomicBool,
    process_id: u64,
    incoming: &mpsc::Sender<Received>,
) -> Status {
    let mut client = RelayClient::new(channel).max_decoding_message_size(RELAY_MESSAGE_BYTES_MAX);
    let (sender, stream) = mpsc::channel(RELAY_SEND_QUEUE_MAX);
    let opening = client.pass(ReceiverStream::new(stream));
    let mut messages = match timeout(CONNECT_TIMEOUT, opening).await {
        Ok(Ok(response)) => response.into_inner(),
        Ok(Err(status)) => return status,
        Err(_) => return Status::deadline_exceeded("the stream did not open in time"),
    };
    open.store(true, Ordering::Relaxed);
    let _ = incoming.try_send(Received::Connected);
    loop {
        tokio::select! {
            message = messages.message() => match message {
                Ok(Some(message)) if message.gateway == process_id => {}
                Ok(Some(message)) => {
                    let _ = incoming.try_send(Received::Message(message));
                }
                Ok(None) => return Status::ok("the replica closed the stream"),
                Err(status) => return status,
            },
            message = outgoing.recv() => match message {
                Some(message) => {
                    // The channel holds what the transport has not taken yet. When it is full,
                    // messages are dropped.
                    let _ = sender.try_send(message);
                }
                None => return Status::cancelled("the gateway is shutting down"),
            },
        }
    }
}
