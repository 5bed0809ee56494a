//! Programs receive the messages of a room, in order and at least once, and answer in the room.

use anyhow::Result;
use scenarios::client::GENERAL;
use serde_json::json;

use super::support::chat::Chat;
use super::support::clock::MINUTE_MS;
use super::support::program::Program;
use super::support::receiver::ForbiddenUrls;
use super::support::user::{NO_BODY, assert_fields, column, secret};

/// Registers a program for all messages of the room `general`.
async fn register(chat: &Chat, name: &str) -> Result<Program> {
    Program::register(chat, json!({"name": name, "room": GENERAL})).await
}

#[tokio::test(flavor = "multi_thread")]
async fn sends_messages_with_a_trigger_word_until_an_admin_deletes_the_webhook() -> Result<()> {
    let chat = Chat::start().await?;
    let zoe = chat.member("Zoë").await?;
    let other_room = zoe
        .over_socket(json!({"t": "create", "name": "lab"}))
        .await?;
    zoe.post(GENERAL, "build before the webhook").await?;
    let hook = json!({"name": "CI", "room": GENERAL, "words": ["build", "test"]});
    let mut program = Program::register(&chat, hook).await?;

    let delete = format!("DELETE hooks/{}", program.id);
    let new = |url: &str| json!({"name": "New", "room": GENERAL, "url": url, "secret": secret()});
    chat.require_admin_for(&[
        ("GET outgoing-hooks", NO_BODY),
        ("POST outgoing-hooks", new(&program.receiver.url)),
        (&delete, NO_BODY),
    ])
    .await?;
    let forbidden = ForbiddenUrls::new()?;
    for url in &forbidden.urls {
        let refused = chat.owner.expect(400, "POST outgoing-hooks", new(url));
        let message = refused.await?["error"]["message"].to_string();
        assert!(message.starts_with("\"url: "), "{url}: {message}");
    }
    let list = chat.owner.get("outgoing-hooks").await?;
    assert_eq!(column(&list["hooks"], "words"), json!([["build", "test"]]));
    assert!(!list.to_string().contains(&program.secret), "{list}");

    zoe.post(other_room, "build elsewhere").await?;
    zoe.post(GENERAL, "a build is no command").await?;
    let seq = zoe.post(GENERAL, "Build größe").await?;
    let call = program.expect(&chat, "Build größe").await?;
    let expected = json!({
        "trigger_word": "build",
        "user_id": zoe.id.to_string(),
        "user_name": "Zoë",
        "channel_id": "1",
        "channel_name": "general",
        "post_id": format!("1-{seq}"),
    });
    assert_fields(&call.fields, &expected);
    call.reply(&json!({"text": "build *again*", "response_type": "comment"}))?;
    let answer = zoe.wait_for_message(GENERAL, "build **again**").await?;
    assert_fields(&answer, &json!({"shown_name": "CI", "reply_to": seq}));

    // The program's own answer begins with a trigger word, too, and must not come first.
    let mut witness = register(&chat, "Witness").await?;
    zoe.post(GENERAL, "test it").await?;
    let call = program.expect(&chat, "test it").await?;

    // The deleted webhook would be retried after one second, and the witness is after two.
    chat.owner.expect(204, &delete, NO_BODY).await?;
    call.request.respond(500, &[], "")?;
    zoe.post(GENERAL, "test more").await?;
    let call = witness.expect(&chat, "test it").await?;
    call.request.respond(429, &[("retry-after", "2")], "")?;
    witness.expect(&chat, "test it").await?;
    witness.expect(&chat, "test more").await?;
    assert!(program.receiver.is_empty());
    let list = chat.owner.get("outgoing-hooks").await?;
    assert_eq!(column(&list["hooks"], "name"), json!(["Witness"]));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn retries_in_order_when_a_program_is_busy_but_not_when_it_refuses_or_hangs() -> Result<()> {
    let chat = Chat::start().await?;
    let mut busy = register(&chat, "Busy").await?;
    let mut hanging = register(&chat, "Hanging").await?;
    for text in ["one", "two", "three"] {
        chat.owner.post(GENERAL, text).await?;
    }

    let _unanswered = hanging.expect(&chat, "one").await?;
    for (text, status) in [("one", 429), ("one", 503), ("one", 200), ("two", 403)] {
        let call = busy.expect(&chat, text).await?;
        call.request.respond(status, &[], "ok")?;
    }
    busy.expect(&chat, "three").await?;

    // The gateway gives up after 10 s of a monotonic timer, which the test cannot move.
    hanging.expect(&chat, "two").await?;
    let texts = chat.owner.texts(GENERAL).await?;
    assert_eq!(texts, json!(["one", "two", "three"]), "`ok` is no answer");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn loses_no_message_in_a_crash_and_posts_one_answer_to_a_repeated_one() -> Result<()> {
    let mut chat = Chat::start().await?;
    let mut program = register(&chat, "CI").await?;
    for text in ["one", "two", "three"] {
        chat.owner.post(GENERAL, text).await?;
    }
    program.expect(&chat, "one").await?;
    let interrupted = program.expect(&chat, "two").await?;

    // Each move of the clock ends the lease of the gateway that was sending.
    chat.crash().await?;
    chat.clock.advance(MINUTE_MS)?;
    let repeated = program.expect(&chat, "two").await?;
    assert_eq!(repeated.fields["post_id"], interrupted.fields["post_id"]);
    drop(repeated);

    // Two gateways send the same message, and both receive an answer.
    let from_first = program.expect(&chat, "three").await?;
    chat.cluster.gateways[0].pause()?;
    chat.clock.advance(MINUTE_MS)?;
    let mut second = chat.second_gateway()?;
    let from_second = program.expect(&chat, "three").await?;
    chat.cluster.gateways[0].resume()?;
    from_second.reply(&json!({"text": "Done"}))?;
    chat.owner.wait_for_message(GENERAL, "Done").await?;
    second.kill();
    from_first.reply(&json!({"text": "Done again"}))?;

    // The first gateway handles its answer before it sends the next message.
    chat.owner.post(GENERAL, "four").await?;
    chat.clock.advance(MINUTE_MS)?;
    chat.owner.post(GENERAL, "five").await?;
    program.expect(&chat, "four").await?;
    program.expect(&chat, "five").await?;
    let expected = json!(["one", "two", "three", "Done", "four", "five"]);
    assert_eq!(chat.owner.texts(GENERAL).await?, expected);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn sends_nothing_that_was_written_while_the_bot_was_not_in_the_room() -> Result<()> {
    let chat = Chat::start().await?;
    let owner = &chat.owner;
    let mut program = register(&chat, "CI").await?;
    let mut witness = register(&chat, "Witness").await?;
    let bot = program.id;
    let membership = |change: &str| json!({"t": change, "room": GENERAL, "user": bot});

    owner.over_socket(membership("remove")).await?;
    owner.post(GENERAL, "without CI").await?;
    witness.expect(&chat, "without CI").await?;
    let list = owner.get("outgoing-hooks").await?;
    assert_eq!(column(&list["hooks"], "suspended"), json!([null, true]));

    owner.over_socket(membership("invite")).await?;
    owner.post(GENERAL, "with CI").await?;
    program.expect(&chat, "with CI").await?;
    Ok(())
}
