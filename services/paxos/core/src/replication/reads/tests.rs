//! Linearizable reads, which see everything that was acknowledged before they began (invariant I15
//! in `docs/consensus.md`).

use alloc::vec::Vec;

use crate::ids::{Ballot, ReadToken, Slot};
use crate::limits::{HEARTBEAT_MS, READS_MAX};
use crate::message::{Confirm, Confirmed, Message, Nack, Prepare};
use crate::output::{Output, Rejection};
use crate::testing::{Bench, accept, accepted, ballot, entries, promise, sent, slot};
use crate::{Input, RoleName};

const LEADS: Ballot = Ballot {
    epoch: crate::Epoch::FIRST,
    round: crate::Round(1),
    node: crate::NodeId(1),
};

fn read(bench: &mut Bench, token: u64) -> Vec<Output> {
    let token = ReadToken(token);
    bench.step(Input::Read { token })
}

fn confirm(sequence: u64) -> Message {
    Message::Confirm(Confirm {
        ballot: LEADS,
        sequence,
    })
}

fn confirmed(sequence: u64) -> Message {
    Message::Confirmed(Confirmed {
        ballot: LEADS,
        sequence,
    })
}

fn ready(outputs: &[Output]) -> Vec<(u64, Slot)> {
    let one = |output: &Output| match output {
        Output::ReadReady { token, slot } => Some((token.0, *slot)),
        _ => None,
    };
    outputs.iter().filter_map(one).collect()
}

fn refused(outputs: &[Output]) -> Vec<(u64, Rejection)> {
    let one = |output: &Output| match output {
        Output::ReadRejected { token, reason } => Some((token.0, *reason)),
        _ => None,
    };
    outputs.iter().filter_map(one).collect()
}

fn confirms_to(outputs: &[Output]) -> Vec<u64> {
    let one = |(to, message): (u64, Message)| matches!(message, Message::Confirm(_)).then_some(to);
    sent(outputs).into_iter().filter_map(one).collect()
}

/// A read that arrives during a confirmation round waits for the next one. Acceptors may have
/// answered the current round before another leader acknowledged a write that the read must see.
#[test]
fn confirmation_covers_only_reads_that_arrived_before_it() {
    let mut bench = Bench::leader(3);
    assert_eq!(
        sent(&read(&mut bench, 1)),
        [(2, confirm(1)), (3, confirm(1))]
    );
    assert!(read(&mut bench, 2).is_empty());
    assert!(read(&mut bench, 3).is_empty());
    let out = bench.receive(2, confirmed(1));
    assert_eq!(ready(&out), [(1, Slot::GENESIS)]);
    assert_eq!(
        sent(&out),
        [(2, confirm(2)), (3, confirm(2))],
        "one round for both reads"
    );
    assert!(bench.receive(3, confirmed(1)).is_empty(), "a late answer");
    assert_eq!(ready(&bench.receive(3, confirmed(2))).len(), 2);
    assert!(
        bench.receive(2, confirmed(2)).is_empty(),
        "each read is answered once"
    );
}

#[test]
fn read_sees_what_was_decided_when_its_round_began() {
    let mut bench = Bench::leader(3);
    bench.propose(1, 1);
    bench.persisted();
    bench.receive(2, accepted(LEADS, 1));
    read(&mut bench, 1);
    bench.propose(2, 1);
    bench.persisted();
    bench.receive(2, accepted(LEADS, 2));
    assert_eq!(ready(&bench.receive(3, confirmed(1))), [(1, slot(1))]);
}

#[test]
fn counts_each_acceptor_once() {
    let mut bench = Bench::leader(5);
    read(&mut bench, 1);
    for _ in 0..3 {
        assert!(bench.receive(2, confirmed(1)).is_empty());
    }
    let other = Message::Confirmed(Confirmed {
        ballot: ballot(1, 3),
        sequence: 1,
    });
    assert!(
        bench.receive(3, other).is_empty(),
        "the answer is for another ballot"
    );
    assert!(
        bench.receive(9, confirmed(1)).is_empty(),
        "r9 is not a voter"
    );
    assert_eq!(ready(&bench.receive(3, confirmed(1))).len(), 1);
}

/// Messages may be lost.
#[test]
fn repeats_the_confirm_to_voters_that_have_not_answered() {
    let mut bench = Bench::leader(5);
    assert_eq!(confirms_to(&read(&mut bench, 1)), [2, 3, 4, 5]);
    bench.receive(4, confirmed(1));
    assert!(confirms_to(&bench.wait(HEARTBEAT_MS / 2)).is_empty());
    assert_eq!(confirms_to(&bench.wait(HEARTBEAT_MS)), [2, 3, 5]);
}

