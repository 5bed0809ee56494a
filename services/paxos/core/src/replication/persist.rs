//! Write requests, and the messages that are held back until the writes are durable.
//!
//! Reads: `Persisted`. Emits: at most one `Persist` per step; once it is durable, the `Promise` and
//! `Accepted` messages that depend on it.
//! Invariants: a promise or an acceptance is durable before it is sent (D1, D2, I6), or counted as
//! the leader's own vote (D3).
//! Tests: below and tests/simulation/simulator
//!
//! Labels such as D1 refer to `docs/consensus.md`.

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use crate::core::Core;
use crate::ids::{Ballot, DiskSeq, Epoch, Millis, NodeId, PersistSeq, Slot};
use crate::limits::{HELD_MAX, LATENCY_SAMPLES, PERSISTS_IN_FLIGHT_MAX};
use crate::message::{Accepted, Message, Promise};
use crate::output::{Output, PersistOp};
use crate::replication::deferred::Deferred;

/// An action that waits until a request is durable.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Held {
    /// The promise of this ballot is durable. If it is this node's own ballot, phase 1 begins.
    Promised(Ballot),
    /// The activation of this epoch is durable.
    Activated(Epoch),
    /// Sends a page of a promise.
    Promise {
        to: NodeId,
        /// The undecided rows as they were when the promise was made.
        page: Promise,
    },
    /// The rows up to a slot are accepted: reports it to the leader, or counts this leader's own
    /// vote.
    Accepted {
        /// The ballot at which they were accepted.
        ballot: Ballot,
        /// The last accepted slot.
        up_to: Slot,
    },
}

#[cfg(feature = "model")]
impl Held {
    /// For `model`: a sort key that puts actions into a canonical order.
    const fn order(&self) -> (u8, u64, u64, u64) {
        match self {
            Self::Promised(ballot) => (0, ballot.epoch.0, ballot.round.0, ballot.node.0),
            Self::Activated(epoch) => (0, epoch.0, 0, 0),
            Self::Promise { to, page } => (1, to.0, page.decided.0, page.page as u64),
            Self::Accepted { ballot, up_to } => (2, ballot.round.0, ballot.node.0, up_to.0),
        }
    }
}

/// The write requests of this process.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct PersistQueue {
    /// The writes of the current step. They become one request at its end.
    ops: Vec<PersistOp>,
    /// The last emitted request.
    last: PersistSeq,
    /// The last durable request. Requests become durable in order.
    done: PersistSeq,
    /// The requests that are not durable yet, and when they were emitted.
    in_flight: VecDeque<(PersistSeq, Millis)>,
    /// Actions, each with the request that it waits for, in the order of requests.
    held: VecDeque<(PersistSeq, Held)>,
    /// The last commit latencies, in milliseconds, at most [`LATENCY_SAMPLES`].
    samples: VecDeque<u64>,
    /// The writes that are postponed until the next request.
    pub(crate) deferred: Deferred,
    /// The disk's transaction count after the request `done`.
    disk_seq: DiskSeq,
}

impl PersistQueue {
    /// A queue without requests. `marked` is the commit index that the disk holds.
    pub(crate) const fn new(marked: Slot, disk_seq: DiskSeq) -> Self {
        Self {
            ops: Vec::new(),
            last: PersistSeq(0),
            done: PersistSeq(0),
            in_flight: VecDeque::new(),
            held: VecDeque::new(),
            samples: VecDeque::new(),
            deferred: Deferred::new(marked),
            disk_seq,
        }
    }

    /// Notes that a write of this step includes the commit index.
    pub(crate) fn mark(&mut self, decided: Slot) {
        self.deferred.mark(decided);
    }

    pub(crate) const fn done(&self) -> PersistSeq {
        self.done
    }

    pub(crate) const fn disk_seq(&self) -> DiskSeq {
        self.disk_seq
    }

    /// The number of this step's request, if it has one.
    pub(crate) const fn next(&self) -> PersistSeq {
        PersistSeq(self.last.0.saturating_add(1))
    }

    /// Adds a write to this step's request.
    pub(crate) fn write(&mut self, op: PersistOp) {
        assert!(
            self.in_flight.len() <= PERSISTS_IN_FLIGHT_MAX.saturating_mul(2),
            "the number of requests in flight is bounded"
        );
        self.ops.push(op);
    }

