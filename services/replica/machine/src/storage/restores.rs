//! Gives a restored cluster its own ranges of ids and slots. Files, reminders, audit entries and the positions of bots
//! are numbered by their slots.
//!
//! Must hold: nothing that the old cluster created after the restored state shares its number with something in the
//! new cluster. Tests: tests/suite/snapshot/restore.rs.

use paxos::ids::Slot;
use rusqlite::{Connection, params};
use sha2::{Digest as _, Sha256};

use crate::model::ids::{EventId, RoomId, from_sql, to_sql};
use crate::storage::sql::Sql as _;

/// Above this slot, a file's id would not be exact as a JavaScript number.
const SLOTS_END: u64 = 1 << (53 - proto::EVENT_ORDINAL_BITS);
/// A restore skips between one and two such shares of the unused numbers, so they never run out.
const SKIPPED_SHARE: u64 = 256;
/// How far a client's clock may be behind.
const CLOCK_ERROR_MS: u64 = 24 * 3600 * 1000;

/// Records a restore at the time `at_ms` of a state from `from_ms`. `latest` is the team's latest known state. Returns
/// the first new slot.
pub(crate) fn begin(
    connection: &Connection,
    latest: &Connection,
    from_ms: u64,
    at_ms: u64,
) -> rusqlite::Result<Slot> {
    let highest = |query| -> rusqlite::Result<u64> {
        let of = |state: &Connection| state.value::<Option<i64>>(query, []);
        Ok(of(connection)?.max(of(latest)?).map_or(0, from_sql))
    };
    let highest_id = highest(
        "SELECT max(id) FROM (SELECT max(id) AS id FROM accounts
           UNION ALL SELECT max(id) FROM rooms WHERE id < 4294967295
           UNION ALL SELECT max(id) FROM user_groups UNION ALL SELECT max(id) FROM invitations
           UNION ALL SELECT max(id) FROM providers UNION ALL SELECT max(first_id) FROM restores)",
    )?;
    let first_id = skip(highest_id, RoomId::CLUSTER.0, at_ms);
    let first_slot = skip(
        highest("SELECT slot FROM applied WHERE id = 1")?,
        SLOTS_END,
        at_ms,
    );
    connection.run(
        "INSERT INTO restores (slot, from_ms, at_ms, first_id, accounts) VALUES (?1, ?2, ?3, ?4, ?5)",
        [first_slot, from_ms, at_ms, first_id, accounts(connection)?].map(to_sql),
    )?;
    Ok(Slot(first_slot))
}

/// The first share is for what the old cluster went on to use. The random part of the second one separates clusters
/// that are restored from the same backup, which know nothing of each other.
fn skip(highest: u64, end: u64, seed: u64) -> u64 {
    let share = (end.saturating_sub(highest) / SKIPPED_SHARE).max(1);
    let hash = Sha256::digest(seed.to_le_bytes());
    let random = hash[..8]
        .iter()
        .fold(0, |number, byte| number << 8 | u64::from(*byte));
    highest + share + random % share
}

/// The first id of this cluster, and the number of accounts that it began with.
pub(crate) fn latest(connection: &Connection) -> rusqlite::Result<(u64, u64)> {
    let query = "SELECT first_id, accounts FROM restores ORDER BY slot DESC LIMIT 1";
    let found = connection.find_row(query, [], |row| {
        Ok((from_sql(row.get(0)?), from_sql(row.get(1)?)))
    })?;
    Ok(found.unwrap_or((1, 0)))
}

/// The number of accounts, without a scan: none is ever deleted.
pub(crate) fn accounts(connection: &Connection) -> rusqlite::Result<u64> {
    let highest: Option<i64> = connection.value("SELECT max(id) FROM accounts", [])?;
    let (first_id, restored) = latest(connection)?;
    Ok(restored + (highest.map_or(0, from_sql) + 1).saturating_sub(first_id))
}

/// Whether a reply that was written at `written_ms` means a message that a restore has left out. A `seq` has no gaps,
/// so another message has that number now.
pub(crate) fn replies_to_lost_message(
    connection: &Connection,
    room: u64,
    seq: u64,
    written_ms: u64,
) -> rusqlite::Result<bool> {
    let query = "SELECT min(slot) FROM restores WHERE from_ms - ?2 < ?1 AND ?1 < at_ms";
    let restored: Option<i64> =
        connection.value(query, [written_ms, CLOCK_ERROR_MS].map(to_sql))?;
    let Some(first) = restored.and_then(|slot| EventId::new(Slot(from_sql(slot)), 0)) else {
        return Ok(false);
    };
    connection.exists(
        "SELECT 1 FROM events WHERE room = ?1 AND seq = ?2 AND +eid >= ?3",
        params![to_sql(room), to_sql(seq), first.to_sql()],
    )
}
