//! All messages between replicas: who sends them, when, and what each field means.
//!
//! A receiver votes only on messages of its active epoch (D7). It answers requests of an earlier
//! epoch with `EpochEnded`, and catches up when it sees a later epoch. `CatchUp` and `Rows` are
//! valid in every epoch.
//!
//! Labels such as D7 refer to `docs/consensus.md`.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use crate::entry::{Chain, Entry};
use crate::ids::{Ballot, DiskSeq, Epoch, NodeId, Slot};

/// A message between two replicas of one cluster.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Message {
    /// From every node to all voters, at the start of each heartbeat round. A learner or a node
    /// without a quorum also pings its contacts. A voter pings a sleeping learner to make it begin
    /// a round.
    Ping(Ping),
    /// The answer to a `Ping`. Elections are based on these answers.
    Pong(Pong),
    /// Phase 1a, from a candidate to all voters. Sent after its own promise is durable (D1).
    Prepare(Prepare),
    /// Phase 1b, from an acceptor to the candidate, in pages. Sent after the promise is durable
    /// (D1).
    Promise(Promise),
    /// Phase 2a, from the leader to each acceptor. Without entries it only announces the commit
    /// index.
    Accept(Accept),
    /// Phase 2b, from an acceptor to the leader, cumulative. Sent after the rows are durable (D2).
    Accepted(Accepted),
    /// From an acceptor that has promised a higher ballot, in answer to a `Prepare`, `Accept` or
    /// `Confirm`.
    Nack(Nack),
    /// From an acceptor to the leader: rows are missing before those of an `Accept`.
    Gap(Gap),
    /// From a replica that lacks decided rows, to any other.
    CatchUp(CatchUp),
    /// The answer to a `CatchUp`.
    Rows(Rows),
    /// The answer to a message of an epoch that the sender has left.
    EpochEnded(EpochEnded),
    /// From a leader to all voters, before it answers linearizable reads.
    Confirm(Confirm),
    /// The answer to a `Confirm`, from an acceptor that has promised no higher ballot.
    Confirmed(Confirmed),
    /// From a leader that transfers leadership, to a voter that has every row.
    CampaignNow(CampaignNow),
    /// From a starting replica to all voters, to find out whether its disk was rolled back.
    Hello(Hello),
    /// The answer to a `Hello`.
    HelloReply(HelloReply),
}

/// Starts a heartbeat round (Ng et al., *Omni-Paxos*, section 5.1).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Ping {
    /// The sender's active epoch.
    pub epoch: Epoch,
    /// Numbers the sender's heartbeat rounds. Only answers to the current round count for
    /// elections.
    pub round: u64,
    /// The sender's commit index. Shows how far a learner is behind.
    pub decided: Slot,
    /// The transaction count of the sender's disk. A leader never sends its own votes, so this is
    /// how other nodes learn its count.
    pub disk_seq: DiskSeq,
    /// The sender has seen no sign of trouble lately. If a voter sends false, the receiver wakes up
    /// and begins a round.
    pub calm: bool,
}

/// The sender's view of itself and its leader, in answer to a `Ping`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Pong {
    /// The sender's active epoch.
    pub epoch: Epoch,
    /// Copied from the `Ping`.
    pub round: u64,
    /// The highest ballot that the sender has promised. Its own ballot counts only once it is
    /// durable: after a crash it could use that round again.
    pub ballot: Ballot,
    /// The leader that the sender follows.
    pub following: Option<NodeId>,
    /// The ballot at which the sender leads, with phase 1 complete.
    pub leading: Option<Ballot>,
    /// The ballot of the sender's campaign, if one is in progress.
    pub candidate: Option<Ballot>,
    /// Whether the sender has a working leader, which may be the sender itself.
    pub happy: bool,
    /// Whether a majority answered the sender in its last complete round.
    pub quorum_connected: bool,
    /// The sender's commit index. Only a hint to catch up: it does not prove that the receiver's
    /// rows are the decided ones.
    pub decided: Slot,
    /// The hash of the sender's log up to `decided`, to detect diverged logs.
    pub chain: Chain,
    /// The recent commit latency of the sender's disk, in milliseconds.
    pub commit_latency_ms: u64,
    /// The sender's disk is nearly full, so it accepts no new rows.
    pub no_space: bool,
    /// The sender has seen no sign of trouble lately. The receiver sleeps only if all answers are
    /// calm, so a peer that never sets this keeps the cluster awake.
    pub calm: bool,
}

