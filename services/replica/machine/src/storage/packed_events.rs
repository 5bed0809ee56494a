//! Stores the events of expired messages in blocks, which take less space than their rows and indexes.
//!
//! A packed event keeps its `seq`, author, time and `cid`. So history has no gap, a late retry gets its first
//! answer, and an import does not bring the message back. But it is in no index, and it never changes.
//! `features/retention/packing.rs` decides what is packed.
//!
//! Must hold: an event is either a row of `events` or in a block. Equal events give equal blocks on all
//! replicas, so no compression library is used.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::mem::take;

use prost::Message;
use proto::v1::{RoomEvent, room_event};
use rusqlite::types::ValueRef;
use rusqlite::{Connection, Row, params, params_from_iter};

use crate::model::error::StorageError;
use crate::model::ids::{EventId, RoomId, Seq, UserId, from_sql, to_sql};
use crate::storage::sql::Sql as _;
use crate::storage::{checksum, event_rows};

/// A block spans 32 values of `seq`. That keeps it below 1 KiB, so that blocks fill their pages.
const SEQ_BITS: u32 = 5;
/// The low bits of a block's id, which are its number in its room. The higher bits are the room.
const NUMBER_BITS: u32 = 31;
/// The number of columns before the checksum.
const VALUES: usize = 2;

/// The events of one block by their `seq`, without the names of their authors.
type Events = BTreeMap<u64, (EventId, RoomEvent)>;

/// The stored form of a block.
#[derive(Message)]
struct Block {
    /// For each event: its `seq`, `eid`, time, author and `msg_no`, each as the difference from the event
    /// before, and then its index in `kinds`.
    #[prost(sint64, repeated, tag = "1")]
    numbers: Vec<i64>,
    /// The `cid` of each message, in order.
    #[prost(bytes = "vec", repeated, tag = "2")]
    cids: Vec<Vec<u8>>,
    /// The distinct values of `RoomEvent.kind`, encoded without `msg_no` and `cid`.
    #[prost(bytes = "vec", repeated, tag = "3")]
    kinds: Vec<Vec<u8>>,
}

impl Block {
    fn of(events: Events) -> Self {
        let (mut block, mut before) = (Self::default(), [0_u64; 5]);
        for (id, mut event) in events.into_values() {
            let [.., mut msg_no] = before;
            if let Some(room_event::Kind::Message(message)) = &mut event.kind {
                msg_no = take(&mut message.msg_no);
                block.cids.push(take(&mut message.cid));
            }
            let numbers = [
                event.seq,
                id.number(),
                event.timestamp_ms,
                event.author,
                msg_no,
            ];
            let differences = numbers.iter().zip(before);
            block
                .numbers
                .extend(differences.map(|(now, then)| to_sql(now.wrapping_sub(then))));
            before = numbers;
            let mut kind = Vec::new();
            event.kind.inspect(|found| found.encode(&mut kind));
            let known = block.kinds.iter().position(|known| *known == kind);
            block
                .numbers
                .push(known.unwrap_or(block.kinds.len()) as i64);
            block.kinds.extend(known.is_none().then_some(kind));
        }
        block
    }

    fn events(self, room: u64) -> Option<Events> {
        let (mut events, mut numbers) = (Events::new(), [0_u64; 5]);
        let mut cids = self.cids.into_iter();
        for [differences @ .., kind] in self.numbers.as_chunks::<6>().0 {
            for (number, difference) in numbers.iter_mut().zip(differences) {
                *number = number.wrapping_add_signed(*difference);
            }
            let [seq, eid, timestamp_ms, author, msg_no] = numbers;
            let id = EventId::from_sql(to_sql(eid));
            let kind = self.kinds.get(usize::try_from(*kind).ok()?)?;
            let mut event = RoomEvent {
                room,
                seq,
                slot: id.slot().0,
                timestamp_ms,
                author,
                ..RoomEvent::decode(kind.as_slice()).ok()?
            };
            if let room_event::Kind::Message(message) = event.kind.as_mut()? {
                (message.msg_no, message.cid) = (msg_no, cids.next()?);
            }
            events.insert(seq, (id, event));
        }
        Some(events)
    }
}

/// The id of the block for this event. `None` if the room or `seq` is too large to be packed.
fn block_id(room: u64, seq: u64) -> Option<i64> {
    let (room, number) = (u32::try_from(room).ok()?, seq >> SEQ_BITS);
    (number >> NUMBER_BITS == 0).then(|| i64::from(room) << NUMBER_BITS | to_sql(number))
}

