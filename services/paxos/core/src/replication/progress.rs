//! The leader's view of each acceptor's progress, which determines the `Accept`s that it sends.
//!
//! Reads: nothing. Emits: `Accept`, with rows or only with the commit index.
//! Invariants: rows are sent from the ballot's first slot (its *base*) on; the leader's *window*,
//! its limit on undecided slots, also bounds the rows in flight (I17 in `docs/consensus.md`).
//! Tests: below and tests/simulation/simulator

use alloc::vec::Vec;

use crate::core::{Core, Role};
use crate::entry::Entry;
use crate::ids::{Ballot, Millis, NodeId, Slot};
use crate::limits::{HEARTBEAT_MS, RETRANSMIT_MS, WINDOW_SLOTS_MAX};
use crate::message::{Accept, Message};

/// What a leader knows about one acceptor.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Progress {
    /// The next slot to send.
    next: Slot,
    /// The last slot that the acceptor has acknowledged; `base - 1` at first.
    pub(crate) up_to: Slot,
    /// When `up_to` last rose, when sending began after a pause, or when rows were last sent again.
    pub(crate) last_progress: Millis,
    /// The last commit index that was sent to the acceptor.
    notified_decided: Slot,
    /// Whether the acceptor has shown that it knows this ballot.
    knows_ballot: bool,
    /// Set when the acceptor did not answer in time. Until it does, it gets only one page of rows
    /// each time `send_due` is set.
    probing: bool,
    /// An `Accept` must be sent, even without new rows.
    send_due: bool,
    /// The slot and time of the last rewind. Several `Accept`s in flight can each trigger a `Gap`
    /// for the same slot, and only the first one should cause a resend.
    last_rewind: (Slot, Millis),
}

impl Progress {
    pub(crate) const fn new(base: Slot, now: Millis) -> Self {
        Self {
            next: base,
            up_to: base.prev(),
            last_progress: now,
            notified_decided: Slot::GENESIS,
            knows_ballot: false,
            probing: false,
            send_due: true,
            last_rewind: (Slot::GENESIS, now),
        }
    }

    /// Records an acknowledgement. Returns whether it is higher than all before.
    pub(crate) fn acknowledge(&mut self, up_to: Slot, now: Millis) -> bool {
        self.knows_ballot = true;
        self.probing = false;
        let more = up_to > self.up_to;
        if more {
            self.up_to = up_to;
            self.last_progress = now;
            self.next = self.next.max(up_to.next());
        }
        assert!(self.next > self.up_to, "accepted rows are not sent again");
        more
    }

    /// Resumes sending at `expect`, where the acceptor reported a gap. `here` says whether that row
    /// is in memory. If not, nothing is resent, and the acceptor fetches it as a decided row.
    pub(crate) fn rewind(&mut self, expect: Slot, here: bool, now: Millis) {
        self.knows_ballot = true;
        if !here || expect <= self.up_to {
            return;
        }
        let (slot, at) = self.last_rewind;
        if slot == expect && now.since(at) < HEARTBEAT_MS {
            return;
        }
        self.last_rewind = (expect, now);
        self.next = expect;
        self.probing = false;
        assert!(self.next > self.up_to, "accepted rows are not sent again");
    }

    /// Runs once per round. Sends rows again that were not acknowledged for `timeout` milliseconds.
    fn retransmit(&mut self, again: Slot, timeout: u64, now: Millis) {
        let owes = self.next > self.up_to.next();
        if owes && now.since(self.last_progress) >= timeout {
            self.next = again.max(self.up_to.next());
            self.last_progress = now;
            self.probing = true;
            self.send_due = true;
        }
        if !self.knows_ballot {
            self.send_due = true;
        }
    }
}

