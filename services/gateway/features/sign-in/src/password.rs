//! Signing in with a name and a password, which is that of the chat or that of a directory.
//!
//! Must hold: a wrong name and a wrong password get the same answer after the same work. A right
//! password of the chat never waits for a directory.

use axum::extract::State;
use axum::http::HeaderMap;
use axum::response::{IntoResponse, Response};
use proto::v1::apply_identity::Occasion;
use proto::v1::command::Body;
use proto::v1::get_credentials_request::Of;
use proto::v1::{
    CreateSession, GetCredentialsRequest, GetCredentialsResponse, Proof, Role, SignInMethod,
};

use super::directory::{Login, Verdict};
use super::sessions::{FirstFactor, NewSession, Pending, SignedIn};
use super::{NO_USER, Setup, SignIn};
use crate::devices::device_name;
use frames::ErrorCode::{PasswordsOff, ProviderFailed, SecondFactorNeeded};
use frames::Password;
use frames::ids::UserId;
use gateway_core::auth::Auth;
use gateway_core::auth::cookies::{WithCookies, with_cookies};
use gateway_core::auth::rate_limiter::AttemptedAccount;
use gateway_core::errors::Error;
use gateway_core::proxies::ClientAddress;
use gateway_core::telemetry::metrics::METRICS;
use gateway_shared::api::extract::{JsonBody, TrustedOrigin};
use gateway_shared::api::routes::{Routes, api_routes};

#[cfg(feature = "openapi")]
use aide::OperationOutput;

pub(crate) fn routes() -> Routes<SignIn> {
    api_routes! {
        tag "account";
        post "/api/v1/sign-in" => sign_in, "signIn", "Sign in with a password", |op| op.fails(&[
            WrongCredentials, SecondFactorNeeded, Locked, PasswordsOff, LinkNeeded, NotAdmitted, ProviderFailed,
        ]);
    }
}

/// An error, which may come with the cookie of a pending sign-in.
struct Refusal(WithCookies<Error>);

impl From<Error> for Refusal {
    fn from(error: Error) -> Self {
        Self(with_cookies(error, None))
    }
}

impl IntoResponse for Refusal {
    fn into_response(self) -> Response {
        self.0.into_response()
    }
}

#[cfg(feature = "openapi")]
impl OperationOutput for Refusal {
    type Inner = Error;
}

async fn sign_in(
    State(state): State<SignIn>,
    _: TrustedOrigin,
    client: ClientAddress,
    headers: HeaderMap,
    JsonBody(request): JsonBody<frames::SignIn>,
) -> Result<SignedIn, Refusal> {
    let new = NewSession::new(request.cid, request.secret.as_deref(), &headers)?;
    state.auth.rate_limiter.attempt_from(client)?;
    let (account, by) = state
        .verify_password(&request.name, &request.password)
        .await?;
    let user = UserId(account.user);
    let mut proof = Proof::from(by);
    if account
        .sign_in
        .as_ref()
        .is_some_and(|one| one.has_second_factor())
    {
        let Some(code) = &request.code else {
            let pending = Pending {
                user,
                by,
                provider_session: None,
            };
            let cookie = state.pending_cookie(pending, &headers).await?;
            state.auth.rate_limiter.refund_attempt(client);
            let message = "this account uses two-factor authentication: send the 6-digit code \
                as `code`, sign in with the web app, or use an access token";
            return Err(Refusal(with_cookies(
                Error::new(SecondFactorNeeded, message),
                cookie,
            )));
        };
        if let Some(started) = state.started(&new).await? {
            return Ok(started);
        }
        proof.second = Some(state.verify_code(&account, code).await?);
    } else if let FirstFactor::Password(password_slot) = by {
        // The released command, because the other one waits for the end of an upgrade.
        let body = Body::CreateSession(CreateSession {
            token_hash: new.token.hash().to_vec(),
            password_slot,
            device: device_name(&headers),
        });
        return Ok(state
            .submit_session(&new, user, body)
            .await
            .inspect(|_| state.auth.rate_limiter.refund_attempt(client))?);
    }
    Ok(state
        .start_session(&new, user, proof)
        .await
        .inspect(|_| state.auth.rate_limiter.refund_attempt(client))?)
}

