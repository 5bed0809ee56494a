//! The rows in memory: undecided ones, those that are not applied yet, and a cache of applied ones.
//!
//! Reads: nothing. Emits: nothing. `accept`, `lead` and `learn` drive it.
//! Invariants: applied ≤ applying ≤ durable ≤ decided; no decided slot is overwritten.
//! Tests: below and tests/simulation/simulator
//!
//! A *chain* is the hash of the log up to a slot.

use alloc::collections::{BTreeMap, VecDeque};
use alloc::vec::Vec;

use crate::entry::{Chain, Entry, Verified};
use crate::ids::{PersistSeq, Slot, Timestamp};
use crate::limits::{
    APPLY_LAG_BYTES_MAX, APPLY_LAG_SLOTS_MAX, CACHE_BYTES_MAX, CHAINS_MAX, PAGE_BYTES,
};
use crate::restored::Restored;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Row {
    entry: Entry,
    /// The persist request that last wrote this slot.
    ///
    /// The row is durable only when this request is; an earlier write to the slot does not count.
    /// Suppose `a` is written to slot 1024 with request 2, and `x` replaces it with request 4. When
    /// request 2 completes, the disk has `a`, so `x` must not be applied yet.
    seq: PersistSeq,
}

/// The part of the log that is in memory, and how far it is decided, durable and applied.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Log {
    /// The rows, by slot. Above `decided` there may be holes, because a ballot may begin above the
    /// slots that this replica knows to be decided.
    rows: BTreeMap<Slot, Row>,
    /// The commit index.
    decided: Slot,
    /// The timestamp of the entry at `decided`.
    timestamp: Timestamp,
    /// The chains of the last slots up to `decided`, at most [`CHAINS_MAX`]. Never empty.
    chains: VecDeque<Chain>,
    /// Everything up to here is decided, and durable in this replica's log.
    durable: Slot,
    /// Everything up to here was passed on to the state machine.
    applying: Slot,
    /// The chain at `applying`, which may be too old to be in `chains`.
    applying_chain: Chain,
    /// The state machine has applied everything up to here.
    applied: Slot,
    /// The log on disk no longer holds slots up to this one.
    compacted_to: Slot,
    /// Size of the rows above `decided`.
    undecided_bytes: usize,
    /// Size of the rows in `(applied, decided]`.
    unapplied_bytes: usize,
    /// Size of the rows up to `applied`.
    cached_bytes: usize,
}

impl Log {
    /// The log after a start, when everything up to `decided` is applied.
    pub(crate) fn new(restored: Restored) -> Self {
        assert!(
            restored.decided >= Slot::GENESIS,
            "the log begins at genesis"
        );
        let mut log = Self {
            rows: BTreeMap::new(),
            decided: restored.decided,
            timestamp: restored.timestamp,
            chains: VecDeque::from([restored.chain]),
            durable: restored.decided,
            applying: restored.decided,
            applying_chain: restored.chain,
            applied: restored.decided,
            compacted_to: restored.compacted_to,
            undecided_bytes: 0,
            unapplied_bytes: 0,
            cached_bytes: 0,
        };
        for entry in restored.undecided {
            assert!(entry.slot > log.decided, "restored rows are undecided");
            assert!(
                entry.ballot <= restored.promised,
                "no row is above the promise"
            );
            log.put(entry, PersistSeq(0));
        }
        log
    }

    pub(crate) const fn decided(&self) -> Slot {
        self.decided
    }

    pub(crate) const fn durable(&self) -> Slot {
        self.durable
    }

    pub(crate) const fn applying(&self) -> Slot {
        self.applying
    }

    pub(crate) const fn applied(&self) -> Slot {
        self.applied
    }

    pub(crate) const fn compacted_to(&self) -> Slot {
        self.compacted_to
    }

    pub(crate) const fn timestamp(&self) -> Timestamp {
        self.timestamp
    }

    pub(crate) const fn undecided_bytes(&self) -> usize {
        self.undecided_bytes
    }

    /// The chain at the commit index.
    pub(crate) fn chain(&self) -> Chain {
        assert!(
            !self.chains.is_empty(),
            "the chain at the commit index is always known"
        );
        self.chains.back().copied().unwrap_or(Chain::GENESIS)
    }

    /// The chain at a decided slot, if it is among the last [`CHAINS_MAX`].
    pub(crate) fn chain_at(&self, slot: Slot) -> Option<Chain> {
        if slot > self.decided {
            return None;
        }
        let back = usize::try_from(self.decided.distance_above(slot)).ok()?;
        let index = self.chains.len().checked_sub(back.checked_add(1)?)?;
        self.chains.get(index).copied()
    }

    pub(crate) fn get(&self, slot: Slot) -> Option<&Entry> {
        self.rows.get(&slot).map(|row| &row.entry)
    }

