//! When `chatterbox chat` and `chatterbox send` create an account, and how they say so.

use std::path::Path;
use std::process::Stdio;

use anyhow::{Context as _, Result};
use scenarios::client::GENERAL;
use scenarios::process::binary;
use serde_json::json;
use tokio::io::AsyncWriteExt as _;
use tokio::process::Command;

use super::support::chat::Chat;
use super::support::user::column;
use super::support::wait::TIMEOUT;

/// Runs `chatterbox ARGS`. With `typed`, it runs at a terminal that `script` provides. Returns whether
/// it succeeded, and what it has written to the terminal, or else to stderr.
async fn run(chat: &Chat, home: &Path, args: &str, typed: Option<&str>) -> Result<(bool, String)> {
    let line = format!("\"$PROGRAM\" {args}");
    let mut command = Command::new(if typed.is_some() { "script" } else { "sh" });
    match typed {
        Some(_) => command.args(["-qec", &line, "/dev/null"]),
        None => command.args(["-c", &line]),
    };
    let mut child = command
        .env("PROGRAM", binary("chatterbox")?)
        .env("SHELL", "/bin/sh")
        .env("CHATTERBOX_URL", &chat.gateway.url)
        .env("XDG_STATE_HOME", home)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .kill_on_drop(true)
        .spawn()?;
    // The input stays open, so a program that goes on to chat does not end.
    let mut input = child.stdin.take().context("a pipe")?;
    input
        .write_all(typed.unwrap_or_default().as_bytes())
        .await?;
    let output = tokio::time::timeout(TIMEOUT, child.wait_with_output()).await??;
    let written = if typed.is_some() {
        output.stdout
    } else {
        output.stderr
    };
    Ok((output.status.success(), String::from_utf8(written)?))
}

#[tokio::test(flavor = "multi_thread")]
async fn creates_an_account_for_a_script_and_says_so_unless_that_is_forbidden() -> Result<()> {
    let (chat, home) = (Chat::start().await?, tempfile::tempdir()?);
    let send = async |args: &str| run(&chat, home.path(), &format!("send {args}"), None).await;
    let (is_sent, said) = send("--name Robot --no-sign-up zero").await?;
    assert!(
        !is_sent && said.contains("no account was created"),
        "{said}"
    );
    let (is_sent, said) = send("--name Robot one").await?;
    assert!(
        is_sent && said.contains("Created the account `Robot`"),
        "{said}"
    );
    assert_eq!(
        send("--name Robot --no-sign-up two").await?,
        (true, String::new())
    );
    assert_eq!(chat.owner.texts(GENERAL).await?, json!(["one", "two"]));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn asks_at_a_terminal_and_never_posts_a_password_typed_after_a_wrong_name() -> Result<()> {
    if Command::new("script")
        .arg("--version")
        .output()
        .await
        .is_err()
    {
        testkit::not_run(
            "the question of `chat` and `send`",
            "`script` is not installed",
        );
        return Ok(());
    }
    let (chat, home) = (Chat::start().await?, tempfile::tempdir()?);
    for (args, typed, asks, creates) in [
        ("chat", "Typo\nmy password\nmy password\n", true, false),
        ("send --name Typo hello", "my password\n", true, false),
        ("send --name Asked one", "y\n", true, true),
        ("send --name Unasked --sign-up two", "", false, true),
    ] {
        let (succeeded, shown) = run(&chat, home.path(), args, Some(typed)).await?;
        assert_eq!(shown.contains("[y/N]"), asks, "{args}: {shown}");
        assert_eq!(
            shown.contains("Created the account"),
            creates,
            "{args}: {shown}"
        );
        assert_eq!(succeeded, creates, "{args}: {shown}");
    }
    assert_eq!(chat.owner.texts(GENERAL).await?, json!(["one", "two"]));
    let names = column(&chat.owner.get("people").await?["people"], "name").to_string();
    assert!(
        names.contains("Asked") && !names.contains("Typo"),
        "{names}"
    );
    Ok(())
}
