//! Builders of small histories for the tests of the invariants.

use bytes::Bytes;
use paxos::{
    Ballot, Chain, Configuration, Entry, EntryKind, Epoch, NodeId, Round, Slot, Timestamp,
};

use super::Identity;
use crate::command::Command;
use crate::environment::disk::Image;
use crate::state::DiskId;
use crate::violation::Verdict;

/// Node `number` on its first disk.
pub(crate) fn identity(number: u64) -> Identity {
    Identity {
        index: number as usize - 1,
        id: NodeId(number),
        disk: DiskId(100 + number),
    }
}

pub(crate) fn ballot(round: u64, node: u64) -> Ballot {
    let (epoch, round) = (Epoch::FIRST, Round(round));
    Ballot {
        epoch,
        round,
        node: NodeId(node),
    }
}

/// The slot with this number, counted from 1.
pub(crate) fn at(number: u64) -> Slot {
    Slot(Slot::GENESIS.0 + number)
}

/// A command of client 0.
pub(crate) fn command(cid: u32) -> Command {
    Command {
        client: 0,
        cid,
        session: None,
    }
}

/// An entry at slot `number` that continues the chain `previous`.
pub(crate) fn entry(previous: Chain, number: u64, ballot: Ballot, payload: Bytes) -> Entry {
    let time = Timestamp(number);
    Entry::new(
        previous,
        at(number),
        ballot,
        EntryKind::Batch,
        time,
        payload,
    )
}

/// Entries from the first slot on. `name` is their payload, and distinguishes one history from
/// another.
pub(crate) fn entries(ballot: Ballot, count: u64, name: u8) -> Vec<Entry> {
    let mut chain = Chain::GENESIS;
    let make = |number| {
        let made = entry(chain, number, ballot, Bytes::copy_from_slice(&[name]));
        chain = made.chain;
        made
    };
    (1..=count).map(make).collect()
}

/// The first configuration, with three voters.
pub(crate) fn three() -> Configuration {
    Configuration::first((1..=3).map(NodeId).collect())
}

/// The log of a voter with these rows and this promise.
pub(crate) fn image(promised: Ballot, rows: &[Entry]) -> Image {
    let mut image = Image::new(three());
    image.promised = promised;
    image.rows = rows.iter().map(|row| (row.slot, row.clone())).collect();
    image
}

/// The name of the violated invariant.
pub(crate) fn violation(verdict: Verdict) -> Option<&'static str> {
    verdict.err().map(|violation| violation.invariant)
}
