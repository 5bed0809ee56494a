//! The ceremonies of WebAuthn, which `webauthn_rp` verifies.
//!
//! Must hold: a challenge serves one purpose and one account. A passkey signs in alone only if it has
//! verified its user, both now and when it was added: a thief could give a plain key a PIN.

mod extensions;

use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64;
use proto::v1::{Nonce, Passkey};
use reqwest::Url;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use webauthn_rp::bin::{Decode as _, Encode as _};
use webauthn_rp::request::auth::{AllowedCredentials, AuthenticationVerificationOptions};
use webauthn_rp::request::register::{
    PublicKeyCredentialUserEntity, RegistrationVerificationOptions, ResidentKeyRequirement,
    UserHandle, Username,
};
use webauthn_rp::request::{
    AsciiDomain, BackupReq, Credentials as _, PublicKeyCredentialDescriptor, RpId,
    UserVerificationRequirement,
};
use webauthn_rp::response::auth::{
    DiscoverableAuthenticatorAssertion, NonDiscoverableAuthenticatorAssertion,
};
use webauthn_rp::response::register::{
    AuthenticatorAttestation, ClientExtensionsOutputs, DynamicState, StaticState,
};
use webauthn_rp::response::{AuthTransports, AuthenticatorAttachment, CredentialId};
use webauthn_rp::{
    AuthenticatedCredential, DiscoverableAuthentication, DiscoverableAuthenticationServerState,
    DiscoverableCredentialRequestOptions, NonDiscoverableAuthentication,
    NonDiscoverableAuthenticationServerState, NonDiscoverableCredentialRequestOptions,
    PublicKeyCredentialCreationOptions, Registration, RegistrationServerState,
};

use crate::limits::PENDING_FOR;
use frames::ids::UserId;
use frames::{AddPasskey, PasskeyAssertion, PasskeyChallenge, PasskeyPurpose};
use gateway_core::errors::Error;
use gateway_shared::sealed::{Content, Key};

const HANDLE_BYTES: usize = 16;

/// Why a passkey is refused, for the log.
type Refused = Box<dyn std::error::Error + Send + Sync>;

/// The chat as passkeys know it.
pub(super) struct Site {
    id: RpId,
    origin: String,
    key: Key,
}

#[derive(Serialize, Deserialize)]
struct Challenge {
    /// `None`: a new passkey.
    purpose: Option<PasskeyPurpose>,
    /// 0 for a sign-in with a passkey alone.
    user: UserId,
    /// The library's state, in base64url.
    ceremony: String,
}

impl Content for Challenge {
    const PURPOSE: &'static str = "passkey challenge";
    const VALID_FOR: Duration = PENDING_FOR;
}

/// Browsers offer passkeys only for a host name, and only with HTTPS or on `localhost`.
pub(super) fn host_of(page: &Url) -> Option<&str> {
    let is_local = |host: &str| host == "localhost" || host.ends_with(".localhost");
    page.domain()
        .filter(|host| page.scheme() == "https" || is_local(host))
}

/// The account that a passkey names.
pub(super) fn user_of(assertion: &PasskeyAssertion) -> Option<UserId> {
    let handle = BASE64.decode(assertion.user_handle.as_ref()?).ok()?;
    Some(UserId(u64::from_be_bytes(*handle.first_chunk()?)))
}

impl Site {
    pub(super) fn new(page: Option<&Url>, key: Key) -> Result<Self, Error> {
        let host = page.and_then(host_of).map(str::to_owned);
        let domain = host.and_then(|host| AsciiDomain::try_from(host).ok());
        let (page, domain) = page.zip(domain).ok_or_else(|| {
            Error::bad_request(
                "passkeys need HTTPS and a host name: an operator must set public_url",
            )
        })?;
        Ok(Self {
            id: RpId::Domain(domain),
            origin: page.origin().ascii_serialization(),
            key,
        })
    }

