//! Leadership transfer, and leaders with a full or slow disk.

use alloc::vec::Vec;

use crate::ids::{Ballot, NodeId};
use crate::limits::{HEARTBEAT_MS, SLOW_DISK_MS, TICK_MS, TRANSFER_TIMEOUT_MS};
use crate::message::{CampaignNow, Gap, Message, Ping, Pong};
use crate::output::{Event, Output, Rejection};
use crate::testing::{
    Bench, accept, accepted, ballot, entries, rejected, sent, slot, traced, wrote,
};
use crate::{Input, ReadToken, RoleName};

fn transfer(bench: &mut Bench, to: u64) -> Vec<Output> {
    let to = NodeId(to);
    bench.step(Input::TransferLeadership { to })
}

fn space(bench: &mut Bench, low: bool) -> Vec<Output> {
    bench.step(Input::Space { low })
}

/// The nodes that were asked to campaign.
fn asked_to_campaign(outputs: &[Output]) -> Vec<u64> {
    let one =
        |(to, message): (u64, Message)| matches!(message, Message::CampaignNow(_)).then_some(to);
    sent(outputs).into_iter().filter_map(one).collect()
}

fn campaign_now(ballot: Ballot) -> Message {
    Message::CampaignNow(CampaignNow { ballot })
}

/// A target that lacks rows would have to fetch them first, and the cluster would have no leader
/// meanwhile.
#[test]
fn asks_the_target_to_campaign_once_it_has_every_row() {
    let (mut bench, b) = (Bench::leader(3), ballot(1, 1));
    bench.propose(1, 1);
    bench.persisted();
    let out = transfer(&mut bench, 2);
    assert!(asked_to_campaign(&out).is_empty());
    let unsettled = Some(Rejection::Unsettled);
    assert_eq!(
        rejected(&bench.propose(2, 1)),
        unsettled,
        "or the target would never have every row"
    );
    let out = bench.receive(3, accepted(b, 1));
    assert!(
        asked_to_campaign(&out).is_empty(),
        "decided, but not on the target's disk"
    );
    let out = bench.receive(2, accepted(b, 1));
    assert_eq!(asked_to_campaign(&out), [2]);
    let to = NodeId(2);
    assert!(traced(&out, Event::TransferringLeadership { to }));
}

/// A `CampaignNow` may be lost.
#[test]
fn repeats_the_request_once_per_round() {
    let mut bench = Bench::leader(3);
    assert_eq!(asked_to_campaign(&transfer(&mut bench, 3)), [3]);
    assert!(asked_to_campaign(&bench.wait(TICK_MS)).is_empty());
    assert_eq!(asked_to_campaign(&bench.wait(HEARTBEAT_MS)), [3]);
}

#[test]
fn resumes_if_the_target_does_not_take_over() {
    let mut bench = Bench::leader(3);
    transfer(&mut bench, 2);
    bench.wait(TRANSFER_TIMEOUT_MS - 1);
    assert_eq!(rejected(&bench.propose(1, 1)), Some(Rejection::Unsettled));
    assert!(
        asked_to_campaign(&bench.wait(1)).is_empty(),
        "the transfer has timed out"
    );
    assert_eq!(rejected(&bench.propose(2, 1)), None);
    assert_eq!(bench.core.status().role, RoleName::Leader);
}

#[test]
fn only_a_leader_transfers_and_only_to_a_voter() {
    let mut bench = Bench::leader(3);
    for to in [1, 9] {
        assert!(transfer(&mut bench, to).is_empty());
    }
    assert_eq!(
        rejected(&bench.propose(1, 1)),
        None,
        "no transfer is in progress"
    );
    bench.persisted();
    bench.receive(2, accepted(ballot(1, 1), 1));
    bench.receive(3, accepted(ballot(1, 1), 1));
    transfer(&mut bench, 2);
    assert!(transfer(&mut bench, 3).is_empty(), "one transfer at a time");
    assert_eq!(asked_to_campaign(&bench.wait(HEARTBEAT_MS)), [2]);
    let mut sealing = Bench::leader(3);
    sealing.reconfigure(1, &[1, 2]);
    assert!(transfer(&mut sealing, 2).is_empty(), "the epoch is ending");
    assert!(
        transfer(&mut Bench::new(3), 2).is_empty(),
        "a follower cannot transfer"
    );
}

/// Otherwise any node could start elections.
#[test]
fn campaigns_only_at_the_request_of_its_leader() {
    let (mut bench, low, high) = (Bench::new(3), ballot(1, 2), ballot(2, 2));
    bench.receive(2, accept(low, &[], 0));
    assert!(
        bench.receive(3, campaign_now(low)).is_empty(),
        "not the owner of the ballot"
    );
    bench.receive(2, accept(high, &[], 0));
    bench.persisted();
    assert!(
        bench.receive(2, campaign_now(low)).is_empty(),
        "an outdated ballot"
    );
    let out = bench.receive(2, campaign_now(high));
    assert!(traced(&out, Event::Campaigning(ballot(3, 1))));
    assert!(
        sent(&out).is_empty(),
        "not before its own promise is durable (D1)"
    );
    let asks = |(_, m): &(u64, Message)| matches!(m, Message::Prepare(_));
    assert!(sent(&bench.persisted()).iter().all(asks));
    assert!(
        bench.receive(2, campaign_now(high)).is_empty(),
        "it campaigns already"
    );
}

