//! Learning decided slots, compaction and catch-up.
//!
//! The *base* of a ballot is the first slot that its leader proposes. Labels such as I9 refer to
//! `docs/consensus.md`.

use alloc::vec::Vec;

use super::{Fetch, are_well_formed};
use crate::entry::Chain;
use crate::ids::{DiskSeq, Epoch, Millis, NodeId, Slot};
use crate::limits::{CATCH_UP_RETRY_MS, HEARTBEAT_MS, LEARNER_SILENCE_MS, LEARNERS_MAX};
use crate::message::{Accept, CatchUp, Message, Ping, Pong, Prepare, Promise, Rows};
use crate::output::{Output, PersistOp};
use crate::testing::{
    Bench, accept, applied, ballot, entries, halted, rows, sent, slot, written, wrote,
};
use crate::{Entry, Input, Restored, RoleName};

fn ask(from: u64) -> Message {
    Message::CatchUp(CatchUp {
        epoch: Epoch::FIRST,
        from: slot(from),
    })
}

/// An empty answer of a node whose log begins above `compacted_to`.
fn compacted(compacted_to: u64) -> Message {
    Message::Rows(Rows {
        epoch: Epoch::FIRST,
        entries: Vec::new(),
        decided: slot(90),
        compacted_to: slot(compacted_to),
    })
}

/// Runs a round in which these peers report a working leader and commit index 90.
fn round_ahead(bench: &mut Bench, peers: &[u64]) -> Vec<Output> {
    bench.round_with(peers, |_, pong| Pong {
        decided: slot(90),
        chain: Chain([9; 32]),
        happy: true,
        ..pong
    })
}

fn needs_snapshot(outputs: &[Output]) -> Option<(u64, Slot)> {
    outputs.iter().find_map(|output| match output {
        Output::NeedSnapshot { from, at_least } => Some((from.0, *at_least)),
        _ => None,
    })
}

/// A follower of r2 with `count` decided, durable and applied rows.
fn with_applied(count: u64) -> (Bench, Vec<Entry>) {
    let (mut bench, b) = (Bench::new(3), ballot(1, 2));
    let log = entries(b, count, 0);
    bench.receive(2, accept(b, &log, count));
    bench.persisted();
    bench.step(Input::Applied { slot: slot(count) });
    (bench, log)
}

#[test]
fn applies_decided_rows_once_they_are_durable() {
    let (mut bench, b) = (Bench::new(3), ballot(1, 2));
    let out = bench.receive(2, accept(b, &entries(b, 3, 0), 2));
    assert_eq!(bench.core.status().decided, slot(2));
    assert_eq!(applied(&out).len(), 0);
    assert_eq!(applied(&bench.persisted()).len(), 2);
}

/// The local row has an older ballot and lies below the base of the new ballot. The new leader
/// reports its slot as decided, but with another value.
#[test]
fn decides_no_row_of_an_older_ballot_below_the_base() {
    let (mut bench, old, new) = (Bench::new(3), ballot(1, 2), ballot(2, 3));
    bench.receive(2, accept(old, &entries(old, 1, 7), 0));
    let others = entries(new, 2, 8);
    let (base, first) = (slot(2), slot(2));
    let accept_above = Accept {
        ballot: new,
        base,
        first,
        entries: others[1..].to_vec(),
        decided: slot(2),
    };
    let out = bench.receive(3, Message::Accept(accept_above));
    assert_eq!(bench.core.status().decided, Slot::GENESIS);
    let request = CatchUp {
        epoch: Epoch::FIRST,
        from: slot(1),
    };
    assert!(
        sent(&out).contains(&(3, Message::CatchUp(request))),
        "{out:?}"
    );
    bench.receive(3, rows(1, &others[..1]));
    assert_eq!(
        bench.core.status().decided,
        slot(2),
        "the later row is decided at once"
    );
}

/// If a fetched row were stored at the promised ballot, it would look like a vote for a value that
/// the owner of that ballot never proposed.
#[test]
fn fetched_rows_keep_their_ballot_under_a_higher_promise() {
    let (mut bench, b) = (Bench::new(3), ballot(4, 3));
    let prepare = Prepare {
        ballot: ballot(9, 2),
        from: slot(1),
    };
    bench.receive(2, Message::Prepare(prepare));
    bench.persisted();
    let log = entries(b, 2, 0);
    let out = bench.receive(2, rows(1, &log));
    assert!(written(&out).contains(&PersistOp::Accept(log)), "{out:?}");
    assert_eq!(bench.core.status().promised, ballot(9, 2));
}

