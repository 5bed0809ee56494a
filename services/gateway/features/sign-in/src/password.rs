//! Signing in with a name and a password, which is that of the chat or that of a directory.
//!
//! Must hold: a wrong name and a wrong password get the same answer after the same time. A right
//! password of the chat never waits for a directory.

use std::time::Duration;

use axum::Extension;
use axum::extract::State;
use axum::http::HeaderMap;
use axum::response::{IntoResponse, Response};
use proto::v1::get_credentials_request::Of;
use proto::v1::{GetCredentialsRequest, GetCredentialsResponse, Proof, Role, SignInMethod};
use tokio::sync::Semaphore;
use tokio::time::Instant;

use super::directory::{Login, Verdict};
use super::sessions::{FirstFactor, NewSession, Pending, SignedIn};
use super::{NO_USER, Setup, SignIn};
use frames::ErrorCode::{PasswordsOff, ProviderFailed, SecondFactorNeeded};
use frames::Password;
use frames::ids::UserId;
use gateway_core::auth::Auth;
use gateway_core::auth::cookies::{WithCookies, with_cookies};
use gateway_core::auth::rate_limiter::{Allowance, AttemptedAccount};
use gateway_core::errors::Error;
use gateway_core::limits::NotBefore;
use gateway_core::proxies::ClientAddress;
use gateway_core::telemetry::metrics::METRICS;
use gateway_shared::api::extract::{JsonBody, TrustedOrigin};
use gateway_shared::api::routes::{Routes, api_routes};
use gateway_shared::credentials::known_devices;

#[cfg(feature = "openapi")]
use aide::OperationOutput;

/// How long a failed sign-in with [`Allowance::Reserve`] takes. Its password is hashed only if the account
/// exists, which the time must not reveal.
const RESERVE_FAILURE_TIME: Duration = Duration::from_secs(1);
/// The sign-ins with [`Allowance::Reserve`] that ask LDAP servers, where any name may exist.
static RESERVE_LOOKUPS: Semaphore = Semaphore::const_new(2);

struct Verified {
    account: GetCredentialsResponse,
    by: FirstFactor,
    /// As in `MeAnswer`.
    claimed: bool,
}

pub(crate) fn routes() -> Routes<SignIn> {
    api_routes! {
        tag "account";
        post "/api/v1/sign-in" => sign_in, "signIn", "Sign in with a password", |op| op.fails(&[
            WrongCredentials, SecondFactorNeeded, Locked, PasswordsOff, LinkNeeded, NotAdmitted, ProviderFailed,
        ]);
    }
}

/// An error, which may come with the cookie of a pending sign-in.
struct Refusal(WithCookies<Error>, Option<NotBefore>);

impl From<Error> for Refusal {
    fn from(error: Error) -> Self {
        Self(with_cookies(error, None), None)
    }
}

impl IntoResponse for Refusal {
    fn into_response(self) -> Response {
        (self.1.map(Extension), self.0).into_response()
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
    let Verified {
        account,
        by,
        claimed,
    } = state
        .verify_password(client, &headers, &request.name, &request.password)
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
            let message = "this account uses two-factor authentication: send the 6-digit code \
                as `code`, sign in with the web app, or use an access token";
            return Err(Refusal(
                with_cookies(Error::new(SecondFactorNeeded, message), cookie),
                None,
            ));
        };
        if let Some(started) = state.started(&new).await? {
            return Ok(started);
        }
        proof.second = Some(state.verify_code(&account, code, "").await?);
    }
    let mut signed_in = state.start_session(&new, user, proof).await?;
    signed_in.0.claimed = claimed;
    Ok(signed_in)
}

