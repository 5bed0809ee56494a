//! When a person wants no notifications.

use jiff::Timestamp;
use jiff::tz::TimeZone;
use proto::v1::NotificationPreferences;

pub(super) fn is_quiet(preferences: &NotificationPreferences, now_ms: u64) -> bool {
    quiet_until_ms(preferences, now_ms).is_some()
}

/// When to ask again; `None`: the user wants notifications now. The time is at most an hour into
/// quiet hours, because a change of the clocks can shorten them.
pub(super) fn quiet_until_ms(preferences: &NotificationPreferences, now_ms: u64) -> Option<u64> {
    const MINUTES_OF_DAY: u32 = 24 * 60;
    if preferences.paused_until_ms > now_ms {
        return Some(preferences.paused_until_ms);
    }
    let (from, until) = (preferences.quiet_from, preferences.quiet_until);
    if from == until {
        return None;
    }
    let zone = TimeZone::get(&preferences.time_zone).unwrap_or(TimeZone::UTC);
    let now = Timestamp::from_millisecond(i64::try_from(now_ms).ok()?).ok()?;
    let time = now.to_zoned_datetime(zone);
    let minute = u32::try_from(i32::from(time.hour()) * 60 + i32::from(time.minute())).ok()?;
    // Quiet hours may span midnight.
    let to_end = |start: u32| (until + MINUTES_OF_DAY - start) % MINUTES_OF_DAY;
    let left = to_end(minute);
    let is_quiet = (1..=to_end(from)).contains(&left);
    is_quiet.then(|| (now_ms / 60_000 + u64::from(left.min(60))) * 60_000)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn is_quiet_at_night_where_the_person_is() {
        // 2026-12-20, 21:30 in Berlin, and 2026-07-01, 21:30 in Berlin.
        let [winter, summer] = [1_797_798_600_000, 1_782_934_200_000];
        let preferences = |from: u32, until: u32, zone: &str| NotificationPreferences {
            quiet_from: from * 60,
            quiet_until: until * 60,
            time_zone: zone.to_owned(),
            ..NotificationPreferences::default()
        };
        let berlin = |from: u32, until: u32| preferences(from, until, "Europe/Berlin");
        for now in [winter, summer] {
            assert!(is_quiet(&berlin(21, 7), now));
            assert!(!is_quiet(&berlin(22, 7), now));
            assert!(is_quiet(&berlin(12, 22), now));
            assert!(!is_quiet(&berlin(0, 0), now));
        }
        assert!(!is_quiet(
            &preferences(21, 7, "Asia/Tokyo"),
            summer - 12 * 3_600_000
        ));
        let end = quiet_until_ms(&berlin(12, 22), winter);
        assert_eq!(end, Some(winter + 30 * 60_000));
    }

    #[test]
    fn is_quiet_during_a_pause() {
        let preferences = NotificationPreferences {
            paused_until_ms: 10,
            ..NotificationPreferences::default()
        };
        assert!(is_quiet(&preferences, 9) && !is_quiet(&preferences, 10));
    }
}
