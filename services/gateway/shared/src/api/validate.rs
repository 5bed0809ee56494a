//! Checks the user names, secrets and time zones in requests: docs/protocol.md, section 4.
//!
//! `gateway_core::validate` checks what a WebSocket frame can contain.

use frames::limits::{PERSON_NAME_CHARS_MAX, SECRET_CHARS};
use gateway_core::errors::Error;

/// Returns the name without surrounding white space.
pub fn person_name(name: &str) -> Result<&str, Error> {
    let name = name.trim();
    let length = name.chars().count();
    if length == 0 || length > PERSON_NAME_CHARS_MAX {
        let message =
            format!("name: must have 1 to {PERSON_NAME_CHARS_MAX} characters, not {length}");
        return Err(Error::bad_request(message));
    }
    if name.chars().any(char::is_control) {
        return Err(Error::bad_request(
            "name: must not contain control characters",
        ));
    }
    Ok(name)
}

/// Checks the secret of a sign-up, a sign-in or an invitation.
pub fn secret(secret: &str) -> Result<(), Error> {
    let allowed = |byte: u8| byte.is_ascii_alphanumeric() || byte == b'-' || byte == b'_';
    if SECRET_CHARS.contains(&secret.len()) && secret.bytes().all(allowed) {
        return Ok(());
    }
    let (low, high) = (SECRET_CHARS.start(), SECRET_CHARS.end());
    Err(Error::bad_request(format!(
        "secret: must be {low} to {high} random characters from A-Z a-z 0-9 - _"
    )))
}

/// The name of a time zone. An empty one stands for none.
pub fn time_zone(name: &str) -> Result<(), Error> {
    // The library also knows a zone that stands for "unknown", which no browser accepts.
    match name.is_empty() || jiff::tz::TimeZone::get(name).is_ok_and(|zone| !zone.is_unknown()) {
        true => Ok(()),
        false => Err(Error::bad_request(
            "time_zone: must be a name such as Europe/Berlin",
        )),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use frames::ErrorCode;

    #[test]
    fn accepts_only_known_time_zones() {
        for (name, is_valid) in [
            ("", true),
            ("Europe/Berlin", true),
            ("Berlin", false),
            ("Etc/Unknown", false),
        ] {
            assert_eq!(time_zone(name).is_ok(), is_valid, "{name}");
        }
    }

    #[test]
    fn checks_names_of_users() {
        assert_eq!(person_name("  Zoë 9 ").unwrap(), "Zoë 9");
        assert!(person_name(&"ä".repeat(32)).is_ok());
        for bad in ["", "   ", "a\u{7}b", &*"x".repeat(33)] {
            assert_eq!(
                person_name(bad).unwrap_err().code,
                ErrorCode::BadRequest,
                "{bad:?}"
            );
        }
    }
}
