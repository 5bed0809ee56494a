//! The requests of the code flow: where the browser goes, and what the gateway asks with the code.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64;
use proto::v1::{OpenIdProvider, Provider};
use reqwest::{StatusCode, Url};
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};

use super::discovery::{self, Endpoints, Fetched, Offline};
use super::{Flow, claims, id_token, logout, refresh, token_endpoint, userinfo};
use crate::admission::Person;
use crate::clients::Client;
use crate::limits::PROVIDER_REQUEST_TIMEOUT;
use crate::trouble::Trouble;
use frames::ProviderProblem;
use gateway_core::auth::Token;

/// The random values of one flow.
#[derive(Serialize, Deserialize)]
pub(super) struct Secrets {
    pub(super) state: String,
    nonce: String,
    verifier: String,
}

impl Secrets {
    pub(super) fn random() -> Self {
        let [state, nonce, verifier] = [(); 3].map(|()| Token::random().into_text());
        Self {
            state,
            nonce,
            verifier,
        }
    }
}

pub(super) struct Vouched {
    pub(super) person: Person,
    /// When the provider last asked the person, if it says so.
    pub(super) authenticated_ms: Option<u64>,
    pub(super) provider_session: Option<[u8; 32]>,
}

/// `offline`: asks for a refresh token, if the provider has a way to.
pub(super) fn authorization_url(
    endpoints: &Endpoints,
    settings: &OpenIdProvider,
    redirect: &str,
    secrets: &Secrets,
    prompt: Option<&str>,
    offline: bool,
) -> Url {
    let mut url = endpoints.authorization.clone();
    let mut scopes: Vec<&str> = settings.scopes.split(' ').collect();
    scopes.retain(|scope| *scope != "offline_access");
    let mut prompts = Vec::from_iter(prompt);
    match offline.then_some(endpoints.offline) {
        Some(Offline::ScopeAndConsent) => {
            scopes.push("offline_access");
            prompts.push("consent");
        }
        Some(Offline::Scope) => scopes.push("offline_access"),
        Some(Offline::AccessType) => {
            url.query_pairs_mut().append_pair("access_type", "offline");
            prompts.push("consent");
        }
        Some(Offline::NotOffered { .. }) | None => {}
    }
    if !prompts.is_empty() {
        url.query_pairs_mut()
            .append_pair("prompt", &prompts.join(" "));
    }
    url.query_pairs_mut().extend_pairs([
        ("response_type", "code"),
        ("client_id", &settings.client_id),
        ("redirect_uri", redirect),
        ("scope", &scopes.join(" ")),
        ("state", &secrets.state),
        ("nonce", &secrets.nonce),
        (
            "code_challenge",
            &BASE64.encode(Sha256::digest(&secrets.verifier)),
        ),
        ("code_challenge_method", "S256"),
    ]);
    url
}

/// Only a code gets into the logs: other text may come from a visitor, or quote a token.
pub(super) fn error_code(error: &str) -> &str {
    let is_code = (1..=40).contains(&error.len())
        && error
            .bytes()
            .all(|byte| byte.is_ascii_lowercase() || byte == b'_');
    if is_code { error } else { "an unknown error" }
}

pub(super) fn refusal_in_redirect(error: &str) -> Trouble {
    Trouble::new(ProviderProblem::RequestRefused, error_code(error))
}

pub(super) async fn request_tokens(
    client: &Client,
    endpoints: &Endpoints,
    settings: &OpenIdProvider,
    redirect: &str,
    secrets: &Secrets,
    code: &str,
) -> Result<Fetched, Trouble> {
    let grant = [
        ("grant_type", "authorization_code"),
        ("code", code),
        ("redirect_uri", redirect),
        ("code_verifier", secrets.verifier.as_str()),
    ];
    token_endpoint::request(
        client,
        endpoints,
        settings,
        &grant,
        PROVIDER_REQUEST_TIMEOUT,
    )
    .await
}

/// The problem `NoRefreshToken`: the flow may succeed without offline access.
pub(super) async fn redeem(
    client: &Client,
    provider: &Provider,
    settings: &OpenIdProvider,
    redirect: &str,
    flow: &Flow,
    code: &str,
) -> Result<Vouched, Trouble> {
    let endpoints = discovery::endpoints(client, settings).await?;
    let Fetched { status, body, .. } =
        request_tokens(client, &endpoints, settings, redirect, &flow.secrets, code).await?;
    let (Some(id), StatusCode::OK) = (body["id_token"].as_str(), status) else {
        let error = body["error"].as_str().unwrap_or("no ID token");
        let problem = match error {
            // Keycloak says `not_allowed` if the person lacks the role `offline_access`.
            "not_allowed" | "invalid_scope" if flow.offline => ProviderProblem::NoRefreshToken,
            _ => ProviderProblem::BadAnswer,
        };
        return Err(Trouble::new(
            problem,
            format!("the token endpoint returned {status}: {error}"),
        ));
    };
    let access = body["access_token"].as_str().unwrap_or_default();
    let token = id_token::verify(client, &endpoints, settings, id, access).await?;
    token.ensure(
        token.claims["nonce"] == flow.secrets.nonce,
        "has the wrong nonce",
    )?;
    let subject = token.claims["sub"].as_str().unwrap_or_default();
    let userinfo = userinfo::read(client, &endpoints, settings, access, subject).await?;
    let sources = [&token.claims, &userinfo];
    let mut person = claims::person(provider, settings, sources);
    if person.name.is_empty() {
        claims::username(sources).clone_into(&mut person.name);
    }
    // A link is permanent, so it must not rest on claims that are missing only this time.
    let lacks_claims = person.name.is_empty()
        || (provider.links_by_address && person.address.is_empty())
        || (!provider.allowed_groups.is_empty() && person.groups.is_none())
        || !claims::settle_domain(provider, sources, &person);
    if userinfo.is_null() && lacks_claims {
        return Err(Trouble::bad_answer(
            "the userinfo endpoint rejected the access token, and the ID token lacks a name, \
             a verified email address or the groups",
        ));
    }
    // After offline access was denied, a refresh token would expire with the session at the provider.
    if flow.offline {
        refresh::usable_token(provider, &body).clone_into(&mut person.refresh_token);
    }
    Ok(Vouched {
        person,
        authenticated_ms: token.time_ms("auth_time"),
        provider_session: logout::session_hash(&token.claims),
    })
}