impl SignIn {
    /// Verifies a password within the limits of a known device, or else those of the client's address.
    async fn verify_password(
        &self,
        client: ClientAddress,
        headers: &HeaderMap,
        name: &str,
        password: &Password,
    ) -> Result<Verified, Refusal> {
        let (limiter, began) = (&self.auth.rate_limiter, Instant::now());
        let allowance = match self.device_allowance(headers, name).await? {
            Some(allowance) => allowance,
            None => limiter.sign_in_from(client)?,
        };
        let found = credentials(&self.auth, Of::Name(name.to_owned())).await?;
        // A shared limit for a name and an address would tell that they belong to one account.
        let account = match &found {
            Some(found) if !name.contains('@') => AttemptedAccount::Known(UserId(found.user)),
            _ => AttemptedAccount::Unknown(name),
        };
        let attempt = async {
            let is_reserve = matches!(allowance, Allowance::Reserve(_));
            if is_reserve && found.is_none() {
                return self.verify_in_directories(name, password).await;
            }
            if !matches!(allowance, Allowance::Device(_)) {
                limiter.attempt_on(account.clone())?;
            }
            self.verify_anywhere(found, name, password).await
        };
        match (allowance.apply(attempt).await, &allowance) {
            (Ok(verified), _) => {
                limiter.refund_sign_in(&allowance, account);
                Ok(verified)
            }
            (Err(_), Allowance::Reserve(over_limit)) => Err(Refusal(
                with_cookies(over_limit.clone(), None),
                Some(NotBefore(began + RESERVE_FAILURE_TIME)),
            )),
            (Err(error), _) => Err(error.into()),
        }
    }

    /// `None`: the device has not used the account with this name, or the account's devices are over their limit.
    async fn device_allowance(
        &self,
        headers: &HeaderMap,
        name: &str,
    ) -> Result<Option<Allowance>, Error> {
        let Some(own) = known_devices::account(&self.auth, headers).await else {
            return Ok(None);
        };
        let entries = directory_entries(&own);
        let is_own = match credentials(&self.auth, Of::Name(name.to_owned())).await? {
            Some(named) => named.user == own.user,
            // An LDAP login can differ from the account's name.
            None => !entries.is_empty(),
        };
        let limiter = &self.auth.rate_limiter;
        let is_allowed = is_own && limiter.sign_in_from_known_device(UserId(own.user)).is_ok();
        Ok(is_allowed.then_some(Allowance::Device(entries)))
    }

    /// For a name without an account and with no limit left. So a failure costs no hash and no audit log entry.
    async fn verify_in_directories(
        &self,
        name: &str,
        password: &Password,
    ) -> Result<Verified, Error> {
        let lookup = RESERVE_LOOKUPS.try_acquire();
        let _lookup = lookup.map_err(|_| Error::wrong_credentials())?;
        let setup = self.setup().await?;
        let verified = self
            .ask_directories(&setup, name, password, &mut None)
            .await?;
        verified.ok_or_else(Error::wrong_credentials)
    }

    /// Tries the account's own password, then the LDAP servers, and records a failure.
    async fn verify_anywhere(
        &self,
        found: Option<GetCredentialsResponse>,
        name: &str,
        password: &Password,
    ) -> Result<Verified, Error> {
        let user = found.as_ref().map_or(NO_USER, |found| UserId(found.user));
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
            // An LDAP server may have the same password, and only it can end a suspension.
            let mut identities = found.sign_in.iter().flat_map(|one| &one.identities);
            let is_blocked = identities.any(|one| one.state.iter().any(|state| state.is_rejected));
            if !is_blocked && setup.policy.allows_password(role.unwrap_or_default()) {
                let by = FirstFactor::Password(found.password_slot);
                return Ok(Verified {
                    account: found,
                    by,
                    claimed: false,
                });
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
                "password sign-in is turned off for this account: sign in through your team's identity provider",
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
    ) -> Result<Option<Verified>, Error> {
        let directories = || setup.enabled().filter(|one| one.directory().is_some());
        let asked = directories().map(|one| self.try_password(one, Login::Name(name), password));
        let answers = futures_util::future::join_all(asked).await;
        let mut failure = None;
        for (provider, answer) in directories().zip(answers) {
            match answer {
                Ok(Verdict::Accepted(person)) => {
                    let (user, claimed) = self.admit_to_sign_in(provider, &person).await?;
                    return Ok(Some(Verified {
                        account: credentials_of(&self.auth, user).await?,
                        by: FirstFactor::Provider(provider.id),
                        claimed,
                    }));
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

/// The names under which `bind_candidate` counts the attempts on the account's LDAP entries.
pub(super) fn directory_entries(account: &GetCredentialsResponse) -> Vec<String> {
    let identities = account.sign_in.iter().flat_map(|one| &one.identities);
    identities
        .map(|one| format!("\0{} {}", one.provider, one.subject))
        .collect()
}

/// What a password is verified against. The leader answers, because a new password must count at
/// once. `Ok(None)`: there is no such account.
pub(super) async fn credentials(
    auth: &Auth,
    of: Of,
) -> Result<Option<GetCredentialsResponse>, Error> {
    let request = GetCredentialsRequest { of: Some(of) };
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
