//! Reminders arrive once, at their time, as direct messages of a bot.

use anyhow::{Context as _, Result};
use scenarios::client::GENERAL;
use serde_json::{Value, json};

use super::support::chat::Chat;
use super::support::clock::{DAY_MS, HOUR_MS, MINUTE_MS};
use super::support::user::{NO_BODY, User, column};
use super::support::wait::Deadline;

async fn add(user: &User, at_ms: u64, text: &str) -> Result<()> {
    let reminder = json!({"at_ms": at_ms, "text": text});
    user.expect(204, "POST reminders", reminder).await?;
    Ok(())
}

async fn waiting(user: &User) -> Result<Value> {
    Ok(user.get("reminders").await?["reminders"].take())
}

/// Waits for a reminder, and returns the texts of all that the user has received. The gateway sends
/// them in the order of their times, so no earlier one can still follow.
async fn received_up_to(user: &User, text: &str) -> Result<Value> {
    let deadline = Deadline::start();
    loop {
        if let Some(room) = user.direct_room("Reminders").await? {
            let message = user.wait_for_message(room, text).await?;
            assert_eq!(message["shown_name"], "Reminders");
            return user.texts(room).await;
        }
        deadline.retry("no reminder has arrived").await?;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn sends_a_reminder_for_tomorrow_not_today_and_once_despite_crashes() -> Result<()> {
    let mut chat = Chat::start().await?;
    let ann = chat.member("Ann").await?;
    let start_ms = chat.clock.now_ms();
    add(&ann, start_ms + DAY_MS, "tomorrow").await?;
    add(&ann, start_ms + HOUR_MS, "today").await?;
    add(&ann, start_ms + 2 * DAY_MS, "later").await?;
    let texts = column(&waiting(&ann).await?, "text");
    assert_eq!(texts, json!(["today", "tomorrow", "later"]));

    chat.clock.advance(DAY_MS - 10 * MINUTE_MS)?;
    assert_eq!(received_up_to(&ann, "⏰ today").await?, json!(["⏰ today"]));
    chat.crash().await?;
    let texts = column(&waiting(&ann).await?, "text");
    assert_eq!(texts, json!(["tomorrow", "later"]));

    chat.clock.advance(10 * MINUTE_MS)?;
    received_up_to(&ann, "⏰ tomorrow").await?;
    chat.crash().await?;
    chat.clock.advance(DAY_MS)?;
    let expected = json!(["⏰ today", "⏰ tomorrow", "⏰ later"]);
    assert_eq!(received_up_to(&ann, "⏰ later").await?, expected);
    assert_eq!(waiting(&ann).await?, json!([]));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn keeps_reminders_private_and_drops_deleted_ones_and_those_of_deactivated_users()
-> Result<()> {
    let mut chat = Chat::start().await?;
    let owner = chat.owner.clone();
    let guest = chat.user_with_role("Gus", "guest").await?;
    let dan = chat.member("Dan").await?;
    let at_ms = chat.clock.now_ms() + HOUR_MS;
    add(&dan, at_ms, "deactivated").await?;
    add(&guest, at_ms + 1, "deleted").await?;
    add(&guest.token_with_scope("write").await?, at_ms + 2, "kept").await?;

    let reminder = |text: &str| json!({"at_ms": at_ms, "text": text});
    guest.expect(400, "POST reminders", reminder(" ")).await?;
    let read_only = guest.token_with_scope("read").await?;
    read_only
        .expect(403, "POST reminders", reminder("x"))
        .await?;
    chat.change(dan.id, json!({"active": false})).await?;
    dan.expect(401, "POST reminders", reminder("x")).await?;

    let list = waiting(&guest).await?;
    assert_eq!(column(&list, "at_ms"), json!([at_ms + 1, at_ms + 2]));
    assert_eq!(waiting(&owner).await?, json!([]));
    let deleted = list[0]["id"].as_str().context("an id")?;
    let kept = list[1]["id"].as_str().context("an id")?;
    let delete = |id: &str| format!("DELETE reminders/{id}");
    guest.expect(204, &delete(deleted), NO_BODY).await?;
    // Whatever the response is, not even the owner can delete the reminder of another user.
    owner.call(&delete(kept), NO_BODY).await?;

    chat.clock.advance(2 * HOUR_MS)?;
    assert_eq!(received_up_to(&guest, "⏰ kept").await?, json!(["⏰ kept"]));
    assert_eq!(owner.direct_room("Reminders").await?, None);
    chat.change(dan.id, json!({"active": true})).await?;
    let dan = chat.gateway.sign_in("Dan").await?;
    assert_eq!(dan.direct_room("Reminders").await?, None);
    assert_eq!(waiting(&dan).await?, json!([]));
    Ok(())
}

/// A replica scrubs its events as soon as it starts, and requires a stored answer for each message.
/// The message of a reminder is unusual: the bot is its author, but a gateway sent the command.
#[tokio::test(flavor = "multi_thread")]
async fn finds_no_damage_in_the_state_when_it_restarts_after_a_reminder() -> Result<()> {
    let mut chat = Chat::start().await?;
    let owner = chat.owner.clone();
    add(&owner, chat.clock.now_ms(), "before").await?;
    received_up_to(&owner, "⏰ before").await?;

    chat.restart().await?;
    owner.post(GENERAL, "the chat goes on").await?;
    add(&owner, chat.clock.now_ms(), "after").await?;
    let received = received_up_to(&owner, "⏰ after").await?;
    assert_eq!(received, json!(["⏰ before", "⏰ after"]));
    assert_eq!(owner.texts(GENERAL).await?, json!(["the chat goes on"]));

    chat.cluster.stop()?;
    let log = chat.cluster.replicas[0].process.output();
    assert!(!log.contains("damaged"), "{log}");
    Ok(())
}