impl SignIn {
    async fn verify_password(
        &self,
        name: &str,
        password: &Password,
    ) -> Result<(GetCredentialsResponse, FirstFactor), Error> {
        let found = credentials(&self.auth, Of::Name(name.to_owned())).await?;
        let user = found.as_ref().map_or(NO_USER, |found| UserId(found.user));
        // A shared limit for a name and an address would tell that they belong to one account.
        self.auth.rate_limiter.attempt_on(match &found {
            Some(_) if !name.contains('@') => AttemptedAccount::Known(user),
            _ => AttemptedAccount::Unknown(name),
        })?;
        let phc = found.as_ref().map(|found| found.password.clone());
        let is_right = self
            .passwords
            .verify(password.clone(), phc.unwrap_or_default());
        let (is_right, setup) = tokio::try_join!(is_right, self.setup())?;
        if let Some(found) = found.filter(|_| is_right) {
            let role = found
                .sign_in
                .as_ref()
                .and_then(|one| Role::try_from(one.role).ok());
            if setup.policy.allows_password(role.unwrap_or_default()) {
                let by = FirstFactor::Password(found.password_slot);
                return Ok((found, by));
            }
        }
        let mut rejection = None;
        let asked = self
            .ask_directories(&setup, name, password, &mut rejection)
            .await;
        let error = match asked {
            Ok(Some(verified)) => return Ok(verified),
            Ok(None) if is_right => Error::new(
                PasswordsOff,
                "password sign-in is turned off: sign in through your team's identity provider",
            ),
            Ok(None) => Error::wrong_credentials(),
            Err(error) if error.code == ProviderFailed => error,
            Err(error) => return Err(error),
        };
        METRICS.wrong_passwords.inc();
        let (method, provider, reason) = match rejection {
            Some((provider, reason)) => (SignInMethod::Provider, provider, reason),
            None => (SignInMethod::Password, 0, String::new()),
        };
        self.note_failure(user, method, provider, reason).await;
        Err(error)
    }

    /// Asks all in parallel, so a hung LDAP server delays other users by at most one timeout. The first in
    /// the list that accepts the password decides. `rejection` gets the id and reason of the first one that
    /// knows the name but rejects the sign-in.
    async fn ask_directories(
        &self,
        setup: &Setup,
        name: &str,
        password: &Password,
        rejection: &mut Option<(u64, String)>,
    ) -> Result<Option<(GetCredentialsResponse, FirstFactor)>, Error> {
        let directories = || setup.enabled().filter(|one| one.directory().is_some());
        let asked = directories().map(|one| self.try_password(one, Login::Name(name), password));
        let answers = futures_util::future::join_all(asked).await;
        let mut failure = None;
        for (provider, answer) in directories().zip(answers) {
            match answer {
                Ok(Verdict::Accepted(person)) => {
                    let user = self
                        .admit(provider, &person, Occasion::SignIn, None)
                        .await?;
                    let by = FirstFactor::Provider(provider.id);
                    return Ok(Some((credentials_of(&self.auth, user).await?, by)));
                }
                Ok(Verdict::Rejected(reason)) => {
                    rejection.get_or_insert((provider.id, reason));
                }
                Ok(Verdict::Unknown) => {}
                Err(error) => failure = Some(error),
            }
        }
        failure.map_or(Ok(None), Err)
    }
}

/// What a password is verified against. The leader answers, because a new password must count at
/// once. `Ok(None)`: there is no such account.
pub(super) async fn credentials(
    auth: &Auth,
    of: Of,
) -> Result<Option<GetCredentialsResponse>, Error> {
    let request = GetCredentialsRequest {
        of: Some(of),
        ..Default::default()
    };
    auth.replicas.reads.query_leader(request).await
}

/// As [`credentials`], for an account that has just proved itself, and may have been deactivated since.
pub(crate) async fn credentials_of(
    auth: &Auth,
    user: UserId,
) -> Result<GetCredentialsResponse, Error> {
    let found = credentials(auth, Of::User(user.0)).await?;
    found.ok_or_else(Error::unauthenticated)
}