    /// The undecided rows, beginning at `from`.
    pub(crate) fn undecided(&self, from: Slot) -> impl Iterator<Item = &Entry> {
        let first = from.max(self.decided.next());
        self.rows.range(first..).map(|(_, row)| &row.entry)
    }

    pub(crate) fn holds(&self, slot: Slot) -> bool {
        self.rows.contains_key(&slot)
    }

    /// One page of contiguous rows from `from` to at most `up_to`. Empty if `from` is not in
    /// memory.
    pub(crate) fn page(&self, from: Slot, up_to: Slot) -> Vec<Entry> {
        let mut entries = Vec::new();
        let mut bytes = 0_usize;
        let mut expected = from;
        if up_to < from {
            return entries;
        }
        for (slot, row) in self.rows.range(from..=up_to) {
            let weight = row.entry.weight_bytes();
            let full = !entries.is_empty() && bytes.saturating_add(weight) > PAGE_BYTES;
            if *slot != expected || full {
                break;
            }
            bytes = bytes.saturating_add(weight);
            entries.push(row.entry.clone());
            expected = expected.next();
        }
        entries
    }

    /// Stores an undecided row and replaces any earlier one of its slot. The request `seq` makes it
    /// durable.
    pub(crate) fn put(&mut self, entry: Entry, seq: PersistSeq) {
        assert!(
            entry.slot > self.decided,
            "a decided slot is never overwritten"
        );
        self.undecided_bytes = self.undecided_bytes.saturating_add(entry.weight_bytes());
        let slot = entry.slot;
        if let Some(old) = self.rows.insert(slot, Row { entry, seq }) {
            assert!(
                old.seq <= seq,
                "writes to a slot keep the order of their requests"
            );
            self.undecided_bytes = self
                .undecided_bytes
                .saturating_sub(old.entry.weight_bytes());
        }
    }

    /// Raises the commit index by one. The caller has checked that the row continues the chain.
    pub(crate) fn decide_next(&mut self) {
        let slot = self.decided.next();
        let Some(row) = self.rows.get(&slot) else {
            assert!(
                self.holds(slot),
                "a slot is decided only if its row is in memory"
            );
            return;
        };
        assert!(row.entry.slot == slot, "a row is stored under its slot");
        assert!(
            row.entry.timestamp > self.timestamp,
            "timestamps rise along the log"
        );
        let weight = row.entry.weight_bytes();
        self.timestamp = row.entry.timestamp;
        self.chains.push_back(row.entry.chain);
        if self.chains.len() > CHAINS_MAX {
            self.chains.pop_front();
        }
        self.decided = slot;
        self.undecided_bytes = self.undecided_bytes.saturating_sub(weight);
        self.unapplied_bytes = self.unapplied_bytes.saturating_add(weight);
    }

    /// Drops all undecided rows, because their epoch has ended (rule R4 in `docs/consensus.md`).
    pub(crate) fn truncate_undecided(&mut self) {
        let first = self.decided.next();
        drop(self.rows.split_off(&first));
        self.undecided_bytes = 0;
    }

    /// Drops applied rows up to `up_to`, in memory as on disk.
    pub(crate) fn compact(&mut self, up_to: Slot) {
        assert!(up_to <= self.applied, "only applied rows are dropped");
        self.compacted_to = self.compacted_to.max(up_to);
        while let Some((slot, row)) = self.rows.first_key_value() {
            if *slot > up_to {
                break;
            }
            self.cached_bytes = self.cached_bytes.saturating_sub(row.entry.weight_bytes());
            self.rows.pop_first();
        }
    }

    /// Takes the next rows for the state machine: decided, durable and not above `last`. `done` is
    /// the last durable persist request.
    pub(crate) fn take_applicable(&mut self, done: PersistSeq, last: Slot) -> Verified {
        assert!(
            self.applying <= self.durable,
            "only durable rows are passed on"
        );
        while self.durable < self.decided {
            let slot = self.durable.next();
            match self.rows.get(&slot) {
                Some(row) if row.seq <= done => self.durable = slot,
                Some(_) => break,
                None => {
                    assert!(
                        self.holds(slot),
                        "a row stays in memory until it is applied"
                    );
                    break;
                }
            }
        }
        let mut entries = Vec::new();
        let last = self.durable.min(last);
        if self.applying < last {
            let first = self.applying.next();
            entries.extend(
                self.rows
                    .range(first..=last)
                    .map(|(_, row)| row.entry.clone()),
            );
            let count = u64::try_from(entries.len()).unwrap_or(u64::MAX);
            assert!(
                count == last.distance_above(self.applying),
                "rows are passed on without a gap"
            );
            self.applying = last;
        }
        let entries = Verified::decided(self.applying_chain, entries);
        self.applying_chain = entries.chain();
        entries
    }