    /// Whether one more message that causes a write may be processed.
    pub(crate) fn has_capacity(&self) -> bool {
        self.in_flight.len() < PERSISTS_IN_FLIGHT_MAX && self.held.len() < HELD_MAX
    }

    /// The median of the recent commit latencies, or the age of the oldest request if that is
    /// higher. So a stalled disk counts as slow before it answers.
    pub(crate) fn latency_ms(&self, now: Millis) -> u64 {
        let mut sorted: Vec<u64> = self.samples.iter().copied().collect();
        sorted.sort_unstable();
        let median = sorted.get(sorted.len() / 2).copied().unwrap_or(0);
        median.max(self.oldest_ms(now))
    }

    /// The age of the oldest request in flight, in milliseconds.
    pub(crate) fn oldest_ms(&self, now: Millis) -> u64 {
        let oldest = self.in_flight.front();
        oldest.map_or(0, |(_, since)| now.since(*since))
    }

    pub(crate) fn is_idle(&self) -> bool {
        self.in_flight.is_empty() && self.ops.is_empty()
    }

    /// The request after which everything written so far is durable; `None` if it is durable
    /// already.
    fn barrier(&self) -> Option<PersistSeq> {
        let seq = if self.ops.is_empty() {
            self.last
        } else {
            self.next()
        };
        assert!(
            seq >= self.done,
            "a request is durable only after it was emitted"
        );
        (seq > self.done).then_some(seq)
    }

    pub(crate) fn held_len(&self) -> usize {
        self.held.len()
    }

    /// For `model`: removes latencies and repeated actions, and counts requests from the last
    /// durable one, which is returned. Actions that wait for the same request are released in the
    /// same step, so their order does not matter.
    #[cfg(feature = "model")]
    pub(crate) fn forget_timing(&mut self) -> PersistSeq {
        let done = self.done;
        let since = |seq: PersistSeq| PersistSeq(seq.0.saturating_sub(done.0));
        self.samples.clear();
        self.deferred.forget_timing();
        (self.last, self.done) = (since(self.last), since(done));
        self.in_flight
            .iter_mut()
            .for_each(|(seq, _)| *seq = since(*seq));
        let mut held: Vec<(PersistSeq, Held)> = Vec::new();
        for (seq, waits) in core::mem::take(&mut self.held) {
            if held.iter().all(|(_, other)| *other != waits) {
                held.push((since(seq), waits));
            }
        }
        held.sort_by_key(|(seq, held)| (*seq, held.order()));
        self.held = held.into();
        done
    }

    fn mark_done(&mut self, seq: PersistSeq, now: Millis) {
        assert!(seq <= self.last, "only emitted requests become durable");
        while let Some((first, since)) = self.in_flight.front().copied() {
            if first > seq {
                break;
            }
            self.in_flight.pop_front();
            self.samples.push_back(now.since(since));
            if self.samples.len() > LATENCY_SAMPLES {
                self.samples.pop_front();
            }
        }
        self.done = self.done.max(seq);
    }

    fn next_released(&mut self) -> Option<Held> {
        match self.held.front() {
            Some((seq, _)) if *seq <= self.done => self.held.pop_front().map(|(_, held)| held),
            _ => None,
        }
    }
}

impl Core {
    /// Runs an action once everything written so far is durable.
    pub(crate) fn hold(&mut self, held: Held) {
        let Some(seq) = self.persists.barrier() else {
            self.release(held);
            return;
        };
        let last = self.persists.held.back();
        assert!(
            last.is_none_or(|(before, _)| *before <= seq),
            "actions wait in the order of requests"
        );
        if last.is_none_or(|(before, other)| *before != seq || *other != held) {
            self.persists.held.push_back((seq, held));
        }
    }

    /// Handles the report that all requests up to `seq` are durable.
    pub(crate) fn on_persisted(&mut self, seq: PersistSeq, disk_seq: DiskSeq) {
        self.persists.mark_done(seq, self.now);
        self.persists.disk_seq = self.persists.disk_seq.max(disk_seq);
        while let Some(held) = self.persists.next_released() {
            self.release(held);
        }
        assert!(self.persists.done >= seq, "completions are cumulative");
    }

