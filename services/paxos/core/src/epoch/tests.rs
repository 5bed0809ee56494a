//! The change from one epoch to the next. To *activate* an epoch is to store its configuration. The
//! *starter* is the node that the `Seal` names to lead the new epoch without phase 1.
//!
//! Labels such as R4 refer to `docs/consensus.md`.

use alloc::vec::Vec;
use bytes::Bytes;

use crate::ids::{Ballot, DiskSeq, Epoch, NodeId, Slot};
use crate::limits::CONTACTS_MAX;
use crate::message::{Accept, CatchUp, Confirm, EpochEnded, Hello, Message, Ping, Prepare};
use crate::output::{Event, HaltReason, Output, PersistOp, Rejection};
use crate::testing::{
    Bench, accept, accepted, after, applied, ballot, ballot_of, entries, halted, nodes, pong,
    promise, rejected, rows, seal, sent, slot, traced, written,
};
use crate::{Configuration, Entry, EntryKind, Input, Restored, RoleName};

fn prepare(ballot: Ballot, from: u64) -> Message {
    let from = slot(from);
    Message::Prepare(Prepare { ballot, from })
}

fn ping(epoch: u64) -> Message {
    Message::Ping(Ping {
        epoch: Epoch(epoch),
        round: 1,
        decided: Slot::GENESIS,
        disk_seq: crate::ids::DiskSeq(0),
        calm: false,
    })
}

/// One message of each kind that expects an answer, from the owner of `ballot`.
fn requests(ballot: Ballot) -> Vec<Message> {
    let Message::Accept(accept) = accept(ballot, &[], 0) else {
        panic!("expected an Accept")
    };
    let (epoch, disk_seq) = (ballot.epoch, DiskSeq(0));
    Vec::from([
        ping(epoch.0),
        prepare(ballot, 9),
        Message::Accept(Accept { ..accept }),
        Message::Confirm(Confirm {
            ballot,
            sequence: 1,
        }),
        Message::Hello(Hello { epoch, disk_seq }),
    ])
}

/// All messages, including heartbeats.
fn all_sent(outputs: &[Output]) -> Vec<(u64, Message)> {
    let message = |output: &Output| match output {
        Output::Send { to, message } => Some((to.0, message.clone())),
        _ => None,
    };
    outputs.iter().filter_map(message).collect()
}

/// A follower of r2 in epoch 1 with three voters that has just decided a `Seal` for `voters` in
/// slot 2. The activation of epoch 2 is not durable yet.
pub(super) fn sealed(starter: u64, voters: &[u64]) -> (Bench, Vec<Entry>, Vec<Output>) {
    let (mut bench, b) = (Bench::new(3), ballot(1, 2));
    let mut log = entries(b, 1, 0);
    log.push(seal(&log, b, 2, starter, voters));
    let mut out = bench.receive(2, accept(b, &log, 0));
    out.append(&mut bench.receive(2, accept(b, &[], 2)));
    (bench, log, out)
}

/// The leader at 1.1@r1 of three voters, whose `Seal` in slot 1 is decided, but not durable here.
fn sealing_leader(voters: &[u64]) -> (Bench, Vec<Output>) {
    let mut bench = Bench::leader(3);
    let mut out = bench.reconfigure(1, voters);
    bench.receive(3, accepted(ballot(1, 1), 1));
    out.append(&mut bench.receive(2, accepted(ballot(1, 1), 1)));
    (bench, out)
}