impl Core {
    /// Sends each acceptor the rows that it lacks. Runs at the end of a step, so that the rows and
    /// the commit index of one step share a message.
    pub(crate) fn replicate(&mut self) {
        if !matches!(self.role, Role::Leader(_)) {
            return;
        }
        for peer in self.peers() {
            while let Some(accept) = self.next_accept(peer) {
                assert!(
                    accept.ballot == self.acceptor.promised,
                    "rows are sent at the promised ballot only"
                );
                self.send(peer, Message::Accept(accept));
            }
        }
    }

    /// The next message for `peer`, if there is something to send: rows, a new commit index, or
    /// both.
    fn next_accept(&mut self, peer: NodeId) -> Option<Accept> {
        let now = self.now;
        let decided = self.log.decided();
        let Role::Leader(leader) = &mut self.role else {
            return None;
        };
        let (ballot, base, last) = (leader.ballot, leader.base, leader.last);
        let progress = leader.peers.get_mut(&peer)?;
        if progress.probing && !progress.send_due {
            return None;
        }
        // Phase 1 can select more than a window of rows. So even for a peer that is ahead, the
        // window starts no higher than the commit index.
        let window_start = progress.up_to.min(decided);
        let window = Slot(window_start.0.saturating_add(WINDOW_SLOTS_MAX));
        let mut entries: Vec<Entry> = self.log.page(progress.next, last.min(window));
        if entries.is_empty() && progress.next <= decided && !self.log.holds(progress.next) {
            progress.next = decided.next();
            entries = self.log.page(progress.next, last.min(window));
        }
        assert!(
            entries.iter().all(|e| e.ballot == ballot),
            "rows are sent at the leader's own ballot only"
        );
        let must_send = progress.notified_decided < decided || progress.send_due;
        if entries.is_empty() && !must_send {
            return None;
        }
        let first = progress.next;
        if let Some(entry) = entries.last() {
            assert!(
                entries.first().is_some_and(|e| e.slot == first),
                "rows are sent from the next slot on"
            );
            if progress.next == progress.up_to.next() {
                progress.last_progress = now;
            }
            progress.next = entry.slot.next();
        }
        progress.notified_decided = decided;
        progress.send_due = false;
        assert!(first >= base, "nothing is sent below the base");
        Some(Accept {
            ballot,
            base,
            first,
            entries,
            decided,
        })
    }

    /// Runs once per round. Sends again what was lost: rows, or the commit index.
    pub(crate) fn retransmit(&mut self) {
        let now = self.now;
        let shortest = self.stretched(RETRANSMIT_MS);
        let decided = self.log.decided();
        let Role::Leader(leader) = &mut self.role else {
            return;
        };
        for (peer, progress) in &mut leader.peers {
            let pong = self.election.last_pong(*peer);
            if pong.is_some_and(|pong| pong.ballot == leader.ballot) {
                progress.knows_ballot = true;
                // The acceptor may have learned rows from a snapshot or another replica. It need
                // not accept those. Only slots that are decided here count, so this never makes a
                // value chosen.
                let learned = pong.map_or(Slot::GENESIS, |pong| pong.decided.min(decided));
                if learned > progress.up_to {
                    progress.acknowledge(learned, now);
                }
            }
            if pong.is_some_and(|pong| pong.decided < decided) {
                progress.notified_decided = Slot::GENESIS;
            }
            let latency = pong.map_or(0, |pong| pong.commit_latency_ms);
            let timeout = shortest.max(latency.saturating_mul(3));
            let first = progress.up_to.next();
            let again = if self.log.holds(first) {
                first
            } else {
                decided.next().max(first)
            };
            progress.retransmit(again, timeout, now);
        }
    }

