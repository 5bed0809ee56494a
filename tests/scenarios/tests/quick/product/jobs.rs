//! The jobs do not delay each other, and admins see why one has failed.

use anyhow::{Context as _, Result};
use proto::Query as _;
use proto::v1::chat_client::ChatClient;
use proto::v1::{GetJobsRequest, Jobs};
use scenarios::client::GENERAL;
use serde_json::{Value, json};

use super::support::browser::Browser;
use super::support::chat::Chat;
use super::support::clock::MINUTE_MS;
use super::support::program::Program;
use super::support::smtp::MailServer;
use super::support::user::{NO_BODY, assert_fields, column};
use super::support::wait::{Deadline, TIMEOUT};

/// Waits until the entry of a kind in `GET jobs` has this field, and returns the entry.
async fn entry_with(chat: &Chat, kind: &str, field: &str) -> Result<Value> {
    let deadline = Deadline::start();
    loop {
        let list = chat.owner.get("jobs").await?;
        let mut entries = list["jobs"].as_array().context("jobs")?.iter();
        let entry = entries.find(|entry| entry["kind"] == kind);
        if let Some(entry) = entry.filter(|entry| !entry[field].is_null()) {
            return Ok(entry.clone());
        }
        deadline
            .retry(&format!("no {field} of {kind}: {list}"))
            .await?;
    }
}

async fn send_test_mail(chat: &Chat, language: &str) -> Result<Value> {
    let request = json!({"email": "olga@example.org", "language": language});
    chat.owner.expect(200, "POST jobs/test-mail", request).await
}

async fn set_smtp_url(chat: &mut Chat, url: &str) -> Result<()> {
    let gateway = &mut chat.cluster.gateways[0];
    gateway.stop(TIMEOUT)?;
    gateway.set_env("CHATTERBOX_GATEWAY_SMTP_URL", url);
    gateway.restart()?;
    Box::pin(chat.cluster.ready(TIMEOUT)).await?;
    Ok(())
}

/// Stops the gateway gracefully, reads the lease from the replica, and starts the gateway again.
async fn lease_after_stop(chat: &mut Chat) -> Result<Jobs> {
    chat.cluster.gateways[0].stop(TIMEOUT)?;
    let address = format!("http://{}", chat.cluster.replicas[0].address);
    let mut replica = ChatClient::connect(address).await?;
    let response = replica
        .query(GetJobsRequest::default().into_query())
        .await?;
    let response = response
        .into_inner()
        .kind
        .and_then(GetJobsRequest::response);
    chat.cluster.gateways[0].restart()?;
    Box::pin(chat.cluster.ready(TIMEOUT)).await?;
    Ok(response.context("the jobs")?.jobs.unwrap_or_default())
}

