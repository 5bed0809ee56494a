//! From which peers decided rows are requested, and when.

use alloc::vec::Vec;

use bytes::Bytes;

use crate::entry::{Chain, EntryKind};
use crate::ids::{Epoch, Slot};
use crate::input::Input;
use crate::limits::{APPLY_LAG_SLOTS_MAX, CATCH_UP_RETRY_MS};
use crate::message::{Message, Pong, Rows};
use crate::output::{Output, PersistOp};
use crate::testing::{Bench, accept, ballot, entries, rows, sent, slot, written};
use crate::{Entry, Restored, RoleName};

/// Above all slots of these tests.
const FAR: u64 = 100_000;

/// Runs rounds in which r2 is ahead and r3 is not. Returns the receivers and times of all requests.
fn requests_in(bench: &mut Bench, rounds: u64) -> Vec<(u64, u64)> {
    let mut all = Vec::new();
    for _ in 0..rounds {
        let chain = bench.core.status().chain;
        let decided = bench.core.status().decided;
        let out = bench.round_with(&[2, 3], |peer, pong| Pong {
            decided: if peer == 2 { slot(FAR) } else { decided },
            chain: if peer == 2 { Chain([9; 32]) } else { chain },
            happy: true,
            ..pong
        });
        all.extend(requests_to(&out).into_iter().map(|to| (to, bench.now.0)));
    }
    all
}

fn requests_to(outputs: &[Output]) -> Vec<u64> {
    let asks = |(to, message): (u64, Message)| matches!(message, Message::CatchUp(_)).then_some(to);
    sent(outputs).into_iter().filter_map(asks).collect()
}

#[test]
fn repeats_requests_to_peers_that_are_ahead() {
    let mut bench = Bench::new(3);
    let requests = requests_in(&mut bench, 9);
    assert!(requests.iter().all(|(peer, _)| *peer == 2), "{requests:?}");
    assert!(requests.len() >= 3, "{requests:?}");
    let pauses: Vec<u64> = requests.windows(2).map(|two| two[1].1 - two[0].1).collect();
    assert!(
        pauses.iter().all(|pause| *pause == CATCH_UP_RETRY_MS),
        "{pauses:?}"
    );
}

/// Three cases: a full disk, a state machine that is too far behind, and a voter whose disk has not
/// passed the rollback check yet.
#[test]
fn requests_no_rows_that_it_could_not_store() {
    let mut full = Bench::new(3);
    full.step(Input::Space { low: true });
    assert_eq!(requests_in(&mut full, 5), []);
    full.step(Input::Space { low: false });
    assert!(!requests_in(&mut full, 5).is_empty());

    let mut slow = Bench::new(3);
    let log = entries(ballot(1, 2), APPLY_LAG_SLOTS_MAX + 1, 0);
    slow.receive(2, rows(1, &log));
    slow.persisted();
    assert_eq!(requests_in(&mut slow, 5), []);
    slow.step(Input::Applied { slot: slot(2) });
    assert!(!requests_in(&mut slow, 5).is_empty());

    let mut unknown = Bench::starting(&[1, 2, 3], Restored::empty());
    assert_eq!(requests_in(&mut unknown, 5), []);
}

/// A leader has all decided rows.
#[test]
fn leader_requests_no_rows() {
    let mut bench = Bench::leader(3);
    let out = requests_in(&mut bench, 5);
    assert_eq!(bench.core.status().role, RoleName::Leader);
    assert_eq!(out, []);
}

/// A leader's commit index does not decide a row of an older ballot, even in a slot that this
/// leader has proposed.
#[test]
fn decides_no_row_of_an_older_ballot_by_commit_index() {
    let (mut bench, low, high) = (Bench::new(3), ballot(1, 2), ballot(2, 3));
    bench.receive(2, accept(low, &entries(low, 1, 0), 0));
    bench.receive(3, accept(high, &[], 1));
    assert_eq!(bench.core.status().decided, Slot::GENESIS);
    bench.receive(3, accept(high, &entries(high, 1, 7), 1));
    assert_eq!(bench.core.status().decided, slot(1));
}