/// One transaction stores the configuration and the commit index, and deletes later rows (R4).
#[test]
fn activates_an_epoch_in_one_write() {
    let (mut bench, low, high) = (Bench::new(3), ballot(1, 2), ballot(2, 3));
    bench.receive(2, accept(low, &entries(low, 3, 7), 0));
    let stop = seal(&[], high, 2, 3, &[1, 3, 4]);
    let out = bench.receive(3, accept(high, core::slice::from_ref(&stop), 1));
    let configuration = Configuration {
        epoch: Epoch(2),
        start: slot(1),
        voters: nodes(&[1, 3, 4]),
    };
    let activate = PersistOp::Activate {
        configuration: configuration.clone(),
        chain: stop.chain,
    };
    let ops = written(&out);
    assert_eq!(
        ops.iter().filter(|op| **op == activate).count(),
        1,
        "{ops:?}"
    );
    let marks = |op: &&PersistOp| matches!(op, PersistOp::Decided { .. });
    assert_eq!(ops.iter().filter(marks).count(), 0, "{ops:?}");
    assert!(!bench.core.status().active);
    let began = Output::EpochBegan { configuration };
    assert!(!out.contains(&began), "the activation is not durable");
    assert!(bench.persisted().contains(&began));
    assert!(bench.core.status().active);
    bench.admit();
    bench.receive(4, prepare(ballot_of(2, 1, 4), 2));
    match &sent(&bench.persisted())[..] {
        [(4, Message::Promise(promise))] => {
            assert!(
                promise.entries.is_empty(),
                "the rows above the Seal are deleted"
            );
            assert_eq!(promise.decided, slot(1));
        }
        other => panic!("expected one promise, not {other:?}"),
    }
}

/// A node takes part in an epoch only once its activation is durable (D7).
#[test]
fn answers_nothing_during_the_activation() {
    let (mut bench, log, _) = sealed(3, &[1, 2, 3]);
    for request in requests(ballot_of(2, 1, 2)) {
        let out = bench.receive(2, request.clone());
        assert!(all_sent(&out).is_empty(), "{request:?}: {out:?}");
    }
    assert!(all_sent(&bench.wait(5_000)).is_empty(), "no round begins");
    assert_eq!(bench.core.status().promised, ballot(1, 2));
    let ask = Message::CatchUp(CatchUp {
        epoch: Epoch(1),
        from: slot(1),
    });
    let out = sent(&bench.receive(3, ask.clone()));
    assert!(
        matches!(&out[..], [(3, Message::Rows(rows))] if rows.entries.is_empty()),
        "rows that are not durable are not served: {out:?}"
    );
    bench.persisted();
    let out = sent(&bench.receive(3, ask));
    assert!(matches!(&out[..], [(3, Message::Rows(rows))] if rows.entries == log));
}

/// Only requests get `EpochEnded` (D7). If replies did too, two nodes could answer each other for
/// ever.
#[test]
fn answers_requests_of_an_ended_epoch_with_epoch_ended() {
    let (mut bench, _, _) = sealed(3, &[1, 2, 3]);
    bench.persisted();
    let ended = Message::EpochEnded(EpochEnded {
        epoch: Epoch(2),
        voters: nodes(&[1, 2, 3]),
        decided: slot(2),
    });
    for request in requests(ballot(9, 3)) {
        let out = bench.receive(3, request.clone());
        assert_eq!(sent(&out), [(3, ended.clone())], "{request:?}");
    }
    let answers = [
        accepted(ballot(9, 3), 2),
        promise(ballot(9, 3), Vec::new()),
        Message::Pong(pong(1, ballot(9, 3))),
        ended,
    ];
    for answer in answers {
        assert!(bench.receive(3, answer).is_empty(), "answers get no answer");
    }
    assert_eq!(bench.core.status().promised, ballot(1, 2));
}

/// A vote counts only in the epoch of its ballot (R5).
#[test]
fn voids_pending_votes_when_their_epoch_ends() {
    let (mut bench, _, _) = sealed(3, &[1, 2, 3]);
    let votes = sent(&bench.persisted());
    let is_old = |(_, message): &(u64, Message)| message.epoch() == Epoch::FIRST;
    assert!(!votes.iter().any(is_old), "{votes:?}");
    let (mut bench, mut out) = sealing_leader(&[1, 2, 4]);
    out.append(&mut bench.persisted());
    bench.receive(2, accepted(ballot(1, 1), 1));
    assert_eq!(bench.core.status().decided, slot(1));
    assert_eq!(bench.core.configuration().epoch, Epoch(2));
}

