//! What nodes send to each other, and its encoding with `postcard`.

use paxos::message::{Accept, Promise, Rows};
use paxos::{Entry, Message, Slot};
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::snapshot::Snapshot;

/// The maximum size of a packet. Only snapshots get this large. A transport should reject larger
/// packets before it reads them.
pub const PACKET_BYTES_MAX: usize = 64 * 1024 * 1024;

#[derive(Serialize, serde::Deserialize)]
pub(crate) enum Packet {
    Paxos(Message),
    /// Asks for a snapshot that contains this slot.
    NeedSnapshot(Slot),
    Snapshot(Snapshot),
}

impl Packet {
    /// Decodes a packet; `None` if the bytes are damaged.
    pub(crate) fn decode(bytes: &[u8]) -> Option<Self> {
        let packet = decode(bytes)?;
        let entries = match &packet {
            Self::Paxos(
                Message::Promise(Promise { entries, .. })
                | Message::Accept(Accept { entries, .. })
                | Message::Rows(Rows { entries, .. }),
            ) => entries.as_slice(),
            _ => &[],
        };
        entries.iter().all(Entry::is_intact).then_some(packet)
    }
}

/// Encodes a value and appends a checksum.
pub(crate) fn encode(value: &impl Serialize) -> Vec<u8> {
    let Ok(mut bytes) = postcard::to_allocvec(value) else {
        unreachable!("postcard can encode all of our types");
    };
    bytes.extend(crc32fast::hash(&bytes).to_le_bytes());
    bytes
}

pub(crate) fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Option<T> {
    let (content, checksum) = bytes.split_last_chunk()?;
    let is_intact = crc32fast::hash(content) == u32::from_le_bytes(*checksum);
    is_intact.then(|| postcard::from_bytes(content).ok())?
}
