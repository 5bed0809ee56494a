//! Rules that no script may break: one value per decided slot, and no message before the disk has
//! what it promises.
//!
//! In: what the cores decide, send and apply. Out: an error that names the rule and fails the
//! script, even with `UPDATE=1`.
//! Invariants: D1, D2, D5, I1. Tests: below

use std::collections::BTreeMap;

use anyhow::{Result, ensure};
use paxos::{Chain, Entry, Message, NodeId, Slot};

use crate::disk::Disk;

/// The decided chains so far, each with the first node that reported it.
#[derive(Debug, Default)]
pub(crate) struct Oracle {
    decided: BTreeMap<Slot, (Chain, NodeId)>,
    /// Set after `rewrite`, which makes logs differ on purpose.
    pub(crate) tampered: bool,
}

impl Oracle {
    /// Checks a new commit index.
    pub(crate) fn check_decided(&mut self, node: NodeId, slot: Slot, chain: Chain) -> Result<()> {
        let (first, other) = *self.decided.entry(slot).or_insert((chain, node));
        ensure!(
            self.tampered || first == chain,
            "{node} and {other} have decided different prefixes at {slot} (I1)"
        );
        Ok(())
    }

    /// Checks a message that leaves a node.
    pub(crate) fn check_sent(&self, disk: &Disk, message: &Message) -> Result<()> {
        match message {
            Message::Prepare(prepare) => {
                ensure!(
                    disk.promised >= prepare.ballot,
                    "Prepare was sent before its own promise was durable (D1)"
                );
            }
            Message::Promise(promise) => {
                ensure!(
                    disk.promised >= promise.ballot,
                    "Promise was sent before it was durable (D1)"
                );
            }
            Message::Accepted(accepted) => {
                let there =
                    disk.rows.contains_key(&accepted.up_to) || disk.state.applied >= accepted.up_to;
                ensure!(
                    there && disk.promised >= accepted.ballot,
                    "Accepted was sent before its row and promise were durable (D2)"
                );
            }
            _ => {}
        }
        Ok(())
    }

    /// Checks rows that a core passes to its state machine.
    pub(crate) fn check_applicable(&self, disk: &Disk, rows: &[Entry]) -> Result<()> {
        for row in rows {
            let stored = disk.rows.get(&row.slot);
            ensure!(
                stored.is_some_and(|stored| stored.chain == row.chain),
                "{} was applied before it was durable here (D5)",
                row.slot
            );
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::Oracle;
    use crate::disk::Disk;
    use paxos::message::{Accepted, Message, Prepare};
    use paxos::{Ballot, Chain, DiskSeq, Entry, EntryKind, Epoch, NodeId, Round, Slot, Timestamp};

    const BALLOT: Ballot = Ballot {
        epoch: Epoch(1),
        round: Round(1),
        node: NodeId(1),
    };

    #[test]
    fn detects_two_values_in_one_slot() {
        let mut oracle = Oracle::default();
        let (one, other) = (Chain([1; 32]), Chain([2; 32]));
        oracle
            .check_decided(NodeId(1), Slot(1024), one)
            .expect("the first");
        oracle
            .check_decided(NodeId(3), Slot(1024), one)
            .expect("the same");
        oracle
            .check_decided(NodeId(2), Slot(1024), other)
            .expect_err("another");
    }

    #[test]
    fn detects_messages_and_rows_that_are_not_durable() {
        let (disk, oracle) = (Disk::new(&[NodeId(1)].into()), Oracle::default());
        let accepted = Message::Accepted(Accepted {
            ballot: Ballot::ZERO,
            up_to: Slot(1024),
            disk_seq: DiskSeq(0),
        });
        oracle.check_sent(&disk, &accepted).expect_err("D2");
        let prepare = Message::Prepare(Prepare {
            ballot: BALLOT,
            from: Slot(1024),
        });
        oracle.check_sent(&disk, &prepare).expect_err("D1");
        let (kind, payload) = (EntryKind::Noop, bytes::Bytes::new());
        let (slot, time) = (Slot(1024), Timestamp(1));
        let row = Entry::new(Chain::GENESIS, slot, BALLOT, kind, time, payload);
        oracle.check_applicable(&disk, &[row]).expect_err("D5");
    }
}
