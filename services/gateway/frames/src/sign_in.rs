//! Signing in, second factors and forgotten passwords, as bodies of HTTP requests and answers:
//! docs/protocol.md, section 1. Binary values are in base64url without padding.

use proto::v1;
use serde::{Deserialize, Serialize};

use crate::ids::{Cid, RoomId, UserId, number};
use crate::{AccountRole, Password};

#[cfg(feature = "openapi")]
use crate::limits;

/// Response to `GET /api/v1/sign-in/methods`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct SignInMethods {
    /// Whether users other than owners can sign in with a Chatterbox password.
    pub passwords: bool,
    /// Whether the web app's URL supports passkeys.
    pub passkeys: bool,
    /// Whether email is set up on this server.
    pub mail: bool,
    /// Who to contact for help with signing in. May be empty.
    pub help: String,
    /// The enabled identity providers.
    pub providers: Vec<ProviderName>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum ProviderKind {
    /// OpenID Connect. The browser is redirected to the provider.
    Openid,
    /// LDAP. Send the username and password to `POST /api/v1/sign-in`.
    Directory,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ProviderName {
    pub id: u64,
    pub name: String,
    pub kind: ProviderKind,
}

/// Response to `GET /api/v1/sign-in/pending`. Lists the second factors that can complete the
/// sign-in. A recovery code is always an option.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct PendingSignIn {
    pub name: String,
    pub totp: bool,
    pub passkey: bool,
}

/// Request body for `POST /api/v1/sign-in/second-factor`, with either `code` or `passkey`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct CompleteSignIn {
    pub cid: Cid,
    /// See the same field in `SignUp`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[cfg_attr(feature = "openapi", schemars(regex(pattern = limits::secret_pattern())))]
    pub secret: Option<String>,
    /// A 6-digit authenticator app code or a recovery code.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub code: Option<Password>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub passkey: Option<PasskeyAssertion>,
}

/// Request body for `POST /api/v1/sign-in/passkey`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct SignInWithPasskey {
    pub cid: Cid,
    /// See the same field in `SignUp`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[cfg_attr(feature = "openapi", schemars(regex(pattern = limits::secret_pattern())))]
    pub secret: Option<String>,
    pub passkey: PasskeyAssertion,
}

/// The purpose of a passkey challenge.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum PasskeyPurpose {
    SignIn,
    /// Requires a pending sign-in.
    SecondFactor,
    /// Requires a session.
    Confirm,
}

/// Request body for `POST /api/v1/sign-in/passkey-challenge`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct RequestPasskeyChallenge {
    pub purpose: PasskeyPurpose,
}

/// A single-use challenge for the browser. It expires after five minutes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct PasskeyChallenge {
    /// Send this value back with the browser's response.
    pub state: String,
    /// The WebAuthn options for `navigator.credentials.get` or `create`, as a JSON string.
    pub options: String,
}

/// The result of `navigator.credentials.get`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct PasskeyAssertion {
    /// See the same field in `PasskeyChallenge`.
    pub state: String,
    pub id: String,
    pub client_data: String,
    pub authenticator_data: String,
    pub signature: String,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub user_handle: Option<String>,
}

/// Request body for `POST /api/v1/me/passkeys`, with the result of `navigator.credentials.create`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct AddPasskey {
    pub cid: Cid,
    /// 32 to 128 random characters. Retrying the request returns the same recovery codes.
    #[cfg_attr(feature = "openapi", schemars(regex(pattern = limits::secret_pattern())))]
    pub secret: String,
    #[cfg_attr(feature = "openapi", schemars(length(min = 1, max = limits::SIGN_IN_NAME_CHARS_MAX)))]
    pub name: String,
    /// See the same field in `PasskeyChallenge`.
    pub state: String,
    pub client_data: String,
    pub attestation: String,
}

/// Response to `POST /api/v1/me/totp-secret`. Nothing is stored before `PUT /api/v1/me/totp`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct TotpOffer {
    /// Send this value back with the first code.
    pub state: String,
    /// The secret in base32, for manual entry.
    pub key: Password,
    /// The `otpauth:` URL.
    pub url: Password,
    /// The URL as a QR code, given as the `d` attribute of an SVG path. The code is `qr_size` units
    /// square and has no border.
    pub qr_path: Password,
    pub qr_size: u32,
}

/// Request body for `PUT /api/v1/me/totp`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct AddTotp {
    pub cid: Cid,
    /// See the same field in `AddPasskey`.
    #[cfg_attr(feature = "openapi", schemars(regex(pattern = limits::secret_pattern())))]
    pub secret: String,
    /// See the same field in `TotpOffer`.
    pub state: String,
    pub code: Password,
}

/// A request that is safe to retry, because its result is derived from a random secret.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct WithSecret {
    pub cid: Cid,
    /// 32 to 128 random characters.
    #[cfg_attr(feature = "openapi", schemars(regex(pattern = limits::secret_pattern())))]
    pub secret: String,
}

/// New recovery codes. They are shown only once.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct RecoveryCodes {
    /// Empty if the account already had a second factor. The existing codes then stay valid.
    pub recovery_codes: Vec<Password>,
}

