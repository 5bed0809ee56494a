//! What a fixture stores of pictures: that of a profile, a custom emoji with a reaction, and the
//! preview of a link.

use anyhow::{Context as _, Result};
use serde_json::json;
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::TcpListener;
use tokio::time::timeout;
use wire::Account;

use super::{SOON, ask};
use crate::Client;
use crate::client::GENERAL;

/// The setting with which the gateway fetches from the site of [`add`].
pub(super) const NETWORKS: (&str, &str) = ("CHATTERBOX_GATEWAY_LINK_PREVIEW_NETWORKS", "127.0.0.1");

/// One pixel.
const GIF: &[u8] =
    b"GIF89a\x01\0\x01\0\x80\0\0\xff\0\0\0\0\0\x2c\0\0\0\0\x01\0\x01\0\0\x02\x02\x44\x01\0\x3b";

pub(super) async fn add(base: &str, owner: &Account) -> Result<()> {
    for path in ["me/picture", "emoji/our_logo/picture"] {
        let request = reqwest::Client::new().put(format!("{base}/api/v1/{path}"));
        let response = request.bearer_auth(&owner.token).body(GIF).send().await?;
        response.error_for_status()?;
    }
    let mut socket = Client::with(base, owner.clone());
    socket.connect().await?;

    let site = TcpListener::bind("127.0.0.1:0").await?;
    let enable = json!({"enabled": true});
    ask(base, &owner.token, "PUT", "link-previews", enable).await?;
    let link = json!({"body": format!("http://{}/logo.gif", site.local_addr()?)});
    let posted = ask(base, &owner.token, "POST", "rooms/1/messages", link).await?;
    let seq = posted["seq"].as_u64().context("a seq")?;
    timeout(SOON, serve_picture(&site)).await??;
    // The next event reports the preview.
    socket.read_to(GENERAL, seq + 1, SOON).await?;

    let react =
        json!({"t": "react", "room": GENERAL, "seq": seq, "emoji": ":our_logo:", "on": true});
    socket.change(react).await?;
    Ok(())
}

/// Answers one request.
async fn serve_picture(site: &TcpListener) -> Result<()> {
    let mut lines = BufReader::new(site.accept().await?.0).lines();
    while lines
        .next_line()
        .await?
        .is_some_and(|line| !line.is_empty())
    {}
    let length = GIF.len();
    let head =
        format!("HTTP/1.1 200 OK\r\nContent-Type: image/gif\r\nContent-Length: {length}\r\n\r\n");
    let response = [head.as_bytes(), GIF].concat();
    Ok(lines.into_inner().write_all(&response).await?)
}
