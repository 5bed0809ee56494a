//! Tracks the status of one replica, over a stream of changes if possible. Falls back to polling if the
//! replica is not a cluster member, or does not respond.

use std::error::Error as _;
use std::io;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use proto::v1::admin_client::AdminClient;
use proto::v1::chat_client::ChatClient;
use proto::v1::get_status_response::Phase;
use proto::v1::{GetStatusRequest, GetStatusResponse, WatchStatusRequest};
use tls::tunnel::Tunnel;
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, sleep_until, timeout};
use tokio_stream::wrappers::ReceiverStream;
use tonic::transport::{Channel, Endpoint};

use super::monitor::{PollResult, Update};
use super::pace::Demand;
use crate::limits::{
    CONNECT_TIMEOUT, POLL_INTERVAL, POLL_INTERVAL_QUIET, POLL_TIMEOUT, PROBES_READY_MAX,
    ROUND_TRIP_MAX,
};
use crate::replicas::channels::Channels;

/// The last three response times. Their median filters out one slow sample, such as a pause or a handshake.
#[derive(Debug, Default)]
pub(super) struct RoundTrip(Option<[Duration; 3]>);

impl RoundTrip {
    fn note(&mut self, sample: Duration) {
        let sample = sample.min(ROUND_TRIP_MAX);
        let [_, second, third] = self.0.unwrap_or([sample; 3]);
        self.0 = Some([second, third, sample]);
    }

    fn median(&self) -> Duration {
        let mut samples = self.0.unwrap_or_default();
        samples.sort_unstable();
        samples[1]
    }
}

pub(super) struct StatusSource {
    pub(super) address: String,
    pub(super) endpoint: Endpoint,
    /// `None`: this source tests the direct route.
    pub(super) tunnel: Option<Tunnel>,
    pub(super) channels: Arc<Channels>,
    pub(super) demand: watch::Receiver<Demand>,
    pub(super) updates: mpsc::Sender<Update>,
    pub(super) round_trip: RoundTrip,
}

/// The error for a request that got no response. The caller then replaces the connection.
struct Unanswered;

impl StatusSource {
    /// Reports the replica's status until the monitor stops or aborts this task. It uses its own
    /// connection, so that a replica with many queued reads does not look unreachable.
    pub(super) async fn run(mut self) {
        while !self.updates.is_closed() {
            let channel = self.channels.connect(&self.endpoint, self.tunnel.as_ref());
            while !self.updates.is_closed() && Box::pin(self.poll(&channel)).await.is_ok() {}
        }
    }

    /// Requests the status, follows its stream if there is one, and waits until the next request is due.
    async fn poll(&mut self, channel: &Channel) -> Result<(), Unanswered> {
        self.demand.mark_unchanged();
        let mut admin = AdminClient::new(channel.clone());
        let mut is_refused = false;
        let request = async {
            let response = admin.get_status(GetStatusRequest::default()).await;
            is_refused = response.as_ref().is_err_and(is_connection_refused);
            response.ok()
        };
        let status = self
            .response(request)
            .await?
            .map(tonic::Response::into_inner);
        let streams = status
            .as_ref()
            .is_some_and(|status| status.phase() == Phase::Member);
        match status {
            Some(status) => self.report_status(status).await,
            None if is_refused => self.report(PollResult::Refused).await,
            None => self.report(PollResult::Failed).await,
        }
        // Set the deadline before streaming, so that a poll follows at once when a long-lived stream breaks.
        let due = self.next_request(POLL_INTERVAL);
        if streams {
            Box::pin(self.follow_stream(channel.clone())).await?;
        }
        self.wait(due).await;
        Ok(())
    }

    /// Follows the replica's status stream until it ends.
    async fn follow_stream(&mut self, channel: Channel) -> Result<(), Unanswered> {
        let (requests, outgoing) = mpsc::channel(PROBES_READY_MAX);
        let mut chat = ChatClient::new(channel);
        let opening = async { chat.watch_status(ReceiverStream::new(outgoing)).await.ok() };
        let Some(response) = self.response(opening).await? else {
            return Ok(());
        };
        let mut statuses = response.into_inner();
        loop {
            let slots = self.demand.borrow_and_update().wants_slots();
            let asked = async {
                requests.send(WatchStatusRequest { slots }).await.ok()?;
                statuses.message().await.ok()?
            };
            let mut received = self.response(asked).await?;
            let due = self.next_request(POLL_INTERVAL_QUIET);
            loop {
                let Some(status) = received else {
                    return Ok(());
                };
                self.report_status(status).await;
                received = tokio::select! {
                    status = statuses.message() => status.ok().flatten(),
                    () = self.wait(due) => break,
                };
            }
        }
    }

    /// Awaits a response. A late one is reported as missed but still awaited, so that its round-trip time is
    /// measured and the timeout adapts to a distant replica.
    async fn response<T>(
        &mut self,
        request: impl Future<Output = Option<T>>,
    ) -> Result<Option<T>, Unanswered> {
        let (began, mut request) = (Instant::now(), pin!(request));
        let limit = POLL_TIMEOUT + 2 * self.round_trip.median();
        while began.elapsed() < CONNECT_TIMEOUT {
            let Ok(response) = timeout(limit, request.as_mut()).await else {
                self.report(PollResult::TimedOut).await;
                continue;
            };
            if response.is_some() {
                self.round_trip.note(began.elapsed());
            }
            return Ok(response);
        }
        Err(Unanswered)
    }

    async fn report_status(&self, status: GetStatusResponse) {
        let round_trip = self.round_trip.median();
        self.report(PollResult::Status(Box::new(status), round_trip))
            .await;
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
        let update = Update::Polled {
            address: self.address.clone(),
            tunnel: self.tunnel.clone(),
            result,
        };
        // This fails only when the gateway stops.
        let _ = self.updates.send(update).await;
    }
}

fn is_connection_refused(status: &tonic::Status) -> bool {
    let mut causes = std::iter::successors(status.source(), |cause| (*cause).source());
    causes.any(|cause| {
        let error = cause.downcast_ref::<io::Error>();
        error.is_some_and(|error| error.kind() == io::ErrorKind::ConnectionRefused)
    })
}

#[cfg(test)]
mod tests {
    use super::{Duration, RoundTrip};

    #[test]
    fn follows_a_longer_round_trip_but_not_a_single_pause() {
        let mut round_trip = RoundTrip::default();
        let medians = [1, 2500, 1, 1, 500, 500].map(|ms| {
            round_trip.note(Duration::from_millis(ms));
            round_trip.median().as_millis()
        });
        assert_eq!(medians, [1, 1, 1, 1, 1, 500]);
    }
}
