//! Room events of a kind that only the next release knows.

use proto::v1::{SetTopic, command};
use serde_json::{Value, json};

use crate::client::{Client, GENERAL, cid, start};
use crate::fake_cluster::{FakeCluster, NEW_KIND};

fn add_new_kind(cluster: &FakeCluster, author: u64, client_json: &str) {
    let topic = SetTopic {
        room: GENERAL,
        topic: format!("{NEW_KIND}{client_json}"),
    };
    cluster.apply(author, command::Body::SetTopic(topic));
}

#[tokio::test(flavor = "multi_thread")]
async fn delivers_them_in_order_live_in_a_replay_and_in_history() {
    let (cluster, gateway) = start().await;
    let mut alice = gateway.person("alice").await;
    let (bob, _) = gateway.sign_up("bob").await;
    let first = cluster.post(bob, GENERAL, "before");
    let task = r#"{"kind":"task_done","of":3,"task":{"title":"Pack"},"seq":1,"author":7}"#;
    for client_json in [task, "", "[1]", r#"{"kind":7,"secret":1}"#] {
        add_new_kind(&cluster, alice.user, client_json);
    }
    let last = cluster.post(bob, GENERAL, "after");

    // The client fails if an event is missing or repeated.
    alice.read_to(GENERAL, last).await;
    let since_first = |client: &Client| -> Vec<Value> {
        let events = client.events[&GENERAL].range(first..);
        events.map(|(_, event)| event.clone()).collect()
    };
    let live = since_first(&alice);
    let with_envelope = |index: usize, mut fields: Value| {
        fields["seq"] = json!(first + index as u64);
        fields["author"] = json!({"id": alice.user, "name": "alice"});
        fields["slot"] = json!(live[index]["slot"].as_u64().unwrap());
        fields["ts"] = json!(live[index]["ts"].as_u64().unwrap());
        fields
    };
    let task = json!({"kind": "task_done", "of": 3, "task": {"title": "Pack"}});
    assert_eq!(live[1], with_envelope(1, task));
    for (index, event) in live.iter().enumerate().take(5).skip(2) {
        assert_eq!(*event, with_envelope(index, json!({"kind": "unknown"})));
    }

    let mut second_device = Client::new(alice.user, alice.token.clone());
    let ready = second_device.connect(&gateway).await;
    second_device.live(GENERAL).await;
    assert_eq!(since_first(&second_device), live);
    let rooms = ready["rooms"].as_array().unwrap();
    let general = rooms.iter().find(|room| room["id"] == GENERAL).unwrap();
    assert_eq!(general["unread"], 2);

    let path = format!("/api/v1/rooms/{GENERAL}/events?after={}", first - 1);
    let (status, page) = gateway.get(&path, Some(&alice.token)).await;
    assert_eq!((status, &page["events"]), (200, &json!(live)));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_assistant_gets_the_news_around_them() {
    let (cluster, gateway) = start().await;
    let (_, session) = gateway.sign_up("alice").await;
    let request = json!({"cid": cid(), "name": "mcp", "secret": "s".repeat(32), "scope": "read"});
    let (_, created) = gateway
        .send("POST", "/api/v1/me/tokens", &session, &request)
        .await;
    let token = created["token"].as_str().unwrap();
    let (bob, _) = gateway.sign_up("bob").await;
    let news = async |arguments: Value| {
        let params = json!({"name": "news", "arguments": arguments});
        let call = json!({"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": params});
        let (_, answer) = gateway.send("POST", "/mcp", token, &call).await;
        assert_ne!(answer["result"]["isError"], true, "{answer}");
        answer["result"]["structuredContent"].clone()
    };
    let position = news(json!({})).await["next"].clone();
    add_new_kind(&cluster, bob, r#"{"kind":"task_done"}"#);
    cluster.post(bob, GENERAL, "after");
    let found = news(json!({"after": position})).await;
    assert_eq!(found["events"].as_array().map(Vec::len), Some(1), "{found}");
    assert_eq!(found["events"][0]["body"], "after");
}
