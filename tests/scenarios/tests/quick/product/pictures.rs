//! Profile pictures, custom emoji, and the types under which files are served.

use anyhow::{Context as _, Result};
use reqwest::Response;
use scenarios::client::GENERAL;
use serde_json::{Value, json};
use uuid::Uuid;

use super::support::chat::Chat;
use super::support::user::{NO_BODY, User, assert_fields, column, secret};

/// A GIF of one pixel, with a comment that a new encoding drops.
pub(super) const GIF: &[u8] = b"GIF89a\x01\0\x01\0\x80\0\0\xff\0\0\0\0\0\
    \x21\xfe\x06secret\0\x2c\0\0\0\0\x01\0\x01\0\0\x02\x02\x44\x01\0\x3b";

async fn put(chat: &Chat, user: &User, path: &str, content: &[u8]) -> Result<Response> {
    let url = format!("{}/api/v1/{path}", chat.gateway.url);
    let request = chat.gateway.http.put(url).bearer_auth(&user.token);
    Ok(request.body(content.to_vec()).send().await?)
}

/// `id`: a file's id in JSON.
pub(super) async fn download(chat: &Chat, user: &User, id: &Value) -> Result<Response> {
    let id = id.as_str().context("the id of a file")?;
    let url = format!("{}/api/v1/files/{id}", chat.gateway.url);
    let request = chat.gateway.http.get(url).bearer_auth(&user.token);
    Ok(request.send().await?)
}

#[tokio::test(flavor = "multi_thread")]
async fn serves_a_profile_picture_without_its_metadata_until_it_is_removed() -> Result<()> {
    let mut chat = Chat::start().await?;
    let (ann, bot) = (chat.member("Ann").await?, chat.bot("Builder").await?);
    for broken in [&b"<svg xmlns='x'/>"[..], &GIF[..20]] {
        assert_eq!(put(&chat, &ann, "me/picture", broken).await?.status(), 400);
    }
    let writer = ann.token_with_scope("write").await?;
    assert_eq!(put(&chat, &writer, "me/picture", GIF).await?.status(), 403);
    for user in [&ann, &bot] {
        assert_eq!(put(&chat, user, "me/picture", GIF).await?.status(), 204);
    }
    chat.crash().await?;

    let picture = ann.get("me").await?["user"]["picture"].clone();
    let people = column(&chat.owner.get("people").await?["people"], "picture");
    assert!(people.as_array().context("people")?.contains(&picture));
    let response = download(&chat, &chat.owner, &picture).await?;
    assert_eq!(response.headers()["content-type"], "image/jpeg");
    let caching = &response.headers()["cache-control"];
    assert_eq!(caching, "private, max-age=31536000, immutable");
    assert!(!String::from_utf8_lossy(&response.bytes().await?).contains("secret"));
    assert_eq!(download(&chat, &bot, &picture).await?.status(), 404);

    let remove = format!("DELETE people/{}/picture", ann.id);
    bot.expect(403, &remove, NO_BODY).await?;
    chat.owner.expect(204, &remove, NO_BODY).await?;
    assert_eq!(ann.get("me").await?["user"]["picture"], Value::Null);
    assert_eq!(download(&chat, &ann, &picture).await?.status(), 404);
    let audit = chat.owner.get("audit?action=picture_removed").await?;
    assert_eq!(audit["entries"][0]["user"]["name"], "Ann");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn offers_custom_emoji_to_users_and_webhooks() -> Result<()> {
    let chat = Chat::start().await?;
    let (ann, guest) = (
        chat.member("Ann").await?,
        chat.user_with_role("Gus", "guest").await?,
    );
    let retried = format!("emoji/ship_it_now/picture?cid={}", Uuid::now_v7());
    let wide = [&GIF[..6], b"\x01\x04", &GIF[8..]].concat();
    for (user, path, content, status) in [
        (&ann, retried.as_str(), GIF, 204),
        (&ann, retried.as_str(), GIF, 204),
        (&ann, "emoji/ship_it_now/picture", GIF, 409),
        (&ann, "emoji/fire/picture", GIF, 409),
        (&ann, "emoji/thinking_face/picture", GIF, 409),
        (&ann, "emoji/Ship/picture", GIF, 400),
        (&ann, "emoji/too_wide/picture", wide.as_slice(), 413),
        (&guest, "emoji/of_a_guest/picture", GIF, 403),
    ] {
        assert_eq!(
            put(&chat, user, path, content).await?.status(),
            status,
            "{path}"
        );
    }
    let storage = chat.owner.get("storage").await?;
    assert_eq!(storage["used"], GIF.len(), "no upload is left behind");
    let list = guest.get("emoji").await?["emoji"].clone();
    assert_eq!(column(&list, "name"), json!(["ship_it_now"]));
    let content = download(&chat, &guest, &list[0]["picture"]).await?;
    assert_eq!(content.bytes().await?, GIF);

    let secret = secret();
    let hook = json!({"name": "CI", "room": GENERAL, "secret": secret});
    chat.owner.expect(201, "POST hooks", hook).await?;
    let url = format!("{}/hooks/{secret}", chat.gateway.url);
    for (text, shown) in [
        (":ship_it_now:", json!(":ship_it_now:")),
        (":no_such:", Value::Null),
    ] {
        let payload = json!({"text": text, "icon_emoji": text});
        assert_eq!(chat.gateway.post(&url, payload).await?, "200 ok");
        assert_eq!(
            ann.wait_for_message(GENERAL, text).await?["shown_emoji"],
            shown
        );
    }

    guest
        .expect(403, "DELETE emoji/ship_it_now", NO_BODY)
        .await?;
    ann.expect(204, "DELETE emoji/ship_it_now", NO_BODY).await?;
    assert_eq!(guest.get("emoji").await?["emoji"], json!([]));
    let audit = chat.owner.get("audit").await?;
    assert_fields(
        &audit["entries"][0],
        &json!({"action": "emoji_deleted", "emoji": "ship_it_now"}),
    );
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn opens_a_pdf_in_a_tab_but_never_a_drawing() -> Result<()> {
    let chat = Chat::start().await?;
    let drawing = b"<svg xmlns='http://www.w3.org/2000/svg'><script/></svg>";
    for (name, content, media_type, disposition) in [
        ("plan.pdf", &b"%PDF-1.7\n"[..], "application/pdf", "inline"),
        ("logo.svg", &drawing[..], "image/svg+xml", "attachment"),
        (
            ".sizes",
            &b"MZ;Gr\xf6\xdfe\r\n"[..],
            "text/plain",
            "attachment",
        ),
    ] {
        let stored = put(&chat, &chat.owner, &format!("files/{name}"), content).await?;
        let file = stored.json::<Value>().await?["file"].clone();
        assert_fields(&file, &json!({"name": name, "type": media_type}));
        let response = download(&chat, &chat.owner, &file["id"]).await?;
        let header = |name: &str| response.headers()[name].to_str();
        assert_eq!(header("content-type")?, media_type);
        assert_eq!(header("x-content-type-options")?, "nosniff");
        assert!(
            header("content-disposition")?.starts_with(disposition),
            "{name}"
        );
        let policy = header("content-security-policy")?;
        assert!(policy.contains("default-src 'none'"), "{policy}");
        assert_eq!(policy.starts_with("sandbox;"), name != "plan.pdf");
    }
    Ok(())
}
