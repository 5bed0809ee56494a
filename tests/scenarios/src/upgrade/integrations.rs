//! What a fixture stores for programs and notifications: tokens, bots, webhooks, a slash command,
//! reminders, push subscriptions and a mail address.

use anyhow::{Context, Result, bail, ensure};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use tokio::time::{Duration, Instant, sleep};
use wire::{Account, ask};

use super::outside::Outside;
use super::{SOON, until_posted};
use crate::Client;
use crate::client::GENERAL;

/// Where webhooks and push subscriptions lead. The port is stored in the fixture, so it lies below
/// those that tests are given.
pub(super) const ADDRESS: &str = "127.0.0.1:7414";
/// The year 2200, so that nothing expires or falls due in a later test.
const FAR_AHEAD_MS: u64 = 7_258_118_400_000;

/// What a test needs to use the integrations of a fixture.
#[derive(Debug, Serialize, Deserialize)]
pub struct Integrations {
    /// host:port of the outgoing webhook (`/hook`, for messages that begin with "build"), the slash
    /// command (`/command`, for `/deploy`) and a subscription (`/push`, for the keyword "rocket").
    pub address: String,
    /// Signs the requests of the outgoing webhook and the slash command.
    pub signing_secret: String,
    /// An access token of the owner that may only read.
    pub read_token: String,
    /// The token of the bot "Robot", a member of the first room.
    pub bot_token: String,
    /// A token of the owner, a token that it has created, and the token of a bot that the second one has
    /// created. Formats before state 15 have none.
    #[serde(default)]
    pub token_chain: Vec<String>,
    /// The path of the incoming webhook "Alerts" of the first room.
    pub hook_path: String,
    /// The public key by which push services know the cluster.
    pub push_key: String,
    /// The room in which the owner has received one reminder. Another one waits.
    pub reminder_room: u64,
}

pub(super) async fn add(
    base: &str,
    people: &[(Client, Account)],
    outside: &mut Outside,
) -> Result<Integrations> {
    let [(anna, owner), (_, ben), _] = people else {
        bail!("a fixture has three people");
    };
    let post = async |path: &str, body: Value| ask(base, &owner.token, "POST", path, body).await;
    let token = |made: Value| made["token"].as_str().map(str::to_owned).context("a token");

    let secret = "t".repeat(40);
    let reader =
        json!({"name": "Report", "secret": secret, "scope": "read", "until_ms": FAR_AHEAD_MS});
    let read_token = token(post("me/tokens", reader).await?)?;
    let bot_token = token(post("bots", json!({"name": "Robot", "secret": secret})).await?)?;
    let bot = anna.get("/api/v1/bots").await?["bots"][0]["id"].take();
    let mut socket = Client::with(base, owner.clone());
    socket.connect().await?;
    let invite = json!({"t": "invite", "room": GENERAL, "user": bot});
    socket.change(invite).await?;
    let beep = json!({"body": "beep"});
    ask(base, &bot_token, "POST", "rooms/1/messages", beep).await?;

    let mut token_chain: Vec<String> = Vec::new();
    for (path, mut body) in [
        ("me/tokens", json!({"name": "Parent", "scope": "all"})),
        ("me/tokens", json!({"name": "Child", "scope": "all"})),
        ("bots", json!({"name": "Descendant"})),
    ] {
        body["secret"] = json!(secret);
        let caller = token_chain.last().unwrap_or(&owner.token);
        let made = ask(base, caller, "POST", path, body).await?;
        token_chain.push(token(made)?);
    }

    let hook = json!({"name": "Alerts", "secret": secret, "room": GENERAL, "calls_room": true});
    post("hooks", hook).await?;
    let hook_path = format!("/hooks/{secret}");
    let alert =
        json!({"text": "The disk is *full*", "username": "Monitor", "icon_emoji": ":fire:"});
    let request = wire::http().post(format!("{base}{hook_path}"));
    request.json(&alert).send().await?.error_for_status()?;

    // A webhook that has delivered keeps its lease until a time of day. A test on a machine whose
    // clock is behind could not use it, so a second one stays unused.
    let signing_secret = "s".repeat(32);
    for (name, word, path) in [("Echo", "echo", "/used"), ("Builder", "build", "/hook")] {
        let url = outside.url(path);
        let hook = json!({
            "name": name,
            "url": url,
            "secret": signing_secret,
            "room": GENERAL,
            "words": [word],
        });
        post("outgoing-hooks", hook).await?;
    }
    post("rooms/1/messages", json!({"body": "echo this"})).await?;
    until_posted(anna, GENERAL, "answer of /used").await?;
    let url = outside.url("/command");
    let command = json!({
        "name": "Deployer",
        "url": url,
        "secret": signing_secret,
        "command": "deploy",
        "description": "Deploys",
    });
    post("outgoing-hooks", command).await?;

    post(
        "reminders",
        json!({"text": "celebrate", "at_ms": FAR_AHEAD_MS}),
    )
    .await?;
    let reminder_room = remind(base, anna).await?;
    let team = json!({"team": "Fixture & Co"});
    ask(base, &owner.token, "PATCH", "settings", team).await?;

    subscribe(base, owner, ben, outside).await?;
    let push_key = anna.get("/api/v1/me/notifications").await?["push_key"].take();
    Ok(Integrations {
        address: ADDRESS.to_owned(),
        signing_secret,
        read_token,
        bot_token,
        token_chain,
        hook_path,
        push_key: serde_json::from_value(push_key)?,
        reminder_room,
    })
}

