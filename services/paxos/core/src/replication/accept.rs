//! Phase 2, acceptor side: accepts rows in slot order within a ballot.
//!
//! Reads: `Accept`. Emits: `Persist`, then `Accepted`; or `Gap`, or `Nack`.
//! Invariants: promises and rows are durable before they are reported (D1, D2); rows are accepted
//! in order from the base (R1, I14); the promise never decreases (I3), and no lower ballot gets a
//! vote (I5); no slot up to the commit index is overwritten.
//! Tests: below and tests/simulation/simulator
//!
//! The *base* of a ballot is the first slot that its leader proposes. Labels such as D1 refer to
//! `docs/consensus.md`.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use crate::core::Core;
use crate::entry::Entry;
use crate::ids::{Ballot, NodeId, Slot};
use crate::limits::{ACCEPT_AHEAD_BYTES_MAX, ACCEPT_AHEAD_SLOTS_MAX};
use crate::message::{Accept, Gap, Message, Nack};
use crate::output::PersistOp;
use crate::replication::persist::Held;

/// The promise of this node, and the rows that it has accepted at it.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Acceptor {
    /// The highest promised ballot. It may not be durable yet. Never falls.
    pub(crate) promised: Ballot,
    /// The highest durable promise.
    pub(crate) durable: Ballot,
    /// How far the rows of the promised ballot are accepted; `None` before its first `Accept`.
    pub(crate) stream: Option<Stream>,
    /// Whether rows were dropped for lack of capacity. A `Gap` requests them again once there is
    /// room.
    pub(crate) paused: bool,
    /// The disk is nearly full, so no new rows are accepted.
    pub(crate) no_space: bool,
    /// Damaged rows above the commit index. Until all are overwritten, this node makes no promise,
    /// because they may record votes that made a value chosen.
    pub(crate) damaged: BTreeSet<Slot>,
}

/// How far the rows of one ballot are accepted. One slot suffices, because they are accepted in
/// order.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Stream {
    /// Always the promised ballot.
    pub(crate) ballot: Ballot,
    /// The first slot of the ballot.
    pub(crate) base: Slot,
    /// All slots in `[base, up_to]` are accepted at this ballot or decided; `base - 1` at first.
    pub(crate) up_to: Slot,
    /// The last slot that the leader of this ballot has counted as chosen.
    pub(crate) decided: Slot,
}

impl Acceptor {
    /// The state after startup. The base of the promised ballot is not stored, so it is unknown
    /// until the next `Accept`.
    pub(crate) const fn new(promised: Ballot, damaged: BTreeSet<Slot>) -> Self {
        Self {
            promised,
            durable: promised,
            stream: None,
            paused: false,
            no_space: false,
            damaged,
        }
    }
}

impl Core {
    /// Promises a higher ballot, and ends everything that this node did at a lower one.
    pub(crate) fn promise_to(&mut self, ballot: Ballot) {
        assert!(ballot > self.acceptor.promised, "a promise only rises (I3)");
        // The ballot may belong to an earlier epoch: rows fetched from there keep their ballots,
        // which may be above the promise.
        assert!(
            ballot.epoch <= self.configuration.epoch,
            "no promise is made for a later epoch"
        );
        self.step_down();
        self.acceptor.promised = ballot;
        self.acceptor.stream = None;
        self.acceptor.paused = false;
        self.persists.write(PersistOp::Promise(ballot));
        self.hold(Held::Promised(ballot));
        self.on_new_promise();
    }

    /// Answers a ballot below the promise with `Nack`, and promises a ballot above it. Returns
    /// whether `ballot` is now the promised one.
    pub(crate) fn promises(&mut self, from: NodeId, ballot: Ballot) -> bool {
        let promised = self.acceptor.promised;
        if ballot < promised {
            self.send(from, Message::Nack(Nack { ballot, promised }));
            return false;
        }
        if ballot > promised {
            self.promise_to(ballot);
        }
        assert!(
            self.acceptor.promised == ballot,
            "only the promised ballot is accepted or answered"
        );
        true
    }

    /// Handles rows from a leader, its commit index, or both.
    pub(crate) fn on_accept(&mut self, from: NodeId, accept: Accept) {
        let ballot = accept.ballot;
        if ballot.node != from || !is_well_formed(&accept) || !self.persists.has_capacity() {
            return;
        }
        if !self.promises(from, ballot) {
            return;
        }
        self.enter_stream(&accept);
        self.record_leader(ballot);
        self.election.last_accept_at = self.now;
        self.election.leader_seen_at = self.now;
        if !accept.entries.is_empty() {
            self.election.sleep.record_rows(self.now);
        }
        self.accept_in_order(from, accept);
        self.learn_from_stream();
        self.fetch_below_base(from);
    }

