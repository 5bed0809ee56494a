//! The frame `changed`, by which open pages learn of changes of people, groups and settings.

use anyhow::Result;
use scenarios::client::GENERAL;
use serde_json::{Value, json};
use tokio::time::timeout;
use wire::{Account, Socket};

use super::support::chat::Chat;
use super::support::user::{User, assert_fields};
use super::support::wait::TIMEOUT;

async fn start_with(chat: &Chat, user: &User, start: Value) -> Result<Socket> {
    let account = Account {
        user: user.id,
        token: user.token.clone(),
    };
    let mut socket = Socket::open(&chat.gateway.url, &account).await?;
    socket.write(start.to_string().into()).await?;
    Ok(socket)
}

async fn open(chat: &Chat, user: &User, changes: bool) -> Result<Socket> {
    let start = json!({"t": "start", "useq": 0, "min_slot": 0, "rooms": {}, "changes": changes});
    let mut socket = start_with(chat, user, start).await?;
    changes_until(&mut socket, |frame| frame["t"] == "ready").await?;
    Ok(socket)
}

/// The `changed` frames up to and including the first frame for which `is_last` holds.
async fn changes_until(
    socket: &mut Socket,
    is_last: impl Fn(&Value) -> bool,
) -> Result<Vec<Value>> {
    let mut changes = Vec::new();
    loop {
        let frame: Value = serde_json::from_str(&timeout(TIMEOUT, socket.next()).await??)?;
        let is_done = is_last(&frame);
        if frame["t"] == "changed" {
            changes.push(frame);
        }
        if is_done {
            return Ok(changes);
        }
    }
}

fn reloads(frame: &Value, kind: &str) -> bool {
    frame["reload"]
        .as_array()
        .is_some_and(|kinds| kinds.contains(&json!(kind)))
}

/// The newest entry of this person in the frames.
fn entry(frames: &[Value], user: &User) -> Option<Value> {
    let people = frames.iter().filter_map(|frame| frame["people"].as_array());
    people
        .flatten()
        .rfind(|person| person["id"] == user.id)
        .cloned()
}

#[tokio::test(flavor = "multi_thread")]
async fn reports_changes_to_those_who_ask_and_may_know() -> Result<()> {
    let chat = Chat::start().await?;
    let owner = &chat.owner;
    let (ann, hidden) = (chat.member("Ann").await?, chat.member("Hidden").await?);
    let visitor = chat.member("Visitor").await?;
    hidden
        .over_socket(json!({"t": "leave", "room": GENERAL}))
        .await?;
    let mut insider = open(&chat, owner, true).await?;
    let mut demoted = open(&chat, &visitor, true).await?;
    let mut released = open(&chat, owner, false).await?;

    chat.change(visitor.id, json!({"role": "guest"})).await?;
    owner
        .expect(201, "POST groups", json!({"name": "design"}))
        .await?;
    for socket in [&mut insider, &mut demoted] {
        let frames = changes_until(socket, |frame| reloads(frame, "groups")).await?;
        assert_eq!(
            entry(&frames, &visitor).unwrap_or_default()["role"],
            "guest"
        );
    }

    ann.expect(204, "PATCH me", json!({"name": "Anna", "title": "Cook"}))
        .await?;
    chat.change(hidden.id, json!({"active": false})).await?;
    let newcomer = chat.member("Newcomer").await?;
    owner
        .expect(
            204,
            "PATCH team",
            json!({"call_url": "https://meet.example.org"}),
        )
        .await?;
    for (socket, sees_everyone) in [(&mut insider, true), (&mut demoted, false)] {
        let frames = changes_until(socket, |frame| reloads(frame, "settings")).await?;
        assert_fields(
            &entry(&frames, &ann).unwrap_or_default(),
            &json!({"name": "Anna", "title": "Cook"}),
        );
        assert!(entry(&frames, &newcomer).is_some(), "{frames:?}");
        let active = entry(&frames, &hidden).map(|person| person["active"].clone());
        assert_eq!(active, sees_everyone.then_some(json!(false)));
        assert!(
            !frames.iter().any(|frame| reloads(frame, "people")),
            "{frames:?}"
        );
    }

    owner.post(GENERAL, "last").await?;
    let frames = changes_until(&mut released, |frame| frame["ev"]["body"] == "last").await?;
    assert!(frames.is_empty(), "{frames:?}");
    Ok(())
}

