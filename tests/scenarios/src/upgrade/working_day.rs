//! What a fixture stores of profiles, groups, the team's settings, threads and the list "Later".

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use anyhow::{Context as _, Result, ensure};
use serde_json::json;
use tokio::time::{Instant, sleep};
use uuid::Uuid;
use wire::{Account, ask};

use super::SOON;
use crate::Client;
use crate::client::GENERAL;

/// The year 2100: what waits in a fixture must not fire in a later test.
const FAR_MS: u64 = 4_102_444_800_000;
/// Enough to delete the thread of a scheduled reply before it is due.
const SCHEDULED_IN: Duration = Duration::from_secs(3);

pub(super) async fn add(base: &str, people: &[(Client, Account)]) -> Result<()> {
    let (owner, (ben_client, ben)) = (&people[0].1, &people[1]);
    let profile = json!({"title": "Designer", "pronouns": "he/him", "time_zone": "Europe/Berlin"});
    ask(base, &ben.token, "PATCH", "me", profile).await?;
    let group = json!({"name": "design", "description": "Who draws", "members": [ben.user]});
    let group = ask(base, &owner.token, "POST", "groups", group).await?;
    let controls = json!({"restrict_mentions": true, "exempt": [ben.user], "group": group["id"]});
    ask(base, &owner.token, "PATCH", "rooms/1/controls", controls).await?;
    let team = json!({"default_rooms": [GENERAL], "call_url": "https://meet.example.org/{room}"});
    ask(base, &owner.token, "PATCH", "team", team).await?;
    let secret = Uuid::now_v7().simple().to_string();
    let terms = json!({"secret": secret, "role": "member", "max_uses": 0, "until_ms": FAR_MS});
    ask(base, &owner.token, "POST", "invitations", terms).await?;

    // Ben follows this thread and has not read its reply.
    let root = post(base, owner, json!({"body": "@design, a new logo?"})).await?;
    post(base, owner, json!({"body": "A blue one", "reply_to": root})).await?;
    let broadcast = json!({"body": "@here, or red", "reply_to": root, "also_in_room": true});
    post(base, owner, broadcast).await?;

    let save = ben_client.http("PUT", &format!("later/saved/{GENERAL}/{root}"))?;
    save.send().await?.error_for_status()?;
    let cancelled = json!({"at_ms": FAR_MS, "text": "Cancelled"});
    ask(base, &ben.token, "POST", "reminders", cancelled).await?;
    let id = ben_client.get("/api/v1/reminders").await?["reminders"][0]["id"].take();
    let path = format!("reminders/{}", id.as_str().context("a reminder")?);
    ask(base, &ben.token, "DELETE", &path, json!({})).await?;
    let reminder = json!({"at_ms": FAR_MS, "room": GENERAL, "seq": root});
    ask(base, &ben.token, "POST", "later/reminders", reminder).await?;
    let sections = json!({"sections": [{"name": "Work", "rooms": [GENERAL]}]});
    ask(base, &ben.token, "PUT", "me/sections", sections).await?;
    let language = json!({"language": "en-GB"});
    ask(base, &ben.token, "PUT", "me/language", language).await?;
    fail_to_send_later(base, ben, ben_client).await
}

/// The owner renames a room and makes Ben its second manager, and `stranger` becomes a guest with an end date.
pub(super) async fn manage(base: &str, people: &[(Client, Account)], stranger: u64) -> Result<()> {
    let (owner, ben) = (&people[0].1.token, people[1].1.user);
    let room = ask(base, owner, "POST", "rooms", json!({"name": "cellar"})).await?["room"].take();
    for (method, path, body) in [
        (
            "PUT",
            format!("rooms/{room}/name"),
            json!({"name": "attic"}),
        ),
        (
            "POST",
            format!("rooms/{room}/add-people"),
            json!({"people": [ben]}),
        ),
        (
            "PUT",
            format!("rooms/{room}/managers/{ben}"),
            json!({"manager": true}),
        ),
        (
            "PATCH",
            format!("people/{stranger}"),
            json!({"role": "guest"}),
        ),
        (
            "PATCH",
            format!("people/{stranger}"),
            json!({"until_ms": FAR_MS}),
        ),
    ] {
        ask(base, owner, method, &path, body).await?;
    }
    Ok(())
}

