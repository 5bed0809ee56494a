//! Bots: accounts for programs, which take part in the rooms that they are added to.

use std::process::Stdio;

use anyhow::{Context as _, Result};
use scenarios::client::GENERAL;
use scenarios::process::binary;
use serde_json::json;
use tokio::io::AsyncWriteExt as _;
use tokio::process::Command;

use super::support::chat::Chat;
use super::support::user::{NO_BODY, PASSWORD, assert_fields, column, secret};
use super::support::wait::TIMEOUT;

/// Runs `chatterbox send` with a text on its standard input, and returns its exit status.
async fn send(chat: &Chat, token: &str, argument: &str, text: &str) -> Result<i32> {
    let mut child = Command::new(binary("chatterbox")?)
        .args(["send", argument])
        .env("CHATTERBOX_URL", &chat.gateway.url)
        .env("CHATTERBOX_TOKEN", token)
        .stdin(Stdio::piped())
        .stderr(Stdio::null())
        .kill_on_drop(true)
        .spawn()?;
    let mut input = child.stdin.take().context("a pipe")?;
    // A program that refuses its arguments may end before it reads its input.
    let _ = input.write_all(text.as_bytes()).await;
    drop(input);
    child.wait().await?.code().context("an exit status")
}

#[tokio::test(flavor = "multi_thread")]
async fn lets_a_bot_take_part_in_its_rooms_until_it_is_deactivated() -> Result<()> {
    let mut chat = Chat::start().await?;
    let owner = chat.owner.clone();
    let bot = chat.bot("Deploy").await?;
    let new = |name: &str| json!({"name": name, "secret": secret()});
    owner.expect(409, "POST bots", new("deploy")).await?;
    let hook = json!({"name": "Webhook", "room": GENERAL, "secret": secret()});
    owner.expect(201, "POST hooks", hook).await?;
    let bots = &owner.get("bots").await?["bots"];
    assert_eq!(column(bots, "id"), json!([bot.id]), "a webhook is no bot");
    chat.require_admin_for(&[("GET bots", NO_BODY), ("POST bots", new("New"))])
        .await?;

    let (post, hello) = ("POST rooms/1/messages", json!({"body": "hello"}));
    bot.expect(404, post, hello.clone()).await?;
    bot.expect(404, "GET rooms/1/events", NO_BODY).await?;
    let membership = |change: &str| json!({"t": change, "room": GENERAL, "user": bot.id});
    owner.over_socket(membership("invite")).await?;

    chat.restart().await?;
    let mut socket = bot.connect().await?;
    owner.post(GENERAL, "@Deploy status?").await?;
    let question = socket.wait_for(TIMEOUT, |frame| frame["ev"]["kind"] == "message");
    assert_eq!(question.await?["ev"]["mentions"], json!([bot.id]));
    bot.post(GENERAL, "@room all is well").await?;
    let expected = json!({"body": "@room all is well", "shown_name": "Deploy", "mentions": null});
    assert_fields(&owner.messages(GENERAL).await?[1], &expected);

    owner.over_socket(membership("remove")).await?;
    bot.expect(404, post, hello).await?;
    chat.change(bot.id, json!({"active": false})).await?;
    bot.expect(401, "GET me", NO_BODY).await?;
    let bots = &owner.get("bots").await?["bots"];
    assert_eq!(column(bots, "name"), json!(["A bot"]));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn sends_from_a_script_and_reports_a_refusal_in_the_exit_status() -> Result<()> {
    let chat = Chat::start().await?;
    let bot = chat.bot("Deploy").await?;
    let invite = json!({"t": "invite", "room": GENERAL, "user": bot.id});
    chat.owner.over_socket(invite).await?;
    let read_only = chat.owner.token_with_scope("read").await?;

    assert_eq!(send(&chat, &bot.token, "#general", "v7 is out\n").await?, 0);
    assert_eq!(send(&chat, &read_only.token, "#general", "x").await?, 1);
    assert_eq!(send(&chat, &"x".repeat(43), "#general", "x").await?, 1);
    assert_eq!(send(&chat, &bot.token, "--no-such-option", "x").await?, 2);
    let messages = chat.owner.messages(GENERAL).await?;
    assert_eq!(column(&messages, "body"), json!(["v7 is out"]));
    assert_eq!(column(&messages, "shown_name"), json!(["Deploy"]));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn lets_no_admin_become_a_bot() -> Result<()> {
    let chat = Chat::start().await?;
    let owner = &chat.owner;
    let bot = chat.bot("Deploy").await?;
    let hook = json!({"name": "Alerts", "room": GENERAL, "secret": secret()});
    let hook = owner.expect(201, "POST hooks", hook).await?;
    let hook = hook["id"].as_u64().context("an id")?;
    for (id, name) in [(bot.id, "Deploy"), (hook, "Alerts")] {
        let reset = format!("POST people/{id}/password");
        let password = json!({"password": PASSWORD});
        owner.expect(403, &reset, password).await?;
        let promote = format!("PATCH people/{id}");
        let role = json!({"role": "member"});
        owner.expect(403, &promote, role).await?;
        let sign_in = json!({"name": name, "password": PASSWORD});
        let refused = owner.call("POST sign-in", sign_in).await?.1;
        assert_eq!(refused["error"]["code"], "wrong_credentials", "{refused}");
    }
    assert_eq!(bot.get("me").await?["user"]["role"], "bot");
    Ok(())
}
