//! A program's server decides what `Retry-After` says, and no value of it stops the deliveries.

use anyhow::Result;
use scenarios::client::GENERAL;
use serde_json::json;

use super::support::chat::Chat;
use super::support::program::Program;

#[tokio::test(flavor = "multi_thread")]
async fn gives_a_message_up_when_a_program_asks_for_an_endless_pause() -> Result<()> {
    let chat = Chat::start().await?;
    let mut program = Program::register(&chat, json!({"name": "CI", "room": GENERAL})).await?;
    for text in ["one", "two", "three", "four"] {
        chat.owner.post(GENERAL, text).await?;
    }

    // After a retry, the age of the message and the pause together exceed the largest duration.
    let call = program.expect(&chat, "one").await?;
    call.request.respond(503, &[], "")?;
    for (text, pause) in [
        ("one", "18446744073709551615"),
        ("two", "99999999999999999999999"),
        ("three", "Fri, 31 Dec 9999 23:59:59 GMT"),
    ] {
        let call = program.expect(&chat, text).await?;
        call.request.respond(503, &[("retry-after", pause)], "")?;
    }
    program.expect(&chat, "four").await?;
    Ok(())
}