/// Earlier leaders may have acknowledged rows that this leader proposes again.
#[test]
fn reads_wait_until_selected_rows_are_decided() {
    let mut bench = Bench::new(3);
    let old = ballot(1, 2);
    let from = slot(1);
    bench.receive(2, Message::Prepare(Prepare { ballot: old, from }));
    bench.campaign(&[2, 3]);
    let mine = ballot(2, 1);
    bench.receive(3, promise(mine, entries(old, 1, 0)));
    assert!(confirms_to(&read(&mut bench, 1)).is_empty());
    bench.persisted();
    let out = bench.receive(2, accepted(mine, 1));
    assert_eq!(
        confirms_to(&out),
        [2, 3],
        "then the round begins automatically: {out:?}"
    );
    let answer = Message::Confirmed(Confirmed {
        ballot: mine,
        sequence: 1,
    });
    assert_eq!(ready(&bench.receive(3, answer)), [(1, slot(1))]);
}

/// The next epoch may have begun without this leader's knowledge.
#[test]
fn leader_with_a_seal_serves_no_reads() {
    let mut bench = Bench::leader(3);
    read(&mut bench, 1);
    read(&mut bench, 2);
    bench.reconfigure(1, &[1, 2]);
    let unsettled = Rejection::Unsettled;
    assert_eq!(refused(&read(&mut bench, 3)), [(3, unsettled)]);
    let out = bench.receive(2, confirmed(1));
    assert!(
        ready(&out).is_empty(),
        "the Seal was proposed during the round"
    );
    assert_eq!(refused(&out), [(1, unsettled), (2, unsettled)]);
}

#[test]
fn confirms_unless_it_has_promised_a_higher_ballot() {
    let (mut bench, low, high) = (Bench::new(3), ballot(1, 2), ballot(2, 3));
    let ask = |ballot| {
        Message::Confirm(Confirm {
            ballot,
            sequence: 7,
        })
    };
    let answer = |ballot| {
        Message::Confirmed(Confirmed {
            ballot,
            sequence: 7,
        })
    };
    assert_eq!(sent(&bench.receive(2, ask(low))), [(2, answer(low))]);
    bench.receive(2, accept(low, &[], 0));
    assert_eq!(sent(&bench.receive(2, ask(low))), [(2, answer(low))]);
    assert!(
        bench.receive(3, ask(low)).is_empty(),
        "only the owner of a ballot may ask"
    );
    bench.receive(3, accept(high, &[], 0));
    // This promise is not durable yet, but it counts: it may reach the candidate at any moment.
    let nack = Message::Nack(Nack {
        ballot: low,
        promised: high,
    });
    assert_eq!(sent(&bench.receive(2, ask(low))), [(2, nack)]);
}

#[test]
fn rejects_pending_reads_when_leadership_ends() {
    let mut bench = Bench::leader(3);
    read(&mut bench, 1);
    read(&mut bench, 2);
    let nack = Message::Nack(Nack {
        ballot: LEADS,
        promised: ballot(2, 3),
    });
    let out = bench.receive(2, nack);
    assert_eq!(bench.core.status().role, RoleName::Follower);
    let elsewhere = Rejection::NotLeader { leader: None };
    assert_eq!(refused(&out), [(1, elsewhere), (2, elsewhere)]);
    assert_eq!(refused(&read(&mut bench, 3)), [(3, elsewhere)]);
    assert!(bench.receive(2, confirmed(1)).is_empty());
}

#[test]
fn limits_pending_reads_and_needs_a_quorum() {
    let mut bench = Bench::leader(3);
    for token in 0..READS_MAX as u64 {
        assert!(refused(&read(&mut bench, token)).is_empty());
    }
    assert_eq!(refused(&read(&mut bench, 9)), [(9, Rejection::WindowFull)]);
    assert_eq!(ready(&bench.receive(2, confirmed(1))), [(0, Slot::GENESIS)]);
    for _ in 0..4 {
        bench.round(&[]);
    }
    assert_eq!(refused(&read(&mut bench, 10)), [(10, Rejection::NoQuorum)]);
}

#[test]
fn single_voter_confirms_itself() {
    let mut bench = Bench::new(1);
    while bench.core.status().role != RoleName::Leader {
        bench.round(&[]);
        bench.persisted();
    }
    assert_eq!(ready(&read(&mut bench, 1)), [(1, Slot::GENESIS)]);
}
