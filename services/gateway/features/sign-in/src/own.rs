//! The routes with which users see and change how they sign in.

use std::time::Duration;

use axum::Json;
use axum::extract::{Path, State};
use axum::http::HeaderMap;
use axum::response::NoContent;
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64;
use ops::clock::now_ms;
use proto::v1::apply_identity::Occasion;
use proto::v1::change_own_sign_in::Change;
use proto::v1::command::Body;
use proto::v1::{ChangeOwnSignIn, NewTotp, Nonce};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::SignIn;
use super::codes::{self, TotpKey};
use super::password::credentials_of;
use super::second_factor::{factors_of, wrong_code};
use crate::limits::REDIRECT_FOR;
use frames::ids::{Cid, UserId};
use frames::{
    AddPasskey, AddTotp, LinkDirectory, MySignIn, PasskeyChallenge, PasskeyEntry, RecoveryCodes,
    TotpOffer, WithSecret,
};
use gateway_core::auth::Identity;
use gateway_core::auth::rate_limiter::AttemptedAccount;
use gateway_core::errors::Error;
use gateway_core::proxies::ClientAddress;
use gateway_shared::api::extract::{Confirmed, Device, JsonBody, TrustedOrigin, path_id};
use gateway_shared::api::routes::{Routes, api_routes};
use gateway_shared::sealed::Content;

pub(crate) fn routes() -> Routes<SignIn> {
    api_routes! {
        tag "account";
        get "/api/v1/me/sign-in" => get, "getMySignIn", "Get your sign-in methods", |op| op.fails(&[NoQuorum]);
        delete "/api/v1/me/sign-in/email" => remove_address,
            "deleteMySignInEmail", "Remove your email address from sign-in and notifications";
        post "/api/v1/me/totp-secret" => offer_totp, "offerMyTotp",
            "Generate a key for an authenticator app";
        put "/api/v1/me/totp" => add_totp, "setMyTotp", "Add or replace your authenticator app",
            |op| op.fails(&[WrongCredentials]);
        delete "/api/v1/me/totp" => remove_totp, "deleteMyTotp", "Remove your authenticator app";
        post "/api/v1/me/passkey-challenge" => offer_passkey,
            "offerMyPasskey", "Create a challenge to register a passkey";
        post "/api/v1/me/passkeys" => add_passkey, "addMyPasskey", "Add a passkey",
            |op| op.fails(&[WrongCredentials]);
        delete "/api/v1/me/passkeys/{id}" => remove_passkey, "deleteMyPasskey", "Remove a passkey",
            |op| op.path_text("id", "^[A-Za-z0-9_-]+$");
        post "/api/v1/me/recovery-codes" => replace_codes, "replaceMyRecoveryCodes",
            "Replace your recovery codes";
        post "/api/v1/me/providers/{id}" => link_directory,
            "linkMyDirectoryEntry", "Link your account to an LDAP entry",
            |op| op.fails(&[NotFound, WrongCredentials, NameTaken, NotAdmitted, ProviderFailed]);
        delete "/api/v1/me/providers/{id}" => unlink, "unlinkMyProvider",
            "Unlink your account from an identity provider";
    }
}

/// A key that its app has not proved yet.
#[derive(Serialize, Deserialize)]
struct OfferedKey(UserId, TotpKey);

impl Content for OfferedKey {
    const PURPOSE: &'static str = "offered key";
    const VALID_FOR: Duration = REDIRECT_FOR;
}

