//! Which heartbeat answers count for elections (*evidence*), and when a node is *happy*, meaning
//! that it has a working leader.

use alloc::vec::Vec;

use crate::ids::{Ballot, DiskSeq, Epoch, Millis, NodeId, Slot};
use crate::limits::{HEARTBEAT_MAX_MS, HEARTBEAT_MS, LEARNER_SILENCE_MS, TICK_MS};
use crate::message::{Message, Ping, Pong, Prepare};
use crate::output::{Event, Output};
use crate::testing::{Bench, accept, ballot, pong, promise, slot, traced};
use crate::{Input, RoleName};

fn ping(round: u64) -> Message {
    Message::Ping(Ping {
        epoch: Epoch::FIRST,
        round,
        decided: Slot::GENESIS,
        disk_seq: DiskSeq(0),
        calm: false,
    })
}

/// The node's answer to a `Ping`.
fn answer(bench: &mut Bench) -> Pong {
    let out = bench.receive(2, ping(7));
    let pong = out.iter().find_map(|output| match output {
        Output::Send {
            message: Message::Pong(pong),
            ..
        } => Some(*pong),
        _ => None,
    });
    pong.expect("every Ping is answered")
}

/// Over a one-way link, this node gets `Ping`s from a peer that it cannot reach. Such a peer does
/// not count towards a quorum, and neither do repeated or late answers.
#[test]
fn counts_only_answers_to_the_current_round() {
    let mut bench = Bench::new(5);
    for round in 0..4 {
        bench.round(&[2]);
        for peer in [2, 2, 3, 4, 5] {
            let late = pong(round, Ballot::ZERO);
            bench.receive(peer, Message::Pong(late));
            bench.receive(peer, ping(round));
        }
        let status = bench.core.status();
        assert!(!status.quorum_connected, "two of five are no quorum");
    }
    bench.round(&[2, 3]);
    bench.round(&[]);
    assert!(bench.core.status().quorum_connected);
    bench.round(&[]);
    assert!(
        !bench.core.status().quorum_connected,
        "answers count for one round only"
    );
}

/// Lets 10 s pass, while r2 answers each `Ping` after `delay` ms. Returns the time from the last
/// round without a quorum to the end, in ms.
fn connected_for(bench: &mut Bench, delay: u64) -> u64 {
    let mut answers: Vec<(Millis, u64)> = Vec::new();
    let end = bench.now.plus(10_000);
    let mut disconnected = bench.now;
    while bench.now < end {
        for output in bench.wait(TICK_MS) {
            if let Output::Send {
                to: NodeId(2),
                message: Message::Ping(ping),
            } = output
            {
                answers.push((bench.now.plus(delay), ping.round));
            }
        }
        let now = bench.now;
        for (_, round) in answers.extract_if(.., |(due, _)| *due <= now) {
            bench.receive(2, Message::Pong(pong(round, Ballot::ZERO)));
        }
        if !bench.core.status().quorum_connected {
            disconnected = bench.now;
        }
    }
    end.since(disconnected)
}

/// Replicas that are far away or on a busy machine still form a quorum.
#[test]
fn rounds_last_as_long_as_answers_take() {
    let mut bench = Bench::new(3);
    let length = |bench: &Bench| bench.core.election.round_ms();
    assert!(connected_for(&mut bench, 30) > 9_000);
    assert_eq!(length(&bench), HEARTBEAT_MS);
    assert!(connected_for(&mut bench, 350) > 5_000);
    assert!((600..=HEARTBEAT_MAX_MS).contains(&length(&bench)));
    assert!(connected_for(&mut bench, 30) > 9_000);
    assert_eq!(length(&bench), HEARTBEAT_MS, "they shrink again");
}

/// Otherwise two followers could keep each other happy after the death of their leader.
#[test]
fn follower_is_happy_only_because_of_its_own_leader() {
    let b = ballot(3, 2);
    let is_happy = |answer: fn(u64, Pong) -> Pong| {
        let mut bench = Bench::new(3);
        bench.receive(2, accept(b, &[], 0));
        bench.round_with(&[2, 3], answer);
        bench.round(&[]);
        bench.core.status().happy
    };
    assert!(is_happy(|peer, pong| Pong {
        leading: (peer == 2).then_some(ballot(3, 2)),
        happy: peer == 2,
        ..pong
    }));
    assert!(
        !is_happy(|peer, pong| Pong {
            leading: (peer == 2).then_some(ballot(3, 2)),
            happy: false,
            ..pong
        }),
        "the leader has lost its quorum"
    );
    assert!(
        !is_happy(|peer, pong| Pong {
            leading: (peer == 2).then_some(ballot(2, 2)),
            happy: true,
            ..pong
        }),
        "the leader's proposals would be refused here"
    );
    assert!(
        !is_happy(|_, pong| Pong {
            leading: None,
            happy: true,
            quorum_connected: true,
            ..pong
        }),
        "a happy neighbour is not a leader"
    );
    assert!(
        !is_happy(|peer, pong| Pong {
            leading: (peer == 3).then_some(ballot(3, 3)),
            happy: true,
            ..pong
        }),
        "this node has not promised that ballot"
    );
}

