//! When a voter issues deferred writes: after a single row, during pauses, and while a peer lags. A
//! *marker* is any write after the last rows. It lets recovery tell damaged rows from a torn write.

use alloc::vec::Vec;

use crate::entry::Entry;
use crate::ids::{DiskSeq, NodeId};
use crate::limits::{DEFERRED_MS, SLOW_DISK_MS, WITNESS_SMALL_STEP};
use crate::message::Pong;
use crate::output::PersistOp;
use crate::restored::Restored;
use crate::testing::{Bench, accept, ballot, entries, slot, written, wrote};

/// Node 1 as a follower of node 2, in a cluster of three whose voters have all answered.
struct Follower {
    bench: Bench,
    log: Vec<Entry>,
}

impl Follower {
    fn new() -> Self {
        let mut follower = Self {
            bench: Bench::new(3),
            log: entries(ballot(1, 2), 40, 0),
        };
        follower.send_row(1);
        follower.decide(1);
        follower.idle(2 * DEFERRED_MS, 1);
        follower
    }

    /// The leader sends the row with this number. Returns the writes, which are durable.
    fn send_row(&mut self, number: usize) -> Vec<PersistOp> {
        let rows = accept(ballot(1, 2), &self.log[..number], number as u64 - 1);
        let out = self.bench.receive(2, rows);
        self.bench.persisted();
        written(&out)
    }

    fn decide(&mut self, number: u64) {
        let out = self.bench.receive(2, accept(ballot(1, 2), &[], number));
        assert!(!wrote(&out), "a new commit index alone is not written");
    }

    /// The answer of a voter that has decided this many slots.
    fn answer(log: &[Entry], decided: usize, peer: u64, pong: Pong) -> Pong {
        Pong {
            ballot: ballot(1, 2),
            leading: (peer == 2).then(|| ballot(1, 2)),
            happy: true,
            decided: log[decided - 1].slot,
            chain: log[decided - 1].chain,
            ..pong
        }
    }

    /// Runs a round in which `peers` answer. `third` adjusts node 3's answer. Returns the writes.
    fn round(
        &mut self,
        peers: &[u64],
        decided: usize,
        third: impl Fn(Pong) -> Pong,
    ) -> Vec<PersistOp> {
        let out = self.bench.round_with(peers, |peer, pong| {
            let pong = Self::answer(&self.log, decided, peer, pong);
            if peer == 3 { third(pong) } else { pong }
        });
        self.bench.persisted();
        written(&out)
    }

    /// Lets `ms` pass while all voters answer. Returns the persist requests.
    fn idle(&mut self, ms: u64, decided: usize) -> Vec<Vec<PersistOp>> {
        let (end, mut requests) = (self.bench.now.plus(ms), Vec::new());
        while self.bench.now < end {
            requests.push(self.round(&[2, 3], decided, |pong| pong));
        }
        requests.retain(|ops| !ops.is_empty());
        requests
    }

    fn mark(&self, number: usize) -> PersistOp {
        let Entry { slot, chain, .. } = self.log[number - 1];
        PersistOp::Decided { slot, chain }
    }
}

fn witness(node: u64, disk_seq: u64) -> PersistOp {
    PersistOp::Witness {
        node: NodeId(node),
        disk_seq: DiskSeq(disk_seq),
    }
}

#[test]
fn makes_one_request_per_lone_row() {
    let mut follower = Follower::new();
    let mut witnessed = 0;
    for number in 2..=33 {
        let ops = follower.send_row(number);
        assert!(follower.bench.core.owes_marker());
        assert_eq!(ops.contains(&follower.mark(number - 1)), number > 2);
        let is_witness = |op: &PersistOp| matches!(op, PersistOp::Witness { .. });
        witnessed += u64::from(ops.iter().any(is_witness));
        follower.decide(number as u64);
        for peer in [2, 3] {
            follower
                .bench
                .core
                .witness(NodeId(peer), DiskSeq(number as u64 + 2));
        }
        assert!(follower.idle(2_000, number).is_empty(), "after {number}");
    }
    assert_eq!(witnessed, 32 / WITNESS_SMALL_STEP);
}

#[test]
fn writes_everything_in_one_request_after_a_long_pause_and_then_nothing() {
    let mut follower = Follower::new();
    follower.send_row(2);
    follower.decide(2);
    follower.bench.core.witness(NodeId(2), DiskSeq(9));
    follower.bench.core.witness(NodeId(3), DiskSeq(1));
    assert!(follower.idle(DEFERRED_MS - 2_000, 2).is_empty());
    let expected = [follower.mark(2), witness(2, 9), witness(3, 1)];
    assert_eq!(follower.idle(4_000, 2), [expected]);
    assert!(!follower.bench.core.owes_marker());
    // The other voters have made the same write, which raises each of their counts by one.
    follower.bench.core.witness(NodeId(2), DiskSeq(10));
    follower.bench.core.witness(NodeId(3), DiskSeq(2));
    assert!(follower.idle(5 * DEFERRED_MS, 2).is_empty());
}

#[test]
fn follows_rows_within_two_rounds_if_a_voter_is_silent_behind_or_slow() {
    let first = entries(ballot(1, 2), 1, 0)[0].chain;
    let behind = |pong| Pong {
        decided: slot(1),
        chain: first,
        ..pong
    };
    let slow = |pong| Pong {
        commit_latency_ms: SLOW_DISK_MS,
        ..pong
    };
    let check = |peers: &[u64], third: &dyn Fn(Pong) -> Pong| {
        let mut follower = Follower::new();
        follower.send_row(2);
        follower.decide(2);
        assert_eq!(follower.round(peers, 2, third), []);
        assert_eq!(follower.round(peers, 2, third), [follower.mark(2)]);
        assert_eq!(follower.round(peers, 2, third), []);
        follower.send_row(3);
        assert!(!follower.bench.core.owes_marker(), "the log sets a marker");
    };
    check(&[2], &|pong| pong);
    check(&[2, 3], &behind);
    check(&[2, 3], &slow);
}

/// The rows need a marker: the leader may have counted the vote, and died before it announced the
/// decision.
#[test]
fn follows_rows_that_stay_undecided() {
    let mut follower = Follower::new();
    follower.send_row(2);
    assert_eq!(follower.round(&[2, 3], 1, |pong| pong), []);
    assert_eq!(follower.round(&[2, 3], 1, |pong| pong), [follower.mark(1)]);
    assert!(follower.idle(2 * DEFERRED_MS, 1).is_empty());
}

#[test]
fn never_defers_the_marker_of_a_single_voter() {
    let mut bench = Bench::new(1);
    while !bench.core.status().accepts_proposals {
        bench.round(&[]);
        bench.persisted();
    }
    assert!(wrote(&bench.propose(1, 1)));
    assert!(!bench.core.owes_marker());
    bench.persisted();
    let ops = written(&bench.round(&[]));
    assert!(matches!(ops[..], [PersistOp::Decided { .. }]), "{ops:?}");
}

/// Each write raises this disk's transaction count, which could hide a rollback from the startup
/// check.
#[test]
fn stores_no_counts_before_the_admission() {
    let mut bench = Bench::starting(&[1, 2, 3], Restored::empty());
    bench.core.witness(NodeId(2), DiskSeq(1_000));
    for _ in 0..5 {
        assert!(!wrote(&bench.round(&[])));
    }
}