async fn get(State(state): State<SignIn>, Device(caller): Device) -> Result<Json<MySignIn>, Error> {
    let (account, setup, confirmed) = tokio::try_join!(
        credentials_of(&state.auth, caller.user.id),
        state.setup(),
        state.auth.is_confirmed(&caller),
    )?;
    let factors = factors_of(&account);
    let sign_in = account.sign_in.unwrap_or_default();
    let linked: Vec<u64> = sign_in.identities.iter().map(|one| one.provider).collect();
    let passkeys = factors.passkeys.into_iter().map(|passkey| PasskeyEntry {
        id: BASE64.encode(passkey.id),
        name: passkey.name,
        created_ms: passkey.created_ms,
        used_ms: passkey.used_ms,
    });
    let is_owner = caller.user.role == frames::AccountRole::Owner;
    let managing = setup
        .providers
        .iter()
        .filter(|one| !is_owner && one.governs_accounts() && linked.contains(&one.id));
    Ok(Json(MySignIn {
        has_password: !account.password.is_empty(),
        email: Some(sign_in.address).filter(|address| !address.is_empty()),
        totp: !factors.totp_secret.is_empty(),
        passkeys: passkeys.collect(),
        recovery_codes: factors.recovery_hashes.len() as u32,
        providers: setup.names(&linked),
        managed_by: managing.map(|one| one.id).collect(),
        second_factor_required: setup
            .policy
            .requires_second_factor(caller.user.role.to_wire()),
        confirmed,
    }))
}

async fn offer_totp(
    State(state): State<SignIn>,
    _: TrustedOrigin,
    Confirmed(caller): Confirmed,
) -> Result<Json<TotpOffer>, Error> {
    let (key, setup) = tokio::try_join!(state.key(), state.setup())?;
    let offered = OfferedKey(caller.user.id, rand::random());
    codes::offer(
        &offered.1,
        setup.title(),
        &caller.user.name,
        key.seal(&offered)?,
    )
    .map(Json)
}

async fn add_totp(
    State(state): State<SignIn>,
    _: TrustedOrigin,
    Confirmed(caller): Confirmed,
    JsonBody(request): JsonBody<AddTotp>,
) -> Result<Json<RecoveryCodes>, Error> {
    let opened = state.key().await?.open::<OfferedKey>(&request.state);
    let (OfferedKey(_, key), nonce) = opened
        .filter(|(offered, _)| offered.0 == caller.user.id)
        .ok_or_else(|| {
            Error::bad_request("state: the key has expired; start again with a new key")
        })?;
    let step = codes::totp_step(&key, &request.code, now_ms()).ok_or_else(wrong_code)?;
    let secret = key.to_vec();
    let change = Change::AddTotp(NewTotp { secret, step });
    state
        .add(&caller, request.cid, &request.secret, change, Some(nonce))
        .await
}

async fn offer_passkey(
    State(state): State<SignIn>,
    _: TrustedOrigin,
    headers: HeaderMap,
    Confirmed(Identity { user, .. }): Confirmed,
) -> Result<Json<PasskeyChallenge>, Error> {
    let (site, setup, account) = tokio::try_join!(
        state.site(&headers),
        state.setup(),
        credentials_of(&state.auth, user.id)
    )?;
    let known = factors_of(&account).passkeys;
    site.creation_challenge(user.id, &user.name, setup.title(), &known)
        .map(Json)
}

async fn add_passkey(
    State(state): State<SignIn>,
    _: TrustedOrigin,
    headers: HeaderMap,
    Confirmed(caller): Confirmed,
    JsonBody(request): JsonBody<AddPasskey>,
) -> Result<Json<RecoveryCodes>, Error> {
    let verified = state
        .site(&headers)
        .await?
        .verify_creation(caller.user.id, &request);
    let (passkey, nonce) = verified
        .map_err(|error| Error::bad_request(format!("the passkey was rejected: {error}")))?;
    let change = Change::AddPasskey(passkey);
    state
        .add(&caller, request.cid, &request.secret, change, Some(nonce))
        .await
}

async fn replace_codes(
    State(state): State<SignIn>,
    _: TrustedOrigin,
    Confirmed(caller): Confirmed,
    JsonBody(request): JsonBody<WithSecret>,
) -> Result<Json<RecoveryCodes>, Error> {
    let change = Change::ReplaceRecoveryCodes(true);
    state
        .add(&caller, request.cid, &request.secret, change, None)
        .await
}

