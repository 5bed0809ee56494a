//! A plain message causes no read and takes one slot, together with the read markers before it.

use std::time::Duration;

use anyhow::{Context as _, Result};
use scenarios::client::GENERAL;
use scenarios::ports;
use serde_json::{Value, json};
use tokio::time::sleep;
use uuid::Uuid;

use super::support::browser::Browser;
use super::support::chat::Chat;
use super::support::program::Program;
use super::support::smtp::MailServer;
use super::support::wait::{Deadline, TIMEOUT};

/// Longer than the pause between two reads of push notifications or webhooks.
const PAUSE: Duration = Duration::from_millis(150);

/// The reads of the gateway so far, and the last slot of the log.
async fn counts(chat: &Chat, metrics: &str) -> Result<(u64, u64)> {
    let request = chat.gateway.http.get(format!("http://{metrics}/metrics"));
    let text = request.send().await?.text().await?;
    let value = |name: &str| -> Result<u64> {
        let mut lines = text.lines();
        let value = lines.find_map(|line| line.strip_prefix(name));
        Ok(value.with_context(|| name.to_owned())?.trim().parse()?)
    };
    Ok((
        value("chatterbox_gateway_reads_total ")?,
        value("chatterbox_gateway_followed_slot ")?,
    ))
}

/// Repeats until the work that the set-up has caused is over.
async fn expect_cheap_messages(chat: &Chat, metrics: &str) -> Result<()> {
    const MESSAGES: u64 = 5;
    let deadline = Deadline::start();
    loop {
        let before = counts(chat, metrics).await?;
        for _ in 0..MESSAGES {
            chat.owner.post(GENERAL, "nothing for anyone").await?;
            sleep(PAUSE).await;
        }
        let after = counts(chat, metrics).await?;
        let (reads, slots) = (after.0 - before.0, after.1 - before.1);
        if (reads, slots) == (0, MESSAGES) {
            return Ok(());
        }
        let problem = format!("{reads} reads and {slots} slots for {MESSAGES} messages");
        deadline.retry(&problem).await?;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn reads_nothing_after_plain_messages_and_while_idle() -> Result<()> {
    let mut server = MailServer::start().await?;
    let metrics = format!("127.0.0.1:{}", ports::free());
    let mut settings = server.settings().to_vec();
    settings.push(("CHATTERBOX_GATEWAY_METRICS", &metrics));
    let chat = Chat::start_with(&settings).await?;
    expect_cheap_messages(&chat, &metrics).await?;

    let ann = server.member(&chat, "ann").await?;
    let mut browser = Browser::subscribe(&ann).await?;
    let other = json!({"t": "create", "name": "other"});
    let other = chat.owner.over_socket(other).await?;
    let mut all = Program::register(&chat, json!({"name": "Log", "room": other})).await?;
    let hook = json!({"name": "CI", "room": GENERAL, "words": ["build"]});
    let mut triggered = Program::register(&chat, hook).await?;
    expect_cheap_messages(&chat, &metrics).await?;

    // The messages that were passed without a read are not sent later, and hide no later one.
    let wish = json!({"t": "wish", "room": GENERAL, "level": "all", "favourite": false});
    let mut page = ann.connect().await?;
    page.write(&json!({"t": "away", "away": true})).await?;
    page.change(wish).await?;
    chat.owner.post(GENERAL, "build it").await?;
    assert_eq!(browser.expect(&chat, "build it").await?.payload["count"], 1);
    triggered.expect(&chat, "build it").await?;
    chat.owner.post(other, "noted").await?;
    all.expect(&chat, "noted").await?;

    // Each round is longer than the time between two renewals of the lease for jobs.
    let deadline = Deadline::start();
    loop {
        let before = counts(&chat, &metrics).await?;
        sleep(Duration::from_secs(4)).await;
        if counts(&chat, &metrics).await? == before {
            return Ok(());
        }
        deadline.retry("reads or slots while idle").await?;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn commits_read_markers_in_the_slot_of_the_next_message() -> Result<()> {
    let chat = Chat::start().await?;
    let mut readers = Vec::new();
    for name in ["Ann", "Ben", "Cy"] {
        readers.push(chat.member(name).await?.connect().await?);
    }
    let deadline = Deadline::start();
    // On a busy machine, the delay of the markers can end before the message is sent.
    loop {
        let seq = chat.owner.post(GENERAL, "first").await?;
        for reader in &mut readers {
            reader.read_to(GENERAL, seq, TIMEOUT).await?;
            let read = json!({"t": "read", "cid": Uuid::now_v7(), "room": GENERAL, "seq": seq});
            reader.write(&read).await?;
            reader.write(&json!({"t": "ping", "n": 1})).await?;
            reader
                .wait_for(TIMEOUT, |frame| frame["t"] == "pong")
                .await?;
        }
        let route = format!("POST rooms/{GENERAL}/messages");
        let message = json!({"body": "second"});
        let posted = chat.owner.expect(201, &route, message).await?;
        let mut slots: Vec<Value> = Vec::new();
        for reader in &mut readers {
            let done = reader.wait_for(TIMEOUT, |frame| frame["t"] == "done");
            slots.push(done.await?["slot"].clone());
        }
        if slots.iter().all(|slot| *slot == posted["slot"]) {
            return Ok(());
        }
        deadline.retry(&format!("{slots:?} for {posted}")).await?;
    }
}
