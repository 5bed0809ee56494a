//! Signing in, second factors and forgotten passwords, as bodies of HTTP requests and answers:
//! docs/protocol.md, section 1. Binary values are in base64url without padding.

use proto::v1;
use serde::{Deserialize, Serialize};

use crate::ids::{Cid, RoomId, UserId, number};
use crate::{AccountRole, Password, limits};

/// Answers `GET /api/v1/sign-in/methods`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct SignInMethods {
    /// Whether accounts other than owners can use a password of the chat.
    pub passwords: bool,
    /// Whether the page has an address to which passkeys can be bound.
    pub passkeys: bool,
    /// Whether this chat sends mails.
    pub mail: bool,
    /// The contact for help; may be empty.
    pub help: String,
    /// The providers that are enabled.
    pub providers: Vec<ProviderName>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum ProviderKind {
    /// The browser is sent to it.
    Openid,
    /// Its names and passwords work in `POST /api/v1/sign-in`.
    Directory,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct ProviderName {
    pub id: u64,
    pub name: String,
    pub kind: ProviderKind,
}

/// Answers `GET /api/v1/sign-in/pending`: what can complete a sign-in. A recovery code always can.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct PendingSignIn {
    pub name: String,
    pub totp: bool,
    pub passkey: bool,
}

/// `POST /api/v1/sign-in/second-factor`, with either `code` or `passkey`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct CompleteSignIn {
    pub cid: Cid,
    /// As in `SignUp`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(regex(pattern = limits::secret_pattern()))]
    pub secret: Option<String>,
    /// Six digits of the authenticator app, or a recovery code.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub code: Option<Password>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub passkey: Option<PasskeyAssertion>,
}

/// `POST /api/v1/sign-in/passkey`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct SignInWithPasskey {
    pub cid: Cid,
    /// As in `SignUp`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(regex(pattern = limits::secret_pattern()))]
    pub secret: Option<String>,
    pub passkey: PasskeyAssertion,
}

/// What a passkey is asked for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum PasskeyPurpose {
    SignIn,
    /// It needs a pending sign-in.
    SecondFactor,
    /// It needs a session.
    Confirm,
}

/// `POST /api/v1/sign-in/passkey-challenge`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct RequestPasskeyChallenge {
    pub purpose: PasskeyPurpose,
}

/// A challenge for the browser. It counts once, for five minutes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct PasskeyChallenge {
    /// To be sent back with the answer.
    pub state: String,
    /// The JSON of WebAuthn's options for `navigator.credentials.get` or `create`, as a text.
    pub options: String,
}

/// The result of `navigator.credentials.get`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct PasskeyAssertion {
    /// As in `PasskeyChallenge`.
    pub state: String,
    pub id: String,
    pub client_data: String,
    pub authenticator_data: String,
    pub signature: String,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub user_handle: Option<String>,
}

/// `POST /api/v1/me/passkeys`, with the result of `navigator.credentials.create`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct AddPasskey {
    pub cid: Cid,
    /// 32 to 128 random characters. A repeated request gets the same recovery codes.
    #[schemars(regex(pattern = limits::secret_pattern()))]
    pub secret: String,
    #[schemars(length(min = 1, max = limits::SIGN_IN_NAME_CHARS_MAX))]
    pub name: String,
    /// As in `PasskeyChallenge`.
    pub state: String,
    pub client_data: String,
    pub attestation: String,
}

/// Answers `POST /api/v1/me/totp-secret`. Nothing is stored before `PUT /api/v1/me/totp`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct TotpOffer {
    /// To be sent back with the first code.
    pub state: String,
    /// The secret in base32, for typing.
    pub key: Password,
    /// The `otpauth:` address.
    pub url: Password,
    /// That address as a QR code: the `d` of an SVG path in a square of `qr_size`, without a border.
    pub qr_path: Password,
    pub qr_size: u32,
}

/// `PUT /api/v1/me/totp`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct AddTotp {
    pub cid: Cid,
    /// As in `AddPasskey`.
    #[schemars(regex(pattern = limits::secret_pattern()))]
    pub secret: String,
    /// As in `TotpOffer`.
    pub state: String,
    pub code: Password,
}

/// A request whose result follows from a random secret, so that it can be repeated.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct WithSecret {
    pub cid: Cid,
    /// 32 to 128 random characters.
    #[schemars(regex(pattern = limits::secret_pattern()))]
    pub secret: String,
}

