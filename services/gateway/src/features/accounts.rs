//! The caller's own account and sessions.
//!
//! Must hold: every session cookie belongs to a session that the replicas hold. A retried sign-up
//! gets the account of the first attempt, so the gateway asks the replicas whether the session
//! belongs to it, too. A wrong name and a wrong password get the same answer after the same time.

use aide::OperationOutput;
use aide::axum::ApiRouter;
use aide::generate::GenContext;
use aide::openapi::Operation;
use axum::Json;
use axum::extract::{Path, State};
use axum::http::{HeaderMap, HeaderValue, header};
use axum::response::{AppendHeaders, IntoResponse, NoContent, Response};
use data_encoding::{HEXLOWER, HEXLOWER_PERMISSIVE};
use proto::v1::get_credentials_request::Of;
use proto::v1::outcome::Result as CommandResult;
use proto::v1::{
    CreateAccount, CreateSession, GetCredentialsRequest, GetCredentialsResponse,
    ListSessionsRequest, Outcome, RevokeSession, SetActive, SetPassword, command,
};
use uuid::Uuid;

use crate::shared::auth::passwords;
use crate::shared::auth::rate_limiter::AttemptedAccount;
use crate::shared::auth::tokens::require_no_end;
use crate::shared::auth::{Auth, Identity};
use crate::shared::auth::{Token, device_name, secret_hash};
use crate::shared::describe::{Created, Describe as _, api_routes};
use crate::shared::errors::Error;
use crate::shared::extract::{Caller, JsonBody, READ, TrustedOrigin};
use crate::shared::proxies::ClientAddress;
use crate::shared::state::SharedState;
use crate::shared::telemetry::metrics::METRICS;
use crate::shared::validate;
use frames::ErrorCode::{NameTaken, SignUpClosed, WrongCredentials};
use frames::ids::{Cid, Slot, UserId};
use frames::{
    ChangeMe, ChangePassword, Deactivate, ErrorCode, Me, MeAnswer, Password, SessionEntry,
    SessionsAnswer, SignIn, SignUp, TokenScope,
};

pub(crate) fn routes<S: SharedState>() -> ApiRouter<S> {
    api_routes! {
        tag "account";
        post "/api/v1/sign-up" => sign_up, "signUp", "Creates an account and signs in",
            |op| op.fails(&[SignUpClosed, NameTaken]);
        post "/api/v1/sign-in" => sign_in, "signIn", "Signs in", |op| op.fails(&[WrongCredentials]);
        post "/api/v1/sign-out" => sign_out, "signOut", "Ends the session";
        get "/api/v1/me" => me, "getMe", "The caller's account";
        patch "/api/v1/me" => change_me, "changeMe", "Changes the caller's name, colour or status",
            |op| op.fails(&[NameTaken]);
        post "/api/v1/me/password" => change_password, "changeMyPassword", "Changes the caller's password",
            |op| op.fails(&[WrongCredentials]);
        post "/api/v1/me/deactivate" => deactivate, "deactivateMe", "Deactivates the caller's account",
            |op| op.fails(&[WrongCredentials]);
        get "/api/v1/me/sessions" => sessions, "getMySessions", "The caller's sessions";
        delete "/api/v1/me/sessions/{id}" => revoke_session, "deleteMySession", "Ends a session",
            |op| op.path_text("id", "^[0-9a-f]{64}$");
    }
}

/// The author of a sign-up, which has no account yet.
const NO_USER: UserId = UserId(0);

async fn sign_up(
    State(auth): State<Auth>,
    _: TrustedOrigin,
    headers: HeaderMap,
    JsonBody(request): JsonBody<SignUp>,
) -> Result<WithCookies<Created<MeAnswer>>, Error> {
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
    auth.user_limiter.count_sign_up()?;
    let token = session_token(request.cid, request.secret.as_deref());
    let password = match request.password {
        Some(password) => auth.passwords.hash(password).await?,
        None => String::new(),
    };
    let body = command::Body::CreateAccount(CreateAccount {
        name: name.to_owned(),
        token_hash: token.hash().to_vec(),
        password,
        invitation,
        device: device_name(&headers),
    });
    let outcome = auth
        .replicas
        .router
        .execute(NO_USER, request.cid, body)
        .await?;
    let user = created_user(&auth, &token, outcome).await?;
    tracing::info!(user = %user.id, "signed up");
    let cookies = auth.cookies().signed_in(&headers, &token);
    Ok(with_cookies(Created(MeAnswer { user }), cookies))
}

