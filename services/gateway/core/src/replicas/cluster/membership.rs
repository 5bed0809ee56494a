//! Gets the list of servers from the membership service, and sends this gateway's heartbeats. Once the
//! cluster is bootstrapped, both use one stream.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use ops::shutdown::Token;
use proto::v1::membership_client::MembershipClient;
use proto::v1::{
    GatewayHealth, GatewayHeartbeat, GetServersRequest, HeartbeatRequest, StreamHeartbeatsRequest,
    heartbeat_request,
};
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, sleep, sleep_until, timeout};
use tokio_stream::wrappers::ReceiverStream;
use tonic::transport::Channel;

use crate::limits::{
    MEMBERSHIP_INTERVAL, MEMBERSHIP_INTERVAL_FIRST, MEMBERSHIP_STREAM_FACTOR,
    MEMBERSHIP_STREAM_INTERVAL_MAX, MEMBERSHIP_TIMEOUT, PROBES_READY_MAX,
};
use crate::replicas::channels::endpoint;
use gateway_config::Options;

use super::monitor::Update;
use super::view::View;

/// A lower bound on the interval that the membership service asks for.
const INTERVAL_MIN: Duration = Duration::from_millis(100);

/// Follows the membership service until `stopping` is cancelled. Then sends a last heartbeat, so
/// that the service does not report this gateway as missing.
pub(super) async fn follow(
    options: Options,
    tls: tls::Mutual,
    updates: mpsc::Sender<Update>,
    view: watch::Receiver<Arc<View>>,
    connections: Arc<AtomicU32>,
    stopping: Token,
) {
    let Some(endpoint) = endpoint(&options.membership) else {
        tracing::error!(url = options.membership, "invalid membership service URL");
        return;
    };
    let mut client = MembershipClient::new(tls.connect_lazy(&endpoint, &[tls::Role::Membership]));
    let polling = poll(client.clone(), &options, &updates, &view, &connections);
    stopping.run_until_cancelled(Box::pin(polling)).await;
    let health = GatewayHealth {
        stopping: true,
        ..GatewayHealth::default()
    };
    let cluster_id = view.borrow().cluster_id.clone();
    let last = client.heartbeat(heartbeat(&options, &cluster_id, &connections, health));
    let _ = timeout(MEMBERSHIP_TIMEOUT, last).await;
}

/// Polls for the list of servers and sends heartbeats, switching to a stream when possible. Runs
/// until the receiver of `updates` is dropped.
async fn poll(
    mut client: MembershipClient<Channel>,
    options: &Options,
    updates: &mpsc::Sender<Update>,
    view: &watch::Receiver<Arc<View>>,
    connections: &AtomicU32,
) {
    let mut interval = MEMBERSHIP_INTERVAL_FIRST;
    let mut answered = None;
    loop {
        let answer = timeout(MEMBERSHIP_TIMEOUT, client.get_servers(GetServersRequest {})).await;
        let servers = answer
            .ok()
            .and_then(Result::ok)
            .map(tonic::Response::into_inner);
        if answered != Some(servers.is_some()) {
            answered = Some(servers.is_some());
            tracing::info!(
                url = options.membership,
                answers = servers.is_some(),
                "membership"
            );
        }
        let formed = servers.as_ref().filter(|servers| servers.formed);
        let cluster_id = formed.map(|servers| servers.cluster_id.clone());
        let request = |cluster_id: &str| {
            let health = health(&view.borrow());
            heartbeat(options, cluster_id, connections, health)
        };
        let mut is_accepted = false;
        if let Some(cluster_id) = &cluster_id {
            let sent = timeout(MEMBERSHIP_TIMEOUT, client.heartbeat(request(cluster_id))).await;
            interval = MEMBERSHIP_INTERVAL;
            if let Ok(Ok(response)) = sent {
                let response = response.into_inner();
                interval = wanted_interval(response.heartbeat_ms).min(MEMBERSHIP_INTERVAL);
                is_accepted = true;
            }
        }
        if updates
            .send(Update::Servers(servers.map(Box::new)))
            .await
            .is_err()
        {
            return;
        }
        if is_accepted && let Some(cluster_id) = &cluster_id {
            let request = || request(cluster_id);
            Box::pin(follow_stream(&mut client, request, view.clone(), updates)).await;
        }
        sleep(interval).await;
    }
}

/// Sends heartbeats and receives server lists over one stream. Returns when the stream closes or a
/// heartbeat times out. The next poll reports the failure.
async fn follow_stream(
    client: &mut MembershipClient<Channel>,
    heartbeat: impl Fn() -> HeartbeatRequest,
    mut view: watch::Receiver<Arc<View>>,
    updates: &mpsc::Sender<Update>,
) -> Option<()> {
    let (requests, outgoing) = mpsc::channel(PROBES_READY_MAX);
    let opening = client.stream_heartbeats(ReceiverStream::new(outgoing));
    let opened = timeout(MEMBERSHIP_TIMEOUT, opening).await.ok()?;
    let mut responses = opened.ok()?.into_inner();
    loop {
        let reported = health(&view.borrow());
        let request = StreamHeartbeatsRequest {
            heartbeat: Some(heartbeat()),
            respond: true,
            skips_next: false,
        };
        let asked = async {
            requests.send(request).await.ok()?;
            responses.message().await.ok()?
        };
        let mut response = timeout(MEMBERSHIP_TIMEOUT, asked).await.ok()??;
        let interval = wanted_interval(response.heartbeat_ms) * MEMBERSHIP_STREAM_FACTOR;
        // A gateway that cannot send commands needs to know soon whether the other gateways can.
        let longest = match reported.cannot_send.is_empty() {
            true => MEMBERSHIP_STREAM_INTERVAL_MAX,
            false => MEMBERSHIP_INTERVAL,
        };
        let due = Instant::now() + interval.min(longest);
        loop {
            let servers = response.cluster.map(Box::new);
            updates.send(Update::Servers(servers)).await.ok()?;
            response = tokio::select! {
                response = responses.message() => response.ok()??,
                () = sleep_until(due) => break,
                () = health_changed(&mut view, &reported) => break,
            };
        }
    }
}

fn health(view: &View) -> GatewayHealth {
    let problem = view.lasting_send_problem();
    GatewayHealth {
        cannot_send: problem.map(|one| one.to_string()).unwrap_or_default(),
        tunnelled: view.tunnelled().map(|node| node.0).collect(),
        stopping: false,
    }
}

async fn health_changed(view: &mut watch::Receiver<Arc<View>>, reported: &GatewayHealth) {
    if view
        .wait_for(|view| health(view) != *reported)
        .await
        .is_err()
    {
        std::future::pending::<()>().await;
    }
}

fn heartbeat(
    options: &Options,
    cluster_id: &str,
    connections: &AtomicU32,
    health: GatewayHealth,
) -> HeartbeatRequest {
    let gateway = GatewayHeartbeat {
        name: options.name.clone(),
        address: options.listen.clone(),
        connections: connections.load(Ordering::Relaxed),
        health: Some(health),
    };
    HeartbeatRequest {
        cluster_id: cluster_id.to_owned(),
        kind: Some(heartbeat_request::Kind::Gateway(gateway)),
    }
}

fn wanted_interval(heartbeat_ms: u32) -> Duration {
    Duration::from_millis(heartbeat_ms.into()).max(INTERVAL_MIN)
}
