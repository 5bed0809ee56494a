//! How LDAP servers report that an account may not sign in.
//!
//! A lockout after wrong passwords does not count as disabled: anyone could cause one, and so revoke a
//! colleague's sessions and tokens. Neither does an expired password.

use ldap3::{LdapResult, SearchEntry};

use super::entries::texts;

const DISABLED: &str = "the account is disabled";
const EXPIRED: &str = "the account has expired";
const DAY_MS: i64 = 24 * 60 * 60 * 1000;
const MS_FROM_1601_TO_1970: i64 = 11_644_473_600_000;

#[derive(Clone, Copy)]
enum Marker {
    /// A number in which the bit with the value 2 disables the account.
    DisabledBit,
    DisabledIf(&'static str),
    /// In units of 100 ns since 1601.
    ExpiryFileTime,
    /// In days since 1970.
    ExpiryDay,
    /// Such as `20260131120000Z`.
    ExpiryGeneralizedTime,
}

const MARKERS: [(&str, Marker); 12] = [
    // Active Directory and AD LDS
    ("userAccountControl", Marker::DisabledBit),
    ("msDS-UserAccountDisabled", Marker::DisabledIf("true")),
    ("accountExpires", Marker::ExpiryFileTime),
    // OpenLDAP. Any other time of locking is a lockout.
    ("pwdAccountLockedTime", Marker::DisabledIf("000001010000Z")),
    ("pwdEndTime", Marker::ExpiryGeneralizedTime),
    ("shadowExpire", Marker::ExpiryDay),
    // FreeIPA and 389 Directory Server
    ("nsAccountLock", Marker::DisabledIf("true")),
    ("krbPrincipalExpiration", Marker::ExpiryGeneralizedTime),
    // eDirectory
    ("loginDisabled", Marker::DisabledIf("true")),
    ("loginExpirationTime", Marker::ExpiryGeneralizedTime),
    // OpenDJ and PingDirectory
    ("ds-pwp-account-disabled", Marker::DisabledIf("true")),
    (
        "ds-pwp-account-expiration-time",
        Marker::ExpiryGeneralizedTime,
    ),
];

impl Marker {
    fn blocks(self, value: &str, now_ms: u64) -> Option<&'static str> {
        // As an expiry, 0 and -1 mean never.
        let number = || value.parse::<i64>().ok().filter(|number| *number > 0);
        let expiry_ms = match self {
            Self::DisabledBit => return (number()? & 2 != 0).then_some(DISABLED),
            Self::DisabledIf(text) => return value.eq_ignore_ascii_case(text).then_some(DISABLED),
            Self::ExpiryFileTime => number()? / 10_000 - MS_FROM_1601_TO_1970,
            Self::ExpiryDay => number()?.saturating_mul(DAY_MS),
            Self::ExpiryGeneralizedTime => {
                let (date, time) = value.split_at_checked(8)?;
                let expiry: jiff::Timestamp = format!("{date}T{time}").parse().ok()?;
                // Kerberos writes never as the start of 1970.
                Some(expiry.as_millisecond()).filter(|ms| *ms != 0)?
            }
        };
        (i128::from(expiry_ms) <= i128::from(now_ms)).then_some(EXPIRED)
    }
}

/// Servers ignore a request for an attribute that they do not know.
pub(super) fn attributes() -> impl Iterator<Item = String> {
    MARKERS.into_iter().map(|(name, _)| name.to_owned())
}

/// The reason, if the account is disabled or expired.
pub(super) fn blocked(entry: &SearchEntry, now_ms: u64) -> Option<&'static str> {
    MARKERS
        .into_iter()
        .find_map(|(name, marker)| marker.blocks(texts(entry, name).first()?, now_ms))
}

/// Explains a failed bind to admins. It never quotes the server, whose text could contain the password.
pub(super) fn bind_failure(result: &LdapResult) -> String {
    const INVALID_CREDENTIALS: u32 = 49;
    // Active Directory adds a Windows error code: "… AcceptSecurityContext error, data 773, v1db1".
    let windows_code = result
        .text
        .split(", ")
        .find_map(|part| part.strip_prefix("data "));
    let reason = match (result.rc, windows_code) {
        (_, Some("530")) => "the account may not sign in at this time",
        (_, Some("531")) => "the account may only sign in from certain workstations",
        (_, Some("532")) => "the password has expired",
        (_, Some("533")) => DISABLED,
        (_, Some("701")) => EXPIRED,
        (_, Some("773")) => "the password must be changed first",
        (_, Some("775")) => "the account is locked out",
        (INVALID_CREDENTIALS, _) => "the server rejected the password",
        (code, _) => {
            return format!("the server rejected the sign-in with LDAP result code {code}");
        }
    };
    reason.to_owned()
}

#[cfg(test)]
mod tests {
    use std::collections::HashMap;

    use super::*;

    #[test]
    fn recognises_disabled_and_expired_accounts_of_each_server() {
        // 2026-01-01 at 00:00 UTC, which is day 20,454.
        let now_ms = 1_767_225_600_000;
        for (name, value, expected) in [
            ("userAccountControl", "66050", Some(DISABLED)),
            ("userAccountControl", "528", None),
            ("msDS-UserAccountDisabled", "TRUE", Some(DISABLED)),
            ("accountExpires", "134116992000000000", Some(EXPIRED)),
            ("accountExpires", "134116992010000000", None),
            ("accountExpires", "1", Some(EXPIRED)),
            ("accountExpires", "0", None),
            ("accountExpires", "9223372036854775807", None),
            ("pwdAccountLockedTime", "000001010000Z", Some(DISABLED)),
            ("pwdAccountLockedTime", "20251231235900Z", None),
            ("pwdEndTime", "202601010030+0100", Some(EXPIRED)),
            ("pwdEndTime", "20251231233000-0100", None),
            ("pwdEndTime", "99991231235959Z", None),
            ("pwdEndTime", "2025123ä", None),
            ("shadowExpire", "20454", Some(EXPIRED)),
            ("shadowExpire", "20455", None),
            ("shadowExpire", "-1", None),
            ("shadowExpire", "9223372036854775807", None),
            ("nsaccountlock", "TRUE", Some(DISABLED)),
            ("nsAccountLock", "FALSE", None),
            ("krbPrincipalExpiration", "20251231235959Z", Some(EXPIRED)),
            ("krbPrincipalExpiration", "19700101000000Z", None),
            ("loginDisabled", "TRUE", Some(DISABLED)),
            ("loginExpirationTime", "20251231235959.5Z", Some(EXPIRED)),
            ("ds-pwp-account-disabled", "true", Some(DISABLED)),
            (
                "ds-pwp-account-expiration-time",
                "2025123123Z",
                Some(EXPIRED),
            ),
        ] {
            let entry = SearchEntry {
                dn: String::new(),
                attrs: HashMap::from([(name.to_owned(), vec![value.to_owned()])]),
                bin_attrs: HashMap::new(),
            };
            assert_eq!(blocked(&entry, now_ms), expected, "{name}: {value}");
        }
    }
}
