//! What sign-in promises to programs, and against the reader of a backup. The ways in themselves are
//! tested in tests/api/sign-in and tests/browser/sign-in.

use anyhow::{Context as _, Result, anyhow};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64;
use reqwest::Response;
use ring::aead::{Aad, CHACHA20_POLY1305, LessSafeKey, Nonce, UnboundKey};
use ring::hkdf::{HKDF_SHA256, Salt};
use scenarios::authenticator;
use serde_json::{Value, json};
use uuid::Uuid;
use web_push_native::p256::ecdsa::signature::Signer as _;
use web_push_native::p256::ecdsa::{Signature, SigningKey};

use super::support::chat::Chat;
use super::support::smtp::MailServer;
use super::support::user::{PASSWORD, status_and_body};

async fn post(chat: &Chat, path: &str, cookie: &str, mut body: Value) -> Result<Response> {
    body["cid"] = json!(Uuid::now_v7());
    let url = format!("{}/api/v1/{path}", chat.gateway.url);
    let request = chat.gateway.http.post(url).json(&body);
    Ok(request.header("cookie", cookie).send().await?)
}

/// Gives Ann an app. Returns her recovery codes, and the answer to her password alone.
async fn sign_in_half(chat: &Chat) -> Result<(Vec<String>, Response)> {
    let ann = chat.member("ann").await?;
    let codes = authenticator::add_app(&chat.gateway.url, &ann.token).await?;
    let request = json!({"name": "ann", "password": PASSWORD});
    Ok((codes, post(chat, "sign-in", "", request).await?))
}

/// The cluster's key, as anyone finds it in a copy of the state.
fn leaked_key(chat: &Chat) -> Result<Vec<u8>> {
    let state = rusqlite::Connection::open_with_flags(
        chat.cluster.replicas[0].data.join("state.db"),
        rusqlite::OpenFlags::SQLITE_OPEN_READ_ONLY,
    )?;
    Ok(state.query_row("SELECT private_key FROM push", [], |row| row.get(0))?)
}

fn cipher(key: &[u8], salt: &[u8]) -> Result<(LessSafeKey, Nonce)> {
    let secret = Salt::new(HKDF_SHA256, salt).extract(key);
    let info: [&[u8]; 2] = [b"chatterbox sealed v1\0", b"pending sign-in"];
    let key = secret.expand(&info, &CHACHA20_POLY1305);
    let key = UnboundKey::from(key.map_err(|_| anyhow!("no key"))?);
    Ok((LessSafeKey::new(key), Nonce::assume_unique_for_key([0; 12])))
}

#[tokio::test(flavor = "multi_thread")]
async fn tells_a_released_client_what_an_account_with_a_second_factor_needs() -> Result<()> {
    let chat = Chat::start().await?;
    let (codes, half) = sign_in_half(&chat).await?;
    assert_eq!(half.status(), 403);
    let refusal = half.text().await?;
    assert!(refusal.contains("second_factor_needed"), "{refusal}");
    assert!(refusal.contains("use an access token"), "{refusal}");

    let request = json!({"name": "ann", "password": PASSWORD, "code": codes[0]});
    for status in [200, 401] {
        let answer = post(&chat, "sign-in", "", request.clone()).await?;
        assert_eq!(answer.status(), status);
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn refuses_a_pending_sign_in_that_was_sealed_with_a_leaked_key() -> Result<()> {
    let mut chat = Chat::start().await?;
    let (codes, half) = sign_in_half(&chat).await?;
    let cookie = half.headers()["set-cookie"].to_str()?;
    let genuine = cookie.split(';').next().context("a cookie")?;
    let (name, sealed) = genuine.split_once('=').context("a value")?;
    chat.restart().await?;

    let (key, mut bytes) = (leaked_key(&chat)?, BASE64.decode(sealed)?);
    let (salt, rest) = bytes.split_at_mut(32);
    let (opener, nonce) = cipher(&key, salt)?;
    let content = opener.open_in_place(nonce, Aad::empty(), rest);
    let mut content = content.map_err(|_| anyhow!("another key"))?.to_vec();
    let (sealer, nonce) = cipher(&key, &[7; 32])?;
    let sealed = sealer.seal_in_place_append_tag(nonce, Aad::empty(), &mut content);
    sealed.map_err(|_| anyhow!("not sealed"))?;
    let forged = format!(
        "{name}={}",
        BASE64.encode([&[7; 32], &content[..]].concat())
    );

    for (cookie, status) in [(&forged[..], 401), (genuine, 200)] {
        let code = json!({"code": codes[0]});
        let answer = post(&chat, "sign-in/second-factor", cookie, code).await?;
        assert_eq!(answer.status(), status);
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn refuses_an_address_whose_link_was_signed_with_a_leaked_key() -> Result<()> {
    let mut server = MailServer::start().await?;
    let mut chat = Chat::start_with(&server.settings()).await?;
    let address = json!({"email": "olga@example.org"});
    chat.owner.expect(204, "PUT me/email", address).await?;
    let genuine = chat.local_url(server.next().await?.link()?);
    chat.restart().await?;

    let (route, link) = genuine.rsplit_once('/').context("a link")?;
    let (content, _) = link.split_once('.').context("a signature")?;
    let content = String::from_utf8(BASE64.decode(content)?)?;
    let key = SigningKey::from_slice(&leaked_key(&chat)?).map_err(|_| anyhow!("no key"))?;
    let signed = |content: &str| {
        let content = BASE64.encode(content);
        let proof: Signature = key.sign(format!("chatterbox link v1\0{content}").as_bytes());
        format!("{route}/{content}.{}", BASE64.encode(proof.to_bytes()))
    };
    assert_eq!(signed(&content), genuine);

    let forged = signed(&content.replace("olga@", "thief@"));
    for (link, status) in [(forged, "404 "), (genuine.clone(), "200 ")] {
        let answer = status_and_body(chat.gateway.http.post(link)).await?;
        assert!(answer.starts_with(status), "{answer}");
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn needs_the_password_on_both_routes_that_deactivate_the_own_account() -> Result<()> {
    let chat = Chat::start().await?;
    let ann = chat.user_with_role("ann", "admin").await?;
    let patch = format!("PATCH people/{}", ann.id);
    for caller in [&ann, &ann.token_with_scope("all").await?] {
        caller.expect(401, "POST me/deactivate", json!({})).await?;
        caller.expect(401, &patch, json!({"active": false})).await?;
    }
    ann.expect(204, &patch, json!({"active": false, "current": PASSWORD}))
        .await?;
    assert!(ann.get("me").await.is_err());
    Ok(())
}
