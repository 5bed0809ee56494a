//! Invitations that expire, and their check by a visitor without an account.

use anyhow::Result;
use serde_json::{Value, json};
use uuid::Uuid;

use super::support::chat::Chat;
use super::support::clock::HOUR_MS;
use super::support::user::{PASSWORD, assert_fields, secret};

/// Returns the status and the body.
async fn visit(chat: &Chat, route: &str, body: Value) -> Result<(u16, Value)> {
    let url = format!("{}/api/v1/{route}", chat.gateway.url);
    let response = chat.gateway.http.post(url).json(&body).send().await?;
    Ok((response.status().as_u16(), response.json().await?))
}

async fn check(chat: &Chat, secret: &str) -> Result<(u16, Value)> {
    visit(chat, "check-invitation", json!({"invitation": secret})).await
}

#[tokio::test(flavor = "multi_thread")]
async fn tells_a_visitor_that_an_invitation_has_expired() -> Result<()> {
    let mut chat =
        Chat::start_with(&[("CHATTERBOX_GATEWAY_SIGN_INS_PER_MINUTE_ADDRESS", "10")]).await?;
    let owner = chat.owner.clone();
    owner
        .expect(204, "PATCH settings", json!({"team": "Harbour"}))
        .await?;
    let (link, until_ms) = (secret(), chat.clock.now_ms() + HOUR_MS);
    // A released gateway would accept this request, and drop its end.
    let unsafe_form = json!({"secret": link, "role": "guest", "uses": 5, "until_ms": until_ms});
    owner.expect(400, "POST invitations", unsafe_form).await?;
    owner
        .expect(
            400,
            "POST invitations",
            json!({"secret": link, "role": "guest"}),
        )
        .await?;
    let new = json!({"secret": link, "role": "guest", "max_uses": 0, "until_ms": until_ms});
    owner.expect(201, "POST invitations", new).await?;
    let listed = &owner.get("invitations").await?["invitations"][0];
    assert_fields(
        listed,
        &json!({"until_ms": until_ms, "unlimited": true, "uses_left": 1000}),
    );
    let valid = json!({"state": "valid", "role": "guest", "team": "Harbour"});
    assert_eq!(check(&chat, &link).await?, (200, valid));
    for wrong in [secret().as_str(), "cut off"] {
        assert_eq!(
            check(&chat, wrong).await?,
            (200, json!({"state": "unknown"}))
        );
    }

    chat.clock.advance(2 * HOUR_MS)?;
    assert_eq!(
        check(&chat, &link).await?,
        (200, json!({"state": "expired"}))
    );
    assert_eq!(owner.get("invitations").await?["invitations"], json!([]));
    let sign_up =
        json!({"cid": Uuid::now_v7(), "name": "Olga", "password": PASSWORD, "invitation": link});
    let (status, refused) = visit(&chat, "sign-up", sign_up).await?;
    assert_eq!(status, 403, "{refused}");
    assert!(refused.to_string().contains("expired"), "{refused}");

    let mut statuses = Vec::new();
    for _ in 0..20 {
        statuses.push(check(&chat, &link).await?.0);
    }
    assert!(statuses.contains(&429), "{statuses:?}");
    chat.gateway.sign_in("Olga").await?;
    Ok(())
}