    /// An authenticator keeps one passkey per host and handle, so the handle also tells clusters apart.
    fn handle(&self, user: UserId) -> UserHandle<HANDLE_BYTES> {
        let mut handle = [0; HANDLE_BYTES];
        handle[..8].copy_from_slice(&user.0.to_be_bytes());
        handle[8..].copy_from_slice(&self.key.derive("user handle", &[]).as_ref()[..8]);
        handle.into()
    }

    fn sealed(
        &self,
        purpose: Option<PasskeyPurpose>,
        user: UserId,
        ceremony: Result<(Vec<u8>, Value), Refused>,
    ) -> Result<PasskeyChallenge, Error> {
        let (ceremony, options) = ceremony.map_err(|error| {
            tracing::error!(%error, "cannot create a passkey challenge");
            Error::internal("cannot create a passkey challenge")
        })?;
        let challenge = Challenge {
            purpose,
            user,
            ceremony: BASE64.encode(ceremony),
        };
        Ok(PasskeyChallenge {
            state: self.key.seal(&challenge)?,
            options: options.to_string(),
        })
    }

    fn opened(
        &self,
        state: &str,
        purpose: Option<PasskeyPurpose>,
        user: UserId,
    ) -> Result<(Vec<u8>, Nonce), Refused> {
        let opened = self.key.open::<Challenge>(state);
        let opened = opened.filter(|(one, _)| one.purpose == purpose && one.user == user);
        let (challenge, nonce) =
            opened.ok_or("the challenge has expired or was issued for another purpose")?;
        Ok((BASE64.decode(challenge.ceremony)?, nonce))
    }

    /// For a new passkey. Plain security keys are welcome, too, as second factors.
    pub(super) fn creation_challenge(
        &self,
        user: UserId,
        name: &str,
        team: &str,
        known: &[Passkey],
    ) -> Result<PasskeyChallenge, Error> {
        let make = || {
            let handle = self.handle(user);
            let entity = PublicKeyCredentialUserEntity {
                name: Username::try_from("user")?,
                id: &handle,
                display_name: None,
            };
            let mut request = PublicKeyCredentialCreationOptions::second_factor(
                &self.id,
                entity,
                descriptors(known)?,
            );
            request.authenticator_selection.resident_key = ResidentKeyRequirement::Preferred;
            request.authenticator_selection.user_verification =
                UserVerificationRequirement::Preferred;
            request.extensions.cred_props = None;
            let (server, client) = request.start_ceremony()?;
            // The library allows no spaces in a name, although browsers only show it.
            let mut options = serde_json::to_value(client)?;
            options["user"]["name"] = json!(name);
            options["user"]["displayName"] = json!(name);
            options["rp"]["name"] = json!(team);
            Ok((server.encode()?, options))
        };
        self.sealed(None, user, make())
    }

    pub(super) fn verify_creation(
        &self,
        user: UserId,
        new: &AddPasskey,
    ) -> Result<(Passkey, Nonce), Refused> {
        let (ceremony, nonce) = self.opened(&new.state, None, user)?;
        let object = BASE64.decode(&new.attestation)?;
        let attestation = AuthenticatorAttestation::new(
            BASE64.decode(&new.client_data)?,
            extensions::strip(&object).unwrap_or(object),
            AuthTransports::NONE,
        );
        let extensions = ClientExtensionsOutputs {
            cred_props: None,
            prf: None,
        };
        let registration =
            Registration::new(attestation, AuthenticatorAttachment::None, extensions);
        let options = RegistrationVerificationOptions::<&str, &str> {
            allowed_origins: &[&self.origin],
            error_on_unsolicited_extensions: false,
            ..Default::default()
        };
        let server = RegistrationServerState::<HANDLE_BYTES>::decode(&ceremony)?;
        let credential = server.verify(&self.id, &registration, &options)?;
        let passkey = Passkey {
            id: credential.id().as_ref().to_vec(),
            name: new.name.trim().to_owned(),
            key: credential.static_state().encode()?,
            state: credential.dynamic_state().encode()?.to_vec(),
            ..Passkey::default()
        };
        Ok((passkey, nonce))
    }

