//! What the search needs to know of each node state and each message, computed once.
//!
//! A message is *futile* if its receiver ignores it now and in all later states. Such messages are
//! removed from the network. `reaches_the_same_verdict_with_and_without_futile_messages` in
//! tests/worlds.rs checks that this changes no result.

use std::collections::BTreeSet;

use paxos::{Ballot, Chain, Epoch, Message, NodeId, Slot};

use paxos::status::RoleName;

use crate::node::Node;

#[derive(Debug)]
pub struct NodeSummary {
    /// The number of disk requests that are not durable yet.
    pub in_flight: usize,
    /// Whether it is a follower that may vote.
    pub may_campaign: bool,
    pub leads: bool,
    /// Whether it is a voter that still waits for its admission.
    pub waits: bool,
    /// The epoch that is active on its disk.
    pub epoch: Epoch,
    /// The commit index, and the chain at it.
    pub decided: (Slot, Chain),
    /// The slot up to which decided rows are durable, and can be served to others.
    pub durable: Slot,
    /// The last applied slot.
    pub applied: Slot,
    /// Whether a crash may lose applied slots that the log has not marked as decided.
    pub may_lose_state: bool,
    /// The lowest slot at which it has requested a snapshot.
    pub needed_snapshot: Option<Slot>,
    pub has_backup: bool,
    /// The other voters.
    pub peers: Vec<NodeId>,
    /// The ballot at which it is a candidate.
    campaigns_at: Option<Ballot>,
    /// The ballot at which it leads.
    leads_at: Option<Ballot>,
    /// The slots that its peers have acknowledged to it as leader.
    acknowledged: Vec<(NodeId, Slot)>,
    /// The promise in memory, and the durable one.
    promised: (Ballot, Ballot),
    /// The next slot that it accepts at its promised ballot.
    next: Option<Slot>,
    /// The durable commit index.
    marked: Slot,
    /// The log begins after this slot.
    compacted_to: Slot,
    /// The voters of its active epoch.
    pub voters: BTreeSet<NodeId>,
    /// The chain of each row on disk.
    rows: Vec<(Slot, Chain)>,
    /// Slots whose rows cannot be read.
    damaged: BTreeSet<Slot>,
}

impl NodeSummary {
    #[must_use]
    pub fn of(node: &Node) -> Self {
        let status = node.core.status();
        let disk = &node.disk;
        let marked = disk.decided.max(disk.state.slot);
        let at = |role| (status.role == role).then_some(status.promised);
        let acknowledged = status.peers.iter();
        let acknowledged = acknowledged.filter_map(|(id, peer)| Some((*id, peer.up_to?)));
        Self {
            in_flight: node.in_flight.len(),
            may_campaign: status.role == RoleName::Follower && status.is_voter && status.active,
            leads: status.role == RoleName::Leader,
            waits: status.is_voter && !status.admitted,
            epoch: disk.configuration.epoch,
            decided: (status.decided, status.chain),
            durable: status.durable,
            applied: node.applied.slot,
            may_lose_state: node.applied.slot > marked,
            needed_snapshot: node.needed_snapshot,
            has_backup: node.backup.is_some(),
            peers: status.peers.keys().copied().collect(),
            campaigns_at: at(RoleName::Candidate),
            leads_at: at(RoleName::Leader),
            acknowledged: acknowledged.collect(),
            promised: (status.promised, disk.promised),
            next: node.core.model_next(),
            marked,
            compacted_to: disk.compacted_to,
            voters: disk.configuration.voters.clone(),
            rows: disk.rows.iter().map(|(s, row)| (*s, row.chain)).collect(),
            damaged: disk.damaged.clone(),
        }
    }

    /// Whether the node has made this prefix durable. A damaged row counts.
    #[must_use]
    pub fn holds(&self, slot: Slot, chain: Chain) -> bool {
        let row = self.rows.contains(&(slot, chain));
        slot <= self.compacted_to || row || self.damaged.contains(&slot)
    }

    /// The promise and the commit index below which the node can never fall back. A crash would
    /// lose what is not durable.
    const fn floor(&self, may_crash: bool) -> (Ballot, Slot) {
        if may_crash {
            (self.promised.1, self.marked)
        } else {
            (self.promised.0, self.decided.0)
        }
    }

    /// Whether the node will never again be a candidate at one of its ballots, and whether it will
    /// never again lead at it. It does not at present, and no ballot is used twice (D1).
    #[must_use]
    pub fn is_done_with(&self, ballot: Ballot) -> (bool, bool) {
        let durable = self.promised.1 >= ballot;
        let campaigned = durable && self.campaigns_at != Some(ballot);
        (campaigned, campaigned && self.leads_at != Some(ballot))
    }