/// The first `changed` frame of a reconnect.
async fn missed(chat: &Chat, user: &User, since: &Value) -> Result<Value> {
    let start = json!({"t": "start", "useq": 0, "min_slot": 0, "rooms": {}, "changes": true, "changes_since": since});
    let mut socket = start_with(chat, user, start).await?;
    Ok(changes_until(&mut socket, |frame| frame["t"] == "changed")
        .await?
        .remove(0))
}

#[tokio::test(flavor = "multi_thread")]
async fn sends_a_reconnecting_client_only_what_it_has_missed_and_may_see() -> Result<()> {
    let chat = Chat::start().await?;
    let (guest, hidden) = (chat.member("Guest").await?, chat.member("Hidden").await?);
    hidden
        .over_socket(json!({"t": "leave", "room": GENERAL}))
        .await?;
    chat.change(guest.id, json!({"role": "guest"})).await?;
    let first = missed(&chat, &chat.owner, &json!(0)).await?;
    assert_eq!(
        first["reload"],
        json!(["people", "groups", "emoji", "settings"])
    );
    hidden
        .expect(204, "PATCH me", json!({"title": "Cook"}))
        .await?;
    for (user, title) in [(&chat.owner, json!("Cook")), (&guest, Value::Null)] {
        let frame = missed(&chat, user, &first["slot"]).await?;
        assert_eq!(
            (&frame["people"][0]["title"], &frame["reload"]),
            (&title, &Value::Null)
        );
        assert_eq!(
            missed(&chat, user, &frame["slot"]).await?["people"],
            Value::Null
        );
    }
    Ok(())
}

/// The `ready` of a reconnect after `before`. Waits until the first room is live.
async fn reconnect(chat: &Chat, before: &Value, lazy: bool) -> Result<Value> {
    let rooms = before["rooms"].as_array().into_iter().flatten();
    let heads: Value = rooms
        .map(|room| (room["id"].to_string(), room["head"].clone()))
        .collect();
    let start =
        json!({"t": "start", "useq": before["useq"], "min_slot": 0, "rooms": heads, "lazy": lazy});
    let mut socket = start_with(chat, &chat.owner, start).await?;
    let mut ready = Value::Null;
    loop {
        let frame: Value = serde_json::from_str(&timeout(TIMEOUT, socket.next()).await??)?;
        if frame["t"] == "ready" {
            ready = frame;
        } else if frame["t"] == "live" && frame["room"] == GENERAL {
            return Ok(ready);
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn lists_a_room_as_unchanged_until_it_or_the_user_has_an_event() -> Result<()> {
    let chat = Chat::start().await?;
    let other = chat.member("Other").await?;
    let changes = [
        (&other, json!({"t": "leave", "room": GENERAL}), "members"),
        (
            &chat.owner,
            json!({"t": "wish", "room": GENERAL, "level": "all", "favourite": true}),
            "favourite",
        ),
    ];
    for (user, change, field) in changes {
        let first = reconnect(&chat, &json!({"useq": 0}), true).await?;
        let second = reconnect(&chat, &first, true).await?;
        assert_eq!(second["unchanged"], json!([GENERAL]));
        assert_ne!(second["rooms"][0]["id"], GENERAL);
        assert_eq!(
            reconnect(&chat, &first, false).await?["rooms"][0]["id"],
            GENERAL
        );
        user.over_socket(change).await?;
        let third = reconnect(&chat, &first, true).await?;
        assert_eq!(third["unchanged"], Value::Null);
        assert_ne!(third["rooms"][0][field], first["rooms"][0][field]);
    }
    Ok(())
}
