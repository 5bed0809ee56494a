//! Leadership transfer: on request, or when the leader's disk is full or slow.
//!
//! Reads: `TransferLeadership`, `Space`, `CampaignNow`. Emits: `CampaignNow`.
//! Invariants: the target has every row before it campaigns; the old leader resumes if the target
//! does not take over.
//! Tests: below, tests/simulation/simulator
//!
//! Ongaro's dissertation, section 3.10.

use crate::core::{Core, Role};
use crate::ids::{Millis, NodeId};
use crate::limits::{SLOW_DISK_FACTOR, SLOW_DISK_MS, TRANSFER_TIMEOUT_MS};
use crate::message::{CampaignNow, Message};
use crate::output::Event;

/// A transfer in progress. Meanwhile the leader rejects proposals.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Transfer {
    to: NodeId,
    /// When the leader resumes, unless another node has taken over.
    deadline: Millis,
    /// When the last `CampaignNow` was sent.
    notified_at: Option<Millis>,
}

impl Core {
    /// Starts a transfer. Ignored unless this node leads and `to` is another voter.
    pub(crate) fn on_transfer(&mut self, to: NodeId) {
        let deadline = self
            .now
            .plus(TRANSFER_TIMEOUT_MS.max(self.election_timeout_ms()));
        let Role::Leader(leader) = &mut self.role else {
            return;
        };
        if !leader.peers.contains_key(&to) || leader.transfer.is_some() || leader.sealed.is_some() {
            return;
        }
        leader.transfer = Some(Transfer {
            to,
            deadline,
            notified_at: None,
        });
        self.election.sleep.alert();
        self.advance_transfer();
    }

    /// Sends `CampaignNow` once the target has every row, and again once per round, because a
    /// message may be lost.
    pub(crate) fn advance_transfer(&mut self) {
        let now = self.now;
        let round = self.election.round_ms();
        let decided = self.log.decided();
        let Role::Leader(leader) = &mut self.role else {
            return;
        };
        let Some(transfer) = leader.transfer else {
            return;
        };
        if now >= transfer.deadline {
            leader.transfer = None;
            return;
        }
        let up_to = leader.peers.get(&transfer.to).map(|peer| peer.up_to);
        let has_all = up_to == Some(leader.last) && decided == leader.last;
        let again = transfer
            .notified_at
            .is_none_or(|notified_at| now.since(notified_at) >= round);
        if has_all && again {
            let ballot = leader.ballot;
            let notified_at = Some(now);
            leader.transfer = Some(Transfer {
                notified_at,
                ..transfer
            });
            self.send(transfer.to, Message::CampaignNow(CampaignNow { ballot }));
            self.trace(Event::TransferringLeadership { to: transfer.to });
        }
    }

    /// Campaigns at the request of the leader. Ignores a request whose ballot is not the promised
    /// one, because it is outdated.
    pub(crate) fn on_campaign_now(&mut self, from: NodeId, request: CampaignNow) {
        let ballot = self.acceptor.promised;
        let from_leader = request.ballot == ballot && ballot.node == from;
        if from_leader && matches!(self.role, Role::Follower) && self.may_promise() {
            self.election.campaign_at = None;
            self.election.leader_seen_at = self.now;
            self.campaign();
        }
    }

    pub(crate) fn on_space(&mut self, low: bool) {
        self.acceptor.no_space = low;
        self.election.sleep.alert();
        if low {
            self.transfer_if_unfit();
        } else {
            self.resume_stream();
        }
    }

    /// Whether so many disks are nearly full that nothing new can be chosen.
    pub(crate) fn quorum_lacks_space(&self) -> bool {
        let pongs = self.election.last_pongs.values();
        let full = pongs.filter(|pong| pong.no_space).count();
        let full = full.saturating_add(usize::from(self.acceptor.no_space));
        !self
            .quorum
            .elects(self.configuration.voters.len().saturating_sub(full))
    }

    /// Whether another reachable voter has disk space.
    pub(crate) fn another_has_space(&self) -> bool {
        self.election.last_pongs.values().any(|pong| !pong.no_space)
    }

    /// Starts a transfer if this leader's disk is nearly full or far slower than another voter's.
    /// The target is the fastest voter that keeps up. Called once per round, and when space runs
    /// low.
    pub(crate) fn transfer_if_unfit(&mut self) {
        let Role::Leader(leader) = &self.role else {
            return;
        };
        let own = self.persists.latency_ms(self.now);
        let slow = own >= SLOW_DISK_MS;
        if leader.transfer.is_some() || !(slow || self.acceptor.no_space) {
            return;
        }
        let fit = |(node, pong): (&NodeId, &crate::message::Pong)| {
            let fast = pong.commit_latency_ms.saturating_mul(SLOW_DISK_FACTOR) <= own;
            let keeps_up = leader
                .peers
                .get(node)
                .is_some_and(|peer| peer.up_to >= self.log.decided());
            let fit = !pong.no_space && keeps_up && (fast || self.acceptor.no_space);
            fit.then_some((pong.commit_latency_ms, *node))
        };
        let target = self.election.last_pongs.iter().filter_map(fit).min();
        if let Some((_, to)) = target {
            self.on_transfer(to);
        }
    }
}

#[cfg(test)]
mod tests;
