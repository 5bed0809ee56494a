//! What a fixture stores of pictures: that of a profile, a custom emoji with a reaction, and the
//! preview of a link.

use anyhow::{Context as _, Result};
use serde_json::json;
use wire::{Account, ask};

use super::SOON;
use super::outside::{GIF, Outside};
use crate::Client;
use crate::client::GENERAL;

pub(super) async fn add(base: &str, owner: &Account, outside: &Outside) -> Result<()> {
    for path in ["me/picture", "settings/logo", "emoji/our_logo/picture"] {
        let request = wire::request(base, &owner.token, "PUT", path)?;
        request.body(GIF).send().await?.error_for_status()?;
    }
    let mut socket = Client::with(base, owner.clone());
    socket.connect().await?;

    let enable = json!({"enabled": true});
    ask(base, &owner.token, "PUT", "link-previews", enable).await?;
    let link = json!({"body": outside.url("/logo.gif")});
    let posted = ask(base, &owner.token, "POST", "rooms/1/messages", link).await?;
    let seq = posted["seq"].as_u64().context("a seq")?;
    // The next event reports the preview.
    socket.read_to(GENERAL, seq + 1, SOON).await?;

    let react =
        json!({"t": "react", "room": GENERAL, "seq": seq, "emoji": ":our_logo:", "on": true});
    socket.change(react).await?;
    Ok(())
}
