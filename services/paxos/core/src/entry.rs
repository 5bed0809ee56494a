//! One row of the log: the value of a slot, its ballot and its checksums.
//!
//! `crc` protects a single row on the wire and on disk. `chain` is a hash of the whole log up to
//! and including the row. The leader computes the chain when it proposes, and the other replicas
//! verify it when they decide the slot. A replica ignores a peer with a different chain, and halts
//! if no majority can agree with it (`divergence`).

mod verified;

use bytes::Bytes;
use core::fmt;
use sha2::{Digest, Sha256};

use crate::ids::{Ballot, Slot, Timestamp};

pub use verified::Verified;

/// The purpose of an entry. The numbers are stored and sent.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
#[repr(u8)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum EntryKind {
    /// Has no effect.
    Noop = 0,
    /// Commands of clients, decided together.
    Batch = 1,
    /// Ends an epoch. The payload is a [`crate::Seal`].
    Seal = 2,
    /// The first entry after a `Seal`. Once it is decided, a quorum of the new voters has the whole
    /// log.
    Ready = 3,
    /// Registers a node, for drivers that use the entry's slot as the new node's id. The core
    /// treats it like `Batch`.
    RegisterNode = 4,
    /// Registers a client session, whose id is the entry's slot. The core treats it like `Batch`.
    RegisterSession = 5,
}

impl EntryKind {
    /// The kind with this stored number; `None` if this version of the program does not know it.
    #[must_use]
    pub const fn from_u8(number: u8) -> Option<Self> {
        Some(match number {
            0 => Self::Noop,
            1 => Self::Batch,
            2 => Self::Seal,
            3 => Self::Ready,
            4 => Self::RegisterNode,
            5 => Self::RegisterSession,
            _ => return None,
        })
    }
}

/// SHA-256 over the whole log up to and including a slot (docs/adr/0001).
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Chain(pub [u8; 32]);

impl Chain {
    /// The chain of the empty log.
    pub const GENESIS: Self = Self([0; 32]);

    /// The chain after one more entry. The ballot is not included, because replicas may hold the
    /// same chosen value at different ballots.
    #[must_use]
    pub fn extend(self, slot: Slot, kind: EntryKind, timestamp: Timestamp, payload: &[u8]) -> Self {
        let mut hash = Sha256::new();
        hash.update(self.0);
        hash.update(slot.0.to_le_bytes());
        hash.update([kind as u8]);
        hash.update(timestamp.0.to_le_bytes());
        hash.update((payload.len() as u64).to_le_bytes());
        hash.update(payload);
        Self(hash.finalize().into())
    }
}

impl fmt::Display for Chain {
    /// Shows the first 8 bytes in hexadecimal, enough to compare by eye.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0
            .iter()
            .take(8)
            .try_for_each(|byte| write!(f, "{byte:02x}"))
    }
}

impl fmt::Debug for Chain {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

/// One row of the log.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Entry {
    /// Its position in the log.
    pub slot: Slot,
    /// The ballot at which the row was accepted.
    pub ballot: Ballot,
    /// Tells how to read the payload.
    pub kind: EntryKind,
    /// The wall-clock time of the leader that first proposed the value.
    pub timestamp: Timestamp,
    /// Opaque to the protocol, except in a `Seal`. At most [`crate::limits::BATCH_BYTES_MAX`].
    pub payload: Bytes,
    /// The hash over the log up to and including this entry.
    pub chain: Chain,
    /// CRC-32 over all fields above, computed by the leader that proposed the row.
    pub crc: u32,
}

impl Entry {
    /// Creates an entry for the slot after a log with the chain `previous`.
    #[must_use]
    pub fn new(
        previous: Chain,
        slot: Slot,
        ballot: Ballot,
        kind: EntryKind,
        timestamp: Timestamp,
        payload: Bytes,
    ) -> Self {
        let chain = previous.extend(slot, kind, timestamp, &payload);
        let mut entry = Self {
            slot,
            ballot,
            kind,
            timestamp,
            payload,
            chain,
            crc: 0,
        };
        entry.crc = entry.computed_crc();
        entry
    }

    /// The same value at another ballot, as a new leader proposes it again. Slot, kind, timestamp
    /// and payload stay the same; chain and CRC are recomputed.
    #[must_use]
    pub fn reproposed(&self, previous: Chain, ballot: Ballot) -> Self {
        Self::new(
            previous,
            self.slot,
            ballot,
            self.kind,
            self.timestamp,
            self.payload.clone(),
        )
    }

    /// Whether the CRC matches. Checked whenever a row is read from a disk or a stream.
    #[must_use]
    pub fn is_intact(&self) -> bool {
        self.crc == self.computed_crc()
    }

