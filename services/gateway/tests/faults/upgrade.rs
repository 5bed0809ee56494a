//! A gateway with replicas of the previous release, as during a rolling upgrade.

use std::time::Duration;

use serde_json::json;

use crate::client::{GENERAL, Gateway, SOON, cid, start};
use crate::fake_cluster::FakeCluster;

#[tokio::test(flavor = "multi_thread")]
async fn refuses_new_commands_until_all_voters_know_them_and_delays_no_other() {
    // The first replica leads: it is too old itself, or knows that a voter is.
    for released in [1..=3, 3..=3] {
        let cluster = FakeCluster::start().await;
        let set_released = |is_release| {
            for node in released.clone() {
                cluster.fault(node, |faults| faults.is_previous_release = is_release);
            }
        };
        let (_, token) = Gateway::start(cluster.options())
            .await
            .sign_up("alice")
            .await;
        set_released(true);
        let gateway = Gateway::start(cluster.options()).await;
        // The download writes an audit entry that the previous release does not know.
        let download = || gateway.get("/api/v1/audit.csv", Some(&token));
        let messages = format!("/api/v1/rooms/{GENERAL}/messages");
        let message = json!({"cid": cid(), "body": "now"});
        let ((status, body), posted) = tokio::join!(
            download(),
            gateway.send("POST", &messages, &token, &message)
        );
        assert_eq!(posted.0, 201, "{}", posted.1);
        assert_eq!(
            (status, &body["error"]["temporary"]),
            (503, &json!(true)),
            "{body}"
        );
        assert!(body.to_string().contains("finish the upgrade"), "{body}");

        set_released(false);
        let accepted = async {
            while download().await.0 != 200 {
                tokio::time::sleep(Duration::from_millis(100)).await;
            }
        };
        tokio::time::timeout(SOON, accepted).await.unwrap();
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn explains_a_read_that_no_replica_knows() {
    let (cluster, gateway) = start().await;
    let (_, token) = gateway.sign_up("alice").await;
    for node in 1..=3 {
        cluster.fault(node, |faults| faults.lacks_queries = true);
    }
    for path in ["/api/v1/jobs", "/api/v1/later"] {
        let (status, body) = gateway.get(path, Some(&token)).await;
        assert_eq!(status, 503, "{body}");
        assert_eq!(body["error"]["reason"], "upgrade_in_progress");
        assert!(body.to_string().contains("finish the upgrade"), "{body}");
    }
}
