//! Messages of an epoch that is not active yet.

use alloc::vec::Vec;

use bytes::Bytes;

use crate::ids::{Ballot, DiskSeq, Epoch, Slot};
use crate::limits::EARLY_MESSAGES_MAX;
use crate::message::{Accept, Message, Ping};
use crate::output::{Output, PersistOp};
use crate::testing::{Bench, accept, after, ballot, ballot_of, entries, seal, sent, slot, written};
use crate::{Entry, EntryKind};

/// The lowest ballot of epoch 2. It belongs to r3, the *starter*, which leads without phase 1.
fn starts() -> Ballot {
    ballot_of(2, 0, 3)
}

/// Returns a follower that has just decided the `Seal` of epoch 1 in slot 2, and the starter's log.
/// The follower's activation of epoch 2 is not durable yet.
fn activating(count: usize) -> (Bench, Vec<Entry>) {
    let (mut bench, b) = (Bench::new(3), ballot(1, 2));
    let mut log = entries(b, 1, 0);
    log.push(seal(&log, b, 2, 3, &[1, 2, 3]));
    bench.receive(2, accept(b, &log, 0));
    bench.receive(2, accept(b, &[], 2));
    log.push(after(&log, starts(), EntryKind::Ready, Bytes::new()));
    for _ in 1..count {
        log.push(after(&log, starts(), EntryKind::Batch, Bytes::new()));
    }
    (bench, log)
}

/// An `Accept` of the starter.
fn of_starter(rows: &[Entry], decided: u64) -> Message {
    Message::Accept(Accept {
        ballot: starts(),
        base: slot(3),
        first: rows.first().map_or_else(|| slot(3), |row| row.slot),
        entries: rows.to_vec(),
        decided: slot(decided),
    })
}

fn accepted_slots(outputs: &[Output]) -> Vec<Slot> {
    let rows = |op| match op {
        PersistOp::Accept(rows) => rows,
        _ => Vec::new(),
    };
    let rows = written(outputs).into_iter().flat_map(rows);
    rows.map(|row| row.slot).collect()
}

/// Also checks the limit on the number of kept messages.
#[test]
fn accepts_early_rows_in_order_after_activation() {
    let (mut bench, log) = activating(EARLY_MESSAGES_MAX + 2);
    for row in &log[2..] {
        let early = of_starter(core::slice::from_ref(row), 2);
        assert!(bench.receive(3, early).is_empty(), "{}", row.slot);
    }
    let kept: Vec<Slot> = (0..EARLY_MESSAGES_MAX as u64)
        .map(|n| slot(3 + n))
        .collect();
    assert_eq!(accepted_slots(&bench.persisted()), kept);
    let votes = sent(&bench.persisted());
    let last = votes.last().expect("the node votes");
    assert!(
        matches!(last, (3, Message::Accepted(vote)) if Some(&vote.up_to) == kept.last()),
        "{last:?}"
    );
}

/// Neither kind is buffered: a `Ping` is repeated soon, and an ended epoch needs no late answer.
#[test]
fn keeps_neither_heartbeats_nor_messages_of_the_ended_epoch() {
    let (mut bench, _) = activating(1);
    let ping = Message::Ping(Ping {
        epoch: Epoch(2),
        round: 1,
        decided: Slot::GENESIS,
        disk_seq: DiskSeq(0),
        calm: false,
    });
    bench.receive(2, ping);
    bench.receive(2, accept(ballot(1, 2), &[], 2));
    let answers = bench.persisted().into_iter().filter(|output| {
        let is_answer =
            |message: &Message| matches!(message, Message::Pong(_) | Message::EpochEnded(_));
        matches!(output, Output::Send { message, .. } if is_answer(message))
    });
    assert_eq!(answers.count(), 0);
}

#[test]
fn drops_early_messages_above_a_further_seal() {
    let (mut bench, mut log) = activating(1);
    log.push(seal(&log, starts(), 3, 3, &[1, 3]));
    log.push(after(&log, starts(), EntryKind::Batch, Bytes::new()));
    bench.receive(3, of_starter(&log[2..4], 4));
    bench.receive(3, of_starter(&log[4..], 4));
    let out = bench.persisted();
    assert_eq!(accepted_slots(&out), [slot(3), slot(4)]);
    assert_eq!(bench.core.configuration().epoch, Epoch(3));
}

/// This holds even if a leader reports a higher commit index (invariant I12 in
/// `docs/consensus.md`).
#[test]
fn decides_nothing_above_a_seal() {
    let (mut bench, b) = (Bench::new(3), ballot(1, 2));
    let mut log = entries(b, 1, 0);
    log.push(seal(&log, b, 2, 3, &[1, 2, 3]));
    log.push(after(&log, b, EntryKind::Batch, Bytes::new()));
    bench.receive(2, accept(b, &log, 3));
    assert_eq!(bench.core.status().decided, slot(2));
}