/// The answer of a node whose log begins above `compacted_to`.
fn answer(entries: &[Entry], compacted_to: u64) -> Message {
    Message::Rows(Rows {
        epoch: Epoch::FIRST,
        entries: entries.to_vec(),
        decided: slot(FAR),
        compacted_to: slot(compacted_to),
    })
}

fn wants_snapshot(outputs: &[Output]) -> bool {
    let wants = |output: &Output| matches!(output, Output::NeedSnapshot { .. });
    outputs.iter().any(wants)
}

#[test]
fn drops_unrequested_rows_without_capacity() {
    let log = entries(ballot(1, 2), APPLY_LAG_SLOTS_MAX + 2, 0);
    let (last, most) = log.split_last().expect("there are rows");
    let mut full = Bench::new(3);
    full.step(Input::Space { low: true });
    full.receive(2, rows(1, most));
    assert_eq!(full.core.status().decided, Slot::GENESIS);
    let mut slow = Bench::new(3);
    slow.receive(2, rows(1, most));
    slow.persisted();
    slow.receive(2, rows(1, core::slice::from_ref(last)));
    assert_eq!(slow.core.status().decided, most.last().expect("rows").slot);
}

/// Rows that arrive are used even if others were compacted. A log that begins right above this
/// node's commit index lacks nothing that is needed.
#[test]
fn needs_a_snapshot_only_for_rows_that_no_peer_has() {
    let log = entries(ballot(1, 2), 3, 0);
    let mut bench = Bench::new(3);
    requests_in(&mut bench, 3);
    let out = bench.receive(2, answer(&log, 2));
    assert!(!wants_snapshot(&out));
    assert_eq!(bench.core.status().decided, slot(3));
    requests_in(&mut bench, 3);
    assert!(!wants_snapshot(&bench.receive(2, answer(&[], 3))));
    requests_in(&mut bench, 3);
    assert!(wants_snapshot(&bench.receive(2, answer(&[], 4))));
}

#[test]
fn empty_answers_do_not_delay_a_snapshot() {
    let mut bench = Bench::new(3);
    let ahead = |_: u64, pong: Pong| Pong {
        decided: slot(FAR),
        chain: Chain([9; 32]),
        happy: true,
        ..pong
    };
    let mut first = Vec::new();
    while first.is_empty() {
        first = requests_to(&bench.round_with(&[2, 3], ahead));
    }
    assert_eq!(first, [2]);
    assert_eq!(requests_to(&bench.receive(2, answer(&[], 80))), [3]);
    bench.receive(2, answer(&[], 0));
    assert!(wants_snapshot(&bench.receive(3, answer(&[], 80))));
}

#[test]
fn requests_the_next_page_at_once() {
    let log = entries(ballot(1, 2), 4, 0);
    let mut bench = Bench::new(3);
    assert!(!requests_in(&mut bench, 3).is_empty());
    assert_eq!(requests_to(&bench.receive(3, answer(&log[..1], 0))), []);
    assert_eq!(requests_to(&bench.receive(2, answer(&log[1..3], 0))), [2]);
    assert_eq!(
        requests_to(&bench.receive(2, answer(&log[..3], 0))),
        [],
        "nothing new, so another peer may be better"
    );
}

/// Timestamps must rise along the log, so such a row is treated as a diverged log.
#[test]
fn rejects_rows_whose_timestamp_does_not_rise() {
    let b = ballot(1, 2);
    let first = entries(b, 1, 0).remove(0);
    let (kind, time) = (EntryKind::Batch, first.timestamp);
    let still = Entry::new(first.chain, slot(2), b, kind, time, Bytes::new());
    let mut bench = Bench::new(3);
    bench.receive(2, rows(1, &[first, still]));
    assert_eq!(bench.core.status().decided, slot(1));
}

#[test]
fn decides_accepted_rows_without_writing_them_again() {
    let b = ballot(1, 2);
    let log = entries(b, 2, 0);
    let mut bench = Bench::new(3);
    bench.receive(2, accept(b, &log, 0));
    bench.persisted();
    let ops = written(&bench.receive(3, rows(1, &log)));
    assert!(
        !ops.iter().any(|op| matches!(op, PersistOp::Accept(_))),
        "{ops:?}"
    );
    assert_eq!(bench.core.status().decided, slot(2));
}
