//! The second step of a sign-in, and the sign-in with a passkey alone.
//!
//! Must hold: a wrong code gets its answer only once the cluster has counted it.

use axum::Json;
use axum::extract::State;
use axum::http::HeaderMap;
use ops::clock::now_ms;
use proto::Reason;
use proto::v1::get_credentials_request::Of;
use proto::v1::proof::Second;
use proto::v1::{Factors, GetCredentialsResponse, Proof, SignInMethod};

use super::confirmation::REAUTHENTICATION;
use super::passkeys::{self, Site};
use super::password::{credentials, credentials_of};
use super::sessions::{NewSession, SignedIn};
use super::{NO_USER, SignIn, codes};
use frames::ErrorCode::WrongCredentials;
use frames::ids::UserId;
use frames::{
    CompleteSignIn, PasskeyAssertion, PasskeyChallenge, PasskeyPurpose, Password, PendingSignIn,
    RequestPasskeyChallenge, SignInWithPasskey,
};
use gateway_core::errors::Error;
use gateway_core::proxies::ClientAddress;
use gateway_shared::api::extract::{JsonBody, TrustedOrigin};
use gateway_shared::api::routes::{Routes, api_routes};

pub(crate) fn routes() -> Routes<SignIn> {
    api_routes! {
        tag "account";
        get "/api/v1/sign-in/pending" => pending,
            "getPendingSignIn", "List the second factors that can complete a pending sign-in",
            |op| op.fails(&[Unauthenticated, Behind, NoQuorum]);
        post "/api/v1/sign-in/second-factor" => complete,
            "completeSignIn", "Complete a sign-in with a code or passkey",
            |op| op.fails(&[Unauthenticated, WrongCredentials, Locked, PasswordsOff, NotAdmitted]);
        post "/api/v1/sign-in/passkey-challenge" => challenge,
            "getPasskeyChallenge", "Create a passkey authentication challenge",
            |op| op.fails(&[Unauthenticated]);
        post "/api/v1/sign-in/passkey" => with_passkey, "signInWithPasskey",
            "Sign in with a passkey",
            |op| op.fails(&[WrongCredentials, PasswordsOff]);
    }
}

pub(super) fn factors_of(account: &GetCredentialsResponse) -> Factors {
    let factors = account.sign_in.as_ref().and_then(|one| one.factors.clone());
    factors.unwrap_or_default()
}

async fn pending(
    State(state): State<SignIn>,
    headers: HeaderMap,
) -> Result<Json<PendingSignIn>, Error> {
    let (pending, _) = state.pending(&headers).await?;
    let account = credentials_of(&state.auth, pending.user).await?;
    let factors = factors_of(&account);
    Ok(Json(PendingSignIn {
        name: account.name,
        totp: !factors.totp_secret.is_empty(),
        passkey: !factors.passkeys.is_empty(),
    }))
}

async fn complete(
    State(state): State<SignIn>,
    _: TrustedOrigin,
    headers: HeaderMap,
    JsonBody(request): JsonBody<CompleteSignIn>,
) -> Result<SignedIn, Error> {
    let new = NewSession::new(request.cid, request.secret.as_deref(), &headers)?;
    if let Some(started) = state.started(&new).await? {
        return Ok(started);
    }
    let (pending, nonce) = state.pending(&headers).await?;
    state.auth.rate_limiter.second_factor_of(pending.user)?;
    let account = credentials_of(&state.auth, pending.user).await?;
    let factor = (request.code.as_ref(), request.passkey.as_ref());
    let purpose = PasskeyPurpose::SecondFactor;
    let mut proof = state
        .verify_factor(&account, factor, purpose, &headers)
        .await?;
    proof.first = Proof::from(pending.by).first;
    proof.provider_session = pending.provider_session.map(Vec::from).unwrap_or_default();
    proof.nonces.push(nonce);
    state.start_session(&new, pending.user, proof).await
}

