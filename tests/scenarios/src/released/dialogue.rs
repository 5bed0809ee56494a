//! Every route and every frame of the first release, used once.

use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use reqwest::Method;
use serde_json::{Value, json};
use tokio::time::sleep;
use uuid::Uuid;

use super::Names;
use super::client::Client;

const GENERAL: u64 = 1;
const PASSWORD: &str = "a released password";

/// Talks to the gateway of a new cluster, and returns the shapes of everything that it answered.
///
/// # Errors
/// When a request is refused that the release granted.
pub(super) async fn hold(base: &str) -> Result<Names> {
    let credentials = |name: &str| json!({"name": name, "password": PASSWORD});
    let mut olga = Client::enter(base, "sign-up", credentials("Olga")).await?;
    let mut paul = Client::enter(base, "sign-up", credentials("Paul")).await?;
    accounts(&mut olga, &mut paul).await?;
    invite(base, &mut olga).await?;
    olga.connect().await?;
    paul.connect().await?;
    let first = messages(&mut olga, &mut paul).await?;
    rooms(&mut olga, &mut paul).await?;
    presence(&mut olga, &mut paul).await?;
    reads(&mut olga, first).await?;
    refusals(&mut olga).await?;
    paul.ask(
        Method::POST,
        "me/deactivate",
        "/api/v1/me/deactivate",
        204,
        Some(json!({"current": "another password"})),
    )
    .await?;
    olga.ask(
        Method::POST,
        "sign-out",
        "/api/v1/sign-out",
        204,
        Some(json!({})),
    )
    .await?;
    let mut names = olga.names;
    for (topic, lines) in paul.names {
        names.entry(topic).or_default().extend(lines);
    }
    Ok(names)
}

async fn accounts(olga: &mut Client, paul: &mut Client) -> Result<()> {
    olga.get("me", "/api/v1/me").await?;
    olga.ask(Method::PATCH, "me", "/api/v1/me", 204, {
        Some(json!({"name": "Olga P", "colour": 3}))
    })
    .await?;
    let again = json!({"name": "olga p", "password": PASSWORD});
    let other = Client::enter(olga.base(), "sign-in", again).await?;
    olga.names.extend(other.names);
    let sessions = olga.get("me/sessions", "/api/v1/me/sessions").await?;
    let sessions = sessions["sessions"].as_array().context("sessions")?;
    let other = sessions
        .iter()
        .find(|session| session["current"] == false)
        .context("the other session")?;
    let path = format!("/api/v1/me/sessions/{}", text(&other["id"]));
    olga.ask(Method::DELETE, "me/sessions/ID", &path, 204, None)
        .await?;
    let changed = json!({"current": PASSWORD, "password": "another password"});
    paul.ask(
        Method::POST,
        "me/password",
        "/api/v1/me/password",
        204,
        Some(changed),
    )
    .await?;
    olga.get("people", "/api/v1/people").await?;
    let person = format!("/api/v1/people/{}", paul.user);
    for change in [json!({"role": "moderator"}), json!({"role": "member"})] {
        olga.ask(Method::PATCH, "people/ID", &person, 204, Some(change))
            .await?;
    }
    olga.get("settings", "/api/v1/settings").await?;
    olga.ask(Method::PATCH, "settings", "/api/v1/settings", 204, {
        Some(json!({"sign_up": "invitation"}))
    })
    .await?;
    Ok(())
}

/// An id in a path: a number or a text.
fn text(id: &Value) -> String {
    id.as_str().map_or_else(|| id.to_string(), str::to_owned)
}

async fn invite(base: &str, olga: &mut Client) -> Result<()> {
    let secret = "i".repeat(40);
    let invitation = json!({"secret": secret, "uses": 2, "role": "guest", "room": GENERAL});
    olga.ask(
        Method::POST,
        "invitations",
        "/api/v1/invitations",
        201,
        Some(invitation),
    )
    .await?;
    let guest = json!({"name": "Gus", "password": PASSWORD, "invitation": secret});
    let gus = Client::enter(base, "sign-up", guest).await?;
    let reset = format!("/api/v1/people/{}/password", gus.user);
    olga.ask(Method::POST, "people/ID/password", &reset, 204, {
        Some(json!({"password": "a new password"}))
    })
    .await?;
    let list = olga.get("invitations", "/api/v1/invitations").await?;
    let path = format!(
        "/api/v1/invitations/{}",
        text(&list["invitations"][0]["id"])
    );
    olga.ask(Method::DELETE, "invitations/ID", &path, 204, None)
        .await?;
    Ok(())
}

/// Returns the `seq` of a message that was answered, edited, pinned and reacted to.
async fn messages(olga: &mut Client, paul: &mut Client) -> Result<u64> {
    let said = |body: &str| json!({"t": "send", "room": GENERAL, "body": body});
    let first = olga.request(said("hello @Paul and @room")).await?;
    let first = first["seq"].as_u64().context("seq")?;
    let mut reply = said("an apple");
    reply["reply_to"] = json!(first);
    paul.request(reply).await?;
    let about = |kind: &str, seq: u64| json!({"t": kind, "room": GENERAL, "seq": seq});
    let mut edit = about("edit", first);
    edit["body"] = json!("hello @Paul");
    olga.request(edit).await?;
    for (kind, on) in [("react", true), ("react", false), ("react", true)] {
        let mut react = about(kind, first);
        (react["emoji"], react["on"]) = (json!("👍"), json!(on));
        paul.request(react).await?;
    }
    for on in [true, false, true] {
        let mut pin = about("pin", first);
        pin["on"] = json!(on);
        olga.request(pin).await?;
    }
    let own = olga.request(said("soon gone")).await?;
    olga.request(about("delete", own["seq"].as_u64().context("seq")?))
        .await?;
    let rude = paul.request(said("rude")).await?;
    olga.request(about("take_away", rude["seq"].as_u64().context("seq")?))
        .await?;
    paul.request(about("read", first)).await?;
    paul.request(said("last")).await?;
    let mut wish = json!({"t": "wish", "room": GENERAL, "level": "all", "favourite": true});
    olga.request(wish.clone()).await?;
    wish["level"] = json!("nothing");
    paul.request(wish).await?;
    Ok(first)
}

