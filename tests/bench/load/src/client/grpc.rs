//! Commands directly to the leader, over the same kind of stream that gateways use.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use anyhow::{Context, Result, bail, ensure};
use proto::v1::chat_client::ChatClient;
use proto::v1::not_accepted::Reason;
use proto::v1::outcome;
use proto::v1::submit_response::Kind;
use proto::v1::{Command, Outcome, PostMessage, SubmitRequest, SubmitResponse, command};
use tokio::sync::{mpsc, oneshot};
use tokio::time::sleep;
use tokio_stream::wrappers::ReceiverStream;
use tonic::Streaming;
use uuid::Uuid;

use crate::limits::{RETRY, STREAM_QUEUE_MAX};

type Waiting = Arc<Mutex<BTreeMap<Uuid, oneshot::Sender<Kind>>>>;

#[derive(Debug)]
pub struct Stream {
    sender: mpsc::Sender<SubmitRequest>,
    waiting: Waiting,
}

impl Stream {
    /// Opens a stream to the replica at host:port.
    pub async fn open(address: &str) -> Result<Self> {
        let mut chat = ChatClient::connect(format!("http://{address}")).await?;
        let (sender, receiver) = mpsc::channel(STREAM_QUEUE_MAX);
        let answers = chat.submit(ReceiverStream::new(receiver)).await?;
        let waiting = Waiting::default();
        tokio::spawn(read(answers.into_inner(), Arc::clone(&waiting)));
        Ok(Self { sender, waiting })
    }

    /// Executes a command, and repeats it while the replica is overloaded.
    pub async fn command(&self, author: u64, body: command::Body) -> Result<Outcome> {
        let cid = Uuid::now_v7();
        let command = Command {
            cid: cid.into_bytes().to_vec().into(),
            author,
            body: Some(body),
            ..Command::default()
        };
        loop {
            let (answer, answered) = oneshot::channel();
            lock(&self.waiting).insert(cid, answer);
            let request = SubmitRequest {
                shard: 0,
                command: Some(command.clone()),
                progress: false,
                traceparent: String::new(),
            };
            self.sender
                .send(request)
                .await
                .context("the stream ended")?;
            match answered.await.context("the stream ended")? {
                Kind::Outcome(outcome) => {
                    let refused = matches!(outcome.result, Some(outcome::Result::Refusal(_)));
                    ensure!(!refused, "refused: {outcome:?}");
                    return Ok(outcome);
                }
                Kind::NotAccepted(refused) if refused.reason() == Reason::NotLeader => {
                    bail!("another replica leads now");
                }
                _ => sleep(RETRY).await,
            }
        }
    }
}

fn lock(waiting: &Waiting) -> MutexGuard<'_, BTreeMap<Uuid, oneshot::Sender<Kind>>> {
    waiting.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Delivers the answers. At the end of the stream it wakes all waiting commands with an error.
async fn read(mut answers: Streaming<SubmitResponse>, waiting: Waiting) {
    while let Ok(Some(answer)) = answers.message().await {
        let Some(kind) = answer.kind else { continue };
        let cid = match &kind {
            Kind::Outcome(outcome) => &outcome.cid,
            Kind::NotAccepted(refused) => &refused.cid,
            Kind::Progress(progress) => &progress.cid,
        };
        let Ok(cid) = Uuid::from_slice(cid) else {
            continue;
        };
        if let Some(waiter) = lock(&waiting).remove(&cid) {
            // The measurement may have ended before the answer.
            let _ = waiter.send(kind);
        }
    }
    lock(&waiting).clear();
}

#[derive(Debug)]
pub struct Grpc {
    /// Open streams to the leader.
    pub streams: Vec<Stream>,
    /// The account and the room of each sender.
    pub authors: Vec<(u64, u64)>,
}

impl Grpc {
    /// Sends one message, and waits until it is committed.
    pub async fn commit(&self, lane: usize, body: String) -> Result<()> {
        let stream = &self.streams[lane % self.streams.len()];
        let (author, room) = self.authors[lane % self.authors.len()];
        let post = PostMessage {
            room,
            body,
            reply_to: 0,
            ..PostMessage::default()
        };
        stream
            .command(author, command::Body::PostMessage(post))
            .await?;
        Ok(())
    }
}