    /// Records the progress of the state machine, and drops the oldest rows from a full cache.
    pub(crate) fn mark_applied(&mut self, slot: Slot) {
        assert!(
            slot <= self.applying,
            "only rows that were passed on are applied"
        );
        while self.applied < slot {
            self.applied = self.applied.next();
            let weight = self.get(self.applied).map_or(0, Entry::weight_bytes);
            self.unapplied_bytes = self.unapplied_bytes.saturating_sub(weight);
            self.cached_bytes = self.cached_bytes.saturating_add(weight);
        }
        self.shrink_cache(CACHE_BYTES_MAX);
    }

    /// Drops the oldest applied rows until the cache has at most `bytes`.
    pub(crate) fn shrink_cache(&mut self, bytes: usize) {
        while self.cached_bytes > bytes {
            let Some((oldest, row)) = self.rows.pop_first() else {
                break;
            };
            assert!(oldest <= self.applied, "only applied rows are dropped");
            self.cached_bytes = self.cached_bytes.saturating_sub(row.entry.weight_bytes());
        }
    }

    /// For `model`: renumbers the rows' persist requests relative to `done`, the last durable
    /// request.
    #[cfg(feature = "model")]
    pub(crate) fn renumber(&mut self, done: PersistSeq) {
        for row in self.rows.values_mut() {
            row.seq = PersistSeq(row.seq.0.saturating_sub(done.0));
        }
    }

    /// Whether the state machine keeps up well enough to accept more rows.
    pub(crate) fn has_capacity(&self) -> bool {
        assert!(
            self.applied <= self.decided,
            "only decided slots are applied"
        );
        self.decided.distance_above(self.applied) <= APPLY_LAG_SLOTS_MAX
            && self.unapplied_bytes <= APPLY_LAG_BYTES_MAX
    }
}

#[cfg(test)]
mod tests {
    use alloc::vec::Vec;

    use bytes::Bytes;

    use super::Log;
    use crate::entry::{Chain, Entry, EntryKind};
    use crate::ids::{Ballot, Epoch, NodeId, PersistSeq, Round, Slot, Timestamp};
    use crate::limits::{
        APPLY_LAG_BYTES_MAX, APPLY_LAG_SLOTS_MAX, CACHE_BYTES_MAX, CHAINS_MAX,
        ENTRY_OVERHEAD_BYTES, PAGE_BYTES,
    };
    use crate::restored::Restored;

    const BALLOT: Ballot = Ballot {
        epoch: Epoch(1),
        round: Round(1),
        node: NodeId(1),
    };

    fn empty() -> Log {
        Log::new(Restored {
            promised: BALLOT,
            ..Restored::empty()
        })
    }

    fn append(log: &mut Log, previous: Chain, slot: Slot, bytes: usize, seq: u64) -> Chain {
        let payload = Bytes::from(alloc::vec![7; bytes]);
        let stamp = Timestamp(slot.0);
        let entry = Entry::new(previous, slot, BALLOT, EntryKind::Batch, stamp, payload);
        let chain = entry.chain;
        log.put(entry, PersistSeq(seq));
        chain
    }

    #[test]
    fn undecided_bytes_count_undecided_rows_only() {
        let mut log = empty();
        assert_eq!(log.undecided_bytes(), 0);
        let chain = append(&mut log, Chain::GENESIS, Slot::FIRST, 10, 1);
        let first = log.get(Slot::FIRST).map_or(0, Entry::weight_bytes);
        append(&mut log, chain, Slot::FIRST.next(), 20, 1);
        let second = log.get(Slot::FIRST.next()).map_or(0, Entry::weight_bytes);
        assert_eq!(log.undecided_bytes(), first + second);
        log.decide_next();
        assert_eq!(log.undecided_bytes(), second);
    }

    #[test]
    fn takes_only_decided_and_durable_rows() {
        let mut log = empty();
        let mut chain = Chain::GENESIS;
        for offset in 0..3 {
            chain = append(&mut log, chain, Slot(Slot::FIRST.0 + offset), 1, offset + 1);
        }
        assert!(
            log.take_applicable(PersistSeq(3), Slot(u64::MAX))
                .is_empty(),
            "nothing is decided"
        );
        log.decide_next();
        log.decide_next();
        assert_eq!(
            log.take_applicable(PersistSeq(1), Slot(u64::MAX)).len(),
            1,
            "the second is not durable"
        );
        assert_eq!(
            log.take_applicable(PersistSeq(3), Slot(u64::MAX)).len(),
            1,
            "the third is not decided"
        );
        assert_eq!(log.applying(), Slot(Slot::FIRST.0 + 1));
    }