/// Checks and decodes a row with all columns of `packed_events`.
fn events_of(row: &Row<'_>) -> Result<Events, StorageError> {
    checksum::require_intact(row, VALUES)?;
    let id: i64 = row.get(0)?;
    let block = Block::decode(row.get_ref(1)?.as_blob().map_err(rusqlite::Error::from)?);
    let events = block
        .ok()
        .and_then(|block| block.events(from_sql(id >> NUMBER_BITS)));
    events.ok_or_else(|| StorageError::Damaged(format!("the packed block {id} cannot be read")))
}

fn read(connection: &Connection, id: i64) -> Result<Events, StorageError> {
    let query = "SELECT id, events, crc FROM packed_events WHERE id = ?1";
    let found = connection.find_row(query, [id], |row| Ok(events_of(row)))?;
    found.unwrap_or_else(|| Ok(Events::new()))
}

/// The events of at most `limit` blocks above the id `after`, and the id of the last block if more
/// may follow.
pub(crate) fn page(
    connection: &Connection,
    after: i64,
    limit: u32,
) -> Result<(Vec<RoomEvent>, Option<i64>), StorageError> {
    let mut statement = connection.prepare_cached(
        "SELECT id, events, crc FROM packed_events WHERE id > ?1 ORDER BY id LIMIT ?2",
    )?;
    let mut rows = statement.query(params![after, limit])?;
    let (mut events, mut last, mut count) = (Vec::new(), after, 0);
    while let Some(row) = rows.next()? {
        events.extend(events_of(row)?.into_values().map(|(_, event)| event));
        (last, count) = (row.get(0)?, count + 1);
    }
    Ok((events, (count == limit).then_some(last)))
}

/// Moves events from their rows into their blocks.
pub(crate) fn pack(
    connection: &Connection,
    events: Vec<(EventId, RoomEvent)>,
) -> Result<(), StorageError> {
    let mut blocks = BTreeMap::<i64, Events>::new();
    for (id, mut event) in events {
        let Some(block) = block_id(event.room, event.seq) else {
            continue;
        };
        let block = match blocks.entry(block) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(unread) => unread.insert(read(connection, block)?),
        };
        match &mut event.kind {
            // Clear these now: erasing the bot's account later cannot change a packed event.
            Some(room_event::Kind::Message(message)) => {
                message.shown_name.clear();
                message.shown_emoji.clear();
            }
            Some(change) => event_rows::erase_change(change),
            None => {}
        }
        block.insert(event.seq, (id, event));
        connection.run("DELETE FROM events WHERE eid = ?1", [id.to_sql()])?;
    }
    for (id, events) in blocks {
        let encoded = Block::of(events).encode_to_vec();
        let row: [_; VALUES] = [ValueRef::Integer(id), ValueRef::Blob(&encoded)];
        connection.run(
            "INSERT INTO packed_events (id, events, crc) VALUES (?1, ?2, ?3)
             ON CONFLICT (id) DO UPDATE SET events = excluded.events, crc = excluded.crc",
            params_from_iter(checksum::with_crc(&row)?),
        )?;
    }
    Ok(())
}

/// Finds packed events. It caches the last block, so use it only within one transaction.
#[derive(Debug, Default)]
pub(crate) struct Finder(Option<(i64, Events)>);

impl Finder {
    /// Finds an event and its id. The event has no `author_name`.
    pub(crate) fn find(
        &mut self,
        connection: &Connection,
        room: RoomId,
        seq: Seq,
    ) -> Result<Option<&(EventId, RoomEvent)>, StorageError> {
        let Some(id) = block_id(room.0, seq.0) else {
            return Ok(None);
        };
        if self.0.as_ref().is_none_or(|(known, _)| *known != id) {
            self.0 = Some((id, read(connection, id)?));
        }
        Ok(self.0.as_ref().and_then(|(_, events)| events.get(&seq.0)))
    }

    /// The event as it was read before packing, including its `author_name`.
    pub(crate) fn event(
        &mut self,
        connection: &Connection,
        room: RoomId,
        seq: Seq,
    ) -> Result<Option<RoomEvent>, StorageError> {
        let Some((id, mut event)) = self.find(connection, room, seq)?.cloned() else {
            return Ok(None);
        };
        // Votes, link previews and the end of a huddle have no author.
        if event.author != 0 {
            event.author_name = event_rows::name_at(connection, UserId(event.author), id)?;
        }
        Ok(Some(event))
    }
}
