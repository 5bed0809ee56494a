//! Learning: how the commit index rises, how missing rows are fetched, and which rows are applied.
//!
//! Reads: `Accept` (its commit index), `CatchUp`, `Rows`, `Applied`. Emits: `Apply`, `ServeRows`,
//! `CatchUp`, `Rows`; `Halt` if no majority can agree with this log (`divergence`).
//! Invariants: each slot has one decided value (I1); replicas at the same slot have the same chain
//! (I9); rows are accepted in order (I14); compacted ≤ applied ≤ decided (I16); and the rules in
//! the section "How a replica learns".
//! Tests: tests/simulation/simulator
//!
//! A *chain* is the hash of the log up to a slot. The *base* of a ballot is the first slot that its
//! leader proposes. Labels such as I1 refer to `docs/consensus.md`.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use crate::core::{Core, Role};
use crate::entry::Entry;
use crate::ids::{Millis, NodeId, Slot};
use crate::limits::CATCH_UP_RETRY_MS;
use crate::message::{CatchUp, Message, Rows};
use crate::output::{Event, Output, PersistOp};

/// A request for decided rows.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Fetch {
    /// The replica that was asked.
    peer: NodeId,
    /// The commit index to reach. May rise while the request is in flight.
    target: Slot,
    /// After [`CATCH_UP_RETRY_MS`] without an answer, another replica is asked.
    requested_at: Millis,
}

impl Fetch {
    fn is_from(&self, peer: NodeId) -> bool {
        self.peer == peer
    }
}

/// The state of fetching missing decided rows.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Fetching {
    /// The request in flight, one at a time.
    request: Option<Fetch>,
    /// Peers whose logs no longer hold the rows that are missing here. Once all peers that are
    /// ahead are among them, a snapshot is needed.
    compacted_peers: BTreeSet<NodeId>,
    /// The highest commit index that peers reported up to the previous heartbeat round.
    reported_decided: Slot,
}

impl Fetching {
    pub(crate) const fn new() -> Self {
        Self {
            request: None,
            compacted_peers: BTreeSet::new(),
            reported_decided: Slot::GENESIS,
        }
    }

    /// Drops the request in flight. If its answer still arrives, its rows are used.
    pub(crate) const fn cancel(&mut self) {
        self.request = None;
    }

    /// Drops the request in flight if it went to `peer`.
    pub(crate) fn cancel_from(&mut self, peer: NodeId) {
        self.request.take_if(|fetch| fetch.is_from(peer));
    }

    pub(crate) const fn is_idle(&self) -> bool {
        self.request.is_none()
    }
}

impl Core {
    /// Decides the slots that the leader of the promised ballot reports as chosen, but only where
    /// the local row was accepted at exactly that ballot.
    ///
    /// The leader's commit index alone is not enough. Suppose r1 proposes `a` in slot 1024 at
    /// ballot 1.1 (round.node), and only r5 accepts it. Then r2 is elected at 1.2 without r5, and
    /// decides `x` in slot 1024. When r5 receives "decided up to 1024" from r2, it still has `a`
    /// there. Its row has ballot 1.1, not 1.2, so r5 must fetch `x`. If it trusted the commit
    /// index, it would apply `a`.
    pub(crate) fn learn_from_stream(&mut self) {
        let Some(stream) = self.acceptor.stream else {
            return;
        };
        assert!(
            stream.ballot == self.acceptor.promised,
            "rows are decided at the promised ballot only"
        );
        while self.log.decided() < stream.decided && !self.is_sealed() {
            let next = self.log.decided().next();
            let accepted = self
                .log
                .get(next)
                .is_some_and(|row| row.ballot == stream.ballot);
            if next < stream.base || !accepted {
                break;
            }
            if !self.log.get(next).is_some_and(|row| self.may_follow(row)) {
                self.on_divergence(next, stream.ballot.node);
                return;
            }
            self.decide_next();
            assert!(self.log.decided() == next, "the commit index rises by one");
        }
    }

    /// Fetches the slots below the base of the ballot. They were decided before it began, so its
    /// leader has their rows but never sends them in an `Accept`.
    pub(crate) fn fetch_below_base(&mut self, leader: NodeId) {
        let base = self
            .acceptor
            .stream
            .map_or(Slot::GENESIS, |stream| stream.base);
        if base > self.log.decided().next() {
            self.fetch(leader, base.prev());
        }
    }

