//! The caller's own account and sessions.
//!
//! Must hold: every session cookie belongs to a session that the replicas hold. A retried sign-up
//! gets the account of the first attempt, so the gateway asks the replicas whether the session
//! belongs to it, too.

use axum::Json;
use axum::extract::{Path, State};
use axum::http::HeaderMap;
use axum::response::NoContent;
use data_encoding::{HEXLOWER, HEXLOWER_PERMISSIVE};
use proto::Reason;
use proto::v1::outcome::Result as CommandResult;
use proto::v1::{
    CheckInvitationRequest, CreateAccount, GetSettingsRequest, InvitationState,
    ListSessionsRequest, Outcome, RevokeSession, SetActive, SetPassword, command,
};
use tokio::time::{Instant, sleep};
use uuid::Uuid;

use crate::SignIn;
use crate::devices::device_name;
use crate::limits::{FIRST_SIGN_UP_RETRY, FIRST_SIGN_UP_WAIT};
use crate::password::credentials_of;
use frames::ids::{Cid, Slot, UserId};
use frames::{
    ChangeMe, ChangePassword, Deactivate, ErrorCode, Me, MeAnswer, Password, SessionEntry,
    SessionsAnswer, SignUp, SignUpMode, TokenScope,
};
use gateway_core::auth::cookies::{WithCookies, with_cookies};
use gateway_core::auth::rate_limiter::AttemptedAccount;
use gateway_core::auth::trial::Trial;
use gateway_core::auth::{Auth, Identity, Token};
use gateway_core::errors::Error;
use gateway_core::proxies::ClientAddress;
use gateway_shared::api::answers;
use gateway_shared::api::extract::{
    ALL, Caller, ENROLLING, JsonBody, READ, TrustedOrigin, Uncounted,
};
use gateway_shared::api::routes::{Created, Routes, api_routes};
use gateway_shared::api::validate;
use gateway_shared::credentials::{passwords, secret_hash};

pub(crate) fn routes() -> Routes<SignIn> {
    api_routes! {
        tag "account";
        post "/api/v1/sign-up" => sign_up, "signUp", "Create an account and sign in",
            |op| op.fails(&[SignUpClosed, NameTaken]);
        post "/api/v1/sign-out" => sign_out, "signOut", "Sign out";
        get "/api/v1/me" => me, "getMe", "Get your account";
        patch "/api/v1/me" => change_me, "changeMe", "Update your profile or status",
            |op| op.fails(&[NameTaken]);
        post "/api/v1/me/password" => change_password, "changeMyPassword", "Change your password",
            |op| op.fails(&[WrongCredentials, ConfirmationNeeded]);
        post "/api/v1/me/deactivate" => deactivate, "deactivateMe", "Deactivate your account",
            |op| op.fails(&[WrongCredentials, ConfirmationNeeded]);
        get "/api/v1/me/sessions" => sessions, "getMySessions", "List your sessions";
        delete "/api/v1/me/sessions/{id}" => revoke_session, "deleteMySession", "Revoke a session",
            |op| op.path_text("id", "^[0-9a-f]{64}$");
    }
}

/// The author of a sign-up, which has no account yet.
const NO_USER: UserId = UserId(0);

async fn sign_up(
    State(auth): State<Auth>,
    State(sign_in): State<SignIn>,
    _: TrustedOrigin,
    trial: Trial,
    client: ClientAddress,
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
    let reads = &auth.replicas.reads;
    let team = answers::settings(reads.query(GetSettingsRequest::default()).await?, trial);
    // A stranger must not use up the limit that invited people share. The state machine still decides, because
    // this replica may lag.
    if team.sign_up == SignUpMode::Open || is_valid_invitation(&auth, &invitation).await? {
        auth.user_limiter.count_sign_up()?;
    } else {
        auth.rate_limiter.invitation_check_from(client)?;
    }
    let token = Token::for_request(request.cid, request.secret.as_deref());
    let password = match request.password {
        Some(password) => sign_in.passwords.hash(password).await?,
        None => String::new(),
    };
    let account = CreateAccount {
        name: name.to_owned(),
        token_hash: token.hash().to_vec(),
        password,
        invitation,
        device: device_name(&headers),
        public_rooms_readable: !team.has_accounts,
        trial: trial.0,
    };
    let outcome = create_account(&auth, request.cid, account).await?;
    let user = created_user(&auth, &token, outcome).await?;
    tracing::info!(user = %user.id, "signed up");
    let cookies = auth.cookies().signed_in(&headers, &token);
    Ok(with_cookies(
        Created(MeAnswer {
            user,
            claimed: false,
        }),
        cookies,
    ))
}

async fn is_valid_invitation(auth: &Auth, secret_hash: &[u8]) -> Result<bool, Error> {
    let request = CheckInvitationRequest {
        secret_hash: secret_hash.to_vec(),
        now_ms: ops::clock::now_ms(),
    };
    Ok(auth.replicas.reads.query(request).await?.state() == InvitationState::Valid)
}

