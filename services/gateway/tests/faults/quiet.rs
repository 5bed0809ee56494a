//! A gateway leaves a quiet cluster alone, and still notices what fails.

use std::time::Duration;

use tokio::time::{Instant, sleep, timeout};

use crate::client::{GENERAL, SOON, cid, start};
use crate::fake_cluster::{FakeCluster, OnSubmit, Traffic};

async fn wait_for_traffic(cluster: &FakeCluster, is_enough: impl Fn(&Traffic) -> bool) {
    let mut traffic = cluster.traffic.subscribe();
    let reached = timeout(SOON, traffic.wait_for(is_enough)).await;
    reached.unwrap().unwrap();
}

/// A busy machine makes the gateway doubt the replicas and ask them, so one calm period is enough.
async fn wait_for_calm(cluster: &FakeCluster, post: impl AsyncFn()) {
    let deadline = Instant::now() + 6 * SOON;
    loop {
        let (before, heartbeats) = (
            *cluster.traffic.borrow(),
            *cluster.heartbeats.lock().unwrap(),
        );
        for _ in 0..10 {
            post().await;
            sleep(Duration::from_millis(200)).await;
        }
        let after = *cluster.traffic.borrow();
        let is_calm = after.status_polls == before.status_polls
            && after.server_polls == before.server_polls
            && after.status_changes == before.status_changes
            && after.status_requests - before.status_requests <= 3
            && *cluster.heartbeats.lock().unwrap() - heartbeats <= 2;
        if is_calm {
            return;
        }
        assert!(Instant::now() < deadline, "{before:?}, then {after:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn causes_no_status_traffic_for_messages_that_nobody_watches() {
    let (cluster, gateway) = start().await;
    let (user, _) = gateway.sign_up("alice").await;
    wait_for_calm(&cluster, async || {
        cluster.post(user, GENERAL, "nobody watches");
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn stops_the_status_traffic_although_each_status_arrives_before_the_log() {
    let (cluster, gateway) = start().await;
    let alice = gateway.person("alice").await;
    let user = alice.user;
    let post_with_late_log = async || {
        cluster.fault(1, |faults| faults.tail_stalls = false);
        sleep(Duration::from_millis(10)).await;
        cluster.fault(1, |faults| faults.tail_stalls = true);
        cluster.post(user, GENERAL, "late");
    };
    post_with_late_log().await;
    drop(alice);
    wait_for_calm(&cluster, post_with_late_log).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn receives_slots_while_a_socket_shows_them() {
    let (cluster, gateway) = start().await;
    let mut alice = gateway.person("alice").await;
    let before = cluster.traffic.borrow().status_changes;
    let deadline = Instant::now() + SOON;
    while cluster.traffic.borrow().status_changes == before {
        assert!(Instant::now() < deadline, "no replica reports its slots");
        cluster.post(alice.user, GENERAL, "watched");
        sleep(Duration::from_millis(50)).await;
    }
    let slot = cluster.slot();
    let shown =
        alice.wait_for(|frame| frame["t"] == "cluster" && frame["replicas"][0]["applied"] == slot);
    shown.await;
}

/// The followers of a quiet cluster elect another leader only when something makes them check on theirs.
#[tokio::test(flavor = "multi_thread")]
async fn alerts_the_followers_when_a_command_waits_for_a_silent_leader() {
    let (cluster, gateway) = start().await;
    let mut alice = gateway.person("alice").await;
    cluster.fault(1, |faults| {
        faults.on_submit = OnSubmit::Silent;
        (faults.status_stalls, faults.tail_stalls) = (true, true);
    });
    let before = cluster.traffic.borrow().commands_at_followers;
    let id = cid();
    alice.send(GENERAL, &id, "to a stopped one").await;
    wait_for_traffic(&cluster, |all| all.commands_at_followers >= before + 2).await;
    cluster.set_leader(2);
    assert_eq!(alice.answer(&id).await["t"], "ack");
    alice.read_to(GENERAL, cluster.head(GENERAL)).await;
    assert_eq!(alice.bodies(GENERAL), ["to a stopped one"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn finds_a_silent_replica_without_any_traffic() {
    let (cluster, gateway) = start().await;
    let mut alice = gateway.person("alice").await;
    cluster.fault(3, |faults| faults.status_stalls = true);
    let shown = alice
        .wait_for(|frame| frame["t"] == "cluster" && frame["replicas"][2]["role"] == "unreachable");
    shown.await;
    cluster.fault(3, |faults| faults.status_stalls = false);
    let shown = alice.wait_for(|frame| frame["t"] == "cluster" && frame["up"] == 3);
    shown.await;
}