    /// Asks `peer` for decided rows up to `target`. If a request is in flight already, only its
    /// target rises.
    pub(crate) fn fetch(&mut self, peer: NodeId, target: Slot) {
        assert!(target > self.log.decided(), "only missing rows are fetched");
        if let Some(fetch) = &mut self.fetching.request {
            fetch.target = fetch.target.max(target);
            return;
        }
        let has_capacity = self.log.has_capacity() && !self.acceptor.no_space && self.may_learn();
        if !matches!(self.role, Role::Leader(_)) && has_capacity {
            let from = self.log.decided().next();
            self.fetching.request = Some(Fetch {
                peer,
                target,
                requested_at: self.now,
            });
            self.trace(Event::CatchingUp {
                from,
                up_to: target,
            });
            let epoch = self.configuration.epoch;
            self.send(peer, Message::CatchUp(CatchUp { epoch, from }));
        }
    }

    /// Runs once per round. Asks another replica if an answer is overdue, or if this node still
    /// lacks slots that its peers had decided a whole round ago. A shorter delay is normal, because
    /// the leader's next `Accept` announces them.
    pub(crate) fn fetch_if_behind(&mut self) {
        let decided = self.log.decided();
        let reported = self.highest_reported_decided();
        let before = core::mem::replace(&mut self.fetching.reported_decided, reported);
        let mut last = None;
        if let Some(fetch) = self.fetching.request {
            if self.now.since(fetch.requested_at) < self.stretched(CATCH_UP_RETRY_MS) {
                return;
            }
            last = Some(fetch.peer);
            self.fetching.request = None;
        }
        let target = before.min(reported);
        if target > decided
            && let Some(peer) = self.peer_ahead(decided, last)
        {
            self.fetch(peer, target);
        }
    }

    /// The next peer after `last` with a higher commit index, in the order of ids.
    fn peer_ahead(&self, decided: Slot, last: Option<NodeId>) -> Option<NodeId> {
        let ahead = |node: &NodeId| self.is_ahead(*node, decided);
        let peers: Vec<NodeId> = self.peers().into_iter().filter(ahead).collect();
        let after = peers
            .iter()
            .find(|node| last.is_none_or(|last| **node > last));
        after.or_else(|| peers.first()).copied()
    }

    /// Whether a peer has a higher commit index and is reachable. A failed peer may have reported a
    /// high index, but will not answer.
    fn is_ahead(&self, peer: NodeId, decided: Slot) -> bool {
        self.election.is_reachable(peer) && self.election.decided_of(peer) > decided
    }

    /// Answers a request for decided rows. The driver reads those that are no longer in memory from
    /// the disk. An empty answer makes the sender ask another replica.
    pub(crate) fn on_catch_up(&mut self, from: NodeId, request: CatchUp) {
        let up_to = self.log.durable();
        let first = request.from.max(Slot::FIRST);
        let compacted_to = self.log.compacted_to();
        if first > up_to || first <= compacted_to {
            self.send_rows(from, Vec::new());
        } else if self.log.holds(first) {
            let entries = self.log.page(first, up_to);
            assert!(!entries.is_empty(), "the first requested row is in memory");
            self.send_rows(from, entries);
        } else {
            self.out.push(Output::ServeRows {
                to: from,
                from: first,
                up_to,
                compacted_to,
            });
        }
    }

    fn send_rows(&mut self, to: NodeId, entries: Vec<Entry>) {
        let decided = self.log.decided();
        let compacted_to = self.log.compacted_to();
        let epoch = self.configuration.epoch;
        self.send(
            to,
            Message::Rows(Rows {
                epoch,
                entries,
                decided,
                compacted_to,
            }),
        );
    }

    /// Handles decided rows from another replica. They keep their ballots. A local row with a
    /// higher ballot is kept, because it must have the same value.
    pub(crate) fn on_rows(&mut self, from: NodeId, rows: Rows) {
        let has_capacity =
            self.persists.has_capacity() && self.log.has_capacity() && !self.acceptor.no_space;
        if !has_capacity || !self.may_learn() || !are_well_formed(&rows) {
            return;
        }
        let highest = rows.entries.iter().map(|entry| entry.ballot).max();
        if let Some(ballot) = highest
            && ballot > self.acceptor.promised
        {
            self.promise_to(ballot);
        }
        if matches!(self.role, Role::Leader(_)) {
            return;
        }
        let before = self.log.decided();
        if rows.entries.is_empty() && rows.compacted_to > before {
            self.on_compacted_away(from, rows.compacted_to);
            return;
        }
        self.decide_rows(from, rows.entries);
        if self.halted {
            return;
        }
        self.continue_fetching(from, before);
        if self.log.decided() > before {
            self.fetching.compacted_peers.clear();
            self.learn_from_stream();
            self.extend_deadline();
            self.lead_if_promised();
        }
    }

