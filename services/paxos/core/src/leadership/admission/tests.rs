//! Admission (the check at startup that a disk was not rolled back), and damaged rows.
//!
//! Labels such as I13 refer to `docs/consensus.md`.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use crate::ids::{DiskSeq, Epoch, NodeId, Slot};
use crate::limits::{ADMISSION_WAIT_MS, ELECTION_TIMEOUT_MS, WITNESS_SMALL_STEP, WITNESS_STEP};
use crate::message::{Accepted, Hello, HelloReply, Message, Ping, Prepare};
use crate::output::{Event, HaltReason, Output, PersistOp};
use crate::testing::{
    Bench, accept, accepted, ballot, ballot_of, entries, rows, seal, sent, slot, traced, written,
    wrote,
};
use crate::{Input, Restored, RoleName};

/// A disk after `disk_seq` transactions.
fn used(disk_seq: u64) -> Restored {
    Restored {
        disk_seq: DiskSeq(disk_seq),
        ..Restored::empty()
    }
}

fn hello(disk_seq: u64) -> Message {
    Message::Hello(Hello {
        epoch: Epoch::FIRST,
        disk_seq: DiskSeq(disk_seq),
    })
}

fn reply(disk_seq: u64, seen: u64) -> Message {
    Message::HelloReply(HelloReply {
        epoch: Epoch::FIRST,
        disk_seq: DiskSeq(disk_seq),
        seen: DiskSeq(seen),
    })
}

fn prepare(round: u64, node: u64) -> Message {
    Message::Prepare(Prepare {
        ballot: ballot(round, node),
        from: slot(1),
    })
}

/// A disk that has lost its state must not vote (I13), so the node waits for answers to its
/// `Hello`.
#[test]
fn votes_only_after_a_majority_has_answered() {
    let mut bench = Bench::starting(&[1, 2, 3, 4, 5], used(40));
    let b = ballot(1, 2);
    let receivers: Vec<u64> = sent(&bench.wait(0))
        .into_iter()
        .map(|(to, message)| {
            assert_eq!(message, hello(40));
            to
        })
        .collect();
    assert_eq!(receivers, [2, 3, 4, 5]);
    let silent = |bench: &mut Bench| {
        bench.receive(2, prepare(1, 2)).is_empty()
            && bench.receive(2, accept(b, &entries(b, 1, 0), 0)).is_empty()
    };
    assert!(silent(&mut bench));
    bench.receive(2, reply(40, 40));
    bench.receive(2, reply(40, 40));
    assert!(
        silent(&mut bench),
        "repeated answers of one peer count once"
    );
    for _ in 0..10 {
        let asks = |(to, m): &(u64, Message)| *to != 2 && matches!(m, Message::Hello(_));
        let out = sent(&bench.round(&[2, 3, 4, 5]));
        assert_eq!(out.len(), 3, "Hello is repeated to the others");
        assert!(out.iter().all(asks), "no other message is sent: {out:?}");
    }
    assert!(!bench.core.status().admitted);
    let out = bench.receive(5, reply(40, 0));
    assert!(traced(&out, Event::Admitted));
    assert!(!silent(&mut bench));
}

/// Otherwise the node could break promises that the disk has forgotten.
#[test]
fn halts_if_the_disk_was_rolled_back() {
    let mut bench = Bench::starting(&[1, 2, 3], used(40));
    let (own, seen, peer) = (DiskSeq(40), DiskSeq(41), NodeId(3));
    let out = bench.receive(3, reply(40, 41));
    let reason = HaltReason::DiskRolledBack { own, seen, peer };
    assert_eq!(out, [Output::Halt { reason }]);
}

/// Only leaders and candidates receive votes. Here r2, a follower, answers first and would complete
/// a majority, but only r3 has seen the later state.
#[test]
fn waits_for_slower_answers_than_a_majority() {
    let mut bench = Bench::starting(&[1, 2, 3], used(40));
    bench.receive(2, reply(40, 0));
    assert!(!bench.core.status().admitted);
    let halts = |outputs: &[Output]| matches!(outputs, [Output::Halt { .. }]);
    assert!(halts(&bench.receive(3, reply(40, 41))));
    let mut bench = Bench::starting(&[1, 2, 3], used(40));
    bench.receive(2, reply(40, 0));
    bench.receive(3, reply(40, 7));
    assert!(bench.core.status().admitted, "all have answered");
}