async fn link_directory(
    State(state): State<SignIn>,
    _: TrustedOrigin,
    client: ClientAddress,
    Confirmed(caller): Confirmed,
    Path(id): Path<String>,
    JsonBody(request): JsonBody<LinkDirectory>,
) -> Result<NoContent, Error> {
    let setup = state.setup().await?;
    let provider = setup.enabled_provider(path_id(&id, "provider")?)?;
    state.auth.rate_limiter.attempt_from(client)?;
    state
        .auth
        .rate_limiter
        .attempt_on(AttemptedAccount::Known(caller.user.id))?;
    let Some(person) = state
        .ask_directory(provider, &request.name, &request.password)
        .await?
    else {
        return Err(state.wrong_password(caller.user.id).await);
    };
    let owner = Some((caller.user.id, caller.token_hash));
    state
        .admit(provider, &person, Occasion::Link, owner)
        .await?;
    Ok(NoContent)
}

async fn remove_totp(
    State(state): State<SignIn>,
    _: TrustedOrigin,
    Confirmed(caller): Confirmed,
) -> Result<NoContent, Error> {
    state.remove(&caller, Change::RemoveTotp(true)).await
}

async fn remove_passkey(
    State(state): State<SignIn>,
    _: TrustedOrigin,
    Confirmed(caller): Confirmed,
    Path(id): Path<String>,
) -> Result<NoContent, Error> {
    let id = BASE64.decode(id).map_err(|_| Error::no_such("passkey"))?;
    state.remove(&caller, Change::RemovePasskey(id)).await
}

async fn unlink(
    State(state): State<SignIn>,
    _: TrustedOrigin,
    Confirmed(caller): Confirmed,
    Path(id): Path<String>,
) -> Result<NoContent, Error> {
    state
        .remove(&caller, Change::UnlinkProvider(path_id(&id, "provider")?))
        .await
}

async fn remove_address(
    State(state): State<SignIn>,
    _: TrustedOrigin,
    Confirmed(caller): Confirmed,
) -> Result<NoContent, Error> {
    state.remove(&caller, Change::RemoveAddress(true)).await
}

impl SignIn {
    /// Makes a change that may store new recovery codes, and returns them if it has.
    async fn add(
        &self,
        caller: &Identity,
        cid: Cid,
        secret: &str,
        change: Change,
        nonce: Option<Nonce>,
    ) -> Result<Json<RecoveryCodes>, Error> {
        let mut recovery_codes = codes::recovery_codes(cid, secret)?;
        let command = ChangeOwnSignIn {
            recovery_hashes: recovery_codes.iter().map(codes::recovery_hash).collect(),
            nonce,
            ..command(caller, change)
        };
        self.change_own(caller, cid, command).await?;
        let stored = factors_of(&credentials_of(&self.auth, caller.user.id).await?).recovery_hashes;
        recovery_codes.retain(|code| stored.contains(&codes::recovery_hash(code)));
        Ok(Json(RecoveryCodes { recovery_codes }))
    }

    async fn remove(&self, caller: &Identity, change: Change) -> Result<NoContent, Error> {
        self.change_own(caller, Cid(Uuid::now_v7()), command(caller, change))
            .await?;
        Ok(NoContent)
    }

    async fn change_own(
        &self,
        caller: &Identity,
        cid: Cid,
        command: ChangeOwnSignIn,
    ) -> Result<(), Error> {
        self.replicas()
            .submit(caller.user.id, cid, Body::ChangeOwnSignIn(command))
            .await?;
        // The log reports the change a moment later, but this caller has the answer now.
        self.auth.sessions.remove_all_of(caller.user.id);
        Ok(())
    }
}

fn command(caller: &Identity, change: Change) -> ChangeOwnSignIn {
    ChangeOwnSignIn {
        session: caller.token_hash.to_vec(),
        change: Some(change),
        ..ChangeOwnSignIn::default()
    }
}
