//! A model of the durable data of one node: `log.db` and `state.db`, without bytes. It reports
//! requests that would violate I3, I16 or R4.

use std::collections::{BTreeMap, BTreeSet};

use paxos::{
    Ballot, Chain, Configuration, DiskSeq, Entry, EntryKind, NodeId, PersistOp, Restored, Seal,
    Slot, Timestamp,
};

use crate::violation::{Rule, Violation};

/// The state after a prefix of the log.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Applied {
    pub slot: Slot,
    pub chain: Chain,
    pub timestamp: Timestamp,
    /// The configuration that follows from the prefix.
    pub configuration: Configuration,
}

impl Applied {
    /// The state before the first entry.
    #[must_use]
    pub const fn nothing(genesis: Configuration) -> Self {
        Self {
            slot: Slot::GENESIS,
            chain: Chain::GENESIS,
            timestamp: Timestamp(0),
            configuration: genesis,
        }
    }

    /// Applies the next entry. Adds a violation if it does not continue the prefix (I9).
    pub fn apply(&mut self, entry: &Entry, violations: &mut Vec<Violation>) {
        if entry.slot != self.slot.next() || !entry.follows(self.chain) {
            let text = format!("{} is applied after {}", entry.slot, self.slot);
            violations.push(Violation::new(Rule::Applied, text));
        }
        self.slot = entry.slot;
        self.chain = entry.chain;
        self.timestamp = entry.timestamp;
        if entry.kind == EntryKind::Seal
            && let Some(seal) = Seal::decode(&entry.payload)
        {
            self.configuration = seal.configuration(entry.slot);
        }
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Disk {
    pub promised: Ballot,
    /// The last commit index that was marked on disk.
    pub decided: Slot,
    pub rows: BTreeMap<Slot, Entry>,
    /// Slots whose rows cannot be read.
    pub damaged: BTreeSet<Slot>,
    /// The log begins after this slot.
    pub compacted_to: Slot,
    /// The active epoch.
    pub configuration: Configuration,
    /// The number of transactions.
    pub disk_seq: DiskSeq,
    /// The highest transaction count seen in the votes of each other disk.
    pub witnessed: BTreeMap<NodeId, DiskSeq>,
    /// The durable part of `state.db`.
    pub state: Applied,
}

impl Disk {
    #[must_use]
    pub fn empty(genesis: Configuration) -> Self {
        Self {
            promised: Ballot::ZERO,
            decided: Slot::GENESIS,
            rows: BTreeMap::new(),
            damaged: BTreeSet::new(),
            compacted_to: Slot::GENESIS,
            configuration: genesis.clone(),
            disk_seq: DiskSeq(0),
            witnessed: BTreeMap::new(),
            state: Applied::nothing(genesis),
        }
    }

    /// Executes one request of the core as a transaction, even if it violates a rule. Adds the
    /// violations.
    pub fn commit(&mut self, ops: &[PersistOp], violations: &mut Vec<Violation>) {
        for op in ops {
            match op {
                PersistOp::Promise(ballot) => self.promise(*ballot, violations),
                PersistOp::Accept(entries) => {
                    for entry in entries {
                        self.write(entry, violations);
                    }
                }
                PersistOp::Decided { slot, chain } => self.mark(*slot, *chain, violations),
                PersistOp::Activate {
                    configuration,
                    chain,
                } => self.activate(configuration, *chain, violations),
                PersistOp::Compact { up_to } => self.compact(*up_to, violations),
                PersistOp::Witness { node, disk_seq } => {
                    self.witnessed.insert(*node, *disk_seq);
                }
            }
        }
        self.disk_seq.0 = self.disk_seq.0.saturating_add(1);
    }

    fn promise(&mut self, ballot: Ballot, violations: &mut Vec<Violation>) {
        if ballot < self.promised {
            let text = format!("the promise decreases from {} to {ballot}", self.promised);
            violations.push(Violation::new(Rule::Promise, text));
        }
        self.promised = ballot;
    }

    fn write(&mut self, entry: &Entry, violations: &mut Vec<Violation>) {
        self.promised = self.promised.max(entry.ballot);
        if entry.slot <= self.compacted_to {
            let text = format!("a row at {}, where the log is compacted", entry.slot);
            violations.push(Violation::new(Rule::Rows, text));
        }
        if let Some(old) = self.rows.get(&entry.slot) {
            if entry.slot <= self.decided && old.chain != entry.chain {
                let text = format!("decided {} is overwritten", entry.slot);
                violations.push(Violation::new(Rule::Rows, text));
            }
            if entry.ballot < old.ballot {
                let text = format!(
                    "the ballot of the row at {} decreases to {}",
                    entry.slot, entry.ballot
                );
                violations.push(Violation::new(Rule::Rows, text));
            }
        }
        self.damaged.remove(&entry.slot);
        self.rows.insert(entry.slot, entry.clone());
    }

    fn mark(&mut self, slot: Slot, chain: Chain, violations: &mut Vec<Violation>) {
        if !self.holds(slot, chain) {
            let text = format!("{slot} is marked as decided, but not on disk");
            violations.push(Violation::new(Rule::Rows, text));
        }
        self.decided = self.decided.max(slot);
    }

    fn activate(
        &mut self,
        configuration: &Configuration,
        chain: Chain,
        violations: &mut Vec<Violation>,
    ) {
        let start = configuration.start;
        let mut slots = self.compacted_to.max(self.state.slot).0.saturating_add(1)..=start.0;
        let whole = slots.all(|slot| self.rows.contains_key(&Slot(slot)));
        if !whole || !self.holds(start, chain) {
            let text = format!("{} begins, but the log is incomplete", configuration.epoch);
            violations.push(Violation::new(Rule::Epochs, text));
        }
        if configuration.epoch != self.configuration.epoch.next() {
            let text = format!(
                "{} is followed by {}",
                self.configuration.epoch, configuration.epoch
            );
            violations.push(Violation::new(Rule::Epochs, text));
        }
        self.configuration = configuration.clone();
        self.decided = self.decided.max(start);
        self.rows.retain(|slot, _| *slot <= start);
        self.damaged.retain(|slot| *slot <= start);
    }

    fn compact(&mut self, up_to: Slot, violations: &mut Vec<Violation>) {
        if up_to > self.state.slot {
            let text = format!("{up_to} is compacted before state.db holds it");
            violations.push(Violation::new(Rule::Rows, text));
        }
        let up_to = up_to.min(self.decided);
        self.compacted_to = self.compacted_to.max(up_to);
        self.rows.retain(|slot, _| *slot > up_to);
    }

    /// Replaces `state.db` by that of another node, and brings the log up to it, as
    /// `Wal::install_snapshot` does.
    pub fn install(&mut self, base: &Applied) {
        self.state = base.clone();
        self.decided = self.decided.max(base.slot);
        self.compacted_to = self.compacted_to.max(base.slot);
        self.rows.retain(|slot, _| *slot > base.slot);
        if base.configuration.epoch > self.configuration.epoch {
            self.configuration = base.configuration.clone();
            self.rows.clear();
        }
        self.disk_seq.0 = self.disk_seq.0.saturating_add(1);
    }

    /// Damages a row above the durable state. Returns whether there was one.
    pub fn damage(&mut self, slot: Slot) -> bool {
        let above = slot > self.state.slot;
        above && self.rows.remove(&slot).is_some() && self.damaged.insert(slot)
    }

    /// Whether the log up to `slot` has this chain, according to a row or to `state.db`.
    #[must_use]
    pub fn holds(&self, slot: Slot, chain: Chain) -> bool {
        let row = self.rows.get(&slot).map(|row| row.chain);
        let state = (self.state.slot == slot).then_some(self.state.chain);
        row.or(state) == Some(chain)
    }

    /// What a new process finds, after the driver has applied everything up to the commit index
    /// (D4). Adds a violation if a decided row is missing.
    pub fn restore(&mut self, violations: &mut Vec<Violation>) -> (Restored, Applied) {
        self.decided = self.decided.max(self.state.slot);
        let mut applied = self.state.clone();
        // The commit index ends before a damaged row.
        while applied.slot < self.decided && !self.damaged.contains(&applied.slot.next()) {
            let Some(row) = self.rows.get(&applied.slot.next()) else {
                let text = format!("{} is decided, but its row is missing", applied.slot.next());
                violations.push(Violation::new(Rule::Rows, text));
                break;
            };
            applied.apply(row, violations);
        }
        let undecided = self.rows.range(applied.slot.next()..);
        let restored = Restored {
            promised: self.promised,
            decided: applied.slot,
            chain: applied.chain,
            timestamp: applied.timestamp,
            undecided: undecided.map(|(_, row)| row.clone()).collect(),
            compacted_to: self.compacted_to,
            damaged: self.damaged.clone(),
            disk_seq: self.disk_seq,
            witnessed: self.witnessed.clone(),
        };
        (restored, applied)
    }
}
