//! The actions and results that the core returns to its driver.
//!
//! The driver executes them in order. It may drop a `Send`, because the network may, too, but no
//! other output.
//!
//! A *chain* is the hash of the log up to a slot. Labels such as D4 refer to `docs/consensus.md`.

use alloc::vec::Vec;

use crate::config::Configuration;
use crate::entry::{Chain, Entry, Verified};
use crate::ids::{Ballot, DiskSeq, Epoch, NodeId, PersistSeq, ProposalToken, ReadToken, Slot};
use crate::message::Message;

/// An action for the driver, or a result for a client.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Output {
    /// Make `ops` durable in one transaction, after all requests with a lower `seq`, and then
    /// report `Input::Persisted`. Several requests may share a transaction (group commit).
    Persist {
        /// Rises with each request of this process.
        seq: PersistSeq,
        /// Written in this order.
        ops: Vec<PersistOp>,
    },
    /// Send a message to a replica. It may be lost.
    Send {
        /// Another replica, never this one.
        to: NodeId,
        /// Can be sent at once: every write that it depends on is already durable.
        message: Message,
    },
    /// Apply these entries. They are decided, durable in this replica's log, and follow the entries
    /// of the previous `Apply` without a gap.
    Apply {
        /// In slot order, never empty.
        entries: Verified,
    },
    /// Read decided rows that are no longer in memory from the log on disk, and send them as
    /// `Rows`: at most [`crate::limits::PAGE_BYTES`].
    ServeRows {
        /// The replica that lacks the rows.
        to: NodeId,
        /// The first slot to read.
        from: Slot,
        /// The last slot that may be read: decided and durable here.
        up_to: Slot,
        /// To copy into `Rows`: the log no longer holds slots up to this one.
        compacted_to: Slot,
    },
    /// A proposal was assigned a slot. Whether it was chosen is known when that slot is applied.
    Proposed {
        /// Copied from the proposal.
        token: ProposalToken,
        /// The slot that it was proposed for.
        slot: Slot,
        /// The ballot of this leader.
        ballot: Ballot,
        /// Identifies the proposal in the log: it was chosen if and only if the entry applied at
        /// `slot` has this chain, even if another leader decided it.
        chain: Chain,
    },
    /// A proposal was rejected, and will never appear in the log.
    Rejected {
        /// Copied from the proposal.
        token: ProposalToken,
        /// Tells whether and where a retry makes sense.
        reason: Rejection,
    },
    /// A linearizable read may be answered once all slots up to `slot` are applied.
    ReadReady {
        /// Copied from the read.
        token: ReadToken,
        /// The commit index when the leader asked the voters, which was after the read arrived.
        slot: Slot,
    },
    /// This node cannot confirm a read.
    ReadRejected {
        /// Copied from the read.
        token: ReadToken,
        /// Tells whether and where a retry makes sense.
        reason: Rejection,
    },
    /// A snapshot is needed: all reachable peers that are ahead have compacted the rows that are
    /// missing here. The driver fetches a snapshot from any of them, installs it and starts a new
    /// core. Until then this core keeps working, and repeats this output about once per heartbeat
    /// round.
    NeedSnapshot {
        /// A peer that has applied the missing rows.
        from: NodeId,
        /// The lowest slot that the snapshot must cover.
        at_least: Slot,
    },
    /// This node takes part in a new epoch. Its activation is durable.
    EpochBegan {
        /// The voters from now on.
        configuration: Configuration,
    },
    /// For logs and metrics. Needs no action.
    Trace(Event),
    /// Stop this replica at once and keep its files. If it continued, a decided entry could be lost
    /// or changed.
    Halt {
        /// The cause, to report to the operator.
        reason: HaltReason,
    },
}

/// A change of the durable state.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum PersistOp {
    /// Store this promise. Never lower than the stored one.
    Promise(Ballot),
    /// Write these rows, replacing earlier rows of their slots. The stored promise is at least as
    /// high as their ballots when the transaction commits.
    Accept(Vec<Entry>),
    /// Store the commit index, never below the one before. Losing this write is harmless: it only
    /// saves work at the next start (D4).
    Decided {
        /// The commit index.
        slot: Slot,
        /// The chain at `slot`.
        chain: Chain,
    },
    /// Enter an epoch (R4). One transaction stores the configuration, raises the commit index to at
    /// least its `start`, and deletes all rows above `start`. Those are undecided rows of earlier
    /// epochs.
    Activate {
        /// The configuration of the new epoch.
        configuration: Configuration,
        /// The chain at the configuration's `start`.
        chain: Chain,
    },
    /// Drop the rows up to this slot. The state machine has stored their effects durably.
    Compact {
        /// The last slot to drop.
        up_to: Slot,
    },
    /// Store the highest transaction count seen of another node's disk. May be lost.
    Witness {
        /// The owner of the disk.
        node: NodeId,
        /// The highest count in that node's votes and `Ping`s.
        disk_seq: DiskSeq,
    },
}

