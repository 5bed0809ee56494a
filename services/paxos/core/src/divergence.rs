//! Handles replicas whose logs have diverged: ignores the peer, or halts this node.
//!
//! Reads: the chains in `Pong`, `Rows` and `Accept`. Emits: `Halt`.
//! Invariants: replicas at the same slot have the same chain (I9 in `docs/consensus.md`); a replica
//! halts here only when no majority can agree with it.
//! Tests: below, tests/simulation/scripts (learning/divergence)
//!
//! A *chain* is the hash of the log up to a slot. When two replicas' chains differ, neither can
//! tell which is wrong. If each halted at the first difference, one bad machine would stop all good
//! ones. Suppose r1 and r2 agree, and r3 has a flipped bit: r1 and r2 would halt on comparing with
//! r3, again after every restart. So r1 and r2 ignore r3, and r3 halts once it differs from both.

use alloc::collections::BTreeSet;

use crate::core::Core;
use crate::ids::{NodeId, Slot};
use crate::message::Message;
use crate::output::{Event, HaltReason};

/// Replicas whose log contradicts this one. A replica stays in the set until the process ends.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct DivergedPeers(BTreeSet<NodeId>);

impl Core {
    /// Ignores a peer whose log differs at `slot`. If so many voters differ that no majority can
    /// agree with this node, it halts and keeps its files.
    pub(crate) fn on_divergence(&mut self, slot: Slot, peer: NodeId) {
        self.diverged_peers.0.insert(peer);
        let voters = &self.configuration.voters;
        let differ = self.diverged_peers.0.intersection(voters).count();
        if !self.quorum.elects(voters.len().saturating_sub(differ)) {
            let peer = Some(peer);
            self.halt(HaltReason::Diverged { slot, peer });
            return;
        }
        self.trace(Event::PeerDiverged { slot, peer });
        self.election.forget_peer(peer);
        self.election.sleep.alert();
        if self.leader_hint() == Some(peer) {
            self.set_known_leader(None);
        }
        self.fetching.cancel_from(peer);
    }

    /// Whether to ignore a message because its sender has diverged. Its `Ping` and `CatchUp` are
    /// still answered, so that it can detect the difference, too.
    pub(crate) fn is_from_diverged_peer(&self, from: NodeId, message: &Message) -> bool {
        let asks = matches!(message, Message::Ping(_) | Message::CatchUp(_));
        !asks && self.diverged_peers.0.contains(&from)
    }
}

#[cfg(test)]
mod tests {
    use crate::ids::{NodeId, Slot};
    use crate::message::{Message, Pong, Prepare};
    use crate::output::{Event, HaltReason, Output};
    use crate::testing::{Bench, accept, ballot, entries, pong, rows, sent, slot, traced};

    /// A `Pong` of a node whose log contradicts that of [`decided`].
    fn other_history() -> Message {
        let other = entries(ballot(1, 3), 2, 9);
        Message::Pong(Pong {
            decided: slot(2),
            chain: other[1].chain,
            ..pong(1, ballot(1, 3))
        })
    }

    fn decided(voters: u64) -> Bench {
        let mut bench = Bench::new(voters);
        bench.receive(2, rows(1, &entries(ballot(1, 3), 2, 0)));
        assert_eq!(bench.core.status().decided, slot(2));
        bench
    }

    #[test]
    fn ignores_one_diverged_peer() {
        let mut bench = decided(3);
        let peer = NodeId(3);
        let out = bench.receive(3, other_history());
        let slot = slot(2);
        assert_eq!(out, [Output::Trace(Event::PeerDiverged { slot, peer })]);
        let prepare = Message::Prepare(Prepare {
            ballot: ballot(7, 3),
            from: Slot::FIRST,
        });
        assert!(
            bench.receive(3, prepare.clone()).is_empty(),
            "it gets no promise"
        );
        let from_other = match prepare {
            Message::Prepare(p) => Message::Prepare(Prepare {
                ballot: ballot(7, 2),
                ..p
            }),
            other => other,
        };
        bench.receive(2, from_other);
        assert!(!sent(&bench.persisted()).is_empty(), "other nodes still do");
    }

    #[test]
    fn stops_following_a_leader_only_if_that_one_diverged() {
        for (leader, followed) in [(2, Some(NodeId(2))), (3, None)] {
            let mut bench = decided(3);
            bench.receive(leader, accept(ballot(2, leader), &[], 0));
            assert_eq!(bench.core.status().leader, Some(NodeId(leader)));
            bench.receive(3, other_history());
            assert_eq!(bench.core.status().leader, followed);
        }
    }

    #[test]
    fn halts_when_no_majority_can_agree() {
        for (voters, peers) in [(2, &[2][..]), (3, &[2, 3]), (5, &[2, 3, 4])] {
            let mut bench = decided(voters);
            let (last, others) = peers.split_last().unwrap();
            for peer in others {
                let out = bench.receive(*peer, other_history());
                let slot = slot(2);
                let peer = NodeId(*peer);
                assert!(traced(&out, Event::PeerDiverged { slot, peer }), "{out:?}");
            }
            let reason = HaltReason::Diverged {
                slot: slot(2),
                peer: Some(NodeId(*last)),
            };
            let out = bench.receive(*last, other_history());
            assert_eq!(out, [Output::Halt { reason }], "{voters} voters");
        }
    }
}