/// Phase 1a: asks acceptors to accept nothing below this ballot any more, and to report what they
/// have accepted (Lamport, *Paxos Made Simple*, section 2.2).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Prepare {
    /// The candidate's ballot.
    pub ballot: Ballot,
    /// The slot after the candidate's commit index.
    pub from: Slot,
}

/// Phase 1b: one page of the undecided rows that an acceptor held when it promised (*Paxos Made
/// Simple*, section 2.2). In pages, because a full window does not fit into one message.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Promise {
    /// The promised ballot.
    pub ballot: Ballot,
    /// The acceptor's commit index. Before it selects values, the candidate fetches decided rows up
    /// to the highest commit index among the promises. So no decided slot is selected again.
    pub decided: Slot,
    /// The acceptor's log no longer holds slots up to this one.
    pub compacted_to: Slot,
    /// The number of this page, from 0.
    pub page: u32,
    /// The number of pages, at least 1. The promise counts once all have arrived.
    pub pages: u32,
    /// Accepted, undecided rows in ascending order. Slots may be missing below the first slot that
    /// a ballot's leader proposed (`Accept::base`).
    pub entries: Vec<Entry>,
    /// The transaction count of the acceptor's disk.
    pub disk_seq: DiskSeq,
}

/// Phase 2a: asks an acceptor to accept these values at this ballot (*Paxos Made Simple*, section
/// 2.2), in slot order as in Omni-Paxos' *Sequence Paxos*.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Accept {
    /// The leader's ballot.
    pub ballot: Ballot,
    /// The first slot of this ballot: the leader's commit index after phase 1, plus one. Repeated
    /// in every `Accept`, because an acceptor that sent no promise cannot know it.
    pub base: Slot,
    /// The slot of the first entry. Without entries, the next slot that will be sent.
    pub first: Slot,
    /// Contiguous from `first`.
    pub entries: Vec<Entry>,
    /// The last slot that the leader has counted as chosen at this ballot; `base - 1` at first.
    pub decided: Slot,
}

/// Phase 2b. Cumulative: because rows are accepted in slot order, one slot acknowledges all below
/// it.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Accepted {
    /// The ballot at which the rows were accepted.
    pub ballot: Ballot,
    /// All rows from the ballot's base up to this slot are durable at the acceptor.
    pub up_to: Slot,
    /// The transaction count of the acceptor's disk.
    pub disk_seq: DiskSeq,
}

/// Reports a higher promise. Agreement does not depend on it, but without it the sender would wait
/// for a timeout (*Paxos Made Simple*, section 2.3).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Nack {
    /// The ballot that was refused.
    pub ballot: Ballot,
    /// The higher ballot that the acceptor has promised.
    pub promised: Ballot,
}

/// Asks the leader to send again from an earlier slot.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Gap {
    /// The ballot of the `Accept` that left a gap.
    pub ballot: Ballot,
    /// The next slot that the acceptor can accept.
    pub expect: Slot,
}

/// Asks for decided rows. Every replica answers, in every epoch.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct CatchUp {
    /// The sender's active epoch.
    pub epoch: Epoch,
    /// The first missing slot.
    pub from: Slot,
}

/// Decided rows, at most [`crate::limits::PAGE_BYTES`] of them, or none if the sender lacks the
/// first one. Valid in every epoch, because decided rows never change.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Rows {
    /// The sender's active epoch.
    pub epoch: Epoch,
    /// Contiguous from the requested slot. Empty if the sender does not have that row.
    pub entries: Vec<Entry>,
    /// The sender's commit index when it read the rows.
    pub decided: Slot,
    /// The sender's log no longer holds slots up to this one. A replica that needs them installs a
    /// snapshot.
    pub compacted_to: Slot,
}

/// Reports that the sender has activated a later epoch, and takes no part in earlier ones (D7).
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct EpochEnded {
    /// The sender's active epoch.
    pub epoch: Epoch,
    /// The voters of that epoch, whom the receiver may not know.
    pub voters: BTreeSet<NodeId>,
    /// The sender's commit index. The receiver lacks at least the `Seal` below it.
    pub decided: Slot,
}

/// Asks whether a higher ballot was promised, which would mean that another node may lead (Ongaro's
/// dissertation, section 6.4, *read index*).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Confirm {
    /// The ballot at which the sender leads.
    pub ballot: Ballot,
    /// Numbers the sender's confirmation rounds.
    pub sequence: u64,
}