/// Request body for `POST /api/v1/me/confirm`, with one of `password`, `code` and `passkey`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ConfirmSession {
    pub cid: Cid,
    /// The Chatterbox password, or the password of a linked LDAP account.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub password: Option<Password>,
    /// See the same field in `CompleteSignIn`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub code: Option<Password>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub passkey: Option<PasskeyAssertion>,
}

/// Response to `GET /api/v1/me/sign-in`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct MySignIn {
    pub has_password: bool,
    /// The confirmed email address, used for sign-in and password resets.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub email: Option<String>,
    pub totp: bool,
    pub passkeys: Vec<PasskeyEntry>,
    /// The number of unused recovery codes.
    pub recovery_codes: u32,
    /// The providers that the account is linked to.
    pub providers: Vec<ProviderName>,
    /// The ids of the providers that only an admin can unlink.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub managed_by: Vec<u64>,
    /// Whether two-factor authentication is required. If so, the last second factor cannot be
    /// removed.
    pub second_factor_required: bool,
    /// Whether this session is currently allowed to make sensitive changes.
    pub confirmed: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct PasskeyEntry {
    pub id: String,
    pub name: String,
    /// Unix time in milliseconds.
    pub created_ms: u64,
    /// When the passkey was last used. Omitted if it was never used.
    #[serde(skip_serializing_if = "super::event::is_zero", default)]
    pub used_ms: u64,
}

/// Request body for `POST /api/v1/sign-in/forgot`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ForgotPassword {
    /// The account name or confirmed email address.
    pub name: String,
}

/// Request body for `POST /api/v1/sign-in/check-link`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct CheckPasswordLink {
    /// The secret at the end of `#/password/SECRET`.
    pub link: Password,
}

/// Request body for `POST /api/v1/sign-in/password`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct UsePasswordLink {
    pub cid: Cid,
    /// See the same field in `CheckPasswordLink`.
    pub link: Password,
    #[cfg_attr(feature = "openapi", schemars(length(min = limits::PASSWORD_CHARS_MIN, max = limits::PASSWORD_BYTES_MAX)))]
    pub password: Password,
}

/// The account that a password reset link belongs to.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct PasswordLinkAnswer {
    pub name: String,
    /// No one can sign in to the account yet, as after an import. Only `check-link` sets it.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub unclaimed: bool,
}

/// Why the browser is redirected to an identity provider.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum RedirectPurpose {
    SignIn,
    /// Links the caller's account. Requires a confirmed session.
    Link,
    /// Confirms the caller's session.
    Confirm,
}

/// Request body for `POST /api/v1/sign-in/providers/{id}`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct StartRedirect {
    pub purpose: RedirectPurpose,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct RedirectAnswer {
    /// The URL to send the browser to. The browser returns to the web app with `?sign_in=RESULT`.
    pub url: String,
}

/// Request body for `POST /api/v1/me/providers/{id}`. Links the caller's account to an LDAP entry.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct LinkDirectory {
    pub cid: Cid,
    pub name: String,
    pub password: Password,
}

/// Response to `GET /api/v1/people/{id}/sign-in`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct PersonSignIn {
    pub id: UserId,
    pub has_password: bool,
    pub has_second_factor: bool,
    /// An identity provider rejected the user. The user must sign in through that provider again.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub rejected: bool,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub email: Option<String>,
    pub providers: Vec<ProviderName>,
}

/// Request body for `POST /api/v1/invitations/mail`. Creates a single-use invitation. Only the
/// email's recipient gets the link.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct MailInvitation {
    pub cid: Cid,
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::MAIL_ADDRESS_BYTES_MAX)))]
    pub email: String,
    /// The language of the email, such as `de`.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::LANGUAGE_BYTES_MAX)))]
    pub language: String,
    #[cfg_attr(feature = "openapi", schemars(extend("enum" = ["member", "guest"])))]
    pub role: AccountRole,
    /// See the same field in `CreateInvitation`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub room: Option<RoomId>,
    /// See the same field in `CreateInvitation`.
    #[serde(default, deserialize_with = "number")]
    pub until_ms: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct MailInvitationAnswer {
    pub id: u64,
    /// Whether the mail server accepted the email. If not, the invitation is revoked.
    pub sent: bool,
    /// Why sending failed and how to fix it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub error: Option<String>,
}

/// The method used in a sign-in attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum SignInMethod {
    Password,
    Totp,
    RecoveryCode,
    Passkey,
    Provider,
}

impl SignInMethod {
    pub(crate) const fn from_wire(method: v1::SignInMethod) -> Option<Self> {
        Some(match method {
            v1::SignInMethod::Unspecified => return None,
            v1::SignInMethod::Password => Self::Password,
            v1::SignInMethod::Totp => Self::Totp,
            v1::SignInMethod::RecoveryCode => Self::RecoveryCode,
            v1::SignInMethod::Passkey => Self::Passkey,
            v1::SignInMethod::Provider => Self::Provider,
        })
    }
}

impl From<&v1::Provider> for ProviderName {
    fn from(provider: &v1::Provider) -> Self {
        Self {
            id: provider.id,
            name: provider.name.clone(),
            kind: match provider.directory() {
                Some(_) => ProviderKind::Directory,
                None => ProviderKind::Openid,
            },
        }
    }
}
