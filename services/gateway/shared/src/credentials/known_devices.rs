//! Device cookies, as OWASP describes them: a browser that has used an account gets password attempts that
//! strangers cannot use up.
//!
//! Must hold: the cookie grants nothing else. Its key comes from the replicated state, so every gateway accepts it.

use std::time::Duration;

use axum::http::{HeaderMap, HeaderValue};
use proto::v1::get_credentials_request::Of;
use proto::v1::{GetCredentialsRequest, GetCredentialsResponse};
use serde::{Deserialize, Serialize};

use crate::sealed::{Content, Key};
use frames::ids::UserId;
use gateway_core::auth::{Auth, cookies};

#[derive(Serialize, Deserialize)]
struct KnownDevice(u64);

impl Content for KnownDevice {
    const PURPOSE: &'static str = "known device";
    /// The longest that browsers keep a cookie.
    const VALID_FOR: Duration = Duration::from_hours(400 * 24);
}

/// The request's device cookie, unverified.
pub fn cookie<'a>(auth: &Auth, headers: &'a HeaderMap) -> Option<&'a str> {
    cookies::value(headers, &auth.cookies().device_cookie()?)
}

/// The account that this device has used last.
pub async fn account(auth: &Auth, headers: &HeaderMap) -> Option<GetCredentialsResponse> {
    let (user, sealed) = cookie(auth, headers)?.split_once('.')?;
    let (account, key) = account_and_key(auth, user.parse().ok()?).await?;
    let (KnownDevice(user), _) = key.open(sealed)?;
    (user == account.user).then_some(account)
}

/// The `Set-Cookie` value for a device of this user. `None` if the account has no password to guess.
pub async fn issue(auth: &Auth, UserId(user): UserId, headers: &HeaderMap) -> Option<HeaderValue> {
    let (_, key) = account_and_key(auth, user).await?;
    let value = format!("{user}.{}", key.seal(&KnownDevice(user)).ok()?);
    let name = auth.cookies().device_cookie()?;
    cookies::lasting(&name, &value, KnownDevice::VALID_FOR, headers)
}

/// The key is the salted password hash, so a new password ends the cookies of anyone who knew the old one. An
/// account whose password is in LDAP uses the cluster's key.
async fn account_and_key(auth: &Auth, user: u64) -> Option<(GetCredentialsResponse, Key)> {
    let request = GetCredentialsRequest {
        of: Some(Of::User(user)),
    };
    let account = auth.replicas.reads.query_leader(request).await.ok()??;
    let key = if !account.password.is_empty() {
        Key::from_secret(account.password.as_bytes())
    } else if account.sign_in.as_ref()?.identities.is_empty() {
        return None;
    } else {
        Key::read(&auth.replicas).await.ok()?
    };
    Some((account, key))
}
