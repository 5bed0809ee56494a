//! A stream to one replica. The router reads it in its own task, which saves each response a hand-over.

use futures_util::stream::{self, BoxStream, ReadyChunks};
use futures_util::{StreamExt as _, TryStreamExt as _};
use proto::v1::chat_client::ChatClient;
use proto::v1::{SubmitRequest, SubmitResponse};
use tokio::sync::mpsc;
use tokio::time::timeout;
use tokio_stream::wrappers::ReceiverStream;
use tonic::Status;
use tonic::transport::Channel;

use crate::limits::{CONNECT_TIMEOUT, LINK_QUEUE_MAX, ROUTER_TURN_MAX};
use frames::ids::NodeId;

/// A response, or why the stream has ended.
pub(super) type Received = Result<SubmitResponse, Status>;

/// The stream to the replica that is believed to lead. Dropping it ends the stream.
pub(super) struct Link {
    pub(super) node: NodeId,
    pub(super) requests: mpsc::Sender<SubmitRequest>,
    responses: ReadyChunks<BoxStream<'static, Received>>,
}

impl Link {
    /// The stream opens while [`Self::receive`] is awaited. Until then requests wait in its queue.
    pub(super) fn new(node: NodeId, channel: Channel) -> Self {
        let (requests, outgoing) = mpsc::channel(LINK_QUEUE_MAX);
        let opened = async move {
            let mut client = ChatClient::new(channel);
            let opening = client.submit(ReceiverStream::new(outgoing));
            timeout(CONNECT_TIMEOUT * 2, opening)
                .await
                .map_err(|_| Status::deadline_exceeded("the stream did not open in time"))?
                .map(tonic::Response::into_inner)
        };
        let responses = stream::once(opened).try_flatten().boxed();
        Self {
            node,
            requests,
            responses: responses.ready_chunks(ROUTER_TURN_MAX),
        }
    }

    /// Waits for responses, and returns all that have arrived. Cancelling it loses none.
    pub(super) async fn receive(&mut self) -> Vec<Received> {
        let closed = || vec![Err(Status::unavailable("the replica closed the stream"))];
        self.responses.next().await.unwrap_or_else(closed)
    }
}
