//! Push notifications when replicas have applied different parts of the log, as after an election.

use std::sync::{Arc, Mutex};

use axum::Router;
use serde_json::json;
use tokio::net::TcpListener;
use tokio::sync::{mpsc, oneshot};
use tokio::time::timeout;

use crate::client::{GENERAL, Gateway, SOON, cid};
use crate::fake_cluster::FakeCluster;

/// Creates a user with a push service, and returns its requests. Dropping one answers it.
async fn subscribe(gateway: &Gateway, name: &str) -> mpsc::Receiver<oneshot::Sender<()>> {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let endpoint = format!("http://{}/", listener.local_addr().unwrap());
    let (sender, requests) = mpsc::channel(1);
    let service = Router::new().fallback(move || async move {
        let (request, answered) = oneshot::channel();
        let _ = sender.send(request).await;
        let _ = answered.await;
    });
    tokio::spawn(axum::serve(listener, service).into_future());

    let (_, token) = gateway.sign_up(name).await;
    let (_, settings) = gateway.get("/api/v1/me/notifications", Some(&token)).await;
    // Nothing is decrypted, so any valid public key will do.
    let keys = json!({"p256dh": settings["push_key"], "auth": "A".repeat(22)});
    let body = json!({"cid": cid(), "endpoint": endpoint, "keys": keys});
    let (status, error) = gateway.send("PUT", "/api/v1/me/push", &token, &body).await;
    assert_eq!(status, 204, "{error}");
    requests
}

/// Runs on one thread, so that no replica catches up between counting a query and answering it.
#[tokio::test]
async fn keeps_a_notification_whose_message_a_lagging_replica_lacks() {
    let cluster = FakeCluster::start().await;
    let mut options = cluster.options();
    options.outgoing_networks = vec!["127.0.0.1".to_owned()];
    let gateway = Gateway::start(options).await;
    let (author, _) = gateway.sign_up("olga").await;
    let mut ann = subscribe(&gateway, "ann").await;
    let mut witness = subscribe(&gateway, "wes").await;
    cluster.post(author, GENERAL, "@ann first");
    let first = timeout(SOON, ann.recv()).await.unwrap();

    // The gateway finds the second message by a query, before its log stream delivers it.
    let lagging = Arc::new(Mutex::new(cluster.state.lock().unwrap().replayed()));
    for node in 1..=3 {
        cluster.fault(node, |faults| faults.tail_stalls = true);
    }
    cluster.post(author, GENERAL, "@ann @wes second");
    cluster.break_tails();
    let _found = timeout(SOON, witness.recv()).await.unwrap();

    // Ann's notification has waited, so the gateway checks it again. Whichever replica it asks lags.
    for node in 1..=3 {
        cluster.fault(node, |faults| faults.state = Arc::clone(&lagging));
    }
    let mut traffic = cluster.traffic.subscribe();
    let before = traffic.borrow().notification_checks;
    drop(first);
    let checked = traffic.wait_for(|all| all.notification_checks > before);
    timeout(SOON, checked).await.unwrap().unwrap();

    for node in 1..=3 {
        cluster.fault(node, |faults| {
            faults.state = Arc::clone(&cluster.state);
            faults.tail_stalls = false;
        });
    }
    let second = timeout(SOON, ann.recv()).await;
    assert!(second.is_ok(), "the second notification was dropped");
}