/// Lets a user's first reminder fire, and returns the room in which it arrived.
pub(super) async fn remind(base: &str, client: &Client) -> Result<u64> {
    let due = json!({"text": "tea", "at_ms": 1});
    ask(base, client.token(), "POST", "reminders", due).await?;
    let deadline = Instant::now() + SOON;
    loop {
        let rooms = client.get("/api/v1/rooms").await?;
        let mut rooms = rooms["rooms"].as_array().context("rooms")?.iter();
        let of_bot = |room: &&Value| room["name"].to_string().contains("Reminders");
        if let Some(room) = rooms.find(of_bot).and_then(|room| room["id"].as_u64()) {
            until_posted(client, room, "tea").await?;
            return Ok(room);
        }
        ensure!(Instant::now() < deadline, "the reminder does not fire");
        sleep(Duration::from_millis(50)).await;
    }
}

/// This comes after the last message: a gateway that has notified holds a lease, for whose end every
/// test would have to wait.
async fn subscribe(base: &str, anna: &Account, ben: &Account, outside: &mut Outside) -> Result<()> {
    // Quiet hours would make a test depend on the time of day, so none waits for Anna's notifications.
    let quiet = json!({
        "quiet_from": 1320,
        "quiet_until": 420,
        "time_zone": "Europe/Berlin",
        "hide_text": true,
        "paused_until_ms": FAR_AHEAD_MS,
    });
    let keywords = json!({"keywords": ["rocket"]});
    for (account, preferences, path) in [(anna, quiet, "/quiet"), (ben, keywords, "/push")] {
        let body = json!({"preferences": preferences});
        ask(base, &account.token, "PUT", "me/notifications", body).await?;
        let subscription = outside.subscription(path);
        ask(base, &account.token, "PUT", "me/push", subscription).await?;
    }
    let address = json!({"email": "anna@chat.invalid", "language": "de"});
    ask(base, &anna.token, "PUT", "me/email", address).await?;
    let link = format!("{base}{}", outside.mailed_link().await?);
    let mut confirmed = wire::http().post(&link).send().await?;
    // On a fast machine, the sign-ins before have used up the attempts of this IP address.
    if let Some(seconds) = confirmed.headers().get("retry-after") {
        sleep(Duration::from_secs(seconds.to_str()?.parse()?)).await;
        confirmed = wire::http().post(&link).send().await?;
    }
    confirmed.error_for_status()?;
    Ok(())
}