async fn created_user(auth: &Auth, token: &Token, outcome: Outcome) -> Result<Me, Error> {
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
    match auth.find_session(token.hash(), Slot(0)).await? {
        Some(owner) if owner.id == UserId(created.user) => Ok(owner),
        _ => Err(Error::new(
            ErrorCode::NameTaken,
            "this name is already registered; choose another one",
        )),
    }
}

async fn sign_in(
    State(auth): State<Auth>,
    _: TrustedOrigin,
    client: ClientAddress,
    headers: HeaderMap,
    JsonBody(request): JsonBody<SignIn>,
) -> Result<WithCookies<Json<MeAnswer>>, Error> {
    if let Some(secret) = &request.secret {
        validate::secret(secret)?;
    }
    auth.rate_limiter.attempt_from(client)?;
    let found = credentials(&auth, Of::Name(request.name.clone())).await?;
    let account = match &found {
        Some(found) => AttemptedAccount::Known(UserId(found.user)),
        None => AttemptedAccount::Unknown(&request.name),
    };
    auth.rate_limiter.attempt_on(account)?;
    let found = verify(&auth, found, request.password).await?;
    let user = UserId(found.user);
    let token = session_token(request.cid, request.secret.as_deref());
    let body = command::Body::CreateSession(CreateSession {
        token_hash: token.hash().to_vec(),
        password_slot: found.password_slot,
        device: device_name(&headers),
    });
    auth.replicas.submit(user, request.cid, body).await?;
    // Retrying a sign-in does not revive its session if that has ended.
    let me = auth.find_session(token.hash(), Slot(0)).await?;
    let me = me.filter(|me| me.id == user);
    let me = me.ok_or_else(Error::unauthenticated)?;
    tracing::info!(%user, "signed in");
    let cookies = auth.cookies().signed_in(&headers, &token);
    Ok(with_cookies(Json(MeAnswer { user: me }), cookies))
}

/// What a password is verified against. The leader answers, because a new password must count at
/// once. `Ok(None)`: there is no such account.
async fn credentials(auth: &Auth, of: Of) -> Result<Option<GetCredentialsResponse>, Error> {
    let request = GetCredentialsRequest {
        of: Some(of),
        ..Default::default()
    };
    auth.replicas.reads.query_leader(request).await
}

/// The account, if the password is right.
async fn verify(
    auth: &Auth,
    found: Option<GetCredentialsResponse>,
    password: Password,
) -> Result<GetCredentialsResponse, Error> {
    let phc = found.as_ref().map(|found| found.password.clone());
    let is_valid = auth
        .passwords
        .verify(password, phc.unwrap_or_default())
        .await?;
    found.filter(|_| is_valid).ok_or_else(|| {
        METRICS.wrong_passwords.inc();
        Error::wrong_credentials()
    })
}

/// Verifies the password that the caller entered again. Returns the slot that set it, or 0 if the
/// account has none.
async fn reauthenticate(auth: &Auth, caller: &Me, entered: Option<Password>) -> Result<u64, Error> {
    let found = credentials(auth, Of::User(caller.id.0)).await?;
    let found = found.ok_or_else(Error::unauthenticated)?;
    if found.password.is_empty() {
        return Ok(0);
    }
    auth.rate_limiter
        .attempt_on(AttemptedAccount::Known(caller.id))?;
    let entered = entered.unwrap_or(Password(String::new()));
    Ok(verify(auth, Some(found), entered).await?.password_slot)
}

async fn sign_out(
    State(auth): State<Auth>,
    _: TrustedOrigin,
    headers: HeaderMap,
    Caller(caller): Caller,
) -> Result<WithCookies<NoContent>, Error> {
    end_session(&auth, &caller, &caller.token_hash).await?;
    let cookies = auth.cookies().signed_out(&headers, &caller.token_hash);
    Ok(with_cookies(NoContent, cookies))
}

async fn me(
    State(auth): State<Auth>,
    headers: HeaderMap,
    Caller(caller): Caller<READ>,
) -> WithCookies<Json<MeAnswer>> {
    let missing = auth.cookies().missing(&headers, &caller.token_hash);
    with_cookies(Json(MeAnswer { user: caller.user }), missing)
}

async fn change_me(
    State(auth): State<Auth>,
    _: TrustedOrigin,
    Caller(caller): Caller,
    JsonBody(request): JsonBody<ChangeMe>,
) -> Result<NoContent, Error> {
    let name = request
        .name
        .as_deref()
        .map(validate::person_name)
        .transpose()?;
    validate::time_zone(request.time_zone.as_deref().unwrap_or_default())?;
    let body = command::Body::ChangeProfile(request.to_wire(name.unwrap_or_default()));
    submit(&auth, &caller, request.cid, body).await
}