async fn rooms(olga: &mut Client, paul: &mut Client) -> Result<()> {
    let made = |done: &Value| done["room"].as_u64().context("room");
    let plans = made(
        &olga
            .request(json!({"t": "create", "name": "plans"}))
            .await?,
    )?;
    let secret = json!({"t": "create", "name": "secret", "private": true});
    let secret = made(&olga.request(secret).await?)?;
    olga.request(json!({"t": "direct", "people": [paul.user]}))
        .await?;
    paul.request(json!({"t": "join", "room": plans})).await?;
    let leave = paul.request(json!({"t": "leave", "room": plans})).await?;
    ensure!(leave["slot"].is_u64(), "{leave}");
    for (kind, room) in [("invite", secret), ("remove", secret), ("invite", plans)] {
        olga.request(json!({"t": kind, "room": room, "user": paul.user}))
            .await?;
    }
    // Events come by another stream of the gateway than answers, and can be later.
    paul.until(|frame| frame["t"] == "uev" && frame["left"] == secret)
        .await?;
    olga.request(json!({"t": "rename", "room": plans, "name": "later"}))
        .await?;
    olga.request(json!({"t": "topic", "room": plans, "topic": "What comes next"}))
        .await?;
    for archived in [true, false, true] {
        olga.request(json!({"t": "archive", "room": plans, "archived": archived}))
            .await?;
    }
    Ok(())
}

async fn presence(olga: &mut Client, paul: &mut Client) -> Result<()> {
    olga.write(&json!({"t": "watch", "people": [paul.user]}))
        .await?;
    olga.until(|frame| frame["t"] == "presence").await?;
    // It may be lost, so it is written until it is heard.
    for attempt in 0.. {
        paul.write(&json!({"t": "typing", "room": GENERAL})).await?;
        olga.write(&json!({"t": "ping", "n": attempt})).await?;
        let typing = |frame: &Value| frame["t"] == "typing";
        let frame = olga
            .until(|frame| typing(frame) || frame["t"] == "pong")
            .await?;
        if typing(&frame) {
            break;
        }
        ensure!(attempt < 20, "nothing is heard of typing");
        sleep(Duration::from_millis(500)).await;
    }
    paul.write(&json!({"t": "away", "away": true})).await?;
    paul.write(&json!({"t": "resume", "rooms": {"1": 1}}))
        .await?;
    paul.until(|frame| frame["t"] == "live").await?;
    olga.write(&json!({"t": "ping", "n": 1})).await?;
    olga.until(|frame| frame["t"] == "pong").await?;
    Ok(())
}

async fn reads(olga: &mut Client, first: u64) -> Result<()> {
    let room = format!("/api/v1/rooms/{GENERAL}");
    olga.get("rooms", "/api/v1/rooms").await?;
    olga.get(
        "events",
        &format!("{room}/events?after=0&limit=200&min_slot=1"),
    )
    .await?;
    olga.get("events", &format!("{room}/events?before=9&limit=3"))
        .await?;
    olga.get("events of the cluster", "/api/v1/rooms/4294967295/events")
        .await?;
    olga.get("members", &format!("{room}/members")).await?;
    for what in ["replies", "versions"] {
        olga.get(
            what,
            &format!("{room}/messages/{first}/{what}?after=0&limit=9"),
        )
        .await?;
    }
    olga.get("pins", &format!("{room}/pins?limit=9")).await?;
    olga.get("unread", "/api/v1/unread").await?;
    let slot = olga.get("events", &format!("{room}/events")).await?["slot"].clone();
    olga.get("slots/ID", &format!("/api/v1/slots/{slot}"))
        .await?;
    olga.get("ready", "/health/ready").await?;
    olga.get("live", "/health/live").await?;
    // The index follows the log, and the view of the cluster follows its replicas.
    for _ in 0..100 {
        let found = olga.get("search", "/api/v1/search?q=apple&limit=5").await?;
        let cluster = olga.get("cluster", "/api/v1/cluster").await?;
        let replicas = cluster["replicas"].as_array().context("replicas")?;
        let seen = replicas.iter().all(|one| one["applied"].is_u64());
        if found["hits"][0].is_object() && seen && cluster["quorum"] == true {
            return Ok(());
        }
        sleep(Duration::from_millis(200)).await;
    }
    bail!("a message is not found, or a replica is not seen")
}

async fn refusals(olga: &mut Client) -> Result<()> {
    olga.ask(Method::GET, "error", "/api/v1/rooms/77/events", 404, None)
        .await?;
    let cid = json!(Uuid::now_v7());
    olga.write(&json!({"t": "join", "cid": cid, "room": 77}))
        .await?;
    olga.until(|frame| frame["ref"] == cid).await?;
    Ok(())
}

/// The names of the metrics at this address, host:port.
///
/// # Errors
/// When it does not answer.
pub(super) async fn metrics(address: &str) -> Result<std::collections::BTreeSet<String>> {
    let answer = reqwest::get(format!("http://{address}/metrics")).await?;
    let text = answer.error_for_status()?.text().await?;
    let kinds = text.lines().filter_map(|line| line.strip_prefix("# TYPE "));
    Ok(kinds.map(str::to_owned).collect())
}