/// They are not shown again.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct RecoveryCodes {
    /// Empty if the account had a second factor before, whose codes stay valid.
    pub recovery_codes: Vec<Password>,
}

/// `POST /api/v1/me/confirm`, with one of `password`, `code` and `passkey`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct ConfirmSession {
    pub cid: Cid,
    /// That of the chat, or that of a linked directory.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub password: Option<Password>,
    /// As in `CompleteSignIn`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub code: Option<Password>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub passkey: Option<PasskeyAssertion>,
}

/// Answers `GET /api/v1/me/sign-in`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct MySignIn {
    pub has_password: bool,
    /// The confirmed address by which the caller signs in and gets a new password.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub email: Option<String>,
    pub totp: bool,
    pub passkeys: Vec<PasskeyEntry>,
    /// The number of unused ones.
    pub recovery_codes: u32,
    /// The providers that the account is linked to.
    pub providers: Vec<ProviderName>,
    /// The ids of the providers that only an admin can unlink.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub managed_by: Vec<u64>,
    /// Whether the last second factor must stay.
    pub second_factor_required: bool,
    /// Whether this session may make sensitive changes at present.
    pub confirmed: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct PasskeyEntry {
    pub id: String,
    pub name: String,
    /// Milliseconds since 1970.
    pub created_ms: u64,
    /// Left out if it was never used.
    #[serde(skip_serializing_if = "super::event::is_zero", default)]
    pub used_ms: u64,
}

/// `POST /api/v1/sign-in/forgot`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct ForgotPassword {
    /// The name or the confirmed address.
    pub name: String,
}

/// `POST /api/v1/sign-in/check-link`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct CheckPasswordLink {
    /// The secret at the end of `#/password/SECRET`.
    pub link: Password,
}

/// `POST /api/v1/sign-in/password`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct UsePasswordLink {
    pub cid: Cid,
    /// As in `CheckPasswordLink`.
    pub link: Password,
    #[schemars(length(min = limits::PASSWORD_CHARS_MIN, max = limits::PASSWORD_BYTES_MAX))]
    pub password: Password,
}

/// The account that a link sets the password of.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct PasswordLinkAnswer {
    pub name: String,
}

/// Why the browser goes to a provider.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum RedirectPurpose {
    SignIn,
    /// Links the caller's account. It needs a confirmed session.
    Link,
    /// Confirms the caller's session.
    Confirm,
}

/// `POST /api/v1/sign-in/providers/{id}`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct StartRedirect {
    pub purpose: RedirectPurpose,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct RedirectAnswer {
    /// Where the browser goes. It returns to the page with `?sign_in=RESULT`.
    pub url: String,
}

/// `POST /api/v1/me/providers/{id}`: links the caller to an entry of a directory.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct LinkDirectory {
    pub cid: Cid,
    pub name: String,
    pub password: Password,
}

/// Answers `GET /api/v1/people/{id}/sign-in`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct PersonSignIn {
    pub id: UserId,
    pub has_password: bool,
    pub has_second_factor: bool,
    /// An identity provider has rejected the person, who must sign in through it again.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub rejected: bool,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub email: Option<String>,
    pub providers: Vec<ProviderName>,
}

/// `POST /api/v1/invitations/mail`: an invitation for one account, whose link only the mailbox gets.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct MailInvitation {
    pub cid: Cid,
    #[schemars(length(max = limits::MAIL_ADDRESS_BYTES_MAX))]
    pub email: String,
    /// The language of the mail, such as `de`.
    #[serde(default)]
    #[schemars(length(max = limits::LANGUAGE_BYTES_MAX))]
    pub language: String,
    #[schemars(extend("enum" = ["member", "guest"]))]
    pub role: AccountRole,
    /// As in `CreateInvitation`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub room: Option<RoomId>,
    /// As in `CreateInvitation`.
    #[serde(default, deserialize_with = "number")]
    pub until_ms: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct MailInvitationAnswer {
    pub id: u64,
    /// Whether the mail server has taken the mail. If not, the invitation is revoked.
    pub sent: bool,
    /// The cause and a remedy.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub error: Option<String>,
}

/// How an account signed in, or failed to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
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