/// An answer to an earlier process is outdated. A late answer to this process may report a count
/// from votes that this process has cast since.
#[test]
fn ignores_outdated_and_late_answers() {
    let mut bench = Bench::starting(&[1, 2, 3, 4, 5], used(40));
    bench.receive(2, reply(30, 30));
    bench.receive(3, reply(30, 30));
    assert!(
        !bench.core.status().admitted,
        "they answer an earlier Hello"
    );
    bench.receive(2, reply(40, 40));
    bench.receive(3, reply(40, 40));
    assert!(
        !bench.core.status().admitted,
        "the other voters still have time"
    );
    bench.wait(ADMISSION_WAIT_MS);
    assert!(bench.core.status().admitted);
    let b = ballot(1, 2);
    bench.receive(2, accept(b, &entries(b, 1, 0), 0));
    bench.disk_seq = DiskSeq(41);
    let vote = Accepted {
        ballot: b,
        up_to: slot(1),
        disk_seq: DiskSeq(41),
    };
    assert_eq!(sent(&bench.persisted()), [(2, Message::Accepted(vote))]);
    assert!(
        bench.receive(4, reply(40, 41)).is_empty(),
        "this vote is its own"
    );
    let halts = |outputs: &[Output]| matches!(outputs, [Output::Halt { .. }]);
    assert!(
        halts(&bench.receive(5, reply(40, 42))),
        "no such vote was sent"
    );
}

/// Otherwise a cluster would never start again after a power failure.
#[test]
fn answers_hello_before_its_own_admission() {
    let witnessed = BTreeMap::from([(NodeId(2), DiskSeq(7))]);
    let restored = Restored {
        witnessed,
        ..used(40)
    };
    let mut bench = Bench::starting(&[1, 2, 3], restored);
    assert_eq!(sent(&bench.receive(2, hello(5))), [(2, reply(5, 7))]);
    assert_eq!(sent(&bench.receive(3, hello(5))), [(3, reply(5, 0))]);
    assert!(bench.receive(9, hello(5)).is_empty(), "r9 is not a voter");
}

/// Votes may arrive in any order. The highest count is stored once it has advanced far enough: with
/// other writes, or on its own when the disk is idle.
#[test]
fn remembers_the_highest_transaction_count_of_each_disk() {
    let (mut bench, b) = (Bench::leader(3), ballot(1, 1));
    bench.propose(1, 1);
    let vote = |disk_seq| {
        let disk_seq = DiskSeq(disk_seq);
        let up_to = slot(1);
        Message::Accepted(Accepted {
            ballot: b,
            up_to,
            disk_seq,
        })
    };
    bench.receive(2, vote(9));
    bench.receive(2, vote(3));
    assert_eq!(sent(&bench.receive(2, hello(1))), [(2, reply(1, 9))]);
    let noted = |outputs: &[Output], count| {
        let (node, disk_seq) = (NodeId(2), DiskSeq(count));
        written(outputs).contains(&PersistOp::Witness { node, disk_seq })
    };
    assert!(noted(&bench.propose(2, 1), 9));
    let next = 9 + WITNESS_STEP;
    bench.receive(2, vote(next - 1));
    let out = bench.propose(3, 1);
    assert!(!noted(&out, next - 1), "not after each vote: {out:?}");
    bench.receive(2, vote(next));
    assert!(noted(&bench.propose(4, 1), next));
    let next = next + WITNESS_SMALL_STEP;
    bench.receive(2, vote(next));
    bench.persisted();
    let out = [bench.round(&[2]), bench.round(&[2])].concat();
    assert!(noted(&out, next), "stored while idle: {out:?}");
    bench.persisted();
    bench.receive(2, vote(next + 1));
    assert!(
        !wrote(&bench.round(&[2, 3])),
        "an idle cluster stops writing"
    );
}

/// A leader sends no votes to other nodes, so only its `Ping`s carry its transaction count.
#[test]
fn learns_the_state_of_a_leaders_disk_from_its_pings() {
    let mut bench = Bench::new(3);
    let ping = Message::Ping(Ping {
        epoch: Epoch::FIRST,
        round: 1,
        decided: Slot::GENESIS,
        disk_seq: DiskSeq(41),
        calm: false,
    });
    bench.receive(2, ping);
    assert_eq!(sent(&bench.receive(2, hello(40))), [(2, reply(40, 41))]);
}

