//! Chooses the old chunks that a backup verifies, so that no backup has to read them all.
//!
//! Each chunk is due once per period, at a moment that follows from its hash. A backup verifies the
//! chunks that have become due since the previous backup. This covers every chunk on any schedule, and
//! needs no stored position.

use std::time::{Duration, SystemTime};

use super::series::AHEAD_MAX;

const DAY: Duration = Duration::from_secs(24 * 3600);
/// How often a chunk on the disk is verified.
pub(super) const DISK_PERIOD: Duration = DAY.saturating_mul(7);
/// The same in a bucket, where downloads may cost money.
pub(super) const BUCKET_PERIOD: Duration = DAY.saturating_mul(30);

/// The chunks that are due. All fields are in seconds.
#[derive(Clone, Copy, Debug)]
pub(super) struct Share {
    start: u64,
    length: u64,
    period: u64,
}

impl Share {
    /// `previous`: the time of the previous backup. If that is unknown, or in the future because a clock
    /// was wrong, it counts as a day ago.
    pub(super) fn since(previous: Option<SystemTime>, now: SystemTime, period: Duration) -> Self {
        // The next share begins at the time in this backup's name, which may be ahead of the clock.
        let end = now + AHEAD_MAX;
        let start = previous.filter(|time| *time <= end).unwrap_or(end - DAY);
        let seconds = |time: SystemTime| {
            let elapsed = time.duration_since(SystemTime::UNIX_EPOCH);
            elapsed.unwrap_or_default().as_secs()
        };
        Self {
            start: seconds(start),
            length: seconds(end) - seconds(start),
            period: period.as_secs(),
        }
    }

    pub(super) fn includes(self, sha256: &[u8; 32]) -> bool {
        let number = sha256.first_chunk().copied().map_or(0, u64::from_be_bytes);
        let due = number % self.period;
        (due + self.period - self.start % self.period) % self.period < self.length
    }
}

#[cfg(test)]
mod tests {
    use sha2::{Digest as _, Sha256};

    use super::{DAY, DISK_PERIOD, Duration, Share, SystemTime};

    fn hashes() -> Vec<[u8; 32]> {
        let hash = |number: u32| Sha256::digest(number.to_be_bytes()).into();
        (0..7_000).map(hash).collect()
    }

    fn hour(number: u64) -> SystemTime {
        SystemTime::UNIX_EPOCH + Duration::from_secs(1_797_735_600 + number * 3600)
    }

    #[test]
    fn any_schedule_covers_every_chunk_within_the_period() {
        for gaps in [&[24; 7][..], &[1; 168], &[168], &[500], &[3, 100, 1, 64]] {
            let (mut unread, mut last) = (hashes(), 0);
            for gap in gaps {
                let share = Share::since(Some(hour(last)), hour(last + gap), DISK_PERIOD);
                unread.retain(|hash| !share.includes(hash));
                last += gap;
            }
            assert_eq!(unread.len(), 0, "{gaps:?}");
        }
    }

    #[test]
    fn a_daily_backup_reads_a_seventh_even_after_a_wrong_clock() {
        for previous in [Some(hour(24) - DAY), Some(hour(9_000)), None] {
            let share = Share::since(previous, hour(24), DISK_PERIOD);
            let read = hashes().iter().filter(|hash| share.includes(hash)).count();
            assert!((900..1_100).contains(&read), "{previous:?}: {read}");
        }
    }
}
