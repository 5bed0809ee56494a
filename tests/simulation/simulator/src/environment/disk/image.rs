//! The durable content of a replica's `log.db`, and how a start recovers from it.
//!
//! The model follows the rules of the `wal` crate. Transactions are atomic. A checksum reveals a
//! damaged row, and the stored number of rows reveals a missing one. A damaged row is repaired
//! through the protocol; a missing or misplaced one puts the whole file into quarantine.

use std::collections::{BTreeMap, BTreeSet};

use paxos::limits::PAGE_BYTES;
use paxos::{Ballot, Configuration, DiskSeq, Entry, NodeId, PersistOp, Restored, Slot};

use crate::state::State;

/// Transactions that a start may commit before the node sends `Hello`.
const START_TRANSACTIONS_MAX: u64 = 2;

#[derive(Clone, Debug)]
pub struct Image {
    /// `None` until the disk is registered.
    pub node: Option<NodeId>,
    pub promised: Ballot,
    pub configuration: Configuration,
    /// The last commit index that was marked on disk. The real one may be higher.
    pub decided: Slot,
    /// Accepted and decided rows.
    pub rows: BTreeMap<Slot, Entry>,
    /// Rows whose checksum is wrong.
    pub damaged: BTreeSet<Slot>,
    /// The log begins after this slot.
    pub compacted_to: Slot,
    /// The number of transactions so far.
    pub disk_seq: DiskSeq,
    /// The highest transaction count seen in the votes of each other disk.
    pub witnessed: BTreeMap<NodeId, DiskSeq>,
    /// The slot of a snapshot whose installation has begun.
    pub incoming: Option<Slot>,
    /// The file must not be used: a row is missing or misplaced, or the log is behind its state.
    pub quarantined: bool,
}

impl Image {
    /// An empty log in a cluster with these first voters.
    #[must_use]
    pub const fn new(configuration: Configuration) -> Self {
        Self {
            node: None,
            promised: Ballot::ZERO,
            configuration,
            decided: Slot::GENESIS,
            rows: BTreeMap::new(),
            damaged: BTreeSet::new(),
            compacted_to: Slot::GENESIS,
            disk_seq: DiskSeq(0),
            witnessed: BTreeMap::new(),
            incoming: None,
            quarantined: false,
        }
    }

    /// Whether this log has seen a vote of `voter` with a transaction count that a restart from
    /// `count` cannot explain. Then the voter's disk was rolled back.
    #[must_use]
    pub fn has_seen(&self, voter: NodeId, count: DiskSeq) -> bool {
        let seen = self.witnessed.get(&voter);
        seen.is_some_and(|seen| seen.0 > count.0 + START_TRANSACTIONS_MAX)
    }

    /// Applies one change. The invariants have checked it before.
    pub fn write(&mut self, op: PersistOp) {
        match op {
            PersistOp::Promise(ballot) => self.promised = ballot,
            PersistOp::Accept(rows) => {
                for row in rows {
                    self.damaged.remove(&row.slot);
                    self.rows.insert(row.slot, row);
                }
            }
            // After a start with damaged rows the core may mark a lower slot than before. Decided
            // slots stay decided, so the higher mark is kept.
            PersistOp::Decided { slot, .. } => self.decided = self.decided.max(slot),
            PersistOp::Activate { configuration, .. } => self.activate(configuration),
            PersistOp::Compact { up_to } => self.compact(up_to),
            PersistOp::Witness { node, disk_seq } => {
                let seen = self.witnessed.entry(node).or_default();
                *seen = (*seen).max(disk_seq);
            }
        }
    }

    /// Begins an epoch in one transaction (R4).
    fn activate(&mut self, configuration: Configuration) {
        let start = configuration.start;
        self.decided = self.decided.max(start);
        self.rows.split_off(&start.next());
        self.damaged.split_off(&start.next());
        self.configuration = configuration;
    }

    fn compact(&mut self, up_to: Slot) {
        self.compacted_to = self.compacted_to.max(up_to);
        self.rows = self.rows.split_off(&self.compacted_to.next());
        self.damaged = self.damaged.split_off(&self.compacted_to.next());
    }

