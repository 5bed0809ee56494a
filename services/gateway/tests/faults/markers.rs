//! Read markers wait for the next command, and keep their meaning.

use std::sync::Arc;

use machine::UserId;
use serde_json::{Value, json};

use crate::client::{Client, GENERAL, Gateway, cid, start};
use crate::fake_cluster::FakeCluster;

/// Bob, who has received three messages. The last has the `seq` `head`.
struct Reader {
    cluster: Arc<FakeCluster>,
    gateway: Gateway,
    /// The id and the token of their author.
    alice: (u64, String),
    bob: Client,
    head: u64,
}

impl Reader {
    async fn start() -> Self {
        Self::with("markers=wait").await
    }

    async fn with(query: &str) -> Self {
        let (cluster, gateway) = start().await;
        let alice = gateway.sign_up("alice").await;
        let (user, token) = gateway.sign_up("bob").await;
        let mut bob = Client::new(user, token);
        bob.open_with(&gateway, query).await;
        let begin = json!({"t": "start", "useq": 0, "min_slot": 0, "rooms": {}});
        bob.write(begin).await;
        bob.wait_for(|frame| frame["t"] == "ready").await;
        let [.., head] =
            ["one", "two", "@bob three"].map(|text| cluster.post(alice.0, GENERAL, text));
        bob.read_to(GENERAL, head).await;
        Self {
            cluster,
            gateway,
            alice,
            bob,
            head,
        }
    }

    /// Sends a marker, and waits until the gateway has received it. Returns its frame.
    async fn read(&mut self, seq: u64) -> Value {
        let frame = json!({"t": "read", "cid": cid(), "room": GENERAL, "seq": seq});
        self.bob.write(frame.clone()).await;
        self.bob.write(json!({"t": "ping", "n": 1})).await;
        self.bob.wait_for(|frame| frame["t"] == "pong").await;
        frame
    }

    async fn answer(&mut self, request: &Value) -> Value {
        self.bob.answer(request["cid"].as_str().unwrap()).await
    }

    /// Bob's marker in the state.
    fn stored(&self) -> u64 {
        let user = UserId(self.bob.user);
        let state = self.cluster.read(|reader| reader.user_state(user)).unwrap();
        let mut rooms = state.rooms.iter();
        rooms.find(|room| room.room == GENERAL).unwrap().read_seq
    }

    /// Posts as Bob. Returns how many slots came between `before` and the message: the fake replicas
    /// give each command its own.
    async fn slots_since(&mut self, before: u64) -> u64 {
        let cid = cid();
        self.bob.send(GENERAL, &cid, "thanks").await;
        self.bob.answer(&cid).await["slot"].as_u64().unwrap() - before - 1
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn commits_only_the_highest_marker_and_answers_all() {
    let mut reader = Reader::start().await;
    let (head, before) = (reader.head, reader.cluster.slot());
    let mut requests = Vec::new();
    for seq in [head - 2, head, head - 1] {
        requests.push(reader.read(seq).await);
    }
    for request in &requests {
        let done = reader.answer(request).await;
        assert_eq!(
            (&done["t"], &done["slot"]),
            (&json!("done"), &json!(before + 1))
        );
        assert_eq!(reader.stored(), head);
    }
    assert_eq!(reader.cluster.slot(), before + 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn lets_no_marker_overtake_marking_as_unread() {
    let mut reader = Reader::start().await;
    let head = reader.head;
    reader.read(head).await;
    let unread =
        json!({"t": "read", "cid": cid(), "room": GENERAL, "seq": head - 1, "unread": true});
    reader.bob.write(unread.clone()).await;
    reader.answer(&unread).await;
    reader.slots_since(0).await;
    assert_eq!(reader.stored(), head - 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn shows_users_their_own_waiting_markers() {
    let mut reader = Reader::start().await;
    let (head, token) = (reader.head, reader.bob.token.clone());
    reader.read(head - 2).await;
    let (_, unread) = reader.gateway.get("/api/v1/unread", Some(&token)).await;
    assert_eq!(unread["rooms"][0]["unread"], 2);
    reader.read(head - 1).await;
    let mut other_device = Client::new(reader.bob.user, token.clone());
    let ready = other_device.connect(&reader.gateway).await;
    assert_eq!(ready["rooms"][0]["read"], head - 1);
    let mentions = async |gateway: &Gateway| {
        let (_, answer) = gateway.get("/api/v1/mentions", Some(&token)).await;
        answer.to_string().contains(r#""unread":true"#)
    };
    assert!(mentions(&reader.gateway).await);
    reader.read(head).await;
    assert!(!mentions(&reader.gateway).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn holds_no_marker_of_a_client_with_default_options() {
    let mut reader = Reader::with("").await;
    let (head, before) = (reader.head, reader.cluster.slot());
    reader.read(head - 1).await;
    reader.read(head).await;
    assert_eq!(reader.slots_since(before).await, 2);
}

/// Two markers that wait together would take one slot.
#[tokio::test(flavor = "multi_thread")]
async fn holds_no_marker_of_a_user_who_is_away() {
    let mut reader = Reader::start().await;
    let (head, before) = (reader.head, reader.cluster.slot());
    reader.read(head - 2).await;
    reader.bob.write(json!({"t": "away", "away": true})).await;
    reader.read(head - 1).await;
    reader.read(head).await;
    assert_eq!(reader.slots_since(before).await, 3);
}

#[tokio::test(flavor = "multi_thread")]
async fn submits_a_marker_that_its_client_repeats() {
    let mut reader = Reader::start().await;
    let (head, before) = (reader.head, reader.cluster.slot());
    let request = reader.read(head - 1).await;
    reader.bob.write(request).await;
    reader.read(head).await;
    assert!(reader.slots_since(before).await >= 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn marks_no_later_message_by_a_marker_above_the_head() {
    let mut reader = Reader::start().await;
    let head = reader.head;
    reader.read(head + 100).await;
    let mut alice = Client::new(reader.alice.0, reader.alice.1.clone());
    alice.connect(&reader.gateway).await;
    alice.send(GENERAL, &cid(), "later").await;
    alice.read_to(GENERAL, head + 1).await;
    reader.slots_since(0).await;
    assert_eq!(reader.stored(), head);
}

#[tokio::test(flavor = "multi_thread")]
async fn commits_the_markers_of_open_and_closed_sockets_before_it_stops() {
    for is_closed in [false, true] {
        let mut reader = Reader::start().await;
        let request = reader.read(reader.head).await;
        if is_closed {
            reader.bob.socket = None;
        }
        reader.gateway.stop.cancel();
        if !is_closed {
            assert_eq!(reader.answer(&request).await["t"], "done");
        }
        (&mut reader.gateway.task).await.unwrap().unwrap();
        assert_eq!(reader.stored(), reader.head);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn refuses_a_marker_without_a_quorum_but_still_reads() {
    let mut reader = Reader::start().await;
    reader.cluster.set_quorum(false);
    let request = reader.read(reader.head).await;
    let token = Some(reader.bob.token.as_str());
    let (status, unread) = reader.gateway.get("/api/v1/unread", token).await;
    assert_eq!((status, &unread["rooms"][0]["unread"]), (200, &json!(3)));
    assert_eq!(reader.answer(&request).await["code"], "no_quorum");
}
