//! "Later" over HTTP: saved messages, reminders of messages, and scheduled messages.

use anyhow::{Context as _, Result};
use scenarios::client::GENERAL;
use serde_json::{Value, json};

use super::support::chat::Chat;
use super::support::clock::HOUR_MS;
use super::support::user::{NO_BODY, User, assert_fields, column};
use super::support::wait::{Deadline, TIMEOUT};

/// Returns the path of the scheduled message.
async fn schedule(user: &User, room: u64, at_ms: u64, body: &str) -> Result<String> {
    let message = json!({"room": room, "at_ms": at_ms, "body": body});
    user.expect(204, "POST later/scheduled", message).await?;
    let later = user.get("later").await?;
    let mut all = later["scheduled"].as_array().context("a list")?.iter();
    let id = all
        .find(|one| one["body"] == body)
        .and_then(|one| one["id"].as_str());
    Ok(format!("later/scheduled/{}", id.context("an id")?))
}

/// Waits for the first message of the bot for reminders.
async fn first_notice(user: &User) -> Result<Value> {
    let deadline = Deadline::start();
    loop {
        if let Some(room) = user.direct_room("Reminders").await? {
            return Ok(user.messages(room).await?[0].take());
        }
        deadline.retry("the bot has sent nothing").await?;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn saves_a_message_on_all_devices_and_reminds_of_it() -> Result<()> {
    let mut chat = Chat::start().await?;
    let ann = chat.member("Ann").await?;
    let seq = chat.owner.post(GENERAL, "the plan").await?;
    let mut device = ann.connect().await?;
    let path = format!("later/saved/{GENERAL}/{seq}");
    let read_only = ann.token_with_scope("read").await?;
    read_only
        .expect(403, &format!("PUT {path}"), NO_BODY)
        .await?;
    ann.expect(204, &format!("PUT {path}"), NO_BODY).await?;
    let is_change = |frame: &Value| frame["t"] == "uev" && frame["later"] == true;
    device.wait_for(TIMEOUT, is_change).await?;
    let place = json!({"room": GENERAL, "seq": seq});
    assert_eq!(ann.get("later").await?["saved"], json!([place]));
    let later = ann.get("later?messages=true").await?;
    assert_eq!(
        later["saved"][0]["message"],
        ann.messages(GENERAL).await?[0]
    );
    ann.expect(204, &format!("DELETE {path}"), NO_BODY).await?;

    let at_ms = chat.clock.now_ms() + HOUR_MS;
    let reminder = json!({"room": GENERAL, "seq": seq, "at_ms": at_ms + 9 * HOUR_MS});
    ann.expect(204, "POST later/reminders", reminder).await?;
    let later = ann.get("later").await?;
    assert_eq!(later["saved"], json!([]));
    assert_eq!(later["reminders"][0]["about"], place);
    let id = later["reminders"][0]["id"].as_str().context("an id")?;
    let route = format!("PATCH later/reminders/{id}");
    ann.expect(400, &route, json!({"at_ms": 1})).await?;
    ann.expect(204, &route, json!({"at_ms": at_ms})).await?;
    chat.clock.advance(2 * HOUR_MS)?;
    assert_fields(
        &first_notice(&ann).await?,
        &json!({"body": "⏰", "later": place}),
    );
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn posts_scheduled_messages_once_despite_crashes_and_finds_no_damage() -> Result<()> {
    let mut chat = Chat::start().await?;
    let ann = chat.member("Ann").await?;
    let at_ms = chat.clock.now_ms() + HOUR_MS;
    let changed = schedule(&ann, GENERAL, at_ms, "draft").await?;
    let deleted = schedule(&ann, GENERAL, at_ms, "deleted").await?;
    let now = schedule(&ann, GENERAL, at_ms, "now").await?;
    schedule(&ann, GENERAL, at_ms, "first").await?;
    let change = json!({"at_ms": at_ms + HOUR_MS, "body": "second"});
    ann.expect(204, &format!("PATCH {changed}"), change).await?;
    ann.expect(400, &format!("PATCH {changed}"), json!({"at_ms": 0}))
        .await?;
    ann.expect(204, &format!("DELETE {deleted}"), NO_BODY)
        .await?;
    ann.expect(201, &format!("POST {now}/send"), json!({}))
        .await?;
    ann.expect(404, &format!("DELETE {now}"), NO_BODY).await?;

    for text in ["first", "second"] {
        chat.crash().await?;
        chat.clock.advance(HOUR_MS)?;
        let message = ann.wait_for_message(GENERAL, text).await?;
        assert_eq!(message["author"]["id"], ann.id);
    }
    chat.restart().await?;
    assert_eq!(ann.texts(GENERAL).await?, json!(["now", "first", "second"]));
    assert_eq!(ann.get("later").await?["scheduled"], json!([]));
    chat.cluster.stop()?;
    let log = chat.cluster.replicas[0].process.output();
    assert!(!log.contains("damaged"), "{log}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn reports_a_message_whose_token_has_ended_and_keeps_its_text() -> Result<()> {
    let mut chat = Chat::start().await?;
    let ann = chat.member("Ann").await?;
    let until_ms = chat.clock.now_ms() + HOUR_MS;
    let token = json!({"name": "script", "scope": "write", "until_ms": until_ms});
    let script = ann.token("POST me/tokens", token).await?;
    schedule(&script, GENERAL, until_ms + HOUR_MS, "too late").await?;
    chat.clock.advance(3 * HOUR_MS)?;
    let note = json!({"room": GENERAL, "failed": "token_ended"});
    assert_eq!(first_notice(&ann).await?["later"], note);
    let scheduled = ann.get("later").await?["scheduled"].take();
    assert_eq!(column(&scheduled, "body"), json!(["too late"]));
    assert_eq!(column(&scheduled, "failed"), json!(["token_ended"]));
    assert_eq!(ann.texts(GENERAL).await?, json!([]));
    Ok(())
}
