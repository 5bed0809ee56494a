//! Proposing a `Seal`, finding one in phase 1, and the compare-and-swap of `Reconfigure`.
//!
//! Labels such as R2 refer to `docs/consensus.md`.

use alloc::vec::Vec;
use bytes::Bytes;

use crate::ids::{Epoch, NodeId, Slot};
use crate::limits::VOTERS_MAX;
use crate::message::{Message, Prepare};
use crate::output::{Event, Output, PersistOp, Rejection};
use crate::testing::{
    Bench, accepted, after, ballot, entries, promise, rejected, seal, sent, slot, traced, written,
};
use crate::{Ballot, EntryKind, Input, ReadToken};

fn prepare(ballot: Ballot, from: u64) -> Message {
    let from = slot(from);
    Message::Prepare(Prepare { ballot, from })
}

/// A new `Seal` goes above all earlier proposals, and nothing is proposed after it (R2, R3).
#[test]
fn proposes_nothing_above_a_seal() {
    let mut bench = Bench::leader(3);
    bench.propose(1, 1);
    let decide = accepted(ballot(1, 1), 1);
    bench.receive(2, decide.clone());
    bench.receive(3, decide);
    bench.propose(2, 1);
    let out = bench.reconfigure(1, &[1, 2, 3, 4]);
    let placed = |o: &Output| matches!(o, Output::Proposed { slot: s, .. } if *s == slot(3));
    assert!(
        out.iter().any(placed),
        "the Seal is above all proposals: {out:?}"
    );
    assert!(traced(&out, Event::Sealing(slot(3))));
    let unsettled = Some(Rejection::Unsettled);
    assert_eq!(rejected(&bench.propose(3, 1)), unsettled);
    assert_eq!(
        rejected(&bench.reconfigure(1, &[1, 2])),
        unsettled,
        "only one change at a time"
    );
    assert!(bench.core.status().unsettled);
}

/// Otherwise two operators could each change the voters based on an outdated list.
#[test]
fn rejects_changes_that_expect_another_epoch() {
    let mut bench = Bench::leader(3);
    let changed = Rejection::EpochChanged {
        epoch: Epoch::FIRST,
    };
    for expected in [0, 2] {
        let out = bench.reconfigure(expected, &[1, 2]);
        assert_eq!(rejected(&out), Some(changed), "{expected}");
    }
    let many: Vec<u64> = (1..=VOTERS_MAX as u64 + 1).collect();
    for voters in [&[][..], &[1, 2, 3], &many] {
        let out = bench.reconfigure(1, voters);
        assert_eq!(rejected(&out), Some(Rejection::BadVoters), "{voters:?}");
    }
    assert_eq!(rejected(&bench.reconfigure(1, &many[..VOTERS_MAX])), None);
    let mut follower = Bench::new(3);
    let elsewhere = Rejection::NotLeader { leader: None };
    assert_eq!(rejected(&follower.reconfigure(1, &[1, 2])), Some(elsewhere));
}

#[test]
fn rejects_changes_until_selected_rows_are_decided() {
    let mut bench = Bench::new(3);
    bench.receive(2, prepare(ballot(1, 2), 1));
    bench.campaign(&[2, 3]);
    bench.receive(3, promise(ballot(2, 1), entries(ballot(1, 2), 1, 0)));
    let out = bench.reconfigure(1, &[1, 2]);
    assert_eq!(rejected(&out), Some(Rejection::Unsettled));
    bench.persisted();
    bench.receive(2, accepted(ballot(2, 1), 1));
    assert_eq!(rejected(&bench.reconfigure(1, &[1, 2])), None);
}

/// A new leader that finds a `Seal` in phase 1 proposes nothing above it (R3).
#[test]
fn drops_reported_rows_above_a_selected_seal() {
    let (mut bench, old) = (Bench::new(3), ballot(1, 2));
    bench.receive(2, prepare(old, 1));
    bench.campaign(&[2, 3]);
    let mut reported = entries(old, 1, 0);
    reported.push(seal(&reported, old, 2, 2, &[1, 2, 3, 4]));
    let above = after(&reported, old, EntryKind::Batch, Bytes::from_static(b"x"));
    reported.push(above);
    let out = bench.receive(3, promise(ballot(2, 1), reported));
    let again = |(_, message): &(u64, Message)| match message {
        Message::Accept(accept) => accept.entries.iter().map(|e| e.slot).collect(),
        _ => Vec::new(),
    };
    let slots: Vec<Vec<Slot>> = sent(&out).iter().map(again).collect();
    let expected = Vec::from([slot(1), slot(2)]);
    assert!(
        !slots.is_empty() && slots.iter().all(|s| *s == expected),
        "{slots:?}"
    );
    assert!(traced(&out, Event::Sealing(slot(2))));
    assert_eq!(rejected(&bench.propose(1, 1)), Some(Rejection::Unsettled));
    let token = ReadToken(1);
    let reason = Rejection::Unsettled;
    let read = bench.step(Input::Read { token });
    assert_eq!(read, [Output::ReadRejected { token, reason }]);
}

/// The starter leads the next epoch. The voter with the most rows has the fewest to fetch first.
#[test]
fn names_the_most_advanced_new_voter_as_starter() {
    let mut bench = Bench::leader(3);
    bench.propose(1, 1);
    bench.propose(2, 1);
    bench.receive(2, accepted(ballot(1, 1), 1));
    bench.receive(3, accepted(ballot(1, 1), 2));
    let out = bench.reconfigure(1, &[2, 3]);
    let seal = written(&out).iter().find_map(|op| match op {
        PersistOp::Accept(rows) => rows.last().and_then(|e| crate::Seal::decode(&e.payload)),
        _ => None,
    });
    assert_eq!(seal.map(|seal| seal.starter), Some(NodeId(3)));
}
