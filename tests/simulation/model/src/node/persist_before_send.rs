//! Compares each message that a node sends with its disk: D1, D2, I5, I6 and the ownership of
//! ballots (I19).

use paxos::message::{Accept, Accepted, Prepare, Promise};
use paxos::{Ballot, Message, NodeId, Slot};

use crate::node::Node;
use crate::violation::{Rule, Violation};

/// Adds a violation for everything that `message` promises and the disk does not hold.
pub fn check(node: &Node, id: NodeId, message: &Message, violations: &mut Vec<Violation>) {
    match message {
        Message::Prepare(Prepare { ballot, .. }) | Message::Accept(Accept { ballot, .. }) => {
            check_owner(node, id, *ballot, violations);
        }
        Message::Promise(promise) => check_promise(node, promise, violations),
        Message::Accepted(accepted) => check_accepted(node, accepted, violations),
        _ => {}
    }
}

/// Only its owner uses a ballot, and only after the promise of it is durable (D1).
fn check_owner(node: &Node, id: NodeId, ballot: Ballot, violations: &mut Vec<Violation>) {
    if ballot.node != id {
        let text = format!("{id} uses {ballot}, which it does not own");
        violations.push(Violation::new(Rule::OneValue, text));
    }
    if node.disk.promised < ballot {
        let text = format!("{ballot} is used before it is durable");
        violations.push(Violation::new(Rule::PersistBeforeSend, text));
    }
}

fn check_promise(node: &Node, promise: &Promise, violations: &mut Vec<Violation>) {
    if node.disk.promised < promise.ballot {
        let text = format!("{} is promised before it is durable", promise.ballot);
        violations.push(Violation::new(Rule::PersistBeforeSend, text));
    }
    for entry in &promise.entries {
        if node.disk.rows.get(&entry.slot) != Some(entry) {
            let text = format!("the row at {} is reported, but not durable", entry.slot);
            violations.push(Violation::new(Rule::PersistBeforeSend, text));
        }
    }
}

/// The durable promise must be exactly this ballot. If it is lower, a crash could undo the vote
/// (D2); if it is higher, the node breaks its promise to another candidate (I5).
fn check_accepted(node: &Node, accepted: &Accepted, violations: &mut Vec<Violation>) {
    let Accepted { ballot, up_to, .. } = *accepted;
    if node.disk.promised != ballot {
        let text = format!(
            "accepted at {ballot}, but {} is promised",
            node.disk.promised
        );
        violations.push(Violation::new(Rule::PersistBeforeSend, text));
    }
    let base = node.core.model_base().unwrap_or(Slot::FIRST);
    let decided = node.core.commit_index().0;
    let first = base.max(node.disk.compacted_to.next());
    for slot in (first.0..=up_to.0).map(Slot) {
        let row = node.disk.rows.get(&slot);
        let covered = row.is_some_and(|row| row.ballot == ballot || slot <= decided);
        if !covered {
            let text = format!("{slot} is accepted at {ballot} before it is durable");
            violations.push(Violation::new(Rule::PersistBeforeSend, text));
        }
    }
}
