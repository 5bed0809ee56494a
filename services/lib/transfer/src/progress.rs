//! Tells how far an import is, and how long its step will still take.

use std::time::Instant;

use frames::{ImportProgress, ImportStep};

use crate::Error;
use crate::limits::PROGRESS_PAUSE;

/// Gets the progress a few times per second. An error stops the import.
pub type Watcher<'w> = &'w mut dyn FnMut(ImportProgress) -> Result<(), Error>;

pub(crate) struct Progress<'w> {
    watcher: Watcher<'w>,
    now: ImportProgress,
    /// The work that an earlier run has done. It takes almost no time, so the estimate leaves it out.
    passed: u64,
    began: Instant,
    told: Instant,
}

impl<'w> Progress<'w> {
    pub(crate) fn new(watcher: Watcher<'w>) -> Self {
        let now = ImportProgress {
            step: ImportStep::Reading,
            done: 0,
            total: 0,
            seconds_left: None,
        };
        Self {
            watcher,
            now,
            passed: 0,
            began: Instant::now(),
            told: Instant::now(),
        }
    }

    pub(crate) fn begin(&mut self, step: ImportStep, total: u64) -> Result<(), Error> {
        self.now = ImportProgress {
            step,
            done: 0,
            total,
            seconds_left: None,
        };
        (self.passed, self.began) = (0, Instant::now());
        (self.watcher)(self.now)
    }

    pub(crate) fn pass(&mut self, count: u64) -> Result<(), Error> {
        self.passed += count;
        self.advance(count)
    }

    pub(crate) fn advance(&mut self, count: u64) -> Result<(), Error> {
        self.now.done = self.now.done.saturating_add(count).min(self.now.total);
        if self.told.elapsed() < PROGRESS_PAUSE {
            return Ok(());
        }
        self.told = Instant::now();
        let (worked, rest) = (
            self.now.done.saturating_sub(self.passed),
            self.now.total - self.now.done,
        );
        let seconds = self.began.elapsed().as_secs_f64();
        self.now.seconds_left = (worked > 0 && seconds >= 1.0)
            .then(|| (seconds * rest as f64 / worked as f64).ceil() as u64);
        (self.watcher)(self.now)
    }
}
