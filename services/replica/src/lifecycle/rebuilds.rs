//! Delays repeated rebuilds of the state, with exponential backoff.
//!
//! A disk that damages every new state would otherwise make the other replicas send one snapshot after
//! another. The count is in a file, because some rebuilds begin with a new process.

use std::path::Path;
use std::time::Duration;

use ops::backoff::Backoff;

use crate::limits::{REBUILD_DELAY_MAX, REBUILD_DELAY_MIN, REBUILDS_FORGOTTEN_AFTER};

const FILE: &str = "rebuilds";

#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
struct Rebuilds {
    /// The number of consecutive rebuilds, each within [`REBUILDS_FORGOTTEN_AFTER`] of the previous one.
    count: u32,
    /// The time since the last one.
    ago: Duration,
}

impl Rebuilds {
    /// Reads the recent rebuilds. An unreadable file counts as no rebuilds, which at worst skips a
    /// delay.
    fn read(data: &Path, now_ms: u64) -> Self {
        let read = || {
            let text = std::fs::read_to_string(data.join(FILE)).ok()?;
            let (count, last_ms) = text.trim().split_once(' ')?;
            Some(Self {
                count: count.parse().ok()?,
                ago: Duration::from_millis(now_ms.checked_sub(last_ms.parse().ok()?)?),
            })
        };
        let recent = read().filter(|rebuilds| rebuilds.ago < REBUILDS_FORGOTTEN_AFTER);
        recent.unwrap_or_default()
    }
}

/// How long the next rebuild has to wait.
pub(crate) fn delay(data: &Path, now_ms: u64) -> Duration {
    let Rebuilds { count, ago } = Rebuilds::read(data, now_ms);
    let Some(doublings) = count.checked_sub(1) else {
        return Duration::ZERO;
    };
    let delay = Backoff::new(REBUILD_DELAY_MIN, REBUILD_DELAY_MAX).after(doublings);
    delay.saturating_sub(ago)
}

/// Counts a rebuild. To be called when a damaged `state.db` was moved aside.
pub(crate) fn note(data: &Path, now_ms: u64) {
    let count = Rebuilds::read(data, now_ms).count.saturating_add(1);
    if let Err(error) = std::fs::write(data.join(FILE), format!("{count} {now_ms}\n")) {
        tracing::warn!(%error, "cannot record this rebuild, so the next rebuild will not be delayed");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn doubles_the_delay_up_to_a_limit_and_forgets_it_after_a_quiet_day() {
        let directory = tempfile::tempdir().expect("directory");
        let (data, mut now_ms) = (directory.path(), 1_700_000_000_000);
        let mut delays = Vec::new();
        for _ in 0..40 {
            let waited = delay(data, now_ms);
            delays.push(waited.as_secs());
            now_ms += waited.as_millis() as u64;
            assert_eq!(delay(data, now_ms), Duration::ZERO);
            note(data, now_ms);
        }
        assert_eq!(delays[..4], [0, 5, 10, 20]);
        assert_eq!(delays[39], REBUILD_DELAY_MAX.as_secs());
        now_ms += REBUILDS_FORGOTTEN_AFTER.as_millis() as u64;
        note(data, now_ms);
        assert_eq!(delay(data, now_ms), REBUILD_DELAY_MIN);
    }
}
