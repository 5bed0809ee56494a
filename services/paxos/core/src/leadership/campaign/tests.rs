//! When nodes campaign and when they give up.
//!
//! A node is *happy* while it has a working leader.

use super::doubled;
use crate::RoleName;
use crate::ids::Millis;
use crate::limits::{
    BACKOFF_MAX_MS, CAMPAIGN_WAIT_MIN_MS, CAMPAIGN_WAIT_MS, ELECTION_TIMEOUT_MS, HEARTBEAT_MS,
    PENALTY_MS, STUCK_MS, STUCK_RESET_MS, TICK_MS,
};
use crate::message::{Message, Nack, Pong, Prepare};
use crate::output::Event;
use crate::testing::{Bench, accepted, ballot, entries, promised_leader, rows, slot, traced};

#[test]
fn timeouts_double_up_to_a_limit() {
    assert_eq!(doubled(400, 0), 400);
    assert_eq!(doubled(400, 3), 3_200);
    assert_eq!(doubled(400, 40), BACKOFF_MAX_MS);
    assert_eq!(
        doubled(30_000, 1),
        30_000,
        "a longer timeout for a slow disk is not shortened"
    );
}

/// Runs rounds until the node campaigns. Returns after how many milliseconds, or `None` if it does
/// not within `within`.
fn campaigns_after(
    bench: &mut Bench,
    within: u64,
    answer: impl Fn(u64, Pong) -> Pong,
) -> Option<u64> {
    let began = bench.now;
    while bench.now.since(began) < within {
        bench.round_with(&[2, 3], &answer);
        for _ in 0..HEARTBEAT_MS / TICK_MS - 1 {
            if bench.core.status().role == RoleName::Candidate {
                return Some(bench.now.since(began));
            }
            bench.wait(TICK_MS);
        }
    }
    None
}

/// A partial partition: the peer reaches a leader that this node does not reach.
#[test]
fn does_not_campaign_beside_a_happy_neighbour() {
    let mut bench = Bench::new(3);
    let happy = |peer, pong| Pong {
        happy: peer == 3,
        ..pong
    };
    assert_eq!(campaigns_after(&mut bench, 3_000, happy), None);
    assert!(campaigns_after(&mut bench, 3_000, |_, pong| pong).is_some());
}

/// Two candidates that keep raising their ballots against each other would never elect a leader.
#[test]
fn tolerates_another_candidate_until_its_timeout() {
    let mut bench = Bench::new(3);
    let candidate = |peer, pong| Pong {
        ballot: ballot(5, 3),
        candidate: (peer == 3).then_some(ballot(5, 3)),
        ..pong
    };
    let began =
        campaigns_after(&mut bench, 10_000, candidate).expect("it campaigns after the timeout");
    assert!(began >= ELECTION_TIMEOUT_MS, "{began}");
    assert!(began <= ELECTION_TIMEOUT_MS + 6 * HEARTBEAT_MS, "{began}");
    let status = bench.core.status();
    assert_eq!(status.promised, ballot(6, 1), "above all ballots seen");
}

/// Also checks that a candidate whose ballot is below this node's promise is ignored, because this
/// node cannot vote for it.
#[test]
fn tolerates_a_candidate_exactly_until_its_timeout() {
    let campaigning = |at| {
        move |peer: u64, pong: Pong| Pong {
            ballot: at,
            candidate: (peer == 3).then_some(at),
            ..pong
        }
    };
    let mut bench = Bench::new(3);
    for _ in 0..4 {
        bench.round_with(&[2, 3], campaigning(ballot(5, 3)));
    }
    let since = HEARTBEAT_MS;
    bench.core.now = Millis(since + ELECTION_TIMEOUT_MS - 1);
    assert!(!bench.core.may_campaign(), "the candidate has 1 ms left");
    bench.core.now = Millis(since + ELECTION_TIMEOUT_MS);
    assert!(bench.core.may_campaign());

    let mut bench = Bench::new(3);
    let higher = Prepare {
        ballot: ballot(7, 2),
        from: slot(1),
    };
    bench.receive(2, Message::Prepare(higher));
    bench.persisted();
    // The candidate uses a new ballot in each round, so that its timeout never expires.
    let began = bench.now;
    for round in 1..6 {
        bench.round_with(&[2, 3], campaigning(ballot(round, 3)));
    }
    let status = bench.core.status();
    assert_eq!(
        (status.role, bench.now.since(began)),
        (RoleName::Candidate, 5 * HEARTBEAT_MS),
        "a candidate below the promise does not count"
    );
}

#[test]
fn candidate_that_learns_rows_gets_the_full_timeout_again() {
    let mut bench = Bench::new(3);
    bench.campaign(&[2, 3]);
    bench.wait(ELECTION_TIMEOUT_MS - HEARTBEAT_MS);
    bench.receive(2, rows(1, &entries(ballot(0, 2), 1, 0)));
    bench.wait(HEARTBEAT_MS + TICK_MS);
    assert_eq!(bench.core.status().role, RoleName::Candidate);
    bench.wait(ELECTION_TIMEOUT_MS);
    assert_eq!(bench.core.status().role, RoleName::Follower);
}

#[test]
fn leader_without_proposals_or_quorum_is_not_stuck() {
    let mut bench = Bench::leader(3);
    for _ in 0..2 * STUCK_MS / HEARTBEAT_MS {
        bench.round_with(&[2, 3], promised_leader);
        bench.persisted();
    }
    assert_eq!(bench.core.status().role, RoleName::Leader, "idle");
    bench.propose(1, 1);
    bench.persisted();
    for _ in 0..2 * STUCK_MS / HEARTBEAT_MS {
        bench.round(&[]);
        bench.persisted();
    }
    assert_eq!(bench.core.status().role, RoleName::Leader, "no quorum");
}

