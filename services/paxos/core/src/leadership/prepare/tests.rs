//! Phase 1: complete promises, and the selection of rows.
//!
//! A *chain* is the hash of the log up to a slot.

use alloc::collections::BTreeMap;
use alloc::vec;
use bytes::Bytes;

use super::{Candidate, Selection, is_well_formed, keep_highest, select};
use crate::RoleName;
use crate::entry::{Chain, Entry, EntryKind};
use crate::ids::{Ballot, DiskSeq, Epoch, Millis, NodeId, Round, Slot, Timestamp};
use crate::limits::{ACCEPT_AHEAD_SLOTS_MAX, PAGE_BYTES, PROMISE_PAGES_MAX, TICK_MS};
use crate::message::{Message, Nack, Prepare, Promise};
use crate::output::Rejection;
use crate::testing::{Bench, accept, promise, rejected, sent, slot};

fn ballot(round: u64) -> Ballot {
    Ballot {
        epoch: Epoch::FIRST,
        round: Round(round),
        node: NodeId(round % 3 + 1),
    }
}

/// An entry that continues the chain `previous`, with `value` as its payload.
fn entry(previous: Chain, slot: u64, round: u64, value: u8) -> Entry {
    let payload = Bytes::from(vec![value]);
    let time = Timestamp(slot);
    Entry::new(
        previous,
        Slot(slot),
        ballot(round),
        EntryKind::Batch,
        time,
        payload,
    )
}

fn chosen(best: BTreeMap<Slot, Entry>) -> Selection {
    select(Slot::GENESIS, Chain::GENESIS, Timestamp(0), best)
}

#[test]
fn selects_the_highest_ballot_of_each_slot() {
    let low = entry(Chain::GENESIS, 1024, 1, b'a');
    let high = entry(Chain::GENESIS, 1024, 2, b'b');
    for order in [[&low, &high], [&high, &low]] {
        let mut best = BTreeMap::new();
        order
            .into_iter()
            .for_each(|row| keep_highest(&mut best, row.clone()));
        assert_eq!(chosen(best).entries, vec![high.clone()]);
    }
}

/// Slot 1025 continues a value of slot 1024 that a higher ballot has replaced.
#[test]
fn drops_rows_that_do_not_continue_the_chain() {
    let lost = entry(Chain::GENESIS, 1024, 1, b'a');
    let suffix = entry(lost.chain, 1025, 1, b'c');
    let won = entry(Chain::GENESIS, 1024, 2, b'b');
    let best = BTreeMap::from([(Slot(1024), won.clone()), (Slot(1025), suffix)]);
    let selection = chosen(best);
    assert_eq!(selection.entries, vec![won]);
    assert_eq!(selection.dropped, Some((Slot(1025), Slot(1025), false)));
}

#[test]
fn drops_rows_above_a_hole() {
    let low = entry(Chain::GENESIS, 1024, 1, b'a');
    let high = entry(low.chain, 1026, 1, b'c');
    let best = BTreeMap::from([(Slot(1024), low), (Slot(1026), high)]);
    assert_eq!(chosen(best).dropped, Some((Slot(1025), Slot(1026), true)));
}

fn page(decided: u64, page: u32, pages: u32) -> Promise {
    Promise {
        ballot: ballot(9),
        decided: Slot(decided),
        compacted_to: Slot::GENESIS,
        page,
        pages,
        entries: vec![],
        disk_seq: DiskSeq(0),
    }
}

/// One promise reports more rows, but at a lower ballot. The order of arrival must not matter.
#[test]
fn prefers_the_higher_ballot_to_the_longer_log() {
    let low = entry(Chain::GENESIS, 1024, 1, b'a');
    let longer = [low.clone(), entry(low.chain, 1025, 1, b'c')];
    let high = entry(Chain::GENESIS, 1024, 2, b'b');
    let report = |entries: &[Entry]| Promise {
        entries: entries.to_vec(),
        ..page(1023, 0, 1)
    };
    for reports in [
        [&longer[..], core::slice::from_ref(&high)],
        [core::slice::from_ref(&high), &longer[..]],
    ] {
        let mut candidate = Candidate::new(ballot(9), Slot::FIRST, Millis(0));
        for (peer, entries) in (2..).zip(reports) {
            assert!(candidate.add(NodeId(peer), report(entries)));
        }
        assert_eq!(chosen(candidate.best).entries, vec![high.clone()]);
    }
}

