//! A stream to one replica, served by its own task.

use proto::v1::chat_client::ChatClient;
use proto::v1::{SubmitRequest, SubmitResponse};
use tokio::sync::mpsc;
use tokio::task::AbortHandle;
use tokio::time::timeout;
use tokio_stream::wrappers::ReceiverStream;
use tonic::transport::Channel;

use crate::shared::limits::{CONNECT_TIMEOUT, LINK_QUEUE_MAX, ROUTER_TURN_MAX};
use frames::ids::NodeId;

/// An event of a stream. The number tells late events of an old stream from current ones.
#[derive(Debug)]
pub(super) enum LinkEvent {
    Response(u64, SubmitResponse),
    Closed(u64, String),
}

/// The stream to the replica that is believed to lead. Dropping it ends the stream.
pub(super) struct Link {
    pub(super) number: u64,
    pub(super) node: NodeId,
    pub(super) requests: mpsc::Sender<SubmitRequest>,
    task: AbortHandle,
}

impl Drop for Link {
    fn drop(&mut self) {
        self.task.abort();
    }
}

impl Link {
    /// Opens a stream. Requests wait in its queue until it is open.
    pub(super) fn open(
        number: u64,
        node: NodeId,
        channel: Channel,
        events: mpsc::Sender<LinkEvent>,
    ) -> Self {
        let (requests, outgoing) = mpsc::channel(LINK_QUEUE_MAX);
        let task = tokio::spawn(async move {
            let reason = pump(number, channel, outgoing, &events).await;
            let _ = events.send(LinkEvent::Closed(number, reason)).await;
        });
        Self {
            number,
            node,
            requests,
            task: task.abort_handle(),
        }
    }
}

/// The channel for the events of all streams.
pub(super) fn events() -> (mpsc::Sender<LinkEvent>, mpsc::Receiver<LinkEvent>) {
    mpsc::channel(ROUTER_TURN_MAX)
}

async fn pump(
    number: u64,
    channel: Channel,
    requests: mpsc::Receiver<SubmitRequest>,
    events: &mpsc::Sender<LinkEvent>,
) -> String {
    let mut client = ChatClient::new(channel);
    let opening = client.submit(ReceiverStream::new(requests));
    let mut responses = match timeout(CONNECT_TIMEOUT * 2, opening).await {
        Ok(Ok(response)) => response.into_inner(),
        Ok(Err(status)) => return status.message().to_owned(),
        Err(_) => return "the stream did not open in time".to_owned(),
    };
    loop {
        match responses.message().await {
            Ok(Some(response)) => {
                if events
                    .send(LinkEvent::Response(number, response))
                    .await
                    .is_err()
                {
                    return "the gateway is shutting down".to_owned();
                }
            }
            Ok(None) => return "the replica closed the stream".to_owned(),
            Err(status) => return status.message().to_owned(),
        }
    }
}