/// The acceptor reports its full disk, and requests the dropped rows when it has space again.
#[test]
fn full_disk_accepts_no_new_rows() {
    let (mut bench, b) = (Bench::new(3), ballot(1, 2));
    let rows = entries(b, 2, 0);
    bench.receive(2, accept(b, &rows[..1], 0));
    bench.persisted();
    space(&mut bench, true);
    let out = bench.receive(2, accept(b, &rows[1..], 0));
    assert!(!wrote(&out) && sent(&out).is_empty());
    let again = bench.receive(2, accept(b, &rows[..1], 0));
    assert_eq!(
        sent(&again),
        [(2, accepted(b, 1))],
        "earlier rows are still acknowledged"
    );
    let ping = Message::Ping(Ping {
        epoch: crate::Epoch::FIRST,
        round: 1,
        decided: slot(1),
        disk_seq: crate::ids::DiskSeq(0),
        calm: false,
    });
    let full = |o: &Output| {
        matches!(
            o,
            Output::Send {
                message: Message::Pong(pong),
                ..
            } if pong.no_space
        )
    };
    assert!(bench.receive(2, ping).iter().any(full));
    let expect = slot(2);
    let gap = Message::Gap(Gap { ballot: b, expect });
    assert_eq!(sent(&space(&mut bench, false)), [(2, gap)]);
}

#[test]
fn leader_with_a_full_disk_transfers_leadership() {
    let mut bench = Bench::leader(3);
    bench.round_with(&[2, 3], |peer, pong| Pong {
        no_space: peer == 2,
        ..pong
    });
    bench.round(&[]);
    assert_eq!(asked_to_campaign(&space(&mut bench, true)), [3]);
    let mut alone = Bench::leader(3);
    alone.round_with(&[2, 3], |_, pong| Pong {
        no_space: true,
        ..pong
    });
    alone.round(&[]);
    assert!(
        asked_to_campaign(&space(&mut alone, true)).is_empty(),
        "no other node has space"
    );
    assert_eq!(rejected(&alone.propose(1, 1)), Some(Rejection::NoSpace));
    let token = ReadToken(1);
    let out = alone.step(Input::Read { token });
    assert!(!sent(&out).is_empty(), "reads continue: {out:?}");
    space(&mut alone, false);
    assert_eq!(
        rejected(&alone.propose(2, 1)),
        Some(Rejection::NoSpace),
        "a quorum has no space"
    );
    alone.round(&[2, 3]);
    alone.round(&[]);
    assert_eq!(
        rejected(&alone.propose(3, 1)),
        None,
        "it resumes automatically"
    );
}

#[test]
fn takes_proposals_while_a_quorum_has_disk_space() {
    let mut bench = Bench::leader(3);
    bench.round_with(&[2, 3], |peer, pong| Pong {
        no_space: peer == 2,
        ..pong
    });
    bench.round(&[]);
    assert_eq!(rejected(&bench.propose(1, 1)), None);
}

#[test]
fn full_disk_campaigns_only_if_no_other_node_has_space() {
    let campaigns = |peers_full: bool| {
        let mut bench = Bench::new(3);
        space(&mut bench, true);
        for _ in 0..10 {
            bench.round_with(&[2, 3], |_, pong| Pong {
                no_space: peers_full,
                ..pong
            });
        }
        bench.core.status().role == RoleName::Candidate
    };
    assert!(!campaigns(false));
    assert!(campaigns(true), "some node must serve reads");
}

/// If all disks are equally slow, leadership must not move from node to node for ever.
#[test]
fn leader_with_a_slow_disk_transfers_to_a_faster_one() {
    let targets = |peers_ms: u64| {
        let mut bench = Bench::leader(3);
        bench.propose(1, 1);
        bench.receive(2, accepted(ballot(1, 1), 1));
        bench.receive(3, accepted(ballot(1, 1), 1));
        let mut all = Vec::new();
        let rounds = SLOW_DISK_MS / HEARTBEAT_MS + 2;
        for _ in 0..rounds {
            let mut out = bench.round_with(&[2, 3], |peer, pong| Pong {
                ballot: ballot(1, 1),
                commit_latency_ms: peers_ms + peer,
                ..pong
            });
            all.append(&mut asked_to_campaign(&out));
            out.clear();
        }
        all
    };
    assert_eq!(targets(1).first(), Some(&2), "to the fastest");
    assert!(targets(SLOW_DISK_MS).is_empty());
}