#[test]
fn forgets_that_it_was_stuck_after_steady_leadership() {
    let mut bench = Bench::leader(3);
    bench.core.election.stuck_count = 3;
    let began = bench.core.election.leading_since;
    while bench.now.since(began) < STUCK_RESET_MS - HEARTBEAT_MS {
        bench.round_with(&[2, 3], promised_leader);
        assert_eq!(bench.core.election.stuck_count, 3, "{:?}", bench.now);
    }
    for _ in 0..2 {
        bench.round_with(&[2, 3], promised_leader);
    }
    assert_eq!(bench.core.election.stuck_count, 0);
}

/// A campaign needs two rounds without a working leader, two rounds with a quorum, and a random
/// wait.
#[test]
fn campaigns_after_two_rounds_and_a_random_wait() {
    let mut bench = Bench::new(3);
    for _ in 0..20 {
        bench.round(&[]);
    }
    assert_eq!(
        bench.core.status().role,
        RoleName::Follower,
        "never without a quorum"
    );
    let took = campaigns_after(&mut bench, 3_000, |_, pong| pong).expect("the node campaigns");
    let rounds = 3 * HEARTBEAT_MS;
    assert!(took >= rounds + CAMPAIGN_WAIT_MIN_MS, "{took}");
    assert!(took <= rounds + CAMPAIGN_WAIT_MS + 2 * TICK_MS, "{took}");
}

#[test]
fn candidate_without_progress_gives_up_and_doubles_its_timeout() {
    let mut bench = Bench::new(3);
    let mut waits = alloc::vec::Vec::new();
    for _ in 0..2 {
        bench.campaign(&[2, 3]);
        let began = bench.now;
        while bench.core.status().role == RoleName::Candidate {
            bench.wait(TICK_MS);
            assert!(bench.now.since(began) < 10_000, "the candidate gives up");
        }
        waits.push(bench.now.since(began));
    }
    assert!((ELECTION_TIMEOUT_MS - HEARTBEAT_MS..=ELECTION_TIMEOUT_MS).contains(&waits[0]));
    assert!(waits[1] > waits[0] + ELECTION_TIMEOUT_MS / 2, "{waits:?}");
    bench.campaign(&[2, 3]);
    let promised = bench.core.status().promised;
    let higher = Nack {
        ballot: promised,
        promised: ballot(70, 3),
    };
    let out = bench.receive(2, Message::Nack(higher));
    assert!(traced(&out, Event::SteppedDown(promised)), "overtaken");
}

/// Heartbeats reach a quorum, but proposals do not.
#[test]
fn stuck_leader_steps_down_and_pauses_before_it_campaigns() {
    let mut bench = Bench::leader(3);
    bench.round(&[2, 3]);
    bench.propose(1, 1);
    let began = bench.now;
    while bench.core.status().role == RoleName::Leader {
        bench.round_with(&[2, 3], promised_leader);
        bench.persisted();
        assert!(bench.now.since(began) < 5_000, "the leader steps down");
    }
    let took = bench.now.since(began);
    assert!(
        (STUCK_MS..STUCK_MS + 3 * HEARTBEAT_MS).contains(&took),
        "{took}"
    );
    let again =
        campaigns_after(&mut bench, 5_000, promised_leader).expect("it campaigns after the pause");
    assert!(again >= PENALTY_MS - HEARTBEAT_MS, "{again}");
}

#[test]
fn leader_with_progress_stays() {
    let mut bench = Bench::leader(3);
    for token in 1..40 {
        if token % 4 == 0 {
            bench.propose(token, 1);
            bench.persisted();
            bench.receive(2, accepted(ballot(1, 1), token / 4));
        }
        bench.round_with(&[2, 3], promised_leader);
        bench.persisted();
        assert_eq!(bench.core.status().role, RoleName::Leader, "{token}");
    }
}

/// The other voters decide without this disk, but the leader cannot apply, so its clients get no
/// answers.
#[test]
fn leader_with_a_hanging_disk_steps_down() {
    let mut bench = Bench::leader(3);
    bench.propose(1, 1);
    bench.receive(2, accepted(ballot(1, 1), 1));
    bench.receive(3, accepted(ballot(1, 1), 1));
    let began = bench.now;
    while bench.core.status().role == RoleName::Leader {
        // The peers report slow disks too, so that no leadership transfer begins.
        bench.round_with(&[2, 3], |_, pong| Pong {
            ballot: ballot(1, 1),
            commit_latency_ms: 250,
            ..pong
        });
        assert!(bench.now.since(began) < 5_000, "the leader steps down");
    }
    assert!(bench.now.since(began) >= STUCK_MS);
}

/// Phase 1 waits for commits, so on slow disks it needs more time.
#[test]
fn election_timeout_follows_the_median_commit_latency() {
    let mut bench = Bench::new(3);
    assert_eq!(bench.core.election_timeout_ms(), ELECTION_TIMEOUT_MS);
    bench.round_with(&[2, 3], |peer, pong| Pong {
        commit_latency_ms: if peer == 2 { 300 } else { 9_000 },
        ..pong
    });
    assert_eq!(bench.core.election_timeout_ms(), 900);
    // The median of five.
    let mut bench = Bench::new(5);
    bench.round_with(&[2, 3, 4, 5], |peer, pong| Pong {
        commit_latency_ms: [1, 200, 9_000, 9_000][peer as usize - 2],
        ..pong
    });
    assert_eq!(bench.core.election_timeout_ms(), 600);
}
