//! A gateway of today with replicas of a release, as during a rolling upgrade.

use std::time::Duration;

use serde_json::{Value, json};

use crate::client::{GENERAL, Gateway, SOON, cid, start};
use crate::fake_cluster::FakeCluster;

#[tokio::test(flavor = "multi_thread")]
async fn refuses_new_commands_until_all_voters_know_them_and_delays_no_other() {
    // The first replica leads: it is too old itself, or knows that a voter is.
    for released in [1..=3, 3..=3] {
        let cluster = FakeCluster::start().await;
        let set_released = |is_release| {
            for node in released.clone() {
                cluster.fault(node, |faults| faults.is_release = is_release);
            }
        };
        let mut options = cluster.options();
        options.smtp_url = "smtp://127.0.0.1:1".to_owned();
        options.mail_from = "chat@example.org".to_owned();
        options.public_url = "https://chat.example.org/".to_owned();
        let (_, token) = Gateway::start(cluster.options())
            .await
            .sign_up("alice")
            .await;
        set_released(true);
        let gateway = Gateway::start(options).await;
        let post = async |path: &str, mut body: Value| {
            body["cid"] = json!(cid());
            gateway
                .send("POST", &format!("/api/v1/{path}"), &token, &body)
                .await
        };
        let at_ms = ops::clock::now_ms() + 3_600_000;
        let later = json!({"room": GENERAL, "body": "later", "at_ms": at_ms});
        let messages = format!("rooms/{GENERAL}/messages");
        let (mail, scheduled, posted) = tokio::join!(
            post("jobs/test-mail", json!({"email": "alice@example.org"})),
            post("later/scheduled", later),
            post(&messages, json!({"body": "now"})),
        );
        assert_eq!(posted.0, 201, "{}", posted.1);
        for (status, body) in [mail, scheduled] {
            assert_eq!(
                (status, &body["error"]["temporary"]),
                (503, &json!(true)),
                "{body}"
            );
            assert!(body.to_string().contains("finish the upgrade"), "{body}");
        }

        set_released(false);
        let accepted = async {
            while post("groups", json!({"name": "design"})).await.0 != 201 {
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
        cluster.fault(node, |faults| faults.is_release = true);
    }
    for path in ["/api/v1/jobs", "/api/v1/later"] {
        let (status, body) = gateway.get(path, Some(&token)).await;
        assert_eq!(status, 500, "{body}");
        assert!(body.to_string().contains("finish the upgrade"), "{body}");
    }
}
