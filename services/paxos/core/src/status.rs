//! A summary of the core's state, for metrics and operators.
//!
//! Reads: the core. Emits: nothing.

use alloc::collections::BTreeMap;

use crate::config::Configuration;
use crate::core::{Core, Role};
use crate::entry::Chain;
use crate::ids::{Ballot, Millis, NodeId, Slot};
use crate::output::Rejection;

/// A node's role at its promised ballot.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RoleName {
    /// Accepts the rows of a leader, or waits for one.
    Follower,
    /// Phase 1 is in progress.
    Candidate,
    /// Phase 1 is complete; the node proposes.
    Leader,
}

/// The state of a core at the end of its last step.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Status {
    /// This node's id.
    pub node: NodeId,
    /// The active epoch, the slot of the `Seal` that began it, and its voters.
    pub configuration: Configuration,
    /// Whether the activation of the epoch is durable. Until then this node takes part in no epoch.
    pub active: bool,
    /// Whether the epoch's `Ready` is decided, so that removed voters may be switched off.
    pub ready: bool,
    /// False for a learner.
    pub is_voter: bool,
    /// Whether a majority found no sign that this disk was rolled back, so that this node may vote.
    pub admitted: bool,
    /// Damaged rows above the commit index. This node makes no promise until they are overwritten.
    pub damaged_slots: u64,
    /// The disk is nearly full, so this node accepts no new rows.
    pub no_space: bool,
    /// This node's role at `promised`.
    pub role: RoleName,
    /// The highest promised ballot. It may not be durable yet.
    pub promised: Ballot,
    /// The leader, as far as this node knows. May be this node.
    pub leader: Option<NodeId>,
    /// When this node's leader last sent an `Accept`, handed over leadership, or lost its
    /// connection. While heartbeats are slowed down, that may be much later than the leader's
    /// [`PeerStatus::last_contact`].
    pub leader_seen_at: Millis,
    /// The commit index.
    pub decided: Slot,
    /// The hash of the log up to `decided`.
    pub chain: Chain,
    /// The last slot that is decided and durable in this node's log.
    pub durable: Slot,
    /// The last slot that the state machine has applied.
    pub applied: Slot,
    /// The log no longer holds slots up to this one.
    pub compacted_to: Slot,
    /// Rows above the commit index that this node has accepted, or proposed as leader.
    pub undecided_slots: u64,
    /// The size of these rows, in bytes ([`crate::Entry::weight_bytes`]).
    pub undecided_bytes: usize,
    /// Whether a majority answered in the last complete heartbeat round.
    pub quorum_connected: bool,
    /// Whether this node has a working leader, which may be itself.
    pub happy: bool,
    /// Whether this node leads and takes proposals. Stays true while it rejects them with
    /// `WindowFull`.
    pub accepts_proposals: bool,
    /// Whether this node leads, but its epoch is ending or leadership is being transferred.
    pub unsettled: bool,
    /// The recent commit latency of this node's disk, in milliseconds.
    pub commit_latency_ms: u64,
    /// Whether the core has stopped permanently.
    pub halted: bool,
    /// The other voters.
    pub peers: BTreeMap<NodeId, PeerStatus>,
    /// Learners that have sent a `Ping`. A silent learner is removed only when another learner
    /// pings, so check `last_contact`.
    pub learners: BTreeMap<NodeId, LearnerStatus>,
}

/// A learner, as a voter sees it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct LearnerStatus {
    /// When its last `Ping` arrived.
    pub last_contact: Millis,
    /// Its last reported commit index.
    pub decided: Slot,
}

/// A voter, as another node sees it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct PeerStatus {
    /// Whether it answered in the last complete heartbeat round.
    pub reachable: bool,
    /// When its last answer arrived, or its connection broke after that.
    pub last_contact: Option<Millis>,
    /// Its last reported commit index.
    pub decided: Slot,
    /// Its last reported promise.
    pub ballot: Ballot,
    /// The last slot that it has accepted from this node. `None` unless this node leads.
    pub up_to: Option<Slot>,
    /// Its last reported commit latency, in milliseconds.
    pub commit_latency_ms: u64,
    /// Whether it last reported that its disk is nearly full.
    pub no_space: bool,
}

impl Core {
    /// The commit index, and the hash of the log up to it. Cheaper than [`Core::status`].
    #[must_use]
    pub fn commit_index(&self) -> (Slot, Chain) {
        (self.log.decided(), self.log.chain())
    }

    /// Summarises the current state.
    #[must_use]
    pub fn status(&self) -> Status {
        let role = match &self.role {
            Role::Follower => RoleName::Follower,
            Role::Candidate(_) => RoleName::Candidate,
            Role::Leader(_) => RoleName::Leader,
        };
        let undecided = u64::try_from(self.log.undecided(Slot::FIRST).count());
        let refused = self.rejection(0);
        let busy = matches!(refused, None | Some(Rejection::WindowFull));
        Status {
            node: self.me,
            configuration: self.configuration.clone(),
            active: !self.is_activating(),
            ready: self.log.decided() >= self.configuration.ready(),
            is_voter: self.is_voter(),
            admitted: self.admission.is_admitted(),
            damaged_slots: u64::try_from(self.acceptor.damaged.len()).unwrap_or(u64::MAX),
            no_space: self.acceptor.no_space,
            role,
            promised: self.acceptor.promised,
            leader: self.leader_hint(),
            leader_seen_at: self.election.leader_seen_at,
            decided: self.log.decided(),
            chain: self.log.chain(),
            durable: self.log.durable(),
            applied: self.log.applied(),
            compacted_to: self.log.compacted_to(),
            undecided_slots: undecided.unwrap_or(u64::MAX),
            undecided_bytes: self.log.undecided_bytes(),
            quorum_connected: self.election.quorum_connected,
            happy: self.election.happy,
            accepts_proposals: role == RoleName::Leader && busy,
            unsettled: role == RoleName::Leader && refused == Some(Rejection::Unsettled),
            commit_latency_ms: self.persists.latency_ms(self.now),
            halted: self.halted,
            peers: self
                .peers()
                .into_iter()
                .map(|peer| (peer, self.peer_status(peer)))
                .collect(),
            learners: self.learner_statuses(),
        }
    }

    fn learner_statuses(&self) -> BTreeMap<NodeId, LearnerStatus> {
        let learners = self.election.learners.iter();
        let status = |(node, learner): (&NodeId, &crate::leadership::election::Learner)| {
            let status = LearnerStatus {
                last_contact: learner.last_contact,
                decided: learner.decided,
            };
            (*node, status)
        };
        learners.map(status).collect()
    }

    fn peer_status(&self, peer: NodeId) -> PeerStatus {
        let pong = self.election.last_pong(peer);
        let up_to = match &self.role {
            Role::Leader(leader) => leader.peers.get(&peer).map(|progress| progress.up_to),
            Role::Candidate(_) | Role::Follower => None,
        };
        PeerStatus {
            reachable: self.election.is_reachable(peer),
            last_contact: self.election.last_contact(peer),
            decided: self.election.decided_of(peer),
            ballot: pong.map_or(Ballot::ZERO, |pong| pong.ballot),
            up_to,
            commit_latency_ms: pong.map_or(0, |pong| pong.commit_latency_ms),
            no_space: pong.is_some_and(|pong| pong.no_space),
        }
    }
}
