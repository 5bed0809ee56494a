//! The caller's own account and sessions.
//!
//! Must hold: every session cookie belongs to a session that the replicas hold. A retried sign-up
//! gets the account of the first attempt, so the gateway asks the replicas whether the session
//! belongs to it, too. A wrong name and a wrong password get the same answer after the same time.

use std::sync::Arc;

use axum::Json;
use axum::extract::{Path, State};
use axum::http::{HeaderMap, HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use proto::v1::get_credentials_request::Of;
use proto::v1::outcome::Result as CommandResult;
use proto::v1::{
    CreateAccount, CreateSession, GetCredentialsResponse, Outcome, RevokeSession, SetActive,
    SetPassword, command,
};
use uuid::Uuid;

use crate::app::{App, Identity};
use crate::shared::auth::passwords;
use crate::shared::auth::rate_limiter::AttemptedAccount;
use crate::shared::auth::tokens::require_no_end;
use crate::shared::auth::{Token, device_name, secret_hash};
use crate::shared::errors::Error;
use crate::shared::extract::{Caller, JsonBody, TrustedOrigin};
use crate::shared::proxies::ClientAddress;
use crate::shared::replicas::router::accepted;
use crate::shared::telemetry::metrics::METRICS;
use crate::shared::validate;
use frames::ids::{Cid, Slot, UserId};
use frames::{
    ChangeMe, ChangePassword, Deactivate, ErrorCode, Me, MeAnswer, Password, SessionEntry,
    SessionsAnswer, SignIn, SignUp, TokenScope,
};

/// The author of a sign-up, which has no account yet.
const NO_USER: UserId = UserId(0);

/// `POST /api/v1/sign-up`.
pub(crate) async fn sign_up(
    State(app): State<Arc<App>>,
    _: TrustedOrigin,
    headers: HeaderMap,
    JsonBody(request): JsonBody<SignUp>,
) -> Result<Response, Error> {
    let name = validate::person_name(&request.name)?;
    if let Some(secret) = &request.secret {
        validate::secret(secret)?;
    }
    let invitation = match &request.invitation {
        Some(secret) => secret_hash("invitation", secret)?,
        None => Vec::new(),
    };
    if let Some(password) = &request.password {
        passwords::require_strong(password)?;
    }
    app.user_limiter.count_sign_up()?;
    let token = session_token(request.cid, request.secret.as_deref());
    let password = match request.password {
        Some(password) => app.passwords.hash(password).await?,
        None => String::new(),
    };
    let body = command::Body::CreateAccount(CreateAccount {
        name: name.to_owned(),
        token_hash: token.hash().to_vec(),
        password,
        invitation,
        device: device_name(&headers),
    });
    let outcome = app.router.execute(NO_USER, request.cid, body).await?;
    let user = created_user(&app, &token, outcome).await?;
    tracing::info!(user = %user.id, "signed up");
    let cookies = app.cookies().signed_in(&headers, &token);
    let answer = (StatusCode::CREATED, Json(MeAnswer { user }));
    Ok(with_cookies(answer, cookies))
}

async fn created_user(app: &App, token: &Token, outcome: Outcome) -> Result<Me, Error> {
    let created = match outcome.result {
        Some(CommandResult::AccountCreated(created)) => created,
        Some(CommandResult::Refusal(refusal)) => return Err(Error::from_refusal(&refusal)),
        other => {
            tracing::error!(?other, "unexpected outcome of a sign-up");
            return Err(Error::internal(
                "the replicas answered the sign-up with another kind of outcome",
            ));
        }
    };
    // `duplicate` does not tell whether the session is the caller's: the same sign-up through
    // another gateway, at the same time, is also reported as the first. The session decides, since
    // only the client that created the account knows its secret.
    match app.find_session(token.hash(), Slot(0)).await? {
        Some(owner) if owner.id == UserId(created.user) => Ok(owner),
        _ => Err(Error::new(
            ErrorCode::NameTaken,
            "this name is already registered; choose another one",
        )),
    }
}

/// `POST /api/v1/sign-in`.
pub(crate) async fn sign_in(
    State(app): State<Arc<App>>,
    _: TrustedOrigin,
    client: ClientAddress,
    headers: HeaderMap,
    JsonBody(request): JsonBody<SignIn>,
) -> Result<Response, Error> {
    if let Some(secret) = &request.secret {
        validate::secret(secret)?;
    }
    app.rate_limiter.attempt_from(client)?;
    let found = app
        .reads
        .credentials(Of::Name(request.name.clone()))
        .await?;
    let account = match &found {
        Some(found) => AttemptedAccount::Known(UserId(found.user)),
        None => AttemptedAccount::Unknown(&request.name),
    };
    app.rate_limiter.attempt_on(account)?;
    let found = verify(&app, found, request.password).await?;
    let user = UserId(found.user);
    let token = session_token(request.cid, request.secret.as_deref());
    let body = command::Body::CreateSession(CreateSession {
        token_hash: token.hash().to_vec(),
        password_slot: found.password_slot,
        device: device_name(&headers),
    });
    accepted(app.router.execute(user, request.cid, body).await?)?;
    // Retrying a sign-in does not revive its session if that has ended.
    let me = app.find_session(token.hash(), Slot(0)).await?;
    let me = me.filter(|me| me.id == user);
    let me = me.ok_or_else(Error::unauthenticated)?;
    tracing::info!(%user, "signed in");
    let cookies = app.cookies().signed_in(&headers, &token);
    Ok(with_cookies(Json(MeAnswer { user: me }), cookies))
}

/// The account, if the password is right.
async fn verify(
    app: &App,
    found: Option<GetCredentialsResponse>,
    password: Password,
) -> Result<GetCredentialsResponse, Error> {
    let phc = found.as_ref().map(|found| found.password.clone());
    let is_valid = app
        .passwords
        .verify(password, phc.unwrap_or_default())
        .await?;
    found.filter(|_| is_valid).ok_or_else(|| {
        METRICS.wrong_password();
        Error::wrong_credentials()
    })
}

/// Verifies the password that the caller entered again. Returns the slot that set it, or 0 if the
/// account has none.
async fn reauthenticate(app: &App, caller: &Me, entered: Option<Password>) -> Result<u64, Error> {
    let found = app.reads.credentials(Of::User(caller.id.0)).await?;
    let found = found.ok_or_else(Error::unauthenticated)?;
    if found.password.is_empty() {
        return Ok(0);
    }
    app.rate_limiter
        .attempt_on(AttemptedAccount::Known(caller.id))?;
    let entered = entered.unwrap_or(Password(String::new()));
    Ok(verify(app, Some(found), entered).await?.password_slot)
}

/// `POST /api/v1/sign-out`.
pub(crate) async fn sign_out(
    State(app): State<Arc<App>>,
    _: TrustedOrigin,
    headers: HeaderMap,
    Caller(caller): Caller,
) -> Result<Response, Error> {
    end_session(&app, &caller, &caller.token_hash).await?;
    let cookies = app.cookies().signed_out(&headers, &caller.token_hash);
    Ok(with_cookies(StatusCode::NO_CONTENT, cookies))
}

/// `GET /api/v1/me`.
pub(crate) async fn me(
    State(app): State<Arc<App>>,
    headers: HeaderMap,
    Caller(caller): Caller,
) -> Response {
    let missing = app.cookies().missing(&headers, &caller.token_hash);
    with_cookies(Json(MeAnswer { user: caller.user }), missing)
}

/// `PATCH /api/v1/me`.
pub(crate) async fn change_me(
    State(app): State<Arc<App>>,
    _: TrustedOrigin,
    Caller(caller): Caller,
    JsonBody(request): JsonBody<ChangeMe>,
) -> Result<StatusCode, Error> {
    let name = request
        .name
        .as_deref()
        .map(validate::person_name)
        .transpose()?;
    let body = command::Body::ChangeProfile(request.to_wire(name.unwrap_or_default()));
    submit(&app, &caller, request.cid, body).await
}

/// `POST /api/v1/me/password`.
pub(crate) async fn change_password(
    State(app): State<Arc<App>>,
    _: TrustedOrigin,
    Caller(caller): Caller,
    JsonBody(request): JsonBody<ChangePassword>,
) -> Result<StatusCode, Error> {
    passwords::require_strong(&request.password)?;
    let password_slot = reauthenticate(&app, &caller.user, request.current).await?;
    if password_slot == 0 {
        // No password was entered, so the token alone would turn into a sign-in.
        require_no_end(&caller.user, "set a first password")?;
    }
    let password = app.passwords.hash(request.password).await?;
    app.require_session(&caller).await?;
    let body = command::Body::SetPassword(SetPassword {
        password,
        password_slot,
        kept_token_hash: caller.token_hash.to_vec(),
    });
    submit(&app, &caller, request.cid, body).await
}

/// `POST /api/v1/me/deactivate`.
pub(crate) async fn deactivate(
    State(app): State<Arc<App>>,
    _: TrustedOrigin,
    headers: HeaderMap,
    Caller(caller): Caller,
    JsonBody(request): JsonBody<Deactivate>,
) -> Result<Response, Error> {
    reauthenticate(&app, &caller.user, request.current).await?;
    app.require_session(&caller).await?;
    let body = command::Body::SetActive(SetActive {
        user: caller.user.id.0,
        active: false,
    });
    let answer = submit(&app, &caller, request.cid, body).await?;
    let cookies = app.cookies().signed_out(&headers, &caller.token_hash);
    Ok(with_cookies(answer, cookies))
}

/// `GET /api/v1/me/sessions`.
pub(crate) async fn sessions(
    State(app): State<Arc<App>>,
    Caller(caller): Caller,
) -> Result<Json<SessionsAnswer>, Error> {
    let sessions = app.reads.sessions(caller.user.id).await?;
    let sessions = sessions.into_iter().map(|session| SessionEntry {
        current: session.token_hash[..] == caller.token_hash[..],
        id: hex(&session.token_hash),
        created_ms: session.created_ms,
        scope: TokenScope::from_wire(session.scope()),
        until_ms: session.until_ms,
        used_ms: session.used_ms,
        device: session.device,
    });
    Ok(Json(SessionsAnswer {
        sessions: sessions.collect(),
    }))
}

/// `DELETE /api/v1/me/sessions/{id}`.
pub(crate) async fn revoke_session(
    State(app): State<Arc<App>>,
    _: TrustedOrigin,
    Caller(caller): Caller,
    Path(id): Path<String>,
) -> Result<StatusCode, Error> {
    let token_hash = unhex(&id);
    let token_hash =
        token_hash.ok_or_else(|| Error::new(ErrorCode::NotFound, "there is no such session"))?;
    end_session(&app, &caller, &token_hash).await?;
    Ok(StatusCode::NO_CONTENT)
}

async fn end_session(app: &App, caller: &Identity, token_hash: &[u8]) -> Result<(), Error> {
    let body = command::Body::RevokeSession(RevokeSession {
        token_hash: token_hash.to_vec(),
    });
    submit(app, caller, Cid(Uuid::now_v7()), body).await?;
    app.sessions.remove(token_hash);
    Ok(())
}

/// Submits a command of the caller and drops the caller's cached sessions, which may show the old
/// state.
async fn submit(
    app: &App,
    caller: &Identity,
    cid: Cid,
    body: command::Body,
) -> Result<StatusCode, Error> {
    accepted(app.router.execute(caller.user.id, cid, body).await?)?;
    // The log reports the change to all gateways a moment later, but this caller has the answer
    // now.
    app.sessions.remove_all_of(caller.user.id);
    Ok(StatusCode::NO_CONTENT)
}

fn session_token(cid: Cid, secret: Option<&str>) -> Token {
    match secret {
        Some(secret) => Token::from_secret(cid, secret),
        None => Token::random(),
    }
}

fn with_cookies(
    answer: impl IntoResponse,
    cookies: impl IntoIterator<Item = HeaderValue>,
) -> Response {
    let mut response = answer.into_response();
    for cookie in cookies {
        response.headers_mut().append(header::SET_COOKIE, cookie);
    }
    response
}

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

fn unhex(text: &str) -> Option<Vec<u8>> {
    if text.len() != 64 || !text.is_ascii() {
        return None;
    }
    let pair = |at| u8::from_str_radix(text.get(at..at + 2)?, 16).ok();
    (0..32).map(|index| pair(index * 2)).collect()
}
