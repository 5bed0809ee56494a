//! A replica: its disk, and while it runs, its core and the records of its driver.
//!
//! In: outputs of the core that concern only this node. Out: the answers to clients.
//! Invariants: a proposal is acknowledged when an entry with its chain is applied here (D5).
//! Tests: every script

use std::collections::{BTreeMap, VecDeque};

use paxos::{Chain, Core, Entry, NodeId, PersistOp, PersistSeq, ProposalToken, ReadToken, Slot};

use crate::disk::Disk;

#[derive(Debug)]
pub(crate) struct Node {
    pub(crate) disk: Disk,
    /// A copy of the disk, made by `save`.
    pub(crate) saved: Option<Disk>,
    /// `None` while the node is down.
    pub(crate) process: Option<Process>,
    /// Whether only `persist` completes writes, and not `settle` or `run`.
    pub(crate) stuck: bool,
}

#[derive(Debug)]
pub(crate) struct Process {
    pub(crate) core: Core,
    /// Writes that are not durable yet.
    pub(crate) writes: VecDeque<(PersistSeq, Vec<PersistOp>)>,
    /// Rows that the state machine has not applied yet.
    pub(crate) applying: VecDeque<Entry>,
    /// Proposals without an answer, each with its slot and chain.
    pub(crate) proposals: BTreeMap<ProposalToken, (Slot, Chain)>,
    /// Confirmed reads that wait until their slot is applied.
    pub(crate) reads: Vec<(ReadToken, Slot)>,
    /// The number of the first heartbeat round, which is random.
    first_round: Option<u64>,
}

impl Node {
    pub(crate) const fn new(disk: Disk) -> Self {
        Self {
            disk,
            saved: None,
            process: None,
            stuck: false,
        }
    }
}

impl Process {
    pub(crate) const fn new(core: Core) -> Self {
        Self {
            core,
            writes: VecDeque::new(),
            applying: VecDeque::new(),
            proposals: BTreeMap::new(),
            reads: Vec::new(),
            first_round: None,
        }
    }

    /// Remembers the round of the first `Ping`.
    pub(crate) fn record_round(&mut self, round: u64) {
        self.first_round.get_or_insert(round);
    }

    /// The number of a heartbeat round, counted from 1, or `old` for a round of an earlier process.
    pub(crate) fn round(&self, round: u64) -> String {
        let first = self.first_round.unwrap_or(round);
        match round.checked_sub(first) {
            Some(since) if since < 1 << 32 => since.saturating_add(1).to_string(),
            _ => "old".to_owned(),
        }
    }

    /// Answers the proposals for the slot of `row`, which this node has just applied.
    pub(crate) fn resolve_proposals(&mut self, node: NodeId, row: &Entry) -> Vec<String> {
        let mut lines = Vec::new();
        let mut answer = |token: &ProposalToken, (slot, chain): &mut (Slot, Chain)| {
            if *slot == row.slot {
                lines.push(if *chain == row.chain {
                    format!("{node} acknowledges {token}")
                } else {
                    format!("{node} rejects {token}: {slot} holds another value, retry")
                });
            }
            *slot != row.slot
        };
        self.proposals.retain(|token, place| answer(token, place));
        lines
    }

    /// Answers the reads that need no slot above `slot`.
    pub(crate) fn resolve_reads(&mut self, node: NodeId, slot: Slot) -> Vec<String> {
        let ready = self.reads.iter().filter(|(_, at)| *at <= slot);
        let lines = ready
            .map(|(token, _)| format!("{node} answers the read {token} from the state at {slot}"))
            .collect();
        self.reads.retain(|(_, at)| *at > slot);
        lines
    }
}
