//! Passwords, and the requests that carry one.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::ids::Cid;
#[cfg(feature = "openapi")]
use crate::limits;

/// A plaintext password. It is redacted from debug output to keep it out of logs.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct Password(pub String);

impl fmt::Debug for Password {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("Password(…)")
    }
}

/// Request body for `POST /api/v1/sign-in`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct SignIn {
    pub cid: Cid,
    /// The account name, confirmed email address or LDAP username.
    pub name: String,
    pub password: Password,
    /// A 6-digit authenticator app code or a recovery code, if the account uses two-factor
    /// authentication.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub code: Option<Password>,
    /// See the same field in `SignUp`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[cfg_attr(feature = "openapi", schemars(regex(pattern = limits::secret_pattern())))]
    pub secret: Option<String>,
}

/// Request body for `POST /api/v1/me/password`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ChangePassword {
    pub cid: Cid,
    /// The current password, if the account has one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub current: Option<Password>,
    /// The new password.
    #[cfg_attr(feature = "openapi", schemars(length(min = limits::PASSWORD_CHARS_MIN, max = limits::PASSWORD_BYTES_MAX)))]
    pub password: Password,
}

/// Request body for `POST /api/v1/me/deactivate`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct Deactivate {
    pub cid: Cid,
    /// The current password, if the account has one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub current: Option<Password>,
}

/// Request body for `POST /api/v1/people/{id}/password`: replaces a forgotten password.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ResetPassword {
    pub cid: Cid,
    /// The new password, which the caller passes on to the user.
    #[cfg_attr(feature = "openapi", schemars(length(min = limits::PASSWORD_CHARS_MIN, max = limits::PASSWORD_BYTES_MAX)))]
    pub password: Password,
}