/// Otherwise, after a crash, the state machine could be in an epoch that the log does not know.
#[test]
fn applies_a_seal_after_its_activation_is_durable() {
    let (mut bench, b) = (Bench::new(3), ballot(1, 2));
    let mut log = entries(b, 1, 0);
    log.push(seal(&log, b, 2, 3, &[1, 2, 3]));
    bench.receive(2, accept(b, &log, 0));
    bench.persisted();
    let out = bench.receive(2, accept(b, &[], 2));
    assert_eq!(applied(&out), [slot(1)]);
    assert_eq!(applied(&bench.persisted()), [slot(2)]);
}

/// Phase 1 is unnecessary, because no acceptor can have accepted anything below the epoch's lowest
/// ballot.
#[test]
fn starter_leads_without_phase_one() {
    let (mut bench, out) = sealing_leader(&[1, 2, 4]);
    let announces_seal = |(to, message): &(u64, Message)| {
        *to == 3 && matches!(message, Message::Accept(a) if a.decided == slot(1))
    };
    assert!(
        sent(&out).iter().any(announces_seal),
        "the last Accept of the old epoch announces the Seal: {out:?}"
    );
    assert!(
        sent(&out).iter().all(|(_, m)| m.epoch() == Epoch::FIRST),
        "nothing of the new epoch is sent before its activation is durable"
    );
    let token = crate::ProposalToken(7);
    assert_eq!(
        rejected(&bench.propose(token.0, 1)),
        Some(Rejection::Unsettled)
    );
    let out = bench.persisted();
    let first = ballot_of(2, 0, 1);
    let is_ready = |(to, message): &(u64, Message)| match message {
        Message::Accept(accept) => {
            let kinds: Vec<_> = accept.entries.iter().map(|e| (e.slot, e.kind)).collect();
            accept.ballot == first
                && accept.base == slot(2)
                && [2, 4].contains(to)
                && kinds == [(slot(2), EntryKind::Ready)]
        }
        _ => false,
    };
    let messages = sent(&out);
    assert_eq!(
        messages.iter().filter(|m| is_ready(m)).count(),
        2,
        "{messages:?}"
    );
    assert!(
        !messages
            .iter()
            .any(|(_, m)| matches!(m, Message::Prepare(_)))
    );
    assert!(
        messages.iter().all(|(to, _)| *to != 3),
        "r3 left the voters"
    );
    // Another change must wait until `Ready` is chosen, which shows that a quorum of the new voters
    // has the whole log.
    let again = bench.reconfigure(2, &[1, 2]);
    assert_eq!(rejected(&again), Some(Rejection::Unsettled));
    bench.persisted();
    bench.receive(4, accepted(first, 2));
    assert!(bench.core.status().ready);
    assert_eq!(rejected(&bench.reconfigure(2, &[1, 2])), None);
}

/// The starter may already have used the epoch's lowest ballot before the restart.
#[test]
fn restarted_starter_uses_phase_one_and_a_higher_round() {
    let configuration = Configuration {
        epoch: Epoch(2),
        start: slot(1),
        voters: nodes(&[1, 2, 3]),
    };
    let stop = seal(&[], ballot(1, 1), 2, 1, &[1, 2, 3]);
    for promised in [ballot_of(2, 0, 1), ballot(1, 1)] {
        let restored = Restored {
            promised,
            decided: slot(1),
            chain: stop.chain,
            timestamp: stop.timestamp,
            ..Restored::empty()
        };
        let mut bench = Bench::in_epoch(configuration.clone(), restored);
        bench.admit();
        assert_eq!(bench.core.status().role, RoleName::Follower);
        let chain = stop.chain;
        let mut out = Vec::new();
        while !sent(&out)
            .iter()
            .any(|(_, m)| matches!(m, Message::Prepare(_)))
        {
            bench.round_with(&[2, 3], |_, pong| crate::message::Pong {
                decided: slot(1),
                chain,
                ..pong
            });
            out = bench.persisted();
            assert!(bench.now.0 < 5_000, "the node campaigns");
        }
        let above = |(_, m): &(u64, Message)| match m {
            Message::Prepare(p) => p.ballot.epoch == Epoch(2) && p.ballot.round.0 >= 1,
            _ => true,
        };
        assert!(sent(&out).iter().all(above), "{out:?}");
    }
}

