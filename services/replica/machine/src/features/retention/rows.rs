//! Reads the retention policy of a room, and finds its expired messages.

use rusqlite::{Connection, params};

use crate::model::ids::{RoomId, Seq, UserId, from_sql};
use crate::model::rules::{Rule, Rules};
use crate::shared::holds::is_held_for_a_person;
use crate::storage::clock::Corrections;
use crate::storage::sql::Sql as _;
use crate::storage::{import_runs, losses};

const DAY_MS: u64 = 24 * 60 * 60 * 1000;

/// The values of `room_retention.hold` for a room on hold. Version 1.1 offered its hold as "no automatic deletion", so
/// such a hold keeps stopping expiry: an upgrade must not empty the room.
pub(super) const HOLD_STOPS_EXPIRY: u8 = 1;
pub(super) const HOLD_ONLY_HIDES: u8 = 2;

/// A room's own retention policy.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
pub(crate) struct RoomRule {
    /// The retention period in days. 0 means that the team's policy applies.
    pub(crate) days: u32,
    /// Whether the room itself is on legal hold. `holds::is_held` also checks holds on accounts.
    pub(crate) hold: bool,
}

impl RoomRule {
    pub(crate) fn of(connection: &Connection, room: RoomId) -> rusqlite::Result<Self> {
        let query = "SELECT days, hold FROM room_retention WHERE room = ?1";
        let found = connection.find_row(query, [room], |row| {
            Ok(Self {
                days: row.get(0)?,
                hold: row.get(1)?,
            })
        })?;
        Ok(found.unwrap_or_default())
    }

    /// The time before which the room's messages have expired under this policy; 0 if none expire.
    pub(crate) fn due_before_ms(
        self,
        connection: &Connection,
        rules: Rules,
        room: RoomId,
        team_days: u32,
        now_ms: u64,
    ) -> rusqlite::Result<u64> {
        let days = if self.days == 0 { team_days } else { self.days };
        if days == 0 {
            return Ok(0);
        }
        let query = "SELECT 1 FROM room_retention WHERE room = ?1 AND hold = ?2";
        let is_stopped = match rules.has(Rule::HIDDEN_VERSIONS) {
            true => self.hold && connection.exists(query, params![room, HOLD_STOPS_EXPIRY])?,
            false => self.hold || is_held_for_a_person(connection, room)?,
        };
        if is_stopped {
            return Ok(0);
        }
        Ok(now_ms.saturating_sub(u64::from(days) * DAY_MS))
    }
}

/// The first undeleted or lost messages written before `before_ms`, with their authors, ordered by `seq`.
///
/// Times ascend only between imports and corrections of the clock. So each such
/// range is read up to its first message that has not expired.
pub(crate) fn due(
    connection: &Connection,
    room: RoomId,
    before_ms: u64,
    limit: usize,
) -> rusqlite::Result<Vec<(Seq, UserId)>> {
    let mut due = Vec::new();
    if before_ms == 0 {
        return Ok(due);
    }
    let mut statement = connection.prepare_cached(
        "SELECT seq, author, ts, eid >> 16 FROM events INDEXED BY messages_by_room
         WHERE room = ?1 AND seq > ?2 AND kind = 1 AND deleted = 0 ORDER BY seq",
    )?;
    let corrections = Corrections::read(connection)?;
    let mut next = Some(Seq(0));
    while let Some(above) = next.take() {
        let mut messages = statement.query(params![room, above])?;
        while due.len() < limit
            && let Some(row) = messages.next()?
        {
            let seq = Seq(from_sql(row.get(0)?));
            if corrections.apply(from_sql(row.get(3)?), from_sql(row.get(2)?)) >= before_ms {
                next = import_runs::ordered_until(connection, room, seq)?;
                break;
            }
            due.push((seq, UserId(from_sql(row.get(1)?))));
        }
    }
    due.extend(losses::messages_before(connection, room, before_ms, limit)?);
    due.sort_unstable_by_key(|(seq, _)| *seq);
    due.truncate(limit);
    Ok(due)
}
