//! Finds deletions whose texts may still be in files beside the state.

use paxos::ids::Slot;

use crate::Error;
use crate::ids::{EventId, to_sql_saturating};
use crate::queries::reader::Reader;
use crate::storage::event_kind::room_event_kind;
use crate::storage::schema;

/// The result of [`Reader::deletions`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Deletions {
    /// The slot of the last deletion that was found.
    pub last: Option<Slot>,
    /// Where the next search continues.
    pub searched_to: Slot,
}

impl Reader {
    /// Searches the slots above `after` for messages that were deleted by `until_ms`. Reads each of
    /// their events at most once.
    pub fn deletions(&mut self, after: Slot, until_ms: u64) -> Result<Deletions, Error> {
        let view = self.read(|connection| {
            let mut statement = connection.prepare_cached(
                "SELECT eid, ts <= ?2 FROM events WHERE eid > ?1 AND kind = ?3 ORDER BY eid",
            )?;
            let bounds = (
                EventId::last_of(after).to_sql(),
                to_sql_saturating(until_ms),
                room_event_kind::DELETED,
            );
            let mut found = statement.query(bounds)?;
            let mut last = None;
            // Imported events have earlier times, so only a deletion tells where the due ones end.
            while let Some(row) = found.next()? {
                let slot = EventId::from_sql(row.get(0)?).slot();
                if !row.get(1)? {
                    let searched_to = Slot(slot.0 - 1);
                    return Ok(Deletions { last, searched_to });
                }
                last = Some(slot);
            }
            let searched_to = schema::read_applied(connection)?.slot.max(after);
            Ok(Deletions { last, searched_to })
        })?;
        Ok(view.value)
    }
}