    /// Runs an action, unless a higher ballot was promised in the meantime.
    ///
    /// Suppose r2 promises a ballot to r1, and then a higher one to r3 while its disk is still
    /// writing. If r2 sent both promises, r1 could be elected with rows that r3 has since replaced
    /// on r2. So only the promise to r3 is sent. The same applies to `Accepted` (I5).
    fn release(&mut self, held: Held) {
        match held {
            Held::Promised(ballot) => {
                self.acceptor.durable = self.acceptor.durable.max(ballot);
                if ballot == self.acceptor.promised {
                    self.on_own_promise_durable(ballot);
                }
            }
            Held::Activated(epoch) => self.on_activated(epoch),
            Held::Promise { to, mut page } => {
                if self.is_current(page.ballot) {
                    assert!(
                        self.acceptor.durable >= page.ballot,
                        "the promise is durable before it is sent (D1)"
                    );
                    page.disk_seq = self.persists.disk_seq;
                    self.send(to, Message::Promise(page));
                }
            }
            Held::Accepted { ballot, up_to } => {
                if self.is_current(ballot) {
                    assert!(
                        self.acceptor.durable >= ballot,
                        "the promise is durable before rows are accepted (D2)"
                    );
                    if ballot.node == self.me {
                        self.on_own_accepted(ballot, up_to);
                    } else {
                        let disk_seq = self.persists.disk_seq;
                        let accepted = Accepted {
                            ballot,
                            up_to,
                            disk_seq,
                        };
                        self.send(ballot.node, Message::Accepted(accepted));
                    }
                }
            }
        }
    }

    /// Whether a vote at this ballot is still valid: no higher ballot is promised, and its epoch
    /// has not ended (D7).
    fn is_current(&self, ballot: Ballot) -> bool {
        ballot == self.acceptor.promised && ballot.epoch == self.configuration.epoch
    }

    /// Emits the writes of this step as one request, together with the deferred ones.
    pub(crate) fn flush(&mut self) {
        if self.persists.ops.is_empty() && !self.is_mark_overdue() {
            return;
        }
        let is_rows = |op: &PersistOp| matches!(op, PersistOp::Accept(_));
        self.write_deferred(self.persists.ops.iter().any(is_rows));
        let seq = self.persists.next();
        let ops = core::mem::take(&mut self.persists.ops);
        self.persists.last = seq;
        self.persists.in_flight.push_back((seq, self.now));
        self.out.push(Output::Persist { seq, ops });
        assert!(self.persists.done < seq, "a new request is not durable");
    }
}

#[cfg(test)]
mod tests {
    use alloc::vec::Vec;

    use super::{Held, PersistQueue};
    use crate::ids::{DiskSeq, Millis, PersistSeq, Slot};
    use crate::input::Input;
    use crate::limits::{HELD_MAX, LATENCY_SAMPLES, PERSISTS_IN_FLIGHT_MAX};
    use crate::message::Message;
    use crate::output::{Output, PersistOp};
    use crate::testing::{Bench, accept, ballot, entries, sent};

    #[test]
    fn latency_is_the_median_or_the_age_of_the_oldest_request() {
        let mut queue = PersistQueue::new(Slot::GENESIS, DiskSeq(0));
        for seq in 1..=LATENCY_SAMPLES as u64 {
            queue.last = PersistSeq(seq);
            queue
                .in_flight
                .push_back((PersistSeq(seq), Millis(100 * seq)));
            let slow = if seq == 3 { 90 } else { 2 };
            queue.mark_done(PersistSeq(seq), Millis(100 * seq + slow));
        }
        assert_eq!(queue.latency_ms(Millis(5_000)), 2);
        queue.last = PersistSeq(100);
        queue.in_flight.push_back((PersistSeq(100), Millis(5_000)));
        assert_eq!(queue.latency_ms(Millis(5_700)), 700);
    }

    #[test]
    fn median_of_five_samples_is_the_third() {
        let mut queue = PersistQueue::new(Slot::GENESIS, DiskSeq(0));
        queue.samples = [40, 3, 9, 7, 50].into();
        assert_eq!(queue.latency_ms(Millis(0)), 9);
    }