#[test]
fn forgets_the_disks_of_removed_voters() {
    let witnessed = BTreeMap::from([(NodeId(2), DiskSeq(7)), (NodeId(3), DiskSeq(8))]);
    let restored = Restored {
        witnessed,
        ..Restored::empty()
    };
    let mut bench = Bench::starting(&[1, 2, 3], restored);
    bench.admit();
    let b = ballot(1, 2);
    let stop = seal(&[], b, 2, 2, &[1, 2, 4]);
    bench.receive(2, rows(1, &[stop]));
    bench.persisted();
    let ask = |bench: &mut Bench, node: u64| {
        let hello = Message::Hello(Hello {
            epoch: Epoch(2),
            disk_seq: DiskSeq(0),
        });
        match sent(&bench.receive(node, hello)).pop() {
            Some((_, Message::HelloReply(reply))) => Some(reply.seen.0),
            _ => None,
        }
    };
    assert_eq!(ask(&mut bench, 2), Some(7));
    assert_eq!(ask(&mut bench, 4), Some(0));
    assert_eq!(ask(&mut bench, 3), None);
    let known: Vec<NodeId> = bench.core.admission.witnessed.keys().copied().collect();
    assert_eq!(known, [NodeId(2)]);
}

#[test]
fn new_voter_needs_admission_before_it_votes() {
    let mut bench = Bench::starting(&[2, 3, 4], used(12));
    assert!(
        sent(&bench.round(&[])).is_empty(),
        "a learner does not vote"
    );
    let stop = seal(&[], ballot(1, 2), 2, 2, &[1, 2, 3]);
    bench.receive(2, rows(2, &[stop]));
    let is_hello = |(_, message): &(u64, Message)| matches!(message, Message::Hello(_));
    assert_eq!(
        sent(&bench.persisted())
            .iter()
            .filter(|m| is_hello(m))
            .count(),
        2
    );
    let b = ballot_of(2, 1, 3);
    let from = slot(2);
    let ask = Message::Prepare(Prepare { ballot: b, from });
    assert!(bench.receive(3, ask.clone()).is_empty());
    let reply = Message::HelloReply(HelloReply {
        epoch: Epoch(2),
        disk_seq: DiskSeq(12),
        seen: DiskSeq(0),
    });
    bench.receive(3, reply);
    assert!(traced(&bench.wait(ADMISSION_WAIT_MS), Event::Admitted));
    bench.receive(3, ask);
    let out = sent(&bench.persisted());
    assert!(matches!(&out[..], [(3, Message::Promise(_))]), "{out:?}");
}

/// A node whose rows in `slots` are damaged.
fn damaged(slots: &[u64]) -> Bench {
    let b = ballot(3, 2);
    let restored = Restored {
        promised: b,
        damaged: slots
            .iter()
            .map(|number| slot(*number))
            .collect::<BTreeSet<Slot>>(),
        ..Restored::empty()
    };
    let mut bench = Bench::starting(&[1, 2, 3], restored);
    bench.admit();
    bench
}

/// A promise without the damaged row would report its slot as free.
#[test]
fn makes_no_promise_and_no_campaign_with_damaged_rows() {
    let mut bench = damaged(&[1, 3]);
    assert_eq!(bench.core.status().damaged_slots, 2);
    assert!(bench.receive(3, prepare(4, 3)).is_empty());
    for _ in 0..30 {
        bench.round(&[2, 3]);
    }
    let status = bench.core.status();
    assert_eq!(
        (status.role, status.promised),
        (RoleName::Follower, ballot(3, 2))
    );
    let now = Message::CampaignNow(crate::message::CampaignNow {
        ballot: ballot(3, 2),
    });
    bench.receive(2, now);
    assert_eq!(bench.core.status().role, RoleName::Follower);
}

/// Accepting is safe: the new row's ballot is at least as high as that of the damaged row.
#[test]
fn accepted_rows_replace_damaged_ones() {
    let mut bench = damaged(&[1, 3]);
    let b = ballot(4, 3);
    let log = entries(b, 3, 0);
    let out = bench.receive(3, accept(b, &log[..2], 0));
    assert!(wrote(&out) && !traced(&out, Event::Repaired));
    assert_eq!(sent(&bench.persisted()), [(3, accepted(b, 2))]);
    assert!(
        bench.receive(2, prepare(5, 2)).is_empty(),
        "one damaged row is left"
    );
    let out = bench.receive(3, accept(b, &log[2..], 0));
    assert!(traced(&out, Event::Repaired));
    bench.receive(2, prepare(5, 2));
    match &sent(&bench.persisted())[..] {
        [(2, Message::Promise(promise))] => assert_eq!(promise.entries, log),
        other => panic!("expected one promise, not {other:?}"),
    }
}