async fn challenge(
    State(state): State<SignIn>,
    _: TrustedOrigin,
    headers: HeaderMap,
    JsonBody(RequestPasskeyChallenge { purpose }): JsonBody<RequestPasskeyChallenge>,
) -> Result<Json<PasskeyChallenge>, Error> {
    let site = state.site(&headers).await?;
    let user = match purpose {
        PasskeyPurpose::SignIn => return site.challenge(purpose, NO_USER, &[]).map(Json),
        PasskeyPurpose::SecondFactor => state.pending(&headers).await?.0.user,
        PasskeyPurpose::Confirm => state.auth.authenticate(&headers).await?.user.id,
    };
    let passkeys = factors_of(&credentials_of(&state.auth, user).await?).passkeys;
    if passkeys.is_empty() {
        return Err(Error::bad_request("this account has no passkey"));
    }
    site.challenge(purpose, user, &passkeys).map(Json)
}

async fn with_passkey(
    State(state): State<SignIn>,
    _: TrustedOrigin,
    client: ClientAddress,
    headers: HeaderMap,
    JsonBody(request): JsonBody<SignInWithPasskey>,
) -> Result<SignedIn, Error> {
    let new = NewSession::new(request.cid, request.secret.as_deref(), &headers)?;
    if let Some(started) = state.started(&new).await? {
        return Ok(started);
    }
    // An account that does not exist has no passkeys, and so gets the same refusal.
    let named = passkeys::user_of(&request.passkey).unwrap_or(NO_USER);
    let account = credentials(&state.auth, Of::User(named.0))
        .await?
        .unwrap_or_default();
    // A passkey cannot be guessed. The limit only keeps failures from flooding the audit log.
    let (site, passkeys) = (state.site(&headers).await?, factors_of(&account).passkeys);
    if site
        .verify(PasskeyPurpose::SignIn, named, &passkeys, &request.passkey)
        .is_err()
    {
        state.auth.rate_limiter.attempt_from(client)?;
    }
    let factor = (None, Some(&request.passkey));
    let proof = state
        .verify_factor(&account, factor, PasskeyPurpose::SignIn, &headers)
        .await?;
    state.start_session(&new, named, proof).await
}

impl SignIn {
    pub(super) async fn site(&self, headers: &HeaderMap) -> Result<Site, Error> {
        Site::new(self.page(headers).as_ref(), self.key().await?)
    }

    /// Verifies the code or the passkey of a request. The proof has no first factor.
    pub(super) async fn verify_factor(
        &self,
        account: &GetCredentialsResponse,
        factor: (Option<&Password>, Option<&PasskeyAssertion>),
        purpose: PasskeyPurpose,
        headers: &HeaderMap,
    ) -> Result<Proof, Error> {
        let mut proof = Proof::default();
        let reason = match purpose {
            PasskeyPurpose::Confirm => REAUTHENTICATION,
            _ => "",
        };
        match factor {
            (Some(code), None) => {
                proof.second = Some(self.verify_code(account, code, reason).await?)
            }
            (None, Some(assertion)) => {
                let (user, site) = (UserId(account.user), self.site(headers).await?);
                match site.verify(purpose, user, &factors_of(account).passkeys, assertion) {
                    Ok((used, nonce)) => {
                        (proof.second, proof.nonces) = (Some(Second::Passkey(used)), vec![nonce])
                    }
                    Err(error) => {
                        tracing::debug!(%user, %error, "rejected a passkey");
                        self.note_failure(user, SignInMethod::Passkey, 0, reason.to_owned())
                            .await;
                        let message =
                            "the passkey was rejected: try again, or use another sign-in method";
                        return Err(
                            Error::new(WrongCredentials, message).because(Reason::PASSKEY_REJECTED)
                        );
                    }
                }
            }
            _ => return Err(Error::bad_request("send either code or passkey")),
        }
        Ok(proof)
    }

    /// `reason`: for the audit log, if the code is wrong.
    pub(super) async fn verify_code(
        &self,
        account: &GetCredentialsResponse,
        code: &Password,
        reason: &str,
    ) -> Result<Second, Error> {
        match codes::check(&factors_of(account), code, now_ms()) {
            Ok(proved) => Ok(proved),
            Err(method) => {
                self.record_failure(UserId(account.user), method, 0, reason.to_owned())
                    .await?;
                Err(wrong_code())
            }
        }
    }
}

pub(super) fn wrong_code() -> Error {
    let message =
        "the code is wrong or was already used: check your device's clock and try the next code";
    Error::new(WrongCredentials, message).because(Reason::WRONG_CODE)
}