    /// Records that a snapshot is about to replace the state. If the process then dies, the next
    /// start recognises a state ahead of the log as an unfinished installation and not as a
    /// rolled-back log.
    pub fn announce(&mut self, snapshot: Slot) {
        self.incoming = Some(snapshot);
        self.disk_seq.0 += 1;
    }

    /// Makes the log follow an installed snapshot, in one transaction.
    pub fn install(&mut self, snapshot: &State) {
        if snapshot.configuration.epoch > self.configuration.epoch {
            self.rows.clear();
            self.damaged.clear();
            self.configuration = snapshot.configuration.clone();
        }
        self.decided = self.decided.max(snapshot.slot);
        self.compact(snapshot.slot);
        self.incoming = None;
        self.disk_seq.0 += 1;
    }

    /// Brings the log up to a state that is ahead of it. That happens if the process died while it
    /// installed a snapshot, or before an epoch's activation was durable. Without such a reason the
    /// log was rolled back, and goes into quarantine.
    pub fn reconcile(&mut self, state: &State) {
        let known = self.rows.contains_key(&state.slot) || state.slot <= self.compacted_to;
        if self.incoming == Some(state.slot) {
            self.install(state);
        } else if !known && state.slot > Slot::GENESIS {
            self.quarantined = true;
        } else if state.configuration.epoch > self.configuration.epoch {
            self.activate(state.configuration.clone());
            self.disk_seq.0 += 1;
        }
    }

    /// Compacts damaged rows that are applied; the state holds their effects. Returns their number.
    pub fn drop_damaged(&mut self, applied: Slot) -> usize {
        let below = self.damaged.range(..=applied);
        let (count, last) = (below.clone().count(), below.last().copied());
        if let Some(last) = last {
            self.compact(last);
            self.disk_seq.0 += 1;
        }
        count
    }

    /// The commit index after a start: the highest slot that is marked or applied, but never beyond
    /// the first damaged row (D4).
    #[must_use]
    pub fn commit_index(&self, applied: Slot) -> Slot {
        let decided = self.decided.max(applied);
        let damaged = self.damaged.first().map_or(decided, |slot| slot.prev());
        decided.min(damaged).max(applied)
    }

    /// What the core gets at a start. `state` must have been applied up to the commit index.
    #[must_use]
    pub fn restored(&self, state: &State) -> Restored {
        let above = state.slot.next();
        let intact = |(slot, _): &(&Slot, &Entry)| !self.damaged.contains(slot);
        let undecided = self.rows.range(above..).filter(intact);
        Restored {
            promised: self.promised,
            decided: state.slot,
            chain: state.chain,
            timestamp: state.timestamp,
            undecided: undecided.map(|(_, row)| row.clone()).collect(),
            compacted_to: self.compacted_to,
            damaged: self.damaged.range(above..).copied().collect(),
            disk_seq: self.disk_seq,
            witnessed: self.witnessed.clone(),
        }
    }

    /// The rows for `ServeRows`, as the real driver reads them: at most one page, and none behind a
    /// missing or damaged row.
    #[must_use]
    pub fn page(&self, from: Slot, up_to: Slot) -> Vec<Entry> {
        let mut entries = Vec::new();
        let mut bytes = 0;
        for slot in (from.0..=up_to.0).map(Slot) {
            let Some(row) = self
                .rows
                .get(&slot)
                .filter(|_| !self.damaged.contains(&slot))
            else {
                break;
            };
            bytes += row.weight_bytes();
            if !entries.is_empty() && bytes > PAGE_BYTES {
                break;
            }
            entries.push(row.clone());
        }
        entries
    }

    /// Whether a row is present and readable.
    #[must_use]
    pub fn holds(&self, slot: Slot) -> bool {
        self.rows.contains_key(&slot) && !self.damaged.contains(&slot)
    }
}

