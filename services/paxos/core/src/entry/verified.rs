//! Entries whose hash chain is already verified, so that a replica hashes each entry only once.

use alloc::vec::Vec;
use core::ops::Deref;

use crate::entry::{Chain, Entry};

/// Consecutive entries that continue the log with the chain [`Verified::previous`].
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Verified {
    previous: Chain,
    entries: Vec<Entry>,
}

impl Verified {
    /// Hashes the entries; `None` if one of them does not continue the chain.
    #[must_use]
    pub fn new(previous: Chain, entries: Vec<Entry>) -> Option<Self> {
        let next = |chain, entry: &Entry| entry.follows(chain).then_some(entry.chain);
        entries.iter().try_fold(previous, next)?;
        Some(Self { previous, entries })
    }

    /// Skips hashing: the core has computed or checked the chain of every entry that it decided.
    pub(crate) const fn decided(previous: Chain, entries: Vec<Entry>) -> Self {
        Self { previous, entries }
    }

    /// The chain before the first entry.
    #[must_use]
    pub const fn previous(&self) -> Chain {
        self.previous
    }

    /// The chain after the last entry.
    #[must_use]
    pub fn chain(&self) -> Chain {
        self.last().map_or(self.previous, |entry| entry.chain)
    }

    /// Adds the entries that come next.
    ///
    /// # Panics
    ///
    /// If `next` does not continue the chain of these entries.
    pub fn append(&mut self, next: Self) {
        assert!(next.previous == self.chain(), "the entries are consecutive");
        self.entries.extend(next.entries);
    }

    /// Keeps the first `count` entries and returns the others.
    #[must_use]
    pub fn split_off(&mut self, count: usize) -> Self {
        let entries = self.entries.split_off(count);
        let previous = self.chain();
        Self { previous, entries }
    }
}

impl Deref for Verified {
    type Target = [Entry];

    fn deref(&self) -> &[Entry] {
        &self.entries
    }
}

#[cfg(test)]
mod tests {
    use alloc::vec;

    use super::*;
    use crate::{Ballot, EntryKind, Slot, Timestamp};

    fn two_entries() -> [Entry; 2] {
        let entry = |previous, slot: Slot| {
            let (kind, time) = (EntryKind::Batch, Timestamp(slot.0));
            Entry::new(previous, slot, Ballot::ZERO, kind, time, "text".into())
        };
        let first = entry(Chain::GENESIS, Slot::FIRST);
        let second = entry(first.chain, first.slot.next());
        [first, second]
    }

    #[test]
    fn refuses_entries_of_another_log() {
        let [first, mut second] = two_entries();
        assert_eq!(Verified::new(Chain::GENESIS, vec![second.clone()]), None);
        second.payload = "changed".into();
        assert_eq!(Verified::new(Chain::GENESIS, vec![first, second]), None);
    }

    #[test]
    fn parts_stay_verified() {
        let whole = Verified::new(Chain::GENESIS, two_entries().into()).unwrap();
        for count in 0..=2 {
            let mut first = whole.clone();
            let rest = first.split_off(count);
            assert!(Verified::new(rest.previous(), rest.to_vec()).is_some());
            first.append(rest);
            assert_eq!(first, whole);
        }
    }

    #[test]
    #[should_panic(expected = "the entries are consecutive")]
    fn does_not_append_entries_twice() {
        let mut entries = Verified::new(Chain::GENESIS, two_entries().into()).unwrap();
        entries.append(entries.clone());
    }
}
