//! The stream of status changes for gateways.

use std::time::Duration;

use proto::v1::{GetStatusResponse, WatchStatusRequest};
use tokio::sync::mpsc;
use tokio::time::timeout;
use tokio_stream::wrappers::ReceiverStream;
use tonic::Streaming;

use crate::support::{Cluster, sign_up};

const TIMEOUT: Duration = Duration::from_secs(30);
/// How long the stream must be quiet to count as silent: longer than the pause between two reports
/// of slots.
const SILENCE: Duration = Duration::from_millis(1500);

struct Watch {
    requests: mpsc::Sender<WatchStatusRequest>,
    statuses: Streaming<GetStatusResponse>,
}

impl Watch {
    async fn open(cluster: &Cluster, index: usize) -> Self {
        let (requests, outgoing) = mpsc::channel(1);
        let mut chat = cluster.chat(index).await;
        let opened = chat.watch_status(ReceiverStream::new(outgoing)).await;
        let statuses = opened.expect("a stream").into_inner();
        Self { requests, statuses }
    }

    async fn ask(&mut self, slots: bool) -> GetStatusResponse {
        let request = WatchStatusRequest { slots };
        self.requests.send(request).await.expect("open");
        self.next().await.expect("a response")
    }

    async fn next(&mut self) -> Option<GetStatusResponse> {
        let received = timeout(TIMEOUT, self.statuses.message()).await;
        received.expect("in time").expect("no error")
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn reports_slots_only_when_they_are_wanted() {
    let cluster = Cluster::running(1).await;
    cluster.commit(sign_up("alice")).await;
    let mut watch = Watch::open(&cluster, 0).await;
    let mut status = watch.ask(false).await;
    // A new leader commits before its first heartbeat round has ended, and sends another status when it has.
    while !(status.quorum_connected && status.epoch_ready) {
        status = watch.next().await.expect("open");
    }
    while timeout(SILENCE, watch.next()).await.is_ok() {}
    let slot = cluster.commit(sign_up("bob")).await.slot;
    let unasked = timeout(SILENCE, watch.next()).await;
    assert!(unasked.is_err(), "nobody has asked for {unasked:?}");

    assert!(watch.ask(true).await.decided >= slot);
    let slot = cluster.commit(sign_up("carol")).await.slot;
    while watch.next().await.expect("open").decided < slot {}
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn reports_a_new_leader_without_a_request() {
    let mut cluster = Cluster::running(3).await;
    let leader = cluster.leader().await;
    let dead = cluster.status(leader).await.node;
    let mut watch = Watch::open(&cluster, (leader + 1) % 3).await;
    let mut status = watch.ask(false).await;
    cluster.kill(leader);
    while [0, dead].contains(&status.leader) {
        status = watch.next().await.expect("open");
    }
}