#[test]
fn counts_a_promise_when_all_pages_have_arrived() {
    let mut candidate = Candidate::new(ballot(9), Slot::FIRST, Millis(0));
    let peer = NodeId(2);
    assert!(!candidate.add(peer, page(1030, 0, 2)));
    assert!(
        !candidate.add(peer, page(1030, 0, 2)),
        "a repeated page counts once"
    );
    assert!(
        !candidate.add(peer, page(1040, 1, 2)),
        "a newer promise starts again"
    );
    assert!(
        !candidate.add(peer, page(1030, 1, 2)),
        "a page of an older promise is void"
    );
    assert!(candidate.add(peer, page(1040, 0, 2)));
    assert!(
        !candidate.add(peer, page(1040, 0, 2)),
        "a promise counts once"
    );
    assert_eq!(
        candidate.furthest().map(|(_, reported)| reported.decided),
        Some(Slot(1040))
    );
}

/// A page with these rows, from a node without decided slots.
fn page_of(number: u32, pages: u32, entries: vec::Vec<Entry>) -> Promise {
    Promise {
        ballot: ballot(9),
        decided: Slot::GENESIS,
        compacted_to: Slot::GENESIS,
        page: number,
        pages,
        entries,
        disk_seq: DiskSeq(0),
    }
}

/// Each limit is tested at its value and just beyond.
#[test]
fn rejects_pages_that_no_correct_acceptor_sends() {
    let at = |slot, round| entry(Chain::GENESIS, slot, round, b'a');
    let last = Slot::GENESIS.0 + ACCEPT_AHEAD_SLOTS_MAX;
    for (page, wanted, why) in [
        (page_of(0, 1, vec![]), true, "no undecided rows"),
        (
            page_of(0, 1, vec![at(1024, 1), at(1026, 8)]),
            true,
            "rising",
        ),
        (page_of(0, 1, vec![at(1023, 1)]), false, "a decided slot"),
        (
            page_of(0, 1, vec![at(1024, 1), at(1024, 1)]),
            false,
            "twice",
        ),
        (
            page_of(0, 1, vec![at(1024, 9)]),
            false,
            "the candidate's own ballot",
        ),
        (
            page_of(1, 1, vec![]),
            false,
            "a page number beyond the last",
        ),
        (
            page_of(0, PROMISE_PAGES_MAX, vec![]),
            true,
            "the highest number of pages",
        ),
        (
            page_of(0, PROMISE_PAGES_MAX + 1, vec![]),
            false,
            "too many pages",
        ),
        (page_of(0, 1, vec![at(last, 1)]), true, "the highest slot"),
        (
            page_of(0, 1, vec![at(last + 1, 1)]),
            false,
            "a slot too far ahead",
        ),
    ] {
        assert_eq!(is_well_formed(&page), wanted, "{why}");
    }
}

/// An acceptor that promises again may have another commit index, or another number of pages.
#[test]
fn does_not_mix_pages_of_different_promises() {
    let node = NodeId(2);
    let with = |decided: u64, number, pages| Promise {
        decided: Slot(decided),
        ..page_of(number, pages, vec![])
    };
    let mut candidate = Candidate::new(ballot(9), Slot::FIRST, Millis(0));
    assert!(!candidate.add(node, with(1030, 0, 2)));
    assert!(
        !candidate.add(node, with(1029, 1, 2)),
        "a page of an older promise"
    );
    assert!(
        !candidate.add(node, with(1031, 1, 2)),
        "a newer promise starts again"
    );
    assert!(
        !candidate.add(node, with(1030, 1, 2)),
        "the previous promise is void"
    );
    assert!(
        !candidate.add(node, with(1031, 0, 3)),
        "another number of pages starts again"
    );
    assert!(!candidate.add(node, with(1031, 1, 3)));
    assert!(candidate.add(node, with(1031, 2, 3)), "whole");
    assert!(
        !candidate.add(node, with(1040, 0, 1)),
        "a promise counts once"
    );
}

