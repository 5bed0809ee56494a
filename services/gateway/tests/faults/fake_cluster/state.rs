//! The log of the fake cluster, and the real state machine that applies it.

use bytes::Bytes;
use machine::{AppliedEntry, Machine, Reader};
use paxos::entry::{Entry, EntryKind};
use paxos::ids::{Ballot, Slot, Timestamp};
use proto::v1::Outcome;
use tempfile::TempDir;

#[derive(Debug)]
pub(crate) struct State {
    machine: Machine,
    pub(crate) reader: Reader,
    pub(crate) log: Vec<Entry>,
    /// The outcomes and effects of each entry.
    pub(crate) applied: Vec<AppliedEntry>,
    /// Removed when the state is dropped.
    directory: TempDir,
}

impl State {
    pub(crate) fn new() -> Self {
        let directory = tempfile::tempdir().unwrap();
        let machine = Machine::open(directory.path().join("state.db")).unwrap();
        Self {
            reader: machine.reader().unwrap(),
            machine,
            log: Vec::new(),
            applied: Vec::new(),
            directory,
        }
    }

    /// A second machine with the present state.
    pub(crate) fn replayed(&self) -> Self {
        let mut copy = Self::new();
        copy.apply(self.log.clone());
        copy
    }

    /// Applies a new entry. Returns the outcomes of its commands.
    pub(crate) fn append(&mut self, kind: EntryKind, payload: Bytes) -> Vec<Outcome> {
        let before = self.machine.applied();
        let slot = before.slot.next();
        let timestamp = Timestamp(ops::clock::now_ms().max(before.timestamp.0 + 1));
        let entry = Entry::new(before.chain, slot, Ballot::ZERO, kind, timestamp, payload);
        self.apply(vec![entry]);
        self.applied.last().unwrap().outcomes.clone()
    }

    fn apply(&mut self, entries: Vec<Entry>) {
        let mut applied = self.machine.apply(&entries).unwrap();
        let effects = applied.iter_mut().flat_map(|entry| &mut entry.effects);
        let effects = effects.filter_map(|effect| effect.kind.as_mut());
        effects.for_each(super::next_release::rewrite_effect);
        self.applied.extend(applied);
        self.log.extend(entries);
    }

    /// The last applied slot.
    pub(crate) fn slot(&self) -> u64 {
        self.machine.applied().slot.0
    }

    /// At most `count` applied entries after a slot.
    pub(crate) fn applied_after(&self, slot: u64, count: usize) -> Vec<AppliedEntry> {
        let known = slot.saturating_sub(Slot::GENESIS.0) as usize;
        self.applied
            .iter()
            .skip(known)
            .take(count)
            .cloned()
            .collect()
    }

    /// Lets the search index catch up with the state.
    pub(crate) fn index(&self) {
        let state = self.directory.path().join("state.db");
        let mut index = machine::search::Index::open(&state).unwrap();
        assert!(index.catch_up().unwrap().is_complete());
    }
}
