//! Another gateway sends the notifications that a killed or stopped gateway has left.

use anyhow::{Context as _, Result};
use proto::v1::ListNotificationsRequest;
use proto::v1::chat_client::ChatClient;
use scenarios::client::GENERAL;
use serde_json::json;

use super::product::support::browser::Browser;
use super::product::support::chat::Chat;
use super::product::support::clock::MINUTE_MS;
use super::product::support::smtp::MailServer;
use super::product::support::wait::{Deadline, TIMEOUT};

/// Waits until the recorded progress has passed all notifications, and lists `count` as delayed.
async fn wait_for_delayed(chat: &Chat, count: usize) -> Result<()> {
    let address = format!("http://{}", chat.cluster.replicas[0].address);
    let mut replica = ChatClient::connect(address).await?;
    let deadline = Deadline::start();
    loop {
        let page = replica.list_notifications(ListNotificationsRequest::default());
        let page = page.await?.into_inner();
        if page.notifications.is_empty() && page.delayed.len() == count {
            return Ok(());
        }
        deadline
            .retry(&format!("delayed: {:?}", page.delayed))
            .await?;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn sends_a_push_that_was_deferred_for_an_active_user() -> Result<()> {
    for is_crash in [true, false] {
        let mut chat = Chat::start().await?;
        let cy = chat.member("Cy").await?;
        let mut browser = Browser::subscribe(&cy).await?;
        let mut notified = Browser::subscribe(&chat.member("Wes").await?).await?;
        let mut page = cy.connect().await?;
        page.write(&json!({"t": "watch", "people": [cy.id]}))
            .await?;
        page.wait_for(TIMEOUT, |frame| frame["people"][0]["presence"] == "online")
            .await?;
        chat.owner.post(GENERAL, "@Cy @Wes hello").await?;
        notified.expect(&chat, "@Cy @Wes hello").await?;
        wait_for_delayed(&chat, 1).await?;

        if is_crash {
            chat.cluster.gateways[0].kill();
        } else {
            chat.cluster.gateways[0].stop(TIMEOUT)?;
        }
        chat.clock.advance(MINUTE_MS)?;
        let _second = chat.second_gateway()?;
        let sent = browser.expect(&chat, "@Cy @Wes hello").await;
        sent.with_context(|| format!("crash: {is_crash}"))?;
        wait_for_delayed(&chat, 0).await?;
        assert!(notified.service.is_empty());
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn retries_a_push_only_for_the_browser_whose_service_was_failing() -> Result<()> {
    let mut chat = Chat::start().await?;
    let mut failing = Browser::subscribe(&chat.member("Cy").await?).await?;
    let mut notified = Browser::subscribe(&chat.gateway.sign_in("Cy").await?).await?;
    chat.owner.post(GENERAL, "@Cy hello").await?;
    notified.expect(&chat, "@Cy hello").await?;
    for seconds in ["0", "3600"] {
        let request = failing.expect(&chat, "@Cy hello").await?.request;
        request.respond(503, &[("retry-after", seconds)], "")?;
    }
    chat.clock.advance(2 * MINUTE_MS)?;
    wait_for_delayed(&chat, 1).await?;

    // The second crash interrupts the gateway that has taken over.
    let mut unanswered = Vec::new();
    for _ in 0..2 {
        chat.crash().await?;
        chat.clock.advance(MINUTE_MS)?;
        unanswered.push(failing.expect(&chat, "@Cy hello").await?);
    }
    drop(unanswered);
    wait_for_delayed(&chat, 0).await?;
    assert!(notified.service.is_empty());
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn repeats_an_interrupted_email_with_the_same_message_id() -> Result<()> {
    let mut server = MailServer::start().await?;
    let mut chat = Chat::start_with(&server.settings()).await?;
    server.member(&chat, "greylisted").await?;
    let _silence = server.delay_refusal().await;
    chat.owner.post(GENERAL, "@greylisted hello").await?;
    chat.clock.advance(11 * MINUTE_MS)?;
    let [interrupted] = server.expect(["greylisted"]).await?;

    chat.cluster.gateways[0].kill();
    chat.clock.advance(MINUTE_MS)?;
    let _second = chat.second_gateway()?;
    let [repeated] = server.expect(["greylisted"]).await?;
    assert!(!repeated.header("Message-ID").is_empty());
    assert_eq!(
        repeated.header("Message-ID"),
        interrupted.header("Message-ID")
    );
    Ok(())
}