    /// Updates the stream of the promised ballot from an `Accept`, or begins it.
    fn enter_stream(&mut self, accept: &Accept) {
        let ballot = self.acceptor.promised;
        let decided = self.log.decided();
        let (base, known) = match self.acceptor.stream {
            Some(stream) => (stream.base.max(accept.base), stream.decided),
            None => (accept.base, Slot::GENESIS),
        };
        let before = self
            .acceptor
            .stream
            .map_or(Slot::GENESIS, |stream| stream.up_to);
        let mut up_to = before.max(base.prev()).max(decided);
        // After a restart, the log may already have rows of this ballot. `up_to` is not stored, so
        // it is recomputed from them.
        while self
            .log
            .get(up_to.next())
            .is_some_and(|entry| entry.ballot == ballot)
        {
            up_to = up_to.next();
        }
        assert!(up_to >= before, "accepted rows stay accepted");
        let decided = known.max(accept.decided);
        self.acceptor.stream = Some(Stream {
            ballot,
            base,
            up_to,
            decided,
        });
    }

    /// Accepts the rows that continue the stream, and requests missing ones.
    fn accept_in_order(&mut self, from: NodeId, accept: Accept) {
        let Some(stream) = self.acceptor.stream else {
            return;
        };
        let ballot = stream.ballot;
        let next = stream.up_to.next();
        assert!(
            next > self.log.decided(),
            "acceptance continues above the commit index"
        );
        // Without capacity for the missing rows, this node must not request them, or the leader
        // would send its whole window again in each round.
        if accept.first > next && (self.acceptor.no_space || !self.log.has_capacity()) {
            self.acceptor.paused = true;
            return;
        }
        if accept.first > next {
            self.send(
                from,
                Message::Gap(Gap {
                    ballot,
                    expect: next,
                }),
            );
            return;
        }
        if accept.entries.is_empty() {
            return;
        }
        if let Some(slot) = self.conflict(&accept.entries) {
            self.on_divergence(slot, from);
            return;
        }
        let mut fresh: Vec<Entry> = accept.entries;
        fresh.retain(|entry| entry.slot >= next);
        if let Some(last) = fresh.last().map(|entry| entry.slot) {
            if !self.has_capacity_for(last) {
                self.acceptor.paused = true;
                return;
            }
            self.write_rows(fresh);
            self.acceptor.stream = Some(Stream {
                up_to: last,
                ..stream
            });
        }
        let up_to = self
            .acceptor
            .stream
            .map_or(stream.up_to, |stream| stream.up_to);
        self.hold(Held::Accepted { ballot, up_to });
    }

    /// The first entry that contradicts a decided row, or a row of the same ballot.
    fn conflict(&self, entries: &[Entry]) -> Option<Slot> {
        let differs = |entry: &&Entry| {
            let decided = self.log.chain_at(entry.slot);
            let same = self
                .log
                .get(entry.slot)
                .filter(|own| own.ballot == entry.ballot);
            decided.is_some_and(|chain| chain != entry.chain)
                || same.is_some_and(|own| own.chain != entry.chain)
        };
        entries.iter().find(differs).map(|entry| entry.slot)
    }

    /// Whether undecided rows up to `last` may be accepted. A replica that is far behind on decided
    /// rows must fetch them first. A replica whose state machine lags or whose disk is nearly full
    /// accepts nothing.
    fn has_capacity_for(&self, last: Slot) -> bool {
        let lacks = self
            .acceptor
            .stream
            .is_some_and(|s| s.decided > self.log.decided());
        last.distance_above(self.log.decided()) <= ACCEPT_AHEAD_SLOTS_MAX
            && (!lacks || self.log.undecided_bytes() <= ACCEPT_AHEAD_BYTES_MAX)
            && self.log.has_capacity()
            && !self.acceptor.no_space
    }

    /// Stores undecided rows in memory, and on disk with this step's request.
    pub(crate) fn write_rows(&mut self, entries: Vec<Entry>) {
        assert!(!entries.is_empty(), "a write has rows");
        let seq = self.persists.next();
        for entry in &entries {
            assert!(
                entry.ballot <= self.acceptor.promised,
                "no row is above the promise"
            );
            self.log.put(entry.clone(), seq);
        }
        if let (Some(first), Some(last)) = (entries.first(), entries.last()) {
            self.mark_repaired(first.slot, last.slot);
        }
        self.persists.write(PersistOp::Accept(entries));
    }

    /// Asks the leader to resend rows that were dropped for lack of capacity, once there is room.
    pub(crate) fn resume_stream(&mut self) {
        let Some(stream) = self.acceptor.stream else {
            return;
        };
        let expect = stream.up_to.max(self.log.decided()).next();
        if self.acceptor.paused && stream.ballot.node != self.me && self.has_capacity_for(expect) {
            assert!(
                stream.ballot == self.acceptor.promised,
                "the stream is that of the promised ballot"
            );
            self.acceptor.paused = false;
            self.send(
                stream.ballot.node,
                Message::Gap(Gap {
                    ballot: stream.ballot,
                    expect,
                }),
            );
        }
    }
}

