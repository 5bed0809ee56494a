//! Deletes messages after a time that owners set, for the team or for a room.
//!
//! Must hold: the leader's clock in the entry decides what is due, so all replicas delete the same messages
//! at the same slot. One step deletes a bounded number, and reports them in one event. A deleted message
//! keeps its `seq` and the answer to its command. Tests: tests/suite/commands/retention.rs.

use proto::v1::{AuditAction, AuditRecord, DeletedEvent, ExpireMessages, SetRetention, room_event};
use rusqlite::{Connection, params};

use crate::commands::accounts::settings;
use crate::commands::import::runs;
use crate::commands::messages::Target;
use crate::commands::notifications::require_gateway;
use crate::context::{Answer, Context};
use crate::error::CommandError;
use crate::ids::{RoomId, Seq, UserId, from_sql};
use crate::limits;
use crate::refusal::CommandRefusal;
use crate::storage::sql::Sql as _;

const DAY_MS: u64 = 24 * 60 * 60 * 1000;

/// What a room has set for itself.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
pub(crate) struct RoomRule {
    /// 0: as the team.
    pub(crate) days: u32,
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

    /// Messages before this time are due; 0: none is.
    pub(crate) fn due_before_ms(self, team_days: u32, now_ms: u64) -> u64 {
        match if self.days == 0 { team_days } else { self.days } {
            days if days == 0 || self.hold => 0,
            days => now_ms.saturating_sub(u64::from(days) * DAY_MS),
        }
    }
}

/// The first messages before this time that are not deleted, with their authors, by `seq`.
///
/// Times rise within an imported run, and between two runs. So each of these stretches is read only up to
/// its first message that is not due.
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
        "SELECT seq, author, ts FROM events INDEXED BY messages_by_room
         WHERE room = ?1 AND seq > ?2 AND seq <= ?3 AND kind = 1 AND deleted = 0 ORDER BY seq",
    )?;
    let runs = runs::after(connection, room, Seq(0))?;
    let ends = runs
        .iter()
        .flat_map(|run| [Seq(run.first.0.saturating_sub(1)), run.last]);
    let mut above = Seq(0);
    for end in ends.chain([runs::END]) {
        let mut messages = statement.query(params![room, above, end])?;
        while due.len() < limit
            && let Some(row) = messages.next()?
            && from_sql(row.get(2)?) < before_ms
        {
            due.push((Seq(from_sql(row.get(0)?)), UserId(from_sql(row.get(1)?))));
        }
        above = end;
    }
    Ok(due)
}

impl Context<'_> {
    pub(crate) fn set_retention(
        &mut self,
        author: UserId,
        command: SetRetention,
    ) -> Result<Answer, CommandError> {
        let SetRetention { room, days, hold } = command;
        if days > limits::RETENTION_DAYS_MAX || hold && room == 0 {
            return Err(CommandRefusal::RetentionInvalid.into());
        }
        self.require_role(author, None)?;
        if room == 0 {
            let mut settings = settings::read(self.connection)?;
            settings.retention_days = days;
            settings::write(self.connection, &settings)?;
        } else {
            let room = self.visible_room(author, room)?;
            if room == RoomId::CLUSTER {
                return Err(CommandRefusal::ClusterRoom.into());
            }
            self.connection
                .run("DELETE FROM room_retention WHERE room = ?1", [room])?;
            if days > 0 || hold {
                self.connection.run(
                    "INSERT INTO room_retention (room, days, hold) VALUES (?1, ?2, ?3)",
                    params![room, days, hold],
                )?;
            }
        }
        let changed = AuditRecord {
            room,
            detail: if hold {
                "hold".to_owned()
            } else {
                days.to_string()
            },
            ..AuditRecord::default()
        };
        self.record(author, AuditAction::RetentionChanged, changed)?;
        Ok(Answer::done())
    }

    pub(crate) fn expire_messages(
        &mut self,
        author: UserId,
        command: ExpireMessages,
    ) -> Result<Answer, CommandError> {
        require_gateway(author)?;
        let (connection, room) = (self.connection, RoomId(command.room));
        let team_days = settings::read(connection)?.retention_days;
        let before_ms = RoomRule::of(connection, room)?.due_before_ms(team_days, self.timestamp.0);
        let (mut targets, mut files) = (Vec::new(), 0);
        for (seq, author) in due(connection, room, before_ms, limits::EXPIRED_MESSAGES_MAX)? {
            targets.push(Target { room, seq, author });
            let query = "SELECT count(*) FROM files WHERE room = ?1 AND seq = ?2 AND room > 0";
            files += connection.value::<u32>(query, params![room, seq])? as usize;
            if files >= limits::EXPIRED_FILES_MAX {
                break;
            }
        }
        let Some(first) = targets.first() else {
            return Ok(Answer::done());
        };
        let deleted = DeletedEvent {
            target: first.seq.0,
            expired: targets.iter().map(|target| target.seq.0).collect(),
        };
        let rev = self.emit_room_event(room, first.author, room_event::Kind::Deleted(deleted))?;
        for target in &targets {
            let none_before = !connection.exists(
                "SELECT 1 FROM events INDEXED BY messages_by_room
                 WHERE room = ?1 AND seq < ?2 AND kind = 1 AND deleted = 0",
                params![room, target.seq],
            )?;
            self.erase_texts_and(room, target.seq, |message| {
                (message.expired, message.none_before) = (true, none_before);
            })?;
            self.delete_belongings(target, rev)?;
        }
        Ok(Answer::done())
    }
}
