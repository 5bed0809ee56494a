//! The health checks that a rolling restart relies on.

use proto::v1::get_status_response::Phase;
use tonic_health::pb::HealthCheckRequest;
use tonic_health::pb::health_check_response::ServingStatus;
use tonic_health::pb::health_client::HealthClient;

use crate::support::{Cluster, eventually, sign_up};

/// The service names that container and Kubernetes probes check.
const PROBED: [&str; 2] = ["", "chatterbox.v1.Chat"];

pub(crate) async fn health(cluster: &Cluster, index: usize, service: &str) -> ServingStatus {
    let mut client = HealthClient::new(cluster.channel(index).await);
    let request = HealthCheckRequest {
        service: service.to_owned(),
    };
    eventually("the health service knows the name", async || {
        let answer = client.check(request.clone()).await.ok()?;
        Some(answer.into_inner().status())
    })
    .await
}

pub(crate) async fn wait_for(
    cluster: &Cluster,
    index: usize,
    service: &str,
    wanted: ServingStatus,
) {
    eventually(&format!("`{service}` is {wanted:?}"), async || {
        (health(cluster, index, service).await == wanted).then_some(())
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn is_ready_after_a_restart_only_when_it_hears_a_leader() {
    let mut cluster = Cluster::running(3).await;
    cluster.commit(sign_up("alice")).await;
    cluster.equal_logs().await;
    for index in 0..3 {
        cluster.kill(index);
    }

    cluster.restart(0).await;
    eventually("it has read its disk", async || {
        (cluster.status(0).await.phase() == Phase::Member).then_some(())
    })
    .await;
    // The status of `Peer` is published after those in `PROBED`, so they are up to date then.
    wait_for(&cluster, 0, "chatterbox.v1.Peer", ServingStatus::Serving).await;
    for service in PROBED {
        let found = health(&cluster, 0, service).await;
        assert_eq!(found, ServingStatus::NotServing, "`{service}`");
    }

    cluster.restart(1).await;
    for service in PROBED {
        wait_for(&cluster, 0, service, ServingStatus::Serving).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn stops_being_ready_when_it_leads_without_a_majority() {
    let mut cluster = Cluster::running(3).await;
    cluster.commit(sign_up("alice")).await;
    let leader = cluster.leader().await;
    for service in PROBED {
        wait_for(&cluster, leader, service, ServingStatus::Serving).await;
    }
    cluster.kill((leader + 1) % 3);
    cluster.kill((leader + 2) % 3);
    for service in PROBED {
        wait_for(&cluster, leader, service, ServingStatus::NotServing).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn goes_on_voting_after_a_signal_until_the_missing_voter_is_back() {
    let mut cluster = Cluster::running(3).await;
    cluster.kill(0);
    cluster.restart_patient(0, 3600).await;
    cluster.commit(sign_up("alice")).await;
    wait_for(&cluster, 0, "chatterbox.v1.Chat", ServingStatus::Serving).await;
    cluster.kill(2);

    cluster.processes[0].as_ref().expect("it runs").signal();
    wait_for(&cluster, 0, "staying", ServingStatus::NotServing).await;
    // Long enough for the stopping replica to poll the others several times.
    tokio::time::sleep(replica::limits::TURN_POLL_INTERVAL * 4).await;
    cluster.commit_among(&[0, 1], sign_up("bob")).await;

    cluster.restart(2).await;
    let waiting = cluster.processes[0].take().expect("it runs");
    waiting.stop().await.expect("its turn has come");
    cluster.commit_among(&[1, 2], sign_up("carol")).await;
}
