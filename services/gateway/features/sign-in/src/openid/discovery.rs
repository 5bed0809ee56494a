//! What a provider publishes: its endpoints and its keys, and how requests to it are sent.

use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::{Duration, SystemTime};

use jsonwebtoken::jwk::{AlgorithmParameters, Jwk, PublicKeyUse};
use proto::v1::OpenIdProvider;
use reqwest::header::{ACCEPT, DATE, HeaderMap};
use reqwest::{RequestBuilder, StatusCode, Url};
use serde_json::Value;
use tokio::sync::Mutex;
use tokio::time::Instant;

use crate::clients::Client;
use crate::limits::{
    KEYS_FETCHED_AFTER, PROVIDER_ANSWER_BYTES_MAX, PROVIDER_REQUEST_TIMEOUT, PUBLISHED_KEPT_FOR,
};
use crate::trouble::Trouble;
use frames::ProviderProblem;

pub(super) const JSON: &str = "application/json";

#[derive(Debug)]
pub(crate) struct Endpoints {
    pub(super) authorization: Url,
    pub(super) token: Url,
    pub(super) userinfo: Option<Url>,
    keys: Url,
    /// The listed places for the client secret: the header, the form.
    pub(super) takes_basic: bool,
    pub(super) takes_form: bool,
    pub(super) offline: Offline,
    /// Seconds by which the provider's clock was ahead, if its answer has a date.
    pub(super) ahead_s: Option<i64>,
}

/// How a sign-in asks for a refresh token that outlives the session at the provider.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Offline {
    /// `offline_access` with `prompt=consent`: OpenID Connect Core, section 11.
    ScopeAndConsent,
    /// Entra ID needs no `prompt=consent`, which stops people in tenants where only admins may consent.
    Scope,
    /// Google has `access_type=offline` instead of the scope.
    AccessType,
    /// The scope is not listed, and an unknown scope may end on the provider's error page. The provider
    /// may send a refresh token anyway.
    NotOffered { lists_refresh_grant: bool },
}

impl Offline {
    fn of(settings: &OpenIdProvider, metadata: &Value) -> Self {
        let is_configured = settings
            .scopes
            .split(' ')
            .any(|one| one == "offline_access");
        if super::claims::is_google(settings) {
            Self::AccessType
        } else if metadata["cloud_instance_name"].is_string() {
            Self::Scope
        } else if is_configured || lists(&metadata["scopes_supported"], "offline_access") {
            Self::ScopeAndConsent
        } else {
            let lists_refresh_grant = lists(&metadata["grant_types_supported"], "refresh_token");
            Self::NotOffered {
                lists_refresh_grant,
            }
        }
    }
}

fn lists(array: &Value, wanted: &str) -> bool {
    array
        .as_array()
        .is_some_and(|all| all.iter().any(|one| one == wanted))
}

/// The cache of one provider. Its locks are held during a request, so that a burst makes only one.
#[derive(Debug, Default)]
pub(crate) struct Published {
    endpoints: Mutex<Option<(Instant, Arc<Endpoints>)>>,
    keys: Mutex<Keys>,
    /// The last successful token request had the client secret in the form.
    pub(super) form_has_worked: AtomicBool,
}

#[derive(Debug, Default)]
struct Keys {
    known: Option<(Instant, Arc<[Jwk]>)>,
    /// When a token last had them fetched before their time.
    doubted: Option<Instant>,
}

pub(super) struct Fetched {
    pub(super) status: StatusCode,
    pub(super) headers: HeaderMap,
    /// `Null` if it is not JSON.
    pub(super) body: Value,
    pub(super) bytes: Vec<u8>,
}

impl Fetched {
    /// The OAuth error code; empty if there is none.
    pub(super) fn error(&self) -> &str {
        self.body["error"].as_str().unwrap_or_default()
    }

    pub(super) fn is_transient(&self) -> bool {
        self.status.is_server_error() || matches!(self.status.as_u16(), 408 | 429)
    }

    /// Whether the status is one with which OAuth rejects a token.
    pub(super) const fn is_rejection(&self) -> bool {
        matches!(self.status.as_u16(), 400 | 401 | 403)
    }

    pub(super) fn unexpected(&self, endpoint: &str) -> Trouble {
        let problem = match self.is_transient() {
            true => ProviderProblem::Unreachable,
            false => ProviderProblem::BadAnswer,
        };
        Trouble::new(problem, format!("{endpoint} returned {}", self.status))
    }
}

pub(super) async fn fetch(request: RequestBuilder) -> Result<Fetched, Trouble> {
    fetch_as(request, JSON, PROVIDER_REQUEST_TIMEOUT).await
}