    #[test]
    fn drops_the_oldest_latency_samples() {
        let mut queue = PersistQueue::new(Slot::GENESIS, DiskSeq(0));
        for seq in 1..=LATENCY_SAMPLES as u64 + 2 {
            queue.last = PersistSeq(seq);
            queue.in_flight.push_back((PersistSeq(seq), Millis(0)));
            queue.mark_done(PersistSeq(seq), Millis(seq));
        }
        let kept: Vec<u64> = queue.samples.iter().copied().collect();
        let wanted: Vec<u64> = (3..=LATENCY_SAMPLES as u64 + 2).collect();
        assert_eq!(kept, wanted);
    }

    #[test]
    fn is_not_idle_before_and_during_a_write() {
        let mut queue = PersistQueue::new(Slot::GENESIS, DiskSeq(0));
        assert!(queue.is_idle());
        queue.ops.push(PersistOp::Decided {
            slot: Slot::FIRST,
            chain: crate::Chain::GENESIS,
        });
        assert!(!queue.is_idle(), "a write is prepared");
        queue.ops.clear();
        queue.in_flight.push_back((PersistSeq(1), Millis(0)));
        assert!(!queue.is_idle(), "writing");
    }

    #[test]
    fn bounds_the_number_of_held_messages() {
        let mut queue = PersistQueue::new(Slot::GENESIS, DiskSeq(0));
        let waits = || (PersistSeq(1), Held::Activated(crate::Epoch::FIRST));
        queue.held = (0..HELD_MAX - 1).map(|_| waits()).collect();
        assert!(queue.has_capacity());
        queue.held.push_back(waits());
        assert!(!queue.has_capacity(), "the limit is reached");
        assert_eq!(queue.held_len(), HELD_MAX);
    }

    /// The slots that were acknowledged to node 2, counted from 1.
    fn acknowledged(outputs: &[Output]) -> Vec<u64> {
        let up_to = |(to, message)| match message {
            Message::Accepted(accepted) if to == 2 => Some(accepted.up_to.0 - Slot::GENESIS.0),
            _ => None,
        };
        sent(outputs).into_iter().filter_map(up_to).collect()
    }

    /// D2: each acknowledgement waits for its own write, not for an earlier one, and is sent once,
    /// however often the rows arrive in the meantime.
    #[test]
    fn sends_each_acknowledgement_after_its_own_write() {
        let (mut bench, b) = (Bench::new(3), ballot(1, 2));
        let log = entries(b, 2, 0);
        let mut request = |up_to: usize| {
            let out = bench.receive(2, accept(b, &log[..up_to], 0));
            assert_eq!(acknowledged(&out), []);
            out.iter().find_map(|output| match output {
                Output::Persist { seq, .. } => Some(*seq),
                _ => None,
            })
        };
        let first = request(1).expect("a row is written");
        assert_eq!(request(1), None, "once");
        let second = request(2).expect("another row is written");
        for (seq, up_to) in [(first, 1), (second, 2)] {
            let disk_seq = DiskSeq(seq.0);
            let out = bench.step(Input::Persisted { seq, disk_seq });
            assert_eq!(acknowledged(&out), [up_to]);
        }
    }

    #[test]
    fn one_completion_covers_all_earlier_requests() {
        let mut queue = PersistQueue::new(Slot::GENESIS, DiskSeq(0));
        for seq in 1..=3 {
            queue.last = PersistSeq(seq);
            queue.in_flight.push_back((PersistSeq(seq), Millis(0)));
        }
        queue.mark_done(PersistSeq(3), Millis(1));
        assert!(queue.is_idle());
        assert_eq!(queue.done(), PersistSeq(3));
        assert_eq!(queue.barrier(), None);
    }

    /// While the disk is stalled, the replica drops messages instead of using more and more memory.
    #[test]
    fn bounds_the_requests_to_a_stalled_disk() {
        let mut queue = PersistQueue::new(Slot::GENESIS, DiskSeq(0));
        for seq in 1..=PERSISTS_IN_FLIGHT_MAX as u64 {
            assert!(queue.has_capacity());
            queue.last = PersistSeq(seq);
            queue.in_flight.push_back((PersistSeq(seq), Millis(0)));
        }
        assert!(!queue.has_capacity());
        queue.mark_done(PersistSeq(1), Millis(1));
        assert!(queue.has_capacity());
    }
}