#[test]
fn repairs_only_the_rows_that_were_written() {
    let mut bench = damaged(&[1, 3]);
    let b = ballot(4, 3);
    let log = entries(b, 3, 0);
    let above = Message::Accept(crate::message::Accept {
        ballot: b,
        base: slot(3),
        first: slot(3),
        entries: log[2..].to_vec(),
        decided: slot(2),
    });
    assert!(wrote(&bench.receive(3, above)));
    assert_eq!(
        bench.core.status().damaged_slots,
        1,
        "the first damaged row is left"
    );
    assert!(bench.receive(2, prepare(5, 2)).is_empty());
}

#[test]
fn decided_rows_replace_damaged_ones() {
    let mut bench = damaged(&[1, 2]);
    let log = entries(ballot(2, 3), 2, 0);
    let out = bench.receive(3, rows(1, &log[..1]));
    assert!(wrote(&out) && !traced(&out, Event::Repaired));
    let out = bench.receive(3, rows(1, &log));
    assert!(traced(&out, Event::Repaired));
    assert_eq!(bench.core.status().damaged_slots, 0);
    bench.persisted();
    bench.step(Input::Tick);
    bench.receive(2, prepare(5, 2));
    assert!(matches!(
        &sent(&bench.persisted())[..],
        [(2, Message::Promise(_))]
    ));
}

/// If this node stored fetched rows before its `Hello` is answered, its transaction count would
/// reach the count that its peers have seen, and hide the rollback (I13).
#[test]
fn detects_a_rollback_despite_fetched_rows() {
    let mut bench = Bench::starting(&[1, 2, 3], used(40));
    bench.wait(0);
    let learned = bench.receive(2, rows(1, &entries(ballot(1, 2), 3, 0)));
    assert!(
        !wrote(&learned),
        "the writes would raise the transaction count"
    );
    bench.disk_seq = DiskSeq(41);
    bench.persisted();
    let peer = NodeId(2);
    let (own, seen) = (DiskSeq(40), DiskSeq(41));
    let reason = HaltReason::DiskRolledBack { own, seen, peer };
    assert_eq!(
        bench.receive(2, reply(40, 41)),
        [Output::Halt { reason }],
        "the votes are older than this process"
    );
}

/// Otherwise a peer could report a rollback after a restart because of writes that were not votes.
#[test]
fn reports_no_writes_made_before_the_admission() {
    let mut bench = Bench::starting(&[2, 3, 4], used(12));
    let stop = seal(&[], ballot(1, 2), 2, 2, &[1, 2, 3]);
    bench.receive(2, rows(2, &[stop]));
    bench.disk_seq = DiskSeq(13);
    let reported = |outputs: &[Output]| {
        outputs.iter().find_map(|output| match output {
            Output::Send {
                message: Message::Ping(ping),
                ..
            } => Some(ping.disk_seq),
            _ => None,
        })
    };
    assert_eq!(reported(&bench.persisted()), Some(DiskSeq(12)));
}

/// Otherwise a majority of disks that were rolled back into an ended epoch could continue it,
/// because none of them remembers the votes of the others.
#[test]
fn does_not_vote_in_an_ended_epoch() {
    let mut bench = Bench::starting(&[1, 2, 3], used(0));
    bench.wait(0);
    let later = Message::Ping(Ping {
        epoch: Epoch(2),
        round: 1,
        decided: slot(5),
        disk_seq: DiskSeq(9),
        calm: false,
    });
    bench.receive(2, later);
    bench.receive(2, reply(0, 0));
    bench.receive(3, reply(0, 0));
    assert!(bench.core.status().admitted);
    assert!(bench.receive(3, prepare(1, 3)).is_empty());
    assert!(!wrote(&bench.persisted()), "nothing was promised");
    // If the only node that knows the Seal has failed, the others find it through phase 1 of the
    // old epoch.
    bench.wait(ELECTION_TIMEOUT_MS);
    assert!(wrote(&bench.receive(3, prepare(1, 3))));
}
