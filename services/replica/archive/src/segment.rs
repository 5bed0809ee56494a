//! The content of a log segment in the continuous archive: consecutive decided entries of one cluster.

use machine::entry_codec::{self, Malformed};
use paxos::entry::{Entry, EntryKind};
use prost::Message;
use prost::bytes::Bytes;
use proto::v1 as pb;
use uuid::Uuid;

const FORMAT: u32 = 1;

#[derive(Message)]
struct Stored {
    #[prost(uint32, tag = "1")]
    format: u32,
    #[prost(string, tag = "2")]
    cluster_id: String,
    #[prost(message, repeated, tag = "3")]
    entries: Vec<pb::Entry>,
}

#[must_use]
pub fn encode(cluster_id: Uuid, entries: Vec<pb::Entry>) -> Vec<u8> {
    let stored = Stored {
        format: FORMAT,
        cluster_id: cluster_id.to_string(),
        entries,
    };
    stored.encode_to_vec()
}

/// Returns the cluster's id and the entries.
///
/// # Errors
/// The reason why the segment cannot be used.
pub fn decode(bytes: Bytes) -> Result<(Uuid, Vec<Entry>), String> {
    let stored = Stored::decode(bytes).map_err(|error| error.to_string())?;
    if stored.format != FORMAT {
        return Err(format!(
            "its format is {}, but this version supports {FORMAT}: use the version that wrote it",
            stored.format
        ));
    }
    let cluster_id = Uuid::try_parse(&stored.cluster_id).map_err(|error| error.to_string())?;
    let entries: Result<_, _> = stored.entries.into_iter().map(decode_entry).collect();
    Ok((cluster_id, entries?))
}

/// # Errors
/// What to tell the operator about an invalid entry.
pub fn decode_entry(row: pb::Entry) -> Result<Entry, String> {
    let slot = row.slot;
    entry_codec::decode_entry(row).map_err(|error| match error {
        Malformed::UnknownKind => format!("the entry at slot {slot} needs a newer version"),
        _ => format!("the entry at slot {slot} is damaged"),
    })
}

/// The time of an entry, in milliseconds since 1970. `previous_ms` is that of the entry before it, or 0
/// if it is unknown. Only batches change the chat, and the timestamp of another entry may still be in the
/// future after a wrong clock was corrected.
#[must_use]
pub fn time_ms(entry: &Entry, previous_ms: u64) -> u64 {
    let previous_ms = (previous_ms > 0).then_some(previous_ms);
    batch_time_ms(entry)
        .or(previous_ms)
        .unwrap_or(entry.timestamp.0)
}

/// `None` if the entry is not a batch.
#[must_use]
pub fn batch_time_ms(entry: &Entry) -> Option<u64> {
    (entry.kind == EntryKind::Batch).then(|| time_of_batch(&entry.payload, entry.timestamp.0))
}

/// The time in an encoded batch. Earlier releases wrote none, so it is then the entry's timestamp.
#[must_use]
pub fn time_of_batch(payload: &Bytes, timestamp_ms: u64) -> u64 {
    let time = pb::Batch::decode(payload.clone())
        .ok()
        .and_then(|batch| batch.time);
    time.map_or(timestamp_ms, |time| time.now_ms)
}
