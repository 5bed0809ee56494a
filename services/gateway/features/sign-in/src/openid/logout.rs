//! OpenID Connect Back-Channel Logout 1.0: the provider reports that a person has signed out.
//!
//! Must hold: the route is public, so only the signature authorizes a request. No other token of the
//! provider passes as a logout token, and each logout token counts once.

use std::sync::Arc;

use axum::extract::{Path, Request, State};
use axum::response::Response;
use percent_encoding::percent_decode;
use proto::v1::{Nonce, OpenIdProvider, ProviderLogout};
use serde_json::Value;
use sha2::{Digest as _, Sha256};

use super::discovery;
use super::jwt::Jwt;
use crate::SignIn;
use crate::clients::Client;
use crate::limits::{CLOCK_LEEWAY, LOGOUT_BYTES_MAX, LOGOUT_TOKEN_VALID_FOR};
use crate::trouble::Trouble;
use gateway_core::errors::Error;
use gateway_core::proxies::ClientAddress;
use gateway_shared::api::extract::path_id;

const EVENT: &str = "http://schemas.openid.net/event/backchannel-logout";

/// Identifies the session at the provider, in an ID token and in a logout token.
pub(super) fn session_hash(claims: &Value) -> Option<[u8; 32]> {
    let sid = claims["sid"].as_str().filter(|sid| !sid.is_empty())?;
    Some(Sha256::digest(sid).into())
}

pub(super) async fn receive(
    State(state): State<SignIn>,
    sender: ClientAddress,
    Path(id): Path<String>,
    request: Request,
) -> Result<Response, Error> {
    let setup = state.setup().await?;
    let provider = setup.enabled_provider(path_id(&id, "provider")?)?;
    let settings = provider
        .openid()
        .ok_or_else(|| Error::no_such("OpenID Connect provider"))?;
    let form = axum::body::to_bytes(request.into_body(), LOGOUT_BYTES_MAX).await;
    let Some(token) = logout_token(&form.unwrap_or_default()) else {
        return Err(Error::bad_request(format!(
            "send logout_token in a URL-encoded form of at most {LOGOUT_BYTES_MAX} bytes"
        )));
    };
    let verified = state.clients.ask(provider, |client| {
        verify(client, provider.id, settings, &token)
    });
    let (subject, logout) = verified.await.map_err(|trouble| {
        // Anyone can send an invalid token, which must not fill the log.
        if state.auth.rate_limiter.attempt_from(sender).is_ok() {
            let reason = trouble.reason(provider);
            tracing::warn!(
                provider = provider.name,
                reason,
                "cannot verify a logout token, ignoring it"
            );
        }
        Error::bad_request("cannot verify logout_token: see the gateway's log for the reason")
    })?;
    match state.log_out(provider, &subject, logout).await {
        Ok(()) => Ok(Response::default()),
        Err(error) if error.is_temporary() => Err(error),
        // Section 2.8 prescribes the status 400.
        Err(_) => Err(Error::bad_request(
            "logout_token was already used or has expired: send a new one",
        )),
    }
}

fn logout_token(form: &[u8]) -> Option<String> {
    let mut fields = form.split(|&byte| byte == b'&');
    let value = fields.find_map(|field| field.strip_prefix(b"logout_token="))?;
    Some(percent_decode(value).decode_utf8_lossy().into_owned())
}

/// Section 2.6. Returns the subject, which is empty if the token names only a session.
async fn verify(
    client: Arc<Client>,
    provider: u64,
    settings: &OpenIdProvider,
    text: &str,
) -> Result<(String, ProviderLogout), Trouble> {
    let endpoints = discovery::endpoints(&client, settings).await?;
    let token = Jwt::verify(&client, &endpoints, settings, "the logout token", text).await?;
    token.require(&["iss", "aud", "iat", "jti"])?;
    let claims = &token.claims;
    token.ensure(
        claims["events"][EVENT].is_object(),
        "lacks the logout event",
    )?;
    token.ensure(claims["nonce"].is_null(), "has a nonce")?;
    let (subject, session) = (
        claims["sub"].as_str().unwrap_or_default(),
        session_hash(claims),
    );
    token.ensure(
        !subject.is_empty() || session.is_some(),
        "has neither sub nor sid",
    )?;
    // Older providers send no `exp`, so `iat` limits how long the `jti` must be remembered.
    let issued_ms = token.time_ms("iat").unwrap_or(0);
    let from_ms = issued_ms.saturating_sub(CLOCK_LEEWAY.as_millis() as u64);
    let until_ms = issued_ms + LOGOUT_TOKEN_VALID_FOR.as_millis() as u64;
    token.ensure(
        (from_ms..until_ms).contains(&ops::clock::now_ms()),
        "is too old, or from the future",
    )?;
    let hash = Sha256::digest(format!("logout {provider} {}", claims["jti"])).to_vec();
    let logout = ProviderLogout {
        provider_session: session.map(Vec::from).unwrap_or_default(),
        nonce: Some(Nonce { hash, until_ms }),
    };
    Ok((subject.to_owned(), logout))
}