    /// Whether this entry continues a log with the chain `previous`. Independent of the ballot.
    #[must_use]
    pub fn follows(&self, previous: Chain) -> bool {
        self.chain == previous.extend(self.slot, self.kind, self.timestamp, &self.payload)
    }

    /// The size of this row for window and message limits, in bytes: its payload plus an upper
    /// bound for the fixed fields.
    #[must_use]
    pub fn weight_bytes(&self) -> usize {
        self.payload
            .len()
            .saturating_add(crate::limits::ENTRY_OVERHEAD_BYTES)
    }

    /// Whether payload and timestamp are within the protocol's limits.
    #[must_use]
    pub fn fits_limits(&self) -> bool {
        self.payload.len() <= crate::limits::BATCH_BYTES_MAX
            && self.timestamp <= crate::limits::TIMESTAMP_MAX
    }

    fn computed_crc(&self) -> u32 {
        let mut hasher = crc32fast::Hasher::new();
        hasher.update(&self.slot.0.to_le_bytes());
        hasher.update(&self.ballot.epoch.0.to_le_bytes());
        hasher.update(&self.ballot.round.0.to_le_bytes());
        hasher.update(&self.ballot.node.0.to_le_bytes());
        hasher.update(&[self.kind as u8]);
        hasher.update(&self.timestamp.0.to_le_bytes());
        hasher.update(&self.chain.0);
        hasher.update(&self.payload);
        hasher.finalize()
    }
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;

    use super::{Chain, Entry, EntryKind};
    use crate::ids::{Ballot, Epoch, NodeId, Round, Slot, Timestamp};
    use crate::limits::{BATCH_BYTES_MAX, TIMESTAMP_MAX};

    fn entry() -> Entry {
        let ballot = Ballot {
            epoch: Epoch(2),
            round: Round(3),
            node: NodeId(4),
        };
        Entry::new(
            Chain([7; 32]),
            Slot(1030),
            ballot,
            EntryKind::Batch,
            Timestamp(99),
            Bytes::from_static(b"hello"),
        )
    }

    #[test]
    fn decodes_each_kind_from_its_stored_number() {
        use EntryKind::{Batch, Noop, Ready, RegisterNode, RegisterSession, Seal};
        let kinds = [Noop, Batch, Seal, Ready, RegisterNode, RegisterSession];
        for (number, kind) in (0..).zip(kinds) {
            assert_eq!(kind as u8, number);
            assert_eq!(EntryKind::from_u8(number), Some(kind));
        }
        assert_eq!(EntryKind::from_u8(6), None);
    }

    /// A row's hash chain is verified only when the row is decided. Until then, the CRC must detect
    /// damage.
    #[test]
    fn crc_covers_every_field() {
        let row = entry();
        assert!(row.is_intact());
        let changes: [fn(&mut Entry); 9] = [
            |row| row.slot.0 += 1,
            |row| row.ballot.epoch.0 += 1,
            |row| row.ballot.round.0 += 1,
            |row| row.ballot.node.0 += 1,
            |row| row.kind = EntryKind::Noop,
            |row| row.timestamp.0 += 1,
            |row| row.payload = Bytes::from_static(b"hellO"),
            |row| row.chain.0[31] ^= 1,
            |row| row.crc ^= 1,
        ];
        for (number, change) in changes.into_iter().enumerate() {
            let mut changed = row.clone();
            change(&mut changed);
            assert!(!changed.is_intact(), "change {number}");
        }
    }

    #[test]
    fn chain_depends_on_the_log_below_but_not_on_the_ballot() {
        let row = entry();
        assert!(row.follows(Chain([7; 32])));
        assert!(!row.follows(Chain([8; 32])));
        let again = row.reproposed(Chain([7; 32]), Ballot::ZERO);
        assert_eq!(again.chain, row.chain);
        assert!(again.is_intact() && again.ballot == Ballot::ZERO);
    }

    #[test]
    fn rejects_payloads_and_timestamps_above_the_limits() {
        let with = |payload: usize, timestamp| {
            let payload = Bytes::from(alloc::vec![0; payload]);
            Entry {
                payload,
                timestamp,
                ..entry()
            }
            .fits_limits()
        };
        assert!(with(BATCH_BYTES_MAX, TIMESTAMP_MAX));
        assert!(!with(BATCH_BYTES_MAX + 1, TIMESTAMP_MAX));
        assert!(!with(BATCH_BYTES_MAX, Timestamp(TIMESTAMP_MAX.0 + 1)));
    }
}