pub(super) async fn fetch_as(
    request: RequestBuilder,
    media_type: &str,
    timeout: Duration,
) -> Result<Fetched, Trouble> {
    // The address may contain a code.
    let failed = |error: reqwest::Error| match error.is_timeout() {
        true => Trouble::timeout(),
        false => Trouble::of_connection(&error.without_url()),
    };
    let request = request.header(ACCEPT, media_type).timeout(timeout);
    let mut response = request.send().await.map_err(failed)?;
    let mut bytes = Vec::new();
    while let Some(chunk) = response.chunk().await.map_err(failed)? {
        bytes.extend_from_slice(&chunk);
        if bytes.len() > PROVIDER_ANSWER_BYTES_MAX {
            return Err(Trouble::bad_answer(format!(
                "the response exceeds {PROVIDER_ANSWER_BYTES_MAX} bytes"
            )));
        }
    }
    Ok(Fetched {
        status: response.status(),
        headers: std::mem::take(response.headers_mut()),
        body: serde_json::from_slice(&bytes).unwrap_or_default(),
        bytes,
    })
}

async fn fetch_document(client: &Client, url: &Url) -> Result<Fetched, Trouble> {
    let fetched = fetch(client.outgoing.get(url)?).await?;
    match (fetched.status, fetched.body.is_object()) {
        (StatusCode::OK, true) => Ok(fetched),
        (StatusCode::OK, false) => Err(Trouble::bad_answer(format!("{url} did not return JSON"))),
        _ => Err(fetched.unexpected(url.as_str())),
    }
}

pub(super) async fn endpoints(
    client: &Client,
    settings: &OpenIdProvider,
) -> Result<Arc<Endpoints>, Trouble> {
    let mut cached = client.published.endpoints.lock().await;
    if let Some((_, endpoints)) = cached
        .as_ref()
        .filter(|(at, _)| at.elapsed() < PUBLISHED_KEPT_FOR)
    {
        return Ok(Arc::clone(endpoints));
    }
    let url = format!(
        "{}/.well-known/openid-configuration",
        settings.issuer.trim_end_matches('/')
    );
    let Fetched { body, headers, .. } =
        fetch_document(client, &url.parse().map_err(Trouble::bad_answer)?).await?;
    let issuer = body["issuer"]
        .as_str()
        .ok_or_else(|| Trouble::bad_answer(format!("{url} does not specify an issuer")))?;
    if issuer != settings.issuer {
        return Err(Trouble::new(ProviderProblem::IssuerDiffers, issuer));
    }
    // The browser goes to one of them, so it must not be a script.
    let optional = |name: &str| {
        let url = body[name].as_str()?.parse::<Url>().ok();
        url.filter(|url| matches!(url.scheme(), "https" | "http"))
    };
    let required = |name: &str| {
        optional(name).ok_or_else(|| Trouble::bad_answer(format!("{url} lacks {name}")))
    };
    let methods = &body["token_endpoint_auth_methods_supported"];
    let date = headers
        .get(DATE)
        .and_then(|date| httpdate::parse_http_date(date.to_str().ok()?).ok());
    let endpoints = Arc::new(Endpoints {
        authorization: required("authorization_endpoint")?,
        token: required("token_endpoint")?,
        keys: required("jwks_uri")?,
        userinfo: optional("userinfo_endpoint"),
        takes_basic: !methods.is_array() || lists(methods, "client_secret_basic"),
        takes_form: lists(methods, "client_secret_post"),
        offline: Offline::of(settings, &body),
        ahead_s: date.and_then(|date| {
            // A cache on the way keeps the date of the first answer.
            let age = headers
                .get("age")
                .and_then(|age| age.to_str().ok()?.parse::<u32>().ok());
            let date_s =
                i64::try_from(date.duration_since(SystemTime::UNIX_EPOCH).ok()?.as_secs()).ok()?;
            Some(date_s + i64::from(age.unwrap_or(0)) - (ops::clock::now_ms() / 1000).cast_signed())
        }),
    });
    *cached = Some((Instant::now(), Arc::clone(&endpoints)));
    Ok(endpoints)
}

/// `in_doubt`: no known key fits a token, so the provider may have new ones.
pub(super) async fn keys(
    client: &Client,
    endpoints: &Endpoints,
    in_doubt: bool,
) -> Result<Arc<[Jwk]>, Trouble> {
    let mut keys = client.published.keys.lock().await;
    let asks_early = in_doubt
        && keys
            .doubted
            .is_none_or(|at| at.elapsed() >= KEYS_FETCHED_AFTER);
    match &keys.known {
        _ if asks_early => keys.doubted = Some(Instant::now()),
        Some((at, known)) if at.elapsed() < PUBLISHED_KEPT_FOR => return Ok(Arc::clone(known)),
        _ => {}
    }
    let body = fetch_document(client, &endpoints.keys).await?.body;
    // A key of an unknown kind must not hide the others.
    let listed = body["keys"].as_array().into_iter().flatten();
    let known = listed.filter_map(|key| serde_json::from_value(key.clone()).ok());
    let known: Arc<[Jwk]> = known.filter(is_for_signatures).collect();
    keys.known = Some((Instant::now(), Arc::clone(&known)));
    Ok(known)
}

const fn is_for_signatures(key: &Jwk) -> bool {
    use AlgorithmParameters::{EllipticCurve, OctetKeyPair, RSA};
    matches!(key.algorithm, RSA(_) | EllipticCurve(_) | OctetKeyPair(_))
        && matches!(
            key.common.public_key_use,
            None | Some(PublicKeyUse::Signature)
        )
}
