//! The bot of a fixture finishes its stream, and gets events again.

use anyhow::Result;
use scenarios::Client;
use scenarios::client::GENERAL;
use scenarios::slack_bot::SlackBot;
use scenarios::upgrade::{Assistant, until_posted};
use serde_json::json;
use wire::ask;

pub(super) async fn goes_on(base: &str, owner: &Client, stored: &Assistant) -> Result<()> {
    let bot = SlackBot::new(base, &stored.token);
    if let Some(hash) = &stored.home_hash {
        let view = json!({"type": "home", "blocks": []});
        bot.call(
            "views.update",
            json!({"external_id": "home", "hash": hash, "view": view}),
        )
        .await?;
    }
    let end = json!({"channel": "#general", "ts": stored.stream_ts, "markdown_text": " lost"});
    bot.call("chat.stopStream", end).await?;
    until_posted(owner, GENERAL, &format!("{} lost", stored.streamed)).await?;
    // Only a bot that has kept its position gets what was written before its socket.
    let missed = json!({"body": "while it was away"});
    ask(base, owner.token(), "POST", "rooms/1/messages", missed).await?;
    let mut socket = bot.connect().await?;
    socket.events_before("while it was away").await?;
    socket.close().await
}
