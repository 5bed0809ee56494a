//! Reads and writes the tally and the votes of a poll.

use prost::Message as _;
use proto::v1::{Poll, PollTally, PollVoter, room_event};
use rusqlite::{Connection, params};

use crate::model::error::StorageError;
use crate::model::ids::{RoomId, Seq, UserId, from_sql, to_sql_saturating};
use crate::storage::sql::Sql as _;
use crate::storage::{encoded, lookup};

/// A poll, identified by its message.
#[derive(Clone, Copy)]
pub(crate) struct PollId {
    pub(crate) room: RoomId,
    pub(crate) seq: Seq,
}

impl PollId {
    /// The poll's author and definition. `None` if the message is missing, deleted or not a poll.
    pub(super) fn definition(
        self,
        connection: &Connection,
    ) -> Result<Option<(UserId, Poll)>, StorageError> {
        let Some((_, event)) = lookup::row_at(connection, self.room, self.seq)? else {
            return Ok(None);
        };
        Ok(match event.kind {
            Some(room_event::Kind::Message(message)) => {
                message.poll.map(|poll| (UserId(event.author), *poll))
            }
            _ => None,
        })
    }

    /// `None` if the message is missing, deleted or not a poll.
    pub(crate) fn tally(self, connection: &Connection) -> Result<Option<PollTally>, StorageError> {
        let query = "SELECT tally FROM polls WHERE room = ?1 AND seq = ?2";
        encoded::read(connection, query, params![self.room, self.seq])
    }

    pub(crate) fn create(self, connection: &Connection, options: usize) -> rusqlite::Result<()> {
        let tally = PollTally {
            counts: vec![0; options],
            ..PollTally::default()
        };
        self.store(connection, &tally)
    }

    pub(super) fn store(self, connection: &Connection, tally: &PollTally) -> rusqlite::Result<()> {
        connection.run(
            "INSERT OR REPLACE INTO polls (room, seq, tally) VALUES (?1, ?2, ?3)",
            params![self.room, self.seq, tally.encode_to_vec()],
        )
    }

    pub(crate) fn delete(self, connection: &Connection) -> rusqlite::Result<()> {
        for statement in [
            "DELETE FROM polls WHERE room = ?1 AND seq = ?2",
            "DELETE FROM poll_votes WHERE room = ?1 AND seq = ?2",
        ] {
            connection.run(statement, params![self.room, self.seq])?;
        }
        Ok(())
    }

    /// The user's vote, ascending.
    pub(super) fn choices(
        self,
        connection: &Connection,
        poll: &Poll,
        user: UserId,
    ) -> rusqlite::Result<Vec<u32>> {
        let query =
            "SELECT 1 FROM poll_votes WHERE room = ?1 AND seq = ?2 AND choice = ?3 AND user = ?4";
        let mut choices = Vec::new();
        for (choice, _) in (0..).zip(&poll.options) {
            if connection.exists(query, params![self.room, self.seq, choice, user])? {
                choices.push(choice);
            }
        }
        Ok(choices)
    }

    /// Adds one choice to the user's vote, or removes it.
    pub(super) fn set_choice(
        self,
        connection: &Connection,
        user: UserId,
        choice: u32,
        is_chosen: bool,
    ) -> rusqlite::Result<()> {
        let statement = match is_chosen {
            true => "INSERT INTO poll_votes (room, seq, choice, user) VALUES (?1, ?2, ?3, ?4)",
            false => {
                "DELETE FROM poll_votes WHERE room = ?1 AND seq = ?2 AND choice = ?3 AND user = ?4"
            }
        };
        connection.run(statement, params![self.room, self.seq, choice, user])
    }

    /// For each option, at most `limit` voters whose id is above `after`. This is the only function that reads other
    /// users' votes, and it returns nothing for an anonymous poll.
    pub(super) fn voters(
        self,
        connection: &Connection,
        poll: &Poll,
        after: u64,
        limit: u32,
    ) -> rusqlite::Result<Vec<Vec<PollVoter>>> {
        if poll.anonymous {
            return Ok(Vec::new());
        }
        let after = to_sql_saturating(after);
        let of_option = |(choice, _): (u32, _)| {
            connection.rows(
                "SELECT v.user, a.name FROM poll_votes v CROSS JOIN accounts a ON a.id = v.user
                 WHERE v.room = ?1 AND v.seq = ?2 AND v.choice = ?3 AND v.user > ?4
                 ORDER BY v.user LIMIT ?5",
                params![self.room, self.seq, choice, after, limit],
                |row| {
                    let (user, name) = (from_sql(row.get(0)?), row.get(1)?);
                    Ok(PollVoter { user, name })
                },
            )
        };
        (0..).zip(&poll.options).map(of_option).collect()
    }
}