/// Two rows of one slot and ballot are normally equal. The choice between them must still be
/// deterministic.
#[test]
fn keeps_the_first_row_of_equal_ballots() {
    let (first, copy) = (
        entry(Chain::GENESIS, 1024, 1, b'a'),
        entry(Chain::GENESIS, 1024, 1, b'b'),
    );
    let mut best = BTreeMap::new();
    keep_highest(&mut best, first.clone());
    keep_highest(&mut best, copy);
    assert_eq!(best.into_values().collect::<vec::Vec<_>>(), [first]);
}

/// Rows that fill a page exactly, and rows with one byte more.
#[test]
fn begins_a_new_page_when_the_limit_is_exceeded() {
    for (extra, wanted) in [(0, 1), (1, 2)] {
        let own = crate::testing::ballot(1, 2);
        let sized = |previous, at: u64, bytes: usize| {
            let payload = Bytes::from(vec![7; bytes]);
            Entry::new(
                previous,
                slot(at),
                own,
                EntryKind::Batch,
                Timestamp(at),
                payload,
            )
        };
        let overhead = sized(Chain::GENESIS, 1, 0).weight_bytes();
        let mut rows: vec::Vec<Entry> = vec![];
        for at in 1..=4 {
            let chain = rows.last().map_or(Chain::GENESIS, |row| row.chain);
            let more = if at == 4 { extra } else { 0 };
            rows.push(sized(chain, at, PAGE_BYTES / 4 - overhead + more));
        }
        let bytes: usize = rows.iter().map(Entry::weight_bytes).sum();
        assert_eq!(bytes, PAGE_BYTES + extra);
        let mut bench = Bench::new(3);
        bench.receive(2, accept(own, &rows, 0));
        bench.persisted();
        let prepare = Message::Prepare(Prepare {
            ballot: crate::testing::ballot(9, 3),
            from: Slot::FIRST,
        });
        bench.receive(3, prepare);
        let pages = sent(&bench.persisted())
            .into_iter()
            .filter(|(_, message)| matches!(message, Message::Promise(_)))
            .count();
        assert_eq!(pages, wanted, "{bytes} bytes");
    }
}

#[test]
fn counts_only_valid_promises_for_the_current_campaign() {
    let own = |round| crate::testing::ballot(round, 1);
    let role = |bench: &Bench| bench.core.status().role;
    let mut bench = Bench::new(3);
    bench.campaign(&[2, 3]);
    let no_leader = Rejection::NotLeader { leader: None };
    assert_eq!(
        rejected(&bench.propose(1, 1)),
        Some(no_leader),
        "the campaign is not over"
    );
    while role(&bench) == RoleName::Candidate {
        bench.wait(TICK_MS);
    }
    while role(&bench) != RoleName::Candidate {
        bench.round(&[2, 3]);
    }
    assert_eq!(bench.core.status().promised, own(2));
    bench.receive(2, promise(own(1), vec![]));
    bench.receive(2, promise(own(2), vec![]));
    bench.persisted();
    assert_eq!(
        role(&bench),
        RoleName::Candidate,
        "one is outdated, one came before the own promise was durable"
    );
    let Message::Promise(page) = promise(own(2), vec![]) else {
        panic!("expected a promise");
    };
    let beyond = Promise { page: 1, ..page };
    bench.receive(2, Message::Promise(beyond));
    assert_eq!(
        role(&bench),
        RoleName::Candidate,
        "a page number beyond the last"
    );
    bench.receive(2, promise(own(2), vec![]));
    assert_eq!(role(&bench), RoleName::Leader);
}

#[test]
fn gives_up_only_if_a_higher_ballot_was_promised() {
    let at = crate::testing::ballot;
    let mut bench = Bench::new(3);
    bench.campaign(&[2, 3]);
    let mut receive_nack = |ballot, promised| {
        bench.receive(2, Message::Nack(Nack { ballot, promised }));
        bench.core.status().role
    };
    assert_eq!(
        receive_nack(at(1, 1), at(1, 1)),
        RoleName::Candidate,
        "not higher"
    );
    assert_eq!(
        receive_nack(at(0, 1), at(5, 3)),
        RoleName::Candidate,
        "an earlier campaign"
    );
    assert_eq!(receive_nack(at(1, 1), at(5, 3)), RoleName::Follower);
}
