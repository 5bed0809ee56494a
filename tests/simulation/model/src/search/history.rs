//! The part of the history that the rules need: the decided value of each slot, what was
//! acknowledged, and what was read.

use std::collections::BTreeSet;

use paxos::{Chain, Entry, EntryKind, Epoch, NodeId, Seal, Slot};

use crate::violation::{Rule, Violation};

/// The value of a slot, without its ballot.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Value {
    pub slot: Slot,
    pub kind: EntryKind,
    /// The chain up to the slot. Two values of a slot are equal if and only if their chains are.
    pub chain: Chain,
    /// The next voters, if the value is a `Seal`.
    pub voters: Option<BTreeSet<NodeId>>,
}

impl Value {
    #[must_use]
    pub fn of(entry: &Entry) -> Self {
        let seal = (entry.kind == EntryKind::Seal).then(|| Seal::decode(&entry.payload));
        Self {
            slot: entry.slot,
            kind: entry.kind,
            chain: entry.chain,
            voters: seal.flatten().map(|seal| seal.voters),
        }
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct History {
    /// The decided values, beginning at the first slot.
    pub decided: Vec<Value>,
    /// The highest slot that any node has applied. Its command may have been acknowledged.
    pub acknowledged: Slot,
    /// For each read, the value of `acknowledged` when it arrived.
    pub reads: Vec<Slot>,
    /// Whether any read was answered.
    pub answered: bool,
}

impl Default for History {
    fn default() -> Self {
        Self {
            decided: Vec::new(),
            acknowledged: Slot::GENESIS,
            reads: Vec::new(),
            answered: false,
        }
    }
}

impl History {
    /// A node has decided a value, whose row belongs to `epoch`.
    pub fn decide(&mut self, value: &Value, epoch: Epoch, violations: &mut Vec<Violation>) {
        let index = value.slot.distance_above(Slot::FIRST);
        let index = usize::try_from(index).unwrap_or(usize::MAX);
        if let Some(known) = self.decided.get(index) {
            if known.chain != value.chain {
                let text = format!("{} is decided with two values", value.slot);
                violations.push(Violation::new(Rule::Agreement, text));
            }
        } else if index == self.decided.len() {
            self.decided.push(value.clone());
        } else {
            let text = format!("{} is decided before a lower slot", value.slot);
            violations.push(Violation::new(Rule::Agreement, text));
        }
        let belongs = self.epoch_of(index);
        if epoch != belongs {
            let text = format!(
                "{} belongs to {belongs}, but was decided in {epoch}",
                value.slot
            );
            violations.push(Violation::new(Rule::Epochs, text));
        }
        let first = index > 0 && self.seals(index) > self.seals(index.saturating_sub(1));
        if first != (value.kind == EntryKind::Ready) {
            let text = format!("{} holds {:?}", value.slot, value.kind);
            violations.push(Violation::new(Rule::Epochs, text));
        }
    }

    /// The number of `Seal`s among the first `count` values.
    fn seals(&self, count: usize) -> u64 {
        let seals = self.decided.iter().take(count);
        let seals = seals.filter(|value| value.kind == EntryKind::Seal);
        u64::try_from(seals.count()).unwrap_or(u64::MAX)
    }

    /// The epoch of a decided slot, by its index.
    fn epoch_of(&self, index: usize) -> Epoch {
        Epoch(Epoch::FIRST.0.saturating_add(self.seals(index)))
    }

    /// Each decided value, and the voters of its epoch.
    pub fn with_voters<'a>(
        &'a self,
        genesis: &'a BTreeSet<NodeId>,
    ) -> impl Iterator<Item = (&'a Value, &'a BTreeSet<NodeId>)> {
        let mut voters = genesis;
        self.decided.iter().map(move |value| {
            let of = voters;
            if let Some(next) = &value.voters {
                voters = next;
            }
            (value, of)
        })
    }

    /// Records a new read, and returns its number.
    pub fn begin_read(&mut self) -> u64 {
        self.reads.push(self.acknowledged);
        u64::try_from(self.reads.len()).unwrap_or(u64::MAX)
    }

    /// A read is answered with the state after `slot` (I15).
    pub fn answer(&mut self, number: u64, slot: Slot, violations: &mut Vec<Violation>) {
        self.answered = true;
        let index = usize::try_from(number.saturating_sub(1)).unwrap_or(usize::MAX);
        let floor = self.reads.get(index).copied().unwrap_or(Slot::GENESIS);
        if slot < floor {
            let text = format!("a read that began at {floor} is answered from {slot}");
            violations.push(Violation::new(Rule::Reads, text));
        }
    }
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;
    use paxos::{Ballot, Chain, Entry, EntryKind, Epoch, NodeId, Round, Slot, Timestamp};

    use super::{History, Value};
    use crate::violation::Rule;

    fn value(slot: u64, kind: EntryKind, name: u8) -> Value {
        let ballot = Ballot {
            epoch: Epoch(1),
            round: Round(1),
            node: NodeId(1),
        };
        let payload = Bytes::copy_from_slice(&[name]);
        let time = Timestamp(slot);
        let entry = Entry::new(Chain::GENESIS, Slot(slot), ballot, kind, time, payload);
        Value::of(&entry)
    }

    fn rules(
        action: impl FnOnce(&mut History, &mut Vec<crate::violation::Violation>),
    ) -> Vec<Rule> {
        let (mut history, mut violations) = (History::default(), Vec::new());
        history.decide(&value(1024, EntryKind::Batch, 1), Epoch(1), &mut violations);
        assert!(violations.is_empty());
        action(&mut history, &mut violations);
        violations.iter().map(|violation| violation.rule).collect()
    }

    #[test]
    fn detects_two_values_in_a_slot() {
        let found = rules(|history, violations| {
            history.decide(&value(1024, EntryKind::Batch, 2), Epoch(1), violations);
        });
        assert_eq!(found, [Rule::Agreement]);
    }

    #[test]
    fn detects_a_slot_of_another_epoch() {
        let found = rules(|history, violations| {
            history.decide(&value(1025, EntryKind::Seal, 2), Epoch(1), violations);
            history.decide(&value(1026, EntryKind::Ready, 2), Epoch(1), violations);
        });
        assert_eq!(found, [Rule::Epochs]);
        let found = rules(|history, violations| {
            history.decide(&value(1025, EntryKind::Seal, 2), Epoch(1), violations);
            history.decide(&value(1026, EntryKind::Batch, 2), Epoch(2), violations);
        });
        assert_eq!(found, [Rule::Epochs], "an epoch begins with Ready");
    }

    #[test]
    fn detects_a_stale_read() {
        let found = rules(|history, violations| {
            history.acknowledged = Slot(1024);
            let number = history.begin_read();
            history.answer(number, Slot(1023), violations);
        });
        assert_eq!(found, [Rule::Reads]);
    }
}
