//! A user's saved messages, waiting reminders and scheduled messages, and the scheduled messages that
//! are due. Tests: tests/suite/features/later.rs.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use prost::Message as _;
use proto::v1::{GetLaterResponse, MessageReference, Reminder, SendScheduled, WaitingReminder};
use rusqlite::{Connection, Row, params};

use crate::features::messages::message_states::add_current_state;
use crate::limits;
use crate::model::error::{Error, StorageError};
use crate::model::ids::{RoomId, Seq, UserId, from_sql, to_sql_saturating};
use crate::permissions::{Read, reader_role};
use crate::shared::authorization::joined_head;
use crate::shared::reader::{Caller, Reader, View};
use crate::shared::scheduled_rows::scheduled_by;
use crate::storage::lookup;
use crate::storage::sql::Sql as _;

impl Reader {
    /// The user's saved messages, reminders and scheduled messages. `with_messages` adds the
    /// messages that they refer to, up to [`limits::PAGE_BYTES_MAX`].
    pub fn later(&mut self, user: UserId, with_messages: bool) -> Result<GetLaterResponse, Error> {
        let view = self.read(|connection| {
            if reader_role(connection, user, Read::Own)?.is_none() {
                return Ok(GetLaterResponse::default());
            }
            let mut references = References {
                connection,
                user,
                bytes_left: if with_messages {
                    limits::PAGE_BYTES_MAX
                } else {
                    0
                },
            };
            let reminders = references.reminders()?;
            let mut saved = Vec::new();
            for (room, seq) in saved_by(connection, user)? {
                saved.push(references.resolve(room, seq)?);
            }
            saved.retain(|one| !one.gone);
            Ok(GetLaterResponse {
                saved,
                reminders,
                scheduled: scheduled_by(connection, user)?,
                applied: 0,
            })
        })?;
        Ok(GetLaterResponse {
            applied: view.applied.0,
            ..view.value
        })
    }

    /// The next scheduled messages to send at this time, in order: see `in_turn`.
    pub fn due_messages(&mut self, now_ms: u64) -> Result<View<Vec<SendScheduled>>, Error> {
        self.read(|connection| {
            let due = connection.rows(
                "SELECT user, cid FROM scheduled_messages WHERE due_ms <= ?1 ORDER BY due_ms, place",
                [to_sql_saturating(now_ms)],
                |row| {
                    let (user, id) = (from_sql(row.get(0)?), row.get(1)?);
                    let online = None;
                    Ok((user, SendScheduled { user, id, online }))
                },
            )?;
            Ok(in_turn(due))
        })
    }

    /// The reminders of a user, the next one first.
    pub fn reminders_of(&mut self, user: UserId) -> Result<View<Vec<Reminder>>, Error> {
        self.read(|connection| {
            let query = "SELECT id, at_ms, text FROM reminders WHERE user = ?1 ORDER BY at_ms";
            Ok(connection.rows(query, [user], reminder)?)
        })
    }

    /// The next reminders to send at this time, in order: see `in_turn`. Before batch version 12, a
    /// time of 2^63 or more was stored as a negative number; such a reminder is never due.
    pub fn due_reminders(&mut self, now_ms: u64) -> Result<View<Vec<Reminder>>, Error> {
        self.read(|connection| {
            let due: Vec<(u64, i64)> = connection.rows(
                "SELECT user, id FROM reminders WHERE at_ms BETWEEN 0 AND ?1 ORDER BY at_ms",
                [to_sql_saturating(now_ms)],
                |row| Ok((from_sql(row.get(0)?), row.get(1)?)),
            )?;
            let query = "SELECT id, at_ms, text FROM reminders WHERE id = ?1";
            let chosen = in_turn(due).into_iter();
            let found = chosen.map(|id| connection.row(query, [id], reminder));
            Ok(found.collect::<rusqlite::Result<_>>()?)
        })
    }
}

fn reminder(row: &Row<'_>) -> rusqlite::Result<Reminder> {
    Ok(Reminder {
        reminder: from_sql(row.get(0)?),
        at_ms: from_sql(row.get(1)?),
        text: row.get(2)?,
    })
}

