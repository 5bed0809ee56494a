//! The events that report a higher commit index, and that an epoch's `Ready` entry is decided.

use bytes::Bytes;

use super::tests::sealed;
use crate::EntryKind;
use crate::ids::Epoch;
use crate::output::Event;
use crate::testing::{after, ballot_of, rows, slot, traced};

/// `EpochReady` tells the driver that removed voters may be switched off.
#[test]
fn reports_an_epoch_ready_once() {
    let (mut bench, mut log, out) = sealed(3, &[1, 2, 3]);
    let ready = Event::EpochReady(Epoch(2));
    assert!(traced(&out, Event::Decided(slot(2))));
    assert!(!traced(&out, ready), "only the Seal is decided");
    let out = bench.persisted();
    assert!(!traced(&out, ready) && !traced(&out, Event::Decided(slot(2))));
    let first = ballot_of(2, 0, 3);
    for (kind, is_ready) in [(EntryKind::Ready, true), (EntryKind::Batch, false)] {
        log.push(after(&log, first, kind, Bytes::new()));
        let out = bench.receive(2, rows(2, &log[log.len() - 1..]));
        let last = log.last().expect("the log is not empty");
        assert_eq!(bench.core.commit_index(), (last.slot, last.chain));
        assert!(traced(&out, Event::Decided(last.slot)), "{out:?}");
        assert_eq!(traced(&out, ready), is_ready, "{kind:?}");
    }
}

#[test]
fn reports_an_epoch_ready_if_later_slots_are_decided_too() {
    let (mut bench, mut log, _) = sealed(3, &[1, 2, 3]);
    bench.persisted();
    for kind in [EntryKind::Ready, EntryKind::Batch] {
        log.push(after(&log, ballot_of(2, 0, 3), kind, Bytes::new()));
    }
    let out = bench.receive(2, rows(2, &log[2..]));
    assert!(traced(&out, Event::EpochReady(Epoch(2))), "{out:?}");
}
