//! What the people of a fixture do: rooms, messages, roles and invitations.

use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use serde_json::json;
use tokio::time::sleep;
use uuid::Uuid;
use wire::{Account, ask};

use super::SOON;
use crate::client::GENERAL;
use crate::{Client, Reply};

/// The people of a fixture, and the password that the first two have.
pub(super) const NAMES: [&str; 3] = ["Anna", "Ben", "Carla"];
pub(super) const PASSWORD: &str = "a password of a fixture";

pub(super) async fn arrive(
    base: &str,
    name: &str,
    password: Option<&str>,
) -> Result<(Client, Account)> {
    let bases = [base.to_owned()];
    let account = match password {
        Some(password) => Account::sign_up_with(&bases, name, password, SOON).await?,
        None => Account::sign_up(&bases, name, SOON).await?,
    };
    let mut client = Client::with(base, account.clone());
    client.connect().await?;
    Ok((client, account))
}

/// What the people do; returns the rooms that each of them is in.
pub(super) async fn live(people: &mut [(Client, Account)]) -> Result<[Vec<u64>; 3]> {
    let [(anna, _), (ben, _), (carla, _)] = people else {
        bail!("a fixture has three people");
    };
    talk(anna, ben, carla).await?;
    let plans = anna.create_room("plans").await?;
    ben.join(plans).await?;
    said(ben, plans, "in a room of its own").await?;
    anna.change(json!({"t": "topic", "room": plans, "topic": "What comes next"}))
        .await?;
    anna.change(json!({"t": "rename", "room": plans, "name": "later"}))
        .await?;
    anna.change(json!({"t": "wish", "room": plans, "level": "all", "favourite": true}))
        .await?;
    let old = anna.create_room("old").await?;
    said(anna, old, "the last word").await?;
    anna.change(json!({"t": "archive", "room": old, "archived": true}))
        .await?;
    let made = ben
        .change(json!({"t": "create", "name": "secret", "private": true}))
        .await?;
    let secret = made["room"].as_u64().context("a private room")?;
    ben.change(json!({"t": "invite", "room": secret, "user": carla.user}))
        .await?;
    said(carla, secret, "nobody else hears this").await?;
    let made = carla
        .change(json!({"t": "direct", "people": [anna.user]}))
        .await?;
    let direct = made["room"].as_u64().context("a direct room")?;
    said(carla, direct, "between the two of us").await?;
    Ok([
        vec![GENERAL, plans, old, direct],
        vec![GENERAL, plans, secret],
        vec![GENERAL, secret, direct],
    ])
}

/// What only the log of one replica has, not its state: roles, invitations, sessions, a member who
/// was removed, an account that is not active, and a message in a room of its own, which it returns.
pub(super) async fn live_on(base: &str, people: &mut [(Client, Account)]) -> Result<u64> {
    let [(anna, owner), (ben, _), (carla, _)] = people else {
        bail!("a fixture has three people");
    };
    let made = anna
        .change(json!({"t": "create", "name": "team", "private": true}))
        .await?;
    let team = made["room"].as_u64().context("a private room")?;
    for user in [ben.user, carla.user] {
        anna.change(json!({"t": "invite", "room": team, "user": user}))
            .await?;
    }
    anna.change(json!({"t": "remove", "room": team, "user": carla.user}))
        .await?;
    said(ben, team, "at the end of the log").await?;
    ask(
        base,
        &owner.token,
        "PATCH",
        &format!("people/{}", ben.user),
        json!({"role": "moderator"}),
    )
    .await?;
    ask(base, &owner.token, "PATCH", "me", {
        json!({"status": {"emoji": "🌴", "text": "On holiday", "until_ms": 0}})
    })
    .await?;
    let secret = "invitation".repeat(4);
    let invitation = json!({"secret": secret, "uses": 3, "role": "guest", "room": team});
    ask(base, &owner.token, "POST", "invitations", invitation).await?;
    Account::sign_in(&[base.to_owned()], NAMES[0], PASSWORD, SOON).await?;
    let gone = Account::sign_up(&[base.to_owned()], "Dora", SOON).await?;
    ask(
        base,
        &owner.token,
        "PATCH",
        &format!("people/{}", gone.user),
        json!({"active": false}),
    )
    .await?;
    Ok(team)
}

/// In the first room: messages, and everything that can become of one.
async fn talk(anna: &mut Client, ben: &mut Client, carla: &mut Client) -> Result<()> {
    for number in 0..10 {
        said(anna, GENERAL, &format!("Anna's number {number}")).await?;
        said(ben, GENERAL, &format!("Ben's number {number} 🙂 äöü")).await?;
    }
    let first = said(anna, GENERAL, "@Ben, have you read this?").await?;
    let cid = Uuid::now_v7();
    let reply = json!({"t": "send", "cid": cid, "room": GENERAL, "body": "yes", "reply_to": first});
    // One person may send only so much at once.
    while let Reply::Err { code, temporary } = ben.request(reply.clone(), cid, SOON).await? {
        ensure!(temporary, "a reply: {code}");
        sleep(Duration::from_millis(100)).await;
    }
    let wrong = said(carla, GENERAL, "a mistke").await?;
    carla
        .change(json!({"t": "edit", "room": GENERAL, "seq": wrong, "body": "a mistake"}))
        .await?;
    let gone = said(carla, GENERAL, "better not said").await?;
    carla
        .change(json!({"t": "delete", "room": GENERAL, "seq": gone}))
        .await?;
    let rude = said(carla, GENERAL, "something rude").await?;
    anna.change(json!({"t": "take_away", "room": GENERAL, "seq": rude}))
        .await?;
    for person in [&mut *ben, carla] {
        person
            .change(json!({"t": "react", "room": GENERAL, "seq": first, "emoji": "👍", "on": true}))
            .await?;
    }
    ben.change(json!({"t": "pin", "room": GENERAL, "seq": first, "on": true}))
        .await?;
    ben.change(json!({"t": "read", "room": GENERAL, "seq": first}))
        .await?;
    Ok(())
}

pub(super) async fn said(client: &mut Client, room: u64, body: &str) -> Result<u64> {
    match client.send_until_acked(room, body, SOON).await? {
        Reply::Ack { seq, .. } => Ok(seq),
        Reply::Err { code, .. } => bail!("{body}: {code}"),
    }
}