#[test]
fn new_promise_ends_following() {
    let (mut bench, low, high) = (Bench::new(3), ballot(1, 2), ballot(2, 3));
    bench.receive(2, accept(low, &[], 0));
    bench.round_with(&[2], |_, pong| Pong {
        leading: Some(ballot(1, 2)),
        happy: true,
        ..pong
    });
    bench.round(&[]);
    assert!(bench.core.status().happy);
    assert_eq!(answer(&mut bench).following, Some(NodeId(2)));
    let from = slot(1);
    let out = bench.receive(3, Message::Prepare(Prepare { ballot: high, from }));
    assert!(traced(&out, Event::Leaderless));
    let pong = answer(&mut bench);
    assert_eq!(
        (pong.happy, pong.following, pong.ballot),
        (false, None, high)
    );
    assert_eq!(bench.core.status().promised, high);
}

/// The leader keeps its role and resumes when the quorum returns, unless another node takes over.
#[test]
fn leader_reports_that_it_lost_its_quorum() {
    let mut bench = Bench::leader(5);
    let reported = |out: &[Output], connected| traced(out, Event::QuorumConnected(connected));
    bench.round(&[2, 3]);
    assert!(!reported(&bench.round(&[2]), true), "no change");
    assert!(answer(&mut bench).happy);
    assert_eq!(answer(&mut bench).following, None, "it leads");
    assert!(reported(&bench.round(&[2]), false));
    let pong = answer(&mut bench);
    assert_eq!((pong.happy, pong.quorum_connected), (false, false));
    assert_eq!(pong.leading, Some(ballot(1, 1)));
    bench.round(&[2, 3]);
    bench.round(&[]);
    assert!(answer(&mut bench).happy);
}

/// That peer would reject the leader's next proposals.
#[test]
fn leader_steps_down_when_a_peer_reports_a_higher_ballot() {
    let mut bench = Bench::leader(3);
    let same = Message::Pong(pong(1, ballot(1, 1)));
    assert!(!traced(
        &bench.receive(2, same),
        Event::SteppedDown(ballot(1, 1))
    ));
    let out = bench.receive(2, Message::Pong(pong(1, ballot(2, 3))));
    assert!(traced(&out, Event::SteppedDown(ballot(1, 1))));
    assert_eq!(bench.core.status().role, RoleName::Follower);
}

/// Until the promise is durable, a crash could make this node use the same ballot again (rule D1 in
/// `docs/consensus.md`).
#[test]
fn reports_its_own_ballot_only_once_it_is_durable() {
    let mut bench = Bench::new(3);
    while bench.core.status().role != RoleName::Candidate {
        bench.round(&[2, 3]);
    }
    let pong = answer(&mut bench);
    assert_eq!((pong.ballot, pong.candidate), (Ballot::ZERO, None));
    bench.persisted();
    let pong = answer(&mut bench);
    assert_eq!(
        (pong.ballot, pong.candidate),
        (ballot(1, 1), Some(ballot(1, 1)))
    );
}

#[test]
fn rounds_have_a_fixed_length() {
    let mut bench = Bench::new(3);
    bench.round(&[]);
    let pings = |out: &[Output]| {
        let is_ping = |o: &&Output| {
            matches!(
                o,
                Output::Send {
                    message: Message::Ping(_),
                    ..
                }
            )
        };
        out.iter().filter(is_ping).count()
    };
    assert_eq!(pings(&bench.wait(HEARTBEAT_MS - 1)), 0);
    assert_eq!(pings(&bench.step(Input::Tick)), 0);
    assert_eq!(pings(&bench.wait(1)), 2);
}

/// A leader that stepped down for lack of progress must not campaign early because the epoch
/// changes.
#[test]
fn new_epoch_keeps_the_pause_of_a_stuck_leader() {
    let mut bench = Bench::new(3);
    let bar = Millis(5_000);
    bench.core.election.no_campaign_before = bar;
    bench.core.election.failed_campaigns = 3;
    bench.core.election.begin_epoch(Millis(7));
    assert_eq!(bench.core.election.no_campaign_before, bar);
    assert_eq!(bench.core.election.failed_campaigns, 0);
}

#[test]
fn forgets_silent_learners_at_the_limit() {
    let mut bench = Bench::new(3);
    bench
        .core
        .election
        .record_learner(NodeId(8), slot(1), Millis(0));
    bench
        .core
        .election
        .record_learner(NodeId(9), slot(1), Millis(1));
    let now = Millis(LEARNER_SILENCE_MS);
    bench.core.election.record_learner(NodeId(7), slot(1), now);
    let known: Vec<NodeId> = bench.core.election.learners.keys().copied().collect();
    assert_eq!(known, [NodeId(7), NodeId(9)]);
}