#[cfg(test)]
mod tests {
    use super::Image;
    use crate::state::State;
    use bytes::Bytes;
    use paxos::{
        Ballot, Chain, Configuration, Entry, EntryKind, Epoch, NodeId, PersistOp, Round, Slot,
        Timestamp,
    };

    fn rows(count: u64) -> Vec<Entry> {
        let ballot = Ballot {
            epoch: Epoch::FIRST,
            round: Round(1),
            node: NodeId(1),
        };
        let mut chain = Chain::GENESIS;
        let make = |number| {
            let slot = Slot(Slot::GENESIS.0 + number);
            let (kind, time) = (EntryKind::Batch, Timestamp(number));
            let entry = Entry::new(chain, slot, ballot, kind, time, Bytes::new());
            chain = entry.chain;
            entry
        };
        (1..=count).map(make).collect()
    }

    fn image(count: u64, decided: u64) -> (Image, State) {
        let first = Configuration::first([NodeId(1), NodeId(2), NodeId(3)].into());
        let mut image = Image::new(first.clone());
        image.write(PersistOp::Accept(rows(count)));
        image.decided = Slot(Slot::GENESIS.0 + decided);
        (image, State::new(first))
    }

    fn at(number: u64) -> Slot {
        Slot(Slot::GENESIS.0 + number)
    }

    /// A damaged row may have been a vote. So the core must learn which slots are damaged, and must
    /// not decide beyond the first of them.
    #[test]
    fn ends_the_commit_index_before_a_damaged_row() {
        let (mut image, mut state) = image(8, 5);
        image.damaged.extend([at(4), at(7)]);
        assert_eq!(image.commit_index(state.slot), at(3));
        for row in rows(3) {
            state.apply(&row);
        }
        let restored = image.restored(&state);
        assert_eq!(restored.decided, at(3));
        assert_eq!(restored.damaged, [at(4), at(7)].into());
        let kept: Vec<Slot> = restored.undecided.iter().map(|row| row.slot).collect();
        assert_eq!(kept, [at(5), at(6), at(8)]);
        image.write(PersistOp::Accept(rows(4)[3..].to_vec()));
        assert_eq!(
            image.damaged,
            [at(7)].into(),
            "a row that is written again is intact"
        );
    }

    #[test]
    fn compacts_damaged_rows_that_are_applied() {
        let (mut image, mut state) = image(8, 5);
        for row in rows(5) {
            state.apply(&row);
        }
        image.damaged.insert(at(2));
        assert_eq!(image.drop_damaged(state.slot), 1);
        assert_eq!(
            (image.compacted_to, image.commit_index(state.slot)),
            (at(2), at(5))
        );
        assert!(!image.holds(at(2)) && image.holds(at(3)));
    }

    /// The state is ahead of a log that has none of its rows, as after a crash between the two
    /// halves of an installation.
    #[test]
    fn completes_an_interrupted_snapshot_installation() {
        let (mut image, mut state) = image(3, 2);
        for row in rows(6) {
            state.apply(&row);
        }
        let promised = image.promised;
        image.announce(at(6));
        image.reconcile(&state);
        assert_eq!((image.compacted_to, image.decided), (at(6), at(6)));
        assert_eq!(
            image.promised, promised,
            "a snapshot never lowers a promise"
        );
        assert!(!image.quarantined);
    }

    #[test]
    fn quarantines_a_log_that_is_behind_its_state() {
        let (mut image, mut state) = image(3, 2);
        for row in rows(6) {
            state.apply(&row);
        }
        image.reconcile(&state);
        assert!(image.quarantined, "the log was rolled back");
    }

    #[test]
    fn deletes_rows_above_the_seal_on_activation() {
        let (mut image, _) = image(8, 3);
        let configuration = Configuration {
            epoch: Epoch(2),
            start: at(5),
            voters: [NodeId(1)].into(),
        };
        let chain = rows(5)[4].chain;
        image.write(PersistOp::Activate {
            configuration,
            chain,
        });
        assert_eq!(image.decided, at(5));
        assert!(image.holds(at(5)) && !image.holds(at(6)));
    }
}