#[test]
fn fetched_rows_raise_a_lower_promise() {
    let (mut bench, b) = (Bench::new(3), ballot(4, 3));
    let out = bench.receive(2, rows(1, &entries(b, 2, 0)));
    assert!(wrote(&out));
    let status = bench.core.status();
    assert_eq!((status.promised, status.decided), (b, slot(2)));
    let again = bench.receive(2, rows(1, &entries(b, 2, 0)));
    assert!(!wrote(&again), "decided rows are not written again");
}

/// Replicas must have the same log (I9). This node halts once both other nodes differ from it.
#[test]
fn decides_no_contradicting_rows_and_halts_against_a_majority() {
    let b = ballot(1, 3);
    let other = entries(b, 3, 1);
    for (what, differing) in [
        ("does not continue the chain", &other[2..]),
        ("differs", &other[..1]),
    ] {
        let mut bench = Bench::new(3);
        bench.receive(2, rows(1, &entries(b, 2, 0)));
        let out = bench.receive(2, rows(1, differing));
        assert!(!wrote(&out) && !halted(&out), "{what}: {out:?}");
        assert_eq!(bench.core.status().decided, slot(2), "{what}");
        assert!(halted(&bench.receive(3, rows(1, differing))), "{what}");
    }
}

#[test]
fn serves_durable_rows_from_memory() {
    let (mut bench, b) = (Bench::new(3), ballot(1, 2));
    let own = entries(b, 3, 0);
    bench.receive(2, accept(b, &own, 3));
    let ask = Message::CatchUp(CatchUp {
        epoch: Epoch::FIRST,
        from: slot(2),
    });
    let nothing = sent(&bench.receive(3, ask.clone()));
    assert!(matches!(&nothing[..], [(3, Message::Rows(r))] if r.entries.is_empty()));
    bench.persisted();
    let served: Vec<_> = sent(&bench.receive(3, ask));
    assert!(matches!(&served[..], [(3, Message::Rows(r))] if r.entries == own[1..]));
}

/// Compaction never passes the applied slot (I16).
#[test]
fn compacts_applied_rows_only() {
    let (mut bench, b) = (Bench::new(3), ballot(1, 2));
    let log = entries(b, 4, 0);
    bench.receive(2, accept(b, &log, 4));
    bench.persisted();
    bench.step(Input::Applied { slot: slot(3) });
    let out = bench.step(Input::Compact { up_to: slot(9) });
    assert!(written(&out).contains(&PersistOp::Compact { up_to: slot(3) }));
    assert_eq!(bench.core.status().compacted_to, slot(3));
    assert!(
        bench.step(Input::Compact { up_to: slot(3) }).is_empty(),
        "once"
    );
    let out = sent(&bench.receive(3, ask(3)));
    assert!(
        matches!(&out[..], [(3, Message::Rows(r))]
            if r.entries.is_empty() && r.compacted_to == slot(3)),
        "a replica below needs a snapshot: {out:?}"
    );
    let out = sent(&bench.receive(3, ask(4)));
    assert!(matches!(&out[..], [(3, Message::Rows(r))] if r.entries == log[3..]));
}

/// A candidate whose commit index is below `compacted_to` cannot fetch the decided rows from this
/// node.
#[test]
fn promise_reports_where_the_log_begins() {
    let (mut bench, _) = with_applied(4);
    bench.step(Input::Compact { up_to: slot(2) });
    let (ballot, from) = (ballot(2, 3), slot(1));
    bench.receive(3, Message::Prepare(Prepare { ballot, from }));
    match &sent(&bench.persisted())[..] {
        [(3, Message::Promise(promise))] => {
            assert_eq!((promise.decided, promise.compacted_to), (slot(4), slot(2)));
        }
        other => panic!("expected one promise, not {other:?}"),
    }
}

#[test]
fn lets_the_driver_serve_rows_that_left_memory() {
    let b = ballot(1, 2);
    let log = entries(b, 5, 0);
    let restored = Restored {
        promised: b,
        decided: slot(5),
        chain: log[4].chain,
        timestamp: log[4].timestamp,
        compacted_to: slot(2),
        ..Restored::empty()
    };
    let mut bench = Bench::starting(&[1, 2, 3], restored);
    let serve = Output::ServeRows {
        to: NodeId(3),
        from: slot(3),
        up_to: slot(5),
        compacted_to: slot(2),
    };
    assert_eq!(bench.receive(3, ask(3)), [serve]);
    assert_eq!(
        sent(&bench.receive(3, ask(2))).len(),
        1,
        "compacted rows: an answer at once"
    );
}