#[test]
fn forgets_all_answers_of_a_peer() {
    let mut bench = Bench::new(3);
    bench.round(&[2, 3]);
    bench.round(&[2]);
    let election = &mut bench.core.election;
    assert_eq!(
        election.last_contact(NodeId(2)),
        Some(Millis(2 * HEARTBEAT_MS))
    );
    assert_eq!(election.last_contact(NodeId(3)), Some(Millis(HEARTBEAT_MS)));
    election.forget_peer(NodeId(2));
    assert_eq!(election.last_contact(NodeId(2)), None);
    assert!(!election.is_reachable(NodeId(2)) && !election.current_pongs.contains_key(&NodeId(2)));
}

/// A peer's answer to the current round counts, or else its answer to the previous round.
#[test]
fn evidence_is_the_latest_answer_of_each_peer() {
    let mut bench = Bench::new(5);
    bench.round_with(&[2, 3], |_, pong| pong);
    bench.round_with(&[3, 4], |_, pong| Pong {
        happy: true,
        ..pong
    });
    let evidence = bench.core.election.evidence();
    let latest: Vec<(u64, bool)> = evidence.map(|(node, pong)| (node.0, pong.happy)).collect();
    assert_eq!(latest, [(2, false), (3, true), (4, true)]);
}

#[test]
fn follows_the_owner_of_its_promise_once_that_one_leads() {
    let (mut bench, b) = (Bench::new(3), ballot(3, 2));
    let from = slot(1);
    bench.receive(2, Message::Prepare(Prepare { ballot: b, from }));
    bench.persisted();
    let report = |leading| {
        Message::Pong(Pong {
            leading,
            ..pong(0, b)
        })
    };
    for other in [None, Some(ballot(2, 2))] {
        let out = bench.receive(2, report(other));
        assert!(!traced(&out, Event::Following(b)), "{other:?}");
    }
    assert!(traced(
        &bench.receive(2, report(Some(b))),
        Event::Following(b)
    ));
}

#[test]
fn campaigns_exactly_at_the_scheduled_time() {
    let mut bench = Bench::new(3);
    while bench.core.election.campaign_at.is_none() {
        bench.round(&[2, 3]);
    }
    let at = bench.core.election.campaign_at.unwrap();
    bench.wait(at.since(bench.now) - 1);
    assert_eq!(bench.core.status().role, RoleName::Follower);
    bench.wait(1);
    assert_eq!(bench.core.status().role, RoleName::Candidate);
}

/// Proposals count as signs of life, even if the answers to heartbeats are lost.
#[test]
fn drops_its_leader_after_two_silent_rounds() {
    let b = ballot(1, 2);
    let leaderless = |out: &[Output]| traced(out, Event::Leaderless);
    let mut bench = Bench::new(3);
    bench.receive(2, accept(b, &[], 0));
    assert!(!leaderless(&bench.round(&[3])), "silent for one round");
    assert!(leaderless(&bench.round(&[3])), "silent for two rounds");

    let mut bench = Bench::new(3);
    for _ in 0..2 {
        bench.receive(2, accept(b, &[], 0));
        assert!(!leaderless(&bench.round(&[3])), "it proposes");
    }
    let mut bench = Bench::leader(3);
    for _ in 0..6 {
        assert!(
            !leaderless(&bench.round(&[])),
            "a leader follows no other node"
        );
    }
}

#[test]
fn learner_follows_the_leader_with_the_highest_ballot() {
    let mut bench = Bench::starting(&[2, 3, 4], crate::Restored::empty());
    let mut after_report = |leading: Option<Ballot>, happy| {
        let report = |_: u64, pong: Pong| Pong {
            leading,
            happy,
            ..pong
        };
        bench.round_with(&[2], report);
        let follows = bench.core.leader_hint();
        bench.round(&[]);
        (bench.core.status().happy, follows)
    };
    let (second, third) = (Some(NodeId(2)), Some(NodeId(3)));
    assert_eq!(
        after_report(None, true),
        (false, None),
        "a happy follower is not a leader"
    );
    assert_eq!(after_report(Some(ballot(4, 2)), false), (false, second));
    assert_eq!(after_report(Some(ballot(5, 3)), true), (true, third));
    assert_eq!(
        after_report(Some(ballot(4, 2)), true),
        (true, third),
        "a lower ballot"
    );
}

#[test]
fn new_leader_follows_itself_and_is_happy() {
    let mut bench = Bench::new(3);
    let b = ballot(1, 1);
    bench.campaign(&[2, 3]);
    bench.core.election.failed_campaigns = 2;
    let out = bench.receive(2, promise(b, Vec::new()));
    assert!(traced(&out, Event::Leading(b)));
    assert!(!traced(&out, Event::Following(b)));
    assert_eq!(bench.core.leader_hint(), Some(NodeId(1)));
    assert_eq!(bench.core.election.failed_campaigns, 0);
    assert!(answer(&mut bench).happy);
}