async fn change_password(
    State(auth): State<Auth>,
    _: TrustedOrigin,
    Caller(caller): Caller,
    JsonBody(request): JsonBody<ChangePassword>,
) -> Result<NoContent, Error> {
    passwords::require_strong(&request.password)?;
    let password_slot = reauthenticate(&auth, &caller.user, request.current).await?;
    if password_slot == 0 {
        // No password was entered, so the token alone would turn into a sign-in.
        require_no_end(&caller.user, "set a first password")?;
    }
    let password = auth.passwords.hash(request.password).await?;
    auth.require_session(&caller).await?;
    let body = command::Body::SetPassword(SetPassword {
        password,
        password_slot,
        kept_token_hash: caller.token_hash.to_vec(),
    });
    submit(&auth, &caller, request.cid, body).await
}

async fn deactivate(
    State(auth): State<Auth>,
    _: TrustedOrigin,
    headers: HeaderMap,
    Caller(caller): Caller,
    JsonBody(request): JsonBody<Deactivate>,
) -> Result<WithCookies<NoContent>, Error> {
    reauthenticate(&auth, &caller.user, request.current).await?;
    auth.require_session(&caller).await?;
    let body = command::Body::SetActive(SetActive {
        user: caller.user.id.0,
        active: false,
    });
    let answer = submit(&auth, &caller, request.cid, body).await?;
    let cookies = auth.cookies().signed_out(&headers, &caller.token_hash);
    Ok(with_cookies(answer, cookies))
}

async fn sessions(
    State(auth): State<Auth>,
    Caller(caller): Caller,
) -> Result<Json<SessionsAnswer>, Error> {
    let request = ListSessionsRequest {
        user: caller.user.id.0,
        ..Default::default()
    };
    let sessions = auth.replicas.reads.query(request).await?.sessions;
    let sessions = sessions.into_iter().map(|session| SessionEntry {
        current: session.token_hash[..] == caller.token_hash[..],
        id: HEXLOWER.encode(&session.token_hash),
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

async fn revoke_session(
    State(auth): State<Auth>,
    _: TrustedOrigin,
    Caller(caller): Caller,
    Path(id): Path<String>,
) -> Result<NoContent, Error> {
    let token_hash = HEXLOWER_PERMISSIVE.decode(id.as_bytes()).ok();
    let token_hash = token_hash.filter(|hash| hash.len() == caller.token_hash.len());
    let token_hash = token_hash.ok_or_else(|| Error::no_such("session"))?;
    end_session(&auth, &caller, &token_hash).await?;
    Ok(NoContent)
}

async fn end_session(auth: &Auth, caller: &Identity, token_hash: &[u8]) -> Result<(), Error> {
    let body = command::Body::RevokeSession(RevokeSession {
        token_hash: token_hash.to_vec(),
    });
    submit(auth, caller, Cid(Uuid::now_v7()), body).await?;
    auth.sessions.remove(token_hash);
    Ok(())
}

/// Submits a command of the caller and drops the caller's cached sessions, which may show the old
/// state.
async fn submit(
    auth: &Auth,
    caller: &Identity,
    cid: Cid,
    body: command::Body,
) -> Result<NoContent, Error> {
    auth.replicas.submit(caller.user.id, cid, body).await?;
    // The log reports the change to all gateways a moment later, but this caller has the answer
    // now.
    auth.sessions.remove_all_of(caller.user.id);
    Ok(NoContent)
}

fn session_token(cid: Cid, secret: Option<&str>) -> Token {
    match secret {
        Some(secret) => Token::from_secret(cid, secret),
        None => Token::random(),
    }
}

/// A response that also sets or removes cookies.
struct WithCookies<R>(R, Vec<HeaderValue>);

fn with_cookies<R>(response: R, cookies: impl IntoIterator<Item = HeaderValue>) -> WithCookies<R> {
    WithCookies(response, cookies.into_iter().collect())
}

impl<R: IntoResponse> IntoResponse for WithCookies<R> {
    fn into_response(self) -> Response {
        let cookies = self.1.into_iter().map(|one| (header::SET_COOKIE, one));
        (AppendHeaders(cookies), self.0).into_response()
    }
}

impl<R: OperationOutput> OperationOutput for WithCookies<R> {
    type Inner = R::Inner;

    fn inferred_responses(
        context: &mut GenContext,
        operation: &mut Operation,
    ) -> Vec<(Option<u16>, aide::openapi::Response)> {
        R::inferred_responses(context, operation)
    }
}