/// Confirms that the sender had promised no higher ballot when the `Confirm` arrived.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Confirmed {
    /// Copied from the `Confirm`.
    pub ballot: Ballot,
    /// Copied from the `Confirm`.
    pub sequence: u64,
}

/// Asks the receiver to campaign at once (Ongaro's dissertation, section 3.10).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct CampaignNow {
    /// The ballot at which the sender leads. The receiver must have promised it.
    pub ballot: Ballot,
}

/// The first message of a starting replica, which detects a disk that was rolled back. The replica
/// votes only after a majority, itself included, has reported no newer state of its disk.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Hello {
    /// The sender's active epoch.
    pub epoch: Epoch,
    /// The transaction count of the sender's disk when its process started.
    pub disk_seq: DiskSeq,
}

/// What a voter knows about the disk of a starting replica.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct HelloReply {
    /// The epoch of the `Hello`.
    pub epoch: Epoch,
    /// Copied from the `Hello`, to recognise answers to an earlier process.
    pub disk_seq: DiskSeq,
    /// The highest transaction count that the voter has seen in a vote or `Ping` of the starting
    /// replica; 0 if there was none.
    pub seen: DiskSeq,
}

impl Message {
    /// The epoch that the message belongs to.
    #[must_use]
    pub const fn epoch(&self) -> Epoch {
        match self {
            Self::Ping(ping) => ping.epoch,
            Self::Pong(pong) => pong.epoch,
            Self::Prepare(prepare) => prepare.ballot.epoch,
            Self::Promise(promise) => promise.ballot.epoch,
            Self::Accept(accept) => accept.ballot.epoch,
            Self::Accepted(accepted) => accepted.ballot.epoch,
            Self::Nack(nack) => nack.ballot.epoch,
            Self::Gap(gap) => gap.ballot.epoch,
            Self::CatchUp(request) => request.epoch,
            Self::Rows(rows) => rows.epoch,
            Self::EpochEnded(ended) => ended.epoch,
            Self::Confirm(confirm) => confirm.ballot.epoch,
            Self::Confirmed(confirmed) => confirmed.ballot.epoch,
            Self::CampaignNow(request) => request.ballot.epoch,
            Self::Hello(hello) => hello.epoch,
            Self::HelloReply(reply) => reply.epoch,
        }
    }

    /// The ballots in the message, except those of an `Accept`'s rows, which must equal its own
    /// ballot.
    pub(crate) fn ballots(&self) -> Vec<Ballot> {
        let of_rows = |entries: &[Entry]| entries.iter().map(|entry| entry.ballot).collect();
        match self {
            Self::Ping(_)
            | Self::CatchUp(_)
            | Self::EpochEnded(_)
            | Self::Hello(_)
            | Self::HelloReply(_) => Vec::new(),
            Self::Pong(pong) => {
                let named = [Some(pong.ballot), pong.leading, pong.candidate];
                named.into_iter().flatten().collect()
            }
            Self::Prepare(prepare) => Vec::from([prepare.ballot]),
            Self::Promise(promise) => {
                let mut all: Vec<Ballot> = of_rows(&promise.entries);
                all.push(promise.ballot);
                all
            }
            Self::Accept(accept) => Vec::from([accept.ballot]),
            Self::Accepted(accepted) => Vec::from([accepted.ballot]),
            Self::Nack(nack) => Vec::from([nack.ballot, nack.promised]),
            Self::Gap(gap) => Vec::from([gap.ballot]),
            Self::Rows(rows) => of_rows(&rows.entries),
            Self::Confirm(confirm) => Vec::from([confirm.ballot]),
            Self::Confirmed(confirmed) => Vec::from([confirmed.ballot]),
            Self::CampaignNow(request) => Vec::from([request.ballot]),
        }
    }

    /// The sender's commit index in a `Ping` or `Pong`; [`Slot::GENESIS`] for other messages.
    pub(crate) const fn decided(&self) -> Slot {
        if let Self::Ping(Ping { decided, .. }) | Self::Pong(Pong { decided, .. }) = self {
            return *decided;
        }
        Slot::GENESIS
    }

    /// Whether the sender waits for an answer. Only such messages are answered with `EpochEnded`,
    /// so that two nodes never answer each other's answers.
    pub(crate) const fn expects_reply(&self) -> bool {
        matches!(
            self,
            Self::Ping(_) | Self::Prepare(_) | Self::Accept(_) | Self::Confirm(_) | Self::Hello(_)
        )
    }
}