#[test]
fn needs_a_snapshot_once_all_peers_have_compacted_the_rows() {
    let mut bench = Bench::new(3);
    round_ahead(&mut bench, &[2, 3]);
    let mut out = round_ahead(&mut bench, &[2, 3]);
    out.append(&mut round_ahead(&mut bench, &[2, 3]));
    assert_eq!(sent(&out), [(2, ask(1))]);
    let unexpected = bench.receive(3, compacted(70));
    assert!(
        unexpected.is_empty(),
        "an answer without a request does not count"
    );
    let out = bench.receive(2, compacted(80));
    assert_eq!(sent(&out), [(3, ask(1))], "the other peer is asked");
    assert_eq!(needs_snapshot(&out), None);
    let out = bench.receive(3, compacted(70));
    assert_eq!(needs_snapshot(&out), Some((3, slot(70))));
    // The core keeps working, and repeats the requests while it is behind.
    assert_eq!(sent(&bench.wait(CATCH_UP_RETRY_MS)), [(2, ask(1))]);
    let log = entries(ballot(1, 2), 2, 0);
    bench.receive(2, rows(1, &log));
    assert_eq!(bench.core.status().decided, slot(2));
}

#[test]
fn asks_another_peer_if_an_answer_is_overdue() {
    let mut bench = Bench::new(3);
    let mut receivers = Vec::new();
    for _ in 0..8 {
        let out = round_ahead(&mut bench, &[2, 3]);
        let requests = sent(&out).into_iter().filter(|(_, m)| *m == ask(1));
        receivers.extend(requests.map(|(to, _)| to));
    }
    assert_eq!(receivers[..3], [2, 3, 2], "{receivers:?}");
}

/// Installing a snapshot takes long, so other nodes should campaign.
#[test]
fn candidate_that_needs_a_snapshot_gives_up() {
    let mut bench = Bench::new(3);
    bench.campaign(&[2, 3]);
    let page = |decided, compacted_to| {
        Message::Promise(Promise {
            ballot: ballot(1, 1),
            decided: slot(decided),
            compacted_to: slot(compacted_to),
            page: 0,
            pages: 1,
            entries: Vec::new(),
            disk_seq: DiskSeq(0),
        })
    };
    let out = bench.receive(2, page(9, 5));
    assert_eq!(bench.core.status().role, RoleName::Follower);
    assert!(sent(&out).contains(&(2, ask(1))), "{out:?}");
    let mut bench = Bench::new(3);
    bench.campaign(&[2, 3]);
    let out = bench.receive(2, page(9, 0));
    assert_eq!(
        bench.core.status().role,
        RoleName::Candidate,
        "it fetches the rows and continues"
    );
    assert_eq!(sent(&out), [(2, ask(1))]);
    bench.receive(2, rows(1, &entries(ballot(0, 2), 9, 0)));
    let status = bench.core.status();
    assert_eq!((status.role, status.decided), (RoleName::Leader, slot(9)));
}

#[test]
fn learner_follows_the_leader_and_fetches_rows() {
    let mut bench = Bench::starting(&[2, 3, 4], Restored::empty());
    let out = bench.round(&[]);
    let pings = |o: &&Output| {
        matches!(
            o,
            Output::Send {
                message: Message::Ping(_),
                ..
            }
        )
    };
    assert_eq!(out.iter().filter(pings).count(), 3, "it pings the voters");
    assert!(sent(&out).is_empty(), "a learner sends no Hello");
    let leads = ballot(1, 2);
    let leader_ahead = |peer, pong| Pong {
        leading: (peer == 2).then_some(leads),
        ballot: leads,
        happy: true,
        decided: slot(2),
        chain: Chain([9; 32]),
        ..pong
    };
    let out = bench.round_with(&[2], leader_ahead);
    assert_eq!(
        sent(&out),
        [(2, ask(1))],
        "at once, because it gets no Accept"
    );
    assert_eq!(bench.core.status().leader, Some(NodeId(2)));
    bench.receive(2, rows(1, &entries(leads, 2, 0)));
    assert_eq!(applied(&bench.persisted()), [slot(1), slot(2)]);
    let b = ballot(2, 3);
    assert!(bench.receive(3, accept(b, &entries(b, 3, 0), 0)).is_empty());
    let from = slot(3);
    assert!(
        bench
            .receive(3, Message::Prepare(Prepare { ballot: b, from }))
            .is_empty()
    );
    for _ in 0..20 {
        bench.round(&[2, 3, 4]);
    }
    let status = bench.core.status();
    assert_eq!((status.promised, status.role), (leads, RoleName::Follower));
}

