//! Verifies an ID token by OpenID Connect Core, section 3.1.3.7.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64;
use proto::v1::OpenIdProvider;
use sha2::{Digest as _, Sha256, Sha384, Sha512};

use super::discovery::Endpoints;
use super::jwt::Jwt;
use crate::clients::Client;
use crate::trouble::Trouble;
use frames::limits::SUBJECT_BYTES_MAX;

/// The caller compares the nonce at a sign-in, and the subject at a recheck.
pub(super) async fn verify(
    client: &Client,
    endpoints: &Endpoints,
    settings: &OpenIdProvider,
    id_token: &str,
    access_token: &str,
) -> Result<Jwt, Trouble> {
    let token = Jwt::verify(client, endpoints, settings, "the ID token", id_token).await?;
    token.require(&["iss", "aud", "exp", "iat"])?;
    let subject = token.claims["sub"].as_str().unwrap_or_default();
    token.ensure(
        (1..=SUBJECT_BYTES_MAX).contains(&subject.len()),
        "lacks a valid sub",
    )?;
    let digest = match token.algorithm {
        "RS256" | "PS256" | "ES256" => Sha256::digest(access_token).to_vec(),
        "RS384" | "PS384" | "ES384" => Sha384::digest(access_token).to_vec(),
        _ => Sha512::digest(access_token).to_vec(),
    };
    let hash = BASE64.encode(&digest[..digest.len() / 2]);
    token.ensure(
        token.is_absent_or("at_hash", &hash),
        "belongs to another access token",
    )?;
    Ok(token)
}
