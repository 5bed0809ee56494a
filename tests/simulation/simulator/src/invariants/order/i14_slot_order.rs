//! I14: within a ballot an acceptor accepts rows in slot order, beginning at the ballot's base
//! (R1). So the log never has a hole, and none must be filled.
//!
//! Lamport, *The Part-Time Parliament* (1998), section 3.1, fills holes with "olive days". Haridi
//! et al., *Sequence Paxos* (2023), and Ongaro, Ousterhout, *Raft* (ATC 2014), rule them out as
//! well.

use std::collections::BTreeMap;

use paxos::message::Accept;
use paxos::{Ballot, Entry, EntryKind, Slot};

use crate::environment::disk::Image;
use crate::invariants::Identity;
use crate::invariants::agreement::Agreement;
use crate::violation::{Verdict, ensure};

const NAME: &str = "I14";

/// The base of each ballot.
#[derive(Clone, Debug, Default)]
pub struct SlotOrder {
    bases: BTreeMap<Ballot, Slot>,
}

impl SlotOrder {
    /// A leader sends rows, or only its commit index.
    pub fn on_accept(&mut self, accept: &Accept) -> Verdict {
        let (ballot, announced) = (accept.ballot, accept.base);
        let base = *self.bases.entry(ballot).or_insert(announced);
        ensure!(
            NAME,
            base == announced,
            "{ballot} has the bases {base} and {announced}"
        );
        ensure!(
            NAME,
            accept.first >= base,
            "{ballot} sends {}, below its base {base}",
            accept.first
        );
        Ok(())
    }

    /// The first slot of a ballot, if its leader has sent anything.
    #[must_use]
    pub fn base(&self, ballot: Ballot) -> Option<Slot> {
        self.bases.get(&ballot).copied()
    }

    /// A row is about to become durable. The slot below it must be of the same ballot, decided, or
    /// below the ballot's base.
    pub fn on_row(
        &self,
        identity: Identity,
        image: &Image,
        row: &Entry,
        agreement: &Agreement,
    ) -> Verdict {
        let (slot, ballot) = (row.slot, row.ballot);
        let below = slot.prev();
        let Some(base) = self.base(ballot) else {
            return Ok(());
        };
        let first = below < base || below <= Slot::GENESIS;
        let decided = || agreement.settled(below).is_some() || agreement.settled(slot).is_some();
        let same = || {
            image
                .rows
                .get(&below)
                .is_some_and(|held| held.ballot == ballot)
        };
        ensure!(
            NAME,
            first || same() || decided(),
            "{} accepts {slot} at {ballot} without {below}",
            identity.id
        );
        Ok(())
    }

    /// A leader would fill a hole with a no-op, so none may ever be applied.
    pub fn on_applied(&self, entry: &Entry) -> Verdict {
        ensure!(
            NAME,
            entry.kind != EntryKind::Noop,
            "a no-op fills a hole at {}",
            entry.slot
        );
        Ok(())
    }

    /// A new leader has dropped reported rows. `hole`: no acceptor has reported
    /// the slot `from`.
    pub fn on_suffix_dropped(&self, identity: Identity, from: Slot, hole: bool) -> Verdict {
        ensure!(
            NAME,
            !hole,
            "{} received rows above {from}, but not {from} itself",
            identity.id
        );
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::SlotOrder;
    use crate::invariants::agreement::Agreement;
    use crate::invariants::testing::{at, ballot, entries, identity, image, violation};
    use paxos::message::Accept;

    fn accept(base: u64, first: u64) -> Accept {
        let (base, first, decided) = (at(base), at(first), at(0));
        Accept {
            ballot: ballot(1, 1),
            base,
            first,
            entries: Vec::new(),
            decided,
        }
    }

    #[test]
    fn detects_a_row_accepted_above_a_gap() {
        let (mut order, mut agreement) = (SlotOrder::default(), Agreement::default());
        order.on_accept(&accept(2, 2)).expect("the first base");
        let rows = entries(ballot(1, 1), 4, b'a');
        let held = image(ballot(1, 1), &rows[..2]);
        let row = |order: &SlotOrder, agreement: &Agreement, index: usize| {
            violation(order.on_row(identity(2), &held, &rows[index], agreement))
        };
        assert_eq!(row(&order, &agreement, 1), None, "at the ballot's base");
        assert_eq!(
            row(&order, &agreement, 2),
            None,
            "above a row of the same ballot"
        );
        assert_eq!(row(&order, &agreement, 3), Some("I14"), "above a gap");
        agreement.on_decided(at(3), rows[2].chain).expect("once");
        assert_eq!(row(&order, &agreement, 3), None, "above a decided slot");
    }

    #[test]
    fn detects_a_second_base_and_rows_below_it() {
        let mut order = SlotOrder::default();
        assert_eq!(order.on_accept(&accept(2, 3)), Ok(()));
        assert_eq!(violation(order.on_accept(&accept(3, 3))), Some("I14"));
        assert_eq!(violation(order.on_accept(&accept(2, 1))), Some("I14"));
        assert_eq!(
            violation(order.on_suffix_dropped(identity(1), at(2), true)),
            Some("I14")
        );
    }
}
