//! When a node sleeps (slows its heartbeats down), and what wakes it. A node is *alert* after a
//! sign of trouble, and *calm* otherwise. The simulator tests the effect on a whole cluster.

use alloc::vec::Vec;

use crate::ids::{NodeId, ReadToken, Slot};
use crate::input::Input;
use crate::limits::{
    ALERT_ROUNDS, CACHE_BYTES_QUIET, ENTRY_OVERHEAD_BYTES, HEARTBEAT_MS, RECONNECT_MS, SLEEP_MS,
    TICK_MS,
};
use crate::message::{Message, Ping, Pong};
use crate::output::Output;
use crate::testing::{Bench, accept, accepted, ballot, entries, pong, promised_leader, slot};

fn pinged(outputs: &[Output]) -> Vec<u64> {
    let receiver = |output: &Output| match output {
        Output::Send {
            to,
            message: Message::Ping(_),
        } => Some(to.0),
        _ => None,
    };
    outputs.iter().filter_map(receiver).collect()
}

/// Runs rounds until the node sleeps. The last of them has just begun.
fn fall_asleep(mut bench: Bench, answer: impl Fn(u64, Pong) -> Pong) -> Bench {
    for _ in 0..2 * ALERT_ROUNDS {
        bench.round_with(&[2, 3], |peer, pong| Pong {
            calm: true,
            ..answer(peer, pong)
        });
        bench.persisted();
        if bench.core.is_asleep() {
            return bench;
        }
    }
    panic!("the node stays awake");
}

fn sleeping_leader() -> Bench {
    fall_asleep(Bench::leader(3), promised_leader)
}

/// A sleeping follower of node 2.
fn sleeping_follower() -> Bench {
    let mut bench = Bench::new(3);
    bench.receive(2, accept(ballot(1, 2), &[], 0));
    fall_asleep(bench, |peer, pong| Pong {
        leading: (peer == 2).then_some(ballot(1, 2)),
        happy: true,
        ..pong
    })
}

/// Lets time pass until the next round begins, and returns how long that took.
fn next_round_after(bench: &mut Bench) -> u64 {
    let began = bench.now;
    while pinged(&bench.wait(TICK_MS)).is_empty() {
        assert!(bench.now.since(began) < 2 * SLEEP_MS, "no round begins");
    }
    bench.now.since(began)
}

fn ping(bench: &Bench, calm: bool) -> Message {
    Message::Ping(Ping {
        calm,
        ..bench.core.ping()
    })
}

#[test]
fn sleeps_for_a_second_and_a_follower_a_little_longer() {
    assert_eq!(next_round_after(&mut sleeping_leader()), SLEEP_MS);
    let follower = next_round_after(&mut sleeping_follower());
    assert_eq!(follower, SLEEP_MS + HEARTBEAT_MS);
}

#[test]
fn follower_begins_its_round_with_the_leader_only() {
    let mut bench = sleeping_follower();
    bench.wait(SLEEP_MS);
    bench.receive(3, ping(&bench, true));
    assert!(bench.core.is_asleep());
    bench.receive(2, ping(&bench, true));
    assert_eq!(pinged(&bench.step(Input::Tick)), [2, 3]);
}

/// If a peer's alert made this node alert too, the two would keep each other awake for ever.
#[test]
fn wakes_for_an_alert_voter_but_stays_calm() {
    let mut bench = sleeping_leader();
    bench.receive(9, ping(&bench, false));
    assert!(bench.core.is_asleep(), "a learner wakes no voter");
    bench.receive(3, ping(&bench, false));
    for _ in 0..3 {
        assert_eq!(pinged(&bench.round_with(&[2, 3], promised_leader)), [2, 3]);
        assert!(bench.core.ping().calm && !bench.core.is_asleep());
    }
}

#[test]
fn becomes_alert_when_an_answer_is_missing() {
    let mut bench = sleeping_leader();
    next_round_after(&mut bench);
    assert_eq!(next_round_after(&mut bench), HEARTBEAT_MS);
    assert!(!bench.core.ping().calm);
}

#[test]
fn becomes_alert_when_a_command_or_a_read_waits() {
    let requests: [fn(&mut Bench) -> Vec<Output>; 2] = [
        |bench| bench.propose(1, 1),
        |bench| {
            let token = ReadToken(1);
            bench.step(Input::Read { token })
        },
    ];
    for request in requests {
        for (mut bench, after_ms) in [
            (sleeping_leader(), HEARTBEAT_MS),
            (sleeping_follower(), TICK_MS),
        ] {
            bench.wait(SLEEP_MS / 2);
            request(&mut bench);
            assert_eq!(next_round_after(&mut bench), after_ms);
            assert!(!bench.core.ping().calm);
        }
    }
}

#[test]
fn follower_becomes_alert_when_a_row_stays_undecided() {
    let (mut bench, b) = (sleeping_follower(), ballot(1, 2));
    bench.wait(SLEEP_MS / 2);
    bench.receive(2, accept(b, &entries(b, 1, 0), 0));
    assert_eq!(next_round_after(&mut bench), HEARTBEAT_MS);
    assert!(!bench.core.ping().calm);
}