/// If two nodes skipped phase 1, neither would find the rows of the other.
#[test]
fn only_the_named_starter_skips_phase_one() {
    let (mut bench, _, _) = sealed(3, &[1, 2, 3]);
    let out = bench.persisted();
    assert_eq!(bench.core.status().role, RoleName::Follower);
    assert_eq!(bench.core.status().promised, ballot(1, 2));
    assert!(
        !sent(&out)
            .iter()
            .any(|(_, m)| matches!(m, Message::Accept(_)))
    );
}

/// In Raft, removed servers can disturb the cluster with elections. Here they neither answer
/// heartbeats nor campaign.
#[test]
fn removed_node_neither_votes_nor_campaigns() {
    let (mut bench, out) = sealing_leader(&[2, 3, 4]);
    let starter = |entry: &Entry| crate::Seal::decode(&entry.payload).map(|seal| seal.starter);
    let starters = |op: &PersistOp| match op {
        PersistOp::Accept(rows) => rows.last().and_then(starter),
        _ => None,
    };
    let named: Vec<NodeId> = written(&out).iter().filter_map(starters).collect();
    assert_eq!(named.len(), 1, "one Seal is written");
    assert!(
        nodes(&[2, 3, 4]).contains(&named[0]),
        "a voter of the new epoch starts it"
    );
    bench.persisted();
    let status = bench.core.status();
    assert!(!status.is_voter && status.role == RoleName::Follower);
    assert!(bench.receive(2, ping(2)).is_empty(), "it is not a voter");
    assert!(bench.receive(2, prepare(ballot_of(2, 1, 2), 2)).is_empty());
    for _ in 0..30 {
        bench.round(&[2, 3, 4]);
        bench.persisted();
    }
    assert_eq!(
        bench.core.status().promised,
        ballot(1, 1),
        "it never campaigned"
    );
}

#[test]
fn ignores_fetched_rows_above_a_seal() {
    let (mut bench, b) = (Bench::new(3), ballot(1, 2));
    let mut log = entries(b, 1, 0);
    log.push(seal(&log, b, 2, 2, &[1, 2, 3]));
    let first = ballot_of(2, 0, 2);
    log.push(after(&log, first, EntryKind::Ready, Bytes::new()));
    bench.receive(2, rows(2, &log));
    assert_eq!(bench.core.status().decided, slot(2));
    assert_eq!(bench.core.status().configuration.epoch, Epoch(2));
    bench.persisted();
    bench.receive(2, rows(2, &log[1..]));
    let status = bench.core.status();
    assert_eq!((status.decided, status.promised), (slot(3), first));
    assert!(status.ready);
}

#[test]
fn reaches_the_next_epoch_through_its_contacts() {
    let mut bench = Bench::new(3);
    let ended = EpochEnded {
        epoch: Epoch(2),
        voters: nodes(&[1, 4, 5]),
        decided: slot(7),
    };
    let out = bench.receive(4, Message::EpochEnded(ended));
    let ask = Message::CatchUp(CatchUp {
        epoch: Epoch(1),
        from: slot(1),
    });
    assert_eq!(sent(&out), [(4, ask)]);
    let pinged = |outputs: &[Output]| {
        let to = |o: &Output| match o {
            Output::Send {
                to,
                message: Message::Ping(_),
            } => Some(to.0),
            _ => None,
        };
        outputs.iter().filter_map(to).collect::<Vec<u64>>()
    };
    assert_eq!(
        pinged(&bench.round(&[])),
        [2, 3, 4, 5],
        "without a quorum it pings all contacts"
    );
    bench.round(&[2, 3]);
    assert_eq!(
        pinged(&bench.round(&[2, 3])),
        [2, 3],
        "with a quorum it pings the voters only"
    );
    let nodes = nodes(&[1, 6]);
    bench.step(Input::Contacts { nodes });
    bench.round(&[]);
    assert_eq!(
        pinged(&bench.round(&[])),
        [2, 3, 6],
        "the driver's contacts replace the earlier ones"
    );
    let many = (10..100).map(NodeId).collect();
    bench.step(Input::Contacts { nodes: many });
    assert_eq!(pinged(&bench.round(&[])).len(), 2 + CONTACTS_MAX);
}

