//! I16: compacted ≤ durable state ≤ applied ≤ decided, and none of them decreases while a process
//! runs. A slot that is marked as decided on disk is on that disk.
//!
//! Van Renesse, Altinbüken, *Paxos Made Moderately Complex* (2015), section 4, have the same
//! watermarks (`slot_out`, garbage collection). See also rule D4.

use paxos::{PersistOp, Slot};

use crate::environment::disk::Image;
use crate::invariants::agreement::Agreement;
use crate::invariants::{ByNode, Identity};
use crate::violation::{Verdict, ensure};

const NAME: &str = "I16";

#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Watermarks {
    /// The log begins after this slot.
    pub compacted: Slot,
    /// A power loss keeps the state up to this slot.
    pub stored: Slot,
    pub applied: Slot,
    /// The commit index.
    pub decided: Slot,
}

/// The last watermarks of each process.
#[derive(Clone, Debug, Default)]
pub struct WatermarkOrder {
    last: ByNode<Watermarks>,
    /// The commit index that each process last marked on its disk.
    marked: ByNode<Slot>,
}

impl WatermarkOrder {
    pub fn on_start(&mut self, identity: Identity, watermarks: Watermarks) -> Verdict {
        *self.last.of(identity) = watermarks;
        *self.marked.of(identity) = Slot::GENESIS;
        self.on_step(identity, watermarks)
    }

    pub fn on_step(&mut self, identity: Identity, now: Watermarks) -> Verdict {
        let last = self.last.of(identity);
        let ordered =
            now.compacted <= now.stored && now.stored <= now.applied && now.applied <= now.decided;
        ensure!(NAME, ordered, "{}: out of order: {now:?}", identity.id);
        let risen = now.compacted >= last.compacted
            && now.stored >= last.stored
            && now.applied >= last.applied
            && now.decided >= last.decided;
        ensure!(
            NAME,
            risen,
            "{}: decreased: {now:?} after {last:?}",
            identity.id
        );
        *last = now;
        Ok(())
    }

    /// A disk is about to make a change durable. A power loss would keep the state up to `stored`.
    pub fn on_op(
        &mut self,
        identity: Identity,
        image: &Image,
        op: &PersistOp,
        stored: Slot,
        agreement: &Agreement,
    ) -> Verdict {
        match op {
            PersistOp::Decided { slot, chain } => {
                let marked = std::mem::replace(self.marked.of(identity), *slot);
                ensure!(
                    NAME,
                    *slot >= marked,
                    "{}: the decided mark decreases to {slot}",
                    identity.id
                );
                let row = image.rows.get(slot);
                let there = *slot <= image.compacted_to
                    || row.is_some_and(|row| row.chain == *chain && image.holds(*slot));
                ensure!(
                    NAME,
                    there,
                    "{}: {slot} is marked as decided, but not on disk",
                    identity.id
                );
            }
            PersistOp::Activate { configuration, .. } => {
                let start = configuration.start;
                let there = start <= image.compacted_to || image.holds(start);
                ensure!(
                    NAME,
                    there,
                    "{}: an epoch starts after {start}, which is not on disk",
                    identity.id
                );
            }
            PersistOp::Compact { up_to } => {
                ensure!(
                    NAME,
                    *up_to <= stored,
                    "{}: rows up to {up_to} are deleted, but the state is durable up to {stored}",
                    identity.id
                );
            }
            PersistOp::Accept(rows) => {
                for row in rows.iter().filter(|row| row.slot <= image.decided) {
                    let decided = agreement.settled(row.slot);
                    let same = decided == Some(row.chain);
                    ensure!(
                        NAME,
                        same,
                        "{}: decided {} is overwritten",
                        identity.id,
                        row.slot
                    );
                }
            }
            PersistOp::Promise(_) | PersistOp::Witness { .. } => {}
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::{WatermarkOrder, Watermarks};
    use crate::invariants::agreement::Agreement;
    use crate::invariants::testing::{at, ballot, entries, identity, image, violation};
    use paxos::PersistOp;

    fn watermarks(compacted: u64, stored: u64, applied: u64, decided: u64) -> Watermarks {
        let (compacted, stored) = (at(compacted), at(stored));
        Watermarks {
            compacted,
            stored,
            applied: at(applied),
            decided: at(decided),
        }
    }

    #[test]
    fn detects_watermarks_that_are_out_of_order_or_decrease() {
        let mut order = WatermarkOrder::default();
        assert_eq!(order.on_start(identity(1), watermarks(1, 2, 5, 9)), Ok(()));
        assert_eq!(order.on_step(identity(1), watermarks(1, 2, 6, 9)), Ok(()));
        assert_eq!(
            violation(order.on_step(identity(1), watermarks(1, 2, 5, 9))),
            Some("I16")
        );
        assert_eq!(
            order.on_start(identity(1), watermarks(1, 2, 2, 2)),
            Ok(()),
            "a restart"
        );
        assert_eq!(
            violation(order.on_step(identity(1), watermarks(3, 2, 2, 2))),
            Some("I16")
        );
        assert_eq!(
            violation(order.on_step(identity(1), watermarks(1, 2, 4, 3))),
            Some("I16")
        );
    }

    #[test]
    fn detects_missing_and_overwritten_decided_rows() {
        let (mut order, mut agreement) = (WatermarkOrder::default(), Agreement::default());
        let rows = entries(ballot(1, 1), 3, b'a');
        let mut held = image(ballot(1, 1), &rows[..2]);
        let mut op = |held: &_, agreement: &_, op| {
            violation(order.on_op(identity(1), held, &op, at(1), agreement))
        };
        let mark = |number: usize| {
            let row = &rows[number - 1];
            PersistOp::Decided {
                slot: row.slot,
                chain: row.chain,
            }
        };
        assert_eq!(op(&held, &agreement, mark(2)), None);
        assert_eq!(
            op(&held, &agreement, mark(3)),
            Some("I16"),
            "the row is missing"
        );
        held.decided = at(2);
        assert_eq!(
            op(&held, &agreement, mark(1)),
            Some("I16"),
            "the mark decreases"
        );
        agreement.on_decided(at(2), rows[1].chain).expect("once");
        let write = |name| PersistOp::Accept(entries(ballot(2, 2), 2, name)[1..].to_vec());
        assert_eq!(op(&held, &agreement, write(b'a')), None, "the same value");
        assert_eq!(op(&held, &agreement, write(b'b')), Some("I16"));
        let compact = |number| PersistOp::Compact { up_to: at(number) };
        assert_eq!(op(&held, &agreement, compact(1)), None);
        assert_eq!(
            op(&held, &agreement, compact(2)),
            Some("I16"),
            "the state is not durable"
        );
    }
}