    /// Handles a peer that has compacted the missing rows. Another peer may still have them. If no
    /// peer that is ahead does, a snapshot is needed.
    fn on_compacted_away(&mut self, from: NodeId, compacted_to: Slot) {
        let Some(fetch) = self.fetching.request.take_if(|fetch| fetch.peer == from) else {
            return;
        };
        if fetch.target <= self.log.decided() {
            // The leader has delivered the missing rows in the meantime.
            return;
        }
        self.fetching.compacted_peers.insert(from);
        let decided = self.log.decided();
        let ahead = |node: &NodeId| self.is_ahead(*node, decided);
        let voters = self.peers().into_iter().filter(ahead);
        let other = voters
            .into_iter()
            .find(|n| !self.fetching.compacted_peers.contains(n));
        if let Some(peer) = other {
            self.fetch(peer, fetch.target);
        } else {
            self.fetching.compacted_peers.clear();
            self.out.push(Output::NeedSnapshot {
                from,
                at_least: compacted_to,
            });
        }
    }

    /// Drops applied rows from the log, once the state machine has stored their effects durably.
    pub(crate) fn on_compact(&mut self, up_to: Slot) {
        let up_to = up_to.min(self.log.applied());
        if up_to > self.log.compacted_to() {
            // The stored commit index must cover the dropped rows, because without them a restart
            // could not tell that their slots were decided.
            self.mark_decided_if_behind();
            self.log.compact(up_to);
            self.persists.write(PersistOp::Compact { up_to });
        }
    }

    /// Decides the rows that continue the log. All new ones go into one write.
    fn decide_rows(&mut self, from: NodeId, entries: Vec<Entry>) {
        let seq = self.persists.next();
        let mut fresh = Vec::new();
        let mut differs = None;
        for entry in entries {
            let slot = entry.slot;
            let known = self.log.chain_at(slot);
            let is_next = slot == self.log.decided().next();
            let follows = || self.may_follow(&entry);
            if known.is_some_and(|chain| chain != entry.chain) || (is_next && !follows()) {
                differs = Some(slot);
                break;
            }
            if !is_next {
                continue;
            }
            if self
                .log
                .get(slot)
                .is_none_or(|own| own.ballot < entry.ballot)
            {
                assert!(
                    entry.ballot <= self.acceptor.promised,
                    "no row is above the promise"
                );
                self.log.put(entry.clone(), seq);
                fresh.push(entry);
            }
            self.decide_next();
            assert!(self.log.decided() == slot, "the commit index rises by one");
            self.mark_repaired(slot, slot);
        }
        if !fresh.is_empty() {
            self.persists.write(PersistOp::Accept(fresh));
        }
        if let Some(slot) = differs {
            self.on_divergence(slot, from);
        }
    }

    /// Whether a decided row continues this node's log. If this node has a row of the same or a
    /// higher ballot in that slot, it must hold the same value.
    fn may_follow(&self, entry: &Entry) -> bool {
        let own = self
            .log
            .get(entry.slot)
            .filter(|own| own.ballot >= entry.ballot);
        own.is_none_or(|own| own.chain == entry.chain)
            && entry.timestamp > self.log.timestamp()
            && entry.follows(self.log.chain())
    }

    /// Requests the next page at once. Ends the fetch if the target is reached or the answer had no
    /// new rows.
    fn continue_fetching(&mut self, from: NodeId, before: Slot) {
        let Some(fetch) = self.fetching.request else {
            return;
        };
        let decided = self.log.decided();
        if decided >= fetch.target {
            self.fetching.request = None;
        } else if fetch.peer == from {
            self.fetching.request = None;
            if decided > before {
                self.fetch(from, fetch.target);
            }
        }
    }

    /// Emits the rows that may be applied.
    pub(crate) fn emit_apply(&mut self) {
        // Hold the `Seal` back until the activation is durable in the log. Otherwise a crash could
        // leave the state machine in an epoch that the log does not know.
        let last = if self.is_activating() {
            self.configuration.start.prev()
        } else {
            Slot(u64::MAX)
        };
        let entries = self.log.take_applicable(self.persists.done(), last);
        if !entries.is_empty() {
            assert!(
                self.log.applying() <= self.log.decided(),
                "only decided entries are applied"
            );
            self.out.push(Output::Apply { entries });
        }
    }

    /// Records the progress of the state machine, which may free capacity for new rows.
    pub(crate) fn on_applied(&mut self, slot: Slot) {
        self.log.mark_applied(slot);
        self.resume_stream();
    }
}

/// Whether the rows are internally consistent. A correct replica sends only such rows.
fn are_well_formed(rows: &Rows) -> bool {
    let mut last = None;
    rows.entries.iter().all(|entry| {
        let fits = last.is_none_or(|last: Slot| entry.slot == last.next());
        last = Some(entry.slot);
        fits && entry.fits_limits() && entry.slot >= Slot::FIRST
    })
}

#[cfg(test)]
mod fetch_tests;
#[cfg(test)]
mod tests;