    /// For one of `known`, or for any passkey if the purpose is a sign-in with it alone.
    pub(super) fn challenge(
        &self,
        purpose: PasskeyPurpose,
        user: UserId,
        known: &[Passkey],
    ) -> Result<PasskeyChallenge, Error> {
        let make = || {
            let (ceremony, options) = if purpose == PasskeyPurpose::SignIn {
                let request = DiscoverableCredentialRequestOptions::passkey(&self.id);
                let (server, client) = request.start_ceremony()?;
                (server.encode()?, serde_json::to_value(client)?)
            } else {
                let mut allowed = AllowedCredentials::with_capacity(known.len());
                for descriptor in descriptors(known)? {
                    allowed.push(descriptor.into());
                }
                let request =
                    NonDiscoverableCredentialRequestOptions::second_factor(&self.id, allowed)?;
                let (server, client) = request.start_ceremony()?;
                (server.encode()?, serde_json::to_value(client)?)
            };
            Ok((ceremony, options))
        };
        self.sealed(Some(purpose), user, make())
    }

    /// The passkey among `known` that has signed, with its new state.
    pub(super) fn verify(
        &self,
        purpose: PasskeyPurpose,
        user: UserId,
        known: &[Passkey],
        assertion: &PasskeyAssertion,
    ) -> Result<(Passkey, Nonce), Refused> {
        let is_alone = purpose == PasskeyPurpose::SignIn;
        let asked = if is_alone { UserId(0) } else { user };
        let (ceremony, nonce) = self.opened(&assertion.state, Some(purpose), asked)?;
        let id = BASE64.decode(&assertion.id)?;
        let stored = known
            .iter()
            .find(|one| one.id == id)
            .ok_or("the passkey is unknown")?;
        let state = DynamicState::decode(stored.state.as_slice().try_into()?)?;
        let handle = self.handle(user);
        let mut credential = AuthenticatedCredential::new(
            CredentialId::try_from(stored.id.as_slice())?,
            &handle,
            StaticState::decode(&stored.key)?,
            state,
        )?;
        let options = AuthenticationVerificationOptions::<&str, &str> {
            allowed_origins: &[&self.origin],
            // Some password managers change this flag after they have synchronised a passkey.
            backup_requirement: Some(BackupReq::None),
            error_on_unsolicited_extensions: false,
            ..Default::default()
        };
        let client_data = BASE64.decode(&assertion.client_data)?;
        let data = BASE64.decode(&assertion.authenticator_data)?;
        let signature = BASE64.decode(&assertion.signature)?;
        let (raw_id, attachment) = (
            CredentialId::try_from(id.clone())?,
            AuthenticatorAttachment::None,
        );
        if is_alone {
            if !state.user_verified {
                return Err("the passkey was added without a PIN or fingerprint".into());
            }
            let signed =
                DiscoverableAuthenticatorAssertion::new(client_data, data, signature, handle);
            let response = DiscoverableAuthentication::new(raw_id, signed, attachment);
            let server = DiscoverableAuthenticationServerState::decode(&ceremony)?;
            server.verify(&self.id, &response, &mut credential, &options)?;
        } else {
            let signed =
                NonDiscoverableAuthenticatorAssertion::without_user(client_data, data, signature);
            let response = NonDiscoverableAuthentication::new(raw_id, signed, attachment);
            let server = NonDiscoverableAuthenticationServerState::decode(&ceremony)?;
            server.verify(&self.id, &response, &mut credential, &options)?;
        }
        let used = Passkey {
            id,
            state: credential.dynamic_state().encode()?.to_vec(),
            ..Passkey::default()
        };
        Ok((used, nonce))
    }
}

fn descriptors(known: &[Passkey]) -> Result<Vec<PublicKeyCredentialDescriptor<Vec<u8>>>, Refused> {
    let descriptor = |passkey: &Passkey| {
        Ok(PublicKeyCredentialDescriptor {
            id: CredentialId::try_from(passkey.id.clone())?,
            transports: AuthTransports::NONE,
        })
    };
    known.iter().map(descriptor).collect()
}
