//! Threads over HTTP and sockets: their markers, their followers, and mails about their replies.

use anyhow::{Context as _, Result};
use scenarios::client::GENERAL;
use serde_json::{Value, json};

use super::support::chat::{Chat, PUBLIC_URL};
use super::support::clock::MINUTE_MS;
use super::support::smtp::MailServer;
use super::support::user::{User, assert_fields, column};
use super::support::wait::TIMEOUT;

async fn post(user: &User, message: Value) -> Result<u64> {
    let route = format!("POST rooms/{GENERAL}/messages");
    let posted = user.expect(201, &route, message).await?;
    posted["seq"].as_u64().context("a seq")
}

async fn reply(user: &User, thread: u64, text: &str) -> Result<u64> {
    post(user, json!({"body": text, "reply_to": thread})).await
}

async fn general(user: &User) -> Result<Value> {
    Ok(user.get("unread").await?["rooms"][0].take())
}

#[tokio::test(flavor = "multi_thread")]
async fn keeps_a_reply_unread_through_a_crash_until_its_thread_is_read() -> Result<()> {
    let mut chat = Chat::start().await?;
    let (olga, ann) = (chat.owner.clone(), chat.member("Ann").await?);
    let file = olga
        .connect()
        .await?
        .send_file(GENERAL, "plan.txt", b"a plan")
        .await?;
    let root = olga.messages(GENERAL).await?[0]["seq"]
        .as_u64()
        .context("a seq")?;
    let seq = reply(&olga, root, "@Ann, please approve").await?;
    let shared = json!({"body": "decided", "reply_to": root, "also_in_room": true});
    let last = post(&olga, shared).await?;
    let counts =
        json!({"unread": 3, "mentions": 1, "without_threads": {"unread": 2, "mentions": 0}});
    assert_fields(&general(&ann).await?, &counts);
    ann.over_socket(json!({"t": "read", "room": GENERAL, "seq": last}))
        .await?;

    chat.crash().await?;
    let state = json!({"room": GENERAL, "thread": root, "read": root, "following": true,
        "unread": 1, "mentions": 1, "head": last});
    assert_fields(
        &general(&ann).await?,
        &json!({"unread": null, "threads": [state]}),
    );
    let listed = ann.get("threads").await?["threads"][0].take();
    assert_eq!(listed["state"], state);
    assert_eq!(listed["message"]["files"][0]["id"], file);
    let thread = format!("rooms/{GENERAL}/messages/{root}");
    let replies = ann.get(&format!("{thread}/replies")).await?;
    assert_eq!(replies["thread"], state);
    assert_eq!(
        column(&replies["events"], "thread_only"),
        json!([true, null])
    );
    assert_eq!(
        column(&replies["events"], "also_in_room"),
        json!([null, true])
    );
    let hit = json!({"seq": seq, "reply_to": root, "unread": true});
    assert_fields(&ann.get("mentions").await?["hits"][0], &hit);

    let mut other_device = ann.connect().await?;
    ann.expect(204, &format!("POST {thread}/read"), json!({"seq": seq}))
        .await?;
    let event = other_device
        .wait_for(TIMEOUT, |frame| frame["t"] == "uev")
        .await?;
    assert_fields(
        &event["thread"],
        &json!({"thread": root, "read": seq, "unread": 0}),
    );
    assert_eq!(general(&ann).await?["threads"], Value::Null);

    let reader = ann.token_with_scope("read").await?;
    reader
        .expect(403, &format!("POST {thread}/follow"), json!({"on": false}))
        .await?;
    ann.expect(204, &format!("POST {thread}/follow"), json!({"on": false}))
        .await?;
    assert_eq!(ann.get("threads").await?["threads"], json!([]));
    let no_reply = json!({"body": "hi", "also_in_room": true});
    ann.expect(400, &format!("POST rooms/{GENERAL}/messages"), no_reply)
        .await?;
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn tells_only_its_followers_that_they_follow_a_reply_live_and_in_a_replay() -> Result<()> {
    let chat = Chat::start().await?;
    let (ann, ben) = (chat.member("Ann").await?, chat.member("Ben").await?);
    let root = chat.owner.post(GENERAL, "a plan").await?;
    ann.over_socket(json!({"t": "follow", "room": GENERAL, "thread": root, "on": true}))
        .await?;
    let mut live = [ann.connect().await?, ben.connect().await?];
    for client in &mut live {
        let is_live = |frame: &Value| frame["t"] == "live" && frame["room"] == GENERAL;
        client.wait_for(TIMEOUT, is_live).await?;
    }
    let seq = reply(&chat.owner, root, "the details").await?;
    for mut clients in [live, [ann.connect().await?, ben.connect().await?]] {
        for (client, following) in clients.iter_mut().zip([json!(true), Value::Null]) {
            client.read_to(GENERAL, seq, TIMEOUT).await?;
            let expected = json!({"thread_only": true, "following": following, "followers": null});
            assert_fields(&client.events[&GENERAL][&seq], &expected);
        }
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn tells_open_pages_of_changed_notification_preferences() -> Result<()> {
    let chat = Chat::start().await?;
    let mut page = chat.owner.connect().await?;
    let preferences = json!({"paused_until_ms": 0, "quiet_from": 0, "quiet_until": 0,
        "time_zone": "UTC", "keywords": ["🚨"], "hide_text": false});
    chat.owner
        .expect(
            204,
            "PUT me/notifications",
            json!({"preferences": preferences}),
        )
        .await?;
    let event = page.wait_for(TIMEOUT, |frame| frame["t"] == "uev").await?;
    assert_fields(&event, &json!({"preferences": true, "profile": null}));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn mails_a_link_to_a_reply_unless_its_thread_is_read_or_left() -> Result<()> {
    let mut server = MailServer::start().await?;
    let mut chat = Chat::start_with(&server.settings()).await?;
    let reader = server.member(&chat, "reader").await?;
    let leaver = server.member(&chat, "leaver").await?;
    let ann = server.member(&chat, "ann").await?;
    let root = chat.owner.post(GENERAL, "a plan").await?;
    let seq = reply(&chat.owner, root, "@reader @leaver hello").await?;
    let thread = format!("POST rooms/{GENERAL}/messages/{root}");
    reader
        .expect(204, &format!("{thread}/read"), json!({"seq": seq}))
        .await?;
    leaver
        .expect(204, &format!("{thread}/follow"), json!({"on": false}))
        .await?;
    // A mail to those two would be due before the one to Ann.
    chat.clock.advance(3 * MINUTE_MS)?;
    let seq = reply(&chat.owner, root, "@ann, please approve").await?;
    ann.over_socket(json!({"t": "read", "room": GENERAL, "seq": seq}))
        .await?;
    chat.clock.advance(10 * MINUTE_MS)?;
    let [mail] = server.expect(["ann"]).await?;
    let expected = format!(
        "#general (1)\n  Olga: @ann, please approve\n    {PUBLIC_URL}/#/rooms/{GENERAL}/{seq}\n"
    );
    assert!(mail.body.starts_with(&expected), "{mail:?}");
    Ok(())
}
