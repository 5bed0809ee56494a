//! Finds deletions whose texts may still be in files beside the state.

use paxos::ids::Slot;
use rusqlite::OptionalExtension as _;

use crate::Error;
use crate::ids::{EventId, to_sql_saturating};
use crate::queries::reader::Reader;
use crate::storage::event_kind::room_event_kind;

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
                "SELECT eid FROM events WHERE eid > ?1 AND ts <= ?2 AND (?3 IS NULL OR kind = ?3)
                 ORDER BY eid DESC LIMIT 1",
            )?;
            let mut last_of = |kind: Option<i64>| {
                let bounds = (
                    EventId::last_of(after).to_sql(),
                    to_sql_saturating(until_ms),
                    kind,
                );
                let slot = |row: &rusqlite::Row<'_>| Ok(EventId::from_sql(row.get(0)?).slot());
                statement.query_row(bounds, slot).optional()
            };
            Ok(Deletions {
                last: last_of(Some(room_event_kind::DELETED))?,
                searched_to: last_of(None)?.unwrap_or(after),
            })
        })?;
        Ok(view.value)
    }
}
