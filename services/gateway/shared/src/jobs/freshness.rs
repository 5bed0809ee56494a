//! Whether what a kind has read from the state is still current.

use std::sync::atomic::{AtomicU64, Ordering};

/// It counts the changes, so that a read during which the state has changed confirms nothing.
#[derive(Debug, Default)]
pub struct Freshness {
    changes: AtomicU64,
    /// One more than the changes that the last confirmed read has included; 0: there was none.
    confirmed: AtomicU64,
}

/// The moment before a read.
#[derive(Clone, Copy, Debug)]
pub struct Reading(u64);

impl Freshness {
    pub fn invalidate(&self) {
        self.changes.fetch_add(1, Ordering::SeqCst);
    }

    pub fn begin(&self) -> Reading {
        Reading(self.changes.load(Ordering::SeqCst))
    }

    pub fn confirm(&self, Reading(changes): Reading) {
        self.confirmed.store(changes + 1, Ordering::SeqCst);
    }

    pub fn is_current(&self) -> bool {
        self.confirmed.load(Ordering::SeqCst) > self.changes.load(Ordering::SeqCst)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn is_current_only_after_a_read_that_no_change_has_overtaken() {
        let freshness = Freshness::default();
        assert!(!freshness.is_current());
        let overtaken = freshness.begin();
        freshness.invalidate();
        freshness.confirm(overtaken);
        assert!(!freshness.is_current());
        freshness.confirm(freshness.begin());
        assert!(freshness.is_current());
        freshness.invalidate();
        assert!(!freshness.is_current());
    }
}
