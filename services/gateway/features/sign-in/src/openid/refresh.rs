//! Asks a provider with a refresh token whether a person still has access.
//!
//! Must hold: only the provider's own verdict on the token rejects a person. An outage, a rate limit or
//! a wrong client secret is an error, which signs nobody out.

use std::sync::atomic::Ordering::Relaxed;

use proto::v1::Provider;
use reqwest::StatusCode;
use serde_json::Value;

use super::{claims, discovery, exchange, id_token, token_endpoint, userinfo};
use crate::SignIn;
use crate::admission::Person;
use crate::limits::REFRESH_TIMEOUT;
use crate::trouble::Trouble;
use frames::limits::REFRESH_TOKEN_BYTES_MAX;

/// RFC 6749 prescribes `invalid_grant`, but Dex and LemonLDAP::NG answer `invalid_request` for a revoked
/// token. The last two come from access policies.
const REJECTIONS: [&str; 4] = [
    "invalid_grant",
    "invalid_request",
    "access_denied",
    "interaction_required",
];

#[derive(Debug)]
pub(crate) enum Recheck {
    /// `None`: the token is valid, but claims that decide on admission are unknown.
    Active(Option<Person>),
    Rejected,
}

/// The refresh token in the response to a sign-in; empty if there is none that rechecks can use.
pub(super) fn usable_token<'a>(provider: &Provider, response: &'a Value) -> &'a str {
    let token = response["refresh_token"].as_str().unwrap_or_default();
    let interval_s = u64::from(provider.sync_minutes()) * 60;
    // A token that expires between two rechecks would look like a rejection. Keycloak states the
    // lifetime, with 0 for none.
    let lifetime_s = response["refresh_expires_in"].as_u64().unwrap_or(0);
    let lasts = lifetime_s == 0 || lifetime_s >= 2 * interval_s;
    match interval_s > 0 && lasts && token.len() <= REFRESH_TOKEN_BYTES_MAX {
        true => token,
        false => "",
    }
}

impl SignIn {
    /// Must not be cancelled: a rotated token that is not stored fails the next recheck.
    pub(crate) async fn recheck(
        &self,
        provider: &Provider,
        subject: &str,
        refresh_token: &str,
    ) -> Result<Recheck, Trouble> {
        let Some(settings) = provider.openid() else {
            return Ok(Recheck::Active(None));
        };
        let client = self.clients.of(provider).await?;
        let endpoints = discovery::endpoints(&client, settings).await?;
        let grant = [
            ("grant_type", "refresh_token"),
            ("refresh_token", refresh_token),
        ];
        let fetched =
            token_endpoint::request(&client, &endpoints, settings, &grant, REFRESH_TIMEOUT).await?;
        if fetched.is_rejection() && REJECTIONS.contains(&fetched.error()) {
            return Ok(Recheck::Rejected);
        }
        let (body, status) = (&fetched.body, fetched.status);
        let (Some(access), StatusCode::OK) = (body["access_token"].as_str(), status) else {
            let error = exchange::error_code(fetched.error());
            return Err(Trouble::bad_answer(format!(
                "the token endpoint returned {status}: {error}"
            )));
        };
        let rotated = body["refresh_token"].as_str().unwrap_or_default();
        if !rotated.is_empty() && rotated != refresh_token {
            self.store_refresh_token(provider, subject, refresh_token, rotated)
                .await;
        }
        // The ID token is optional here: OpenID Connect Core, section 12.2.
        let token = match body["id_token"].as_str() {
            Some(text) => {
                let token = id_token::verify(&client, &endpoints, settings, text, access).await?;
                token.ensure(
                    token.claims["sub"] == subject,
                    "belongs to a different user",
                )?;
                token.claims
            }
            None => Value::Null,
        };
        let userinfo = userinfo::read(&client, &endpoints, settings, access, subject).await?;
        let sources = [&token, &userinfo];
        let mut person = claims::person(provider, settings, sources);
        if token.is_null()
            && client.published.userinfo_has_groups.load(Relaxed)
            && claims::omits_groups(&userinfo, &settings.groups_claim)
        {
            person.groups = Some(Vec::new());
        }
        let is_decidable = person.subject == subject
            && claims::settle_domain(provider, sources, &person)
            && (person.groups.is_some() || provider.allowed_groups.is_empty());
        Ok(Recheck::Active(is_decidable.then_some(person)))
    }
}
