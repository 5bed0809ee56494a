//! What a fixture stores of a bot that speaks Slack's API: its settings and position, blocks, a Home tab and a stream.

use anyhow::{Context as _, Result};
use serde::{Deserialize, Serialize};
use serde_json::json;
use wire::{Account, ask};

use crate::Client;
use crate::client::GENERAL;
use crate::slack_bot::SlackBot;

/// What a test needs to continue as the bot "Assistant", a member of the first room.
#[derive(Debug, Serialize, Deserialize)]
pub struct Assistant {
    /// Its access token.
    pub token: String,
    /// The `ts` of a message whose stream is open.
    pub stream_ts: String,
    /// The text of that stream. The message may lack its end.
    pub streamed: String,
    /// The hash of the owner's Home tab, whose external id is `home`.
    pub home_hash: Option<String>,
}

pub(super) async fn add(base: &str, owner: &Account) -> Result<Assistant> {
    let new = json!({"name": "Assistant", "secret": "a".repeat(40)});
    let created = ask(base, &owner.token, "POST", "bots", new).await?;
    let token = created["token"].as_str().context("a token")?.to_owned();
    let mut client = Client::with(base, owner.clone());
    client.connect().await?;
    let bots = client.get("/api/v1/bots").await?;
    let mut bots = bots["bots"].as_array().into_iter().flatten();
    let id = &bots
        .find(|bot| bot["name"] == "Assistant")
        .context("the bot")?["id"];
    let settings = json!({
        "commands": [{"name": "ask", "description": "Asks the assistant"}],
        "without_events": ["reaction"],
        "home": true,
        "shortcuts": [{"name": "Summarise", "callback_id": "summarise", "type": "message"}],
    });
    ask(base, &owner.token, "PUT", &format!("bots/{id}"), settings).await?;
    let permissions = json!({"permissions": ["email_addresses", "manage_rooms"]});
    let path = format!("bots/{id}/permissions");
    ask(base, &owner.token, "PUT", &path, permissions).await?;
    let invite = json!({"t": "invite", "room": GENERAL, "user": id});
    client.change(invite).await?;

    let bot = SlackBot::new(base, &token);
    bot.attempt("canvases.create", json!({})).await?;
    let home = json!({"type": "home", "external_id": "home", "blocks": [{"type": "divider"}]});
    // Earlier releases have no Home tabs.
    let published = bot
        .attempt(
            "views.publish",
            json!({"user_id": "U00000001", "view": home}),
        )
        .await?;
    let mut socket = bot.connect().await?;
    let blocks = |label: &str| {
        let text = json!({"type": "plain_text", "text": label});
        json!([{"type": "actions", "elements": [{"type": "button", "action_id": "go", "text": text}]}])
    };
    let mut message = json!({"channel": "#general", "text": "Release?", "blocks": blocks("Yes")});
    let mut posted = bot.call("chat.postMessage", message.clone()).await?;
    socket.event().await?;
    socket.close().await?;
    (message["ts"], message["blocks"]) = (posted["ts"].take(), blocks("Release"));
    bot.call("chat.update", message).await?;

    let (first, second) = ("The answer", " is not");
    let start = json!({"channel": "#general", "markdown_text": first});
    let stream_ts = bot.call("chat.startStream", start).await?["ts"].take();
    let piece = json!({"channel": "#general", "ts": stream_ts, "markdown_text": second});
    bot.call("chat.appendStream", piece).await?;
    Ok(Assistant {
        token,
        stream_ts: serde_json::from_value(stream_ts)?,
        streamed: format!("{first}{second}"),
        home_hash: published["view"]["hash"].as_str().map(str::to_owned),
    })
}
