//! OpenID Connect: the code flow with PKCE, from the button to the session.
//!
//! Must hold: only the browser that began a flow can end it, and only once. Its state, nonce and verifier
//! are in a sealed cookie, so the answer may reach any gateway.

mod claims;
pub(super) mod diagnosis;
pub(super) mod discovery;
mod exchange;
mod id_token;
mod jwt;
mod logout;
pub(super) mod public_issuers;
pub(super) mod refresh;
mod token_endpoint;
mod userinfo;

use std::time::Duration;

use axum::Json;
use axum::extract::{Path, State};
use axum::http::{HeaderMap, HeaderValue, header};
use axum::response::{IntoResponse as _, Redirect, Response};
use ops::clock::now_ms;
use proto::v1::apply_identity::Occasion;
use proto::v1::command::Body;
use proto::v1::{ConfirmSession, Nonce, OpenIdProvider, Proof, Provider, SignInMethod};
use reqwest::Url;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::confirmation::REAUTHENTICATION;
use super::password::credentials_of;
use super::sessions::{FirstFactor, NewSession, Pending};
use super::trouble::Trouble;
use super::{NO_USER, SignIn};
use crate::limits::{CLOCK_LEEWAY, FLOWS_PER_BROWSER_MAX, REDIRECT_FOR};
use exchange::{Secrets, Vouched};
use frames::ids::{Cid, UserId};
use frames::limits::SIGN_IN_REASON_CHARS_MAX;
use frames::{ErrorCode, ProviderProblem, RedirectAnswer, RedirectPurpose, StartRedirect};
use gateway_core::auth::cookies::{self, WithCookies, with_cookies};
use gateway_core::errors::Error;
use gateway_core::proxies::ClientAddress;
use gateway_shared::api::extract::{JsonBody, Params, TrustedOrigin, path_id};
use gateway_shared::api::routes::{Routes, api_routes};
use gateway_shared::sealed::Content;

/// Each flow has a cookie of its own, so that two tabs do not end each other's.
const FLOW_COOKIE: &str = "chatterbox_flow_";

/// The errors in a redirect that a request for offline access may have caused.
const OFFLINE_DENIALS: [&str; 4] = [
    "invalid_scope",
    "invalid_request",
    "unauthorized_client",
    "consent_required",
];

pub(crate) fn routes() -> Routes<SignIn> {
    api_routes! {
        tag "account";
        post "/api/v1/sign-in/providers/{id}" => start, "startRedirect",
            "Start an OpenID Connect sign-in",
            |op| op.fails(&[Unauthenticated, Forbidden, ConfirmationNeeded, ProviderFailed]);
        get "/api/v1/sign-in/callback" => callback, "endRedirect",
            "Handle the OpenID Connect callback",
            |op| op.responds(303, "Redirects to the web app, with the result in the `sign_in` query parameter", &[]);
        post "/api/v1/providers/{id}/backchannel-logout" => logout::receive,
            "backchannelLogout", "Handle an OpenID Connect back-channel logout (form field `logout_token`)",
            |op| op.takes("application/x-www-form-urlencoded")
                .responds(200, "The sessions are revoked", &[])
                .fails(&[BadRequest, ErrorCode::TooLarge, ErrorCode::Behind, ErrorCode::NoQuorum]);
    }
}

pub(super) fn redirect_url(page: &Url) -> String {
    format!("{page}api/v1/sign-in/callback")
}

#[derive(Serialize, Deserialize)]
struct Flow {
    provider: u64,
    version: u64,
    purpose: RedirectPurpose,
    /// The account and session that link or confirm.
    caller: Option<(UserId, [u8; 32])>,
    secrets: Secrets,
    started_ms: u64,
    /// The flow asks for a refresh token.
    #[serde(default)]
    offline: bool,
}

impl Content for Flow {
    const PURPOSE: &'static str = "openid flow";
    const VALID_FOR: Duration = REDIRECT_FOR;
}

/// What the provider adds to the address.
#[derive(Default, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(default)]
struct Answer {
    state: String,
    code: String,
    /// The issuer, as defined in RFC 9207.
    iss: Option<String>,
    /// Sent instead of `code` if the sign-in failed.
    error: Option<String>,
}

