//! Busy replicas, and many users behind one IP address.

use std::pin::pin;
use std::time::Duration;

use futures_util::StreamExt as _;
use futures_util::stream::FuturesUnordered;
use gateway::config::Options;
use serde_json::json;

use crate::client::{Client, GENERAL, Gateway, cid, start};
use crate::fake_cluster::{FakeCluster, Held};

#[tokio::test(flavor = "multi_thread")]
async fn does_not_repeat_a_read_that_a_busy_replica_is_working_on() {
    let (cluster, gateway) = start().await;
    let (_, token) = gateway.sign_up("alice").await;
    cluster.held.send_replace(Held::History);
    let release = async {
        cluster.wait_until_held().await;
        // Longer than `READ_ATTEMPT_TIMEOUT`.
        tokio::time::sleep(Duration::from_secs(1)).await;
        cluster.held.send_replace(Held::Nothing);
    };
    let ((status, _), ()) =
        tokio::join!(gateway.get("/api/v1/rooms/1/events", Some(&token)), release);
    assert_eq!((status, cluster.traffic.borrow().held_answers), (200, 1));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn rejects_excess_reads_and_leaves_connections_for_sockets() {
    const HISTORY: &str = "/api/v1/rooms/1/events";
    let cluster = FakeCluster::start().await;
    let gateway = Gateway::start(Options {
        connections: 240,
        ..cluster.options()
    })
    .await;
    let mut accounts = Vec::new();
    for number in 0..26 {
        let (user, token) = gateway.sign_up(&format!("user{number}")).await;
        assert_eq!(gateway.get("/api/v1/me", Some(&token)).await.0, 200);
        accounts.push((user, token));
    }
    let (user, token) = accounts.pop().unwrap();
    cluster.held.send_replace(Held::History);
    // More reads than connections. `get` panics if its connection is dropped.
    let (mut reads, mut errors) = (FuturesUnordered::new(), Vec::new());
    for token in accounts.iter().flat_map(|(_, token)| [token.as_str(); 12]) {
        reads.push(gateway.get(HISTORY, Some(token)));
        // Keeps pace with the gateway.
        let mut probe = pin!(gateway.get("/health/live", None));
        loop {
            tokio::select! {
                Some((status, body)) = reads.next() => {
                    assert_eq!(status, 503, "{body}");
                    errors.push(body["error"].clone());
                }
                _ = &mut probe => break,
            }
        }
    }
    // The others are held reads that have timed out.
    errors.retain(|error| error["reason"] != "replicas_unavailable");
    // Only an account's later rejections have longer retry times.
    let retry_ms = errors.iter().map(|error| error["retry_ms"].as_u64());
    assert!((1000..4000).contains(&retry_ms.min().flatten().unwrap()));
    for error in errors {
        assert_eq!(error["code"], "overloaded");
        assert!((1000..20_000).contains(&error["retry_ms"].as_u64().unwrap()));
    }

    let mut quiet = Client::new(user, token.clone());
    quiet.connect(&gateway).await;
    quiet.send(GENERAL, &cid(), "still here").await;
    quiet.wait_for(|frame| frame["t"] == "ack").await;
    drop(reads);
    cluster.held.send_replace(Held::Nothing);
    assert_eq!(gateway.get(HISTORY, Some(&token)).await.0, 200);
}

#[tokio::test(flavor = "multi_thread")]
async fn counts_signed_in_traffic_for_the_account() {
    let cluster = FakeCluster::start().await;
    let other = Gateway::start(cluster.options()).await;
    let gateway = Gateway::start(Options {
        connections_per_address: 4,
        requests_per_second_address: 1,
        ..cluster.options()
    })
    .await;
    let mut office = Vec::new();
    for number in 0..8 {
        let (user, token) = other.sign_up(&format!("user{number}")).await;
        assert_eq!(gateway.get("/api/v1/me", Some(&token)).await.0, 200);
        let mut client = Client::new(user, token);
        client.connect(&gateway).await;
        office.push(client);
    }
    for token in [&office[0].token, &"x".repeat(43)] {
        let mut sent = 0;
        while gateway.get("/api/v1/me", Some(token)).await.0 != 429 {
            sent += 1;
            assert!(sent < 50, "no limit");
        }
        assert_eq!(
            gateway.get("/api/v1/me", Some(&office[1].token)).await.0,
            200
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lazy_start_replays_only_the_open_room() {
    let (cluster, gateway) = start().await;
    let (user, token) = gateway.sign_up("alice").await;
    for focus in [Some(GENERAL), None] {
        let head = cluster.post(user, GENERAL, "old");
        let mut alice = Client::new(user, token.clone());
        alice.open(&gateway).await;
        alice.write(json!({"t": "start", "useq": 0, "min_slot": cluster.slot(), "rooms": {}, "lazy": true, "focus": focus})).await;
        let ready = alice.wait_for(|frame| frame["t"] == "ready").await;
        assert!(ready["rooms"][0]["last_ms"].is_u64());
        let first = alice.wait_for(|frame| frame["room"] == GENERAL).await;
        match focus {
            Some(_) => assert_eq!(first["ev"]["seq"], 1),
            None => assert_eq!(
                first,
                json!({"t": "gap", "room": GENERAL, "from": 1, "to": head})
            ),
        }
        alice.send(GENERAL, &cid(), "new").await;
        alice.wait_for(|frame| frame["ev"]["seq"] == head + 1).await;
    }
}