#[test]
fn sleeps_on_after_a_prompt_decision_and_wakes_a_learner_once() {
    let mut bench = sleeping_leader();
    let until = bench.core.quiet_until();
    bench.receive(8, ping(&bench, false));
    bench.receive(9, ping(&bench, true));
    for (number, woken) in [(1, &[9][..]), (2, &[])] {
        bench.propose(number, 1);
        assert!(bench.core.is_busy());
        bench.persisted();
        let out = bench.receive(2, accepted(ballot(1, 1), number));
        assert_eq!(pinged(&out), woken);
        assert!(bench.core.quiet_until() < until, "node 3 has not answered");
        bench.receive(3, accepted(ballot(1, 1), number));
        assert_eq!(bench.core.quiet_until(), until);
    }
}

#[test]
fn probe_begins_one_round_here_and_at_sleeping_learners() {
    let mut bench = sleeping_follower();
    bench.receive(9, ping(&bench, true));
    assert_eq!(pinged(&bench.step(Input::Probe)), [9]);
    assert_eq!(next_round_after(&mut bench), HEARTBEAT_MS);
    assert!(bench.core.ping().calm);
}

#[test]
fn broken_connection_counts_as_a_missed_round_only_for_the_leader() {
    for (peer, stays_happy) in [(2, false), (3, true)] {
        let mut bench = sleeping_follower();
        bench.wait(SLEEP_MS / 2);
        bench.step(Input::ConnectionLost { peer: NodeId(9) });
        assert!(bench.core.is_asleep(), "node 9 does not vote");
        let (peer, lost_at) = (NodeId(peer), bench.now);
        bench.step(Input::ConnectionLost { peer });
        assert_eq!(next_round_after(&mut bench), RECONNECT_MS);
        let status = bench.core.status();
        assert_eq!(status.happy, stays_happy);
        assert_eq!(status.peers[&peer].last_contact, Some(lost_at));
        assert_eq!(status.leader_seen_at == lost_at, !stays_happy);
    }
}

#[test]
fn rounds_go_on_while_a_connection_keeps_breaking() {
    let mut bench = sleeping_follower();
    let mut pings = 0;
    for _ in 0..SLEEP_MS / TICK_MS {
        bench.step(Input::ConnectionLost { peer: NodeId(3) });
        pings += pinged(&bench.wait(TICK_MS)).len() as u64;
    }
    assert_eq!(pings, 2 * SLEEP_MS / HEARTBEAT_MS);
}

#[test]
fn time_asleep_does_not_count_as_a_slow_answer() {
    let mut bench = sleeping_leader();
    let late = Message::Pong(pong(bench.core.ping().round, ballot(1, 1)));
    bench.wait(SLEEP_MS / 2);
    bench.receive(3, late);
    assert_eq!(bench.core.election.round_ms(), HEARTBEAT_MS);
}

#[test]
fn frees_applied_rows_when_it_sleeps_and_no_voter_lacks_them() {
    for (behind, is_kept) in [(0, false), (1, true)] {
        let mut bench = Bench::leader(3);
        bench.propose(1, 2 * CACHE_BYTES_QUIET);
        bench.persisted();
        let ballot = bench.core.leading().expect("it leads");
        for peer in [2, 3] {
            bench.receive(peer, accepted(ballot, 1));
        }
        let slot = bench.core.log.decided();
        bench.step(Input::Applied { slot });
        assert!(bench.core.log.holds(slot));
        let progress = |slot| (slot, bench.core.log.chain_at(slot).expect("a chain"));
        let (second, third) = (progress(slot), progress(Slot(slot.0 - behind)));
        let answer = |peer, pong| {
            let (decided, chain) = if peer == 2 { second } else { third };
            Pong {
                calm: true,
                decided,
                chain,
                ..promised_leader(peer, pong)
            }
        };
        for _ in 0..2 * ALERT_ROUNDS {
            if !bench.core.is_asleep() {
                bench.round_with(&[2, 3], answer);
                bench.persisted();
            }
        }
        assert_eq!(next_round_after(&mut bench), SLEEP_MS);
        assert_eq!(bench.core.log.holds(slot), is_kept);
    }
}

/// A follower's own timer never ends a round while the leader's `Ping` arrives in time.
#[test]
fn follower_frees_applied_rows_when_the_leader_begins_its_round() {
    let (mut bench, b) = (Bench::new(3), ballot(1, 2));
    let count = (CACHE_BYTES_QUIET / ENTRY_OVERHEAD_BYTES) as u64 + 1;
    bench.receive(2, accept(b, &entries(b, count, 0), count));
    bench.persisted();
    let decided = bench.core.log.decided();
    bench.step(Input::Applied { slot: decided });
    let chain = bench.core.log.chain_at(decided).expect("a chain");
    let mut bench = fall_asleep(bench, |peer, pong| Pong {
        leading: (peer == 2).then_some(b),
        happy: true,
        decided,
        chain,
        ..pong
    });
    bench.wait(SLEEP_MS);
    assert!(bench.core.log.holds(slot(1)));
    bench.receive(2, ping(&bench, true));
    bench.step(Input::Tick);
    assert!(!bench.core.log.holds(slot(1)));
}