/// Why a proposal or a linearizable read was rejected. Nothing was written, so a retry has no side
/// effects.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Rejection {
    /// This node does not lead.
    NotLeader {
        /// The leader, if this node knows one.
        leader: Option<NodeId>,
    },
    /// This node leads but reaches no majority. It resumes when it does, unless another node has
    /// taken over.
    NoQuorum,
    /// Too many slots are undecided or not applied yet, or too many writes or reads are pending.
    /// Retry shortly.
    WindowFull,
    /// The payload is larger than 256 KiB. Split it.
    TooLarge,
    /// This node leads, but the epoch is ending or has just begun, or leadership is being
    /// transferred. Retry shortly, perhaps at another leader.
    Unsettled,
    /// The leader's disk is nearly full, or too few voters have space to form a quorum. An operator
    /// must free or add space.
    NoSpace,
    /// The voters have changed since the caller read them. Read them again before the next attempt.
    EpochChanged {
        /// The active epoch.
        epoch: Epoch,
    },
    /// The requested set is empty, too large, or the current one.
    BadVoters,
}

/// A change of state, for logs, metrics and tests.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Event {
    /// This node has started phase 1 at this ballot.
    Campaigning(Ballot),
    /// This node leads at this ballot.
    Leading(Ballot),
    /// This node has stopped leading or campaigning at this ballot. Its pending proposals may still
    /// be chosen.
    SteppedDown(Ballot),
    /// This node follows the owner of this ballot.
    Following(Ballot),
    /// This node knows no leader any more.
    Leaderless,
    /// Whether this node reaches a quorum has changed.
    QuorumConnected(bool),
    /// The commit index has risen to this slot.
    Decided(Slot),
    /// Phase 1 dropped rows that cannot have been chosen.
    SuffixDropped {
        /// The first dropped slot.
        from: Slot,
        /// The last dropped slot.
        up_to: Slot,
        /// Whether no row was reported for `from`. Acceptance in slot order leaves no such hole.
        hole: bool,
    },
    /// Missing decided rows were requested from a peer.
    CatchingUp {
        /// The first missing slot.
        from: Slot,
        /// The commit index that a peer reported.
        up_to: Slot,
    },
    /// A `Seal` was proposed in this slot, or selected in phase 1. The epoch ends with it.
    Sealing(Slot),
    /// The log of a replica contradicts this one. Its messages are ignored. An operator must find
    /// out which of them is wrong.
    PeerDiverged {
        /// The slot at which the chains differ.
        slot: Slot,
        /// The replica.
        peer: NodeId,
    },
    /// The `Ready` of this epoch is decided, so removed voters may be switched off.
    EpochReady(Epoch),
    /// The target of a leadership transfer was asked to campaign.
    TransferringLeadership {
        /// The next leader.
        to: NodeId,
    },
    /// This replica may vote: a majority found no sign that its disk was rolled back.
    Admitted,
    /// The last damaged row above the commit index was overwritten, so this replica makes promises
    /// again.
    Repaired,
}

/// Why the replica must stop. A restart does not help in any of these cases.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum HaltReason {
    /// The decided log contradicts the logs of so many voters that the rest cannot form a majority
    /// with this replica, for example 1 of 2, 2 of 3 or 2 of 4 voters.
    Diverged {
        /// The slot at which the contradiction was found.
        slot: Slot,
        /// The last replica that contradicted this one. The core always sets it.
        peer: Option<NodeId>,
    },
    /// A message or row has a ballot of this node that this process never issued: another process
    /// runs under the same identity.
    DuplicateIdentity {
        /// The foreign ballot.
        ballot: Ballot,
    },
    /// The disk has an older state than the one with which this node voted. It was restored from a
    /// copy, or lost writes that it had confirmed. The node may have forgotten promises and must
    /// not vote again.
    DiskRolledBack {
        /// The transaction count of this disk.
        own: DiskSeq,
        /// The higher count that a peer has seen in a vote or `Ping` of this node.
        seen: DiskSeq,
        /// The peer.
        peer: NodeId,
    },
    /// A decided `Seal` cannot be decoded or does not name the next epoch, so the next voters are
    /// unknown. A newer version of the program may have written the log.
    Unreadable {
        /// The slot of the `Seal`.
        slot: Slot,
    },
}
