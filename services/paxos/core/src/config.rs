//! The voters of one epoch, and the `Seal` that names the next ones.
//!
//! As in Lamport, Malkhi, Zhou, *Reconfiguring a State Machine* and *Stoppable Paxos*, a chosen
//! stop command ends a configuration, and all nodes derive the next one from the log up to it. Both
//! types are stored and sent, so their encoding is fixed and begins with a version.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use bytes::Bytes;

use crate::ids::{Epoch, NodeId, Slot};
use crate::limits::VOTERS_MAX;

/// The version of both encodings. Decoding rejects any other.
const VERSION: u8 = 1;

/// The voters of one epoch. Never changes during the epoch.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Configuration {
    /// The epoch of these voters.
    pub epoch: Epoch,
    /// The slot of the `Seal` that began the epoch. For the first epoch it is [`Slot::GENESIS`],
    /// the commit index of an empty log. The epoch's own slots lie above it.
    pub start: Slot,
    /// 1 to [`crate::limits::VOTERS_MAX`] nodes.
    pub voters: BTreeSet<NodeId>,
}

impl Configuration {
    /// The first configuration of a cluster.
    #[must_use]
    pub const fn first(voters: BTreeSet<NodeId>) -> Self {
        Self {
            epoch: Epoch::FIRST,
            start: Slot::GENESIS,
            voters,
        }
    }

    /// The slot of the epoch's `Ready` entry. Once it is decided, a quorum of these voters has the
    /// whole log on disk, and removed voters may be switched off. The first epoch needs no `Ready`,
    /// because its log begins empty.
    #[must_use]
    pub const fn ready(&self) -> Slot {
        if self.epoch.0 <= Epoch::FIRST.0 {
            Slot::GENESIS
        } else {
            self.start.next()
        }
    }

    /// The stored form, read by [`Configuration::decode`].
    #[must_use]
    pub fn encode(&self) -> Bytes {
        let mut bytes = header(self.epoch, self.start.0);
        put_voters(&mut bytes, &self.voters);
        Bytes::from(bytes)
    }

    /// Reads the stored form; `None` if it is invalid.
    #[must_use]
    pub fn decode(bytes: &[u8]) -> Option<Self> {
        let (epoch, start, voters) = parse(bytes)?;
        Some(Self {
            epoch,
            start: Slot(start),
            voters,
        })
    }
}

/// The payload of a `Seal` entry, which ends an epoch and begins the next.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Seal {
    /// The epoch that begins.
    pub epoch: Epoch,
    /// The only node that may lead the new epoch without phase 1, at round 0. Usually the leader
    /// that proposed the `Seal`.
    pub starter: NodeId,
    /// The voters of the new epoch.
    pub voters: BTreeSet<NodeId>,
}

impl Seal {
    /// The configuration that takes effect when this `Seal` is chosen at `slot`.
    #[must_use]
    pub fn configuration(&self, slot: Slot) -> Configuration {
        Configuration {
            epoch: self.epoch,
            start: slot,
            voters: self.voters.clone(),
        }
    }

    /// The payload, read by [`Seal::decode`].
    #[must_use]
    pub fn encode(&self) -> Bytes {
        let mut bytes = header(self.epoch, self.starter.0);
        put_voters(&mut bytes, &self.voters);
        Bytes::from(bytes)
    }

    /// Reads the payload of a `Seal` entry; `None` if it is invalid.
    #[must_use]
    pub fn decode(bytes: &[u8]) -> Option<Self> {
        let (epoch, starter, voters) = parse(bytes)?;
        Some(Self {
            epoch,
            starter: NodeId(starter),
            voters,
        })
    }
}

fn header(epoch: Epoch, number: u64) -> Vec<u8> {
    let mut bytes = Vec::from([VERSION]);
    bytes.extend_from_slice(&epoch.0.to_le_bytes());
    bytes.extend_from_slice(&number.to_le_bytes());
    bytes
}

fn put_voters(bytes: &mut Vec<u8>, voters: &BTreeSet<NodeId>) {
    for voter in voters {
        bytes.extend_from_slice(&voter.0.to_le_bytes());
    }
}

/// Reads the version, the epoch, one number (the start slot or the starter's id), and then the
/// voters, which must be in ascending order.
fn parse(bytes: &[u8]) -> Option<(Epoch, u64, BTreeSet<NodeId>)> {
    let (version, rest) = bytes.split_first()?;
    let (numbers, odd) = rest.as_chunks::<8>();
    if *version != VERSION || !odd.is_empty() {
        return None;
    }
    let mut numbers = numbers.iter().map(|bytes| u64::from_le_bytes(*bytes));
    let (epoch, number) = (numbers.next()?, numbers.next()?);
    let nodes: Vec<NodeId> = numbers.map(NodeId).collect();
    let rising = nodes.iter().zip(nodes.iter().skip(1)).all(|(a, b)| a < b);
    let fits = (1..=VOTERS_MAX).contains(&nodes.len());
    (rising && fits).then(|| (Epoch(epoch), number, nodes.into_iter().collect()))
}

#[cfg(test)]
mod tests {
    use super::{Configuration, Seal};
    use crate::ids::{Epoch, NodeId, Slot};

    #[test]
    fn decodes_only_complete_encodings_of_a_known_version() {
        let voters = [NodeId(1), NodeId(3), NodeId(1030)].into();
        let seal = Seal {
            epoch: Epoch(2),
            starter: NodeId(3),
            voters,
        };
        assert_eq!(Seal::decode(&seal.encode()), Some(seal.clone()));
        let next = seal.configuration(Slot(2000));
        assert_eq!(Configuration::decode(&next.encode()), Some(next.clone()));
        assert_eq!(next.ready(), Slot(2001));
        let bytes = seal.encode();
        for cut in 0..bytes.len() {
            let whole_voters = cut >= 25 && (cut - 1).is_multiple_of(8);
            assert_eq!(Seal::decode(&bytes[..cut]).is_some(), whole_voters, "{cut}");
        }
        let mut other = bytes.to_vec();
        other[0] = 9;
        assert_eq!(Seal::decode(&other), None, "unknown version");
    }

    /// Each set of voters must have only one encoding, because a second one would change the log's
    /// hash.
    #[test]
    fn rejects_unsorted_and_repeated_voters() {
        let voter = |id: u64| id.to_le_bytes();
        let mut bytes = Seal {
            epoch: Epoch(2),
            starter: NodeId(1),
            voters: [NodeId(1)].into(),
        }
        .encode()
        .to_vec();
        bytes.extend_from_slice(&voter(1));
        assert_eq!(Seal::decode(&bytes), None, "repeated voter");
        bytes.truncate(bytes.len() - 8);
        bytes.extend_from_slice(&voter(0));
        assert_eq!(Seal::decode(&bytes), None, "falling");
        bytes.truncate(bytes.len() - 8);
        bytes.extend_from_slice(&voter(2));
        assert!(Seal::decode(&bytes).is_some(), "rising");
    }

    #[test]
    fn first_epoch_needs_no_ready_entry() {
        let first = Configuration::first([NodeId(1)].into());
        assert_eq!(first.ready(), Slot::GENESIS);
    }
}