/// Where the browser goes next, and the cookies to set.
type Next = (String, Vec<HeaderValue>);

fn result_url(page: &Url, result: &str) -> String {
    format!("{page}?sign_in={result}")
}

fn cookie_name(state: &str) -> String {
    let begin = state.chars().filter(char::is_ascii_alphanumeric).take(8);
    FLOW_COOKIE.chars().chain(begin).collect()
}

async fn start(
    State(state): State<SignIn>,
    _: TrustedOrigin,
    headers: HeaderMap,
    Path(id): Path<String>,
    JsonBody(StartRedirect { purpose }): JsonBody<StartRedirect>,
) -> Result<WithCookies<Json<RedirectAnswer>>, Error> {
    let setup = state.setup().await?;
    let provider = setup.enabled_provider(path_id(&id, "provider")?)?;
    let settings = provider
        .openid()
        .ok_or_else(|| Error::no_such("OpenID Connect provider"))?;
    let page = state.page(&headers).ok_or_else(no_public_url)?;
    let origin = headers
        .get(header::ORIGIN)
        .and_then(|one| one.to_str().ok()?.parse::<Url>().ok());
    if origin.is_some_and(|origin| origin.host() != page.host()) {
        // The cookie of the flow would not return with the browser.
        return Err(Error::bad_request(format!(
            "open Chatterbox at {page} to sign in with {}",
            provider.name
        )));
    }
    let mut caller = None;
    if purpose != RedirectPurpose::SignIn {
        let identity = state.auth.authenticate(&headers).await?;
        identity.require_device()?;
        if purpose == RedirectPurpose::Link {
            state.auth.require_confirmed(&identity).await?;
        }
        caller = Some((identity.user.id, identity.token_hash));
    }
    let flow = Flow {
        provider: provider.id,
        version: provider.version,
        purpose,
        caller,
        secrets: Secrets::random(),
        started_ms: now_ms(),
        offline: purpose != RedirectPurpose::Confirm && provider.sync_minutes() > 0,
    };
    let (url, cookie) = state
        .begin_flow(&flow, provider, settings, &page, &headers)
        .await?;
    // Browsers send the oldest cookies first.
    let earlier: Vec<&str> = cookies::names(&headers)
        .filter(|name| name.starts_with(FLOW_COOKIE))
        .collect();
    let surplus = &earlier[..earlier.len().saturating_sub(FLOWS_PER_BROWSER_MAX - 1)];
    let removals = surplus
        .iter()
        .filter_map(|name| cookies::removal(name, &headers));
    Ok(with_cookies(
        Json(RedirectAnswer { url }),
        cookie.into_iter().chain(removals),
    ))
}

async fn callback(
    State(state): State<SignIn>,
    client: ClientAddress,
    mut headers: HeaderMap,
    Params(answer): Params<Answer>,
) -> Result<Response, Error> {
    let page = state.page(&headers).ok_or_else(no_public_url)?;
    if page.scheme() == "https" {
        // A navigation has no `Origin` from which the cookies would learn that they are secure.
        headers.insert("x-forwarded-proto", HeaderValue::from_static("https"));
    }
    let ended = Box::pin(state.end_flow(&answer, &page, client, &headers)).await;
    let (url, mut cookies) =
        ended.unwrap_or_else(|error| (result_url(&page, result_of(&error)), Vec::new()));
    cookies.extend(cookies::removal(&cookie_name(&answer.state), &headers));
    Ok(with_cookies(Redirect::to(&url), cookies).into_response())
}

fn no_public_url() -> Error {
    Error::bad_request("single sign-on needs this server's URL: an operator must set public_url")
}

fn result_of(error: &Error) -> &'static str {
    match error.code {
        _ if error.is_temporary() => "unavailable",
        ErrorCode::ProviderFailed => "unreachable",
        ErrorCode::NotAdmitted | ErrorCode::PasswordsOff => "not_admitted",
        ErrorCode::LinkNeeded => "link_needed",
        ErrorCode::NameTaken => "taken",
        _ => "expired",
    }
}