    /// The ballot at which this node leads.
    pub(crate) fn leading(&self) -> Option<Ballot> {
        match &self.role {
            Role::Leader(leader) => Some(leader.ballot),
            Role::Candidate(_) | Role::Follower => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use alloc::vec::Vec;

    use super::Progress;
    use crate::ids::{Millis, Slot};
    use crate::input::Input;
    use crate::limits::{HEARTBEAT_MS, RETRANSMIT_MS, WINDOW_SLOTS_MAX};
    use crate::message::{Message, Pong};
    use crate::testing::{
        Bench, accept, accepted, accepts_to, ballot, entries, promise, promised_leader, rows_to,
        sent, slot,
    };

    #[test]
    fn retransmits_unacknowledged_rows_only_after_the_timeout() {
        let mut progress = Progress::new(Slot(2000), Millis(0));
        progress.next = Slot(2010);
        progress.send_due = false;
        progress.knows_ballot = true;
        progress.retransmit(Slot(2000), RETRANSMIT_MS, Millis(RETRANSMIT_MS - 1));
        assert!(!progress.send_due && progress.next == Slot(2010));
        progress.retransmit(Slot(2000), RETRANSMIT_MS, Millis(RETRANSMIT_MS));
        assert!(progress.send_due && progress.probing && progress.next == Slot(2000));
        assert!(progress.acknowledge(Slot(2004), Millis(300)));
        assert!(!progress.probing && progress.next == Slot(2005));
        assert!(
            !progress.acknowledge(Slot(2004), Millis(300)),
            "a repeated acknowledgement is no progress"
        );
        progress.send_due = false;
        progress.retransmit(Slot(2000), RETRANSMIT_MS, Millis(9_000));
        assert!(
            !progress.send_due && !progress.probing,
            "nothing is unacknowledged"
        );
    }

    #[test]
    fn serves_a_gap_once_per_round() {
        let mut progress = Progress::new(Slot(2000), Millis(0));
        progress.next = Slot(2010);
        progress.rewind(Slot(2003), true, Millis(1));
        assert_eq!(progress.next, Slot(2003));
        progress.next = Slot(2010);
        progress.rewind(Slot(2003), true, Millis(2));
        assert_eq!(progress.next, Slot(2010));
        progress.rewind(Slot(2003), true, Millis(1 + HEARTBEAT_MS));
        assert_eq!(progress.next, Slot(2003));
        progress.rewind(Slot(2001), false, Millis(500));
        assert_eq!(
            progress.next,
            Slot(2003),
            "rows that are not in memory are not sent"
        );
    }

    /// A peer that installed a snapshot may be more than a window above its last acknowledgement.
    #[test]
    fn resumes_above_rows_that_a_peer_learned_elsewhere() {
        let mut bench = Bench::leader(3);
        let far = WINDOW_SLOTS_MAX + 10;
        for number in 1..=far {
            bench.propose(number, 1);
            bench.persisted();
            bench.receive(2, accepted(ballot(1, 1), number));
        }
        let status = bench.core.status();
        assert_eq!(status.decided, slot(far));
        bench.round_with(&[2, 3], |_, pong| Pong {
            ballot: ballot(1, 1),
            decided: slot(far),
            chain: status.chain,
            ..pong
        });
        bench.round(&[2, 3]);
        let out = bench.propose(far + 1, 1);
        let rows = sent(&out).into_iter().find(|(to, _)| *to == 3);
        let Some((_, Message::Accept(accept))) = rows else {
            panic!("expected an Accept for node 3: {out:?}")
        };
        assert_eq!(accept.first, slot(far + 1));
        assert_eq!(accept.entries.len(), 1);
    }

    /// Acceptors hold up to two windows of undecided rows, and phase 1 selects all of them.
    #[test]
    fn a_new_leader_sends_selected_rows_one_window_at_a_time() {
        let mut bench = Bench::new(5);
        bench.receive(2, accept(ballot(1, 2), &[], 0));
        bench.campaign(&[3, 4]);
        let (own, last) = (ballot(2, 1), WINDOW_SLOTS_MAX + 2);
        bench.receive(3, promise(own, entries(ballot(1, 2), last, b'a')));
        let elected = bench.receive(4, promise(own, Vec::new()));
        assert_eq!(rows_to(3, &elected).last(), Some(&slot(WINDOW_SLOTS_MAX)));
        bench.persisted();
        let no_quorum = bench.receive(3, accepted(own, WINDOW_SLOTS_MAX));
        assert_eq!(rows_to(3, &no_quorum), []);
        let quorum = bench.receive(4, accepted(own, WINDOW_SLOTS_MAX));
        assert_eq!(rows_to(3, &quorum), [slot(last - 1), slot(last)]);
    }

    /// The retransmission timeout starts when rows are sent, not during the idle time before.
    #[test]
    fn rows_after_a_pause_get_the_full_timeout() {
        let mut bench = Bench::leader(3);
        for _ in 0..10 {
            bench.round_with(&[2, 3], promised_leader);
        }
        assert_eq!(accepts_to(2, &bench.propose(1, 1)).len(), 1);
        bench.persisted();
        let soon = bench.round_with(&[2, 3], promised_leader);
        assert_eq!(accepts_to(2, &soon), []);
        let late = bench.round_with(&[2, 3], promised_leader);
        assert_eq!(accepts_to(2, &late).len(), 1, "{late:?}");
        // A heartbeat answer without a higher commit index acknowledges nothing.
        bench.round_with(&[2, 3], promised_leader);
        assert_eq!(
            accepts_to(2, &bench.propose(2, 1)),
            [],
            "one page at a time"
        );
    }

    #[test]
    fn repeats_the_commit_index_until_the_peer_reports_it() {
        let mut bench = Bench::leader(3);
        bench.propose(1, 1);
        bench.persisted();
        for peer in [2, 3] {
            bench.receive(peer, accepted(ballot(1, 1), 1));
        }
        let chain = bench.core.status().chain;
        let answer = |peer, pong| match peer {
            2 => Pong {
                decided: slot(1),
                chain,
                ..promised_leader(peer, pong)
            },
            _ => promised_leader(peer, pong),
        };
        bench.round_with(&[2, 3], answer);
        for _ in 0..2 {
            let out = bench.round_with(&[2, 3], answer);
            assert_eq!(accepts_to(2, &out), []);
            let repeated = accepts_to(3, &out);
            assert_eq!(repeated.len(), 1);
            assert_eq!(
                (repeated[0].decided, repeated[0].entries.len()),
                (slot(1), 0)
            );
        }
    }

    /// The leader skips rows that it no longer has in memory. The peer fetches them as decided
    /// rows.
    #[test]
    fn continues_above_rows_that_left_memory() {
        let mut bench = Bench::leader(3);
        bench.propose(1, 1);
        bench.persisted();
        bench.receive(2, accepted(ballot(1, 1), 1));
        bench.step(Input::Applied { slot: slot(1) });
        bench.step(Input::Compact { up_to: slot(1) });
        bench.persisted();
        let mut again = Vec::new();
        for _ in 0..3 {
            again.append(&mut accepts_to(
                3,
                &bench.round_with(&[2, 3], promised_leader),
            ));
        }
        let last = again.last().expect("a row is unacknowledged");
        assert_eq!((last.first, last.decided), (slot(2), slot(1)));
    }

    /// If the rows have left memory in the meantime, the leader continues above them.
    #[test]
    fn a_full_window_delays_rows_without_losing_any() {
        for dropped in [false, true] {
            let mut bench = Bench::leader(3);
            let last = WINDOW_SLOTS_MAX + 2;
            for number in 1..=last {
                bench.propose(number, 1);
                bench.persisted();
                bench.receive(2, accepted(ballot(1, 1), number));
            }
            bench.step(Input::Applied { slot: slot(last) });
            if dropped {
                bench.step(Input::Compact { up_to: slot(last) });
                bench.persisted();
            }
            let held_back = bench.receive(3, accepted(ballot(1, 1), WINDOW_SLOTS_MAX));
            let sent: &[Slot] = if dropped {
                &[]
            } else {
                &[slot(last - 1), slot(last)]
            };
            assert_eq!(rows_to(3, &held_back), sent);
            assert_eq!(rows_to(3, &bench.propose(last + 1, 1)), [slot(last + 1)]);
        }
    }
}