    /// Whether the node will ignore the message in all later states. The caller has checked that it
    /// ignores it now.
    #[must_use]
    pub fn is_futile(&self, message: &MessageSummary, context: Context) -> bool {
        let Context {
            may_crash,
            campaign_over,
            leadership_over,
            last,
            catch_up_messages,
        } = context;
        let (promised, decided) = self.floor(may_crash);
        let passed = |ballot: Ballot| ballot < promised || ballot.epoch < self.epoch;
        match message.until {
            // The node has answered, and the candidate no longer counts promises.
            Until::Prepared(ballot) => {
                passed(ballot) || (campaign_over && last && ballot == promised)
            }
            Until::Confirm(ballot) => passed(ballot) || (leadership_over && last),
            Until::Promised(ballot) => passed(ballot) || campaign_over,
            Until::Answered(ballot) => passed(ballot) || leadership_over,
            Until::Counted(ballot, from, up_to) => {
                passed(ballot)
                    || leadership_over
                    || self.acknowledged.iter().any(|(peer, slot)| {
                        self.leads_at == Some(ballot) && *peer == from && *slot >= up_to
                    })
            }
            // All rows are accepted, and no crash can lose them. A message that arrived too early
            // is different: it is ignored now, but may be accepted later.
            Until::Accepted(ballot, base, first) => {
                let whole = base <= decided.next() || !catch_up_messages;
                let in_order = self.next.is_some_and(|next| first <= next);
                passed(ballot) || (last && whole && in_order && !may_crash && ballot == promised)
            }
            Until::Ballot(ballot) => passed(ballot),
            Until::Epoch(epoch) => epoch <= self.epoch,
            Until::Decided(slot, ballot) => slot <= decided && ballot <= promised,
            Until::Never => false,
        }
    }
}

/// Circumstances outside the receiver that decide whether a message can still have an effect.
#[derive(Clone, Copy, Debug)]
pub struct Context {
    /// The receiver may still crash, and lose what is not durable.
    pub may_crash: bool,
    /// The owner of the message's ballot is no longer a candidate at it.
    pub campaign_over: bool,
    /// The owner of the message's ballot no longer leads at it.
    pub leadership_over: bool,
    /// No answer to this message can announce a later epoch, because the epoch of its ballot is the
    /// last one, or because nodes learn of epochs without messages.
    pub last: bool,
    /// The message may make the receiver request decided rows.
    pub catch_up_messages: bool,
}

/// A message in flight.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Envelope {
    pub from: NodeId,
    pub to: NodeId,
    pub message: Message,
}

/// The condition from which on a message has no effect.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Until {
    /// A higher ballot is promised, or this one is promised and its owner is no longer a candidate.
    Prepared(Ballot),
    /// A higher ballot is promised, or the owner of this one is no longer a candidate.
    Promised(Ballot),
    /// A higher ballot is promised, or the owner of this one neither campaigns nor leads.
    Answered(Ballot),
    /// As `Answered`, or the leader has counted this peer up to this slot.
    Counted(Ballot, NodeId, Slot),
    /// A higher ballot is promised, or everything is accepted. The slots are the ballot's base and
    /// the first slot of the message.
    Accepted(Ballot, Slot, Slot),
    /// A higher ballot is promised, or the leader no longer waits for the answer.
    Confirm(Ballot),
    /// A higher ballot is promised.
    Ballot(Ballot),
    /// This epoch is active.
    Epoch(Epoch),
    /// This slot is decided, and this ballot is promised.
    Decided(Slot, Ballot),
    Never,
}

#[derive(Debug)]
pub struct MessageSummary {
    pub to: NodeId,
    /// The values that it proposes.
    pub proposes: Vec<(Ballot, Slot, Chain)>,
    pub ballot: Option<Ballot>,
    until: Until,
}

impl MessageSummary {
    #[must_use]
    pub fn of(envelope: &Envelope) -> Self {
        let mut proposes = Vec::new();
        let until = match &envelope.message {
            Message::Prepare(prepare) => Until::Prepared(prepare.ballot),
            Message::Promise(promise) => Until::Promised(promise.ballot),
            Message::Accept(accept) => {
                let value = |entry: &paxos::Entry| (accept.ballot, entry.slot, entry.chain);
                proposes.extend(accept.entries.iter().map(value));
                Until::Accepted(accept.ballot, accept.base, accept.first)
            }
            Message::Accepted(accepted) => {
                Until::Counted(accepted.ballot, envelope.from, accepted.up_to)
            }
            Message::Gap(gap) => Until::Answered(gap.ballot),
            Message::Confirm(confirm) => Until::Confirm(confirm.ballot),
            Message::Confirmed(confirmed) => Until::Answered(confirmed.ballot),
            Message::CampaignNow(request) => Until::Ballot(request.ballot),
            Message::EpochEnded(ended) => Until::Epoch(ended.epoch),
            Message::Rows(rows) => match rows.entries.last() {
                Some(last) => {
                    let highest = rows.entries.iter().map(|entry| entry.ballot).max();
                    Until::Decided(last.slot, highest.unwrap_or(Ballot::ZERO))
                }
                None => Until::Never,
            },
            _ => Until::Never,
        };
        let ballot = match until {
            Until::Prepared(ballot)
            | Until::Promised(ballot)
            | Until::Answered(ballot)
            | Until::Confirm(ballot)
            | Until::Counted(ballot, ..)
            | Until::Accepted(ballot, ..)
            | Until::Ballot(ballot) => Some(ballot),
            Until::Epoch(_) | Until::Decided(..) | Until::Never => None,
        };
        Self {
            to: envelope.to,
            proposes,
            ballot,
            until,
        }
    }
}