/// Whether an `Accept` is internally consistent. A correct leader sends only such messages.
fn is_well_formed(accept: &Accept) -> bool {
    let mut slot = accept.first;
    let entries = accept.entries.iter().all(|entry| {
        let expected = slot;
        slot = slot.next();
        entry.slot == expected && entry.ballot == accept.ballot && entry.fits_limits()
    });
    entries
        && accept.base >= Slot::FIRST
        && accept.first >= accept.base
        && accept.decided >= accept.base.prev()
        && slot.0 < u64::MAX
}

#[cfg(test)]
mod limit_tests;

#[cfg(test)]
mod tests {
    use crate::ids::DiskSeq;
    use crate::message::{Accepted, Gap, Message, Nack, Prepare};
    use crate::testing::{Bench, accept, ballot, entries, sent, slot, wrote};

    #[test]
    fn sends_accepted_only_after_rows_are_durable() {
        let (mut bench, b) = (Bench::new(3), ballot(1, 2));
        let out = bench.receive(2, accept(b, &entries(b, 2, 0), 0));
        assert!(wrote(&out) && sent(&out).is_empty());
        let accepted = Message::Accepted(Accepted {
            ballot: b,
            up_to: slot(2),
            disk_seq: DiskSeq(0),
        });
        assert_eq!(sent(&bench.persisted()), [(2, accepted)]);
    }

    #[test]
    fn accepts_rows_in_order_and_reports_gaps() {
        let (mut bench, b) = (Bench::new(3), ballot(1, 2));
        let rows = entries(b, 4, 0);
        let out = bench.receive(2, accept(b, &rows[2..], 0));
        assert_eq!(
            sent(&out),
            [(
                2,
                Message::Gap(Gap {
                    ballot: b,
                    expect: slot(1)
                })
            )]
        );
        bench.receive(2, accept(b, &rows[..2], 0));
        bench.receive(2, accept(b, &rows[1..], 0));
        let accepted = Message::Accepted(Accepted {
            ballot: b,
            up_to: slot(4),
            disk_seq: DiskSeq(0),
        });
        assert_eq!(
            sent(&bench.persisted()).last(),
            Some(&(2, accepted.clone()))
        );
        let again = bench.receive(2, accept(b, &rows, 0));
        assert!(!wrote(&again), "accepted rows are not written again");
        assert_eq!(sent(&again), [(2, accepted)]);
    }

    #[test]
    fn refuses_ballots_below_the_promise() {
        let (mut bench, high, low) = (Bench::new(3), ballot(2, 3), ballot(1, 2));
        bench.receive(
            3,
            Message::Prepare(Prepare {
                ballot: high,
                from: slot(1),
            }),
        );
        let nack = Message::Nack(Nack {
            ballot: low,
            promised: high,
        });
        let out = bench.receive(2, accept(low, &entries(low, 1, 0), 0));
        assert_eq!(sent(&out), [(2, nack.clone())]);
        let out = bench.receive(
            2,
            Message::Prepare(Prepare {
                ballot: low,
                from: slot(1),
            }),
        );
        assert_eq!(sent(&out), [(2, nack)]);
    }

    /// A higher ballot is promised while the rows are being written, so no vote for them is sent
    /// (I5).
    #[test]
    fn drops_accepted_when_a_higher_ballot_was_promised_meanwhile() {
        let (mut bench, low, high) = (Bench::new(3), ballot(1, 2), ballot(2, 3));
        let rows = entries(low, 1, 0);
        bench.receive(2, accept(low, &rows, 0));
        bench.receive(
            3,
            Message::Prepare(Prepare {
                ballot: high,
                from: slot(1),
            }),
        );
        match sent(&bench.persisted()).as_slice() {
            [(3, Message::Promise(promise))] => assert_eq!(promise.entries, rows),
            other => panic!("expected one promise, not {other:?}"),
        }
    }

    #[test]
    fn never_overwrites_a_decided_slot() {
        let (mut bench, low, high) = (Bench::new(3), ballot(1, 2), ballot(2, 3));
        bench.receive(2, accept(low, &entries(low, 1, 0), 1));
        assert_eq!(bench.core.status().decided, slot(1));
        bench.receive(3, accept(high, &entries(high, 1, 0), 0));
        let answers = sent(&bench.persisted());
        let accepted = Message::Accepted(Accepted {
            ballot: high,
            up_to: slot(1),
            disk_seq: DiskSeq(0),
        });
        assert_eq!(
            answers,
            [(3, accepted)],
            "the same value counts as accepted"
        );
        let other = ballot(3, 3);
        bench.receive(3, accept(other, &entries(other, 1, 9), 0));
        let out = bench.persisted();
        assert!(sent(&out).is_empty(), "another value is not accepted");
        assert_eq!(bench.core.status().chain, entries(low, 1, 0)[0].chain);
    }
}
