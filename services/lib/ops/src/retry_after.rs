//! Reads the header `Retry-After` of another server's response (RFC 9110, section 10.2.3).
//!
//! Must hold: the result is at most [`WAIT_MAX`], so that callers can add it to any time.

use std::time::{Duration, SystemTime};

use axum::http::HeaderMap;
use axum::http::header::RETRY_AFTER;

/// Longer times count as this one. No caller waits as long.
pub const WAIT_MAX: Duration = Duration::from_secs(24 * 60 * 60);

/// How long the server asks to wait. `None`: the header is missing or invalid, or its date has passed.
#[must_use]
pub fn read(headers: &HeaderMap) -> Option<Duration> {
    parse(headers.get(RETRY_AFTER)?.to_str().ok()?, SystemTime::now())
}

/// Like [`read`], for the value of the header: a number of seconds, or an HTTP date.
#[must_use]
pub fn parse(value: &str, now: SystemTime) -> Option<Duration> {
    let value = value.trim();
    let wait = if !value.is_empty() && value.bytes().all(|byte| byte.is_ascii_digit()) {
        // The number of digits has no limit.
        Duration::from_secs(value.parse().unwrap_or(u64::MAX))
    } else {
        let date = httpdate::parse_http_date(value).ok()?;
        date.duration_since(now).ok()?
    };
    Some(wait.min(WAIT_MAX))
}

#[cfg(test)]
mod tests {
    use std::time::UNIX_EPOCH;

    use proptest::prelude::*;

    use super::*;

    /// Sun, 06 Nov 1994 08:49:07 GMT.
    const NOW_SECONDS: u64 = 784_111_747;

    fn at(seconds: u64) -> SystemTime {
        UNIX_EPOCH + Duration::from_secs(seconds)
    }

    fn seconds(value: &str) -> Option<u64> {
        parse(value, at(NOW_SECONDS)).map(|wait| wait.as_secs())
    }

    #[test]
    fn reads_seconds_and_all_three_forms_of_dates() {
        for (value, expected) in [
            ("0", Some(0)),
            (" 090 ", Some(90)),
            ("Sun, 06 Nov 1994 08:49:37 GMT", Some(30)),
            ("Sunday, 06-Nov-94 08:49:37 GMT", Some(30)),
            ("Sun Nov  6 08:49:37 1994", Some(30)),
            ("18446744073709551615", Some(WAIT_MAX.as_secs())),
            ("18446744073709551616", Some(WAIT_MAX.as_secs())),
            ("Fri, 31 Dec 9999 23:59:59 GMT", Some(WAIT_MAX.as_secs())),
            ("Thu, 01 Jan 1970 00:00:00 GMT", None),
            ("", None),
            ("-1", None),
            ("1.5", None),
            ("soon", None),
        ] {
            assert_eq!(seconds(value), expected, "{value}");
        }
    }

    proptest! {
        #![proptest_config(testkit::seeded!(256))]

        #[test]
        fn reads_numbers_of_any_length_up_to_the_limit(digits in "[0-9]{1,6}|[0-9]{7,30}") {
            let number: u128 = digits.parse().unwrap();
            let expected = number.min(u128::from(WAIT_MAX.as_secs()));
            prop_assert_eq!(seconds(&digits).map(u128::from), Some(expected));
        }

        #[test]
        fn reads_a_date_as_the_time_until_it(
            date in prop_oneof![NOW_SECONDS - 1000..NOW_SECONDS + 100_000, 0..253_402_300_800_u64],
        ) {
            let expected = date.checked_sub(NOW_SECONDS).map(|wait| wait.min(WAIT_MAX.as_secs()));
            prop_assert_eq!(seconds(&httpdate::fmt_http_date(at(date))), expected);
        }

        #[test]
        fn stays_within_the_limit_for_impossible_dates(
            date in "(Mon|Fri|Sun), [0-3][0-9] (Jan|Feb|Dec) (0000|1969|1994|9999) [0-2][0-9]:[0-6]9:[0-6]0 GMT",
        ) {
            prop_assert!(seconds(&date).is_none_or(|wait| wait <= WAIT_MAX.as_secs()));
        }
    }
}