/// Chooses the next batch from the due items, which come with their users and oldest first. Every
/// user's first item is chosen before any user's second one, so that one user's backlog does not delay
/// the others. The batch keeps the order of the items.
fn in_turn<T>(due: Vec<(u64, T)>) -> Vec<T> {
    let mut counts: BTreeMap<u64, usize> = BTreeMap::new();
    let mut chosen = Vec::new();
    for (position, (user, item)) in due.into_iter().enumerate() {
        let round = counts.entry(user).or_default();
        *round += 1;
        if *round <= limits::DUE_BATCH_PER_PERSON_MAX {
            chosen.push((*round, position, item));
        }
    }
    chosen.sort_unstable_by_key(|(round, position, _)| (*round, *position));
    chosen.truncate(limits::DUE_BATCH_MAX);
    chosen.sort_unstable_by_key(|(_, position, _)| *position);
    chosen.into_iter().map(|(.., item)| item).collect()
}

/// Looks up referenced messages, checking the user's current access.
struct References<'c> {
    connection: &'c Connection,
    user: UserId,
    /// Bytes of messages that still fit into the response.
    bytes_left: usize,
}

impl References<'_> {
    fn resolve(&mut self, room: RoomId, seq: Seq) -> Result<MessageReference, StorageError> {
        let gone = !is_readable(self.connection, self.user, room, seq)?;
        let mut message = None;
        if !gone && self.bytes_left > 0 {
            message = lookup::event_at(self.connection, room, seq)?;
        }
        if let Some(message) = &mut message {
            add_current_state(self.connection, message)?;
            self.bytes_left = self.bytes_left.saturating_sub(message.encoded_len());
        }
        Ok(MessageReference {
            room: room.0,
            seq: seq.0,
            gone,
            message,
        })
    }

    fn reminders(&mut self) -> Result<Vec<WaitingReminder>, StorageError> {
        let mut reminders = self.connection.rows(
            "SELECT id, at_ms, text FROM reminders WHERE user = ?1 ORDER BY at_ms",
            [self.user],
            |row| {
                Ok(WaitingReminder {
                    reminder: from_sql(row.get(0)?),
                    at_ms: from_sql(row.get(1)?),
                    text: row.get(2)?,
                    about: None,
                })
            },
        )?;
        for one in &mut reminders {
            if let Some((room, seq)) = subject_of(self.connection, one.reminder.cast_signed())? {
                one.about = Some(self.resolve(room, seq)?);
            }
        }
        Ok(reminders)
    }
}

/// The message that a reminder is about, if any.
pub(crate) fn subject_of(
    connection: &Connection,
    reminder: i64,
) -> rusqlite::Result<Option<(RoomId, Seq)>> {
    connection.find_row(
        "SELECT room, seq FROM reminder_subjects WHERE reminder = ?1",
        [reminder],
        |row| Ok((RoomId(from_sql(row.get(0)?)), Seq(from_sql(row.get(1)?)))),
    )
}

/// Whether there is such a message, and it is not deleted.
pub(crate) fn has_message(
    connection: &Connection,
    room: RoomId,
    seq: Seq,
) -> rusqlite::Result<bool> {
    connection.exists(
        "SELECT 1 FROM events WHERE room = ?1 AND seq = ?2 AND kind = 1 AND deleted = 0",
        params![room, seq],
    )
}

pub(crate) fn is_readable(
    connection: &Connection,
    user: UserId,
    room: RoomId,
    seq: Seq,
) -> Result<bool, StorageError> {
    let may_read = joined_head(connection, Caller::User(user), room)?.is_ok();
    Ok(may_read && has_message(connection, room, seq)?)
}

/// The user's saved messages, most recently saved first, including ones that the user can no longer read.
pub(crate) fn saved_by(
    connection: &Connection,
    user: UserId,
) -> rusqlite::Result<Vec<(RoomId, Seq)>> {
    let mut saved: Vec<(i64, RoomId, Seq)> = connection.rows(
        "SELECT place, room, seq FROM saved_messages WHERE user = ?1",
        [user],
        |row| {
            let (room, seq) = (from_sql(row.get(1)?), from_sql(row.get(2)?));
            Ok((row.get(0)?, RoomId(room), Seq(seq)))
        },
    )?;
    saved.sort_unstable_by_key(|(place, ..)| Reverse(*place));
    Ok(saved
        .into_iter()
        .map(|(_, room, seq)| (room, seq))
        .collect())
}

/// When the next reminder or scheduled message of any user is due.
pub(crate) fn next_due_ms(connection: &Connection) -> rusqlite::Result<Option<i64>> {
    // A negative time is never due: see `Reader::due_reminders`.
    let reminder: Option<i64> =
        connection.value("SELECT min(at_ms) FROM reminders WHERE at_ms >= 0", [])?;
    let message: Option<i64> = connection.value(
        "SELECT min(due_ms) FROM scheduled_messages WHERE due_ms >= 0",
        [],
    )?;
    Ok(reminder.into_iter().chain(message).min())
}
