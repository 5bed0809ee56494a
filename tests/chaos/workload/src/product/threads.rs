//! Replies, edits and reactions: each takes effect once, a thread lists exactly its replies,
//! and it counts exactly those after its read marker as unread (claim C5).

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use wire::Account;

use super::Feature;
use super::api::{Api, NO_BODY};
use super::ledger::Ledger;

pub(super) struct Threads {
    api: Api,
    replier: Account,
    room: u64,
    events: Ledger,
    /// The `seq` of each first message, and those of its replies.
    threads: Vec<(u64, Vec<u64>)>,
}

impl Feature for Threads {
    const NAME: &'static str = "threads and edits";

    async fn prepare(api: Api) -> Result<Self> {
        let replier = api.sign_up("Replier").await?;
        let room = api.create_room("threads", &[replier.user]).await?;
        Ok(Self {
            api,
            replier,
            room,
            events: Ledger::default(),
            threads: Vec::new(),
        })
    }

    async fn round(&mut self, number: u64) -> Result<()> {
        let (api, room) = (&self.api, self.room);
        let question = json!({"body": format!("question {number}")});
        let first = api.post(&api.owner.token, room, question).await?;
        self.events.exactly_once(format!("message {first}"));
        let mut replies = Vec::new();
        for _ in 0..=number % 3 {
            let reply = json!({"body": format!("reply {number}"), "reply_to": first});
            let seq = api.post(&self.replier.token, room, reply).await?;
            self.events.exactly_once(format!("reply {seq} to {first}"));
            replies.push(seq);
        }
        let read =
            json!({"t": "read_thread", "room": room, "thread": first, "seq": replies.first()});
        api.change(&api.owner, read).await?;
        self.threads.push((first, replies));

        let text = format!("better question {number}");
        let edit = json!({"t": "edit", "room": room, "seq": first, "body": text});
        api.change(&api.owner, edit).await?;
        self.events.exactly_once(format!("edit of {first}: {text}"));
        let react = json!({"t": "react", "room": room, "seq": first, "emoji": "👍", "on": true});
        api.change(&self.replier, react).await?;
        self.events.exactly_once(format!("reaction to {first}"));
        Ok(())
    }

    async fn judge(&mut self) -> Result<()> {
        let (api, room) = (&self.api, self.room);
        let events = api.events(&api.owner.token, room).await?;
        let found: Vec<String> = events.iter().filter_map(describe).collect();
        self.events.judge(&found)?;
        let slot = api.newest_slot().await?;
        for (first, replies) in &self.threads {
            let route = format!("GET rooms/{room}/messages/{first}/replies?min_slot={slot}");
            let thread = api.succeed(&api.owner.token, &route, NO_BODY).await?;
            let listed = thread["events"].as_array().context("a thread has events")?;
            let listed: Vec<u64> = listed
                .iter()
                .filter_map(|one| one["seq"].as_u64())
                .collect();
            ensure!(
                listed == *replies,
                "the thread of {first} has the replies {listed:?} instead of {replies:?}"
            );
            // The owner began the thread, and has read its first reply.
            let (state, unread) = (&thread["thread"], replies.len().saturating_sub(1));
            ensure!(
                state["read"].as_u64() == replies.first().copied() && state["unread"] == unread,
                "the thread of {first} with the replies {replies:?} is reported as {state}"
            );
        }
        Ok(())
    }
}

/// The entry of an event in the ledger; `None` for changes of the room.
fn describe(event: &Value) -> Option<String> {
    let (seq, of) = (&event["seq"], &event["of"]);
    match event["kind"].as_str()? {
        "message" => Some(match event["reply_to"].as_u64() {
            Some(first) => format!("reply {seq} to {first}"),
            None => format!("message {seq}"),
        }),
        "edited" => Some(format!("edit of {of}: {}", event["body"].as_str()?)),
        "reaction_added" => Some(format!("reaction to {of}")),
        _ => None,
    }
}
