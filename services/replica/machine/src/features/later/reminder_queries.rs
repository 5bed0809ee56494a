//! Reminders that are not sent yet.

use proto::v1::Reminder;

use crate::limits;
use crate::model::error::Error;
use crate::model::ids::{UserId, from_sql, to_sql, to_sql_saturating};
use crate::shared::reader::{Reader, View};
use crate::storage::sql::Sql as _;

impl Reader {
    /// The reminders of a user, the next one first.
    pub fn reminders_of(&mut self, user: UserId) -> Result<View<Vec<Reminder>>, Error> {
        self.reminders(
            "SELECT id, at_ms, text FROM reminders WHERE user = ?1 ORDER BY at_ms LIMIT ?2",
            to_sql(user.0),
        )
    }

    /// The reminders of all users that are due at this time. Before batch version 12, a time of 2^63
    /// or more was stored as a negative number; such a reminder is never due.
    pub fn due_reminders(&mut self, now_ms: u64) -> Result<View<Vec<Reminder>>, Error> {
        self.reminders(
            "SELECT id, at_ms, text FROM reminders WHERE at_ms BETWEEN 0 AND ?1
             ORDER BY at_ms LIMIT ?2",
            to_sql_saturating(now_ms),
        )
    }

    fn reminders(&mut self, query: &str, of: i64) -> Result<View<Vec<Reminder>>, Error> {
        self.read(|connection| {
            let found = connection.rows(query, [of, limits::REMINDERS_PER_PERSON_MAX], |row| {
                Ok(Reminder {
                    reminder: from_sql(row.get(0)?),
                    at_ms: from_sql(row.get(1)?),
                    text: row.get(2)?,
                })
            })?;
            Ok(found)
        })
    }
}