    #[test]
    fn ignores_the_completion_of_an_older_write() {
        let mut log = empty();
        append(&mut log, Chain::GENESIS, Slot::FIRST, 1, 1);
        append(&mut log, Chain::GENESIS, Slot::FIRST, 2, 2);
        log.decide_next();
        assert!(
            log.take_applicable(PersistSeq(1), Slot(u64::MAX))
                .is_empty()
        );
        assert_eq!(log.take_applicable(PersistSeq(2), Slot(u64::MAX)).len(), 1);
    }

    #[test]
    fn bounds_memory_and_drops_the_oldest_rows_first() {
        let mut log = empty();
        let mut chain = Chain::GENESIS;
        let size = 64 * 1024 - ENTRY_OVERHEAD_BYTES;
        let rows = 2 * (CACHE_BYTES_MAX / (64 * 1024)) as u64;
        for offset in 0..rows {
            chain = append(&mut log, chain, Slot(Slot::FIRST.0 + offset), size, 1);
            log.decide_next();
        }
        let entries = log.take_applicable(PersistSeq(1), Slot(u64::MAX));
        log.mark_applied(log.applying());
        assert_eq!(entries.len() as u64, rows);
        assert!(!log.holds(Slot::FIRST) && log.holds(log.decided()));
        let page = log.page(log.decided().prev(), log.decided());
        assert_eq!(page.len(), 2);
        let page = log.page(Slot(log.decided().0 - 50), log.decided());
        assert_eq!(page.len(), PAGE_BYTES / (64 * 1024));
        assert!(
            log.page(Slot::FIRST, log.decided()).is_empty(),
            "dropped rows are not served"
        );
    }

    #[test]
    fn remembers_recent_chains() {
        let mut log = empty();
        let mut chain = Chain::GENESIS;
        for offset in 0..CHAINS_MAX as u64 + 10 {
            chain = append(&mut log, chain, Slot(Slot::FIRST.0 + offset), 1, 1);
            log.decide_next();
        }
        assert_eq!(log.chain_at(log.decided()), Some(chain));
        assert_eq!(log.chain_at(log.decided().next()), None);
        assert_eq!(log.chain_at(Slot::FIRST), None);
        let oldest = Slot(log.decided().0 - CHAINS_MAX as u64 + 1);
        assert!(
            log.chain_at(oldest).is_some(),
            "the last one within the limit"
        );
        assert_eq!(log.chain_at(oldest.prev()), None, "the first one beyond it");
        let previous = log.chain_at(log.decided().prev()).unwrap();
        assert!(log.get(log.decided()).unwrap().follows(previous));
    }

    /// `count` rows of `weight` bytes each, decided and durable.
    fn decided(count: u64, weight: usize) -> Log {
        let mut log = empty();
        let mut chain = Chain::GENESIS;
        for offset in 0..count {
            let slot = Slot(Slot::FIRST.0 + offset);
            chain = append(&mut log, chain, slot, weight - ENTRY_OVERHEAD_BYTES, 1);
            log.decide_next();
        }
        log
    }

    fn apply(log: &mut Log, up_to: Slot) {
        log.take_applicable(PersistSeq(1), Slot(u64::MAX));
        log.mark_applied(up_to);
    }

    #[test]
    fn compacts_up_to_the_given_slot_only() {
        let mut log = decided(4, 200);
        let last = log.decided();
        apply(&mut log, last);
        log.compact(Slot::FIRST.next());
        let held: Vec<bool> = (0..4)
            .map(|offset| log.holds(Slot(Slot::FIRST.0 + offset)))
            .collect();
        assert_eq!(held, [false, false, true, true]);
        assert_eq!(log.compacted_to(), Slot::FIRST.next());
    }

    #[test]
    fn keeps_a_cache_that_is_exactly_full() {
        let mut log = decided((CACHE_BYTES_MAX / (64 * 1024)) as u64, 64 * 1024);
        let last = log.decided();
        apply(&mut log, last);
        assert!(log.holds(Slot::FIRST));
    }

    #[test]
    fn a_slow_state_machine_stops_the_log_by_slots_or_bytes() {
        let mut log = decided(APPLY_LAG_SLOTS_MAX, ENTRY_OVERHEAD_BYTES + 1);
        assert!(log.has_capacity(), "at the limit");
        let (chain, next) = (log.chain(), log.decided().next());
        append(&mut log, chain, next, 1, 1);
        log.decide_next();
        assert!(!log.has_capacity(), "one slot above the limit");
        apply(&mut log, Slot::FIRST);
        assert!(log.has_capacity());

        let large = 64 * 1024;
        let mut log = decided((APPLY_LAG_BYTES_MAX / large) as u64, large);
        assert!(log.has_capacity(), "at the limit");
        let (chain, next) = (log.chain(), log.decided().next());
        append(&mut log, chain, next, 1, 1);
        log.decide_next();
        assert!(!log.has_capacity(), "above the limit");
    }
}