#[test]
fn leader_steps_down_on_a_message_of_a_later_epoch() {
    let mut bench = Bench::leader(3);
    let out = bench.receive(2, ping(2));
    assert!(traced(&out, Event::SteppedDown(ballot(1, 1))));
    let asks = |(to, m): &(u64, Message)| *to == 2 && matches!(m, Message::CatchUp(_));
    assert!(sent(&out).iter().any(asks), "at least the Seal is missing");
    assert_eq!(
        bench.core.status().configuration.epoch,
        Epoch(1),
        "the epoch does not change yet"
    );
}

/// Without the `Seal` the next voters are unknown.
#[test]
fn halts_on_a_seal_that_it_cannot_decode() {
    let b = ballot(1, 2);
    let torn = after(&[], b, EntryKind::Seal, Bytes::from_static(b"?"));
    for stop in [torn, seal(&[], b, 3, 2, &[1, 2])] {
        let mut bench = Bench::new(3);
        let out = bench.receive(2, accept(b, core::slice::from_ref(&stop), 1));
        let reason = HaltReason::Unreadable { slot: slot(1) };
        assert_eq!(out, [Output::Halt { reason }]);
        assert!(halted(&out) && bench.persisted().is_empty());
    }
}

/// Heartbeats of the old epoch do not count in the new one (R5).
#[test]
fn begins_an_epoch_without_leader_and_evidence() {
    let b = ballot(1, 2);
    let mut bench = Bench::new(3);
    let log = Vec::from([seal(&[], b, 2, 3, &[1, 2, 3])]);
    bench.receive(2, accept(b, &log, 0));
    bench.persisted();
    bench.round_with(&[2], |_, pong| crate::message::Pong {
        ballot: b,
        leading: Some(b),
        happy: true,
        ..pong
    });
    bench.round(&[2, 3]);
    assert_eq!(bench.core.status().leader, Some(NodeId(2)));
    bench.receive(2, accept(b, &[], 1));
    bench.persisted();
    let status = bench.core.status();
    assert_eq!((status.leader, status.happy), (None, false));
    assert!(!status.quorum_connected && status.peers.values().all(|peer| !peer.reachable));
}

/// A node that is two epochs behind, with a slow disk.
#[test]
fn activates_two_epochs_one_after_the_other() {
    let (mut bench, b) = (Bench::new(3), ballot(1, 2));
    let mut log = entries(b, 1, 0);
    log.push(seal(&log, b, 2, 2, &[1, 2, 3, 4]));
    let first = ballot_of(2, 0, 2);
    log.push(after(&log, first, EntryKind::Ready, Bytes::new()));
    log.push(seal(&log, first, 3, 2, &[1, 2, 4]));
    bench.receive(2, rows(3, &log));
    assert!(
        bench.receive(2, ping(3)).is_empty(),
        "the activation is not durable"
    );
    assert!(bench.receive(2, rows(3, &log[2..])).is_empty());
    assert_eq!(bench.core.status().decided, slot(2));
    bench.persisted();
    bench.receive(2, ping(3));
    bench.receive(2, rows(3, &log[2..]));
    bench.persisted();
    let status = bench.core.status();
    assert_eq!(status.configuration.epoch, Epoch(3));
    assert!(status.active && status.decided == slot(4));
}
