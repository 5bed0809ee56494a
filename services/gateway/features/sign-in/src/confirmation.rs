//! Confirms a session before a sensitive change, so that an open browser or a stolen cookie is not enough
//! to take the account.

use axum::extract::State;
use axum::http::HeaderMap;
use axum::response::NoContent;
use proto::v1::command::Body;
use proto::v1::{self, GetCredentialsResponse, Proof, SignInMethod};

use super::SignIn;
use super::password::{credentials_of, directory_entries};
use super::sessions::FirstFactor;
use frames::ids::UserId;
use frames::{ConfirmSession, PasskeyPurpose, Password};
use gateway_core::auth::rate_limiter::{Allowance, AttemptedAccount};
use gateway_core::errors::Error;
use gateway_core::telemetry::metrics::METRICS;
use gateway_shared::api::extract::{Device, JsonBody, TrustedOrigin};
use gateway_shared::api::routes::{Routes, api_routes};

/// Begins the audit log's reason for a failure of someone who is signed in. The web app looks for it.
pub(crate) const REAUTHENTICATION: &str = "re-authentication";

pub(crate) fn routes() -> Routes<SignIn> {
    api_routes! {
        tag "account";
        post "/api/v1/me/confirm" => confirm,
            "confirmMySession", "Confirm your identity to allow sensitive changes for ten minutes",
            |op| op.fails(&[WrongCredentials, Locked, NotAdmitted, ProviderFailed]);
    }
}

async fn confirm(
    State(state): State<SignIn>,
    _: TrustedOrigin,
    headers: HeaderMap,
    Device(caller): Device,
    JsonBody(request): JsonBody<ConfirmSession>,
) -> Result<NoContent, Error> {
    let attempt = AttemptedAccount::Known(caller.user.id);
    state.auth.rate_limiter.attempt_on(attempt)?;
    let account = credentials_of(&state.auth, caller.user.id).await?;
    let proof = match (
        request.password,
        request.code.as_ref(),
        request.passkey.as_ref(),
    ) {
        (Some(password), None, None) => {
            Proof::from(state.verify_own_password(&account, password).await?)
        }
        (None, code, passkey) if code.is_some() != passkey.is_some() => {
            state
                .verify_factor(&account, (code, passkey), PasskeyPurpose::Confirm, &headers)
                .await?
        }
        _ => {
            return Err(Error::bad_request(
                "send exactly one of password, code or passkey",
            ));
        }
    };
    let body = Body::ConfirmSession(v1::ConfirmSession {
        session: caller.token_hash.to_vec(),
        proof: Some(proof),
    });
    state
        .replicas()
        .submit(caller.user.id, request.cid, body)
        .await?;
    Ok(NoContent)
}

impl SignIn {
    /// The password of the chat, or that of the account's entry in a directory.
    async fn verify_own_password(
        &self,
        account: &GetCredentialsResponse,
        password: Password,
    ) -> Result<FirstFactor, Error> {
        let user = UserId(account.user);
        if self
            .passwords
            .verify(password.clone(), account.password.clone())
            .await?
        {
            return Ok(FirstFactor::Password(account.password_slot));
        }
        let setup = self.setup().await?;
        let allowance = Allowance::Device(directory_entries(account));
        for identity in account.sign_in.iter().flat_map(|one| &one.identities) {
            if let Ok(provider) = setup.enabled_provider(identity.provider)
                && allowance
                    .apply(self.is_password_of(provider, &identity.subject, &password))
                    .await?
            {
                return Ok(FirstFactor::Provider(provider.id));
            }
        }
        Err(self.wrong_password(user).await)
    }

    /// Counts and records a wrong password of a caller who is signed in.
    pub(crate) async fn wrong_password(&self, user: UserId) -> Error {
        METRICS.wrong_passwords.inc();
        self.note_failure(user, SignInMethod::Password, 0, REAUTHENTICATION.to_owned())
            .await;
        Error::wrong_credentials()
    }
}