impl SignIn {
    async fn begin_flow(
        &self,
        flow: &Flow,
        provider: &Provider,
        settings: &OpenIdProvider,
        page: &Url,
        headers: &HeaderMap,
    ) -> Result<Next, Error> {
        let endpoints = self.clients.ask(provider, async |client| {
            discovery::endpoints(&client, settings).await
        });
        let endpoints = endpoints
            .await
            .map_err(|trouble| trouble.into_error(provider))?;
        // To link or confirm, a session at the provider must not answer for the person.
        let prompt = match flow.purpose {
            RedirectPurpose::SignIn => None,
            // Google knows no `login`.
            _ if claims::is_google(settings) => Some("select_account"),
            _ => Some("login"),
        };
        let (redirect, secrets) = (redirect_url(page), &flow.secrets);
        let mut url = exchange::authorization_url(
            &endpoints,
            settings,
            &redirect,
            secrets,
            prompt,
            flow.offline,
        );
        if prompt.is_some() {
            url.query_pairs_mut().append_pair("max_age", "0");
        }
        let sealed = self.key().await?.seal(flow)?;
        let cookie = cookies::lasting(&cookie_name(&secrets.state), &sealed, REDIRECT_FOR, headers);
        Ok((url.into(), Vec::from_iter(cookie)))
    }

    async fn end_flow(
        &self,
        answer: &Answer,
        page: &Url,
        client: ClientAddress,
        headers: &HeaderMap,
    ) -> Result<Next, Error> {
        let end = |result: &str| (result_url(page, result), Vec::new());
        let Some(sealed) = cookies::value(headers, &cookie_name(&answer.state)) else {
            return Ok(end("expired"));
        };
        let (key, setup) = tokio::try_join!(self.key(), self.setup())?;
        let opened = key
            .open::<Flow>(sealed)
            .filter(|(flow, _)| flow.secrets.state == answer.state);
        let (flow, nonce) = opened.ok_or_else(Error::unauthenticated)?;
        // A backup has the key and the hash of a session, but not its token.
        if let Some((user, session)) = flow.caller {
            let caller = self.auth.authenticate(headers).await?;
            if (caller.user.id, caller.token_hash) != (user, session) {
                return Err(Error::unauthenticated());
            }
        }
        let provider = setup.enabled_provider(flow.provider)?;
        let settings = provider
            .openid()
            .filter(|_| provider.version == flow.version);
        let settings = settings.ok_or_else(Error::unauthenticated)?;
        let vouched = match (&answer.error, &answer.iss) {
            (_, Some(issuer)) if *issuer != settings.issuer => Err(Trouble::new(
                ProviderProblem::IssuerDiffers,
                "the redirect contains a different issuer",
            )),
            (Some(error), _) if flow.offline && OFFLINE_DENIALS.contains(&error.as_str()) => {
                Err(Trouble::new(ProviderProblem::NoRefreshToken, error))
            }
            (Some(error), _) => Err(exchange::refusal_in_redirect(error)),
            (None, _) => {
                let (redirect, flow) = (redirect_url(page), &flow);
                let redeem = async |client: std::sync::Arc<_>| {
                    exchange::redeem(&client, provider, settings, &redirect, flow, &answer.code)
                        .await
                };
                self.clients.ask(provider, redeem).await
            }
        };
        let vouched = match vouched {
            Ok(vouched) => vouched,
            // A client that is not allowed offline access still signs people in, without rechecks.
            Err(trouble) if trouble.problem == ProviderProblem::NoRefreshToken => {
                let retry = Flow {
                    offline: false,
                    secrets: Secrets::random(),
                    ..flow
                };
                return self
                    .begin_flow(&retry, provider, settings, page, headers)
                    .await;
            }
            Err(trouble) => return Ok(end(self.fail_flow(&flow, provider, trouble, client).await)),
        };
        match (flow.purpose, flow.caller) {
            (RedirectPurpose::Link, Some(_)) => {
                self.admit(provider, &vouched.person, Occasion::Link, flow.caller)
                    .await?;
                Ok(end("linked"))
            }
            (RedirectPurpose::Confirm, Some(caller)) => {
                let is_recent = |at_ms| at_ms + CLOCK_LEEWAY.as_millis() as u64 >= flow.started_ms;
                let is_recent = vouched.authenticated_ms.map(is_recent);
                let confirmed = self.confirm_by(provider, &vouched, is_recent, caller, nonce);
                Ok(end(confirmed.await?))
            }
            _ => {
                self.sign_in_by(provider, &vouched, nonce, page, headers)
                    .await
            }
        }
    }