/// A driver needs this to promote only learners that keep up.
#[test]
fn voters_report_the_progress_of_learners() {
    let mut bench = Bench::new(3);
    let ping = |decided| {
        Message::Ping(Ping {
            epoch: Epoch::FIRST,
            round: 5,
            decided: slot(decided),
            disk_seq: crate::ids::DiskSeq(0),
            calm: false,
        })
    };
    for node in 0..LEARNERS_MAX as u64 + 4 {
        let out = bench.receive(2000 + node, ping(node));
        let answered = |o: &Output| {
            matches!(o, Output::Send { to, message: Message::Pong(pong) }
                if to.0 == 2000 + node && pong.round == 5)
        };
        assert!(out.iter().any(answered), "every node gets an answer");
    }
    bench.receive(2, ping(7));
    let status = bench.core.status();
    assert_eq!(status.learners.len(), LEARNERS_MAX, "bounded (I17)");
    assert_eq!(status.learners[&NodeId(2003)].decided, slot(3));
    bench.receive(2003, ping(8));
    assert_eq!(bench.core.status().learners[&NodeId(2003)].decided, slot(8));
    bench.now = bench.now.plus(LEARNER_SILENCE_MS + HEARTBEAT_MS);
    bench.receive(3001, ping(1));
    let known: Vec<NodeId> = bench.core.status().learners.into_keys().collect();
    assert_eq!(known, [NodeId(3001)], "silent learners are forgotten");
}

/// Unlike in Raft, a candidate with a shorter log can win. Otherwise a cluster would have no leader
/// if the only node that reaches a quorum is behind.
#[test]
fn promises_to_a_candidate_that_is_behind() {
    let (mut bench, log) = with_applied(4);
    let (ballot, from) = (ballot(2, 3), slot(1));
    let above = crate::testing::after(
        &log,
        log[0].ballot,
        crate::EntryKind::Batch,
        bytes::Bytes::new(),
    );
    bench.receive(2, accept(log[0].ballot, core::slice::from_ref(&above), 4));
    bench.persisted();
    bench.receive(3, Message::Prepare(Prepare { ballot, from }));
    match &sent(&bench.persisted())[..] {
        [(3, Message::Promise(promise))] => {
            assert_eq!(promise.decided, slot(4));
            assert_eq!(promise.entries, [above]);
        }
        other => panic!("expected one promise, not {other:?}"),
    }
}

#[test]
fn rejects_rows_that_no_correct_replica_sends() {
    let log = entries(ballot(1, 2), 3, 0);
    let with = |entries: &[Entry]| Rows {
        epoch: Epoch::FIRST,
        entries: entries.to_vec(),
        decided: slot(3),
        compacted_to: Slot::GENESIS,
    };
    assert!(are_well_formed(&with(&[])));
    assert!(are_well_formed(&with(&log)));
    assert!(
        !are_well_formed(&with(&[log[0].clone(), log[2].clone()])),
        "a hole"
    );
    assert!(
        !are_well_formed(&with(&[log[1].clone(), log[0].clone()])),
        "backwards"
    );
    let mut early = log[0].clone();
    early.slot = Slot::GENESIS;
    assert!(!are_well_formed(&with(&[early])), "before the first slot");
    let mut late = log[0].clone();
    late.timestamp = crate::Timestamp(crate::limits::TIMESTAMP_MAX.0 + 1);
    assert!(
        !are_well_formed(&with(&[late])),
        "beyond the highest timestamp"
    );
}

#[test]
fn fetch_belongs_to_one_peer() {
    let fetch = Fetch {
        peer: NodeId(2),
        target: slot(9),
        requested_at: Millis(0),
    };
    assert!(fetch.is_from(NodeId(2)));
    assert!(!fetch.is_from(NodeId(3)));
}
