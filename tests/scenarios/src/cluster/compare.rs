//! Compares the replicas of a cluster, and sends commands to a single one.

use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use proto::Query as _;
use proto::v1::chat_client::ChatClient;
use proto::v1::{Command, GetHistoryRequest, PostMessage, SubmitRequest, command, submit_response};
use tokio::time::{Instant, sleep};
use tokio_stream::StreamExt as _;
use uuid::Uuid;

use super::Cluster;
use crate::client::CLUSTER;
use crate::log::{self, LogEntry};

impl Cluster {
    /// Waits until these replicas have applied the same slot, compares their logs entry by entry,
    /// and returns them. Entries decided after that are left out.
    pub async fn equal_logs(&self, members: &[usize], within: Duration) -> Result<Vec<LogEntry>> {
        let deadline = Instant::now() + within;
        let up_to = loop {
            let positions = self.positions(members).await;
            let equal = |slots: &&Vec<u64>| slots.windows(2).all(|pair| pair[0] == pair[1]);
            if let Some(slots) = positions.as_ref().ok().filter(equal) {
                break slots[0];
            }
            ensure!(
                Instant::now() < deadline,
                "decided and applied differ: {positions:?}"
            );
            sleep(Duration::from_millis(20)).await;
        };
        let first = self.log_up_to(members[0], up_to).await?;
        for &index in &members[1..] {
            let other = self.log_up_to(index, up_to).await?;
            if let Some(difference) = log::difference(&first, &other) {
                bail!("r{} and r{}: {difference}", members[0] + 1, index + 1);
            }
        }
        Ok(first)
    }

    async fn log_up_to(&self, index: usize, up_to: u64) -> Result<Vec<LogEntry>> {
        let mut log = self.log(index).await?;
        log.retain(|entry| entry.slot <= up_to);
        Ok(log)
    }

    /// Waits until the room `#cluster` has this number of events. A leader proposes the first one
    /// shortly after its election. Tests that count slots, or stop a process at its next proposal,
    /// have to wait for it. Returns the number of events, which may be higher.
    pub async fn wait_for_cluster_events(&self, lines: u64, within: Duration) -> Result<u64> {
        let deadline = Instant::now() + within;
        loop {
            let leader = self.leader(within).await?;
            let mut chat = ChatClient::new(self.channel(leader).await?);
            let request = GetHistoryRequest {
                room: CLUSTER,
                limit: 1,
                ..GetHistoryRequest::default()
            };
            let page = chat.query(request.into_query()).await;
            let page =
                page.map(|page| page.into_inner().kind.and_then(GetHistoryRequest::response));
            if let Ok(Some(page)) = &page
                && page.head >= lines
            {
                return Ok(page.head);
            }
            ensure!(
                Instant::now() < deadline,
                "fewer than {lines} cluster events: {page:?}"
            );
            sleep(Duration::from_millis(20)).await;
        }
    }

    /// Waits until these replicas have applied the same slot with the same history. Unlike
    /// [`Cluster::equal_logs`] it also works after compaction.
    pub async fn equal_chains(&self, members: &[usize], within: Duration) -> Result<()> {
        let deadline = Instant::now() + within;
        loop {
            let mut ends = Vec::new();
            for &index in members {
                let status = self.status(index).await;
                ends.push(status.map(|s| (s.decided, s.applied, s.chain)).ok());
            }
            let applied = |end: &Option<(u64, u64, Vec<u8>)>| {
                end.as_ref()
                    .is_some_and(|(decided, applied, _)| decided == applied)
            };
            if ends.iter().all(applied) && ends.windows(2).all(|pair| pair[0] == pair[1]) {
                return Ok(());
            }
            ensure!(
                Instant::now() < deadline,
                "the replicas differ: {ends:?}\n{}",
                self.tails()
            );
            sleep(Duration::from_millis(20)).await;
        }
    }

    /// The commit index and the applied slot of each replica.
    async fn positions(&self, members: &[usize]) -> Result<Vec<u64>> {
        let mut slots = Vec::new();
        for &index in members {
            let status = self.status(index).await?;
            slots.extend([status.decided, status.applied]);
        }
        Ok(slots)
    }
}

/// Commands to a single replica, without a gateway that would retry them elsewhere.
impl Cluster {
    /// Submits a message to a replica and returns its final answer. Fails if the replica dies.
    pub async fn submit(
        &self,
        index: usize,
        author: u64,
        room: u64,
        cid: Uuid,
        body: &str,
    ) -> Result<submit_response::Kind> {
        let mut chat = ChatClient::new(self.channel(index).await?);
        let post = PostMessage {
            room,
            body: body.to_owned(),
            reply_to: 0,
            ..PostMessage::default()
        };
        let command = Command {
            cid: cid.into_bytes().to_vec().into(),
            author,
            body: Some(command::Body::PostMessage(post)),
            ..Command::default()
        };
        let request = SubmitRequest {
            shard: 0,
            command: Some(command),
            progress: false,
            traceparent: String::new(),
        };
        let mut answers = chat
            .submit(tokio_stream::once(request).chain(tokio_stream::pending()))
            .await?
            .into_inner();
        let answer = answers
            .message()
            .await?
            .context("the stream ended without an answer")?;
        answer.kind.context("an answer has a kind")
    }
}
