//! A wall clock that the test moves for the replica and the gateway together.
//!
//! Both need it: the gateway decides what is due, and the state machine checks that against the
//! leader's timestamp. The leader follows a jump of up to 30 days at once. Monotonic timers do not
//! move, but a job that waits checks the wall clock twice a second.

use std::os::unix::fs::FileExt as _;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use anyhow::Result;
use scenarios::process::interpose_library;
use tempfile::NamedTempFile;

pub(crate) const SECOND_MS: u64 = 1000;
pub(crate) const MINUTE_MS: u64 = 60 * SECOND_MS;
pub(crate) const HOUR_MS: u64 = 60 * MINUTE_MS;
pub(crate) const DAY_MS: u64 = 24 * HOUR_MS;

pub(crate) struct Clock {
    /// Holds the offset. The processes map it, so it is written in place.
    file: NamedTempFile,
    offset_ms: u64,
}

impl Clock {
    pub(super) fn new() -> Result<Self> {
        let file = NamedTempFile::new()?;
        let mut clock = Self { file, offset_ms: 0 };
        clock.advance(0)?;
        Ok(clock)
    }

    /// The environment of a process that follows this clock.
    pub(super) fn env(&self) -> Result<Vec<(&'static str, String)>> {
        Ok(vec![
            ("LD_PRELOAD", interpose_library()?.display().to_string()),
            ("INTERPOSE_CLOCK", self.file.path().display().to_string()),
        ])
    }

    pub(crate) fn advance(&mut self, by_ms: u64) -> Result<()> {
        self.offset_ms += by_ms;
        let offset = self.offset_ms.to_le_bytes();
        Ok(self.file.as_file().write_all_at(&offset, 0)?)
    }

    pub(crate) fn now_ms(&self) -> u64 {
        let now = SystemTime::now() + Duration::from_millis(self.offset_ms);
        let since = now.duration_since(UNIX_EPOCH).unwrap_or_default();
        u64::try_from(since.as_millis()).unwrap_or(u64::MAX)
    }
}