/// The owner posts a poll, and Ben votes in it.
pub(super) async fn vote(base: &str, people: &[(Client, Account)]) -> Result<()> {
    let (owner, ben) = (&people[0].1, &people[1].1);
    let poll = json!({"question": "Lunch?", "options": ["Pizza", "Ramen"], "anonymous": true});
    let posted = ask(base, &owner.token, "POST", "rooms/1/polls", poll).await?;
    let path = format!("rooms/1/messages/{}/poll/vote", posted["seq"]);
    ask(base, &ben.token, "PUT", &path, json!({"choices": [1]})).await?;
    Ok(())
}

/// The owner starts a huddle. It is still running when the cluster stops.
pub(super) async fn start_huddle(base: &str, people: &[(Client, Account)]) -> Result<()> {
    let owner = &people[0].1;
    ask(base, &owner.token, "POST", "rooms/1/huddle", json!({})).await?;
    Ok(())
}

/// Ben blocks `stranger` and hides their conversation, and the owner puts Ben under legal hold, which keeps the
/// message that he then deletes.
pub(super) async fn restrict(
    base: &str,
    people: &[(Client, Account)],
    stranger: u64,
) -> Result<()> {
    let (owner, ben) = (&people[0].1, &people[1].1);
    let mut socket = Client::with(base, ben.clone());
    socket.connect().await?;
    let direct = json!({"t": "direct", "people": [stranger]});
    let room = socket.change(direct).await?["room"].take();
    for (token, path, field) in [
        (&ben.token, format!("rooms/{room}/hidden"), "hidden"),
        (&ben.token, format!("me/blocked/{stranger}"), "blocked"),
        (
            &owner.token,
            format!("legal-holds/people/{}", ben.user),
            "hold",
        ),
    ] {
        ask(base, token, "PUT", &path, json!({field: true})).await?;
    }
    let seq = post(base, ben, json!({"body": "A regrettable remark"})).await?;
    socket
        .change(json!({"t": "delete", "room": 1, "seq": seq}))
        .await?;
    Ok(())
}

async fn post(base: &str, author: &Account, message: serde_json::Value) -> Result<u64> {
    let posted = ask(base, &author.token, "POST", "rooms/1/messages", message).await?;
    posted["seq"].as_u64().context("a seq")
}

/// A message can be scheduled at most a year ahead, so only a failed one stays in a fixture for ever.
async fn fail_to_send_later(base: &str, author: &Account, reader: &Client) -> Result<()> {
    let root = post(base, author, json!({"body": "A thread that ends"})).await?;
    let at_ms = (SystemTime::now() + SCHEDULED_IN).duration_since(UNIX_EPOCH)?;
    let at_ms = u64::try_from(at_ms.as_millis())?;
    let reply = json!({"at_ms": at_ms, "room": GENERAL, "body": "Too late", "reply_to": root});
    ask(base, &author.token, "POST", "later/scheduled", reply).await?;
    let mut socket = Client::with(base, author.clone());
    socket.connect().await?;
    let react = json!({"t": "react", "room": GENERAL, "seq": root, "emoji": "👋", "on": true});
    socket.change(react).await?;
    let delete = json!({"t": "delete", "room": GENERAL, "seq": root});
    socket.change(delete).await?;

    let deadline = Instant::now() + SOON;
    while reader.get("/api/v1/later").await?["scheduled"][0]["failed"].is_null() {
        ensure!(
            Instant::now() < deadline,
            "the scheduled reply has not failed"
        );
        sleep(Duration::from_millis(100)).await;
    }
    Ok(())
}