    async fn fail_flow(
        &self,
        flow: &Flow,
        provider: &Provider,
        trouble: Trouble,
        client: ClientAddress,
    ) -> &'static str {
        // Any visitor can begin a flow and spoil it, which must not fill the logs.
        if self.auth.rate_limiter.attempt_from(client).is_ok() {
            let user = flow.caller.map_or(NO_USER, |(user, _)| user);
            let mut reason = trouble.reason(provider);
            if flow.purpose == RedirectPurpose::Confirm {
                let whole = format!("{REAUTHENTICATION}: {reason}");
                reason = whole.chars().take(SIGN_IN_REASON_CHARS_MAX).collect();
            }
            tracing::warn!(provider = provider.name, reason, "an SSO sign-in failed");
            self.note_failure(user, SignInMethod::Provider, provider.id, reason)
                .await;
        }
        match trouble.problem {
            ProviderProblem::RequestRefused => "denied",
            ProviderProblem::AddressRefused
            | ProviderProblem::Unreachable
            | ProviderProblem::Timeout
            | ProviderProblem::Certificate => "unreachable",
            _ => "invalid",
        }
    }

    async fn sign_in_by(
        &self,
        provider: &Provider,
        vouched: &Vouched,
        nonce: Nonce,
        page: &Url,
        headers: &HeaderMap,
    ) -> Result<Next, Error> {
        let (user, claimed) = self.admit_to_sign_in(provider, &vouched.person).await?;
        let by = FirstFactor::Provider(provider.id);
        let provider_session = vouched.provider_session;
        let proof = Proof {
            provider_session: provider_session.map(Vec::from).unwrap_or_default(),
            nonces: vec![nonce],
            ..by.into()
        };
        let new = NewSession::new(Cid(Uuid::now_v7()), None, headers)?;
        match self.start_session(&new, user, proof).await {
            Ok(signed_in) if claimed => Ok((result_url(page, "signed_in&claimed"), signed_in.1)),
            Ok(signed_in) => Ok((result_url(page, "signed_in"), signed_in.1)),
            Err(error) if error.code == ErrorCode::SecondFactorNeeded => {
                let pending = Pending {
                    user,
                    by,
                    provider_session,
                };
                let cookie = self.pending_cookie(pending, headers).await?;
                Ok((result_url(page, "second_factor"), Vec::from_iter(cookie)))
            }
            Err(error) => Err(error),
        }
    }

    /// `is_recent`: whether the provider has just asked the person; `None` if it does not say.
    async fn confirm_by(
        &self,
        provider: &Provider,
        vouched: &Vouched,
        is_recent: Option<bool>,
        (user, session): (UserId, [u8; 32]),
        nonce: Nonce,
    ) -> Result<&'static str, Error> {
        let account = credentials_of(&self.auth, user)
            .await?
            .sign_in
            .unwrap_or_default();
        let mut identities = account.identities.iter();
        if !identities
            .any(|one| one.provider == provider.id && one.subject == vouched.person.subject)
        {
            return Ok("wrong_person");
        }
        // An account with a second factor has a better way than a provider that does not say.
        if !is_recent.unwrap_or_else(|| !account.has_second_factor()) {
            let reason = format!(
                "{REAUTHENTICATION}: the identity provider did not ask the user to sign in again"
            );
            self.note_failure(user, SignInMethod::Provider, provider.id, reason)
                .await;
            return Ok("invalid");
        }
        let body = Body::ConfirmSession(ConfirmSession {
            session: session.to_vec(),
            proof: Some(Proof {
                nonces: vec![nonce],
                ..FirstFactor::Provider(provider.id).into()
            }),
        });
        self.replicas().submit_once(user, body).await?;
        Ok("confirmed")
    }
}
