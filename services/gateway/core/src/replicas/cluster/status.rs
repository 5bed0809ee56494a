//! Follows the status of one replica: on a stream of changes, or by polls while it offers none. That
//! is so for a replica of a release, for one that is not a member, and for one that does not answer.

use std::time::Duration;

use proto::v1::admin_client::AdminClient;
use proto::v1::chat_client::ChatClient;
use proto::v1::{GetStatusRequest, WatchStatusRequest};
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, sleep_until, timeout};
use tokio_stream::wrappers::ReceiverStream;
use tonic::transport::Channel;

use super::monitor::{PollResult, Update};
use super::pace::Demand;
use crate::limits::{POLL_INTERVAL, POLL_INTERVAL_QUIET, POLL_TIMEOUT, PROBES_READY_MAX};

pub(super) struct StatusSource {
    pub(super) address: String,
    pub(super) channel: Channel,
    pub(super) demand: watch::Receiver<Demand>,
    pub(super) updates: mpsc::Sender<Update>,
}

impl StatusSource {
    /// Runs until the monitor aborts this task, or is gone.
    pub(super) async fn run(mut self) {
        let mut admin = AdminClient::new(self.channel.clone());
        while !self.updates.is_closed() {
            self.demand.mark_unchanged();
            let result = match timeout(POLL_TIMEOUT, admin.get_status(GetStatusRequest {})).await {
                Ok(Ok(status)) => PollResult::Status(Box::new(status.into_inner())),
                Ok(Err(_)) => PollResult::Refused,
                Err(_) => PollResult::TimedOut,
            };
            let streams = matches!(&result, PollResult::Status(status) if status.streams_status);
            self.report(result).await;
            // Counted from here, so a poll follows at once when a stream breaks that has lasted.
            let due = self.next_request(POLL_INTERVAL);
            if streams {
                Box::pin(self.follow_stream()).await;
            }
            self.wait(due).await;
        }
    }

    /// Returns when the stream ends, or leaves a request unanswered.
    async fn follow_stream(&mut self) {
        let (requests, outgoing) = mpsc::channel(PROBES_READY_MAX);
        let mut chat = ChatClient::new(self.channel.clone());
        let opening = chat.watch_status(ReceiverStream::new(outgoing));
        let Ok(Ok(response)) = timeout(POLL_TIMEOUT, opening).await else {
            return;
        };
        let mut statuses = response.into_inner();
        loop {
            let slots = self.demand.borrow_and_update().wants_slots();
            let asked = async {
                requests.send(WatchStatusRequest { slots }).await.ok()?;
                statuses.message().await.ok()?
            };
            let Ok(mut received) = timeout(POLL_TIMEOUT, asked).await else {
                return self.report(PollResult::TimedOut).await;
            };
            let due = self.next_request(POLL_INTERVAL_QUIET);
            loop {
                let Some(status) = received else { return };
                self.report(PollResult::Status(Box::new(status))).await;
                received = tokio::select! {
                    status = statuses.message() => status.ok().flatten(),
                    () = self.wait(due) => break,
                };
            }
        }
    }

    fn next_request(&self, usual: Duration) -> Instant {
        Instant::now() + self.demand.borrow().interval(usual)
    }

    /// Waits until `due`, or until the status is needed at once.
    async fn wait(&mut self, due: Instant) {
        tokio::select! {
            () = sleep_until(due) => {}
            Ok(()) = self.demand.changed() => {}
        }
    }

    async fn report(&self, result: PollResult) {
        let address = self.address.clone();
        // If this fails, the gateway stops.
        let _ = self.updates.send(Update::Polled { address, result }).await;
    }
}