#[tokio::test(flavor = "multi_thread")]
async fn takes_the_lease_only_for_work_and_frees_it_with_a_last_report() -> Result<()> {
    let mut chat = Chat::start().await?;
    let cy = chat.member("Cy").await?;
    chat.owner.post(GENERAL, "@Cy has no browser").await?;
    assert!(lease_after_stop(&mut chat).await?.holder.is_empty());

    let mut browser = Browser::subscribe(&cy).await?;
    chat.owner.post(GENERAL, "@Cy one").await?;
    browser.expect(&chat, "@Cy one").await?;
    let lease = lease_after_stop(&mut chat).await?;
    assert!(!lease.holder.is_empty() && lease.lease_until_ms <= chat.clock.now_ms());
    // A repetition would come first, or be counted in this notification.
    chat.owner.post(GENERAL, "@Cy two").await?;
    browser.expect(&chat, "@Cy two").await?;
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn delays_no_other_job_while_the_mail_server_is_silent() -> Result<()> {
    let mut server = MailServer::start().await?;
    let mut chat = Chat::start_with(&server.settings()).await?;
    server.member(&chat, "greylisted").await?;
    let ann = server.member(&chat, "ann").await?;
    let mut browser = Browser::subscribe(&ann).await?;
    let hook = json!({"name": "CI", "room": GENERAL, "words": ["build"]});
    let mut program = Program::register(&chat, hook).await?;

    // The gateway waits for this answer for a minute, which is longer than the test waits.
    let _silence = server.delay_refusal().await;
    chat.owner.post(GENERAL, "@greylisted hello").await?;
    chat.clock.advance(11 * MINUTE_MS)?;
    server.expect(["greylisted"]).await?;

    let reminder = json!({"at_ms": chat.clock.now_ms() + MINUTE_MS, "text": "tea"});
    chat.owner.expect(204, "POST reminders", reminder).await?;
    chat.owner.post(GENERAL, "build for @ann").await?;
    browser.expect(&chat, "build for @ann").await?;
    program.expect(&chat, "build for @ann").await?;
    chat.clock.advance(11 * MINUTE_MS)?;
    server.expect(["ann"]).await?;
    for kind in ["push", "mail", "webhook", "reminder"] {
        let entry = entry_with(&chat, kind, "succeeded_ms").await?;
        assert_fields(&entry, &json!({"enabled": true, "error": null}));
    }
    let room = chat.owner.direct_room("Reminders").await?;
    let texts = chat.owner.texts(room.context("a reminder")?).await?;
    assert_eq!(texts, json!(["⏰ tea"]));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn shows_admins_the_last_error_without_addresses_or_messages() -> Result<()> {
    let mut chat = Chat::start().await?;
    let test_mail = json!({"email": "olga@example.org", "language": "en"});
    chat.require_admin_for(&[("GET jobs", NO_BODY), ("POST jobs/test-mail", test_mail)])
        .await?;
    let list = chat.owner.get("jobs").await?;
    assert_eq!(
        column(&list["jobs"], "error"),
        json!([null, null, null, null, null, null])
    );
    assert_eq!(
        entry_with(&chat, "mail", "enabled").await?["enabled"],
        false
    );

    let cy = chat.member("Cy").await?;
    let mut subscription = Browser::subscribe(&cy).await?.subscription();
    // The port is bound, so no other program can get it, and refuses connections.
    let closed = tokio::net::TcpSocket::new_v4()?;
    closed.bind("127.0.0.1:0".parse()?)?;
    subscription["endpoint"] = json!(format!("http://{}/secret", closed.local_addr()?));
    cy.expect(204, "PUT me/push", subscription).await?;
    let mut program = Program::register(&chat, json!({"name": "CI", "room": GENERAL})).await?;
    chat.owner.post(GENERAL, "@Cy secret").await?;
    let call = program.expect(&chat, "@Cy secret").await?;
    call.request.respond(503, &[], "secret")?;
    program.expect(&chat, "@Cy secret").await?;

    let expected = "The webhook “CI” returned 503 Service Unavailable.";
    let webhook = entry_with(&chat, "webhook", "succeeded_ms").await?;
    assert_eq!(webhook["error"], expected);
    let push = entry_with(&chat, "push", "failed_ms").await?;
    let error = push["error"].as_str().context("an error")?;
    let cause = "Cannot reach the push service 127.0.0.1: Connection refused";
    assert!(
        error.starts_with(cause) && !error.contains("secret"),
        "{error}"
    );
    assert!(chat.cluster.gateways[0].output().contains(cause));

    chat.restart().await?;
    assert_eq!(
        entry_with(&chat, "webhook", "error").await?["error"],
        expected
    );
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn explains_why_a_test_mail_fails_and_sends_no_password_in_clear() -> Result<()> {
    let mut server = MailServer::start().await?;
    let mut chat = Chat::start_with(&server.settings()).await?;
    assert_eq!(send_test_mail(&chat, "de").await?, json!({"sent": true}));
    let [mail] = server.expect(["olga"]).await?;
    assert_eq!(mail.header("Subject"), "Test-E-Mail");
    assert!(mail.body.contains("prüft"), "{mail:?}");

    let port = server.url.rsplit(':').next().context("a port")?;
    let refused = "(535): rejected: AUTH PLAIN ***. Check the user and password";
    let no_tls = "STARTTLS is not supported on this server. Use a port with TLS";
    // The resolver reads this name as 127.0.0.1, and the gateway takes it for another machine.
    let remote = "0x7f000001";
    for (host, query, expected) in [
        ("127.0.0.1", "", refused),
        ("127.0.0.1", "?starttls=true", no_tls),
        (remote, "", no_tls),
        (remote, "?tls=none", refused),
    ] {
        let url = format!("smtp://chat:hunter2@{host}:{port}{query}");
        set_smtp_url(&mut chat, &url).await?;
        let response = send_test_mail(&chat, "en").await?;
        let error = response["error"].as_str().unwrap_or_default();
        assert!(
            response["sent"] == false && error.contains(expected),
            "{url}: {response}"
        );
    }
    assert!(!chat.cluster.gateways[0].output().contains("hunter2"));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn keeps_a_mail_until_a_wrong_password_is_corrected() -> Result<()> {
    let mut server = MailServer::start().await?;
    let mut chat = Chat::start_with(&server.settings()).await?;
    server.member(&chat, "ann").await?;
    set_smtp_url(&mut chat, &server.url.replace("//", "//chat:wrong@")).await?;
    chat.owner.post(GENERAL, "@ann hello").await?;
    chat.clock.advance(11 * MINUTE_MS)?;
    entry_with(&chat, "mail", "failed_ms").await?;

    set_smtp_url(&mut chat, &server.url).await?;
    let [mail] = server.expect(["ann"]).await?;
    assert!(mail.body.contains("@ann hello"), "{mail:?}");
    Ok(())
}