/// A leader rejects the first sign-up until every voter has reported its version, which takes a moment after
/// the first start.
async fn create_account(auth: &Auth, cid: Cid, account: CreateAccount) -> Result<Outcome, Error> {
    let deadline = Instant::now() + FIRST_SIGN_UP_WAIT;
    let waits = |error: &Error| error.code == ErrorCode::Overloaded && Instant::now() < deadline;
    loop {
        let body = command::Body::CreateAccount(account.clone());
        match auth.replicas.router.execute(NO_USER, cid, body).await {
            Err(error) if account.public_rooms_readable && waits(&error) => {
                sleep(FIRST_SIGN_UP_RETRY).await;
            }
            outcome => return outcome,
        }
    }
}

async fn created_user(auth: &Auth, token: &Token, outcome: Outcome) -> Result<Me, Error> {
    let created = match outcome.result {
        Some(CommandResult::AccountCreated(created)) => created,
        Some(CommandResult::Refusal(refusal)) => return Err(Error::from_refusal(&refusal)),
        other => {
            tracing::error!(?other, "unexpected outcome of a sign-up");
            return Err(Error::internal(
                "the replicas returned an unexpected result for the sign-up",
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
        )
        .because(Reason::USER_NAME_TAKEN)),
    }
}

/// Verifies the password that the caller entered again. Returns the slot that set it, or 0 if the
/// account has none.
async fn reauthenticate(
    auth: &Auth,
    sign_in: &SignIn,
    caller: &Identity,
    entered: Option<Password>,
) -> Result<u64, Error> {
    let found = credentials_of(auth, caller.user.id).await?;
    if found.password.is_empty() {
        let others = found.sign_in.unwrap_or_default();
        if others.has_second_factor() || !others.identities.is_empty() {
            auth.require_confirmed(caller).await?;
        }
        return Ok(0);
    }
    auth.rate_limiter
        .attempt_on(AttemptedAccount::Known(caller.user.id))?;
    let entered = entered.unwrap_or(Password(String::new()));
    match sign_in.passwords.verify(entered, found.password).await? {
        true => Ok(found.password_slot),
        false => Err(sign_in.wrong_password(caller.user.id).await),
    }
}

async fn sign_out(
    State(auth): State<Auth>,
    _: TrustedOrigin,
    headers: HeaderMap,
    Uncounted(Caller(caller)): Uncounted<Caller<ALL, ENROLLING>>,
) -> Result<WithCookies<NoContent>, Error> {
    end_session(&auth, &caller, &caller.token_hash).await?;
    let cookies = auth.cookies().signed_out(&headers, &caller.token_hash);
    Ok(with_cookies(NoContent, cookies))
}

async fn me(
    State(auth): State<Auth>,
    headers: HeaderMap,
    Caller(caller): Caller<READ, ENROLLING>,
) -> WithCookies<Json<MeAnswer>> {
    // Someone has opened the page.
    auth.token_uses
        .note_activity(&caller.user, caller.token_hash);
    let missing = auth.cookies().missing(&headers, &caller.token_hash);
    with_cookies(
        Json(MeAnswer {
            user: caller.user,
            claimed: false,
        }),
        missing,
    )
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
    State(sign_in): State<SignIn>,
    _: TrustedOrigin,
    Caller(caller): Caller,
    JsonBody(request): JsonBody<ChangePassword>,
) -> Result<NoContent, Error> {
    passwords::require_strong(&request.password)?;
    let password_slot = reauthenticate(&auth, &sign_in, &caller, request.current).await?;
    if password_slot == 0 {
        // No password was entered, so the token alone would turn into a sign-in.
        caller.require_device()?;
    }
    let password = sign_in.passwords.hash(request.password).await?;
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
    State(sign_in): State<SignIn>,
    _: TrustedOrigin,
    headers: HeaderMap,
    Caller(caller): Caller,
    JsonBody(request): JsonBody<Deactivate>,
) -> Result<WithCookies<NoContent>, Error> {
    let answer = deactivate_self(&auth, &sign_in, &caller, request).await?;
    let cookies = auth.cookies().signed_out(&headers, &caller.token_hash);
    Ok(with_cookies(answer, cookies))
}

/// Every route that deactivates the caller's own account does it here, so that all need the same proof.
pub(super) async fn deactivate_self(
    auth: &Auth,
    sign_in: &SignIn,
    caller: &Identity,
    request: Deactivate,
) -> Result<NoContent, Error> {
    reauthenticate(auth, sign_in, caller, request.current).await?;
    auth.require_session(caller).await?;
    let body = command::Body::SetActive(SetActive {
        user: caller.user.id.0,
        ..SetActive::default()
    });
    submit(auth, caller, request.cid, body).await
}

async fn sessions(
    State(auth): State<Auth>,
    Caller(caller): Caller,
) -> Result<Json<SessionsAnswer>, Error> {
    let request = ListSessionsRequest {
        user: caller.user.id.0,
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
    Uncounted(Caller(caller)): Uncounted<Caller>,
    Path(id): Path<String>,
) -> Result<NoContent, Error> {
    let token_hash = HEXLOWER_PERMISSIVE.decode(id.as_bytes()).ok();
    let token_hash = token_hash.and_then(|hash| <[u8; 32]>::try_from(hash).ok());
    let token_hash = token_hash.ok_or_else(|| Error::no_such("session"))?;
    // The token to revoke may be the one that has used up the account's write limit.
    if let Err(limited) = auth.replicas.router.writes.admit(caller.user.id) {
        let owner = auth.find_session(token_hash, Slot(0)).await?;
        if owner.is_none_or(|owner| owner.id != caller.user.id) {
            return Err(limited);
        }
    }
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
