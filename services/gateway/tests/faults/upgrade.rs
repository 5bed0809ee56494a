//! A gateway of today with replicas of a release, as during a rolling upgrade.

use proto::v1::query_request::Kind;
use serde_json::json;

use crate::client::{GENERAL, Gateway, cid, start};
use crate::fake_cluster::FakeCluster;
use crate::sessions::revoke;

#[tokio::test(flavor = "multi_thread")]
async fn falls_back_to_the_released_methods_with_the_same_conditions() {
    let (cluster, gateway) = start().await;
    let (alice, token) = gateway.sign_up("alice").await;
    let (bob, revoked_token) = gateway.sign_up("bob").await;
    cluster.post(bob, GENERAL, "hello @alice");
    revoke(&cluster, bob);
    cluster.post(alice, GENERAL, "bye");
    let slot = cluster.slot();
    let history = format!("rooms/{GENERAL}/events?min_slot={slot}");
    let read_all = async |gateway: &Gateway| {
        let mut bodies = Vec::new();
        for path in [&*history, "rooms", "people", "mentions", "audit", "storage"] {
            let (status, body) = gateway.get(&format!("/api/v1/{path}"), Some(&token)).await;
            assert_eq!(status, 200, "{path}: {body}");
            bodies.push(body);
        }
        bodies
    };
    let released_reads = || std::mem::take(&mut *cluster.released_reads.lock().unwrap());
    let by_query = read_all(&gateway).await;
    assert_eq!(released_reads(), [], "today's replicas get only `Query`");

    for node in 1..=3 {
        cluster.fault(node, |faults| faults.is_release = true);
    }
    // This gateway has cached no session.
    let gateway = Gateway::start(cluster.options()).await;
    assert_eq!(read_all(&gateway).await, by_query);
    let mut reads = released_reads();
    reads.retain(|read| matches!(read.kind, Some(Kind::GetHistory(_))));
    let min_slots: Vec<u64> = reads.iter().map(|read| read.min_slot).collect();
    assert_eq!(min_slots, [slot]);

    // A replica may lag, so only a linearizable read may deny a session.
    assert_eq!(gateway.get("/api/v1/me", Some(&revoked_token)).await.0, 401);
    let mut reads = released_reads();
    reads.retain(|read| matches!(read.kind, Some(Kind::GetSession(_))));
    let linearizable: Vec<bool> = reads.iter().map(|read| read.linearizable).collect();
    assert_eq!(linearizable, [false, true]);
}

#[tokio::test(flavor = "multi_thread")]
async fn keeps_the_command_of_a_test_mail_from_a_leader_of_a_release() {
    let cluster = FakeCluster::start().await;
    for node in 1..=3 {
        cluster.fault(node, |faults| faults.is_release = true);
    }
    let mut options = cluster.options();
    options.smtp_url = "smtp://127.0.0.1:1".to_owned();
    options.mail_from = "chat@example.org".to_owned();
    options.public_url = "https://chat.example.org/".to_owned();
    let gateway = Gateway::start(options).await;
    let (_, token) = gateway.sign_up("alice").await;
    let request = json!({"cid": cid(), "email": "alice@example.org"});
    let sending = gateway.send("POST", "/api/v1/jobs/test-mail", &token, &request);
    for (status, body) in [
        sending.await,
        gateway.get("/api/v1/jobs", Some(&token)).await,
    ] {
        assert_eq!(status, 500, "{body}");
        assert!(body.to_string().contains("finish the upgrade"), "{body}");
    }
}
