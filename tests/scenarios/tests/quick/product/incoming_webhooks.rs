//! Programs post messages at the address of a webhook, as they do in Slack and Mattermost.

use anyhow::{Context as _, Result};
use scenarios::client::GENERAL;
use serde_json::{Value, json};

use super::support::chat::Chat;
use super::support::user::{NO_BODY, User, assert_fields, column, secret, status_and_body};
use super::support::wait::TIMEOUT;

/// What Grafana, GitLab and other programs send, and the lines that each payload becomes.
const CASES: &str = include_str!("../../../../support/cases/webhooks.json");

/// Creates a webhook, and returns the id of its bot and its address.
async fn create(chat: &Chat, admin: &User, mut hook: Value) -> Result<(u64, String)> {
    let secret = secret();
    hook["secret"] = json!(secret);
    let created = admin.expect(201, "POST hooks", hook).await?;
    let id = created["id"].as_u64().context("an id")?;
    Ok((id, format!("{}/hooks/{secret}", chat.gateway.url)))
}

#[tokio::test(flavor = "multi_thread")]
async fn posts_what_programs_send_and_refuses_mistakes_as_slack_does() -> Result<()> {
    let chat = Chat::start().await?;
    let (owner, http) = (&chat.owner, &chat.gateway.http);
    let (bot, url) = create(&chat, owner, json!({"name": "Monitor", "room": GENERAL})).await?;

    let post = |url: &str, body: &str| status_and_body(http.post(url).body(body.to_owned()));
    let valid = r#"{"text":"x"}"#;
    assert_eq!(post(&url, "{").await?, "400 invalid_payload");
    assert_eq!(post(&url, "{}").await?, "400 no_text");
    assert_eq!(post(&format!("{url}/"), "{}").await?, "400 no_text");
    assert_eq!(post(&format!("{url}x"), valid).await?, "404 no_service");
    assert_eq!(post(&url[..url.len() - 1], valid).await?, "404 no_service");
    assert_eq!(post(&format!("{url}/x"), valid).await?, "404 no_service");
    let large = json!({"text": "x".repeat(1 << 20)}).to_string();
    assert_eq!(post(&url, &large).await?, "413 invalid_payload");
    assert_eq!(owner.texts(GENERAL).await?, json!([]));

    let mut socket = owner.connect().await?;
    let slack = json!({"text": "*Disk* full on <https://db.example/1|db-1>", "username": "Nagios"});
    assert_eq!(chat.gateway.post(&url, slack).await?, "200 ok");
    let live = socket.wait_for(TIMEOUT, |frame| frame["ev"]["kind"] == "message");
    let expected = json!({
        "author": {"id": bot, "name": "Monitor"},
        "shown_name": "Nagios",
        "body": "**Disk** full on [db-1](https://db.example/1) (db.example)",
    });
    assert_fields(&live.await?["ev"], &expected);

    let mattermost = [("payload", r#"{"text":"**Build 7** & *more*"}"#)];
    let request = http.post(format!("{url}/markdown")).form(&mattermost);
    assert_eq!(status_and_body(request).await?, "200 ok");
    let expected = json!({"shown_name": "Monitor", "body": "**Build 7** & *more*"});
    assert_fields(&owner.messages(GENERAL).await?[1], &expected);

    let cases: Vec<Value> = serde_json::from_str(CASES)?;
    assert!(!cases.is_empty());
    for (number, case) in cases.iter().enumerate() {
        let request = match (case["type"].as_str(), case["body"].as_str()) {
            (Some(kind), Some(body)) => {
                let request = http.post(&url).header("content-type", kind);
                request.body(body.to_owned())
            }
            (Some(_), None) => {
                let payload = case["payload"].to_string();
                http.post(&url).form(&[("payload", payload.as_str())])
            }
            (None, _) => http.post(&url).json(&case["payload"]),
        };
        let sender = &case["sender"];
        assert_eq!(status_and_body(request).await?, "200 ok", "{sender}");
        let texts = owner.texts(GENERAL).await?;
        let text = texts[2 + number].as_str().context("a message")?;
        let lines: Value = text.split('\n').collect();
        assert_eq!(lines, case["shown"], "{sender}");
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn reads_bodies_as_windows_shells_and_cut_strings_send_them() -> Result<()> {
    let chat = Chat::start().await?;
    let hook = json!({"name": "Script", "room": GENERAL});
    let (_, url) = create(&chat, &chat.owner, hook).await?;
    let json = |text: &[u8]| [br#"{"text":""#, text, br#""}"#].concat();
    let utf16 = "\u{feff}{\"text\":\"Größe\"}".encode_utf16();
    let form = b"payload=%7B%22text%22%3A%22Gr%F6%DFe+%80%22%7D".to_vec();
    let cases = [
        ("", json(b"Gr\xc3\xb6\xc3\x9fe \xc3"), "Größe \u{fffd}"),
        ("", json(b"failed \xf0\x9f\x94"), "failed \u{fffd}"),
        ("", json(b"5 \x80 \x96 ok"), "5 € – ok"),
        ("", json(b"\x84Gru\xdf\x93"), "„Gruß“"),
        ("; charset=utf-8", json(b"Gr\xf6\xdfe"), "Größe"),
        ("; charset=ISO-8859-1", json("Größe".as_bytes()), "Größe"),
        ("; charset=windows-1251", json(b"\xe4\xe0"), "да"),
        ("", utf16.flat_map(u16::to_le_bytes).collect(), "Größe"),
        ("", form, "Größe €"),
        ("", json(br"\ud83d\udd25 \ud83d"), "🔥 \u{fffd}"),
        ("", json(br"\udd25 \u00e4"), "\u{fffd} ä"),
        ("", json(br"C:\users\tom a\nb"), "C:\\users\\tom a\nb"),
    ];
    for (charset, body, text) in &cases {
        let request = chat.gateway.http.post(&url).body(body.clone());
        let request = request.header("content-type", format!("application/json{charset}"));
        assert_eq!(status_and_body(request).await?, "200 ok", "{text}");
    }
    let texts = cases.map(|(_, _, text)| text);
    assert_eq!(chat.owner.texts(GENERAL).await?, json!(texts));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn shows_texts_in_the_markup_that_their_sender_means() -> Result<()> {
    let chat = Chat::start().await?;
    let hook = json!({"name": "Script", "room": GENERAL});
    let (_, url) = create(&chat, &chat.owner, hook).await?;
    let rich = json!({"type": "rich_text_section", "elements": [
        {"type": "text", "text": "ask "}, {"type": "user", "user_id": "U1"},
        {"type": "text", "text": " in "}, {"type": "channel", "channel_id": "C1"},
    ]});
    let blocks = json!({"blocks": [{"type": "rich_text", "elements": [rich]}]});
    let plain = json!({"text": "*a* b_c 2 * 3 <!here>", "mrkdwn": false});
    let markdown = json!({"text": "*it*\n```sh\nls\n```"});
    let cases = [
        ("curl", blocks, "ask @U1 in #C1"),
        ("curl", plain, "*a\u{206a}* b_c 2 * 3 @here"),
        ("Apprise", markdown, "*it*\n```sh\nls\n```"),
    ];
    for (client, payload, text) in &cases {
        let request = chat.gateway.http.post(&url).header("user-agent", *client);
        let response = status_and_body(request.json(payload)).await?;
        assert_eq!(response, "200 ok", "{text}");
    }
    let texts = cases.map(|(_, _, text)| text);
    assert_eq!(chat.owner.texts(GENERAL).await?, json!(texts));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn lets_admins_manage_webhooks_that_last_until_they_are_deleted() -> Result<()> {
    let mut chat = Chat::start().await?;
    let admin = chat.user_with_role("Ada", "admin").await?;
    let private = json!({"t": "create", "name": "board", "private": true});
    let board = chat.owner.over_socket(private).await?;
    let (id, url) = create(&chat, &admin, json!({"name": "CI", "room": GENERAL})).await?;
    let hook = json!({"name": "Minutes", "room": board});
    let (_, board_url) = create(&chat, &chat.owner, hook).await?;

    let delete = format!("DELETE hooks/{id}");
    let new = |room| json!({"name": "New", "room": room, "secret": secret()});
    chat.require_admin_for(&[
        ("GET hooks", NO_BODY),
        ("POST hooks", new(GENERAL)),
        (&delete, NO_BODY),
    ])
    .await?;
    // An admin has no access to a private room of others.
    admin.expect(404, "POST hooks", new(board)).await?;
    let hooks = &admin.get("hooks").await?["hooks"];
    assert_eq!(column(hooks, "name"), json!(["Minutes", "CI"]));
    assert_eq!(column(hooks, "room_name"), json!(["", "general"]));
    assert_eq!(column(hooks, "created_by"), json!(["Olga", "Ada"]));

    chat.restart().await?;
    let post = |url, text| chat.gateway.post(url, json!({"text": text}));
    assert_eq!(post(&url, "after the restart").await?, "200 ok");
    assert_eq!(post(&board_url, "agenda").await?, "200 ok");
    let archive = json!({"t": "archive", "room": board, "archived": true});
    chat.owner.over_socket(archive).await?;
    assert_eq!(post(&board_url, "x").await?, "410 channel_is_archived");
    assert_eq!(chat.owner.texts(board).await?, json!(["agenda"]));

    admin.expect(204, &delete, NO_BODY).await?;
    assert_eq!(post(&url, "x").await?, "404 no_service");
    assert_eq!(admin.texts(GENERAL).await?, json!(["after the restart"]));
    let hooks = &admin.get("hooks").await?["hooks"];
    assert_eq!(column(hooks, "name"), json!(["Minutes"]));
    Ok(())
}
